//! `lockstep inbox`: shows the messages that are new for the caller, the latest last. It marks nothing as seen.

use super::api::Target;
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_client::call;
use serde_json::{Value, json};
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Show the messages that you saved for later
    #[arg(long)]
    saved: bool,
    /// Mark the message with this id as done, and show nothing
    #[arg(long, value_name = "ID", conflicts_with = "saved")]
    done: Option<String>,
    /// How many messages: 1 to 1000
    #[arg(long, default_value_t = 50)]
    limit: u32,
    #[command(flatten)]
    target: Target,
}

fn line(item: &Value) -> String {
    let label = match item["reason"].as_str() {
        Some("mention") => "mention ",
        Some("direct") => "direct  ",
        Some("reply") => "reply   ",
        Some("everyone") => "@channel",
        Some("keyword") => "keyword ",
        Some("reminder") => "reminder",
        Some(_) => "channel ",
        None => "saved   ",
    };
    format!("{label}  {}", terminal::message_with_channel(&item["message"]))
}

pub async fn run(Arguments { saved, done, limit, target }: Arguments) -> Result<ExitCode, CommandError> {
    if let Some(id) = done {
        let answer = target.writer()?.ask(&call::done(&id, true)).await?;
        terminal::print(target.json, &answer, [format!("{} is done.", terminal::safe(&id))]);
        return Ok(ExitCode::SUCCESS);
    }
    let (client, list) = (target.reader()?, if saved { "saved" } else { "new" });
    let (mut items, mut cursor) = (Vec::new(), None::<String>);
    // A page can be short or empty although more items follow.
    loop {
        let wanted = limit.saturating_sub(u32::try_from(items.len()).unwrap_or(limit));
        let page = client.ask(&call::inbox(list, wanted, cursor.as_deref())).await?;
        items.extend(page["items"].as_array().into_iter().flatten().cloned());
        cursor = page["next"].as_str().map(str::to_owned);
        if cursor.is_none() || items.len() >= limit as usize {
            break;
        }
    }
    let note = match (&cursor, items.is_empty()) {
        (Some(_), _) => Some("(there may be earlier ones: raise --limit)"),
        (None, true) => Some(if saved { "Nothing is saved." } else { "Nothing is new for you." }),
        (None, false) => None,
    };
    let lines = note.map(str::to_owned).into_iter().chain(items.iter().rev().map(line));
    terminal::print(target.json, &json!({ "items": items, "has_more": cursor.is_some(), "next": cursor }), lines);
    Ok(ExitCode::SUCCESS)
}
