//! With accounts, a mistyped or ambiguous name never publishes a text.

use crate::support::accounts::{Person, closed, command, send};
use crate::support::assistant::{Flow, allow, terms};
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::Request;
use crate::support::slack::webhook;
use crate::support::web_socket::Wire;
use serde_json::{Value, json};

fn public_channels(person: &Person<'_>) -> Vec<Value> {
    let listed = person.does("GET", "/v1/channels", &Value::Null);
    listed["channels"].as_array().expect("a list").iter().map(|channel| channel["name"].clone()).collect()
}

fn texts(person: &Person<'_>, channel: &str) -> Vec<Value> {
    let page = person.does("GET", &format!("/v1/channels/{channel}/messages?order=asc"), &Value::Null);
    page["messages"].as_array().expect("a list").iter().map(|message| message["text"].clone()).collect()
}

/// Returns the generated name.
fn open_private(person: &Person<'_>, title: &str) -> String {
    let opened = person.does("POST", "/v1/conversations", &json!({ "title": title, "members": [] }));
    opened["channel"]["name"].as_str().expect("a name").to_owned()
}

fn post_to_hook(cluster: &Cluster, path: &str, body: &Value) -> u16 {
    cluster.insist(&Request::with_body("POST", path, body)).status
}

#[test]
fn with_accounts_only_a_request_to_create_a_channel_creates_one() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let text = json!({ "text": "the offer" });

    let posted = ada.asks("POST", "/v1/channels/hirng/messages", &text);
    assert_eq!((posted.status, posted.code()), (404, "channel_not_found"));
    let rich = json!({ "text": "the offer", "extras": { "to": "kim" } });
    assert_eq!(ada.asks("POST", "/v1/channels/hirng/messages", &rich).code(), "channel_not_found");
    assert_eq!(ada.asks("POST", "/v1/channels/hirng/files?name=offer.json", &text).code(), "channel_not_found");

    let mut socket = Wire::open(cluster.client_ports[0], "/v1/socket", &[("Authorization", &tokens["admin"])]);
    socket.say(&json!({ "n": 1, "method": "POST", "path": "/v1/channels/hirng/messages", "body": text }));
    assert_eq!(socket.hear("answer")["body"]["code"], "channel_not_found");

    let (is_done, said) = command(&cluster, Some(&tokens["admin"]), &["post", "bob", "your salary"]);
    assert!(!is_done && said.contains("lockstep channels --create bob"), "{said}");
    let (is_done, said) = command(&cluster, None, &["webhook", "create", "alrts"]);
    assert!(!is_done && said.contains("there is no channel alrts"), "{said}");
    assert_eq!(public_channels(&ada), [""; 0]);

    ada.does("PUT", "/v1/channels/hiring", &Value::Null);
    assert_eq!(ada.asks("POST", "/v1/channels/hiring/messages", &text).status, 201);
}

#[test]
fn with_accounts_a_webhook_does_not_restore_its_channel_and_the_admins_hear_of_it() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    ada.does("PUT", "/v1/channels/alerts", &Value::Null);
    let path = webhook(&cluster, &["alerts"]);
    ada.does("DELETE", "/v1/channels/alerts", &Value::Null);

    assert_eq!(post_to_hook(&cluster, &path, &json!({ "text": "the disk is full" })), 404);
    let push = json!({
        "ref": "refs/heads/main", "before": "1", "after": "2", "sender": { "login": "bob" },
        "repository": { "full_name": "acme/shop", "html_url": "https://example.com/acme/shop", "default_branch": "main" },
        "commits": [{ "id": "2", "message": "Fix it", "url": "https://example.com/acme/shop/commit/2" }],
    });
    assert_eq!(cluster.insist(&Request::with_body("POST", &path, &push).with("X-GitHub-Event", "push")).status, 404);
    assert_eq!(public_channels(&ada), [""; 0]);
    assert!(ada.is_told("no longer exists"));
}

#[test]
fn a_post_to_a_name_that_also_fits_an_older_private_channel_is_refused() {
    let (cluster, tokens) = closed(SMALL);
    let [ada, bob, script] = ["admin", "member", "post"].map(|role| Person(&cluster, &tokens[role]));
    let private = open_private(&ada, "Hiring");
    bob.does("PUT", "/v1/channels/hiring", &Value::Null);
    let first = bob.posts("Hiring", &json!({ "text": "not yet a member" }));
    ada.does("POST", &format!("/v1/channels/{private}/members"), &json!({ "handle": "bob" }));

    let offer = json!({ "text": "the offer" });
    let later = json!({ "text": "the offer", "at": "2020-01-01T00:00:00Z" });
    let reminder = json!({ "text": "the offer", "at": "2020-01-01T00:00:00Z", "channel": "hiring" });
    for refused in [
        bob.asks("POST", "/v1/channels/Hiring/messages", &offer),
        script.asks("POST", "/v1/channels/hiring/messages", &offer),
        bob.asks("POST", "/v1/channels/hiring/scheduled", &later),
        bob.asks("POST", "/v1/reminders", &reminder),
        ada.asks("POST", "/v1/webhooks", &json!({ "channel": "hiring" })),
    ] {
        let detail = refused.json["detail"].as_str().unwrap_or_default();
        assert!(refused.status == 400 && detail.contains(&private) && detail.contains("#hiring"), "{refused:?}");
    }
    let (is_done, said) = command(&cluster, Some(&tokens["member"]), &["post", "Hiring", "the offer"]);
    assert!(!is_done && said.contains(&private), "{said}");
    allow(&ada, "all");
    let assistant = Flow::register(Person(&cluster, &tokens["member"])).connect(&terms(true, Value::Null));
    let refused = assistant.tries("send_message", json!({ "channel": "hiring", "text": "the offer" }));
    assert!(refused.is_err_and(|reason| reason.contains(&private)));

    bob.posts("%23hiring", &json!({ "text": "exact" }));
    bob.posts("hiring", &json!({ "text": "reply", "thread": first }));
    assert!(command(&cluster, Some(&tokens["member"]), &["post", "#hiring", "command"]).0);
    bob.posts(&private, &offer);
    assert_eq!(texts(&bob, "hiring"), ["not yet a member", "exact", "reply", "command"]);
    assert_eq!(texts(&bob, &private), ["the offer"]);
}

#[test]
fn a_webhook_that_names_another_channel_is_refused_if_it_may_mean_a_private_one() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let private = open_private(&ada, "security");
    ada.does("POST", "/v1/webhooks", &json!({ "channel": private }));
    for channel in ["alerts", "security"] {
        ada.does("PUT", &format!("/v1/channels/{channel}"), &Value::Null);
    }
    let path = webhook(&cluster, &["alerts"]);

    assert_eq!(post_to_hook(&cluster, &path, &json!({ "text": "a leak", "channel": "security" })), 404);
    assert_eq!(post_to_hook(&cluster, &path, &json!({ "text": "meant", "channel": "#security" })), 200);
    assert_eq!(texts(&ada, "security"), ["meant"]);
}

#[test]
fn an_operators_command_refuses_an_older_namesake_and_no_younger_one_stops_a_program() {
    let (cluster, tokens) = closed(SMALL);
    let bob = Person(&cluster, &tokens["member"]);
    let older = open_private(&bob, "plans");
    for channel in ["plans", "builds"] {
        bob.does("PUT", &format!("/v1/channels/{channel}"), &Value::Null);
    }
    open_private(&bob, "builds");

    for arguments in [["retain", "plans", "30"], ["webhook", "create", "plans"]] {
        let (is_done, said) = command(&cluster, None, &arguments);
        assert!(!is_done && said.contains("'#plans'") && said.contains(&older), "{said}");
    }
    for channel in ["#plans", "builds"] {
        assert!(command(&cluster, None, &["webhook", "create", channel]).0, "{channel}");
    }
    assert_eq!(bob.asks("POST", "/v1/channels/builds/messages", &json!({ "text": "green" })).status, 201);
}

#[test]
fn commands_show_the_current_name_of_a_renamed_channel() {
    let (cluster, tokens) = closed(SMALL);
    let token = tokens["admin"].as_str();
    let run = |token, arguments: &[&str]| {
        let (has_succeeded, output) = command(&cluster, token, arguments);
        assert!(has_succeeded, "{arguments:?}: {output}");
        output
    };
    run(Some(token), &["channels", "--create", "proj-x"]);
    let posted: Value = run(Some(token), &["post", "proj-x", "launch", "--json"]).parse().expect("JSON");
    run(Some(token), &["star", posted["message"]["id"].as_str().expect("an id")]);
    run(None, &["group", "add", "crew", "--channels", "proj-x"]);
    assert_eq!(send(&cluster, token, ("PATCH", "/v1/channels/proj-x"), json!({ "name": "apollo" })).status, 200);

    for (token, arguments) in [
        (Some(token), &["channels"][..]),
        (Some(token), &["search", "launch"]),
        (Some(token), &["stars"]),
        (None, &["group", "list"]),
        (None, &["retain", "apollo", "0"]),
    ] {
        let output = run(token, arguments);
        assert!(output.contains("apollo"), "{arguments:?}: {output}");
        assert!(!output.contains("proj-x"), "{arguments:?}: {output}");
    }
}
