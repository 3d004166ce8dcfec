//! `lockstep node` and `lockstep gateway`: settings, the logger, the pid file, and then the process itself.

use crate::cli::common::interruption::on_interruption;
use crate::cli::common::peer_key::peer_key_at;
use crate::cli::common::{CommandError, block_on};
use crate::gateway::{self, GatewayPlan};
use crate::node::{EXIT_REMOVED, NodePlan, Stopped};
use crate::settings::{Role, Settings};
use crate::system::raise_open_files_max;
use clap::Args;
use lockstep_actors::NodeConfig;
use lockstep_actors::engine::FaultPlan;
use lockstep_actors::gateway::GatewayConfig;
use lockstep_actors::memory;
use lockstep_actors::storage::Budgets;
use lockstep_actors::storage::guard::WITNESS_RESERVE_BYTES;
use lockstep_console::{FAIL_FLUSH_VARIABLE, typed_path};
use lockstep_outgoing::preview::decoder;
use lockstep_protocol::ids::{Address, Voter};
use lockstep_setup::known_nodes::{KnownNodes, nodes_to_ask};
use std::fmt::Display;
use std::fs::{File, TryLockError};
use std::io::{Read, Seek, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

/// The longest pid file: digits and the line's end.
const PID_FILE_BYTES_MAX: u64 = 32;

/// The arguments of `node` and `gateway`.
#[derive(Debug, Args)]
pub struct Arguments {
    /// A file with the settings that differ from config/default.toml
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    pub config: PathBuf,
    /// Keep this process's id in this file while it runs
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    pid_file: Option<PathBuf>,
}

/// Runs a data node until it is told to stop.
pub fn node(arguments: &Arguments) -> Result<ExitCode, CommandError> {
    let (settings, _pid_file) = begin(arguments, Role::Node)?;
    refuse_unfinished_restore(&settings.node.data_dir)?;
    delete_draft(&settings.node.data_dir);
    let node = crate::node::run(node_plan(&settings, &arguments.config)?, settings.metrics_listen());
    let stopped = block_on(node).map_err(CommandError::new)?;
    Ok(exit_code(stopped))
}

/// Runs a gateway until it is told to stop.
pub fn gateway(arguments: &Arguments) -> Result<ExitCode, CommandError> {
    let (settings, _pid_file) = begin(arguments, Role::Gateway)?;
    let plan = gateway_plan(&settings, &arguments.config)?;
    let outgoing = settings.outgoing()?;
    let gateway = gateway::run(plan, |handle| gateway::mount(gateway::client_api(handle, &settings, outgoing)));
    Ok(exit_code(block_on(gateway).map_err(CommandError::new)?))
}

/// Runs the media process of a gateway, until that gateway ends.
pub fn media(listen: std::net::SocketAddr) -> Result<ExitCode, CommandError> {
    // A terminal and systemd signal this process with its gateway, which needs it until the calls have moved.
    on_interruption(|| {})?;

    lockstep_media::process::run(listen)
        .map_err(|error| CommandError::new(format!("the media process ends: {error}")))?;
    Ok(ExitCode::SUCCESS)
}

pub fn decode(page_type: Option<&str>) -> Result<ExitCode, CommandError> {
    if cfg!(debug_assertions) && std::env::var_os("LOCKSTEP_TEST_ENDLESS_DECODER").is_some() {
        std::thread::sleep(std::time::Duration::from_secs(60));
    }

    decoder::run(page_type).map_err(|error| CommandError::new(format!("the decoder of previews ends: {error}")))?;
    Ok(ExitCode::SUCCESS)
}

/// The folder in a data directory that `lockstep restore` fills.
pub const DRAFT: &str = "restoring";

/// The node would begin an empty cluster, which looks as if the backup had been empty.
pub fn refuse_unfinished_restore(data_dir: &std::path::Path) -> Result<(), CommandError> {
    let draft = data_dir.join(DRAFT);
    if draft.exists() && !data_dir.join("engine").exists() {
        let (shown, draft) = (data_dir.display(), draft.display());
        return Err(CommandError::new(format!(
            "a restore into {shown} is not finished; run `lockstep restore` again, or remove {draft} to start without data"
        )));
    }
    Ok(())
}

/// Deletes the data of a backup that an interrupted restore has left in this folder.
pub fn delete_draft(folder: &std::path::Path) {
    let draft = folder.join(DRAFT);
    match std::fs::remove_dir_all(&draft) {
        Ok(()) => log::info!("deleted {}, which an interrupted restore had left", draft.display()),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => {}
        // The chat matters more, and `lockstep erase` names the folder.
        Err(error) => log::warn!("{} has the data of a backup, and cannot be deleted: {error}", draft.display()),
    }
}

pub fn exit_code(stopped: Stopped) -> ExitCode {
    match stopped {
        Stopped::Signal => ExitCode::SUCCESS,
        Stopped::Removed => ExitCode::from(EXIT_REMOVED),
    }
}

pub fn node_plan(settings: &Settings, file: &Path) -> Result<NodePlan, CommandError> {
    Ok(NodePlan {
        config: voter_config(settings, file, settings.node_voter(), settings.node_address(), &settings.node.data_dir),
        listen: settings.node.listen,
        key: peer_key_at(settings, Some(settings.node_address()))?,
        known_nodes: KnownNodes::at(file, &settings.node.data_dir),
    })
}

pub fn gateway_plan(settings: &Settings, file: &Path) -> Result<GatewayPlan, CommandError> {
    let witness_address = settings.witness_voter().map(|_| settings.witness_address());
    let key = peer_key_at(settings, witness_address.clone())?;
    let witness = settings.witness_voter().map(|voter| NodePlan {
        config: voter_config(settings, file, voter, settings.witness_address(), &settings.witness.data_dir),
        listen: settings.witness.listen,
        key: key.clone(),
        known_nodes: KnownNodes::at(file, &settings.witness.data_dir),
    });
    let config = GatewayConfig {
        data_nodes: nodes_to_ask(file, settings),
        cluster: None,
        request_timeout: Duration::from_millis(settings.gateway.request_timeout_ms),
        refresh: Duration::from_millis(settings.gateway.refresh_ms),
        requests_max: settings.queue.max_ops,
        machine: witness_address.or((settings.node.id > 0).then(|| settings.node_address())),
    };
    let name = settings.gateway.name.clone();
    let listen = settings.gateway.listen;
    let url = settings.gateway_url();
    Ok(GatewayPlan {
        config,
        name,
        url,
        machine_url: settings.machine_url(),
        listen,
        key,
        witness,
        tls: settings.gateway_tls(),
        metrics: settings.metrics_listen(),
        hides_metrics: !settings.metrics.at_client_port,
        acme: settings.acme(),
        former_hosts: settings.former_hosts(),
        team_name: gateway::team_name(settings),
        calls: gateway::call_port(settings),
        folder: None,
        settings_file: file.to_owned(),
    })
}

/// The seeds of a witness are the data nodes that its gateway knows.
fn voter_config(settings: &Settings, file: &Path, voter: Voter, address: Address, data_dir: &Path) -> NodeConfig {
    let mut seeds = if voter.node().is_some() { settings.seeds() } else { settings.data_nodes() };
    seeds.extend(KnownNodes::of_settings(file, settings));
    let reserve_bytes = settings.disk.reserve_bytes.min(voter.node().map_or(WITNESS_RESERVE_BYTES, |_| u64::MAX));
    let search_memory_bytes = match settings.search.memory_bytes {
        0 => memory::shares().search_bytes,
        bytes => bytes,
    };
    // For fault tests: every flush fails while the file that this variable names exists.
    let fail_flush_file = std::env::var_os(FAIL_FLUSH_VARIABLE).map(PathBuf::from);
    NodeConfig {
        voter,
        address,
        seeds,
        timing: settings.timing(),
        limits: settings.limits(),
        budgets: Budgets { search_memory_bytes, reserve_bytes },
        data_dir: data_dir.to_owned(),
        faults: FaultPlan { fail_flush_file },
    }
}

fn begin(arguments: &Arguments, role: Role) -> Result<(Settings, Option<PidFile>), CommandError> {
    let mut settings = Settings::load(Some(&arguments.config), role)?;
    prepare(&mut settings, role);
    let pid_file = arguments.pid_file.as_deref().map(PidFile::write).transpose()?;
    Ok((settings, pid_file))
}

/// Sets up the logger, the end after a panic, the use of memory, and the limit on open files.
pub fn prepare(settings: &mut Settings, role: Role) {
    begin_logger(&settings.logger.level);
    crate::panics::halt_on_panic();

    memory::assume(settings.memory.total_bytes);
    if !memory::shares().is_small {
        crate::huge_pages::allow_while_large();
    }

    if let Some(files) = raise_open_files_max() {
        divide_descriptors(settings, role, usize::try_from(files).unwrap_or(usize::MAX));
    }
}

/// Fits the limits of the ports to the number of files that this process may open.
fn divide_descriptors(settings: &mut Settings, role: Role, files: usize) {
    let has_peer_port = settings.node.id > 0 || settings.witness_voter().is_some();
    let wanted = if role == Role::Gateway { settings.gateway.connections_max } else { 0 };

    let possible = lockstep_net::descriptors::divide(files, wanted, has_peer_port).clients;
    if possible < wanted {
        settings.gateway.connections_max = possible;
        log::info!(
            "this process may open {files} files, so it takes {possible} connections; for more, raise `ulimit -n`"
        );
    }
}

/// Logs short lines with time, level and message. `RUST_LOG` overrides the settings.
fn begin_logger(level: &str) {
    // Only the warnings and errors of libraries matter to operators.
    let others = if matches!(level, "off" | "error") { level } else { "warn" };
    let filter = env_logger::Env::default().default_filter_or(format!("{others},lockstep={level}"));
    let line = |out: &mut env_logger::fmt::Formatter, record: &log::Record<'_>| {
        writeln!(out, "{} {:<5} {}", out.timestamp_millis(), record.level(), record.args())
    };
    env_logger::Builder::from_env(filter).format(line).init();
}

/// A file with this process's id. It exists and is locked until this value is dropped.
struct PidFile {
    path: PathBuf,
    _locked: File,
}

impl PidFile {
    fn write(path: &Path) -> Result<Self, CommandError> {
        let failed = |error: &dyn Display| CommandError::new(format!("the pid file {}: {error}", path.display()));
        let file = File::options().read(true).write(true).create(true).truncate(false).open(path);
        let mut file = file.map_err(|error| failed(&error))?;
        file.try_lock().map_err(|error| match error {
            TryLockError::WouldBlock => failed(&"another process runs with it"),
            TryLockError::Error(error) => failed(&error),
        })?;
        if !holds_pid(&mut file).map_err(|error| failed(&error))? {
            return Err(failed(&"the file does not hold a process id; name a new file"));
        }
        let emptied = file.rewind().and_then(|()| file.set_len(0));
        let written = emptied.and_then(|()| writeln!(file, "{}", std::process::id()));
        written.map_err(|error| failed(&error))?;
        Ok(Self { path: path.to_owned(), _locked: file })
    }
}

/// Whether a file holds nothing but a process id, or nothing at all: only then may it be overwritten and deleted.
fn holds_pid(file: &mut File) -> std::io::Result<bool> {
    let mut start = Vec::new();
    file.take(PID_FILE_BYTES_MAX + 1).read_to_end(&mut start)?;
    let is_short = start.len() as u64 <= PID_FILE_BYTES_MAX;
    Ok(is_short && start.trim_ascii().iter().all(u8::is_ascii_digit))
}

impl Drop for PidFile {
    fn drop(&mut self) {
        // A leftover file is recognizable as stale, because its process is gone.
        let _ = std::fs::remove_file(&self.path);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A failed second start must not delete the file of the running process.
    #[test]
    fn a_pid_file_has_one_process() {
        let folder = tempfile::tempdir().expect("a directory");
        let path = folder.path().join("pid");
        let file = PidFile::write(&path).expect("it is free");
        assert!(PidFile::write(&path).is_err());
        assert_eq!(std::fs::read_to_string(&path).expect("it is there"), format!("{}\n", std::process::id()));
        drop(file);
        assert!(!path.exists());
    }

    /// `--pid-file` with the name of the settings file must not destroy that file.
    #[test]
    fn a_file_that_holds_something_else_is_no_pid_file() {
        let folder = tempfile::tempdir().expect("a directory");
        let path = folder.path().join("file");
        for text in ["[node]\nid = 1\n", "12 13", "1.5", &"1".repeat(33)] {
            std::fs::write(&path, text).expect("written");
            assert!(PidFile::write(&path).is_err_and(|why| why.to_string().ends_with("name a new file")));
            assert_eq!(std::fs::read_to_string(&path).expect("it is there"), text);
        }
        for text in ["", "\n", "4711\n", "4711"] {
            std::fs::write(&path, text).expect("written");
            assert!(PidFile::write(&path).is_ok(), "{text:?} is left over from another process");
        }
    }
}
