//! Groups the processes of a cluster into the machines that an operator knows.
//!
//! Processes with one host in their addresses share a machine. The cluster has no address of a gateway without a vote.
//! Such a gateway belongs to the data node with its number, as `lockstep serve` names them.

use lockstep_actors::gateway::{ClusterReport, NodeReport};
use lockstep_actors::old_data::OldData;
use lockstep_actors::wall_clock::median;
use lockstep_protocol::delay::NodeDelays;
use lockstep_protocol::ids::{Address, NodeId, Timestamp, Voter};
use lockstep_protocol::status::Role;
use lockstep_protocol::view::machine_of;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    Healthy,
    /// Writes wait for it.
    Slow,
    /// It follows the others, and no write waits for it.
    SetAside,
    Joining,
    Drained,
    /// At least one of its processes does not answer.
    Down,
}

#[derive(Debug, Default)]
pub struct Machine<'a> {
    /// The host in its addresses, or else the name of its only gateway.
    pub host: String,
    /// Its own host name, if that is known and unique. Otherwise like `host`.
    pub name: String,
    pub nodes: Vec<NodeId>,
    pub gateways: Vec<String>,
    /// The processes that do not answer.
    pub silent: Vec<String>,
    /// The reports of the machine's data nodes that answer.
    pub reports: Vec<&'a NodeReport>,
    pub delays: Vec<&'a NodeDelays>,
}

impl Machine<'_> {
    pub fn state(&self) -> State {
        let has_role = |roles: &[Role]| self.reports.iter().any(|report| roles.contains(&report.status.role));
        if !self.silent.is_empty() {
            State::Down
        } else if self.delays.iter().any(|delays| delays.probation_ms.is_some()) {
            State::SetAside
        } else if self.delays.iter().any(|delays| delays.slowness.is_some()) {
            State::Slow
        } else if has_role(&[Role::Drained]) {
            State::Drained
        } else if has_role(&[Role::Syncing, Role::Waiting]) {
            State::Joining
        } else {
            State::Healthy
        }
    }

    /// The earlier data beside those of its data nodes.
    pub fn old_data(&self) -> impl DoubleEndedIterator<Item = &OldData> {
        self.reports
            .iter()
            .filter_map(|report| report.maintenance.as_ref())
            .flat_map(|maintenance| &maintenance.old_data)
    }

    /// The time that the last flushes of its slowest data node took.
    pub fn flush_us(&self) -> Option<u64> {
        let processes = self.reports.iter().filter_map(|own| own.maintenance.as_ref()?.process.as_ref());
        processes.map(|process| process.flush_us).filter(|us| *us > 0).max()
    }

    /// The data nodes first.
    pub fn processes(&self) -> Vec<String> {
        self.nodes.iter().map(|id| Voter::Replica(*id).process_name()).chain(self.gateways.iter().cloned()).collect()
    }

    /// The name with the host, for a sentence.
    pub fn title(&self) -> String {
        if self.name == self.host { format!("machine {}", self.host) } else { format!("{} ({})", self.name, self.host) }
    }

    fn host_name(&self) -> Option<String> {
        let facts = self.reports.iter().find_map(|report| report.maintenance.as_ref()?.process.as_ref())?;
        let is_plain = |name: &&str| name.bytes().all(|sign| sign.is_ascii_alphanumeric() || sign == b'-');
        facts
            .host_name
            .split('.')
            .next()
            .filter(is_plain)
            .filter(|name| !["", "localhost"].contains(name))
            .map(Into::into)
    }
}

/// The gateways that a data node hears now.
pub fn live_gateways(report: &ClusterReport) -> BTreeSet<String> {
    let live = report.gateway_contacts().filter(|gateway| !gateway.is_overdue && !report.is_removed(&gateway.name));
    live.map(|gateway| gateway.name.clone()).collect()
}

/// Whether this is the live gateway with the first name. Two gateways may both believe so for a moment.
pub fn is_first_gateway(report: &ClusterReport, gateway: &str) -> bool {
    live_gateways(report).first().is_some_and(|first| first == gateway)
}

/// The names of the gateways and data nodes that run.
pub fn live_processes(report: &ClusterReport) -> BTreeSet<String> {
    live_gateways(report).into_iter().chain(report.reports().map(|report| report.me.voter.process_name())).collect()
}

/// The names of all processes that the cluster expects. `None` unless a primary has answered with all that it knows.
pub fn listed_processes(report: &ClusterReport) -> Option<Vec<String>> {
    report.primary()?.maintenance.as_ref()?;
    Some(all(report, &BTreeMap::new()).iter().flat_map(Machine::processes).collect())
}

/// The median of the machines' wall clocks.
pub fn team_clock(report: &ClusterReport) -> Option<Timestamp> {
    let machines = all(report, &BTreeMap::new());
    let clock = |machine: &Machine<'_>| {
        machine.reports.iter().find_map(|node| node.maintenance.as_ref()?.process.as_ref()?.wall_clock)
    };
    median(machines.iter().filter_map(clock).collect())
}

/// The newest address of each voter that was not removed.
fn addresses(report: &ClusterReport) -> BTreeMap<Voter, Address> {
    let members = report.members().into_iter().flat_map(|members| members.iter()).filter(|member| !member.removed);
    let answering = report.reports().map(|own| own.me.clone());
    let peers = members.map(|member| member.peer.clone()).chain(report.view.iter().flat_map(|view| view.voters()));
    let peers = peers.chain(answering).filter(|peer| report.members().is_none_or(|members| !members.is_removed(peer)));
    peers.map(|peer| (peer.voter, peer.address)).collect()
}

/// In the order of their data nodes. `known_names` has the names by host, for the machines that do not answer.
pub fn all<'a>(report: &'a ClusterReport, known_names: &BTreeMap<String, String>) -> Vec<Machine<'a>> {
    let addresses = addresses(report);
    let hosts = BTreeMap::from_iter(addresses.iter().map(|(voter, at)| (voter.process_name(), machine_of(at))));
    let mut machines = BTreeMap::<String, Machine<'_>>::new();
    for (id, address) in addresses.iter().filter_map(|(voter, address)| Some((voter.node()?, address))) {
        let machine = machines.entry(machine_of(address)).or_default();
        machine.nodes.push(id);
        match report.reports().find(|own| own.me.voter.node() == Some(id)) {
            Some(own) => machine.reports.push(own),
            None => machine.silent.push(Voter::Replica(id).process_name()),
        }
        machine
            .delays
            .extend(report.primary().and_then(|primary| primary.status.delays.iter().find(|one| one.node == id)));
    }
    let missing = BTreeSet::from_iter(report.missing_gateways().into_iter().map(|gateway| gateway.name));
    for name in live_gateways(report).union(&missing) {
        let host = hosts.get(name).or_else(|| hosts.get(&name.replacen("gateway-", "node-", 1))).unwrap_or(name);
        let machine = machines.entry(host.clone()).or_default();
        machine.gateways.push(name.clone());
        machine.silent.extend(missing.get(name).cloned());
    }
    let name =
        |(host, machine): (&String, &Machine<'_>)| machine.host_name().or_else(|| known_names.get(host).cloned());
    let names = Vec::from_iter(machines.iter().map(name));
    let named = machines.into_iter().zip(&names).map(|((host, machine), name)| {
        let is_unique = names.iter().filter(|other| *other == name).count() == 1;
        let name = if is_unique { name.clone() } else { None };
        Machine { name: name.unwrap_or_else(|| host.clone()), host, ..machine }
    });
    let mut machines = Vec::from_iter(named);
    machines.sort_by_key(|machine| (machine.nodes.is_empty(), machine.nodes.first().copied()));
    machines
}
