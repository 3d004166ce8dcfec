//! The key of the encrypted tokens that must outlast a restore. A fresh machine has a new secret, so this key is in the store.

use super::ClientService;
use super::metadata::ClusterMetadata;
use crate::auth::secrets::random;
use crate::auth::token_cipher::{EncryptedToken, TokenCipher};
use crate::error::ServiceError;
use data_encoding::BASE64;
use lockstep_chat::MetadataName;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// It lacks `Debug`, so that no log shows it.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct SealKey {
    secret: Option<String>,
    /// The cluster's earlier secrets, which were the key of these encrypted tokens before cluster version 13.
    #[serde(default)]
    retired: BTreeSet<String>,
}

impl ClusterMetadata for SealKey {
    const NAME: MetadataName = MetadataName::SealKey;
}

impl ClientService {
    /// The first call draws the key.
    pub async fn lasting_token_cipher(&self) -> Result<TokenCipher, ServiceError> {
        let drawn: [u8; 32] = random().map_err(|_| ServiceError::Internal("cannot generate a key"))?;
        let keep_first =
            |key: &mut SealKey| TokenCipher::new(&*key.secret.get_or_insert_with(|| BASE64.encode(&drawn)));
        self.change_metadata(keep_first).await
    }

    pub(crate) async fn open_lasting<T: EncryptedToken>(&self, seal: &str) -> Result<Option<T>, ServiceError> {
        let SealKey { secret, retired } = self.read_metadata().await?;
        Ok(secret.iter().chain(&retired).find_map(|secret| TokenCipher::new(secret).open(seal)))
    }

    /// Lets lasting encrypted tokens outlast these secrets of the cluster. Such an encrypted token names a client or an account, and grants nothing.
    pub async fn keep_token_keys(&self, secrets: &[String]) -> Result<(), ServiceError> {
        self.change_metadata(|key: &mut SealKey| key.retired.extend(secrets.iter().cloned())).await
    }
}
