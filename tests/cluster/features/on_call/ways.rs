//! Rings through outside services, all of which are mocks here.

use crate::support::client_port::send;
use crate::support::gate::{eventually, free_address};
use crate::support::harness::{Plan, SMALL, TWO_GATEWAYS};
use crate::support::mock_server::allowing;
use crate::support::on_call::{OnCall, SETTINGS, has, list, text};
use crate::support::push_service::PushService;
use crate::support::ring_service::RingService;
use serde_json::{Value, json};

const TOKEN: &str = "tokenOfTheMock0123456789abcdef";
const KEY: &str = "keyOfBob0123456789abcdef012345";
const DEVICES: &str = "/v1/me/ring-devices";
const FIXED_TEXT: &str = "An alert is waiting for you.";

/// The address comes first, so that the gateways never have a token for the real service.
fn add_pushover(team: &OnCall, mock: &RingService) {
    team.ada().does("PATCH", SETTINGS, &json!({ "pushover_url": mock.url() }));
    team.ada().does("PATCH", SETTINGS, &json!({ "pushover_token": TOKEN }));
    team.bob().does("POST", DEVICES, &json!({ "kind": "pushover", "key": KEY }));
}

#[test]
fn each_way_rings_and_stops_while_another_one_fails() {
    let push = PushService::start();
    let [pushover, webhook, unlisted] = [(); 3].map(|()| RingService::start());
    let team = OnCall::start(Plan { settings: allowing(&[push.address, pushover.address, webhook.address]), ..SMALL });
    add_pushover(&team, &pushover);
    for (device, status) in [("down", 503), ("gone", 410), ("laptop", 201)] {
        push.answer(device, status);
        let id = push.subscribe(&team.bob(), device);
        team.bob().does("POST", DEVICES, &json!({ "kind": "push", "device": id }));
    }

    assert_eq!(team.ada().asks("PATCH", SETTINGS, &json!({ "webhook_url": unlisted.url() })).status, 400);
    let topic = json!({ "kind": "ntfy", "url": format!("{}/bob", unlisted.url()) });
    assert_eq!(team.bob().asks("POST", DEVICES, &topic).status, 400);
    let set = team.ada().does("PATCH", SETTINGS, &json!({ "webhook_url": webhook.url() }));
    let secret = text(&set["webhook_secret"]);
    let shown = team.get(SETTINGS).to_string();
    assert!(!shown.contains(secret) && !shown.contains(TOKEN), "{shown}");

    let page = json!({ "team": "ops", "title": "Checkout fails", "text": "For all cards" });
    let id = team.ada().does("POST", "/v1/alerts", &page)["id"].take();
    let pushed = push.wait_for("laptop", "For all cards", 201).notification;
    let message = pushover.wait_for(json!({ "request": "POST /1/messages.json" }));
    has(&message, json!({ "token": TOKEN, "user": KEY, "priority": "2", "title": "Checkout fails" }));
    let hooked = webhook.wait_for(json!({ "type": "ring" }));
    has(&hooked, json!({ "alert": id, "user": "bob", "authorization": format!("Bearer {secret}") }));
    eventually("the state of the devices", || {
        let devices = team.bob().does("GET", "/v1/me/ring-setup", &Value::Null)["devices"].take();
        (devices[1]["failing"] == true && devices[2]["gone"] == true).then_some(())
    });

    send(&team.cluster, ("POST", text(&pushed["data"]["ring"]["acknowledge"])), &Value::Null, &[]);
    has(&team.alert(text(&id))["acknowledged"], json!({ "user": "bob", "way": "push" }));
    let stop = push.wait_for("laptop", "This alert no longer rings for you.", 201).notification;
    assert!(stop["tag"] == pushed["tag"] && stop["data"]["stopped"] == true, "{stop}");
    pushover.wait_for(json!({ "request": format!("POST /1/receipts/cancel_by_tag/{}.json", text(&message["tags"])) }));
    webhook.wait_for(json!({ "type": "stop", "alert": id }));

    team.ada().does("PATCH", "/v1/team", &json!({ "push_text": false }));
    let id = team.page("A secret");
    let hooked = webhook.wait_for(json!({ "alert": id }));
    let pushed = push.wait_for("laptop", FIXED_TEXT, 201).notification;
    for ring in [&hooked, &pushed, &pushover.wait_for(json!({ "message": FIXED_TEXT }))] {
        assert!(ring["title"] == "Alert" && !ring.to_string().contains("incidents"), "{ring}");
    }
    assert_eq!(team.send(&hooked["acknowledge_url"], &Value::Null).json["acknowledged_by"], "bob");
}

#[test]
fn a_pushover_user_without_an_active_phone_fails_until_a_ring_is_taken() {
    let pushover = RingService::start();
    let team = OnCall::start(Plan { settings: allowing(&[pushover.address]), ..SMALL });
    add_pushover(&team, &pushover);
    let judged = |field: &str| {
        let device = team.bob().does("GET", "/v1/me/ring-setup", &Value::Null)["devices"][0].take();
        (device[field] == true || !device["rang_at"].is_null()).then_some(device)
    };

    pushover.state().has_no_phone = true;
    team.page("Checkout fails");
    has(&eventually("the result of the ring", || judged("failing")), json!({ "failing": true, "rang_at": null }));

    pushover.state().has_no_phone = false;
    team.bob().does("POST", "/v1/on-call/test", &json!({}));
    has(&eventually("a ring", || judged("gone")), json!({ "failing": null, "gone": null }));
}

/// The place of the gateway that has the lease.
fn holder_of_rings(team: &OnCall) -> usize {
    eventually("the holder of the lease", || {
        let jobs = team.get("/v1/jobs");
        let job = list(&jobs["all_jobs"]).iter().find(|job| job["name"] == "rings")?;
        Some(usize::from(job["gateways"][0].as_str()? == "gateway-2"))
    })
}

#[test]
#[ignore = "waits for a takeover"]
fn a_gateway_without_a_way_out_lets_another_one_ring() {
    let proxy = RingService::start();
    let settings = format!("[outgoing]\nproxy = \"{}\"\nallowed_hosts = [\"ring.test:80\"]\n", proxy.address);
    let mut team = OnCall::start(Plan { settings: settings.leak(), ..TWO_GATEWAYS });
    team.ada().does("PATCH", SETTINGS, &json!({ "webhook_url": "http://ring.test/" }));

    // A gateway takes its own lease again after a restart.
    let holder = holder_of_rings(&team);
    let gateway = &mut team.cluster.gateways[holder];
    gateway.kill();
    gateway.set_variable("LOCKSTEP__OUTGOING__PROXY", &free_address().to_string());
    gateway.start();

    let id = team.page("Checkout fails");
    proxy.wait_for(json!({ "type": "ring", "alert": id }));
    assert_ne!(holder_of_rings(&team), holder);
}

#[test]
#[ignore = "waits for a takeover, and for the poll of a receipt"]
fn another_gateway_sends_an_owed_ring_and_hears_the_answer_in_pushovers_app() {
    let pushover = RingService::start();
    let mut team = OnCall::start(Plan { settings: allowing(&[pushover.address]), ..TWO_GATEWAYS });
    add_pushover(&team, &pushover);
    pushover.state().is_down = true;
    let id = team.page("Checkout fails");
    pushover.wait_for(json!({ "status": 503 }));

    let holder = holder_of_rings(&team);
    team.cluster.gateways[holder].kill();
    pushover.state().is_down = false;
    pushover.wait_for(json!({ "status": 200, "title": "Checkout fails" }));
    pushover.wait_for(json!({ "request": format!("GET /1/receipts/r1.json?token={TOKEN}") }));
    assert_eq!(team.alert(&id)["state"], "firing");

    pushover.state().is_acknowledged = true;
    has(&team.wait_for_state(&id, "acknowledged")["acknowledged"], json!({ "user": "bob", "way": "pushover" }));
}
