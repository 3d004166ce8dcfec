//! The steps that the sign-in and the daily check of single sign-on share.

mod claim_rules;

pub use claim_rules::ClaimRules;

use lockstep_chat::Provider;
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
