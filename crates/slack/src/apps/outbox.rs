//! The frames that wait for one socket. They go out in bursts, and each burst waits until the app has read the last one.
//!
//! The built-in client of Python's `slack_sdk` recurses for each frame and each KiB until the data has a gap.
//! After about 1 MB it fails, and drops all that it has read.

use std::collections::VecDeque;

/// A burst takes no further frame once it has this many frames or bytes.
const BURST_FRAMES: usize = 100;
const BURST_BYTES: usize = 128 << 10;
/// Further events wait in the store, where they follow changes of rights and texts.
const WAITING_BYTES: usize = 512 << 10;

/// The kind of a waiting text.
pub(super) enum Kind {
    /// With the id of its envelope.
    Interaction(String),
    /// With the id of the event. The text is only the payload.
    Event(u64),
}

#[derive(Default)]
pub(super) struct Outbox {
    interactions: VecDeque<(Kind, String)>,
    events: VecDeque<(Kind, String)>,
    bytes: usize,
    burst_frames: usize,
    burst_bytes: usize,
    pings: u64,
    /// The first ping after a full burst.
    awaited: Option<u64>,
}

impl Outbox {
    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }

    pub(super) fn is_full(&self) -> bool {
        self.bytes >= WAITING_BYTES
    }

    pub(super) fn push(&mut self, kind: Kind, text: String) {
        self.bytes += text.len();
        let queue = if matches!(kind, Kind::Interaction(_)) { &mut self.interactions } else { &mut self.events };
        queue.push_back((kind, text));
    }

    /// Drops the oldest interactions while nobody waits for them.
    pub(super) fn expire(&mut self, is_awaited: impl Fn(&str) -> bool) {
        while let Some((_, text)) = self
            .interactions
            .pop_front_if(|(kind, _)| matches!(kind, Kind::Interaction(id) if !is_awaited(id.as_str())))
        {
            self.bytes -= text.len();
        }
    }

    fn is_burst_full(&self) -> bool {
        self.burst_frames >= BURST_FRAMES || self.burst_bytes >= BURST_BYTES
    }

    /// The next frame that may go out now. Interactions go first, because a person waits for them.
    pub(super) fn pop(&mut self, last_pong: u64) -> Option<(Kind, String)> {
        if self.awaited.is_some_and(|ping| last_pong >= ping) {
            self.awaited = None;
            self.burst_frames = 0;
            self.burst_bytes = 0;
        }
        if self.is_burst_full() {
            return None;
        }
        let (kind, text) = self.interactions.pop_front().or_else(|| self.events.pop_front())?;
        self.bytes -= text.len();
        self.burst_bytes += text.len();
        self.burst_frames += 1;
        Some((kind, text))
    }

    pub(super) fn needs_ping(&self) -> bool {
        self.is_burst_full() && self.awaited.is_none()
    }

    /// The number for a ping that the caller sends now.
    pub(super) fn next_ping(&mut self) -> u64 {
        self.pings += 1;
        if self.needs_ping() {
            self.awaited = Some(self.pings);
        }
        self.pings
    }
}
