//! `lockstep search`: finds messages by their words, the latest last.

use super::api::Target;
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_client::call;
use serde_json::{Value, json};
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The words: a message must have all of them. Also from:ada, in:general, and '"words in this order"'
    #[arg(required = true)]
    words: Vec<String>,
    /// How many messages
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=1000))]
    limit: u32,
    /// Only messages before this one's id
    #[arg(long, value_name = "ID")]
    before: Option<String>,
    #[command(flatten)]
    target: Target,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { words, limit, before, target } = arguments;
    let (words, client) = (words.join(" "), target.reader()?);
    let mut page = call::Page { limit: Some(limit), before, ..call::Page::default() };
    let mut found = Vec::new();
    // The primary scans only a part of the messages for each answer.
    let has_more = loop {
        let answer = client.ask(&call::search(&words, &page).as_json()).await?;
        found.extend(answer["messages"].as_array().into_iter().flatten().cloned());
        let wanted = limit.saturating_sub(u32::try_from(found.len()).unwrap_or(limit));
        page = call::Page { limit: Some(wanted), cursor: answer["next"].as_str().map(str::to_owned), ..page };
        if page.cursor.is_none() || wanted == 0 {
            break page.cursor.is_some();
        }
    };
    let last = if has_more { found.last().map(|last| terminal::field(last, "id")) } else { None };
    let answer = json!({ "messages": found, "has_more": has_more });
    let mut lines = terminal::messages(&answer, true, terminal::message_with_channel);
    lines.splice(0..0, last.map(|id| format!("(earlier ones: --before {id})")));
    if found_nothing(&answer) {
        lines.push("No message has all of this.".to_owned());
    }
    terminal::print(target.json, &answer, lines);
    Ok(ExitCode::SUCCESS)
}

fn found_nothing(answer: &Value) -> bool {
    answer["messages"].as_array().is_none_or(Vec::is_empty)
}
