//! The screen of `lockstep status`: the view, a line for each member, a sync, and the last changes. No line is wider
//! than the terminal.

use super::Health;
use crate::cli::common::terminal::span;
use crate::cli::common::terminal::{bytes, field, moment, safe};
use jiff::Timestamp;
use lockstep_protocol::operator::WAITS_FOR_SHUTDOWN;
use serde_json::Value;
use std::borrow::Cow;
use std::collections::BTreeMap;

const PREPARED: &str = "WARNING: a stop is prepared, so the chat stops with the first machine. \
                        `lockstep prepare-stop --end` takes that back.";

const REHEARSAL: &str = "This server is a rehearsal: it sends no mail, push or backup, and calls no app.";

const TITLES: [&str; 7] = ["NODE", "ADDRESS", "STATE", "LOG END", "APPLIED", "LAG", "DISK"];

/// The whole screen, line by line, for a terminal with this many columns.
pub fn screen(cluster: &Value, health: Health, width: Option<usize>) -> Vec<String> {
    let width = width.unwrap_or(usize::MAX);
    let mut lines = head(cluster, health);
    let titles = row(&TITLES, "");
    let members = members(cluster);
    let rows: Vec<_> =
        members.iter().map(|member| row(&member.cells.each_ref().map(String::as_str), &member.detail)).collect();
    if rows.iter().chain([&titles]).all(|row| row.chars().count() <= width) {
        lines.push(titles);
        lines.extend(rows);
    } else {
        lines.extend(members.iter().map(Member::sentence));
    }
    lines.extend(sync(&cluster["sync"]));
    lines.extend(cluster.get("storage").into_iter().flat_map(|storage| super::storage::lines(cluster, storage)));
    lines.extend(changes(&list(cluster, "changes")));
    lines.iter().flat_map(|line| wrapped(line, width)).collect()
}

/// Wraps a long line, and indents its continuation lines.
fn wrapped(line: &str, width: usize) -> Vec<String> {
    if line.chars().count() <= width {
        return vec![line.to_owned()];
    }
    let indent = line.len() - line.trim_start().len();
    let first = " ".repeat(indent);
    let later = " ".repeat(indent + 2);
    let options = textwrap::Options::new(width).initial_indent(&first).subsequent_indent(&later);
    textwrap::wrap(line.trim_start(), options).into_iter().map(Cow::into_owned).collect()
}

pub(super) fn list(value: &Value, name: &str) -> Vec<Value> {
    value[name].as_array().cloned().unwrap_or_default()
}

/// The cluster as a whole.
fn head(cluster: &Value, health: Health) -> Vec<String> {
    let view = &cluster["view"];
    if view.is_null() && cluster["cluster_id"].is_null() {
        return head_without_cluster(cluster);
    }
    let names = |name: &str| {
        let names: Vec<_> = list(view, name).iter().map(|one| safe(&one.to_string().replace('"', ""))).collect();
        or_none(&names.join(", "))
    };
    let (number, primary) = (or_none(&field(view, "number")), or_none(&field(view, "primary")));
    let (replicas, witnesses) = (names("replicas"), names("witnesses"));
    let next = Some(field(&cluster["outlook"], "text")).filter(|text| !text.is_empty());
    // Scripts rely on the exit code, so only the words change.
    let but =
        if health == Health::Healthy { super::problems::headline(cluster).unwrap_or_default() } else { String::new() };
    let mut lines = vec![
        format!("Cluster {}: {}{but}", or_none(&field(cluster, "cluster_id")), health.word()),
        String::new(),
        format!("View {number}: primary {primary}, replicas {replicas}, witnesses {witnesses}"),
    ];
    if list(cluster, "nodes").iter().any(|node| node["detail"] == WAITS_FOR_SHUTDOWN) {
        lines.push(PREPARED.to_owned()); // The outlook assumes that the view can change.
    } else {
        lines.extend(next.map(|text| format!("Next: {text}.")));
        lines.extend(cluster["outlook"]["machines"]["text"].as_str().map(|text| format!("Machines: {}.", safe(text))));
    }
    lines.extend((cluster["is_rehearsal"] == true).then(|| REHEARSAL.to_owned()));
    lines.extend(super::problems::lines(cluster));
    lines.extend(super::storage::backlogs(cluster));
    lines.extend(super::delays::lines(cluster));
    lines.extend(version(cluster));
    lines.extend(backup(cluster, Timestamp::now()));
    lines.extend(optional_tls(cluster));
    lines.extend(list(cluster, "jobs").iter().map(job));
    let warnings = list(cluster, "warnings");
    lines.extend(warnings.iter().filter_map(Value::as_str).map(|text| format!("WARNING: {}.", safe(text))));
    lines.extend(super::risks::lines(cluster));
    lines.push(String::new());
    lines
}

/// Before the first start, a node reports the oldest cluster version. So this head has no line about versions.
fn head_without_cluster(cluster: &Value) -> Vec<String> {
    let (state, next) = if list(cluster, "nodes").iter().any(has_answered) {
        let next = "a new cluster starts when all data nodes in `cluster.seeds` run, and reach each other. If the \
                    cluster has run before, start the nodes that have its data";
        ("it has not started yet", next)
    } else {
        ("no data node answers", "start the data nodes, or check their addresses in the settings")
    };
    let mut lines = vec![format!("Cluster: NOT SERVING: {state}"), String::new(), format!("Next: {next}.")];
    lines.extend(super::problems::lines(cluster));
    lines.push(String::new());
    lines
}

fn has_answered(node: &Value) -> bool {
    node["applied"].is_u64()
}

/// The cluster version, and the newest version that each node and witness knows.
fn version(cluster: &Value) -> Option<String> {
    let version = cluster["version"].as_u64()?;
    let members = |name: &str, key: &'static str| {
        list(cluster, name)
            .into_iter()
            .filter_map(move |one| Some((one["speaks"].as_u64()?, or_none(&field(&one, key)))))
    };
    let mut known: BTreeMap<u64, Vec<String>> = BTreeMap::new();
    for (newest, name) in members("nodes", "id").chain(members("witnesses", "name")) {
        known.entry(newest).or_default().push(name);
    }
    let programs = match known.iter().next() {
        Some((newest, _)) if known.len() == 1 && *newest == version => "known by every process".to_owned(),
        Some((newest, _)) if known.len() == 1 => {
            format!("every process knows version {newest}: finish the upgrade with `lockstep upgrade`")
        }
        _ => {
            let one =
                |(newest, names): (&u64, &Vec<String>)| format!("version {newest} is known by {}", names.join(", "));
            known.iter().map(one).collect::<Vec<_>>().join("; ")
        }
    };
    Some(format!("Cluster version {version}; {programs}"))
}

/// The age of the last backup. An older gateway does not report it, and without a view no data node has answered.
fn backup(cluster: &Value, now: Timestamp) -> Option<String> {
    if cluster["view"].is_null() {
        return None;
    }

    let at = cluster.get("last_backup_at")?;
    let Some(at) = at.as_str() else { return Some("Last backup: none is known".to_owned()) };
    let age_s = now.duration_since(at.parse().ok()?).as_secs().try_into().unwrap_or(0);
    Some(format!("Last backup: {} ago, at {} UTC", span(age_s), moment(at)))
}

fn job(job: &Value) -> String {
    let (name, verb) = match job["name"].as_str() {
        Some("push") => ("Push", "sent"),
        Some("apps") => ("Delivery to apps", "done"),
        Some("certificate") => ("Certificate", "renewed"),
        Some("backup") => ("Nightly backup", "made"),
        _ => ("Mail", "sent"),
    };
    let gateway = or_none(&field(job, "gateway"));
    let trouble = &job["trouble"];
    if trouble.is_null() && job["runs"] == false {
        return format!("{name}: {verb} by nobody, because {gateway} does not run");
    }
    if trouble.is_null() {
        return format!("{name}: {verb} by {gateway}");
    }
    let [at, host, cause] = ["at", "host", "cause"].map(|name| field(trouble, name));
    let retrying = match name {
        "Certificate" | "Nightly backup" => String::new(),
        _ => format!("; receivers that wait for a retry: {}", field(job, "retrying")),
    };
    format!("{name}: FAILS at {gateway}{retrying}. At {} UTC, {host}: {cause}", moment(&at))
}

fn optional_tls(cluster: &Value) -> Option<String> {
    let names: Vec<_> = list(cluster, "tls_optional").iter().filter_map(Value::as_str).map(safe).collect();
    let remedy = "Set `cluster.tls_required` once every process has a certificate";
    (!names.is_empty())
        .then(|| format!("WARNING: plain peer connections are allowed by {}. {remedy}", names.join(", ")))
}

/// The table row of a data node, a witness or a gateway.
struct Member {
    cells: [String; 7],
    detail: String,
}

impl Member {
    /// A witness or a gateway has no cells about the log and the disk.
    fn without_log([name, address, state]: [String; 3], detail: String) -> Self {
        let none = String::new;
        Self { cells: [name, address, state, none(), none(), none(), none()], detail }
    }

    /// The row as a sentence, for terminals that are narrower than the table.
    fn sentence(&self) -> String {
        let [who, address, state, rest @ ..] = &self.cells;
        let mut parts = vec![format!("{who}: {state}"), address.clone()];
        let named = TITLES[3..].iter().zip(rest).filter(|(_, cell)| !cell.is_empty());
        parts.extend(named.map(|(title, cell)| format!("{} {cell}", title.to_lowercase())));
        parts.extend(Some(self.detail.clone()).filter(|detail| !detail.is_empty()));
        parts.join(", ")
    }
}

fn members(cluster: &Value) -> Vec<Member> {
    let cells = |member: &Value, names: [&str; 3]| names.map(|name| or_none(&field(member, name)));
    let node = |node: &Value| {
        let [id, address, state] = cells(node, ["id", "address", "state"]);
        let [log_end, applied, lag] = cells(node, ["log_end", "applied", "lag"]);
        // The API calls every node outside the view `offline`, also before there is a view.
        let (state, detail) = match field(node, "detail") {
            detail if !detail.is_empty() && ["primary", "replica", "drained"].contains(&state.as_str()) => {
                (state, format!("waits for {detail}"))
            }
            detail if !cluster["view"].is_null() || !has_answered(node) => (state, detail),
            detail if detail.is_empty() => ("waiting".to_owned(), detail),
            detail => ("waiting".to_owned(), format!("waits for {detail}")),
        };
        Member { cells: [id, address, state, log_end, applied, lag, disk(&node["disk"])], detail }
    };
    let witness =
        |witness: &Value| Member::without_log(cells(witness, ["name", "address", "state"]), field(witness, "detail"));
    let (nodes, witnesses) = (list(cluster, "nodes"), list(cluster, "witnesses"));
    let mut missing = list(cluster, "missing_gateways");
    let mut others = list(cluster, "gateways");
    others.retain(|gateway| witnesses.iter().chain(&missing).all(|one| one["name"] != gateway["name"]));
    others.dedup_by(|one, other| one["name"] == other["name"]);
    missing.retain(|gateway| !witnesses.iter().any(|one| one["name"] == gateway["name"] && one["state"] == "offline"));
    let gateways = others.iter().map(gateway_without_vote).chain(missing.iter().map(missing_gateway));
    nodes.iter().map(node).chain(witnesses.iter().map(witness)).chain(gateways).collect()
}

/// The gateway has no witness, or the view has no free seat for that witness.
fn gateway_without_vote(gateway: &Value) -> Member {
    gateway_row(gateway, "running", "no vote".to_owned())
}

fn missing_gateway(gateway: &Value) -> Member {
    let detail =
        gateway["silent_ms"].as_u64().map_or("not heard".to_owned(), |ms| format!("silent for {}", span(ms / 1_000)));
    gateway_row(gateway, "offline", detail)
}

fn gateway_row(gateway: &Value, state: &str, detail: String) -> Member {
    Member::without_log([field(gateway, "name"), or_none(&field(gateway, "url")), state.to_owned()], detail)
}

fn or_none(text: &str) -> String {
    if text.is_empty() { "-".to_owned() } else { text.to_owned() }
}

/// The size of the data directory, and the free space.
fn disk(disk: &Value) -> String {
    let part = |name: &str| disk[name].as_u64().map(bytes);
    match (part("used_bytes"), part("free_bytes")) {
        (Some(used), Some(free)) => format!("{used}, {free} free"),
        (_, _) => "-".to_owned(),
    }
}

fn row(cells: &[&str; 7], detail: &str) -> String {
    let [who, address, state, log_end, applied, lag, disk] = cells;
    let line = format!("{who:<12} {address:<22} {state:<9} {log_end:>9} {applied:>9} {lag:>6}  {disk:<24} {detail}");
    line.trim_end().to_owned()
}

/// A learner has its line among the delays.
fn sync(sync: &Value) -> Vec<String> {
    if sync.is_null() || sync["phase"] == "learning" {
        return Vec::new();
    }
    let part = |name: &str| field(sync, name);
    let node = part("node");
    let phase = part("phase");
    let index = part("index");
    let percent = sync["percent"].as_u64().map(|percent| format!(" {percent} %")).unwrap_or_default();
    let (bytes, total) = (part("bytes"), part("bytes_total"));
    let line = format!("Node {node} joins: {phase}{percent}, {bytes} of {total} bytes, entry {index}");
    vec![String::new(), line]
}

fn changes(changes: &[Value]) -> Vec<String> {
    let mut lines = Vec::new();
    for change in changes.iter().rev().take(5) {
        let stall = change["stall_ms"].as_u64().map(|ms| format!(" (stood still for {ms} ms)")).unwrap_or_default();
        let at = moment(&field(change, "at"));
        lines.push(format!("  {at}  view {}: {}{stall}", field(change, "view"), field(change, "cause")));
    }
    if !lines.is_empty() {
        lines.splice(0..0, [String::new(), "Last changes, the latest first:".to_owned()]);
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::super::tests::cluster;
    use super::*;
    use serde_json::json;

    #[test]
    fn bytes_are_short() {
        let texts = [0, 1_023, 1_024, 5 << 20, (100 << 30) + 1, u64::MAX].map(bytes);
        assert_eq!(texts, ["0 B", "1023 B", "1.0 KiB", "5.0 MiB", "100 GiB", "16777216 TiB"]);
        assert_eq!(disk(&json!({"used_bytes": 3_000, "free_bytes": 1_u64 << 40})), "2.9 KiB, 1.0 TiB free");
        assert_eq!(disk(&Value::Null), "-");
    }

    #[test]
    fn the_screen_shows_the_primary_and_the_changes() {
        let cluster = cluster(&["primary", "offline"], &["voting"]);
        let screen = screen(&cluster, Health::of(&cluster), None).join("\n");
        for part in [
            "Cluster abc: degraded",
            "View 7: primary 1, replicas 1, 2, witnesses gateway-1",
            "2            127.0.0.1:1            offline",
            "gateway-1    127.0.0.1:2            voting",
            "2023-11-14 22:13:20  view 7: node 2 is silent (stood still for 140 ms)",
        ] {
            assert!(screen.contains(part), "{part:?} is missing:\n{screen}");
        }
    }

    #[test]
    fn a_replica_says_what_it_waits_for() {
        let mut cluster = cluster(&["primary", "replica", "offline"], &[]);
        cluster["nodes"][1]["detail"] = "a quorum".into();
        cluster["nodes"][2]["detail"] = "no answer".into();
        let details = Vec::from_iter(members(&cluster).into_iter().map(|member| member.detail));
        assert_eq!(details, ["", "waits for a quorum", "no answer"]);
    }

    #[test]
    fn the_screen_says_which_version_each_process_knows() {
        let told = |version: u64, nodes: [u64; 2], witness: u64| {
            let mut cluster = cluster(&["primary", "replica"], &["voting"]);
            cluster["version"] = version.into();
            cluster["witnesses"][0]["speaks"] = witness.into();
            for (place, speaks) in nodes.into_iter().enumerate() {
                cluster["nodes"][place]["speaks"] = speaks.into();
            }
            super::version(&cluster)
        };
        for (version, nodes, witness, line) in [
            (9, [9, 9], 9, "Cluster version 9; known by every process"),
            (8, [8, 9], 9, "Cluster version 8; version 8 is known by 1; version 9 is known by 2, gateway-1"),
            (
                8,
                [9, 9],
                9,
                "Cluster version 8; every process knows version 9: finish the upgrade with `lockstep upgrade`",
            ),
        ] {
            assert_eq!(told(version, nodes, witness).as_deref(), Some(line));
        }
        assert_eq!(super::version(&cluster(&["primary"], &[])), None, "an earlier gateway");
    }

    #[test]
    fn no_line_is_wider_than_the_terminal_and_nothing_is_left_out() {
        let cluster = cluster(&["primary", "offline"], &["voting"]);
        let whole = screen(&cluster, Health::of(&cluster), None);
        assert_eq!(screen(&cluster, Health::of(&cluster), Some(120)), whole);
        for width in [30, 60] {
            let screen = screen(&cluster, Health::of(&cluster), Some(width));
            assert!(screen.iter().all(|line| line.chars().count() <= width), "{screen:#?}");
            let words = screen.iter().flat_map(|line| line.split_whitespace()).collect::<Vec<_>>().join(" ");
            for part in ["1: primary, 127.0.0.1:1", "lag 0", "gateway-1: voting", "(stood still for 140 ms)"] {
                assert!(words.contains(part), "{part:?} is missing:\n{words}");
            }
        }
    }
}
