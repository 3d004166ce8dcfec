//! Reads Slack's app manifest, in JSON or YAML.

use super::rights::is_reading_scope;
use super::settings::{BYTES_MAX, Command, Settings, Shortcut, ShortcutKind};
use lockstep_chat::{Invalid, UserName};
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::Value;
use std::collections::BTreeMap;

#[derive(Deserialize)]
struct Manifest {
    display_information: Display,
    #[serde(default)]
    features: Features,
    #[serde(default)]
    settings: Connection,
    #[serde(default)]
    oauth_config: OAuth,
    functions: Option<IgnoredAny>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct OAuth {
    scopes: Scopes,
}

/// An app has no token of a user, so only the bot's scopes count.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Scopes {
    bot: Vec<String>,
}

#[derive(Deserialize)]
struct Display {
    name: String,
    description: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Features {
    bot_user: Option<BotUser>,
    slash_commands: Vec<SlashCommand>,
    shortcuts: Vec<SlackShortcut>,
    app_home: Home,
    assistant_view: Option<IgnoredAny>,
    agent_view: Option<IgnoredAny>,
    workflow_steps: Option<IgnoredAny>,
    unfurl_domains: Option<IgnoredAny>,
}

/// Unlike [`Command`], it ignores unknown fields, because Slack may add some.
#[derive(Deserialize)]
struct SlashCommand {
    command: String,
    #[serde(default)]
    description: String,
    #[serde(default)]
    usage_hint: String,
    url: Option<String>,
    #[serde(default)]
    should_escape: bool,
}

impl From<SlashCommand> for Command {
    fn from(SlashCommand { command, description, usage_hint, url, should_escape }: SlashCommand) -> Self {
        Self { command, description, usage_hint, url, should_escape }
    }
}

/// Unlike [`Shortcut`], it ignores unknown fields.
#[derive(Deserialize)]
struct SlackShortcut {
    r#type: ShortcutKind,
    callback_id: String,
    name: String,
    #[serde(default)]
    description: String,
}

impl From<SlackShortcut> for Shortcut {
    fn from(SlackShortcut { r#type, callback_id, name, description }: SlackShortcut) -> Self {
        Self { r#type, callback_id, name, description }
    }
}

#[derive(Deserialize)]
struct BotUser {
    display_name: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Home {
    home_tab_enabled: bool,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Connection {
    socket_mode_enabled: bool,
    event_subscriptions: Subscriptions,
    interactivity: Interactivity,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Subscriptions {
    request_url: Option<String>,
    bot_events: Vec<String>,
    user_events: Vec<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Interactivity {
    request_url: Option<String>,
    message_menu_options_url: Option<String>,
}

/// An app as an admin has described it.
#[derive(Default)]
pub struct Draft {
    /// The bot's name in a manifest.
    pub bot_name: Option<String>,
    pub settings: Settings,
    /// `None` without a manifest.
    pub has_reading_scope: Option<bool>,
    /// The parts of a manifest that have no effect.
    pub warnings: Vec<String>,
}

fn read<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    if text.len() > 2 * BYTES_MAX {
        return Err("it has more than 64 KiB".to_owned());
    }
    if text.trim_start().starts_with('{') {
        return serde_json::from_str(text).map_err(|error| error.to_string());
    }
    // Aliases can make a short text very large.
    let options = serde_saphyr::options! {
        budget: serde_saphyr::budget! { max_aliases: 100, max_depth: 32, max_total_scalar_bytes: 4 * BYTES_MAX, },
        with_snippet: false,
    };
    serde_saphyr::from_str_with_options(text, options).map_err(|error| error.to_string())
}

/// A tree without the keys that have no value. The reader of `Value` could overflow the stack, as `json_guard` explains.
#[derive(Deserialize)]
#[serde(untagged)]
enum Tree {
    List(Vec<Self>),
    Fields(BTreeMap<String, Option<Self>>),
    Text(String),
    Flag(bool),
    /// No setting takes a number, or an object with other keys than texts.
    Other(IgnoredAny),
}

impl From<Tree> for Value {
    fn from(tree: Tree) -> Self {
        match tree {
            Tree::List(items) => items.into(),
            Tree::Fields(all) => {
                Self::Object(all.into_iter().filter_map(|(name, value)| Some((name, value?.into()))).collect())
            }
            Tree::Text(text) => text.into(),
            Tree::Flag(flag) => flag.into(),
            Tree::Other(IgnoredAny) => 0_u8.into(),
        }
    }
}

/// A key without a value counts as absent. The direct reading comes first, because its errors name the line.
fn parse(text: &str) -> Result<Manifest, String> {
    read(text).or_else(|error| {
        let tree: Tree = read(text)?;
        serde_json::from_value(tree.into()).map_err(|_| error)
    })
}

impl Manifest {
    fn warnings(&self) -> Vec<String> {
        let Self { features, settings, functions, .. } = self;
        let lacks = [
            (features.app_home.home_tab_enabled, "home tab"),
            (features.workflow_steps.is_some() || functions.is_some(), "workflows"),
            (features.unfurl_domains.is_some(), "link previews from apps"),
            (!settings.event_subscriptions.user_events.is_empty(), "events on behalf of users"),
        ];
        let used = lacks.into_iter().filter(|(is_used, _)| *is_used);
        used.map(|(_, lack)| format!("Lockstep has no {lack}. This part of the manifest has no effect.")).collect()
    }
}

impl Draft {
    pub fn of_manifest(text: &str) -> Result<Self, Invalid> {
        let unreadable =
            |cause| Invalid::new("manifest", format!("this is no Slack app manifest in JSON or YAML: {cause}"));
        let manifest = parse(text.trim_start_matches('\u{feff}')).map_err(unreadable)?;
        let warnings = manifest.warnings();
        let has_reading_scope = Some(manifest.oauth_config.scopes.bot.iter().any(|scope| is_reading_scope(scope)));
        let Manifest { display_information: display, features, settings: connection, .. } = manifest;
        let mut settings = Settings {
            title: display.name,
            description: display.description.unwrap_or_default(),
            url: connection.interactivity.request_url,
            events_url: connection.event_subscriptions.request_url,
            options_url: connection.interactivity.message_menu_options_url,
            events: Some(connection.event_subscriptions.bot_events),
            commands: features.slash_commands.into_iter().map(Command::from).collect(),
            shortcuts: features.shortcuts.into_iter().map(Shortcut::from).collect(),
            assistant: features.assistant_view.is_some() || features.agent_view.is_some(),
        };
        let first = if connection.socket_mode_enabled { None } else { settings.urls().next().cloned() };
        if first.is_none() || settings.urls().all(|url| Some(url) == first.as_ref()) {
            settings.set_url(None);
        }
        settings.url = first;
        Ok(Self { bot_name: features.bot_user.map(|bot| bot.display_name), settings, has_reading_scope, warnings })
    }

    /// The chosen name, or else one that is made from the bot's name or the title.
    pub fn name(&self, chosen: Option<&str>) -> Result<UserName, Invalid> {
        let shown = lockstep_text::fold(self.bot_name.as_ref().unwrap_or(&self.settings.title));
        let words = shown.split(|one: char| !one.is_ascii_alphanumeric() && one != '_').filter(|word| !word.is_empty());
        let made = Vec::from_iter(words).join("-");
        let name = chosen.map(|name| name.trim().trim_start_matches('@')).filter(|name| !name.is_empty());
        let unfit =
            |invalid: Invalid| Invalid::new("name", format!("give the app a name for its bot: {}", invalid.reason));
        UserName::handle(name.unwrap_or(&made)).map_err(unfit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_username_of_a_bot_keeps_its_accented_letters() {
        let draft = Draft { bot_name: Some("Müller Büro".to_owned()), ..Draft::default() };
        assert_eq!(draft.name(None).expect("a name").as_str(), "muller-buro");
    }

    #[test]
    fn a_reserved_key_of_a_manifest_starts_no_second_parser() {
        let fields = r#""display_information": {"$serde_json::private::RawValue": "{\"name\": \"a\"}"}"#;
        assert!(parse(fields).is_err());
        assert!(parse(&format!("{{{fields}}}")).is_err());
        assert!(parse(r#"{"display_information": {"name": "a"}, "settings": null, "version": 1}"#).is_ok());
    }
}
