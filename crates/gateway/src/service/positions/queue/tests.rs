//! Tests of the pause, the turns and the limits, without a clock.

use super::{Batch, CROWDED, Next, PAUSE, QUEUED_MAX, QUOTA, Queue, REST, REST_MAX, WAITING_MAX};
use crate::service::no_primary;
use lockstep_chat::{Caller, ChannelName, Proof, StoredPosition, TokenHash, UserName};
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeMap;
use std::ops::Range;
use tokio::time::Instant;

fn reader(user: usize, token: u8) -> Caller {
    Caller { user: UserName::new(&format!("u{user}")).expect("a name"), proof: Proof::Token(TokenHash([token; 32])) }
}

fn channel(number: usize) -> ChannelName {
    ChannelName::new(&format!("c{number}")).expect("a name")
}

fn moves(channels: Range<usize>, id: u64) -> BTreeMap<ChannelName, Timestamp> {
    channels.map(|number| (channel(number), Timestamp(id))).collect()
}

fn take(queue: &mut Queue, now: Instant) -> Batch {
    let Next::Write(batch) = queue.next_step(now) else { panic!("nothing is due") };
    batch
}

/// Stores the next batch, and returns the ids of its moves.
fn store(queue: &mut Queue, now: Instant) -> Vec<u64> {
    let batch = take(queue, now);
    let ids = Vec::from_iter(batch.moves.iter().map(|one| one.id.0));
    let results = ids.iter().map(|id| Ok(StoredPosition { id: Timestamp(*id), revision: None }));
    queue.finish(batch, results.collect(), now);
    ids
}

#[test]
fn the_last_move_of_each_conversation_waits_for_the_end_of_the_pause() {
    let queue = &mut Queue::default();
    let now = Instant::now();
    queue.add(reader(0, 0), moves(0..1, 1));
    assert!(queue.claim_writer() && !queue.claim_writer());
    assert_eq!(store(queue, now), [1], "its caller has gone");

    let mut answer = queue.add(reader(0, 0), moves(0..2, 5)).expect("queued");
    queue.add(reader(0, 0), moves(0..1, 3));
    assert!(matches!(queue.next_step(now), Next::WaitUntil(end) if end == now + PAUSE));
    assert_eq!(store(queue, now + PAUSE), [3, 5]);
    assert_eq!(answer.try_recv().expect("answered").of(&channel(0)).map(|stored| stored.id.0), Ok(3));

    assert!(matches!(queue.next_step(now + 2 * PAUSE), Next::Stop));
    assert!(queue.readers.is_empty() && queue.moves == 0 && queue.claim_writer());
}

#[test]
fn only_a_single_move_that_fails_costs_no_pause() {
    for count in [1, 2] {
        let queue = &mut Queue::default();
        let now = Instant::now();
        queue.add(reader(0, 0), moves(0..count, 1));
        let batch = take(queue, now);

        queue.add(reader(0, 0), moves(0..1, 2));
        queue.finish(batch, vec![Err(no_primary()); count], now);
        assert_eq!(matches!(queue.next_step(now), Next::Write(_)), count == 1);
    }
}

#[test]
fn a_user_with_many_tokens_has_one_turn_in_a_batch() {
    let queue = &mut Queue::default();
    for (user, token) in [(0, 1), (0, 2), (0, 3), (1, 4)] {
        queue.add(reader(user, token), moves(0..1, token.into()));
    }
    assert_eq!([(); 3].map(|()| store(queue, Instant::now())), [vec![1, 4], vec![2], vec![3]]);
}

#[test]
fn a_busy_gateway_rests_between_batches_unless_they_are_full() {
    for (users, taken, rest) in [(1, 1, REST), (100, 100, REST_MAX), (1_500, 1_000, REST)] {
        let queue = &mut Queue::default();
        let now = Instant::now();
        for user in 0..users {
            queue.add(reader(user, 0), moves(0..1, 1));
        }

        let batch = take(queue, now);
        assert_eq!((batch.moves.len(), batch.rests_until), (taken, now + rest));
    }
}

#[test]
fn a_user_with_many_tokens_does_not_crowd_the_queue() {
    let queue = &mut Queue::default();
    let queued = (0..u8::MAX).filter_map(|token| queue.add(reader(0, token), moves(0..QUEUED_MAX, 1))).count();
    assert_eq!(queued, 2);
    assert!(queue.add(reader(1, 0), moves(0..QUEUED_MAX, 1)).is_some());

    for _ in 0..3 {
        store(queue, Instant::now());
    }
    assert!(queue.moves_of_user.is_empty());
}

#[test]
fn a_crowded_queue_leaves_each_reader_a_share() {
    let queue = &mut Queue::default();
    assert!(queue.add(reader(0, 0), moves(0..QUEUED_MAX, 1)).is_some());
    assert!(queue.add(reader(0, 0), moves(1..QUEUED_MAX + 1, 1)).is_none());
    for user in 2..=CROWDED / QUEUED_MAX {
        assert!(queue.add(reader(user, 0), moves(0..QUEUED_MAX, 2)).is_some());
    }
    assert!(queue.add(reader(0, 0), moves(0..1, 2)).is_some(), "a move that replaces one needs no room");
    assert!(queue.add(reader(1, 0), moves(0..QUOTA + 1, 1)).is_none() && !queue.has(&reader(1, 0)));

    let waiting = Vec::from_iter((0..=WAITING_MAX).map(|_| queue.add(reader(1, 0), moves(0..QUOTA, 1))));
    assert_eq!(waiting.iter().position(Option::is_none), Some(WAITING_MAX));
}
