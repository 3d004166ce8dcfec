//! The client of OpenID Connect: the authorization code flow with PKCE, and the refresh of its tokens.
//!
//! Each step reads the provider's metadata and keys anew. So a new key counts at once, and no step depends on a gateway.

mod claims;
mod grants;
mod outage;
mod token;

pub use claims::Claims;
pub use grants::Refreshed;
pub use outage::{Permit, Traffic};

use crate::addresses::is_loopback;
use crate::error::{OutgoingError, Step, causes};
use crate::http::{self, Method, Policy};
use data_encoding::BASE64URL_NOPAD;
use grants::TokenResponse;
use lockstep_parse::json_guard;
use openidconnect::core::{CoreAuthenticationFlow, CoreClient, CoreProviderMetadata};
use openidconnect::{
    ClientId, CsrfToken, HttpRequest, HttpResponse, IssuerUrl, Nonce, PkceCodeChallenge, PkceCodeVerifier, RedirectUrl,
    Scope,
};
use std::error::Error;
use url::Url;

/// Enough for a token with a few thousand groups.
const ANSWER_BYTES_MAX: usize = 512 << 10;
/// Google's issuer.
pub const GOOGLE: &str = "https://accounts.google.com";

/// Lockstep's client registration at the provider.
pub struct Registration<'a> {
    pub issuer: &'a str,
    pub client_id: &'a str,
    pub client_secret: &'a str,
}

/// The values that both steps of one sign-in need. All but `redirect` are random.
pub struct Attempt {
    pub redirect: String,
    pub state: String,
    pub nonce: String,
    pub verifier: [u8; 32],
}

impl Attempt {
    fn verifier(&self) -> PkceCodeVerifier {
        PkceCodeVerifier::new(BASE64URL_NOPAD.encode(&self.verifier))
    }
}

/// Checks the form of an issuer. Plain HTTP would expose the client's secret, so only loopback may use it.
pub fn issuer_url(issuer: &str) -> Result<Url, OutgoingError> {
    let is_safe = |url: &Url| url.scheme() == "https" || (url.scheme() == "http" && is_loopback(url));
    let rule = "must be a URL with https://, such as https://accounts.google.com";
    Url::parse(issuer).ok().filter(is_safe).ok_or_else(|| OutgoingError::new("the issuer", Step::Address, rule))
}

/// The library's errors have their details in their sources.
fn fault(host: &str, step: &str, error: &(dyn Error + 'static)) -> OutgoingError {
    causes(error).find_map(|error| error.downcast_ref::<OutgoingError>().cloned()).unwrap_or_else(|| {
        let causes = Vec::from_iter(causes(error).map(ToString::to_string));
        OutgoingError::new(host, Step::SignIn, format!("{step} ({})", causes.join(": ")))
    })
}

async fn send(http: &http::Client, request: HttpRequest) -> Result<HttpResponse, OutgoingError> {
    let (parts, body) = request.into_parts();
    let headers = parts.headers.iter().filter_map(|(name, value)| Some((name.as_str(), value.to_str().ok()?)));
    let method = if parts.method == "POST" { Method::POST } else { Method::GET };
    let answer = http.send((method, &parts.uri.to_string()), &Vec::from_iter(headers), body, ANSWER_BYTES_MAX).await?;
    json_guard::check(&answer.text).map_err(|cause| OutgoingError::new(&answer.host, Step::Answer, cause))?;
    let response = openidconnect::http::Response::builder().status(answer.status);
    let response = response.header("content-type", "application/json").body(answer.text.into_bytes());
    response.map_err(|error| OutgoingError::new(&answer.host, Step::Answer, error))
}

/// A provider that has just answered.
pub struct OpenId {
    host: String,
    http: http::Client,
    metadata: CoreProviderMetadata,
    client_id: String,
    client_secret: String,
}

/// The result of a sign-in at the provider.
pub struct Redeemed {
    pub claims: Claims,
    pub refresh_token: Option<String>,
    /// Why the UserInfo endpoint has added nothing. The claims of the ID token may be enough.
    pub user_info_fault: Option<OutgoingError>,
}

impl OpenId {
    /// The operator chose the issuer, so its host may be private. Its endpoints on other hosts follow `policy`.
    pub async fn discover(policy: &Policy, registration: Registration<'_>) -> Result<Self, OutgoingError> {
        let url = issuer_url(registration.issuer)?;
        let host = url.host_str().unwrap_or_default().to_owned();
        let http = http::Client::new(policy.trusting(url.as_str()).into());
        let step = "the issuer has no valid OpenID configuration";
        let issuer = IssuerUrl::new(registration.issuer.to_owned()).map_err(|error| fault(&host, step, &error))?;
        let metadata = CoreProviderMetadata::discover_async(issuer, &|request| send(&http, request)).await;
        let metadata = metadata.map_err(|error| match fault(&host, step, &error) {
            // serde names a missing field only in its text.
            fault if fault.cause.contains("missing field `keys`") => {
                OutgoingError::new(&host, Step::SignIn, "the provider has no signing key; choose one there")
            }
            fault => fault,
        })?;
        // The web app opens this address, so it must not be a script.
        if !["https", url.scheme()].contains(&metadata.authorization_endpoint().url().scheme()) {
            return Err(OutgoingError::new(&host, Step::SignIn, "its authorization endpoint must begin with https://"));
        }
        let Registration { client_id, client_secret, .. } = registration;
        Ok(Self { host, http, metadata, client_id: client_id.to_owned(), client_secret: client_secret.to_owned() })
    }

    fn fault(&self, cause: impl std::fmt::Display) -> OutgoingError {
        OutgoingError::new(&self.host, Step::SignIn, cause)
    }

    /// The address at which the person signs in. `scopes` are added to `openid`, `email` and `profile`.
    pub fn address(&self, attempt: &Attempt, scopes: &[String]) -> Result<String, OutgoingError> {
        let state = CsrfToken::new(attempt.state.clone());
        let nonce = Nonce::new(attempt.nonce.clone());
        let redirect = RedirectUrl::new(attempt.redirect.clone());
        let redirect = redirect.map_err(|error| fault(&self.host, "the setting gateway.url is invalid", &error))?;
        let (url, ..) =
            CoreClient::from_provider_metadata(self.metadata.clone(), ClientId::new(self.client_id.clone()), None)
                .set_redirect_uri(redirect)
                .authorize_url(CoreAuthenticationFlow::AuthorizationCode, || state, || nonce)
                .add_scopes(["email", "profile"].map(str::to_owned).iter().chain(scopes).cloned().map(Scope::new))
                .set_pkce_challenge(PkceCodeChallenge::from_code_verifier_sha256(&attempt.verifier()))
                .url();
        Ok(url.into())
    }

    /// Like `address`, but it also asks for a refresh token. `None` if the provider offers no way to ask for one.
    pub fn offline_address(&self, attempt: &Attempt, scopes: &[String]) -> Result<Option<String>, OutgoingError> {
        // Google has parameters of its own instead of the scope `offline_access`.
        if self.metadata.issuer().as_str() == GOOGLE {
            return Ok(Some(format!("{}&access_type=offline&prompt=consent", self.address(attempt, scopes)?)));
        }

        let offline = Scope::new("offline_access".to_owned());
        if scopes.contains(&offline) || !self.metadata.scopes_supported().is_some_and(|all| all.contains(&offline)) {
            return Ok(None);
        }
        self.address(attempt, &[scopes, &[offline.into()]].concat()).map(Some)
    }

    /// Redeems the code, and checks the ID token. Unless `is_enough` holds for it, it also asks the UserInfo endpoint.
    pub async fn redeem(
        &self,
        attempt: &Attempt,
        code: &str,
        is_enough: impl Fn(&Claims) -> bool,
    ) -> Result<Redeemed, OutgoingError> {
        self.read_claims(&self.tokens(attempt, code).await?, Some(&attempt.nonce), is_enough).await
    }

    async fn read_claims(
        &self,
        tokens: &TokenResponse,
        nonce: Option<&str>,
        is_enough: impl Fn(&Claims) -> bool,
    ) -> Result<Redeemed, OutgoingError> {
        let token = tokens.json["id_token"]
            .as_str()
            .ok_or_else(|| self.fault("its response has no ID token with a subject"))?;
        let checked = self.check(token, nonce);
        let mut claims = checked.map_err(|cause| self.fault(format!("its ID token is invalid: {cause}")))?;
        let user_info_fault = if let Some(url) = self.metadata.userinfo_endpoint()
            && !is_enough(&claims)
        {
            self.add_user_info(&mut claims, url, tokens.json["access_token"].as_str()).await.err()
        } else {
            None
        };
        Ok(Redeemed { claims, refresh_token: tokens.refresh_token(), user_info_fault })
    }

    async fn add_user_info(
        &self,
        claims: &mut Claims,
        url: &str,
        access_token: Option<&str>,
    ) -> Result<(), OutgoingError> {
        let bearer = format!("Bearer {}", access_token.ok_or_else(|| self.fault("its response has no access token"))?);
        let headers = [("authorization", bearer.as_str()), ("accept", "application/json")];
        let answer = self.http.send((Method::GET, url), &headers, Vec::new(), ANSWER_BYTES_MAX).await?;
        let unusable = format!("its UserInfo endpoint sent no JSON about this person (status {})", answer.status);
        claims.add(&answer.text).ok_or_else(|| self.fault(unusable))
    }
}
