//! Completes the JSON of messages with the accounts, channels and threads that they refer to.
//!
//! A bot gets Slack's exact forms. Other readers get simpler ones, such as texts as they were typed.

use super::json::{self, Renderer};
use super::links::permalink;
use super::refused::SlackError;
use lockstep_chat::{
    By, ChannelName, Note, NotedMessage, REFERENCES_MAX, ReadReferences, References, Referred, UserName, slack,
    thread_of,
};
use lockstep_gateway::state::ClientApi;
use lockstep_parse::slack::blocks;
use lockstep_protocol::page::MessageRef;
use lockstep_text::{MENTIONED_MAX, Span, SpanKind, parse, strict};
use serde_json::{Value, json};

#[derive(Debug)]
pub struct View<'a> {
    pub renderer: Renderer<'a>,
    pub known: Box<References>,
    /// Whether the reader gets Slack's exact forms.
    pub is_exact: bool,
}

/// A search for one character is much faster than one for any of several.
fn has_names(text: &str) -> bool {
    text.contains('@') || text.contains('#') || text.contains('＠')
}

/// All that a page of messages refers to.
pub fn referred<'m>(messages: impl IntoIterator<Item = (MessageRef<'m>, &'m [Note])>) -> Referred {
    let mut all = Referred::default();
    for (message, notes) in messages {
        all.users.extend(UserName::new(message.user));
        all.roots.extend(thread_of(notes).map(|(first, _)| first));
        all.repliers.extend(notes.iter().any(|note| matches!(note, Note::Replies { .. })).then_some(message.id));
        // The other half stays free for the authors.
        if all.users.len() + all.channels.len() < REFERENCES_MAX / 2 && has_names(message.text) {
            let parts = parse(message.text);
            all.users.extend(parts.mentions().into_iter().flat_map(UserName::new));
            let channels = parts.spans().filter(|span| span.kind == SpanKind::Channel).take(MENTIONED_MAX);
            all.channels.extend(channels.flat_map(|span| ChannelName::new(&span.target)));
        }
    }
    all
}

pub async fn is_bot(api: &ClientApi, user: &UserName) -> Result<bool, SlackError> {
    Ok(View::read(api, user, Referred::default()).await?.is_exact)
}

/// One message that `me` may read. Null if it is deleted.
pub async fn message(api: &ClientApi, me: &UserName, noted: &NotedMessage) -> Result<Value, SlackError> {
    let message = (&noted.message).into();
    let notes = &noted.notes[..];
    Ok(View::read(api, me, referred([(message, notes)])).await?.message(message, notes).unwrap_or_default())
}

impl<'a> View<'a> {
    /// Does not check the reader's token.
    pub async fn read(api: &'a ClientApi, me: &'a UserName, mut referred: Referred) -> Result<Self, SlackError> {
        referred.users.insert(me.clone());
        let known = api.service.read(By::trusted(me, ReadReferences(referred.into()))).await?;
        Ok(Self {
            renderer: Renderer { me, url: &api.url },
            is_exact: known.users.get(me).is_some_and(json::is_bot),
            known,
        })
    }

    /// None for a deleted message without replies.
    pub fn message(&self, message: MessageRef<'_>, notes: &[Note]) -> Option<Value> {
        let mut json = self.renderer.message(message, notes)?;
        self.mark_bot(&mut json, message.user);
        if let Some((author, _)) = thread_of(notes).and_then(|(first, _)| self.known.roots.get(&first)) {
            json["parent_user_id"] = json!(slack::user_id(author.as_str()));
        }
        if let Some(users) = self.known.repliers.get(&message.id) {
            json["reply_users"] = users.iter().map(|user| slack::user_id(user.as_str())).collect();
            json["reply_users_count"] = json!(users.len());
        }
        if !message.starred_by.is_empty() {
            json["pinned_to"] = json!([slack::channel_id(message.channel)]);
        }
        if self.is_exact && json["subtype"].is_null() {
            json["text"] = json!(self.text(json["text"].as_str().unwrap_or_default()));
            blocks::add_ids(blocks::lists(json.as_object_mut()?).into_iter().flatten());
            self.add_subtype(&mut json, notes);
        }
        Some(json)
    }

    /// Like `message`, with a `permalink`.
    pub fn linked_message(&self, message: MessageRef<'_>, notes: &[Note]) -> Option<Value> {
        let mut json = self.message(message, notes)?;
        let thread = thread_of(notes).map(|(first, _)| first);
        json["permalink"] = json!(permalink(self.renderer.url, message.channel, message.id, thread));
        Some(json)
    }

    /// Bots ignore each other by `bot_id`.
    pub fn mark_bot(&self, json: &mut Value, author: &str) {
        let profile = UserName::new(author).ok().and_then(|author| self.known.users.get(&author));
        if let Some(bot) = profile.filter(|profile| json::is_bot(profile)).map(json::bot) {
            json["bot_id"] = bot["id"].clone();
            json["app_id"] = bot["app_id"].clone();
            json["bot_profile"] = bot;
        }
    }

    fn id_of(&self, Span { kind, target, .. }: &Span) -> Option<String> {
        match kind {
            SpanKind::Channel => self.known.channels.get(&ChannelName::new(target).ok()?).map(slack::channel_id),
            _ => self.known.users.contains_key(&UserName::new(target).ok()?).then(|| slack::user_id(target)),
        }
    }

    pub fn text(&self, typed: &str) -> String {
        // An id can be 50 times as long as its mention, and Slack's SDK for Python fails at an event of about 1 MB.
        const ID_BYTES_MAX: usize = 32 << 10;
        let mut id_bytes = 0;
        strict(typed, |span| {
            (id_bytes < ID_BYTES_MAX).then(|| self.id_of(span)).flatten().inspect(|id| id_bytes += id.len())
        })
    }

    fn add_subtype(&self, json: &mut Value, notes: &[Note]) {
        if let Some((first, true)) = thread_of(notes) {
            json["subtype"] = json!("thread_broadcast");
            if let Some((author, text)) = self.known.roots.get(&first) {
                let ts = first.to_string();
                let user = slack::user_id(author.as_str());
                json["root"] =
                    json!({ "type": "message", "ts": ts, "thread_ts": ts, "user": user, "text": self.text(text) });
            }
        } else if json["files"].is_array() {
            json["subtype"] = json!("file_share");
        } else if json["username"].is_string() {
            json["subtype"] = json!("bot_message");
        }
    }
}
