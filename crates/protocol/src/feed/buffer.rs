//! The latest events, which a gateway keeps for all its clients.
//!
//! - Each event gets a sequence number that is never reused. So a client notices any gap, whether it fell
//!   behind or the buffer restarted.
//! - The buffer appends only events that follow its end.

use super::read::view_at;
use super::{Feed, FeedEvent, Page, Position};
use crate::ids::{Index, Millis, ViewNumber};
use std::collections::VecDeque;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BufferLimits {
    pub bytes_max: usize,
    pub age_max_ms: u64,
}

impl Default for BufferLimits {
    fn default() -> Self {
        Self { bytes_max: 64 << 20, age_max_ms: 10 * 60 * 1_000 }
    }
}

/// The effect of a data node's answer on the buffer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Heard {
    /// The buffer has advanced, or has started at a new position.
    More,
    /// The buffer has not advanced. Ask the same node again.
    Nothing,
    /// The node is behind, or its cluster version has no events yet: another node may know more.
    AskAnotherNode,
}

#[derive(Clone, Debug)]
struct Kept<T> {
    id: Position,
    item: T,
    bytes: usize,
    since: Millis,
}

/// `T` is an event in the form that is sent to clients.
#[derive(Clone, Debug)]
pub struct Buffer<T> {
    limits: BufferLimits,
    kept: VecDeque<Kept<T>>,
    /// The sequence number of the first event that is kept.
    first: u64,
    /// All events after the first position, up to and including the second, are kept. `None` before the first page.
    span: Option<(Position, Position)>,
    /// The view at the beginning of the span, and the views that began in it.
    views: VecDeque<(Index, ViewNumber)>,
    bytes: usize,
    /// A node answered `Reset` for the end of the span, so the buffer must restart.
    is_lost: bool,
}

/// A position relative to the buffered span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Found {
    /// The next event has this sequence number.
    At(u64),
    /// Before the beginning of the span, so the next events may be missing here.
    Older,
    /// After the end of the buffer, or the buffer has had no page yet.
    Later,
    /// In another history.
    OtherHistory,
}

impl<T> Buffer<T> {
    pub fn new(limits: BufferLimits) -> Self {
        let (kept, views) = (VecDeque::new(), VecDeque::new());
        Self { limits, kept, first: 0, span: None, views, bytes: 0, is_lost: false }
    }

    /// The end of the buffer. `None` before the first page.
    pub fn through(&self) -> Option<Position> {
        self.span.map(|(_, through)| through)
    }

    /// The position for the next request to a data node. `None` asks for the position of its last applied entry.
    pub fn next_request(&self) -> Option<Position> {
        if self.is_lost { None } else { self.through() }
    }

    /// Handles the answer of a data node. `form` converts an event to its buffered form, and returns its size in bytes.
    pub fn on_feed(&mut self, now: Millis, feed: Feed, mut form: impl FnMut(FeedEvent) -> (T, usize)) -> Heard {
        match feed {
            Feed::Page(page) if self.next_request().is_none() => {
                self.begin(page.through);
                Heard::More
            }
            Feed::Page(Page { events, views, through }) => {
                let end = self.through().map(|end| end.sort_key());
                if end >= Some(through.sort_key()) {
                    return if end == Some(through.sort_key()) { Heard::Nothing } else { Heard::AskAnotherNode };
                }
                for event in events.into_iter().filter(|event| Some(event.id.sort_key()) > end) {
                    let id = event.id;
                    let (item, bytes) = form(event);
                    self.bytes += bytes;
                    self.kept.push_back(Kept { id, item, bytes, since: now });
                }
                self.views.extend(views);
                self.span = self.span.map(|(begin, _)| (begin, through));
                self.trim(now);
                Heard::More
            }
            Feed::Reset => {
                self.is_lost = true;
                Heard::Nothing
            }
            Feed::Behind | Feed::NoEvents => Heard::AskAnotherNode,
        }
    }

    /// Restarts at a position. This invalidates all sequence numbers, so clients notice the gap.
    fn begin(&mut self, at: Position) {
        assert!(self.is_lost || self.kept.is_empty(), "a restart drops events only after a reset");
        self.first += self.kept.len() as u64 + 1;
        self.kept.clear();
        self.views = VecDeque::from([(at.index, at.view)]);
        (self.span, self.bytes, self.is_lost) = (Some((at, at)), 0, false);
    }

    /// Gives an event a new form of this size, unless it is evicted. The gateway uses this to remove the old text of an
    /// edited or deleted message.
    pub fn revise(&mut self, sequence: u64, item: T, bytes: usize) {
        let Some(kept) = self.offset_of(sequence).and_then(|offset| self.kept.get_mut(offset)) else { return };
        assert!(kept.bytes <= self.bytes, "the size of the buffer includes each event");

        self.bytes = self.bytes - kept.bytes + bytes;
        kept.item = item;
        kept.bytes = bytes;
    }

    fn offset_of(&self, sequence: u64) -> Option<usize> {
        usize::try_from(sequence.checked_sub(self.first)?).ok()
    }

    /// Evicts events beyond the limits of size and age.
    pub fn trim(&mut self, now: Millis) {
        let Some((mut begin, through)) = self.span else { return };
        let limits = self.limits;
        let mut bytes = self.bytes;
        while let Some(old) =
            self.kept.pop_front_if(|kept| bytes > limits.bytes_max || now.since(kept.since) > limits.age_max_ms)
        {
            bytes -= old.bytes;
            begin = old.id;
            self.first += 1;
        }
        while self.views.get(1).is_some_and(|(entry, _)| *entry <= begin.index) {
            self.views.pop_front();
        }
        assert!(!self.kept.is_empty() || bytes == 0, "an empty buffer has no bytes");
        assert!(bytes <= limits.bytes_max, "a trimmed buffer is within its size limit");
        assert!(!self.views.is_empty(), "the buffer keeps the view at its beginning");
        (self.span, self.bytes) = (Some((begin, through)), bytes);
    }

    pub(super) fn find(&self, after: Position) -> Found {
        let Some((begin, through)) = self.span else { return Found::Later };
        if after.sort_key() > through.sort_key() {
            return if through.view > after.view { Found::OtherHistory } else { Found::Later };
        }
        if after.sort_key() < begin.sort_key() {
            return Found::Older;
        }
        if view_at(&self.views, after.index) != Some(after.view) {
            return Found::OtherHistory;
        }
        let before = self.kept.partition_point(|kept| kept.id.sort_key() <= after.sort_key());
        Found::At(self.first + before as u64)
    }

    /// The sequence number of the next event that comes.
    pub fn end(&self) -> u64 {
        self.first + self.kept.len() as u64
    }

    pub fn has_evicted(&self, sequence: u64) -> bool {
        sequence < self.first
    }

    pub fn get(&self, sequence: u64) -> Option<(Position, &T)> {
        let kept = self.kept.get(self.offset_of(sequence)?)?;
        Some((kept.id, &kept.item))
    }
}
