//! Tests of the formats. The samples are bodies that Alertmanager 0.25 and the Python client `pagerduty` 7.2 have sent.

use super::intake::short_key;
use super::notice::{Notice, parse};
use super::opsgenie::{self, Action};
use super::{pagerduty, webhook};
use lockstep_chat::{AlertCard, AlertId, AlertSignal, INSTANCES_MAX, Invalid, OnCallRefusal, Refusal, Severity};
use lockstep_gateway::error::ApiError;
use lockstep_protocol::ids::Timestamp;
use serde_json::{Value, json};

/// db1 fires, db2 joins, a repeat, db1 resolves, db2 resolves, and db1 fires anew.
const ALERTMANAGER: &str = include_str!("samples/alertmanager.jsonl");
/// A trigger without a key, one with a key, its acknowledgement, and its end.
const PAGERDUTY: &str = include_str!("samples/pagerduty.jsonl");

fn sample(all: &str, line: usize) -> Value {
    parse(all.lines().nth(line).expect("a line").as_bytes()).expect("JSON")
}

fn hook(body: &Value) -> Notice {
    webhook::notice(body).expect("a notice")
}

fn fired(notice: &Notice) -> (AlertCard, Vec<u64>) {
    let AlertSignal::Fire { card, instances, .. } = notice.signal.clone() else { panic!("{notice:?} does not fire") };
    (card, instances)
}

fn names(pairs: &[(String, String)]) -> Vec<&str> {
    pairs.iter().map(|(name, _)| name.as_str()).collect()
}

#[test]
fn a_group_has_one_key_and_each_incident_its_own_instances() {
    let story = [0, 1, 2, 3, 4, 5].map(|line| hook(&sample(ALERTMANAGER, line)));
    assert!(story.iter().all(|notice| notice.key == r#"{}:{alertname="DiskFull"}"#));

    let (alone, db1) = fired(&story[0]);
    assert_eq!([alone.title, alone.summary], ["Disk of db1 is > 95 % full", ""]);
    assert_eq!(names(&alone.labels), ["severity", "instance", "alertname"]);
    assert_eq!(names(&alone.links), ["Graph", "Alertmanager"]);

    let (both, instances) = fired(&story[1]);
    assert_eq!(both.title, "DiskFull");
    assert!(both.summary.contains("Disk of db1 is > 95 % full") && both.summary.contains("Disk of db2 is"));
    assert_eq!(story[3].ended, db1);
    assert_eq!(fired(&story[3]).1, [instances[1]]);
    assert_eq!(story[4].ended, [instances[1]]);
    assert_eq!(story[4].signal, AlertSignal::Resolve);
    assert_ne!(fired(&story[5]).1, db1);
}

#[test]
fn the_alert_about_a_large_group_advises_smaller_groups() {
    let (card, _) = fired(&webhook::too_large("Prometheus").expect("a notice"));
    assert!(card.title.starts_with("Prometheus has sent"));
    assert!(card.summary.contains("`group_by`") && card.summary.ends_with("by hand."), "{card:?}");
}

#[test]
fn a_partly_known_group_neither_resolves_nor_counts_as_a_repeat() {
    let changed = |line, pointer: &str, value: Value| {
        let mut body = sample(ALERTMANAGER, line);
        *body.pointer_mut(pointer).expect("a field") = value;
        hook(&body)
    };
    assert!(changed(4, "/truncatedAlerts", json!(1)).roster.is_cut);
    assert!(fired(&changed(1, "/truncatedAlerts", json!(1))).0.summary.ends_with("Turn its max_alerts off."));
    let low = json!([{ "status": "firing", "labels": { "severity": "info" } }]);
    let cut = json!({ "status": "firing", "groupKey": "a", "alerts": low, "truncatedAlerts": 1 });
    assert_eq!(hook(&cut).roster.severity, None, "the hidden member may be critical");
    assert!(fired(&changed(1, "/truncatedAlerts", json!(u64::MAX))).1.is_empty());
    assert!(fired(&changed(1, "/alerts/1/fingerprint", Value::Null)).1.is_empty());

    let many = vec![sample(ALERTMANAGER, 0)["alerts"][0].clone(); INSTANCES_MAX + 1];
    let (card, instances) = fired(&changed(1, "/alerts", many.into()));
    assert!(instances.is_empty() && card.summary.ends_with("and 196 more"));
}

#[test]
fn grafana_fires_in_both_of_its_forms() {
    let alert = json!({ "generatorURL": "javascript:x", "panelURL": "", "dashboardURL": "https://g.example/d" });
    let (card, _) = fired(&hook(&json!({ "status": "firing", "groupKey": "k", "title": "Memory", "alerts": [alert] })));
    assert_eq!((card.title.as_str(), names(&card.links)), ("Memory", vec!["Dashboard"]));

    let old = |state: &str| hook(&json!({ "ruleId": 3, "ruleName": "Load", "state": state }));
    assert_eq!(fired(&old("no_data")).0.title, "No data: Load");
    assert_eq!(old("ok"), Notice::new(&old("alerting").key, AlertSignal::Resolve));
}

#[test]
fn events_of_pagerduty_share_an_alert_only_by_their_key() {
    let event = |line| pagerduty::notice(&sample(PAGERDUTY, line)).expect("a notice");
    assert_ne!(event(0).key, event(0).key);
    assert_eq!(event(2), Notice::new(&event(1).key, AlertSignal::Acknowledge));
    assert_eq!(event(3), Notice::new("db1/disk", AlertSignal::Resolve));

    let (card, _) = fired(&event(1));
    assert_eq!((card.title.as_str(), names(&card.links)), ("Disk is full", vec!["Runbook"]));
    assert!(card.summary.contains("used: 0.97"));
}

#[test]
fn opsgenie_names_an_alert_by_its_alias_or_by_the_id_of_a_poll() {
    let body =
        json!({ "message": "m", "alias": "a/b", "description": "d".repeat(15_000), "source": "http://a.example" });
    let by_alias = |action| opsgenie::notice(action, "a/b", "x=1&identifierType=alias", &body).expect("a notice");
    assert!(Action::ALL.into_iter().all(|action| by_alias(action).key == "a/b"));

    let (card, _) = fired(&by_alias(Action::Create));
    assert_eq!((card.summary.chars().count(), names(&card.links)), (1_000, vec!["source"]));
    assert_eq!(
        by_alias(Action::UpdateDescription).signal,
        AlertSignal::Describe { title: None, summary: Some(card.summary) }
    );

    let poll = |alert| opsgenie::result_of(&opsgenie::request_id(Action::Create, alert)).expect("a result");
    let alert = AlertId(Timestamp(1_700_000_000_000_001));
    let close =
        opsgenie::notice(Action::Close, poll(Some(alert))["alertId"].as_str().expect("an id"), "", &Value::Null);
    assert_eq!(close, Ok(Notice::new("", AlertSignal::ById { alert, resolves: true })));
    assert_eq!(poll(None)["isSuccess"].as_bool(), Some(false));
    assert_eq!(poll(Some(AlertId(Timestamp(u64::MAX))))["action"], "Create");
}

#[test]
fn the_key_of_opsgenie_may_be_a_password() {
    let keys = ["GenieKey key", "Basic OmtleQ==", "Basic ?"].map(opsgenie::key_in);
    assert_eq!(keys.map(Option::unwrap_or_default), ["key", "key", ""]);
}

#[test]
fn long_keys_stay_apart() {
    let [one, other] = ["1", "2"].map(|end| short_key(&("k".repeat(2_000) + end)));
    assert!(one != other && one.len() == 64 && short_key(&one) == one);
}

#[test]
fn an_error_names_its_field() {
    let cases = [
        (webhook::notice(&json!([])), "`status`"),
        (webhook::notice(&json!({ "status": "firing" })), "`groupKey`"),
        (pagerduty::notice(&json!({ "event_action": 1 })), "`event_action`"),
        (pagerduty::notice(&json!({ "event_action": "trigger", "payload": 1 })), "`payload.summary`"),
        (pagerduty::notice(&json!({ "event_action": "resolve" })), "`dedup_key`"),
        (opsgenie::notice(Action::Create, "", "", &json!({ "message": " " })), "`message`"),
        (opsgenie::notice(Action::Close, "1", "identifierType=tiny", &Value::Null), "identifierType"),
    ];
    for (notice, field) in cases {
        assert!(notice.expect_err(field).detail().contains(field), "{field}");
    }
}

#[test]
fn a_sender_gets_503_for_each_error_that_may_pass() {
    let statuses = |error: ApiError| {
        [webhook::refuse, pagerduty::refuse, opsgenie::refuse].map(|refuse| refuse(error.clone()).status().as_u16())
    };

    assert_eq!(statuses(ApiError::TooManyRequests { max: 1 }), [503; 3]);
    assert_eq!(statuses(Refusal::OnCall(OnCallRefusal::TooManyAlerts).into()), [503; 3]);
    assert_eq!(statuses(Refusal::OnCall(OnCallRefusal::SourceNotFound).into()), [404, 400, 401]);
    assert_eq!(statuses(Invalid::new("message", "is missing").into()), [400, 400, 422]);
}

#[test]
fn a_lone_surrogate_becomes_a_replacement_character() {
    let body = br#"{"\ude00": ["half\ud83d", "\ud83d\ud83d\ude00", "\\ud83d"]}"#;
    assert_eq!(parse(body), Ok(json!({ "\u{fffd}": ["half\u{fffd}", "\u{fffd}\u{1f600}", "\\ud83d"] })));
}

#[test]
fn a_runbook_of_the_whole_group_is_linked() {
    let mut body = sample(ALERTMANAGER, 0);
    body["commonAnnotations"]["runbook_url"] = json!("https://wiki.example/disk");
    assert_eq!(names(&fired(&hook(&body)).0.links), ["Runbook", "Graph", "Alertmanager"]);
}

fn member(labels: Value, annotations: Value) -> Value {
    json!({ "status": "firing", "labels": labels, "annotations": annotations })
}

fn card_of(alerts: &[Value]) -> (String, String) {
    let (card, _) = fired(&hook(&json!({ "status": "firing", "groupKey": "k", "alerts": alerts })));
    (card.title, card.summary)
}

#[test]
fn a_card_says_what_is_wrong_and_where() {
    let down = member(json!({ "alertname": "InstanceDown", "instance": "db7:9100", "job": "node" }), json!({}));
    assert_eq!(card_of(&[down]), ("InstanceDown".into(), "db7:9100".into()));

    let full = |host: &str, left: &str| {
        member(json!({ "alertname": "Full", "instance": host }), json!({ "description": left }))
    };
    assert_eq!(
        card_of(&[full("db1", "Only 3% left"), full("db2", "Only 4% left")]).1,
        "db1: Only 3% left\ndb2: Only 4% left"
    );

    let rules = ["Load", "Memory"].map(|name| member(json!({ "alertname": name }), json!({})));
    assert_eq!(card_of(&rules).1, "Load\nMemory");
}

#[test]
fn a_card_of_grafana_has_the_value_or_the_failure_of_its_query() {
    let mut load = member(json!({ "alertname": "Load" }), json!({}));
    load["values"] = json!({ "B": 6.7 });
    assert_eq!(card_of(&[load]).1, "B=6.7");

    let notes = json!({ "summary": "The queue disk is full", "Error": "connection refused" });
    let failed = member(json!({ "alertname": "DatasourceError", "rulename": "Queue" }), notes);
    assert_eq!(card_of(&[failed]), ("The query failed: Queue".into(), "connection refused".into()));

    let series = json!([{ "metric": "files3.disk_free", "value": 2 }]);
    let old = hook(&json!({ "ruleId": 3, "ruleName": "Disk", "state": "alerting", "evalMatches": series }));
    assert_eq!(fired(&old).0.summary, "files3.disk_free: 2");
}

#[test]
fn the_details_of_alertmanager_have_the_same_members_as_a_text_and_as_objects() {
    let labels = json!({ "alertname": "Down", "instance": "db1", "severity": "warning" });
    let as_objects = json!([member(labels, json!({ "runbook_url": "https://wiki.example/down" }))]);
    let as_text = json!(
        "Labels:\n - alertname = Down\n - instance = db1\n - severity = warning\n\
         Annotations:\n - runbook_url = https://wiki.example/down\nSource: \n"
    );

    let [one, other] = [as_objects, as_text].map(|firing| {
        let details = json!({ "firing": firing, "num_firing": "1", "num_resolved": "0", "resolved": "" });
        let payload = json!({ "summary": "[FIRING:1] Down", "severity": "error", "custom_details": details });
        pagerduty::notice(&json!({ "event_action": "trigger", "dedup_key": "k", "payload": payload }))
            .expect("a notice")
    });
    assert_eq!(one, other);
    assert_eq!((one.roster.firing[0].name.as_str(), one.roster.severity), ("db1", Some(Severity::Warning)));

    let (card, _) = fired(&one);
    assert_eq!((card.summary.as_str(), names(&card.links)), ("db1", vec!["Runbook"]));
}
