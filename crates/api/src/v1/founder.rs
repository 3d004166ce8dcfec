//! Lets the founder choose a username at their first link.
//!
//! A new server makes the account `admin`, on which scripts rely, and a username never changes. So the founder gets a
//! second account, and the first one is disabled and then deleted. After a failure before it is disabled, `admin` has
//! the new password.

use lockstep_chat::{
    AddUser, DeleteFirstAccount, DisableUser, Invalid, Password, Proof, TokenHash, UsePasswordLink, UserName,
};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::endpoint::Context;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::service::admins::all_profiles;

/// Nothing belongs to an account that was never used, and that has never had a colleague.
pub(super) async fn may_choose_handle(context: &Context<'_>, user: &UserName) -> Result<bool, ApiError> {
    if *user != UserName::first_account() {
        return Ok(false);
    }

    let only = context.api.service.only_person().await?;
    Ok(only.is_some_and(|account| account.user == *user && account.is_admin && !account.was_used()))
}

/// A username as a person types it.
pub(super) fn typed_handle(typed: &str) -> Result<UserName, ApiError> {
    let user = UserName::handle(&typed.trim().trim_start_matches('@').to_ascii_lowercase())?;
    if user.is_reserved() {
        return Err(Invalid::new("handle", "has a special meaning here; choose another one").into());
    }
    Ok(user)
}

/// `None` if the link's owner keeps their username.
pub(super) async fn new_handle(
    context: &Context<'_>,
    owner: &UserName,
    typed: Option<&str>,
) -> Result<Option<UserName>, ApiError> {
    let Some(wanted) = typed.filter(|typed| *typed != owner.as_str()).map(typed_handle).transpose()? else {
        return Ok(None);
    };
    if !may_choose_handle(context, owner).await? {
        return Err(Invalid::new("handle", "can be chosen only by the first person of a team; leave it out").into());
    }
    if wanted == *owner {
        return Ok(None);
    }

    // A bot or a removed person may have it. `move_to` would learn that only after the link is used.
    let all = all_profiles(async |read| context.api.service.read_as_operator(read).await).await?;
    if all.iter().any(|other| other.account.user == wanted) {
        return Err(Invalid::new("handle", "is taken; choose another one").into());
    }
    Ok(Some(wanted))
}

pub(super) async fn move_to(
    context: &Context<'_>,
    former: UserName,
    user: &UserName,
    password: &Password,
) -> Result<(), ApiError> {
    let service = &context.api.service;
    let link = TokenHash(secrets::random()?);
    service.write_as_operator(AddUser { user: user.clone(), is_admin: true, link: link.into() }).await?;

    let set = UsePasswordLink { link: link.into(), password: password.clone() };
    context.write_as((user.clone(), Proof::Token(link)), None, set).await?;
    service.write_as_operator(DisableUser { user: former }).await?;

    // The link is used up, so a disabled account that stays must not keep the founder from signing in.
    if let Err(error) = service.write_as_operator(DeleteFirstAccount).await {
        log::warn!("the first account `admin` stays as a removed person: {error:?}");
    }
    Ok(())
}
