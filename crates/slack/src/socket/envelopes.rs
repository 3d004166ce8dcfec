//! Socket Mode for a token without an app. Its events have the schedule of an app's, but they end with the socket.

use crate::apps::delivery::queue::{Attempt, Event, Queue};
use crate::apps::delivery::retries::{Reason, Stage};
use crate::apps::unacknowledged::Unacknowledged;
use crate::methods::envelopes::{callback, with_ids};
use crate::methods::events::without_message;
use lockstep_chat::UserName;
use lockstep_protocol::feed::FeedEvent;
use lockstep_protocol::ids::Timestamp;
use serde_json::Value;
use std::rc::Rc;
use std::time::Instant;

/// Beyond this many unacknowledged events, the oldest get no repeat. Every member can open such sockets.
const EVENTS_MAX: usize = 1_000;
/// The memory of one event in the queue.
const EVENT_BYTES: usize = 600;
/// The most retries in one round. Each retried event is read again, and new events wait meanwhile.
const REPEATS_MAX: usize = 20;

pub(super) struct Envelopes {
    reader: UserName,
    queue: Queue,
    unacknowledged: Unacknowledged,
}

impl Envelopes {
    pub(super) fn new(reader: UserName) -> Self {
        Self { reader, queue: Queue::default(), unacknowledged: Unacknowledged::new() }
    }

    /// The approximate memory use.
    pub(super) fn bytes(&self) -> usize {
        self.queue.count() * EVENT_BYTES + self.unacknowledged.bytes()
    }

    /// Begins the first try of each event of a change, and returns the texts of their envelopes.
    pub(super) fn wrap(&mut self, change: &FeedEvent, all: &[Value], now: Instant) -> Vec<String> {
        let bare = Rc::new(without_message(change));
        let mut texts = Vec::new();
        for (id, event) in with_ids(change, all) {
            if self.queue.count() >= EVENTS_MAX
                && let Some(oldest) = self.queue.oldest()
            {
                self.end(oldest, now);
            }
            let payload = callback(event, id, &self.reader).to_string();
            self.queue.add(Event { id, payload, change: bare.clone() }, now);
            let payload = self.queue.take(Stage::First, now).and_then(|attempt| attempt.payload);
            texts.extend(payload.map(|payload| self.unacknowledged.send(id, &payload, now)));
        }
        texts
    }

    fn end(&mut self, id: u64, now: Instant) {
        self.unacknowledged.forget(id);
        self.queue.remove(id, now);
        // Nothing of this socket is stored.
        self.queue.obsolete().clear();
    }

    pub(super) fn acknowledge(&mut self, envelope_id: &str, now: Instant) {
        if let Some(id) = self.unacknowledged.acknowledge(envelope_id, now) {
            self.end(id, now);
        }
    }

    /// Begins the repeats that are due. The clock for failures is `heard_at`, so a frozen client uses up no tries.
    pub(super) fn due(&mut self, heard_at: Instant, now: Instant, wall: Timestamp) -> Vec<Attempt> {
        for id in self.unacknowledged.failed(heard_at) {
            if !self.queue.fail(id, Reason::Timeout, now, wall) {
                self.end(id, now);
            }
        }
        let next = || self.queue.take(Stage::Quick, now).or_else(|| self.queue.take(Stage::Late, now));
        std::iter::from_fn(next).take(REPEATS_MAX).collect()
    }

    /// The envelope of a retry. `all` has the events that its change yields now. If the event is missing there, it
    /// ends.
    pub(super) fn repeat(&mut self, attempt: &Attempt, all: &[Value], now: Instant) -> Option<String> {
        let Some((id, event)) = with_ids(&attempt.change, all).find(|(id, _)| *id == attempt.id) else {
            self.end(attempt.id, now);
            return None;
        };
        Some(self.unacknowledged.send(id, &callback(event, id, &self.reader).to_string(), now))
    }

    /// For a repeat that could not be read.
    pub(super) fn postpone(&mut self, attempt: &Attempt, until: Instant) {
        self.queue.postpone(attempt.id, until);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::apps::delivery::queue::tests::change;
    use serde_json::json;
    use std::time::Duration;

    fn parse(text: &str) -> Value {
        serde_json::from_str(text).expect("JSON")
    }

    #[test]
    fn an_event_comes_again_for_a_day_unless_it_is_acknowledged_or_withdrawn() {
        let mut envelopes = Envelopes::new(UserName::anonymous());
        let begun = Instant::now();
        let all =
            ["message", "app_mention", "gone"].map(|kind| json!({ "type": kind, "event_ts": "1700000000.000123" }));
        let texts = envelopes.wrap(&change(0), &all, begun);
        let first = parse(&texts[0]);
        assert_eq!((&first["payload"]["event"], &first["payload"]["event_time"]), (&all[0], &json!(1_700_000_000)));
        envelopes.acknowledge(parse(&texts[1])["envelope_id"].as_str().expect("an id"), begun);
        let mut repeats = Vec::new();
        for second in 0..26 * 3_600 {
            let now = begun + Duration::from_secs(second);
            for attempt in envelopes.due(now, now, Timestamp(second * 1_000_000)) {
                repeats.extend(envelopes.repeat(&attempt, &all[..2], now).map(|text| (second, parse(&text))));
            }
        }
        assert!(repeats.iter().all(|(_, again)| again["payload"] == first["payload"]));
        assert_eq!([0, 1, 2, 3].map(|n| repeats[n].1["retry_attempt"].clone()), [1, 2, 3, 3]);
        assert_eq!(repeats[0].0, 6);
        assert!(repeats.last().is_some_and(|(second, _)| *second >= 24 * 3_600 - 5) && repeats.len() < 45);
        assert_eq!(envelopes.bytes(), 0);
    }

    #[test]
    fn a_client_that_acknowledges_nothing_holds_little_memory() {
        let mut envelopes = Envelopes::new(UserName::anonymous());
        let all = [json!({ "metadata": vec![json!({ "": 0 }); 100] })];
        for number in 0..3 * EVENTS_MAX as u64 {
            let change = FeedEvent { id: format!("1-{number}").parse().expect("a position"), ..change(0) };
            assert_eq!(envelopes.wrap(&change, &all, Instant::now()).len(), 1);
        }
        assert_eq!(envelopes.queue.count(), EVENTS_MAX);
        assert!(envelopes.bytes() < 1 << 20);
    }
}
