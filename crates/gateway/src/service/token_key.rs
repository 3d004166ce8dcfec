//! The key of the seals that must outlast a restore. A fresh machine has a new secret, so this key is in the store.

use super::ClientService;
use super::vault::Vaulted;
use crate::auth::seals::{Sealed, Seals};
use crate::auth::secrets::random;
use crate::error::ServiceError;
use data_encoding::BASE64;
use lockstep_chat::VaultName;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// It lacks `Debug`, so that no log shows it.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct SealKey {
    secret: Option<String>,
    /// The cluster's earlier secrets, which were the key of these seals before cluster version 13.
    #[serde(default)]
    retired: BTreeSet<String>,
}

impl Vaulted for SealKey {
    const NAME: VaultName = VaultName::SealKey;
}

impl ClientService {
    /// The first call draws the key.
    pub async fn lasting_seals(&self) -> Result<Seals, ServiceError> {
        let drawn: [u8; 32] = random().map_err(|_| ServiceError::Internal("cannot draw a key"))?;
        let keep_first = |key: &mut SealKey| Seals::new(&*key.secret.get_or_insert_with(|| BASE64.encode(&drawn)));
        self.change_vault(keep_first).await
    }

    pub(crate) async fn open_lasting<T: Sealed>(&self, seal: &str) -> Result<Option<T>, ServiceError> {
        let SealKey { secret, retired } = self.read_vault().await?;
        Ok(secret.iter().chain(&retired).find_map(|secret| Seals::new(secret).open(seal)))
    }

    /// Lets lasting seals outlast these secrets of the cluster. Such a seal names a client or an account, and grants nothing.
    pub async fn keep_seals_of(&self, secrets: &[String]) -> Result<(), ServiceError> {
        self.change_vault(|key: &mut SealKey| key.retired.extend(secrets.iter().cloned())).await
    }
}
