//! The cluster of a company, with the default settings.
//!
//! Each run makes a new cluster. A run kills the primary, so in an old cluster the nodes' probations would grow.

use super::Plan;
use crate::bench::process::{Process, Used};
use crate::drill::watch::{Seen, Watch};
use crate::local::children::Children;
use crate::local::layout::{Layout, Member};
use crate::{Failure, local};
use lockstep_client::{Client, Gateway};
use nix::sys::signal::Signal;
use std::collections::BTreeMap;
use std::fs::File;
use std::path::Path;
use std::time::Duration;
use tokio::time::{sleep, timeout};

const NODES: u32 = 3;
const TIMEOUT: Duration = Duration::from_secs(120);
/// The highest node takes over 30 s after its return.
const TAKEOVER_MAX: Duration = Duration::from_secs(35);
/// This file says that the directory is ours.
const MARK: &str = "company";

pub struct Servers {
    layout: Layout,
    children: Children,
    processes: Vec<Process>,
    secret: String,
    _lock: File,
}

/// For each data node and each bound in microseconds: how many flushes took longer.
pub type Flushes = BTreeMap<(u32, u64), u64>;

impl Servers {
    pub async fn start(Plan { dir, gateways, .. }: &Plan) -> Result<Self, Failure> {
        let wrong = |error| Failure::new(format!("{} cannot be used: {error}", dir.display()));
        local::make_dir(dir)?;
        if !dir.join(MARK).is_file() && dir.read_dir().map_err(wrong)?.next().is_some() {
            return Err(Failure::new(format!(
                "{} is not empty, and holds no company: take another --dir",
                dir.display()
            )));
        }
        let layout = local::on_free_ports(|offset| Layout::new(dir, NODES, *gateways, offset))?;
        let _lock = local::lock(&layout)?;
        local::refuse_survivors(&layout)?;
        std::fs::write(dir.join(MARK), "").and_then(|()| layout.clear()).map_err(wrong)?;
        layout.write_configs().map_err(wrong)?;
        local::write_secret(&layout.secret())?;
        let secret = std::fs::read_to_string(layout.secret()).map_err(wrong)?.trim().to_owned();
        let mut servers = Self { layout, children: Children::default(), processes: Vec::new(), secret, _lock };
        servers.restart(None).await?;
        Ok(servers)
    }

    /// Waits until the cluster is at rest: whole, with no takeover due, and with its search indexes.
    async fn restart(&mut self, token: Option<String>) -> Result<(), Failure> {
        self.children.kill();
        self.processes.clear();
        for member in &self.layout.members {
            self.processes
                .push(Process { name: member.name.clone(), pid: self.children.start_with(&self.layout, member, &[])? });
        }
        let is_whole = |seen: &Seen| seen.serves && (seen.replicas.len(), seen.witnesses) == (3, 2);
        let late =
            || Failure::new(format!("the cluster does not get ready; see the logs in {}", self.layout.dir.display()));
        let client = Client::of(self.gateways()?);
        let client = if let Some(token) = token { client.with_token(&token)? } else { client };
        let watch = Watch::through(vec![client]);
        watch.wait_until(TIMEOUT, is_whole).await.ok_or_else(late)?;
        watch.wait_until(TAKEOVER_MAX, |seen| is_whole(seen) && seen.primary == NODES).await;
        timeout(TIMEOUT, self.until_indexed()).await.map_err(|_| late())
    }

    async fn until_indexed(&self) {
        for node in self.layout.nodes() {
            while !metrics(node).await.is_some_and(|page| page.contains("\nlockstep_search_index_behind 0")) {
                sleep(Duration::from_millis(200)).await;
            }
        }
    }

    /// The processes start again, so that their memory and their caches owe nothing to the set-up.
    pub async fn end_set_up(&mut self) -> Result<(), Failure> {
        self.restart(Some(self.token(0))).await
    }

    pub fn config(&self) -> &Path {
        &self.layout.members[0].config
    }

    pub fn token(&self, person: usize) -> String {
        format!("lst_{}-{person}", self.secret)
    }

    pub fn gateways(&self) -> Result<Vec<Gateway>, Failure> {
        self.layout.gateways().map(|member| Ok(Gateway::parse(&member.url())?)).collect()
    }

    /// Of the live servers, and of this process.
    pub fn used(&self) -> BTreeMap<String, Used> {
        self.processes.iter().chain([&Process::own()]).filter_map(|one| Some((one.name.clone(), one.used()?))).collect()
    }

    pub fn kill(&self, name: String) {
        self.children.signal(&[name], Signal::SIGKILL);
    }

    pub async fn primary(&self) -> Result<String, Failure> {
        let clients = self.gateways()?.into_iter().rev().map(|one| Client::of(vec![one]).with_token(&self.token(0)));
        let seen = Watch::through(clients.collect::<Result<_, _>>()?).look().await;
        seen.map(|seen| format!("node-{}", seen.primary)).ok_or_else(|| Failure::new("no gateway names the primary"))
    }

    pub async fn flushes(&self) -> Flushes {
        let mut all = Flushes::new();
        for node in self.layout.nodes() {
            let mut within = BTreeMap::<u64, u64>::new();
            for (bound, count) in metrics(node).await.unwrap_or_default().lines().filter_map(flush_bucket) {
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

async fn metrics(node: &Member) -> Option<String> {
    let (_, port) = node.ports().into_iter().find(|(purpose, _)| *purpose == "metrics")?;
    let mut answer = awc::Client::new().get(format!("http://127.0.0.1:{port}/metrics")).send().await.ok()?;
    String::from_utf8(answer.body().await.ok()?.into()).ok()
}

fn flush_bucket(line: &str) -> Option<(u64, u64)> {
    let (bound, rest) = line.strip_prefix("lockstep_flush_seconds_bucket")?.split_once("le=\"")?.1.split_once('"')?;
    Some(((bound.parse::<f64>().ok()? * 1e6) as u64, rest.rsplit(' ').next()?.parse().ok()?))
}
