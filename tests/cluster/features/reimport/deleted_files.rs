//! A newer archive removes the files that Slack has deleted, and no others.

use super::{Team, said, text, with};
use crate::support::http::Request;
use serde_json::{Value, json};

fn file(name: &str) -> Value {
    json!({ "id": format!("F{name}"), "name": name })
}

fn nameless(mode: &str) -> Value {
    json!({ "id": "F0", "mode": mode })
}

fn shares(n: u64, words: &str, files: &[Value]) -> Value {
    with(said("ann", n, words), "files", json!(files))
}

impl Team {
    /// Like `plans`, with the contents of these files.
    fn plans_with(&self, (name, list): (&str, &str), day: &[Value], contents: &[&str]) -> String {
        for file in contents {
            self.export(name, &[(&format!("__uploads/F{file}/{file}"), json!(file))]);
        }
        self.plans(name, list, day)
    }

    /// The files of ann's one conversation, each with its name and its address.
    pub(super) fn files(&mut self) -> Vec<(String, String)> {
        let channel = text(&self.conversations("ann")[0], "name");
        let messages = self.messages("ann", &channel);
        let files = messages.iter().filter_map(|message| message["files"].as_array()).flatten();
        files.map(|file| (text(file, "name"), format!("/v1/files/{}", text(file, "id")))).collect()
    }

    pub(super) fn file_names(&mut self) -> Vec<String> {
        self.files().into_iter().map(|(name, _)| name).collect()
    }
}

#[test]
fn a_deleted_file_goes_for_good_and_a_hidden_or_missing_one_stays() {
    let mut team = Team::new();
    let all = ["marked", "sibling", "gone", "alone", "bare", "hidden", "unfetched"];
    let [marked, sibling, gone, alone, bare, hidden, unfetched] = all.map(file);
    let day = [
        shares(1, "two files", &[marked, sibling.clone()]),
        shares(2, "one file", &[gone]),
        shares(3, "", &[alone]),
        shares(4, "", &[bare]),
        shares(5, "", &[hidden]),
        shares(6, "no content", std::slice::from_ref(&unfetched)),
    ];
    let first = team.plans_with(("first", "channels.json"), &day, &all);
    let later = [
        shares(1, "two files", &[nameless("tombstone"), sibling]),
        said("ann", 2, "one file"),
        shares(3, "", &[nameless("tombstone")]),
        said("ann", 4, ""),
        shares(5, "", &[nameless("hidden_by_limit")]),
        shares(6, "no content", &[unfetched]),
    ];
    let second = team.plans_with(("second", "channels.json"), &later, &["sibling"]);
    let kept = ["sibling", "hidden", "unfetched"];
    team.import(&first, &[], 0);
    let before = team.files();
    assert_eq!(before.len(), all.len());

    let (preview, report) = (team.import(&second, &["--dry-run"], 1), team.import(&second, &[], 1));
    for (name, path) in before {
        let status = if kept.contains(&name.as_str()) { 200 } else { 404 };
        assert_eq!(team.send("ann", Request::new("GET", &path)).status, status, "{name}");
    }
    assert_eq!((&preview, &report["deleted_files"]), (&report, &json!(4)));
    assert_eq!(team.texts("ann", "plans")[2], "This file was deleted.");
    assert_eq!(team.import(&second, &[], 1)["deleted_files"], 0);

    let private = team.plans_with(("private", "groups.json"), &day, &all);
    for older in [first, private] {
        team.import(&older, &[], 0);
        assert_eq!(team.file_names(), kept, "{older}");
    }
}

#[test]
fn a_later_archive_adds_a_missing_file_but_none_that_is_deleted() {
    let mut team = Team::new();
    let day = [shares(1, "plan", &[file("a"), nameless("tombstone"), file("ccc")])];
    team.import(&team.plans_with(("first", "channels.json"), &day, &["ccc"]), &[], 1);
    let day = [shares(1, "plan", &["a", "bb", "ccc"].map(file))];
    team.import(&team.plans_with(("second", "channels.json"), &day, &["a", "bb", "ccc"]), &[], 0);
    assert_eq!(team.file_names(), ["ccc", "a"]);

    let message = team.messages("ann", "plans").remove(0);
    let path = format!("/v1/messages/{}/files/{}", text(&message, "id"), text(&message["files"][1], "id"));
    assert_eq!(team.send("ann", Request::new("DELETE", &path)).status, 200);
    team.import(&team.plans_with(("third", "channels.json"), &day, &["a", "bb", "ccc"]), &[], 0);
    assert_eq!(team.file_names(), ["ccc"], "a file that was removed here stays away");
}
