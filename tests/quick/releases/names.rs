//! Checks that today's program has the commands, flags, exit codes, metrics, routes and settings of old releases.
//!
//! A command or a flag may get a new name if the old one stays as an alias.

#[path = "../../fixtures/release4/make/names.rs"]
mod listed;

use super::fixture;
use lockstep::settings::{Role, Settings};
use std::collections::BTreeSet;
use std::path::Path;

/// Earlier releases have not listed their names.
const RELEASES: [u8; 3] = [4, 5, 6];

/// Each subject of `names.txt` with each of its words, and with the empty word.
fn names(text: &str) -> BTreeSet<(&str, &str)> {
    let lines = text.lines().map(|line| line.split_once(':').expect("a subject and its words"));
    lines.flat_map(|(subject, words)| words.split(' ').map(move |word| (subject, word))).collect()
}

#[test]
fn every_command_flag_metric_and_route_of_an_old_release_is_there_still() {
    let today = listed::lines();
    for release in RELEASES {
        let old = std::fs::read_to_string(fixture(release, "names.txt")).expect("the fixture is there");
        let old = names(&old);
        assert!(old.len() > 1_000, "the names are found");

        let gone = Vec::from_iter(old.difference(&names(&today)).map(|(subject, word)| format!("{subject} {word}")));
        assert!(gone.is_empty(), "users of release {release} miss these:\n{}", gone.join("\n"));
    }
}

#[test]
fn a_file_with_every_setting_of_an_old_release_is_read_still() {
    let required = [
        ("NODE__ID", "1"),
        ("NODE__DATA_DIR", "d"),
        ("CLUSTER__SEEDS", "127.0.0.1:7101"),
        ("CLUSTER__SECRET_FILE", "s"),
    ];
    let variables = required.map(|(name, value)| (format!("LOCKSTEP__{name}"), value.to_owned()));

    for release in RELEASES {
        let file = fixture(release, "settings.toml");
        let read = Settings::from_layers(Some(Path::new(&file)), Role::Node, variables.clone());
        assert_eq!(read.err().map(|error| error.to_string()), None, "release {release}");
    }
}
