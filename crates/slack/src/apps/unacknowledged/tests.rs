//! Each event has its number as its id.

use super::*;
use serde_json::Value;

const SECOND: Duration = Duration::from_secs(1);

struct Socket {
    events: Unacknowledged,
    now: Instant,
    repeated: Vec<u64>,
    given_up: Vec<u64>,
}

impl Socket {
    fn with(count: usize, bytes: usize) -> Self {
        let mut socket =
            Self { events: Unacknowledged::new(), now: Instant::now(), repeated: Vec::new(), given_up: Vec::new() };
        socket.send(count, bytes);
        socket
    }

    fn send(&mut self, count: usize, bytes: usize) {
        for _ in 0..count {
            let id = self.events.sent;
            self.events.add(id, &" ".repeat(bytes), self.now);
        }
    }

    fn acknowledge(&mut self, id: u64) {
        assert_eq!(self.events.acknowledge(&self.events.envelope_id(id), self.now), Some(id));
    }

    fn wait(&mut self, time: Duration) {
        for _ in 0..time.as_secs() {
            self.now += SECOND;
            self.repeated.extend(self.events.due(self.now).iter().map(|repeat| repeat.id));
            self.given_up.extend(std::iter::from_fn(|| self.events.give_up(self.now)));
        }
    }

    fn is_full(&self) -> bool {
        self.events.is_full(self.now)
    }
}

#[test]
fn a_late_first_acknowledgement_costs_no_event_and_few_repeats() {
    let mut socket = Socket::with(500, 0);
    socket.wait(25 * SECOND);
    assert_eq!(socket.repeated, [0, 1, 2, 3, 4]);
    for id in 0..500 {
        socket.acknowledge(id);
        socket.wait(WORK - SECOND);
    }
    assert_eq!((socket.repeated.len(), socket.given_up.len(), socket.events.bytes()), (5, 0, 0));
}

#[test]
fn events_without_a_listener_delay_later_ones_only_once() {
    for (count, bytes) in [(1_000, 0), (60, 40_000)] {
        let mut socket = Socket::with(1, 0);
        socket.acknowledge(0);
        socket.send(count, bytes);
        assert!(socket.is_full());
        socket.wait(PROMPT);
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
        socket.wait(PROMPT - SECOND);
    }
    assert!(!socket.is_full());
}

#[test]
fn a_skipped_event_comes_five_more_times_and_may_still_be_in_work() {
    let mut socket = Socket::with(3, 0);
    socket.wait(TIMEOUT - SECOND);
    socket.acknowledge(1);
    socket.acknowledge(2);
    socket.wait(SKIPPED_MAX - SECOND);
    assert_eq!((&socket.repeated[..], &socket.given_up[..]), (&[0; 5][..], &[][..]));
    socket.wait(SECOND);
    assert_eq!(socket.given_up, [0]);
}

#[test]
fn repeats_during_a_fault_use_up_no_tries() {
    let mut socket = Socket::with(2, 0);
    socket.wait(20 * WORK);
    socket.send(1, 0);
    socket.acknowledge(2);
    socket.repeated.clear();
    socket.wait(TIMEOUT);
    assert!(socket.repeated.contains(&0) && socket.repeated.contains(&1), "{:?}", socket.repeated);
}

#[test]
fn an_acknowledged_repeat_brings_the_events_before_it() {
    let mut socket = Socket::with(3, 0);
    socket.wait(TIMEOUT);
    let repeat: Value = serde_json::from_str(&socket.events.repeat(0, "{}").expect("a text")).expect("JSON");
    socket.send(1, 0);
    assert_eq!(socket.events.acknowledge(repeat["envelope_id"].as_str().expect("an id"), socket.now), Some(0));
    socket.wait(TIMEOUT);
    assert_eq!(socket.repeated, [0, 1, 2]);
}

#[test]
fn a_skipped_event_of_a_busy_app_ends_after_its_tries() {
    let mut socket = Socket::with(1_002, 0);
    (1..1_002).for_each(|id| socket.acknowledge(id));
    socket.wait(TRIES_MAX * TIMEOUT);
    assert_eq!((socket.repeated, socket.given_up), (vec![0, 0, 0], vec![0]));
}

#[test]
fn a_round_of_repeats_is_small_and_has_the_newest_events() {
    let mut socket = Socket::with(10, 40_000);
    socket.acknowledge(9);
    socket.wait(TIMEOUT);
    assert_eq!(socket.repeated, [7, 8]);
}

#[test]
fn a_queued_event_is_given_up_only_after_an_hour_of_silence() {
    let mut socket = Socket::with(2, 0);
    socket.wait(WORK - SECOND);
    assert!(!socket.events.is_stalled(socket.now));
    socket.wait(SILENCE_MAX - WORK);
    assert!(socket.events.is_stalled(socket.now) && socket.given_up.is_empty());
    socket.send(1, 0);
    socket.wait(SECOND);
    assert_eq!(socket.given_up, [0, 1]);
}

#[test]
fn the_number_of_events_is_bounded() {
    let mut socket = Socket::with(EVENTS_MAX + 1, 0);
    socket.wait(WORK - SECOND);
    assert!(socket.is_full() && socket.given_up.is_empty());
    socket.wait(SECOND);
    assert_eq!((socket.is_full(), socket.given_up), (false, vec![0, 1]));
}

#[test]
fn a_wrong_or_repeated_acknowledgement_changes_nothing() {
    let Socket { mut events, now, .. } = Socket::with(2, 0);
    let (first, foreign) = (events.envelope_id(0), Unacknowledged::new().envelope_id(1));
    assert_eq!(events.acknowledge(&first, now), Some(0));
    for wrong in [first, foreign, events.envelope_id(2), format!("{}é", events.prefix), String::new()] {
        assert_eq!(events.acknowledge(&wrong, now), None, "{wrong}");
    }
    assert_eq!(events.first_queued().map(|(number, _)| *number), Some(1));
}
