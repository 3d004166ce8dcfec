//! The calls of the client API, ready to be sent. The type of a call names the type of its answer.

mod alerts;

pub use alerts::{
    acknowledge_alert, acknowledge_all_alerts, alert, alerts, escalate_alert, export_alert, on_call, open_alert,
    open_alerts, resolve_alert, resolve_all_alerts, snooze_alert,
};

use crate::message::{Changes, ChannelChange, Channels, Cluster, Messages, OneChannel, OneMessage};
use bytes::Bytes;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Serialize;
use serde_json::{Value, json};
use std::marker::PhantomData;
use std::ops::Not;
use std::time::Duration;

/// Everything except the unreserved characters of RFC 3986.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');

/// One request of the client API, answered with a `T`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call<T> {
    pub(crate) method: &'static str,
    pub(crate) path: String,
    pub(crate) body: Option<Body>,
    pub(crate) key: Option<String>,
    answer: PhantomData<fn() -> T>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Body {
    Json(String),
    File(Bytes),
}

/// The parts of a message beside its text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct PostOptions {
    /// For a reply, the id of the message that it answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub thread: Option<String>,
    /// Whether the channel shows the reply, too, and not only the thread.
    #[serde(skip_serializing_if = "Not::not")]
    pub broadcast: bool,
    /// The ids of its files. See [`upload`].
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<String>,
}

/// Selects a part of a list of messages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Page {
    /// 1 to 1,000 messages. The default is 100.
    pub limit: Option<u32>,
    /// Only messages before the one with this id.
    pub before: Option<String>,
    /// Only messages after the one with this id.
    pub after: Option<String>,
    /// The oldest messages first, instead of the newest.
    pub oldest_first: bool,
    /// [`Messages::next`] of the page before.
    pub cursor: Option<String>,
}

impl<T> Call<T> {
    pub(crate) fn new(method: &'static str, path: String) -> Self {
        Self { method, path, body: None, key: None, answer: PhantomData }
    }

    /// Adds a query parameter, if it has a value.
    pub(crate) fn with(mut self, name: &str, value: Option<impl ToString>) -> Self {
        if let Some(value) = value {
            let mark = if self.path.contains('?') { '&' } else { '?' };
            self.path.push_str(&format!("{mark}{name}={}", escaped(&value.to_string())));
        }
        self
    }

    pub(crate) fn with_body(self, body: &impl Serialize) -> Self {
        Self { body: Some(Body::Json(json!(body).to_string())), ..self }
    }

    fn with_page(self, page: &Page) -> Self {
        let order = if page.oldest_first { "asc" } else { "desc" };
        self.with("limit", page.limit)
            .with("before", page.before.as_ref())
            .with("after", page.after.as_ref())
            .with("order", Some(order))
            .with("cursor", page.cursor.as_ref())
    }

    /// Sets the caller's own idempotency key, such as the key of an earlier try.
    ///
    /// An `aborted` write is then not retried, because only the caller can choose the next key.
    #[must_use]
    pub fn with_key(mut self, key: Option<String>) -> Self {
        self.key = key;
        self
    }

    /// The same call, answered with the gateway's complete JSON.
    pub fn as_json(self) -> Call<Value> {
        let Self { method, path, body, key, .. } = self;
        Call { method, path, body, key, answer: PhantomData }
    }

    /// The timeout for one try of an upload. It assumes at least 16 KiB/s.
    pub(crate) fn timeout(&self) -> Option<Duration> {
        let Some(Body::File(content)) = &self.body else { return None };
        Some(Duration::from_secs(60 + content.len() as u64 / 16_384))
    }

    pub(crate) fn is_write(&self) -> bool {
        self.method != "GET"
    }
}

/// Posts a text.
pub fn post(channel: &str, text: &str) -> Call<OneMessage> {
    post_with(channel, text, &PostOptions::default())
}

/// Posts a reply, or a message with files.
pub fn post_with(channel: &str, text: &str, options: &PostOptions) -> Call<OneMessage> {
    #[derive(Serialize)]
    struct Body<'a> {
        text: &'a str,
        #[serde(flatten)]
        options: &'a PostOptions,
    }
    Call::new("POST", format!("/v1/channels/{}/messages", escaped(channel))).with_body(&Body { text, options })
}

/// Uploads a file for a later message in this channel. The answer has its id at `file.id`. To resume after a failure,
/// repeat the call with the same key.
pub fn upload(channel: &str, name: &str, content: Vec<u8>) -> Call<Value> {
    let call = Call::new("POST", format!("/v1/channels/{}/files", escaped(channel))).with("name", Some(name));
    Call { body: Some(Body::File(content.into())), ..call }
}

/// The gateway's limits. The answer has the size limit of a file at `file_bytes_max`.
pub fn limits() -> Call<Value> {
    Call::new("GET", "/v1/limits".to_owned())
}

/// The replies to a message.
pub fn replies(id: &str, page: &Page) -> Call<Messages> {
    Call::new("GET", format!("/v1/messages/{}/replies", escaped(id))).with_page(page)
}

/// The messages of all channels that have these words; `from:ada` and `in:general` work, too. The newest come first.
pub fn search(words: &str, page: &Page) -> Call<Messages> {
    Call::new("GET", "/v1/search".to_owned()).with("q", Some(words)).with_page(page)
}

/// The messages of a channel.
pub fn history(channel: &str, page: &Page) -> Call<Messages> {
    Call::new("GET", format!("/v1/channels/{}/messages", escaped(channel))).with_page(page)
}

/// The starred messages of a channel. `by` selects the stars of one user.
pub fn stars(channel: &str, by: Option<&str>, page: &Page) -> Call<Messages> {
    Call::new("GET", format!("/v1/channels/{}/stars", escaped(channel))).with_page(page).with("user", by)
}

/// The messages of all channels that the caller stars.
pub fn own_stars(page: &Page) -> Call<Messages> {
    Call::new("GET", "/v1/stars".to_owned()).with_page(page)
}

/// A page of the caller's inbox. `list` is `new`, `saved` or `done`.
pub fn inbox(list: &str, limit: u32, cursor: Option<&str>) -> Call<Value> {
    let call = Call::new("GET", "/v1/inbox".to_owned()).with("list", Some(list));
    call.with("limit", Some(limit)).with("cursor", cursor)
}

/// Marks a message as done for the caller, or takes that back.
pub fn done(id: &str, is_done: bool) -> Call<Value> {
    Call::new(if is_done { "PUT" } else { "DELETE" }, format!("/v1/messages/{}/done", escaped(id)))
}

/// One message.
pub fn message(id: &str) -> Call<OneMessage> {
    Call::new("GET", format!("/v1/messages/{}", escaped(id)))
}

/// Changes the text of one of the caller's messages.
pub fn edit(id: &str, text: &str) -> Call<OneMessage> {
    Call::new("PATCH", format!("/v1/messages/{}", escaped(id))).with_body(&json!({ "text": text }))
}

/// Deletes a message. A placeholder without text remains.
pub fn delete(id: &str) -> Call<OneMessage> {
    Call::new("DELETE", format!("/v1/messages/{}", escaped(id)))
}

/// Adds or removes the caller's reaction, such as `tada`.
pub fn react(id: &str, name: &str, on: bool) -> Call<OneMessage> {
    Call::new(if on { "PUT" } else { "DELETE" }, format!("/v1/messages/{}/reactions", escaped(id)))
        .with("name", Some(name))
}

/// Moves a message with its replies to another channel. The answer has the new `id` of that message.
///
/// An admin must `confirm` a move that changes who can read the messages of other people.
pub fn move_thread(id: &str, channel: &str, confirm: bool) -> Call<Value> {
    let body = serde_json::json!({ "channel": channel, "confirm": confirm });
    Call::new("POST", format!("/v1/messages/{}/move", escaped(id))).with_body(&body)
}

/// Adds or removes the caller's star.
pub fn star(id: &str, on: bool) -> Call<OneMessage> {
    Call::new(if on { "PUT" } else { "DELETE" }, format!("/v1/messages/{}/star", escaped(id)))
}

/// Creates a channel. Also succeeds if it exists already.
pub fn create_channel(name: &str) -> Call<OneChannel> {
    Call::new("PUT", format!("/v1/channels/{}", escaped(name)))
}

/// One channel.
pub fn channel(name: &str) -> Call<OneChannel> {
    Call::new("GET", format!("/v1/channels/{}", escaped(name)))
}

/// Deletes a channel with its messages. This needs an admin, who can restore it for 30 days.
pub fn delete_channel(name: &str) -> Call<Value> {
    Call::new("POST", format!("/v1/channels/{}/delete", escaped(name)))
}

/// Brings a deleted channel back.
pub fn restore_channel(name: &str) -> Call<Value> {
    Call::new("POST", format!("/v1/channels/{}/restore", escaped(name)))
}

/// Lists the deleted channels that are not erased yet.
pub fn deleted_channels() -> Call<Value> {
    Call::new("GET", "/v1/deleted-channels".to_owned())
}

/// Changes the title or the topic of a channel, archives it, or brings it back. In a cluster with accounts, only admins
/// may do this.
pub fn change_channel(name: &str, change: &ChannelChange) -> Call<Value> {
    Call::new("PATCH", format!("/v1/channels/{}", escaped(name))).with_body(change)
}

/// Up to 1,000 channels by name, from a cursor on.
pub fn channels(cursor: Option<&str>) -> Call<Channels> {
    Call::new("GET", "/v1/channels".to_owned()).with("limit", Some(1_000)).with("cursor", cursor)
}

/// Whether the gateway can serve requests: any answer without an error means yes.
pub fn ready() -> Call<Value> {
    Call::new("GET", "/readyz".to_owned())
}

/// The state of the cluster.
pub fn cluster() -> Call<Cluster> {
    Call::new("GET", "/v1/cluster".to_owned())
}

/// The state of pushes and mails. Only admins may ask.
pub fn jobs() -> Call<Value> {
    Call::new("GET", "/v1/jobs".to_owned())
}

/// The machines, their problems and the settings of the team. Needs an admin, and release 0.4.0.
pub fn machines() -> Call<Value> {
    Call::new("GET", "/v1/machines".to_owned())
}

/// The things that will hurt on a bad day. Needs an admin, and release 0.6.0.
pub fn risks() -> Call<Value> {
    Call::new("GET", "/v1/risks".to_owned())
}

/// The files, summed up by channel and by person. Only admins may ask.
pub fn storage() -> Call<Value> {
    Call::new("GET", "/v1/storage".to_owned())
}

/// The last `limit` view changes (1 to 1,000), with their reasons.
pub fn changes(limit: u32) -> Call<Changes> {
    Call::new("GET", "/v1/cluster/changes".to_owned()).with("limit", Some(limit))
}

/// Begins a private channel, or a direct conversation if there is no title. The caller is a member.
pub fn begin_conversation(title: Option<&str>, members: &[&str]) -> Call<OneChannel> {
    Call::new("POST", "/v1/conversations".to_owned()).with_body(&json!({ "title": title, "members": members }))
}

/// Sets the name that people see instead of the caller's username. `None` removes it.
pub fn set_display_name(name: Option<&str>) -> Call<Value> {
    Call::new("PATCH", "/v1/me".to_owned()).with_body(&json!({ "display_name": name }))
}

/// Up to 1,000 accounts by username, from a cursor on.
pub fn users(cursor: Option<&str>) -> Call<Value> {
    Call::new("GET", "/v1/users".to_owned()).with("limit", Some(1_000)).with("cursor", cursor)
}

/// The private conversations of the caller.
pub fn conversations() -> Call<Value> {
    Call::new("GET", "/v1/me".to_owned())
}

/// Up to 1,000 members of a channel by name, from a cursor on.
pub fn members(channel: &str, cursor: Option<&str>) -> Call<Value> {
    let call = Call::new("GET", format!("/v1/channels/{}/members", escaped(channel)));
    call.with("limit", Some(1_000)).with("cursor", cursor)
}

/// Adds a member to a channel.
pub fn add_member(channel: &str, handle: &str) -> Call<Value> {
    Call::new("POST", format!("/v1/channels/{}/members", escaped(channel))).with_body(&json!({ "handle": handle }))
}

/// Removes a member from a channel.
pub fn remove_member(channel: &str, handle: &str) -> Call<Value> {
    Call::new("DELETE", format!("/v1/channels/{}/members", escaped(channel))).with("user", Some(handle))
}

/// Any endpoint that takes and gives JSON. `path` begins with `/`, and is sent as it is.
pub fn any(method: &'static str, path: &str, body: Option<&Value>) -> Call<Value> {
    let call = Call::new(method, path.to_owned());
    if let Some(body) = body { call.with_body(body) } else { call }
}

pub(crate) fn escaped(text: &str) -> String {
    utf8_percent_encode(text, ESCAPED).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn user_input_in_a_path_is_escaped() {
        assert_eq!(channel("general").path, "/v1/channels/general");
        assert_eq!(channel("a/b?c#\u{e9} d").path, "/v1/channels/a%2Fb%3Fc%23%C3%A9%20d");
        let archived = change_channel("plans", &ChannelChange::Archived(true));
        let body = Body::Json(r#"{"archived":true}"#.to_owned());
        assert_eq!((archived.method, archived.body), ("PATCH", Some(body)));
        let page = Page { limit: Some(5), after: Some("1.2&x".into()), oldest_first: true, ..Page::default() };
        assert_eq!(history("c", &page).path, "/v1/channels/c/messages?limit=5&after=1.2%26x&order=asc");
    }
}
