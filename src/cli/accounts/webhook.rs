//! `lockstep webhook`: addresses to which programs post without an account of their own.
//!
//! A webhook is a token of a user, so `lockstep token` lists and revokes it.

use super::lookup::{active, is_known};
use super::private_channels;
use super::target::Target;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::print;
use crate::cli::common::{CommandError, block_on, input};
use clap::{Args, Subcommand};
use data_encoding::HEXLOWER;
use lockstep_chat::{
    ChannelName, Concealed, CreateChannel, CreateToken, FindUsers, ReadJoined, SetWebhookSecret, Timestamp, TokenId,
    TokenKind, UserFilter, UserName, WebhookSecret, Window,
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
    /// Create an incoming webhook, and print its URL once. Anyone who has the URL can post
    Create {
        /// The channel to post to. In a cluster with accounts, it must exist. A message can name another public channel
        channel: String,
        /// The user that the messages are posted as
        #[arg(long, value_name = "HANDLE", default_value_t = UserName::webhook().to_string())]
        user: String,
    },
    /// Give a webhook a new secret for GitHub, GitLab or Gitea, and print it once. Requests without the secret are then
    /// refused
    Secret(SecretChange),
}

#[derive(Debug, Args)]
struct SecretChange {
    /// The webhook's id, from `lockstep token list webhook`
    id: String,
    /// The user that owns the webhook
    #[arg(long, value_name = "HANDLE", default_value_t = UserName::webhook().to_string())]
    user: String,
    /// Read the secret from standard input
    #[arg(long)]
    stdin: bool,
    /// Remove the secret
    #[arg(long, conflicts_with = "stdin")]
    remove: bool,
}

pub fn run(Webhook { what, target }: &Webhook) -> Result<ExitCode, CommandError> {
    match what {
        WebhookCommand::Create { channel, user } => create(target, channel, user),
        WebhookCommand::Secret(change) => change_secret(target, change),
    }
}

fn change_secret(target: &Target, change: &SecretChange) -> Result<ExitCode, CommandError> {
    let id = Timestamp::parse(&change.id)
        .map(TokenId)
        .map_err(|reason| CommandError::new(format!("{}: {reason}", change.id)))?;
    let drawn = if change.stdin || change.remove { None } else { Some(HEXLOWER.encode(&secrets::random::<32>()?)) };
    let text = if change.stdin { Some(input::line(4 << 10)?) } else { drawn.clone() };
    let secret = text.map(|text| WebhookSecret::new(text.trim())).transpose()?.map(Concealed);
    target.write(SetWebhookSecret { user: target.user(&change.user)?.into(), id, secret })?;

    let answer = json!({ "id": id.to_string(), "has_secret": !change.remove, "secret": drawn });
    let done = if change.remove { "The secret is removed." } else { "The secret is set." };
    print(target.json, &answer, [drawn.unwrap_or_else(|| done.to_owned())]);
    Ok(ExitCode::SUCCESS)
}

fn create(target: &Target, channel: &str, user: &str) -> Result<ExitCode, CommandError> {
    let token = secrets::generate_token()?;
    let (id, url, channel, user) = block_on(async {
        let operator = target.operator()?;
        let default = UserName::webhook();
        let is_missing = user.trim_start_matches('@') == default.as_str() && !is_known(&operator, &default).await?;
        let user = if is_missing { default } else { active(&operator, user).await? };
        let channel = find_channel(&operator, channel).await?;
        let not_in = || {
            CommandError::new(format!(
                "{user} is not in the private channel {channel}; name a member with --user, or add {user} with `lockstep user admit`"
            ))
        };
        if private_channels::is_private(&operator, &channel).await? && !is_member(&operator, &channel, &user).await? {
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

/// Without accounts, a name that is neither a channel nor a title becomes a new public channel.
async fn find_channel(operator: &Operator, typed: &str) -> Result<ChannelName, CommandError> {
    if let Some(known) = private_channels::find(operator, typed).await? {
        if known.is_generated() && !typed.contains(known.as_str()) && !is_made_by_admin(operator, &known).await? {
            return Err(CommandError::new(format!(
                "{known} is a private channel with this title, and no admin created it. Check its members with \
                 `lockstep user channels`, and name it as {known}. For a public channel, write its name with #"
            )));
        }
        return Ok(known);
    }
    if operator.has_accounts().await? {
        return Err(private_channels::missing(typed));
    }

    let channel = ChannelName::new(&typed.trim().trim_start_matches('#').to_ascii_lowercase())?;
    operator.write(CreateChannel { channel: channel.clone() }).await?;
    complain(format_args!("lockstep: there was no channel {channel}; it is created as a public one"));
    Ok(channel)
}

/// Any other creator of a private channel could have chosen its title to catch the webhook's messages.
async fn is_made_by_admin(operator: &Operator, channel: &ChannelName) -> Result<bool, CommandError> {
    let all = private_channels::all(operator).await?;
    let Some(listed) = all.into_iter().find(|listed| listed.channel.name == *channel) else { return Ok(false) };
    let names = Some(vec![listed.channel.created_by]);
    let window = Window { skip: 0, limit: 1 };
    let admins = FindUsers { words: None, names, filter: UserFilter::Admins, channel: None, window };
    Ok(operator.read(admins).await?.total > 0)
}

async fn is_member(operator: &Operator, channel: &ChannelName, user: &UserName) -> Result<bool, CommandError> {
    let joined = operator.read(ReadJoined { user: user.clone() }).await?;
    Ok(joined.iter().any(|listed| listed.conversation.channel.name == *channel))
}
