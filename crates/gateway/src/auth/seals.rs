//! A seal is a value that a client keeps for the gateways. The client can neither read nor change it.
//!
//! All gateways derive the key from the cluster's secret. So any of them opens a seal, also after a restart.

use crate::auth::secrets::random;
use crate::error::ApiError;
use data_encoding::BASE64URL_NOPAD as BASE64;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub trait Sealed: Serialize + DeserializeOwned {
    /// Keeps a seal from being opened as another type. Change it when the type's encoding changes.
    const PURPOSE: &'static str;
}

pub struct Seals {
    key: LessSafeKey,
    nonce_key: [u8; 32],
}

const FAILED: ApiError = ApiError::Internal("cannot seal a value");

impl Seals {
    pub fn new(secret: &str) -> Self {
        let key = blake3::derive_key("lockstep 2026-12 seals", secret.as_bytes());
        Self {
            key: LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, &key).expect("the key has 32 bytes")),
            nonce_key: blake3::derive_key("lockstep 2027-01 nonces of stable seals", secret.as_bytes()),
        }
    }

    pub fn seal<T: Sealed>(&self, value: &T) -> Result<String, ApiError> {
        self.seal_with(random()?, value)
    }

    /// Equal values get equal seals. The nonce is a keyed hash of the value, so different values share none.
    pub fn seal_stable<T: Sealed>(&self, value: &T) -> Result<String, ApiError> {
        let bytes = postcard::to_vec(&(T::PURPOSE, value)).or(Err(FAILED))?;
        let mut nonce = [0; NONCE_LEN];
        blake3::Hasher::new_keyed(&self.nonce_key).update(&bytes).finalize_xof().fill(&mut nonce);
        self.seal_with(nonce, value)
    }

    fn seal_with<T: Sealed>(&self, nonce: [u8; NONCE_LEN], value: &T) -> Result<String, ApiError> {
        let mut bytes = postcard::to_vec(value).or(Err(FAILED))?;
        let sealed =
            self.key.seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(T::PURPOSE), &mut bytes);
        sealed.map(|()| BASE64.encode(&[&nonce[..], &bytes].concat())).or(Err(FAILED))
    }

    pub fn open<T: Sealed>(&self, seal: &str) -> Option<T> {
        let mut bytes = BASE64.decode(seal.as_bytes()).ok()?;
        let (nonce, rest) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
        let plain = self.key.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(T::PURPOSE), rest).ok()?;
        postcard::from_bytes(plain).ok()
    }
}
