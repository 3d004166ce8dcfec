//! Generates the references of commands and metrics, and compares them with the pages in `docs/reference`.
//!
//! `LOCKSTEP_REFERENCE=write cargo test --workspace --test quick reference` rewrites the pages.

use clap::{Arg, Command};
use lockstep::cli::help::GROUPS;
use lockstep::metrics::families::{Family, Label, SECTIONS};
use std::path::Path;

const GENERATED: &str =
    "<!-- Generated. Do not edit: LOCKSTEP_REFERENCE=write cargo test --workspace --test quick reference -->";

const COMMANDS: &str = "\
# Commands

This page lists every command with its arguments. `lockstep help COMMAND` prints the same text.

## Exit codes

| code | meaning |
| --- | --- |
| 0 | Success. |
| 1 | Failure. For `status`: degraded. For `verify`: not equal. For `import`: complete, with losses. |
| 2 | A wrong command line, a missing `--yes`, or no settings were found (1 for `auth`, `user`, `token`, `audit`, `retain` and `webhook`). For `status`: not serving. For `import`: stopped. For `drill`: could not run. |
| 70 | `node` or `gateway` has halted. Its log says why. |
| 71 | `serve`, `node` or `gateway` was removed from the cluster for good. |

## Confirmation

A command that destroys data, or otherwise cannot be undone, first prints its effect. On a terminal it then asks, and the default
answer is no. Without a terminal, as in a script or in `ssh HOST COMMAND`, it changes nothing and exits with code 2, unless you add `--yes`.

| command | asks |
| --- | --- |
| `user erase`, `app remove`, `delete`, `remove`, `upgrade`, `recover`, `abort-write` with statements, `erase --delete-earlier-backups` | unless there is nothing to do |
| `retain`, `import undo`, `app renew` | if it deletes messages |
| `import` | if an existing channel would delete imported messages, or show its messages to guests |
| `group remove`, `emoji remove`, `demo --fresh` | if it deletes a list of members, a picture, or an earlier demo |
| `user confirm --new` | if it removes a suspended account |
| `set scim` | if it ends a token |
| `set allowed-hosts` | if the new list lacks a host of the present one |
| `set backups` | if it keeps fewer months, or the address has the backups of another team |
| `restore --replace` | if the server's data do not continue the backup |

A command that can be undone just acts. So do the commands that only end access, such as `auth on`, `user disable`,
`user reset --stolen` and `token revoke`.

## Settings of a command

Commands for operators talk to the data nodes directly. They read the seeds and the secret from the settings of a process,
so they need the right to read the secret file. They take the first of these:

1. The file that `--config` names.
2. The file that the environment variable `LOCKSTEP_CONFIG` names. `sudo` drops this variable.
3. A server or a process in `/var/lib/lockstep`, your server in `~/.local/share/lockstep`, or your demo in `./lockstep-data` or `./lockstep-sample`.
   Of two demos, the one that runs counts. Otherwise the command refuses to choose between several.

Without `--config`, a command prints which file it took on the standard error. `health`, `restore` and `recover` act on
one process, so they take a default only if exactly one installed process fits. `node` and `gateway` always need `--config`.

`status` and `why` ask a gateway, unless you add `--config`, with or without a file. `LOCKSTEP_CONFIG` has the same effect,
and so have a demo that runs in this folder and a server of `lockstep serve`. `--gateway` and `--user` override that, and so does
`LOCKSTEP_GATEWAY`, unless it names the gateways of that demo.
";

const METRICS: &str = "\
# Metrics

Every process serves these metrics for Prometheus. [Monitoring](../operate/monitoring.md) explains the ports and the alerts.
A histogram has the series `_bucket`, `_sum` and `_count`.
";

pub fn compare(path: &str, page: &str) {
    compare_file(path, &format!("{page}\n{GENERATED}\n"));
}

pub fn compare_file(path: &str, page: &str) {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    if std::env::var("LOCKSTEP_REFERENCE").as_deref() == Ok("write") {
        std::fs::write(&file, page).expect("the page is written");
    }
    let stored = std::fs::read_to_string(&file).unwrap_or_default();
    let difference = stored.lines().zip(page.lines()).find(|(stored, generated)| stored != generated);
    assert!(stored == page, "{path} is out of date. Run this test with LOCKSTEP_REFERENCE=write. {difference:#?}");
}

/// A text for a table cell, in which `|` ends the cell and `<` begins HTML.
fn cell(text: &str) -> String {
    let escape =
        |(place, part): (usize, &str)| if place % 2 == 0 { part.replace('<', "&lt;") } else { part.to_owned() };
    text.split('`').enumerate().map(escape).collect::<Vec<_>>().join("`").replace('|', "\\|").replace('\n', " ")
}

fn argument_row(argument: &Arg) -> String {
    let help = argument.get_long_help().or(argument.get_help());
    let help = help.unwrap_or_else(|| panic!("{argument} needs a doc comment")).to_string();
    let (help, default) = help.split_once(" [default: ").unwrap_or((&help, ""));
    let (mut help, mut default) = (help.trim_end_matches('.').to_owned(), default.trim_end_matches(']').to_owned());
    if argument.get_action().takes_values() {
        let values = argument.get_possible_values().into_iter().map(|value| match value.get_help() {
            Some(help) => format!("`{}` ({})", value.get_name(), help.to_string().trim_end_matches('.')),
            None => format!("`{}`", value.get_name()),
        });
        let values = values.collect::<Vec<_>>().join(", ");
        if !values.is_empty() {
            help += &format!(". One of {values}");
        }
        if let ([value], "") = (argument.get_default_values(), default.as_str()) {
            default = format!("`{}`", value.display());
        }
    }
    format!("| {} | {} | {} |\n", cell(&format!("`{argument}`")), cell(&help), cell(&default))
}

/// The section of a command, followed by those of the commands below it.
fn command_section(command: &Command) -> String {
    let name = command.get_bin_name().expect("the program is built");
    let about =
        command.get_long_about().or(command.get_about()).unwrap_or_else(|| panic!("{name} needs a doc comment"));
    let usage = command.clone().render_usage().to_string();
    let usage: Vec<_> = usage.trim_start_matches("Usage:").lines().map(str::trim).collect();
    let about = about.to_string().replace(".\n\n", "\n\n").replace("\n\n", ".\n\n");
    let mut text = format!("\n### {name}\n\n{}.\n\n```text\n{}\n```\n", about.trim_end_matches('.'), usage.join("\n"));
    let mut arguments: Vec<_> = command
        .get_arguments()
        .filter(|one| !one.is_hide_set() && !["help", "yes"].contains(&one.get_id().as_str()))
        .collect();
    arguments.sort_by_key(|argument| !argument.is_positional());
    // The commands below repeat the global arguments.
    arguments.retain(|argument| !(command.has_subcommands() && argument.is_global_set()));
    if !arguments.is_empty() {
        text += "\n| argument | meaning | default |\n| --- | --- | --- |\n";
        text.extend(arguments.into_iter().map(argument_row));
    }
    match command.get_after_long_help().or(command.get_after_help()).map(ToString::to_string) {
        Some(more) if more.contains('\n') => text += &format!("\n```text\n{more}\n```\n"),
        Some(more) => text += &format!("\n{more}\n"),
        None => {}
    }
    text.extend(command.get_subcommands().map(command_section));
    text
}

#[test]
fn the_reference_of_commands_is_current() {
    let mut program = lockstep::cli::command().disable_help_subcommand(true);
    program.build();
    let mut page = format!("{COMMANDS}\n## Commands by task\n\n| task | commands |\n| --- | --- |\n");
    for group in GROUPS {
        let links: Vec<_> = group.names.iter().map(|name| format!("[`{name}`](#lockstep-{name})")).collect();
        page += &format!("| {} | {} |\n", group.title, links.join(", "));
    }
    for group in GROUPS {
        page += &format!("\n## {}\n", group.title);
        page.extend(group.commands(&program).map(command_section));
    }
    compare("docs/reference/commands.md", &page);
}

fn label_text(Label { name, meaning, values }: &Label) -> String {
    let values: Vec<_> = values.iter().map(|value| format!("`{value}`")).collect();
    let values = if values.is_empty() { String::new() } else { format!(" ({})", values.join(", ")) };
    format!("`{name}`: {meaning}{values}")
}

fn metric_row(Family { name, kind, help, labels }: &Family) -> String {
    let (kind, labels) = (format!("{kind:?}").to_lowercase(), labels.iter().map(label_text).collect::<Vec<_>>());
    format!("| `{name}` | {kind} | {} | {} |\n", cell(help), cell(&labels.join(". ")))
}

#[test]
fn the_reference_of_metrics_is_current() {
    let mut page = METRICS.to_owned();
    for section in SECTIONS {
        page += &format!("\n## {}\n\n{}\n\n", section.title, section.note);
        page += "| metric | type | meaning | labels |\n| --- | --- | --- | --- |\n";
        page.extend(section.families.iter().map(metric_row));
    }
    compare("docs/reference/metrics.md", &page);
}
