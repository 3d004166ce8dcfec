//! `lockstep service install --folder`: runs folders that `lockstep init` wrote as services of this machine.
//!
//! The command creates the user, gives it the folders, writes the units, and starts them. It is safe to repeat. It
//! refuses a gateway of a cluster without accounts, so that an installation is never open by accident.
//!
//! The unit is made from the settings. The copy in the folder is not used, because the service can change that file.

use super::needrestart;
use super::unit::{USER, Unit, installed_program};
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::SETTINGS_FILE;
use crate::cli::common::{CommandError, block_on};
use crate::settings::{Role, Settings};
use lockstep_console::output::say;
use std::ffi::OsStr;
use std::net::{SocketAddr, TcpListener};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::time::Duration;

const UNITS: &str = "/etc/systemd/system";
/// How long the data nodes may take to say whether the cluster is closed.
const TIMEOUT: Duration = Duration::from_secs(30);

/// A folder that has passed all checks.
struct Service {
    folder: PathBuf,
    file_name: String,
    name: String,
    command: &'static str,
    port_min: u16,
}

pub fn install_folders(folders: &[PathBuf], may_be_open: bool) -> Result<ExitCode, CommandError> {
    let services = folders.iter().map(|folder| check(folder, may_be_open));
    let services = services.collect::<Result<Vec<_>, _>>()?;
    add_user()?;
    let program = program()?;
    for Service { folder, file_name, name, command, port_min } in &services {
        let unit = Unit { name, command, folder, port_min: *port_min }.text(&program);
        let file = Path::new(UNITS).join(file_name);
        let failed = |error| CommandError::new(format!("{}: {error}. Run the command with sudo", file.display()));
        std::fs::write(&file, unit).map_err(failed)?;
        chown_to_user(folder)?;
    }
    needrestart::exclude_services();
    execute("systemctl", ["daemon-reload"])?;
    for Service { file_name, .. } in &services {
        execute("systemctl", ["enable", "--now", file_name])?;
        say(format_args!("{file_name} is started, and starts with this machine. Its log: journalctl -u {file_name}"));
    }
    Ok(ExitCode::SUCCESS)
}

fn check(folder: &Path, may_be_open: bool) -> Result<Service, CommandError> {
    let unreadable = |error| {
        let remedy = "Name the folder of one process, as `lockstep init` wrote it, and use sudo";
        CommandError::new(format!("{}: {error}. {remedy}", folder.join(SETTINGS_FILE).display()))
    };
    let folder = folder.canonicalize().map_err(unreadable)?;
    let config = folder.join(SETTINGS_FILE);
    config.metadata().map_err(unreadable)?;
    refuse_closed_parents(&folder)?;
    let (settings, role) = Settings::load_any(&config)?;
    let (name, command, listen) = match role {
        Role::Node => (settings.node_voter().process_name(), "node", settings.node.listen),
        Role::Gateway => (settings.gateway.name.clone(), "gateway", settings.gateway.listen),
    };
    if TcpListener::bind(SocketAddr::new(listen.ip(), 0)).is_err() {
        return Err(CommandError::new(format!(
            "{name} listens at {listen}, which is another machine. Install it there"
        )));
    }
    let needs_accounts = role == Role::Gateway && !may_be_open && !settings.gateway.require_accounts;
    if needs_accounts && !block_on(async { Operator::new(&config, TIMEOUT)?.has_accounts().await })? {
        return Err(CommandError::new(format!(
            "sign-in is not required, so every client of {name} could use any name. First run `lockstep auth on \
             --config {}`, or add --open",
            config.display()
        )));
    }
    let witness = settings.witness_voter().map(|_| settings.witness.listen);
    let port_min = witness
        .into_iter()
        .chain(settings.metrics_listen())
        .chain(settings.acme().map(|(_, listen)| listen))
        .fold(listen.port(), |min, other| min.min(other.port()));
    let file_name = Unit { name: &name, command, folder: &folder, port_min }.file_name();
    Ok(Service { folder, file_name, name, command, port_min })
}

/// The services run this very program.
pub fn program() -> Result<PathBuf, CommandError> {
    let program = installed_program().map_or_else(std::env::current_exe, |path| Ok(path.into()));
    let program = program.map_err(|error| CommandError::new(format!("cannot find this program: {error}")))?;
    require("-x", &program, "Copy the program to /usr/local/bin, and run it from there with sudo")?;
    Ok(program)
}

pub fn require(right: &str, path: &Path, remedy: &str) -> Result<(), CommandError> {
    let refusal = || {
        CommandError::new(format!("the service runs as the user {USER}, who cannot use {}. {remedy}", path.display()))
    };
    user_may(right, path).then_some(()).ok_or_else(refusal)
}

pub fn add_user() -> Result<(), CommandError> {
    if execute("id", [USER]).is_err() {
        execute("useradd", ["--system", "--user-group", "--shell", "/usr/sbin/nologin", USER])?;
    }
    Ok(())
}

pub fn chown_to_user(folder: &Path) -> Result<(), CommandError> {
    execute("chown", [OsStr::new("--recursive"), format!("{USER}:").as_ref(), folder.as_ref()])
}

/// `right` is a flag of `test`. Only the kernel knows the effect of groups and access lists. False without the user.
fn user_may(right: &str, path: &Path) -> bool {
    let test = ["--reuid", USER, "--regid", USER, "--init-groups", "test", right].map(OsStr::new);
    execute("setpriv", test.into_iter().chain([path.as_os_str()])).is_ok()
}

/// The service gets its own folder, but must also pass through all folders above it.
pub fn refuse_closed_parents(folder: &Path) -> Result<(), CommandError> {
    let is_open_to_all = |parent: &Path| parent.metadata().is_ok_and(|found| found.mode() & 0o001 != 0);
    let Some(closed) =
        folder.ancestors().skip(1).filter(|parent| !is_open_to_all(parent) && !user_may("-x", parent)).last()
    else {
        return Ok(());
    };
    Err(CommandError::new(format!(
        "the service runs as the user {USER}, who cannot enter {0}. Run `sudo chmod o+x {0}`, or keep the files in \
         /var/lib/lockstep",
        closed.display()
    )))
}

pub fn execute<A: AsRef<OsStr>>(program: &str, arguments: impl IntoIterator<Item = A>) -> Result<(), CommandError> {
    let output = Command::new(program).args(arguments).output();
    let output = output.map_err(|error| CommandError::new(format!("`{program}` cannot be run: {error}")))?;
    if output.status.success() {
        return Ok(());
    }
    Err(CommandError::new(format!("`{program}` failed: {}", String::from_utf8_lossy(&output.stderr).trim())))
}
