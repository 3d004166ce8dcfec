//! The events that one socket has sent, and that its app has not acknowledged. Decides on repeats, pauses and giving up.
//!
//! Silence has two causes, which look the same: Bolt acknowledges no event without a listener, and a slow app has not
//! reached the event yet. So silence neither stops later events nor ends earlier ones.
//!
//! An event is *skipped* once the app has acknowledged a later envelope. Until then it is *queued*.

use crate::methods::envelopes::{TIMEOUT, TRIES_MAX, envelope};
use lockstep_api::parse::names::fresh_key;
use lockstep_api::signals::Repeat;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// An app that acknowledges promptly has at most this many queued events or bytes. Its commands wait behind them.
const QUEUED_EVENTS: u64 = 1_000;
const QUEUED_BYTES: usize = 2 << 20;
/// After this silence, the app gets further events.
const PROMPT: Duration = super::app::ACK_TIMEOUT;
/// How long an app may work on one event.
const WORK: Duration = Duration::from_secs(120);
/// The pause before each repeat. The last two are Slack's. A queued event goes on with the last one.
const PAUSES: [Duration; 5] = [TIMEOUT, TIMEOUT, TIMEOUT, Duration::from_secs(60), Duration::from_secs(300)];
/// A skipped event ends after its repeats, and the time to work on the last one.
const SKIPPED_MAX: Duration = Duration::from_secs(500);
/// After this silence, a queued event is given up. Otherwise each start of a Bolt app would bring a day of them again.
const SILENCE_MAX: Duration = Duration::from_secs(3_600);
/// A skipped event ends after its quick repeats once this many later ones are finished, because their ids must be stored.
const LATER_MAX: u64 = 1_000;
const EVENTS_MAX: usize = 50_000;
/// The memory of one event at the socket.
const EVENT_BYTES: usize = 200;
/// The limit for one round of repeats, which must not delay new events.
const REPEATS_BYTES: usize = 64 << 10;

struct Event {
    id: u64,
    /// When the event was sent, or was skipped.
    since: Instant,
    /// `Unacknowledged::acknowledgements` at that time.
    acknowledgements: u64,
    /// The size of all earlier events.
    bytes_before: usize,
    bytes: usize,
    /// When it was last sent.
    sent_at: Instant,
    /// They begin again when the event is skipped. The app may have been broken until then.
    repeats: usize,
}

impl Event {
    fn is_due(&self, now: Instant) -> bool {
        now >= self.sent_at + PAUSES[self.repeats.min(PAUSES.len() - 1)]
    }
}

pub(super) struct Unacknowledged {
    /// The id of an envelope is this and the number of its event.
    prefix: String,
    events: BTreeMap<u64, Event>,
    sent: u64,
    sent_bytes: usize,
    /// Events with a lower number are skipped.
    reached: u64,
    acknowledgements: u64,
    acknowledged_at: Option<Instant>,
    /// When a queued event was last repeated.
    probed_at: Option<Instant>,
}

impl Unacknowledged {
    pub(super) fn new() -> Self {
        let prefix = fresh_key() + "-";
        let (events, sent, sent_bytes, reached, acknowledgements, acknowledged_at, probed_at) = Default::default();
        Self { prefix, events, sent, sent_bytes, reached, acknowledgements, acknowledged_at, probed_at }
    }

    /// The approximate memory use.
    pub(super) fn bytes(&self) -> usize {
        self.events.len() * EVENT_BYTES
    }

    fn envelope_id(&self, number: u64) -> String {
        format!("{}{number}", self.prefix)
    }

    /// Returns the text of the event's envelope.
    pub(super) fn add(&mut self, id: u64, payload: &str, now: Instant) -> String {
        let (number, bytes) = (self.sent, payload.len() + EVENT_BYTES);
        let (acknowledgements, bytes_before) = (self.acknowledgements, self.sent_bytes);
        let event = Event { id, since: now, acknowledgements, bytes_before, bytes, sent_at: now, repeats: 0 };
        self.events.insert(number, event);
        (self.sent, self.sent_bytes) = (number + 1, bytes_before + bytes);
        envelope(&self.envelope_id(number), payload, 0)
    }

    /// The envelope for an event that `due` has named, unless the event is finished meanwhile.
    ///
    /// The id of a queued event's repeat tells how many events are before it. Its acknowledgement skips them.
    pub(super) fn repeat(&self, number: u64, payload: &str) -> Option<String> {
        let retries = (self.events.get(&number)?.repeats as u32).clamp(1, TRIES_MAX - 1);
        let place = if number >= self.reached { format!("-{}", self.sent) } else { String::new() };
        Some(envelope(&(self.envelope_id(number) + &place), payload, retries))
    }

    pub(super) fn remove(&mut self, number: u64) -> Option<u64> {
        Some(self.events.remove(&number)?.id)
    }

    /// Returns the id of the envelope's event, unless that is finished already.
    pub(super) fn acknowledge(&mut self, envelope_id: &str, now: Instant) -> Option<u64> {
        let numbers = envelope_id.strip_prefix(&self.prefix)?;
        let (number, place) = numbers.split_once('-').unwrap_or((numbers, numbers));
        let place = place.parse::<u64>().ok()?.min(self.sent);
        let id = self.remove(number.parse().ok()?)?;
        (self.acknowledgements, self.acknowledged_at) = (self.acknowledgements + 1, Some(now));
        for (_, skipped) in self.events.range_mut(self.reached.min(place)..place) {
            (skipped.since, skipped.acknowledgements, skipped.repeats) = (now, self.acknowledgements, 0);
        }
        self.reached = self.reached.max(place);
        Some(id)
    }

    fn first_queued(&self) -> Option<(&u64, &Event)> {
        self.events.range(self.reached..).next()
    }

    /// How long the app has had this queued event without acknowledging anything.
    fn silence(&self, event: &Event, now: Instant) -> Duration {
        now.saturating_duration_since(self.acknowledged_at.map_or(event.since, |at| at.max(event.since)))
    }

    /// Whether further events must wait.
    pub(super) fn is_full(&self, now: Instant) -> bool {
        let has_enough = |(number, first): (&u64, &Event)| {
            let is_long = self.sent - number >= QUEUED_EVENTS || self.sent_bytes - first.bytes_before >= QUEUED_BYTES;
            is_long && self.silence(first, now) < PROMPT
        };
        self.events.len() >= EVENTS_MAX || self.first_queued().is_some_and(has_enough)
    }

    /// Whether another socket should get the events.
    pub(super) fn is_stalled(&self, now: Instant) -> bool {
        self.first_queued().is_some_and(|(_, first)| self.silence(first, now) >= WORK)
    }

    fn is_over(&self, number: u64, event: &Event, now: Instant) -> bool {
        let is_crowded = self.events.len() >= EVENTS_MAX;
        if number >= self.reached {
            return self.silence(event, now) >= if is_crowded { WORK } else { SILENCE_MAX };
        }
        let is_far_behind = self.acknowledgements - event.acknowledgements >= LATER_MAX;
        is_crowded || now >= event.since + if is_far_behind { TRIES_MAX * TIMEOUT } else { SKIPPED_MAX }
    }

    /// Removes the oldest event if the app will not acknowledge it, and returns its id.
    pub(super) fn give_up(&mut self, now: Instant) -> Option<u64> {
        let (&number, _) =
            self.events.first_key_value().filter(|(number, event)| self.is_over(**number, event, now))?;
        self.remove(number)
    }

    /// Of the queued events, only one at a time is repeated. A slow app would otherwise get its whole backlog four times.
    fn queued_repeat(&mut self, now: Instant) -> Option<u64> {
        let is_working = self.acknowledged_at.is_some_and(|at| now < at + WORK);
        if is_working || self.probed_at.is_some_and(|at| now < at + TIMEOUT) {
            return None;
        }
        let due = self.events.range(self.reached..).filter(|(_, one)| one.is_due(now));
        let (&number, _) = due.min_by_key(|(_, one)| one.repeats)?;
        self.probed_at = Some(now);
        Some(number)
    }

    /// The events to send again now. If too many are due, the newest are chosen.
    pub(super) fn due(&mut self, now: Instant) -> Vec<Repeat> {
        let skipped = self.events.range(..self.reached).rev();
        let (mut numbers, mut bytes) = (Vec::new(), 0);
        for (number, event) in skipped.filter(|(_, one)| one.repeats < PAUSES.len() && one.is_due(now)) {
            numbers.push(*number);
            bytes += event.bytes;
            if bytes >= REPEATS_BYTES {
                break;
            }
        }
        numbers.reverse();
        numbers.extend(self.queued_repeat(now));
        let due = numbers.into_iter().filter_map(|number| {
            let event = self.events.get_mut(&number)?;
            (event.sent_at, event.repeats) = (now, event.repeats + 1);
            Some(Repeat { id: event.id, number })
        });
        due.collect()
    }
}

#[cfg(test)]
mod tests;
