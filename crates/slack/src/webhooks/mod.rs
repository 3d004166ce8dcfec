//! Incoming webhooks: `POST /services/T/B/SECRET` as in Slack, and `POST /hooks/SECRET` as in Mattermost.
//! Slack's oldest form has the secret in the query: `POST /services/hooks/incoming-webhook?token=SECRET`.
//!
//! A webhook is a token that can only post. The responses use the short texts and the statuses that alerting tools
//! expect. Some tools give up on 429 but retry on 503, so a rate-limited request gets 503.
//!
//! Strings may contain raw line breaks and tabs, and a field's `value` may be any JSON. In Markdown, headings become
//! bold lines and images become links, and `*a*` is italic only if the text has other Markdown. At `/services/...`,
//! only a text with a heading of two or more `#` is read as Markdown.
//!
//! A webhook that posts as a person cannot name a user in `channel`. If a webhook's channel is removed or archived, the
//! admins are notified (once a day for an archived one). Without accounts, the next post recreates a removed channel.
//!
//! Source: Slack's change log of 2016-05-17, "Changes to errors for incoming webhooks".

mod code_hosts;
mod discord;

use crate::methods::chat::posted;
use crate::methods::parameters;
use crate::methods::refused::SlackError;
use crate::methods::request::{addressee, channel, key_of, write};
use crate::methods::view::is_bot;
use actix_web::http::StatusCode;
use actix_web::http::header::RETRY_AFTER;
use actix_web::{HttpRequest, HttpResponse, web};
use code_hosts::{Host, signatures};
use lockstep_chat::{ChannelName, Opening, Proof, Token, TokenKind, UserName, slack};
use lockstep_gateway::actions::conversations::open_operation;
use lockstep_gateway::actions::refused_webhooks::{self, Cause};
use lockstep_gateway::auth::secrets::{self, TOKEN_PREFIX};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::headers::{KEY_HEADER, single};
use lockstep_gateway::http::{body, caller};
use lockstep_gateway::limits::key::ClientKey;
use lockstep_gateway::service::Caller;
use lockstep_gateway::service::namesakes::TypedChannel;
use lockstep_gateway::state::ClientApi;
use lockstep_parse::markdown::Sender;
use lockstep_parse::slack::content::Content;
use lockstep_parse::slack::markdown;
use lockstep_parse::slack::parameters::Parameters;
use lockstep_protocol::ids::Index;

const PLAIN: &str = "text/plain; charset=utf-8";
/// The header with the cause of a refusal. The body cannot hold it, because senders compare the whole body.
const DETAIL_HEADER: &str = "Lockstep-Detail";
/// A cause may quote the request, and proxies limit the size of headers.
const DETAIL_CHARS_MAX: usize = 300;

pub async fn answer(api: &ClientApi, secret: &str, request: &HttpRequest, payload: web::Payload) -> HttpResponse {
    match post(api, secret, request, payload).await {
        Ok(()) => HttpResponse::Ok().content_type(PLAIN).body("ok"),
        Err(refused) => refusal(&refused),
    }
}

async fn post(api: &ClientApi, secret: &str, request: &HttpRequest, payload: web::Payload) -> Result<(), SlackError> {
    let in_query = request.query_string().split('&').find_map(|pair| pair.strip_prefix("token="));
    let secret = if secret.is_empty() { in_query.unwrap_or(secret) } else { secret };
    let hash = secrets::hash(&format!("{TOKEN_PREFIX}{secret}"));
    let token = api.service.resolve_token(hash).await?;
    let TokenKind::Webhook { channel: own } = &token.kind else { return Err(SlackError::new("invalid_auth")) };
    caller::admit(api, request, Some(ClientKey::Webhook(hash)))?;

    let raw = body::read_plain(api, request, payload).await?;
    let body = code_hosts::unpacked(request.headers(), &raw);
    let check_signature = || signatures::check(api, token.id, hash, request.headers(), [&raw, &body]);
    let proof = if signatures::is_check_due(request.headers()) { check_signature().await? } else { Proof::Token(hash) };
    // A signature does not cover the query.
    let query = if matches!(proof, Proof::Signed(_)) { "" } else { request.query_string() };
    let sent = parameters::of_bytes(api, request, query, body.clone()).await?.with_payload_unpacked()?;
    if let Some(host) = Host::of(request.headers(), &sent) {
        let Some(event) = host.read(sent)? else {
            // Without a write, only the cache has seen the token. A ping must tell of a revoked webhook.
            api.service.valid_token(hash).await?;
            return Ok(());
        };
        let digest = host.digest(request.headers(), &body);
        let written = code_hosts::Delivery { api, token: &token, proof, channel: own, digest }.post(&event).await;
        return report_lost_channel(api, &token, own, written).await;
    }

    let is_of_discord = ["content", "embeds"].iter().any(|name| sent.0.contains_key(*name));
    let is_markdown = is_of_discord || request.path().starts_with("/hooks/");
    let mut sent = Parameters(discord::read(sent.0));
    markdown::convert(&mut sent.0, if is_markdown { Sender::OfMarkdown } else { Sender::OfSlack });
    // A name marks the message as a program's, so that bots do not answer it.
    sent.0.entry("username").or_insert_with(|| token.user.as_str().into());
    // The webhook of a private channel ignores `channel`. Otherwise its messages could reach a public channel.
    let to = match sent.text("channel") {
        Some(to) if !is_private(api, own).await? => Some(to),
        Some(_) | None => None,
    };
    let content = Content::of_webhook(&sent);
    let (to, proof) = match to.and_then(addressee) {
        Some(user) if content.is_ok() => {
            // The primary does not see the token of this post.
            check_signature().await?;
            (direct(api, (&token.user, Proof::Token(hash)), user).await?, Proof::Gateway)
        }
        Some(_) => return Ok(content.map(drop)?),
        None => (destination(api, (&token.user, proof), own, to).await?, proof),
    };
    let restores = to == *own && !own.is_generated();
    let post = posted(to.clone(), sent.text("thread_ts"), sent.is_true("reply_broadcast"), content?)?;
    // Without accounts, a post restores the channel if it was removed while it was empty.
    let post = if restores { post.creating_channel() } else { post };
    // Idempotency keys belong to a user, and webhooks can share one user. The token's id keeps their keys apart.
    let key = single(request.headers(), KEY_HEADER)?.map(|key| key_of(own, &format!("{} {key}", token.id)));
    let written = write(&api.service, (&token.user, proof), key.as_deref(), post).await.map(drop);
    if written.as_ref().is_err_and(|refused| refused.code == "missing_scope") {
        // A missing signature has a refusal of its own.
        check_signature().await?;
    }
    report_lost_channel(api, &token, &to, written).await
}

async fn is_private(api: &ClientApi, channel: &ChannelName) -> Result<bool, SlackError> {
    if channel.is_generated() {
        return Ok(true);
    }
    let restrictions = api.service.read_restrictions(Index::default()).await?;
    Ok(restrictions.by_channel.get(channel).is_some_and(|restriction| restriction.is_private))
}

/// The webhook's own channel, or the other one that the message names.
async fn destination(
    api: &ClientApi,
    (user, proof): (&UserName, Proof),
    own: &ChannelName,
    typed: Option<&str>,
) -> Result<ChannelName, SlackError> {
    let Some(typed) = typed else { return Ok(own.clone()) };
    let name = channel(typed)?;
    if name == *own || slack::channel_of(typed.trim()).is_some() {
        return Ok(name);
    }

    let caller = lockstep_chat::Caller { user: user.clone(), proof };
    match api.service.unambiguous(caller, TypedChannel::new(typed, name.clone())).await {
        // Many webhooks share one account, so this one must not learn the names of that account's private channels.
        Err(ApiError::InvalidArgument(_)) => Err(SlackError::because(
            "channel_not_found",
            format!(
                "{name} also fits a private channel, which needs its own webhook; write #{name} for the public one"
            ),
        )),
        // The post meets the same refusal, and explains it.
        Err(error) if error.refusal().is_some() => Ok(name),
        found => Ok(found?),
    }
}

/// Passes `written` on.
async fn report_lost_channel(
    api: &ClientApi,
    webhook: &Token,
    channel: &ChannelName,
    written: Result<(), SlackError>,
) -> Result<(), SlackError> {
    let is_own = matches!(&webhook.kind, TokenKind::Webhook { channel: own } if own == channel);
    let cause = match &written {
        Err(refused) if refused.code == "is_archived" => Cause::Archived,
        Err(refused) if refused.code == "channel_not_found" && is_own && channel.is_generated() => Cause::NoMember,
        Err(refused) if refused.code == "channel_not_found" && is_own => Cause::Removed,
        Ok(()) | Err(_) => return written,
    };

    Box::pin(refused_webhooks::notify_admins(api, webhook, channel, cause)).await; // Boxed to keep the usual future small.
    written
}

/// Opens the webhook's direct conversation with a user. A webhook that posts as a person is refused, because it would
/// write into that person's direct conversations.
async fn direct(api: &ClientApi, (me, proof): (&UserName, Proof), user: UserName) -> Result<ChannelName, SlackError> {
    api.service.may_enter(&Caller { proof, ..Caller::default() }).await?;
    if *me != UserName::webhook() && !is_bot(api, me).await? {
        return Err(SlackError::because(
            "channel_not_found",
            "only the webhook of a bot can write to a user; name a channel",
        ));
    }
    let open = open_operation(Opening { title: None, members: vec![me.clone(), user] })?;
    let opened = write(&api.service, (me, Proof::Gateway), None, open).await;
    Ok(opened.map_err(|refused| refused.replace_code("user_not_found", "channel_not_found"))?.channel.name)
}

pub fn refusal(refused: &SlackError) -> HttpResponse {
    let (status, text) = match refused.code {
        "invalid_json" | "json_not_object" | "invalid_form_data" | "invalid_post_type" | "request_timeout" => {
            (StatusCode::BAD_REQUEST, "invalid_payload")
        }
        "invalid_signature" => (StatusCode::FORBIDDEN, "invalid_signature"),
        "invalid_auth" => (StatusCode::NOT_FOUND, "no_service"),
        "channel_not_found" => (StatusCode::NOT_FOUND, "channel_not_found"),
        "missing_scope" | "restricted_action" => (StatusCode::FORBIDDEN, "action_prohibited"),
        "is_archived" => (StatusCode::GONE, "channel_is_archived"),
        "service_unavailable" | "ratelimited" | "fatal_error" => {
            (StatusCode::SERVICE_UNAVAILABLE, "service_unavailable")
        }
        "internal_error" => (StatusCode::INTERNAL_SERVER_ERROR, "rollup_error"),
        code => (StatusCode::BAD_REQUEST, code),
    };
    let mut response = HttpResponse::build(status);
    if status == StatusCode::SERVICE_UNAVAILABLE {
        response.insert_header((RETRY_AFTER, 1));
    }
    response.insert_header((DETAIL_HEADER, cause(refused))).content_type(PLAIN).body(text)
}

/// The cause of a refusal, in the characters that a header allows.
fn cause(refused: &SlackError) -> String {
    let detail = match refused.code {
        "invalid_auth" => "no webhook has this URL; create one with `lockstep webhook create`",
        code => refused.detail.as_deref().unwrap_or(code),
    };
    let visible = |character: char| if character.is_ascii_graphic() || character == ' ' { character } else { '?' };
    detail.chars().take(DETAIL_CHARS_MAX).map(visible).collect()
}
