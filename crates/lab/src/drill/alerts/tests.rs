//! Timelines that keep S9, and timelines that each break it in one way.

use super::checker::{Escalations, Sent, Story, check};
use super::team::{PEOPLE, SILENCE, STEPS};
use serde_json::{Value, json};
use std::time::Duration;

const LIMIT: Duration = Duration::from_secs(15);
const PASSED: [&str; 0] = [];
const MISSED: [&str; 1] = ["alerts: 1 missed"];
const DOUBLED: [&str; 1] = ["alerts: 1 doubled"];
const STRANGE: [&str; 1] = ["alerts: 1 strange"];

fn at(second: u64) -> Value {
    json!(format!("2027-03-08T09:00:{second:02}.000123Z"))
}

fn moment(kind: &str, second: u64) -> Value {
    json!({ "type": kind, "at": at(second), "people": [] })
}

fn step(number: usize, second: u64) -> Value {
    json!({ "type": "rang", "at": at(second), "step": number, "people": STEPS[number - 1].people })
}

fn unanswered() -> Vec<Value> {
    vec![step(1, 0), step(2, 5), step(3, 10), moment("unanswered", 12)]
}

fn again(second: u64) -> Vec<Value> {
    let steps = [step(1, second), step(2, second + 5), step(3, second + 10)];
    [&[moment("restarted", second)], &steps[..], &[moment("unanswered", second + 12)]].concat()
}

fn story(title: &str, timeline: &[Value]) -> Story {
    Story::read(&json!({ "alert": { "title": title, "opened_at": at(0) }, "timeline": timeline })).expect("a story")
}

fn sent(title: &str, is_acknowledged: bool) -> Sent {
    Sent { title: title.to_owned(), is_acknowledged, has_news: false }
}

/// An acknowledgement gets its time-out, and a second run.
fn judged(is_acknowledged: bool, timeline: &[Value]) -> Escalations {
    let answer = timeline.iter().rfind(|one| one["type"] == "acknowledged");
    let second = answer.and_then(|answer| (0..60).find(|second| at(*second) == answer["at"]));
    let rest = second.map(|second| again(second + SILENCE.as_secs())).unwrap_or_default();
    check(&[sent("a", is_acknowledged)], &[story("a", &[timeline, &rest].concat())], &[], LIMIT)
}

fn changed(change: fn(&mut Vec<Value>)) -> Vec<String> {
    let mut timeline = unanswered();
    change(&mut timeline);
    judged(false, &timeline).failures()
}

#[test]
fn s9_an_acknowledgement_at_any_step_passes_and_so_does_a_repeat() {
    assert_eq!(changed(|timeline| timeline.insert(1, moment("repeated", 1))), PASSED);

    for kept in 1..=4_usize {
        let mut timeline = unanswered();
        timeline.truncate(kept);
        timeline.push(moment("acknowledged", 13));

        let found = judged(true, &timeline);
        assert_eq!(found.failures(), PASSED);
        assert_eq!((found.sent, found.acknowledged, found.steps), (1, 1, kept.min(3) + 3));
    }
}

#[test]
fn s9_each_confirmed_alert_and_acknowledgement_is_there_once() {
    let failures = |titles: &[&str]| {
        let stories = Vec::from_iter(titles.iter().map(|title| story(title, &unanswered())));
        check(&[sent("a", false)], &stories, &[], LIMIT).failures()
    };
    assert_eq!(failures(&[]), ["alerts: 1 lost"]);
    assert_eq!(failures(&["a", "a"]), DOUBLED);
    assert_eq!(failures(&["a", "b"]), STRANGE);

    assert_eq!(judged(true, &unanswered()).failures(), ["alerts: 1 lost"]);
    assert_eq!(judged(true, &[step(1, 0), moment("acknowledged", 1), moment("acknowledged", 2)]).failures(), DOUBLED);
    assert_eq!(changed(|timeline| timeline.push(moment("acknowledged", 13))), STRANGE);
}

#[test]
fn s9_each_step_rings_its_people_once_and_in_order() {
    for place in 0..4_usize {
        let mut timeline = unanswered();
        let removed = timeline.remove(place);
        assert_eq!(judged(false, &timeline).failures(), MISSED, "without {removed}");

        let mut timeline = unanswered();
        timeline.insert(place, removed);
        assert_eq!(judged(false, &timeline).failures(), DOUBLED, "at {place}");
    }

    assert_eq!(changed(|timeline| timeline.truncate(1)), ["alerts: 3 missed"]);
    assert_eq!(changed(|timeline| timeline[1]["type"] = json!("skipped")), MISSED);
    assert_eq!(changed(|timeline| timeline[2]["people"] = json!(STEPS[0].people)), MISSED);
    assert_eq!(changed(|timeline| timeline.swap(1, 2)), STRANGE);
}

#[test]
fn s9_an_acknowledgement_excuses_no_gap_and_no_overdue_step() {
    assert_eq!(judged(true, &[moment("acknowledged", 0)]).failures(), MISSED);
    assert_eq!(judged(true, &[step(1, 0), step(3, 10), moment("acknowledged", 11)]).failures(), MISSED);
    assert_eq!(judged(true, &[step(1, 0), moment("acknowledged", 20)]).failures(), PASSED);
    assert_eq!(judged(true, &[step(1, 0), moment("acknowledged", 21)]).told, ["a: step 2 has not fired"]);
}

#[test]
fn s9_nothing_fires_after_an_acknowledgement() {
    let mut timeline = unanswered();
    timeline.insert(2, moment("acknowledged", 10));
    assert_eq!(judged(true, &timeline).failures(), ["alerts: 2 after an acknowledgement"]);
}

#[test]
fn s9_a_moved_timer_hides_no_delay() {
    let failures = |second: u64, due_second: u64| {
        let mut late = step(2, second);
        late["due_at"] = at(due_second);
        judged(true, &[step(1, 0), late, moment("acknowledged", second)]).failures()
    };
    assert_eq!(failures(20, 5), PASSED);
    assert_eq!(failures(21, 21), ["alerts: a step was 16000 ms late"]);
    assert_eq!(failures(20, 3), ["alerts: a step was 17000 ms late"]);
}

#[test]
fn s9_each_silence_ends_at_its_time_or_with_news() {
    let failures = |has_news: bool, middle: &[Value], rest: &[Value]| {
        let timeline = [&[step(1, 0)], middle, rest].concat();
        check(&[Sent { has_news, ..sent("a", true) }], &[story("a", &timeline)], &[], LIMIT).failures()
    };
    let acknowledged = [moment("acknowledged", 1)];
    assert_eq!(failures(false, &acknowledged, &[]), MISSED);
    assert_eq!(failures(false, &acknowledged, &again(3)), STRANGE);
    assert_eq!(failures(false, &acknowledged, &again(23)), ["alerts: a step was 16000 ms late"]);
    assert_eq!(failures(true, &acknowledged, &again(7)), ["alerts: 1 lost"]);
    assert_eq!(failures(true, &acknowledged, &[again(7), vec![moment("news", 20)]].concat()), MISSED);
    assert_eq!(failures(true, &[moment("acknowledged", 1), moment("news", 3)], &again(3)), PASSED);

    let snoozed = [json!({ "type": "snoozed", "at": at(1), "until": at(30), "people": [] })];
    assert_eq!(failures(false, &snoozed, &again(30)), PASSED);
    assert_eq!(failures(false, &snoozed, &again(7)), STRANGE);
}

#[test]
fn s9_only_alerts_without_an_acknowledgement_still_ring() {
    let all = [sent("a", false), sent("b", true)];
    let stories = [story("a", &unanswered()), story("b", &[step(1, 0), moment("acknowledged", 1)])];
    let strange = [0, 1, 2].map(|count| check(&all, &stories, &[(PEOPLE[0], count)], LIMIT).strange);
    assert_eq!(strange, [1, 0, 1]);
}
