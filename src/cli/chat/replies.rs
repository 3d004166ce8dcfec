//! `lockstep replies`: shows the thread of a message, the latest reply last.

use super::api::Target;
use super::history::{Page, Span};
use crate::cli::common::CommandError;
use clap::Args;
use lockstep_client::call;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The id of the first message, such as 1700000000.000123
    id: String,
    #[command(flatten)]
    page: Page,
    #[command(flatten)]
    target: Target,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { id, page, target } = arguments;
    page.show(&target, call::replies(&id, &page.asked()), Span::OneChannel).await
}
