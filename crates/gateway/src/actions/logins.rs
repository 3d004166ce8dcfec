//! Finds the account that a typed name means, and checks a password at the team's LDAP server.
//!
//! An account with a password of its own never uses LDAP. So an admin with one gets in while that server is down.

use super::passwords::stored;
use crate::auth::passwords::Verdict;
use crate::endpoint::Context;
use crate::error::ApiError;
use crate::maintenance::directory::Directory;
use crate::provisioning::ldap::{self, SyncError};
use lockstep_chat::{Label, Listing, ReadAddressOwner, ReadListings, Source, UserName};
use lockstep_parse::names;

/// A handle, a login of LDAP, or an address. `Ada` means `ada`, unless `Ada` has a password. Such an account keeps a
/// name from the time before accounts were turned on.
pub async fn resolve_login(context: &Context<'_>, typed: &str) -> Result<UserName, ApiError> {
    let service = &context.api.service;
    let typed = match names::handle(typed) {
        Ok(handle) => handle,
        // A login of LDAP may have any letters.
        Err(_) if service.read_metadata::<Directory>().await?.ldap.is_some() => {
            let login = Label::new(typed.trim()).map_err(|_| ApiError::WrongPassword)?;
            return with_login(context, login.as_str()).await?.ok_or(ApiError::WrongPassword);
        }
        Err(invalid) => return Err(invalid.into()),
    };
    let lower = UserName::new(&typed.as_str().to_ascii_lowercase())?;
    for user in [&typed, &lower] {
        if stored(context, user).await?.is_some() {
            return Ok(user.clone());
        }
    }
    if let Some(user) = with_login(context, typed.as_str()).await? {
        return Ok(user);
    }
    let Ok(address) = names::email(typed.as_str()) else { return Ok(lower) };
    Ok(service.read_as_operator(ReadAddressOwner { address }).await?.unwrap_or(lower))
}

async fn with_login(context: &Context<'_>, login: &str) -> Result<Option<UserName>, ApiError> {
    let read = ReadListings::WithLogin(Source::Ldap, login.to_owned());
    Ok(context.api.service.read_as_operator(read).await?.pop().map(|listing| listing.user))
}

/// The user's listing, if it is from LDAP.
pub async fn listing(context: &Context<'_>, user: &UserName) -> Result<Option<Listing>, ApiError> {
    let found = context.api.service.read_as_operator(ReadListings::OfUser(user.clone())).await?.pop();
    Ok(found.filter(|listing| listing.source == Source::Ldap))
}

/// The account whose password of LDAP this is. For a new colleague, `user` is only the login. `None` without LDAP.
pub async fn check(context: &Context<'_>, user: &UserName, typed: &str) -> Result<Option<UserName>, ApiError> {
    let service = context.api.service.clone();
    let Some(settings) = service.read_metadata::<Directory>().await?.ldap else { return Ok(None) };
    let login = listing(context, user).await?.map_or_else(|| user.to_string(), |listing| listing.person.login);
    let password = typed.to_owned();
    let ask = async move { ldap::sign_in(&service, &settings.server, &login, &password).await.map_err(failed) };
    let (verdict, found) = context.api.passwords.check_remote(user, context.address, ask).await?;
    if verdict == (Verdict::Wrong { begins_pauses: true }) {
        context.api.service.report_pause(user, context.address);
    }
    found.map(Some).ok_or(ApiError::WrongPassword)
}

/// The caller has not signed in, so only the log gets the cause.
fn failed(error: SyncError) -> ApiError {
    if let SyncError::Cluster(failure) = error {
        return failure.into();
    }
    log::warn!("LDAP: a sign-in has failed: {error}");
    ApiError::DirectoryFailed(
        "the company's directory cannot check your password now. Try again later, or tell your admin".into(),
    )
}
