//! One request of a Slack client: its parameters, its caller, and how it reads and writes.

use super::json::Renderer;
use super::refused::SlackError;
use super::view::{self, View};
use actix_web::HttpRequest;
use lockstep_chat::{
    By, Caller as QueryCaller, ChannelName, MessagePage, NotedMessage, Proof, ReadChannel, ReadMessage, Referred,
    Refusal, Scope, TokenKind, TypedRead, TypedWrite, UserName, is_deleted, slack,
};
use lockstep_gateway::auth::secrets::{self, TOKEN_PREFIX};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::headers;
use lockstep_gateway::headers::{KEY_HEADER, fresh_key, single};
use lockstep_gateway::http::caller;
use lockstep_gateway::limits::memory::Budget;
use lockstep_gateway::service::{Caller, ClientService};
use lockstep_gateway::state::ClientApi;
use lockstep_parse::names::{self};
use lockstep_parse::slack::parameters::Parameters;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{IdempotencyKey, ScopedKey};
use std::borrow::Cow;

/// The prefix of pseudo-tokens in a cluster without accounts. `open-ada` claims to be ada, without a proof.
const OPEN: &str = "open";

#[derive(Clone)]
pub struct SlackRequest<'a> {
    pub api: &'a ClientApi,
    pub parameters: Parameters,
    pub caller: Caller<'static>,
    pub me: UserName,
    /// The idempotency key of the header.
    pub key: Option<String>,
    /// The header `Host`, for the URL of a WebSocket. None for a post over a socket.
    pub host: Option<String>,
    /// The caller's memory.
    pub budget: Budget,
}

/// The idempotency key for a `client_msg_id`, or for the key of a webhook's request. It differs for each channel.
pub fn key_of(channel: &ChannelName, client_id: &str) -> String {
    blake3::hash(format!("{channel}\0{client_id}").as_bytes()).to_hex().to_string()
}

/// Executes a write, with the idempotency key if there is one. Retries after an abort.
pub async fn write<W: TypedWrite + Clone>(
    service: &ClientService,
    (user, proof): (&UserName, Proof),
    key: Option<&str>,
    write: W,
) -> Result<W::Answer, SlackError> {
    let key = IdempotencyKey::new(&key.map_or_else(fresh_key, str::to_owned))?;
    Ok(service.write_past_aborts(ScopedKey { user: user.clone(), key }, proof, write).await?.0)
}

async fn caller_of(
    api: &ClientApi,
    request: &HttpRequest,
    parameters: &Parameters,
) -> Result<Caller<'static>, SlackError> {
    let token = caller::bearers(request.headers()).next().or(parameters.text("token"));
    let token =
        token.ok_or_else(|| SlackError::because("not_authed", "send a token as `Authorization: Bearer TOKEN`"))?;
    let token = secrets::without_slack_prefix(token);
    if token.starts_with(TOKEN_PREFIX) {
        let hash = secrets::hash(token);
        let user = api.service.user_of_token(hash).await?;
        let user = Some(Cow::Owned(user.as_str().to_owned()));
        return Ok(Caller { user, proof: Proof::Token(hash), needs_origin_check: false });
    }
    // An `open` token is not secret, so pages of other websites could send it.
    api.origins.refuse_cross_site(request.headers())?;
    let user = match token.strip_prefix(OPEN) {
        Some("") => None,
        Some(name) if name.starts_with('-') => Some(Cow::Owned(headers::user(Some(&name[1..]))?.as_str().to_owned())),
        Some(_) | None => {
            let reason = "no token of this cluster; create one with `lockstep token create`. Without accounts, `open-ada` stands for ada";
            return Err(SlackError::because("invalid_auth", reason));
        }
    };
    Ok(Caller { user, proof: Proof::Claimed, needs_origin_check: false })
}

impl<'a> SlackRequest<'a> {
    pub async fn of(api: &'a ClientApi, request: &HttpRequest, parameters: Parameters) -> Result<Self, SlackError> {
        let caller = caller_of(api, request, &parameters).await?;
        let me = headers::user(caller.user.as_deref())?;
        let key = single(request.headers(), KEY_HEADER)?;
        let host = single(request.headers(), "Host")?.map(str::to_owned);
        let budget = caller::admit(api, request, caller.client_key())?;
        Ok(Self { api, parameters, caller, me, key: key.map(str::to_owned), host, budget })
    }

    /// The same request with the gateway's word instead of the token. `None` for a token with a narrower scope than `all`,
    /// which is refused for another reason than the reading of messages.
    pub async fn for_app_without_reading_scope(&self) -> Result<Option<Self>, SlackError> {
        let Proof::Token(hash) = self.caller.proof else { return Ok(None) };
        let kind = self.api.service.valid_token(hash).await?.kind;
        let caller = Caller { proof: Proof::Gateway, ..self.caller.clone() };
        Ok(matches!(kind, TokenKind::Program { scope: Scope::All, .. }).then(|| Self { caller, ..self.clone() }))
    }

    pub(super) fn query_caller(&self) -> QueryCaller {
        QueryCaller { user: self.me.clone(), proof: self.caller.proof }
    }

    pub fn renderer(&self) -> Renderer<'_> {
        Renderer { me: &self.me, url: &self.api.url }
    }

    pub async fn view(&self, referred: Referred) -> Result<View<'_>, SlackError> {
        View::read(self.api, &self.me, referred).await
    }

    pub async fn view_of(&self, page: &MessagePage) -> Result<View<'_>, SlackError> {
        self.view(view::referred(page.messages.iter().map(|one| (one, page.notes_of(one.id))))).await
    }

    pub async fn is_bot(&self) -> Result<bool, SlackError> {
        view::is_bot(self.api, &self.me).await
    }

    /// The URL of this gateway, with the host that the client used.
    pub fn asked_url(&self) -> String {
        let (scheme, own) = self.api.url.split_once("://").unwrap_or(("http", &self.api.url));
        format!("{scheme}://{}", self.host.as_deref().unwrap_or(own))
    }

    /// `Proof::Gateway` helps a token that may only post. Check that token first.
    pub async fn read_with<R: TypedRead>(&self, proof: Proof, read: R) -> Result<R::Answer, SlackError> {
        Ok(self.api.service.read(By { caller: QueryCaller { user: self.me.clone(), proof }, read }).await?)
    }

    pub async fn read<R: TypedRead>(&self, read: R) -> Result<R::Answer, SlackError> {
        Ok(self.api.service.read(self.caller.attach_if_authenticated(read)?).await?)
    }

    /// Like `read`, for a read that the cluster may not know yet.
    pub async fn read_if_known<R: TypedRead>(&self, read: R) -> Result<Option<R::Answer>, SlackError> {
        Ok(self.api.service.read_if_known(self.caller.attach_if_authenticated(read)?).await?)
    }

    /// Like `read`, but always sends the caller's name, even without a proof.
    pub async fn read_own<R: TypedRead>(&self, read: R) -> Result<R::Answer, SlackError> {
        Ok(self.api.service.read(self.caller.asks_as(&self.me, read)).await?)
    }

    pub async fn write<W: TypedWrite + Clone>(&self, write: W) -> Result<W::Answer, SlackError> {
        self.write_with_key(self.key.as_deref(), write).await
    }

    pub async fn write_with_key<W: TypedWrite + Clone>(
        &self,
        key: Option<&str>,
        write: W,
    ) -> Result<W::Answer, SlackError> {
        self::write(&self.api.service, (&self.me, self.caller.proof), key, write).await
    }

    /// The channel that the parameter `channel` names: by its id, or by its name.
    pub fn channel(&self) -> Result<ChannelName, SlackError> {
        channel(self.parameters.needed("channel")?)
    }

    /// The message that `field` names, if it is in the channel, or has moved since.
    pub async fn find_message(&self, field: &str) -> Result<NotedMessage, SlackError> {
        let channel = self.channel()?;
        let text = self.parameters.needed(field)?;
        let id = Timestamp::parse(text).map_err(|reason| SlackError::because("bad_timestamp", reason))?;
        match self.read(ReadMessage { id }).await {
            Ok(found) if found.message.channel == channel || found.message.id != id => Ok(found),
            Err(refused) if refused.code != "message_not_found" => Err(refused),
            found => {
                let key = self.read(ReadChannel { channel }).await?.channel.name;
                let found = found.ok().filter(|found| found.message.channel == key);
                found.ok_or_else(|| ServiceError::Operation(Refusal::MessageNotFound(id).into()).into())
            }
        }
    }

    /// Like `find_message`, but fails for a deleted message.
    pub async fn message(&self, field: &str) -> Result<NotedMessage, SlackError> {
        let found = self.find_message(field).await?;
        if is_deleted(&found.notes) {
            return Err(ServiceError::Operation(Refusal::MessageDeleted(found.message.id).into()).into());
        }
        Ok(found)
    }
}

/// The channel with this id or name.
pub fn channel(text: &str) -> Result<ChannelName, SlackError> {
    let known = slack::channel_of(text.trim()).map_or_else(|| names::channel(text.trim()), Ok);
    known.map_err(|_| SlackError::because("channel_not_found", "no channel can have this name"))
}

/// The user whom a post names in the place of a channel: by id, or as `@ada`.
pub fn addressee(to: &str) -> Option<UserName> {
    let named =
        || to.trim().strip_prefix('@').and_then(|name| slack::user_of(name).or_else(|| UserName::new(name).ok()));
    slack::user_of(to).or_else(named)
}
