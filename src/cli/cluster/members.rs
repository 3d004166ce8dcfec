//! `lockstep remove` and `lockstep drain` take a node out permanently or temporarily. `lockstep upgrade`
//! raises the cluster version.
//!
//! These commands use the peer ports, with the cluster's secret from a settings file. The client port lacks these
//! requests, because clients cannot prove that they are operators. `remove` and `upgrade` find the primary and retry after
//! a failover, as a gateway does. `drain` calls the named node itself, once.
//!
//! Not here: when and how a node may leave (`lockstep_protocol`).

use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::operator::{NODE_TIMEOUT, Operator, POLL_INTERVAL};
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::terminal::safe;
use crate::cli::common::{CommandError, block_on};
use crate::settings::Settings;
use clap::Args;
use lockstep_actors::gateway::{ClientRequest, ClusterReport, GatewayHandle, NodePort};
use lockstep_chat::{Act, Label};
use lockstep_console::output::{complain, say};
use lockstep_gateway::maintenance::chores::Chores;
use lockstep_gateway::maintenance::machines::{self, Machine, State};
use lockstep_gateway::maintenance::settings::TeamSettings;
use lockstep_peer::maintenance::Notice;
use lockstep_protocol::ids::{Address, NodeId, Peer, ViewNumber, Voter, WitnessName};
use lockstep_protocol::operation::Answer;
use lockstep_protocol::operator::{OperatorAnswer, OperatorRefusal, OperatorRequest};
use lockstep_protocol::version::NEWEST;
use lockstep_protocol::view::{View, machine_of};
use lockstep_setup::folder::Folder;
use std::collections::BTreeSet;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The arguments that these commands share.
#[derive(Debug, Args)]
pub(super) struct Target {
    #[command(flatten)]
    config: SettingsFile,
    /// How long to wait for the result
    #[arg(long = "patience", value_name = "SECONDS", default_value_t = 60)]
    timeout: u64,
}

#[derive(Debug, Args)]
pub struct Remove {
    /// A data node's id, such as 3 or node-3, or a gateway's name. For a gateway named like a node: gateway:node-3
    #[arg(value_parser = voter, required_unless_present = "machine")]
    node: Option<Voter>,
    /// Remove everything that runs on this machine instead, and replace the cluster's secret. Give the machine's IP
    /// address or name, as the web app shows it
    #[arg(long, value_name = "MACHINE", conflicts_with = "node")]
    machine: Option<String>,
    #[command(flatten)]
    confirmation: Confirmation,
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
    confirmation: Confirmation,
    #[command(flatten)]
    target: Target,
}

/// Removes a node for good.
pub fn remove(arguments: &Remove) -> Result<ExitCode, CommandError> {
    block_on(async {
        let operator = Operator::of(&arguments.target)?;
        let voters = match &arguments.machine {
            Some(machine) => operator.voters_on(machine).await?,
            None => Vec::from_iter(arguments.node.clone()),
        };
        let config = arguments.target.config.find()?;
        if arguments.machine.is_some() {
            require_other_machine(&voters, &config)?;
        }
        arguments.confirmation.require(&removal_effects(&operator.report_with_primary().await?, &voters)).await?;

        if arguments.machine.is_some() {
            operator.remove_machine(&voters, &config).await?;
        } else {
            operator.remove_all(&voters).await?;
        }
        // A machine's gateway leaves last. Until then, the check would ask for the A record that was just deleted.
        if arguments.machine.is_some() || voters.iter().any(|voter| voter.node().is_none()) {
            operator.warn_of_dns(&operator.gateway.cluster().await).await;
        }
        Ok(ExitCode::SUCCESS)
    })
}

/// Starts or ends the drain of a node.
pub fn drain(arguments: &Drain) -> Result<ExitCode, CommandError> {
    let said = block_on(async { Operator::of(&arguments.target)?.drain(arguments.node, !arguments.end).await })?;
    say(said);
    Ok(ExitCode::SUCCESS)
}

/// Finishes an upgrade: raises the cluster version.
pub fn upgrade(arguments: &Upgrade) -> Result<ExitCode, CommandError> {
    let config = arguments.target.config.find()?;
    let said = block_on(async { Operator::of(&arguments.target)?.upgrade(&arguments.confirmation, &config).await })?;
    say(said);
    Ok(ExitCode::SUCCESS)
}

/// The new secret would lock the command itself out, before it has finished the removal.
fn require_other_machine(leaving: &[Voter], config: &Path) -> Result<(), CommandError> {
    let (settings, _) = Settings::load_any(config)?;
    let own = [Voter::Replica(NodeId(settings.node.id)), Voter::Witness(WitnessName::new(&settings.gateway.name))];
    if Folder::of(config).is_some() && own.iter().any(|voter| leaving.contains(voter)) {
        return Err(CommandError::usage("a machine cannot remove itself. Run this command on a machine that stays"));
    }
    Ok(())
}

/// People mostly remove a lost machine, so one that answers may be a mistyped name.
fn removal_effects(report: &ClusterReport, voters: &[Voter]) -> Vec<String> {
    let members = report.members().into_iter().flat_map(|members| members.iter());
    let leaving = members.filter(|member| !member.removed && voters.contains(&member.peer.voter));
    let effect = |Peer { voter, address, .. }: &Peer| {
        let state = if report.reports().any(|one| one.me.voter == *voter) { "still runs" } else { "does not answer" };
        format!("{voter} at {address} {state}. After its removal, it can never return with its data")
    };
    leaving.map(|member| effect(&member.peer)).collect()
}

/// The processes of a machine that was removed before, so that the command can be repeated until its secret is replaced.
fn removed_from(report: &ClusterReport, machines: &[Machine<'_>], host: &str) -> Option<Vec<Voter>> {
    let members = report.members()?;
    let on_host = members.iter().filter(|member| machine_of(&member.peer.address).eq_ignore_ascii_case(host));
    let mut voters = BTreeSet::from_iter(on_host.map(|member| member.peer.voter.clone()));
    voters.retain(|voter| members.has_left(voter));

    // Without its data node, a gateway that has never voted is listed as a machine of its own.
    let gateways = Vec::from_iter(voters.iter().filter_map(Voter::node).map(|id| format!("gateway-{id}")));
    let left_behind = gateways.iter().filter(|name| machines.iter().any(|machine| machine.host == **name));
    voters.extend(left_behind.map(|name| Voter::Witness(WitnessName::new(name))));
    (!voters.is_empty()).then(|| voters.into_iter().collect())
}

/// A number is a data node's id, with or without `node-`. Other text names a gateway, with or without `gateway:`.
fn voter(text: &str) -> Result<Voter, !> {
    let name = text.strip_prefix("gateway:").unwrap_or(text);
    Ok(data_node(text).map_or_else(|_| Voter::Witness(WitnessName::new(name)), Voter::Replica))
}

fn data_node(text: &str) -> Result<NodeId, String> {
    let number = text.strip_prefix("node").map_or(text, |rest| rest.trim_start_matches(['-', ' ']));
    number.parse().map(NodeId).map_err(|_| format!("{text} is not a data node; `lockstep status` shows their ids"))
}

impl Operator {
    pub(super) fn of(target: &Target) -> Result<Self, CommandError> {
        Self::new(&target.config.find()?, Duration::from_secs(target.timeout))
    }

    /// A report from the middle of a failover could hide an effect that needs a confirmation.
    async fn report_with_primary(&self) -> Result<ClusterReport, CommandError> {
        let report = self.report_when(|report| report.primary().is_some()).await;
        if report.primary().is_some() { Ok(report) } else { Err(CommandError::unavailable(&report)) }
    }

    /// The data nodes come first, so that a refusal leaves the machine whole.
    async fn voters_on(&self, typed: &str) -> Result<Vec<Voter>, CommandError> {
        let findings = self.service().read_findings().await?;
        let report = self.gateway.cluster().await;
        let all = machines::all(&report, &findings.names);
        let is_meant =
            |machine: &&Machine<'_>| [&machine.host, &machine.name].iter().any(|name| name.eq_ignore_ascii_case(typed));
        let Some(machine) = all.iter().find(is_meant) else {
            if let Some(removed) = removed_from(&report, &all, typed) {
                return Ok(removed);
            }
            let known = Vec::from_iter(all.iter().map(Machine::title)).join(", ");
            return Err(CommandError::new(safe(&format!("the cluster has no machine {typed}. It has {known}"))));
        };
        if all.iter().all(|other| other.host == machine.host || other.nodes.is_empty()) {
            return Err(CommandError::new(safe(&format!(
                "{} has all copies of the data. First add another machine",
                machine.title()
            ))));
        }
        // A typing error must not take the last living copies.
        let is_down = |machine: &Machine<'_>| machine.state() == State::Down;
        if !is_down(machine)
            && let Some(dead) = all.iter().find(|other| is_down(other))
        {
            let (dead, typed) = (dead.title(), machine.title());
            return Err(CommandError::new(safe(&format!(
                "{typed} runs, but {dead} does not answer. First start or remove that one"
            ))));
        }
        let gateways = machine.gateways.iter().map(|name| Voter::Witness(WitnessName::new(name)));
        Ok(machine.nodes.iter().copied().map(Voter::Replica).chain(gateways).collect())
    }

    async fn remove_all(&self, voters: &[Voter]) -> Result<(), CommandError> {
        for voter in voters {
            say(self.remove(voter.clone()).await?);
        }
        Ok(())
    }

    /// A gateway without a vote goes last, because the cluster can forget it only once it is locked out, or stopped.
    async fn remove_machine(&self, voters: &[Voter], config: &Path) -> Result<(), CommandError> {
        let report = self.report_with_primary().await?;
        let is_member = |voter: &Voter| report.members().is_some_and(|members| members.knows(voter));
        let (members, others): (Vec<_>, Vec<_>) = voters.iter().cloned().partition(is_member);

        self.remove_all(&members).await?;
        super::rotation::lock_out(self, voters, config).await?;
        self.remove_all(&others).await?;
        self.forget_unlisted_gateways(voters).await;

        complain("lockstep: its disk still has a copy of the data. Erase it before you pass it on");
        say("The machine can join again with an empty folder, and a code of `lockstep join-code`.");
        Ok(())
    }

    /// After a restart, as in a recovery, the data nodes do not list a silent gateway without a vote. The cluster metadata may.
    async fn forget_unlisted_gateways(&self, removed: &[Voter]) {
        let report = self.gateway.cluster().await;
        let mut listed = machines::live_gateways(&report);
        listed.extend(report.missing_gateways().into_iter().map(|gateway| gateway.name));

        for id in removed.iter().filter_map(Voter::node) {
            let name = format!("gateway-{id}");
            if !listed.contains(&name) && self.forget_chores(&name).await {
                say(self.dismiss(&report, &name).await);
            }
        }
    }

    /// Makes the data nodes forget a gateway that never voted. Returns None if they know no such gateway.
    async fn forget(&self, name: String) -> Option<Result<String, CommandError>> {
        let is_heard = |report: &ClusterReport| report.gateway_contacts().any(|gateway| gateway.name == name);
        let runs =
            |report: &ClusterReport| is_heard(report) && report.missing_gateways().iter().all(|one| one.name != name);
        // A gateway that has just stopped is not missed yet.
        let begin = Instant::now();
        let report = self.report_when(|report| !runs(report) || begin.elapsed() > NODE_TIMEOUT).await;
        if runs(&report) {
            return Some(Err(CommandError::new(format!(
                "{name} still runs, and has no vote to remove. Stop it first"
            ))));
        }
        // The data nodes forget a silent gateway, but not the data node of the same server.
        let twin = name.strip_prefix("gateway-").and_then(|number| data_node(number).ok()).map(Voter::Replica);
        let has_twin = twin.zip(report.primary()).is_some_and(|(twin, primary)| primary.status.members.knows(&twin));
        if !(self.forget_chores(&name).await || is_heard(&report) || has_twin) {
            return None;
        }
        Some(Ok(self.dismiss(&report, &name).await))
    }

    async fn dismiss(&self, report: &ClusterReport, gateway: &str) -> String {
        self.notify(report, &Notice::GatewayGone(gateway.to_owned())).await;
        self.record_removal(gateway).await;
        format!("{gateway} had no vote; the cluster does not expect it any more")
    }

    /// The removal stands even if the cluster cannot store its entry in the audit log.
    async fn record_removal(&self, process: &str) {
        if let Ok(name) = Label::new(process) {
            let _ = self.service().record(Act::Removal { name }).await;
        }
    }

    /// Deletes a process's chores, and returns whether it had any.
    async fn forget_chores(&self, process: &str) -> bool {
        let _ = self.service().change_metadata(|settings: &mut TeamSettings| settings.differing.remove(process)).await;
        self.service().change_metadata(|chores: &mut Chores| chores.forget(process)).await.unwrap_or(false)
    }

    async fn remove(&self, voter: Voter) -> Result<String, CommandError> {
        let answer = self.call(ClientRequest::Operator(OperatorRequest::Remove { voter: voter.clone() })).await?;
        if let Answer::Operator(OperatorAnswer::Refused(OperatorRefusal::Unknown { voter: Voter::Witness(name) })) =
            &answer
            && let Some(forgotten) = self.forget(name.to_string()).await
        {
            return forgotten;
        }
        require_success(answer)?;
        self.record_removal(&voter.process_name()).await;
        let view =
            self.wait_until_out_of_view(&voter, "it is removed, and leaves as soon as another copy is there").await?;
        let rest = match (voter.node(), self.forget_chores(&voter.process_name()).await) {
            (Some(_), true) => {
                "; keep its data until `lockstep status` names no lost file. It made nightly backups: give another machine --backups, or run `lockstep set backups`"
            }
            (Some(_), false) => "; keep its data until `lockstep status` names no lost file",
            (None, _) => "",
        };
        Ok(format!("{voter} is removed for good, and out of view {}: {}{rest}", view.number, copies(&view)))
    }

    async fn upgrade(&self, confirmation: &Confirmation, config: &Path) -> Result<String, CommandError> {
        let report = self.report_with_primary().await?;
        if let Some(old) = report.primary().filter(|primary| primary.speaks < NEWEST) {
            let voter = &old.me.voter;
            return Err(CommandError::new(format!(
                "{voter} still runs an older release, and is the primary. Restart it with the new one"
            )));
        }
        if let Some(primary) = report.primary().filter(|primary| primary.cluster_version < NEWEST) {
            let from = primary.cluster_version;
            let mut effects = super::exposure::effects(self, &report).await?;
            effects.push(format!("after this, no machine can go back to cluster version {from}"));
            confirmation.require(&effects).await?;
        }

        require_success(self.call(ClientRequest::Operator(OperatorRequest::Upgrade)).await?)?;
        super::compat::lock_out_removed_machines(self, &report, config).await?;
        Ok(format!(
            "the cluster has version {NEWEST}: the upgrade is finished, and older releases are refused from now on"
        ))
    }

    pub async fn drain(&self, id: NodeId, on: bool) -> Result<String, CommandError> {
        let voter = Voter::Replica(id);
        let address = self.address_of(&voter).await?;
        self.notify_node(&voter, &address, OperatorRequest::Drain { on }).await?;
        if !on {
            return Ok(format!("{voter} joins again; `lockstep status` says when it is in the view"));
        }
        let view = self
            .wait_until_out_of_view(&voter, "it leaves as soon as the view can spare it; `--end` cancels the drain")
            .await?;
        let back = "It comes back when it is restarted, or with --end.";
        Ok(format!("{voter} is out of view {}: {}; stop it when you like. {back}", view.number, copies(&view)))
    }

    /// Calls one node, once.
    pub(super) async fn notify_node(
        &self,
        voter: &Voter,
        address: &Address,
        call: OperatorRequest,
    ) -> Result<(), CommandError> {
        let asked = self.port.call(address, ViewNumber(u64::MAX), ClientRequest::Operator(call));
        let answer = tokio::time::timeout(NODE_TIMEOUT, asked).await;
        let answer = answer.map_err(|_| CommandError::new(format!("{voter} does not answer at {address}")))?;
        require_success(answer.map_err(|failed| CommandError::new(format!("{voter} at {address}: {failed}")))?.answer)
    }

    async fn address_of(&self, voter: &Voter) -> Result<Address, CommandError> {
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
            return Err(CommandError::unavailable(&report));
        }
        Err(CommandError::new(format!("{voter} was not found; `lockstep status` lists the nodes")))
    }

    /// Waits until a primary serves in a view without `voter`.
    async fn wait_until_out_of_view(&self, voter: &Voter, timeout_advice: &str) -> Result<Arc<View>, CommandError> {
        let begin = Instant::now();
        loop {
            let report = self.gateway.cluster().await;
            if let Some(view) = served(&report).filter(|view| view.seat(voter).is_none()) {
                return Ok(view);
            }
            if begin.elapsed() > self.timeout {
                let waited = self.timeout.as_secs();
                return Err(CommandError::new(format!(
                    "{voter} is still in the view after {waited} s: {timeout_advice}"
                )));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

/// The view in which a primary serves.
pub fn served(report: &ClusterReport) -> Option<Arc<View>> {
    let status = &report.primary()?.status;
    status.view.clone().filter(|view| status.serving == Some(view.number))
}

fn require_success(answer: Answer) -> Result<(), CommandError> {
    match answer {
        Answer::Operator(OperatorAnswer::Refused(refusal)) => Err(CommandError::new(format!("refused: {refusal}"))),
        Answer::Operator(
            OperatorAnswer::Removed
            | OperatorAnswer::Draining
            | OperatorAnswer::DrainEnded
            | OperatorAnswer::Upgraded { .. }
            | OperatorAnswer::Prepared { .. },
        ) => Ok(()),
        Answer::Failed(error) => Err(CommandError::new(format!("{error}; it is safe to run the command again"))),
        Answer::Written(..) | Answer::Read(..) => Err(CommandError::unexpected_answer()),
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
        let said =
            require_success(Answer::Operator(OperatorAnswer::Refused(refusal))).expect_err("refused").to_string();
        assert_eq!(said, "refused: without node 2 there would be 1 copies, and replication.min_replicas is 2");
        assert_eq!(require_success(Answer::Operator(OperatorAnswer::Removed)), Ok(()));
    }
}
