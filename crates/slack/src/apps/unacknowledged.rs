//! The envelopes that one socket has sent, and that its client has not acknowledged. Decides when an attempt has
//! failed.
//!
//! Silence has two causes, which look the same: Bolt acknowledges no event without a listener, and a slow client has
//! not reached the event yet. A first attempt therefore fails quickly, after 5 s, only if the client has acknowledged a
//! later one. If the app answers only pings, a first attempt fails after two minutes, and then the oldest attempt every
//! 5 s. If it disconnects or ignores pings for 30 s, the oldest attempt fails, and another socket gets the rest.
//!
//! An app that acknowledges at least every 3 s gets about 1,000 events or 2 MiB in advance, and the rest after a longer
//! silence. Events stay with an older socket until it has acknowledged nothing for two minutes.
//!
//! Each retry has a new `envelope_id` and `retry_attempt`, and acknowledging any envelope finishes the event. A bot
//! without an app has the same schedule for the last 1,000 unacknowledged events of each socket, until the socket
//! closes.
//!
//! Not here: when the event comes again (`delivery/retries.rs`).

use super::app::ACK_TIMEOUT;
use super::delivery::queue::EVENTS_MAX;
use super::delivery::retries::{LATE_PAUSE_MAX, RETRY_NUMBER_MAX};
use crate::methods::envelopes::envelope;
use lockstep_gateway::headers::fresh_key;
use std::collections::{BTreeMap, HashMap};
use std::time::{Duration, Instant};

/// No try fails sooner.
const TIMEOUT: Duration = Duration::from_secs(5);
/// How long a client may work on one event. After this silence, every try fails.
const WORK: Duration = Duration::from_secs(120);
/// A client that acknowledges promptly has at most this many events or bytes before it. Its commands wait behind them.
const QUEUED_EVENTS: u64 = 1_000;
const QUEUED_BYTES: usize = 2 << 20;
/// The memory of one event at the socket.
const EVENT_BYTES: usize = 200;

struct Envelope {
    event: u64,
    sent_at: Instant,
    /// The size of all earlier envelopes.
    bytes_before: usize,
    /// The event's earlier envelopes at this socket.
    retries: u32,
}

/// Envelopes have numbers in the order of their sending. Only the last one of each event is kept.
pub(crate) struct Unacknowledged {
    /// The id of an envelope is this, its event's id, and its number.
    prefix: String,
    under_way: BTreeMap<u64, Envelope>,
    /// The client may still acknowledge these.
    failed: BTreeMap<u64, Envelope>,
    /// By the id of the event.
    numbers: HashMap<u64, u64>,
    sent: u64,
    sent_bytes: usize,
    /// The client has acknowledged the envelope before this number, so it has skipped the earlier ones.
    reached: u64,
    acknowledged_at: Option<Instant>,
    /// Since when the client has had an envelope, and has acknowledged none.
    silent_since: Option<Instant>,
    /// When an envelope last failed as a probe.
    probed_at: Option<Instant>,
}

impl Unacknowledged {
    pub(crate) fn new() -> Self {
        Self {
            prefix: fresh_key() + "-",
            under_way: BTreeMap::new(),
            failed: BTreeMap::new(),
            numbers: HashMap::new(),
            sent: 0,
            sent_bytes: 0,
            reached: 0,
            acknowledged_at: None,
            silent_since: None,
            probed_at: None,
        }
    }

    /// The approximate memory use.
    pub(crate) fn bytes(&self) -> usize {
        self.numbers.len() * EVENT_BYTES
    }

    /// Begins a try, and returns the text of its envelope.
    pub(crate) fn send(&mut self, event: u64, payload: &str, now: Instant) -> String {
        let retries = self.remove(event).map_or(0, |earlier| RETRY_NUMBER_MAX.min(earlier.retries + 1));
        let number = self.sent;
        self.under_way.insert(number, Envelope { event, sent_at: now, bytes_before: self.sent_bytes, retries });
        self.numbers.insert(event, number);
        self.sent += 1;
        self.sent_bytes += payload.len() + EVENT_BYTES;
        self.silent_since.get_or_insert(now);
        envelope(&format!("{}{event}-{number}", self.prefix), payload, retries)
    }

    fn remove(&mut self, event: u64) -> Option<Envelope> {
        let number = self.numbers.remove(&event)?;
        self.under_way.remove(&number).or_else(|| self.failed.remove(&number))
    }

    pub(crate) fn forget(&mut self, event: u64) {
        self.remove(event);
    }

    /// Any envelope of an event finishes it. Returns the event's id, unless that is finished already.
    pub(crate) fn acknowledge(&mut self, envelope_id: &str, now: Instant) -> Option<u64> {
        let (event, number) = envelope_id.strip_prefix(&self.prefix)?.split_once('-')?;
        let event = event.parse().ok()?;
        let number = number.parse::<u64>().ok().filter(|number| *number < self.sent)?;
        let finished = self.remove(event);
        self.reached = self.reached.max(number + 1);
        self.acknowledged_at = Some(now);
        self.silent_since = self.first_queued().map(|_| now);
        finished.map(|_| event)
    }

    /// The first envelope that the client has not reached.
    fn first_queued(&self) -> Option<(&u64, &Envelope)> {
        self.under_way.range(self.reached..).next()
    }

    /// How long the client has had this envelope without acknowledging anything.
    fn silence(&self, envelope: &Envelope, now: Instant) -> Duration {
        now.saturating_duration_since(self.acknowledged_at.map_or(envelope.sent_at, |at| at.max(envelope.sent_at)))
    }

    /// Whether further events must wait. A silent client gets them, because it may have no listener for the earlier ones.
    pub(super) fn is_full(&self, now: Instant) -> bool {
        let has_enough = |(number, first): (&u64, &Envelope)| {
            let is_long = self.sent - number >= QUEUED_EVENTS || self.sent_bytes - first.bytes_before >= QUEUED_BYTES;
            is_long && self.silence(first, now) < ACK_TIMEOUT
        };
        self.under_way.len() > EVENTS_MAX || self.first_queued().is_some_and(has_enough)
    }

    /// Whether another socket should get the events.
    pub(super) fn is_stalled(&self, now: Instant) -> bool {
        self.silent_since.is_some_and(|since| now >= since + WORK)
    }

    /// A client without a recent acknowledgement gets one probe at a time. A slow one must not get its whole queue again.
    fn probe(&mut self, now: Instant) -> bool {
        let is_working = self.acknowledged_at.is_some_and(|at| now < at + WORK);
        let is_due = !is_working && self.probed_at.is_none_or(|at| now >= at + TIMEOUT);
        if is_due {
            self.probed_at = Some(now);
        }
        is_due
    }

    fn fail_next(&mut self, now: Instant) -> Option<u64> {
        let (&number, first) = self.under_way.first_key_value().filter(|(_, first)| now >= first.sent_at + TIMEOUT)?;
        // The client has had its time for the event in the first try.
        let silence_max = if first.retries > 0 { TIMEOUT } else { WORK };
        let has_failed = number < self.reached || self.silence(first, now) >= silence_max || self.probe(now);
        let envelope = self.under_way.remove(&has_failed.then_some(number)?)?;
        Some(self.failed.entry(number).or_insert(envelope).event)
    }

    /// Ends the tries that have failed, and returns the ids of their events.
    pub(crate) fn failed(&mut self, now: Instant) -> Vec<u64> {
        // An event that has ended elsewhere never comes again.
        while let Some(oldest) = self.failed.values().next()
            && (self.failed.len() > EVENTS_MAX || now >= oldest.sent_at + 2 * LATE_PAUSE_MAX)
        {
            self.remove(oldest.event);
        }
        std::iter::from_fn(|| self.fail_next(now)).collect()
    }
}

#[cfg(test)]
mod tests;
