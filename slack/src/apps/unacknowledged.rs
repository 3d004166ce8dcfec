//! The events that one socket has sent, and that its app has not acknowledged. Decides on repeats, pauses and giving up.
//!
//! Silence has two causes, which look the same: Bolt acknowledges no event without a listener, and a slow app has not
//! reached the event yet. So silence neither stops later events nor ends earlier ones.
//!
//! An event is *skipped* once the app has acknowledged a later one. Until then it is *queued*.

use crate::methods::envelopes::{Envelope, TIMEOUT, TRIES_MAX};
use lockstep_api::parse::names::fresh_key;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// An app that acknowledges promptly has at most this many queued events or bytes. Its commands wait behind them.
const QUEUED_EVENTS: u64 = 1_000;
const QUEUED_BYTES: usize = 2 << 20;
/// After this silence, the app gets further events.
const PROMPT: Duration = super::app::PATIENCE;
/// How long an app may work on one event.
const WORK: Duration = Duration::from_secs(120);
/// After this silence, a queued event is given up. Otherwise each start of a Bolt app would bring a day of them again.
const SILENCE_MAX: Duration = Duration::from_secs(3_600);
/// A skipped event ends after its tries once this many later ones are finished, because their ids must be stored.
const LATER_MAX: u64 = 1_000;
const EVENTS_MAX: usize = 50_000;
/// The memory of one event without its text, in the socket and in the courier.
const EVENT_BYTES: usize = 200;
/// Only the newest texts are kept for repeats. A new socket gets the others from the store.
const TEXTS_BYTES_MAX: usize = 4 << 20;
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
}

pub(super) struct Unacknowledged {
    /// The id of an envelope is this and the number of its event.
    prefix: String,
    events: BTreeMap<u64, Event>,
    texts: BTreeMap<u64, Envelope>,
    texts_bytes: usize,
    sent: u64,
    sent_bytes: usize,
    /// Events with a lower number are skipped.
    reached: u64,
    acknowledgements: u64,
    acknowledged_at: Option<Instant>,
}

impl Unacknowledged {
    pub(super) fn new() -> Self {
        let prefix = fresh_key() + "-";
        let (events, texts, texts_bytes, sent, sent_bytes, reached, acknowledgements, acknowledged_at) =
            Default::default();
        Self { prefix, events, texts, texts_bytes, sent, sent_bytes, reached, acknowledgements, acknowledged_at }
    }

    /// The approximate memory use.
    pub(super) fn bytes(&self) -> usize {
        self.texts_bytes + self.events.len() * EVENT_BYTES
    }

    fn envelope_id(&self, number: u64) -> String {
        format!("{}{number}", self.prefix)
    }

    /// Returns the text of the event's envelope.
    pub(super) fn add(&mut self, id: u64, payload: String, now: Instant) -> String {
        let (number, envelope) = (self.sent, Envelope::new(payload, now));
        let text = envelope.text(&self.envelope_id(number));
        let event = Event { id, since: now, acknowledgements: self.acknowledgements, bytes_before: self.sent_bytes };
        self.events.insert(number, event);
        self.sent += 1;
        self.sent_bytes += envelope.bytes();
        self.texts_bytes += envelope.bytes();
        self.texts.insert(number, envelope);
        while self.texts_bytes > TEXTS_BYTES_MAX
            && let Some(&oldest) = self.texts.keys().next()
        {
            self.drop_text(oldest);
        }
        text
    }

    fn drop_text(&mut self, number: u64) {
        self.texts_bytes -= self.texts.remove(&number).map_or(0, |envelope| envelope.bytes());
    }

    fn remove(&mut self, number: u64) -> Option<u64> {
        self.drop_text(number);
        Some(self.events.remove(&number)?.id)
    }

    /// Returns the id of the envelope's event, unless that is finished already.
    pub(super) fn acknowledge(&mut self, envelope_id: &str, now: Instant) -> Option<u64> {
        let number = envelope_id.strip_prefix(&self.prefix)?.parse().ok()?;
        let id = self.remove(number)?;
        (self.acknowledgements, self.acknowledged_at) = (self.acknowledgements + 1, Some(now));
        for (_, skipped) in self.events.range_mut(self.reached.min(number)..number) {
            (skipped.since, skipped.acknowledgements) = (now, self.acknowledgements);
        }
        self.reached = self.reached.max(number);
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
        is_crowded || now >= event.since + if is_far_behind { TRIES_MAX * TIMEOUT } else { WORK }
    }

    /// Removes the oldest event if the app will not acknowledge it, and returns its id.
    pub(super) fn give_up(&mut self, now: Instant) -> Option<u64> {
        let (&number, _) =
            self.events.first_key_value().filter(|(number, event)| self.is_over(**number, event, now))?;
        self.remove(number)
    }

    /// Of the queued events, only one at a time is repeated. A slow app would otherwise get its whole backlog four times.
    fn queued_repeat(&self, now: Instant) -> Option<u64> {
        let is_working = self.acknowledged_at.is_some_and(|at| now < at + WORK);
        let mut queued = self.texts.range(self.reached..).filter(|_| !is_working);
        let (number, _) =
            queued.find(|(_, one)| one.has_tries() || !one.is_due(now)).filter(|(_, one)| one.is_due(now))?;
        Some(*number)
    }

    /// The envelopes to send again now. If too many are due, the newest are chosen.
    pub(super) fn repeats(&mut self, now: Instant) -> Vec<String> {
        let skipped = self.texts.range(..self.reached).rev().filter(|(_, one)| one.has_tries() && one.is_due(now));
        let (mut numbers, mut bytes) = (Vec::new(), 0);
        for (number, envelope) in skipped {
            numbers.push(*number);
            bytes += envelope.bytes();
            if bytes >= REPEATS_BYTES {
                break;
            }
        }
        numbers.reverse();
        numbers.extend(self.queued_repeat(now));
        let again = numbers.into_iter().filter_map(|number| {
            let id = self.envelope_id(number);
            Some(self.texts.get_mut(&number)?.repeat(&id, now))
        });
        again.collect()
    }
}

#[cfg(test)]
mod tests;
