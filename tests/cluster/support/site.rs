//! A cluster that `lockstep init` wrote, with its usual ports. Each machine is a loopback address of its own.

use super::gate::{self, Permit, eventually};
use super::process::{BINARY, Process};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::Command;
use std::sync::atomic::{AtomicU8, Ordering};
use tempfile::TempDir;

/// The end of a command.
#[derive(Debug)]
pub struct Ended {
    pub code: Option<i32>,
    /// The standard output, and then the standard error.
    pub text: String,
}

impl Ended {
    pub fn of(command: &mut Command) -> Self {
        let output = command.output().expect("the program starts");
        Self {
            code: output.status.code(),
            text: String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into(),
        }
    }

    /// Checks the exit code, and that the output has these parts.
    #[track_caller]
    pub fn is(&self, code: i32, parts: &[&str]) -> &str {
        assert_eq!(self.code, Some(code), "{}", self.text);
        parts.iter().for_each(|part| assert!(self.text.contains(part), "{part:?} is missing:\n{}", self.text));
        &self.text
    }
}

pub struct Site {
    // The processes end before their folder is removed.
    processes: BTreeMap<String, Process>,
    folder: TempDir,
    /// The first three numbers of each address.
    network: String,
    _permit: Permit,
}

impl Site {
    /// Runs `init` with the machines of the data nodes and of the gateways. Starts nothing.
    pub fn new(nodes: &[u8], gateways: &[u8]) -> Self {
        let site = Self::empty(nodes.len() + gateways.len());
        site.init("cluster", nodes, gateways);
        site
    }

    /// Only the addresses and a folder, for this number of processes.
    pub fn empty(processes: usize) -> Self {
        static NEXT: AtomicU8 = AtomicU8::new(0);
        let network = format!("127.{}.{}", 1 + std::process::id() % 250, NEXT.fetch_add(1, Ordering::Relaxed));
        Self {
            processes: BTreeMap::new(),
            folder: TempDir::with_prefix("lockstep-site-").expect("a folder"),
            network,
            _permit: gate::enter_with(processes),
        }
    }

    /// The cluster has no accounts until a test turns them on.
    pub fn init(&self, dir: &str, nodes: &[u8], gateways: &[u8]) {
        let hosts = |machines: &[u8]| machines.iter().map(|machine| self.host(*machine)).collect::<Vec<_>>().join(",");
        self.run(&["init", dir, "--nodes", &hosts(nodes), "--gateways", &hosts(gateways)]).is(0, &[]);

        for number in 1..=gateways.len() {
            let path = self.path(&format!("{dir}/gateway-{number}/lockstep.toml"));
            let settings = std::fs::read_to_string(&path).expect("its settings");
            std::fs::write(path, settings.replace("require_accounts = true\n", "")).expect("written");
        }
    }

    pub fn host(&self, machine: u8) -> String {
        format!("{}.{machine}", self.network)
    }

    /// A path in the working directory of the commands. The files of the cluster are in `cluster`.
    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Replaces a text in the settings of a process.
    pub fn edit(&self, process: &str, change: impl FnOnce(String) -> String) {
        let path = self.path(&format!("cluster/{process}/lockstep.toml"));
        std::fs::write(&path, change(std::fs::read_to_string(&path).expect("its settings"))).expect("written");
    }

    pub fn start(&mut self, names: &[&str]) {
        for name in names {
            let config = self.path(&format!("cluster/{name}/lockstep.toml"));
            let command = name.split('-').next().expect("node or gateway");
            self.launch(name, &[command, "--config", &config.to_string_lossy()]);
        }
    }

    /// Starts any command as a process. Its paths must be absolute.
    pub fn launch(&mut self, name: &str, arguments: &[&str]) {
        let mut process = Process::new(name, self.folder.path(), arguments);
        process.start();
        self.processes.insert(name.to_owned(), process);
    }

    pub fn process(&mut self, name: &str) -> &mut Process {
        self.processes.get_mut(name).expect("it was started")
    }

    /// Freezes the processes first, so that none of them sees another one die.
    pub fn kill(&mut self, names: &[&str]) {
        names.iter().for_each(|name| self.processes[*name].signal(nix::sys::signal::Signal::SIGSTOP));
        names.iter().for_each(|name| drop(self.processes.remove(*name)));
    }

    pub fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(BINARY);
        command.args(arguments).current_dir(self.folder.path()).env_remove("LOCKSTEP_TOKEN");
        command.env_remove("LOCKSTEP_CONFIG");
        command
    }

    pub fn run(&self, arguments: &[&str]) -> Ended {
        Ended::of(&mut self.command(arguments))
    }

    /// Runs a command with the settings of `node-1`.
    pub fn operate(&self, arguments: &[&str]) -> Ended {
        self.run(&[arguments, &["--config", "cluster/node-1/lockstep.toml"]].concat())
    }

    /// Repeats a command until it ends with this code, and its output has these parts.
    pub fn wait_for(&self, arguments: &[&str], code: i32, parts: &[&str]) -> String {
        let mut last = String::new();
        eventually(&format!("{arguments:?} says {parts:?}"), || {
            let ended = self.run(arguments);
            assert!(!ended.text.contains("Usage:"), "{}", ended.text);
            if ended.text.lines().next() != last.lines().next() {
                println!("{}", ended.text);
                last.clone_from(&ended.text);
            }
            (ended.code == Some(code) && parts.iter().all(|part| ended.text.contains(part))).then_some(ended.text)
        })
    }

    /// Whether the log of a process has a line with all these parts.
    pub fn has_line(&self, process: &str, parts: &[&str]) -> bool {
        self.processes[process].lines().lines().any(|line| parts.iter().all(|part| line.contains(part)))
    }

    pub fn wait_for_line(&self, process: &str, parts: &[&str]) {
        eventually(&format!("{process} logs {parts:?}"), || self.has_line(process, parts).then_some(()));
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            return;
        }
        for process in self.processes.values() {
            eprintln!("--- {} said:\n{}", process.name, process.lines());
        }
    }
}

/// `lockstep status` over the peer ports.
pub const STATUS: &[&str] = &["status", "--details", "--config", "cluster/node-1/lockstep.toml"];
