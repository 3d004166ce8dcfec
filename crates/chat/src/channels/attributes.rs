//! The attributes of a conversation. Everybody who may see the conversation sees them.

use crate::types::events::ChannelEdit;
use crate::types::names::{ChannelName, Purpose, UserName};
use crate::types::time::Timestamp;

crate::types::attributes::attributes! {
    /// One attribute of a conversation. `None` removes it.
    pub enum ChannelAttribute;
    /// All attributes of a conversation.
    pub struct ChannelAttributes;

    /// The lasting reason for the conversation, beside its changing topic.
    Purpose(purpose: Purpose),
    /// The name that a public channel shows after a rename (`renames.rs`).
    Name(name: ChannelName),
    /// When a private channel got its present title.
    NamedAt(named_at: Timestamp),
    TopicSet(topic_set: Setter),
    PurposeSet(purpose_set: Setter),
    /// Only admins and bots post.
    ReadOnly(read_only: ()),
    /// The last change of the bookmarks, while there are any. Only `bookmarks::put` sets it.
    BookmarkedAt(bookmarked_at: Timestamp),
}

/// The user who set a text, and the time.
pub type Setter = Box<(UserName, Timestamp)>;

impl ChannelAttribute {
    pub fn edit(&self) -> Option<ChannelEdit> {
        match self {
            Self::Purpose(_) => Some(ChannelEdit::Purpose),
            Self::Name(_) => Some(ChannelEdit::Name),
            Self::NamedAt(_) | Self::TopicSet(_) | Self::PurposeSet(_) | Self::ReadOnly(_) | Self::BookmarkedAt(_) => {
                None
            }
        }
    }
}

#[cfg(test)]
mod tests;
