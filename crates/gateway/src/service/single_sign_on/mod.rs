//! The steps that the sign-in and the daily check of single sign-on share.

mod claim_rules;

pub use claim_rules::ClaimRules;

use super::{ClientService, operator};
use crate::error::ServiceError;
use lockstep_chat::{By, Provider, ProviderUser, ReadProviderUsers};
use lockstep_outgoing::OutgoingError;
use lockstep_outgoing::http::Policy;
use lockstep_outgoing::openid::{OpenId, Registration};

/// The path of the redirect address.
pub const CALLBACK: &str = "/sso";

/// Reads the provider's metadata and keys.
pub async fn discover(policy: &Policy, provider: &Provider) -> Result<OpenId, OutgoingError> {
    let Provider { issuer, client_id, client_secret, .. } = provider;
    OpenId::discover(policy, Registration { issuer, client_id, client_secret: &client_secret.0 }).await
}

impl ClientService {
    pub async fn provider_users(&self) -> Result<Vec<ProviderUser>, ServiceError> {
        let mut all = Vec::<ProviderUser>::new();
        loop {
            let read = ReadProviderUsers { after: all.last().map(|last| last.user.clone()) };
            let page = self.read_or_empty(By { caller: operator::caller(), read }).await?;
            if page.is_empty() {
                return Ok(all);
            }
            all.extend(page);
        }
    }
}
