//! Slack's API on the wire: the requests and frames of Node's clients, failovers, limits and private channels.

mod channel_names;
mod extras;

use crate::support::accounts::{closed, operator};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, SMALL_WITH_EDITS};
use crate::support::http::Request;
use crate::support::slack::{ANN, Socket, call, history, send, webhook};
use awc::ws::Frame;
use serde_json::{Value, json};

#[actix_rt::test]
async fn the_requests_and_frames_of_nodes_clients_are_answered() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    assert_eq!(call(&cluster, ANN, "auth.test", json!({}))["user"], "ann");
    let mut rtm = Socket::open(&cluster, ANN, "rtm.connect").await;
    let mut app = Socket::open(&cluster, ANN, "apps.connections.open").await;
    rtm.say(json!({ "type": "ping", "id": 1 })).await;
    assert_eq!(rtm.until("/type", "pong").await["reply_to"], 1);

    let channel = call(&cluster, ANN, "conversations.create", json!({ "name": "plans" }))["channel"]["id"].clone();
    let sent = json!({
        "channel": channel, "text": "a & b", "unfurl_links": false, "attachments": [{ "text": "below" }],
        "blocks": [{ "type": "divider" }], "metadata": { "event_type": "build", "event_payload": { "n": 7 } },
    });
    let ts = call(&cluster, ANN, "chat.postMessage", sent.clone())["ts"].clone();
    assert_eq!(rtm.until("/type", "channel_created").await["channel"]["id"], channel);
    let (event, envelope) = (rtm.until("/type", "message").await, app.until("/payload/event/type", "message").await);
    app.say(json!({ "envelope_id": envelope["envelope_id"], "payload": {} })).await;
    for field in ["channel", "text", "attachments", "blocks", "metadata"] {
        assert_eq!([&event[field], &envelope["payload"]["event"][field]], [&sent[field]; 2], "{field}");
    }
    for (method, event) in [("stars.add", "star_added"), ("stars.remove", "star_removed")] {
        call(&cluster, ANN, method, json!({ "channel": channel, "timestamp": ts }));
        assert_eq!(rtm.until("/type", event).await["item"]["message"]["ts"], ts);
    }
    assert!(matches!(rtm.frame().await, Some(Frame::Ping(_))), "pings keep a quiet socket open");
    cluster.gateways[0].signal(nix::sys::signal::Signal::SIGTERM);
    rtm.until("/type", "goodbye").await;
    app.until("/type", "disconnect").await;
}

#[test]
fn an_election_is_a_slow_answer_and_doubles_no_post() {
    let mut cluster = Cluster::ready(DEMO);
    call(&cluster, ANN, "conversations.create", json!({ "name": "plans" }));
    let post = json!({ "channel": "#plans", "text": "once", "client_msg_id": "m-1" });
    let first = call(&cluster, ANN, "chat.postMessage", post.clone());
    let (_, primary) = cluster.primary();
    cluster.node(primary).kill();
    assert_eq!(call(&cluster, ANN, "chat.postMessage", post)["ts"], first["ts"]);
    assert_eq!(history(&cluster, ANN, "plans").len(), 1);
}

#[test]
fn edits_through_either_api_reach_slacks_clients() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    assert_eq!(cluster.post("plans", "first").status, 201);
    let post = json!({ "channel": "plans", "text": "secret", "attachments": [{ "text": "secret, too" }] });
    let ts = call(&cluster, ANN, "chat.postMessage", post)["ts"].clone();
    let path = format!("/v1/messages/{}", ts.as_str().expect("an id"));
    let edit = Request::with_body("PATCH", &path, &json!({ "text": "removed" })).with("Lockstep-User", "ann");
    assert_eq!(cluster.insist(&edit).status, 200);
    let message = &history(&cluster, ANN, "plans")[0];
    assert!(message["text"] == "removed" && !message.to_string().contains("secret"), "{message}");

    let update =
        Request::with_body("POST", "/api/chat.update", &json!({ "channel": "plans", "ts": ts, "text": "new" }));
    let update = update.with("Authorization", ANN).with("Idempotency-Key", "u");
    for _ in 0..2 {
        let answer = cluster.insist(&update).json;
        assert!(answer["text"] == "new" && !answer.to_string().contains("secret"), "{answer}");
    }
}

#[test]
fn the_history_passes_deleted_messages_with_a_few_reads() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    let post = |text: &str| call(&cluster, ANN, "chat.postMessage", json!({ "channel": "plans", "text": text }));
    assert_eq!(cluster.post("plans", "first").status, 201);
    post("second");
    // More than the reads of one request, so a read for each of them would not reach "second".
    for _ in 0..30 {
        call(&cluster, ANN, "chat.delete", json!({ "channel": "plans", "ts": post("noise")["ts"] }));
    }

    let page = |cursor| {
        call(&cluster, ANN, "conversations.history", json!({ "channel": "plans", "limit": 1, "cursor": cursor }))
    };
    let newest = page(json!(""));
    let next = page(newest["response_metadata"]["next_cursor"].clone());
    let texts = |page: &Value| {
        Vec::from_iter(page["messages"].as_array().expect("a list").iter().map(|one| one["text"].clone()))
    };
    assert_eq!([texts(&newest), texts(&next)], [[json!("second")], [json!("first")]]);
    assert_eq!(next["has_more"], false);
}

#[test]
fn webhooks_take_long_alerts_and_have_keys_of_their_own() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    let long = "x".repeat(35_000);
    for channel in ["one", "two"] {
        assert_eq!(cluster.post(channel, channel).status, 201);
        let path = webhook(&cluster, &[channel]);
        let alert = Request::with_body("POST", &path, &json!({ "attachments": [{ "text": long }] }));
        let alert = alert.with("Idempotency-Key", "build-7");
        assert_eq!([cluster.insist(&alert).status, cluster.insist(&alert).status], [200; 2]);
        let messages = history(&cluster, ANN, channel);
        assert!(messages.len() == 2 && messages[0]["text"] == long.as_str());
        assert!(messages[0]["bot_id"].is_string(), "bots must not take the alert for a person's message");
    }
}

#[test]
fn over_the_limit_the_api_says_429_and_a_webhook_503() {
    let mut cluster = Cluster::ready(SMALL_WITH_EDITS);
    assert_eq!(cluster.post("alerts", "first").status, 201);
    let path = webhook(&cluster, &["alerts"]);
    cluster.gateways[0].kill();
    cluster.gateways[0].set_variable("LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX", "1");
    cluster.gateways[0].start();
    for (path, status) in [("/api/api.test", 429), (path.as_str(), 503)] {
        let request = Request::with_body("POST", path, &json!({ "text": "x" }));
        let refused =
            eventually("the limit", || cluster.client(0).send(&request).ok().filter(|reply| reply.status != 200));
        assert_eq!((refused.status, refused.header("retry-after").is_some()), (status, true), "{refused:?}");
    }
    eventually("the limit for made-up tokens at another spelling of a path", || {
        let token = format!("Bearer lst_{}", fastrand::u64(..));
        let request = Request::new("GET", "/%76%31/channels").with("Authorization", &token);
        cluster.client(0).send(&request).ok().filter(|reply| reply.status == 429)
    });
}

#[test]
fn members_continue_after_a_disabled_account_and_a_token_for_posts_can_test_itself() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    assert_eq!(call(&cluster, &tokens["post"], "auth.test", json!({}))["user"], "bob");
    call(&cluster, &tokens["admin"], "conversations.create", json!({ "name": "plans" }));
    operator(&cluster, &["user", "add", "eve"]);
    operator(&cluster, &["user", "disable", "bob"]);
    let (mut members, mut asked) = (Vec::new(), json!({ "channel": "plans", "limit": 1 }));
    while asked["cursor"] != "" {
        let page = call(&cluster, &tokens["admin"], "conversations.members", asked.clone());
        members.extend(page["members"].as_array().expect("members").clone());
        asked["cursor"] = page["response_metadata"]["next_cursor"].as_str().unwrap_or_default().into();
    }
    assert_eq!(members, ["UADAZ9Z9Z9", "UEVEZ9Z9Z9"]);
}

#[actix_rt::test]
async fn a_group_of_three_is_no_im_and_members_are_counted_beyond_one_page() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = &tokens["admin"];
    call(&cluster, ada, "conversations.create", json!({ "name": "all" }));
    let count = || {
        let asked = json!({ "channel": "all", "include_num_members": true });
        call(&cluster, ada, "conversations.info", asked)["channel"]["num_members"].as_u64().expect("a number")
    };
    let before = count();
    for handle in (1..1_000).map(|number| format!("user-{number}")).chain(["eve".to_owned()]) {
        let add = Request::with_body("POST", "/v1/users", &json!({ "handle": handle }));
        assert_eq!(cluster.insist(&add.with("Authorization", ada)).status, 201);
    }
    assert_eq!(count(), before + 1_000);

    let mut socket = Socket::open(&cluster, ada, "rtm.connect").await;
    for (users, kind) in [("UBOBZ9Z9Z9", "im"), ("UBOBZ9Z9Z9,UEVEZ9Z9Z9", "mpim")] {
        let opened = call(&cluster, ada, "conversations.open", json!({ "users": users }));
        call(&cluster, ada, "chat.postMessage", json!({ "channel": opened["channel"]["id"], "text": kind }));
        assert_eq!(socket.until("/text", kind).await["channel_type"], kind);
    }
}

#[test]
fn a_post_finds_a_private_channel_whose_title_has_capitals_or_spaces() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = &tokens["admin"];
    call(&cluster, ada, "conversations.create", json!({ "name": "ops" }));
    let [_, team] = ["Ops", "Ops team"].map(|title| {
        let open = Request::with_body("POST", "/v1/conversations", &json!({ "title": title, "members": [] }));
        cluster.insist(&open.with("Authorization", ada)).json["channel"]["name"].clone()
    });
    let post = |to: &str| send(&cluster, ada, "chat.postMessage", &json!({ "channel": to, "text": "secret" })).json;
    assert_eq!(post("Ops")["error"], "invalid_arguments", "the public channel `ops` must not get it");
    assert_eq!(post("#ops TEAM")["ok"], true);
    assert_eq!(history(&cluster, ada, team.as_str().expect("a name")).len(), 1);
}

#[actix_rt::test]
async fn a_private_channel_shows_to_its_members_alone() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (ada, bob) = (&tokens["admin"], &tokens["member"]);
    let mut outsider = Socket::open(&cluster, bob, "rtm.connect").await;
    let create = json!({ "name": "hr", "is_private": true });
    let private = call(&cluster, ada, "conversations.create", create.clone())["channel"]["id"].clone();
    let private = private.as_str().expect("an id");
    assert_eq!(send(&cluster, ada, "conversations.create", &create).json["error"], "name_taken");

    // A public channel of the same name must not attract posts that are meant for the private one.
    let post = json!({ "channel": "#hr", "text": "secret" });
    let ts = call(&cluster, ada, "chat.postMessage", post.clone())["ts"].clone();
    call(&cluster, bob, "conversations.create", json!({ "name": "hr" }));
    assert_eq!(call(&cluster, ada, "chat.postMessage", post.clone())["channel"], private);
    let poster = operator(&cluster, &["token", "create", "ada", "alerts", "--scope", "post"]);
    let poster = format!("Bearer {}", poster["token"].as_str().expect("a token"));
    assert_eq!(send(&cluster, &poster, "chat.postMessage", &post).json["error"], "invalid_arguments");
    assert_eq!(send(&cluster, &poster, "conversations.create", &create).json["error"], "missing_scope");
    let path = webhook(&cluster, &[private, "--user", "ada"]);
    assert_eq!(cluster.insist(&Request::with_body("POST", &path, &post)).status, 200);
    assert_eq!((history(&cluster, ada, private).len(), history(&cluster, bob, "hr").len()), (3, 0));

    let methods = "conversations.history conversations.replies conversations.info conversations.members conversations.join \
                   chat.postMessage chat.update chat.delete stars.add reactions.add reactions.get";
    let (ts, nowhere, never) = (ts.as_str().expect("an id"), "GAAAAAAAAAAAAAAAAAAAA", "1700000000.000001");
    for method in methods.split_whitespace() {
        let [hidden, missing] = [(private, ts), (nowhere, never)].map(|(channel, ts)| {
            let fields = json!({ "channel": channel, "ts": ts, "timestamp": ts, "text": "x", "name": "tada" });
            send(&cluster, bob, method, &fields).json.to_string().replace(channel, "").replace(ts, "")
        });
        assert!(hidden == missing && hidden.contains("not_found"), "{method}: {hidden} {missing}");
    }
    call(&cluster, bob, "chat.postMessage", json!({ "channel": "hr", "text": "public" }));
    assert_eq!(outsider.until("/type", "message").await["text"], "public");
    operator(&cluster, &["user", "disable", "bob"]);
    assert_eq!(outsider.json().await, Value::Null, "the socket ends with its token");
}

#[test]
fn a_history_with_only_oldest_pages_forward_from_there() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    let channel = call(&cluster, ANN, "conversations.create", json!({ "name": "plans" }))["channel"]["id"].clone();
    let post =
        |number| call(&cluster, ANN, "chat.postMessage", json!({ "channel": channel, "text": format!("m{number}") }));
    let ids = Vec::from_iter((0..7).map(|number| post(number)["ts"].clone()));
    let read = |mut bounds: Value| {
        (bounds["channel"], bounds["limit"]) = (channel.clone(), json!(2));
        let page = call(&cluster, ANN, "conversations.history", bounds);
        let texts =
            Value::from_iter(page["messages"].as_array().expect("messages").iter().map(|one| one["text"].clone()));
        (texts, page["response_metadata"]["next_cursor"].clone())
    };

    let (first, cursor) = read(json!({ "oldest": ids[1] }));
    assert_eq!(first, json!(["m3", "m2"]));
    assert_eq!(read(json!({ "oldest": ids[1], "cursor": cursor })).0, json!(["m5", "m4"]));
    assert_eq!(read(json!({ "oldest": ids[1], "latest": ids[6] })).0, json!(["m5", "m4"]));
    assert_eq!(read(json!({ "oldest": "0" })).0, json!(["m6", "m5"]));
}
