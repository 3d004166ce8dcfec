//! `chat.*`: messages are posted, edited and deleted.

use super::content::{Content, current};
use super::refused::SlackError;
use super::request::{SlackRequest, key_of};
use super::table::Answer;
use lockstep_api::v1::messages::may_edit;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{
    Action, ChannelName, DeleteMessage, EditMessage, ExtrasEdit, KnownEdit, Message, Note, NotedMessage, Outcome, Post,
    PostPart, RichPost, TypedWrite, WrittenMessage, slack,
};
use serde_json::{Value, json};

/// How often an edit is tried while the message is edited by others.
const EDITS_MAX: u32 = 5;

/// A `Post` or a `RichPost`.
#[derive(Clone)]
pub struct AnyPost(Action);

impl AnyPost {
    /// Lets the post create its public channel, or restore a removed one.
    pub(super) fn creating_channel(mut self) -> Self {
        if let Action::Post(post) = &mut self.0 {
            post.create_channel = true;
        } else if let Action::RichPost(rich) = &mut self.0 {
            rich.post.create_channel = true;
        }
        self
    }
}

impl From<AnyPost> for Action {
    fn from(AnyPost(action): AnyPost) -> Self {
        action
    }
}

impl TypedWrite for AnyPost {
    type Answer = WrittenMessage;

    fn decode(outcome: Outcome) -> Option<WrittenMessage> {
        Post::decode(outcome)
    }
}

/// The action for a post of a Slack client. `is_shown` says whether the channel shows a reply, too.
pub fn posted(
    (channel, thread): (ChannelName, Option<&str>),
    is_shown: bool,
    content: Content,
) -> Result<AnyPost, SlackError> {
    let post = Post { channel, text: content.text, create_channel: false };
    let to = thread.map(Timestamp::parse).transpose();
    let to = to.map_err(|reason| SlackError::because("invalid_thread_ts", reason))?;
    let reply = to.map(|to| PostPart::Reply { to, is_shown });
    let with: Vec<_> = reply.into_iter().chain(content.extras.map(PostPart::Extras)).collect();
    Ok(AnyPost(if with.is_empty() { post.into() } else { RichPost { post: post.into(), with }.into() }))
}

impl SlackRequest<'_> {
    /// A retry has no message after the message has expired, or after the caller has lost access.
    fn shown(&self, channel: &ChannelName, written: &WrittenMessage) -> Value {
        // The caller may have used a further name of the channel.
        let channel = written.message.as_ref().map_or(channel, |noted| &noted.message.channel);
        let mut json = json!({ "channel": slack::channel_id(channel), "ts": written.id.to_string() });
        if let Some(NotedMessage { message, notes }) = &written.message {
            json["message"] = json!(self.renderer().message(message.into(), notes));
        }
        json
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
        let written = self.write_with_key(key.as_deref(), post).await;
        Ok(self.shown(
            &channel,
            &written.map_err(|refused| refused.replace_code("message_not_found", "thread_not_found"))?,
        ))
    }

    /// Edits a message. Omitted fields may keep their values, so the message is read first.
    pub async fn update(&self) -> Answer {
        may_edit(self.api, self.caller.proof).await?;
        for _ in 1..EDITS_MAX {
            match self.try_to_update().await {
                Err(refused) if refused.code == "edited_meanwhile" => {}
                updated => return updated,
            }
        }
        self.try_to_update().await
    }

    async fn try_to_update(&self) -> Answer {
        let NotedMessage { message, notes } = self.message("ts").await?;
        let (mut extras, mut edited_at) = (None, None);
        for note in &notes {
            match note {
                Note::Extras(known) => extras = Some(known),
                Note::EditedAt(at) => edited_at = Some(*at),
                _ => {}
            }
        }
        let extras = extras.map(|extras| current(extras, message.text.as_str()));
        let content = Content::changed(&self.parameters, message.text.as_str(), extras.unwrap_or_default())?;
        let (text, extras) = (content.text.into(), content.extras.map_or(ExtrasEdit::Remove, ExtrasEdit::Set).into());
        let edit = EditMessage { id: message.id, text, known_edit: KnownEdit::of(edited_at), extras };
        // `known_edit` differs in a retry, so the edit cannot use the key of the request.
        let written = self
            .write_with_key(None, edit)
            .await
            .map_err(|refused| refused.replace_code("not_author", "cant_update_message"))?;
        let mut json = self.shown(&message.channel, &written);
        json["text"] = json["message"]["text"].clone();
        Ok(json)
    }

    pub async fn delete(&self) -> Answer {
        may_edit(self.api, self.caller.proof).await?;
        let Message { id, channel, .. } = self.message("ts").await?.message;
        let deleted = self.write(DeleteMessage { id }).await;
        deleted.map_err(|refused| refused.replace_code("not_author", "cant_delete_message"))?;
        let json: Value = json!({ "channel": slack::channel_id(&channel), "ts": id.to_string() });
        Ok(json)
    }
}
