//! `lockstep renew`: makes the gateways order their certificates now, for example after a revocation.

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::terminal::safe;
use clap::Args;
use lockstep_console::output::say;
use lockstep_jobs::certificate::Certificates;
use std::collections::BTreeSet;
use std::process::ExitCode;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Debug, Args)]
pub struct Arguments {
    #[command(flatten)]
    config: SettingsFile,
}

pub async fn run(Arguments { config }: Arguments) -> Result<ExitCode, CommandError> {
    let service = Operator::new(&config.find()?, TIMEOUT)?.service();
    let hosts = BTreeSet::from_iter(service.change_metadata(Certificates::ask_for_renewal).await?);
    if hosts.is_empty() {
        return Err(CommandError::new(
            "this cluster has ordered no certificate. To renew one of your own, see docs/operate/separate-processes.md",
        ));
    }
    let hosts = safe(&Vec::from_iter(hosts).join(", "));
    say(format_args!("A gateway now orders a new certificate for {hosts}. `lockstep status` names a failure."));
    Ok(ExitCode::SUCCESS)
}
