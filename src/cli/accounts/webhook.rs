//! `lockstep webhook`: addresses to which programs post without an account of their own.
//!
//! A webhook is a token of a user, so `lockstep token` lists and revokes it.

use super::lookup::{active, is_known};
use super::private_channels;
use super::target::Target;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::print;
use crate::cli::common::{Failure, block_on};
use clap::{Args, Subcommand};
use lockstep_chat::{
    ChannelName, CreateChannel, CreateToken, FindUsers, ReadJoined, TokenKind, UserFilter, UserName, Window,
};
use lockstep_console::output::complain;
use lockstep_gateway::auth::secrets::{self, TOKEN_PREFIX};
use lockstep_gateway::service::operator as as_operator;
use serde_json::json;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Webhook {
    #[command(subcommand)]
    what: WebhookCommand,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Subcommand)]
enum WebhookCommand {
    /// Create a webhook, and print its address once. Anyone with the address can post
    Create {
        /// The channel to which it posts; a missing one is created. A message may name another public one
        channel: String,
        /// The user whose name the messages have
        #[arg(long, value_name = "HANDLE", default_value_t = UserName::webhook().to_string())]
        user: String,
    },
}

pub fn run(arguments: &Webhook) -> Result<ExitCode, Failure> {
    let Webhook { what: WebhookCommand::Create { channel, user }, target } = arguments;
    let token = secrets::generate_token()?;
    let (id, url, channel, user) = block_on(async {
        let operator = target.operator()?;
        let default = UserName::webhook();
        let is_missing = user.trim_start_matches('@') == default.as_str() && !is_known(&operator, &default).await?;
        let user = if is_missing { default } else { active(&operator, user).await? };
        let channel = find_or_create(&operator, channel).await?;
        let not_in = || {
            Failure::new(format!(
                "{user} is not in the private channel {channel}; name a member with --user, or add {user} with `lockstep user admit`"
            ))
        };
        if channel.is_private() && !is_member(&operator, &channel, &user).await? {
            return Err(not_in());
        }
        if user == UserName::webhook() {
            operator.service().prepare_webhook_account(&as_operator::caller()).await?;
        }
        let kind = TokenKind::Webhook { channel: channel.clone() }.into();
        let create = CreateToken { user: user.clone(), token: secrets::hash(&token).into(), kind };
        Ok((operator.write(create).await?, operator.url_for_links().await, channel, user))
    })?;
    let secret = token.trim_start_matches(TOKEN_PREFIX);
    let address = secrets::webhook_url(&url, &user, &token);
    let answer = json!({
        "id": id.to_string(),
        "user": user.as_str(),
        "channel": channel.as_str(),
        "url": address,
        "mattermost_url": format!("{url}/hooks/{secret}"),
    });
    print(target.json, &answer, [address]);
    Ok(ExitCode::SUCCESS)
}

/// A name that is neither a channel nor a title becomes a new public channel.
async fn find_or_create(operator: &Operator, typed: &str) -> Result<ChannelName, Failure> {
    if let Some(known) = private_channels::find(operator, typed).await? {
        if known.is_private() && !typed.contains(known.as_str()) && !is_made_by_admin(operator, &known).await? {
            return Err(Failure::new(format!(
                "{known} is a private channel with this title, and no admin created it. Check its members with \
                 `lockstep user channels`, and name it as {known}. For a public channel, write its name with #"
            )));
        }
        return Ok(known);
    }
    let channel = ChannelName::new(&typed.trim().trim_start_matches('#').to_ascii_lowercase())?;
    operator.write(CreateChannel { channel: channel.clone() }).await?;
    complain(format_args!("lockstep: there was no channel {channel}; it is created as a public one"));
    Ok(channel)
}

/// Any other creator of a private channel could have chosen its title to catch the webhook's messages.
async fn is_made_by_admin(operator: &Operator, channel: &ChannelName) -> Result<bool, Failure> {
    let all = private_channels::all(operator).await?.unwrap_or_default();
    let Some(listed) = all.into_iter().find(|listed| listed.channel.name == *channel) else { return Ok(false) };
    let names = Some(vec![listed.channel.created_by]);
    let window = Window { skip: 0, limit: 1 };
    let admins = FindUsers { words: None, names, filter: UserFilter::Admins, channel: None, window };
    Ok(operator.read(admins).await?.total > 0)
}

async fn is_member(operator: &Operator, channel: &ChannelName, user: &UserName) -> Result<bool, Failure> {
    let joined = operator.read(ReadJoined { user: user.clone() }).await?;
    Ok(joined.iter().any(|listed| listed.conversation.channel.name == *channel))
}
