//! People, channels and the team on real processes: the directory, renames, pictures, closing, and webhooks.

use crate::support::accounts::{closed, get, operator, send};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::{Reply, Request};
use crate::support::samples::GIF;
use crate::support::slack::call;
use crate::support::streams::events;
use serde_json::{Value, json};

fn ask(cluster: &Cluster, bearer: &str, (method, path): (&str, &str)) -> Reply {
    cluster.insist(&Request::new(method, path).with("Authorization", bearer))
}

fn column(list: &Value, field: &str) -> Value {
    list.as_array().expect("a list").iter().map(|entry| entry[field].clone()).collect()
}

#[test]
fn directory_finds_people_and_a_new_one_is_in_the_default_channels() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (ada, bob) = (&tokens["admin"], &tokens["member"]);
    ask(&cluster, ada, ("PUT", "/v1/channels/general"));
    let mut events = events(&cluster, bob);
    let team = |body| send(&cluster, ada, ("PATCH", "/v1/team"), body);
    assert_eq!(team(json!({ "default_channels": vec!["general"; 21] })).json["field"], "default_channels");
    team(json!({ "default_channels": ["#general"] }));
    assert_eq!(
        team(json!({ "name": " Acme " })).json,
        json!({ "name": "Acme", "default_channels": ["general"], "push_text": true, "mail_text": true, "link_previews": false,
            "calls": "off", "assistants": "off", "member_webhooks": false })
    );
    assert!(events.any(|event| event["type"] == "team_changed"));
    assert_eq!(cluster.insist(&Request::new("GET", "/v1/session")).json["team"], "Acme");
    assert_eq!(ask(&cluster, bob, ("POST", "/api/team.info")).json["team"]["name"], "Acme");
    operator(&cluster, &["user", "add", "tom", "--display-name", "Tom Bobbin"]);
    assert!(events.any(|event| event["type"] == "member_added" && event["member"] == "tom"));

    let users = |query: &str| get(&cluster, bob, &format!("/v1/directory/users?{query}"));
    assert_eq!(column(&users("q=Bob")["users"], "handle"), json!(["bob", "tom"]));
    assert_eq!(column(&users("q=bob&channel=general")["users"], "member"), json!([true, false]));
    assert_eq!(column(&users("names=tom,UADAZ9Z9Z9,nobody,,a%20b")["users"], "handle"), json!(["ada", "tom"]));
    let (first, last) = (users("q=&limit=2"), users("limit=2&cursor=2"));
    assert_eq!((&first["total"], &first["next"], &last["next"]), (&json!(3), &json!("2"), &Value::Null));
    assert_eq!(column(&last["users"], "invitation_expires_at"), json!([null]));
    assert!(get(&cluster, ada, "/v1/directory/users?q=tom")["users"][0]["invitation_expires_at"].is_string());
    for (field, value) in
        [("names", ",".repeat(100)), ("q", "x".repeat(81)), ("show", "x".into()), ("cursor", "x".into())]
    {
        assert_eq!(ask(&cluster, bob, ("GET", &format!("/v1/directory/users?{field}={value}"))).json["field"], field);
    }
    let found = &get(&cluster, bob, "/v1/directory/channels?names=CGENERALZ9")["channels"][0];
    assert_eq!(
        (&found["name"], &found["member_count"], &found["joined"]),
        (&json!("general"), &json!(1), &json!(false))
    );
}

#[test]
fn directory_a_renamed_channel_answers_to_both_names_and_a_retry_posts_once() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let bob = &tokens["member"];
    ask(&cluster, bob, ("PUT", "/v1/channels/plans"));
    ask(&cluster, bob, ("PUT", "/v1/channels/other"));
    let rename = |path, name: &str| send(&cluster, bob, ("PATCH", path), json!({ "name": name }));
    assert_eq!(rename("/v1/channels/plans", "a b").json["field"], "name");
    assert_eq!(rename("/v1/channels/plans", "Roadmap").status, 200);
    assert_eq!(rename("/v1/channels/other", "roadmap").code(), "name_taken");
    let post = |text| {
        let request = Request::post("/v1/channels/roadmap/messages", text).with("Idempotency-Key", "one");
        cluster.insist(&request.with("Authorization", bob))
    };
    let first = post("hello").json["message"].clone();
    assert_eq!(first["channel"], "plans");
    assert_eq!(
        (post("hello").json["message"].clone(), post("other").code()),
        (first.clone(), "idempotency_key_reused")
    );
    for path in ["/v1/channels/plans/messages", "/v1/channels/roadmap/messages", "/v1/search?q=hello+in:roadmap"] {
        assert_eq!(column(&get(&cluster, bob, path)["messages"], "id"), json!([first["id"]]), "{path}");
    }
    for handle in ["bob", "ada"] {
        assert_eq!(
            send(&cluster, bob, ("POST", "/v1/channels/roadmap/members"), json!({ "handle": handle })).status,
            201
        );
    }
    assert_eq!(get(&cluster, &tokens["admin"], "/v1/me")["conversations"][0]["current_name"], "roadmap");
    assert_eq!(
        call(&cluster, bob, "conversations.info", json!({ "channel": "CPLANSZ9Z9" }))["channel"]["name"],
        "roadmap"
    );
    assert_eq!(column(&get(&cluster, bob, "/v1/channels")["channels"], "name"), json!(["other", "plans"]));
}

#[test]
fn directory_a_picture_is_checked_and_a_closed_conversation_comes_back() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (ada, bob) = (&tokens["admin"], &tokens["member"]);
    let put = |content: &str| {
        let request = Request::with_body("PUT", "/v1/me/picture", &Value::Null).spelt(content.to_owned());
        cluster.insist(&request.with("Authorization", bob))
    };
    assert_eq!(put("<svg/>").json["field"], "body");
    assert_eq!(put(&GIF.replacen("\x01\0", "\x01\x04", 1)).json["field"], "body", "1,025 pixels wide");
    let path = put(GIF).json["picture"].as_str().expect("a path").to_owned();
    assert_eq!(get(&cluster, bob, "/v1/session")["picture"], path);
    let served = ask(&cluster, ada, ("GET", &path));
    assert_eq!(served.header("content-type"), Some("image/gif"));
    assert!(served.header("cache-control").is_some_and(|rule| rule.contains("immutable")));
    ask(&cluster, ada, ("DELETE", "/v1/users/bob/picture"));
    assert_eq!(ask(&cluster, ada, ("GET", &path)).code(), "picture_not_found");

    let opened = send(&cluster, bob, ("POST", "/v1/conversations"), json!({ "members": ["ada"] }));
    let direct = format!("/v1/channels/{}", opened.json["channel"]["name"].as_str().expect("a name"));
    let is_closed = |bearer| get(&cluster, bearer, "/v1/me")["conversations"][0]["closed"] == true;
    let (mut own, mut others) = (events(&cluster, bob), events(&cluster, ada));
    assert_eq!(ask(&cluster, bob, ("PUT", &format!("{direct}/closed"))).status, 200);
    assert_eq!([is_closed(bob), is_closed(ada)], [true, false]);
    send(&cluster, ada, ("POST", &format!("{direct}/messages")), json!({ "text": "hello" }));
    assert!(!is_closed(bob));
    let next = |events: &mut dyn Iterator<Item = Value>| {
        let is_wanted = |kind: &Value| kind == "conversation_closed" || kind == "message_posted";
        events.map(|event| event["type"].clone()).find(is_wanted).expect("an event")
    };
    assert_eq!([next(&mut own), next(&mut others)], ["conversation_closed", "message_posted"]);
}

#[test]
fn directory_an_admin_creates_lists_and_revokes_webhooks() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let (ada, bob) = (&tokens["admin"], &tokens["member"]);
    let private = |bearer, title: &str| {
        send(&cluster, bearer, ("POST", "/v1/conversations"), json!({ "title": title })).json["channel"]["name"].clone()
    };
    let (own, foreign) = (private(ada, "Plans"), private(bob, "Secret"));
    let create =
        |bearer, channel: &Value| send(&cluster, bearer, ("POST", "/v1/webhooks"), json!({ "channel": channel }));
    assert_eq!([create(bob, &foreign).code(), create(ada, &foreign).code()], ["admin_needed", "channel_not_found"]);
    assert_eq!(get(&cluster, ada, "/v1/directory/users?show=all")["total"], 2, "a refusal adds no account");
    let made = create(ada, &own).json;
    let url = url::Url::parse(made["url"].as_str().expect("an address")).expect("an address");
    let post = || cluster.insist(&Request::post(url.path(), "hello")).status;
    assert_eq!(post(), 200);
    let by_title = operator(&cluster, &["webhook", "create", "plans"]);
    assert_eq!(by_title["channel"], own, "the title of an admin's channel is enough");
    let first = get(&cluster, ada, "/v1/webhooks?limit=1");
    let rest = get(&cluster, ada, &format!("/v1/webhooks?cursor={}", first["next"].as_str().expect("a cursor")));
    assert_eq!(
        [&first, &rest].map(|page| column(&page["webhooks"], "id")),
        [json!([by_title["id"]]), json!([made["id"]])]
    );
    let path = format!("/v1/webhooks/{}?user=webhook", made["id"].as_str().expect("an id"));
    assert_eq!(ask(&cluster, ada, ("DELETE", &path)).status, 200);
    assert!(post() >= 400);
}
