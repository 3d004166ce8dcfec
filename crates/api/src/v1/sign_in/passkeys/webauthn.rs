//! Checks the responses of a browser, by sections 7.1 and 7.2 of Web Authentication, level 3.
//!
//! The team accepts any make of authenticator, so attestations and extensions are ignored. The log checks the counter.
//!
//! Unlike in the standard, a credential's id is unique only within its account. A sign-in finds the account first, so
//! another person's copy does no harm. The user handle is encrypted with a key from the store, so it survives a
//! restore. Passkeys from cluster version 12 keep their handle, which is an unsalted hash of the username.

use cbor4ii::core::Value;
use cbor4ii::core::dec::Decode;
use cbor4ii::core::utils::SliceReader;
use lockstep_chat::{CredentialKey, Packed, PasskeyCredential, PasskeyRefusal as No};
use ring::digest::{SHA256, digest};
use ring::signature::{
    ECDSA_P256_SHA256_ASN1, ED25519, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents, UnparsedPublicKey,
};
use serde::Deserialize;

const ES256: i16 = -7;
const EDDSA: i16 = -8;
const RS256: i16 = -257;
/// Their numbers in COSE, the preferred one first.
pub(super) const ALGORITHMS: [i16; 3] = [ES256, EDDSA, RS256];

const USER_PRESENT: u8 = 1;
const USER_VERIFIED: u8 = 1 << 2;
const MAY_SYNC: u8 = 1 << 3;
const SYNCED: u8 = 1 << 4;
const HAS_CREDENTIAL: u8 = 1 << 6;

const AAGUID_BYTES: usize = 16;
const ID_BYTES_MAX: usize = 1_023;

/// Browsers may add fields, and some leave `crossOrigin` out.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ClientData {
    #[serde(rename = "type")]
    kind: String,
    challenge: String,
    origin: String,
    cross_origin: Option<bool>,
    top_origin: Option<String>,
}

/// Section 6.1.
pub(super) struct AuthenticatorData<'a> {
    host_hash: &'a [u8],
    flags: u8,
    pub(super) counter: u32,
    rest: &'a [u8],
}

impl<'a> AuthenticatorData<'a> {
    fn parse(bytes: &'a [u8]) -> Option<Self> {
        let (host_hash, rest) = bytes.split_at_checked(32)?;
        let (flags, rest) = rest.split_first()?;
        let (counter, rest) = rest.split_first_chunk::<4>()?;
        Some(Self { host_hash, flags: *flags, counter: u32::from_be_bytes(*counter), rest })
    }

    fn has(&self, flags: u8) -> bool {
        self.flags & flags == flags
    }

    pub(super) fn is_synced(&self) -> bool {
        self.has(SYNCED)
    }

    fn credential(&self) -> Option<PasskeyCredential> {
        let (length, rest) = self.rest.get(AAGUID_BYTES..)?.split_first_chunk::<2>()?;
        let (id, rest) = rest.split_at_checked(usize::from(u16::from_be_bytes(*length)))?;
        if !self.has(HAS_CREDENTIAL) || !(1..=ID_BYTES_MAX).contains(&id.len()) {
            return None;
        }

        let key = public_key(&Map::parse(rest)?)?;
        Some(PasskeyCredential { id: Packed(id.to_vec()), key, counter: self.counter, is_synced: self.is_synced() })
    }
}

/// A map of CBOR.
struct Map(Vec<(Value, Value)>);

impl Map {
    /// Ignores the bytes after the map.
    fn parse(bytes: &[u8]) -> Option<Self> {
        let Ok(Value::Map(pairs)) = Value::decode(&mut SliceReader::new(bytes)) else { return None };
        Some(Self(pairs))
    }

    fn get(&self, key: &Value) -> Option<&Value> {
        self.0.iter().find(|(known, _)| known == key).map(|(_, value)| value)
    }

    fn bytes(&self, key: &Value) -> Option<&[u8]> {
        let Value::Bytes(bytes) = self.get(key)? else { return None };
        Some(bytes.as_slice())
    }

    fn number(&self, label: i128) -> Option<i16> {
        let Value::Integer(number) = self.get(&Value::Integer(label))? else { return None };
        i16::try_from(*number).ok()
    }
}

/// RFC 9053 and RFC 8230 have the labels. The match is on the algorithm, the type of key, and the curve.
fn public_key(map: &Map) -> Option<CredentialKey> {
    let bytes = |label: i128| map.bytes(&Value::Integer(label));
    let coordinate = |label: i128| bytes(label).filter(|found| found.len() == 32);
    let integer =
        |label: i128| bytes(label).map(|found| Vec::from_iter(found.iter().copied().skip_while(|byte| *byte == 0)));

    match (map.number(3)?, map.number(1)?, map.number(-1)) {
        (ES256, 2, Some(1)) => {
            Some(CredentialKey::Es256(Packed([&[4_u8][..], coordinate(-2)?, coordinate(-3)?].concat())))
        }
        (EDDSA, 1, Some(6)) => Some(CredentialKey::Ed25519(Packed(coordinate(-2)?.to_vec()))),
        (RS256, 3, None) => {
            let modulus = integer(-1).filter(|found| (256..=1_024).contains(&found.len()))?;
            let exponent = integer(-2).filter(|found| (1..=4).contains(&found.len()))?;
            Some(CredentialKey::Rs256 { modulus: Packed(modulus), exponent: Packed(exponent) })
        }
        _ => None,
    }
}

fn is_signed(key: &CredentialKey, message: &[u8], signature: &[u8]) -> bool {
    let verdict = match key {
        CredentialKey::Es256(point) => {
            UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, &point.0).verify(message, signature)
        }
        CredentialKey::Ed25519(point) => UnparsedPublicKey::new(&ED25519, &point.0).verify(message, signature),
        CredentialKey::Rs256 { modulus, exponent } => {
            let key = RsaPublicKeyComponents { n: &modulus.0, e: &exponent.0 };
            key.verify(&RSA_PKCS1_2048_8192_SHA256, message, signature)
        }
    };
    verdict.is_ok()
}

/// The values that a browser's response must have.
pub(super) struct Ceremony {
    pub(super) host: String,
    pub(super) origins: Vec<String>,
    /// In base64url.
    pub(super) challenge: String,
}

impl Ceremony {
    fn check<'a>(&self, kind: &str, client_data: &[u8], data: &'a [u8]) -> Result<AuthenticatorData<'a>, No> {
        let client: ClientData = serde_json::from_slice(client_data).map_err(|_| No::Invalid)?;
        let data = AuthenticatorData::parse(data).ok_or(No::Invalid)?;
        if client.kind != kind || client.challenge != self.challenge || (data.has(SYNCED) && !data.has(MAY_SYNC)) {
            return Err(No::Invalid);
        }

        let is_framed = client.cross_origin == Some(true) || client.top_origin.is_some();
        let is_own_page = self.origins.contains(&client.origin) && !is_framed;
        if !is_own_page || data.host_hash != digest(&SHA256, self.host.as_bytes()).as_ref() {
            return Err(No::OtherSite);
        }
        if data.has(USER_PRESENT | USER_VERIFIED) { Ok(data) } else { Err(No::Unverified) }
    }

    pub(super) fn register(&self, client_data: &[u8], attestation: &[u8]) -> Result<PasskeyCredential, No> {
        let object = Map::parse(attestation).ok_or(No::Invalid)?;
        let data = object.bytes(&Value::Text("authData".to_owned())).ok_or(No::Invalid)?;
        self.check("webauthn.create", client_data, data)?.credential().ok_or(No::Invalid)
    }

    pub(super) fn verify<'a>(
        &self,
        key: &CredentialKey,
        client_data: &[u8],
        data: &'a [u8],
        signature: &[u8],
    ) -> Result<AuthenticatorData<'a>, No> {
        let message = [data, digest(&SHA256, client_data).as_ref()].concat();
        if !is_signed(key, &message, signature) {
            return Err(No::Invalid);
        }
        self.check("webauthn.get", client_data, data)
    }
}
