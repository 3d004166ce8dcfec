//! A repeat, a newer export, an undo and an interruption. The export has no ids that could help.

use super::export::{MESSAGES, and, counts, direct, harbour, jsonl, lists, ms, on_deck, said, user};
use super::{Team, text};
use crate::support::gate::eventually;
use crate::support::process::BINARY;
use serde_json::{Value, json};
use std::process::{Command, Stdio};

/// Three more messages share one millisecond.
fn with_a_tie(first: Value) -> Vec<Value> {
    let mut lines = harbour();
    lines.extend([first, on_deck("ann", 20, "tie second"), on_deck("ben", 20, "tie third")]);
    lines
}

#[test]
fn a_repeat_brings_only_new_posts_and_edits_and_an_undo_removes_the_posts() {
    let mut team = Team::new();
    let older = team.unpacked("older", &jsonl(&with_a_tie(on_deck("ann", 20, "tie first"))));
    assert_eq!(counts(&team.move_in(&older, &[], 0)), [MESSAGES + 3, 0]);

    let before = team.messages("ann", "deck");
    assert_eq!(counts(&team.move_in(&older, &[], 0)), [0, MESSAGES + 3]);
    assert_eq!(team.messages("ann", "deck"), before);

    let changes = json!({ "edit_at": ms(30), "replies": [said("ben", 31, "fresh reply")] });
    let mut lines = with_a_tie(and(on_deck("ann", 20, "tie was edited"), &changes));
    lines.insert(lists().len(), on_deck("ben", 32, "fresh post"));
    let newer = team.unpacked("newer", &jsonl(&lines));
    let report = team.move_in(&newer, &[], 0);
    assert_eq!(counts(&report), [2, MESSAGES + 3]);
    assert_eq!(report["edits"], 1);
    assert_eq!(team.finds("ann", "tie"), ["tie second", "tie third", "tie was edited"]);
    assert_eq!(text(&team.hit("reply"), "thread"), text(&team.hit("edited"), "id"));

    team.post("ben", "deck", &json!({ "text": "cargo of today" }));
    team.undo("2");
    assert_eq!(["fresh", "tie"].map(|word| team.finds("ann", word).len()), [0, 3]);
    team.undo("1");
    assert_eq!(team.finds("ann", "cargo"), ["cargo of today"]);
    assert_eq!(counts(&team.move_in(&newer, &[], 0)), [MESSAGES + 5, 0]);
}

#[test]
fn a_person_with_a_new_name_and_a_new_address_is_continued_by_the_operator() {
    let team = Team::new();
    let older = jsonl(&harbour());
    let newer = team.unpacked("newer", &older.replace("\"ann", "\"anna"));
    let older = team.unpacked("older", &older);
    team.move_in(&older, &[], 0);

    assert_eq!(team.move_in(&newer, &[], 2)["taken_handles"], json!(["ann"]));
    for flags in [&["--user", "anna=ann"][..], &[]] {
        assert_eq!(counts(&team.move_in(&newer, flags, 0)), [0, MESSAGES]);
    }
}

#[test]
fn a_newcomer_with_a_former_name_inherits_nothing() {
    let mut team = Team::new();
    let older = jsonl(&harbour());
    team.move_in(&team.unpacked("older", &older), &[], 0);

    let renamed = older.replace("\"ben\"", "\"benno\"");
    let newcomer = and(user("ben", "harbour", &["deck"]), &json!({ "email": "new@example.org" }));
    let newer = team.unpacked("newer", &format!("{renamed}{newcomer}\n"));
    for flags in [&[][..], &["--user", "ben=ben2"]] {
        assert_eq!(team.move_in(&newer, flags, 2)["taken_handles"], json!(["ben"]));
    }

    for flags in [&["--user", "ben=ben2", "--user", "benno=ben"][..], &["--user", "benno=ben"]] {
        assert_eq!(counts(&team.move_in(&newer, flags, 0)), [0, MESSAGES]);
    }
    assert_eq!(["ben", "ben2"].map(|user| team.finds(user, "direct").len()), [1, 0]);
}

#[test]
fn a_newcomer_with_a_leavers_name_and_address_inherits_nothing() {
    let mut team = Team::new();
    let older = format!("{}{}\n", jsonl(&harbour()), on_deck("ben", 20, "alone in its millisecond"));
    team.move_in(&team.unpacked("older", &older), &[], 0);
    team.post("ben", "deck", &json!({ "text": "my account is in use" }));

    let renamed = older.replace("\"ben", "\"former.ben");
    let newer = team.unpacked("newer", &format!("{renamed}{}\n", user("ben", "harbour", &["deck"])));
    assert_eq!(team.move_in(&newer, &[], 2)["taken_handles"], json!(["ben"]));

    let report = team.move_in(&newer, &["--user", "former.ben=ben", "--user", "ben=ben2"], 0);
    assert_eq!(counts(&report), [0, MESSAGES + 1]);
    assert!(report["notes"].to_string().contains("lockstep user change ben --email"), "{report:#}");
    assert_eq!(["ben", "ben2"].map(|user| team.finds(user, "direct").len()), [1, 0]);
}

/// A member with the address of a role.
fn in_the_office(name: &str) -> Value {
    and(user(name, "harbour", &["deck"]), &json!({ "email": "office@example.org" }))
}

/// A team in which olga has got a direct message, and has written nothing.
fn with_olga() -> (Team, Vec<Value>) {
    let team = Team::new();
    let note = |to| direct(&["ann", to], said("ann", 20, "about your sick note"));
    let older = [harbour(), vec![in_the_office("olga")], note("olga").to_vec()].concat();
    team.move_in(&team.unpacked("older", &jsonl(&older)), &[], 0);
    (team, note("former").to_vec())
}

#[test]
fn a_newcomer_with_a_leavers_address_inherits_nothing() {
    for is_listed in [false, true] {
        let (mut team, note) = with_olga();
        let mut lines = [harbour(), vec![in_the_office("nick")]].concat();
        if is_listed {
            lines.push(and(user("former", "harbour", &["deck"]), &json!({ "delete_at": ms(30) })));
            lines.extend(note);
        }
        let newer = team.unpacked("newer", &jsonl(&lines));

        for flags in [&[][..], &["--match-handles"]] {
            assert_eq!(team.move_in(&newer, flags, 2)["taken_handles"], json!(["olga"]));
        }
        for flags in [&["--user", "nick=nick"][..], &[]] {
            assert_eq!(team.move_in(&newer, flags, 0)["taken_handles"], json!([]));
        }
        assert_eq!(["ann", "nick"].map(|user| team.finds(user, "sick").is_empty()), [false, true]);
    }
}

#[test]
fn a_renamed_person_without_posts_is_continued_by_the_operator() {
    let (mut team, note) = with_olga();
    let newer = team.unpacked("newer", &jsonl(&[harbour(), vec![in_the_office("former")], note].concat()));
    assert_eq!(team.move_in(&newer, &[], 2)["taken_handles"], json!(["olga"]));

    assert_eq!(counts(&team.move_in(&newer, &["--user", "former=olga"], 0)), [0, MESSAGES + 1]);
    assert_eq!(team.finds("olga", "sick").len(), 1);
}

fn all_texts(team: &mut Team) -> Vec<String> {
    let mut all = Vec::new();
    let mut cursor = String::new();
    loop {
        let page = team.get("bob", &format!("/v1/channels/deck/messages?order=asc&limit=1000{cursor}"));
        all.extend(page["messages"].as_array().expect("messages").iter().map(|message| text(message, "text")));
        if page["has_more"] != true {
            return all;
        }
        cursor = format!("&cursor={}", text(&page, "next"));
    }
}

/// The result must be the same wherever the kill falls.
#[test]
#[ignore = "imports 20,000 posts"]
fn a_killed_import_continues_and_doubles_nothing() {
    let mut team = Team::new();
    let seconds = 0..20_000_u64;
    let mut lines = lists();
    lines.extend(seconds.clone().rev().map(|second| on_deck("ann", second, &format!("crate {second}"))));
    let path = team.unpacked("export", &jsonl(&lines));

    let mut command = Command::new(BINARY);
    command.args(["import", "mattermost", &path, "--config"]).arg(team.cluster.path("node-1.toml"));
    let mut import = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("it runs");
    eventually("the first message arrives", || team.messages("bob", "deck").pop());
    import.kill().expect("it is not reaped");
    import.wait().expect("it ends");

    let [new, known] = counts(&team.move_in(&path, &[], 0));
    println!("{known} messages came before the kill, and {new} after it");
    assert!(known > 0);
    assert!(all_texts(&mut team).into_iter().eq(seconds.map(|second| format!("crate {second}"))));
}
