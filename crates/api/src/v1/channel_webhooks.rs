//! The webhooks that archiving a channel would cut off.

use actix_web::http::Method;
use lockstep_chat::{ChannelName, PAGE_MAX, ReadAccess, ReadChannel, ReadWebhooks, Refusal, TokenKind};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Instant;
use serde::Serialize;
use utoipa::ToSchema;

parameters! {
    /// Lists the webhooks of a channel without their addresses, the newest first. It needs the right to archive the channel.
    pub(super) struct List {
        /// The channel's name.
        channel: ChannelName,
    }
}

#[derive(Serialize, ToSchema)]
struct ChannelWebhook {
    /// The account under which it posts.
    user: String,
    created_at: Instant,
}

#[derive(Serialize, ToSchema)]
pub(super) struct ChannelWebhookList {
    webhooks: Vec<ChannelWebhook>,
}

/// Returns the channel's key.
async fn require_archiver(context: &Context<'_>, channel: ChannelName) -> Result<ChannelName, ApiError> {
    let channel = context.read(ReadChannel { channel }).await?.channel;
    let access = context.read(ReadAccess).await?;

    let is_in_charge = access
        .profile
        .as_ref()
        .is_some_and(|own| own.account.is_admin || (own.account.user == channel.created_by && !access.is_guest()));
    if access.is_closed && !is_in_charge { Err(Refusal::AdminNeeded.into()) } else { Ok(channel.name) }
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("channel_webhooks", Method::GET, "/v1/channels/{channel}/webhooks", Rights::Read)
        .errors(&[Code::ChannelNotFound, Code::AdminNeeded]);
    type Body = ();
    type Answer<'a> = ChannelWebhookList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let wanted = TokenKind::Webhook { channel: require_archiver(context, self.channel).await? };
        let mut webhooks = Vec::new();
        let mut before = None;
        loop {
            let page = context.api.service.read_as_operator(ReadWebhooks { limit: PAGE_MAX, before }).await?;
            before = page.get(PAGE_MAX as usize).map(|last| last.id);
            for token in page.iter().filter(|token| token.kind == wanted) {
                webhooks.push(ChannelWebhook { user: token.user.to_string(), created_at: Instant(token.id.0) });
            }

            if before.is_none() {
                return Reply::of(&ChannelWebhookList { webhooks });
            }
        }
    }
}
