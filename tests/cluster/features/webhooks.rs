//! Incoming webhooks: their channels, their texts, their refusals and their secrets.

mod account;
mod archived;
mod code_hosts;

use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::{Reply, Request};
use crate::support::slack::{ANN, history, webhook};
use serde_json::{Value, json};

/// A webhook of the channel `alerts`.
struct Hook {
    cluster: Cluster,
    path: String,
}

impl Hook {
    fn new() -> Self {
        let cluster = Cluster::ready(SMALL_WITH_EDITS);
        assert_eq!(cluster.post("alerts", "first").status, 201);
        Self { path: webhook(&cluster, &["alerts"]), cluster }
    }

    fn send(&self, body: &str) -> Reply {
        self.cluster.insist(&Request::text(&self.path, body))
    }

    /// Posts, and returns the text that people see.
    fn shown(&self, body: &str) -> String {
        assert_eq!(self.send(body).text().as_deref(), Some("ok"), "{body:.200}");
        let page = self.cluster.client(0).get("/v1/channels/alerts/messages?limit=1").expect("an answer").json;
        page["messages"][0]["text"].as_str().expect("a text").to_owned()
    }
}

#[test]
fn a_webhook_restores_its_own_channel_and_creates_no_other() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    let path = webhook(&cluster, &["alerts"]);
    let hook = Hook { cluster, path };
    assert!(hook.cluster.insist(&Request::new("DELETE", "/v1/channels/alerts")).status < 300);
    assert_eq!(hook.shown(r#"{"text": "back"}"#), "back");
    assert_eq!(hook.send(r#"{"text": "typo", "channel": "other"}"#).status, 404);
}

#[test]
fn a_webhook_takes_raw_line_breaks_and_tabs() {
    let hook = Hook::new();
    let body = "{\n\t\"text\": \"disk \\\"a\\\" full\nC:\\\\\",\n\"attachments\": [{\"text\": \"host\tdb1\"}]\n}";
    let form = url::form_urlencoded::Serializer::new(String::new()).append_pair("payload", body).finish();
    for body in [body, &form, &format!("payload={body}")] {
        assert_eq!(hook.shown(body), "disk \"a\" full\nC:\\\nhost\tdb1");
    }
    assert_eq!(hook.shown("attachments=[{\"text\": \"a\nb\"}]"), "a\nb");
}

#[test]
fn a_webhook_shows_values_that_are_no_strings() {
    let hook = Hook::new();
    let values = [json!(97.5), json!(false), json!(["a", 1]), Value::Null];
    let fields = values.map(|value| json!({ "title": "Value", "value": value }));
    let attachments = json!([{ "title": 404, "title_link": false, "footer": false, "fields": fields }]);
    let shown = hook.shown(&json!({ "attachments": attachments }).to_string());
    assert_eq!(shown, "*404*\n*Value*: 97.5\n*Value*: false\n*Value*: [\"a\",1]\n*Value*");
    assert_eq!(history(&hook.cluster, ANN, "alerts")[0]["attachments"], attachments, "programs get what was sent");
    assert_eq!(hook.shown(r#"{"embeds": [{"fields": [{"name": "Load", "value": 3}]}]}"#), "*Load*: 3");
    assert_eq!(hook.shown(r#"{"blocks": [{"type": "section", "text": {"text": 7}, "fields": [8]}]}"#), "7\n8");
}

#[test]
fn a_mention_beside_blocks_reaches_people() {
    let hook = Hook::new();
    let post = |text: &str, block: &str| {
        hook.shown(&json!({ "text": text, "blocks": [{ "type": "section", "text": block }] }).to_string())
    };
    assert_eq!(post("Build 7", "Build 7 waits"), "Build 7 waits");
    assert_eq!(post("for @omar", "<@UOMARZ9Z9>, build 7 waits"), "<@UOMARZ9Z9>, build 7 waits");
    assert_eq!(post("<@UOMARZ9Z9> approve?", "Build 7 waits"), "<@UOMARZ9Z9> approve?\nBuild 7 waits");
    let newest = &history(&hook.cluster, ANN, "alerts")[0];
    assert!(newest["text"] == "<@UOMARZ9Z9> approve?" && newest["blocks"].is_array(), "{newest}");
}

#[test]
fn a_webhook_cuts_a_long_text_and_marks_the_cut() {
    let hook = Hook::new();
    let shown = |count| hook.shown(&json!({ "text": "é".repeat(count) }).to_string());
    assert!(shown(40_000) == "é".repeat(40_000));
    assert!(shown(45_000) == "é".repeat(39_996) + " […]");
}

#[test]
fn a_webhook_names_the_cause_of_a_refusal_in_a_header() {
    let hook = Hook::new();
    let quoted = format!("payload=\"{}\"", "é".repeat(9_000));
    for (body, text, cause) in [
        (r#"{"text": "say "hi""}"#, "invalid_payload", "line 1 column 16"),
        (&quoted, "invalid_payload", "invalid JSON"),
        (r#"{"text": "x", "blocks": [{"text": "x"}]}"#, "invalid_blocks", "with a `type`"),
        (r#"{"text": "x", "channel": "nowhere"}"#, "channel_not_found", "nowhere"),
    ] {
        let reply = hook.send(body);
        assert_eq!(reply.text().as_deref(), Some(text));
        let detail = reply.header("lockstep-detail").unwrap_or_default();
        assert!(detail.contains(cause) && detail.len() <= 300, "{text}: {detail}");
    }
}
