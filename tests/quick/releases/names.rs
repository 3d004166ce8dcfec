//! Checks that today's program has the commands, flags, exit codes, metrics, routes and settings of the previous
//! release, except those whose removal the changelog announces.

use super::fixture;
use clap::{Arg, Command};
use lockstep::metrics::families::{ALL, Family};
use lockstep::node::{EXIT_HALTED, EXIT_REMOVED};
use lockstep::settings::{Role, Settings};
use std::collections::BTreeSet;
use std::fs;

const REMOVED_COMMANDS: [&str; 4] =
    ["lockstep alert acknowledge", "lockstep app create", "lockstep install", "lockstep sim"];
const REMOVED_SETTINGS: [&str; 1] = ["trusted_proxies"];

/// Today's names in the form of `names.txt`: on each line a subject, a colon, and the words that belong to the subject.
fn lines() -> String {
    let mut program = lockstep::cli::command().disable_help_subcommand(true);
    program.build();

    let mut lines = commands("lockstep", &program);
    lines.push(format!("exit codes: halted={EXIT_HALTED} removed={EXIT_REMOVED}"));
    lines.extend(ALL.iter().map(metric));
    // `openapi.json` has the routes of the API's own calls.
    let routes = lockstep::gateway::routes().into_iter().filter(|route| route.endpoint().is_none());
    lines.extend(routes.map(|route| format!("route {} {}:", route.spec.method, route.spec.path)));
    lines.iter().map(|line| format!("{}\n", line.trim_end())).collect()
}

/// The line of a command, and the lines of the commands below it, by each of their names.
fn commands(path: &str, command: &Command) -> Vec<String> {
    let words = Vec::from_iter(command.get_arguments().flat_map(argument));
    let mut lines = vec![format!("{path}: {}", words.join(" "))];

    for below in command.get_subcommands() {
        for name in below.get_all_aliases().chain([below.get_name()]) {
            lines.extend(commands(&format!("{path} {name}"), below));
        }
    }
    lines
}

/// `--json` is a flag, `--dir=` takes a value, `--scope=read` takes this value, and `1=` is the first positional one.
fn argument(argument: &Arg) -> Vec<String> {
    let long = argument.get_all_aliases().into_iter().flatten().chain(argument.get_long());
    let mut names = Vec::from_iter(long.map(|name| format!("--{name}")));
    names.extend(argument.get_short().map(|letter| format!("-{letter}")));
    names.extend(argument.get_index().map(|place| place.to_string()));
    if !argument.get_action().takes_values() {
        return names;
    }

    let mut values = vec![String::new()];
    values.extend(argument.get_possible_values().iter().map(|value| value.get_name().to_owned()));
    names.iter().flat_map(|name| values.iter().map(move |value| format!("{name}={value}"))).collect()
}

fn metric(Family { name, kind, labels, .. }: &Family) -> String {
    let mut words = vec![format!("{kind:?}").to_lowercase()];
    for label in *labels {
        words.extend([""].iter().chain(label.values).map(|value| format!("{}={value}", label.name)));
    }
    format!("metric {name}: {}", words.join(" "))
}

/// Each subject of `names.txt` with each of its words, and with the empty word.
fn names(text: &str) -> BTreeSet<(&str, &str)> {
    let lines = text.lines().map(|line| line.split_once(':').expect("a subject and its words"));
    lines.flat_map(|(subject, words)| words.split(' ').map(move |word| (subject, word))).collect()
}

#[test]
fn every_command_flag_metric_and_route_of_the_previous_release_is_there_still() {
    let old = fs::read_to_string(fixture("names.txt")).expect("the fixture is there");
    let mut old = names(&old);
    old.retain(|(subject, _)| !REMOVED_COMMANDS.contains(subject));
    assert!(old.len() > 1_000, "the names are found");

    let today = lines();
    let gone = Vec::from_iter(old.difference(&names(&today)).map(|(subject, word)| format!("{subject} {word}")));
    assert!(gone.is_empty(), "users of the previous release miss these:\n{}", gone.join("\n"));
}

#[test]
fn a_file_with_every_setting_of_the_previous_release_is_read_still() {
    let old = fs::read_to_string(fixture("settings.toml")).expect("the fixture is there");
    let is_kept = |line: &&str| line.split_once(" = ").is_none_or(|(key, _)| !REMOVED_SETTINGS.contains(&key));
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("settings.toml");
    fs::write(&file, Vec::from_iter(old.lines().filter(is_kept)).join("\n")).expect("written");

    let required = [
        ("NODE__ID", "1"),
        ("NODE__DATA_DIR", "d"),
        ("CLUSTER__SEEDS", "127.0.0.1:7101"),
        ("CLUSTER__SECRET_FILE", "s"),
    ];
    let variables = required.map(|(name, value)| (format!("LOCKSTEP__{name}"), value.to_owned()));
    let read = Settings::from_layers(Some(&file), Role::Node, variables);
    assert_eq!(read.err().map(|error| error.to_string()), None);
}
