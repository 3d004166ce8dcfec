//! Cards of programs and highlighted code on the web page. The alerts come from a real Alertmanager.
//!
//! This test needs Chromium and Debian's `prometheus-alertmanager`.

use crate::support::accounts::operator;
use crate::support::browser::{Browser, LAPTOP, PHONE};
use crate::support::gate::{eventually, free_address};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::{Client, Request};
use crate::support::page::{enter, pictures};
use serde_json::{Value, json};
use std::process::{Child, Command, Stdio};

const MESSAGES: &str = "/v1/channels/alerts/messages";
const TOOLS: &str = r#"const cards = [...document.querySelectorAll("[data-testid=card]")];
    const last = [...document.querySelectorAll("[data-testid=text]")].at(-1);"#;

/// Killed on drop.
struct Alertmanager(Child);

impl Drop for Alertmanager {
    fn drop(&mut self) {
        let _ = self.0.kill(); // It may have ended by itself.
        let _ = self.0.wait();
    }
}

fn until(browser: &mut Browser, what: &str, script: &str) -> Value {
    browser.until(what, &format!("{TOOLS}\n{script}"))
}

fn post(cluster: &Cluster, path: &str, body: &Value) {
    let reply = cluster.insist(&Request::with_body("POST", path, body));
    assert!(reply.status < 300, "{reply:?}");
}

#[test]
#[ignore = "needs the packages chromium, chromium-driver and prometheus-alertmanager"]
fn alerts_blocks_previews_and_code_are_drawn() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    post(&cluster, MESSAGES, &json!({ "text": ":+1::skin-tone-3: :star-struck: :no_such_emoji:" }));
    let webhook = operator(&cluster, &["webhook", "create", "alerts"]);
    let url = webhook["url"].as_str().expect("an address");
    let path = &url[url.find("/services/").expect("a path")..];
    let mut ada = Browser::start(LAPTOP);
    enter(&mut ada, cluster.client_ports[0], "ada", "alerts");
    until(&mut ada, "all emoji", r#"return last.innerText === "👍🏼 🤩 :no_such_emoji:""#);
    an_alert_fires_and_is_resolved(&cluster, &mut ada, url);
    blocks_and_previews(&cluster, &mut ada, path);
    strange_extras_hide_nothing(&cluster, &mut ada);
    code_is_highlighted(&cluster, &mut ada);
    assert_eq!(ada.console(), Vec::<String>::new());
}

fn an_alert_fires_and_is_resolved(cluster: &Cluster, ada: &mut Browser, url: &str) {
    let (config, address) = (cluster.path("alertmanager.yml"), free_address());
    let settings = format!(
        "route: {{receiver: chat, group_wait: 0s, group_interval: 1s}}\n\
         receivers:\n- name: chat\n  slack_configs:\n  - {{api_url: '{url}', send_resolved: true}}\n"
    );
    std::fs::write(&config, settings).expect("written");
    let mut command = Command::new("prometheus-alertmanager");
    command.arg(format!("--config.file={}", config.display())).arg(format!("--web.listen-address={address}"));
    command.arg(format!("--storage.path={}", cluster.path("alertmanager").display())).arg("--cluster.listen-address=");
    let _running = Alertmanager(command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("Alertmanager"));
    let mut state = |count: usize, end: &str| {
        let alert =
            json!([{ "labels": { "alertname": "DiskFull" }, "startsAt": "2020-01-01T00:00:00Z", "endsAt": end }]);
        let request = Request::with_body("POST", "/api/v2/alerts", &alert);
        eventually("Alertmanager", || Client::new(address).send(&request).ok().filter(|reply| reply.status == 200));
        let script = "const it = cards.at(-1).querySelector('.state');
            return [it.innerText.trim(), it.firstChild.innerHTML, getComputedStyle(it).color]";
        until(ada, "the alert", &format!("if (cards.length < {count}) return; {script}"))
    };
    let (firing, resolved) = (state(1, "2999-01-01T00:00:00Z"), state(2, "2020-01-02T00:00:00Z"));
    assert_eq!([&firing[0], &resolved[0]], ["Firing", "Resolved"]);
    assert!(firing[1] != resolved[1] && firing[2] != resolved[2], "icon and colour differ: {firing} {resolved}");
}

fn blocks_and_previews(cluster: &Cluster, ada: &mut Browser, webhook: &str) {
    let plain = |text: &str| json!({ "type": "plain_text", "text": text });
    let blocks = json!([
        { "type": "header", "text": plain("Deploy <7> :rocket:") },
        { "type": "section", "fields": [{ "type": "mrkdwn", "text": "*Service*\napi" }, plain("*as typed*")] },
        { "type": "actions", "elements": [
            { "type": "button", "text": plain("Approve"), "value": "1" },
            { "type": "button", "text": plain("Script"), "url": "javascript:alert(1)" },
            { "type": "button", "text": plain("Log"), "url": "https://ci.example/7" }] },
    ]);
    post(cluster, webhook, &json!({ "text": "for notifications", "blocks": blocks }));
    let script = r#"return cards.length === 3 && [last.innerText.replace(/\s+/g, " "),
        [...last.querySelectorAll(".button")].map((it) => it.href ?? it.disabled)]"#;
    let shown = until(ada, "the blocks", script);
    assert_eq!(shown[0], "Deploy <7> 🚀 Service api *as typed* Approve Script Log Gray buttons need an app");
    assert_eq!(shown[1], json!([true, true, "https://ci.example/7"]));

    let preview = json!({ "from_url": "https://a.example", "title": "News", "title_link": "https://a.example",
        "text": "Not my words", "image_url": "https://a.example/i.png", "fields": [{ "title": "Load", "value": 97.5 }] });
    post(cluster, webhook, &json!({ "text": "my words", "attachments": [preview] }));
    let script = r#"return cards.length === 4 && [...last.children].map((it) => it.innerText.replace(/\s+/g, " "))"#;
    assert_eq!(until(ada, "the preview", script), json!(["my words", "News Not my words Load 97.5"]));
    for (look, name) in [(PHONE, "cards-phone.png"), (LAPTOP, "cards.png")] {
        ada.look_like(look);
        ada.picture(&pictures().join(name));
    }
}

fn strange_extras_hide_nothing(cluster: &Cluster, ada: &mut Browser) {
    let (path, odd) = (MESSAGES, json!({ "toString": 0 }));
    let blocks = json!([{ "type": "future" }, 7, { "type": "section", "text": "kept", "fields": [odd] }]);
    let attachments = json!([{ "title": odd, "color": odd, "fields": odd, "actions": [odd] }]);
    post(cluster, path, &json!({ "text": "kept", "extras": { "blocks": blocks, "attachments": attachments } }));
    until(ada, "the known block", r#"return /cannot be shown\.\s+kept/.test(last.innerText)"#);
    post(
        cluster,
        path,
        &json!({ "text": "pay ada", "extras": { "text": "", "attachments": [{ "text": "pay bob" }] } }),
    );
    until(ada, "the stored text", r#"return last.innerText === "pay ada""#);
}

fn code_is_highlighted(cluster: &Cluster, ada: &mut Browser) {
    post(cluster, MESSAGES, &json!({ "text": "```python\nimport os # <b>\n```" }));
    let script = r#"return last.querySelector(".keyword") && [...last.querySelectorAll("code [class]")].map((it) => it.innerText)"#;
    assert_eq!(until(ada, "the colours", script), json!(["import", "# <b>"]));
}
