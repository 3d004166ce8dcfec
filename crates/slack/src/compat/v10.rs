//! Cluster version 10, of release 0.3.0. It has no bound names, groups, own emoji, streams or stored late events.

use crate::methods::refused::SlackError;
use crate::methods::request::SlackRequest;
use lockstep_chat::{ChannelName, CustomEmoji, FoundGroup, PostPart, ReadEmoji, ReadGroups, SaveLateEvents, TypedName};
use lockstep_gateway::compat::{Unsupported, if_supported};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::ClientService;

impl Unsupported for SlackError {
    fn is_upgrade_unfinished(&self) -> bool {
        self.is_upgrade_unfinished
    }
}

impl SlackRequest<'_> {
    /// `None` if the name must still be bound.
    pub(crate) async fn bound_channel(&self, to: &str, name: TypedName) -> Result<Option<ChannelName>, SlackError> {
        match if_supported(self.binding(to, name).await)? {
            Some(bound) => Ok(bound),
            None => self.first_choice(to).await.map(Some),
        }
    }

    pub(crate) async fn all_groups(&self) -> Result<Vec<FoundGroup>, SlackError> {
        Ok(if_supported(self.read_own(ReadGroups::All).await)?.unwrap_or_default())
    }

    pub(crate) async fn all_emoji(&self) -> Result<Vec<CustomEmoji>, SlackError> {
        match if_supported(self.read(ReadEmoji).await)? {
            Some(all) => Ok(all),
            None => self.check_token().await.map(|()| Vec::new()),
        }
    }
}

/// `post` gets the part that makes a stream, and whether the content must carry a mark instead.
pub(crate) async fn begin_stream<T>(
    stream: PostPart,
    post: impl AsyncFn(Option<PostPart>, bool) -> Result<T, SlackError>,
) -> Result<T, SlackError> {
    match if_supported(post(Some(stream), false).await)? {
        Some(posted) => Ok(posted),
        None => post(None, true).await,
    }
}

/// Returns false if the cluster keeps no such events.
pub(crate) async fn save_late_events(service: &ClientService, save: SaveLateEvents) -> Result<bool, ServiceError> {
    Ok(if_supported(service.write_as_operator(save).await)?.is_some())
}
