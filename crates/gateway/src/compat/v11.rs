//! Cluster version 11, of release 0.4.0.

use super::{EmptyBefore, if_supported};
use crate::endpoint::Context;
use crate::error::{ApiError, ServiceError};
use crate::headers::scoped_key;
use crate::service::ClientService;
use crate::service::files::bucket::{BucketCheck, FileKey};
use crate::service::positions::Moved;
use crate::service::setbacks::Setbacks;
use futures_util::{StreamExt, stream};
use lockstep_chat::{
    Feature, MarkRead, PositionMove, PostPart, ReadChanges, ReadHasOnCall, ReadPasskeys, ReadWebhookSecrets, RichPost,
    StoredPosition, UserName, WrittenMessage,
};
use lockstep_protocol::ids::Timestamp;
use std::sync::atomic::Ordering::Relaxed;

/// A gateway of version 11 ignores the pause of the moves.
pub const REPLACE_BUCKET_SINCE: u16 = 12;

/// One user can fill a batch of positions. As single writes, they must leave room for the posts of others.
const MOVES_AT_ONCE: usize = 128;

impl EmptyBefore for FileKey {}
impl EmptyBefore for ReadHasOnCall {}
impl EmptyBefore for ReadWebhookSecrets {}
impl EmptyBefore for ReadPasskeys {}
impl EmptyBefore for Setbacks {}

impl Context<'_> {
    /// Writes a post with conditions. Version 11 cannot check the source of a forward, and copies its present text.
    pub async fn post_in_any_version(&self, mut post: RichPost) -> Result<WrittenMessage, ApiError> {
        if post.source_text().is_some() {
            if let Some(written) = if_supported(self.write_past_aborts(post.clone()).await)? {
                return Ok(written);
            }
            post.with.retain(|part| !matches!(part, PostPart::SourceText(_)));
        }

        self.write_past_aborts(post).await
    }
}

impl ClientService {
    /// One result for each move. Version 11 needs a write for each.
    pub(crate) async fn write_moves_of_any_version(&self, moves: &[&PositionMove]) -> Result<Vec<Moved>, ServiceError> {
        if let Some(results) = if_supported(self.write_moves_together(moves).await)? {
            return Ok(results);
        }

        let writes = moves.iter().map(|one| self.write_move_alone(one));
        Ok(stream::iter(writes).buffered(MOVES_AT_ONCE).collect().await)
    }

    /// Version 11 stores no revision. The time of the write orders positions in the same way, and their events have it.
    async fn write_move_alone(&self, PositionMove { reader, channel, id }: &PositionMove) -> Moved {
        let owner =
            scoped_key(reader.user.clone(), None).map_err(|_| ServiceError::Internal("a new key is not valid"))?;
        let (done, _) = self.write(owner, reader.proof, MarkRead { channel: channel.clone(), id: *id }).await?;
        Ok(StoredPosition { id: done.at.min(*id), revision: Some(done.at) })
    }

    /// `None` in version 11, whose gateways read only plain objects.
    pub(crate) async fn key_of_new_objects(&self) -> Result<Option<FileKey>, ServiceError> {
        if_supported(self.read_or_draw_file_key().await)
    }

    /// False in version 11, and without an answer. After the first yes, it asks the primary no more.
    pub async fn has_changes(&self) -> bool {
        if !self.knows_changes.load(Relaxed) {
            let trial = self.read_as_operator(ReadChanges::of(UserName::operator(), None));
            let is_answered = matches!(Box::pin(self.while_fit(trial)).await, Some(Ok(_)));
            self.knows_changes.fetch_or(is_answered, Relaxed);
        }
        self.knows_changes.load(Relaxed)
    }

    /// Version 11 cannot limit a grant to the public channels.
    pub async fn require_public_grants(&self) -> Result<(), ServiceError> {
        self.require_version(Feature::PublicGrants.since()).await
    }

    /// Version 11 has no index of shared ids, so a lookup would miss such a person.
    pub async fn can_share_ids(&self) -> Result<bool, ServiceError> {
        Ok(if_supported(self.require_version(Feature::SharedIds.since()).await)?.is_some())
    }

    /// With the time of its writing. `None` in version 11, which has no check in the background.
    pub async fn bucket_check(&self) -> Result<Option<(BucketCheck, Option<Timestamp>)>, ServiceError> {
        if_supported(self.read_with_time().await)
    }

    pub(crate) async fn set_bucket_check(&self, new: &BucketCheck) -> Result<(), ServiceError> {
        if_supported(self.change_vault(|check: &mut BucketCheck| check.clone_from(new)).await).map(drop)
    }
}
