//! `lockstep status`: the state of the cluster on one screen. Exit code 0 healthy, 1 degraded, 2 not serving.

pub mod delays;
mod details;
mod jobs;
mod machines;
mod problems;
mod risks;
mod screen;
mod storage;

use super::inspector::{Connection, Inspector, LocalFacts, MachineFacts};
use crate::cli::common::CommandError;
use crate::cli::common::channel_names::ChannelNames;
use crate::cli::common::interruption::INTERRUPTED;
use crate::cli::common::responses::decode;
use crate::cli::common::terminal::print;
use clap::Args;
use lockstep_api::v1::cluster::state_json::{ClusterJson, NodeState, WitnessState};
use lockstep_api::v1::jobs::{JobJson, JobList};
use lockstep_api::v1::machines::MachineJson;
use lockstep_api::v1::risks::RiskList;
use lockstep_api::v1::storage::StorageJson;
use lockstep_console::output::{self, complain};
use lockstep_gateway::maintenance::chores::{BACKUP, CERTIFICATE};
use lockstep_gateway::maintenance::risks::Risk;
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
    /// Also show each process, the current view of the replication protocol, and its last changes
    #[arg(long)]
    details: bool,
    /// Also show what uses the space on the disks [default: while a disk fills up]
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
    /// A witness that waits for a place in the view is not missing.
    pub fn of(cluster: &ClusterJson<'_>) -> Self {
        if !cluster.nodes.iter().any(|node| node.state == NodeState::Primary) {
            return Self::NotServing;
        }
        if cluster.outlook.as_ref().is_some_and(|outlook| outlook.too_few_copies) {
            return Self::NoWrites;
        }
        if cluster.disk_problem.as_ref().is_some_and(|disks| disks.disk_level == DiskLevel::NoTexts.name()) {
            return Self::DisksFull;
        }

        let is_complete =
            cluster.nodes.iter().all(|node| matches!(node.state, NodeState::Primary | NodeState::Replica))
                && cluster.witnesses.iter().all(|witness| witness.state != WitnessState::Offline)
                && cluster.missing_gateways.is_empty();
        if is_complete { Self::Healthy } else { Self::Degraded }
    }

    /// Completes the sentence "Lockstep is ...".
    fn words(self) -> &'static str {
        match self {
            Self::Healthy => "healthy",
            Self::Degraded => "degraded: it serves requests, but a data node or a gateway is missing",
            Self::ChoreFails => "degraded: a certificate renewal or a nightly backup has failed",
            Self::NoWrites => "NOT SERVING WRITES: too few data nodes are running",
            Self::DisksFull => "NOT SERVING WRITES: the disks are full",
            Self::NotServing => "NOT SERVING: no data node can act as the primary",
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

/// All that one screen shows. The parts for admins are missing if the caller is none, or if the cluster does not serve.
struct State<'a> {
    cluster: ClusterJson<'a>,
    machines: Vec<MachineJson>,
    jobs: Option<JobList<'a>>,
    risks: Vec<Risk>,
    is_rehearsal: bool,
}

impl<'a> State<'a> {
    /// `fields` has the fields of several responses, as `--json` prints them.
    fn decode(fields: &'a Value) -> Result<Self, CommandError> {
        Ok(Self {
            cluster: decode(fields)?,
            machines: decode(fields).map(|facts: MachineFacts| facts.machines).unwrap_or_default(),
            jobs: decode(fields).ok(),
            risks: decode(fields).map(|list: RiskList| list.risks).unwrap_or_default(),
            is_rehearsal: decode::<LocalFacts>(fields)?.is_rehearsal,
        })
    }

    fn health(&self) -> Health {
        let fails = |job: &JobJson<'_>| [BACKUP, CERTIFICATE].contains(&job.name) && job.trouble.is_some();
        match Health::of(&self.cluster) {
            Health::Healthy if self.jobs.iter().flat_map(|list| &list.jobs).any(fails) => Health::ChoreFails,
            health => health,
        }
    }

    fn warnings(&self) -> &[&str] {
        self.jobs.as_ref().map_or(&[], |list| &list.warnings)
    }
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let inspector = match Inspector::new(&arguments.connection) {
        Ok(inspector) => inspector,
        Err(failure) => return Ok(not_serving(&failure)),
    };
    let Some(seconds) = arguments.watch else { return Ok(once(&inspector, &arguments, "").await) };
    let clear = if std::io::stdout().is_terminal() { CLEAR } else { "" };
    let code = Cell::new(ExitCode::from(INTERRUPTED));
    let screens = async {
        while !output::is_gone() {
            code.set(once(&inspector, &arguments, clear).await);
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
    let end = Instant::now() + wait;
    loop {
        let response = ask().await?;
        let cluster: ClusterJson<'_> = decode(&response)?;
        let is_changing =
            Health::of(&cluster) == Health::NotServing && cluster.outlook.is_some_and(|outlook| outlook.can_serve);
        if !is_changing || Instant::now() >= end {
            return Ok(response);
        }
        tokio::time::sleep(POLL).await;
    }
}

/// Prints one screen, and returns its exit code.
async fn once(inspector: &Inspector, arguments: &Arguments, clear: &str) -> ExitCode {
    let gathered = gather(inspector, arguments).await;
    output::write(clear);
    match gathered {
        Ok((fields, lines, code)) => {
            print(arguments.connection.target.json, &fields, lines);
            code
        }
        Err(failure) => not_serving(&failure),
    }
}

/// The JSON, the lines and the exit code of one screen.
async fn gather(inspector: &Inspector, arguments: &Arguments) -> Result<(Value, Vec<String>, ExitCode), CommandError> {
    let mut fields = settled(inspector).await?;
    let cluster: ClusterJson<'_> = decode(&fields)?;
    let serves = Health::of(&cluster) != Health::NotServing;
    let shows_storage = arguments.storage || cluster.disk_problem.is_some();

    for more in inspector.for_admins(serves).await {
        if let (Value::Object(more), Some(all)) = (more, fields.as_object_mut()) {
            all.extend(more);
        }
    }
    let storage = if shows_storage && serves { inspector.storage().await } else { None };
    if shows_storage {
        fields["storage"] = storage.clone().into();
    }

    let state = State::decode(&fields)?;
    let width = terminal_size_of(std::io::stdout()).map_or(usize::MAX, |(Width(columns), _)| usize::from(columns));
    let mut lines = screen::lines(&state, arguments.details, width);
    if shows_storage {
        let storage: Option<StorageJson<'_>> = storage.as_ref().map(decode).transpose()?;
        let names =
            ChannelNames::of(inspector, storage.iter().flat_map(|all| &all.channels).map(|one| one.channel)).await;
        lines.extend(storage::lines(&state.cluster, storage.as_ref(), &names));
    }
    if arguments.jobs {
        lines.extend(jobs::all_lines(state.jobs.as_ref()));
    }

    let has_problem = !state.cluster.problems.is_empty() || !state.warnings().is_empty();
    let code = state.health().code().max(u8::from(arguments.strict && has_problem));
    Ok((fields, screen::wrapped(&lines, width), code.into()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// The response of `GET /v1/cluster` for data nodes and witnesses in these states.
    pub fn cluster(nodes: &[&str], witnesses: &[&str]) -> Value {
        let node =
            |(n, state): (usize, &&str)| json!({"id": n + 1, "address": "127.0.0.1:1", "state": state, "lag": 0});
        let witness = |state: &&str| json!({"name": "gateway-1", "address": "127.0.0.1:2", "state": state});
        json!({
            "cluster_id": "abc",
            "view": {"number": 7, "primary": 1, "replicas": [1, 2], "witnesses": ["gateway-1"]},
            "nodes": nodes.iter().enumerate().map(node).collect::<Vec<_>>(),
            "witnesses": witnesses.iter().map(witness).collect::<Vec<_>>(),
            "outlook": {
                "text": "any one data node may fail", "can_serve": true, "too_few_copies": false, "at_once": 1, "one_by_one": 1,
                "needed": [], "waits_for": [],
            },
            "changes": [{"view": 7, "at": "2023-11-14T22:13:20.000123Z", "cause": "node 2 is silent", "stall_ms": 140}],
            "gateways": [], "missing_gateways": [], "certificates": [], "tls_optional": [], "delays": [], "stalls": [],
            "backlogs": [], "problems": [],
        })
    }

    fn health(response: &Value) -> Health {
        Health::of(&decode(response).expect("a cluster"))
    }

    #[tokio::test]
    async fn a_short_view_change_is_no_outage() {
        let settled = async |can_serve: bool, wait: Duration| {
            let state = Cell::new("replica");
            let ask = async || {
                let mut cluster = cluster(&[state.replace("primary")], &[]);
                cluster["outlook"]["can_serve"] = can_serve.into();
                Ok(cluster)
            };
            health(&after_view_change(wait, ask).await.expect("a response"))
        };
        assert_eq!(settled(true, VIEW_CHANGE_WAIT).await, Health::Healthy);
        assert_eq!(settled(true, Duration::ZERO).await, Health::NotServing, "the change lasts");
        assert_eq!(settled(false, VIEW_CHANGE_WAIT).await, Health::NotServing, "without a quorum");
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
            assert_eq!(health(&cluster(nodes, witnesses)).code(), code, "{nodes:?} {witnesses:?}");
        }
    }

    #[test]
    fn a_primary_with_too_few_copies_serves_no_writes() {
        let mut alone = cluster(&["primary"], &[]);
        alone["outlook"]["too_few_copies"] = true.into();
        assert_eq!(health(&alone), Health::NoWrites);
    }
}
