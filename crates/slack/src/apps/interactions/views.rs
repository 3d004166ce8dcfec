//! `views.open`, `views.push` and `views.update`: modals, and the triggers that allow them.

use super::ephemeral::Kept;
use super::{charge_for, list_of, text_of, try_use};
use crate::apps::app::ACK_TIMEOUT;
use crate::methods::TEAM;
use crate::methods::json::app_id;
use crate::methods::refused::SlackError;
use crate::methods::request::SlackRequest;
use crate::methods::table::Answer;
use lockstep_chat::{ChannelName, CheckWriter, UserName, slack};
use lockstep_gateway::auth::token_cipher::EncryptedToken;
use lockstep_gateway::signals::{ClientId, Serial, Shown, Step, Surface, Verdict};
use lockstep_gateway::state::ClientApi;
use lockstep_parse::slack::blocks;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::HashSet;

const STACK_MAX: usize = 3;
const BLOCKS_MAX: usize = 100;
const VIEW_BYTES_MAX: usize = 250_000;

/// The content of a `trigger_id`.
#[derive(Serialize, Deserialize)]
pub(super) struct Trigger {
    pub(super) id: Serial,
    pub(super) app: UserName,
    pub(super) user: UserName,
    pub(super) client: ClientId,
    /// The open views, from the bottom.
    pub(super) stack: Vec<Serial>,
}

impl EncryptedToken for Trigger {
    const PURPOSE: &str = "trigger_id";
}

fn view_id(id: &Serial) -> String {
    format!("V{:016X}", id.0)
}

/// The view and those below it, from the bottom.
pub(super) fn stack_of(surface: &Surface) -> Vec<Serial> {
    [&surface.below[..], &[surface.id]].concat()
}

fn check(view: &Value) -> Result<(), SlackError> {
    let blocks = list_of(&view["blocks"]);
    let mut ids = HashSet::new();
    let fits = |field: &str, max| {
        view[field].is_null() || view[field].as_str().is_some_and(|text| text.chars().count() <= max)
    };
    let has_input = blocks.iter().any(|block| block["type"] == "input" && block["dispatch_action"] != true);
    let rules = [
        (view["type"] == "modal", "must be a JSON object of the type modal; there is no home tab"),
        (!text_of(&view["title"]["text"]).is_empty(), "needs a title with a text"),
        (view["blocks"].is_array() && blocks.len() <= BLOCKS_MAX, "needs a list of up to 100 blocks"),
        (blocks.iter().all(|block| block["type"].is_string()), "each block needs a type"),
        (
            blocks.iter().filter_map(|block| block["block_id"].as_str()).all(|id| ids.insert(id)),
            "each block_id must be unique",
        ),
        (!has_input || view["submit"]["text"].is_string(), "needs `submit`, because it has inputs"),
        (fits("private_metadata", 3_000), "private_metadata is a text of up to 3,000 characters"),
        (
            fits("callback_id", 255) && fits("external_id", 255),
            "callback_id and external_id are texts of up to 255 characters",
        ),
    ];
    match rules.iter().find(|(is_kept, _)| !is_kept) {
        Some((_, rule)) => Err(SlackError::because("invalid_arguments", format!("view: {rule}"))),
        None if view.to_string().len() > VIEW_BYTES_MAX => {
            Err(SlackError::because("view_too_large", "a view has up to 250 kB"))
        }
        None => Ok(()),
    }
}

/// A new version of a view.
pub(super) struct View {
    surface: Surface,
    /// As the app gets it.
    json: Value,
}

impl View {
    pub(super) fn new(mut surface: Surface, sent: &Value) -> Result<Self, SlackError> {
        check(sent)?;
        if surface.below.len() >= STACK_MAX {
            return Err(SlackError::because("push_limit_reached", "three views are open; update the top one instead"));
        }
        surface.version = surface.version.later();
        if let Some(id) = sent["external_id"].as_str() {
            id.clone_into(&mut surface.external_id);
        }
        let mut blocks = list_of(&sent["blocks"]).to_vec();
        blocks::add_ids(&mut blocks);
        let json = json!({
            "type": "modal",
            "id": view_id(&surface.id),
            "hash": surface.version.0.to_string(),
            "root_view_id": view_id(surface.below.first().unwrap_or(&surface.id)),
            "previous_view_id": surface.below.last().map(view_id),
            "external_id": surface.external_id,
            "team_id": TEAM,
            "app_installed_team_id": TEAM,
            "app_id": app_id(&surface.app),
            "bot_id": slack::bot_id(surface.app.as_str()),
            "title": sent["title"],
            "submit": sent["submit"],
            "close": sent["close"],
            "blocks": blocks,
            "callback_id": text_of(&sent["callback_id"]),
            "private_metadata": text_of(&sent["private_metadata"]),
            "clear_on_close": sent["clear_on_close"] == true,
            "notify_on_close": sent["notify_on_close"] == true,
            "state": { "values": {} },
        });
        Ok(Self { surface, json })
    }

    /// The view as its client gets it.
    pub(super) fn signal(&self, api: &ClientApi, action: &str) -> Answer {
        let seal = api.token_cipher.encrypt(&Kept {
            surface: self.surface.clone(),
            place: None,
            json: self.json.to_string(),
        })?;
        let mut signal =
            json!({ "type": "view", "action": action, "app": self.surface.app, "seal": seal, "view": self.json });
        signal["view"]["private_metadata"].take();
        signal["version"] = json!(self.surface.version.at().0);
        Ok(signal)
    }

    /// Makes this the current version, unless there is a later one than `replaces`.
    pub(super) async fn store(self, api: &ClientApi, replaces: Option<Serial>, signal: Option<Value>) -> Answer {
        let Self { surface, json } = self;
        let shown =
            signal.map(|json| Shown { user: surface.user.clone(), client: surface.client, json: json.to_string() });
        charge_for(api, &surface.app, &surface.user, shown.as_ref().map_or(0, |shown| shown.json.len()))?;
        match api.signals.agree(Step::Put { surface, replaces }, shown).await? {
            Verdict::Done => Ok(json!({ "view": json })),
            Verdict::Ended => Err(not_found()),
            Verdict::Replaced(_) => Err(SlackError::new("hash_conflict")),
        }
    }
}

fn not_found() -> SlackError {
    SlackError::because("not_found", "this app has no such open view")
}

impl SlackRequest<'_> {
    /// Also checks the token, because no write follows that would.
    async fn sent_view(&self) -> Answer {
        self.caller.require_proof()?;
        self.read_own(CheckWriter { channel: ChannelName::accounts() }).await?;
        Ok(self.parameters.json("view").flatten().unwrap_or_default().into_owned())
    }

    /// `views.open` and `views.push`. An invalid view does not use up the trigger.
    pub async fn open_view(&self, is_pushed: bool) -> Answer {
        let trigger = self.api.token_cipher.open::<Trigger>(self.parameters.needed("trigger_id")?);
        let Trigger { id, app, user, client, stack } =
            trigger.filter(|trigger| trigger.app == self.me).ok_or_else(|| SlackError::new("invalid_trigger_id"))?;
        if id.age() > ACK_TIMEOUT {
            return Err(SlackError::because(
                "expired_trigger_id",
                "a trigger lasts 3 s; open a view first, and update it later",
            ));
        }
        if is_pushed && stack.is_empty() {
            return Err(not_found());
        }
        let below = if is_pushed { stack } else { Vec::new() };
        let surface = Surface { id, version: id, app, user, client: Some(client), below, external_id: String::new() };
        let view = View::new(surface, &self.sent_view().await?)?;
        if !try_use(self.api, &view.surface.user, id, 1).await? {
            return Err(SlackError::new("exchanged_trigger_id"));
        }
        let signal = view.signal(self.api, if is_pushed { "push" } else { "open" })?;
        view.store(self.api, None, Some(signal)).await
    }

    pub async fn update_view(&self) -> Answer {
        let sent = self.sent_view().await?;
        let external = self.parameters.text("external_id");
        let id = if external.is_some() { "" } else { self.parameters.needed("view_id")? };
        let id = id.strip_prefix('V').and_then(|digits| u64::from_str_radix(digits, 16).ok());
        let is_named = |one: &Surface| Some(one.id.0) == id || Some(one.external_id.as_str()) == external;
        let found = self.api.signals.surface(|one| is_named(one) && one.app == self.me && one.client.is_some()).await?;
        let surface = found.ok_or_else(not_found)?;
        let hash = self.parameters.text("hash");
        if hash.is_some_and(|hash| hash != surface.version.0.to_string()) {
            return Err(SlackError::new("hash_conflict"));
        }
        let replaces = hash.map(|_| surface.version);
        let view = View::new(surface, &sent)?;
        let signal = view.signal(self.api, "update")?;
        view.store(self.api, replaces, Some(signal)).await
    }
}
