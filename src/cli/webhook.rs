//! `lockstep webhook`: addresses to which programs post without an account of their own.
//!
//! A webhook is a token of a user, so `lockstep token` lists and revokes it.

use super::accounts::{Target, gateway_url, is_known, named, write};
use super::terminal::print;
use super::{Failure, block_on};
use crate::api::caller::{self, TOKEN_PREFIX};
use crate::api::slack::TEAM;
use clap::{Args, Subcommand};
use lockstep_protocol::operation::{AddUser, ChannelName, CreateToken, TokenKind, slack};
use serde_json::json;
use std::process::ExitCode;

/// The default user of webhooks. If this user is missing, the command adds it and discards its password link.
const USER: &str = "webhook";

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
        /// The channel to which it posts. A message may name another public one
        channel: String,
        /// The user whose name the messages have
        #[arg(long, value_name = "HANDLE", default_value = USER)]
        user: String,
    },
}

pub fn run(arguments: &Webhook) -> Result<ExitCode, Failure> {
    let Webhook { what: WebhookCommand::Create { channel, user }, target } = arguments;
    let (channel, user) = (ChannelName::new(channel.trim_start_matches('#'))?, named(user)?);
    let draw = || caller::generate_token().map_err(|error| Failure::new(error.to_string()));
    let token = draw()?;
    let (id, url) = block_on(async {
        let operator = target.operator()?;
        if user.as_str() == USER && !is_known(&operator, &user).await? {
            let link = caller::hash(&draw()?).into();
            write(&operator, AddUser { user: user.clone(), is_admin: false, link }).await?;
        }
        let kind = TokenKind::Webhook { channel: channel.clone() }.into();
        let create = CreateToken { user: user.clone(), token: caller::hash(&token).into(), kind };
        Ok::<_, Failure>((write(&operator, create).await?, gateway_url(&operator).await))
    })?;
    let secret = token.trim_start_matches(TOKEN_PREFIX);
    let address = format!("{url}/services/{TEAM}/{}/{secret}", slack::bot_id(user.as_str()));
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
