//! A passkey in software. It answers a challenge with the body of the page's second request.

use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine as _};
use rcgen::{KeyPair, PKCS_ECDSA_P256_SHA256, SigningKey as _};
use ring::digest::{SHA256, digest};
use serde_json::{Value, json};

const PRESENT_AND_VERIFIED: u8 = 0x05;
const HAS_CREDENTIAL: u8 = 0x40;

pub struct Authenticator {
    key: KeyPair,
    id: [u8; 16],
    user_handle: Value,
}

fn hash(text: &str) -> Vec<u8> {
    digest(&SHA256, text.as_bytes()).as_ref().to_vec()
}

fn client_data(kind: &str, begun: &Value, origin: &str) -> String {
    json!({ "type": kind, "challenge": begun["options"]["challenge"], "origin": origin }).to_string()
}

/// Like most passkeys, this one does not count its signatures.
fn authenticator_data(host: &Value, flags: u8) -> Vec<u8> {
    [hash(host.as_str().expect("the options name a host")), vec![flags, 0, 0, 0, 0]].concat()
}

impl Authenticator {
    pub fn create(begun: &Value, origin: &str) -> (Self, Value) {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).expect("a key");
        let id = fastrand::u128(..).to_be_bytes();
        let (x, y) = key.public_key_raw()[1..].split_at(32);
        let cose = [&b"\xa5\x01\x02\x03\x26\x20\x01\x21\x58\x20"[..], x, &b"\x22\x58\x20"[..], y].concat();

        let head = authenticator_data(&begun["options"]["rp"]["id"], PRESENT_AND_VERIFIED | HAS_CREDENTIAL);
        let data = [head, vec![0; 16], vec![0, 16], id.to_vec(), cose].concat();
        let length = u8::try_from(data.len()).expect("it is short");
        let attestation = [b"\xa3\x63fmt\x64none\x67attStmt\xa0\x68authData\x58".to_vec(), vec![length], data].concat();

        let body = json!({
            "state": begun["state"],
            "name": "Laptop",
            "client_data": BASE64.encode(client_data("webauthn.create", begun, origin)),
            "attestation": BASE64.encode(attestation),
        });
        (Self { key, id, user_handle: begun["options"]["user"]["id"].clone() }, body)
    }

    pub fn sign(&self, begun: &Value, origin: &str) -> Value {
        let client = client_data("webauthn.get", begun, origin);
        let data = authenticator_data(&begun["options"]["rpId"], PRESENT_AND_VERIFIED);
        let signature = self.key.sign(&[data.clone(), hash(&client)].concat()).expect("a signature");
        json!({
            "state": begun["state"],
            "credential": BASE64.encode(self.id),
            "client_data": BASE64.encode(client),
            "authenticator_data": BASE64.encode(data),
            "signature": BASE64.encode(signature),
            "user_handle": self.user_handle,
        })
    }
}
