//! The secrets in mails and links. They follow from the cluster's secret, so every gateway can make and check them.

use crate::auth::secrets;
use crate::error::ApiError;
use blake3::{Hash, derive_key, keyed_hash};
use data_encoding::BASE64URL_NOPAD as BASE64;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{EmailAddress, LinkKind, Nonce, UserName};
use lockstep_net::Secrets;
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::ids::Timestamp;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Any password link lasts a week. One for a lost password is dated back by this time, so it lasts a day.
const RESET_AGE_US: u64 = 6 * DAY_US;

pub fn nonce() -> Result<Nonce, ApiError> {
    Ok(Nonce { random: secrets::random()?, at: now() })
}

fn signature(secret: &str, purpose: &str, content: &[u8]) -> Hash {
    let key = derive_key("lockstep 2026-12 links in mails", secret.as_bytes());
    keyed_hash(&key, &[purpose.as_bytes(), b"\0", content].concat())
}

pub struct MailKeys(Secrets);

impl MailKeys {
    pub fn new(secrets: impl Into<Secrets>) -> Self {
        Self(secrets.into())
    }

    fn signature(&self, purpose: &str, content: &[u8]) -> Hash {
        signature(&self.0.current(), purpose, content)
    }

    /// The secret of a password link.
    pub fn link_secret(&self, kind: LinkKind, nonce: &Nonce) -> String {
        let age = if kind == LinkKind::Reset { RESET_AGE_US } else { 0 };
        secrets::link_secret(
            self.signature("link", &nonce.random).as_bytes(),
            Timestamp(nonce.at.0.saturating_sub(age)),
        )
    }

    /// The secret of the team's join link.
    pub fn join_link_code(&self, nonce: &[u8; 16]) -> String {
        // Without `_` and `-`, which chat programs take for markup.
        self.signature("join link", nonce).to_hex()[..32].to_owned()
    }

    /// The name of a room at another service for calls. The name is all that a person needs to enter.
    pub fn meeting_name(&self, user: &UserName, key: &str) -> String {
        self.signature("call room", format!("{user} {key}").as_bytes()).to_hex()[..24].to_owned()
    }

    /// A person's pseudonym at a TURN server.
    pub fn turn_name(&self, user: &UserName) -> String {
        self.signature("turn name", user.as_str().as_bytes()).to_hex()[..16].to_owned()
    }

    /// Signs the content, which stays readable.
    pub fn encrypt(&self, purpose: &str, content: impl Serialize) -> String {
        let content = postcard::to_vec(&content).unwrap_or_default();
        BASE64.encode(&[self.signature(purpose, &content).as_bytes(), &content[..]].concat())
    }

    pub fn open<T: DeserializeOwned>(&self, purpose: &str, code: &str) -> Option<T> {
        let bytes = BASE64.decode(code.trim().as_bytes()).ok()?;
        let (shown, content) = bytes.split_first_chunk()?;
        let is_signed = self.0.accepted().iter().any(|secret| signature(secret, purpose, content) == *shown);
        is_signed.then(|| postcard::from_bytes(content).ok())?
    }

    pub fn confirmation_code(&self, user: &UserName, address: &EmailAddress, at: Timestamp) -> String {
        self.encrypt("confirm", (user, address, at))
    }

    /// The address of a code for this user that is at most a day old.
    pub fn confirmed(&self, user: &UserName, code: &str, now: Timestamp) -> Option<EmailAddress> {
        let (owner, address, at): (UserName, _, Timestamp) = self.open("confirm", code)?;
        (owner == *user && now.0.saturating_sub(at.0) <= DAY_US).then_some(address)
    }

    /// It never ends, because people also unsubscribe through an old mail.
    pub fn unsubscribe_code(&self, user: &UserName) -> String {
        self.encrypt("unsubscribe", user)
    }

    pub fn unsubscriber(&self, code: &str) -> Option<UserName> {
        self.open("unsubscribe", code)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_serves_one_user_one_purpose_and_one_cluster() {
        let keys = MailKeys::new("secret");
        let ada = UserName::anonymous();
        let at = Timestamp(5);
        let address = EmailAddress::new("ada@example.org").expect("an address");
        let code = keys.confirmation_code(&ada, &address, at);
        assert_eq!(keys.confirmed(&ada, &code, at), Some(address));
        assert_eq!(keys.confirmed(&UserName::operator(), &code, at), None);
        assert_eq!(keys.confirmed(&ada, &code, Timestamp(6 + DAY_US)), None);
        assert_eq!(MailKeys::new("other").confirmed(&ada, &code, at), None);
        assert_eq!([&code, "", "AAAA"].map(|code| keys.unsubscriber(code)), [None, None, None]);
        assert_eq!(keys.unsubscriber(&keys.unsubscribe_code(&ada)), Some(ada));
    }
}
