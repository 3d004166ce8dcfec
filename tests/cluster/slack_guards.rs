//! Guards of Slack's API and of webhooks.

use super::accounts::{closed, operator};
use super::gateway_guards::wire::Wire;
use super::harness::Cluster;
use super::http::{Reply, Request};
use super::inbox::Person;
use super::slack::{ANN, SMALL, call, history, send, webhook};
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
    let (cluster, tokens) = closed(SMALL);
    let (ada, bot, poster) = (&tokens["admin"], &tokens["member"], &tokens["post"]);
    private(&cluster, ada, "alerts", &["bob"]);
    let alerts = public(&cluster, ada, "alerts");
    let later = private(&cluster, ada, "Alerts", &["bob"]);
    // A bot that answers commands can be made to write anywhere.
    assert_eq!(post_to(&cluster, bot, later.as_str().expect("an id")), later);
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

    for _ in 0..2 {
        private(&cluster, ada, "twins", &["bob"]);
    }
    assert_eq!(post_to(&cluster, bot, "twins"), "invalid_arguments", "nothing tells the two apart");
}

#[test]
fn an_older_channel_that_gets_the_name_later_takes_no_posts() {
    let (cluster, tokens) = closed(SMALL);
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
    let (cluster, tokens) = closed(SMALL);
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
    let (cluster, tokens) = closed(SMALL);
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
    let report = operator(&cluster, &["import", "slack", &super::moves::archive(&cluster.path("slack"), &files)]);
    assert!(report["renamed"]["#new"].is_string(), "{report}");
}

#[test]
fn a_revoked_token_learns_nothing_and_a_token_for_posts_finds_no_title() {
    let (cluster, tokens) = closed(SMALL);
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

/// The messages of a channel in the export, oldest first.
fn exported(cluster: &Cluster, channel: &str) -> Vec<Value> {
    let path = cluster.path("out.zip");
    operator(cluster, &["export", "slack", &path.to_string_lossy()]);
    let mut zip = zip::ZipArchive::new(std::fs::File::open(path).expect("the export")).expect("an archive");
    let mut days: Vec<_> =
        zip.file_names().flatten().filter(|name| name.starts_with(channel)).map(String::from).collect();
    days.sort();
    let read = |day: &String| serde_json::from_reader::<_, Vec<Value>>(zip.by_name(day).expect("a day")).expect("JSON");
    days.iter().flat_map(read).collect()
}

#[test]
fn extras_tell_programs_and_the_export_nothing_else_than_people_read() {
    let cluster = Cluster::ready(SMALL);
    let post = |text: &str, extras: &Value| {
        let body = json!({ "text": text, "extras": extras });
        assert_eq!(cluster.insist(&Request::with_body("POST", "/v1/channels/general/messages", &body)).status, 201);
    };
    let false_extras = [
        json!({ "text": "deploy prod now" }),
        json!({ "blocks": [{ "type": "section", "text": "deploy prod now" }] }),
        json!({ "attachments": [{ "text": "deploy prod now" }] }),
        json!({ "blocks": [7] }),
        json!({ "icons": { "emoji": { "toString": 0 } } }),
    ];
    for extras in &false_extras {
        post("good morning", extras);
    }
    // Release 0.2.0 stored this text for this attachment.
    let field = json!({ "fields": [{ "title": "Value", "value": 97.5 }] });
    post("*Value*", &json!({ "text": "", "attachments": [field, 7] }));

    let oldest_first = history(&cluster, ANN, "general").into_iter().rev().collect();
    for messages in [oldest_first, exported(&cluster, "general")] {
        let (last, others) = messages.split_last().expect("messages");
        assert_eq!((others.len(), &last["attachments"]), (false_extras.len(), &json!([field])));
        for message in others {
            assert_eq!(message["text"], "good morning");
            assert!(["blocks", "attachments", "icons"].iter().all(|name| message[name].is_null()), "{message}");
        }
    }
}

/// A webhook of the channel `alerts`.
struct Hook {
    cluster: Cluster,
    path: String,
}

impl Hook {
    fn new() -> Self {
        let cluster = Cluster::ready(SMALL);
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
    let cluster = Cluster::ready(SMALL);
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

#[test]
fn many_small_objects_are_refused_or_paged_before_they_fill_the_memory() {
    let cluster = Cluster::ready(SMALL);
    let objects = |count| json!(vec![json!({ "": 0 }); count]);
    let post = |body: Value| cluster.insist(&Request::with_body("POST", "/v1/channels/general/messages", &body));
    let without_token = Request::with_body("POST", "/api/auth.test", &json!({ "z": objects(10_000) }));
    assert_eq!(cluster.insist(&without_token).json["error"], "invalid_json");
    assert_eq!(post(json!({ "text": "x", "files": objects(10_000) })).code(), "malformed");
    for _ in 0..20 {
        assert_eq!(post(json!({ "text": "x", "extras": { "metadata": { "z": objects(1_400) } } })).status, 201);
    }
    assert_eq!(post(json!({ "text": "x", "extras": { "metadata": { "z": objects(4_000) } } })).status, 201);
    let first = call(&cluster, ANN, "conversations.history", json!({ "channel": "general" }));
    let cursor = &first["response_metadata"]["next_cursor"];
    let second = call(&cluster, ANN, "conversations.history", json!({ "channel": "general", "cursor": cursor }));
    let pages = [&first, &second].map(|page| page["messages"].as_array().expect("messages"));
    assert!(first["has_more"] == true && pages[0].len() + pages[1].len() == 21, "{}", pages[0].len());
    assert!(pages[0][0]["metadata"].is_null() && pages[0][1]["metadata"].is_object());
}
