//! The client of OpenID Connect: the authorization code flow with PKCE.
//!
//! Each step reads the provider's metadata and keys anew. So a new key counts at once, and no step depends on a gateway.

mod claims;

pub use claims::Claims;

use crate::fault::{Fault, Step};
use crate::http::{self, Method, Policy};
use data_encoding::BASE64URL_NOPAD;
use openidconnect::core::{CoreAuthenticationFlow, CoreClient, CoreClientAuthMethod, CoreProviderMetadata};
use openidconnect::{
    AuthType, AuthorizationCode, ClientId, ClientSecret, CsrfToken, EndpointMaybeSet, EndpointNotSet, EndpointSet,
    HttpRequest, HttpResponse, IssuerUrl, Nonce, OAuth2TokenResponse, PkceCodeChallenge, PkceCodeVerifier, RedirectUrl,
    Scope, TokenResponse,
};
use std::error::Error;
use url::{Host, Url};

/// Enough for a token with a few thousand groups.
const ANSWER_BYTES_MAX: usize = 512 << 10;

type Discovered =
    CoreClient<EndpointSet, EndpointNotSet, EndpointNotSet, EndpointNotSet, EndpointMaybeSet, EndpointMaybeSet>;

/// Lockstep's entry at the provider.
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
pub fn issuer_url(issuer: &str) -> Result<Url, Fault> {
    let is_loopback = |host| match host {
        Host::Domain(name) => name == "localhost",
        Host::Ipv4(address) => address.is_loopback(),
        Host::Ipv6(address) => address.is_loopback(),
    };
    let is_safe = |url: &Url| {
        url.scheme() == "https"
            || (url.scheme() == "http" && url.host().is_some_and(|host| is_loopback(host.to_owned())))
    };
    let rule = "must be an address with https://, such as https://accounts.google.com";
    Url::parse(issuer).ok().filter(is_safe).ok_or_else(|| Fault::new("the issuer", Step::Address, rule))
}

/// The library's errors have their details in their sources.
fn fault(host: &str, step: &str, error: &(dyn Error + 'static)) -> Fault {
    let chain = || std::iter::successors(Some(error), |&error| error.source());
    chain().find_map(|error| error.downcast_ref::<Fault>().cloned()).unwrap_or_else(|| {
        let causes = Vec::from_iter(chain().map(ToString::to_string));
        Fault::new(host, Step::SignIn, format!("{step} ({})", causes.join(": ")))
    })
}

async fn send(http: &http::Client, request: HttpRequest) -> Result<HttpResponse, Fault> {
    let (parts, body) = request.into_parts();
    let headers = parts.headers.iter().filter_map(|(name, value)| Some((name.as_str(), value.to_str().ok()?)));
    let method = if parts.method == "POST" { Method::POST } else { Method::GET };
    let answer = http.send((method, &parts.uri.to_string()), &Vec::from_iter(headers), body, ANSWER_BYTES_MAX).await?;
    let response = openidconnect::http::Response::builder().status(answer.status);
    let response = response.header("content-type", "application/json").body(answer.text.into_bytes());
    response.map_err(|error| Fault::new(&answer.host, Step::Answer, error))
}

/// A provider that has just answered.
pub struct OpenId {
    host: String,
    http: http::Client,
    client: Discovered,
}

impl OpenId {
    /// The operator chose the issuer, so its host may be private. Its endpoints on other hosts follow `policy`.
    pub async fn discover(policy: &Policy, registration: Registration<'_>) -> Result<Self, Fault> {
        let url = issuer_url(registration.issuer)?;
        let host = url.host_str().unwrap_or_default().to_owned();
        let exception = format!("{host}:{}", url.port_or_known_default().unwrap_or_default());
        let http = http::Client::new(policy.with_exception(exception).into());
        let step = "the issuer has no valid OpenID configuration";
        let issuer = IssuerUrl::new(registration.issuer.to_owned()).map_err(|error| fault(&host, step, &error))?;
        let metadata = CoreProviderMetadata::discover_async(issuer, &|request| send(&http, request)).await;
        let metadata = metadata.map_err(|error| fault(&host, step, &error))?;
        // The page opens this address, so it must not be a script.
        if !["https", url.scheme()].contains(&metadata.authorization_endpoint().url().scheme()) {
            return Err(Fault::new(&host, Step::SignIn, "its authorization endpoint must begin with https://"));
        }
        let methods = metadata.token_endpoint_auth_methods_supported();
        let takes_basic = methods.is_none_or(|all| all.contains(&CoreClientAuthMethod::ClientSecretBasic));
        let id = ClientId::new(registration.client_id.to_owned());
        let secret = ClientSecret::new(registration.client_secret.to_owned());
        let client = CoreClient::from_provider_metadata(metadata, id, Some(secret)).set_auth_type(if takes_basic {
            AuthType::BasicAuth
        } else {
            AuthType::RequestBody
        });
        Ok(Self { host, http, client })
    }

    fn client_for(&self, attempt: &Attempt) -> Result<Discovered, Fault> {
        let redirect = RedirectUrl::new(attempt.redirect.clone());
        let redirect = redirect.map_err(|error| fault(&self.host, "the setting gateway.url is invalid", &error))?;
        Ok(self.client.clone().set_redirect_uri(redirect))
    }

    /// The address at which the person signs in. `scopes` are added to `openid`, `email` and `profile`.
    pub fn address(&self, attempt: &Attempt, scopes: &[String]) -> Result<String, Fault> {
        let state = CsrfToken::new(attempt.state.clone());
        let nonce = Nonce::new(attempt.nonce.clone());
        let (url, ..) = self
            .client_for(attempt)?
            .authorize_url(CoreAuthenticationFlow::AuthorizationCode, || state, || nonce)
            .add_scopes(["email", "profile"].map(str::to_owned).iter().chain(scopes).cloned().map(Scope::new))
            .set_pkce_challenge(PkceCodeChallenge::from_code_verifier_sha256(&attempt.verifier()))
            .url();
        Ok(url.into())
    }

    /// Redeems the code, and checks the ID token's signature, issuer, audience, nonce and times. If the token lacks one
    /// of the `wanted` claims, it also asks the UserInfo endpoint.
    pub async fn redeem(&self, attempt: &Attempt, code: String, wanted: &[&str]) -> Result<Claims, Fault> {
        let client = self.client_for(attempt)?;
        let host = &self.host;
        let request = client.exchange_code(AuthorizationCode::new(code));
        let request = request.map_err(|error| fault(host, "it has no token endpoint", &error))?;
        let http = |request| send(&self.http, request);
        let tokens = request.set_pkce_verifier(attempt.verifier()).request_async(&http).await;
        let tokens = tokens.map_err(|error| fault(host, "it refused the code or the client's secret", &error))?;
        let missing = || Fault::new(host, Step::SignIn, "its answer has no ID token with a subject");
        let token = tokens.id_token().ok_or_else(missing)?;
        let checked = token.claims(&client.id_token_verifier(), &Nonce::new(attempt.nonce.clone()));
        checked.map_err(|error| fault(host, "its ID token is invalid", &error))?;
        let mut claims = Claims::of_checked_token(&token.to_string()).ok_or_else(missing)?;
        if claims.is_early() {
            return Err(Fault::new(
                host,
                Step::SignIn,
                "its ID token is not valid yet; check the clocks of both sides",
            ));
        }
        if let Some(url) = client.user_info_url().filter(|_| !wanted.iter().all(|name| claims.has(name))) {
            let bearer = format!("Bearer {}", tokens.access_token().secret());
            let headers = [("authorization", bearer.as_str()), ("accept", "application/json")];
            let answer = self.http.send((Method::GET, url.as_str()), &headers, Vec::new(), ANSWER_BYTES_MAX).await?;
            let unusable = format!("its UserInfo endpoint sent no JSON about this person (status {})", answer.status);
            claims.add(&answer.text).ok_or_else(|| Fault::new(host, Step::SignIn, unusable))?;
        }
        Ok(claims)
    }
}
