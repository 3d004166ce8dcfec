//! An invented export of Mattermost, line by line.

use super::super::{Team, with};
use crate::support::accounts::lockstep;
use crate::support::samples::GIF;
use serde_json::{Value, json};

/// The contents of the folder `data`.
pub const FILES: [(&str, &str); 3] =
    [("20231114/teams/noteam/f1/plan.txt", "the plan"), ("users/u1/profile.png", GIF), ("emoji/e1/image", GIF)];
/// The messages of [`harbour`], with its replies.
pub const MESSAGES: u64 = 11;

pub fn ms(second: u64) -> u64 {
    1_700_000_000_000 + 1_000 * second
}

pub fn line(kind: &str, fields: Value) -> Value {
    with(json!({ "type": kind }), kind, fields)
}

/// The line with further fields.
pub fn and(mut line: Value, more: &Value) -> Value {
    let kind = line["type"].as_str().expect("a kind").to_owned();
    line[kind].as_object_mut().expect("fields").extend(more.as_object().expect("fields").clone());
    line
}

pub fn team(name: &str) -> Value {
    line("team", json!({ "name": name, "display_name": name, "type": "O", "allow_open_invite": true }))
}

/// `kind` is `O` for an open channel, and `P` for a private one.
pub fn channel(team: &str, name: &str, kind: &str) -> Value {
    line("channel", json!({ "team": team, "name": name, "display_name": name, "type": kind }))
}

/// A member of one team, who has read its first three seconds.
pub fn user(name: &str, team: &str, channels: &[&str]) -> Value {
    let channels = Vec::from_iter(channels.iter().map(|name| json!({ "name": name, "last_viewed_at": ms(3) })));
    let teams = json!([{ "name": team, "channels": channels }]);
    line(
        "user",
        json!({ "username": name, "email": format!("{name}@example.org"), "roles": "system_user", "teams": teams }),
    )
}

pub fn guest(name: &str, team: &str, channels: &[&str]) -> Value {
    and(user(name, team, channels), &json!({ "roles": "system_guest" }))
}

/// A reply, or the fields that all posts have.
pub fn said(by: &str, second: u64, text: &str) -> Value {
    json!({ "user": by, "create_at": ms(second), "message": text, "edit_at": 0, "reactions": null })
}

pub fn post(team: &str, channel: &str, said: Value) -> Value {
    and(line("post", said), &json!({ "team": team, "channel": channel }))
}

pub fn on_deck(by: &str, second: u64, text: &str) -> Value {
    post("harbour", "deck", said(by, second, text))
}

pub fn direct(members: &[&str], said: Value) -> [Value; 2] {
    let participants = Vec::from_iter(members.iter().rev().map(|name| json!({ "username": name })));
    [
        line("direct_channel", json!({ "participants": participants })),
        line("direct_post", with(said, "channel_members", json!(members))),
    ]
}

/// The team `harbour` without its posts.
pub fn lists() -> Vec<Value> {
    let profile = json!({ "first_name": "Ann", "last_name": "Lee", "profile_image": FILES[1].0, "roles": "system_admin system_user" });
    vec![
        team("harbour"),
        and(channel("harbour", "deck", "O"), &json!({ "header": "Ships" })),
        and(channel("harbour", "wreck", "O"), &json!({ "deleted_at": ms(9) })),
        channel("harbour", "office", "P"),
        and(user("ann", "harbour", &["deck", "wreck", "office"]), &profile),
        user("ben", "harbour", &["deck"]),
        and(user("dora", "harbour", &["wreck"]), &json!({ "delete_at": ms(9) })),
        guest("gus", "harbour", &["office"]),
        line("bot", json!({ "username": "crane", "display_name": "Crane", "owner": "ann" })),
    ]
}

/// Every kind of data. Posts and replies are out of order, and each message has the word "cargo".
pub fn harbour() -> Vec<Value> {
    let reactions = ["thumbsup", "+1"].map(|name| json!({ "user": "ben", "emoji_name": name, "create_at": ms(2) }));
    let first = json!({
        "edit_at": ms(2), "is_pinned": true, "flagged_by": ["ben"], "reactions": reactions,
        "attachments": [{ "path": FILES[0].0 }], "replies": [said("ann", 6, "cargo six"), said("ann", 2, "cargo two")],
    });
    let hook = json!({ "from_webhook": "true", "override_username": "Tides", "attachments": [{ "text": "**high**" }] });

    let mut lines = lists();
    lines.extend([
        and(on_deck("ann", 5, "cargo five"), &json!({ "type": "slack_attachment", "props": hook })),
        post("harbour", "office", said("gus", 1, "cargo office")),
        and(on_deck("ann", 1, "**cargo** for @ben in ~deck"), &first),
        and(on_deck("ben", 0, "ben joined the channel."), &json!({ "type": "system_join_channel" })),
        post("harbour", "wreck", said("dora", 1, "cargo wreck")),
        on_deck("crane", 4, "cargo four"),
        on_deck("ann", 3, "cargo three"),
        line("emoji", json!({ "name": "our-buoy", "image": FILES[2].0 })),
    ]);
    lines.extend(direct(&["ann", "ben"], said("ben", 7, "cargo direct")));
    lines.extend(direct(&["ann", "ben", "gus"], said("ann", 7, "cargo group")));
    lines.extend(direct(&["ann", "ann"], said("ann", 7, "cargo note")));
    lines
}

/// Its first line is the version.
pub fn jsonl(lines: &[Value]) -> String {
    let mut all = vec![line("version", json!(1)).to_string()];
    all.extend(lines.iter().map(Value::to_string));
    all.join("\n") + "\n"
}

impl Team {
    /// Writes an unpacked export with all [`FILES`], and returns its folder.
    pub(super) fn unpacked(&self, name: &str, jsonl: &str) -> String {
        let folder = self.cluster.path(name);
        for (path, content) in FILES {
            let path = folder.join("data").join(path);
            std::fs::create_dir_all(path.parent().expect("a folder")).expect("made");
            std::fs::write(path, content).expect("written");
        }

        std::fs::write(folder.join("import.jsonl"), jsonl).expect("written");
        folder.display().to_string()
    }

    #[track_caller]
    pub(super) fn move_in(&self, path: &str, flags: &[&str], code: i32) -> Value {
        let (ended, report) = lockstep(&self.cluster, &[&["import", "mattermost", path], flags].concat());
        assert_eq!(ended, Some(code), "{report:#}");
        report
    }
}

/// The new and the known messages of a report.
pub fn counts(report: &Value) -> [u64; 2] {
    ["new", "known"].map(|name| report[name].as_u64().expect("a count"))
}
