//! Configures, starts and controls a cluster of real processes in a temporary folder.
//!
//! The load is in `load.rs`, and the final check in `check.rs`.

use super::check::Checked;
use super::gate::{self, eventually};
use super::http::{Client, Reply, Request};
use super::load::Load;
use super::process::{Process, Release};
use super::view::{is_at_rest, is_view_of};
use lockstep_lab::drill::links::Links;
use nix::sys::signal::Signal;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, Instant};
use tempfile::TempDir;

#[derive(Clone, Copy)]
pub struct Plan {
    /// Data nodes, with ids from 1.
    pub nodes: u32,
    /// Gateways, with names from `gateway-1`.
    pub gateways: usize,
    /// How many of the gateways vote.
    pub witnesses: usize,
    /// Whether each process is reached through a relay.
    pub relayed: bool,
    /// More lines of settings, for every process. Without a table `[slow_replica]`, nodes are patient with each other.
    pub settings: &'static str,
}

/// Three data nodes and two gateways with witnesses: the demo.
pub const DEMO: Plan = Plan { nodes: 3, gateways: 2, witnesses: 2, relayed: false, settings: "" };

/// One data node and one gateway.
pub const SMALL: Plan = Plan { nodes: 1, gateways: 1, witnesses: 0, ..DEMO };

/// Like [`SMALL`], and users of a cluster without accounts may edit their messages.
pub const SMALL_WITH_EDITS: Plan = Plan { settings: "[channels]\nedit = true\n", ..SMALL };

/// One data node and two gateways.
pub const TWO_GATEWAYS: Plan = Plan { gateways: 2, ..SMALL };

pub(super) const SECRET: &str = "a-secret-of-these-tests-alone";

/// Enough posts to show that the cluster serves.
pub const SOME: u64 = 50;

/// The demo cluster with both witnesses, and active writers on the channel `busy`.
pub fn busy_cluster() -> (Cluster, Load) {
    let cluster = Cluster::ready(DEMO);
    let load = Load::start(&cluster.client_ports, "busy", 4);
    load.wait_for_more(SOME);
    (cluster, load)
}

/// A data node's ports.
#[derive(Clone, Copy)]
struct NodePorts {
    listen: SocketAddr,
    /// The address that peers use: the relay's, if there is one.
    address: SocketAddr,
    metrics: SocketAddr,
}

/// Kills all processes on drop. If the test failed, prints their last log lines.
pub struct Cluster {
    pub plan: Plan,
    pub nodes: BTreeMap<u32, Process>,
    pub gateways: Vec<Process>,
    /// One for each gateway.
    pub client_ports: Vec<SocketAddr>,
    /// Used only if the plan has relays.
    pub links: Links,
    /// The header `Authorization` for the status and the final check. A cluster with accounts needs it.
    pub authorization: Option<String>,
    places: BTreeMap<u32, NodePorts>,
    /// One for each gateway.
    metrics_ports: Vec<SocketAddr>,
    pub(super) seeds: Vec<SocketAddr>,
    // In the order of dropping: processes first, then their folder, then the next test's permit.
    folder: TempDir,
    _permit: gate::Permit,
}

impl Cluster {
    /// Starts all processes, without waiting until they serve.
    pub fn start(plan: Plan) -> Self {
        Self::start_in(gate::enter_with(plan.nodes as usize + plan.gateways), plan)
    }

    fn start_in(permit: gate::Permit, plan: Plan) -> Self {
        let folder = TempDir::with_prefix("lockstep-test-").expect("a folder for the cluster");
        std::fs::write(folder.path().join("secret"), format!("{SECRET}\n")).expect("secret");
        let mut cluster = Self {
            plan,
            nodes: BTreeMap::new(),
            gateways: Vec::new(),
            client_ports: Vec::new(),
            links: Links::default(),
            authorization: None,
            places: BTreeMap::new(),
            metrics_ports: Vec::new(),
            seeds: Vec::new(),
            folder,
            _permit: permit,
        };
        for id in 1..=plan.nodes {
            cluster.place(id);
        }
        cluster.seeds = cluster.places.values().map(|place| place.address).collect();
        (1..=plan.nodes).for_each(|id| cluster.add_node(id));
        (0..plan.gateways).for_each(|index| cluster.add_gateway(index < plan.witnesses));
        cluster
    }

    /// Starts all processes, and waits until the view lists all data nodes, and all witnesses that fit.
    pub fn ready(plan: Plan) -> Self {
        Self::start(plan).once_ready()
    }

    /// Like `ready`, but no other test runs a cluster while this one lives.
    pub fn ready_alone(plan: Plan) -> Self {
        Self::start_in(gate::enter_alone(), plan).once_ready()
    }

    fn once_ready(mut self) -> Self {
        let plan = self.plan;
        self.wait_for_witnesses(plan.witnesses.min(plan.gateways).min(plan.nodes as usize - 1));
        self.wait_for_all();
        self
    }

    /// A path in this cluster's folder.
    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub fn data_dir(&self, id: u32) -> PathBuf {
        self.path(&format!("node-{id}-data"))
    }

    fn place(&mut self, id: u32) -> NodePorts {
        let listen = gate::free_address();
        let address = if self.plan.relayed { gate::free_address() } else { listen };
        if self.plan.relayed {
            self.links.relay(address, &node_name(id), listen).expect("the relay's port is free");
        }
        let place = NodePorts { listen, address, metrics: gate::free_address() };
        self.places.insert(id, place);
        place
    }

    /// Starts a data node that is not there yet.
    pub fn add_node(&mut self, id: u32) {
        let place = self.places.get(&id).copied().unwrap_or_else(|| self.place(id));
        let mut text = format!("[node]\nid = {id}\ndata_dir = {:?}\n", self.data_dir(id));
        write!(text, "listen = \"{}\"\naddress = \"{}\"\n", place.listen, place.address).expect("a String takes all");
        write!(text, "[metrics]\nlisten = \"{}\"\n", place.metrics).expect("a String takes all");
        let config = self.write_config(&node_name(id), &text);
        let mut process = Process::new(&node_name(id), self.folder.path(), &["node", "--config", &config]);
        process.has_long_timeouts = !self.plan.settings.contains("[slow_replica]");
        process.start();
        self.nodes.insert(id, process);
    }

    /// Starts a stopped data node with its directory at another address. The seeds of the others stay as they are.
    pub fn move_node(&mut self, id: u32) {
        assert!(!self.node(id).is_running(), "node {id} runs at its old address");
        self.places.remove(&id);
        self.add_node(id);
    }

    /// Starts one more gateway.
    pub fn add_gateway(&mut self, votes: bool) {
        let name = gateway_name(self.gateways.len());
        let client_port = gate::free_address();
        let mut text = format!("[gateway]\nname = \"{name}\"\nlisten = \"{client_port}\"\n");
        if votes {
            let listen = gate::free_address();
            let address = if self.plan.relayed { gate::free_address() } else { listen };
            if self.plan.relayed {
                self.links.relay(address, &name, listen).expect("the relay's port is free");
            }
            let data = self.path(&format!("{name}-data"));
            write!(text, "[witness]\ndata_dir = {data:?}\nlisten = \"{listen}\"\naddress = \"{address}\"\n")
                .expect("text");
        }
        let metrics = gate::free_address();
        write!(text, "[metrics]\nlisten = \"{metrics}\"\n").expect("a String takes all");
        self.metrics_ports.push(metrics);
        let config = self.write_config(&name, &text);
        let mut process = Process::new(&name, self.folder.path(), &["gateway", "--config", &config]);
        process.start();
        self.gateways.push(process);
        self.client_ports.push(client_port);
    }

    fn write_config(&self, name: &str, own: &str) -> String {
        let seeds: Vec<_> = self.seeds.iter().map(ToString::to_string).collect();
        let cluster = format!("[cluster]\nseeds = {seeds:?}\nsecret_file = {:?}\n", self.path("secret"));
        let path = self.path(&format!("{name}.toml"));
        std::fs::write(&path, format!("{own}{cluster}{}", self.plan.settings)).expect("its settings can be written");
        path.to_string_lossy().into_owned()
    }

    pub fn node(&mut self, id: u32) -> &mut Process {
        self.nodes.get_mut(&id).expect("there is such a node")
    }

    /// Removes a stopped node's directory: its disk is lost.
    pub fn wipe(&mut self, id: u32) {
        assert!(!self.node(id).is_running(), "node {id} runs on its directory");
        std::fs::remove_dir_all(self.data_dir(id)).expect("its directory can be removed");
    }

    /// Ids of the data nodes that run.
    pub fn running(&mut self) -> BTreeSet<u32> {
        let running = self.nodes.iter_mut().filter_map(|(id, process)| process.is_running().then_some(*id));
        running.collect()
    }

    pub fn client(&self, gateway: usize) -> Client {
        Client::new(self.client_ports[gateway])
    }

    /// A request with this cluster's `authorization`.
    fn get<'a>(&'a self, path: &'a str) -> Request<'a> {
        self.authorization.iter().fold(Request::new("GET", path), |request, value| request.with("Authorization", value))
    }

    /// Runs an operator's command with the binary of `release`, and returns its JSON output. Fails if the command fails.
    pub fn command(&self, release: Release, arguments: &[&str]) -> Value {
        let mut command = Command::new(release.binary());
        let output = command.args(arguments).args(["--json", "--config"]).arg(self.path("node-1.toml")).output();
        let output = output.expect("the binary starts");
        assert!(output.status.success(), "{arguments:?} of {release:?}: {output:?}");
        serde_json::from_slice(&output.stdout).expect("JSON")
    }

    /// `GET /v1/cluster` of the first gateway that answers.
    pub fn status(&self) -> Option<Value> {
        let ask = |address: &SocketAddr| Client::new(*address).send(&self.get("/v1/cluster")).ok();
        self.client_ports.iter().find_map(ask).filter(|reply| reply.status == 200).map(|reply| reply.json)
    }

    /// `None` if the node does not answer.
    pub fn node_metrics(&self, id: u32) -> Option<String> {
        Client::new(self.places.get(&id)?.metrics).get("/metrics").ok().filter(|reply| reply.status == 200)?.text()
    }

    /// `None` if the gateway does not answer.
    pub fn gateway_metrics(&self, gateway: usize) -> Option<String> {
        Client::new(self.metrics_ports[gateway]).get("/metrics").ok().filter(|reply| reply.status == 200)?.text()
    }

    /// The view's number and primary, once one of `among` serves.
    pub fn primary_among(&mut self, among: &BTreeSet<u32>) -> (u64, u32) {
        eventually(&format!("a primary among {among:?}"), || {
            let status = self.status()?;
            let serving = status["nodes"].as_array()?.iter().find(|node| node["state"] == "primary")?;
            let id = u32::try_from(serving["id"].as_u64()?).ok()?;
            among.contains(&id).then_some((status["view"]["number"].as_u64()?, id))
        })
    }

    /// The view's number and primary, once one that runs serves.
    pub fn primary(&mut self) -> (u64, u32) {
        let running = self.running();
        self.primary_among(&running)
    }

    /// Like `wait_for_members`, and also waits until all nodes have applied the whole log.
    pub fn wait_for_all(&mut self) {
        let running = self.running();
        self.wait_until(&format!("{running:?} at one index"), |status| {
            is_view_of(status, &running) && is_at_rest(status)
        });
    }

    /// Waits until exactly the running data nodes make up the view, and a primary serves.
    pub fn wait_for_members(&mut self) {
        let running = self.running();
        self.wait_for_view_of(&running);
    }

    /// Waits until exactly these data nodes make up the view, and a primary serves.
    pub fn wait_for_view_of(&self, ids: &BTreeSet<u32>) {
        self.wait_until(&format!("a view of {ids:?}"), |status| is_view_of(status, ids));
    }

    fn wait_until(&self, what: &str, holds: impl Fn(&Value) -> bool) {
        let (mut last, begin) = (None, Instant::now());
        loop {
            let status = self.status();
            if status.as_ref().is_some_and(&holds) {
                return;
            }
            last = status.or(last);
            assert!(begin.elapsed() < gate::WIDE, "waited in vain: {what}; last seen: {last:#?}");
            std::thread::sleep(Duration::from_millis(50));
        }
    }

    /// Waits until the view lists `count` witnesses.
    pub fn wait_for_witnesses(&self, count: usize) {
        eventually(&format!("{count} witnesses in the view"), || {
            (self.status()?["view"]["witnesses"].as_array()?.len() == count).then_some(())
        });
    }

    /// Posts through any gateway, with retries. The text is also the idempotency key.
    pub fn post(&self, channel: &str, text: &str) -> Reply {
        let path = format!("/v1/channels/{channel}/messages");
        let request = Request::post(&path, text).with("Idempotency-Key", text);
        self.arrange(&request)
    }

    /// Like `insist`, for a request that sets a test up. If it posts to a missing channel, its caller creates that first.
    pub fn arrange(&self, request: &Request<'_>) -> Reply {
        let reply = self.insist(request);
        match request.channel_path() {
            Some(path) if reply.lacks_channel() && self.insist(&request.creating(path)).status < 300 => {
                self.insist(request)
            }
            Some(_) | None => reply,
        }
    }

    /// Tries the gateways in turn until one answers with a status below 500.
    pub fn insist(&self, request: &Request<'_>) -> Reply {
        eventually("an answer from any gateway", || {
            let answers = self.client_ports.iter().filter_map(|address| Client::new(*address).send(request).ok());
            answers.into_iter().find(|reply| reply.status < 500)
        })
    }

    pub fn kill_all(&mut self) {
        kill_at_once(self.nodes.values_mut().chain(&mut self.gateways).collect());
    }

    pub fn kill_nodes(&mut self, ids: &[u32]) {
        kill_at_once(self.nodes.iter_mut().filter(|(id, _)| ids.contains(id)).map(|(_, node)| node).collect());
    }

    /// The gateways keep running.
    pub fn kill_all_nodes(&mut self) {
        kill_at_once(self.nodes.values_mut().collect());
    }
}

/// The processes are frozen first. Otherwise one could see another die, and begin a view change.
fn kill_at_once(mut processes: Vec<&mut Process>) {
    for process in &mut processes {
        if process.is_running() {
            process.signal(Signal::SIGSTOP);
        }
    }
    processes.into_iter().for_each(Process::kill);
}

/// The name that the relays and the peer client use.
pub fn node_name(id: u32) -> String {
    format!("node-{id}")
}

pub fn gateway_name(index: usize) -> String {
    format!("gateway-{}", index + 1)
}

impl Checked for Cluster {
    fn clients(&self) -> Vec<Client> {
        self.client_ports.iter().copied().map(Client::new).collect()
    }

    fn authorization(&self) -> Option<&str> {
        self.authorization.as_deref()
    }

    fn come_to_rest(&mut self) {
        self.wait_for_all();
    }

    fn end(&mut self) -> BTreeMap<u32, PathBuf> {
        let ids = self.running();
        self.kill_all();
        ids.into_iter().map(|id| (id, self.data_dir(id))).collect()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            return;
        }
        for process in self.nodes.values().chain(&self.gateways) {
            let lines = process.lines();
            let tail: Vec<_> = lines.lines().rev().take(40).collect();
            eprintln!("--- {} said last:", process.name);
            tail.into_iter().rev().for_each(|line| eprintln!("{line}"));
        }
    }
}

/// A replica that is not the primary.
pub fn a_replica(cluster: &mut Cluster) -> u32 {
    let (_, primary) = cluster.primary();
    if primary == 1 { 2 } else { 1 }
}
