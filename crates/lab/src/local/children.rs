//! The processes of a cluster on this machine.
//!
//! Each has its own process group, so Ctrl-C reaches only the demo, which then stops them in order. The demo also stops
//! processes that the user restarted by hand.

use super::LOOK;
use super::layout::{Kind, Layout, Member, member_of};
use crate::LabError;
use lockstep_console::demo::running;
use lockstep_console::output::say;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::ffi::OsStr;
use std::fs::File;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

/// How long a process may take to stop before it is killed. Its data survive that.
const STOP: Duration = Duration::from_secs(10);
/// How long a gateway may wait for its requests. The data nodes have stopped by then, so no request can succeed.
const DRAIN: Duration = Duration::from_secs(1);

struct Running {
    name: String,
    kind: Kind,
    number: u32,
    process: Process,
}

enum Process {
    /// Started here.
    Child(Child),
    /// Started by hand. Its pid file says whether it runs.
    ByHand { pid: i32, pid_file: PathBuf },
}

impl Process {
    fn pid(&self) -> Option<Pid> {
        match self {
            Self::Child(child) => i32::try_from(child.id()).ok().map(Pid::from_raw),
            Self::ByHand { pid, .. } => Some(Pid::from_raw(*pid)),
        }
    }

    /// How it ended, if it did.
    fn ended(&mut self) -> Option<String> {
        match self {
            Self::Child(child) => child.try_wait().ok().flatten().map(ending),
            Self::ByHand { pid, pid_file } => (running(pid_file) != Some(*pid)).then(|| "ended".to_owned()),
        }
    }
}

/// The running processes: data nodes by id, then gateways.
#[derive(Default)]
pub struct Children(Vec<Running>);

impl Children {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Starts a member and prints its pid.
    pub fn start(&mut self, layout: &Layout, member: &Member) -> Result<(), LabError> {
        let pid = self.start_with(layout, member, &[])?;
        say(format_args!("    {:<10} pid {pid:<7} {}", member.name, member.config.display()));
        Ok(())
    }

    /// Starts a member with these environment variables, and returns its pid.
    pub fn start_with(
        &mut self,
        layout: &Layout,
        member: &Member,
        variables: &[(&str, &Path)],
    ) -> Result<u32, LabError> {
        self.start_program(&own_program()?, layout, member, variables)
    }

    /// Like `start_with`, with any release of Lockstep.
    pub fn start_program(
        &mut self,
        program: &Path,
        layout: &Layout,
        member: &Member,
        variables: &[(&str, impl AsRef<OsStr> + Copy)],
    ) -> Result<u32, LabError> {
        let wrong = |e: std::io::Error| LabError::new(format!("{} cannot be started: {e}", member.name));
        std::fs::create_dir_all(layout.dir.join(&member.name)).map_err(wrong)?;
        let log = File::options().create(true).append(true).open(layout.log(&member.name)).map_err(wrong)?;
        let mut command = Command::new(program);
        command.args([member.command(), "--config"]).arg(&member.config);
        command.arg("--pid-file").arg(layout.pid(&member.name));
        command.stdin(Stdio::null()).stdout(log.try_clone().map_err(wrong)?).stderr(log).process_group(0);
        // In a trial cluster, anyone may edit messages under any name.
        command.env("LOCKSTEP__CHANNELS__EDIT", "true").envs(variables.iter().copied());
        let child = command.spawn().map_err(wrong)?;
        let pid = child.id();
        self.add(Running {
            name: member.name.clone(),
            kind: member.kind,
            number: member.number,
            process: Process::Child(child),
        });
        Ok(pid)
    }

    fn add(&mut self, running: Running) {
        self.0.push(running);
        self.0.sort_by_key(|running| (running.kind, running.number));
    }

    /// Adds the members that the user started by hand, and returns their names.
    pub fn adopt(&mut self, layout: &Layout) -> Vec<String> {
        let mut adopted = Vec::new();
        for (name, pid) in layout.survivors() {
            if let (false, Some((kind, number))) = (self.is_running(&name), member_of(&name)) {
                let process = Process::ByHand { pid, pid_file: layout.pid(&name) };
                self.add(Running { name: name.clone(), kind, number, process });
                adopted.push(name);
            }
        }
        adopted
    }

    /// A process counts as running until `reap` notices its end.
    pub fn is_running(&self, name: &str) -> bool {
        self.0.iter().any(|running| running.name == name)
    }

    /// Removes the processes that have ended. Returns the name of each, and how it ended.
    pub fn reap(&mut self) -> Vec<(String, String)> {
        let mut ended = Vec::new();
        self.0.retain_mut(|running| match running.process.ended() {
            Some(how) => {
                ended.push((running.name.clone(), how));
                false
            }
            None => true,
        });
        ended
    }

    /// Stops the data nodes one after the other, the lowest first, and then all gateways.
    pub async fn stop(&mut self, layout: &Layout) {
        loop {
            self.adopt(layout);
            if self.is_empty() {
                return;
            }
            for name in self.names(Kind::Node) {
                self.stop_these(&[name]).await;
            }
            let gateways = self.names(Kind::Gateway);
            if tokio::time::timeout(DRAIN, self.stop_these(&gateways)).await.is_err() {
                // A second signal ends a gateway at once.
                self.stop_these(&self.names(Kind::Gateway)).await;
            }
        }
    }

    fn names(&self, kind: Kind) -> Vec<String> {
        self.0.iter().filter(|running| running.kind == kind).map(|running| running.name.clone()).collect()
    }

    /// Sends SIGTERM and waits. Sends SIGKILL after `STOP`.
    async fn stop_these(&mut self, names: &[String]) {
        self.signal(names, Signal::SIGTERM);
        let (begun, mut killed) = (Instant::now(), false);
        while self.0.iter().any(|running| names.contains(&running.name)) {
            for (name, how) in self.reap() {
                say(format_args!("    {name:<10} {how}"));
            }
            if begun.elapsed() > STOP && !std::mem::replace(&mut killed, true) {
                for name in names.iter().filter(|name| self.is_running(name)) {
                    say(format_args!("    {name} did not stop within {} s and is killed", STOP.as_secs()));
                }
                self.signal(names, Signal::SIGKILL);
            }
            tokio::time::sleep(LOOK / 4).await;
        }
    }

    /// Kills all processes at once. This loses no acknowledged write.
    pub fn kill(&mut self) {
        let names: Vec<_> = self.0.iter().map(|running| running.name.clone()).collect();
        self.signal(&names, Signal::SIGKILL);
        for running in &mut self.0 {
            if let Process::Child(child) = &mut running.process {
                let _ = child.wait();
            }
        }
        self.0.clear();
    }

    pub fn signal(&self, names: &[String], signal: Signal) {
        for running in self.0.iter().filter(|running| names.contains(&running.name)) {
            if let Some(pid) = running.process.pid() {
                // The process may have just ended. The next `reap` notices that.
                let _ = kill(pid, signal);
            }
        }
    }
}

pub fn own_program() -> Result<PathBuf, LabError> {
    std::env::current_exe().map_err(|error| LabError::new(format!("this program cannot find its own file: {error}")))
}

fn ending(status: ExitStatus) -> String {
    if status.success() { "stopped".to_owned() } else { format!("ended with {status}") }
}
