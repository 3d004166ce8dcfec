//! Finds the account that an operator means.

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use lockstep_chat::{Account, Profile, UserName};
use lockstep_gateway::service::admins;

/// The account that an operator means. `Bob` means `bob`, unless both exist.
pub async fn account(operator: &Operator, handle: &str) -> Result<Account, CommandError> {
    let typed = parse_handle(handle)?;
    if let Some(account) = find_account(operator, &typed).await? {
        return Ok(account);
    }
    // The store has no index that ignores case.
    let mut all = all_profiles(operator).await?.into_iter().map(|profile| profile.account);
    all.find(|one| one.user.as_str().eq_ignore_ascii_case(typed.as_str()))
        .ok_or_else(|| CommandError::new(format!("there is no user {typed}; `lockstep user list` shows the usernames")))
}

pub async fn active(operator: &Operator, handle: &str) -> Result<UserName, CommandError> {
    let Account { user, is_disabled, .. } = account(operator, handle).await?;
    match is_disabled {
        true => Err(CommandError::new(format!(
            "{user} is disabled; `lockstep user bring-back {user}` makes the account active again"
        ))),
        false => Ok(user),
    }
}

pub fn parse_handle(handle: &str) -> Result<UserName, CommandError> {
    Ok(UserName::new(handle.trim_start_matches('@'))?)
}

pub async fn all_profiles(operator: &Operator) -> Result<Vec<Profile>, CommandError> {
    admins::all_profiles(async |read| operator.read(read).await).await
}

async fn find_account(operator: &Operator, user: &UserName) -> Result<Option<Account>, CommandError> {
    admins::find_account(user, async |read| operator.read(read).await).await
}

pub async fn is_known(operator: &Operator, user: &UserName) -> Result<bool, CommandError> {
    Ok(find_account(operator, user).await?.is_some())
}
