//! Sign-in. Scripts cannot add headers to a WebSocket, so a browser identifies its user with a cookie.
//!
//! In a cluster without accounts, the cookie holds an unverified username. After a sign-in with a password, in any
//! cluster, it holds a token for this browser.
//!
//! Not here: passwords (`passwords.rs`), the cookies (`http/cookies.rs`), and the expiry of a session
//! (`service/tokens.rs`).

use super::sign_in;
use super::sign_in::gate::{Offered, Pass, require_passwords};
use super::sign_in::sign_in_rules::RulesJson;
use actix_web::HttpRequest;
use actix_web::http::Method;
use lockstep_chat::{
    Access, ChangePager, CreateToken, DeviceAddress, Invalid, Label, PagerBy, PagerChange, Password, Proof, ReadAccess,
    ReadHasOnCall, ReadPagers, ReadSignIn, ReadTeamName, RevokeToken, SignInRules, TokenId, TokenKind, UserName,
};
use lockstep_gateway::actions::logins::resolve_login;
use lockstep_gateway::actions::passwords::{check_for_session, stored};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Http, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::http::caller;
use lockstep_gateway::http::cookies::{self, Identity};
use lockstep_gateway::json::accounts::AttributesJson;
use lockstep_gateway::service::Caller;
use lockstep_parse::names;
use serde::{Deserialize, Serialize};
use std::ops::Not;
use std::sync::atomic::Ordering;
use utoipa::ToSchema;

/// None if the cluster gives no response in time, or fails with an error other than `Unauthenticated`. The web app must
/// also open while there is no primary.
async fn access(context: &Context<'_>, caller: &Caller<'_>) -> Result<Option<Access>, ApiError> {
    match context.api.service.while_fit(context.api.service.read(caller.attach_if_authenticated(ReadAccess)?)).await {
        Some(Err(failure)) if failure.is_unauthenticated() => Err(failure.into()),
        answered => Ok(answered.and_then(Result::ok)),
    }
}

async fn rules(context: &Context<'_>) -> Option<RulesJson> {
    let rules = context.api.service.while_fit(sign_in::state(context, ReadSignIn::Rules)).await?.ok()?.rules;
    if rules == SignInRules::default() {
        return None;
    }
    context.api.service.while_fit(RulesJson::complete(context, &rules)).await?.ok()
}

async fn has_on_call(context: &Context<'_>) -> bool {
    context.caller.proven().is_some()
        && context.api.service.while_fit(context.read(ReadHasOnCall)).await == Some(Ok(true))
}

parameters! {
    /// Shows who the caller is, and whether sign-in is required. An invalid token counts as no token.
    ///
    /// When many people open the web app at once, the gateway admits them in groups. To join the queue, send
    /// `Lockstep-Arrival: first` on the first request, and omit the header after a 200. The status 429 with
    /// `wait_your_turn` means that the request was not admitted within 500 ms (10 s for `again`), or, with
    /// `Retry-After: 5`, that the queue is full. Repeat the request with `Lockstep-Arrival: again`: at once if `first`
    /// got `Retry-After: 1`, and otherwise after `Retry-After` plus a random 0 to 50%. The user keeps their place for
    /// 60 s after each request.
    ///
    /// Requests without the header, without a valid sign-in, or on a WebSocket pass at once. So do all requests while
    /// the gateway shuts down, cannot reach the primary, or is excluded for being slow.
    pub(super) struct GetSession {}
}

#[derive(Serialize, ToSchema)]
pub(super) struct Session<'a> {
    /// Null if the caller must sign in.
    user: Option<&'a str>,
    /// Whether the user has an account.
    account: bool,
    display_name: Option<&'a str>,
    admin: bool,
    /// Whether the user may edit and delete messages.
    edits: bool,
    /// `closed` if sign-in is required, and otherwise `open`.
    cluster: &'a str,
    /// Whether other machines can use the cluster without signing in.
    #[serde(skip_serializing_if = "Not::not")]
    exposed: bool,
    /// The team's name, also before the sign-in.
    #[serde(skip_serializing_if = "Option::is_none")]
    team: Option<&'a str>,
    /// Whether this gateway sends email.
    #[serde(skip_serializing_if = "Not::not")]
    mail: bool,
    /// Whether the machines have host names of their own. `POST /v1/session/tickets` lists them.
    #[serde(skip_serializing_if = "Not::not")]
    machine_names: bool,
    /// Whether the caller can use `GET /v1/me/changes` and `PUT /v1/me/read`.
    #[serde(skip_serializing_if = "Not::not")]
    changes: bool,
    /// Whether an on-call team exists.
    #[serde(skip_serializing_if = "Not::not")]
    on_call: bool,
    /// Absent if the team has only passwords, and does not require two-factor authentication.
    #[serde(skip_serializing_if = "Option::is_none")]
    sign_in: Option<RulesJson>,
    /// The host name that the team's passkeys belong to. Absent where they cannot work.
    #[serde(skip_serializing_if = "Option::is_none")]
    passkey_host: Option<String>,
    #[serde(flatten)]
    attributes: AttributesJson,
}

impl<'a> Session<'a> {
    fn of(context: &Context<'_>, caller: &'a Caller<'_>, access: Option<&'a Access>) -> Self {
        let has_accounts = access.map_or_else(|| context.api.service.has_accounts(), |access| access.has_accounts);
        let profile = access.and_then(|access| access.profile.as_ref());
        let account = profile.map(|profile| &profile.account);
        // Without a primary the account is unknown, so a caller with a proof is assumed to have one.
        let has_account = account.is_some() || (access.is_none() && caller.proof != Proof::Claimed);
        let mut attributes: AttributesJson = profile.map(|profile| (&profile.attributes).into()).unwrap_or_default();
        // An imported user of a sign-in proxy gets these emails only after asking for them.
        if profile.is_some_and(|one| one.attributes.email.is_some() && !one.account.was_used()) {
            attributes.missed_mail.get_or_insert(false);
        }
        Self {
            user: if has_accounts { caller.proven() } else { caller.user.as_deref() },
            account: has_account,
            display_name: account.and_then(|account| account.display_name.as_ref()).map(Label::as_str),
            admin: account.is_some_and(|account| account.is_admin),
            edits: has_accounts || has_account || context.api.rules.edits,
            cluster: if has_accounts { "closed" } else { "open" },
            exposed: !has_accounts && context.api.watched.is_exposed.load(Ordering::Relaxed),
            team: None,
            sign_in: None,
            passkey_host: if has_accounts { sign_in::passkeys::host(&context.api.url) } else { None },
            changes: has_accounts && profile.is_some(),
            on_call: false,
            machine_names: context.api.machine_url.is_some(),
            mail: context.api.outgoing.has_mail(),
            attributes,
        }
    }
}

impl Endpoint for GetSession {
    const SPEC: Spec = Spec::new("session", Method::GET, "/v1/session", Rights::Everybody).answer_bytes(0).arrival();
    type Body = ();
    type Answer<'a> = Session<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let _permit = match context.me() {
            Ok(user) => context.api.service.read_permits().take_pages(user, context.caller.proof, 1).await,
            Err(_) => None,
        };
        let anonymous = Caller::default();
        let known = async { access(context, context.named()?).await };
        let team = context.api.service.while_fit(context.read_raw(ReadTeamName));
        let (known, team, sign_in, on_call) = tokio::join!(known, team, rules(context), has_on_call(context));
        let team = team.and_then(Result::ok).flatten();
        let (caller, access) = match known {
            // The token is invalid, so the browser must sign in again.
            Err(error) if error.is_unauthenticated() => (&anonymous, access(context, &anonymous).await?),
            known => (context.caller, known?),
        };
        let team = team.as_ref().map(Label::as_str);
        Reply::of(&Session { team, on_call, sign_in, ..Session::of(context, caller, access.as_ref()) })
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct SignedIn<'a> {
    user: Option<&'a str>,
    /// The recovery codes, if this request has set up two-factor authentication. They are shown only once.
    #[serde(skip_serializing_if = "Option::is_none")]
    recovery_codes: Option<Vec<String>>,
}

pub(super) fn signed_in<E>(context: &Context<'_>, user: Option<&UserName>, identity: Identity<'_>) -> Answered<E>
where
    E: for<'a> Endpoint<Answer<'a> = SignedIn<'a>>,
{
    let answer = SignedIn { user: user.map(UserName::as_str), recovery_codes: None };
    Ok(Reply::of(&answer)?.with_cookies(cookies::set(context.api, identity)))
}

parameters! {
    /// Signs a browser in. The response sets a cookie.
    ///
    /// Wrong passwords cause pauses that double from 2 s to a minute. A correct password resets the count for this user
    /// and IP address. The password or link is checked before the one-time code, and `code_needed`, `wrong_code` and
    /// `second_factor_needed` change nothing.
    ///
    /// One-time codes follow RFC 6238 (SHA-1, six digits, 30 s), and the previous and the next code are accepted too. A
    /// code works once in the whole cluster, and invalidates earlier ones. Five wrong codes in a row block codes for a
    /// minute, and each further one doubles the pause, up to a day. A recovery code lifts the block.
    ///
    /// A session expires after 30 days without a request (`sessions.idle_hours`), or a year after the sign-in
    /// (`sessions.lifetime_hours`). Requests on a WebSocket count, but an open stream does not. A session is revoked by
    /// a sign-out, another sign-in in the same browser, a new password or the user's removal, and when it is the oldest
    /// of more than 50.
    pub(super) struct SignIn {}
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Credentials {
    /// The username. With a password, the account's email address or LDAP login works too. `Ada` signs in as `ada`,
    /// unless an account `Ada` has a password.
    handle: String,
    /// A cluster without accounts also accepts a username without a password.
    password: Option<String>,
    /// A one-time code or a recovery code, if the account uses two-factor authentication.
    one_time_code: Option<String>,
    /// After `second_factor_needed`: the new secret that `one_time_code` belongs to.
    factor_secret: Option<String>,
}

impl JsonBody for Credentials {
    const EXAMPLE: &str = r#"{"handle": "ada"}"#;
}

impl Endpoint for SignIn {
    const SPEC: Spec = Spec::new("sign_in", Method::POST, "/v1/session", Rights::Everybody).errors(&[
        Code::WrongPassword,
        Code::TooManyTries,
        Code::PasswordsOff,
        Code::SsoNeeded,
        Code::CodeNeeded,
        Code::WrongCode,
        Code::SecondFactorNeeded,
        Code::DirectoryFailed,
    ]);
    type Body = Http<Credentials>;
    type Answer<'a> = SignedIn<'a>;

    async fn handle(self, context: &Context<'_>, Http { request, body }: Self::Body) -> Answered<Self> {
        let Some(password) = body.password else {
            let user = names::handle(&body.handle)?;
            if access(context, &Caller::default()).await?.is_some_and(|access| access.has_accounts) {
                return Err(Invalid::new("password", "is missing, and this cluster asks for it").into());
            }
            revoke_session(context, &request).await?;
            return signed_in(context, Some(&user), Identity::User(user.as_str()));
        };
        let user = resolve_login(context, &body.handle).await?;
        require_passwords(context).await?;
        let (user, checked) = check_for_session(context, &user, password).await?;
        let offered = Offered { code: body.one_time_code.as_deref(), secret: body.factor_secret.as_deref() };
        let pass = Pass::check(context, &user, offered).await?;
        begin(context, &request, user, checked, pass).await
    }
}

/// Begins the session of a user whose password was checked. The password is read again after the token is created, so a
/// concurrent password change also ends this session. `checked` is `None` for a password of LDAP.
pub(super) async fn begin<E>(
    context: &Context<'_>,
    request: &HttpRequest,
    user: UserName,
    checked: Option<Password>,
    pass: Pass,
) -> Answered<E>
where
    E: for<'a> Endpoint<Answer<'a> = SignedIn<'a>>,
{
    let (token, id) = create(context, request, &user).await?;
    let is_current = stored(context, &user).await? == checked;
    let finished = if is_current { pass.finish(context, &user, id).await } else { Err(ApiError::WrongPassword) };
    if finished.is_err() {
        discard(context, &user, id).await;
    }
    let answer = SignedIn { user: Some(user.as_str()), recovery_codes: finished? };
    context.api.service.report_sign_in(&user, id, context.address).await;
    Ok(Reply::of(&answer)?.with_cookies(cookies::set(context.api, Identity::Token(&token))))
}

/// A failure is ignored: the token is never sent, and a concurrent password change may have revoked it already.
async fn discard(context: &Context<'_>, user: &UserName, id: TokenId) {
    let _ = context.write_as((user.clone(), Proof::Gateway), None, RevokeToken { user: user.clone(), id }).await;
}

/// Replaces the browser session, without any check. Returns the new token and its id.
pub(super) async fn create(
    context: &Context<'_>,
    request: &HttpRequest,
    user: &UserName,
) -> Result<(String, TokenId), ApiError> {
    end_former(context, request, user).await?;
    let token = secrets::generate_token()?;
    let create =
        CreateToken { user: user.clone(), token: secrets::hash(&token).into(), kind: TokenKind::Browser.into() };
    Ok((token, TokenId(context.write_as((user.clone(), Proof::Gateway), None, create).await?.at)))
}

/// Ends the session that the browser had before `user` signed in.
pub(super) async fn end_former(context: &Context<'_>, request: &HttpRequest, user: &UserName) -> Result<(), ApiError> {
    keep_ringing(context, request, user).await?;
    revoke_session(context, request).await
}

/// Revoking the old session would stop on-call pushes to this browser. So the device is first detached from that
/// session, and the web app adds it to the new one.
async fn keep_ringing(context: &Context<'_>, request: &HttpRequest, user: &UserName) -> Result<(), ApiError> {
    let service = &context.api.service;
    let Some(hash) = caller::cookie_token(context.api, request.headers()) else { return Ok(()) };
    if !service.read_as_operator(ReadHasOnCall).await? {
        return Ok(());
    }
    let session = match service.stored_token(hash).await.map_err(ApiError::from) {
        Err(error) if error.is_unauthenticated() => return Ok(()),
        found => found?.id,
    };

    let found = service.read_as_operator(ReadPagers { by: PagerBy::User(user.clone()) }).await?.pop();
    for device in found.map(|(_, pager)| pager.devices).unwrap_or_default() {
        if let DeviceAddress::WebPush(mut push) = device.address
            && !device.is_gone
            && push.token == Some(session)
        {
            push.token = None;
            let change = PagerChange::AddDevice { name: device.name, address: DeviceAddress::WebPush(push) };
            let detach = ChangePager { user: user.clone(), change: change.into() };
            context.write_as((user.clone(), Proof::Gateway), None, detach).await?;
        }
    }
    Ok(())
}

parameters! {
    /// Signs a browser out. This revokes its session, and removes its cookies.
    pub(super) struct SignOut {}
}

impl Endpoint for SignOut {
    const SPEC: Spec = Spec::new("sign_out", Method::DELETE, "/v1/session", Rights::Everybody);
    type Body = Http<()>;
    type Answer<'a> = SignedIn<'a>;

    async fn handle(self, context: &Context<'_>, Http { request, .. }: Self::Body) -> Answered<Self> {
        revoke_session(context, &request).await?;
        signed_in(context, None, Identity::Nobody)
    }
}

/// Revokes the session in the request's cookie. An expired session is revoked, too: the clock may be wrong.
async fn revoke_session(context: &Context<'_>, request: &HttpRequest) -> Result<(), ApiError> {
    let Some(hash) = caller::cookie_token(context.api, request.headers()) else { return Ok(()) };
    let revoked = async {
        let token = context.api.service.stored_token(hash).await?;
        if token.kind == TokenKind::Browser {
            let revoke = RevokeToken { user: token.user.clone(), id: token.id };
            context.write_as((token.user, Proof::Token(hash)), None, revoke).await?;
        }
        Ok::<(), ApiError>(())
    };
    // An unauthenticated token is revoked already.
    revoked.await.or_else(|error| if error.is_unauthenticated() { Ok(()) } else { Err(error) })
}
