//! `lockstep retry`: lists the items that jobs have set aside, and lets the jobs try them again.

use super::members::Target;
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use clap::Args;
use lockstep_console::output::say;
use lockstep_gateway::json::instant;
use lockstep_gateway::service::job_failures::JobFailures;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Only list the items
    #[arg(long, conflicts_with = "forget")]
    list: bool,
    /// Clear the list instead. Timers, retention and emails with a link are still retried
    #[arg(long)]
    forget: bool,
    #[command(flatten)]
    target: Target,
}

pub async fn run(Arguments { list, forget, target }: Arguments) -> Result<ExitCode, CommandError> {
    let change = |job_failures: &mut JobFailures| {
        let items = job_failures.items.clone();
        if forget {
            job_failures.items.clear();
        } else if !list {
            job_failures.retry_all();
        }
        items
    };
    let operator = Operator::of(&target)?;
    let items = operator.service().change_metadata(change).await?;

    for one in &items {
        say(format!("{}  {}", instant(one.at), one.item));
    }

    let fate = match (list, forget) {
        (true, _) => "that are set aside",
        (false, true) => "taken off the list",
        (false, false) => "that their jobs will try again",
    };
    say(format!("items {fate}: {}", items.len()));
    Ok(ExitCode::SUCCESS)
}
