//! The import of Mattermost's bulk export.

mod again;
mod export;
mod forms;
mod headers;
mod team_boundaries;

use super::{Team, text};
use crate::support::http::Request;
use export::{MESSAGES, counts, harbour, jsonl};
use serde_json::{Value, json};

#[track_caller]
fn named<'v>(list: &'v Value, field: &str, name: &str) -> &'v Value {
    let found = list.as_array().expect("a list").iter().find(|one| one[field] == name);
    found.unwrap_or_else(|| panic!("no {name} in {list}"))
}

fn assert_people(team: &mut Team) {
    let users = team.get("ada", "/v1/users")["users"].take();
    let ann = named(&users, "handle", "ann");
    assert_eq!(ann["display_name"], "Ann Lee");
    assert_eq!(ann["admin"], false);
    assert_eq!(named(&users, "handle", "dora")["disabled"], true);
    assert_eq!(named(&users, "handle", "crane")["display_name"], "Crane");

    let emoji = team.get("ben", "/v1/emoji")["emoji"].take();
    for owner in [ann, named(&emoji, "name", "our-buoy")] {
        let picture = team.send("ben", Request::new("GET", &text(owner, "picture")));
        assert_eq!(picture.header("content-type"), Some("image/gif"), "{owner}");
    }
}

fn assert_messages(team: &mut Team) {
    let all = team.messages("ben", "deck");
    let [first, reply, read, of_bot, of_hook, late_reply] = &all[..] else { panic!("{all:#?}") };
    assert_eq!(first["text"], "*cargo* for <@UBENZ9Z9Z9> in <#CDECKZ9Z9|deck>");
    assert!(text(first, "posted_at").starts_with("2023-11-14T22:13:21"), "{first}");
    assert!(first["edited_at"].is_string() && read["edited_at"].is_null());
    assert_eq!(first["reactions"], json!([{ "name": "+1", "count": 1, "users": ["ben"] }]));
    assert_eq!(first["starred_by"], json!(["mattermost"]));
    assert_eq!([&reply["thread"], &late_reply["thread"]], [&first["id"]; 2]);

    assert_eq!(of_bot["user"], "crane");
    assert_eq!(of_hook["extras"]["username"], "Tides");
    assert_eq!(of_hook["extras"]["attachments"][0]["text"], "*high*");

    let file = format!("/v1/files/{}", text(named(&first["files"], "name", "plan.txt"), "id"));
    assert_eq!(team.send("ben", Request::new("GET", &file)).text().as_deref(), Some("the plan"));
    assert_eq!(team.get("ben", "/v1/later")["saved"], json!([first["id"]]));
    assert_eq!(named(&json!(team.conversations("ben")), "name", "deck")["read"], read["id"]);
}

#[test]
fn every_kind_of_data_arrives_as_the_preview_says() {
    let mut team = Team::new();
    let path = team.unpacked("export", &jsonl(&harbour()));
    let preview = team.move_in(&path, &["--dry-run"], 0);
    assert!(!team.accounts().contains_key("ann"), "a preview writes nothing");

    let report = team.move_in(&path, &[], 0);
    assert_eq!(report, preview);
    assert_eq!(counts(&report), [MESSAGES, 0]);
    assert_eq!(report["events"], 1);
    assert_people(&mut team);
    assert_messages(&mut team);

    let own = json!(team.conversations("ann"));
    assert_eq!(named(&own, "name", "deck")["topic"], "Ships");
    assert_eq!(named(&own, "name", "wreck")["archived"], true);
    assert_eq!(["ann", "ben", "ada"].map(|user| team.finds(user, "cargo").len()), [11, 9, 7]);
    assert_eq!(team.finds("gus", "cargo"), ["cargo group", "cargo office"]);
}
