//! `lockstep search`: finds messages by their words, the latest last.

use super::api::Target;
use super::message_lines;
use crate::cli::common::channel_names::ChannelNames;
use crate::cli::common::responses::{decode, pages};
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_api::v1::paging::PageJson;
use lockstep_client::call;
use serde_json::Value;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The words that a message must all contain. You can also use from:ada, in:general, and '"words in this order"'
    #[arg(required = true)]
    words: Vec<String>,
    /// The maximum number of messages
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=1000))]
    limit: u32,
    /// Only messages before this id
    #[arg(long, value_name = "ID")]
    before: Option<String>,
    #[command(flatten)]
    target: Target,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { words, limit, before, target } = arguments;
    let words = words.join(" ");
    let client = target.reader()?;
    let request = |missing, cursor: Option<&str>| {
        let cursor = cursor.map(str::to_owned);
        let page = call::Page { limit: Some(missing), before: before.clone(), cursor, ..call::Page::default() };
        call::search(&words, &page).as_json()
    };
    let extent = |page: &Value| decode(page).map(|page: PageJson<'_>| (page.messages.into_vec().len(), page.next));
    let response = pages(&client, limit, request, extent).await?;

    let PageJson { messages, has_more, .. } = decode(&response)?;
    let found = messages.into_vec();
    let names = ChannelNames::of(&client, found.iter().map(|message| message.channel.0)).await;
    let note = match found.last() {
        Some(last) => has_more.then(|| format!("(earlier ones: --before {})", last.id)),
        None => Some("No message matches this search.".to_owned()),
    };
    let lines = found.iter().rev().map(|message| message_lines::with_channel(message, &names));
    terminal::print(target.json, &response, note.into_iter().chain(lines));
    Ok(ExitCode::SUCCESS)
}
