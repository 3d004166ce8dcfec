//! Checks a typed password, at a sign-in or before a dangerous request.

use super::logins;
use crate::auth::passwords::{Attempt, Verdict};
use crate::endpoint::Context;
use crate::error::ApiError;
use crate::service::ClientService;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    Password, Proof, ReadPassword, ReadSessionStart, ReadSignIn, SignInRefusal, TokenHash, TokenKind, UserName,
};

/// For this time after its start, a session of single sign-on may do what others need their password for.
const RECENT_US: u64 = 10 * 60 * 1_000_000;

/// Requires the password if the caller is a browser's session. Otherwise a minute at somebody's browser would be enough
/// for lasting access. Programs and the users of a sign-in proxy have no password to give.
pub async fn confirm(context: &Context<'_>, password: Option<String>) -> Result<(), ApiError> {
    let Proof::Token(hash) = context.caller.proof else { return Ok(()) };
    let service = &context.api.service;
    if service.resolve_token(hash).await?.kind != TokenKind::Browser {
        return Ok(());
    }
    // The cache may have a revoked session, which must not test passwords.
    let session = service.valid_token(hash).await?;
    let state = service.read_as_operator(ReadSignIn::User(session.user.clone())).await?;
    if state.is_connected && !state.uses_password() {
        let age_us = session_age_us(service, hash).await?;
        return if age_us < RECENT_US { Ok(()) } else { Err(SignInRefusal::NotRecent.into()) };
    }
    check(context, &session.user, password.ok_or(ApiError::PasswordNeeded)?).await
}

async fn session_age_us(service: &ClientService, hash: TokenHash) -> Result<u64, ApiError> {
    let start = service.read(ReadSessionStart { hash }).await?;
    Ok(now().0.abs_diff(start.0))
}

/// Like `confirm`, but does not ask for a password that would not help.
pub async fn confirm_admin(context: &Context<'_>, password: Option<String>) -> Result<(), ApiError> {
    let confirmed = confirm(context, password).await;
    if confirmed == Err(ApiError::PasswordNeeded) || confirmed == Err(SignInRefusal::NotRecent.into()) {
        context.require_admin().await?;
    }
    confirmed
}

/// Like `confirm_admin`, but a founder who is still alone, and has just signed in, needs no password.
pub async fn confirm_unless_founder(context: &Context<'_>, password: Option<String>) -> Result<(), ApiError> {
    let confirmed = confirm_admin(context, password).await;
    let (Err(ApiError::PasswordNeeded), Proof::Token(hash)) = (&confirmed, context.caller.proof) else {
        return confirmed;
    };

    let service = &context.api.service;
    service.valid_token(hash).await?;
    let is_recent = session_age_us(service, hash).await? < RECENT_US;
    if is_recent && service.only_person().await?.is_some() { Ok(()) } else { confirmed }
}

pub async fn stored(context: &Context<'_>, user: &UserName) -> Result<Option<Password>, ApiError> {
    Ok(context.api.service.read(ReadPassword { user: user.clone() }).await?)
}

/// Checks the password of a user who is signed in.
pub async fn check(context: &Context<'_>, user: &UserName, typed: String) -> Result<(), ApiError> {
    let stored = stored(context, user).await?;
    if stored.is_none() && logins::listing(context, user).await?.is_some() {
        let found = logins::check(context, user, &typed).await?;
        return if found.as_ref() == Some(user) { Ok(()) } else { Err(ApiError::WrongPassword) };
    }
    compare(context, user, typed, stored).await.map(drop)
}

/// Returns the account, and its stored hash unless the password is that of LDAP.
///
/// If the user may not sign in with a password, any password counts as wrong. So the answer reveals neither that the
/// password is right, nor which users are admins.
pub async fn check_for_session(
    context: &Context<'_>,
    user: &UserName,
    typed: String,
) -> Result<(UserName, Option<Password>), ApiError> {
    let service = &context.api.service;
    let is_allowed = service.read_as_operator(ReadSignIn::User(user.clone())).await?.allows_password();
    let stored = stored(context, user).await?;
    if stored.is_none()
        && is_allowed
        && let Some(found) = logins::check(context, user, &typed).await?
    {
        let account = service.read_as_operator(ReadSignIn::User(found.clone())).await?.account;
        let is_active = account.is_some_and(|account| !account.is_disabled);
        return if is_active { Ok((found, None)) } else { Err(ApiError::WrongPassword) };
    }
    let stored = if is_allowed { stored } else { None };
    Ok((user.clone(), Some(compare(context, user, typed, stored).await?)))
}

async fn compare(
    context: &Context<'_>,
    user: &UserName,
    typed: String,
    stored: Option<Password>,
) -> Result<Password, ApiError> {
    let attempt = Attempt { user: user.clone(), address: context.address, typed, stored: stored.clone() };
    match context.api.passwords.check(attempt).await? {
        Verdict::Right => stored.ok_or(ApiError::WrongPassword),
        Verdict::Wrong { begins_pauses } => {
            if begins_pauses {
                context.api.service.report_pause(user, context.address);
            }
            Err(ApiError::WrongPassword)
        }
    }
}
