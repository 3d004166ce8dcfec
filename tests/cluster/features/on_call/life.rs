//! The steps of an alert, and the built-in ntfy.

use crate::support::client_port::get;
use crate::support::gate::eventually;
use crate::support::harness::{SMALL, TWO_GATEWAYS};
use crate::support::on_call::{OnCall, TEAM, act, column, group, has, list, path_of, text};
use crate::support::phone::{Phone, button};
use crate::support::streams::event_types;
use crate::support::web_socket::Wire;
use serde_json::{Value, json};

const NONE: &Value = &Value::Null;

#[test]
fn an_alert_rings_step_by_step_until_somebody_acknowledges_it() {
    let team = OnCall::start(TWO_GATEWAYS);
    let [bobs, adas] = [team.bob(), team.ada()].map(|person| Phone::of(&person));
    let hook = team.add_source("alertmanager")["url"].take();
    let mut events = event_types(&team.cluster, team.bob().1);
    let steps = json!([
        { "after_s": 0, "target": "on_call" },
        { "after_s": 1, "target": "user", "user": "ada" },
        { "after_s": 3_600, "target": "everybody" },
    ]);
    team.bob().does("PATCH", TEAM, &json!({ "policy": { "steps": steps, "round_s": 7_200, "repeats": 0 } }));
    team.bob().does("PATCH", "/v1/me/notifications", &json!({ "paused_until": "2200-01-01T00:00:00Z" }));
    let report = |status: &str| assert_eq!(team.send(&hook, &group("DiskFull", status)).json, json!({ "ok": true }));

    report("firing");
    let first = bobs.rings("DiskFull");
    let second = adas.rings("DiskFull");
    let id = team.wait_for_alert("DiskFull");
    report("firing");
    // Scanners follow links, so the alert must still fire after this.
    assert_eq!(get(&team.cluster, path_of(button(&first)), &[]).status, 200);
    has(&team.messages()[0]["alert"], json!({ "id": id, "state": "firing", "count": 2, "source": "alertmanager" }));
    assert_eq!(column(&team.get("/v1/me/rings")["rings"], "id"), [id.as_str()]);
    assert_eq!(team.ada().asks("DELETE", TEAM, NONE).code(), "on_call_in_use");
    for expected in ["on_call_changed", "rings_changed", "alert_changed"] {
        assert!(events.any(|kind| kind == expected), "{expected}");
    }

    for (phone, ring) in [(&bobs, &first), (&adas, &second)] {
        assert_eq!(team.send(button(ring), NONE).json, json!({ "state": "acknowledged", "acknowledged_by": "bob" }));
        phone.clears(ring);
    }
    has(&team.alert(&id), json!({ "ringing": [], "next_step": null }));

    act(&team.bob(), "escalate", &id);
    let third = adas.rings("DiskFull");
    assert_eq!(team.send(button(&first), NONE).json["state"], "firing", "an old button undoes no escalation");
    team.bob().posts("incidents", &json!({ "text": "The logs were too large", "thread": id }));

    report("resolved");
    adas.clears(&third);
    let mut late_copy = group("DiskFull", "firing");
    late_copy["externalURL"] = json!("http://twin:9093");
    assert_eq!(team.send(&hook, &late_copy).status, 200);
    assert!(team.alerts("open").is_empty(), "a twin's late copy opens nothing");
    assert_eq!(team.timeline(&id), "fired rang rang repeated acknowledged rang resolved");
    let export = team.get(&format!("/v1/alerts/{id}/export")).to_string();
    assert!(["DiskFull", "bob", "The logs were too large"].iter().all(|part| export.contains(part)), "{export}");

    assert_eq!(team.get("/v1/session")["on_call"], true);
    team.ada().does("DELETE", TEAM, NONE);
    assert!(team.get("/v1/session")["on_call"].is_null());
    assert_eq!(team.send(&hook, &group("Other", "firing")).status, 404);
}

/// Alertmanager resolves an alert by timeout while Prometheus is cut off. It then comes again with its old start.
#[test]
fn an_alert_that_fires_again_after_its_senders_end_rings_at_once() {
    let team = OnCall::start(SMALL);
    let phone = Phone::of(&team.bob());
    let hook = team.add_source("alertmanager")["url"].take();
    let report = |status: &str| {
        let mut body = group("DiskFull", status);
        body["externalURL"] = json!("http://alertmanager:9093");
        assert_eq!(team.send(&hook, &body).status, 200);
    };

    for _ in 0..2 {
        report("firing");
        assert_eq!(team.alerts("open").len(), 1);
        let ring = phone.rings("DiskFull");

        report("resolved");
        phone.clears(&ring);
    }
}

/// The app takes only the loss of its connection as a reason to connect again.
#[test]
fn a_gateway_that_stops_ends_the_socket_of_a_topic_without_a_close_frame() {
    let mut team = OnCall::start(SMALL);
    let device = team.bob().does("POST", "/v1/me/ring-devices", &json!({ "kind": "ntfy" }));
    let mut socket = Wire::open(team.cluster.client_ports[0], &format!("{}/ws", path_of(&device["url"])), &[]);
    assert_eq!(socket.next_json()["event"], "open");

    team.cluster.gateways[0].stop();
    socket.ends_without_close_frame();
}

#[test]
fn a_topic_works_at_each_gateway_and_ends_with_its_device() {
    let team = OnCall::start(TWO_GATEWAYS);
    let phone = Phone::of(&team.bob());
    let other = team.cluster.client_ports[0];
    let ask = |path: &str| get(&team.cluster, path, &[]);
    let with_dead = format!("{},{}", phone.topic, "0".repeat(32));

    assert_eq!(ask(&format!("{with_dead}/auth")).json, json!({ "success": true }));
    has(&ask(&format!("{with_dead}/json?poll=1&since=all")).json, json!({ "event": "message", "priority": 2 }));
    assert!(ask("/c/auth").header("content-type").is_some_and(|kind| kind.starts_with("text/html")));
    let setup = team.bob().does("GET", "/v1/me/ring-setup", NONE);
    has(&setup["devices"][0], json!({ "counts": true, "tested": true }));
    assert_eq!(setup["last_test"]["way"], "ntfy");

    let mut socket = Wire::open(other, &format!("{with_dead}/ws"), &[]);
    assert_eq!(socket.next_json()["event"], "open");
    let id = team.page("Checkout fails");
    let ring = phone.rings("Checkout fails");
    assert_eq!(socket.next_json()["id"], ring["id"], "the app drops a known id");

    act(&team.ada(), "acknowledge", &id);
    phone.clears(&ring);
    Phone::listen(other, &with_dead, text(&ring["id"])).clears(&ring);

    team.bob().does("DELETE", &format!("/v1/me/ring-devices/{}", text(&setup["devices"][0]["id"])), NONE);
    phone.ends();
    assert_eq!([ask(&format!("{with_dead}/auth")).status, team.send(button(&ring), NONE).status], [404, 404]);
    for gateway in &team.cluster.gateways {
        assert!(!gateway.lines().contains(&phone.topic[1..]), "a topic is a secret");
    }
}

#[test]
fn a_missed_heartbeat_without_an_answer_is_told_to_the_channel_and_the_admins() {
    let team = OnCall::start(SMALL);
    team.set_policy(&[(0, "on_call")], 1);
    let source = team.add_source("heartbeat");
    let ping_for = |every_s: u32| {
        team.bob().does("PATCH", &format!("{TEAM}/sources/{}", text(&source["id"])), &json!({ "every_s": every_s }));
        assert_eq!(get(&team.cluster, path_of(&source["url"]), &[]).status, 200);
    };

    ping_for(1);
    let id = team.wait_for_alert("missed its heartbeat");
    team.wait_for_message("Nobody has acknowledged");
    has(&team.alert(&id), json!({ "unanswered": true, "ringing": ["bob"] }));
    for problem in ["unanswered", "on_call gap ops", "on_call no_device ops"] {
        eventually(problem, || column(&team.get("/v1/machines")["problems"], "id").contains(&problem).then_some(()));
    }

    ping_for(3_600);
    assert_eq!(team.timeline(&id), "fired skipped unanswered resolved");

    let test = team.ada().does("POST", "/v1/on-call/test", &json!({ "team": "ops" }));
    team.bob().does("POST", &format!("/v1/me/rings/{}/answer", text(&test["id"])), NONE);
    let people = team.get("/v1/on-call/test")["people"].take();
    assert_eq!(list(&people).len(), 2);
    for person in list(&people) {
        has(person, json!({ "has_device": false, "way": (person["user"] == "bob").then_some("page") }));
    }
}
