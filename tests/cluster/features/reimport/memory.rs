//! Edits, deletions, readers and retention outlast a move, an undo and a damaged archive.

use super::{Team, assert_readers_of_the_second_export, channel, said, text, ts, two_exports, users, with};
use crate::support::accounts::operator;
use crate::support::http::Request;
use serde_json::{Value, json};

impl Team {
    /// An export with the one channel `plans`, in this list.
    pub(super) fn plans(&self, name: &str, list: &str, day: &[Value]) -> String {
        let mut files = vec![users(&["ann", "ben"]), ("plans/2023-11-14.json", json!(day))];
        files.extend((list != "channels.json").then(|| ("channels.json", json!([]))));
        files.push((list, json!([channel("plans", &["ann", "ben"])])));
        self.export(name, &files)
    }

    pub(super) fn hit(&mut self, word: &str) -> Value {
        self.get("ann", &format!("/v1/search?q={word}"))["messages"][0].take()
    }

    fn delete(&mut self, word: &str) {
        let path = format!("/v1/messages/{}", text(&self.hit(word), "id"));
        assert!(self.send("ann", Request::new("DELETE", &path)).status < 300);
    }

    pub(super) fn undo(&self, import: &str) -> Value {
        operator(&self.cluster, &["import", "undo", import, "--yes"])
    }
}

#[test]
fn a_moved_message_keeps_the_edit_that_was_made_here() {
    let mut team = Team::new();
    let day = [said("ann", 1, "plan one"), said("ann", 2, "plan two")];
    team.import(&team.plans("public", "channels.json", &day[..1]), &[], 0);
    let path = format!("/v1/messages/{}", text(&team.hit("one"), "id"));
    assert_eq!(team.send("ann", Request::with_body("PATCH", &path, &json!({ "text": "plan of mine" }))).status, 200);
    team.import(&team.plans("private", "groups.json", &day), &[], 0);
    let later = with(said("ann", 1, "plan of Slack"), "edited", json!({ "ts": ts(2_000_000_000) }));
    team.import(&team.plans("edited", "groups.json", &[later]), &["--newest"], 0);
    assert_eq!(team.finds("ann", "plan"), ["plan of mine", "plan two"]);
    assert_eq!(team.undo("2")["kept"], 1);
    assert_eq!(team.finds("ann", "plan"), ["plan of mine"]);
}

#[test]
fn deletions_outlast_moves_and_undos() {
    let mut team = Team::new();
    let day = [said("ann", 1, "plan one"), said("ann", 2, "plan two"), said("ann", 3, "plan three")];
    let (public, private) = (team.plans("public", "channels.json", &day), team.plans("private", "groups.json", &day));
    team.import(&public, &[], 0);
    team.delete("one");
    team.undo("1");
    assert_eq!(team.get("ann", "/v1/channels")["channels"], json!([]));
    team.import(&public, &[], 0);
    team.delete("two");
    team.import(&private, &[], 0);
    assert_eq!(team.finds("ann", "plan"), ["plan three"]);
    team.undo("2");
    team.import(&private, &[], 0);
    assert_eq!(team.finds("ann", "plan"), ["plan three"]);
}

#[test]
fn an_undo_keeps_the_deletions_and_removals_of_a_private_channel() {
    let mut team = Team::new();
    let path = team.plans("private", "groups.json", &[said("ann", 1, "plan one"), said("ann", 2, "plan two")]);
    team.import(&path, &[], 0);
    let leave = format!("/v1/channels/{}/members?user=ben", text(&team.hit("one"), "channel"));
    assert!(team.send("ben", Request::new("DELETE", &leave)).status < 300);
    team.delete("one");
    team.undo("1");
    assert_eq!(team.conversations("ann").len(), 0);
    team.import(&path, &[], 0);
    assert_eq!(team.finds("ann", "plan"), ["plan two"]);
    assert_eq!(team.finds("ben", "plan"), [""; 0]);
    assert_eq!(["ann", "ben"].map(|user| team.conversations(user).len()), [1, 0]);
}

#[test]
fn an_older_archive_gives_nobody_access_after_an_undo() {
    let mut team = Team::new();
    let [first, second] = two_exports(&team);
    team.import(&first, &[], 0);
    team.import(&second, &[], 0);
    for undone in [&["2"][..], &["3", "1"]] {
        for import in undone {
            team.undo(import);
        }
        team.import(&first, &[], 0);
        assert_eq!(team.finds("ann", "secret"), ["secret board 1", "secret hr 1"]);
        assert_eq!(["ben", "bob"].map(|user| team.finds(user, "secret").len()), [0, 0]);
    }
    team.import(&second, &[], 0);
    assert_readers_of_the_second_export(&mut team);
}

#[test]
fn a_channel_that_becomes_private_keeps_its_retention_period() {
    let mut team = Team::new();
    let day = [said("ann", 1, "plan")];
    team.import(&team.plans("public", "channels.json", &day), &[], 0);
    operator(&team.cluster, &["retain", "plans", "30000"]);
    team.import(&team.plans("private", "groups.json", &day), &[], 0);
    let all = team.conversations("ann");
    assert!(matches!(&all[..], [one] if one["private"] == true && one["retention_days"] == 30_000), "{all:?}");
}

#[test]
fn a_record_without_members_removes_nobody() {
    let mut team = Team::new();
    let day = [said("ann", 1, "plan one"), said("ann", 2, "plan two")];
    team.import(&team.plans("first", "groups.json", &day[..1]), &[], 0);
    let damaged = team.plans("damaged", "groups.json", &day);
    team.export("damaged", &[("groups.json", json!([{ "id": "CPLANS", "name": "plans" }]))]);
    assert!(team.import(&damaged, &[], 1)["losses"].to_string().contains("lacks `members`"));
    assert_eq!(team.finds("ben", "plan"), ["plan one"]);
}
