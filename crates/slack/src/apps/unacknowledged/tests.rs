//! Each event has its first envelope's number as its id.

use super::*;
use serde_json::Value;

const SECOND: Duration = Duration::from_secs(1);

struct Socket {
    envelopes: Unacknowledged,
    now: Instant,
    failed: Vec<u64>,
}

impl Socket {
    fn with(count: usize, bytes: usize) -> Self {
        let mut socket = Self { envelopes: Unacknowledged::new(), now: Instant::now(), failed: Vec::new() };
        socket.send(count, bytes);
        socket
    }

    fn send(&mut self, count: usize, bytes: usize) {
        for _ in 0..count {
            self.envelopes.send(self.envelopes.sent, &" ".repeat(bytes), self.now);
        }
    }

    fn repeat(&mut self, id: u64) -> Value {
        serde_json::from_str(&self.envelopes.send(id, "{}", self.now)).expect("JSON")
    }

    fn first_envelope(&self, id: u64) -> String {
        format!("{}{id}-{id}", self.envelopes.prefix)
    }

    fn acknowledge(&mut self, id: u64) {
        assert_eq!(self.envelopes.acknowledge(&self.first_envelope(id), self.now), Some(id));
    }

    fn wait(&mut self, time: Duration) {
        for _ in 0..time.as_secs() {
            self.now += SECOND;
            self.failed.extend(self.envelopes.failed(self.now));
        }
    }

    fn is_full(&self) -> bool {
        self.envelopes.is_full(self.now)
    }
}

#[test]
fn a_late_first_acknowledgement_costs_no_event_and_few_repeats() {
    let mut socket = Socket::with(500, 0);
    socket.wait(25 * SECOND);
    assert_eq!(socket.failed, [0, 1, 2, 3, 4]);
    (0..5).for_each(|id| socket.acknowledge(id));
    for id in 5..500 {
        socket.wait(WORK - SECOND);
        socket.acknowledge(id);
    }
    assert_eq!((socket.failed.len(), socket.envelopes.bytes()), (5, 0));
}

#[test]
fn events_without_a_listener_delay_later_ones_only_once() {
    for (count, bytes) in [(1_000, 0), (60, 40_000)] {
        let mut socket = Socket::with(1, 0);
        socket.acknowledge(0);
        socket.send(count, bytes);
        assert!(socket.is_full());
        socket.wait(ACK_TIMEOUT);
        for _ in 0..10 {
            assert!(!socket.is_full());
            socket.send(count, bytes);
        }
    }
}

#[test]
fn a_prompt_app_gets_further_events_as_it_acknowledges() {
    let mut socket = Socket::with(1_002, 0);
    for id in 0..3 {
        assert!(socket.is_full());
        socket.acknowledge(id);
        socket.wait(ACK_TIMEOUT - SECOND);
    }
    assert!(!socket.is_full());
}

#[test]
fn a_skipped_envelope_fails_once_and_may_still_be_in_work() {
    let mut socket = Socket::with(3, 0);
    socket.acknowledge(2);
    socket.wait(TIMEOUT - SECOND);
    assert!(socket.failed.is_empty());
    socket.wait(SECOND);
    assert_eq!(socket.failed, [0, 1]);
    socket.wait(2 * WORK);
    assert_eq!(socket.failed, [0, 1]);
    assert_eq!([0; 4].map(|id| socket.repeat(id)["retry_attempt"].take()), [1, 2, 3, 3]);
    socket.acknowledge(0);
    socket.acknowledge(1);
    assert_eq!(socket.envelopes.bytes(), 0);
}

#[test]
fn a_repeat_fails_quickly_without_a_further_acknowledgement() {
    let mut socket = Socket::with(2, 0);
    socket.acknowledge(1);
    socket.wait(TIMEOUT);
    socket.repeat(0);
    socket.wait(TIMEOUT);
    assert_eq!(socket.failed, [0, 0]);
}

#[test]
fn an_acknowledged_repeat_brings_the_events_before_it() {
    let mut socket = Socket::with(3, 0);
    socket.wait(TIMEOUT);
    let repeat = socket.repeat(0);
    socket.send(1, 0);
    assert_eq!(socket.envelopes.acknowledge(repeat["envelope_id"].as_str().expect("an id"), socket.now), Some(0));
    socket.wait(TIMEOUT);
    assert_eq!(socket.failed, [0, 1, 2]);
}

#[test]
fn two_minutes_of_silence_end_all_tries_and_stall_the_socket() {
    let mut socket = Socket::with(100, 0);
    socket.acknowledge(0);
    socket.wait(WORK - SECOND);
    assert!(!socket.envelopes.is_stalled(socket.now) && socket.failed.is_empty());
    socket.wait(SECOND);
    assert_eq!(socket.failed, Vec::from_iter(1..100));
    socket.repeat(1);
    assert!(socket.envelopes.is_stalled(socket.now));
}

#[test]
fn the_number_of_envelopes_is_bounded() {
    let mut socket = Socket::with(EVENTS_MAX + 1, 0);
    socket.wait(ACK_TIMEOUT);
    assert!(socket.is_full());
    socket.wait(WORK);
    assert_eq!((socket.is_full(), socket.envelopes.bytes()), (false, EVENTS_MAX * EVENT_BYTES));
    socket.wait(2 * LATE_PAUSE_MAX);
    assert_eq!(socket.envelopes.bytes(), 0);
}

#[test]
fn a_wrong_or_repeated_acknowledgement_finishes_nothing() {
    let mut socket = Socket::with(2, 0);
    socket.acknowledge(0);
    let foreign = Socket::with(2, 0).first_envelope(1);
    let broken = format!("{}é", socket.envelopes.prefix);
    for wrong in [socket.first_envelope(0), foreign, socket.first_envelope(2), broken, String::new()] {
        assert_eq!(socket.envelopes.acknowledge(&wrong, socket.now), None, "{wrong}");
    }
    assert_eq!(socket.envelopes.first_queued().map(|(number, _)| *number), Some(1));
}
