//! Shifts, and the end of a person's sessions, access and data.

use crate::support::accounts::{Person, add_user, operate};
use crate::support::client_port::{PASSWORD, admin, cookie, get, send};
use crate::support::files::{MARK_BYTES, found, noise};
use crate::support::gate::eventually;
use crate::support::harness::{Plan, SMALL};
use crate::support::on_call::{OnCall, TEAM, act, column, has, path_of, text};
use crate::support::phone::{Phone, button};
use crate::support::push_service::PushService;
use crate::support::times::in_seconds;
use lockstep_chat::UserName;
use lockstep_parse::names::direct_name;
use serde_json::{Value, json};

const NONE: &Value = &Value::Null;

/// Checks all direct messages of the bot to this person, the oldest first.
#[track_caller]
fn was_told(person: &Person<'_>, handle: &str, expected: &[&str]) {
    let channel = direct_name(&[UserName::new(handle).expect("a handle"), UserName::own_bot()]);
    let page = person.does("GET", &format!("/v1/channels/{channel}/messages"), NONE);
    let texts = column(&page["messages"], "text");

    assert_eq!(texts.len(), expected.len(), "{texts:?}");
    assert!(texts.iter().rev().zip(expected).all(|(told, words)| told.contains(*words)), "{texts:?}");
}

#[test]
fn a_person_is_told_once_when_somebody_else_changes_their_shifts() {
    let team = OnCall::start(SMALL);
    let overrides = format!("{TEAM}/overrides");
    let from = in_seconds(3_600);
    let take = json!({ "add": [{ "user": "ada", "from": from, "until": in_seconds(7_200) }] });
    team.ada().does("POST", &overrides, &take);
    let taken = team.ada().does("POST", &overrides, &take);
    team.bob().does("POST", &overrides, &json!({ "remove": taken["overrides"] }));

    let rotation =
        json!({ "people": ["ada"], "every": "week", "starts_on": &from[..10], "at": "00:00", "time_zone": "UTC" });
    team.ada().does("PATCH", TEAM, &json!({ "rotation": rotation }));

    team.ada().does("POST", "/v1/groups", &json!({ "handle": "web", "add": ["bob"] }));
    let web = json!({ "group": "web", "channel": "incidents" });
    for _ in 0..2 {
        let headers = [("Authorization", team.ada().1), ("Idempotency-Key", "web")];
        assert_eq!(send(&team.cluster, ("POST", "/v1/on-call/teams"), &web, &headers).status, 201);
    }

    let added = "ops. You are now in the rotation. You are on call now.";
    let lost = format!("ops. The first shift that you lose begins at {} UTC.", from[..16].replace('T', " "));
    was_told(&team.bob(), "bob", &[added, lost.as_str(), "You are no longer in the rotation.", "web. You are now in"]);
}

#[test]
fn an_override_decides_who_is_rung_and_is_in_the_calendar() {
    let team = OnCall::start(SMALL);
    team.set_policy(&[(0, "on_call")], 3_600);
    team.add_source("pagerduty");
    let token = format!("Bearer {}", add_user(&team.cluster, "eve"));
    let eve = Person(&team.cluster, &token);
    let overrides = format!("{TEAM}/overrides");
    let until = in_seconds(3_600);
    let add = json!({ "add": [{ "user": "eve", "from": in_seconds(-3_600), "until": until }] });

    assert_eq!(eve.asks("POST", &overrides, &add).code(), "not_in_on_call_team");
    has(&eve.does("GET", &format!("{TEAM}/sources"), NONE)["sources"][0], json!({ "name": "pagerduty", "key": null }));
    let changed = team.bob().does("POST", &overrides, &add);
    assert_eq!(team.alert(&team.page("One"))["ringing"], json!(["eve"]));

    let link = eve.does("POST", "/v1/me/shifts/link", NONE)["url"].take();
    let feed = get(&team.cluster, path_of(&link), &[]).text().expect("a text");
    let end = format!("DTEND:{}Z\r\n", until[..19].replace(['-', ':'], ""));
    assert!(feed.matches("BEGIN:VEVENT").count() == 1 && feed.contains(&end), "{feed}");
    let renewed = eve.does("POST", "/v1/me/shifts/link?renew=true", NONE)["url"].take();
    assert_eq!([link, renewed].map(|url| get(&team.cluster, path_of(&url), &[]).status), [404, 200]);

    team.bob().does("POST", &overrides, &json!({ "remove": changed["overrides"] }));
    assert_eq!(team.alert(&team.page("Two"))["ringing"], json!(["bob"]));
    was_told(&eve, "eve", &["You are on call now.", "You are no longer on call."]);

    team.ada().does("POST", "/v1/groups", &json!({ "handle": "web", "add": ["eve"] }));
    let added = team.ada().does("POST", "/v1/on-call/teams", &json!({ "group": "web", "channel": "incidents" }));
    assert_eq!(added["on_call"], "eve", "by default, the members take turns");
}

#[test]
fn a_leaver_is_no_longer_rung_and_an_erasure_leaves_no_trace() {
    let team = OnCall::start(SMALL);
    let phone = Phone::of(&team.bob());
    let calendar = team.bob().does("POST", "/v1/me/shifts/link", NONE)["url"].take();
    let answered = team.page("Earlier");
    let ring = phone.rings("Earlier");
    act(&team.bob(), "acknowledge", &answered);
    phone.clears(&ring);
    let words = noise(MARK_BYTES);
    let own = team.bob().does("POST", "/v1/alerts", &json!({ "team": "ops", "title": words }))["id"].take();
    let ring = phone.hears(json!({ "event": "message" }));

    team.add_source("alertmanager");
    team.ada().does("DELETE", "/v1/users/bob", NONE);
    phone.ends();
    assert_eq!([team.send(button(&ring), NONE).status, get(&team.cluster, path_of(&calendar), &[]).status], [404, 404]);
    assert_eq!(team.get("/v1/on-call")["teams"][0]["on_call"], "ada");
    team.wait_for_message("No longer on call");
    team.wait_for_message("Replace the secret");
    let inbox = team.get("/v1/inbox?reason=mention").to_string();
    assert!(inbox.contains("is on call now, and 2 alerts are open"), "{inbox}");

    eventually("the end of bob's acknowledgement", || {
        (team.alert(&answered)["ringing"] == json!(["ada"])).then_some(())
    });
    act(&team.ada(), "acknowledge", &answered);
    act(&team.ada(), "escalate", text(&own));
    assert_eq!(team.get("/v1/me/rings")["count"], 1);

    operate(&team.cluster, "user erase bob --yes").is(0, &[]);
    assert_eq!(team.get("/v1/me/rings")["count"], 0);
    assert_eq!(column(&team.get("/v1/alerts")["alerts"], "state"), ["acknowledged"]);
    for path in ["/v1/on-call", &format!("/v1/alerts/{answered}")] {
        let shown = team.get(path).to_string();
        assert!(!shown.contains("bob"), "{shown}");
    }
    operate(&team.cluster, "erase").is(0, &[]);
    let topic = phone.topic[1..].repeat(2); // A mark is longer than a topic.
    assert_eq!(found(&team.cluster.data_dir(1), &[&words, &topic]), "");
}

#[test]
fn a_device_outlives_a_new_sign_in_but_no_sign_out_and_no_new_password_that_asks_to_remove_it() {
    let push = PushService::start();
    let team = OnCall::start(Plan { settings: push.settings(), ..SMALL });
    let ask = |session: &str, route: (&str, &str), body: &Value| {
        let reply = send(&team.cluster, route, body, &[("Cookie", session)]);
        assert!(reply.status < 300, "{route:?}: {}", reply.json);
        reply
    };
    let sign_in =
        |old: &str| cookie(&ask(old, ("POST", "/v1/session"), &json!({ "handle": "eve", "password": PASSWORD })));
    let kinds =
        |session: &str| column(&ask(session, ("GET", "/v1/me/ring-setup"), NONE).json["devices"], "kind").join(" ");
    let add_phone = |session: &str| ask(session, ("POST", "/v1/me/ring-devices"), &json!({ "kind": "ntfy" }));

    let first = admin(&team.cluster, "eve");
    team.add_browser(&first, &push.endpoint("laptop"));
    add_phone(&first);
    let second = sign_in(&first);
    assert_eq!(kinds(&second), "push ntfy");

    team.add_browser(&second, &push.endpoint("laptop")); // The page does so at each visit.
    ask(&second, ("DELETE", "/v1/session"), NONE);
    assert_eq!(kinds(&sign_in("")), "ntfy");

    team.ada().does("DELETE", "/v1/users/eve/sessions", NONE);
    let third = sign_in("");
    assert_eq!(kinds(&third), "");

    let phone = Phone::listen(team.cluster.client_ports[0], path_of(&add_phone(&third).json["url"]), "");
    let body = json!({ "old": PASSWORD, "password": "plum kettle orbit", "keep_ring_devices": false });
    let changed = ask(&third, ("POST", "/v1/password"), &body);
    phone.ends();
    assert_eq!(kinds(&cookie(&changed)), "");
}

#[test]
fn a_reply_to_an_alert_reaches_the_person_who_has_acknowledged_it() {
    let team = OnCall::start(SMALL);
    let id = team.page("Checkout fails");
    act(&team.bob(), "acknowledge", &id);

    team.ada().posts("incidents", &json!({ "text": "Shall I tell the customer?", "thread": id }));
    let inbox = team.bob().does("GET", "/v1/inbox", NONE).to_string();
    assert!(inbox.contains("Shall I tell the customer?"), "{inbox}");
}
