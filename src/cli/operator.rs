//! `lockstep remove` and `lockstep drain` take a node out permanently or temporarily. `lockstep upgrade`
//! raises the cluster version.
//!
//! These commands use the peer ports, with the cluster's secret from a settings file. The client port lacks these
//! calls, because clients cannot prove that they are operators. `remove` and `upgrade` find the primary and retry after
//! a failover, as a gateway does. `drain` calls the named node itself, once.
//!
//! Not here: when and how a node may leave (`lockstep_protocol`).

use super::process::peer_key;
use super::terminal::safe;
use super::{Failure, block_on};
use crate::peer::calls::CallClient;
use crate::peer::upkeep::Notice;
use crate::settings::Settings;
use clap::Args;
use futures_util::future::join_all;
use lockstep_actors::gateway::{
    ClientCall, ClusterReport, Gateway, GatewayActor, GatewayConfig, GatewayHandle, NodePort,
};
use lockstep_lab::output::{complain, say};
use lockstep_lab::typed_path;
use lockstep_protocol::ids::{Address, NodeId, ViewNumber, Voter, WitnessName};
use lockstep_protocol::operation::{Answer, OperationError};
use lockstep_protocol::operator::{OperatorAnswer, OperatorCall, OperatorRefusal};
use lockstep_protocol::outlook::FaultTolerance;
use lockstep_protocol::version::NEWEST;
use lockstep_protocol::view::View;
use std::convert::Infallible;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The polling interval while a node leaves.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// How long the node itself may take to answer.
const NODE_TIMEOUT: Duration = Duration::from_secs(5);

/// After this time without a primary, a command says why it waits.
const NOTICE_AFTER: Duration = Duration::from_secs(3);

/// The arguments that these commands share.
#[derive(Debug, Args)]
struct Target {
    /// The settings file of any node or gateway, for the seeds and the secret
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    config: PathBuf,
    /// How long to wait for the result
    #[arg(long, value_name = "SECONDS", default_value_t = 60)]
    patience: u64,
}

#[derive(Debug, Args)]
pub struct Remove {
    /// A data node's id, such as 3 or node-3, or a gateway's name. For a gateway named like a node: gateway:node-3
    #[arg(value_parser = voter)]
    node: Voter,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Args)]
pub struct Drain {
    /// A data node's id, such as 3 or node-3
    #[arg(value_parser = data_node)]
    node: NodeId,
    /// Let the node rejoin, without a restart
    #[arg(long)]
    end: bool,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Args)]
pub struct Upgrade {
    #[command(flatten)]
    target: Target,
}

/// Removes a node for good.
pub fn remove(arguments: &Remove) -> Result<ExitCode, Failure> {
    let said = block_on(async { Operator::of(&arguments.target)?.remove(arguments.node.clone()).await })?;
    say(said);
    Ok(ExitCode::SUCCESS)
}

/// Starts or ends the drain of a node.
pub fn drain(arguments: &Drain) -> Result<ExitCode, Failure> {
    let said = block_on(async { Operator::of(&arguments.target)?.drain(arguments.node, !arguments.end).await })?;
    say(said);
    Ok(ExitCode::SUCCESS)
}

/// Finishes an upgrade: raises the cluster version.
pub fn upgrade(arguments: &Upgrade) -> Result<ExitCode, Failure> {
    let said = block_on(async { Operator::of(&arguments.target)?.upgrade().await })?;
    say(said);
    Ok(ExitCode::SUCCESS)
}

/// A number is a data node's id, with or without `node-`. Other text names a gateway, with or without `gateway:`.
fn voter(text: &str) -> Result<Voter, Infallible> {
    let name = text.strip_prefix("gateway:").unwrap_or(text);
    Ok(data_node(text).map_or_else(|_| Voter::Witness(WitnessName::new(name)), Voter::Replica))
}

fn data_node(text: &str) -> Result<NodeId, String> {
    let number = text.strip_prefix("node").map_or(text, |rest| rest.trim_start_matches(['-', ' ']));
    number.parse().map(NodeId).map_err(|_| format!("{text} is not a data node; `lockstep status` shows their ids"))
}

/// An operator's client for the peer ports.
pub struct Operator {
    /// A `GatewayActor` inside this command's process. It finds the nodes, and sends calls to the primary.
    pub gateway: Gateway,
    /// Calls one specific node.
    pub port: CallClient,
    pub files_bytes_max: u64,
    patience: Duration,
}

impl Operator {
    fn of(target: &Target) -> Result<Self, Failure> {
        Self::new(&target.config, Duration::from_secs(target.patience))
    }

    /// Takes the data nodes, the credentials and `files.max_bytes` from the settings of any process.
    pub fn new(config: &Path, patience: Duration) -> Result<Self, Failure> {
        let (settings, _) = Settings::load_any(config)?;
        let key = peer_key(&settings)?;
        let config = GatewayConfig {
            data_nodes: settings.data_nodes(),
            cluster: None,
            request_timeout: patience,
            refresh: Duration::from_secs(1),
            requests_max: 16,
        };
        let seed = getrandom::u64().map_err(|error| Failure::new(format!("cannot get random numbers: {error}")))?;
        let gateway = Gateway::default();
        let shown = key.clone();
        gateway.start_here(move || {
            GatewayActor::new(config, Box::new(CallClient::new(&shown, "operator", None)), seed, Arc::default())
        });
        Ok(Self {
            gateway,
            port: CallClient::new(&key, "operator", None),
            files_bytes_max: settings.files.max_bytes,
            patience,
        })
    }

    /// Sends a call to the primary. If there is none until the patience ends, the error names the cause.
    pub async fn call(&self, call: ClientCall) -> Result<Answer, Failure> {
        let notice = async {
            tokio::time::sleep(NOTICE_AFTER).await;
            if !self.gateway.ready().await && self.patience > 2 * NOTICE_AFTER {
                let cause = Failure::unavailable(&self.gateway.cluster().await);
                complain(format_args!("lockstep: {cause}; retrying for {} s", self.patience.as_secs()));
            }
            std::future::pending().await
        };
        let answer = tokio::select! {
            answer = self.gateway.call(call) => answer,
            never = notice => never,
        };
        if matches!(answer, Answer::Failed(OperationError::NotPrimary { .. })) {
            return Err(Failure::unavailable(&self.gateway.cluster().await));
        }
        Ok(answer)
    }

    /// Asks all nodes until their report `is_enough`, or the patience ends. Returns the last report.
    pub async fn report_when(&self, is_enough: impl Fn(&ClusterReport) -> bool) -> ClusterReport {
        let begin = Instant::now();
        loop {
            let report = self.gateway.cluster().await;
            if is_enough(&report) || begin.elapsed() >= self.patience {
                return report;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// The URL of a gateway that is not missing. Waits a few seconds for a gateway that is just starting.
    pub async fn gateway_url(&self) -> Option<String> {
        let begin = Instant::now();
        loop {
            let report = self.gateway.cluster().await;
            let missing = report.missing_gateways();
            let seen = report.reports().flat_map(|report| &report.gateways);
            let live = seen.filter(|gateway| missing.iter().all(|missing| missing.name != gateway.name)).min();
            if live.is_some() || begin.elapsed() >= NODE_TIMEOUT.min(self.patience) {
                return live.map(|gateway| gateway.url.trim_end_matches('/').to_owned());
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Tells all data nodes that answer. Failures are ignored, because only `lockstep status` and the metrics are affected.
    pub async fn notify(&self, report: &ClusterReport, notice: &Notice) {
        let nodes = report.nodes.iter().filter(|node| node.voter.as_ref().is_none_or(|voter| voter.node().is_some()));
        join_all(nodes.map(|node| self.port.notify(&node.address, notice))).await;
    }

    /// Makes the data nodes forget a gateway that never voted. Returns None if they know no such gateway.
    async fn forget(&self, name: String) -> Option<Result<String, Failure>> {
        let report = self.gateway.cluster().await;
        let upkeeps = report.reports().flat_map(|report| &report.upkeep);
        upkeeps.flat_map(|upkeep| &upkeep.gateways).find(|gateway| gateway.name == name)?;
        if report.missing_gateways().iter().all(|missing| missing.name != name) {
            let remedy = "Stop it, and remove it when `lockstep status` shows it as offline";
            return Some(Err(Failure::new(format!("{name} still runs, and has no vote to remove. {remedy}"))));
        }
        self.notify(&report, &Notice::GatewayGone(name.clone())).await;
        Some(Ok(format!("{name} had no vote; the cluster does not expect it any more")))
    }

    async fn remove(&self, voter: Voter) -> Result<String, Failure> {
        let answer = self.call(ClientCall::Operator(OperatorCall::Remove { voter: voter.clone() })).await?;
        if let Answer::Operator(OperatorAnswer::Refused(OperatorRefusal::Unknown { voter: Voter::Witness(name) })) =
            &answer
            && let Some(forgotten) = self.forget(name.to_string()).await
        {
            return forgotten;
        }
        judge(answer)?;
        let view =
            self.wait_until_out_of_view(&voter, "it is removed, and leaves as soon as another copy is there").await?;
        let is_data = voter.node().is_some();
        let rest = if is_data { "; its data is not needed any more" } else { "" };
        Ok(format!("{voter} is removed for good, and out of view {}: {}{rest}", view.number, copies(&view)))
    }

    async fn upgrade(&self) -> Result<String, Failure> {
        // A primary of the first release does not know this call.
        let report = self.gateway.cluster().await;
        if let Some(old) = report.primary().filter(|primary| primary.speaks < NEWEST) {
            let voter = &old.me.voter;
            return Err(Failure::new(format!(
                "{voter} still runs an older program, and is the primary. Restart it with the new one"
            )));
        }
        judge(self.call(ClientCall::Operator(OperatorCall::Upgrade)).await?)?;
        Ok(format!(
            "the cluster has version {NEWEST}: the upgrade is finished, and older programs are refused from now on"
        ))
    }

    async fn drain(&self, id: NodeId, on: bool) -> Result<String, Failure> {
        let voter = Voter::Replica(id);
        let address = self.address_of(&voter).await?;
        let asked = self.port.call(&address, ViewNumber(u64::MAX), ClientCall::Operator(OperatorCall::Drain { on }));
        let answer = tokio::time::timeout(NODE_TIMEOUT, asked).await;
        let answer = answer.map_err(|_| Failure::new(format!("{voter} does not answer at {address}")))?;
        judge(answer.map_err(|failed| Failure::new(format!("{voter} at {address}: {failed}")))?.answer)?;
        if !on {
            return Ok(format!("{voter} joins again; `lockstep status` says when it is in the view"));
        }
        let view = self
            .wait_until_out_of_view(&voter, "it leaves as soon as the view can spare it; `--end` takes that back")
            .await?;
        let back = "It comes back when it is restarted, or with --end.";
        Ok(format!("{voter} is out of view {}: {}; stop it when you like. {back}", view.number, copies(&view)))
    }

    async fn address_of(&self, voter: &Voter) -> Result<Address, Failure> {
        let report = self.gateway.cluster().await;
        let is_it = |node: &&lockstep_actors::gateway::NodeAnswer| node.voter.as_ref() == Some(voter);
        if let Some(node) = report.nodes.iter().find(is_it) {
            return Ok(node.address.clone());
        }
        // Only the store knows a node that is in neither the view nor the seeds. Another node may have its address by
        // now.
        let members = report.primary().map(|primary| primary.status.members.clone()).unwrap_or_default();
        for member in members.iter().filter(|member| member.peer.voter == *voter && !member.removed) {
            let report = tokio::time::timeout(NODE_TIMEOUT, self.port.report(&member.peer.address)).await;
            if matches!(report, Ok(Ok(report)) if report.me.voter == *voter) {
                return Ok(member.peer.address.clone());
            }
        }
        if report.view.is_none() {
            return Err(Failure::unavailable(&report));
        }
        Err(Failure::new(format!("{voter} was not found; `lockstep status` lists the nodes")))
    }

    /// Waits until a primary serves in a view without `voter`.
    async fn wait_until_out_of_view(&self, voter: &Voter, timeout_advice: &str) -> Result<Arc<View>, Failure> {
        let begin = Instant::now();
        loop {
            let report = self.gateway.cluster().await;
            if let Some(view) = served(&report).filter(|view| view.seat(voter).is_none()) {
                return Ok(view);
            }
            if begin.elapsed() > self.patience {
                let waited = self.patience.as_secs();
                return Err(Failure::new(format!("{voter} is still in the view after {waited} s: {timeout_advice}")));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

impl Failure {
    /// Explains why a cluster with this report does not serve.
    pub(super) fn unavailable(report: &ClusterReport) -> Self {
        let states = report.nodes.iter().filter_map(|node| match &node.report {
            Err(reason) => Some(format!("{}: {reason}", node.address)),
            Ok(own) if report.view.is_none() => Some(format!("{}: {}", node.address, own.status.waiting_for)),
            Ok(_) => None,
        });
        let states = states.collect::<Vec<_>>().join("; ");
        let outlook = report.view.as_deref().map(|view| {
            let (live, copies_min) = report.live_voters(view);
            FaultTolerance::new(view, &live, copies_min)
        });
        Self::new(safe(&match outlook {
            _ if report.reports().next().is_none() => {
                format!(
                    "no data node answers ({states}). Check that the nodes run, and the table [cluster] of the settings"
                )
            }
            None => format!("the cluster has not started yet ({states})"),
            Some(outlook) if !outlook.can_serve => format!("no data node leads; {} ({states})", outlook.text()),
            Some(_) => "no data node leads at the moment; it is safe to run the command again".to_owned(),
        }))
    }
}

/// The view in which a primary serves.
fn served(report: &ClusterReport) -> Option<Arc<View>> {
    let status = &report.primary()?.status;
    status.view.clone().filter(|view| status.serving == Some(view.number))
}

fn judge(answer: Answer) -> Result<(), Failure> {
    match answer {
        Answer::Operator(OperatorAnswer::Refused(refusal)) => Err(Failure::new(format!("refused: {refusal}"))),
        Answer::Operator(
            OperatorAnswer::Removed
            | OperatorAnswer::Draining
            | OperatorAnswer::DrainEnded
            | OperatorAnswer::Upgraded { .. },
        ) => Ok(()),
        Answer::Failed(error) => Err(Failure::new(format!("{error}; it is safe to run the command again"))),
        Answer::Written(..) | Answer::Read(..) => {
            Err(Failure::new("the data node sent an unexpected answer; check the versions with `lockstep status`"))
        }
    }
}

fn copies(view: &View) -> String {
    let ids: Vec<_> = view.replicas.keys().map(ToString::to_string).collect();
    match ids.len() {
        1 => format!("one copy remains (node {})", ids.join(", ")),
        count => format!("{count} copies remain (nodes {})", ids.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn r25_a_number_is_a_data_node_and_anything_else_a_gateway() {
        for name in ["3", "node-3", "node 3"] {
            assert_eq!(voter(name), Ok(Voter::Replica(NodeId(3))), "{name}");
        }
        assert_eq!(voter("gateway:node-3"), Ok(Voter::Witness(WitnessName::new("node-3"))));
        for name in ["gateway-1", "node-x", "nodes-3", "node"] {
            assert_eq!(voter(name), Ok(Voter::Witness(WitnessName::new(name))));
            assert!(data_node(name).is_err_and(|why| why.starts_with(name)));
        }
    }

    #[test]
    fn r25_a_refusal_is_told_in_a_sentence() {
        let refusal = OperatorRefusal::TooFew { voter: Voter::Replica(NodeId(2)), left: 1, needed: 2 };
        let said = judge(Answer::Operator(OperatorAnswer::Refused(refusal))).expect_err("refused").to_string();
        assert_eq!(said, "refused: without node 2 there would be 1 copies, and replication.min_replicas is 2");
        assert_eq!(judge(Answer::Operator(OperatorAnswer::Removed)), Ok(()));
    }
}
