//! The cluster of a company. It is measured with the default settings.
//!
//! One node creates the data alone, so each write is applied once. The others then join with a snapshot.

use super::Plan;
use super::kept::Kept;
use crate::bench::process::{Process, Used};
use crate::drill::watch::{Seen, Watch};
use crate::http::connection::Connection;
use crate::http::request::Encoder;
use crate::local::children::{Children, own_program};
use crate::local::layout::{Kind, Layout, Member};
use crate::{LabError, local};
use futures_util::future::join_all;
use lockstep_client::{Client, Gateway};
use nix::sys::signal::Signal;
use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};
use tokio::time::sleep;

const NODES: u32 = 3;
const TIMEOUT: Duration = Duration::from_secs(600);
const METRICS_TIMEOUT: Duration = Duration::from_secs(2);
const LOOK: Duration = Duration::from_millis(250);
/// Any node may win the election of a start. A takeover by the highest one would empty the memo in the middle of a phase.
const NO_TAKEOVER: &[(&str, &str)] = &[("LOCKSTEP__ELECTION__TAKEOVER_BACKOFF_MS", "3600000")];
/// Servers that use more cores still merge tables. A start waits for that for `MERGE_MAX`.
const RESTING_CORES: f64 = 0.3;
const MERGE_MAX: Duration = Duration::from_secs(30);
/// This file says that the directory is ours.
const MARK: &str = "company";

/// Large batches may take their time. The kept data has no probation, no reserve to copy, and little log to read.
const WHILE_CREATING: &[(&str, &str)] = &[
    ("LOCKSTEP__REPLICATION__VOTE_TIMEOUT_MS", "10000"),
    ("LOCKSTEP__LOCK__TIMEOUT_MS", "10000"),
    ("LOCKSTEP__SLOW_REPLICA__PROBATION_MS", "0"),
    ("LOCKSTEP__ELECTION__TAKEOVER_BACKOFF_MS", "0"),
    ("LOCKSTEP__DISK__RESERVE_BYTES", "0"),
    ("LOCKSTEP__LOG__RETAIN_BYTES", "8388608"),
];

/// Each visit has an unused session. So the cluster records its use, as after a night.
#[derive(Clone, Copy)]
pub enum Session {
    /// The only used one. It posts in the night.
    Phone,
    Day,
    /// Only the people of the sample have this one and the next two.
    FirstVisit,
    NewBrowser,
    Return,
}

pub struct Servers {
    /// As `--version` prints it.
    pub version: String,
    program: PathBuf,
    layout: Layout,
    kept: Kept,
    children: Children,
    processes: Vec<Process>,
    secret: String,
    _lock: File,
}

/// For each data node and each bound in microseconds: how many flushes took longer.
pub type Flushes = BTreeMap<(u32, u64), u64>;

impl Servers {
    /// Takes the directory, and starts no server.
    pub fn new(plan: &Plan) -> Result<Self, LabError> {
        let Plan { dir, gateways, .. } = plan;
        let program = plan.program.clone().map_or_else(own_program, Ok)?;
        let version = version_of(&program)?;

        local::make_dir(dir)?;
        if !dir.join(MARK).is_file() && dir.read_dir().map_err(unusable(dir))?.next().is_some() {
            let dir = dir.display();
            return Err(LabError::new(format!("{dir} is not empty, and holds no company: take another --dir")));
        }
        let layout = local::on_free_ports(|offset| Layout::new(dir, NODES, *gateways, offset))?;
        let _lock = local::lock(&layout)?;
        local::refuse_survivors(&layout)?;
        std::fs::write(dir.join(MARK), "").map_err(unusable(dir))?;

        let kept = Kept::of(plan, &version, &layout);
        let children = Children::default();
        Ok(Self { version, program, layout, kept, children, processes: Vec::new(), secret: String::new(), _lock })
    }

    pub fn has_data(&self) -> bool {
        self.kept.is_usable()
    }

    /// Starts the highest node as a new cluster.
    pub async fn start_empty(&mut self) -> Result<(), LabError> {
        self.clear()?;
        local::write_secret(&self.layout.secret())?;
        self.read_secret()?;

        let founder = self.layout.members[NODES as usize - 1].clone();
        let seed = address(&founder, "peers").unwrap_or_default();
        let mut variables = vec![("LOCKSTEP__CLUSTER__SEEDS", seed.as_str())];
        variables.extend_from_slice(WHILE_CREATING);
        self.spawn(|member| *member == founder, &variables)?;
        self.until(async || has_metric(&founder, "lockstep_serving 1").await).await
    }

    pub async fn keep_data(&mut self) -> Result<(), LabError> {
        self.spawn(|_| true, WHILE_CREATING)?;
        self.until_whole().await?;

        // The metric of the index can be 10 s old, except after a start.
        self.stop();
        self.start(WHILE_CREATING).await?;
        self.stop();
        self.kept.take_from(&self.layout).map_err(unusable(&self.layout.dir))
    }

    /// Replaces the cluster with a copy of the kept one.
    pub async fn start_copy(&mut self) -> Result<(), LabError> {
        self.clear()?;
        self.kept.copy_to(&self.layout).map_err(unusable(&self.layout.dir))?;
        self.read_secret()?;
        self.start(NO_TAKEOVER).await
    }

    fn clear(&mut self) -> Result<(), LabError> {
        self.stop();
        self.layout.clear().and_then(|()| self.layout.write_configs()).map_err(unusable(&self.layout.dir))
    }

    fn read_secret(&mut self) -> Result<(), LabError> {
        let text = std::fs::read_to_string(self.layout.secret()).map_err(unusable(&self.layout.dir))?;
        self.secret = text.trim().to_owned();
        Ok(())
    }

    /// Freezes all processes first, so that none notices the end of another.
    fn stop(&mut self) {
        let names = Vec::from_iter(self.processes.drain(..).map(|process| process.name));
        self.children.signal(&names, Signal::SIGSTOP);
        self.children.kill();
    }

    fn spawn(&mut self, is_wanted: impl Fn(&Member) -> bool, variables: &[(&str, &str)]) -> Result<(), LabError> {
        for member in &self.layout.members {
            if is_wanted(member) && !self.children.is_running(&member.name) {
                let pid = self.children.start_program(&self.program, &self.layout, member, variables)?;
                self.processes.push(Process { name: member.name.clone(), pid });
            }
        }
        Ok(())
    }

    /// Returns when the cluster is at rest. The witnesses come last, or they would form a view with the fastest node.
    async fn start(&mut self, variables: &[(&str, &str)]) -> Result<(), LabError> {
        self.spawn(|member| member.kind == Kind::Node, variables)?;
        for node in self.layout.nodes() {
            self.until(async || has_metric(node, "lockstep_search_index_behind ").await).await?;
        }
        self.spawn(|_| true, variables)?;
        self.until_whole().await?;

        for node in self.layout.nodes() {
            self.until(async || has_metric(node, "lockstep_search_index_behind 0").await).await?;
        }
        let begun = Instant::now();
        self.until(async || self.is_resting().await || begun.elapsed() > MERGE_MAX).await
    }

    async fn is_resting(&self) -> bool {
        let cpu_s = || self.processes.iter().filter_map(Process::used).map(|used| used.cpu_s).sum::<f64>();
        let before = cpu_s();
        sleep(Duration::from_secs(1)).await;
        cpu_s() - before < RESTING_CORES
    }

    async fn until_whole(&self) -> Result<(), LabError> {
        for gateway in self.gateways()? {
            let watch = self.watch(vec![gateway])?;
            self.until(async || watch.look().await.is_some_and(|seen| is_whole(&seen))).await?;
        }
        Ok(())
    }

    async fn until(&self, is_ready: impl AsyncFn() -> bool) -> Result<(), LabError> {
        let begun = Instant::now();
        while !Box::pin(is_ready()).await {
            self.require_alive()?;
            if begun.elapsed() > TIMEOUT {
                let dir = self.layout.dir.display();
                return Err(LabError::new(format!("the cluster does not get ready; see the logs in {dir}")));
            }
            sleep(LOOK).await;
        }
        Ok(())
    }

    pub fn require_alive(&self) -> Result<(), LabError> {
        let has_proc = Process::own().used().is_some();
        match self.processes.iter().find(|process| has_proc && process.used().is_none()) {
            Some(Process { name, .. }) => {
                Err(LabError::new(format!("{name} has ended; see {}", self.layout.log(name).display())))
            }
            None => Ok(()),
        }
    }

    fn watch(&self, gateways: Vec<Gateway>) -> Result<Watch, LabError> {
        let token = self.token(0, Session::Phone);
        let clients = gateways.into_iter().map(|one| Client::of(vec![one]).with_token(&token));
        Ok(Watch::through(clients.collect::<Result<_, _>>()?))
    }

    pub fn config(&self) -> &Path {
        &self.layout.members[0].config
    }

    pub fn token(&self, person: usize, session: Session) -> String {
        format!("lst_{}-{person}-{}", self.secret, session as u8)
    }

    pub fn gateways(&self) -> Result<Vec<Gateway>, LabError> {
        self.layout.gateways().map(|member| Ok(Gateway::parse(&member.url())?)).collect()
    }

    /// Of the live servers, and of this process.
    pub fn used(&self) -> BTreeMap<String, Used> {
        self.processes.iter().chain([&Process::own()]).filter_map(|one| Some((one.name.clone(), one.used()?))).collect()
    }

    pub fn kill(&self, name: String) {
        self.children.signal(&[name], Signal::SIGKILL);
    }

    /// Asks the nodes, because the gateways may be too busy to tell it.
    pub async fn primary(&self) -> Result<String, LabError> {
        for node in self.layout.nodes() {
            let page = metrics(node).await.unwrap_or_default();
            if let Some(id) = page.lines().find_map(|line| line.strip_prefix("lockstep_view_primary_node ")) {
                return Ok(format!("node-{id}"));
            }
        }
        Err(LabError::new("no node names the primary"))
    }

    pub async fn flushes(&self) -> Flushes {
        let mut all = Flushes::new();
        let pages = join_all(self.layout.nodes().map(metrics)).await;
        for (node, page) in self.layout.nodes().zip(pages) {
            let mut within = BTreeMap::<u64, u64>::new();
            for (bound, count) in page.unwrap_or_default().lines().filter_map(flush_bucket) {
                *within.entry(bound).or_default() += count;
            }
            let total = within.values().max().copied().unwrap_or_default();
            all.extend(within.into_iter().map(|(bound, count)| ((node.number, bound), total - count)));
        }
        all
    }
}

impl Drop for Servers {
    fn drop(&mut self) {
        self.children.kill();
    }
}

fn unusable(dir: &Path) -> impl Fn(std::io::Error) -> LabError {
    move |error| LabError::new(format!("{} cannot be used: {error}", dir.display()))
}

fn version_of(program: &Path) -> Result<String, LabError> {
    let shown = program.display();
    let output = Command::new(program).arg("--version").output();
    let output = output.map_err(|error| LabError::new(format!("{shown} cannot be started: {error}")))?;
    let version = String::from_utf8_lossy(&output.stdout).trim().to_owned();
    if !version.starts_with("lockstep ") {
        return Err(LabError::new(format!("{shown} is not Lockstep: take another --program")));
    }
    Ok(version)
}

fn is_whole(seen: &Seen) -> bool {
    seen.serves && seen.replicas.len() == NODES as usize && seen.witnesses >= 2
}

fn address(node: &Member, purpose: &str) -> Option<String> {
    node.ports().into_iter().find(|(one, _)| *one == purpose).map(|(_, port)| format!("127.0.0.1:{port}"))
}

async fn metrics(node: &Member) -> Option<String> {
    let server = Gateway::parse(&address(node, "metrics")?).ok()?;
    let request = Encoder::default().get(&server, format_args!("/metrics")).to_vec();
    let mut connection = Connection::new([server].into(), 0).with_timeout(METRICS_TIMEOUT);
    let answer = connection.ask(&request).await.ok()?;
    Some(String::from_utf8_lossy(answer.body).into_owned())
}

async fn has_metric(node: &Member, start: &str) -> bool {
    metrics(node).await.is_some_and(|page| page.lines().any(|line| line.starts_with(start)))
}

fn flush_bucket(line: &str) -> Option<(u64, u64)> {
    let (bound, rest) = line.strip_prefix("lockstep_flush_seconds_bucket")?.split_once("le=\"")?.1.split_once('"')?;
    Some(((bound.parse::<f64>().ok()? * 1e6) as u64, rest.rsplit(' ').next()?.parse().ok()?))
}
