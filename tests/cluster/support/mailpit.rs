//! A real Mailpit on loopback. It requires TLS and a password.

use super::gate::{self, eventually};
use super::http::{Client, Request};
use super::process::Helper;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::process::Command;
use tempfile::TempDir;

pub struct Mailpit {
    pub smtp: SocketAddr,
    api: SocketAddr,
    _process: Helper,
    pub folder: TempDir,
}

impl Mailpit {
    /// `security` is `starttls` or `tls`.
    pub fn start(security: &str) -> Self {
        Self::at(gate::free_address(), security)
    }

    pub fn at(smtp: SocketAddr, security: &str) -> Self {
        let (api, folder) = (gate::free_address(), TempDir::new().expect("a folder"));
        let made = rcgen::generate_simple_self_signed([smtp.ip().to_string()]).expect("a certificate");
        let files = [("cert.pem", made.cert.pem()), ("key.pem", made.signing_key.serialize_pem())];
        for (name, text) in
            files.into_iter().chain([("auth", "chat:open-sesame".into()), ("password", "open-sesame\r\n".into())])
        {
            std::fs::write(folder.path().join(name), text).expect("written");
        }
        let mut command = Command::new("mailpit");
        command.current_dir(&folder).args(["--listen", &api.to_string(), "--smtp", &smtp.to_string()]);
        command.args("--disable-version-check --smtp-disable-rdns --enable-chaos --smtp-auth-file auth".split(' '));
        command
            .args("--smtp-tls-cert cert.pem --smtp-tls-key key.pem".split(' '))
            .arg(format!("--smtp-require-{security}"));
        let _process = Helper::start(command, &[api, smtp]);
        Self { smtp, api, _process, folder }
    }

    /// For `Plan::settings`.
    pub fn settings(&self, security: &str) -> &'static str {
        let ([password, authority], port) =
            (["password", "cert.pem"].map(|name| self.folder.path().join(name)), self.smtp.port());
        format!(
            "[outgoing]\ntls_authority = {authority:?}\n[mail]\nhost = \"127.0.0.1\"\nport = {port}\nsecurity = {security:?}\n\
             user = \"chat\"\npassword_file = {password:?}\nfrom = \"Café chat <chat@example.org>\"\ndelay_s = 3\nspacing_s = 1\n"
        )
        .leak()
    }

    fn get(&self, path: &str) -> Value {
        Client::new(self.api).get(&format!("/api/v1/{path}")).expect("an answer").json
    }

    /// Lets the server answer 451 for each receiver, or work again.
    pub fn set_busy(&self, is_busy: bool) {
        let chaos = json!({ "Recipient": { "ErrorCode": 451, "Probability": if is_busy { 100 } else { 0 } } });
        assert_eq!(
            Client::new(self.api).send(&Request::with_body("PUT", "/api/v1/chaos", &chaos)).expect("an answer").status,
            200
        );
    }

    pub fn count(&self) -> usize {
        self.get("messages")["messages"].as_array().map_or(0, Vec::len)
    }

    /// Waits for a mail whose subject has these words. Its headers are under `Headers`.
    pub fn wait_for(&self, to: &str, subject: &str) -> Value {
        let is_it = |mail: &&Value| {
            mail["To"][0]["Address"] == to && mail["Subject"].as_str().is_some_and(|all| all.contains(subject))
        };
        let find = || Some(self.get("messages")["messages"].as_array()?.iter().find(is_it)?["ID"].as_str()?.to_owned());
        let id = eventually(&format!("{subject:?} for {to}"), find);
        let mut mail = self.get(&format!("message/{id}"));
        mail["Headers"] = self.get(&format!("message/{id}/headers"));
        mail
    }
}
