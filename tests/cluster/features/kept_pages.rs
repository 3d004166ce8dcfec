//! A gateway keeps the JSON of pages for all people, and each of them still gets only what they may read now.

use crate::support::accounts::{Person, closed, operator};
use crate::support::harness::TWO_GATEWAYS;
use serde_json::{Value, json};

const NONE: &Value = &Value::Null;

/// Reads often enough that the gateways keep the page, and the primary remembers its hash.
fn messages(person: &Person<'_>, path: &str) -> Value {
    let [.., earlier, last] = [(); 8].map(|()| person.does("GET", path, NONE)["messages"].take());
    assert_eq!(earlier, last, "{path}");
    last
}

#[test]
fn s2_a_kept_page_shows_each_change_at_once() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    let message = format!("/v1/messages/{}", ada.posts("plans", &json!({ "text": "first" })));
    ada.does("PUT", &format!("{message}/star"), NONE);

    for (method, part, body, field, expected) in [
        ("PATCH", "", json!({ "text": "edited" }), "/0/text", json!("edited")),
        ("PUT", "/reactions?name=tada", Value::Null, "/0/reactions/0/count", json!(1)),
    ] {
        let lists = ["/v1/channels/plans/messages", "/v1/channels/plans/stars"];
        lists.iter().for_each(|path| drop(messages(&bob, path)));
        ada.does(method, &format!("{message}{part}"), &body);
        for path in lists {
            assert_eq!(
                bob.does("GET", path, NONE)["messages"].pointer(field),
                Some(&expected),
                "{path} after {method}"
            );
        }
    }

    ada.does("DELETE", &message, NONE);
    assert_eq!(bob.does("GET", "/v1/channels/plans/messages", NONE)["messages"][0]["text"], "");
}

#[test]
fn nobody_gets_a_kept_page_without_the_right_to_read_it() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    let opened = ada.does("POST", "/v1/conversations", &json!({ "title": "hush", "members": ["bob"] }));
    let private = opened["channel"]["name"].as_str().expect("a name");
    let path = format!("/v1/channels/{private}/messages");
    ada.posts(private, &json!({ "text": "secret" }));
    assert_eq!(messages(&bob, &path)[0]["text"], "secret");

    ada.does("DELETE", &format!("/v1/channels/{private}/members?user=bob"), NONE);
    let statuses = [&bob, &Person(&cluster, "Bearer none"), &ada].map(|person| person.asks("GET", &path, NONE).status);
    assert_eq!(statuses, [404, 401, 200]);
}

#[test]
fn a_kept_page_names_the_source_of_a_forward_only_to_those_who_see_it() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let ada = Person(&cluster, &tokens["admin"]);
    let source = ada.posts("inner", &json!({ "text": "news" }));
    ada.posts("shared", &json!({ "text": "look", "forward": source }));
    operator(&cluster, &["user", "add", "gil", "--guest", "--channels", "shared"]);
    let token = operator(&cluster, &["token", "create", "gil", "reader"]);
    let token = format!("Bearer {}", token["token"].as_str().expect("a token"));

    let source_for = |person| messages(person, "/v1/channels/shared/messages")[0]["forwarded"]["channel"].take();
    let gil = Person(&cluster, &token);
    assert_eq!([&ada, &gil, &ada].map(source_for), [json!("inner"), Value::Null, json!("inner")]);
}
