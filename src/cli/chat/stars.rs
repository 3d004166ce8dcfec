//! `lockstep stars`: shows the starred messages of a channel, or those that the caller starred in all channels, the
//! latest last.

use super::api::Target;
use super::history::{Page, Span};
use crate::cli::common::CommandError;
use clap::Args;
use lockstep_client::call;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The channel [default: your stars in all channels]
    channel: Option<String>,
    /// Only the messages that this user starred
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
    match channel {
        Some(channel) => page.show(&target, call::stars(&channel, by.as_deref(), &asked), Span::OneChannel).await,
        None => page.show(&target, call::own_stars(&asked), Span::AllChannels).await,
    }
}
