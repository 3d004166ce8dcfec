//! The endpoints with which people use apps: commands, clicks, shortcuts and views.
//!
//! A client only names an element and a choice. The gateway builds the payload from the app's own blocks.

mod actions;
mod commands;
mod ephemeral;
mod inputs;
pub(super) mod responses;
mod submissions;
mod views;

use super::app::{App, read_as};
use super::settings::{Command, Shortcut};
use crate::methods::refused::SlackError;
use crate::methods::{TEAM, TEAM_DOMAIN};
use actix_web::http::Method;
use lockstep_chat::{Invalid, PeopleRefusal, ReadAccess, ReadApps, UserName, slack};
use lockstep_gateway::endpoint::parameters::Value as _;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::signals::{ClientId, Serial, Step, Verdict};
use lockstep_gateway::state::ClientApi;
use lockstep_parse::json_guard;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use serde_json::{Value, json};
use std::time::Instant;
use utoipa::ToSchema;
use views::Trigger;

/// A signal counts once in its sender's quota, and once more for each `QUOTA_BYTES` of its size.
const QUOTA_BYTES: usize = 8 << 10;

parameters! {
    /// Lists the apps with their commands and shortcuts. A guest has none.
    pub(super) struct ListCommands {}

    /// Sends a command, a click, a shortcut or a view to its app, and waits up to 3 s. A repeated request acts again.
    ///
    /// `command` takes `channel`, `text` and `thread`. `action` takes `message` or `seal`, and `action` and `values`.
    /// `options` takes `message` or `seal`, and `action` with the typed `value`. Send a chosen option back unchanged.
    /// `shortcut` takes `app`, `callback_id` and `message`. `submit` takes `seal` and `values`. `close` takes `seal`
    /// and `all`. A `seal` is valid for 24 hours.
    ///
    /// `submit` returns `errors`, or the `view_action` `close`, `clear`, `update` or `push` (the last two with a signal
    /// in `view`). Without either, the view stays open.
    ///
    /// The client's stream gets four signals. `ephemeral` has `id`, `channel`, `thread`, `user`, `text`, `extras` and
    /// `seal`, and replaces the message with that id. `ephemeral_deleted` has `id`. `view` has `action` (`open`, `push`
    /// or `update`), `app`, `view`, `seal` and `version`. Ignore a lower version than the one that you show. The fourth
    /// signal is `apps_changed`.
    pub(super) struct Interact {}
}

#[derive(Serialize, ToSchema)]
struct AppOffer {
    /// The app gets the clicks in the messages of this user.
    name: String,
    title: String,
    commands: Vec<Command>,
    shortcuts: Vec<Shortcut>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct CommandList {
    apps: Vec<AppOffer>,
}

impl Endpoint for ListCommands {
    const SPEC: Spec = Spec::new("commands", Method::GET, "/v1/commands", Rights::Read);
    type Body = ();
    type Answer<'a> = CommandList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        if context.is_guest().await? {
            return Reply::of(&CommandList { apps: Vec::new() });
        }
        let offer = |App { record, mut settings }| {
            settings.set_url(None);
            AppOffer {
                name: record.name.to_string(),
                title: settings.title,
                commands: settings.commands,
                shortcuts: settings.shortcuts,
            }
        };
        Reply::of(&CommandList { apps: App::find(context.api, ReadApps::All).await?.into_iter().map(offer).collect() })
    }
}

#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum InteractionKind {
    Command,
    Action,
    Options,
    Shortcut,
    Submit,
    Close,
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Interaction {
    /// The id that the client's stream has in `signals`. Views open there.
    client: String,
    r#type: InteractionKind,
    /// The conversation of a command.
    channel: Option<String>,
    thread: Option<String>,
    /// The whole command, such as `/deploy web`.
    text: Option<String>,
    /// The id of the message that has the element, or that a shortcut is for.
    message: Option<String>,
    /// The encrypted token of a view or of an ephemeral message.
    seal: Option<String>,
    /// `block_id`, `action_id`, and the element's value in Slack's form.
    #[schema(value_type = Option<Object>)]
    action: Option<Box<RawValue>>,
    /// The values of all inputs, as in Slack's `state.values`.
    #[schema(value_type = Option<Object>)]
    values: Option<Box<RawValue>>,
    /// The app of a shortcut.
    app: Option<String>,
    callback_id: Option<String>,
    /// Whether `close` also closes the views below.
    #[serde(default)]
    all: bool,
}

impl JsonBody for Interaction {
    const EXAMPLE: &str = r#"{"client": "5f3a9c", "type": "command", "channel": "general", "text": "/deploy web"}"#;
}

impl Interaction {
    /// Refuses commands and shortcuts from a guest, because an app may answer with anything that it knows. A guest may
    /// only use the elements that an app has shown to the guest.
    async fn check_caller(&self, context: &Context<'_>) -> Result<(), ApiError> {
        context.check_writer(None).await?;
        let picks_app = matches!(self.r#type, InteractionKind::Command | InteractionKind::Shortcut);
        if picks_app && context.is_guest().await? { Err(PeopleRefusal::Restricted.into()) } else { Ok(()) }
    }
}

/// Empty, or with `options`, `option_groups`, `errors`, or `view_action` and `view`.
#[derive(Serialize, ToSchema)]
#[schema(value_type = Object)]
pub(super) struct InteractionResult(Value);

impl Endpoint for Interact {
    const SPEC: Spec = Spec::new("interact", Method::POST, "/v1/interactions", Rights::All).errors(&[
        Code::UnknownCommand,
        Code::AppNotFound,
        Code::AppNotConnected,
        Code::AppTimeout,
        Code::AppFailed,
        Code::AppNotInConversation,
        Code::InteractionOutdated,
        Code::ChannelNotFound,
        Code::ChannelArchived,
        Code::MessageNotFound,
    ]);
    type Body = Interaction;
    type Answer<'a> = InteractionResult;

    async fn handle(self, context: &Context<'_>, sent: Interaction) -> Answered<Self> {
        let (api, user, client) = (context.api, context.me()?, ClientId::parse("client", &sent.client)?);
        context.caller.require_proof()?;
        sent.check_caller(context).await?;
        let trees = [&sent.action, &sent.values].into_iter().flatten().map(|json| json_guard::tree_bytes(json.get()));
        let mut claim = api.memory.budget(responses::client_key(&user)).claim(0);
        claim.try_set(trees.sum())?;
        let (action, values) = (tree("action", sent.action.as_deref())?, tree("values", sent.values.as_deref())?);
        let person = Person { context, api, user, client, sent, action, values };
        let answer = match person.sent.r#type {
            InteractionKind::Command => person.command().await.map(|()| json!({})),
            InteractionKind::Action => person.act().await.map(|()| json!({})),
            InteractionKind::Shortcut => person.shortcut().await.map(|()| json!({})),
            InteractionKind::Close => person.close().await.map(|()| json!({})),
            InteractionKind::Options => person.options().await,
            InteractionKind::Submit => person.submit().await,
        };
        Reply::of(&InteractionResult(answer?))
    }
}

fn tree(field: &str, json: Option<&RawValue>) -> Result<Value, Invalid> {
    let object = json_guard::tree(json.map_or("{}", RawValue::get)).filter(Value::is_object);
    object.ok_or_else(|| Invalid::new(field, "must be a JSON object with few parts"))
}

fn needed<'a>(field: &str, text: &'a Option<String>) -> Result<&'a str, Invalid> {
    text.as_deref().ok_or_else(|| Invalid::new(field, "is missing; this type of interaction needs it"))
}

fn text_of(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn list_of(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn outdated() -> ApiError {
    ApiError::Interaction(
        Code::InteractionOutdated,
        "this has changed or expired in the meantime. Look again, or start over".to_owned(),
    )
}

fn invalid_answer(app: &App, error: &SlackError) -> ApiError {
    let cause = error.detail.as_deref().unwrap_or(error.code);
    app.error(Code::AppFailed, format!("got your request, but its response cannot be shown: {cause}"))
}

/// Signals reach all gateways, so each sender has a quota.
fn charge(api: &ClientApi, sender: &UserName, bytes: usize) -> Result<(), ApiError> {
    charge_for(api, sender, sender, bytes)
}

/// An app has one quota for each person, so that nobody can use it up for the others.
fn charge_for(api: &ClientApi, sender: &UserName, person: &UserName, bytes: usize) -> Result<(), ApiError> {
    let counted = (0..=bytes / QUOTA_BYTES)
        .try_for_each(|_| api.signal_quotas.count((sender.clone(), person.clone()), Instant::now()));
    counted.map_err(|_| ApiError::TooOften { seconds: 1 })
}

/// Counts one use of `id` at all gateways. Returns false if it is used up.
async fn try_use(api: &ClientApi, person: &UserName, id: Serial, uses_max: u8) -> Result<bool, ApiError> {
    Ok(api.signals.agree(Step::Use { id, uses_max, user: Some(person.clone()) }, None).await? == Verdict::Done)
}

/// One interaction of a person who may write.
struct Person<'a> {
    context: &'a Context<'a>,
    api: &'a ClientApi,
    user: UserName,
    client: ClientId,
    sent: Interaction,
    action: Value,
    values: Value,
}

impl Person<'_> {
    /// `stack` has the person's open views, from the bottom.
    fn trigger(&self, app: &App, stack: Vec<Serial>) -> Result<String, ApiError> {
        let app = app.name().clone();
        let user = self.user.clone();
        self.api.token_cipher.encrypt(&Trigger { id: Serial::fresh(), app, user, client: self.client, stack })
    }

    async fn require_served_by(&self, app: &App) -> Result<(), ApiError> {
        if !self.context.is_guest().await? {
            return Ok(());
        }
        let bot = read_as(self.api, app.name(), ReadAccess).await?.profile;
        if bot.is_some_and(|bot| bot.attributes.serves_guests()) {
            Ok(())
        } else {
            Err(PeopleRefusal::Restricted.into())
        }
    }

    /// Completes and sends an interactive payload. Returns the app's response, or null.
    async fn ask(&self, app: &App, kind: &str, mut payload: Value) -> Result<Value, ApiError> {
        self.require_served_by(app).await?;

        let name = self.user.as_str();
        payload["type"] = json!(kind);
        payload["user"] = json!({ "id": slack::user_id(name), "username": name, "name": name, "team_id": TEAM });
        payload["team"] = json!({ "id": TEAM, "domain": TEAM_DOMAIN });
        payload["enterprise"] = Value::Null;
        payload["is_enterprise_install"] = json!(false);
        charge(self.api, &self.user, payload.to_string().len())?;
        let url = if kind == "block_suggestion" { app.settings.options_url.as_ref() } else { None };
        Ok(json_guard::tree(&app.ask(self.api, url, payload).await?).filter(Value::is_object).unwrap_or_default())
    }
}
