//! Builds the means for pushes, mails and TURN from their tables, and from the files that they name.

use super::{MailSettings, Settings, SettingsError, text};
use lockstep_outgoing::Secret;
use lockstep_outgoing::http::{Policy, Proxy, ProxySettings};
use lockstep_outgoing::mail::{Mailer, Security, Server, SignIn};
use lockstep_outgoing::options::{MailTiming, OutgoingOptions};
use lockstep_outgoing::turn::TurnServer;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

fn unusable(path: &Path, reason: String) -> SettingsError {
    SettingsError::File { path: path.display().to_string(), reason }
}

/// The text of a file with a password or a key, without its last line break. `purpose` names the file in errors.
pub fn read_secret(path: &Path, purpose: &str) -> Result<Secret, SettingsError> {
    Ok(Secret(text::read_text(path, purpose)?.trim_end_matches('\n').to_owned()))
}

impl MailSettings {
    fn mailer(&self, policy: Arc<Policy>) -> Result<Mailer, SettingsError> {
        let password = (!self.user.is_empty()).then(|| read_secret(&self.password_file, "`mail.password_file`"));
        let sign_in = password.transpose()?.map(|password| SignIn::Password { user: self.user.clone(), password });
        let security = Security::named(&self.security).unwrap_or(Security::StartTls); // `bounds.rs` has checked it.
        let server = Server { host: self.host.clone(), port: self.port, security, sign_in, from: self.from.clone() };
        Mailer::new(server, policy).map_err(|reason| unusable(Path::new("[mail]"), reason))
    }
}

impl Settings {
    fn turn_server(&self) -> Result<Option<TurnServer>, SettingsError> {
        if self.calls.turn_urls.is_empty() {
            return Ok(None);
        }

        let file = &self.calls.turn_secret_file;
        let Secret(text) = read_secret(file, "`calls.turn_secret_file`")?;
        if text.trim().lines().count() != 1 {
            let reason = "`calls.turn_secret_file` must have one line. Put the TURN server's shared secret into it";
            return Err(unusable(file, reason.to_owned()));
        }

        Ok(Some(TurnServer { urls: self.calls.turn_urls.clone(), secret: Secret(text.trim().to_owned()) }))
    }

    pub fn has_outgoing_proxy(&self) -> bool {
        !ProxySettings::means_none(&self.outgoing.proxy.0)
    }

    fn proxy(&self) -> Result<Option<Proxy>, SettingsError> {
        if !self.has_outgoing_proxy() {
            return Ok(None);
        }

        let invalid = |reason: String| unusable(Path::new("`outgoing.proxy`"), reason);
        let mut proxy = ProxySettings::read(&self.outgoing.proxy.0).map_err(invalid)?;
        proxy.exceptions.extend_from_slice(&self.outgoing.proxy_exceptions);
        proxy.resolves = self.outgoing.proxy_resolves;

        let file = &self.outgoing.proxy_password_file;
        if !file.as_os_str().is_empty() {
            proxy.password = Some(read_secret(file, "`outgoing.proxy_password_file`")?);
        }
        Proxy::new(&proxy).map(Some).map_err(invalid)
    }

    pub fn outgoing_policy(&self) -> Result<Policy, SettingsError> {
        let file = Some(&self.outgoing.tls_authority).filter(|file| !file.as_os_str().is_empty());
        let authorities = file.map(|file| lockstep_net::tls::certificates(file)).transpose();
        let authorities = authorities.map_err(|reason| unusable(Path::new("`outgoing.tls_authority`"), reason))?;
        Ok(Policy::new(self.outgoing.allowed_hosts.clone(), authorities.unwrap_or_default())
            .through(self.proxy()?)
            .in_rehearsal(self.outgoing.rehearsal))
    }

    pub fn outgoing(&self) -> Result<OutgoingOptions, SettingsError> {
        let policy = Arc::new(self.outgoing_policy()?);
        let mailer = (!self.mail.host.is_empty()).then(|| self.mail.mailer(policy.clone())).transpose()?;
        let [delay, interval] = [self.mail.delay_s, self.mail.spacing_s].map(Duration::from_secs);
        Ok(OutgoingOptions {
            policy,
            mailer,
            mail_timing: MailTiming { delay, interval },
            previews_any_host: self.outgoing.preview_any_host,
            turn: self.turn_server()?,
        })
    }
}
