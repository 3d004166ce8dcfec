//! Sign-in. Scripts cannot add headers to a web socket, so a browser identifies its user with a cookie.
//!
//! In an open cluster the cookie holds an unverified handle. After a sign-in with a password, in any cluster, it holds
//! a token for this browser.
//!
//! Not here: the cookies (`cookies.rs`), the end of a session (`tokens.rs`), and identifying the caller (`caller.rs`).

use crate::call::routes::Call;
use crate::error::ApiError;
use crate::guards::passwords::{Attempt, Verdict};
use crate::http::caller::{self, Caller};
use crate::http::cookies::{self, Identity};
use crate::parse::instants::now;
use crate::parse::names;
use crate::server::dispatch::ClientApi;
use crate::v1::accounts;
use actix_web::{HttpRequest, HttpResponse, web};
use lockstep_protocol::operation::{
    Account, CreateToken, Found, Invalid, OperationError, Password, Proof, Query, ReadAccess, ReadPassword,
    RevokeToken, SetPassword, TokenKind, UsePasswordLink, UserName,
};
use serde::Deserialize;
use serde_json::{Value, json};
use std::time::Duration;

/// The timeout for `Query::Access`. The page must also open while there is no primary.
const TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Deserialize)]
struct SignIn {
    handle: String,
    #[serde(default)]
    password: Option<String>,
}

#[derive(Deserialize)]
struct NewPassword {
    password: String,
    /// The secret of a password link. If it is given, `old` is ignored.
    #[serde(default)]
    secret: Option<String>,
    /// The current password.
    #[serde(default)]
    old: Option<String>,
}

pub async fn answer(
    api: &ClientApi,
    call: Call,
    request: &HttpRequest,
    payload: web::Payload,
) -> Result<HttpResponse, ApiError> {
    if call == Call::Session {
        return get_session(api, request).await;
    }
    api.origins.refuse_cross_site(request.headers())?;
    match call {
        Call::SignOut => sign_out(api, request).await,
        Call::SetPassword => {
            let expected = r#"{"secret": "lst_...", "password": "..."}"#;
            set_password(api, request, accounts::body(api, request, payload, expected).await?).await
        }
        _ => sign_in(api, request, accounts::body(api, request, payload, r#"{"handle": "ada"}"#).await?).await,
    }
}

/// Whether the cluster is closed, and the account of a caller with a proof.
type Access = (bool, Option<Account>);

/// None if the cluster gives no answer within `TIMEOUT`, or fails with an error other than `Unauthenticated`.
async fn access(api: &ClientApi, caller: &Caller<'_>) -> Result<Option<Access>, ApiError> {
    let asked =
        tokio::time::timeout(TIMEOUT, api.service.read(caller.attach_if_authenticated(Query::Access(ReadAccess))?))
            .await;
    match asked {
        Ok(Ok(reading)) => match &reading.found {
            Found::Access { is_closed, account } => Ok(Some((*is_closed, account.clone()))),
            _ => Err(ApiError::Internal("unexpected answer type for a query")),
        },
        Ok(Err(failure)) => {
            let error = ApiError::from(failure);
            if error.is_unauthenticated() { Err(error) } else { Ok(None) }
        }
        Err(_) => Ok(None),
    }
}

/// Answers `GET /v1/session`.
async fn get_session(api: &ClientApi, request: &HttpRequest) -> Result<HttpResponse, ApiError> {
    let (caller, access) = match known(api, request).await {
        // The token is invalid, so the browser must sign in again.
        Err(error) if error.is_unauthenticated() => (Caller::default(), access(api, &Caller::default()).await?),
        known => known?,
    };
    Ok(HttpResponse::Ok().json(session_json(api, caller, access)))
}

fn session_json(api: &ClientApi, caller: Caller<'_>, access: Option<Access>) -> Value {
    let is_unknown = access.is_none();
    let (is_closed, account) = access.unwrap_or((api.service.is_closed(), None));
    let is_believed = caller.proof != Proof::Claimed || !is_closed;
    // Without a primary the account is unknown, so a caller with a proof is assumed to have one.
    let has_account = account.is_some() || (is_unknown && caller.proof != Proof::Claimed);
    json!({
        "user": caller.user.filter(|_| is_believed),
        "account": has_account,
        "display_name": account.as_ref().and_then(|account| Some(account.display_name.as_ref()?.as_str())),
        "admin": account.is_some_and(|account| account.is_admin),
        // The page shows its buttons for edits only if this is true.
        "edits": is_closed || has_account || api.rules.edits,
        "cluster": if is_closed { "closed" } else { "open" },
    })
}

async fn known<'a>(api: &ClientApi, request: &'a HttpRequest) -> Result<(Caller<'a>, Option<Access>), ApiError> {
    let caller = caller::of(api, request).await?;
    let access = access(api, &caller).await?;
    Ok((caller, access))
}

async fn sign_out(api: &ClientApi, request: &HttpRequest) -> Result<HttpResponse, ApiError> {
    revoke_session(api, request).await?;
    Ok(signed_in(api, None, Identity::Nobody))
}

/// Revokes the session in the request's cookie. An ended session is revoked, too: the clock may be wrong.
async fn revoke_session(api: &ClientApi, request: &HttpRequest) -> Result<(), ApiError> {
    let Some(hash) = caller::cookie_token(api, request.headers()) else { return Ok(()) };
    let revoked = async {
        let token = api.service.stored_token(hash).await?;
        if token.kind == TokenKind::Browser {
            let revoke = RevokeToken { user: token.user.clone(), id: token.id };
            accounts::write(api, None, (token.user, Proof::Token(hash)), revoke).await?;
        }
        Ok::<(), ApiError>(())
    };
    // An unauthenticated token is revoked already.
    revoked.await.or_else(|error| if error.is_unauthenticated() { Ok(()) } else { Err(error) })
}

fn signed_in(api: &ClientApi, user: Option<&UserName>, identity: Identity<'_>) -> HttpResponse {
    let mut response = HttpResponse::Ok();
    cookies::set(api, &mut response, identity);
    response.json(json!({ "user": user.map(UserName::as_str) }))
}

async fn sign_in(api: &ClientApi, request: &HttpRequest, asked: SignIn) -> Result<HttpResponse, ApiError> {
    let user = names::handle(&asked.handle)?;
    let Some(password) = asked.password else {
        if access(api, &Caller::default()).await?.is_some_and(|(is_closed, _)| is_closed) {
            return Err(Invalid::new("password", "is missing, and this cluster asks for it").into());
        }
        revoke_session(api, request).await?;
        return Ok(signed_in(api, Some(&user), Identity::User(user.as_str())));
    };
    let user = account_meant(api, user).await?;
    let checked = check(api, request, &user, password).await?;
    begin(api, request, user, checked).await
}

/// `Ada` means `ada`, unless `Ada` has a password. Such an account keeps a name from the time of the open cluster.
async fn account_meant(api: &ClientApi, typed: UserName) -> Result<UserName, ApiError> {
    let lower = UserName::new(&typed.as_str().to_ascii_lowercase())?;
    Ok(if lower != typed && stored(api, &typed).await?.is_some() { typed } else { lower })
}

/// Requires the password if the caller is a browser's session. Otherwise a minute at somebody's browser would be enough
/// for lasting access. Programs and the users of a sign-in proxy have no password to give.
pub(crate) async fn confirm(
    api: &ClientApi,
    request: &HttpRequest,
    proof: Proof,
    password: Option<String>,
) -> Result<(), ApiError> {
    let Proof::Token(hash) = proof else { return Ok(()) };
    if api.service.resolve_token(hash).await?.kind != TokenKind::Browser {
        return Ok(());
    }
    // The cache may have a revoked session, which must not test passwords.
    let user = api.service.valid_token(hash).await?.user;
    check(api, request, &user, password.ok_or(ApiError::PasswordNeeded)?).await.map(drop)
}

async fn stored(api: &ClientApi, user: &UserName) -> Result<Option<Password>, ApiError> {
    let reading = api.service.read(Query::Password(ReadPassword { user: user.clone() })).await?;
    let Found::Password(stored) = &reading.found else {
        return Err(ApiError::Internal("unexpected answer type for a password query"));
    };
    Ok(stored.clone())
}

/// Checks a password, and returns its stored hash.
async fn check(
    api: &ClientApi,
    request: &HttpRequest,
    user: &UserName,
    password: String,
) -> Result<Password, ApiError> {
    let stored = stored(api, user).await?;
    let attempt =
        Attempt { user: user.clone(), address: api.proxies.client(request), typed: password, stored: stored.clone() };
    match api.passwords.check(attempt).await? {
        Verdict::Right => stored.ok_or(ApiError::WrongPassword),
        Verdict::Wrong { begins_pauses } => {
            if begins_pauses {
                api.service.report_pause(user, api.proxies.client(request));
            }
            Err(ApiError::WrongPassword)
        }
    }
}

/// Begins the session of a user whose password was checked. The password is read again after the token is created, so a
/// concurrent password change also ends this session.
async fn begin(
    api: &ClientApi,
    request: &HttpRequest,
    user: UserName,
    checked: Password,
) -> Result<HttpResponse, ApiError> {
    revoke_session(api, request).await?;
    let token = caller::generate_token()?;
    let create =
        CreateToken { user: user.clone(), token: caller::hash(&token).into(), kind: TokenKind::Browser.into() };
    let id = accounts::write(api, None, (user.clone(), Proof::Gateway), create).await?;
    if stored(api, &user).await? != Some(checked) {
        let revoke = RevokeToken { user: user.clone(), id };
        accounts::write(api, None, (user, Proof::Gateway), revoke).await?;
        return Err(ApiError::WrongPassword);
    }
    api.service.report_sign_in(&user, id, api.proxies.client(request)).await;
    Ok(signed_in(api, Some(&user), Identity::Token(&token)))
}

async fn set_password(api: &ClientApi, request: &HttpRequest, asked: NewPassword) -> Result<HttpResponse, ApiError> {
    let old = match (asked.secret, asked.old) {
        (Some(secret), _) => return use_link(api, request, &secret, &asked.password).await,
        (None, Some(old)) => old,
        (None, None) => return Err(Invalid::new("old", "is missing: the current password, or a link's secret").into()),
    };
    let user = names::user(caller::of(api, request).await?.user.as_deref())?;
    let old = check(api, request, &user, old).await?;
    let password = api.passwords.hash(&user, &asked.password).await?;
    let action = SetPassword { old: old.clone(), password: password.clone() };
    if let Err(error) = accounts::write(api, None, (user.clone(), Proof::Gateway), action).await {
        let is_replaced = may_have_lost_race(&error) && stored(api, &user).await? != Some(old);
        return Err(if is_replaced { ApiError::WrongPassword } else { error });
    }
    begin(api, request, user, password).await
}

async fn use_link(
    api: &ClientApi,
    request: &HttpRequest,
    secret: &str,
    password: &str,
) -> Result<HttpResponse, ApiError> {
    let (link, user) = (caller::hash(secret), user_of_link(api, secret).await?);
    let password = api.passwords.hash(&user, password).await?;
    let action = UsePasswordLink { link: link.into(), password: password.clone() };
    if let Err(error) = accounts::write(api, None, (user.clone(), Proof::Token(link)), action).await {
        if may_have_lost_race(&error) {
            user_of_link(api, secret).await?;
        }
        return Err(error);
    }
    begin(api, request, user, password).await
}

/// Whether another request may have used the link, or replaced the old password. A failed vote aborts a write too, so
/// the caller must check.
fn may_have_lost_race(error: &ApiError) -> bool {
    error.is_unauthenticated() || matches!(error, ApiError::Operation { error: OperationError::Aborted, .. })
}

async fn user_of_link(api: &ClientApi, secret: &str) -> Result<UserName, ApiError> {
    let mut token = api.service.token(caller::hash(secret)).await.map_err(|failure| match ApiError::from(failure) {
        error if error.is_unauthenticated() => ApiError::DeadLink,
        error => error,
    })?;
    token.id = caller::link_created_at(secret).unwrap_or(token.id);
    let is_usable = token.kind == TokenKind::Link && !token.is_expired(now());
    if is_usable { Ok(token.user) } else { Err(ApiError::DeadLink) }
}
