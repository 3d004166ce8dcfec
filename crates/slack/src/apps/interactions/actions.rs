//! Clicks, the options of menus, and shortcuts. Each begins by finding the message or the view as the app wrote it.

use super::ephemeral::Kept;
use super::inputs::{Control, controls};
use super::responses::{Destination, Grant, Original};
use super::views::stack_of;
use super::{Person, charge, list_of, needed, outdated, text_of};
use crate::apps::app::App;
use crate::apps::settings::ShortcutKind;
use crate::methods::view;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Invalid, ReadMessage, is_deleted, thread_of};
use lockstep_gateway::error::{ApiError, Code, ServiceError};
use lockstep_gateway::signals::{Serial, Step, Verdict};
use lockstep_parse::{json_guard, names};
use lockstep_protocol::operation::OperationError;
use serde_json::{Value, json};
use std::time::Duration;

const TOKEN_LIFE: Duration = Duration::from_secs(24 * 3_600);
/// A click can cross an update of its view.
const UPDATE_GRACE: Duration = Duration::from_secs(3);
const OPTIONS_MAX: usize = 100;
const QUERY_CHARS_MAX: usize = 3_000;

/// A message or a view that a person acts on.
struct Source {
    app: App,
    /// Has the blocks.
    content: Value,
    /// The fields that describe it to the app.
    payload: Value,
    /// `None` for a view.
    origin: Option<(Destination, Original)>,
    stack: Vec<Serial>,
}

pub(super) fn unavailable() -> ApiError {
    ServiceError::Operation(OperationError::Overloaded).into()
}

impl Person<'_> {
    /// Opens the request's encrypted token. A replaced view is good for `grace`. A gateway that has started since learns of it here.
    pub(super) async fn kept(&self, grace: Duration) -> Result<Kept, ApiError> {
        charge(self.api, &self.user, 0)?;
        let kept = self.api.token_cipher.open::<Kept>(needed("seal", &self.sent.seal)?);
        let kept = kept.filter(|kept| kept.surface.user == self.user && kept.surface.version.age() < TOKEN_LIFE);
        let kept = kept.ok_or_else(outdated)?;
        let step = Step::Put { surface: kept.surface.clone(), replaces: Some(kept.surface.version) };
        match self.api.signals.agree(step, None).await? {
            Verdict::Done => Ok(kept),
            Verdict::Replaced(version) if kept.place.is_none() && version.age() < grace => Ok(kept),
            Verdict::Replaced(_) | Verdict::Ended => Err(outdated()),
        }
    }

    /// Also checks that the person may write there.
    async fn describe(&self, place: &Destination, ts: String, is_ephemeral: bool) -> Result<Value, ApiError> {
        self.context.check_writer(Some(place.channel.clone())).await?;
        let channel = place.describe(self.api).await?;
        let mut container =
            json!({ "type": "message", "message_ts": ts, "channel_id": channel["id"], "is_ephemeral": is_ephemeral });
        if let Some(thread) = place.thread {
            container["thread_ts"] = json!(thread.to_string());
        }
        Ok(json!({ "channel": channel, "container": container }))
    }

    /// Without an `app`, the message's author is the app.
    async fn message(&self, id: &str, app: Option<App>) -> Result<Source, ApiError> {
        let id = names::id(id)?;
        let noted = self.context.read(ReadMessage { id }).await?;
        if is_deleted(&noted.notes) {
            return Err(outdated());
        }
        let app = match app {
            Some(app) => app,
            None => App::named(self.api, &noted.message.user).await?,
        };
        let thread = thread_of(&noted.notes).map(|(first, _)| first);
        let place = Destination { channel: noted.message.channel.clone(), thread };
        let mut payload = self.describe(&place, id.to_string(), false).await?;
        if !place.admits(self.api, app.name()).await? {
            return Err(app.error(
                Code::AppNotInConversation,
                format!("may not read this conversation. Add @{} first", app.name()),
            ));
        }
        let content = view::message(self.api, app.name(), &noted).await.map_err(|_| unavailable())?;
        payload["message"] = content.clone();
        Ok(Source { app, content, payload, origin: Some((place, Original::Message(id))), stack: Vec::new() })
    }

    async fn source(&self) -> Result<Source, ApiError> {
        if let Some(id) = &self.sent.message {
            return self.message(id, None).await;
        }
        let Kept { surface, place, json } = self.kept(UPDATE_GRACE).await?;
        let app = App::named(self.api, &surface.app).await?;
        let content = json_guard::tree(&json).ok_or_else(outdated)?;
        let Some(place) = place else {
            let mut payload = json!({ "container": { "type": "view", "view_id": content["id"] }, "view": content });
            payload["view"]["state"] = self.state(&app, &content).0;
            return Ok(Source { app, content, payload, origin: None, stack: stack_of(&surface) });
        };
        let payload = self.describe(&place, surface.id.at().to_string(), true).await?;
        Ok(Source { app, content, payload, origin: Some((place, Original::Ephemeral(surface.id))), stack: Vec::new() })
    }

    fn control<'c>(&self, content: &'c Value) -> Result<Control<'c>, ApiError> {
        let named = (text_of(&self.action["block_id"]), text_of(&self.action["action_id"]));
        let mut found = controls(content).filter(|control| control.ids() == named);
        let control = found.next().ok_or_else(outdated)?;
        if found.next().is_some() {
            let cause = "the app gave two elements the same block_id and action_id. Tell its developer";
            return Err(ApiError::Interaction(Code::AppFailed, cause.to_owned()));
        }
        Ok(control)
    }

    pub(super) async fn act(&self) -> Result<(), ApiError> {
        let Source { app, content, mut payload, origin, stack } = self.source().await?;
        let control = self.control(&content)?;
        let mut action = self.action_on(&app, &control).map_err(|rule| Invalid::new("action", rule))?;
        action["action_ts"] = json!(now().to_string());
        payload["actions"] = json!([action]);
        if let Some((place, original)) = origin {
            payload["state"] = self.state(&app, &content).0;
            payload["response_url"] = json!(Grant::new(&app, &self.user, place, original).url(self.api)?);
        }
        payload["trigger_id"] = json!(self.trigger(&app, stack)?);
        self.ask(&app, "block_actions", payload).await.map(drop)
    }

    pub(super) async fn options(&self) -> Result<Value, ApiError> {
        let Source { app, content, mut payload, .. } = self.source().await?;
        let control = Some(self.control(&content)?).filter(Control::is_external).ok_or_else(outdated)?;
        payload["block_id"] = json!(control.ids().0);
        payload["action_id"] = json!(control.ids().1);
        payload["value"] = json!(String::from_iter(text_of(&self.action["value"]).chars().take(QUERY_CHARS_MAX)));
        let answer = self.ask(&app, "block_suggestion", payload).await?;
        let proven = |owner: &Value| -> Result<Vec<Value>, ApiError> {
            let options = list_of(&owner["options"]).iter().filter(|option| option.is_object()).take(OPTIONS_MAX);
            options.map(|option| self.with_proof(&app, &control, option)).collect()
        };
        let groups = list_of(&answer["option_groups"]).iter().take(OPTIONS_MAX);
        let groups = groups.map(|group| Ok(json!({ "label": group["label"], "options": proven(group)? })));
        let groups = groups.collect::<Result<Vec<_>, ApiError>>()?;
        Ok(if groups.is_empty() { json!({ "options": proven(&answer)? }) } else { json!({ "option_groups": groups }) })
    }

    pub(super) async fn shortcut(&self) -> Result<(), ApiError> {
        let app = App::named(self.api, &names::handle(needed("app", &self.sent.app)?)?).await?;
        let id = needed("callback_id", &self.sent.callback_id)?;
        let kind = if self.sent.message.is_some() { ShortcutKind::Message } else { ShortcutKind::Global };
        if !app.settings.shortcuts.iter().any(|one| one.callback_id == id && one.r#type == kind) {
            return Err(outdated());
        }
        let (app, kind, mut payload) = match &self.sent.message {
            None => (app, "shortcut", json!({})),
            Some(message) => {
                let Source { app, content, mut payload, origin, .. } = self.message(message, Some(app)).await?;
                let grant = Grant::new(&app, &self.user, origin.ok_or_else(outdated)?.0, Original::Answer);
                payload["message_ts"] = content["ts"].clone();
                payload["response_url"] = json!(grant.url(self.api)?);
                (app, "message_action", payload)
            }
        };
        payload["callback_id"] = json!(id);
        payload["action_ts"] = json!(now().to_string());
        payload["trigger_id"] = json!(self.trigger(&app, Vec::new())?);
        self.ask(&app, kind, payload).await.map(drop)
    }
}
