//! `lockstep conversations`: lists the caller's conversations, begins a private one, or changes its members.

use super::api::{Target, all_pages};
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_client::call;
use serde_json::{Value, json};
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Show the members of this channel, such as GABCDEFGHIJKLMNOPQRST
    channel: Option<String>,
    /// Begin a private channel with this title
    #[arg(long, value_name = "TITLE", conflicts_with = "channel", allow_hyphen_values = true)]
    create: Option<String>,
    /// The other members, with commas between them; without --create, this begins a direct conversation
    #[arg(long = "with", value_name = "HANDLE,...", value_delimiter = ',', conflicts_with = "channel")]
    members: Vec<String>,
    /// Add a member to the channel
    #[arg(long, value_name = "HANDLE", requires = "channel")]
    add: Option<String>,
    /// Remove a member from the channel, or yourself
    #[arg(long, value_name = "HANDLE", requires = "channel", conflicts_with = "add")]
    remove: Option<String>,
    #[command(flatten)]
    target: Target,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { channel, create, members, add, remove, target } = arguments;
    if let Some(channel) = channel {
        let change = match (&add, &remove) {
            (Some(handle), _) => Some(call::add_member(&channel, handle)),
            (None, Some(handle)) => Some(call::remove_member(&channel, handle)),
            (None, None) => None,
        };
        match change {
            Some(change) => {
                let answer = target.writer()?.ask(&change).await?;
                let done = if add.is_some() { "is a member of" } else { "is no longer a member of" };
                let line =
                    format!("{} {done} {}", terminal::field(&answer, "member"), terminal::field(&answer, "channel"));
                terminal::print(target.json, &answer, [line]);
            }
            None => {
                let page = |cursor: Option<&str>| call::members(&channel, cursor);
                let members = all_pages(&target.reader()?, "members", page).await?;
                let lines: Vec<_> = members.iter().filter_map(Value::as_str).map(terminal::safe).collect();
                terminal::print(target.json, &json!({ "members": members }), lines);
            }
        }
    } else if create.is_some() || !members.is_empty() {
        let members: Vec<_> = members.iter().map(|member| member.trim()).collect();
        let call = call::begin_conversation(create.as_deref(), &members).as_json();
        let answer = target.writer()?.ask(&call).await?;
        terminal::print(target.json, &answer, [terminal::field(&answer["channel"], "name")]);
    } else {
        let answer = target.reader()?.ask(&call::conversations()).await?;
        let lines: Vec<_> = answer["conversations"].as_array().into_iter().flatten().map(line).collect();
        terminal::print(target.json, &answer, lines);
    }
    Ok(ExitCode::SUCCESS)
}

/// The name comes first, because other commands take it.
fn line(conversation: &Value) -> String {
    let members = conversation["members"].as_array().into_iter().flatten().filter_map(Value::as_str);
    let members: Vec<_> = members.map(|name| format!("@{}", terminal::safe(name))).collect();
    let is_private = conversation["private"] == true && members.is_empty();
    let archived = if conversation["archived"] == true { "archived" } else { "" };
    let kind = if is_private { "private" } else { "" };
    let parts = [terminal::field(conversation, "name"), terminal::field(conversation, "title"), members.join(" ")];
    let parts = parts.into_iter().chain([kind, archived].map(str::to_owned));
    parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join("  ")
}
