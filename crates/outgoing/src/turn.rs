//! Makes credentials for a TURN server, in the form of coturn's `use-auth-secret`. Only browsers contact that server.

use crate::Secret;
use data_encoding::BASE64;
use ring::hmac;
use std::time::{SystemTime, UNIX_EPOCH};

/// A browser renews its relay with the same credential, so this must outlast a call.
const LIFETIME_S: u64 = 86_400;

#[derive(Debug)]
pub struct TurnServer {
    pub urls: Vec<String>,
    pub secret: Secret,
}

impl TurnServer {
    /// Returns a username and its password. The server logs `name`, and counts its quotas by it.
    pub fn credentials(&self, name: &str, now: SystemTime) -> (String, String) {
        let expires_at_s = now.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs() + LIFETIME_S;
        let username = format!("{expires_at_s}:{name}");

        let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, self.secret.0.as_bytes());
        let password = BASE64.encode(hmac::sign(&key, username.as_bytes()).as_ref());
        (username, password)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn a_credential_signs_its_name_and_its_end() {
        let server = TurnServer { urls: Vec::new(), secret: Secret("north wind".to_owned()) };

        let (username, password) = server.credentials("5f3a", UNIX_EPOCH + Duration::from_secs(1_700_000_000));

        assert_eq!(username, "1700086400:5f3a");
        assert_eq!(password, "8h+bFp3HRBID420slryTqhGwJxs="); // From Python's `hmac`.
    }
}
