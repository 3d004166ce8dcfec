//! The webhooks of one channel: those that archiving it would cut off, and a member's own.

use super::tokens::refuse_token;
use super::webhooks::{self, CreatedWebhook};
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    ChannelName, PAGE_MAX, ReadAccess, ReadChannel, ReadMemberships, ReadWebhooks, Refusal, TokenKind,
};
use lockstep_gateway::actions::passwords::confirm;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Instant;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

parameters! {
    /// Lists the webhooks of a channel without their URLs, the newest first. It needs the right to archive the channel.
    pub(super) struct List {
        /// The channel's name.
        channel: ChannelName,
    }

    /// Creates a webhook that posts as the caller, for one of the caller's channels. The team must allow that. It needs
    /// a browser session, and is listed and revoked with the caller's tokens. Its messages count as another sender's
    /// for the caller, so mentions and keywords in them notify the caller too.
    pub(super) struct Create {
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
    if access.has_accounts && !is_in_charge { Err(Refusal::AdminNeeded.into()) } else { Ok(channel.name) }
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

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewOwnWebhook {
    /// The caller's own password.
    password: Option<String>,
}

impl JsonBody for NewOwnWebhook {
    const EXAMPLE: &str = r#"{"password": "correct horse battery"}"#;
}

impl Endpoint for Create {
    const SPEC: Spec = Spec::new("create_own_webhook", Method::POST, "/v1/channels/{channel}/webhooks", Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(&[
            Code::ChannelNotFound,
            Code::ChannelArchived,
            Code::AdminNeeded,
            Code::UserNotFound,
            Code::TooManyTokens,
        ])
        .confirmed()
        .answer_bytes(0);
    type Body = NewOwnWebhook;
    type Answer<'a> = CreatedWebhook;

    /// The gateway alone checks the setting, because such a webhook can do less than a token that any member may create.
    async fn handle(self, context: &Context<'_>, new: NewOwnWebhook) -> Answered<Self> {
        let channel = context.check_writer(Some(self.channel)).await?;
        refuse_token(context).await?;

        let user = context.me()?;
        let is_allowed = context.api.service.allows_member_webhooks().await?
            && !channel.is_direct()
            && !context.is_guest().await?
            && context.read_own(ReadMemberships { user: user.clone() }).await?.contains(&channel);
        if !is_allowed {
            return Err(Refusal::AdminNeeded.into());
        }

        confirm(context, new.password).await?;
        Reply::of(&webhooks::create(context, user, channel).await?)
    }
}
