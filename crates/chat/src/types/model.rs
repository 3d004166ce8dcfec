//! The data that clients see: messages, channels, and the bounds of a page.
//!
//! These types are sent between processes. Never add, remove or reorder a field. For new data, add a variant at the end
//! of an enum.

use crate::types::names::{ChannelName, Text, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The limit of distinct users for a message's stars, and for its reactions. A removed star still counts.
pub const STARS_MAX: usize = 1_000;
/// The maximum number of items on a page.
pub const PAGE_MAX: u32 = 1_000;

/// A page ends once its texts, or the user names of its stars, reach this size. One message always fits.
pub const PAGE_BYTES_MAX: usize = 1 << 20;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// Also the time of posting, unless the message's metadata (its *notes*, `notes.rs`) has a `Note::PostedAt`.
    pub id: Timestamp,
    pub channel: ChannelName,
    pub user: UserName,
    pub text: Text,
    /// Sorted by name.
    pub starred_by: Vec<UserName>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Channel {
    pub name: ChannelName,
    pub created_at: Timestamp,
    pub created_by: UserName,
}

/// A request for one page of messages: its bounds and its order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Page {
    /// 1 to [`PAGE_MAX`].
    pub limit: u32,
    /// Only messages older than this one.
    pub before: Option<Timestamp>,
    /// Only messages newer than this one.
    pub after: Option<Timestamp>,
    /// Oldest first, instead of newest first.
    pub ascending: bool,
}

impl Page {
    /// The bounds of a scan over all messages, the newest first. A scan ignores the limit.
    pub(crate) const ALL: Self = Self { limit: 0, before: None, after: None, ascending: false };

    /// The rest of the page after message `id`, in the page's order.
    #[must_use]
    pub fn beyond(self, id: Timestamp) -> Self {
        if self.ascending { Self { after: Some(id), ..self } } else { Self { before: Some(id), ..self } }
    }
}

/// Both bounds are exclusive.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Period {
    pub before: Option<Timestamp>,
    pub after: Option<Timestamp>,
}

impl Period {
    /// The part that lies in both periods.
    #[must_use]
    pub fn within(self, other: Self) -> Self {
        Self { before: self.before.into_iter().chain(other.before).min(), after: self.after.max(other.after) }
    }

    pub fn has(self, posted_at: Timestamp) -> bool {
        self.before.is_none_or(|before| posted_at < before) && self.after.is_none_or(|after| posted_at > after)
    }
}

/// The channel and the id of a message. The keys of its records consist of them.
pub type MessageKey<'m> = (&'m ChannelName, Timestamp);
