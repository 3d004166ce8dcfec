//! Lists, creates and revokes webhooks, for admins. A webhook is a token of a user.
//!
//! Not here: the posts to a webhook (`lockstep_slack::methods`).

use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    AddMember, Caller, ChannelName, Concealed, CreateToken, ReadChannel, ReadTokenMakers, ReadWebhookSecrets,
    ReadWebhooks, RevokeToken, SetWebhookSecret, Token, TokenId, TokenKind, UserName, WebhookSecret,
};
use lockstep_gateway::actions::passwords::confirm;
use lockstep_gateway::actions::tokens::is_stored;
use lockstep_gateway::auth::secrets;
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::{Id, Instant};
use lockstep_gateway::service::namesakes::TypedChannel;
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

#[derive(Serialize, ToSchema)]
#[schema(as = Webhook)]
struct WebhookJson<'a> {
    id: Id,
    /// The account under which it posts.
    user: &'a str,
    channel: &'a str,
    created_at: Instant,
    /// The user who got its URL. Null for a webhook from before release 0.4.0, or of the user's own account.
    created_by: Option<&'a str>,
    /// The last use, to about an hour.
    used_at: Option<Instant>,
    /// Whether each request needs a signature.
    has_secret: bool,
}

impl<'a> WebhookJson<'a> {
    fn of(Token { user, id, kind, used_at }: &'a Token, maker: Option<&'a UserName>, has_secret: bool) -> Option<Self> {
        let TokenKind::Webhook { channel } = kind else { return None };
        let user = user.as_str();
        let channel = channel.as_str();
        Some(Self {
            id: Id(id.0),
            user,
            channel,
            created_at: Instant(id.0),
            created_by: maker.map(UserName::as_str),
            used_at: used_at.map(Instant),
            has_secret,
        })
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct WebhookList<'a> {
    webhooks: Vec<WebhookJson<'a>>,
    /// The `cursor` of the next page, if there is one.
    next: Option<Id>,
    has_more: bool,
}

parameters! {
    /// Lists the webhooks of all users without their URLs, the newest first.
    pub(super) struct ListWebhooks {
        /// The maximum number of webhooks on the page.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }

    /// Creates a webhook that posts as the account `webhook`. This account joins a private channel of the caller.
    /// Nobody can choose the username `webhook` or sign in to that account, and it gets no email about messages.
    pub(super) struct Create {}

    /// Sets the secret with which a code host signs its requests. The webhook then refuses all other requests, and
    /// takes no fields from the query, which no signature covers. The change applies at once, and is recorded in the
    /// audit log.
    pub(super) struct SetSecret {
        /// The webhook's id.
        id: TokenId,
        /// The `user` of the webhook.
        user: UserName,
    }

    /// Removes the secret of a webhook. Its URL is then enough to post.
    pub(super) struct RemoveSecret {
        /// The webhook's id.
        id: TokenId,
        /// The `user` of the webhook.
        user: UserName,
    }

    /// Revokes a webhook.
    pub(super) struct Revoke {
        /// The webhook's id.
        id: TokenId,
        /// The `user` of the webhook.
        user: UserName,
    }
}

impl Endpoint for ListWebhooks {
    const SPEC: Spec = Spec::new("webhooks", Method::GET, "/v1/webhooks", Rights::Admin);
    type Body = ();
    type Answer<'a> = WebhookList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let before = self.cursor.decode(|text| Timestamp::parse(text).ok().map(TokenId))?;
        let mut tokens = context.read(ReadWebhooks { limit: self.limit.0, before }).await?;
        let has_more = tokens.len() > self.limit.0 as usize;
        tokens.truncate(self.limit.0 as usize);
        let next = if has_more { tokens.last().map(|last| Id(last.id.0)) } else { None };
        let ids = tokens.iter().map(|token| (token.user.clone(), token.id)).collect();
        let makers = context.read(ReadTokenMakers { tokens: ids }).await?;
        let read = ReadWebhookSecrets { ids: tokens.iter().map(|token| token.id).collect() };
        let secrets = context.api.service.read_as_operator(read).await?;

        let all = tokens.iter().enumerate().filter_map(|(at, token)| {
            let has_secret = secrets.get(at).is_some_and(Option::is_some);
            WebhookJson::of(token, makers.get(at).and_then(Option::as_ref), has_secret)
        });
        Reply::of(&WebhookList { webhooks: all.collect(), next, has_more })
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewWebhook {
    /// An existing channel. A message may name another public one.
    channel: String,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for NewWebhook {
    const EXAMPLE: &str = r#"{"channel": "general"}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct CreatedWebhook {
    id: Id,
    user: String,
    channel: String,
    /// The secret URL. It is null in the response to a repeated request: revoke this webhook, and create another one.
    url: Option<String>,
}

impl Endpoint for Create {
    const SPEC: Spec = Spec::new("create_webhook", Method::POST, "/v1/webhooks", Rights::Admin)
        .statuses(&[StatusCode::CREATED])
        .errors(&[
            Code::ChannelNotFound,
            Code::ChannelArchived,
            Code::MembersFixed,
            Code::UserNotFound,
            Code::WebhookAccountTaken,
            Code::TooManyTokens,
            Code::TooManyConversations,
        ])
        .confirmed()
        .answer_bytes(0);
    type Body = NewWebhook;
    type Answer<'a> = CreatedWebhook;

    async fn handle(self, context: &Context<'_>, new: NewWebhook) -> Answered<Self> {
        let typed = TypedChannel::new(&new.channel, names::channel(new.channel.trim())?);
        let user = UserName::webhook();
        // Refuses a caller who is no admin, before any step has an effect.
        context.read(ReadWebhooks { limit: 1, before: None }).await?;
        let found = context.read(ReadChannel { channel: context.unambiguous(typed).await? }).await?;
        let channel = found.channel.name;
        confirm(context, new.password).await?;
        let admin = Caller { user: context.me()?, proof: context.caller.proof };
        context.api.service.prepare_webhook_account(&admin).await?;
        if channel.is_private(&found.attributes) {
            context.write_with_fresh_key(AddMember { channel: channel.clone(), member: user.clone() }).await?;
        }
        Reply::of(&create(context, user, channel).await?)
    }
}

/// Creates a webhook that posts as `user`.
pub(super) async fn create(
    context: &Context<'_>,
    user: UserName,
    channel: ChannelName,
) -> Result<CreatedWebhook, ApiError> {
    let secret = secrets::generate_token()?;
    let hash = secrets::hash(&secret);
    let kind = TokenKind::Webhook { channel: channel.clone() };
    let done = context.write(CreateToken { user: user.clone(), token: hash.into(), kind: kind.into() }).await?;

    let url = is_stored(context, hash).await.then(|| secrets::webhook_url(&context.api.url, &user, &secret));
    Ok(CreatedWebhook { id: Id(done.at), user: user.to_string(), channel: channel.to_string(), url })
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewWebhookSecret {
    /// One line of 1 to 256 bytes. No response shows it again.
    secret: String,
}

impl JsonBody for NewWebhookSecret {
    const EXAMPLE: &str = r#"{"secret": "a long random text"}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct WebhookSigning {
    id: Id,
    has_secret: bool,
}

impl Endpoint for SetSecret {
    const SPEC: Spec = Spec::new("set_webhook_secret", Method::PUT, "/v1/webhooks/{id}/secret", Rights::Admin)
        .errors(&[Code::TokenNotFound])
        .answer_bytes(0);
    type Body = NewWebhookSecret;
    type Answer<'a> = WebhookSigning;

    async fn handle(self, context: &Context<'_>, new: NewWebhookSecret) -> Answered<Self> {
        let secret = Some(Concealed(WebhookSecret::new(new.secret.trim())?));
        context.write(SetWebhookSecret { user: self.user.into(), id: self.id, secret }).await?;
        Reply::of(&WebhookSigning { id: Id(self.id.0), has_secret: true })
    }
}

impl Endpoint for RemoveSecret {
    const SPEC: Spec = Spec::new("remove_webhook_secret", Method::DELETE, "/v1/webhooks/{id}/secret", Rights::Admin)
        .errors(&[Code::TokenNotFound])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = WebhookSigning;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(SetWebhookSecret { user: self.user.into(), id: self.id, secret: None }).await?;
        Reply::of(&WebhookSigning { id: Id(self.id.0), has_secret: false })
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct RevokedWebhook {
    id: Id,
    revoked: bool,
}

impl Endpoint for Revoke {
    const SPEC: Spec = Spec::new("revoke_webhook", Method::DELETE, "/v1/webhooks/{id}", Rights::Admin)
        .errors(&[Code::TokenNotFound])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = RevokedWebhook;

    /// The request names the user, because a retry could not look it up after the webhook is gone.
    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(RevokeToken { user: self.user, id: self.id }).await?;
        Reply::of(&RevokedWebhook { id: Id(self.id.0), revoked: true })
    }
}
