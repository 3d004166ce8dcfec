//! Builds the means for pushes and mails from the tables `[mail]` and `[outgoing]`, and from the files that they name.

use super::{MailSettings, Settings, SettingsError, text};
use lockstep_outgoing::http::Policy;
use lockstep_outgoing::mail::{Mailer, Security, Server};
use lockstep_outgoing::options::{MailOptions, OutgoingOptions};
use std::path::Path;
use std::time::Duration;

/// The values of `mail.security`.
const SECURITIES: [(&str, Security); 3] =
    [("starttls", Security::StartTls), ("tls", Security::Tls), ("none", Security::None)];

pub(super) fn security(name: &str) -> Option<Security> {
    SECURITIES.into_iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, security)| security)
}

fn unusable(path: &Path, reason: String) -> SettingsError {
    SettingsError::File { path: path.display().to_string(), reason }
}

impl MailSettings {
    fn options(&self, policy: &Policy) -> Result<MailOptions, SettingsError> {
        let mut account = None;
        if !self.user.is_empty() {
            let file = text::read(&self.password_file, "`mail.password_file`")?;
            file.broken.map_or(Ok(()), Err)?;
            account = Some((self.user.clone(), file.text.trim_end_matches(['\r', '\n']).to_owned()));
        }
        let security = security(&self.security).unwrap_or(Security::StartTls); // `bounds.rs` has checked it.
        let server = Server { host: &self.host, port: self.port, security, account, from: &self.from };
        let mailer = Mailer::new(server, policy).map_err(|reason| unusable(Path::new("[mail]"), reason))?;
        Ok(MailOptions {
            mailer,
            delay: Duration::from_secs(self.delay_s),
            interval: Duration::from_secs(self.spacing_s),
        })
    }
}

impl Settings {
    pub fn outgoing_policy(&self) -> Result<Policy, SettingsError> {
        let file = Some(&self.outgoing.tls_authority).filter(|file| !file.as_os_str().is_empty());
        let authorities = file.map(|file| lockstep_net::tls::certificates(file)).transpose();
        let authorities = authorities.map_err(|reason| unusable(Path::new("`outgoing.tls_authority`"), reason))?;
        Ok(Policy::new(self.outgoing.allowed_hosts.clone(), authorities.unwrap_or_default()))
    }

    pub fn outgoing(&self) -> Result<OutgoingOptions, SettingsError> {
        let policy = self.outgoing_policy()?;
        let mail = (!self.mail.host.is_empty()).then(|| self.mail.options(&policy)).transpose()?;
        Ok(OutgoingOptions { policy: policy.into(), mail })
    }
}
