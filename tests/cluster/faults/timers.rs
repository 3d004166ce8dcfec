//! A thousand timers come due while the primary and the gateways are killed.

use crate::support::accounts::{Person, add_user, closed};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO};
use crate::support::times::in_seconds;
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};
use std::collections::BTreeMap;

const PEOPLE: i32 = 5;
/// Of each person, and of each kind.
const TIMERS: i32 = 100;
/// The timers come due over this time.
const SPAN: SignedDuration = SignedDuration::from_secs(20);

/// All events so far, each with its time.
fn events_of(person: &Person<'_>, path: &str, kind: &str) -> Vec<(Timestamp, Value)> {
    let all = crate::support::streams::events_at(person.0, person.1, path);
    let before_end = all.take_while(|event| event["message"]["text"] != "the end");
    let time = |event: &Value| event["at"].as_str().and_then(|at| at.parse().ok()).expect("a time");
    before_end.filter(|event| event["type"] == kind).map(|event| (time(&event), event)).collect()
}

fn kill_in_turn(cluster: &mut Cluster, until: Timestamp) -> usize {
    let mut kills = 0;
    while Timestamp::now() < until {
        let (_, primary) = cluster.primary();
        cluster.node(primary).kill();
        cluster.gateways[kills % 2].kill();
        cluster.gateways[kills % 2].start();
        cluster.node(primary).start();
        cluster.wait_for_all();
        kills += 1;
    }
    kills
}

#[test]
#[ignore = "takes over a minute"]
fn each_timer_fires_once_and_never_early() {
    let (mut cluster, tokens) = closed(DEMO);
    cluster.authorization = Some(tokens["admin"].clone());
    let people =
        Vec::from_iter((0..PEOPLE).map(|number| format!("Bearer {}", add_user(&cluster, &format!("u{number}")))));
    let ada = Person(&cluster, &tokens["admin"]);
    let sources = Vec::from_iter((0..TIMERS).map(|_| ada.posts("sources", &json!({ "text": "look" }))));
    ada.posts("general", &json!({ "text": "first" }));
    let begins: Timestamp = in_seconds(45).parse().expect("a time");
    let due_at = |number: i32| begins + SPAN * number / TIMERS;
    let read = ada.asks("GET", "/v1/channels/general/messages", &Value::Null);
    let position = ["lockstep-view", "lockstep-index"].map(|name| read.header(name).expect("a position")).join("-");
    for person in people.iter().map(|token| Person(&cluster, token)) {
        for (number, id) in (0..).zip(&sources) {
            let at = due_at(number).to_string();
            person.does("POST", "/v1/channels/general/scheduled", &json!({ "text": number.to_string(), "at": at }));
            person.does("PUT", &format!("/v1/messages/{id}/reminder"), &json!({ "at": at }));
        }
    }
    eventually("the first timer", || (Timestamp::now() + SignedDuration::from_secs(2) > begins).then_some(()));
    let kills = kill_in_turn(&mut cluster, begins + SPAN);
    for person in people.iter().map(|token| Person(&cluster, token)) {
        let waits = |(path, list)| person.does("GET", path, &Value::Null)[list] != json!([]);
        eventually("all timers", || {
            (![("/v1/scheduled", "scheduled"), ("/v1/later", "reminders")].into_iter().any(waits)).then_some(())
        });
    }
    Person(&cluster, &tokens["admin"]).posts("general", &json!({ "text": "the end" }));

    let mut delays = Vec::new();
    let path = format!("/v1/events?after={position}");
    let mut posted = BTreeMap::<_, Vec<i32>>::new();
    for (at, event) in events_of(&Person(&cluster, &people[0]), &path, "message_posted") {
        let number = event["message"]["text"].as_str().and_then(|text| text.parse().ok()).expect("a number");
        posted.entry(event["user"].to_string()).or_default().push(number);
        delays.push(at.duration_since(due_at(number)));
    }
    assert_eq!(Vec::from_iter(posted.into_values()), vec![Vec::from_iter(0..TIMERS); people.len()]);
    for person in people.iter().map(|token| Person(&cluster, token)) {
        // The event names no message. So the n-th reminder that fires is compared with the n-th time.
        let fired = events_of(&person, &path, "inbox_item");
        assert_eq!((fired.len(), person.inbox("&reason=reminder").len()), (sources.len(), sources.len()));
        delays.extend((0..).zip(fired).map(|(number, (at, _))| at.duration_since(due_at(number))));
    }
    delays.sort();
    println!(
        "{} timers, {kills} rounds of kills: delays from {:#} to {:#}",
        delays.len(),
        delays[0],
        delays[delays.len() - 1]
    );
    assert!(!delays[0].is_negative(), "a timer fired early");
}
