//! `lockstep star`: stars a message, or takes the star back.

use super::api::Target;
use crate::cli::common::CommandError;
use clap::Args;
use lockstep_client::call;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The message's id, such as 1700000000.000123
    id: String,
    /// Remove the star
    #[arg(long)]
    remove: bool,
    /// An idempotency key. The command takes effect only once for each key
    #[arg(long)]
    key: Option<String>,
    #[command(flatten)]
    target: Target,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { id, remove, key, target } = arguments;
    target.change(call::star(&id, !remove), key).await
}
