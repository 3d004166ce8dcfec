//! A person hears of a device that gets no more pushes: before the end of its session, and afterwards.

use crate::support::accounts::{Person, closed, operator};
use crate::support::client_port::{self, PASSWORD, restart_with};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, Plan, SMALL, TWO_GATEWAYS};
use crate::support::peer_port::as_gateway;
use crate::support::push_service::PushService;
use lockstep_actors::wall_clock::now;
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::ids::Timestamp;
use lockstep_settings::Settings;
use serde_json::{Value, json};

/// Adds the user eve, whose only session has a device. Returns her token, and the cookie of that session.
fn eve_with_phone(cluster: &Cluster, service: &PushService) -> (String, String) {
    let cookie = client_port::admin(cluster, "eve");
    let mut device = PushService::subscription(&service.endpoint("phone"));
    device["name"] = json!("Phone of @ada");
    assert_eq!(client_port::send(cluster, ("POST", "/v1/me/devices"), &device, &[("Cookie", &cookie)]).status, 201);

    let made = operator(cluster, &["token", "create", "eve", "desk"]);
    (format!("Bearer {}", made["token"].as_str().expect("a token")), cookie)
}

/// Does the job's work as a gateway would after these days, with these limits of sessions in days.
fn review_after(cluster: &Cluster, days: u64, (idle, lifetime): (u64, u64)) {
    let (mut settings, _) = Settings::load_any(&cluster.path("gateway-1.toml")).expect("settings");
    settings.sessions.idle_hours = idle * 24;
    settings.sessions.lifetime_hours = lifetime * 24;

    as_gateway(cluster, &settings, async |api| {
        lockstep_jobs::devices::review(api, Timestamp(now().0 + days * DAY_US)).await.expect("a round");
    });
}

fn wait_for_one_notice(person: &Person<'_>, name: &str) {
    let inbox = eventually("the bot's message", || Some(person.inbox("")).filter(|inbox| !inbox.is_empty()));
    assert!(inbox.len() == 1 && inbox[0].contains(&format!("“{name}” no longer gets notifications")), "{inbox:?}");
}

#[test]
fn a_device_is_warned_once_before_its_session_ends_and_its_owner_is_told_afterwards() {
    const USUAL: (u64, u64) = (30, 365);
    let service = PushService::start();
    let (cluster, _) = closed(Plan { settings: service.settings(), ..SMALL });
    let (token, _) = eve_with_phone(&cluster, &service);
    let eve = Person(&cluster, &token);
    let devices = || eve.does("GET", "/v1/me/devices", &Value::Null)["devices"].as_array().expect("a list").len();

    review_after(&cluster, 26, USUAL);
    review_after(&cluster, 2, (1, 365));
    eve.does("PATCH", "/v1/me/notifications", &json!({ "paused_until": "2200-01-01T00:00:00Z" }));
    review_after(&cluster, 28, USUAL);
    assert_eq!((service.pushes().len(), devices()), (0, 1), "too early, a short session, and a pause");

    eve.does("PATCH", "/v1/me/notifications", &json!({ "paused_until": null }));
    review_after(&cluster, 28, USUAL);
    review_after(&cluster, 29, USUAL);
    review_after(&cluster, 28, (30, 29));
    assert_eq!(service.pushes().len(), 2);
    assert_eq!(
        service.bodies("phone"),
        ["Open Lockstep here to keep them.", "Sign out and in again here to keep them."]
    );

    review_after(&cluster, 31, USUAL);
    assert_eq!(devices(), 0);
    wait_for_one_notice(&eve, "Phone of &#64;ada");
}

#[test]
fn a_new_password_costs_a_device_and_the_bot_names_it() {
    let service = PushService::start();
    let (mut cluster, _) = closed(Plan { settings: service.settings(), ..TWO_GATEWAYS });
    let (token, cookie) = eve_with_phone(&cluster, &service);
    let change = json!({ "old": PASSWORD, "password": "another long password" });
    assert_eq!(client_port::send(&cluster, ("POST", "/v1/password"), &change, &[("Cookie", &cookie)]).status, 200);

    // The job runs at each start.
    for gateway in 0..2 {
        restart_with(&mut cluster, gateway, &[]);
    }
    wait_for_one_notice(&Person(&cluster, &token), "Phone of &#64;ada");
}

#[test]
fn the_bot_names_a_device_that_its_push_service_has_dropped() {
    let service = PushService::start();
    let (cluster, tokens) = closed(Plan { settings: service.settings(), ..SMALL });
    let [ada, bob] = ["admin", "member"].map(|role| Person(&cluster, &tokens[role]));
    service.answer("phone", 410);
    service.subscribe(&bob, "phone");

    ada.posts("general", &json!({ "text": "@bob hello" }));
    eventually("the bot's message", || bob.inbox("").concat().contains("“A browser” no longer gets").then_some(()));
}
