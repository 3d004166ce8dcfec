//! `lockstep mail test`: sends one mail with a gateway's settings, and names what is wrong. It needs no cluster.

use crate::cli::common::Failure;
use crate::cli::common::settings_file::{self, Wanted};
use crate::settings::{Role, Settings};
use clap::{Args, Subcommand};
use lockstep_api::jobs::mail::content::{self, Part};
use lockstep_api::parse::names;
use lockstep_console::output::{self, complain};
use lockstep_console::typed_path;
use lockstep_setup::random;
use std::path::PathBuf;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    #[command(subcommand)]
    what: MailCommand,
}

#[derive(Debug, Subcommand)]
enum MailCommand {
    /// Send a test mail with the settings of a gateway
    Test {
        /// The receiver, such as ada@example.org
        address: String,
        /// The settings of a gateway [default: LOCKSTEP_CONFIG, or the installed file]
        #[arg(long, value_name = "FILE", value_parser = typed_path())]
        config: Option<PathBuf>,
    },
}

pub async fn run(Arguments { what: MailCommand::Test { address, config } }: Arguments) -> Result<ExitCode, Failure> {
    let address = names::email(&address)?;
    let file = settings_file::find(config.as_deref(), Wanted::Gateway)?;
    let settings = Settings::load(Some(&file), Role::Gateway)?;
    let off = || format!("{}: mail is off. Set `mail.host` and `mail.from`, and restart the gateway", file.display());
    let mailer = settings.outgoing()?.mail.ok_or_else(|| Failure::new(off()))?.mailer;
    let url = settings.gateway_url();
    let parts = [
        Part::Paragraph("Your gateway can send mail.".to_owned()),
        Part::Button { label: "Open Lockstep", link: url.clone() },
    ];
    let mail = content::mail(address.as_str(), "A test mail from Lockstep".to_owned(), &parts, &random::<16>()?);
    mailer.send(mail).await.map_err(|fault| Failure::new(fault.to_string()))?;
    output::write(format!(
        "{} has taken the mail for {address}. If it does not arrive, look at the spam folder\n",
        mailer.host()
    ));
    if settings.gateway.url.is_empty() {
        complain(format_args!(
            "lockstep: warning: links in mails begin with {url}. Set `gateway.url` to the address that people use"
        ));
    }
    Ok(ExitCode::SUCCESS)
}
