//! `assistant.threads.*` and `agents.sessions.*`: an agent's status line, and the questions that it suggests.

use super::refused::SlackError;
use super::request::{SlackRequest, channel};
use super::table::Answer;
use lockstep_chat::{CheckWriter, ReadMessage, thread_of};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::signals::{Prompt, StatusLocation};
use lockstep_parse::names;
use lockstep_parse::slack::content::list;
use lockstep_protocol::ids::Timestamp;
use serde_json::{Value, json};
use std::time::Instant;

/// As in Slack.
const PROMPTS_MAX: usize = 4;
const PROMPT_BYTES_MAX: usize = 2_000;

/// Makes a person's direct message the beginning of a thread. Frameworks for assistants ignore one without `thread_ts`.
pub fn begin_thread(event: &mut Value) {
    let is_post = event["type"] == "message" && (event["subtype"].is_null() || event["subtype"] == "file_share");
    if is_post && event["channel_type"] == "im" && event["thread_ts"].is_null() && event["bot_id"].is_null() {
        event["thread_ts"] = event["ts"].clone();
    }
}

fn prompt(sent: &Value) -> Option<Prompt> {
    let message = sent["message"].as_str().filter(|text| !text.trim().is_empty() && text.len() <= PROMPT_BYTES_MAX)?;
    Some(Prompt { title: names::status(sent["title"].as_str()?)?, message: message.to_owned() })
}

impl SlackRequest<'_> {
    /// The thread of the request, if the caller may write there.
    async fn status_place(&self) -> Result<StatusLocation, SlackError> {
        self.caller.require_proof()?;
        let named = channel(self.parameters.needed("channel_id")?)?;
        let channel = self.read_own(CheckWriter { channel: named }).await?;
        let user = self.me.clone();
        let counted = self.api.signal_quotas.count((user.clone(), user.clone()), Instant::now());
        counted.map_err(|_| ApiError::TooOften { seconds: 1 })?;
        let Some(thread) = self.parameters.text("thread_ts") else {
            return Ok(StatusLocation { channel, thread: None, user });
        };
        let unknown = || SlackError::because("invalid_thread_ts", "thread_ts must name a message of this conversation");
        let id = Timestamp::parse(thread).map_err(|_| unknown())?;
        let found = match self.read(ReadMessage { id }).await {
            Ok(found) if found.message.channel == channel => found,
            Err(refused) if refused.code != "message_not_found" => return Err(refused),
            Ok(_) | Err(_) => return Err(unknown()),
        };
        Ok(StatusLocation { channel, thread: Some(thread_of(&found.notes).map_or(id, |(first, _)| first)), user })
    }

    async fn show_status(&self, status: &str) -> Answer {
        self.api.signals.change_status(self.status_place().await?, |known| known.text = names::status(status));
        Ok(json!({}))
    }

    pub async fn set_status(&self) -> Answer {
        self.show_status(self.parameters.text("status").unwrap_or_default()).await
    }

    pub async fn set_session_status(&self) -> Answer {
        self.show_status(if self.parameters.needed("status")? == "processing" { "is working…" } else { "" }).await
    }

    pub async fn suggest_prompts(&self) -> Answer {
        let sent = list(&self.parameters, "prompts", "invalid_arguments")?.unwrap_or_default();
        let prompts: Option<Vec<_>> = sent.iter().take(PROMPTS_MAX).map(prompt).collect();
        let rule = "prompts: each has a title, and a message of at most 2,000 bytes";
        let prompts = prompts.ok_or_else(|| SlackError::because("invalid_arguments", rule))?;
        self.api.signals.change_status(self.status_place().await?, |known| known.prompts = prompts);
        Ok(json!({}))
    }

    /// Lockstep names a thread by its first message. An error would end the answer of most frameworks.
    pub async fn set_thread_title(&self) -> Answer {
        self.parameters.needed("title")?;
        self.status_place().await.map(|_| json!({ "warning": "title_not_shown" }))
    }
}
