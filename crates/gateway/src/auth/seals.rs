//! A seal is a value that a client keeps for the gateways. The client can neither read nor change it.
//!
//! All gateways derive the key from the cluster's secret. So any of them opens a seal, also after a restart.
//! A restore on a fresh machine makes a new secret. So the key of a lasting seal is in the store.

use crate::auth::secrets::random;
use crate::error::{ApiError, ServiceError};
use crate::service::ClientService;
use crate::service::vault::Vaulted;
use data_encoding::BASE64URL_NOPAD as BASE64;
use lockstep_chat::VaultName;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

pub trait Sealed: Serialize + DeserializeOwned {
    /// Keeps a seal from being opened as another type. Change it when the type's encoding changes.
    const PURPOSE: &'static str;
}

pub struct Seals(LessSafeKey);

impl Seals {
    pub fn new(secret: &str) -> Self {
        let key = blake3::derive_key("lockstep 2026-12 seals", secret.as_bytes());
        Self(LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, &key).expect("the key has 32 bytes")))
    }

    pub fn seal<T: Sealed>(&self, value: &T) -> Result<String, ApiError> {
        const FAILED: ApiError = ApiError::Internal("cannot seal a value");
        let nonce = random()?;
        let mut bytes = postcard::to_stdvec(value).or(Err(FAILED))?;
        let sealed =
            self.0.seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::from(T::PURPOSE), &mut bytes);
        sealed.map(|()| BASE64.encode(&[&nonce[..], &bytes].concat())).or(Err(FAILED))
    }

    pub fn open<T: Sealed>(&self, seal: &str) -> Option<T> {
        let mut bytes = BASE64.decode(seal.as_bytes()).ok()?;
        let (nonce, rest) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
        let plain = self.0.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(T::PURPOSE), rest).ok()?;
        postcard::from_bytes(plain).ok()
    }
}

/// It lacks `Debug`, so that no log shows it.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct SealKey {
    secret: Option<String>,
}

impl Vaulted for SealKey {
    const NAME: VaultName = VaultName::SealKey;
}

impl ClientService {
    /// The first call draws the key.
    pub(crate) async fn lasting_seals(&self) -> Result<Seals, ServiceError> {
        let drawn: [u8; 32] = random().map_err(|_| ServiceError::Internal("cannot draw a key"))?;
        let keep_first = |key: &mut SealKey| Seals::new(key.secret.get_or_insert_with(|| BASE64.encode(&drawn)));
        self.change_vault(keep_first).await
    }
}
