//! Programs of others: clients and senders that were written for Slack and Mattermost, and tools for OpenAPI. Nothing is
//! changed in them but their address.
//!
//! They need the Python packages of `tests/clients/requirements.txt`, and Debian's `prometheus-alertmanager`. The variable
//! `LOCKSTEP_TEST_PYTHON` names the interpreter that has the packages.

use crate::support::accounts::{closed, create_channel, operator};
use crate::support::alertmanager::Alertmanager;
use crate::support::bots::Team;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, Plan, TWO_GATEWAYS};
use crate::support::http::Request;
use crate::support::process::script;
use serde_json::{Value, json};
use std::process::Command;

const NEEDS: &str = "needs other programs: see the top of this file";

fn python(arguments: &[&str]) {
    let python = std::env::var("LOCKSTEP_TEST_PYTHON").unwrap_or_else(|_| "python3".to_owned());
    let output = Command::new(python).args(arguments).output().expect(NEEDS);
    let said = [output.stdout, output.stderr].map(|text| String::from_utf8_lossy(&text).into_owned());
    assert!(output.status.success() && said[0].ends_with("done\n"), "{}\n{}\n{}", output.status, said[0], said[1]);
}

fn url(cluster: &Cluster, gateway: usize) -> String {
    format!("http://{}", cluster.client_ports[gateway])
}

/// A cluster with the channel `alerts` and a webhook to it.
fn with_webhook(settings: &'static str) -> (Cluster, Value) {
    let cluster = Cluster::ready(Plan { nodes: 1, witnesses: 0, settings, ..DEMO });
    assert_eq!(cluster.post("alerts", "first").status, 201);
    create_channel(&cluster, "alerts");
    let webhook = operator(&cluster, &["webhook", "create", "alerts"]);
    (cluster, webhook)
}

fn texts(cluster: &Cluster) -> Vec<String> {
    let page = cluster.client(1).send(&Request::new("GET", "/v1/channels/alerts/messages?order=asc"));
    let page = page.expect("an answer").json;
    let texts = page["messages"].as_array().expect("messages").iter().map(|message| message["text"].as_str());
    texts.map(|text| text.expect("a text").to_owned()).collect()
}

#[test]
#[ignore = "needs Python's slack_sdk"]
fn clients_slacks_own_python_client_does_what_it_does_at_slack() {
    let (cluster, webhook) = with_webhook("[channels]\nedit = true\n");
    let webhook = webhook["url"].as_str().expect("an address");
    python(&[&script("slack.py"), &url(&cluster, 0), &url(&cluster, 1), webhook]);
}

#[test]
#[ignore = "needs Python's slack_bolt"]
fn clients_an_app_made_with_bolt_answers() {
    let (cluster, _) = with_webhook("");
    operator(&cluster, &["user", "add", "helper"]);
    let token = operator(&cluster, &["token", "create", "helper", "bolt"]);
    python(&[&script("bolt.py"), &url(&cluster, 0), token["token"].as_str().expect("a token")]);
}

#[test]
#[ignore = "needs Python's slack_bolt"]
fn clients_two_bots_share_files_in_a_thread_and_do_not_answer_each_other() {
    let team = Team::start();
    let [one, two, bob] = [&team.bot, &team.add_bot("other"), &team.bob].map(|bearer| bearer.replace("Bearer ", ""));
    python(&[&script("bots.py"), &url(&team.cluster, 0), &url(&team.cluster, 1), &one, &two, &bob]);
}

#[test]
#[ignore = "needs Python's apprise"]
fn clients_apprise_posts_through_a_webhook_of_mattermosts_form() {
    let (cluster, webhook) = with_webhook("");
    let address = webhook["mattermost_url"].as_str().expect("an address");
    let address = address.replace("http://", "mmost://").replace("/hooks/", "/");
    let send = "import apprise, sys; a = apprise.Apprise(); assert a.add(sys.argv[1]); assert a.notify('disk full'); print('done')";
    python(&["-c", send, &address]);
    assert_eq!(texts(&cluster).last().map(String::as_str), Some("disk full"));
}

#[test]
#[ignore = "needs Python's schemathesis"]
fn clients_schemathesis_finds_no_failure_and_no_answer_outside_the_document() {
    let (cluster, tokens) = closed(DEMO);
    create_channel(&cluster, "general");
    python(&[&script("openapi_fuzz.py"), &url(&cluster, 0), &tokens["admin"]]);
}

#[test]
#[ignore = "needs Python's openapi-python-client"]
fn clients_a_generated_client_posts_reads_reacts_and_searches() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    create_channel(&cluster, "general");
    python(&[&script("openapi_client.py"), &url(&cluster, 0), &tokens["member"]]);
}

#[test]
#[ignore = "needs Debian's prometheus-alertmanager"]
fn clients_alertmanager_delivers_an_alert_once() {
    let (cluster, webhook) = with_webhook("");
    let sender = Alertmanager::start("slack", &json!({ "api_url": webhook["url"], "channel": "#alerts" }));
    sender.report(&json!({ "labels": { "alertname": "DiskFull" }, "annotations": { "summary": "node-1" } }));
    eventually("the alert", || (texts(&cluster).len() == 2).then_some(()));
    assert!(
        texts(&cluster)[1].contains("[FIRING:1]") && texts(&cluster)[1].contains("DiskFull"),
        "{:?}",
        texts(&cluster)
    );

    // Another alert makes Alertmanager evaluate the group again.
    sender.report(&json!({ "labels": { "alertname": "DiskEmpty" } }));
    eventually("the next alert", || texts(&cluster).last().is_some_and(|text| text.contains("FIRING:2")).then_some(()));
    assert_eq!(texts(&cluster).len(), 3, "each was sent once: {:?}", texts(&cluster));
    assert_eq!(sender.metric("notifications_failed_total"), 0);
}

#[test]
fn webhooks_are_answered_as_senders_expect() {
    let (cluster, webhook) = with_webhook("");
    let hook = webhook["url"].as_str().expect("an address");
    let path = hook.split_once("/services/").map(|(_, path)| format!("/services/{path}")).expect("a path");
    let said = |path: &str, body: &str| {
        let reply = cluster.client(1).send(&Request::text(path, body)).expect("an answer");
        (reply.status, reply.text().expect("a text"))
    };
    let told = |status: u16, text: &str| (status, text.to_owned());
    assert_eq!(said(&path, r#"{"text": "one"}"#), told(200, "ok"));
    assert_eq!(said(&path, "payload=%7B%22text%22%3A%22two%22%7D"), told(200, "ok"));
    assert_eq!(said(&path, r#"{"content": "three", "embeds": [{"title": "four"}]}"#), told(200, "ok"));
    assert_eq!(texts(&cluster), ["first", "one", "two", "three\n*four*"]);
    for (body, status, text) in [
        ("{", 400, "invalid_payload"),
        ("{}", 400, "no_text"),
        (r##"{"text": "x", "channel": "#nowhere"}"##, 404, "channel_not_found"),
    ] {
        assert_eq!(said(&path, body), told(status, text), "{body}");
    }
    let nobody = format!("{}/00", path.rsplit_once('/').expect("a secret").0);
    assert_eq!(said(&nobody, r#"{"text": "x"}"#), told(404, "no_service"));
    let archive = Request::with_body("PATCH", "/v1/channels/alerts", &json!({ "archived": true }));
    assert_eq!(cluster.client(0).send(&archive).expect("an answer").status, 200);
    assert_eq!(said(&path, r#"{"text": "x"}"#), told(410, "channel_is_archived"));
    let id = webhook["id"].as_str().expect("an id");
    operator(&cluster, &["token", "revoke", "webhook", id]);
    assert_eq!(said(&path, r#"{"text": "x"}"#), told(404, "no_service"), "it was revoked");
}
