//! Texts, threads, blocks, pins, search, webhooks and the export.

use super::has;
use crate::support::accounts::{Person, create_channel, operator};
use crate::support::bots::{ADA, BOB, BOT, Team};
use crate::support::http::Request;
use crate::support::slack::{Socket, history, webhook};
use serde_json::{Value, json};

#[test]
fn a_bot_reads_slacks_markup_and_a_plain_token_the_typed_text() {
    let team = Team::start();
    for (typed, strict) in [
        ("@Bot, @nobody: #general #7", "<@UBOTZ9Z9Z9>, @nobody: <#CGENERALZ9|general> #7"),
        ("*@here* a < b & c &amp; é", "*<!here>* a &lt; b &amp; c &amp; é"),
        ("> https://x.example/?a=1&b=|.\r\n_@bob_", "&gt; <https://x.example/?a=1&amp;b=%7C>.\r\n_<@UBOBZ9Z9Z9>_"),
        ("[a>b](https://x.example) <tel:1|@bob>", "<https://x.example|a&gt;b> <tel:1|@bob>"),
        ("`@bob` a@bob ```\n@bob <\n``` <@bob>", "`@bob` a@bob ```\n@bob &lt;\n``` <@UBOBZ9Z9Z9>"),
    ] {
        team.typed(typed);
        has(&history(&team.cluster, &team.bot, "general")[0], json!({ "text": strict, "bot_id": null }));
        assert_eq!(history(&team.cluster, &team.ada, "general")[0]["text"], typed);
    }
    team.typed(&["#general"; 4_000].join(" "));
    let many = history(&team.cluster, &team.bot, "general")[0]["text"].to_string();
    assert!(many.starts_with("\"<#C") && many.ends_with(" #general\""), "ids make a text only a little longer");
    assert_eq!(team.ask("users.info", json!({ "user": BOB, "include_locale": true }))["user"]["locale"], "en-US");
    let markdown = json!({ "markdown_text": "## Plan" });
    assert_eq!(team.post(markdown.clone())["text"], "*Plan*");
    assert_eq!(team.bob_asks("chat.postMessage", markdown)["message"]["text"], "## Plan");
    assert_eq!(team.error("chat.update", json!({ "ts": "abc" })), "message_not_found");
    assert_eq!(team.error_for(&team.bob, "chat.update", json!({ "ts": "abc" })), "bad_timestamp");
}

#[test]
fn a_thread_comes_whole_and_search_counts_its_pages() {
    let team = Team::start();
    let ts = team.typed("Question");
    for number in 0..101 {
        team.post(json!({ "text": format!("answer {number}"), "thread_ts": ts, "reply_broadcast": number == 0 }));
    }
    let thread = &team.ask("conversations.replies", json!({ "ts": ts }))["messages"];
    has(thread, json!({ "0/reply_users": [BOT], "0/reply_users_count": 1, "101/parent_user_id": BOB }));
    has(&thread[1], json!({ "subtype": "thread_broadcast", "root/text": "Question" }));
    has(&thread[2], json!({ "subtype": null }));
    has(&history(&team.cluster, &team.bob, "general")[0], json!({ "subtype": null, "bot_id": "BBOTZ9Z9Z9" }));

    team.bob_asks("chat.postMessage", json!({ "channel": "@ada", "text": "a private answer" }));
    let found = &team.ask("search.messages", json!({ "query": "answer", "page": 2 }))["messages"];
    has(found, json!({ "total": 101, "paging/pages": 6, "matches/0/text": "answer 80" }));
    let query = json!({ "query": format!("from:<@{BOB}> in:<#CGENERALZ9|old>"), "sort_dir": "asc" });
    let found = &team.ask("search.messages", query)["messages"];
    has(found, json!({ "total": 2, "matches/0/text": "First", "matches/0/channel/name": "general" }));
    assert_eq!(team.error("search.messages", json!({})), "no_query");
}

#[test]
fn controls_get_ids_and_an_unknown_block_costs_only_itself() {
    let team = Team::start();
    let button = json!({ "type": "button", "text": { "type": "plain_text", "text": "Go" }, "value": "v".repeat(900) });
    let row = json!({ "type": "actions", "elements": [button, button] });
    let sent =
        json!({ "blocks": [{ "type": "hologram" }, row], "attachments": [{ "blocks": [row] }], "client_msg_id": "1" });
    let posted = team.post(sent.clone());
    assert_eq!(team.post(sent), posted, "a retry has the same ids");
    let stored = &history(&team.cluster, &team.bob, "general")[0];
    has(stored, json!({ "text": "", "blocks": posted["blocks"], "blocks/0/type": "actions" }));
    let id = |path: &str| stored.pointer(path).and_then(Value::as_str).expect(path);
    assert_ne!(id("/blocks/0/block_id"), id("/attachments/0/blocks/0/block_id"));
    assert_ne!(id("/blocks/0/elements/0/action_id"), id("/blocks/0/elements/1/action_id"));
    let card = team.post(json!({ "text": "Summary", "blocks": [{ "type": "divider" }, { "type": "plan" }] }));
    assert!(card["blocks"][1]["block_id"].is_string(), "{card}");
    assert_eq!(team.ask("search.messages", json!({ "query": "summary" }))["messages"]["total"], 1, "people see it");
    let long = json!({ "text": "Choose", "blocks": vec![row; 20] });
    assert_eq!(team.error("chat.postMessage", long.clone()), "msg_blocks_too_long");
    has(&team.bob_asks("chat.postMessage", long), json!({ "message/text": "Choose", "message/blocks": null }));
}

#[test]
fn a_streamed_answer_grows_and_ends_in_slacks_markup() {
    let team = Team::start();
    let task = json!([{ "type": "task_update", "id": "1", "title": "Looking for <!channel>" }]);
    let ts = team.ask("chat.startStream", json!({ "channel": "general", "chunks": task }))["ts"].take();
    let newest = || history(&team.cluster, &team.bob, "general").remove(0);
    let with = |name: &str, value: Value| json!({ "channel": "general", "ts": ts, name: value });
    let begun = Person(&team.cluster, &team.bob).does("GET", "/v1/channels/general/messages", &Value::Null);
    has(&begun["messages"][0], json!({ "text": "…", "stream/status": "Looking for <!channel>" }));
    team.ask("chat.appendStream", with("markdown_text", json!("It is **li")));
    team.ask("chat.appendStream", with("chunks", json!([{ "type": "markdown_text", "text": "ve** " }])));
    assert_eq!(
        team.error_for(&team.bob, "chat.appendStream", with("markdown_text", json!("x"))),
        "message_not_owned_by_app"
    );
    assert_eq!(team.error("chat.appendStream", with("markdown_text", json!("x".repeat(40_000)))), "msg_too_long");
    let mut last = with("markdown_text", json!("now"));
    last["blocks"] = json!([{ "type": "context", "elements": [{ "type": "mrkdwn", "text": "by a model" }] }]);
    team.ask("chat.stopStream", last);
    has(
        &newest(),
        json!({ "ts": ts, "text": "It is *live* now", "blocks/0/text/text": "It is *live* now", "blocks/1/type": "context" }),
    );
    assert_eq!(team.error("chat.appendStream", with("markdown_text", json!("x"))), "message_not_in_streaming_state");
}

#[test]
fn only_a_bots_markdown_block_becomes_a_section() {
    let (team, blocks) = (Team::start(), json!([{ "type": "markdown", "text": "## a *b*" }]));
    has(
        &team.post(json!({ "blocks": blocks })),
        json!({ "blocks/0/type": "section", "blocks/0/text/text": "*a _b_*" }),
    );
    has(
        &team.bob_asks("chat.postMessage", json!({ "channel": "general", "blocks": blocks })),
        json!({ "message/blocks": blocks }),
    );
}

#[test]
fn a_long_streamed_answer_ends_with_its_footer_and_buttons() {
    let (team, answer) = (Team::start(), "長".repeat(30_000));
    let ts = team.ask("chat.startStream", json!({ "channel": "general", "markdown_text": answer }))["ts"].take();
    let wrong = json!({ "channel": "general", "ts": ts, "chunks": [{ "type": "blocks", "blocks": [7] }] });
    assert_eq!(team.error("chat.appendStream", wrong), "invalid_blocks");
    let button = json!({ "type": "button", "text": "Good", "action_id": "good" });
    let footer = json!({ "type": "context", "elements": [{ "type": "mrkdwn", "text": "by a model" }] });
    let blocks = json!([footer, { "type": "actions", "elements": [button] }]);
    let stopped =
        team.ask("chat.stopStream", json!({ "channel": "general", "ts": ts, "markdown_text": ".", "blocks": blocks }));
    has(
        &stopped["message"],
        json!({ "text": format!("{answer}.\nby a model"), "blocks/0/elements/0/action_id": "good" }),
    );
}

#[actix_rt::test]
async fn events_of_messages_have_slacks_forms() {
    let team = Team::start();
    let mut socket = Socket::open(&team.cluster, &team.bot, "apps.connections.open").await;
    let mut next = async |expected: Value| has(&socket.next_event().await, expected);
    let posted = team.bob_asks("chat.postMessage", json!({ "channel": "@bot", "text": "@bot hi" }));
    next(json!({ "type": "im_created", "user": BOB, "channel/name": null })).await;
    next(json!({ "type": "message", "text": "<@UBOTZ9Z9Z9> hi", "channel_type": "im" })).await;
    let it = || json!({ "channel": posted["channel"], "ts": posted["ts"], "timestamp": posted["ts"], "text": "new" });
    team.bob_asks("chat.update", it());
    next(json!({ "message/text": "new", "previous_message/text": "" })).await;
    assert_eq!(team.error("pins.remove", it()), "no_pin");
    team.bob_asks("pins.add", it());
    next(json!({ "type": "star_added" })).await;
    next(json!({ "type": "pin_added", "channel_id": posted["channel"] })).await;
    assert_eq!(
        ["pins.add", "pins.remove"].map(|method| team.error(method, it())),
        ["already_pinned", "restricted_action"]
    );
    has(
        &team.ask("pins.list", it())["items"][0],
        json!({ "created_by": BOB, "message/pinned_to/0": posted["channel"] }),
    );
    for method in ["pins.list", "stars.add"] {
        assert_eq!(team.error_for(&team.ada, method, it()), "channel_not_found");
    }
    team.bob_asks("chat.delete", it());
    next(json!({ "deleted_ts": posted["ts"], "previous_message/user": BOB })).await;
}

#[test]
fn a_webhook_takes_ansibles_path_and_writes_to_a_user_unless_it_is_a_persons() {
    let team = Team::start();
    let post = |path: &str, to: &str| {
        team.cluster.insist(&Request::with_body("POST", path, &json!({ "text": "Alert", "channel": to }))).status
    };
    create_channel(&team.cluster, "general");
    let made = operator(&team.cluster, &["webhook", "create", "general"]);
    let secret = made["url"].as_str().and_then(|url| url.rsplit('/').next()).expect("a secret");
    let path = format!("/services/hooks/incoming-webhook?token={secret}");
    assert_eq!(["", "@bot", BOT, "@nobody"].map(|to| post(&path, to)), [200, 200, 200, 404]);
    operator(&team.cluster, &["token", "revoke", "webhook", made["id"].as_str().expect("an id")]);
    assert_eq!(post(&path, "@bot"), 404);
    let direct = &team.ask("conversations.list", json!({ "types": "im" }))["channels"][0];
    has(direct, json!({ "name": null }));
    let told = team.ask("conversations.history", json!({ "channel": direct["id"] }));
    has(&told, json!({ "messages/1/subtype": "bot_message", "messages/2": null }));
    assert_eq!(post(&webhook(&team.cluster, &["general", "--user", "bob"]), ADA), 404);
}

#[test]
fn the_export_has_titles_ids_and_whole_links() {
    let team = Team::start();
    let channel = &team.ask("conversations.create", json!({ "name": "general", "is_private": true }))["channel"]["id"];
    let sent = json!({ "files": [{ "id": team.upload("abc") }], "channel_id": channel, "initial_comment": "@bob" });
    team.ask("files.completeUploadExternal", sent);
    let path = team.cluster.path("out.zip");
    operator(&team.cluster, &["export", "slack", "--private", &path.to_string_lossy()]);
    let mut zip = zip::ZipArchive::new(std::fs::File::open(path).expect("the export")).expect("an archive");
    let day = zip.file_names().flatten().find(|name| name.starts_with("general-2/")).map(String::from).expect("a day");
    let [groups, day] = ["groups.json", &day]
        .map(|name| serde_json::from_reader::<_, Value>(zip.by_name(name).expect(name)).expect("JSON"));
    has(&groups[0], json!({ "name": "general-2" }));
    has(&day[0], json!({ "text": "<@UBOBZ9Z9Z9>", "subtype": "file_share" }));
    assert!(day[0]["files"][0]["url_private"].as_str().is_some_and(|url| url.starts_with("http://")), "{day}");
}
