//! `lockstep user disable`: ends a person's access, and names what is left to do.

use super::private_channels;
use super::target::Output;
use crate::cli::common::CommandError;
use crate::cli::common::confirmation::announce;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::{counted, field};
use lockstep_api::v1::leavers::Removal;
use lockstep_chat::{DisableUser, Leaving, ReadLeaving, TokenCause, UserName};
use serde_json::{Value, json};

fn secret_line(user: &UserName, secret: &Value) -> String {
    let [owner, id, name, channel] = ["user", "id", "name", "channel"].map(|name| field(secret, name));
    let knows = if secret["certain"] == true { "knows" } else { "may know" };
    match secret["kind"].as_str() {
        Some("app") => {
            format!("{user} {knows} the secrets of the app {owner}; replace them: lockstep app renew {owner}")
        }
        Some("webhook") => format!("{user} {knows} a webhook of {channel}; end it: lockstep token revoke {owner} {id}"),
        _ => format!("{user} {knows} the token \"{name}\" of {owner}; end it: lockstep token revoke {owner} {id}"),
    }
}

/// Names the secrets in the JSON of a `Removal`, each with the command that ends it.
pub fn secret_lines(user: &UserName, removal: &Value) -> Vec<String> {
    removal["secrets"].as_array().into_iter().flatten().map(|secret| secret_line(user, secret)).collect()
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
    let ended = json!(Removal::from(&*leaving));
    announce(lasting_loss(&user, &leaving).as_slice());

    operator.write(DisableUser { user: user.clone() }).await?;
    let left = private_channels::left_behind(&channels, &user);
    let listed = Vec::from_iter(left.iter().map(|(listed, _)| listed.channel.name.as_str()));
    let mut lines = vec![format!("{user} is signed out everywhere; `bring-back` opens the account again")];
    lines.extend((ended["admin"] == true).then(|| format!("{user} is no admin any more, also after `bring-back`")));
    lines.extend((ended["join_link"] == true).then(|| "The team's join link has ended".to_owned()));
    if leaving.scheduled > 0 {
        lines.push(format!("Scheduled messages and reminders that are deleted: {}", leaving.scheduled));
    }
    lines.extend(secret_lines(&user, &ended));
    lines.extend(stopped_line(operator, &user).await);
    lines.extend(left.iter().map(|(listed, reason)| private_channels::warning(listed, reason)));
    Ok((json!({ "handle": user.as_str(), "disabled": true, "channels_left_behind": listed, "removal": ended }), lines))
}
