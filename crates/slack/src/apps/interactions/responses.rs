//! `response_url`: a URL with which an app answers one interaction, without a token and at any gateway.

use super::{ephemeral, try_use};
use crate::apps::app::{App, read_as};
use crate::methods::chat::posted;
use crate::methods::parameters;
use crate::methods::refused::SlackError;
use crate::methods::request::{SlackRequest, write};
use crate::webhooks;
use actix_web::HttpResponse;
use actix_web::http::Method;
use lockstep_chat::{ChannelName, CheckWriter, Proof, ReadChannel, Refusal, Text, UserName, slack};
use lockstep_gateway::auth::token_cipher::EncryptedToken;
use lockstep_gateway::endpoint::route::{Foreign, ForeignRequest, Handler};
use lockstep_gateway::endpoint::{Rights, Route, Spec};
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_gateway::http::caller;
use lockstep_gateway::limits::key::ClientKey;
use lockstep_gateway::service::Caller;
use lockstep_gateway::signals::Serial;
use lockstep_gateway::state::ClientApi;
use lockstep_parse::slack::content::Content;
use lockstep_parse::slack::parameters::Parameters;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::time::Duration;

const LIFE: Duration = Duration::from_secs(30 * 60);
const USES_MAX: u8 = 5;
const ONLY_FOR_YOU: &str =
    "This answer was meant for everybody here, but the app is not a member of this conversation.";

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Destination {
    pub(super) channel: ChannelName,
    pub(super) thread: Option<Timestamp>,
}

impl Destination {
    /// The id and the name. The app does not learn the title of a private conversation here.
    pub(super) async fn describe(&self, api: &ClientApi) -> Result<Value, ApiError> {
        let name = match &self.channel {
            channel if channel.is_direct() => "directmessage".to_owned(),
            channel if channel.is_generated() => "privategroup".to_owned(),
            channel => match api.service.read_as_operator(ReadChannel { channel: channel.clone() }).await {
                // The operator sees only public channels.
                Err(ServiceError::Operation(OperationError::ChannelNotFound { .. })) => "privategroup".to_owned(),
                found => found?.attributes.name.as_ref().unwrap_or(channel).to_string(),
            },
        };
        Ok(json!({ "id": slack::channel_id(&self.channel), "name": name }))
    }

    /// Whether the user may write here.
    pub(super) async fn admits(&self, api: &ClientApi, user: &UserName) -> Result<bool, ApiError> {
        self.check(api, user, false).await
    }

    pub(super) async fn is_visible_to(&self, api: &ClientApi, user: &UserName) -> Result<bool, ApiError> {
        self.check(api, user, true).await
    }

    async fn check(&self, api: &ClientApi, user: &UserName, if_archived: bool) -> Result<bool, ApiError> {
        match read_as(api, user, CheckWriter { channel: self.channel.clone() }).await {
            Err(ApiError::Operation { error: OperationError::Refused(Refusal::ChannelArchived(_)), .. }) => {
                Ok(if_archived)
            }
            Err(error) if error.status().is_client_error() => Ok(false),
            checked => checked.map(|_| true),
        }
    }
}

/// A flag about `Original::Answer` that all gateways share. It is stored as a use count under the grant's id plus the
/// flag's value. The grant's id itself counts the uses of the URL.
#[derive(Clone, Copy)]
enum Mark {
    Taken = 1,
    Replaced = 2,
}

/// The message that `replace_original` and `delete_original` act on.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) enum Original {
    Message(Timestamp),
    Ephemeral(Serial),
    /// The first ephemeral answer to a command or a shortcut. It has the id of the grant.
    Answer,
}

/// The content of a `response_url`.
#[derive(Serialize, Deserialize)]
pub(super) struct Grant {
    id: Serial,
    app: UserName,
    /// Revokes the URL when the app gets new secrets.
    secret_hash: [u8; 4],
    user: UserName,
    pub(super) place: Destination,
    original: Original,
}

impl EncryptedToken for Grant {
    const PURPOSE: &str = "response_url";
}

fn secret_hash(app: &App) -> [u8; 4] {
    let hash = blake3::hash(app.record.signing_secret.0.as_bytes());
    std::array::from_fn(|byte| hash.as_bytes()[byte])
}

pub(super) fn client_key(user: &UserName) -> ClientKey {
    ClientKey::User(user.clone())
}

fn is_for_all(message: &Parameters) -> bool {
    message.text("response_type") == Some("in_channel")
}

fn has_content(message: &Parameters) -> bool {
    let has = |name| message.json(name).is_some_and(|json| json.is_none_or(|json| *json != json!([])));
    ["text", "markdown_text", "blocks", "attachments"].into_iter().any(has)
}

impl Grant {
    pub(super) fn new(app: &App, user: &UserName, place: Destination, original: Original) -> Self {
        Self {
            id: Serial::fresh(),
            app: app.name().clone(),
            secret_hash: secret_hash(app),
            user: user.clone(),
            place,
            original,
        }
    }

    pub(super) fn url(&self, api: &ClientApi) -> Result<String, ApiError> {
        Ok(format!("{}/responses/{}", api.url, api.token_cipher.encrypt(self)?))
    }

    /// A call of Slack's API as the bot. The app cannot name another conversation or message in it.
    fn request<'a>(&self, api: &'a ClientApi, mut parameters: Parameters) -> SlackRequest<'a> {
        parameters.0.insert("channel".to_owned(), slack::channel_id(&self.place.channel).into());
        if let Original::Message(id) = self.original {
            parameters.0.insert("ts".to_owned(), id.to_string().into());
        }
        if let Some(thread) = self.place.thread
            && parameters.text("thread_ts").is_none()
        {
            parameters.0.insert("thread_ts".to_owned(), thread.to_string().into());
        }
        let caller =
            Caller { user: Some(self.app.to_string().into()), proof: Proof::Gateway, needs_origin_check: false };
        let budget = api.memory.budget(client_key(&self.app));
        SlackRequest { api, parameters, caller, me: self.app.clone(), key: None, host: None, budget }
    }

    /// Others see the typed command only if the response is for them, too.
    pub(super) async fn answer_command(
        &self,
        api: &ClientApi,
        typed: Text,
        answer: Parameters,
    ) -> Result<(), SlackError> {
        if is_for_all(&answer) && self.place.admits(api, &self.app).await? {
            let thread = self.place.thread.map(|id| id.to_string());
            let post =
                posted(self.place.channel.clone(), thread.as_deref(), false, Content { text: typed, extras: None })?;
            write(&api.service, (&self.user, Proof::Gateway), None, post).await?;
        }
        if has_content(&answer) { self.add(&self.request(api, answer), true).await } else { Ok(()) }
    }

    async fn show(&self, request: &SlackRequest<'_>, id: Serial) -> Result<(), SlackError> {
        request.show_ephemeral(id, false, &self.user, self.place.channel.clone()).await
    }

    /// Sets a mark at all gateways. Returns whether it is new.
    async fn mark(&self, api: &ClientApi, mark: Mark) -> Result<bool, ApiError> {
        try_use(api, &self.user, Serial(self.id.0 + mark as u64), 1).await
    }

    /// Unlike `chat.update`, it keeps no old blocks or attachments.
    async fn replace_message(&self, request: &SlackRequest<'_>) -> Result<(), SlackError> {
        let mut whole = Parameters(request.parameters.0.clone());
        for name in ["blocks", "attachments"] {
            if request.parameters.json(name).is_none() {
                whole.0.insert(name.to_owned(), json!([]));
            }
        }
        self.request(request.api, whole).update().await.map(drop)
    }

    async fn add(&self, request: &SlackRequest<'_>, is_acknowledgement: bool) -> Result<(), SlackError> {
        let api = request.api;
        if is_for_all(&request.parameters) {
            if self.place.admits(api, &self.app).await? {
                return request.post().await.map(drop);
            }
            let note = Parameters::of_json(&json!({ "text": ONLY_FOR_YOU }).to_string())?;
            self.show(request, Serial::fresh()).await?;
            return self.show(&self.request(api, note), Serial::fresh()).await;
        }
        if matches!(self.original, Original::Answer) && self.mark(api, Mark::Taken).await? {
            return self.show(request, self.id).await;
        }
        // Bolt sends the acknowledgement from another thread, so its replacement can overtake it.
        if is_acknowledgement && !self.mark(api, Mark::Replaced).await? {
            return Ok(());
        }
        self.show(request, Serial::fresh()).await
    }

    async fn respond(&self, request: &SlackRequest<'_>) -> Result<(), SlackError> {
        let sent = &request.parameters;
        // After a click, replacing is the default. But a response for one person must not land in a message for all.
        let replaces_by_default = match self.original {
            Original::Message(_) => sent.text("response_type") != Some("ephemeral"),
            Original::Ephemeral(_) => true,
            Original::Answer => false,
        };
        let replaces = sent.text("replace_original").map_or(replaces_by_default, |_| sent.is_true("replace_original"));
        let deletes = sent.is_true("delete_original");
        let id = if let Original::Ephemeral(id) = self.original { id } else { self.id };
        if matches!(self.original, Original::Answer) && (deletes || replaces) {
            // In this order, an acknowledgement that finds the second mark also finds the first.
            self.mark(request.api, Mark::Replaced).await?;
            self.mark(request.api, Mark::Taken).await?;
        }
        match self.original {
            _ if !deletes && !replaces => return self.add(request, false).await,
            Original::Message(_) if deletes => drop(request.delete().await?),
            Original::Message(_) => return self.replace_message(request).await,
            Original::Ephemeral(_) | Original::Answer if !deletes && !is_for_all(sent) => {
                return request.show_ephemeral(id, true, &self.user, self.place.channel.clone()).await;
            }
            Original::Ephemeral(_) | Original::Answer => ephemeral::delete(request.api, id, &self.user).await?,
        }
        if has_content(sent) { self.add(request, false).await } else { Ok(()) }
    }
}

async fn receive(ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>) -> Result<(), SlackError> {
    let grant = api.token_cipher.open::<Grant>(&variables.get("seal").unwrap_or_default());
    let grant = grant.ok_or_else(|| SlackError::new("invalid_token"))?;
    if grant.id.age() > LIFE || secret_hash(&App::named(api, &grant.app).await?) != grant.secret_hash {
        return Err(SlackError::new("expired_url"));
    }
    caller::admit(api, request, Some(client_key(&grant.app)))?;
    let sent = parameters::of_webhook(api, request, payload).await?;
    if !try_use(api, &grant.user, grant.id, USES_MAX).await? {
        return Err(SlackError::new("used_url"));
    }
    grant.respond(&grant.request(api, sent)).await
}

async fn serve(request: ForeignRequest<'_>) -> HttpResponse {
    match receive(request).await.map_err(|error| error.replace_code("app_not_found", "expired_url")) {
        Ok(()) => HttpResponse::Ok().content_type("text/plain").body("ok"),
        Err(SlackError { code: code @ ("invalid_token" | "expired_url" | "used_url"), .. }) => {
            HttpResponse::NotFound().content_type("text/plain").body(code)
        }
        Err(error) if error.code == "ratelimited" => error.response(),
        Err(error) => webhooks::refusal(&error),
    }
}

pub(in crate::apps) fn route() -> Route {
    let foreign =
        Foreign { serve: |request| Box::pin(serve(request)), refuse: |error| webhooks::refusal(&error.into()) };
    let spec = Spec::new("response_url", Method::POST, "/responses/{seal}", Rights::Everybody).for_any_host();
    Route { spec, handler: Handler::Foreign(foreign) }
}
