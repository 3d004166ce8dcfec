//! Apps on real processes: their management here, and their events and interactions in the modules.

mod events;
mod interactions;
pub mod program;

use crate::support::accounts::{Person, closed, operator};
use crate::support::harness::SMALL_WITH_EDITS;
use crate::support::slack::{call, send};
use program::Program;
use serde_json::{Value, json};

const NONE: &Value = &Value::Null;
const MANIFEST: &str = "
display_information:
  name: Deploy Bot
features:
  app_home: { home_tab_enabled: true }
  slash_commands:
    - command: /Deploy
      description: Ships it
      should_escape: true
      usage_hint:
  shortcuts:
    - { name: Report, type: message, callback_id: report, description: Files it }
settings:
  event_subscriptions:
    bot_events: [message.channels, message.groups]
";

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("{value} is no text"))
}

fn private_channel(person: &Person<'_>, members: &[&str]) -> String {
    let opened = person.does("POST", "/v1/conversations", &json!({ "title": "hush", "members": members }));
    text(&opened["channel"]["name"]).to_owned()
}

#[test]
fn an_admin_creates_renews_and_removes_an_app() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let made = ada.does("POST", "/v1/apps", &json!({ "manifest": MANIFEST }));
    assert!(text(&made["warnings"][0]).contains("home tab"));
    let bearer = format!("Bearer {}", text(&made["bot_token"]));
    assert_eq!(call(&cluster, &bearer, "auth.test", json!({}))["user"], "deploy-bot");
    assert_eq!(
        Person(&cluster, &bearer).does("GET", "/v1/commands", NONE)["apps"][0]["commands"][0]["command"],
        "/deploy"
    );
    assert!(!ada.does("GET", "/v1/apps", NONE).to_string().contains(text(&made["signing_secret"])));
    let aliases = String::from_iter((0..40).map(|n| format!("a{}: &a{0} [*a{n}, *a{n}]\n", n + 1)));
    for (body, code) in [
        (json!({ "manifest": MANIFEST }), "app_conflict"),
        (json!({ "manifest": MANIFEST, "name": "other" }), "app_conflict"),
        (json!({ "name": "bob" }), "user_exists"),
        (json!({ "name": "channel" }), "handle_reserved"),
        (json!({ "manifest": "{}" }), "invalid_argument"),
        (json!({ "manifest": format!("a: {}", "[".repeat(60_000)) }), "invalid_argument"),
        (json!({ "manifest": format!("a0: &a0 x\n{aliases}{MANIFEST}") }), "invalid_argument"),
        (json!({ "name": "x", "settings": { "url": "nowhere" } }), "invalid_argument"),
        (json!({ "name": "x", "settings": { "commands": [{ "command": "/two words" }] } }), "invalid_argument"),
    ] {
        assert_eq!(ada.asks("POST", "/v1/apps", &body).code(), code, "{body}");
    }
    let renewed = format!("Bearer {}", text(&ada.does("POST", "/v1/apps/deploy-bot/secrets", NONE)["app_token"]));
    let works = |bearer| send(&cluster, bearer, "auth.test", &json!({})).json["ok"] == true;
    assert_eq!((works(&bearer), works(&renewed)), (false, true));
    ada.does("DELETE", "/v1/apps/deploy-bot", NONE);
    assert!(!works(&renewed));
    let trail = ada.does("GET", "/v1/audit", NONE);
    let types = [0, 1, 2, 3].map(|n| text(&trail["entries"][n]["type"]));
    assert_eq!(types, ["app_removed", "app_changed", "app_limited", "app_added"]);
    let manifest = json!({ "display_information": { "name": "Deploy Bot" } }).to_string();
    ada.does("POST", "/v1/apps", &json!({ "manifest": manifest }));
    assert_eq!(operator(&cluster, &["app", "list"])["apps"][0]["name"], "deploy-bot");
    operator(&cluster, &["app", "change", "deploy-bot", "--no-events"]);
    assert_eq!(operator(&cluster, &["app", "list"])["apps"][0]["settings"]["events"], json!([]));
    let settings = json!({ "settings": { "events": ["message.im", "app_mentions"] } });
    let warnings = ada.does("PUT", "/v1/apps/deploy-bot", &settings)["warnings"].take();
    assert_eq!(warnings, json!([r#"Lockstep sends no event "app_mentions". Check the spelling, or remove the name."#]));
}

#[test]
fn an_admin_gets_no_token_for_another_account_through_an_app() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    operator(&cluster, &["user", "add", "builds", "--bot"]);
    ada.does("PATCH", "/v1/users/bob", &json!({ "kind": "bot" }));
    for (name, code) in [("bob", "user_exists"), ("builds", "user_exists"), ("webhook", "handle_reserved")] {
        assert_eq!(ada.asks("POST", "/v1/apps", &json!({ "name": name })).code(), code, "{name}");
    }
    operator(&cluster, &["app", "add", "builds"]);
    ada.does("PATCH", "/v1/users/builds", &json!({ "kind": null }));
    assert_eq!(ada.asks("POST", "/v1/apps/builds/secrets", NONE).code(), "user_exists");
}

#[test]
fn only_an_operator_allows_a_private_address_and_only_that_one() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (ada, _program) = (Person(&cluster, &tokens["admin"]), Program::over_http(&cluster, "web"));
    let check = || ada.does("POST", "/v1/apps/web/check", NONE)["cause"].clone();
    assert_eq!(check(), *NONE);
    let url = format!("{}other", text(&ada.does("GET", "/v1/apps", NONE)["apps"][0]["settings"]["url"]));
    let changed = ada.does("PUT", "/v1/apps/web", &json!({ "settings": { "url": url } }));
    operator(&cluster, &["app", "change", "web", "--title", "Web"]);
    assert!([&changed["warnings"][0], &check()].iter().all(|said| text(said).contains("lockstep app allow web")));
    operator(&cluster, &["app", "allow", "web"]);
    assert_eq!(check(), *NONE);
    operator(&cluster, &["app", "renew", "web"]);
    assert!(text(&check()).contains("signing secret"));
    let changed =
        ada.does("PUT", "/v1/apps/web", &json!({ "settings": { "url": url, "events_url": format!("{url}2") } }));
    assert!(text(&changed["warnings"][0]).contains("lockstep app allow web"));
}

#[test]
fn a_new_app_gets_only_what_it_asks_for() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let manifest = |scopes: &[&str]| {
        let manifest =
            json!({ "display_information": { "name": "bot" }, "oauth_config": { "scopes": { "bot": scopes } } });
        json!({ "manifest": manifest.to_string() })
    };
    let made = ada.does("POST", "/v1/apps", &manifest(&["chat:write", "reactions:write", "users:read"]));
    let rights = ["reach", "guests", "reads_messages"].map(|right| made["app"][right].clone());
    assert_eq!(rights, [json!("invited"), json!(false), json!(false)]);

    let bearer = format!("Bearer {}", text(&made["bot_token"]));
    let channel = private_channel(&ada, &["bot"]);
    let secret = ada.posts(&channel, &json!({ "text": "the secret plan" }));
    let own = call(&cluster, &bearer, "chat.postMessage", json!({ "channel": channel, "text": "built" }))["ts"].take();
    let slack = |method: &str, mut body: Value| {
        body["channel"] = json!(channel);
        send(&cluster, &bearer, method, &body).json
    };
    for (method, body) in [
        ("chat.update", json!({ "ts": own, "text": "deployed" })),
        ("chat.postMessage", json!({ "thread_ts": secret, "text": "noted" })),
        ("reactions.add", json!({ "timestamp": secret, "name": "eyes" })),
        ("chat.getPermalink", json!({ "message_ts": secret })),
        ("conversations.info", json!({})),
        ("conversations.members", json!({})),
        ("users.conversations", json!({ "types": "private_channel" })),
        ("users.list", json!({})),
    ] {
        let answer = slack(method, body);
        assert!(answer["ok"] == true && !answer.to_string().contains("secret plan"), "{method}: {answer}");
    }

    for method in ["conversations.history", "conversations.replies", "reactions.get", "search.messages", "pins.list"] {
        let answer = slack(method, json!({ "ts": secret, "timestamp": secret, "query": "plan" }));
        assert_eq!(answer["error"], "missing_scope", "{method}: {answer}");
    }
    let bot = Person(&cluster, &bearer);
    for path in [format!("/v1/channels/{channel}/messages"), format!("/v1/messages/{secret}"), "/v1/events".into()] {
        assert_eq!(bot.asks("GET", &path, NONE).status, 403, "{path}");
    }

    ada.does("PUT", "/v1/apps/bot", &manifest(&["chat:write", "groups:history"]));
    assert!(slack("conversations.history", json!({})).to_string().contains("the secret plan"));
}
