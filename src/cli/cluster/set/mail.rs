//! `lockstep set mail`.

use super::{Team, unchanged};
use crate::cli::common::{CommandError, secret};
use clap::Args;
use lockstep_console::output::say;
use lockstep_console::typed_path;
use lockstep_gateway::maintenance::settings::MAIL;
use lockstep_gateway::outgoing::mail;
use lockstep_jobs::problems::admins::Admins;
use lockstep_outgoing::mail::{Mailer, OAuthClient, Security, Server, SignIn, is_sender};
use lockstep_parse::names;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The SMTP server, such as smtp.example.org
    #[arg(required_unless_present = "off", requires = "from")]
    host: Option<String>,
    /// The sender, such as "Acme chat <chat@example.org>"
    #[arg(long, value_name = "SENDER", value_parser = sender)]
    from: Option<String>,
    /// The SMTP port [default: 587 for starttls, 465 for tls, 25 for none]
    #[arg(long)]
    port: Option<u16>,
    /// One of starttls, tls and none. With none, the password and the emails are sent unencrypted [default: tls at port
    /// 465, else starttls]
    #[arg(long, value_parser = |name: &str| Security::named(name).ok_or("write starttls, tls or none"))]
    security: Option<Security>,
    /// The SMTP username
    #[arg(long)]
    user: Option<String>,
    /// A file with the user's password, or with the secret of --oauth-client [default: prompt for it]
    #[arg(long, value_name = "FILE", value_parser = typed_path(), requires = "user")]
    secret_file: Option<PathBuf>,
    /// The client id with which to authenticate by OAuth, as Microsoft 365 requires
    #[arg(long, value_name = "ID", requires_all = ["user", "oauth_url"])]
    oauth_client: Option<String>,
    /// The provider's token endpoint
    #[arg(long, value_name = "URL", requires = "oauth_client")]
    oauth_url: Option<String>,
    /// The scope of the token
    #[arg(long, value_name = "SCOPE", default_value = "https://outlook.office365.com/.default")]
    oauth_scope: String,
    /// Send the test email to this address [default: that of an admin]
    #[arg(long, value_name = "ADDRESS")]
    test: Option<String>,
    /// Turn email off
    #[arg(long, conflicts_with_all = ["host", "from", "user", "test"])]
    off: bool,
}

fn sender(typed: &str) -> Result<String, &'static str> {
    is_sender(typed)
        .then(|| typed.to_owned())
        .ok_or("write an address, or a name and an address: Acme <chat@example.org>")
}

impl Arguments {
    pub(super) async fn run(&self, team: &Team) -> Result<(), CommandError> {
        let Some((host, from)) = self.host.as_deref().zip(self.from.clone()) else {
            return team
                .change(MAIL, "The team no longer has a mail server".into(), |settings| settings.mail = None)
                .await;
        };
        let receiver = match &self.test {
            Some(address) => Some(names::email(address)?.to_string()),
            None => Admins::read(&team.operator.service()).await?.addresses().await?.into_iter().next(),
        };
        let server = self.server(host, from)?;
        let mailer = Mailer::of_team(server.clone(), team.own.outgoing_policy()?.into()).map_err(CommandError::new)?;
        let tested = mail::test(&mailer, receiver.as_deref(), &team.own.gateway_url()).await;
        tested.map_err(unchanged)?;
        match receiver {
            Some(address) => say(format_args!("{} accepted a test email for {address}.", server.host)),
            None => say("The connection works. No admin has an email address, so no email was sent; --test ADDRESS \
                     sends one."),
        }
        let sentence = format!("All email now goes through {}, from {}", server.host, server.from);
        team.change(MAIL, sentence, |settings| settings.mail = Some(server.clone())).await
    }

    /// Providers often print the host with its port.
    fn server(&self, typed: &str, from: String) -> Result<Server, CommandError> {
        let with_port = typed.split_once(':').and_then(|(host, port)| Some((host, port.parse().ok()?)));
        let (host, port) = with_port.unwrap_or((typed, 0));
        let port = self.port.unwrap_or(port);
        let security = self.security.unwrap_or(if port == 465 { Security::Tls } else { Security::StartTls });
        let sign_in = self.user.clone().map(|user| self.sign_in(user)).transpose()?;
        Ok(Server { host: host.trim().to_owned(), port, security, sign_in, from })
    }

    fn sign_in(&self, user: String) -> Result<SignIn, CommandError> {
        let read = |what| secret::read(self.secret_file.as_deref(), what, "--secret-file");
        let Some((id, url)) = self.oauth_client.clone().zip(self.oauth_url.clone()) else {
            return Ok(SignIn::Password { user, password: read("the password for the mail server")? });
        };
        let client =
            OAuthClient { url, id, secret: read("the secret of the client")?, scope: self.oauth_scope.clone() };
        Ok(SignIn::OAuth { user, client })
    }
}
