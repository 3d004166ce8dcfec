//! `lockstep user disable`: ends a person's access, and names what is left to do.

use super::private_channels;
use super::target::Output;
use crate::cli::common::CommandError;
use crate::cli::common::channel_names::ChannelNames;
use crate::cli::common::confirmation::announce;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::{counted, safe_or_empty};
use lockstep_api::v1::leavers::{Removal, SecretJson, SecretKind};
use lockstep_chat::{DisableUser, Leaving, ReadLeaving, TokenCause, UserName};
use serde_json::json;

fn secret_line(user: &UserName, secret: &SecretJson<'_>, names: &ChannelNames) -> String {
    let SecretJson { user: owner, id, .. } = secret;
    let knows = if secret.certain { "knows" } else { "may know" };
    let revoke = format!("revoke it: lockstep token revoke {owner} {id}");
    match secret.kind {
        SecretKind::App => {
            format!("{user} {knows} the secrets of the app {owner}; replace them: lockstep app renew {owner}")
        }
        SecretKind::Webhook => {
            format!("{user} {knows} a webhook of {}; {revoke}", names.get(secret.channel.unwrap_or_default()))
        }
        SecretKind::Token => {
            format!("{user} {knows} the token \"{}\" of {owner}; {revoke}", safe_or_empty(secret.name))
        }
    }
}

/// Names the secrets that a user knows, each with the command that revokes it.
pub async fn secret_lines(operator: &Operator, user: &UserName, secrets: &[SecretJson<'_>]) -> Vec<String> {
    let names = ChannelNames::of(operator, secrets.iter().filter_map(|secret| secret.channel)).await;
    secrets.iter().map(|secret| secret_line(user, secret, &names)).collect()
}

/// The things that no `user bring-back` returns. The end of sessions and of the password is the purpose of the command.
fn lasting_loss(user: &UserName, leaving: &Leaving) -> Option<String> {
    let tokens = leaving.tokens.iter().filter(|token| token.kind.is_lasting()).count();
    let mut parts = Vec::from_iter(leaving.is_admin.then(|| "the admin's role".to_owned()));
    parts.extend((tokens > 0).then(|| counted(tokens, "token")));
    parts.extend((leaving.scheduled > 0).then(|| counted(leaving.scheduled as usize, "scheduled message")));
    (!parts.is_empty()).then(|| format!("{user} loses for good: {}", parts.join(", ")))
}

/// The removal has succeeded, so a failure only leaves this line out. The admins get a notice, too.
async fn stopped_line(operator: &Operator, user: &UserName) -> Option<String> {
    let all = operator.service().suspensions().await.ok()?;
    let count = all.tokens.iter().filter(|(one, _)| one.cause == TokenCause::Maker(user.clone())).count();
    (count > 0).then(|| format!("Of these secrets, those that can read messages have stopped working: {count}"))
}

pub async fn disable_user(operator: &Operator, user: UserName) -> Result<Output, CommandError> {
    let channels = private_channels::all(operator).await?;
    let leaving = operator.read(ReadLeaving { user: user.clone() }).await?;
    let ended = Removal::from(&*leaving);
    announce(lasting_loss(&user, &leaving).as_slice());

    operator.write(DisableUser { user: user.clone() }).await?;
    let left = private_channels::left_behind(&channels, &user);
    let listed = Vec::from_iter(left.iter().map(|(listed, _)| listed.channel.name.as_str()));
    let mut lines = vec![format!("{user} is signed out everywhere; `bring-back` reactivates the account")];
    lines.extend(ended.admin.then(|| format!("{user} is no longer an admin, even after `bring-back`")));
    lines.extend(ended.join_link.then(|| "The team's join link was revoked".to_owned()));
    if leaving.scheduled > 0 {
        lines.push(format!("Scheduled messages and reminders that are deleted: {}", leaving.scheduled));
    }
    lines.extend(secret_lines(operator, &user, &ended.secrets).await);
    lines.extend(stopped_line(operator, &user).await);
    lines.extend(left.iter().map(|(listed, reason)| private_channels::warning(listed, reason)));
    Ok((json!({ "handle": user.as_str(), "disabled": true, "channels_left_behind": listed, "removal": ended }), lines))
}
