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
    /// The channel was public, and is private now. Only answers have it: the store keeps a `Restriction`.
    MadePrivate(made_private: ()) since 14,
}

impl ChannelName {
    /// Whether only members see the conversation that has this key and these attributes.
    pub fn is_private(&self, attributes: &ChannelAttributes) -> bool {
        self.is_generated() || attributes.made_private.is_some()
    }
}

/// The user who set a text, and the time.
pub type Setter = Box<(UserName, Timestamp)>;

impl ChannelAttribute {
    pub fn edit(&self) -> Option<ChannelEdit> {
        match self {
            Self::Purpose(_) => Some(ChannelEdit::Purpose),
            Self::Name(_) => Some(ChannelEdit::Name),
            Self::NamedAt(_) | Self::TopicSet(_) | Self::PurposeSet(_) | Self::ReadOnly(_) => None,
            Self::BookmarkedAt(_) | Self::MadePrivate(_) => None,
        }
    }
}

#[cfg(test)]
mod tests;
