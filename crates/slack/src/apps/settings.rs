//! The settings of an app, and their limits.

use lockstep_chat::{AppSettings, Invalid, Label, UserName};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use url::Url;
use utoipa::ToSchema;

pub(super) const BYTES_MAX: usize = 32 << 10;
const COMMANDS_MAX: usize = 50;
const COMMAND_CHARS_MAX: usize = 32;
/// The names by which an app can ask for events.
const EVENTS: &str = "message message.channels message.groups message.im message.mpim app_mention file_shared \
    reaction_added reaction_removed star_added star_removed pin_added pin_removed channel_created channel_rename \
    channel_archive channel_unarchive channel_deleted group_joined group_rename group_archive group_unarchive im_created \
    member_joined_channel member_left_channel user_change team_join";

#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
#[schema(as = AppSettings)]
pub struct Settings {
    /// The name that people see. The default is the app's name.
    pub title: String,
    pub description: String,
    /// The URL for signed requests. Without it, the app uses Socket Mode.
    pub url: Option<String>,
    /// Replaces `url` for events.
    pub events_url: Option<String>,
    /// Replaces `url` for the options of menus.
    pub options_url: Option<String>,
    /// Slack's names, such as `app_mention` and `message.im`. Null means all events.
    pub events: Option<Vec<String>>,
    pub commands: Vec<Command>,
    pub shortcuts: Vec<Shortcut>,
    /// Whether each direct message to the app begins a thread, as Slack's assistants expect.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub assistant: bool,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = AppCommand)]
pub struct Command {
    /// Such as `/deploy`.
    pub command: String,
    #[serde(default)]
    pub description: String,
    #[serde(default)]
    pub usage_hint: String,
    /// Replaces the app's `url`. Only admins see it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// Whether the app gets people, channels and links in Slack's markup.
    #[serde(default)]
    pub should_escape: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum ShortcutKind {
    Global,
    Message,
}

#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = AppShortcut)]
pub struct Shortcut {
    pub r#type: ShortcutKind,
    pub callback_id: String,
    pub name: String,
    #[serde(default)]
    pub description: String,
}

fn require(is_fine: bool, field: &str, rule: impl Into<String>) -> Result<(), Invalid> {
    if is_fine { Ok(()) } else { Err(Invalid::new(field, rule.into())) }
}

impl Settings {
    pub fn urls(&self) -> impl Iterator<Item = &String> {
        [&self.url, &self.events_url, &self.options_url]
            .into_iter()
            .chain(self.commands.iter().map(|one| &one.url))
            .flatten()
    }

    /// Replaces all URLs. `None` chooses Socket Mode.
    pub fn set_url(&mut self, url: Option<String>) {
        self.url = url;
        self.events_url = None;
        self.options_url = None;
        self.commands.iter_mut().for_each(|command| command.url = None);
    }

    pub(super) fn wants(&self, event: &Value) -> bool {
        let kind = event["type"].as_str().unwrap_or_default();
        let channel_type = if kind == "message" { event["channel_type"].as_str() } else { None };
        let narrow = match channel_type {
            Some("channel") => "message.channels",
            Some("group") => "message.groups",
            Some("im") => "message.im",
            Some("mpim") => "message.mpim",
            _ => kind,
        };
        self.events.as_ref().is_none_or(|all| all.iter().any(|name| name == kind || name == narrow))
    }

    /// Whether one of its events has the text of a message that does not mention the app.
    pub(super) fn wants_messages(&self) -> bool {
        let has_text = |name: &String| ["message", "pin_", "star_"].iter().any(|kind| name.starts_with(kind));
        self.events.as_ref().is_none_or(|names| names.iter().any(has_text))
    }

    /// Names the events that will never come. They are no error, because Slack has many more events.
    pub fn warning(&self) -> Option<String> {
        let is_unknown = |name: &&String| EVENTS.split(' ').all(|known| known != *name);
        let unknown = Vec::from_iter(self.events.iter().flatten().filter(is_unknown).map(|name| format!("{name:?}")));
        let names = unknown.join(", ");
        (!unknown.is_empty())
            .then(|| format!("Lockstep sends no event {names}. Check the spelling, or remove the name."))
    }

    fn check_urls(&self) -> Result<(), Invalid> {
        for text in self.urls() {
            let fits = |url: Url| matches!(url.scheme(), "http" | "https") && !url.authority().contains('@');
            let rule = format!("a URL must begin with https:// or http://, and have no username; correct {text:?}");
            require(Url::parse(text).is_ok_and(fits), "url", rule)?;
            require(self.url.is_some(), "url", "an app in Socket Mode has no URLs; set `url`, or remove the others")?;
        }
        Ok(())
    }

    /// Also gives each command its slash and lower case.
    fn command_names(&mut self) -> Result<Vec<Label>, Invalid> {
        require(
            self.commands.len() <= COMMANDS_MAX,
            "commands",
            format!("an app has at most {COMMANDS_MAX} commands"),
        )?;
        let mut names = Vec::new();
        for Command { command, .. } in &mut self.commands {
            let word = command.trim().trim_start_matches('/').to_lowercase();
            let fits = (1..=COMMAND_CHARS_MAX).contains(&word.chars().count())
                && word.chars().all(|one| one.is_alphanumeric() || "-_.".contains(one));
            let rule =
                format!("a command has 1 to {COMMAND_CHARS_MAX} letters, digits, dots, - and _; correct {command:?}");
            require(fits, "commands", rule)?;
            *command = format!("/{word}");
            let name = Label::new(command)?;
            require(!names.contains(&name), "commands", format!("{name} is listed twice; remove one"))?;
            names.push(name);
        }
        Ok(names)
    }

    /// Checks the settings, and returns their stored form.
    pub fn stored(mut self, name: &UserName) -> Result<AppSettings, Invalid> {
        self.title = Some(self.title.trim()).filter(|title| !title.is_empty()).unwrap_or(name.as_str()).to_owned();
        let title = Label::new(&self.title).map_err(|invalid| Invalid::new("title", invalid.reason))?;
        self.check_urls()?;
        let are_named = self.shortcuts.iter().all(|one| Label::new(&one.name).is_ok() && !one.callback_id.is_empty());
        require(are_named, "shortcuts", "each shortcut needs a callback_id, and a name of 1 to 80 characters")?;
        let commands = self.command_names()?;
        let json = json!(self).to_string();
        require(
            json.len() <= BYTES_MAX,
            "settings",
            "the settings of an app have at most 32 KiB; shorten the descriptions",
        )?;
        Ok(AppSettings { title, commands, json })
    }
}
