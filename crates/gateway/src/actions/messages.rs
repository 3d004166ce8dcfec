//! The checks before an edit, and the replies that explain a refused post.

use crate::endpoint::Context;
use crate::error::ApiError;
use crate::state::ClientApi;
use lockstep_chat::{AgentRefusal, MessagePage, Page, Proof, ReadReplies, Refusal};

/// In a cluster without accounts anybody can claim to be the author, so edits and deletions without a proof need the setting
/// `channels.edit`.
pub async fn may_edit(api: &ClientApi, proof: Proof) -> Result<(), ApiError> {
    let is_allowed = proof != Proof::Claimed || api.rules.edits;
    // In a cluster with accounts, the primary refuses a caller without a proof. That error tells the caller to sign in.
    if is_allowed || api.service.refresh_has_accounts().await { Ok(()) } else { Err(ApiError::EditsOff) }
}

/// The first replies that have refused a post, the oldest first. `None` for another error, and if they cannot be read.
pub async fn missed_replies(context: &Context<'_>, error: &ApiError) -> Option<MessagePage> {
    const MISSED_MAX: u32 = 20;
    let Refusal::Agent(AgentRefusal::ThreadMoved { thread, last_seen }) = *error.refusal()? else { return None };
    let page = Page { limit: MISSED_MAX, before: None, after: Some(last_seen), ascending: true };
    context.read(ReadReplies { id: thread, page }).await.ok()
}
