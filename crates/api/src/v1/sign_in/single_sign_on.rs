//! The two steps of a sign-in with OpenID Connect. A signed cookie carries all state between them.
//!
//! The provider sends the browser back to the page `/sso`, which makes the second request. So that request comes from our own
//! site, and the cookie can be `SameSite=Strict`.

use super::{gate, state};
use crate::v1::passwords::user_of_link;
use crate::v1::session;
use actix_web::HttpRequest;
use actix_web::http::Method;
use data_encoding::HEXLOWER;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    AwaitConfirmation, Concealed, FollowClaim, Invalid, Provider, ProviderVerdict, ReadSignIn, RecordProviderVerdict,
    Refusal, SignInRefusal, SignOn, TokenHash, UserName, Visitor,
};
use lockstep_gateway::actions::passwords::check;
use lockstep_gateway::auth::secrets;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Http, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code, ServiceError};
use lockstep_gateway::http::caller;
use lockstep_gateway::http::cookies::{self, Identity};
use lockstep_gateway::limits::key::subscriber;
use lockstep_gateway::maintenance::directory::Directory;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::single_sign_on::{CALLBACK, ClaimRules, discover};
use lockstep_outgoing::openid::{Attempt, Claims, OpenId, Permit, Redeemed};
use lockstep_outgoing::{Next, OutgoingError};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const PURPOSE: &str = "single sign-on";
const LIFE_S: u64 = 15 * 60;
/// The path must fit into a cookie.
const NEXT_BYTES_MAX: usize = 1_000;

/// The content of the cookie.
#[derive(Serialize, Deserialize)]
struct PendingSignOn {
    state: [u8; 16],
    nonce: [u8; 16],
    verifier: [u8; 32],
    at: Timestamp,
    /// The second gateway may have another `gateway.url`.
    redirect: String,
    next: String,
    voucher: Option<TokenHash>,
}

impl PendingSignOn {
    fn new(gateway_url: &str, next: Option<String>, voucher: Option<TokenHash>) -> Result<Self, ApiError> {
        let state = secrets::random()?;
        let nonce = secrets::random()?;
        let verifier = secrets::random()?;
        let next = next.filter(|next| is_own_path(next)).unwrap_or_else(|| "/".to_owned());
        Ok(Self { state, nonce, verifier, at: now(), redirect: format!("{gateway_url}{CALLBACK}"), next, voucher })
    }

    fn attempt(&self) -> Attempt {
        let [state, nonce] = [self.state, self.nonce].map(|random| HEXLOWER.encode(&random));
        Attempt { redirect: self.redirect.clone(), state, nonce, verifier: self.verifier }
    }

    /// The state shows that this browser began the sign-in. Otherwise a link could sign it in as somebody else.
    fn fits(&self, state: &str, now: Timestamp) -> bool {
        self.attempt().state == state && now.0.abs_diff(self.at.0) <= LIFE_S * 1_000_000
    }
}

/// Browsers take `//host` and `/\host` for another site, and skip tabs and line breaks.
fn is_own_path(next: &str) -> bool {
    let is_plain = next.len() <= NEXT_BYTES_MAX && next.bytes().all(|byte| byte.is_ascii_graphic());
    is_plain && next.strip_prefix('/').is_some_and(|rest| !rest.starts_with(['/', '\\']))
}

fn failed(context: &Context<'_>, fault: OutgoingError) -> ApiError {
    log::warn!("single sign-on failed: {fault}");
    if fault.next != Next::Forget {
        context.api.service.job_failures.fails(PURPOSE, fault.to_string());
    }
    ApiError::ProviderFailed(fault.to_string())
}

async fn current_provider(context: &Context<'_>) -> Result<Provider, ApiError> {
    Ok(state(context, ReadSignIn::Rules).await?.rules.provider.ok_or(SignInRefusal::NoProvider)?)
}

/// Also reports an outage to the operators.
pub(super) async fn is_provider_down(context: &Context<'_>) -> Result<bool, ApiError> {
    let api = context.api;
    let issuer = current_provider(context).await?.issuer;
    let Some(fault) = api.provider_traffic.find_outage(&api.outgoing.policy, &issuer).await else { return Ok(false) };

    failed(context, fault);
    Ok(true)
}

async fn provider_client(context: &Context<'_>) -> Result<(Provider, OpenId, Permit), ApiError> {
    let provider = current_provider(context).await?;
    context.api.sign_on_quotas.admit(context.address.map(subscriber))?;

    let permit = context.api.provider_traffic.admit().map_err(|fault| ApiError::ProviderFailed(fault.to_string()))?;
    let client = discover(&context.api.outgoing.policy, &provider).await.map_err(|fault| failed(context, fault))?;
    Ok((provider, client, permit))
}

parameters! {
    /// Begins a sign-in at the team's identity provider. The response sets a signed cookie for 15 minutes, which holds
    /// the state, the nonce and the PKCE verifier. The provider redirects the browser to `/sso` with `code` and
    /// `state`, which `POST /v1/sso/finish` takes.
    pub(super) struct Begin {}

    /// Finishes a sign-in at the identity provider, through any gateway. The response sets the session cookie. An ID
    /// token with a wrong issuer, audience, nonce or signature gets `provider_failed`.
    pub(super) struct Finish {}
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct SignOnWish {
    /// The path that the web app opens afterwards. Any other text counts as `/`.
    next: Option<String>,
    /// The secret of a password link. Its account is connected to the provider.
    secret: Option<String>,
    /// Connects the account of this browser session to the provider. This needs `password`.
    #[serde(default)]
    connect: bool,
    password: Option<String>,
    /// A one-time code or a recovery code, if the account to connect uses two-factor authentication.
    one_time_code: Option<String>,
}

impl JsonBody for SignOnWish {
    const EXAMPLE: &str = r#"{"next": "/c/general"}"#;
}

/// The hash of the password link or session whose account is to be connected to the provider. The provider then
/// replaces both the password and the second factor, so both are checked here.
async fn voucher(
    context: &Context<'_>,
    request: &HttpRequest,
    wish: &SignOnWish,
) -> Result<Option<TokenHash>, ApiError> {
    let (user, hash) = if let Some(secret) = &wish.secret {
        (user_of_link(context, secret).await?, secrets::hash(secret))
    } else if wish.connect {
        let hash = caller::cookie_token(context.api, request.headers());
        let hash = hash.ok_or_else(|| Invalid::new("connect", "needs the cookie of a session; sign in first"))?;
        let user = context.api.service.valid_token(hash).await?.user;
        check(context, &user, wish.password.clone().ok_or(ApiError::PasswordNeeded)?).await?;
        (user, hash)
    } else {
        return Ok(None);
    };
    gate::use_code(context, &state(context, ReadSignIn::User(user)).await?, wish.one_time_code.as_deref()).await?;
    Ok(Some(hash))
}

#[derive(Serialize, ToSchema)]
pub(super) struct ProviderAddress {
    /// The URL that the browser opens.
    url: String,
    /// Like `url`, but without the request for a refresh token. Open it if the sign-in at `url` fails.
    fallback_url: Option<String>,
}

impl ProviderAddress {
    /// Some providers refuse the whole sign-in if the client or the person may not have offline access.
    fn new(client: &OpenId, attempt: &Attempt, scopes: &[String]) -> Result<Self, OutgoingError> {
        let plain = client.address(attempt, scopes)?;
        Ok(match client.offline_address(attempt, scopes)? {
            Some(url) => Self { url, fallback_url: Some(plain) },
            None => Self { url: plain, fallback_url: None },
        })
    }
}

impl Endpoint for Begin {
    const SPEC: Spec = Spec::new("begin_sso", Method::POST, "/v1/sso", Rights::Everybody).errors(&[
        Code::SsoOff,
        Code::ProviderFailed,
        Code::DeadLink,
        Code::Unauthenticated,
        Code::PasswordNeeded,
        Code::WrongPassword,
        Code::CodeNeeded,
        Code::WrongCode,
        Code::TooManyTries,
    ]);
    type Body = Http<SignOnWish>;
    type Answer<'a> = ProviderAddress;

    async fn handle(self, context: &Context<'_>, Http { request, body }: Self::Body) -> Answered<Self> {
        let api = context.api;
        let (provider, client, _) = provider_client(context).await?;
        let voucher = voucher(context, &request, &body).await?;
        let pending = PendingSignOn::new(&api.url, body.next, voucher)?;
        let address = ProviderAddress::new(&client, &pending.attempt(), &provider.scopes);
        let address = address.map_err(|fault| failed(context, fault))?;
        let cookie = cookies::set_sign_on(api, &api.outgoing.mail_keys.encrypt(PURPOSE, pending), LIFE_S);
        Ok(Reply::of(&address)?.with_cookies(vec![cookie]))
    }
}

/// The parameters that the provider has added to the redirect URL.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ProviderAnswer {
    code: String,
    state: String,
}

impl JsonBody for ProviderAnswer {
    const EXAMPLE: &str = r#"{"code": "...", "state": "..."}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct SignedOn<'a> {
    user: &'a str,
    next: &'a str,
}

fn not_admitted(reason: String) -> ApiError {
    log::warn!("single sign-on refused a person: {reason}");
    ApiError::NotAdmitted(reason)
}

/// Adds the claims that are the cause of a refusal.
fn explained(failure: ServiceError, rules: &ClaimRules<'_>) -> ApiError {
    use SignInRefusal::{NoGuest, NotAllowed, Unverified};
    match failure {
        ServiceError::Operation(OperationError::Refused(Refusal::SignIn(
            refusal @ (NotAllowed | Unverified | NoGuest),
        ))) => {
            let causes = String::from_iter(rules.causes().iter().map(|cause| format!(". Cause: {cause}")));
            not_admitted(format!("{refusal}{causes}"))
        }
        failure => failure.into(),
    }
}

/// A person who needs a confirmation is refused, and joins the admins' list.
async fn sign_on(service: &ClientService, visitor: Visitor) -> Result<(), ServiceError> {
    use SignInRefusal::{Removed, Unconfirmed};

    let written = service.write_as_operator(SignOn { visitor: visitor.clone().into() }).await;
    if let Err(ServiceError::Operation(OperationError::Refused(Refusal::SignIn(Removed | Unconfirmed)))) = &written
        && service.write_as_operator(AwaitConfirmation { visitor: visitor.into() }).await.is_ok()
    {
        return Err(ServiceError::Operation(Refusal::SignIn(Unconfirmed).into()));
    }
    written.map(drop)
}

async fn account(context: &Context<'_>, pending: &PendingSignOn, code: &str) -> Result<UserName, ApiError> {
    let service = &context.api.service;
    let (provider, client, _permit) = &provider_client(context).await?;
    let options = &service.read_metadata::<Directory>().await?.sign_on;
    let is_complete = |claims: &Claims| ClaimRules { provider, options, claims }.is_complete();
    let Redeemed { claims, refresh_token, user_info_fault } =
        client.redeem(&pending.attempt(), code, is_complete).await.map_err(|fault| failed(context, fault))?;
    let rules = ClaimRules { provider, options, claims: &claims };
    if let Some(fault) = user_info_fault
        && !rules.is_enough()
    {
        return Err(failed(context, fault));
    }
    service.job_failures.clear(PURPOSE);

    let groups = rules.groups().map_err(not_admitted)?;
    let visitor = rules.visitor(pending.voucher);
    let read = ReadSignIn::Subject(visitor.subject);
    sign_on(service, visitor).await.map_err(|failure| explained(failure, &rules))?;
    let state = state(context, read).await?;
    if !state.is_connected {
        return Err(SignInRefusal::Removed.into());
    }
    let user = state.account.ok_or(SignInRefusal::Removed)?.user;
    let verdict = ProviderVerdict::SignedIn { refresh_token: refresh_token.map(Concealed) };
    service.write_as_operator_if_known(RecordProviderVerdict { user: user.clone(), verdict: verdict.into() }).await?;

    // This comes before the session, because a group may make the person a guest.
    if let Some(groups) = groups {
        service.write_as_operator(FollowClaim { user: user.clone(), groups: groups.into() }).await?;
    }
    Ok(user)
}

impl Endpoint for Finish {
    const SPEC: Spec = Spec::new("finish_sso", Method::POST, "/v1/sso/finish", Rights::Everybody).errors(&[
        Code::SsoOff,
        Code::SsoRefused,
        Code::PasswordsOff,
        Code::ProviderFailed,
    ]);
    type Body = Http<ProviderAnswer>;
    type Answer<'a> = SignedOn<'a>;

    async fn handle(self, context: &Context<'_>, Http { request, body }: Self::Body) -> Answered<Self> {
        let api = context.api;
        let cookie = cookies::sign_on(api, request.headers());
        let pending = cookie.and_then(|cookie| api.outgoing.mail_keys.open::<PendingSignOn>(PURPOSE, &cookie));
        let pending = pending.filter(|pending| pending.fits(&body.state, now())).ok_or(SignInRefusal::Stale)?;
        let user = account(context, &pending, &body.code).await?;
        let (token, id) = session::create(context, &request, &user).await?;
        api.service.report_sign_in(&user, id, context.address).await;
        let mut cookies = cookies::set(api, Identity::Token(&token));
        cookies.push(cookies::set_sign_on(api, "", 0));
        Ok(Reply::of(&SignedOn { user: user.as_str(), next: &pending.next })?.with_cookies(cookies))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sign_in_lasts_15_minutes_and_leads_to_no_other_site() {
        let begin = |next: &str| PendingSignOn::new("", Some(next.to_owned()), None).expect("random numbers");
        assert_eq!(["//x.org", "/\\x.org", "/\t/x.org", "https://x.org", ""].map(|next| begin(next).next), ["/"; 5]);
        let pending = begin("/");
        let fits = |seconds: u64| pending.fits(&pending.attempt().state, Timestamp(pending.at.0 + seconds * 1_000_000));
        assert_eq!([900, 901].map(fits), [true, false]);
    }
}
