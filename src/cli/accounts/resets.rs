//! `lockstep user reset` and `lockstep user bring-back`: give a person the way into their account again.

use super::invitations::Link;
use super::leavers::secret_lines;
use super::lookup::account;
use super::target::{Output, Target};
use crate::cli::common::CommandError;
use crate::cli::common::confirmation::announce;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::{moment, safe};
use lockstep_api::v1::leavers::Removal;
use lockstep_chat::{
    Account, BringBack, CreatePasswordLink, ReadLeaving, ReadTokens, ReadWithheld, ResetStolen, UserName,
    WithheldAccess,
};
use lockstep_console::output::complain;
use lockstep_gateway::service::theft::THEFT_DAYS;
use lockstep_parse::instants::instant;
use serde_json::json;

/// Says on standard error what still works, because people take a reset for the end of a thief's access.
pub async fn reset(operator: &Operator, handle: &str, is_mailed: bool) -> Result<Output, CommandError> {
    let account = account(operator, handle).await?;
    let user = &account.user;
    let returns = format!("{user} was removed, and this link opens the account with its conversations again");
    announce(account.is_disabled.then_some(returns).as_slice());

    let tokens = operator.read(ReadTokens { user: user.clone() }).await?;
    let link = Link::create(operator, user, |link| CreatePasswordLink { user: user.clone(), link }).await?;

    let lasting = tokens.iter().filter(|token| token.kind.is_lasting()).count();
    if account.has_password || lasting > 0 {
        complain(format_args!(
            "lockstep: the password, passkeys and sessions of {user} work until the link is used. \
             Tokens that work afterwards, too: {lasting}. --stolen ends all of them at once"
        ));
    }
    Ok(link.finish(operator, is_mailed).await)
}

fn opened_line(user: &UserName, opened: &[Account]) -> String {
    let name = |account: &Account| format!("{}{}", account.user, if account.is_admin { " (admin)" } else { "" });
    format!(
        "In the last {THEFT_DAYS} days, {user} has added, promoted or made a password link for: {}. \
         Disable or reset each one that the thief may hold",
        Vec::from_iter(opened.iter().map(name)).join(", ")
    )
}

pub async fn reset_stolen(operator: &Operator, user: UserName) -> Result<Output, CommandError> {
    let leaving = operator.read(ReadLeaving { user: user.clone() }).await?;
    let ended = json!(Removal::from(&*leaving));
    let reset = |link| ResetStolen(CreatePasswordLink { user: user.clone(), link });
    let (mut answer, link_lines) = Link::create(operator, &user, reset).await?.finish(operator, false).await;

    let mut lines = vec![
        format!("{user} has no password, second factor, passkey, session, token, device or e-mail address now"),
        format!("See what the thief has done: lockstep audit --user {user}"),
    ];
    lines.extend(leaving.ends_join_link.then(|| "The team's join link has ended".to_owned()));
    lines.extend(secret_lines(&user, &ended));

    // The link is shown only once, so a failure from here on must not fail the command.
    match operator.service().opened_by(&user).await {
        Ok(opened) => {
            lines.extend((!opened.is_empty()).then(|| opened_line(&user, &opened)));
            answer["opened"] = opened.iter().map(|account| account.user.as_str()).collect();
        }
        Err(failure) => {
            let failure = CommandError::from(failure);
            lines.push(format!(
                "Look in the audit trail for the accounts that {user} has opened. The search has failed: {failure}"
            ));
        }
    }
    lines.extend(link_lines);
    answer["secrets"] = ended["secrets"].clone();
    Ok((answer, lines))
}

fn parts(access: &WithheldAccess) -> String {
    let mut parts = Vec::new();
    parts.extend(access.is_admin.then(|| "the admin's role".to_owned()));
    parts.extend(access.has_credentials.then(|| "the password and passkeys".to_owned()));
    parts.extend((access.tokens > 0).then(|| format!("tokens: {}", access.tokens)));
    parts.join(", ")
}

fn list(all: &[WithheldAccess]) -> Output {
    let line = |access: &WithheldAccess| {
        let state = if access.is_active { "active again" } else { "inactive" };
        format!("{}  {state}  until {}  {}", access.user, moment(&instant(access.until)), parts(access))
    };

    let mut lines = Vec::from_iter(all.iter().map(line));
    lines.extend(all.is_empty().then(|| "Nothing is withheld".to_owned()));
    (json!({ "withheld": Vec::from_iter(all.iter().map(|access| access.user.as_str())) }), lines)
}

/// One refusal does not stop the other names.
pub async fn bring_back(target: &Target, handles: &[String]) -> Result<Output, CommandError> {
    let operator = target.operator()?;
    let all = operator.read(ReadWithheld).await?;
    if handles.is_empty() {
        return Ok(list(&all));
    }

    let mut returned = Vec::new();
    let mut lines = Vec::new();
    let mut failures = Vec::new();
    for handle in handles {
        let written = async {
            let user = account(&operator, handle).await?.user;
            operator.write(BringBack { user: user.clone() }).await.map(|_| user)
        };
        match written.await {
            Ok(user) => {
                let parts = all.iter().find(|access| access.user == user).map(parts).unwrap_or_default();
                lines.push(format!("{user} has back: {parts}"));
                returned.push(user.to_string());
            }
            Err(failure) => failures.push(failure.to_string()),
        }
    }

    if failures.is_empty() {
        return Ok((json!({ "handles": returned }), lines));
    }
    for line in &lines {
        complain(format_args!("lockstep: {}", safe(line)));
    }
    Err(CommandError::new(failures.join("\n")))
}
