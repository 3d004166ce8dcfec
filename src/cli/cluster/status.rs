//! `lockstep status`: the state of the cluster on one screen. Exit code 0 healthy, 1 degraded, 2 not serving.

pub mod delays;
mod jobs;
mod problems;
mod risks;
mod screen;
mod storage;

use super::inspector::{Connection, Inspector};
use crate::cli::common::CommandError;
use crate::cli::common::interruption::INTERRUPTED;
use crate::cli::common::terminal::{field, print};
use clap::Args;
use lockstep_console::output::{self, complain};
use lockstep_gateway::maintenance::chores::{BACKUP, CERTIFICATE};
use lockstep_protocol::disk_level::DiskLevel;
use serde_json::Value;
use std::cell::Cell;
use std::io::IsTerminal;
use std::process::ExitCode;
use std::time::{Duration, Instant};
use terminal_size::{Width, terminal_size_of};

/// Clears a terminal, and moves the cursor to the top left.
const CLEAR: &str = "\u{1b}[2J\u{1b}[H";
/// Long enough to notice a silent primary, and to elect the next one.
const VIEW_CHANGE_WAIT: Duration = Duration::from_secs(5);
const POLL: Duration = Duration::from_millis(200);

#[derive(Debug, Args)]
pub struct Arguments {
    /// Refresh at this interval in seconds, until Ctrl-C
    #[arg(long, value_name = "SECONDS", num_args = 0..=1, default_missing_value = "2", value_parser = clap::value_parser!(u64).range(1..=3_600))]
    watch: Option<u64>,
    /// Also show what takes the room on the disks [default: while a disk fills up]
    #[arg(long)]
    storage: bool,
    /// Also show all jobs, and the gateways that run them
    #[arg(long)]
    jobs: bool,
    /// End with exit code 1 for any problem, also for a filling disk or a missing backup
    #[arg(long)]
    strict: bool,
    #[command(flatten)]
    connection: Connection,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Health {
    /// Every known data node is a replica, and no witness or gateway is missing.
    Healthy,
    /// The cluster serves, but a member is missing.
    Degraded,
    /// The order of a certificate, or a nightly backup, has failed.
    ChoreFails,
    /// The primary refuses writes, because there are too few copies.
    NoWrites,
    /// The primary refuses texts, because all disks are full.
    DisksFull,
    /// There is no primary. The command also uses this exit code if its request fails.
    NotServing,
}

impl Health {
    /// Judges the answer of `GET /v1/cluster`. A witness that waits for a place in the view is not missing.
    pub fn of(cluster: &Value) -> Self {
        let states = |name: &str| -> Vec<String> {
            cluster[name].as_array().into_iter().flatten().map(|node| field(node, "state")).collect()
        };
        let (nodes, witnesses) = (states("nodes"), states("witnesses"));
        if !nodes.iter().any(|state| state == "primary") {
            return Self::NotServing;
        }
        if cluster["outlook"]["too_few_copies"] == true {
            return Self::NoWrites;
        }
        if cluster["disk_problem"]["room"] == DiskLevel::NoTexts.name() {
            return Self::DisksFull;
        }
        let all_in = nodes.iter().all(|state| state == "primary" || state == "replica");
        let lacks_gateway = cluster["missing_gateways"].as_array().is_some_and(|missing| !missing.is_empty());
        let missing = !all_in || lacks_gateway || witnesses.iter().any(|state| state == "offline");
        let fails = |job: &Value| (job["name"] == BACKUP || job["name"] == CERTIFICATE) && !job["trouble"].is_null();
        if missing {
            Self::Degraded
        } else if cluster["jobs"].as_array().is_some_and(|jobs| jobs.iter().any(fails)) {
            Self::ChoreFails
        } else {
            Self::Healthy
        }
    }

    fn word(self) -> &'static str {
        match self {
            Self::Healthy => "healthy",
            Self::Degraded => "degraded: it serves, but a member is missing",
            Self::ChoreFails => "degraded: a certificate or a nightly backup fails",
            Self::NoWrites => "NOT SERVING WRITES: too few copies",
            Self::DisksFull => "NOT SERVING WRITES: the disks are full",
            Self::NotServing => "NOT SERVING: no primary",
        }
    }

    fn code(self) -> u8 {
        match self {
            Self::Healthy => 0,
            Self::Degraded | Self::ChoreFails => 1,
            Self::NoWrites | Self::DisksFull | Self::NotServing => 2,
        }
    }
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let inspector = match Inspector::new(&arguments.connection) {
        Ok(inspector) => inspector,
        Err(failure) => return Ok(not_serving(&failure)),
    };
    let Some(seconds) = arguments.watch else { return once(&inspector, &arguments, "").await };
    let clear = if std::io::stdout().is_terminal() { CLEAR } else { "" };
    let code = Cell::new(ExitCode::from(INTERRUPTED));
    let screens = async {
        while !output::is_gone() {
            code.set(once(&inspector, &arguments, clear).await?);
            tokio::time::sleep(Duration::from_secs(seconds)).await;
        }
        Ok(ExitCode::SUCCESS)
    };
    tokio::select! {
        ended = screens => ended,
        interrupted = tokio::signal::ctrl_c() => {
            interrupted.map_err(|error| CommandError::new(format!("cannot install a signal handler: {error}")))?;
            Ok(code.get())
        }
    }
}

fn not_serving(failure: &CommandError) -> ExitCode {
    complain(format_args!("lockstep: {failure}"));
    ExitCode::from(Health::NotServing.code())
}

/// As `GET /v1/cluster`, after the end of an election that is under way.
pub(super) async fn settled(inspector: &Inspector) -> Result<Value, CommandError> {
    after_view_change(VIEW_CHANGE_WAIT, async || inspector.cluster().await).await
}

/// Asks again while a quorum answers but no primary serves. Gateways hold the requests during such a view change, so it is no
/// outage unless it lasts.
async fn after_view_change(
    wait: Duration,
    ask: impl AsyncFn() -> Result<Value, CommandError>,
) -> Result<Value, CommandError> {
    let mut cluster = ask().await?;
    let end = Instant::now() + wait;
    while Health::of(&cluster) == Health::NotServing && cluster["outlook"]["can_serve"] == true && Instant::now() < end
    {
        tokio::time::sleep(POLL).await;
        cluster = ask().await?;
    }
    Ok(cluster)
}

/// One screen, and its exit code.
async fn once(inspector: &Inspector, arguments: &Arguments, clear: &str) -> Result<ExitCode, CommandError> {
    let mut answer = match settled(inspector).await {
        Ok(answer) => answer,
        Err(failure) => {
            output::write(clear);
            return Ok(not_serving(&failure));
        }
    };
    for fields in inspector.for_admins(Health::of(&answer) != Health::NotServing).await {
        if let (Value::Object(fields), Some(all)) = (fields, answer.as_object_mut()) {
            all.extend(fields);
        }
    }

    let health = Health::of(&answer);
    if answer.is_object() && (arguments.storage || !answer["disk_problem"].is_null()) {
        answer["storage"] = if health == Health::NotServing { Value::Null } else { inspector.storage().await.into() };
    }

    output::write(clear);
    let width = terminal_size_of(std::io::stdout()).map(|(Width(columns), _)| usize::from(columns));
    let mut lines = screen::screen(&answer, health, width);
    if arguments.jobs {
        lines.extend(jobs::lines(&answer));
    }
    print(arguments.connection.target.json, &answer, lines);

    let has_problem = ["problems", "warnings"].iter().any(|name| !screen::list(&answer, name).is_empty());
    Ok(ExitCode::from(health.code().max(u8::from(arguments.strict && has_problem))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    pub fn cluster(nodes: &[&str], witnesses: &[&str]) -> Value {
        let node =
            |(n, state): (usize, &&str)| json!({"id": n + 1, "address": "127.0.0.1:1", "state": state, "lag": 0});
        let witness = |state: &&str| json!({"name": "gateway-1", "address": "127.0.0.1:2", "state": state});
        json!({
            "cluster_id": "abc",
            "view": {"number": 7, "primary": 1, "replicas": [1, 2], "witnesses": ["gateway-1"]},
            "nodes": nodes.iter().enumerate().map(node).collect::<Vec<_>>(),
            "witnesses": witnesses.iter().map(witness).collect::<Vec<_>>(),
            "sync": null,
            "changes": [{"view": 7, "at": "2023-11-14T22:13:20.000123Z", "cause": "node 2 is silent", "stall_ms": 140}],
        })
    }

    #[tokio::test]
    async fn a_short_view_change_is_no_outage() {
        let health = async |can_serve: bool, wait: Duration| {
            let state = Cell::new("replica");
            let ask = async || {
                let mut cluster = cluster(&[state.replace("primary")], &[]);
                cluster["outlook"] = json!({"can_serve": can_serve});
                Ok(cluster)
            };
            after_view_change(wait, ask).await.ok().as_ref().map(Health::of)
        };
        assert_eq!(health(true, VIEW_CHANGE_WAIT).await, Some(Health::Healthy));
        assert_eq!(health(true, Duration::ZERO).await, Some(Health::NotServing), "the change lasts");
        assert_eq!(health(false, VIEW_CHANGE_WAIT).await, Some(Health::NotServing), "without a quorum");
    }

    #[test]
    fn health_is_an_exit_code() {
        for (nodes, witnesses, code) in [
            (&["primary", "replica"][..], &["voting", "waiting"][..], 0),
            (&["primary", "syncing"], &["voting"], 1),
            (&["primary", "offline"], &[], 1),
            (&["primary", "replica"], &["offline"], 1),
            (&["replica", "replica"], &["voting"], 2),
            (&[], &[], 2),
        ] {
            assert_eq!(Health::of(&cluster(nodes, witnesses)).code(), code, "{nodes:?} {witnesses:?}");
        }
        let mut alone = cluster(&["primary"], &[]);
        alone["outlook"] = json!({"too_few_copies": true});
        assert_eq!(Health::of(&alone), Health::NoWrites, "`replication.min_replicas` is more than one");
    }
}
