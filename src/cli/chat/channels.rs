//! `lockstep channels`: lists the channels by name, or creates, changes, deletes or restores one.

use super::api::{Target, all_pages};
use crate::cli::common::confirmation::{Confirmation, announce};
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_client::{ChannelChange, call};
use serde_json::{Value, json};
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Show or change only this channel
    channel: Option<String>,
    /// Create this channel instead, unless it exists
    #[arg(long, value_name = "NAME", conflicts_with = "channel")]
    create: Option<String>,
    /// List the deleted channels instead, with the time until which each can be restored
    #[arg(long, conflicts_with_all = ["channel", "create"])]
    deleted: bool,
    /// Delete the channel with all its messages. An admin can restore it for 30 days
    #[arg(long, requires = "channel", conflicts_with_all = ["Changes", "restore"])]
    delete: bool,
    /// Bring a deleted channel back
    #[arg(long, requires = "channel")]
    restore: bool,
    #[command(flatten)]
    changes: Changes,
    #[command(flatten)]
    confirmation: Confirmation,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Args)]
struct Changes {
    /// The title of the channel, for people; "" takes it away
    #[arg(long, value_name = "TEXT", requires = "channel", allow_hyphen_values = true)]
    title: Option<String>,
    /// The topic of the channel; "" takes it away
    #[arg(long, value_name = "TEXT", requires = "channel", allow_hyphen_values = true)]
    topic: Option<String>,
    /// Archive the channel: nobody can post there, and its messages stay
    #[arg(long, requires = "channel")]
    archive: bool,
    /// Bring the channel back from the archive
    #[arg(long, requires = "channel", conflicts_with = "archive")]
    unarchive: bool,
    /// Make the channel private, so that only its members see it. This cannot be undone
    #[arg(long, requires = "channel")]
    make_private: bool,
}

impl Changes {
    fn all(self) -> Vec<ChannelChange> {
        let text = |typed: String| Some(typed).filter(|typed| !typed.trim().is_empty());
        let archived = (self.archive || self.unarchive).then_some(ChannelChange::Archived(self.archive));
        let title = self.title.map(|title| ChannelChange::Title(text(title)));
        let topic = self.topic.map(|topic| ChannelChange::Topic(text(topic)));
        [self.make_private.then_some(ChannelChange::Private(true)), title, topic, archived]
            .into_iter()
            .flatten()
            .collect()
    }
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { channel, create, deleted, delete, restore, changes, confirmation, target } = arguments;
    if let Some(name) = create {
        let answer = target.writer()?.ask(&call::create_channel(&name).as_json()).await?;
        terminal::print(target.json, &answer, [line(&answer["channel"])]);
    } else if deleted {
        let answer = target.reader()?.ask(&call::deleted_channels()).await?;
        terminal::print(target.json, &answer, answer["channels"].as_array().into_iter().flatten().map(deleted_line));
    } else if let Some(name) = &channel
        && delete
    {
        let answer = target.writer()?.ask(&call::delete_channel(name)).await?;
        announce(&[format!("{name} is deleted. For 30 days, `lockstep channels {name} --restore` brings it back")]);
        terminal::print(target.json, &answer, [terminal::field(&answer, "channel")]);
    } else if let Some(name) = channel {
        if changes.make_private {
            let effect =
                format!("Only the members of {name} will see it and its history. It cannot become public again");
            confirmation.require(&[effect]).await?;
        }
        if restore {
            target.writer()?.ask(&call::restore_channel(&name)).await?;
        }
        for change in changes.all() {
            target.writer()?.change_channel(&name, &change).await?;
        }
        let answer = target.reader()?.ask(&call::channel(&name).as_json()).await?;
        terminal::print(target.json, &answer, [line(&answer["channel"])]);
    } else {
        let page = |cursor: Option<&str>| call::channels(cursor).as_json();
        let channels = all_pages(&target.reader()?, "channels", page).await?;
        let lines: Vec<_> = channels.iter().map(line).collect();
        terminal::print(target.json, &json!({ "channels": channels }), lines);
    }
    Ok(ExitCode::SUCCESS)
}

/// The details come last, because scripts read the first word.
fn line(channel: &Value) -> String {
    let at = terminal::moment(&terminal::field(channel, "created_at"));
    let mut line =
        format!("{}  (created {at} by {})", terminal::field(channel, "name"), terminal::field(channel, "created_by"));
    for state in ["private", "archived"].into_iter().filter(|state| channel[state] == true) {
        line.push_str(&format!("  {state}"));
    }
    for name in ["title", "topic"] {
        let text = terminal::field(channel, name);
        if !text.is_empty() {
            line.push_str(&format!("  {name}: {text}"));
        }
    }
    line
}

fn deleted_line(deleted: &Value) -> String {
    let until = terminal::field(deleted, "restorable_until");
    let state = if until.is_empty() {
        "being erased".to_owned()
    } else {
        format!("restorable until {}", terminal::moment(&until))
    };
    format!("{}  deleted by {}, {state}", line(&deleted["channel"]), terminal::field(deleted, "deleted_by"))
}
