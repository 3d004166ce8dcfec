//! `lockstep inbox`: shows the messages that are new for the caller, the latest last. It marks nothing as seen.

use super::api::Target;
use super::message_lines;
use crate::cli::common::channel_names::ChannelNames;
use crate::cli::common::responses::{decode, pages};
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_api::v1::inbox::{InboxPage, ItemJson};
use lockstep_chat::Reason;
use lockstep_client::call;
use lockstep_gateway::json::inbox::{REASONS, reason_name};
use serde_json::Value;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Show the messages that you saved for later
    #[arg(long)]
    saved: bool,
    /// Mark the message with this id as done, and show nothing
    #[arg(long, value_name = "ID", conflicts_with = "saved")]
    done: Option<String>,
    /// The number of messages, from 1 to 1000
    #[arg(long, default_value_t = 50)]
    limit: u32,
    #[command(flatten)]
    target: Target,
}

fn line(item: &ItemJson<'_>, names: &ChannelNames) -> String {
    let label = match REASONS.into_iter().find(|reason| item.reason == Some(reason_name(*reason))) {
        Some(Reason::Everyone) => "@channel",
        _ => item.reason.unwrap_or("saved"),
    };
    format!("{:<8}  {}", terminal::safe(label), message_lines::with_channel(&item.message, names))
}

pub async fn run(Arguments { saved, done, limit, target }: Arguments) -> Result<ExitCode, CommandError> {
    if let Some(id) = done {
        let response = target.writer()?.ask(&call::done(&id, true)).await?;
        terminal::print(target.json, &response, [format!("{} is done.", terminal::safe(&id))]);
        return Ok(ExitCode::SUCCESS);
    }

    let client = target.reader()?;
    let list = if saved { "saved" } else { "new" };
    let extent = |page: &Value| decode(page).map(|page: InboxPage<'_>| (page.items.len(), page.next));
    let response = pages(&client, limit, |missing, cursor| call::inbox(list, missing, cursor), extent).await?;
    let InboxPage { items, next, .. } = decode(&response)?;
    let names = ChannelNames::of(&client, items.iter().map(|item| item.message.channel.0)).await;

    let note = match (next, items.is_empty()) {
        (Some(_), _) => Some("(there may be earlier ones: raise --limit)"),
        (None, true) => Some(if saved { "Nothing is saved." } else { "Nothing is new for you." }),
        (None, false) => None,
    };
    let lines = note.map(str::to_owned).into_iter().chain(items.iter().rev().map(|item| line(item, &names)));
    terminal::print(target.json, &response, lines);
    Ok(ExitCode::SUCCESS)
}
