//! An encrypted token is a value that a client keeps for the gateways. The client can neither read nor change it.
//!
//! All gateways derive the key from the cluster's secret. So any of them opens an encrypted token, also after a restart.

use crate::auth::secrets::random;
use crate::error::ApiError;
use data_encoding::BASE64URL_NOPAD as BASE64;
use lockstep_net::Secrets;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub trait EncryptedToken: Serialize + DeserializeOwned {
    /// Keeps an encrypted token from being opened as another type. Change it when the type's encoding changes.
    const PURPOSE: &'static str;
}

pub struct TokenCipher(Secrets);

const FAILED: ApiError = ApiError::Internal("cannot encrypt a value");

fn key(secret: &str) -> LessSafeKey {
    let key = blake3::derive_key("lockstep 2026-12 seals", secret.as_bytes());
    LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, &key).expect("the key has 32 bytes"))
}

fn encrypt_with<T: EncryptedToken>(secret: &str, nonce: [u8; NONCE_LEN], value: &T) -> Result<String, ApiError> {
    let mut bytes = postcard::to_vec(value).or(Err(FAILED))?;
    let sealed =
        key(secret).seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(T::PURPOSE), &mut bytes);
    sealed.map(|()| BASE64.encode(&[&nonce[..], &bytes].concat())).or(Err(FAILED))
}

fn open_with<T: EncryptedToken>(secret: &str, seal: &str) -> Option<T> {
    let mut bytes = BASE64.decode(seal.as_bytes()).ok()?;
    let (nonce, rest) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
    let plain = key(secret).open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(T::PURPOSE), rest).ok()?;
    postcard::from_bytes(plain).ok()
}

impl TokenCipher {
    pub fn new(secrets: impl Into<Secrets>) -> Self {
        Self(secrets.into())
    }

    pub fn encrypt<T: EncryptedToken>(&self, value: &T) -> Result<String, ApiError> {
        encrypt_with(&self.0.current(), random()?, value)
    }

    /// Equal values get equal encrypted tokens. The nonce is a keyed hash of the value, so different values share none.
    pub fn encrypt_stable<T: EncryptedToken>(&self, value: &T) -> Result<String, ApiError> {
        let secret = self.0.current();
        let nonce_key = blake3::derive_key("lockstep 2027-01 nonces of stable seals", secret.as_bytes());
        let bytes = postcard::to_vec(&(T::PURPOSE, value)).or(Err(FAILED))?;
        let mut nonce = [0; NONCE_LEN];
        blake3::Hasher::new_keyed(&nonce_key).update(&bytes).finalize_xof().fill(&mut nonce);
        encrypt_with(&secret, nonce, value)
    }

    pub fn open<T: EncryptedToken>(&self, seal: &str) -> Option<T> {
        self.0.accepted().iter().find_map(|secret| open_with(secret, seal))
    }
}
