//! The requests of monitoring tools, and the errors in their own formats.

use crate::support::client_port::send;
use crate::support::harness::SMALL;
use crate::support::http::Request;
use crate::support::on_call::{OnCall, TEAM, group, has, list, path_of, text};
use serde_json::{Value, json};

const NONE: &Value = &Value::Null;

#[test]
fn each_format_opens_and_resolves_an_alert_and_its_row_shows_an_error() {
    let team = OnCall::start(SMALL);
    let inbox = team.bob().inbox("");
    grafana(&team);
    pagerduty(&team);
    opsgenie(&team);

    assert_eq!(["open", "resolved"].map(|state| team.alerts(state).len()), [0, 3]);
    assert_eq!(team.bob().inbox(""), inbox, "a source mentions nobody");
}

fn row(team: &OnCall, source: &Value) -> Value {
    let all = team.get(&format!("{TEAM}/sources"));
    list(&all["sources"]).iter().find(|row| row["id"] == source["id"]).expect("its row").clone()
}

#[track_caller]
fn shows_error(team: &OnCall, source: &Value, error: &Value, words: &str) {
    assert!(text(error).contains(words), "{error}");
    assert_eq!(row(team, source)["error"]["message"], *error);
}

fn grafana(team: &OnCall) {
    const TITLE: &str = "<b>Slow</b> @bob";
    let source = team.add_source("grafana");
    let put = |body: &Value| send(&team.cluster, ("PUT", path_of(&source["url"])), body, &[]).status;

    let refused = team.cluster.insist(&Request::text(path_of(&source["url"]), "{"));
    assert_eq!(refused.status, 400);
    shows_error(team, &source, &refused.json["error"], "JSON");

    let mut body = group(TITLE, "firing");
    body["alerts"][0]["panelURL"] = json!("https://grafana.example/d/1");
    body["alerts"][0]["generatorURL"] = json!("javascript:void(0)");
    assert_eq!(put(&body), 200);
    let id = team.wait_for_alert(TITLE);
    assert_eq!(team.alert(&id)["links"], json!([{ "title": "Dashboard", "url": "https://grafana.example/d/1" }]));
    assert!(row(team, &source)["error"].is_null());

    let mut cut = group(TITLE, "resolved");
    cut["truncatedAlerts"] = json!(1);
    assert_eq!(put(&cut), 200);
    assert_eq!(team.alert(&id)["state"], "firing", "the alert that was cut may still fire");

    let path = format!("{TEAM}/sources/{}", text(&source["id"]));
    let renewed = team.bob().does("PATCH", &path, &json!({ "new_secret": true }));
    let shown = Vec::from_iter(list(&renewed["sources"]).iter().filter_map(|row| row.get("url")));
    assert_eq!((put(&body), shown.len()), (404, 1));
    assert_eq!(team.send(shown[0], &group(TITLE, "resolved")).status, 200);
    assert!(row(team, &source)["url"].is_null(), "a secret is shown once");
}

fn pagerduty(team: &OnCall) {
    let source = team.add_source("pagerduty");
    let event = |key: &Value, action: &str| {
        let payload = json!({ "summary": "Queue is long", "source": "db1", "severity": "error" });
        team.send(
            &source["url"],
            &json!({ "routing_key": key, "event_action": action, "dedup_key": "q", "payload": payload }),
        )
    };

    let unknown = event(&json!("0".repeat(32)), "trigger");
    let refused = event(&source["key"], "snooze");
    assert_eq!([unknown.status, refused.status], [400, 400]);
    shows_error(team, &source, &refused.json["errors"][0], "event_action");

    for (action, state, count) in [
        ("trigger", "firing", 1),
        ("acknowledge", "acknowledged", 1),
        ("trigger", "acknowledged", 2),
        ("resolve", "resolved", 2),
    ] {
        let reply = event(&source["key"], action);
        assert_eq!(reply.status, 202);
        has(&reply.json, json!({ "status": "success", "dedup_key": "q" }));
        has(&team.messages()[0]["alert"], json!({ "title": "Queue is long", "state": state, "count": count }));
    }
}

fn opsgenie(team: &OnCall) {
    let source = team.add_source("opsgenie");
    let key = format!("GenieKey {}", text(&source["key"]));
    let ask = |method: &str, path: &str, body: &Value, status: u16| {
        let reply = send(&team.cluster, (method, path), body, &[("Authorization", &key)]);
        assert!(reply.status == status && reply.json["requestId"].is_string(), "{path}: {}", reply.json);
        reply.json
    };

    let alert = json!({ "message": "No route", "alias": "net/1" });
    assert_eq!(send(&team.cluster, ("POST", "/v2/alerts"), &alert, &[]).status, 401);
    shows_error(team, &source, &ask("POST", "/v2/alerts", &json!({}), 422)["message"], "message");

    let created = ask("POST", "/v2/alerts", &alert, 202);
    let result = ask("GET", &format!("/v2/alerts/requests/{}", text(&created["requestId"])), NONE, 200);
    let id = text(&result["data"]["alertId"]);
    ask("PUT", "/v2/alerts/net%2F1/message?identifierType=alias", &json!({ "message": "No route to db1" }), 202);
    ask("POST", &format!("/v2/alerts/{id}/acknowledge"), NONE, 202);
    ask("POST", "/v2/alerts/unknown/close?identifierType=alias", NONE, 202);
    has(&team.alert(id), json!({ "title": "No route to db1", "state": "acknowledged" }));
    ask("POST", "/v2/alerts/net%2F1/close?identifierType=alias", NONE, 202);

    let misplaced = send(&team.cluster, ("POST", &format!("/alerts/{}", text(&source["key"]))), &alert, &[]);
    shows_error(team, &source, &misplaced.json["error"], "opsgenie");

    ask("GET", "/v2/heartbeats/heartbeat/ping", NONE, 422);
    let heartbeat = team.add_source("heartbeat");
    ask("GET", "/v2/heartbeats/heartbeat/ping", NONE, 202);
    assert!(row(team, &heartbeat)["received_at"].is_string());
}

#[test]
#[ignore = "waits until the gateway gives up"]
fn a_source_is_told_to_retry_while_no_primary_serves() {
    let mut team = OnCall::start(SMALL);
    let hook = team.add_source("alertmanager")["url"].take();
    team.cluster.kill_all_nodes();

    let reply = send(&team.cluster, ("POST", path_of(&hook)), &group("DiskFull", "firing"), &[]);
    assert_eq!((reply.status, reply.header("retry-after")), (503, Some("1")));
}
