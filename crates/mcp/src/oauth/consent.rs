//! The two endpoints of the consent screen at `/oauth/authorize`.
//!
//! A faulty request is explained on that screen, and sends the person nowhere. Anybody can register any redirect URL.

use super::clients::{Client, LOCAL, document_host, receiver};
use super::grants::Terms;
use super::{is_own_resource, issuer};
use actix_web::http::Method;
use data_encoding::BASE64URL_NOPAD as BASE64;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    AgentRefusal, Caller, Consent, GrantTerms, Invalid, Label, ReadAssistantPolicy, ReadChannel, Refusal, UserName,
};
use lockstep_gateway::auth::token_cipher::EncryptedToken;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code, ServiceError};
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use url::Url;
use utoipa::ToSchema;

const URL_BYTES_MAX: usize = 8_000;
/// The time that a person has for the screen.
const REQUEST_LIFE_US: u64 = 30 * 60_000_000;
const CODE_LIFE_US: u64 = 5 * 60_000_000;

parameters! {
    /// Checks the request of an assistant that has sent the caller to `/oauth/authorize`.
    pub(super) struct Open {}

    /// Allows such a request. The assistant gets its token when it redeems the code.
    ///
    /// This needs no password, so the grant is revoked by a new password, and when an admin signs the user out. A user
    /// has at most 50 grants.
    pub(super) struct Allow {}
}

/// The client must match these when it redeems its code.
#[derive(Clone, Serialize, Deserialize)]
pub struct Binding {
    pub issuer: String,
    /// The hash of the client's id.
    pub client: [u8; 32],
    pub redirect: String,
    /// The SHA-256 of the client's verifier (PKCE).
    pub challenge: [u8; 32],
}

#[derive(Serialize, Deserialize)]
struct Request {
    user: UserName,
    name: Label,
    /// The host that gets the access. The grant stores it, so that a later change of the team's policy applies to it.
    receiver: String,
    binding: Binding,
    state: Option<String>,
    ends_at: Timestamp,
}

impl EncryptedToken for Request {
    const PURPOSE: &'static str = "request of OAuth";
}

#[derive(Serialize, Deserialize)]
pub struct AuthorizationCode {
    /// Includes the proof of the browser session, so a sign-out also invalidates the code.
    pub caller: Caller,
    pub consent: Consent,
    pub binding: Binding,
    pub ends_at: Timestamp,
}

impl EncryptedToken for AuthorizationCode {
    const PURPOSE: &'static str = "code of OAuth";
}

impl Request {
    /// The URL that takes the person back to the client.
    fn answer(&self, name: &str, value: &str) -> Result<String, ApiError> {
        let mut url = Url::parse(&self.binding.redirect)
            .map_err(|_| ApiError::Internal("an encrypted redirect URL is invalid"))?;
        let state = self.state.iter().map(|state| ("state", state));
        url.query_pairs_mut().append_pair(name, value).extend_pairs(state).append_pair("iss", &self.binding.issuer);
        Ok(url.into())
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct AuthorizationUrl {
    /// The complete URL that the assistant has opened.
    url: String,
}

impl JsonBody for AuthorizationUrl {
    const EXAMPLE: &str = r#"{"url": "https://chat.example.com/oauth/authorize?response_type=code"}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct AssistantRequest {
    /// For the consent. It lasts 30 minutes.
    request: String,
    /// The name that the assistant gives itself. Nobody has checked it.
    name: String,
    /// Where it comes from. `localhost` stands for a program on the person's computer.
    host: String,
    /// The host that gets the access. It differs from `host` if a website describes a program.
    receiver: String,
    /// Tells the assistant that the person has refused.
    cancel_url: String,
}

/// The one value of a parameter.
fn parameter(url: &Url, name: &str) -> Result<Option<String>, Invalid> {
    let mut all = url.query_pairs().filter(|(known, value)| known == name && !value.is_empty());
    match (all.next(), all.next()) {
        (_, Some(_)) => Err(Invalid::new(name, format!("the assistant has sent `{name}` twice; tell its makers"))),
        (first, None) => Ok(first.map(|(_, value)| value.into_owned())),
    }
}

/// Checks the parameters that do not depend on the client, and returns the challenge.
fn challenge(url: &Url, issuer: &str) -> Result<[u8; 32], Invalid> {
    if parameter(url, "response_type")?.as_deref() != Some("code") {
        return Err(Invalid::new("response_type", "the assistant must ask for a code; tell its makers"));
    }
    if url.query_pairs().any(|(name, value)| name == "resource" && !is_own_resource(issuer, &value)) {
        let rule = format!("the assistant asks for another server; give it the URL {issuer}/mcp");
        return Err(Invalid::new("resource", rule));
    }
    let is_hashed = parameter(url, "code_challenge_method")?.as_deref() == Some("S256");
    let hash = parameter(url, "code_challenge")?.and_then(|text| BASE64.decode(text.as_bytes()).ok()?.try_into().ok());
    let rule = "the assistant must protect its code by PKCE with S256; update it, or tell its makers";
    if is_hashed && let Some(hash) = hash { Ok(hash) } else { Err(Invalid::new("code_challenge", rule)) }
}

/// Also returns the host that the assistant comes from.
async fn open(context: &Context<'_>, url: &Url) -> Result<(Request, String), ApiError> {
    let api = context.api;
    let policy = context.read(ReadAssistantPolicy).await?;
    let require_allowed = |host: &str| {
        let forbidden = ServiceError::Operation(Refusal::Agent(AgentRefusal::Forbidden).into());
        policy.allows(host).then_some(()).ok_or(forbidden)
    };
    let issuer = issuer(api, Some(url.origin().ascii_serialization()));
    let challenge = challenge(url, &issuer)?;

    let id = parameter(url, "client_id")?.unwrap_or_default();
    let described_at = document_host(&id);
    // Any site may describe a local program. Otherwise the server contacts only the hosts that the team allows.
    if let Some(host) = &described_at
        && !policy.allows(LOCAL)
    {
        require_allowed(host)?;
    }
    let client = if described_at.is_some() {
        Client::fetched(context, &id).await.map_err(|cause| Invalid::new("client_id", cause))?
    } else {
        Client::registered(api, &id).await?
    };

    let unlisted = || Invalid::new("redirect_uri", "the assistant asks for a redirect URL that it has not registered");
    let redirect = client.redirect(parameter(url, "redirect_uri")?.as_deref()).ok_or_else(unlisted)?;
    let receiver = receiver(&redirect).ok_or_else(unlisted)?.to_owned();
    require_allowed(&receiver)?;

    let host = described_at.unwrap_or_else(|| receiver.clone());
    let name = client.name.or_else(|| names::status(&host)).ok_or_else(unlisted)?;
    let binding = Binding { issuer, client: blake3::hash(id.as_bytes()).into(), redirect: redirect.into(), challenge };
    let ends_at = Timestamp(now().0 + REQUEST_LIFE_US);
    Ok((Request { user: context.me()?, name, receiver, binding, state: parameter(url, "state")?, ends_at }, host))
}

impl Endpoint for Open {
    const SPEC: Spec = Spec::new("open_consent", Method::POST, "/v1/assistants/requests", Rights::All)
        .errors(&[Code::AssistantForbidden]);
    type Body = AuthorizationUrl;
    type Answer<'a> = AssistantRequest;

    async fn handle(self, context: &Context<'_>, sent: AuthorizationUrl) -> Answered<Self> {
        context.caller.require_proof()?;
        context.check_writer(None).await?;
        context.api.consent_quotas.admit(context.me()?)?;
        let url = Some(&sent.url).filter(|url| url.len() <= URL_BYTES_MAX).and_then(|url| Url::parse(url).ok());
        let url = url.ok_or_else(|| Invalid::new("url", "must be the complete URL, of at most 8,000 bytes"))?;
        let (request, host) = open(context, &url).await?;
        Reply::of(&AssistantRequest {
            request: context.api.token_cipher.encrypt(&request)?,
            cancel_url: request.answer("error", "access_denied")?,
            name: request.name.to_string(),
            host,
            receiver: request.receiver,
        })
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewConsent {
    /// From `POST /v1/assistants/requests`.
    request: String,
    #[schema(inline)]
    terms: Terms,
}

impl JsonBody for NewConsent {
    const EXAMPLE: &str =
        r#"{"request": "c2VhbA", "terms": {"write": false, "channels": null, "ends_at": "2027-04-08T00:00:00Z"}}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct GivenConsent {
    /// Send the browser there. It has the code.
    url: String,
}

/// The person can still correct the choice here, and the assistant cannot.
async fn check_terms(context: &Context<'_>, terms: &GrantTerms) -> Result<(), ApiError> {
    for channel in terms.channels.named() {
        context.read(ReadChannel { channel: channel.clone() }).await?;
    }
    Ok(())
}

impl Endpoint for Allow {
    const SPEC: Spec = Spec::new("give_consent", Method::POST, "/v1/assistants/consents", Rights::All)
        .errors(&[Code::ChannelNotFound]);
    type Body = NewConsent;
    type Answer<'a> = GivenConsent;

    async fn handle(self, context: &Context<'_>, sent: NewConsent) -> Answered<Self> {
        context.caller.require_proof()?;
        context.check_writer(None).await?;
        let caller = Caller { user: context.me()?, proof: context.caller.proof };
        let request = context.api.token_cipher.open::<Request>(&sent.request);
        let request = request.filter(|request| request.user == caller.user && request.ends_at > now());
        let request = request.ok_or_else(|| Invalid::new("request", "has expired; load the page again"))?;
        let terms = sent.terms.checked()?;
        check_terms(context, &terms).await?;
        let consent = Consent { name: request.name.clone(), host: request.receiver.clone(), terms };
        let ends_at = Timestamp(now().0 + CODE_LIFE_US);
        let code = context.api.token_cipher.encrypt(&AuthorizationCode {
            caller,
            consent,
            binding: request.binding.clone(),
            ends_at,
        })?;
        Reply::of(&GivenConsent { url: request.answer("code", &code)? })
    }
}
