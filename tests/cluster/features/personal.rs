//! The data that follow a person to each device: drafts, the sidebar and the profile. Also forwards, and names in a search.

use crate::support::accounts::{Person, closed};
use crate::support::harness::SMALL;
use crate::support::http::Request;
use crate::support::slack;
use crate::support::streams::events;
use crate::support::times::in_seconds;
use serde_json::{Value, json};

const NONE: &Value = &Value::Null;

#[test]
fn a_second_device_hears_of_a_change_and_cannot_overwrite_it_unseen() {
    let (cluster, tokens) = closed(SMALL);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    ada.posts("general", &json!({ "text": "first" }));
    ada.does("PATCH", "/v1/channels/general", &json!({ "name": "all" }));
    let [own, foreign] = [bob.1, ada.1].map(|token| events(&cluster, token));
    let revision = bob.does("PUT", "/v1/channels/all/draft", &json!({ "text": "phone" }))["revision"].clone();
    assert_eq!(bob.asks("PUT", "/v1/channels/general/draft", &json!({ "text": "laptop" })).code(), "changed_meanwhile");
    let draft = &bob.does("GET", "/v1/drafts", NONE)["drafts"][0];
    assert_eq!(
        (&draft["channel"], &draft["text"], &draft["revision"]),
        (&json!("general"), &json!("phone"), &revision)
    );
    bob.does("PUT", "/v1/channels/all/draft", &json!({ "text": "", "revision": revision }));
    assert_eq!(bob.does("GET", "/v1/drafts", NONE)["drafts"], json!([]));

    let section = json!({ "id": "a", "name": "Früh", "channels": ["general"], "folded": true });
    let twice = json!({ "sections": [section, { "id": "b", "channels": ["general"] }] });
    assert_eq!(bob.asks("PUT", "/v1/me/sidebar", &twice).json["field"], "sections");
    let revision = bob.does("PUT", "/v1/me/sidebar", &json!({ "sections": [section] }))["revision"].clone();
    assert_eq!(bob.asks("PUT", "/v1/me/sidebar", &json!({ "sections": [] })).code(), "changed_meanwhile");
    assert_eq!(bob.does("GET", "/v1/me/sidebar", NONE), json!({ "sections": [section], "revision": revision }));

    ada.posts("general", &json!({ "text": "last" }));
    let types = [own, foreign].map(|all| {
        let all = all.map(|event| event["type"].as_str().unwrap_or_default().to_owned());
        Vec::from_iter(all.take_while(|kind| kind != "message_posted").filter(|kind| kind.ends_with("_changed")))
    });
    assert_eq!(types, [&["drafts_changed", "drafts_changed", "sidebar_changed"][..], &[]]);
}

#[test]
fn a_status_ends_at_its_time_and_the_profile_reaches_slacks_methods() {
    let (cluster, tokens) = closed(SMALL);
    let bob = Person(&cluster, &tokens["member"]);
    let call = |method, fields| slack::call(&cluster, bob.1, method, fields);
    let status_after = |patch: Value| {
        bob.does("PATCH", "/v1/me", &patch);
        call("users.profile.get", json!({}))["profile"]["status_text"].clone()
    };
    let patches = [
        json!({ "status": "lunch", "status_until": in_seconds(3_600) }),
        json!({ "status": "over", "status_until": in_seconds(-1) }),
        json!({ "status": "for good" }),
    ];
    assert_eq!(patches.map(status_after), ["lunch", "", "for good"]);
    assert_eq!(bob.asks("PATCH", "/v1/me", &json!({ "time_zone": "Mars" })).json["field"], "time_zone");
    bob.does("PATCH", "/v1/me", &json!({ "time_zone": "asia/tokyo" }));
    call(
        "users.profile.set",
        json!({ "profile": { "status_text": "away", "status_emoji": ":tada:", "title": "Cook" } }),
    );
    let user = &call("users.info", json!({ "user": lockstep_chat::slack::user_id("bob") }))["user"];
    let shown = [&user["tz"], &user["tz_offset"], &user["profile"]["title"], &user["profile"]["status_text"]];
    assert_eq!(json!(shown), json!(["Asia/Tokyo", 32_400, "Cook", "🎉 away"]));
    let days = json!({ "time_zone": "Asia/Tokyo", "days": { "sat": { "from": "00:00", "to": "24:00" } } });
    assert_eq!(bob.does("PATCH", "/v1/me/notifications", &json!({ "quiet_days": days }))["quiet_days"], days);
}

#[test]
fn a_forward_is_a_copy_that_notifies_nobody_and_names_no_private_conversation() {
    let (cluster, tokens) = closed(SMALL);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    let private = ada.does("POST", "/v1/conversations", &json!({ "title": "hiring" }))["channel"]["name"].clone();
    let source = ada.posts(private.as_str().expect("a key"), &json!({ "text": "ask @bob" }));
    let body = json!({ "text": "fyi", "forward": source, "forward_text": "ask @bob" });
    ada.does("PUT", "/v1/channels/general", &Value::Null);
    assert_eq!(bob.asks("POST", "/v1/channels/general/messages", &body).code(), "message_not_found");
    let stale = json!({ "text": "fyi", "forward": source, "forward_text": "ask" });
    assert_eq!(ada.asks("POST", "/v1/channels/general/messages", &stale).code(), "source_changed");
    assert_eq!(bob.asks("POST", "/v1/channels/general/messages", &stale).code(), "message_not_found");
    let id = ada.posts("general", &body);
    ada.does("DELETE", &format!("/v1/messages/{source}"), NONE);
    let copy = &bob.does("GET", &format!("/v1/messages/{id}"), NONE)["message"]["forwarded"];
    assert_eq!(json!([copy["text"], copy["user"], copy["channel"]]), json!(["ask @bob", "ada", null]));
    assert_eq!(bob.inbox(""), [""; 0]);
    assert_eq!(bob.does("GET", "/v1/search?q=ask", NONE)["messages"][0]["id"], id);
    assert_eq!(slack::history(&cluster, bob.1, "general")[0]["attachments"][0]["text"], "ask @bob");
    let by_post_token = Person(&cluster, &tokens["post"]);
    let refused = by_post_token.asks("POST", "/v1/channels/general/messages", &json!({ "text": "x", "forward": id }));
    assert_eq!(refused.code(), "token_too_weak");
}

#[test]
fn a_search_takes_the_names_that_the_page_shows() {
    let (cluster, tokens) = closed(SMALL);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    ada.does("PATCH", "/v1/me", &json!({ "display_name": "Inês Alpha" }));
    let private = ada.does("POST", "/v1/conversations", &json!({ "title": "Vertrieb Süd" }))["channel"]["name"].clone();
    ada.posts(private.as_str().expect("a key"), &json!({ "text": "offer one" }));
    bob.posts("general", &json!({ "text": "offer two" }));
    let search = |person: &Person<'_>, words: &str| {
        let words = String::from_iter(url::form_urlencoded::byte_serialize(words.as_bytes()));
        person.asks("GET", &format!("/v1/search?q={words}"), NONE).json
    };
    for words in
        ["offer in:\"vertrieb süd\"", "in:#„Vertrieb Süd“ offer", "offer from:\"Inês Alpha\"", "from:@Inês offer"]
    {
        let hits = &search(&ada, words)["messages"];
        assert_eq!((&hits[0]["text"], &hits[1]), (&json!("offer one"), NONE), "{words}");
    }
    assert_eq!(search(&bob, "offer in:\"Vertrieb Süd\"")["field"], "q");
    bob.does("PATCH", "/v1/me", &json!({ "display_name": "Inês Beta" }));
    assert!(search(&ada, "offer from:Inês")["detail"].as_str().is_some_and(|detail| detail.contains("ada, bob")));
}

#[test]
fn only_a_pdf_is_served_for_the_viewer_and_never_as_a_page() {
    let (cluster, tokens) = closed(SMALL);
    let bob = Person(&cluster, &tokens["member"]);
    bob.posts("general", &json!({ "text": "first" }));
    let [pdf, other] = ["a.PDF", "a.html"].map(|name| {
        let path = format!("/v1/channels/general/files?name={name}");
        let file = cluster.arrange(&Request::text(&path, "<script>").with("Authorization", bob.1)).json["file"].clone();
        bob.asks("GET", &format!("/v1/files/{}/pdf", file["id"].as_str().expect("an id")), NONE)
    });
    let headers = ["content-type", "x-content-type-options"].map(|name| pdf.header(name));
    assert_eq!((headers, other.status), ([Some("application/pdf"), Some("nosniff")], 400));
}
