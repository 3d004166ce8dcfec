//! Checks and sets passwords.
//!
//! Not here: their rules, hashes and pauses (`auth/passwords.rs`).

use super::session::{SignedIn, begin};
use super::sign_in;
use super::sign_in::gate::{Offered, Pass, require_passwords};
use super::sign_in::logins;
use crate::auth::passwords::{Attempt, Verdict};
use crate::auth::{mail_keys, secrets};
use crate::call::{Answered, Call, Context, Http, JsonBody, Reply, Rights, Spec, parameters};
use crate::error::{ApiError, Code, Failure};
use crate::http::caller;
use crate::parse::names;
use actix_web::http::Method;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    AccountAttributes, By, ChangeEmail, EmailChange, Invalid, Password, PeopleRefusal, Proof, ReadAccess, ReadPassword,
    ReadSessionStart, ReadSignIn, SetPassword, SignInRefusal, TokenKind, UsePasswordLink, UserName,
};
use lockstep_protocol::operation::OperationError;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// For this time after its start, a session of single sign-on may do what others need their password for.
const RECENT_US: u64 = 10 * 60 * 1_000_000;

parameters! {
    /// Sets a password, and signs the browser in. This ends the user's other sessions.
    pub(super) struct ChangePassword {}
}

#[derive(Deserialize, ToSchema)]
pub(super) struct NewPassword {
    /// 10 to 200 characters.
    password: String,
    /// The secret of a link. If it is given, `old` is ignored.
    secret: Option<String>,
    /// The caller's current password.
    old: Option<String>,
    /// A one-time code or a recovery code, if the account has a second factor.
    one_time_code: Option<String>,
    /// After `second_factor_needed`: the new secret that `one_time_code` belongs to.
    factor_secret: Option<String>,
}

impl JsonBody for NewPassword {
    const EXAMPLE: &str = r#"{"secret": "lst_...", "password": "..."}"#;
}

impl Call for ChangePassword {
    const SPEC: Spec = Spec::new("set_password", Method::POST, "/v1/password", Rights::Everybody).errors(&[
        Code::DeadLink,
        Code::ManagedByDirectory,
        Code::WrongPassword,
        Code::TooManyTries,
        Code::PasswordsOff,
        Code::CodeNeeded,
        Code::WrongCode,
        Code::SecondFactorNeeded,
    ]);
    type Body = Http<NewPassword>;
    type Answer<'a> = SignedIn<'a>;

    async fn handle(self, context: &Context<'_>, Http { request, body }: Self::Body) -> Answered<Self> {
        require_passwords(context).await?;
        let offered = Offered { code: body.one_time_code.as_deref(), secret: body.factor_secret.as_deref() };
        let (user, (password, pass)) = match (body.secret, body.old) {
            (Some(secret), _) => use_link(context, &secret, &body.password, offered).await?,
            (None, Some(old)) => {
                let user = names::user(caller::of(context.api, &request).await?.user.as_deref())?;
                (user.clone(), replace(context, user, old, &body.password, offered).await?)
            }
            (None, None) => {
                return Err(Invalid::new("old", "is missing: the current password, or a link's secret").into());
            }
        };
        begin(context, &request, user, (Some(password), pass)).await
    }
}

async fn replace(
    context: &Context<'_>,
    user: UserName,
    old: String,
    new: &str,
    offered: Offered<'_>,
) -> Result<(Password, Pass), ApiError> {
    let (_, old) = check_for_session(context, &user, old).await?;
    let old = old.ok_or_else(|| PeopleRefusal::Managed(user.clone()))?;
    let password = context.api.passwords.hash(&user, new).await?;
    let pass = Pass::check(context, &user, offered).await?;
    let set = SetPassword { old: old.clone(), password: password.clone() };
    if let Err(error) = context.write_as((user.clone(), Proof::Gateway), None, set).await {
        let is_replaced = may_have_lost_race(&error) && stored(context, &user).await? != Some(old);
        return Err(if is_replaced { ApiError::WrongPassword } else { error });
    }
    Ok((password, pass))
}

async fn use_link(
    context: &Context<'_>,
    secret: &str,
    new: &str,
    offered: Offered<'_>,
) -> Result<(UserName, (Password, Pass)), ApiError> {
    let link = secrets::hash(secret);
    let user = user_of_link(context, secret).await?;
    let password = context.api.passwords.hash(&user, new).await?;
    let pass = Pass::check(context, &user, offered).await?;
    let set = UsePasswordLink { link: link.into(), password: password.clone() };
    if let Err(error) = context.write_as((user.clone(), Proof::Token(link)), None, set).await {
        if may_have_lost_race(&error) {
            user_of_link(context, secret).await?;
        }
        return Err(error);
    }
    let _ = offer_confirmation(context, &user).await; // The user can also ask for this mail in the settings.
    Ok((user, (password, pass)))
}

/// Mails a confirmation to the address that an admin has named for the invitation.
async fn offer_confirmation(context: &Context<'_>, user: &UserName) -> Result<(), ApiError> {
    if !context.api.outgoing.has_mail() {
        return Ok(());
    }
    let attributes = context.api.service.read(By::trusted(user, ReadAccess)).await?.profile.map(|one| one.attributes);
    if let Some(AccountAttributes { email: None, new_email: Some(address), .. }) = attributes {
        let request =
            ChangeEmail { user: user.clone(), change: EmailChange::Request(address, mail_keys::nonce()?).into() };
        context.write_as((user.clone(), Proof::Gateway), None, request).await?;
    }
    Ok(())
}

/// Whether another request may have used the link, or replaced the old password. A failed vote aborts a write too, so
/// the caller must check.
fn may_have_lost_race(error: &ApiError) -> bool {
    error.is_unauthenticated() || matches!(error, ApiError::Operation { error: OperationError::Aborted, .. })
}

pub(super) async fn user_of_link(context: &Context<'_>, secret: &str) -> Result<UserName, ApiError> {
    let mut token =
        context.api.service.token(secrets::hash(secret)).await.map_err(|failure| match ApiError::from(failure) {
            error if error.is_unauthenticated() => ApiError::DeadLink,
            error => error,
        })?;
    token.id = secrets::link_created_at(secret).unwrap_or(token.id);
    let is_usable = token.kind == TokenKind::Link && !token.is_expired(now());
    if is_usable { Ok(token.user) } else { Err(ApiError::DeadLink) }
}

parameters! {
    /// Names the account of a password link, so that its page can greet the person.
    pub(super) struct CheckLink {}
}

#[derive(Deserialize, ToSchema)]
pub(super) struct LinkSecret {
    secret: String,
}

impl JsonBody for LinkSecret {
    const EXAMPLE: &str = r#"{"secret": "lst_..."}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct LinkOwner {
    handle: String,
    display_name: Option<String>,
}

impl Call for CheckLink {
    const SPEC: Spec = Spec::new("check_link", Method::POST, "/v1/password/link", Rights::Everybody)
        .errors(&[Code::DeadLink])
        .answer_bytes(0);
    type Body = LinkSecret;
    type Answer<'a> = LinkOwner;

    async fn handle(self, context: &Context<'_>, LinkSecret { secret }: LinkSecret) -> Answered<Self> {
        let user = user_of_link(context, &secret).await?;
        let profile = context.api.service.read(By::trusted(&user, ReadAccess)).await?.profile;
        let display_name = profile.and_then(|profile| profile.account.display_name).map(|name| name.to_string());
        Reply::of(&LinkOwner { handle: user.to_string(), display_name })
    }
}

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
    let state = sign_in::state(context, ReadSignIn::User(session.user.clone())).await?;
    if state.is_connected && !state.uses_password() {
        let age_us = match service.read(ReadSessionStart { hash }).await {
            Err(Failure::Operation(OperationError::UpgradeUnfinished)) => now().0.saturating_sub(session.id.0),
            start => now().0.abs_diff(start?.0),
        };
        return if age_us < RECENT_US { Ok(()) } else { Err(SignInRefusal::NotRecent.into()) };
    }
    check(context, &session.user, password.ok_or(ApiError::PasswordNeeded)?).await
}

/// Like `confirm`, but does not ask for a password that would not help.
pub(super) async fn confirm_admin(context: &Context<'_>, password: Option<String>) -> Result<(), ApiError> {
    let confirmed = confirm(context, password).await;
    if confirmed == Err(ApiError::PasswordNeeded) || confirmed == Err(SignInRefusal::NotRecent.into()) {
        context.require_admin().await?;
    }
    confirmed
}

pub(super) async fn stored(context: &Context<'_>, user: &UserName) -> Result<Option<Password>, ApiError> {
    Ok(context.api.service.read(ReadPassword { user: user.clone() }).await?)
}

/// Checks the password of a user who is signed in.
pub(super) async fn check(context: &Context<'_>, user: &UserName, typed: String) -> Result<(), ApiError> {
    let stored = stored(context, user).await?;
    if stored.is_none() && logins::listing(context, user).await?.is_some() {
        let found = logins::check(context, user, &typed).await?;
        return if found.as_ref() == Some(user) { Ok(()) } else { Err(ApiError::WrongPassword) };
    }
    compare(context, user, typed, stored).await.map(drop)
}

/// Returns the account, and its stored hash unless the password is that of LDAP.
///
/// A password that may begin no session counts as wrong. So the answer shows neither that it is right, nor who is an admin.
pub(super) async fn check_for_session(
    context: &Context<'_>,
    user: &UserName,
    typed: String,
) -> Result<(UserName, Option<Password>), ApiError> {
    let is_allowed = sign_in::state(context, ReadSignIn::User(user.clone())).await?.allows_password();
    let stored = stored(context, user).await?;
    if stored.is_none()
        && is_allowed
        && let Some(found) = logins::check(context, user, &typed).await?
    {
        let is_active =
            sign_in::state(context, ReadSignIn::User(found.clone())).await?.account.is_some_and(|one| !one.is_disabled);
        return if is_active { Ok((found, None)) } else { Err(ApiError::WrongPassword) };
    }
    Ok((user.clone(), Some(compare(context, user, typed, stored.filter(|_| is_allowed)).await?)))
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
