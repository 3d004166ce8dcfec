//! Pushes from real processes. A push that must not come is checked after a later one, which shows that the job has run.

use crate::support::accounts::{Person, closed, job, operator};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, Plan};
use crate::support::push_service::{PushService, SILENCE};
use serde_json::{Value, json};

const NONE: &Value = &Value::Null;

fn small(service: &PushService, gateways: usize) -> (Cluster, [String; 2]) {
    let (cluster, tokens) = closed(Plan { nodes: 1, gateways, witnesses: 0, settings: service.settings(), ..DEMO });
    (cluster, ["admin", "member"].map(|role| tokens[role].clone()))
}

fn say(person: &Person<'_>, channel: &str, text: &str) -> String {
    person.posts(channel, &json!({ "text": text }))
}

fn conversation(person: &Person<'_>, body: &Value) -> String {
    person.does("POST", "/v1/conversations", body)["channel"]["name"].as_str().expect("a name").to_owned()
}

#[test]
fn a_push_has_the_chosen_language_or_else_that_of_the_browser() {
    let service = PushService::start();
    let (cluster, [ada, bob]) = small(&service, 1);
    let (ada, bob) = (Person(&cluster, &ada), Person(&cluster, &bob));
    service.subscribe(&bob, "phone");
    let title_after = |patch: Value| {
        bob.does("PATCH", "/v1/me/notifications", &patch);
        let text = format!("@bob {}", fastrand::u64(..));
        say(&ada, "general", &text);
        service.wait_for("phone", &text, 201).notification["title"].take()
    };
    assert_eq!(title_after(json!({ "browser_language": "ja" })), "ada（#general）");
    assert_eq!(title_after(json!({ "language": "en" })), "ada in #general");
    assert_eq!(title_after(json!({ "language": null })), "ada（#general）");
    let refused = bob.asks("PATCH", "/v1/me/notifications", &json!({ "language": "xx" })).json;
    assert!(refused["detail"].as_str().is_some_and(|detail| detail.contains("en, de, es, fr, ja")), "{refused}");
}

#[test]
fn a_push_translates_the_stock_texts_of_calls_and_forwards() {
    let service = PushService::start();
    let (cluster, tokens) = small(&service, 1);
    let [ada, bob] = tokens.each_ref().map(|token| Person(&cluster, token));
    service.subscribe(&bob, "phone");
    bob.does("PATCH", "/v1/me/notifications", &json!({ "language": "de" }));
    let direct = conversation(&ada, &json!({ "members": ["bob"] }));
    for (stored, shown) in [
        ("Started a call", "Anruf gestartet"),
        ("Started a call: https://meet.example/a", "Anruf gestartet: https://meet.example/a"),
        ("Forwarded message", "Weitergeleitete Nachricht"),
        ("Started a call: nobody came", "Started a call: nobody came"),
    ] {
        say(&ada, &direct, stored);
        assert_eq!(service.wait_for("phone", shown, 201).notification["body"], shown);
    }
}

#[test]
fn each_reason_causes_a_push_and_nothing_else_does() {
    let service = PushService::start();
    let (cluster, [ada, bob]) = small(&service, 1);
    let (ada, bob) = (Person(&cluster, &ada), Person(&cluster, &bob));
    let first = say(&bob, "general", "lunch?");
    bob.does("POST", "/v1/channels/general/members", &json!({ "handle": "bob" }));
    say(&ada, "general", "@bob before the device");
    service.subscribe(&bob, "phone");
    let mut expected = Vec::new();
    let mut expect = |body: &str| {
        expected.push(body.to_owned());
        let push = service.wait_for("phone", body, 201);
        assert_eq!(service.bodies("phone"), expected);
        push.notification
    };
    let mention = say(&ada, "general", "*hello* @bob");
    let shown = expect("hello @bob");
    assert_eq!(
        (&shown["title"], &shown["data"]["path"]),
        (&json!("ada in #general"), &json!(format!("/c/general/{mention}")))
    );
    let plain = ["plain", "@here now", "`@bob`"].map(|text| say(&ada, "general", text));
    ada.posts("general", &json!({ "text": "at noon", "thread": first }));
    expect("at noon");
    say(&ada, "general", "@channel fire");
    expect("@channel fire");
    ada.does("PATCH", &format!("/v1/messages/{}", plain[0]), &json!({ "text": "edited for @bob" }));
    expect("edited for @bob");
    bob.does("PUT", "/v1/channels/general/notifications", &json!({ "level": "all" }));
    say(&ada, "general", "anything");
    expect("anything");
    bob.does("PUT", "/v1/channels/general/notifications", &json!({ "level": "mute" }));
    say(&ada, "general", "@channel muted");
    let direct = conversation(&ada, &json!({ "members": ["bob"] }));
    say(&ada, &direct, "psst");
    assert_eq!(expect("psst")["title"], "ada");
    ada.does("PATCH", "/v1/team", &json!({ "push_text": false }));
    say(&ada, &direct, "a secret");
    assert_eq!(expect("New message")["title"], "Lockstep");
}

#[test]
fn a_pause_and_an_active_client_hold_pushes_back() {
    let service = PushService::start();
    let (cluster, [ada, bob]) = small(&service, 1);
    let (ada, bob) = (Person(&cluster, &ada), Person(&cluster, &bob));
    let eve = format!("Bearer {}", crate::support::accounts::add_user(&cluster, "eve"));
    service.subscribe(&bob, "bob");
    service.subscribe(&Person(&cluster, &eve), "eve");
    // Reads for bob come before those for eve.
    let tell_both = |channel: &str, text: &str| {
        say(&ada, channel, text);
        service.wait_for("eve", text, 201);
    };
    bob.does("PATCH", "/v1/me/notifications", &json!({ "paused_until": "2200-01-01T00:00:00Z" }));
    tell_both("one", "@bob @eve paused");
    tell_both("one", "@eve again");
    bob.does("PATCH", "/v1/me/notifications", &json!({ "paused_until": null }));
    let becomes = |active: bool| {
        let state = json!({ "active": active, "people": ["bob"] });
        let is_shown = || (bob.does("PUT", "/v1/me/clients/1", &state)["active"] == json!(["bob"])) == active;
        eventually("bob's presence", || is_shown().then_some(()));
    };
    becomes(true);
    tell_both("two", "@bob @eve active");
    tell_both("two", "@eve once more");
    assert_eq!(service.bodies("bob"), [""; 0]);
    becomes(false);
    tell_both("three", "@bob @eve away");
    service.wait_for("bob", "@bob @eve away", 201);
    assert_eq!(service.bodies("bob"), ["@bob @eve active", "@bob @eve away"]);
    assert_eq!(bob.inbox("").len(), 3);
}

#[test]
fn a_failing_device_waits_alone_and_gets_only_what_is_still_new() {
    let service = PushService::start();
    let (cluster, [ada, bob]) = small(&service, 1);
    let (ada, bob) = (Person(&cluster, &ada), Person(&cluster, &bob));
    let ids = [("slow", SILENCE), ("down", 503), ("gone", 410), ("good", 201)].map(|(device, status)| {
        service.answer(device, status);
        service.subscribe(&bob, device)
    });
    let private = conversation(&ada, &json!({ "title": "hush", "members": ["bob"] }));
    let [read, deleted, _] =
        [("a", "@bob read"), ("b", "@bob deleted"), (&private, "@bob private")].map(|(channel, text)| {
            let id = say(&ada, channel, text);
            service.wait_for("good", text, 201);
            id
        });
    eventually("the trouble", || (job(&ada, "push")["retrying"].as_u64() >= Some(1)).then_some(()));
    let trouble = &operator(&cluster, &["status"])["jobs"][0]["trouble"];
    assert!(
        trouble["cause"].as_str().is_some_and(|cause| cause.contains("503") || cause.contains("no response")),
        "{trouble}"
    );
    let tested = bob.does("POST", &format!("/v1/me/devices/{}/test", ids[1]), NONE);
    assert_eq!((&tested["sent"], &tested["step"]), (&json!(false), &json!("answer")));

    bob.does("PUT", &format!("/v1/channels/a/read?id={read}"), NONE);
    ada.does("DELETE", &format!("/v1/messages/{deleted}"), NONE);
    ada.does("DELETE", &format!("/v1/channels/{private}/members?user=bob"), NONE);
    say(&ada, "c", "@bob waits");
    service.wait_for("down", "@bob waits", 503);
    service.answer("down", 201);
    service.wait_for("down", "@bob waits", 201);
    assert_eq!(service.bodies("down"), ["@bob waits"]);
    let listed = || bob.does("GET", "/v1/me/devices", NONE).to_string();
    eventually("the gone device is removed", || (!listed().contains(&ids[2])).then_some(()));
}

#[test]
fn only_a_public_https_address_is_taken() {
    let service = PushService::start();
    let (cluster, [_, bob]) = small(&service, 1);
    let port = service.address.port();
    for endpoint in [format!("https://localhost:{port}/x"), format!("http://localhost:{port}/x"), "x".to_owned()] {
        let refused = Person(&cluster, &bob).asks("POST", "/v1/me/devices", &PushService::subscription(&endpoint));
        assert_eq!((refused.status, &refused.json["field"]), (400, &json!("endpoint")), "{endpoint}");
        assert!(!refused.json.to_string().contains("not public"), "{}", refused.json);
    }
}

#[test]
fn another_gateway_takes_over_the_waiting_and_the_new_pushes() {
    let service = PushService::start();
    let (mut cluster, [ada, bob]) = small(&service, 2);
    service.answer("phone", 503);
    service.subscribe(&Person(&cluster, &bob), "phone");
    say(&Person(&cluster, &ada), "a", "@bob before");
    let refused = service.wait_for("phone", "@bob before", 503);
    let holder =
        eventually("a stored retry", || Some(job(&Person(&cluster, &ada), "push")).filter(|job| job["retrying"] == 1));
    cluster.gateways[usize::from(holder["gateway"] == "gateway-2")].kill();
    service.answer("phone", 201);
    say(&Person(&cluster, &ada), "b", "@bob after");
    let (repeated, later) =
        (service.wait_for("phone", "@bob before", 201), service.wait_for("phone", "@bob after", 201));
    assert_eq!((&repeated.topic, &repeated.notification["data"]), (&refused.topic, &refused.notification["data"]));
    assert_ne!(repeated.topic, later.topic);
}

#[test]
fn a_push_that_can_never_pass_does_not_hold_up_the_next_one() {
    let service = PushService::start();
    let (cluster, [ada, bob]) = small(&service, 1);
    let (ada, bob) = (Person(&cluster, &ada), Person(&cluster, &bob));
    service.answer("phone", 413);
    service.subscribe(&bob, "phone");
    say(&ada, "one", "@bob large");
    service.wait_for("phone", "@bob large", 413);
    service.answer("phone", 201);
    say(&ada, "two", "@bob small");
    service.wait_for("phone", "@bob small", 201);
    assert_eq!(service.bodies("phone"), ["@bob small"]);
}
