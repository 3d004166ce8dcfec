//! One client that follows events: a position, and the sequence number of its next event in the gateway's buffer.

use super::buffer::{Buffer, Found};
use super::{Feed, Position};
use crate::ids::Millis;
use std::ops::Range;

/// How long a client may be ahead of the buffer. A client gets its position from a query at the primary, but the buffer
/// follows a replica. After this time, the position counts as part of another history, and the client is reset.
const AHEAD_MAX_MS: u64 = 10_000;

/// The next action for a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step<'b, T> {
    /// Send this event.
    Event(Position, &'b T),
    /// Wait until the buffer advances.
    Wait,
    /// The buffer begins after this position. Ask a data node for the events after [`Follower::position`].
    Read,
    /// The client must read the state again, and continues from its new position.
    Reset,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Follower {
    position: Position,
    sequence: Option<u64>,
    ahead_since: Option<Millis>,
}

impl Follower {
    pub fn after(position: Position) -> Self {
        Self { position, sequence: None, ahead_since: None }
    }

    /// The client has all events up to this position.
    pub fn position(&self) -> Position {
        self.position
    }

    /// The sequence number of the client's next event. `None` until the client has found its place in the buffer.
    pub fn place(&self) -> Option<u64> {
        self.sequence
    }

    /// Skips events that the client does not want. `due` are the sequence numbers of the next ones that it may want.
    pub fn skip<T>(&mut self, buffer: &Buffer<T>, due: &Range<u64>) {
        if let Some(sequence) = &mut self.sequence {
            *sequence = if *sequence >= due.end { buffer.end() } else { due.start.max(*sequence) };
        }
    }

    pub fn step<'b, T>(&mut self, now: Millis, buffer: &'b Buffer<T>) -> Step<'b, T> {
        self.sequence.take_if(|sequence| buffer.has_evicted(*sequence));
        if let Some(sequence) = self.sequence {
            assert!(self.ahead_since.is_none(), "a client with a sequence number is not ahead of the buffer");
            let Some((id, item)) = buffer.get(sequence) else {
                self.position = buffer.through().unwrap_or(self.position);
                return Step::Wait;
            };
            (self.position, self.sequence) = (id, Some(sequence + 1));
            return Step::Event(id, item);
        }
        match buffer.find(self.position) {
            Found::At(sequence) => {
                assert!(
                    !buffer.has_evicted(sequence) && sequence <= buffer.end(),
                    "the buffer finds only its own sequence numbers"
                );
                (self.sequence, self.ahead_since) = (Some(sequence), None);
                self.step(now, buffer)
            }
            Found::Older => Step::Read,
            Found::OtherHistory => self.reset(buffer),
            Found::Later => {
                let since = *self.ahead_since.get_or_insert(now);
                let is_lost = now.since(since) > AHEAD_MAX_MS && buffer.through().is_some();
                if is_lost { self.reset(buffer) } else { Step::Wait }
            }
        }
    }

    /// Moves the client to the end of the buffer.
    pub fn reset<'b, T>(&mut self, buffer: &'b Buffer<T>) -> Step<'b, T> {
        *self = Self::after(buffer.through().unwrap_or(self.position));
        Step::Reset
    }

    /// Handles the answer after `Step::Read`. The caller sends the page's events. Returns true if the client must be
    /// reset instead.
    pub fn on_read(&mut self, feed: &Feed) -> bool {
        if let Feed::Page(page) = feed {
            *self = Self::after(page.through);
        }
        *feed == Feed::Reset
    }
}
