//! `lockstep retain`: how long a channel keeps its messages.

use super::private_channels;
use super::target::Target;
use crate::cli::common::terminal::print;
use crate::cli::common::{CommandError, block_on};
use clap::Args;
use lockstep_chat::{ChangeChannel, ChannelChange};
use lockstep_parse::instants::DAY_US;
use serde_json::json;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Retain {
    /// The channel: its name, or the title of a private one
    channel: String,
    /// For how many days it keeps its messages; 0 for ever
    #[arg(value_parser = clap::value_parser!(u64).range(..=36_500))]
    days: u64,
    #[command(flatten)]
    target: Target,
}

/// Sets how long a channel keeps its messages.
pub fn retain(arguments: &Retain) -> Result<ExitCode, CommandError> {
    let Retain { channel, days, target } = arguments;
    let channel = block_on(async { private_channels::named(&target.operator()?, channel).await })?;
    let retention_us = (*days > 0).then(|| days * DAY_US);
    let change = ChannelChange::Retention(retention_us).into();
    target.write(ChangeChannel { channel: channel.clone(), change })?;
    let answer = json!({ "channel": channel.as_str(), "retention_days": retention_us.map(|_| days) });
    let said = match days {
        0 => format!("{channel} keeps its messages for ever"),
        days => format!(
            "{channel} keeps its messages for {days} days, and loses older ones in about ten minutes, on all data nodes.\n\
             The data nodes erase them from their disks within 24 hours, or at once with `lockstep erase`"
        ),
    };
    print(target.json, &answer, [said]);
    Ok(ExitCode::SUCCESS)
}
