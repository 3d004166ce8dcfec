//! `lockstep service restart`: restarts this machine's server when the others can do without it.
//!
//! All machines may ask at one moment, as in an update of the package. So a machine claims its turn in the cluster metadata, and
//! keeps it until it serves again. No promise of the protocol depends on a turn: an overlap only pauses the chat.
//!
//! A cluster whose version this program does not serve has no turns (`old_cluster.rs`).

use super::TIMEOUT;
use super::old_cluster::{is_old, unless_old};
use super::welcome::wait_until_serving;
use crate::cli::cluster::members::served;
use crate::cli::cluster::status::Health;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::safe;
use crate::cli::common::{CommandError, block_on};
use crate::cli::server::install::execute;
use crate::settings::Settings;
use clap::Args;
use lockstep_actors::gateway::{ClusterReport, GatewayHandle};
use lockstep_api::v1::cluster::state_json::ClusterJson;
use lockstep_console::output::{complain, say};
use lockstep_console::typed_path;
use lockstep_gateway::maintenance::chores::{self, Chores, RESTART};
use lockstep_gateway::maintenance::machines::live_gateways;
use lockstep_protocol::ids::NodeId;
use lockstep_protocol::outlook::MachineTolerance;
use lockstep_protocol::status::Wait;
use lockstep_protocol::view::View;
use lockstep_setup::folder::Folder;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

const POLL: Duration = Duration::from_millis(500);
/// A turn ends if no machine was missing for this time, because its command has ended. A stop takes up to 90 s.
const TURN_ABANDONED_AFTER: Duration = Duration::from_secs(120);
/// After this time without a primary, a restart needs no turn. The new program may be the remedy.
const OUTAGE_AFTER: Duration = Duration::from_secs(30);

#[derive(Debug, Args)]
pub struct Arguments {
    /// The server's folder [default: as for `serve`]
    #[arg(long, value_parser = typed_path())]
    dir: Option<PathBuf>,
    /// How long to wait until this machine may restart, and then until it is back
    #[arg(long = "patience", value_name = "SECONDS", default_value_t = 600)]
    timeout: u64,
    /// The command that restarts the server
    #[arg(last = true, default_values = ["systemctl", "restart", super::service::UNIT])]
    command: Vec<String>,
}

/// The reason why this machine must not restart now.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
enum Obstacle {
    #[error("the cluster has no primary")]
    Outage,
    #[error("a stop of all machines is prepared")]
    PreparedStop,
    #[error("another machine is missing, or has not joined yet")]
    MachineMissing,
    #[error("the machine of {0} restarts")]
    TurnOf(String),
    #[error("the restart request cannot be stored: {0}")]
    Unstored(String),
}

/// The way in which this machine leaves the view.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Exit {
    Stop,
    /// The others lack a quorum without this machine, unless its votes help to decide a view without it.
    Drain,
}

pub fn run(Arguments { dir, timeout, command }: &Arguments) -> Result<ExitCode, CommandError> {
    let file = dir.clone().map_or_else(Folder::usual, Folder).settings();
    let settings = &Settings::load_any(&file)?.0;
    let timeout = Duration::from_secs(*timeout);
    let (program, arguments) = command.split_first().ok_or_else(|| CommandError::usage("name a command after --"))?;

    let serves = block_on(async {
        let operator = Operator::new(&file, 3 * TIMEOUT)?;
        let restart = Restart { operator: &operator, settings, process: super::process_name(settings), timeout };

        let result = restart.in_turn(|| execute(program, arguments)).await;
        if !matches!(result, Ok(false)) {
            restart.end_turn().await;
        }
        result
    })?;

    if serves {
        say("The server is restarted, and serves.");
    }
    Ok(ExitCode::SUCCESS)
}

struct Restart<'a> {
    operator: &'a Operator,
    settings: &'a Settings,
    process: String,
    timeout: Duration,
}

impl Restart<'_> {
    /// Returns false if the server serves only after the upgrade of other machines.
    async fn in_turn(&self, restart: impl FnOnce() -> Result<(), CommandError>) -> Result<bool, CommandError> {
        let exit = self.wait_for_turn().await?;
        let node = NodeId(self.settings.node.id);
        if exit == Exit::Drain
            && let Err(cause) = self.operator.drain(node, true).await
        {
            complain(format_args!("lockstep: the chat pauses during this restart: {cause}"));
        }

        let restarted = restart();
        if exit == Exit::Drain {
            let _ = self.operator.drain(node, false).await; // Only a process that was not restarted needs this.
        }
        restarted?;

        let serving = unless_old(self.operator, self.settings, wait_until_serving(self.operator, self.settings));
        let returned = timeout(self.timeout, serving).await;
        let late = |_| CommandError::new("the server is restarted, but has not joined yet. See `lockstep status`");
        Ok(returned.map_err(late)??.is_some())
    }

    async fn wait_for_turn(&self) -> Result<Exit, CommandError> {
        let begun = Instant::now();
        let mut last = None::<(Obstacle, Instant)>;
        loop {
            let abandoned = match &last {
                Some((Obstacle::TurnOf(holder), since)) if since.elapsed() > TURN_ABANDONED_AFTER => Some(&**holder),
                Some((Obstacle::Outage, since)) if since.elapsed() > OUTAGE_AFTER => return Ok(Exit::Stop),
                Some(_) | None => None,
            };
            let obstacle = match self.take_turn(abandoned).await {
                Ok(exit) => return Ok(exit),
                Err(obstacle) => obstacle,
            };

            let cause = safe(&obstacle.to_string());
            if begun.elapsed() >= self.timeout {
                return Err(CommandError::new(format!(
                    "the server was not restarted, because {cause}. When `lockstep status` says `healthy`, run \
                     `sudo lockstep service restart`. `sudo systemctl restart lockstep` does not wait"
                )));
            }
            if last.as_ref().is_none_or(|(known, _)| *known != obstacle) {
                complain(format_args!("lockstep: the restart waits, because {cause}"));
                last = Some((obstacle, Instant::now()));
            }
            sleep(POLL).await;
        }
    }

    async fn take_turn(&self, abandoned: Option<&str>) -> Result<Exit, Obstacle> {
        let report = self.operator.gateway.cluster().await;
        if is_old(&report) {
            return Ok(Exit::Stop);
        }
        judge(&report, self.settings)?;

        let claim = |chores: &mut Chores| chores.claim_restart(&self.process, abandoned);
        let claimed = self.operator.service().change_metadata(claim).await;
        let unstored = |cause: CommandError| Obstacle::Unstored(cause.to_string());
        claimed.map_err(|failure| unstored(failure.into()))?.map_err(Obstacle::TurnOf)?;

        // Another machine may have had its whole turn since the first report.
        let exit = judge(&self.operator.gateway.cluster().await, self.settings);
        if exit.is_err() {
            self.end_turn().await;
        }
        exit
    }

    /// After a failure, the others wait for `TURN_ABANDONED_AFTER`.
    async fn end_turn(&self) {
        let _ = timeout(TIMEOUT, chores::report(&self.operator.service(), RESTART, &self.process, None)).await;
    }
}

/// A voter restarts only if any machine may fail, or none is missing. So a program that cannot start stops one machine only.
fn judge(report: &ClusterReport, settings: &Settings) -> Result<Exit, Obstacle> {
    let view = served(report).ok_or(Obstacle::Outage)?;
    if report.reports().any(|node| node.status.waiting_for == Wait::Shutdown) {
        return Err(Obstacle::PreparedStop);
    }

    let (live, copies_min) = report.live_voters(&view);
    let has_copy = live.contains(&settings.node_voter());
    let has_vote = has_copy || settings.witness_voter().is_some_and(|voter| live.contains(&voter));
    let is_redundant = MachineTolerance::new(&view, &live, copies_min).is_some_and(|machines| machines.at_once > 0);
    let is_only_gateway = live_gateways(report).iter().eq([&settings.gateway.name]);
    if (is_redundant || !has_vote) && !is_only_gateway {
        return Ok(Exit::Stop);
    }

    // A whole cluster gains nothing by a wait.
    if !is_whole(report, &view) {
        return Err(Obstacle::MachineMissing);
    }
    Ok(if has_copy && !is_redundant && view.replicas.len() > 1 { Exit::Drain } else { Exit::Stop })
}

/// A witness gets its vote back a moment after its data node, when the cluster is healthy already.
fn is_whole(report: &ClusterReport, view: &View) -> bool {
    let members = report.members().into_iter().flat_map(|members| members.iter()).filter(|member| !member.removed);
    let mut witnesses = members.map(|member| &member.peer).filter(|peer| peer.voter.node().is_none());
    let lacks_vote = witnesses.any(|peer| view.seat(&peer.voter).is_none() && view.wants_witness_at(&peer.address));

    !lacks_vote && Health::of(&ClusterJson::from(report)) == Health::Healthy
}
