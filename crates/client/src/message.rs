//! The answers of the client API. Unknown fields are ignored.

use serde::{Deserialize, Serialize};

/// A posted message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// Such as `1700000000.000123`. Ids sort as text in the order of posting.
    pub id: String,
    /// Where it was posted.
    pub channel: String,
    /// The author.
    pub user: String,
    /// The text, kept to the byte.
    pub text: String,
    /// When it was posted (RFC 3339).
    pub posted_at: String,
    /// The users who starred it, by name. Events of private conversations omit them.
    #[serde(default)]
    pub starred_by: Vec<String>,
    /// When its author changed the text last (RFC 3339).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub edited_at: Option<String>,
    /// When it was deleted (RFC 3339). The text is empty then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deleted_at: Option<String>,
    /// Its reactions, the oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reactions: Vec<Reaction>,
    /// For a reply, the id of the first message of its thread.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub thread: Option<String>,
    /// Whether the channel shows the reply, too, and not only the thread.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub broadcast: bool,
    /// How many replies it has.
    #[serde(default)]
    pub reply_count: u32,
    /// When the last reply was posted (RFC 3339).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_reply_at: Option<String>,
}

/// A reaction to a message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reaction {
    /// Its name, such as `tada`.
    pub name: String,
    /// How many users gave it.
    pub count: u32,
    /// The first users who gave it.
    pub users: Vec<String>,
}

/// A channel.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Channel {
    /// Its name.
    pub name: String,
    /// When it was created (RFC 3339).
    pub created_at: String,
    /// The creator.
    pub created_by: String,
    /// The title, for people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// The topic.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub topic: Option<String>,
    /// An archived channel accepts no posts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub archived: bool,
}

/// A change of a channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ChannelChange {
    /// Sets or removes the title.
    Title(Option<String>),
    /// Sets or removes the topic.
    Topic(Option<String>),
    /// Archives or restores the channel.
    Archived(bool),
    /// `true` makes a public channel private. That cannot be undone.
    Private(bool),
}

/// An answer about one message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OneMessage {
    /// The message.
    pub message: Message,
    /// Whether this post created its channel, as a mistyped name does.
    #[serde(default)]
    pub channel_created: bool,
}

/// An answer about one channel.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OneChannel {
    /// The channel.
    pub channel: Channel,
}

/// A page of messages.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Messages {
    /// In the order asked for.
    pub messages: Vec<Message>,
    /// The cursor of the next page.
    pub next: Option<String>,
    /// Whether there is a next page.
    pub has_more: bool,
}

/// A page of channels, by name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Channels {
    /// The channels.
    pub channels: Vec<Channel>,
    /// The cursor of the next page.
    pub next: Option<String>,
    /// Whether there is a next page.
    pub has_more: bool,
}

/// The state of the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    /// The current view, once a gateway knows one.
    pub view: Option<View>,
    /// The data nodes, in the view or not.
    pub nodes: Vec<Node>,
}

/// The agreed configuration of the cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    /// Views are numbered in the order in which they were decided.
    pub number: u64,
    /// The data node that orders writes.
    pub primary: u32,
    /// Its data nodes, by id.
    pub replicas: Vec<u32>,
    /// Its witnesses, by name.
    pub witnesses: Vec<String>,
}

/// A data node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// Its id.
    pub id: u32,
    /// `primary`, `replica`, `syncing`, `drained` or `offline`.
    pub state: String,
    /// The index of its last applied log entry, if the node answers.
    pub applied: Option<u64>,
}

/// Why views changed, the newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Changes {
    /// One for each view.
    pub changes: Vec<Change>,
}

/// Why one view replaced another.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Change {
    /// The new view's number.
    pub view: u64,
    /// When the need for the change was noticed (RFC 3339).
    pub at: String,
    /// A summary in one sentence.
    pub text: String,
}
