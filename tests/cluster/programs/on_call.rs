//! Real senders of alerts, and real receivers of rings. Nothing is changed in them but their address and their key.

use super::mail::link;
use crate::support::alertmanager::Alertmanager;
use crate::support::client_port::{restart_with, send};
use crate::support::gate::{eventually, free_address};
use crate::support::harness::{DEMO, Plan, SMALL, TWO_GATEWAYS};
use crate::support::mailpit::Mailpit;
use crate::support::mock_server::allowing;
use crate::support::on_call::{OnCall, SETTINGS, has, list, path_of, text};
use crate::support::phone::{Phone, button};
use crate::support::process::{Helper, Program, installed, script};
use crate::support::site::Ended;
use crate::support::times::in_seconds;
use serde_json::{Value, json};
use std::fs::File;
use std::net::SocketAddr;
use std::process::Command;

fn alertmanager(source: &Value, gateway: SocketAddr) -> Alertmanager {
    let url = format!("http://{gateway}{}", path_of(&source["url"]));
    let key = &source["key"];
    match text(&source["kind"]) {
        "pagerduty" => Alertmanager::start("pagerduty", &json!({ "url": url, "routing_key": key })),
        "opsgenie" => {
            Alertmanager::start("opsgenie", &json!({ "api_url": url, "api_key": key, "update_alerts": true }))
        }
        _ => Alertmanager::start("webhook", &json!({ "url": url })),
    }
}

#[test]
#[ignore = "needs Debian's prometheus-alertmanager"]
fn two_unlinked_alertmanagers_cause_one_message_and_one_ring_in_each_format() {
    let team = OnCall::start(Plan { gateways: 3, ..DEMO });
    let phone = Phone::of(&team.bob());

    for kind in ["alertmanager", "pagerduty", "opsgenie"] {
        let source = team.add_source(kind);
        let pair = [0, 1].map(|gateway: usize| alertmanager(&source, team.cluster.client_ports[gateway]));
        let notify = |alert: &Value, count: u64| {
            for one in &pair {
                one.report(alert);
            }
            let has_sent = |one: &Alertmanager| one.metric("notification_latency_seconds_count") >= count;
            eventually("both notifications", || pair.iter().all(has_sent).then_some(()));
        };
        let before = list(&team.messages()).len();

        let mut alert = json!({ "labels": { "alertname": "DiskFull" }, "startsAt": in_seconds(-60) });
        notify(&alert, 1);
        let ring = phone.hears(json!({ "event": "message" }));
        let id = team.wait_for_alert("DiskFull");
        has(&team.alert(&id), json!({ "origin": kind, "count": 2 }));

        alert["endsAt"] = json!(in_seconds(-1));
        notify(&alert, 2);
        phone.clears(&ring);
        assert_eq!(team.timeline(&id), "fired rang repeated resolved");
        assert_eq!(list(&team.messages()).len(), before + 1);
        assert_eq!(pair.each_ref().map(|one| one.metric("notification_requests_failed_total")), [0, 0]);
        println!("two Alertmanagers, as {kind}: one message, one ring, resolved");
    }
}

#[test]
#[ignore = "needs Debian's prometheus-alertmanager"]
fn an_alert_ends_with_alertmanagers_last_member_after_an_inhibition_and_with_a_start_in_the_future() {
    let team = OnCall::start(SMALL);
    for kind in ["alertmanager", "pagerduty"] {
        let sender = alertmanager(&team.add_source(kind), team.cluster.client_ports[0]);
        let report = |name: &str, severity: &str, mut alert: Value| {
            alert["labels"] = json!({ "alertname": name, "severity": severity });
            sender.report(&alert);
        };
        let during = |end_s: i64| json!({ "startsAt": in_seconds(-60), "endsAt": in_seconds(end_s) });

        report("DiskFull", "warning", during(3_600));
        let id = team.wait_for_alert("DiskFull");
        report("DiskFull", "critical", during(3_600));
        eventually("the rise", || (team.alert(&id)["severity"] == "critical").then_some(()));
        report("DiskFull", "warning", during(-1));
        report("DiskFull", "critical", during(-1));
        team.wait_for_state(&id, "resolved");

        // Without `startsAt`, Alertmanager takes the end as the start.
        report("JobLate", "error", json!({ "endsAt": in_seconds(3_600) }));
        let id = team.wait_for_alert("JobLate");
        report("JobLate", "error", json!({ "endsAt": in_seconds(-1) }));
        team.wait_for_state(&id, "resolved");
    }
}

#[test]
#[ignore = "needs Python's pagerduty and opsgenie-sdk"]
fn the_python_clients_of_pagerduty_and_opsgenie_open_acknowledge_and_resolve() {
    let mut team = OnCall::start(TWO_GATEWAYS);
    let sources = ["pagerduty", "opsgenie"].map(|kind| team.add_source(kind));
    team.add_source("heartbeat");

    // PagerDuty's client refuses plain HTTP.
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("a certificate");
    let [certificate, key] = ["cert.pem", "key.pem"].map(|name| team.cluster.path(name).display().to_string());
    std::fs::write(&certificate, made.cert.pem()).expect("written");
    std::fs::write(&key, made.signing_key.serialize_pem()).expect("written");
    restart_with(&mut team.cluster, 1, &[("tls_certificate", &certificate), ("tls_key", &key)]);

    let mut python = installed("bin/python");
    python.arg(script("alert_senders.py")).env("SSL_CERT_FILE", certificate);
    python.arg(format!("https://{}", team.cluster.client_ports[1])).arg(text(&sources[0]["key"]));
    python.arg(format!("http://{}", team.cluster.client_ports[0])).arg(text(&sources[1]["key"]));
    Ended::of(&mut python).is(0, &["done"]);

    let resolved = team.alerts("resolved");
    assert_eq!([team.alerts("open").len(), resolved.len()], [0, 2]);
    for (alert, title) in resolved.iter().zip(["No route to db1", "Queue is long"]) {
        has(alert, json!({ "title": title, "count": 2 }));
        assert!(team.timeline(text(&alert["id"])).ends_with("acknowledged resolved"), "{alert}");
    }
}

/// A file of settings keeps the machine's own from applying.
fn ntfy(team: &OnCall, verb: &str, settings: &str) -> Command {
    let path = team.cluster.path(&format!("{verb}.yml"));
    std::fs::write(&path, settings).expect("written");
    let mut command = Command::new("ntfy");
    command.args([verb, "--config"]).arg(path);
    command
}

#[test]
#[ignore = "needs ntfy"]
fn ntfys_client_hears_a_gateway_and_ntfys_server_passes_a_ring_on() {
    let server = free_address();
    let team = OnCall::start(Plan { settings: allowing(&[server]), ..SMALL });
    let _server = Helper::start(ntfy(&team, "serve", &format!("listen-http: \"{server}\"")), &[server]);
    team.set_policy(&[(0, "on_call")], 3_600);
    team.ada().does("PATCH", SETTINGS, &json!({ "ntfy_servers": [format!("http://{server}")] }));
    team.bob().does("POST", "/v1/me/ring-devices", &json!({ "kind": "ntfy", "url": format!("http://{server}/bob") }));
    let phone = Phone::listen(server, "/bob", "");

    let built_in = team.bob().does("POST", "/v1/me/ring-devices", &json!({ "kind": "ntfy" }));
    let output = team.cluster.path("heard.jsonl");
    let mut client = ntfy(&team, "subscribe", &format!("default-host: http://{}", team.cluster.client_ports[0]));
    client.args(["--since", "all", text(&built_in["url"])]).stdout(File::create(&output).expect("a file"));
    let _client = Program(client.spawn().expect("see CONTRIBUTING.md"));
    let printed = |title: &str| {
        eventually(title, || {
            let all = std::fs::read_to_string(&output).ok()?;
            all.lines().filter_map(|line| line.parse::<Value>().ok()).find(|message| message["title"] == title)
        })
    };
    assert_eq!(printed("Lockstep")["priority"], 2);

    team.page("Checkout fails");
    let rings = [printed("Checkout fails"), phone.rings("Checkout fails")];
    for ring in &rings {
        assert_eq!(team.send(button(ring), &Value::Null).json["acknowledged_by"], "bob");
    }
    phone.hears(json!({ "event": "message_clear", "sequence_id": rings[1]["sequence_id"] }));
}

#[test]
#[ignore = "needs Mailpit"]
fn a_mail_rings_and_its_link_leads_to_the_button() {
    const ADDRESS: &str = "bob@example.org";
    let mailpit = Mailpit::start("starttls");
    let team = OnCall::start(Plan { settings: mailpit.settings("starttls"), ..SMALL });
    team.bob().does("PUT", "/v1/me/email", &json!({ "email": ADDRESS }));
    let confirmation = mailpit.wait_for(ADDRESS, "Confirm");
    team.bob().does("POST", "/v1/me/email/confirm", &json!({ "code": link(&confirmation).rsplit('#').next() }));

    let id = team.page("Checkout <img src=x> fails");
    let mail = mailpit.wait_for(ADDRESS, "[On call] Checkout");
    assert!(text(&mail["HTML"]).contains("&lt;img") && !text(&mail["HTML"]).contains("<img"), "{mail}");

    let (_, token) = text(&mail["Text"]).split_whitespace().find_map(|word| word.split_once("/ring#")).expect("a link");
    send(&team.cluster, ("POST", &format!("/v1/rings/{token}")), &Value::Null, &[]);
    has(&team.alert(&id)["acknowledged"], json!({ "user": "bob", "way": "mail" }));
}
