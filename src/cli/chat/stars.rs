//! `lockstep stars`: shows the starred messages of a channel, or those that the caller starred in all channels, the
//! latest last.

use super::api::Target;
use super::history::Page;
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_client::call;
use serde_json::Value;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Which channel [default: what you starred in all channels]
    channel: Option<String>,
    /// Only what this user starred
    #[arg(long, value_name = "NAME", requires = "channel")]
    by: Option<String>,
    #[command(flatten)]
    page: Page,
    #[command(flatten)]
    target: Target,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { channel, by, page, target } = arguments;
    let asked = page.asked();
    let (call, line): (_, fn(&Value) -> String) = match channel {
        Some(channel) => (call::stars(&channel, by.as_deref(), &asked), terminal::message),
        None => (call::own_stars(&asked), terminal::message_with_channel),
    };
    page.print(target.json, &target.reader()?.ask(&call.as_json()).await?, line);
    Ok(ExitCode::SUCCESS)
}
