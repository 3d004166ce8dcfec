//! `lockstep service`: runs a server as the systemd unit `lockstep.service`. `install` is safe to repeat.

use super::TIMEOUT;
use super::old_cluster::unless_old;
use super::welcome::Welcome;
use crate::cli::common::confirmation::announce;
use crate::cli::common::operator::Operator;
use crate::cli::common::{CommandError, block_on};
use crate::cli::server::install::{
    add_user, chown_to_user, execute, install_folders, program, refuse_closed_parents, require,
};
use crate::cli::server::needrestart;
use crate::cli::server::unit::{self, Paths, USER};
use crate::settings::Settings;
use clap::{Args, Subcommand};
use lockstep_chat::UserName;
use lockstep_console::output::{complain, say};
use lockstep_console::typed_path;
use lockstep_setup::folder::Folder;
use lockstep_setup::plan::{Plan, check_new_ports, check_ports, ports};
use lockstep_setup::service::{UNIT_FILE, refuse_lost_folder, refuse_other_folder};
use lockstep_setup::{certificate, flags, nightly};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

pub(super) const UNIT: &str = "lockstep.service";

#[derive(Debug, Args)]
pub struct Arguments {
    #[command(subcommand)]
    what: ServiceCommand,
}

#[derive(Debug, Subcommand)]
enum ServiceCommand {
    /// Like `serve`, but as a service. Run it again to change a flag and restart the server
    ///
    /// A machine can have one such service. It can write only to its own directory, the directory of --backups, and the
    /// usual directories for network shares. Other commands find a directory given with --dir automatically.
    Install(Box<Install>),
    /// Like `join`, but as a service
    Join(Box<flags::Join>),
    /// Restart the server as soon as the other machines can serve without it
    ///
    /// If several machines ask at the same time, they restart one after another. The command exits when this one serves
    /// again.
    Restart(super::restart::Arguments),
}

#[derive(Debug, Args)]
struct Install {
    #[command(flatten)]
    server: flags::Serve,
    /// Instead of a server, run these folders from `lockstep init`, such as /var/lib/lockstep/node-1
    ///
    /// The command creates the user `lockstep`, makes it the folder's owner, and installs and starts
    /// `lockstep-NAME.service`. The service can write only in its folder, and can bind a port below 1024 only if its
    /// settings name one. After you change such a port, or to get the unit of a new release, repeat the command and
    /// restart the service.
    #[arg(long = "folder", value_name = "FOLDER", num_args = 1.., value_parser = typed_path(), conflicts_with_all = server_flags())]
    folders: Vec<PathBuf>,
    /// Start a gateway of --folder even if sign-in is not required, so that any client can use any name
    #[arg(long, requires = "folders", conflicts_with_all = server_flags())]
    open: bool,
}

impl Arguments {
    /// The settings that the flags decide.
    pub fn keys(&self) -> Vec<&'static str> {
        match &self.what {
            ServiceCommand::Install(wanted) => wanted.server.keys(),
            ServiceCommand::Join(flags) => flags.keys(),
            ServiceCommand::Restart(_) => Vec::new(),
        }
    }
}

fn server_flags() -> Vec<clap::Id> {
    flags::Serve::augment_args(clap::Command::new("")).get_arguments().map(|flag| flag.get_id().clone()).collect()
}

pub fn run(arguments: &Arguments) -> Result<ExitCode, CommandError> {
    match &arguments.what {
        ServiceCommand::Install(wanted) if !wanted.folders.is_empty() => install_folders(&wanted.folders, wanted.open),
        ServiceCommand::Install(wanted) => {
            let program = prepare_machine()?;
            let flags = &wanted.server;
            refuse_other_folder(&flags.machine)?;
            refuse_lost_folder(&flags.machine)?;
            let plan = Plan::of(flags)?;
            certificate::check(&plan.settings()?)?;
            announce(&plan.losses);
            install(&plan, &program, flags.admin.clone())
        }
        ServiceCommand::Join(flags) => {
            let program = prepare_machine()?;
            refuse_other_folder(&flags.machine)?;
            let plan = block_on(lockstep_setup::join::join(flags))?;
            say(format_args!(
                "The code is accepted. If a later step fails, go on with `sudo lockstep service install --dir {:?}`.",
                plan.folder.0
            ));
            install(&plan, &program, None)
        }
        ServiceCommand::Restart(arguments) => super::restart::run(arguments),
    }
}

/// Creates the user, and returns the program that the unit runs.
fn prepare_machine() -> Result<PathBuf, CommandError> {
    if !nix::unistd::geteuid().is_root() {
        return Err(CommandError::new("only root can install a service. Run the command with sudo"));
    }
    execute("systemctl", ["daemon-reload"]).map_err(|failure| {
        CommandError::new(format!("{failure}. Without systemd, use `lockstep serve` or `lockstep join`"))
    })?;
    add_user()?;
    program()
}

fn install(plan: &Plan, program: &Path, admin: Option<UserName>) -> Result<ExitCode, CommandError> {
    // A mistake in the settings must not stop a server that runs.
    let old = plan.folder.has_server().then(|| super::load(&plan.folder)).transpose()?;
    let settings = plan.settings()?;
    let file = Path::new(UNIT_FILE);
    let unit = unit_text(&plan.folder, old.as_ref().map(|(old, _)| old), &settings, program)?;
    let is_installed = file.exists();
    // A server that runs in the foreground must not be drained in vain.
    drop((!is_installed).then(|| plan.folder.lock()).transpose()?);
    old.map_or(Ok(()), |(old, _)| check_new_ports(&old, &settings))?;
    super::moving::leave_old_address(plan)?;
    if is_installed {
        execute("systemctl", ["stop", UNIT])?;
    }
    let welcome = Welcome::new(true, admin);
    let written = write(plan, &settings, file, &unit);
    // After a failure, the server runs on as it was.
    if written.is_ok() || is_installed {
        execute("systemctl", ["daemon-reload"])?;
        execute("systemctl", ["enable", "--now", UNIT])?;
    }
    if written.is_err() && is_installed {
        complain(format_args!("lockstep: the change failed, and {UNIT} was restarted"));
    }
    written?;
    needrestart::exclude_services();
    say(format_args!("{UNIT} is started, and starts with this machine. Its log: journalctl -u lockstep"));
    block_on(async {
        let operator = Operator::new(&plan.folder.settings(), 3 * TIMEOUT)?;
        unless_old(&operator, &settings, welcome.print(&operator, &settings)).await
    })?;
    Ok(ExitCode::SUCCESS)
}

fn write(plan: &Plan, settings: &Settings, file: &Path, unit: &str) -> Result<(), CommandError> {
    let _lock = plan.folder.lock()?;
    refuse_closed_parents(&plan.folder.0)?;
    check_ports(settings)?;
    let written = plan.write();
    chown_to_user(&plan.folder.0.join("."))?;
    written?;
    std::fs::write(file, unit).map_err(|error| CommandError::new(format!("{}: {error}", file.display())))
}

/// Also checks the rights to the files outside the server's folder, and creates the folder for backups.
fn unit_text(
    folder: &Folder,
    old: Option<&Settings>,
    settings: &Settings,
    program: &Path,
) -> Result<String, CommandError> {
    let is_outside = |path: &&Path| path.is_absolute() && !path.starts_with(&folder.0);
    let given = [settings.gateway.tls_certificate.as_path(), &settings.gateway.tls_key];
    for file in given.into_iter().filter(is_outside) {
        require("-r", file, "Let the group lockstep read this file, and enter the folders above it")?;
    }
    let backups = Some(settings.backup.dir.as_path()).filter(is_outside);
    if let Some(dir) = backups {
        prepare_backups(folder, dir, old.is_some_and(|old| old.backup.dir == dir))?;
    }
    let folder = folder.0.as_path();
    let start = format!(
        "{} serve --dir {} --existing --no-link",
        unit::quoted(program),
        unit::quoted(folder).replace('$', "$$")
    );
    let port_min = ports(settings).iter().map(|(listen, _)| listen.port()).min().unwrap_or_default();
    let read = [&given[..], &[program]].concat();
    Ok(unit::text("server", &start, Paths { folder, backups, read: &read }, port_min))
}

/// Creates a new folder for backups. A known one that is missing may be on a share, and must not stop the server.
fn prepare_backups(folder: &Folder, dir: &Path, is_known: bool) -> Result<(), CommandError> {
    let is_missing = dir.symlink_metadata().is_err();
    let usable = nightly::require_disk(folder, dir).map_err(CommandError::from).and_then(|()| {
        if is_missing && is_known {
            return Err(CommandError::new(nightly::missing(dir)));
        }
        if is_missing {
            let flags = ["-d", "-m", "700", "-o", USER, "-g", USER].map(OsStr::new);
            execute("install", flags.into_iter().chain([dir.as_ref()]))?;
        }
        require("-w", dir, "Give the folder to this user, or name a new one")
    });
    match usable {
        Err(cause) if is_known => complain(format_args!("lockstep: the nightly backup will fail: {cause}")),
        usable => usable?,
    }
    Ok(())
}
