//! `lockstep react`: reacts to a message, or takes the reaction back.

use super::api::Target;
use crate::cli::common::CommandError;
use clap::Args;
use lockstep_client::call;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The message's id, such as 1700000000.000123
    id: String,
    /// The reaction's name, such as tada or +1
    #[arg(allow_hyphen_values = true)]
    name: String,
    /// Remove the reaction
    #[arg(long)]
    remove: bool,
    /// An idempotency key. The command takes effect only once for each key
    #[arg(long)]
    key: Option<String>,
    #[command(flatten)]
    target: Target,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { id, name, remove, key, target } = arguments;
    target.change(call::react(&id, &name, !remove), key).await
}
