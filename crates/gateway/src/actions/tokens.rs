//! Distinguishes a new token from that of a repeated request.

use crate::endpoint::Context;
use lockstep_chat::TokenHash;

/// Whether the cluster has this token. False after a repeated request, and also if the lookup fails. It is no use of the token.
pub async fn is_stored(context: &Context<'_>, hash: TokenHash) -> bool {
    context.api.service.valid_token(hash).await.is_ok()
}
