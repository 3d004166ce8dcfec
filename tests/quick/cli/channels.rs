//! `lockstep channels`: what it prints of a channel, and what it sends to change one.

use super::{Gateway, lockstep, said};
use serde_json::{Value, json};

fn channel(more: &Value) -> Value {
    let mut channel = json!({"name": "plans", "created_at": "2023-11-14T22:13:20.000001Z", "created_by": "ada"});
    for (name, value) in more.as_object().expect("fields") {
        channel[name] = value.clone();
    }
    channel
}

#[test]
fn channels_are_listed_with_title_topic_and_archive() {
    let described = json!({"title": "Gr\u{f6}\u{df}ere Pl\u{e4}ne", "topic": "a\u{1b}[2J", "archived": true});
    let list = json!({"channels": [channel(&json!({})), channel(&described)], "next": null, "has_more": false});
    let output = Gateway::answering(list).run(&["channels"], "");
    let plain = "plans  (created 2023-11-14 22:13:20 by ada)";
    let expected = format!("{plain}\n{plain}  archived  title: Gr\u{f6}\u{df}ere Pl\u{e4}ne  topic: a\\u{{1b}}[2J\n");
    assert_eq!(String::from_utf8_lossy(&output.stdout), expected, "{}", said(&output));
}

#[test]
fn a_channel_is_changed_one_field_at_a_time_and_then_shown() {
    let gateway = Gateway::answering(json!({"channel": channel(&json!({"archived": true}))}));
    let typed = ["channels", "plans", "--title", "", "--topic", "- all of it", "--archive"];
    let output = gateway.run(&typed, "");
    let shown = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success() && shown.ends_with("by ada)  archived\n"), "{shown}{}", said(&output));
    let expected = [json!({"title": null}), json!({"topic": "- all of it"}), json!({"archived": true}), Value::Null];
    assert_eq!(gateway.bodies(), expected);
}

#[test]
fn a_change_needs_a_channel() {
    for wrong in [
        &["channels", "--topic", "x"][..],
        &["channels", "--archive"],
        &["channels", "plans", "--archive", "--unarchive"],
        &["channels", "plans", "--create", "others"],
    ] {
        let output = lockstep(wrong).output().expect("it ends");
        assert_eq!(output.status.code(), Some(2), "{wrong:?}: {}", said(&output));
    }
}
