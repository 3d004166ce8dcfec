//! `lockstep user reset`: gives a person the way into their account again, and throws a thief out.

use super::invitations::Link;
use super::leavers::secret_lines;
use super::lookup::account;
use super::suspensions;
use super::target::Output;
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use lockstep_api::v1::leavers::Removal;
use lockstep_api::v1::suspensions::SuspensionList;
use lockstep_chat::{
    Account, Action, CreatePasswordLink, ReadLeaving, ReadTokens, ResetStolen, ResetStolenSince, Suspensions,
    Timestamp, UserName,
};
use lockstep_console::output::complain;
use lockstep_gateway::service::suspensions::start_of_theft;
use serde_json::{Value, json};

/// Says on standard error what still works, because people take a reset for the end of a thief's access.
pub async fn reset(operator: &Operator, handle: &str, is_mailed: bool) -> Result<Output, CommandError> {
    let account = account(operator, handle).await?;
    let user = &account.user;
    let tokens = operator.read(ReadTokens { user: user.clone() }).await?;
    let link = Link::create(operator, user, |link| CreatePasswordLink { user: user.clone(), link }).await?;

    let lasting = tokens.iter().filter(|token| token.kind.is_lasting()).count();
    if account.has_password || lasting > 0 {
        complain(format_args!(
            "lockstep: the password, passkeys and sessions of {user} work until the link is used. Tokens that keep \
             working afterwards: {lasting}. --stolen revokes all of them immediately"
        ));
    }
    Ok(link.finish(operator, is_mailed).await)
}

/// Names what the thief may hold.
fn held_lines(user: &UserName, held: &Suspensions, is_suspended: bool) -> Vec<String> {
    if !is_suspended {
        let names = Vec::from_iter(held.accounts.iter().map(|one| one.account.user.as_str()));
        return vec![format!(
            "Nothing else is suspended, because the upgrade is unfinished. Disable the accounts that {user} has opened: {}",
            if names.is_empty() { "none".to_owned() } else { names.join(", ") }
        )];
    }

    let mut lines = suspensions::lines(held);
    if !lines.is_empty() {
        let head = "The thief may hold these, so they are suspended until you bring them back or replace them:";
        lines.insert(0, head.to_owned());
    }
    lines
}

pub async fn reset_stolen(
    operator: &Operator,
    account: Account,
    since: Option<Timestamp>,
) -> Result<Output, CommandError> {
    let user = &account.user;
    let leaving = operator.read(ReadLeaving { user: user.clone() }).await?;
    let since = start_of_theft(since).ok_or_else(|| {
        CommandError::usage("--since is in the future. Give the earliest day of the theft. Nothing was changed")
    })?;
    let has_suspensions = operator.service().has_suspensions().await?;
    let reset = |link| -> Action {
        let link = CreatePasswordLink { user: user.clone(), link };
        if has_suspensions { ResetStolenSince { link: link.into(), since }.into() } else { ResetStolen(link).into() }
    };
    let (mut answer, mut link_lines) = Link::create(operator, user, reset).await?.finish(operator, false).await;
    if account.is_disabled {
        answer["link"] = Value::Null;
        link_lines = vec![format!("The account stays disabled until you run `lockstep user bring-back {user}`")];
    }

    let mut lines = vec![
        format!(
            "{user} now has no password, two-factor authentication, passkey, session, token, device or email \
             address"
        ),
        format!(
            "Any roles and other permissions that {user} granted have been revoked. Review the other changes: \
             lockstep audit --user {user}"
        ),
    ];
    lines.extend(leaving.ends_join_link.then(|| "The team's join link was revoked".to_owned()));

    let mut secrets = Removal::from(&*leaving).secrets;
    answer["secrets"] = json!(secrets);

    // The link is shown only once, so a failure here must not fail the command.
    match operator.service().held_by_thief(user, since).await {
        Ok(held) => {
            answer["opened"] = held.accounts.iter().map(|one| one.account.user.as_str()).collect();
            let tokens = SuspensionList::from(&held).tokens;
            answer["tokens"] = json!(tokens);

            // The lines about suspensions name these secrets already.
            secrets.retain(|secret| held.accounts.iter().all(|one| one.account.user.as_str() != secret.user));
            secrets.retain(|secret| tokens.iter().all(|token| token.id.0 != secret.id.0));
            lines.extend(held_lines(user, &held, has_suspensions));
        }
        Err(failure) => lines.push(format!(
            "`lockstep user bring-back` lists what is suspended. That has failed just now: {}",
            CommandError::from(failure)
        )),
    }

    lines.extend(secret_lines(operator, user, &secrets).await);
    lines.extend(link_lines);
    Ok((answer, lines))
}
