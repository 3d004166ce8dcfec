//! `lockstep serve`, `join` and `join-code`: a whole server in one process, and further machines for it.
//!
//! Not here: the server's files, and the trade of a code (`lockstep_setup`).

mod certificate;
mod chores;
mod moving;
mod old_cluster;
mod parts;
mod readiness;
mod restart;
pub mod service;
mod welcome;

use crate::cli::cluster::process;
use crate::cli::common::confirmation::announce;
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::terminal::print;
use crate::cli::common::{CommandError, block_on};
use crate::settings::{Changes, Role, Settings};
use clap::Args;
use lockstep_console::output::complain;
use lockstep_setup::flags;
use lockstep_setup::folder::Folder;
use lockstep_setup::join::end_codes;
use lockstep_setup::plan::{Plan, check_ports};
use serde_json::json;
use std::process::ExitCode;
use std::time::Duration;
use welcome::Welcome;

/// How long one request waits for a primary.
const TIMEOUT: Duration = Duration::from_secs(20);

#[derive(Debug, Args)]
pub struct Arguments {
    #[command(flatten)]
    pub flags: flags::Serve,
    /// Do not create the first admin, so that no invitation link appears in the log
    #[arg(long, conflicts_with = "admin")]
    no_link: bool,
    /// Fail if the folder contains no server, instead of creating one
    #[arg(long)]
    existing: bool,
}

#[derive(Debug, Args)]
pub struct JoinCode {
    /// Revoke all unused codes instead of creating one
    #[arg(long)]
    end: bool,
    #[command(flatten)]
    config: SettingsFile,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

impl From<lockstep_setup::SetupError> for CommandError {
    fn from(failure: lockstep_setup::SetupError) -> Self {
        Self::new(failure.to_string())
    }
}

pub fn run(Arguments { flags, no_link, existing, .. }: &Arguments) -> Result<ExitCode, CommandError> {
    let folder = flags.machine.folder();
    if *existing && !folder.has_server() {
        let next =
            "Mount its disk, or make a new server there with `lockstep service install` or `service join`, and --dir";
        return Err(CommandError::new(format!("{} has no server. {next}", folder.0.display())));
    }
    folder.require_own()?;
    let plan = Plan::of(flags)?;
    announce(&plan.losses);

    let _lock = plan.folder.lock()?;
    let is_new = !folder.has_server();
    check_ports(&plan.settings()?)?;
    moving::leave_old_address(&plan)?;
    plan.write()?;

    // Each user has another usual folder, so a forgotten `sudo` starts an empty server.
    if is_new {
        complain(format_args!("lockstep: this is a new server. Its data and settings are in {}", folder.0.display()));
    }
    run_in(&plan.folder, &Welcome::new(!no_link, flags.admin.clone()))
}

pub fn join(flags: &flags::Join) -> Result<ExitCode, CommandError> {
    let plan = block_on(lockstep_setup::join::join(flags))?;
    let _lock = plan.folder.lock()?;
    complain(format_args!(
        "lockstep: the code is accepted. From now on, `lockstep serve --dir {:?}` starts this machine",
        plan.folder.0
    ));
    check_ports(&plan.settings()?)?;
    run_in(&plan.folder, &Welcome::new(false, None))
}

/// Checks the settings of each part that the file names.
fn load(folder: &Folder) -> Result<(Settings, Role), CommandError> {
    let (settings, role) = Settings::load_any(&folder.settings())?;
    let (other, has_other) = match role {
        Role::Gateway => (Role::Node, settings.node.id > 0),
        Role::Node => (Role::Gateway, !settings.gateway.name.is_empty()),
    };
    has_other.then(|| Settings::load(Some(&folder.settings()), other)).transpose()?;
    Ok((settings, role))
}

/// The name under which a server reports its chores.
fn process_name(settings: &Settings) -> String {
    if settings.node.id > 0 { settings.node_voter().process_name() } else { settings.gateway.name.clone() }
}

fn run_in(folder: &Folder, welcome: &Welcome) -> Result<ExitCode, CommandError> {
    let (mut settings, role) = load(folder)?;
    // The file holds the flags of earlier starts. If it is valid only with the variables, its values cannot be compared.
    for warning in Changes::overridden_in(&folder.settings()).unwrap_or_default() {
        complain(format_args!("lockstep: warning: {warning}"));
    }

    process::prepare(&mut settings, role);
    block_on(parts::run(folder, &settings, welcome)).map(process::exit_code)
}

pub fn join_code(JoinCode { end, config, json }: &JoinCode) -> Result<ExitCode, CommandError> {
    let file = config.find()?;
    if *end {
        let ended =
            block_on(async { Ok::<_, CommandError>(end_codes(&Operator::new(&file, TIMEOUT)?.service()).await?) })?;
        print(*json, &json!({ "ended": ended }), [format!("All join codes are revoked. Unused codes: {ended}.")]);
        return Ok(ExitCode::SUCCESS);
    }
    let settings = Settings::load_any(&file)?.0;
    let folder = Folder(file.with_file_name("."));
    let code = block_on(async {
        let operator = Operator::new(&file, TIMEOUT)?;
        operator.has_accounts().await?; // Explains a cluster that does not serve.
        Ok::<_, CommandError>(lockstep_setup::join::make_code(&folder, &settings, &operator.service()).await?)
    })?;
    if settings.node.listen.ip().is_loopback() {
        let listen = settings.node.listen;
        complain(format_args!(
            "lockstep: warning: other machines cannot reach {listen}. For them, restart this server with --address, and make a new code"
        ));
    }
    let lines = [
        format!("Run this on the new machine:\n\n  sudo lockstep service join {code}\n"),
        "Without systemd, run `lockstep join CODE`. The code works once, for an hour, and gives access to all data."
            .into(),
    ];
    print(*json, &json!({ "code": code }), lines);
    Ok(ExitCode::SUCCESS)
}
