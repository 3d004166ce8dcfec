//! One process of the cluster: started, signalled by its id, and never left behind.

use super::gate;
use super::memory::status_kib;
use lockstep_protocol::version::{FIRST, NEWEST};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::cell::{Cell, RefCell};
use std::fs::OpenOptions;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::OnceLock;
use std::time::{Duration, Instant};

/// The binary under test.
pub const BINARY: &str = env!("CARGO_BIN_EXE_lockstep");

/// Of the times in `/proc`.
const TICKS_PER_SECOND: f64 = 100.0;

/// A busy machine must not get a test's node set aside, and a test that kills a node often must not wait for minutes.
const LONG_TIMEOUTS: [(&str, &str); 2] =
    [("LOCKSTEP__SLOW_REPLICA__LIMIT_MS", "2000"), ("LOCKSTEP__SLOW_REPLICA__PROBATION_MS", "100")];

/// Which program a process runs, oldest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Release {
    /// Commit b1b8031.
    First,
    /// Commit 65e917e.
    Second,
    /// Commit f59d6177.
    Third,
    /// Commit 86fef62e.
    Fourth,
    /// Commit c1c1f6ec.
    Fifth,
    /// Commit 241e3560.
    Sixth,
    /// This repository as it is.
    Today,
}

thread_local! {
    /// The release for the processes that this test creates from now on.
    static NEXT: Cell<Release> = const { Cell::new(Release::Today) };
    /// The variables for those processes.
    pub static NEXT_VARIABLES: RefCell<Vec<(String, String)>> = const { RefCell::new(Vec::new()) };
}

impl Release {
    /// Processes that this test makes from now on run this release.
    pub fn is_next(self) {
        self.binary(); // A build must precede the cluster, to have the machine alone.
        NEXT.set(self);
    }

    /// The number in the names of its fixtures and variables. Today's program has none.
    pub fn number(self) -> Option<u8> {
        match self {
            Self::First => Some(1),
            Self::Second => Some(2),
            Self::Third => Some(3),
            Self::Fourth => Some(4),
            Self::Fifth => Some(5),
            Self::Sixth => Some(6),
            Self::Today => None,
        }
    }

    /// The highest cluster version that it knows. Each release has raised it by one.
    pub fn version(self) -> u16 {
        self.number().map_or(NEWEST, |number| FIRST + u16::from(number) - 1)
    }

    /// Builds the binary of an old release if it is missing, which takes minutes. So a test that needs one must be
    /// ignored.
    pub fn binary(self) -> &'static Path {
        static OLD: [OnceLock<PathBuf>; Release::Today as usize] = [const { OnceLock::new() }; _];
        static TODAY: OnceLock<PathBuf> = OnceLock::new();
        let Some(number) = self.number() else {
            return TODAY.get_or_init(|| std::env::var_os("LOCKSTEP_TEST_BINARY").unwrap_or(BINARY.into()).into());
        };
        let old = &OLD[self as usize];
        // The compiler needs all cores. The permit comes first, or a test with a permit could wait for a test without one.
        let _permit = old.get().is_none().then(gate::enter_alone);
        old.get_or_init(|| old_binary(number))
    }
}

fn old_binary(number: u8) -> PathBuf {
    if let Some(binary) = std::env::var_os(format!("LOCKSTEP_RELEASE_{number}")) {
        return binary.into();
    }
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cluster/upgrade/build.sh");
    let built = Command::new("bash").arg(script).arg(number.to_string()).output().expect("bash starts");
    assert!(built.status.success(), "release {number} could not be built:\n{}", String::from_utf8_lossy(&built.stderr));
    String::from_utf8(built.stdout).expect("a path").trim_end().into()
}

/// A node or a gateway. It is killed on drop.
pub struct Process {
    /// `node-1`, `gateway-2`.
    pub name: String,
    /// Whether `LONG_TIMEOUTS` overrides the settings.
    pub has_long_timeouts: bool,
    release: Release,
    args: Vec<String>,
    variables: Vec<(String, String)>,
    log: PathBuf,
    child: Option<Child>,
}

impl Process {
    /// Does not start the process. Its output goes to `<folder>/<name>.log`.
    pub fn new(name: &str, folder: &Path, args: &[&str]) -> Self {
        let args = args.iter().map(|arg| (*arg).to_owned()).collect();
        let log = folder.join(format!("{name}.log"));
        Self {
            name: name.to_owned(),
            has_long_timeouts: true,
            release: NEXT.get(),
            args,
            variables: NEXT_VARIABLES.with_borrow(Vec::clone),
            log,
            child: None,
        }
    }

    /// Takes effect at the next start.
    pub fn set_variable(&mut self, name: &str, value: &str) {
        self.variables.push((name.to_owned(), value.to_owned()));
    }

    pub fn start(&mut self) {
        self.start_as(self.release);
    }

    pub fn release(&self) -> Release {
        self.release
    }

    pub fn start_as(&mut self, release: Release) {
        assert!(!self.is_running(), "{} runs already", self.name);
        self.release = release;
        let lines = || OpenOptions::new().create(true).append(true).open(&self.log).expect("a file for its lines");
        let mut command = Command::new(release.binary());
        // Earlier releases refuse these settings.
        if release >= Release::Fourth {
            command.env("LOCKSTEP__DISK__RESERVE_BYTES", "0"); // Dozens of nodes share this disk.
        }
        if release >= Release::Fourth && self.has_long_timeouts {
            command.envs(LONG_TIMEOUTS);
        }
        command.args(&self.args).envs(self.variables.iter().cloned()).env_remove("RUST_LOG");
        command.stdin(Stdio::null()).stdout(lines()).stderr(lines());
        self.child = Some(command.spawn().expect("the binary starts"));
    }

    pub fn is_running(&mut self) -> bool {
        self.child.as_mut().is_some_and(|child| matches!(child.try_wait(), Ok(None)))
    }

    pub fn id(&self) -> u32 {
        self.child.as_ref().expect("it was started").id()
    }

    pub fn signal(&self, signal: Signal) {
        let id = i32::try_from(self.id()).expect("a process id fits");
        kill(Pid::from_raw(id), signal).unwrap_or_else(|error| panic!("{signal} to {}: {error}", self.name));
    }

    /// Sends SIGTERM, and waits for a successful exit.
    pub fn stop(&mut self) {
        self.signal(Signal::SIGTERM);
        let status = self.child.take().expect("it was started").wait().expect("it ends");
        assert!(status.success(), "{} was asked to end, and ended with {status}", self.name);
    }

    /// Sends SIGKILL and reaps the process.
    pub fn kill(&mut self) {
        if let Some(mut child) = self.child.take() {
            child.kill().expect("it can be killed");
            child.wait().expect("it ends");
        }
    }

    /// Waits until it has ended by itself.
    pub fn wait(&mut self, limit: Duration) -> ExitStatus {
        let end = Instant::now() + limit;
        let child = self.child.as_mut().expect("it was started");
        loop {
            if let Some(status) = child.try_wait().expect("it can be waited for") {
                self.child = None;
                return status;
            }
            assert!(Instant::now() < end, "{} still runs after {limit:?}", self.name);
            std::thread::sleep(Duration::from_millis(5));
        }
    }

    /// All output so far.
    pub fn lines(&self) -> String {
        std::fs::read(&self.log).map(|bytes| String::from_utf8_lossy(&bytes).into_owned()).unwrap_or_default()
    }

    /// Resident memory, or 0 if the process has ended.
    pub fn memory_bytes(&self) -> u64 {
        status_kib(self.id(), "VmRSS").unwrap_or(0) * 1_024
    }

    /// The user time and the system time of all its threads.
    pub fn cpu_seconds(&self) -> f64 {
        let stat = std::fs::read_to_string(format!("/proc/{}/stat", self.id())).expect("the process runs");
        let fields = stat.rsplit_once(") ").expect("its name").1.split(' ');
        let ticks: f64 = fields.skip(11).take(2).map(|field| field.parse::<f64>().expect("a number")).sum();
        ticks / TICKS_PER_SECOND
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if let Some(child) = self.child.as_mut() {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

/// Another program that a test needs. It is killed on drop.
pub struct Helper(Child);

impl Helper {
    /// Returns when the program listens at all `ports`.
    pub fn start(mut command: Command, ports: &[std::net::SocketAddr]) -> Self {
        let child = command.stdin(Stdio::null()).stdout(Stdio::null()).spawn();
        let helper = Self(child.unwrap_or_else(|error| panic!("{command:?}: {error}")));
        let listens = || ports.iter().all(|port| std::net::TcpStream::connect(port).is_ok());
        crate::support::gate::eventually(&format!("{command:?} listens"), || listens().then_some(()));
        helper
    }
}

impl Drop for Helper {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait()); // It may have ended already.
    }
}

/// Killed on drop.
pub struct Program(pub Child);

impl Drop for Program {
    fn drop(&mut self) {
        let _ = self.0.kill(); // It may have ended by itself.
        let _ = self.0.wait();
    }
}

/// A program below the environment of `LOCKSTEP_TEST_PYTHON`, where `.ci/full programs` installs it.
pub fn installed(path: &str) -> Command {
    let python = std::env::var("LOCKSTEP_TEST_PYTHON").expect("see CONTRIBUTING.md");
    let mut command = Command::new(Path::new(&python).ancestors().nth(2).expect("an environment").join(path));
    command.env_clear().env("PYTHONDONTWRITEBYTECODE", "1");
    command
}

pub fn script(name: &str) -> String {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/clients").join(name).to_string_lossy().into_owned()
}
