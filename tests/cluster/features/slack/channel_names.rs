//! The channel that a name or a title leads a program to.

use crate::support::accounts::{Person, add_user, closed, operator};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::Request;
use crate::support::slack::{ANN, call, send};
use crate::support::web_socket::Wire;
use serde_json::{Value, json};

/// Creates a private channel, and returns its id.
fn private(cluster: &Cluster, creator: &str, title: &str, members: &[&str]) -> Value {
    let open = Request::with_body("POST", "/v1/conversations", &json!({ "title": title, "members": members }));
    let reply = cluster.insist(&open.with("Authorization", creator));
    assert_eq!(reply.status, 201, "{reply:?}");
    reply.json["channel"]["name"].clone()
}

fn public(cluster: &Cluster, creator: &str, name: &str) -> Value {
    call(cluster, creator, "conversations.create", json!({ "name": name }))["channel"]["id"].clone()
}

/// The id of the channel that got the post, or else the error.
fn post_to(cluster: &Cluster, bearer: &str, to: &str) -> Value {
    let answer = send(cluster, bearer, "chat.postMessage", &json!({ "channel": to, "text": "alert" })).json;
    answer[if answer["ok"] == true { "channel" } else { "error" }].clone()
}

#[test]
fn a_channel_of_another_user_neither_silences_a_bot_nor_takes_over_its_posts() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (ada, bot, poster) = (&tokens["admin"], &tokens["member"], &tokens["post"]);
    private(&cluster, ada, "alerts", &["bob"]);
    let alerts = public(&cluster, ada, "alerts");
    let later = private(&cluster, ada, "Alerts", &["bob"]);
    // A bot that answers commands can be made to write anywhere.
    assert_eq!(post_to(&cluster, bot, later.as_str().expect("an id")), later);
    assert_eq!(post_to(&cluster, bot, "alerts"), "invalid_arguments", "it may mean the older private channel");
    for bearer in [bot, poster] {
        assert_eq!(post_to(&cluster, bearer, "#alerts"), alerts);
    }

    let ops = private(&cluster, ada, "ops", &["bob"]);
    assert_eq!(post_to(&cluster, bot, "#ops"), ops);
    private(&cluster, ada, "ops", &["bob"]);
    assert_eq!(post_to(&cluster, bot, "#ops"), ops);
    public(&cluster, ada, "ops");
    assert_eq!(post_to(&cluster, bot, "#ops"), ops, "a new public channel must not get the private posts");
    assert_eq!(post_to(&cluster, poster, "#ops"), "invalid_arguments");

    operator(&cluster, &["user", "add", "eve"]);
    let eve =
        format!("Bearer {}", operator(&cluster, &["token", "create", "eve", "t"])["token"].as_str().expect("a token"));
    private(&cluster, ada, "payroll", &["bob"]);
    public(&cluster, &eve, "payroll");
    assert_eq!(post_to(&cluster, bot, "#payroll"), "invalid_arguments", "the bot has not written there yet");

    private(&cluster, ada, "rollout", &["bob"]);
    let trap = private(&cluster, &eve, "rollout", &["bob"]);
    assert_eq!(post_to(&cluster, bot, trap.as_str().expect("an id")), trap);
    assert_eq!(post_to(&cluster, bot, "rollout"), "invalid_arguments", "a command can make a bot write");
    private(&cluster, ada, "#legal", &["bob"]);
    public(&cluster, &eve, "legal");
    assert_eq!(post_to(&cluster, bot, "#legal"), "invalid_arguments");
    let customers = private(&cluster, ada, "CUSTOMERS", &["bob"]);
    assert_eq!(post_to(&cluster, bot, "#CUSTOMERS"), customers);

    for _ in 0..2 {
        private(&cluster, ada, "twins", &["bob"]);
    }
    assert_eq!(post_to(&cluster, bot, "twins"), "invalid_arguments", "nothing tells the two apart");
}

#[test]
fn a_name_that_has_led_a_bot_to_a_channel_leads_there_or_fails() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let bot = &tokens["member"];
    let eve = format!("Bearer {}", add_user(&cluster, "eve"));
    let path = |channel: &Value| format!("/v1/channels/{}", channel.as_str().expect("a name"));

    let payroll = private(&cluster, ada.1, "payroll", &["bob"]);
    assert_eq!(post_to(&cluster, bot, "#payroll"), payroll);
    private(&cluster, &eve, "payroll", &["bob"]);
    ada.does("PATCH", &path(&payroll), &json!({ "title": "payroll-2027" }));
    assert_eq!(["#payroll", "Payroll"].map(|name| post_to(&cluster, bot, name)), [payroll.clone(), payroll]);

    let legal = private(&cluster, ada.1, "legal", &["bob"]);
    assert_eq!(post_to(&cluster, bot, "#legal"), legal);
    public(&cluster, &eve, "legal");
    ada.does("DELETE", &format!("{}/members?user=bob", path(&legal)), &Value::Null);
    assert_eq!(post_to(&cluster, bot, "#legal"), "channel_not_found");
    assert_eq!(post_to(&cluster, &tokens["post"], "#legal"), "invalid_arguments");

    let older = private(&cluster, &eve, "builds", &[]);
    let builds = public(&cluster, ada.1, "builds");
    assert_eq!(post_to(&cluster, bot, "#builds"), builds);
    Person(&cluster, &eve).does("POST", &format!("{}/members", path(&older)), &json!({ "handle": "bob" }));
    assert_eq!(post_to(&cluster, bot, older.as_str().expect("an id")), older);
    assert_eq!(post_to(&cluster, bot, "#builds"), builds);
}

#[test]
fn an_older_channel_that_gets_the_name_later_takes_no_posts() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (ada, bot) = (&tokens["admin"], &tokens["member"]);
    let change = |name: &str, body: Value| {
        let path = format!("/v1/channels/{name}");
        assert_eq!(cluster.insist(&Request::with_body("PATCH", &path, &body).with("Authorization", ada)).status, 200);
    };
    public(&cluster, ada, "old");
    let trap = private(&cluster, ada, "trap", &["bob"]);
    let key = trap.as_str().expect("a name");
    assert_eq!(post_to(&cluster, bot, key), trap);
    let (alerts, builds) = (private(&cluster, ada, "alerts", &["bob"]), public(&cluster, ada, "builds"));
    assert_eq!(post_to(&cluster, bot, "#alerts"), alerts);

    change("old", json!({ "name": "alerts" }));
    change(key, json!({ "title": "alerts" }));
    change(alerts.as_str().expect("a name"), json!({ "title": "Alerts" }));
    assert_eq!(post_to(&cluster, bot, "#alerts"), alerts);
    change(key, json!({ "title": "builds" }));
    assert_eq!(post_to(&cluster, bot, "#builds"), builds);
}

#[test]
fn a_restored_channel_takes_no_private_posts_under_any_of_its_names() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (ada, bot) = (Person(&cluster, &tokens["admin"]), &tokens["member"]);
    public(&cluster, ada.1, "payroll");
    ada.does("PATCH", "/v1/channels/payroll", &json!({ "name": "hr" }));
    ada.does("DELETE", "/v1/channels/payroll", &Value::Null);
    let [payroll, _] = ["payroll", "hr"].map(|title| private(&cluster, ada.1, title, &["bob"]));
    assert_eq!(post_to(&cluster, bot, "#payroll"), payroll);
    ada.does("PUT", "/v1/channels/payroll", &Value::Null);
    assert_eq!(["#payroll", "#hr"].map(|name| post_to(&cluster, bot, name)), [payroll, json!("invalid_arguments")]);
}

#[test]
fn the_new_name_of_a_channel_serves_bots_streams_and_operators() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (ada, bot) = (Person(&cluster, &tokens["admin"]), &tokens["member"]);
    let id = public(&cluster, ada.1, "old");
    ada.does("PATCH", "/v1/channels/old", &json!({ "name": "new" }));
    let mut socket = Wire::open(cluster.client_ports[0], "/v1/socket?channel=new", &[("Authorization", bot)]);
    let posted = call(&cluster, bot, "chat.postMessage", json!({ "channel": "#new", "text": "one" }));
    let edited = call(&cluster, bot, "chat.update", json!({ "channel": "new", "ts": posted["ts"], "text": "two" }));
    assert_eq!([&posted["channel"], &edited["channel"]], [&id; 2]);
    assert_eq!(socket.hear("message_posted")["message"]["id"], posted["ts"]);

    let twin = private(&cluster, ada.1, "new", &[]);
    ada.posts(twin.as_str().expect("a name"), &json!({ "text": "secret" }));
    assert_eq!(operator(&cluster, &["retain", "#new", "30"])["channel"], "old");
    let path = cluster.path("out.jsonl");
    operator(&cluster, &["export", "jsonl", &path.to_string_lossy(), "--private", "--channel", "#new"]);
    let exported = std::fs::read_to_string(path).expect("an export");
    assert!(exported.contains("two") && !exported.contains("secret"), "{exported}");

    let files = [("users.json", json!([])), ("channels.json", json!([{ "id": "C00000001", "name": "new" }]))];
    let report =
        operator(&cluster, &["import", "slack", &crate::support::samples::archive(&cluster.path("slack"), &files)]);
    assert!(report["renamed"]["#new"].is_string(), "{report}");
}

#[test]
fn a_revoked_token_learns_nothing_and_a_token_for_posts_finds_no_title() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (member, poster) = (&tokens["member"], &tokens["post"]);
    let team = private(&cluster, member, "Ops team", &[]);
    assert_eq!(post_to(&cluster, member, "Ops team"), team);
    let titles = |bearer| ["Ops team", "No such team"].map(|title| post_to(&cluster, bearer, title));
    assert_eq!(titles(poster), ["channel_not_found"; 2]);
    assert_eq!(call(&cluster, poster, "emoji.list", json!({}))["emoji"], json!({}));

    let listed = operator(&cluster, &["token", "list", "bob"]);
    let token = listed["tokens"].as_array().expect("tokens").iter().find(|token| token["name"] == "member");
    operator(&cluster, &["token", "revoke", "bob", token.and_then(|token| token["id"].as_str()).expect("an id")]);
    assert_eq!(titles(member), ["invalid_auth"; 2]);
    for bearer in [member.as_str(), ANN] {
        assert_eq!(send(&cluster, bearer, "emoji.list", &json!({})).json["error"], "invalid_auth");
    }
}
