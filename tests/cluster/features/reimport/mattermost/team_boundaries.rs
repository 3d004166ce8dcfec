//! Mattermost's teams are access boundaries.

use super::export::{channel, counts, guest, jsonl, post, said, team, user};
use super::{Team, text};
use serde_json::json;

/// Both teams have `town-square`. `plans` is open in the north, and private in the south.
fn two_teams() -> String {
    jsonl(&[
        team("north"),
        team("south"),
        channel("north", "town-square", "O"),
        channel("south", "town-square", "O"),
        channel("north", "plans", "O"),
        channel("south", "plans", "P"),
        user("nora", "north", &["town-square"]),
        guest("gus", "north", &["plans"]),
        user("sam", "south", &["town-square", "plans"]),
        user("sue", "south", &["town-square"]),
        post("north", "town-square", said("nora", 1, "secret north")),
        post("south", "town-square", said("sam", 1, "secret south")),
        // These authors have left the teams.
        post("north", "plans", said("sue", 2, "secret north plans")),
        post("south", "plans", said("nora", 2, "secret south plans")),
    ])
}

/// The south has renamed `town-square`, and deleted `plans`. Sue has made a channel with that name.
fn with_new_plans() -> String {
    jsonl(&[
        team("south"),
        channel("south", "market", "O"),
        channel("south", "plans", "P"),
        user("sam", "south", &["market"]),
        user("sue", "south", &["market", "plans"]),
        post("south", "market", said("sam", 1, "secret south")),
        post("south", "plans", said("sue", 9, "secret new plans")),
    ])
}

#[test]
fn nobody_reads_what_mattermost_would_not_have_shown_them() {
    let mut team = Team::new();
    let path = team.unpacked("export", &two_teams());
    team.move_in(&path, &[], 0);

    assert_eq!(team.finds("nora", "secret"), ["secret north", "secret north plans"]);
    assert_eq!(team.finds("gus", "secret"), ["secret north plans"]);
    assert_eq!(team.finds("sam", "secret"), ["secret south", "secret south plans"]);
    assert_eq!(team.finds("sue", "secret"), ["secret south"]);
    assert_eq!(team.finds("ada", "secret"), [""; 0]);

    team.move_in(&path, &["--open-team", "south"], 0);
    assert_eq!(team.texts("ada", "town-square"), ["secret south"]);
    assert_eq!(team.finds("sue", "secret"), ["secret south"]);
    assert_eq!(team.finds("gus", "secret"), ["secret north plans"]);

    let newer = team.unpacked("newer", &with_new_plans());
    assert_eq!(counts(&team.move_in(&newer, &["--open-team", "south"], 0)), [1, 1]);
    assert_eq!(team.finds("sue", "secret"), ["secret new plans", "secret south"]);
    assert_eq!(team.finds("sam", "secret"), ["secret south", "secret south plans"]);
}

#[test]
fn a_later_import_moves_no_boundary_without_a_flag() {
    let of_one = |name: &str| {
        let said = said(name, 1, &format!("secret of {name}"));
        jsonl(&[team("red"), channel("red", name, "O"), user(name, "red", &[name]), post("red", name, said)])
    };
    let mut team = Team::new();
    let [first, second] = ["nora", "sam"].map(|name| team.unpacked(name, &of_one(name)));
    let refusal = |arguments: &[&str]| {
        let ended = team.run(&[&["import", "mattermost"], arguments].concat());
        assert_eq!(ended.status.code(), Some(2));
        String::from_utf8_lossy(&ended.stderr).into_owned()
    };
    team.move_in(&first, &[], 0);

    assert!(refusal(&[&second, "--server", "second"]).contains("would read #nora"));
    team.move_in(&second, &["--server", "second", "--open-team", "red"], 0);
    assert!(refusal(&[&first]).contains("--close-team red"));
    assert_eq!(team.finds("sam", "secret"), ["secret of nora", "secret of sam"]);

    team.move_in(&first, &["--close-team", "red"], 0);
    assert_eq!(team.finds("sam", "secret"), ["secret of sam"]);
}

#[test]
fn a_name_alone_gives_nobody_the_messages_that_were_written_here() {
    let board_of = |member: &str| {
        let person = |name: &str| user(name, "south", if name == member { &["board"] } else { &[] });
        jsonl(&[team("south"), channel("south", "board", "P"), person("sam"), person("sue")])
    };
    let mut team = Team::new();
    let older = team.unpacked("older", &board_of("sam"));
    team.move_in(&older, &[], 0);

    let before = team.conversations("sam");
    let board = text(before.iter().find(|one| one["title"] == "board").expect("the channel"), "name");
    team.post("sam", &board, &json!({ "text": "secret of today" }));
    team.move_in(&older, &[], 0);
    assert_eq!(team.conversations("sam").len(), before.len(), "a repeat continues the channel");

    let newer = team.unpacked("newer", &board_of("sue"));
    team.move_in(&newer, &[], 0);
    assert_eq!(["sam", "sue"].map(|user| team.finds(user, "secret").len()), [1, 0]);
}
