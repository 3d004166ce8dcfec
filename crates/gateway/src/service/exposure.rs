//! Restricts a cluster without accounts to its own machine. Such a cluster trusts any name, so anybody who can connect
//! to it can read everything and post under any name.
//!
//! Without accounts, each browser keeps its own channel list, read positions and drafts. Nobody can add people to a
//! channel, no admin is notified of problems, and everybody has the button "Send test writes". An import leaves out
//! private conversations, and disables the accounts of guests.
//!
//! Not here: the host names at which it responds to browsers (`http/hosts.rs`).

use super::ClientService;
use crate::error::{ApiError, ServiceError};
use lockstep_chat::{CloseCluster, ReadAccess, ReadLacksAccounts};
use std::net::IpAddr;

/// The clients that a gateway serves while its cluster has no accounts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exposure {
    /// The gateway turns accounts on first.
    Nobody,
    Loopback,
    Everybody,
}

impl Exposure {
    fn allows(self, client: Option<IpAddr>) -> bool {
        match self {
            Self::Nobody => false,
            Self::Loopback => client.is_none_or(|client| client.is_loopback()),
            Self::Everybody => true,
        }
    }

    /// Fails if the cluster has no accounts, and must not serve this client. Waits through a failover.
    pub async fn admit(self, service: &ClientService, client: Option<IpAddr>) -> Result<(), ApiError> {
        if service.has_accounts() || self.allows(client) {
            return Ok(());
        }
        Box::pin(self.ask_primary(service)).await // Boxed to keep the usual future small.
    }

    async fn ask_primary(self, service: &ClientService) -> Result<(), ApiError> {
        if self == Self::Nobody {
            return Ok(turn_accounts_on(service).await?);
        }
        if service.read_or_empty(ReadLacksAccounts).await? {
            return Err(ApiError::AccountsNeeded);
        }

        service.refresh_has_accounts().await; // Spares later requests these reads.
        Ok(())
    }
}

pub async fn turn_accounts_on(service: &ClientService) -> Result<(), ServiceError> {
    if !service.read(ReadAccess).await?.has_accounts {
        service.write_as_operator(CloseCluster {}).await?;
        service.refresh_has_accounts().await;
    }
    Ok(())
}
