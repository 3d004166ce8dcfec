//! `/mcp`: its revisions, its tools, and the OAuth flow.

use crate::support::accounts::{Person, closed};
use crate::support::assistant::{Assistant, Flow, allow, data_in, terms, tool_call};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, Plan, SMALL, TWO_GATEWAYS};
use crate::support::http::Request;
use crate::support::samples::GIF;
use crate::support::times::in_seconds;
use crate::support::web_site::WebSite;
use serde_json::{Value, json};

/// A team with assistants and the channel `general`. Also returns the tokens of the admin ada and of bob.
fn team(plan: Plan) -> (Cluster, [String; 2]) {
    let (cluster, tokens) = closed(plan);
    let ada = Person(&cluster, &tokens["admin"]);
    allow(&ada, "all");
    ada.posts("general", &json!({ "text": "hello" }));
    (cluster, ["admin", "member"].map(|role| tokens[role].clone()))
}

fn texts(list: &Value) -> Vec<&str> {
    list.as_array().expect("a list").iter().map(|message| message["text"].as_str().expect("a text")).collect()
}

#[test]
fn a_request_names_its_revision_or_begins_with_initialize() {
    let (cluster, [_, bearer]) = team(SMALL);
    let assistant = Assistant { cluster: &cluster, bearer };
    let request =
        |method: &str, params: Value| json!({ "jsonrpc": "2.0", "id": "a", "method": method, "params": params });
    let offer =
        |revision: &str| assistant.send(0, &request("initialize", json!({ "protocolVersion": revision })), &[]).json;
    assert_eq!(offer("2025-06-18")["result"]["protocolVersion"], "2025-06-18");
    assert_eq!(offer("2026-07-28")["result"]["protocolVersion"], "2025-11-25");
    assert_eq!(assistant.send(0, &json!({ "jsonrpc": "2.0", "method": "notifications/initialized" }), &[]).status, 202);

    let current = |revision: &str, method: &str, in_header: &str| {
        let body = request(method, json!({ "_meta": { "io.modelcontextprotocol/protocolVersion": revision } }));
        let reply = assistant.send(0, &body, &[("MCP-Protocol-Version", revision), ("Mcp-Method", in_header)]);
        (reply.status, reply.json["error"]["code"].as_i64(), reply.json["result"]["resultType"].is_string())
    };
    assert_eq!(current("2026-07-28", "server/discover", "server/discover"), (200, None, true));
    assert_eq!(current("2026-07-28", "tools/list", "tools/call"), (400, Some(-32_020), false));
    assert_eq!(current("2030-01-01", "tools/list", "tools/list"), (400, Some(-32_022), false));
    assert_eq!(current("2026-07-28", "ping", "ping"), (404, Some(-32_601), false));

    let list = request("tools/list", json!({}));
    assert_eq!(assistant.send(0, &list, &[("Origin", "https://other.example")]).status, 403);
    let stranger = cluster.insist(&Request::with_body("POST", "/mcp", &list));
    let metadata = format!("resource_metadata=\"http://{}/.well-known/", cluster.client_ports[0]);
    assert!(
        stranger.status == 401 && stranger.header("www-authenticate").is_some_and(|value| value.contains(&metadata))
    );
}

#[test]
fn the_tools_read_in_pages_and_an_error_names_the_next_step() {
    let (cluster, [of_ada, of_bob]) = team(SMALL);
    let ada = Person(&cluster, &of_ada);
    let assistant = Flow::register(Person(&cluster, &of_bob)).connect(&terms(false, Value::Null));
    let upload = |name: &str, content: String| {
        let path = format!("/v1/channels/general/files?name={name}");
        cluster.insist(&Request::new("POST", &path).spelt(content).with("Authorization", &of_ada)).json["file"]["id"]
            .take()
    };
    let notes = "ü".repeat(19_999) + "€ and more";
    let files = [upload("notes.txt", notes.clone()), upload("dot.gif", GIF.into())];
    let id = ada.posts("general", &json!({ "text": "@bob deploy today?", "files": files }));
    ada.posts("general", &json!({ "text": "deploy now", "thread": id }));

    let first = assistant.uses("read_channel", json!({ "channel": "#general", "limit": 1 }));
    let rest = assistant.uses("read_channel", json!({ "channel": "general", "cursor": first["next_cursor"] }));
    assert_eq!([texts(&first["messages"]), texts(&rest["messages"])], [["@bob deploy today?"], ["hello"]]);
    assert!(first["messages"][0]["link"].as_str().is_some_and(|link| link.ends_with(&format!("/c/general/{id}"))));
    let hit = assistant.uses("search_messages", json!({ "query": "deploy from:ada", "limit": 1 }));
    let next = assistant.uses("search_messages", json!({ "query": "deploy from:ada", "cursor": hit["next_cursor"] }));
    assert_eq!([texts(&hit["messages"]), texts(&next["messages"])], [["deploy now"], ["@bob deploy today?"]]);
    let thread = assistant.uses("read_thread", json!({ "message_id": hit["messages"][0]["id"] }));
    assert_eq!((&thread["first"]["id"], &thread["last_seen_id"]), (&json!(id), &hit["messages"][0]["id"]));
    assert_eq!(
        texts(&assistant.uses("read_inbox", json!({ "reason": "mention" }))["messages"]),
        ["@bob deploy today?"]
    );
    assert_eq!(
        assistant.uses("list_conversations", json!({ "query": "gen" }))["conversations"][0]["channel"],
        "general"
    );
    assert_eq!(assistant.uses("read_channel", json!({ "channel": "@ada" }))["messages"], json!([]));
    let bold = ada.posts("general", &json!({ "text": "*run* `a &amp;&amp; b`" }));
    let link = format!("https://chat.example.com/c/general/{bold}?thread={bold}");
    assert_eq!(assistant.uses("read_thread", json!({ "message_id": link }))["first"]["text"], "**run** `a && b`");
    let begun = ada.posts("general", &json!({ "text": "It is", "streaming": true }));
    ada.does("POST", &format!("/v1/messages/{begun}/stop"), &Value::Null);
    assert_eq!(assistant.uses("read_thread", json!({ "message_id": begun }))["first"]["state"], "cut_off");
    assert_eq!(assistant.uses("find_people", json!({ "query": "ad" }))["people"], json!([{ "handle": "ada" }]));
    assert_eq!(assistant.uses("read_person", json!({}))["handle"], "bob");

    let page = assistant.uses("read_file", json!({ "file_id": files[0] }));
    let last = assistant.uses("read_file", json!({ "file_id": files[0], "cursor": page["next_cursor"] }));
    assert_eq!([&page, &last].map(|page| page["text"].as_str().expect("a text")).concat(), notes);
    let picture = assistant.send(0, &tool_call("read_file", &json!({ "file_id": files[1] })), &[]).json;
    assert_eq!(picture["result"]["content"][1]["mimeType"], "image/gif");
    assert!(
        picture["result"]["content"][0]["text"].as_str().is_some_and(|text| text.starts_with("Data from other people"))
    );

    for (tool, arguments, advice) in [
        ("read_channel", json!({ "channel": "absent" }), "Call list_conversations"),
        ("read_channel", json!({ "name": "general" }), "`channel`"),
        ("read_inbox", json!({ "limit": "many" }), "limit: must be a whole number"),
        ("read_channel", json!({ "channel": "absent", "limit": "5" }), "Call list_conversations"),
        ("send_message", json!({ "channel": "general", "text": " " }), "is blank"),
        ("send_message", json!({ "channel": "general", "text": "hi" }), "Settings, Assistants"),
    ] {
        let error = assistant.tries(tool, arguments).expect_err("refused");
        assert!(error.contains(advice), "{error}");
    }
}

#[test]
fn a_forwarded_text_counts_towards_a_page_and_an_excerpt() {
    let (cluster, [of_ada, bearer]) = team(SMALL);
    let ada = Person(&cluster, &of_ada);
    let assistant = Assistant { cluster: &cluster, bearer };
    let long = ada.posts("general", &json!({ "text": "word ".repeat(5_000) }));
    let first = ada.posts("general", &json!({ "text": "see", "forward": long }));
    let newest = assistant.uses("read_channel", json!({ "channel": "general", "limit": 1 }));
    assert_eq!(newest["messages"][0]["truncated"], true);

    for text in ["a", "b", "c"] {
        ada.posts("general", &json!({ "text": text, "forward": long, "thread": first }));
    }
    let page = assistant.uses("read_thread", json!({ "message_id": first }));
    assert_eq!(texts(&page["replies"]), ["a", "b"]);

    let rest = assistant.uses("read_thread", json!({ "message_id": first, "cursor": page["next_cursor"] }));
    assert_eq!(texts(&rest["replies"]), ["c"]);
}

#[test]
fn a_write_is_marked_takes_effect_once_and_shows_in_the_activity() {
    let (cluster, [of_ada, of_bob]) = team(TWO_GATEWAYS);
    let (ada, bob) = (Person(&cluster, &of_ada), Person(&cluster, &of_bob));
    let assistant = Flow::register(Person(&cluster, &of_bob)).connect(&terms(true, Value::Null));
    let question = ada.posts("general", &json!({ "text": "@bob why?" }));
    let newer = ada.posts("general", &json!({ "text": "never mind", "thread": question }));
    let answer = |last_seen: &str| json!({ "channel": "general", "text": "**Fine**", "thread_id": question, "last_seen_id": last_seen, "answers_item": question });
    let missed = data_in(&assistant.tries("send_message", answer(&question)).expect_err("the thread has moved"));
    assert_eq!((texts(&missed["replies"]), &missed["last_seen_id"]), (vec!["never mind"], &json!(newer)));

    let call = tool_call("send_message", &answer(&newer));
    let results = std::thread::scope(|scope| {
        let (assistant, call) = (&assistant, &call);
        let all = [0, 1, 0, 1].map(|gateway| scope.spawn(move || assistant.send(gateway, call, &[]).json));
        all.map(|one| data_in(one.join().expect("ends")["result"]["content"][0]["text"].as_str().expect("a text")))
    });
    assert!(results.iter().all(|result| result["id"] == results[0]["id"]), "{results:?}");
    assert_eq!(results.iter().filter(|result| result["repeated"].is_string()).count(), 3);
    let replies = ada.does("GET", &format!("/v1/messages/{question}/replies"), &Value::Null)["messages"].take();
    assert_eq!((texts(&replies), &replies[0]["via"]), (vec!["*Fine*", "never mind"], &json!("Quill")));

    let direct = |key: &str| {
        assistant.uses("send_message", json!({ "channel": "@ada", "text": "ping", "key": key }))["id"].take()
    };
    assert!(direct("a") == direct("a") && direct("a") != direct("b"));
    let later = json!({ "channel": "general", "text": "soon", "at": in_seconds(2) });
    let scheduled = [(); 2].map(|()| assistant.uses("schedule_message", later.clone()));
    assert!(scheduled[0]["scheduled_id"] == scheduled[1]["scheduled_id"] && scheduled[1]["repeated"].is_string());
    let newest = || ada.does("GET", "/v1/channels/general/messages", &Value::Null)["messages"][0].take();
    assert_eq!(
        eventually("the scheduled message", || Some(newest()).filter(|one| one["text"] == "soon"))["via"],
        "Quill"
    );
    let react =
        || assistant.uses("add_reaction", json!({ "message_id": newer, "emoji": ":tada:" }))["repeated"].is_string();
    assert_eq!([react(), react()], [false, true]);
    assert_eq!(assistant.uses("add_reaction", json!({ "message_id": newer, "emoji": "🎉" }))["reacted"], "tada");
    assert_eq!(bob.inbox(""), ["reply never mind"], "the mention is done");
    assistant.uses("mark_read", json!({ "message_id": newer }));

    let mentions = [(); 2].map(|()| ada.posts("general", &json!({ "text": "@bob again" })));
    assistant.uses("mark_read", json!({ "message_id": mentions[0] }));
    assert_eq!(bob.inbox("").len(), 1);
    assistant.uses("mark_done", json!({ "message_ids": [mentions[1]] }));
    assert_eq!(bob.inbox("").len(), 0);
    let activity = || bob.does("GET", "/v1/assistants", &Value::Null)["assistants"][0]["activity"].take();
    let activity = eventually("the activity", || Some(activity()).filter(|all| all[0]["tool"] == "mark_done"));
    assert!(activity.as_array().into_iter().flatten().any(|one| one["message"] == results[0]["id"]));
    assert_eq!(ada.does("GET", "/v1/assistants", &Value::Null)["assistants"], json!([]));
}

#[test]
fn the_flow_refuses_a_wrong_address_a_used_code_a_missing_pkce_and_another_resource() {
    let (cluster, [_, of_bob]) = team(TWO_GATEWAYS);
    let flow = Flow::register(Person(&cluster, &of_bob));
    for (name, value, field) in [
        ("redirect_uri", "https://other.example/back", "redirect_uri"),
        ("code_challenge", "", "code_challenge"),
        ("code_challenge_method", "plain", "code_challenge"),
        ("resource", "https://other.example/mcp", "resource"),
        ("client_id", "unknown", "client_id"),
    ] {
        assert_eq!(flow.open(&[(name, value)]).json["field"], field, "{name}");
    }
    let code = flow.code(&terms(false, Value::Null));
    for (name, value, error) in [
        ("code_verifier", "", "invalid_request"),
        ("code_verifier", "another", "invalid_grant"),
        ("redirect_uri", "http://127.0.0.1:1/back", "invalid_grant"),
        ("client_id", "another", "invalid_grant"),
        ("resource", "https://other.example/mcp", "invalid_target"),
    ] {
        assert_eq!(flow.redeem(0, &code, &[(name, value)])["error"], error, "{name}");
    }
    let assistant = Assistant::of(&cluster, &flow.redeem(0, &code, &[]));
    assistant.uses("read_person", json!({}));
    // The token is for `/mcp` alone.
    assert_eq!(Person(&cluster, &assistant.bearer).asks("GET", "/v1/inbox", &Value::Null).status, 401);
    assert_eq!(
        Person(&cluster, &assistant.bearer).asks("GET", "/api/auth.test", &Value::Null).json["error"],
        "invalid_auth"
    );

    assert_eq!(flow.redeem(1, &code, &[])["error"], "invalid_grant");
    assert_eq!(
        assistant.send(0, &tool_call("read_person", &json!({})), &[]).status,
        401,
        "a second use ends the token"
    );
    let register = |address: &str| {
        cluster.insist(&Request::with_body("POST", "/oauth/register", &json!({ "redirect_uris": [address] }))).status
    };
    assert_eq!(["javascript:alert(1)", "http://plain.example/"].map(register), [400, 400]);
    assert!((0..1_000).any(|_| register("https://a.example/") == 429));
}

#[test]
fn a_token_says_how_long_its_grant_lasts() {
    const DAY_S: i64 = 24 * 3_600;
    let (cluster, [_, of_bob]) = team(SMALL);
    let flow = Flow::register(Person(&cluster, &of_bob));
    let code = flow.code(&json!({ "write": false, "channels": null, "ends_at": in_seconds(90 * DAY_S + DAY_S / 2) }));

    assert_eq!(flow.redeem(0, &code, &[])["expires_in"].as_i64().map(|life_s| life_s / DAY_S), Some(90));
}

#[test]
fn a_grant_ends_at_every_gateway_by_the_person_its_time_or_the_team() {
    let (cluster, [of_ada, of_bob]) = team(TWO_GATEWAYS);
    let (ada, bob) = (Person(&cluster, &of_ada), Person(&cluster, &of_bob));
    let flow = Flow::register(Person(&cluster, &of_bob));
    let statuses = |assistant: &Assistant<'_>| {
        let bodies =
            [tool_call("read_person", &json!({})), json!({ "jsonrpc": "2.0", "id": 1, "method": "tools/list" })];
        [0, 1].map(|gateway| bodies.each_ref().map(|body| assistant.send(gateway, body, &[]).status)).concat()
    };
    let newest = || bob.does("GET", "/v1/assistants", &Value::Null)["assistants"][0].take();
    let first = flow.connect(&terms(false, Value::Null));
    assert_eq!(statuses(&first), [200; 4]);
    allow(&ada, "quill.example, https://other.example/x");
    assert!(first.tries("read_person", json!({})).is_err_and(|error| error.starts_with("assistant_forbidden")));
    assert_eq!(flow.open(&[]).code(), "assistant_forbidden");
    allow(&ada, "localhost");
    bob.does("DELETE", &format!("/v1/tokens/{}", newest()["id"].as_str().expect("an id")), &Value::Null);
    assert_eq!(statuses(&first), [401; 4]);

    let second = flow.connect(&terms(false, Value::Null));
    assert_eq!(statuses(&second), [200; 4]);
    let brief = json!({ "write": true, "channels": ["general"], "ends_at": in_seconds(5) });
    bob.does("PUT", &format!("/v1/assistants/{}", newest()["id"].as_str().expect("an id")), &brief);
    eventually("the end", || (newest()["ended"] == true).then_some(()));
    assert_eq!(statuses(&second), [401; 4]);

    let third = flow.connect(&terms(false, Value::Null));
    ada.does("DELETE", "/v1/users/bob/sessions", &Value::Null);
    assert_eq!(statuses(&third), [401; 4], "a stolen session may have made the grant");
}

#[test]
fn a_client_document_comes_through_the_guard_and_only_from_an_allowed_host() {
    let (site, unlisted) = (WebSite::start(), WebSite::start());
    let (cluster, [of_ada, of_bob]) = team(Plan { settings: site.settings(), ..SMALL });
    let flow = |id: String| Flow { person: Person(&cluster, &of_bob), client_id: id };
    let described = flow(site.link("/client.json"));
    let opened = described.open(&[]).json;
    assert_eq!([&opened["name"], &opened["host"], &opened["receiver"]], ["Forge", "127.0.0.1", "localhost"]);
    described.connect(&terms(false, Value::Null)).uses("read_person", json!({}));
    for id in
        [site.link("/copy.json"), site.link("/endless"), site.link("/to?/client.json"), unlisted.link("/client.json")]
    {
        let refusal = flow(id).open(&[]).json;
        assert_eq!(refusal["field"], "client_id");
        assert!(refusal["detail"].to_string().contains("(an admin who opens this page sees why)"), "{refusal}");
    }
    let of_admin = Flow { person: Person(&cluster, &of_ada), client_id: site.link("/copy.json") };
    assert!(of_admin.open(&[]).json["detail"].to_string().contains("it must be JSON"));

    let fetched = site.requests().len();
    allow(&Person(&cluster, &of_ada), "off");
    assert_eq!(described.open(&[]).code(), "assistant_forbidden");
    assert_eq!((site.requests().len(), unlisted.requests().len()), (fetched, 0));
}

#[test]
fn the_teams_hosts_judge_the_receiver_of_the_access() {
    let site = WebSite::start();
    let (cluster, [of_ada, of_bob]) = team(Plan { settings: site.settings(), ..SMALL });
    let ada = Person(&cluster, &of_ada);
    let local = Flow { person: Person(&cluster, &of_bob), client_id: site.link("/client.json") };

    allow(&ada, "localhost");
    let assistant = local.connect(&terms(false, Value::Null));
    assistant.uses("read_person", json!({}));

    // This is the host of the site that describes the program.
    allow(&ada, "127.0.0.1");
    assert_eq!(local.open(&[]).code(), "assistant_forbidden");
    assert!(assistant.tries("read_person", json!({})).is_err_and(|error| error.starts_with("assistant_forbidden")));
}

#[test]
fn a_registration_outlasts_a_new_secret_of_the_cluster() {
    let (mut cluster, [_, bob]) = team(SMALL);
    let client_id = Flow::register(Person(&cluster, &bob)).client_id;

    // A restore on a fresh machine has the same effect.
    cluster.kill_all();
    std::fs::write(cluster.path("secret"), "the-secret-of-a-fresh-machine").expect("written");
    cluster.nodes.values_mut().chain(&mut cluster.gateways).for_each(|process| process.start());
    eventually("the gateway", || cluster.client(0).get("/readyz").ok().filter(|reply| reply.status == 200));

    assert_eq!(Flow { person: Person(&cluster, &bob), client_id }.open(&[]).status, 200);
}
