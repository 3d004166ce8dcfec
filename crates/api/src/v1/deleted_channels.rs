//! Deletes channels with their messages, lists the deleted ones, and restores them.

use super::channels::ChangedChannel;
use actix_web::http::Method;
use lockstep_chat::{ChannelName, DeleteChannel, DeletedChannel, DeletionStage, ReadDeletedChannels, RestoreChannel};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_gateway::json::Instant;
use lockstep_gateway::json::channels::ChannelJson;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

parameters! {
    /// Deletes a channel with all its messages. An admin can restore it for 30 days. After that it is erased, its
    /// webhooks are revoked, and its names become free. Exports and repeated imports leave a deleted channel out.
    pub(super) struct Delete {
        /// The channel's name.
        channel: ChannelName,
    }

    /// Lists the deleted channels that are not erased yet, the latest deletion first. A private channel is listed only
    /// for its members.
    pub(super) struct List {}

    /// Restores a deleted channel with its messages and members.
    pub(super) struct Restore {
        /// The channel's name.
        channel: ChannelName,
    }
}

impl Endpoint for Delete {
    const SPEC: Spec = Spec::new("delete_channel", Method::POST, "/v1/channels/{channel}/delete", Rights::Admin)
        .errors(&[Code::ChannelNotFound, Code::ChannelInUse, Code::ClusterOpen])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = ChangedChannel<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(DeleteChannel { channel: self.channel.clone() }).await?;
        Reply::of(&ChangedChannel { channel: self.channel.as_str() })
    }
}

impl Endpoint for Restore {
    const SPEC: Spec = Spec::new("restore_channel", Method::POST, "/v1/channels/{channel}/restore", Rights::Admin)
        .errors(&[Code::ChannelNotFound])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = ChangedChannel<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(RestoreChannel { channel: self.channel.clone() }).await?;
        Reply::of(&ChangedChannel { channel: self.channel.as_str() })
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = DeletedChannel)]
pub struct DeletedJson<'a> {
    pub channel: ChannelJson<'a>,
    pub deleted_at: Instant,
    pub deleted_by: &'a str,
    /// Null once the erasure has begun.
    pub restorable_until: Option<Instant>,
}

impl<'a> From<&'a DeletedChannel> for DeletedJson<'a> {
    fn from(DeletedChannel { described, deletion }: &'a DeletedChannel) -> Self {
        Self {
            channel: described.into(),
            deleted_at: Instant(deletion.at),
            deleted_by: deletion.by.as_str(),
            restorable_until: (deletion.stage == DeletionStage::Restorable)
                .then(|| Instant(deletion.restorable_until())),
        }
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct DeletedChannelList<'a> {
    #[serde(borrow)]
    pub channels: Vec<DeletedJson<'a>>,
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("deleted_channels", Method::GET, "/v1/deleted-channels", Rights::Admin);
    type Body = ();
    type Answer<'a> = DeletedChannelList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let read = context.caller.asks_as(&context.me()?, ReadDeletedChannels);
        let all = context.api.service.read_or_empty(read).await?;
        Reply::of(&DeletedChannelList { channels: all.iter().map(DeletedJson::from).collect() })
    }
}
