//! Slash commands. They work in each conversation of the person, and give the app no right to read it.

use super::responses::{Destination, Grant, Original};
use super::{Person, charge, invalid_answer, needed};
use crate::apps::app::App;
use crate::methods::refused::SlackError;
use crate::methods::view::View;
use crate::methods::{TEAM, TEAM_DOMAIN};
use lockstep_chat::{ChannelName, Invalid, Label, ReadApps, ReadMessage, Referred, Text, UserName, slack};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_parse::names;
use lockstep_parse::slack::parameters::Parameters;
use lockstep_text::{MENTIONED_MAX, SpanKind, parse};
use serde_json::json;

/// An app may answer with a message in JSON, with a plain text, or with nothing.
fn message_of(answer: &str) -> Option<Parameters> {
    let plain = || serde_json::from_str::<String>(answer).unwrap_or_else(|_| answer.to_owned());
    Parameters::of_json(answer).or_else(|_| Parameters::of_json(&json!({ "text": plain() }).to_string())).ok()
}

impl Person<'_> {
    async fn app_with(&self, command: &str) -> Result<App, ApiError> {
        let unknown = || ApiError::Interaction(Code::UnknownCommand, format!("no app has the command {command}"));
        let name = Label::new(command).map_err(|_| unknown())?;
        App::find(self.api, ReadApps::WithCommand(name)).await?.pop().ok_or_else(unknown)
    }

    /// Unlike in messages, a mention also has the username.
    async fn markup(&self, text: &str) -> Result<String, SlackError> {
        let parts = parse(text);
        let mut referred = Referred::default();
        let channels = parts.spans().filter(|span| span.kind == SpanKind::Channel).take(MENTIONED_MAX);
        referred.channels.extend(channels.flat_map(|span| ChannelName::new(&span.target)));
        referred.users.extend(parts.mentions().into_iter().flat_map(UserName::new));
        let view = View::read(self.api, &self.user, referred).await?;
        Ok(view.known.users.keys().fold(view.text(text), |text, user| {
            let id = slack::user_id(user.as_str());
            text.replace(&format!("<@{id}>"), &format!("<@{id}|{user}>"))
        }))
    }

    pub(super) async fn command(&self) -> Result<(), ApiError> {
        let typed = Text::new(needed("text", &self.sent.text)?.trim())?;
        charge(self.api, &self.user, typed.as_str().len())?;
        let (name, text) = typed.as_str().split_once(char::is_whitespace).unwrap_or((typed.as_str(), ""));
        let name = name.to_lowercase();
        let mut text = text.trim_start().to_owned();
        let channel = self.context.check_writer(Some(names::channel(needed("channel", &self.sent.channel)?)?)).await?;
        let place = Destination { channel, thread: self.sent.thread.as_deref().map(names::id).transpose()? };
        if let Some(id) = place.thread
            && self.context.read(ReadMessage { id }).await?.message.channel != place.channel
        {
            return Err(Invalid::new("thread", "must be a message of this conversation").into());
        }
        let app = self.app_with(&name).await?;
        let command = app.settings.commands.iter().find(|one| one.command == name);
        if command.is_some_and(|command| command.should_escape) {
            text = self.markup(&text).await.map_err(|_| super::actions::unavailable())?;
        }
        let channel = place.describe(self.api).await?;
        let grant = Grant::new(&app, &self.user, place, Original::Answer);
        let mut payload = json!({
            "command": name,
            "text": text,
            "user_id": slack::user_id(self.user.as_str()),
            "user_name": self.user,
            "channel_id": channel["id"],
            "channel_name": channel["name"],
            "team_id": TEAM,
            "team_domain": TEAM_DOMAIN,
            "is_enterprise_install": "false",
            "response_url": grant.url(self.api)?,
            "trigger_id": self.trigger(&app, Vec::new())?,
        });
        if let Some(thread) = grant.place.thread {
            payload["thread_ts"] = json!(thread.to_string());
        }
        let answer = app.ask(self.api, command.and_then(|command| command.url.as_ref()), payload).await?;
        let Some(answer) = message_of(&answer) else { return Ok(()) };
        grant.answer_command(self.api, typed, answer).await.map_err(|error| invalid_answer(&app, &error))
    }
}
