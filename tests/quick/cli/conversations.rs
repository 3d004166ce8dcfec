//! `lockstep conversations`: what it prints, and what it sends.

use super::{Gateway, lockstep, said};
use serde_json::{Value, json};

fn conversation(more: &Value) -> Value {
    let mut conversation = json!({
        "name": "GABCDEFGHIJKLMNOPQRST", "created_at": "2023-11-14T22:13:20.000001Z", "created_by": "ada", "private": true,
        "direct": false, "archived": false, "members": [], "mentions": 0,
    });
    for (name, value) in more.as_object().expect("fields") {
        conversation[name] = value.clone();
    }
    conversation
}

#[test]
fn conversations_are_listed_with_what_people_call_them() {
    let list = json!({"user": "ada", "conversations": [
        conversation(&json!({"name": "proj-x", "current_name": "general", "private": false})),
        conversation(&json!({"title": "Plans\u{1b}[2J", "archived": true})),
        conversation(&json!({"name": "DABCDEFGHIJKLMNOPQRST", "direct": true, "members": ["ada", "bob"]})),
    ]});
    let output = Gateway::answering(list).run(&["conversations"], "");
    let expected =
        "general\nGABCDEFGHIJKLMNOPQRST  Plans\\u{1b}[2J  private  archived\nDABCDEFGHIJKLMNOPQRST  @ada @bob\n";
    assert_eq!(String::from_utf8_lossy(&output.stdout), expected, "{}", said(&output));
}

#[test]
fn a_conversation_begins_with_its_members_and_prints_its_name() {
    let gateway = Gateway::answering(json!({"channel": conversation(&json!({}))}));
    for typed in
        [&["conversations", "--create", "Plans", "--with", "bob, eve"][..], &["conversations", "--with", "bob"]]
    {
        let output = gateway.run(typed, "");
        assert_eq!(String::from_utf8_lossy(&output.stdout), "GABCDEFGHIJKLMNOPQRST\n", "{}", said(&output));
    }
    let expected = [json!({"title": "Plans", "members": ["bob", "eve"]}), json!({"title": null, "members": ["bob"]})];
    assert_eq!(gateway.bodies(), expected);
}

#[test]
fn members_are_shown_and_changed() {
    let gateway = Gateway::answering(json!({"members": ["ada", "bob"], "next": null, "has_more": false}));
    let output = gateway.run(&["conversations", "GABCDEFGHIJKLMNOPQRST"], "");
    assert_eq!(String::from_utf8_lossy(&output.stdout), "ada\nbob\n", "{}", said(&output));
    let gateway = Gateway::answering(json!({"channel": "GABCDEFGHIJKLMNOPQRST", "member": "eve"}));
    for (flag, expected) in [("--add", "eve is a member of"), ("--remove", "eve is no longer a member of")] {
        let output = gateway.run(&["conversations", "GABCDEFGHIJKLMNOPQRST", flag, "eve"], "");
        assert!(String::from_utf8_lossy(&output.stdout).starts_with(expected), "{}", said(&output));
    }
    assert_eq!(gateway.bodies(), [json!({"handle": "eve"}), Value::Null]);
    let wrong = lockstep(&["conversations", "--add", "eve"]).output().expect("it ends");
    assert_eq!(wrong.status.code(), Some(2), "a member needs a channel: {}", said(&wrong));
}
