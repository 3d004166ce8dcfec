//! `lockstep retain`: how long a channel keeps its messages.

use super::private_channels;
use super::target::Target;
use crate::cli::common::channel_names::current_name;
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::{counted, print};
use crate::cli::common::{CommandError, block_on};
use clap::Args;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    By, Caller, ChangeChannel, ChannelChange, ChannelName, PAGE_MAX, Page, Proof, ReadHistory, Timestamp, UserName,
    files_of, is_deleted, posted_at,
};
use lockstep_parse::instants::DAY_US;
use serde_json::json;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Retain {
    /// The channel: its name, or the title of a private one
    channel: String,
    /// The number of days to keep messages, or 0 to keep them forever
    #[arg(value_parser = clap::value_parser!(u64).range(..=36_500))]
    days: u64,
    #[command(flatten)]
    confirmation: Confirmation,
    #[command(flatten)]
    target: Target,
}

/// The count ends after this many pages of the history, which take a few seconds.
const PAGES_MAX: usize = 100;

#[derive(Default)]
struct Loss {
    messages: usize,
    files: usize,
    is_all: bool,
}

/// Imported messages can follow younger ones, so the count does not end at the first young message.
async fn older_than(
    operator: &Operator,
    caller: &Caller,
    channel: &ChannelName,
    cutoff: Timestamp,
) -> Result<Loss, CommandError> {
    let service = operator.service();
    let mut loss = Loss::default();
    let mut page = Page { limit: PAGE_MAX, before: None, after: None, ascending: true };
    for _ in 0..PAGES_MAX {
        let read = ReadHistory { channel: channel.clone(), page };
        let found = service.read(By { caller: caller.clone(), read }).await?;
        for message in found.messages.iter() {
            let notes = found.notes_of(message.id);
            if posted_at(message.id, notes) < cutoff && !is_deleted(notes) {
                loss.messages += 1;
                loss.files += files_of(notes).len();
            }
        }

        page.after = found.next();
        if page.after.is_none() {
            return Ok(Loss { is_all: true, ..loss });
        }
    }
    Ok(loss)
}

/// Only a member can read a private channel. The command shows nothing but the count.
async fn reader_of(operator: &Operator, channel: &ChannelName) -> Result<Option<UserName>, CommandError> {
    if !private_channels::is_private(operator, channel).await? {
        return Ok(Some(UserName::operator()));
    }

    let all = private_channels::all(operator).await?;
    Ok(all
        .into_iter()
        .find(|listed| listed.channel.name == *channel)
        .and_then(|listed| listed.members.into_iter().next()))
}

async fn effect(
    operator: &Operator,
    channel: &ChannelName,
    name: &str,
    days: u64,
) -> Result<Option<String>, CommandError> {
    if days == 0 {
        return Ok(None);
    }

    let Some(user) = reader_of(operator, channel).await? else {
        return Ok(Some(format!(
            "this deletes the older messages in {name} for good. It has no active member, so they are not counted"
        )));
    };

    let caller = Caller { user, proof: Proof::Operator };
    let cutoff = Timestamp(now().0.saturating_sub(days * DAY_US));
    let Loss { messages, files, is_all } = older_than(operator, &caller, channel, cutoff).await?;
    let at_least = if is_all { "" } else { "at least " };
    let lost = format!(
        "this deletes {at_least}{} with {} in {name} for good",
        counted(messages, "message"),
        counted(files, "file")
    );
    Ok((messages > 0 || !is_all).then_some(lost))
}

/// Sets how long a channel keeps its messages.
pub fn retain(arguments: &Retain) -> Result<ExitCode, CommandError> {
    let Retain { channel, days, confirmation, target } = arguments;
    let (channel, name) = block_on(async {
        let operator = target.operator()?;
        let channel = private_channels::named(&operator, channel).await?;
        let name = current_name(&operator, &channel).await;
        confirmation.require(effect(&operator, &channel, &name, *days).await?.as_slice()).await?;
        Ok::<_, CommandError>((channel, name))
    })?;

    let retention_us = (*days > 0).then(|| days * DAY_US);
    let change = ChannelChange::Retention(retention_us).into();
    target.write(ChangeChannel { channel: channel.clone(), change })?;
    let answer = json!({ "channel": channel.as_str(), "retention_days": retention_us.map(|_| days) });
    let said = match days {
        0 => format!("{name} keeps its messages for ever"),
        days => format!(
            "{name} keeps its messages for {days} days, and loses older ones in about ten minutes, on all data nodes.\n\
             The data nodes erase them from their disks within 24 hours, or at once with `lockstep erase`"
        ),
    };
    print(target.json, &answer, [said]);
    Ok(ExitCode::SUCCESS)
}
