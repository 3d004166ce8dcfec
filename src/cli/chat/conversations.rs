//! `lockstep conversations`: lists the caller's conversations, begins a private one, or changes its members.

use super::api::Target;
use crate::cli::common::CommandError;
use crate::cli::common::responses::{decode, pages};
use crate::cli::common::terminal::{join_non_empty, print, safe, safe_or_empty};
use clap::Args;
use lockstep_api::v1::conversations::{ConversationJson, OpenedConversation, OwnConversations};
use lockstep_api::v1::members::{MemberList, Membership};
use lockstep_client::call;
use serde_json::Value;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Show the members of this channel, such as GABCDEFGHIJKLMNOPQRST
    channel: Option<String>,
    /// Create a private channel with this title
    #[arg(long, value_name = "TITLE", conflicts_with = "channel", allow_hyphen_values = true)]
    create: Option<String>,
    /// The other members, separated by commas. Without --create, this starts a direct conversation
    #[arg(long = "with", value_name = "HANDLE,...", value_delimiter = ',', conflicts_with = "channel")]
    members: Vec<String>,
    /// Add a member to the channel
    #[arg(long, value_name = "HANDLE", requires = "channel")]
    add: Option<String>,
    /// Remove a member, or yourself, from the channel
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
        if let Some(change) = change {
            let response = target.writer()?.ask(&change).await?;
            let Membership { channel, member } = decode(&response)?;
            let done = if add.is_some() { "is a member of" } else { "is no longer a member of" };
            print(target.json, &response, [safe(&format!("{member} {done} {channel}"))]);
        } else {
            let extent = |page: &Value| {
                decode(page).map(|page: MemberList<'_>| (page.members.len(), page.next.map(str::to_owned)))
            };
            let response =
                pages(&target.reader()?, u32::MAX, |_, cursor| call::members(&channel, cursor), extent).await?;
            print(target.json, &response, decode::<MemberList<'_>>(&response)?.members.into_iter().map(safe));
        }
    } else if create.is_some() || !members.is_empty() {
        let members: Vec<_> = members.iter().map(|member| member.trim()).collect();
        let call = call::begin_conversation(create.as_deref(), &members).as_json();
        let response = target.writer()?.ask(&call).await?;
        print(target.json, &response, [safe(decode::<OpenedConversation<'_>>(&response)?.channel.name)]);
    } else {
        let response = target.reader()?.ask(&call::conversations()).await?;
        print(target.json, &response, decode::<OwnConversations<'_>>(&response)?.conversations.iter().map(line));
    }
    Ok(ExitCode::SUCCESS)
}

/// The name comes first, because other commands take it.
fn line(ConversationJson { head, current_name, members, archived, .. }: &ConversationJson<'_>) -> String {
    let mentions = Vec::from_iter(members.iter().map(|name| format!("@{}", safe(name))));
    let mut parts = vec![safe(current_name.unwrap_or(head.name)), safe_or_empty(head.title), mentions.join(" ")];
    parts.extend((head.private && members.is_empty()).then(|| "private".to_owned()));
    parts.extend(archived.then(|| "archived".to_owned()));
    join_non_empty(parts, "  ")
}
