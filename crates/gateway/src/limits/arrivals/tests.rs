//! The rules of the line. These tests set the times themselves.

use super::*;
use crate::limits::table::CLIENTS_MAX;
use futures_util::FutureExt;

fn user(number: usize) -> UserName {
    UserName::new(&format!("u{number}")).expect("a name")
}

/// A line whose one turn of this tick is taken.
fn busy(held_max: usize, now: Instant) -> Arrivals {
    let arrivals = Arrivals::new(held_max);
    assert!(matches!(arrivals.join(&user(0), BACKLOG_MAX, now), Joined::Passed));
    arrivals
}

fn hold(arrivals: &Arrivals, number: usize, now: Instant) -> QueueSlot<'_> {
    let Joined::Held(place) = arrivals.join(&user(number), BACKLOG_MAX, now) else { panic!("{number} is not held") };
    place
}

/// `None` while the request waits.
fn outcome(mut place: QueueSlot<'_>) -> Option<bool> {
    place.turn().now_or_never()
}

#[test]
fn a_tick_admits_fewer_users_as_reads_pile_up_and_at_least_one() {
    let now = Instant::now();
    let arrivals = Arrivals::new(1_000);
    let _all = Vec::from_iter((0..200).map(|number| arrivals.join(&user(number), 0, now)));
    assert_eq!(arrivals.waiting(), 160);
    assert!(arrivals.claim_ticks());

    for (tick, backlog, left) in [(0, 0, 160), (1, BACKLOG_MAX / 2, 140), (2, 2 * BACKLOG_MAX, 139), (50, 0, 99)] {
        let at = now + ARRIVAL_TICK * tick;
        assert_eq!(arrivals.tick(Some(backlog), at), Some(at + ARRIVAL_TICK));
        assert_eq!((arrivals.waiting(), arrivals.claim_ticks()), (left, false));
    }

    assert_eq!(arrivals.tick(None, now), None);
    assert_eq!((arrivals.waiting(), arrivals.claim_ticks()), (0, true));
}

#[test]
fn an_absent_user_blocks_nobody_and_keeps_the_place_for_a_minute() {
    for (absence, expected) in [(PLACE_KEPT / 2, [Some(true), None]), (PLACE_KEPT, [None, Some(true)])] {
        let now = Instant::now();
        let arrivals = busy(10, now);
        let [first, second, third] = [1, 2, 3].map(|number| hold(&arrivals, number, now));
        drop(first);
        arrivals.tick(Some(BACKLOG_MAX), now + ARRIVAL_TICK);
        assert_eq!(outcome(second), Some(true));

        let first = hold(&arrivals, 1, now + absence);
        arrivals.tick(Some(BACKLOG_MAX), now + absence);
        assert_eq!([first, third].map(outcome), expected);
        assert_eq!(arrivals.waiting(), 0);
    }
}

#[test]
fn the_tabs_of_a_user_share_one_turn_which_ends_the_number() {
    let now = Instant::now();
    let arrivals = busy(100, now);
    let tabs = [1; ARRIVALS_OF_USER].map(|number| hold(&arrivals, number, now));
    let other = hold(&arrivals, 2, now);
    assert!(matches!(arrivals.join(&user(1), 0, now), Joined::SentAway));

    arrivals.tick(Some(BACKLOG_MAX), now + ARRIVAL_TICK);
    assert_eq!(tabs.map(outcome), [Some(true); ARRIVALS_OF_USER]);

    let again = hold(&arrivals, 1, now + ARRIVAL_TICK);
    arrivals.tick(Some(BACKLOG_MAX), now + 2 * ARRIVAL_TICK);
    assert_eq!([other, again].map(outcome), [Some(true), None]);
}

#[test]
fn a_full_line_sends_the_highest_number_away() {
    let now = Instant::now();
    let arrivals = busy(2, now);
    drop(hold(&arrivals, 1, now));

    let places = [2, 3, 4, 1].map(|number| hold(&arrivals, number, now));
    assert_eq!(places.map(outcome), [None, Some(false), Some(false), None]);
}

#[test]
fn the_numbers_are_bounded() {
    let now = Instant::now();
    let arrivals = busy(10, now);
    for number in 0..CLIENTS_MAX {
        drop(hold(&arrivals, number, now));
    }

    assert!(matches!(arrivals.join(&user(CLIENTS_MAX), BACKLOG_MAX, now), Joined::SentAway));
    assert_eq!(hold(&arrivals, 0, now).number, 1);
}
