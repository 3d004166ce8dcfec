//! The headers and the purposes of channels.

use super::export::{and, channel, jsonl, post, said, team, user};
use super::{Team, named, text};
use crate::support::accounts::operator;
use crate::support::http::Request;
use serde_json::{Value, json};

const TITLES: [&str; 5] = ["Runbook", "Roadmap", "Board", "Standup", "Dashboards"];

fn address(title: &str) -> String {
    format!("https://wiki.example.org/spaces/platform/pages/{title}-overview")
}

/// A public, an archived and a private channel, each with a long header and a purpose.
fn export(here: &Team) -> String {
    let header = TITLES.map(|title| format!("[{title}]({})", address(title))).join(" | ");
    let mut lines = vec![team("harbour"), user("ann", "harbour", &["deck", "wreck", "office"])];
    for (name, kind, deleted_at) in [("deck", "O", 0), ("wreck", "O", 9), ("office", "P", 0)] {
        let fields = json!({ "header": header, "purpose": "**Ships**", "deleted_at": deleted_at });
        lines.extend([and(channel("harbour", name, kind), &fields), post("harbour", name, said("ann", 1, "hi"))]);
    }
    here.unpacked("export", &jsonl(&lines))
}

fn bookmarks(team: &mut Team, name: &str) -> Value {
    team.get("ann", &format!("/v1/channels/{name}/bookmarks"))["bookmarks"].take()
}

#[track_caller]
fn assert_described(team: &mut Team) {
    let all = team.conversations("ann");
    assert_eq!(all.len(), 3);

    for one in all {
        assert_eq!([text(&one, "topic"), text(&one, "purpose")], [TITLES.join(" | "), "*Ships*".to_owned()]);
        let links = bookmarks(team, &text(&one, "name"));
        assert_eq!(TITLES.map(|title| text(named(&links, "title", title), "url")), TITLES.map(address));
    }
}

#[test]
fn the_links_of_a_long_header_become_bookmarks_once() {
    let mut team = Team::new();
    let path = export(&team);
    team.move_in(&path, &[], 0);
    assert_described(&mut team);

    let first = format!("/v1/channels/deck/bookmarks/{}", text(&bookmarks(&mut team, "deck")[0], "id"));
    assert!(team.send("ann", Request::new("DELETE", &first)).status < 300);
    team.move_in(&path, &[], 0);
    assert_eq!(bookmarks(&mut team, "deck").as_array().map(Vec::len), Some(TITLES.len() - 1));

    team.undo("1");
    team.move_in(&path, &[], 0);
    assert_described(&mut team);
}

#[test]
fn our_own_export_brings_purposes_and_bookmarks_back() {
    let folder = tempfile::tempdir().expect("a folder");
    let zip = folder.path().join("out.zip").display().to_string();
    let old = Team::new();
    old.move_in(&export(&old), &[], 0);
    operator(&old.cluster, &["export", "slack", &zip, "--private"]);
    drop(old);

    let mut new = Team::new();
    new.import(&zip, &[], 0);
    assert_described(&mut new);
}
