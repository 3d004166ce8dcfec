//! An operator interrupts an import, or corrects a wrong `--newest` or `--user`.

use super::{Team, assert_readers_of_the_second_export, channel, id, said, text, two_exports, users};
use crate::support::process::BINARY;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::json;
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

#[test]
#[ignore = "half a minute or more"]
fn an_interrupted_move_says_how_far_it_came_and_continues() {
    let mut team = Team::new();
    let day: Vec<_> = (0..3_000).map(|n| said("ann", n, &format!("plan number{n}."))).collect();
    team.import(&team.plans("public", "channels.json", &day), &[], 0);
    let private = team.plans("private", "groups.json", &day[2_999..]);
    let mut command = Command::new(BINARY);
    command.args(["import", "slack", &private, "--config"]).arg(team.cluster.path("node-1.toml"));
    let mut import = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("it runs");
    let mut lines = BufReader::new(import.stderr.take().expect("a pipe")).lines().map_while(Result::ok);
    lines.find(|line| line.starts_with("moving"));
    // The move waits for the frozen node.
    team.cluster.node(1).signal(Signal::SIGSTOP);
    kill(Pid::from_raw(import.id().cast_signed()), Signal::SIGINT).expect("it is not reaped");
    let said = lines.collect::<Vec<_>>().join("\n");
    assert_eq!(import.wait().expect("it ends").code(), Some(130), "{said}");
    for part in
        ["the import was interrupted", "\n  moving the messages of #plans", " of 3000", "the same command again"]
    {
        assert!(said.contains(part), "{said}");
    }
    team.cluster.node(1).signal(Signal::SIGCONT);
    team.import(&private, &[], 0);
    for word in ["number0", "number2999"] {
        assert_eq!(["ann", "bob"].map(|user| team.finds(user, word).len()), [1, 0]);
    }
}

#[test]
fn a_mistaken_newest_names_the_import_that_takes_it_back() {
    let mut team = Team::new();
    let [first, second] = two_exports(&team);
    team.import(&first, &[], 0);
    team.import(&second, &[], 0);
    let notes = team.import(&first, &["--newest"], 0)["notes"].to_string();
    assert!(
        notes.contains("also of second. To take that back, import the archive that has the right members"),
        "{notes}"
    );
    assert!(!team.finds("ben", "secret").is_empty());
    let notes = team.import(&second, &[], 0)["notes"].to_string();
    assert!(notes.contains("If that was a mistake, add --newest to this one"), "{notes}");
    team.import(&second, &["--newest"], 0);
    assert_readers_of_the_second_export(&mut team);
}

#[test]
fn a_corrected_user_is_refused_until_it_can_apply_as_a_whole() {
    let mut team = Team::new();
    let files = [
        users(&["ann", "ben"]),
        ("channels.json", json!([])),
        ("groups.json", json!([channel("hr", &["ann", "ben"])])),
        ("dms.json", json!([{ "id": "D1", "members": [id("ann"), id("ben")] }])),
        ("hr/2023-11-14.json", json!([said("ben", 1, "secret hr")])),
        ("D1/2023-11-14.json", json!([said("ann", 2, "secret direct")])),
    ];
    let path = team.export("export", &files);
    team.import(&path, &["--user", "ben=bob"], 0);
    let assert_refused = |team: &Team, flags: &[&str], remedy| {
        let output = team.run(&[&["import", "slack", &path, "--user", "ben=ben"], flags].concat());
        assert!(
            output.status.code() == Some(2) && String::from_utf8_lossy(&output.stderr).contains(remedy),
            "{output:?}"
        );
        assert!(!team.accounts().contains_key("ben"));
    };
    assert_refused(&team, &["--newest"], "`lockstep import undo`");
    team.undo("1");
    assert_refused(&team, &[], "with this --user and --newest");
    team.import(&path, &["--user", "ben=ben", "--newest"], 0);
    assert_eq!(["ben", "bob"].map(|user| team.finds(user, "secret").len()), [2, 0]);
    assert_eq!(text(&team.hit("hr"), "user"), "ben");
}
