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
    /// The buffer has advanced.
    More,
    /// The buffer has not advanced. Ask the same node again.
    Nothing,
    /// The node is behind, or follows another history: another node may know more.
    Elsewhere,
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
    /// The place of the first event that is kept.
    first: u64,
    /// All events between these two positions are kept. None before the first answer of a node.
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
    /// The next event has this place.
    At(u64),
    /// Before the first event that is kept.
    Older,
    /// After the end of the buffer.
    Later,
    /// In another history.
    Elsewhere,
}

impl<T> Buffer<T> {
    pub fn new(limits: BufferLimits) -> Self {
        let (kept, views) = (VecDeque::new(), VecDeque::new());
        Self { limits, kept, first: 0, span: None, views, bytes: 0, is_lost: false }
    }

    /// The end of the buffer. `None` before the first answer of a node.
    pub fn through(&self) -> Option<Position> {
        self.span.map(|(_, through)| through)
    }

    /// The position for the next request to a data node. `None` asks for the end of the log.
    pub fn wants(&self) -> Option<Position> {
        self.through().filter(|_| !self.is_lost)
    }

    /// Handles the answer of a data node. `form` converts an event to its buffered form, and returns its size in bytes.
    pub fn hear(&mut self, now: Millis, feed: Feed, mut form: impl FnMut(FeedEvent) -> (T, usize)) -> Heard {
        match feed {
            Feed::Page(page) if self.wants().is_none() => {
                self.begin(page.through);
                Heard::More
            }
            Feed::Page(Page { told, views, through }) => {
                let end = self.through().map(|end| end.place());
                if end >= Some(through.place()) {
                    return if end == Some(through.place()) { Heard::Nothing } else { Heard::Elsewhere };
                }
                for told in told.into_iter().filter(|told| Some(told.id.place()) > end) {
                    let id = told.id;
                    let (item, bytes) = form(told);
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
            Feed::Behind | Feed::NoEvents => Heard::Elsewhere,
        }
    }

    /// Restarts at a position. This invalidates all places, so clients notice the gap.
    fn begin(&mut self, at: Position) {
        assert!(self.is_lost || self.kept.is_empty(), "a restart drops events only after a reset");
        self.first += self.kept.len() as u64 + 1;
        self.kept.clear();
        self.views = VecDeque::from([(at.index, at.view)]);
        (self.span, self.bytes, self.is_lost) = (Some((at, at)), 0, false);
    }

    /// Replaces each buffered event for which `revise` returns a new form and its size in bytes.
    pub fn revise(&mut self, mut revise: impl FnMut(&T) -> Option<(T, usize)>) {
        for kept in &mut self.kept {
            if let Some((item, bytes)) = revise(&kept.item) {
                assert!(kept.bytes <= self.bytes, "the size of the buffer includes each event");
                self.bytes = self.bytes - kept.bytes + bytes;
                (kept.item, kept.bytes) = (item, bytes);
            }
        }
    }

    /// Evicts events beyond the limits of size and age.
    pub fn trim(&mut self, now: Millis) {
        let Some((mut begin, through)) = self.span else { return };
        let (limits, mut bytes) = (self.limits, self.bytes);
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
        if after.place() > through.place() {
            return if through.view > after.view { Found::Elsewhere } else { Found::Later };
        }
        if after.place() < begin.place() {
            return Found::Older;
        }
        if view_at(&self.views, after.index) != Some(after.view) {
            return Found::Elsewhere;
        }
        let before = self.kept.partition_point(|kept| kept.id.place() <= after.place());
        Found::At(self.first + before as u64)
    }

    /// The place of the next event that comes.
    pub(super) fn end(&self) -> u64 {
        self.first + self.kept.len() as u64
    }

    pub(super) fn has_evicted(&self, place: u64) -> bool {
        place < self.first
    }

    pub(super) fn get(&self, place: u64) -> Option<(Position, &T)> {
        let kept = self.kept.get(usize::try_from(place.checked_sub(self.first)?).ok()?)?;
        Some((kept.id, &kept.item))
    }
}
