//! Tests of the queue's order and limits. All events happen at the time 0.

use super::super::scheduler::SLOTS_OF_USER;
use super::*;
use lockstep_protocol::feed::{Change, Event as StoredEvent, Subject};

const MINUTE: Duration = Duration::from_secs(60);

pub(crate) fn change(conversation: usize) -> FeedEvent {
    let channel = ChannelName::new(format!("c{conversation}").as_str()).expect("a name");
    let change = Change::MessagePosted { channel, is_first: false };
    let event = StoredEvent { at: Timestamp(0), user: UserName::anonymous(), change };
    FeedEvent { id: "1-1".parse().expect("a position"), event, subject: Subject::Account, concerned: Vec::new() }
}

pub(crate) fn event(id: u64, conversation: usize) -> Event {
    Event { id, payload: String::new(), change: change(conversation).into() }
}

/// An event in a conversation of its own.
fn event_of(user: &str, id: usize) -> Event {
    let mut change = change(id);
    change.event.user = UserName::new(user).expect("a name");
    Event { id: id as u64, payload: String::new(), change: change.into() }
}

fn take_all(queue: &mut Queue, stage: Stage, now: Instant) -> Vec<u64> {
    std::iter::from_fn(|| queue.take(stage, now)).map(|attempt| attempt.id).collect()
}

/// Lets all events fail three times. Returns the time at which they became late.
fn make_late(queue: &mut Queue, start: Instant) -> Instant {
    for (stage, minutes) in [(Stage::First, 0), (Stage::Quick, 1), (Stage::Quick, 2)] {
        let now = start + minutes * MINUTE;
        for id in take_all(queue, stage, now) {
            assert!(queue.fail(id, Reason::Error, now, Timestamp(0)));
        }
    }
    start + 2 * MINUTE
}

#[test]
fn a_late_event_is_stored_once_and_removed_at_its_end() {
    let mut queue = Queue::default();
    let start = Instant::now();
    (1..=3).for_each(|id| queue.add(event(id, 0), start));
    queue.remove(3, start);
    assert_eq!(queue.unsaved().count(), 0);
    let now = make_late(&mut queue, start);
    assert_eq!(Vec::from_iter(queue.unsaved().map(|(id, _)| id)), [1, 2]);
    // The second one ends while the write is under way.
    queue.remove(2, now);
    assert_eq!([1, 2].map(|id| queue.note_stored(id)), [true, false]);
    assert_eq!(take_all(&mut queue, Stage::Late, now + MINUTE), [1]);
    assert!(queue.fail(1, Reason::Error, now + MINUTE, Timestamp(0)));
    assert!(queue.is_stored(1) && queue.unsaved().count() == 0);
    queue.remove(1, now + MINUTE);
    assert_eq!(*queue.obsolete(), [1, 2].into());
}

#[test]
fn only_events_that_are_late_for_ten_minutes_make_space() {
    let mut queue = Queue::default();
    let start = Instant::now();
    (0..=LATE_MAX as u64).for_each(|id| queue.add(event(id, 0), start));
    let now = make_late(&mut queue, start);
    (LATE_MAX + 1..EVENTS_MAX).for_each(|id| queue.add(event(id as u64, 0), now));
    assert!(queue.is_full());
    assert_eq!(queue.surplus(now + LATE_FOR_MIN - MINUTE), None);
    assert_eq!(queue.surplus(now + LATE_FOR_MIN), Some(0));
    queue.remove(0, now);
    assert_eq!((queue.surplus(now + LATE_FOR_MIN), queue.is_full()), (None, false));
}

#[test]
fn a_crowded_queue_has_space_only_for_conversations_below_their_share() {
    let mut queue = Queue::by_conversation();
    let now = Instant::now();
    let space =
        |queue: &Queue| [0, 1, 2].map(|n| queue.has_space(change(n).event.change.channel(), &UserName::anonymous()));
    (0..QUOTA as u64).for_each(|id| queue.add(event(id, 1), now));
    (QUOTA..CROWDED - 1).for_each(|id| queue.add(event(id as u64, 0), now));
    assert_eq!(space(&queue), [true; 3]);
    (CROWDED..CROWDED + 2).for_each(|id| queue.add(event(id as u64, 0), now));
    assert_eq!((space(&queue), queue.is_full()), ([false, false, true], false));
    queue.remove(0, now);
    assert_eq!(space(&queue), [false, true, true]);
}

#[test]
fn another_socket_gets_the_events_in_their_order_and_a_stale_failure_does_not_count() {
    let mut queue = Queue::default();
    let now = Instant::now();
    (1..=3).for_each(|id| queue.add(event(id, 0), now));
    assert_eq!(take_all(&mut queue, Stage::First, now), [1, 2, 3]);
    queue.add(event(4, 0), now);
    for _ in 0..5 {
        assert!(queue.fail(2, Reason::Timeout, now, Timestamp(0)));
    }
    assert!(!queue.is_idle());
    queue.restart(now + MINUTE);
    assert!(queue.is_idle());
    assert_eq!(take_all(&mut queue, Stage::First, now + MINUTE), [1, 2, 3, 4]);
}

#[test]
fn an_event_that_has_waited_keeps_no_text() {
    let mut queue = Queue::by_conversation();
    let now = Instant::now();
    [(1, 0), (2, 0), (3, 1)].into_iter().for_each(|(id, conversation)| queue.add(event(id, conversation), now));
    assert!(queue.take(Stage::First, now).is_some_and(|first| first.payload.is_some()));
    queue.remove(1, now);
    assert!(queue.take(Stage::First, now).is_some_and(|second| second.id == 2 && second.payload.is_none()));
    assert!(queue.take(Stage::First, now + 2 * FRESH_FOR).is_some_and(|third| third.payload.is_none()));
}

#[test]
fn a_user_with_many_conversations_takes_half_of_the_slots() {
    let mut queue = Queue::by_conversation();
    let now = Instant::now();
    (0..200).for_each(|id| queue.add(event_of("eve", id), now));
    assert_eq!((take_all(&mut queue, Stage::First, now).len(), queue.is_full()), (SLOTS_OF_USER, false));

    queue.add(event_of("ada", 200), now);
    queue.add(event(201, 7), now);
    assert_eq!(take_all(&mut queue, Stage::First, now), [200]);
    queue.remove(7, now);
    assert_eq!(take_all(&mut queue, Stage::First, now), [SLOTS_OF_USER as u64, 201]);

    (300..400).for_each(|id| queue.add(event_of("bob", id), now));
    assert!(queue.is_full());
}

#[test]
fn a_user_with_many_conversations_cannot_fill_a_crowded_queue() {
    let mut queue = Queue::default();
    let now = Instant::now();
    let has_space = |queue: &Queue, user: &str| {
        queue.has_space(change(0).event.change.channel(), &UserName::new(user).expect("a name"))
    };
    (0..CROWDED + USER_QUOTA).for_each(|id| queue.add(event_of("eve", id), now));
    assert_eq!([has_space(&queue, "eve"), has_space(&queue, "ada")], [false, true]);

    queue.remove(CROWDED as u64, now);
    assert!(has_space(&queue, "eve"));
}

#[test]
fn the_user_with_the_most_late_events_loses_first() {
    let mut queue = Queue::default();
    let start = Instant::now();
    let later = start + LATE_FOR_MIN;
    let add = |queue: &mut Queue, user: &str, id: usize, at| queue.restore(id as u64, event_of(user, id).change, at);
    add(&mut queue, "ada", 0, start);
    (1..=LATE_MAX).for_each(|id| add(&mut queue, "eve", id, later));
    assert_eq!([queue.surplus(later), queue.surplus(later + LATE_FOR_MIN)], [None, Some(1)]);

    (1..=LATE_MAX).for_each(|id| add(&mut queue, "bob", LATE_MAX + id, later));
    assert_eq!(queue.surplus(later), Some(0), "the others are too many by themselves");
}
