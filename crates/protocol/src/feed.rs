//! The event feed for clients that follow the log (section 13, S6).
//!
//! - A data node reads the events after a position from its store ([`read`](read())).
//! - A gateway polls one data node at a time, and keeps the events for all its clients in one [`Buffer`].
//! - [`Memberships`] shows the events of private conversations only to their members.
//! - A [`Follower`] is a client's position in the buffer. Events that have left the buffer are read from a data node.
//!
//! This module uses no clock and no socket, so the simulator checks the same code that gateways run.
//!
//! `lockstep_chat::events` defines the events, and `store/events.rs` stores them.

mod buffer;
mod consumer;
mod follower;
mod private;
mod read;
#[cfg(test)]
mod tests;

pub use buffer::{Buffer, BufferLimits, Heard};
pub use consumer::Consumer;
pub use follower::{Follower, Step};
pub use private::Memberships;
pub use read::{read, read_for};

use crate::ids::{Index, ViewNumber};
use lockstep_chat::UserName;
pub use lockstep_chat::events::{ACCOUNTS, Change, Event, Subject};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// A point in the history of a cluster. Its text form is `VIEW-INDEX` or `VIEW-INDEX-N`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Position {
    /// The view of the entry. A different history has a different view at this index.
    pub view: ViewNumber,
    pub index: Index,
    /// The event in that entry, from 0. None for the end of the entry.
    pub event: Option<u32>,
}

impl Position {
    /// The end of an entry. A client continues from here after a query that was answered at this entry.
    pub fn after_entry(view: ViewNumber, index: Index) -> Self {
        Self { view, index, event: None }
    }

    /// The sort key of positions within one history.
    pub fn sort_key(&self) -> (Index, u32) {
        (self.index, self.event.unwrap_or(u32::MAX))
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.view, self.index)?;
        self.event.map_or(Ok(()), |event| write!(f, "-{event}"))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a position is VIEW-INDEX or VIEW-INDEX-N, such as 3-1207 or 3-1207-0")]
pub struct ParsePositionError;

impl FromStr for Position {
    type Err = ParsePositionError;

    fn from_str(text: &str) -> Result<Self, ParsePositionError> {
        // The standard parser would also accept a sign.
        if !text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-') {
            return Err(ParsePositionError);
        }
        let mut parts = text.splitn(3, '-');
        let mut number = || parts.next().and_then(|part| part.parse().ok()).ok_or(ParsePositionError);
        let view = ViewNumber(number()?);
        let index = Index(number()?);
        let event = parts.next().map(str::parse).transpose().map_err(|_| ParsePositionError)?;
        Ok(Self { view, index, event })
    }
}

/// An event with its position and its subject: the message, channel or user that it concerns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedEvent {
    /// The same on all data nodes.
    pub id: Position,
    pub event: Event,
    pub subject: Subject,
    /// See `lockstep_chat::events::concerned`. It is no part of the released encoding, so it travels behind it.
    #[serde(skip)]
    pub concerned: Vec<UserName>,
}

impl FeedEvent {
    /// Approximate memory use.
    pub fn bytes(&self) -> usize {
        const OVERHEAD_BYTES: usize = 256;
        OVERHEAD_BYTES + self.subject.bytes() + size_of_val(self.concerned.as_slice())
    }
}

/// A part of the history, without gaps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Page {
    /// The events, in order.
    pub events: Vec<FeedEvent>,
    /// The views that began in this part, each with its first entry.
    pub views: Vec<(Index, ViewNumber)>,
    /// The end of this page. The next page starts after it.
    pub through: Position,
}

impl Page {
    /// Whether the page advances past `position`, which must be the requested one. If not, the data node has nothing
    /// newer, and the reader must wait.
    pub fn goes_beyond(&self, position: Position) -> bool {
        self.through != position
    }
}

/// A data node's answer to a request for events. Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Feed {
    /// The page may be empty.
    Page(Page),
    /// The position belongs to another history, has expired, or is too far behind.
    Reset,
    /// This node has not reached the position yet, is installing a snapshot, or cannot read its store.
    Behind,
    /// The cluster version is too low: there are no events.
    NoEvents,
}

impl Feed {
    /// The form on the wire: the feed, and then the people whom each event concerns.
    pub fn sendable(&self) -> impl Serialize {
        let events = if let Self::Page(page) = self { page.events.as_slice() } else { &[] };
        (self, Vec::from_iter(events.iter().map(|event| &event.concerned)))
    }

    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (mut feed, lists): (Self, Vec<Vec<UserName>>) = postcard::from_bytes(bytes).ok()?;
        if let Self::Page(page) = &mut feed {
            page.events.iter_mut().zip(lists).for_each(|(event, list)| event.concerned = list);
        }
        Some(feed)
    }
}
