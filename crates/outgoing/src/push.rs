//! Web Push: the request (RFC 8030), its encryption (RFC 8291), and the sender's signature (RFC 8292).

use crate::error::{Next, OutgoingError, Step};
use crate::http::{Client, Response};
use data_encoding::BASE64URL_NOPAD as BASE64;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING as ES256, EcdsaKeyPair, KeyPair};
use serde_json::json;
use std::cell::RefCell;
use std::collections::HashMap;
use url::Url;
use web_push_native::p256::PublicKey;
use web_push_native::{Auth, encrypt};

/// Encryption adds 103 bytes. RFC 8030 promises 4,096, but Firefox on Android takes only about 3,070.
pub const PAYLOAD_BYTES_MAX: usize = 2_590;
const RECORD_BYTES: u32 = 4_096;
/// How long a push service keeps a push for a device that is offline.
const TTL_S: &str = "86400";
/// Apple wants a token to be used for at least an hour, and to end within a day.
const TOKEN_RENEWAL_S: u64 = 2 * 3_600;
const TOKEN_LIFETIME_S: u64 = 12 * 3_600;
const TOKENS_MAX: usize = 1_000;

/// The key with which a cluster signs its pushes.
pub struct SigningKey(EcdsaKeyPair);

impl SigningKey {
    /// A new key, in the form of PKCS #8. `None` if the system has no randomness.
    pub fn generate() -> Option<Vec<u8>> {
        Some(EcdsaKeyPair::generate_pkcs8(&ES256, &SystemRandom::new()).ok()?.as_ref().to_vec())
    }

    pub fn read(pkcs8: &[u8]) -> Option<Self> {
        EcdsaKeyPair::from_pkcs8(&ES256, pkcs8, &SystemRandom::new()).ok().map(Self)
    }

    /// As a browser takes it for a subscription.
    pub fn public(&self) -> String {
        BASE64.encode(self.0.public_key().as_ref())
    }
}

/// The parts of a browser's subscription.
pub struct Subscription<'a> {
    pub endpoint: &'a str,
    pub public_key: &'a [u8],
    pub secret: &'a [u8],
}

impl Subscription<'_> {
    pub fn has_valid_keys(&self) -> bool {
        self.keys().is_some()
    }

    fn keys(&self) -> Option<(PublicKey, Auth)> {
        let secret: [u8; 16] = self.secret.try_into().ok()?;
        Some((PublicKey::from_sec1_bytes(self.public_key).ok()?, secret))
    }

    fn encrypted(&self, payload: &[u8]) -> Option<Vec<u8>> {
        let (key, secret) = self.keys()?;
        let mut body = encrypt(payload.to_vec(), &key, &secret).ok()?;
        // The library states the record's own size, but RFC 8291 wants a greater one. No key covers this field.
        body.get_mut(16..20)?.copy_from_slice(&RECORD_BYTES.to_be_bytes());
        Some(body)
    }
}

/// Sends pushes, from one thread.
pub struct Pusher {
    client: Client,
    key: SigningKey,
    contact: String,
    /// The header `Authorization` for each origin, with the time of its signing.
    tokens: RefCell<HashMap<String, (u64, String)>>,
}

impl Pusher {
    /// `contact` is an address with `https:` or `mailto:`, at which a push service can reach the operator.
    pub fn new(client: Client, key: SigningKey, contact: String) -> Self {
        Self { client, key, contact, tokens: RefCell::default() }
    }

    fn authorization(&self, origin: String, now_s: u64) -> Option<String> {
        let mut tokens = self.tokens.borrow_mut();
        if let Some((_, header)) = tokens.get(&origin).filter(|(at, _)| at.abs_diff(now_s) < TOKEN_RENEWAL_S) {
            return Some(header.clone());
        }
        let claims = json!({ "aud": origin, "exp": now_s + TOKEN_LIFETIME_S, "sub": self.contact }).to_string();
        let signed = [r#"{"typ":"JWT","alg":"ES256"}"#, &claims].map(|part| BASE64.encode(part.as_bytes())).join(".");
        let signature = self.key.0.sign(&SystemRandom::new(), signed.as_bytes()).ok()?;
        let header = format!("vapid t={signed}.{}, k={}", BASE64.encode(signature.as_ref()), self.key.public());
        if tokens.len() >= TOKENS_MAX {
            tokens.clear();
        }
        tokens.insert(origin, (now_s, header.clone()));
        Some(header)
    }

    /// A push replaces an undelivered one with the same `topic`.
    pub async fn send(
        &self,
        to: &Subscription<'_>,
        topic: [u8; 24],
        payload: &[u8],
        now_s: u64,
    ) -> Result<(), OutgoingError> {
        let origin = Url::parse(to.endpoint).map(|url| url.origin().ascii_serialization()).unwrap_or_default();
        let Some((body, authorization)) = to.encrypted(payload).zip(self.authorization(origin, now_s)) else {
            return Err(
                OutgoingError::new("the gateway", Step::Address, "cannot encrypt or sign a push").then(Next::GiveUp)
            );
        };
        let headers = [
            ("authorization", authorization.as_str()),
            ("content-encoding", "aes128gcm"),
            ("content-type", "application/octet-stream"),
            ("ttl", TTL_S),
            ("urgency", "high"),
            ("topic", &BASE64.encode(&topic)),
        ];
        judge(self.client.post(to.endpoint, &headers, body).await?)
    }
}

fn judge(Response { host, status, retry_after, text, .. }: Response) -> Result<(), OutgoingError> {
    let retry = Next::Retry(retry_after);
    let (step, meaning, next) = match status {
        200..300 => return Ok(()),
        404 | 410 => (Step::Answer, "no longer knows the device; turn notifications on there again", Next::Forget),
        401 | 403 => (Step::SignIn, "refuses the signature; check the gateway's clock and gateway.url", retry),
        400 | 413 => (Step::Answer, "refuses the push", Next::GiveUp),
        408 | 429 | 500.. => (Step::Answer, "is busy or down", retry),
        _ => (Step::Answer, "refuses the push", retry),
    };
    Err(OutgoingError::new(&host, step, format!("the push service {meaning} ({})", format!("{status} {text}").trim()))
        .then(next))
}

#[cfg(test)]
mod tests {
    use super::*;
    use web_push_native::p256::SecretKey;

    #[test]
    fn the_largest_payload_fits_and_can_be_decrypted() {
        let key = SecretKey::from_slice(&[7; 32]).expect("a key");
        let secret = [9; 16];
        let to = Subscription { endpoint: "", public_key: &key.public_key().to_sec1_bytes(), secret: &secret };
        for payload in [vec![1; PAYLOAD_BYTES_MAX], vec![2]] {
            let body = to.encrypted(&payload).expect("a body");
            assert!(body.len() < 2_700);
            assert_eq!(web_push_native::decrypt(body, &key, &secret).ok(), Some(payload));
        }
        assert!(!Subscription { secret: &[9; 15], ..to }.has_valid_keys());
    }
}
