//! `chat.*`: messages are posted, edited and deleted.

use super::links::permalink;
use super::refused::SlackError;
use super::request::{SlackRequest, addressee, key_of};
use super::table::Answer;
use super::view;
use lockstep_chat::{
    Action, ChannelName, DeleteMessage, Destination, EditMessage, ExtrasEdit, KnownEdit, Message, Note, NotedMessage,
    Outcome, Post, PostPart, RichPost, Text, TypedWrite, WrittenMessage, edited_at, slack, thread_of,
};
use lockstep_gateway::actions::messages::may_edit;
use lockstep_parse::markdown::{Sender, converted};
use lockstep_parse::slack::content::{self, Content, current};
use lockstep_parse::slack::markdown::convert_block;
use lockstep_parse::slack::parameters::Parameters;
use lockstep_protocol::ids::Timestamp;
use serde_json::{Map, Value, json};

/// How often an edit is tried while the message is edited by others.
const EDITS_MAX: u32 = 5;

/// The extras of a message as Slack's clients know them.
pub(super) fn extras_of(NotedMessage { message, notes }: &NotedMessage) -> Map<String, Value> {
    let extras = notes.iter().find_map(|note| if let Note::Extras(extras) = note { Some(extras) } else { None });
    extras.map(|extras| current(extras, message.text.as_str())).unwrap_or_default()
}

/// A `Post` or a `RichPost`.
#[derive(Clone)]
pub struct AnyPost(Action);

impl AnyPost {
    pub(super) fn with(self, part: PostPart) -> Self {
        let mut rich = match self.0 {
            Action::Post(post) => RichPost { post: post.into(), with: Vec::new() },
            Action::RichPost(rich) => rich,
            other => return Self(other),
        };
        rich.with.push(part);
        Self(rich.into())
    }

    /// The text, and the rest of the post as the destination of a scheduled message.
    pub(super) fn into_scheduled(self) -> Option<(Text, Destination)> {
        let (post, parts) = match self.0 {
            Action::Post(post) => (post, Vec::new()),
            Action::RichPost(rich) => (*rich.post, rich.with),
            _ => return None,
        };
        Some((post.text, Destination::Conversation(post.channel, parts)))
    }

    /// Lets the post create its public channel, or restore a removed one.
    pub(crate) fn creating_channel(mut self) -> Self {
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
    channel: ChannelName,
    thread: Option<&str>,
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
    async fn shown(&self, channel: &ChannelName, written: &WrittenMessage) -> Value {
        // The caller may have used a further name of the channel.
        let channel = written.message.as_ref().map_or(channel, |noted| &noted.message.channel);
        let mut json = json!({ "channel": slack::channel_id(channel), "ts": written.id.to_string() });
        if let Some(noted) = &written.message {
            // A failed read must not hide that the write took effect.
            let plain = |_| json!(self.renderer().message((&noted.message).into(), &noted.notes));
            json["message"] = view::message(self.api, &self.me, noted).await.unwrap_or_else(plain);
        }
        json
    }

    /// A bot's parameters with Slack's markup in the place of Markdown. None if they stay as they are.
    pub(crate) async fn without_markdown(&self) -> Result<Option<Parameters>, SlackError> {
        let text = self.parameters.text("markdown_text");
        let blocks = content::list(&self.parameters, "blocks", "").ok().flatten();
        let blocks = blocks.filter(|all| all.iter().any(|block| block["type"] == "markdown"));
        if (text.is_none() && blocks.is_none()) || !self.is_bot().await? {
            return Ok(None);
        }
        let mut fields = self.parameters.0.clone();
        fields.extend(
            text.and_then(|text| converted(text, Sender::Bot)).map(|text| ("markdown_text".to_owned(), text.into())),
        );
        if let Some(mut blocks) = blocks {
            blocks.iter_mut().for_each(convert_block);
            fields.insert("blocks".to_owned(), blocks.into());
        }
        Ok(Some(Parameters(fields)))
    }

    /// Like `Content::changed`, with the rules for bots.
    pub(super) async fn content(&self, old: &str, extras: Map<String, Value>) -> Result<Content, SlackError> {
        let content =
            Content::changed(self.without_markdown().await?.as_ref().unwrap_or(&self.parameters), old, extras)?;
        match content.require_whole(&self.parameters) {
            Err(refused) if self.is_bot().await? => Err(refused.into()),
            _ => Ok(content),
        }
    }

    /// Like `destination`. For a user, it opens the direct conversation.
    pub async fn conversation_for(&self, to: &str) -> Result<ChannelName, SlackError> {
        let Some(user) = addressee(to) else { return self.destination(to).await };
        let unknown = if to.contains('@') { "channel_not_found" } else { "user_not_found" };
        Ok(self.open_with(vec![user]).await.map_err(|refused| refused.replace_code("user_not_found", unknown))?.name)
    }

    pub async fn post(&self) -> Answer {
        self.post_with(None, async || self.content("", Map::new()).await).await
    }

    /// The web app writes `/me` in the same way.
    pub async fn post_action(&self) -> Answer {
        let text = format!("_{}_", self.parameters.needed("text")?.trim());
        self.post_with(None, async || Ok(Content { text: Text::new(&text)?, extras: None })).await
    }

    pub(super) async fn post_with(
        &self,
        more: Option<PostPart>,
        content: impl AsyncFnOnce() -> Result<Content, SlackError>,
    ) -> Answer {
        let channel = self.conversation_for(self.parameters.needed("channel")?).await?;
        let client_id = self.parameters.text("client_msg_id");
        let key = client_id.map(|id| key_of(&channel, id)).or(self.key.clone());
        let thread = self.parameters.text("thread_ts");
        let is_shown = self.parameters.is_true("reply_broadcast");
        let post = posted(channel.clone(), thread, is_shown, content().await?)?;
        let written = self.write_with_key(key.as_deref(), more.into_iter().fold(post, AnyPost::with)).await;
        let written = written.map_err(|refused| refused.replace_code("message_not_found", "thread_not_found"))?;
        if let Some(noted) = &written.message {
            self.api.signals.has_replied(noted);
        }
        Ok(self.shown(&channel, &written).await)
    }

    pub async fn update(&self) -> Answer {
        self.edit_with(async |old: &NotedMessage| {
            self.replace(old, self.content(old.message.text.as_str(), extras_of(old)).await?).await
        })
        .await
    }

    /// Omitted fields may keep their values, so an edit reads its message first. It begins again after another edit.
    pub(super) async fn edit_with(&self, edit: impl AsyncFn(&NotedMessage) -> Answer) -> Answer {
        may_edit(self.api, self.caller.proof).await?;
        for _ in 1..EDITS_MAX {
            match edit(&self.message("ts").await?).await {
                Err(refused) if refused.code == "edited_meanwhile" => {}
                updated => return updated,
            }
        }
        edit(&self.message("ts").await?).await
    }

    pub(super) async fn replace(&self, old: &NotedMessage, content: Content) -> Answer {
        let known_edit = KnownEdit::of(edited_at(&old.notes));
        let extras = ExtrasEdit::from(Some(content.extras)).into();
        self.write_edit(old, EditMessage { id: old.message.id, text: content.text.into(), known_edit, extras }).await
    }

    /// The edit differs in a retry, so it cannot use the key of the request.
    pub(super) async fn write_edit(
        &self,
        old: &NotedMessage,
        edit: impl TypedWrite<Answer = WrittenMessage> + Clone,
    ) -> Answer {
        let written = self.write_with_key(None, edit).await;
        let written = written.map_err(|refused| refused.replace_code("not_author", "cant_update_message"))?;
        let mut json = self.shown(&old.message.channel, &written).await;
        json["text"] = json["message"]["text"].clone();
        Ok(json)
    }

    pub async fn permalink(&self) -> Answer {
        let NotedMessage { message, notes } = self.message("message_ts").await?;
        let link = permalink(&self.api.url, &message.channel, message.id, thread_of(&notes).map(|(first, _)| first));
        Ok(json!({ "channel": slack::channel_id(&message.channel), "permalink": link }))
    }

    pub async fn delete(&self) -> Answer {
        may_edit(self.api, self.caller.proof).await?;
        let Message { id, channel, .. } = self.message("ts").await?.message;
        let deleted = self.write(DeleteMessage { id }).await;
        deleted.map_err(|refused| refused.replace_code("not_author", "cant_delete_message"))?;
        Ok(json!({ "channel": slack::channel_id(&channel), "ts": id.to_string() }))
    }
}
