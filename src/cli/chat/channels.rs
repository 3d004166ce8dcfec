//! `lockstep channels`: lists the channels by name, or creates, changes, deletes or restores one.

use super::api::Target;
use crate::cli::common::CommandError;
use crate::cli::common::confirmation::{Confirmation, announce};
use crate::cli::common::responses::{decode, pages};
use crate::cli::common::terminal::{moment, print, safe};
use clap::Args;
use lockstep_api::v1::channels::{ChangedChannel, ChannelList, OneChannel};
use lockstep_api::v1::deleted_channels::{DeletedChannelList, DeletedJson};
use lockstep_client::{ChannelChange, call};
use lockstep_gateway::json::channels::ChannelJson;
use serde_json::Value;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Show or change only this channel
    channel: Option<String>,
    /// Create this channel, unless it exists
    #[arg(long, value_name = "NAME", conflicts_with = "channel")]
    create: Option<String>,
    /// List the deleted channels instead, with the time until which each can be restored
    #[arg(long, conflicts_with_all = ["channel", "create"])]
    deleted: bool,
    /// Delete the channel with all its messages. An admin can restore it for 30 days
    #[arg(long, requires = "channel", conflicts_with_all = ["Changes", "restore"])]
    delete: bool,
    /// Restore a deleted channel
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
    /// The channel's title. An empty value removes it
    #[arg(long, value_name = "TEXT", requires = "channel", allow_hyphen_values = true)]
    title: Option<String>,
    /// The channel's topic. An empty value removes it
    #[arg(long, value_name = "TEXT", requires = "channel", allow_hyphen_values = true)]
    topic: Option<String>,
    /// Archive the channel. Its messages are kept, but nobody can post in it
    #[arg(long, requires = "channel")]
    archive: bool,
    /// Unarchive the channel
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
        print_one(&target, &target.writer()?.ask(&call::create_channel(&name).as_json()).await?)?;
    } else if deleted {
        let response = target.reader()?.ask(&call::deleted_channels()).await?;
        print(target.json, &response, decode::<DeletedChannelList<'_>>(&response)?.channels.iter().map(deleted_line));
    } else if let Some(name) = &channel
        && delete
    {
        let response = target.writer()?.ask(&call::delete_channel(name)).await?;
        announce(&[format!("{name} is deleted. For 30 days, `lockstep channels {name} --restore` brings it back")]);
        print(target.json, &response, [safe(decode::<ChangedChannel<'_>>(&response)?.channel)]);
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
        print_one(&target, &target.reader()?.ask(&call::channel(&name).as_json()).await?)?;
    } else {
        let extent = |page: &Value| decode(page).map(|page: ChannelList<'_>| (page.channels.len(), page.next));
        let response = pages(&target.reader()?, u32::MAX, |_, cursor| call::channels(cursor).as_json(), extent).await?;
        let mut channels = decode::<ChannelList<'_>>(&response)?.channels;
        channels.sort_by_key(current_name);
        print(target.json, &response, channels.iter().map(line));
    }
    Ok(ExitCode::SUCCESS)
}

fn print_one(target: &Target, response: &Value) -> Result<(), CommandError> {
    print(target.json, response, [line(&decode::<OneChannel<'_>>(response)?.channel)]);
    Ok(())
}

fn current_name<'a>(channel: &ChannelJson<'a>) -> &'a str {
    channel.current_name.unwrap_or(channel.name)
}

/// The details come last, because scripts read the first word.
fn line(channel: &ChannelJson<'_>) -> String {
    let created = format!("(created {} by {})", moment(channel.created_at), safe(channel.created_by));
    let mut parts = vec![safe(current_name(channel)), created];
    parts.extend(channel.private.then(|| "private".to_owned()));
    parts.extend(channel.archived.then(|| "archived".to_owned()));
    parts.extend(channel.title.map(|title| format!("title: {}", safe(title))));
    parts.extend(channel.topic.map(|topic| format!("topic: {}", safe(topic))));
    parts.join("  ")
}

fn deleted_line(deleted: &DeletedJson<'_>) -> String {
    let state = match deleted.restorable_until {
        Some(until) => format!("restorable until {}", moment(until)),
        None => "being erased".to_owned(),
    };
    format!("{}  deleted by {}, {state}", line(&deleted.channel), safe(deleted.deleted_by))
}
