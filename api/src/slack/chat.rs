//! `chat.*`: messages are posted, edited and deleted.

use super::content::{Content, current};
use super::json::{reference, unwrap_found};
use super::methods::Answer;
use super::refused::SlackError;
use super::request::{SlackRequest, key_of, unexpected_answer};
use crate::json::messages::notes_about;
use crate::v1::calls::may_edit;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{
    Action, ChannelName, DeleteMessage, EditMessage, Found, Note, Outcome, Post, PostPart, RichPost, slack,
};
use serde_json::{Value, json};

/// How often an edit is tried while the message is edited by others.
const EDITS_MAX: u32 = 5;

/// The action for a post of a Slack client. `is_shown` says whether the channel shows a reply, too.
pub fn posted(
    (channel, thread): (ChannelName, Option<&str>),
    is_shown: bool,
    content: Content,
) -> Result<Action, SlackError> {
    let post = Post { channel, text: content.text, create_channel: false };
    let to = thread.map(Timestamp::parse).transpose();
    let to = to.map_err(|reason| SlackError::because("invalid_thread_ts", reason))?;
    let reply = to.map(|to| PostPart::Reply { to, is_shown });
    let with: Vec<_> = reply.into_iter().chain(content.extras.map(PostPart::Extras)).collect();
    Ok(if with.is_empty() { post.into() } else { RichPost { post: post.into(), with }.into() })
}

impl SlackRequest<'_> {
    /// The message of an outcome, as the caller sees it.
    fn shown(&self, outcome: Outcome) -> Answer {
        let (outcome, notes) = outcome.split();
        let message = outcome.message().ok_or_else(unexpected_answer)?;
        Ok(json!({
            "channel": slack::channel_id(&message.channel),
            "ts": message.id.to_string(),
            "message": self.renderer().message(reference(message), &notes),
        }))
    }

    pub async fn post(&self) -> Answer {
        let to = self.parameters.needed("channel")?;
        let channel = match slack::user_of(to) {
            Some(user) => self.open_with(vec![user]).await?.name,
            None => self.destination(to).await?,
        };
        let client_id = self.parameters.text("client_msg_id");
        let key = client_id.map(|id| key_of(&channel, id)).or(self.key.clone());
        let (thread, is_shown) = (self.parameters.text("thread_ts"), self.parameters.is_true("reply_broadcast"));
        let post = posted((channel.clone(), thread), is_shown, Content::of(&self.parameters)?)?;
        let outcome = self.write_with_key(key.as_deref(), post).await;
        if let Ok(Outcome::Done(id)) = outcome {
            // A retry, after the message has expired or the caller has lost access.
            return Ok(json!({ "channel": slack::channel_id(&channel), "ts": id.to_string() }));
        }
        self.shown(outcome.map_err(|refused| refused.replace_code("message_not_found", "thread_not_found"))?)
    }

    /// Edits a message. Omitted fields may keep their values, so the message is read first.
    pub async fn update(&self) -> Answer {
        may_edit(&self.api.service, self.caller.proof, self.api.rules).await?;
        for _ in 1..EDITS_MAX {
            match self.try_to_update().await {
                Err(refused) if refused.code == "edited_meanwhile" => {}
                updated => return updated,
            }
        }
        self.try_to_update().await
    }

    async fn try_to_update(&self) -> Answer {
        let (id, reading) = self.message("ts").await?;
        let (found, notes, _) = unwrap_found(&reading.found);
        let Found::Message(message) = found else { return Err(unexpected_answer()) };
        let (mut extras, mut edited_at) = (None, None);
        for note in notes_about(id, notes) {
            match note {
                Note::Extras(known) => extras = Some(known),
                Note::EditedAt(at) => edited_at = Some(*at),
                _ => {}
            }
        }
        let extras = extras.map(|extras| current(extras, message.text.as_str()));
        let content = Content::changed(&self.parameters, message.text.as_str(), extras.unwrap_or_default())?;
        let (text, extras) = (content.text.into(), Some(content.extras.into()));
        let edit = EditMessage { id, text, known_edit: Some(edited_at), extras };
        // `known_edit` differs in a retry, so the edit cannot use the key of the request.
        let outcome = self
            .write_with_key(None, edit.into())
            .await
            .map_err(|refused| refused.replace_code("not_author", "cant_update_message"))?;
        let mut json = self.shown(outcome)?;
        json["text"] = json["message"]["text"].clone();
        Ok(json)
    }

    pub async fn delete(&self) -> Answer {
        may_edit(&self.api.service, self.caller.proof, self.api.rules).await?;
        let (id, _) = self.message("ts").await?;
        let deleted = self.write(DeleteMessage { id }).await;
        deleted.map_err(|refused| refused.replace_code("not_author", "cant_delete_message"))?;
        let json: Value = json!({ "channel": slack::channel_id(&self.channel()?), "ts": id.to_string() });
        Ok(json)
    }
}
