//! The cluster under test: a separate demo with each process behind a relay. `nemesis.rs` uses its methods to inject
//! faults.

use super::disk::SmallDisk;
use super::links::Links;
use super::watch::Watch;
use crate::LabError;
use crate::local::children::Children;
use crate::local::layout::{Layout, Member};
use lockstep_client::Gateway;
use nix::sys::signal::Signal;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::{Duration, Instant};

/// The polling interval.
pub const LOOK: Duration = Duration::from_millis(50);
/// The default timeout.
pub const WIDE: Duration = Duration::from_secs(60);

pub struct Cluster {
    pub layout: Layout,
    /// The fourth data node, which comes and goes.
    pub newcomer: Member,
    pub links: Links,
    pub watch: Rc<Watch>,
    /// The first data node's disk, which can be filled.
    pub disk: Option<SmallDisk>,
    children: Children,
}

impl Cluster {
    /// Finds free ports, writes the settings and starts the relays. Starts no process.
    pub fn new(dir: &Path, nodes: u32, gateways: u32) -> Result<Self, LabError> {
        let layout = crate::local::on_free_ports(|offset| Layout::new(dir, nodes, gateways, offset).relayed())?;
        let newcomer = layout.newcomer().ok_or_else(|| LabError::new("there is no data node"))?;
        let wrong = |e: std::io::Error| LabError::new(format!("the settings cannot be written: {e}"));
        layout.write_configs().map_err(wrong)?;
        layout.write_config(&newcomer).map_err(wrong)?;
        let links = Links::default();
        for member in layout.members.iter().chain([&newcomer]) {
            let Some((relay, listen)) = member.relay() else { continue };
            let taken = |e| LabError::new(format!("no relay for {}: {e}", member.name));
            links
                .relay(([127, 0, 0, 1], relay).into(), &member.name, ([127, 0, 0, 1], listen).into())
                .map_err(taken)?;
        }
        let watch = Rc::new(Watch::new(addresses(&layout)));
        Ok(Self { layout, newcomer, links, watch, disk: None, children: Children::default() })
    }

    pub fn gateways(&self) -> Vec<Gateway> {
        addresses(&self.layout)
    }

    /// Starts all processes, and waits until the view is complete.
    pub async fn start(&mut self) -> Result<(), LabError> {
        let names: Vec<_> = self.layout.members.iter().map(|member| member.name.clone()).collect();
        names.iter().try_for_each(|name| self.start_one(name))?;
        let is_whole = self.wait_until_whole(WIDE).await;
        is_whole
            .map(|_| ())
            .ok_or_else(|| LabError::new(format!("the cluster does not serve after {} s", WIDE.as_secs())))
    }

    /// The process must not be running.
    pub fn start_one(&mut self, name: &str) -> Result<(), LabError> {
        self.children.reap();
        let all = self.layout.members.iter().chain([&self.newcomer]);
        let member = all.into_iter().find(|member| member.name == name);
        let member = member.ok_or_else(|| LabError::new(format!("there is no {name}")))?;
        let file = self.fail_flush_file(name);
        self.children.start_with(&self.layout, member, &[(lockstep_console::FAIL_FLUSH_VARIABLE, &file)])?;
        Ok(())
    }

    /// While this file exists, the flushes of the process fail.
    pub fn fail_flush_file(&self, name: &str) -> PathBuf {
        self.layout.dir.join(name).join("fail-flush")
    }

    pub fn signal(&self, names: &[String], signal: Signal) {
        self.children.signal(names, signal);
    }

    /// Kills these processes at once. They are frozen first, so that none sees another die.
    pub async fn kill(&mut self, names: &[String]) {
        self.signal(names, Signal::SIGSTOP);
        self.signal(names, Signal::SIGKILL);
        self.wait_until_ended(names).await;
    }

    /// Returns false on timeout.
    pub async fn wait_until_ended(&mut self, names: &[String]) -> bool {
        let begun = Instant::now();
        loop {
            self.children.reap();
            if !names.iter().any(|name| self.children.is_running(name)) {
                return true;
            }
            if begun.elapsed() > WIDE {
                return false;
            }
            tokio::time::sleep(LOOK / 5).await;
        }
    }

    /// Deletes the data of a stopped node. The directory stays, because it may be a mount point.
    pub fn wipe(&self, name: &str) -> std::io::Result<()> {
        for entry in std::fs::read_dir(self.layout.data_dir(name))? {
            let path = entry?.path();
            if path.is_dir() { std::fs::remove_dir_all(path)? } else { std::fs::remove_file(path)? }
        }
        Ok(())
    }

    /// Ends any fault: heals the links, resumes frozen processes and restarts dead ones.
    pub fn restore(&mut self) -> Result<(), LabError> {
        self.links.heal();
        self.children.reap();
        let names: Vec<_> = self.layout.members.iter().map(|member| member.name.clone()).collect();
        self.signal(&names, Signal::SIGCONT);
        for name in names {
            self.links.slow_down(&name, Duration::ZERO);
            let _ = std::fs::remove_file(self.fail_flush_file(&name));
            if !self.children.is_running(&name) {
                self.start_one(&name)?;
            }
        }
        Ok(())
    }

    /// Waits until the primary serves, with exactly the layout's data nodes and all possible witnesses in the view.
    /// Returns the time taken, or `None` on timeout.
    pub async fn wait_until_whole(&self, limit: Duration) -> Option<Duration> {
        let nodes: Vec<_> = self.layout.nodes().map(|member| member.number).collect();
        // A view lists one witness fewer than data nodes at most.
        let witnesses = self.layout.gateways().count().min(nodes.len().saturating_sub(1));
        let is_whole = |seen: &super::watch::Seen| seen.serves && seen.replicas == nodes && seen.witnesses == witnesses;
        self.watch.wait_until(limit, is_whole).await
    }

    /// Runs a `lockstep` command with the settings of the first data node. Returns its stdout, or its stderr as the
    /// error.
    pub async fn run_command(&self, arguments: &[&str]) -> Result<String, LabError> {
        let wrong = |e: std::io::Error| LabError::new(format!("{arguments:?}: {e}"));
        let program = std::env::current_exe().map_err(wrong)?;
        let config = self.layout.nodes().next().map(|member| member.config.clone()).unwrap_or_default();
        let mut command = tokio::process::Command::new(program);
        let output = command.args(arguments).arg("--config").arg(config).output().await.map_err(wrong)?;
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_owned();
        if output.status.success() { Ok(text(&output.stdout)) } else { Err(LabError::new(text(&output.stderr))) }
    }

    /// Kills all processes and unmounts the disk.
    pub fn end(&mut self) {
        self.links.heal();
        self.children.kill();
        self.disk = None;
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        self.end();
    }
}

fn addresses(layout: &Layout) -> Vec<Gateway> {
    layout.gateways().filter_map(|member| Gateway::parse(&member.url()).ok()).collect()
}

pub fn node_name(number: u32) -> String {
    format!("node-{number}")
}
