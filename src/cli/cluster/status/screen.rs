//! The screen of `lockstep status`: one sentence, a row for each machine, and what an admin should know or do. The terms
//! of the replication protocol appear only in [`details`].

use super::{Health, State, delays, details, jobs, machines, problems, risks, storage};
use crate::cli::common::terminal::{bytes, moment, safe, span};
use jiff::Timestamp;
use lockstep_api::v1::cluster::state_json::{ClusterJson, MachinesJson, SyncJson};
use lockstep_protocol::status::{SyncPhase, Wait};
use std::borrow::Cow;

const PREPARED: &str = "WARNING: a stop is prepared, so the chat stops with the first machine. \
                        `lockstep prepare-stop --end` takes that back.";

const REHEARSAL: &str = "This server is a rehearsal: it sends no email, push notification or backup, and calls no app.";

/// Only admins get the list of machines from a gateway, so other callers see the processes instead. In an outage, everybody
/// sees those, because their rows say why each one does not respond.
pub(super) fn lines(state: &State<'_>, with_details: bool, width: usize) -> Vec<String> {
    let has_machines = !state.machines.is_empty();
    let shows_processes = with_details || !has_machines || state.health() == Health::NotServing;
    let paragraphs = [
        vec![headline(state)],
        if has_machines { machines::table(state, width) } else { Vec::new() },
        notes(state),
        if shows_processes { details::table(&state.cluster, width) } else { Vec::new() },
        if with_details { details::protocol(&state.cluster) } else { Vec::new() },
    ];
    Vec::from_iter(paragraphs.into_iter().filter(|lines| !lines.is_empty())).join(&String::new())
}

/// Wraps long lines, and indents their continuation lines.
pub fn wrapped(lines: &[String], width: usize) -> Vec<String> {
    let wrap = |line: &String| {
        if line.chars().count() <= width {
            return vec![line.clone()];
        }
        let first = " ".repeat(line.len() - line.trim_start().len());
        let later = format!("{first}  ");
        let options = textwrap::Options::new(width).initial_indent(&first).subsequent_indent(&later);
        textwrap::wrap(line.trim_start(), options).into_iter().map(Cow::into_owned).collect()
    };
    lines.iter().flat_map(wrap).collect()
}

/// Aligns the columns. If the terminal is too narrow for that, each row becomes a list of its cells with their titles.
pub fn table<const N: usize>(titles: [&str; N], rows: &[[String; N]], width: usize) -> Vec<String> {
    let titles = titles.map(str::to_owned);
    let all = || std::iter::once(&titles).chain(rows);
    let widths: [usize; N] =
        std::array::from_fn(|column| all().map(|row| row[column].chars().count()).max().unwrap_or(0));

    let aligned = |row: &[String; N]| {
        let line = String::from_iter(row.iter().zip(widths).map(|(cell, width)| format!("{cell:<width$}  ")));
        line.trim_end().to_owned()
    };
    let lines = Vec::from_iter(all().map(aligned));
    if lines.iter().all(|line| line.chars().count() <= width) {
        return lines;
    }

    let listed = |row: &[String; N]| {
        let cells = titles.iter().zip(row).skip(1).filter(|(_, cell)| !cell.is_empty());
        let cells = cells.map(|(title, cell)| format!("{} {cell}", title.to_lowercase()).trim_start().to_owned());
        format!("{}: {}", row[0], Vec::from_iter(cells).join(", "))
    };
    rows.iter().map(listed).collect()
}

fn has_started(cluster: &ClusterJson<'_>) -> bool {
    cluster.view.is_some() || cluster.cluster_id.is_some()
}

fn has_responding_node(cluster: &ClusterJson<'_>) -> bool {
    cluster.nodes.iter().any(|node| node.applied.is_some())
}

/// Scripts rely on the exit code, so a problem of a healthy cluster changes only the words.
fn headline(state: &State<'_>) -> String {
    let cluster = &state.cluster;
    let words = match state.health() {
        _ if !has_responding_node(cluster) && !has_started(cluster) => "NOT SERVING: no data node answers".to_owned(),
        _ if !has_started(cluster) => "NOT SERVING: it has not started yet".to_owned(),
        Health::Healthy if let Some(problem) = problems::headline(cluster) => format!("healthy, but {problem}"),
        health => health.words().to_owned(),
    };
    format!("Lockstep is {words}.")
}

fn notes(state: &State<'_>) -> Vec<String> {
    let cluster = &state.cluster;
    let mut lines = Vec::from_iter(outlook(cluster));
    lines.extend(state.is_rehearsal.then(|| REHEARSAL.to_owned()));
    lines.extend(problems::lines(cluster));
    lines.extend(cluster.sync.as_ref().and_then(sync));
    lines.extend(storage::backlogs(cluster));
    lines.extend(delays::lines(cluster));
    lines.extend(unfinished_upgrade(cluster));
    lines.extend(backup(cluster, Timestamp::now()));
    lines.extend(optional_tls(cluster));
    lines.extend(state.jobs.iter().flat_map(|list| &list.jobs).map(jobs::delivery_line));
    lines.extend(state.warnings().iter().map(|text| format!("WARNING: {}.", safe(text))));
    lines.extend(risks::lines(&state.risks));
    lines
}

/// The failures that the cluster survives, or else the reason why it does not serve.
fn outlook(cluster: &ClusterJson<'_>) -> Option<String> {
    if !has_started(cluster) {
        let next = if has_responding_node(cluster) {
            "a new cluster starts when all data nodes in `cluster.seeds` run, and reach each other. If the cluster has run \
             before, start the nodes that have its data"
        } else {
            "start the data nodes, or check their addresses in the settings"
        };
        return Some(format!("Next: {next}."));
    }
    if cluster.nodes.iter().any(|node| node.detail == Some(Wait::Shutdown)) {
        return Some(PREPARED.to_owned()); // The outlook assumes that the view can change.
    }

    let outlook = cluster.outlook.as_ref()?;
    Some(match &outlook.machines {
        Some(MachinesJson { count: 1, .. }) => {
            "High availability: none, because everything runs on one machine.".to_owned()
        }
        Some(MachinesJson { at_once: 0, needed, .. }) => {
            format!("High availability: none at the moment. The chat stops if {} fails.", safe(&needed.join(" or ")))
        }
        Some(machines) => format!("High availability: {}.", safe(&machines.text)),
        None => format!("Cause: {}.", safe(&outlook.text)),
    })
}

fn unfinished_upgrade(cluster: &ClusterJson<'_>) -> Option<String> {
    let known = details::known_versions(cluster);
    let (oldest, names) = known.first_key_value()?;
    if known.len() > 1 {
        return Some(format!(
            "An upgrade is in progress. These processes run the older program: {}.",
            names.join(", ")
        ));
    }
    (has_started(cluster) && *oldest > cluster.version?)
        .then(|| "Every process runs the new program. Finish the upgrade with `lockstep upgrade`.".to_owned())
}

/// Without a view, no data node has responded, so nothing is known about backups.
fn backup(cluster: &ClusterJson<'_>, now: Timestamp) -> Option<String> {
    cluster.view.as_ref()?;
    let Some(at) = &cluster.last_backup_at else { return Some("Last backup: none is known".to_owned()) };
    let age_s = now.duration_since(at.parse().ok()?).as_secs().try_into().unwrap_or(0);
    Some(format!("Last backup: {} ago, at {} UTC", span(age_s), moment(at)))
}

fn optional_tls(cluster: &ClusterJson<'_>) -> Option<String> {
    let names = Vec::from_iter(cluster.tls_optional.iter().map(|name| safe(name)));
    let remedy = "Set `cluster.tls_required` once every process has a certificate";
    (!names.is_empty())
        .then(|| format!("WARNING: plain peer connections are allowed by {}. {remedy}", names.join(", ")))
}

/// A node on probation has its line among the delays.
fn sync(sync: &SyncJson) -> Option<String> {
    let step = match sync.phase {
        SyncPhase::Learning => return None,
        SyncPhase::Beginning => "it begins".to_owned(),
        SyncPhase::Snapshot => format!("it has copied {} of {}", bytes(sync.bytes), bytes(sync.bytes_total)),
        SyncPhase::Entries | SyncPhase::Ending => "it catches up with the latest writes".to_owned(),
    };
    let percent = sync.percent.map(|percent| format!(" ({percent} %)")).unwrap_or_default();
    Some(format!("Node {} joins: {step}{percent}.", sync.node))
}

#[cfg(test)]
mod tests {
    use super::super::tests::cluster;
    use super::*;
    use serde_json::{Value, json};

    fn screen(fields: &Value, with_details: bool, width: usize) -> Vec<String> {
        wrapped(&lines(&State::decode(fields).expect("a state"), with_details, width), width)
    }

    fn machine(number: u32, state: &str) -> Value {
        json!({
            "host": format!("10.0.0.{number}"), "name": format!("chat-{number}"), "state": state, "nodes": [number], "gateways": [],
            "leads": number == 1, "is_here": false, "flush_history_us": [], "free_bytes": (state == "healthy").then_some(5 << 20),
        })
    }

    #[test]
    fn the_screen_has_one_sentence_and_a_row_for_each_machine() {
        let mut fields = cluster(&["primary", "offline"], &[]);
        fields["machines"] = json!([machine(1, "healthy"), machine(2, "down")]);
        fields["outlook"]["machines"] =
            json!({ "text": "the cluster stops without 10.0.0.1", "count": 2, "at_once": 0, "needed": ["10.0.0.1"] });

        let expected = [
            "Lockstep is degraded: it serves requests, but a data node or a gateway is missing.",
            "",
            "MACHINE            STATE    FREE DISK  RUNS",
            "chat-1 (10.0.0.1)  healthy  5.0 MiB    node-1 (primary)",
            "chat-2 (10.0.0.2)  down                node-2 (offline)",
            "",
            "High availability: none at the moment. The chat stops if 10.0.0.1 fails.",
            "Last backup: none is known",
        ];
        assert_eq!(screen(&fields, false, usize::MAX), expected);
    }

    #[test]
    fn a_problem_of_a_later_release_is_shown() {
        let mut fields = cluster(&["primary"], &[]);
        fields["problems"] = json!([{ "id": "novel", "kind": "novel", "cause": "It is new", "remedy": "Read on" }]);
        let screen = screen(&fields, false, usize::MAX);
        assert!(screen.contains(&"WARNING: It is new. Read on.".to_owned()), "{screen:#?}");
    }

    #[test]
    fn the_details_show_the_view_and_its_changes() {
        let screen = screen(&cluster(&["primary", "offline"], &["voting"]), true, usize::MAX).join("\n");
        for part in [
            "View 7: primary 1, replicas 1, 2, witnesses gateway-1",
            "node-2     127.0.0.1:1  offline",
            "gateway-1  127.0.0.1:2  voting",
            "2023-11-14 22:13:20  view 7: node 2 is silent (stood still for 140 ms)",
        ] {
            assert!(screen.contains(part), "{part:?} is missing:\n{screen}");
        }
    }

    #[test]
    fn an_unfinished_upgrade_names_its_next_step() {
        let line = |version: u16, first_node: u16, others: u16| {
            let mut fields = cluster(&["primary", "replica"], &["voting"]);
            fields["version"] = version.into();
            fields["nodes"][0]["speaks"] = first_node.into();
            fields["nodes"][1]["speaks"] = others.into();
            fields["witnesses"][0]["speaks"] = others.into();
            unfinished_upgrade(&State::decode(&fields).expect("a state").cluster).unwrap_or_default()
        };
        assert_eq!(line(14, 14, 14), "");
        assert_eq!(line(13, 13, 14), "An upgrade is in progress. These processes run the older program: node-1.");
        assert_eq!(line(13, 14, 14), "Every process runs the new program. Finish the upgrade with `lockstep upgrade`.");
    }

    #[test]
    fn no_line_is_wider_than_the_terminal_and_nothing_is_left_out() {
        let fields = cluster(&["primary", "offline"], &["voting"]);
        assert_eq!(screen(&fields, true, 120), screen(&fields, true, usize::MAX));
        for width in [30, 50] {
            let screen = screen(&fields, true, width);
            assert!(screen.iter().all(|line| line.chars().count() <= width), "{screen:#?}");
            let words = screen.iter().flat_map(|line| line.split_whitespace()).collect::<Vec<_>>().join(" ");
            for part in ["node-1: address 127.0.0.1:1, state primary", "lag 0", "(stood still for 140 ms)"] {
                assert!(words.contains(part), "{part:?} is missing:\n{words}");
            }
        }
    }
}
