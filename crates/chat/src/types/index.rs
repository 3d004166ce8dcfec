//! The interface of a search index. The index only proposes messages, and the store confirms each one.

use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use lockstep_text::Pattern;
use serde::{Deserialize, Serialize};

/// The place of a message among the hits of a search. The highest rank comes first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Rank {
    pub posted_at: Timestamp,
    pub id: Timestamp,
}

impl Rank {
    /// An import may name a future time. It counts as the time of the import, so that an id bounds its rank.
    pub fn of(id: Timestamp, posted_at: Timestamp) -> Self {
        Self { posted_at: posted_at.min(id), id }
    }

    /// Above all earlier messages, and below all others.
    pub fn first_at(posted_at: Timestamp) -> Self {
        Self { posted_at, id: Timestamp(0) }
    }
}

/// The part of a store that an index has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// The highest id.
    pub through: Timestamp,
    /// The number of the next record in `search/revisions.rs`.
    pub revisions: u64,
}

/// The conditions of a search that an index can use. It may ignore any of them but `before`.
#[derive(Debug, Default)]
pub struct Wish<'w> {
    /// A hit fits at least one pattern of each list.
    pub wanted: Vec<Vec<Pattern>>,
    /// A hit mentions this user, or is in one of the direct conversations of `private`.
    pub addressee: Option<&'w UserName>,
    pub author: Option<&'w UserName>,
    pub channel: Option<&'w ChannelName>,
    pub has_file: bool,
    pub has_link: bool,
    /// The private conversations that the reader may see. `None` for all.
    pub private: Option<Vec<ChannelName>>,
    /// The only conversations that the reader may see, if the reach is limited.
    pub only: Option<Vec<ChannelName>>,
    /// The users whose display names the index does not know yet.
    pub renamed: Vec<UserName>,
    /// Exclusive.
    pub before: Rank,
    /// Inclusive.
    pub from: Rank,
}

#[derive(Debug, Default)]
pub struct Proposals {
    /// The highest first.
    pub ranks: Vec<Rank>,
    /// Lower ranks may be missing. It lies below `Wish::before`.
    pub complete_from: Rank,
}

/// One state of an index.
pub trait SearchIndex: Send + Sync {
    fn coverage(&self) -> Coverage;

    /// Up to `count` messages that may match, with bounded work. `None` if the index is damaged.
    fn propose(&self, wish: &Wish<'_>, count: usize) -> Option<Proposals>;
}
