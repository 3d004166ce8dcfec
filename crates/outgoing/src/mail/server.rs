//! The settings of a mail server, from a machine's file or from the cluster.

use super::oauth::OAuthClient;
use crate::secret::Secret;
use lettre::Address;
use lettre::message::Mailbox;
use serde::{Deserialize, Serialize};
use url::Host;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Security {
    /// The connection must switch to TLS before anything else is sent.
    StartTls,
    /// TLS from the first byte.
    Tls,
    None,
}

impl Security {
    pub fn named(name: &str) -> Option<Self> {
        let all = [("starttls", Self::StartTls), ("tls", Self::Tls), ("none", Self::None)];
        all.into_iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, security)| security)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SignIn {
    Password { user: String, password: Secret },
    OAuth { user: String, client: OAuthClient },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Server {
    pub host: String,
    /// 0 selects the usual port.
    pub port: u16,
    pub security: Security,
    pub sign_in: Option<SignIn>,
    /// Such as `Lockstep <chat@example.org>`.
    pub from: String,
}

/// Whether a text can be the sender of mails.
pub fn is_sender(text: &str) -> bool {
    sender(text).is_some()
}

/// All before the last `<` is the name, also without quotes. The domain is in ASCII, which every server takes.
pub(super) fn sender(text: &str) -> Option<Mailbox> {
    let unquoted = || {
        let (name, address) = text.trim().strip_suffix('>')?.rsplit_once('<')?;
        let name = Some(name.trim().to_owned()).filter(|name| !name.contains(char::is_control))?;
        Some(Mailbox::new(Some(name), address.trim().parse().ok()?))
    };
    let Mailbox { name, email } = text.parse().ok().or_else(unquoted)?;
    let domain = Host::parse(email.domain()).map_or_else(|_| email.domain().to_owned(), |host| host.to_string());
    Some(Mailbox::new(name, Address::new(email.user(), domain).unwrap_or(email)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sender_may_have_any_name_and_its_domain_goes_out_in_ascii() {
        for (typed, name, address) in [
            ("chat@bücher.example", None, "chat@xn--bcher-kva.example"),
            ("Acme, Inc. <chat@example.org>", Some("Acme, Inc."), "chat@example.org"),
            ("Acme Inc. (chat) <chat@example.org>", Some("Acme Inc. (chat)"), "chat@example.org"),
            ("\"Acme, Inc.\" <chat@example.org>", Some("Acme, Inc."), "chat@example.org"),
        ] {
            let found = sender(typed).expect(typed);
            assert_eq!((found.name.as_deref(), found.email.as_ref()), (name, address));
        }
        assert!(!is_sender("Acme") && !is_sender("A\r\nBcc: b@example.org <a@example.org>"));
    }
}
