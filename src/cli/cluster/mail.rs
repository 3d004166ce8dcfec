//! `lockstep mail test`: sends one mail with a gateway's settings, and names what is wrong. Without a quorum, a
//! server uses its last copy of the team's settings.

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::{self, Wanted};
use crate::settings::{Role, Settings};
use clap::{Args, Subcommand};
use lockstep_console::output::{self, complain};
use lockstep_console::typed_path;
use lockstep_gateway::maintenance::settings::TeamSettings;
use lockstep_gateway::outgoing::mail;
use lockstep_outgoing::mail::{Mailer, Server};
use lockstep_parse::names;
use lockstep_setup::folder::Folder;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Debug, Args)]
pub struct Arguments {
    #[command(subcommand)]
    what: MailCommand,
}

#[derive(Debug, Subcommand)]
enum MailCommand {
    /// Send a test email with the settings of a gateway
    Test {
        /// The recipient, such as ada@example.org
        address: String,
        /// The settings of a gateway [default: LOCKSTEP_CONFIG, or the installed file]
        #[arg(long, value_name = "FILE", value_parser = typed_path())]
        config: Option<PathBuf>,
    },
}

pub async fn run(
    Arguments { what: MailCommand::Test { address, config } }: Arguments,
) -> Result<ExitCode, CommandError> {
    let address = names::email(&address)?;
    let file = settings_file::find(config.as_deref(), Wanted::Gateway)?;
    let settings = Settings::load(Some(&file), Role::Gateway)?;
    let outgoing = settings.outgoing()?;
    let mailer = match outgoing.mailer {
        Some(own) => own,
        None => Mailer::of_team(team_server(&file).await?, outgoing.policy).map_err(CommandError::new)?,
    };
    let url = settings.gateway_url();
    mail::test(&mailer, Some(address.as_str()), &url).await?;
    output::write(format!(
        "{} accepted the email for {address}. If it does not arrive, check the spam folder\n",
        mailer.host()
    ));
    if settings.gateway.url.is_empty() {
        complain(format_args!(
            "lockstep: warning: links in emails begin with {url}. Set `gateway.url` to the URL that people use"
        ));
    }
    Ok(ExitCode::SUCCESS)
}

async fn team_server(file: &Path) -> Result<Server, CommandError> {
    let read = async { Ok::<_, CommandError>(Operator::new(file, TIMEOUT)?.service().read_metadata().await?) };
    let off = |rest: &str| {
        CommandError::new(format!(
            "{}: mail is off{rest}. Run `lockstep set mail`, or set `mail.host` and `mail.from`",
            file.display()
        ))
    };
    match read.await {
        Ok(TeamSettings { mail, .. }) => mail.ok_or_else(|| off("")),
        Err(_) => {
            let kept = Folder::of(file).and_then(|folder| folder.kept_contacts()?.mail);
            kept.ok_or_else(|| off(" in this file, and the cluster does not answer"))
        }
    }
}
