//! No event is lost, whatever stands before the app. Times are simulated, so their bounds do not depend on the machine.

use super::super::retries::{AGE_MAX, LATE_PAUSE_MAX};
use super::mock_app::{App, CRASHES, Fate, GOOD, KILLS, Limit, SECOND, Work, Workers};
use std::time::Duration;

const MINUTE: Duration = Duration::from_secs(60);
const FAILS: Work = prompt(500);
const HANGS: Work = Work(Some(200), Duration::from_secs(22));
const DROPS: Work = Work(None, Duration::ZERO);
const FAULTS: [Work; 5] = [prompt(401), FAILS, prompt(503), DROPS, HANGS];
const WORKERS: [Workers; 3] = [Workers::Many, Workers::One, Workers::OneWithoutQueue(503)];

const fn prompt(status: u16) -> Work {
    Work(Some(status), Duration::ZERO)
}

/// No limit, and 600, 60 and 5 requests a minute with each status and two bursts.
fn limits() -> impl Iterator<Item = Option<Limit>> {
    let kinds = [(429, 0), (429, 5), (503, 0), (503, 5)];
    let all = [SECOND / 10, SECOND, 12 * SECOND]
        .map(|interval| kinds.map(|(status, burst)| Some(Limit { interval, burst, status })));
    all.into_iter().flatten().chain([None])
}

fn healthy_apps() -> impl Iterator<Item = App> {
    limits().flat_map(|limit| WORKERS.map(|workers| App { workers, limit, ..App::default() }))
}

/// Also checks that each bad event ends after a day. Returns when the last good event arrived.
fn loses_no_good_event(app: &App, conversations: &[Vec<Work>]) -> Duration {
    let fates = app.receive(conversations);
    for Fate { work, is_given_up, at, .. } in &fates {
        assert_eq!(*is_given_up, *work != GOOD, "{work:?} at {at:?} with {app:?}");
        assert!(!is_given_up || is_after_a_day(*at), "{work:?} at {at:?} with {app:?}");
    }
    fates.iter().filter(|fate| !fate.is_given_up).map(|fate| fate.at).max().expect("an event")
}

fn is_after_a_day(at: Duration) -> bool {
    (AGE_MAX..AGE_MAX + LATE_PAUSE_MAX + 5 * MINUTE).contains(&at)
}

#[test]
fn a_failing_event_comes_for_a_day_and_holds_up_its_conversation_for_three_tries() {
    let fates = App::default().receive(&[vec![FAILS, GOOD], vec![GOOD]]);
    assert_eq!(fates[0].requests[..6], [0, 1, 2, 3, 3, 3]);
    assert!((35..45).contains(&fates[0].requests.len()), "{:?}", fates[0].requests);
    assert!(fates[0].is_given_up && is_after_a_day(fates[0].at));
    assert_eq!([1, 2].map(|n| (fates[n].is_given_up, fates[n].at.as_secs())), [(false, 6), (false, 0)]);
}

#[test]
fn an_event_that_occupies_the_only_worker_has_the_same_schedule() {
    for workers in WORKERS {
        let fates = App { workers, ..App::default() }.receive(&[vec![HANGS, GOOD]]);
        let tries = fates[0].requests.len();
        assert!((35..60).contains(&tries), "{tries} tries with {workers:?}");
        assert!(!fates[1].is_given_up && fates[1].at < 5 * MINUTE, "{:?} with {workers:?}", fates[1].at);
    }
}

#[test]
fn an_app_with_one_slow_worker_gets_few_events_twice() {
    let slow = Work(Some(200), 2 * SECOND);
    let fates = App { workers: Workers::One, ..App::default() }.receive(&vec![vec![slow; 10]; 12]);
    assert!(fates.iter().all(|fate| !fate.is_given_up && !fate.was_late));
    assert!(fates.iter().filter(|fate| fate.requests.len() > 1).count() <= 8);
}

#[test]
fn an_event_that_has_not_reached_the_app_is_no_repeat() {
    let outage = App { outage: SECOND / 10..MINUTE, ..App::default() };
    let faulty = [DROPS, prompt(502)].map(|fault| App { faulty: vec![fault], ..App::default() });
    for app in healthy_apps().chain(faulty).chain([outage]) {
        let fates = app.receive(&vec![vec![GOOD; 5]; 8]);
        assert!(fates.iter().flat_map(|fate| &fate.requests).all(|number| *number == 0), "{app:?}");
    }
}

#[test]
fn events_that_fail_beside_another_request_stay_in_order() {
    let busy = App { workers: Workers::OneWithoutQueue(500), ..App::default() };
    let good = Work(Some(200), SECOND);
    for (app, first) in [(App::default(), KILLS), (busy, good)] {
        let fates = app.receive(&[vec![vec![first]], vec![vec![good; 4]; 7]].concat());
        assert!(fates[1..].iter().all(|fate| !fate.is_given_up && !fate.was_late), "{app:?}");
    }
}

#[test]
fn an_outage_that_checks_miss_costs_no_event() {
    for minutes in [5, 23 * 60] {
        let app = App { database_outage: Duration::ZERO..minutes * MINUTE, ..App::default() };
        loses_no_good_event(&app, &vec![vec![GOOD; 60]; 3]);
    }
}

#[test]
fn an_outage_uses_up_one_try_and_keeps_the_order() {
    for hours in [1, 30] {
        let app = App { outage: SECOND / 10..hours * 60 * MINUTE, ..App::default() };
        let fates = app.receive(&vec![vec![GOOD; 5]; 12]);
        assert!(fates.iter().all(|fate| !fate.is_given_up && !fate.was_late && fate.requests.len() <= 2));
    }
}

#[test]
fn an_outage_during_the_repeats_costs_no_event() {
    let app = App { database_outage: Duration::ZERO..3 * SECOND, outage: 3 * SECOND..60 * MINUTE, ..App::default() };
    let fates = app.receive(&[vec![GOOD]]);
    assert!(!fates[0].is_given_up && fates[0].at < 61 * MINUTE, "{:?}", fates[0].at);
}

#[test]
fn all_events_obey_retry_after() {
    let limit = Some(Limit { interval: 30 * SECOND, burst: 0, status: 429 });
    let fates = App { limit, retry_after: 30 * SECOND, ..App::default() }.receive(&vec![vec![GOOD]; 20]);
    let requests: usize = fates.iter().map(|fate| fate.requests.len()).sum();
    assert!(requests <= 3 * 20 + 8, "{requests}");
    let app = App { retry_after: 30 * SECOND, ..App::default() };
    let fates = app.receive(&[vec![prompt(429)], vec![GOOD; 2_000]]);
    assert!(fates[2].at >= 30 * SECOND, "the pause is for all events");
    assert!(fates[2_000].at < 10 * MINUTE, "one refused event must leave the others time: {:?}", fates[2_000].at);
}

#[test]
fn hanging_events_do_not_delay_an_app_with_many_workers() {
    let fates = App::default().receive(&[vec![HANGS], vec![HANGS], vec![HANGS], vec![GOOD; 2_000]]);
    assert!(fates[3..].windows(2).all(|pair| pair[1].at - pair[0].at < SECOND));
}

#[test]
fn an_outage_costs_no_event() {
    for app in healthy_apps() {
        let app = App { outage: SECOND / 10..60 * MINUTE, ..app };
        let end = loses_no_good_event(&app, &vec![vec![GOOD; 3]; 12]);
        assert!(end < 75 * MINUTE, "{end:?} with {app:?}");
    }
}

#[test]
fn checks_leave_most_of_a_rate_limit_to_events() {
    for app in healthy_apps() {
        for (conversations, events) in [(1, 60), (30, 2)] {
            let end = loses_no_good_event(&app, &vec![vec![GOOD; events]; conversations]);
            let interval = app.limit.map_or(Duration::ZERO, |limit| limit.interval).max(SECOND / 2);
            assert!(end < 60 * 2 * interval, "{end:?} for {conversations} conversations with {app:?}");
        }
    }
}

#[test]
fn bad_events_end_behind_every_rate_limit_and_cost_no_other_event() {
    for app in healthy_apps() {
        for bad in
            [FAILS, prompt(502), Work(Some(500), 5 * SECOND), Work(Some(200), 11 * SECOND), HANGS, Work(None, MINUTE)]
        {
            let end = loses_no_good_event(&app, &[vec![bad, GOOD], vec![GOOD; 5], vec![GOOD, bad], vec![GOOD; 5]]);
            assert!(end < 40 * MINUTE, "{end:?} for {bad:?} with {app:?}");
        }
    }
}

#[test]
fn one_good_copy_among_three_gets_every_event() {
    let pairs = FAULTS.into_iter().flat_map(|one| FAULTS.map(|other| vec![one, other]));
    for faulty in FAULTS.map(|one| vec![one]).into_iter().chain(pairs) {
        for (seed, limit) in limits().flat_map(|limit| [(None, limit), (Some(1), limit)]) {
            for (conversations, events) in [(1, 12), (4, 3)] {
                let app = App { faulty: faulty.clone(), seed, limit, ..App::default() };
                let end = loses_no_good_event(&app, &vec![vec![GOOD; events]; conversations]);
                // A random balancer can bring an event to a faulty copy many times, while its pauses grow.
                assert!(seed.is_some() || end < 120 * MINUTE, "{end:?} for {conversations} conversations with {app:?}");
            }
        }
    }
}

#[test]
fn a_failing_event_ends_although_a_copy_is_down() {
    for fault in [prompt(401), prompt(503), DROPS, HANGS] {
        let app = App { faulty: vec![fault], ..App::default() };
        let end = loses_no_good_event(&app, &[vec![FAILS, GOOD]]);
        assert!(end < 20 * MINUTE, "{end:?} with {app:?}");
    }
}

#[test]
fn an_event_that_is_always_refused_or_crashes_the_app_ends_after_a_day() {
    for bad in [prompt(429), CRASHES] {
        let fates = App::default().receive(&[vec![bad], vec![GOOD; 100], vec![GOOD; 100]]);
        assert!(fates[0].is_given_up && is_after_a_day(fates[0].at), "{:?}", fates[0].at);
        assert!(fates[0].requests.len() < 3_000, "{}", fates[0].requests.len());
        assert!(
            fates[1..].iter().all(|fate| !fate.is_given_up && fate.at < 10 * MINUTE),
            "{bad:?}: {:?}",
            fates[1..].iter().map(|fate| fate.at).max()
        );
    }
}
