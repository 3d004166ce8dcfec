//! Identifies the caller of a request: the owner of its token, a user that a sign-in proxy names, or a claimed name.
//!
//! The gateway caches the owner of a token, because the owner never changes. The primary decides whether the token is
//! still valid: each call carries the token's hash. So every gateway refuses a revoked token at once. `may_see_cluster`
//! has an exception.

use crate::error::ApiError;
use crate::http::cookies;
use crate::parse::instants::now;
use crate::parse::names::{self, USER_HEADER, single};
use crate::server::dispatch::ClientApi;
use crate::service::{ClientService, Failure};
use actix_web::HttpRequest;
use actix_web::http::header::{AUTHORIZATION, HeaderMap};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{
    Caller as QueryCaller, Invalid, OperationError, Proof, Query, ReadAccess, Refusal, TokenHash, TokenKind, UserName,
};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use std::borrow::Cow;
use std::time::Duration;

/// Every token begins with this prefix. `/v1` ignores other text in `Authorization`, which may be meant for a proxy.
pub const TOKEN_PREFIX: &str = "lst_";
const TOKEN_BYTES: usize = 32;

#[derive(Clone, Debug, Default)]
pub struct Caller<'a> {
    /// Without a name, the caller is `anonymous`.
    pub user: Option<Cow<'a, str>>,
    pub proof: Proof,
    /// Whether the identity comes from a cookie or a sign-in proxy. Both also accompany requests that the user did not
    /// intend.
    pub needs_origin_check: bool,
}

impl Caller<'_> {
    pub fn into_owned(self) -> Caller<'static> {
        Caller { user: self.user.map(|user| Cow::Owned(user.into_owned())), ..self }
    }

    /// Attaches the caller to a query. Without a proof the query stays unchanged, so that unauthenticated callers can
    /// share one read (`pages.rs`).
    pub fn attach_if_authenticated(&self, query: Query) -> Result<Query, ApiError> {
        if self.proof == Proof::Claimed { Ok(query) } else { self.attach_or_anonymous(query) }
    }

    /// Attaches the caller to a query. `user` is the caller's validated name.
    pub fn asks_as(&self, user: &UserName, query: Query) -> Query {
        Query::By(QueryCaller { user: user.clone(), proof: self.proof }, Box::new(query))
    }

    /// Attaches the caller even without a proof. Such a caller is anonymous, because reads do not depend on an unproven
    /// name. `Query::Access` needs this: it checks the right to read only if it has a caller.
    pub fn attach_or_anonymous(&self, query: Query) -> Result<Query, ApiError> {
        let user = self.user.as_deref().filter(|_| self.proof != Proof::Claimed);
        Ok(self.asks_as(&names::user(user)?, query))
    }
}

pub fn random<const BYTES: usize>() -> Result<[u8; BYTES], ApiError> {
    let mut bytes = [0; BYTES];
    getrandom::fill(&mut bytes).map_err(|_| ApiError::Internal("the system's random number generator failed"))?;
    Ok(bytes)
}

pub fn generate_token() -> Result<String, ApiError> {
    Ok(random::<TOKEN_BYTES>()?.iter().fold(TOKEN_PREFIX.to_owned(), |token, byte| format!("{token}{byte:02x}")))
}

/// The secret of a password link ends with the time of its creation. The link's id cannot tell its age, because ids
/// stay ahead after a wrong clock. The stored hash covers the time, so nobody can change it.
pub fn generate_link_secret() -> Result<String, ApiError> {
    Ok(format!("{}{:016x}", generate_token()?, now().0))
}

/// The time in the secret of a link. None for a link of version 0.2.0.
pub fn link_created_at(secret: &str) -> Option<Timestamp> {
    let time = secret.trim().get(TOKEN_PREFIX.len() + 2 * TOKEN_BYTES..)?;
    u64::from_str_radix(time, 16).ok().map(Timestamp)
}

/// The page on which a user sets a password. No server or proxy sees the part after `#`.
pub fn link(gateway_url: &str, user: &UserName, secret: &str) -> String {
    let handle = utf8_percent_encode(user.as_str(), NON_ALPHANUMERIC);
    format!("{}/invite#{handle}/{secret}", gateway_url.trim_end_matches('/'))
}

/// The cluster stores only this hash of a token.
pub fn hash(token: &str) -> TokenHash {
    TokenHash(*blake3::hash(token.trim().as_bytes()).as_bytes())
}

/// The token of a request, and whether it is in a cookie.
pub fn token(api: &ClientApi, headers: &HeaderMap) -> Option<(TokenHash, bool)> {
    let ours = bearers(headers).find(|token| token.starts_with(TOKEN_PREFIX));
    ours.map(|token| (hash(token), false)).or_else(|| Some((cookie_token(api, headers)?, true)))
}

/// The token in the cookie, unless a page of a listed website sent the request.
pub fn cookie_token(api: &ClientApi, headers: &HeaderMap) -> Option<TokenHash> {
    cookies::token(headers).filter(|_| !api.origins.is_listed_website(headers)).map(|token| hash(&token))
}

/// The tokens of the header `Authorization`, also those that are not ours.
pub(crate) fn bearers(headers: &HeaderMap) -> impl Iterator<Item = &str> {
    headers.get_all(AUTHORIZATION).filter_map(|value| {
        let (scheme, token) = value.to_str().ok()?.trim().split_once(' ')?;
        scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
    })
}

/// The caller of a request. Fails if the request names two users, or if its token is unknown.
///
/// Browsers and sign-in proxies add the user's identity to requests of other websites, too. It does not count for a
/// listed website, which must send a token. `origins.rs` refuses all other websites.
pub async fn of<'a>(api: &ClientApi, request: &'a HttpRequest) -> Result<Caller<'a>, ApiError> {
    let (service, headers) = (&api.service, request.headers());
    let named = single(headers, USER_HEADER)?;
    let is_listed = api.origins.is_listed_website(headers);
    let is_by_proxy =
        named.is_some() && !is_listed && api.proxies.signs_in(request) && Box::pin(service.learn_closed()).await;
    // A browser may still have the cookie of an earlier sign-in. The name from the proxy takes precedence.
    let token = token(api, headers).filter(|(_, is_from_cookie)| !(is_by_proxy && *is_from_cookie));
    let Some((hash, needs_origin_check)) = token else {
        if is_by_proxy {
            // The proxy adds the name to each request of a browser, as the browser adds a cookie.
            return Ok(Caller { user: named.map(Cow::Borrowed), proof: Proof::Gateway, needs_origin_check: true });
        }
        let in_cookie = if named.is_none() && !is_listed { cookies::user(headers) } else { None };
        let needs_origin_check = in_cookie.is_some();
        let user = named.map(Cow::Borrowed).or(in_cookie.map(Cow::Owned));
        return Ok(Caller { user, proof: Proof::Claimed, needs_origin_check });
    };
    let user = user_of_token(service, hash).await?;
    if named.is_some_and(|named| named != user.as_str()) {
        return Err(Invalid::new(USER_HEADER, "names another user than the token does; leave this header out").into());
    }
    Ok(Caller { user: Some(Cow::Owned(user.as_str().to_owned())), proof: Proof::Token(hash), needs_origin_check })
}

/// The user of a token for the API. The token of a webhook is refused: it works only at the webhook's own addresses.
pub async fn user_of_token(service: &ClientService, hash: TokenHash) -> Result<UserName, Failure> {
    let token = service.resolve_token(hash).await?;
    match token.kind {
        TokenKind::Webhook { .. } => Err(Failure::Operation(Refusal::TokenTooWeak.into())),
        TokenKind::Link | TokenKind::Browser | TokenKind::Program { .. } => Ok(token.user),
    }
}

/// How long `may_see_cluster` waits for the primary's answer. The cluster page must work without a primary.
const TIMEOUT: Duration = Duration::from_millis(200);

/// Checks that the caller may see the cluster's state. A closed cluster requires a proof. If no primary answers
/// within `TIMEOUT`, a sign-in proxy's user or any cached token is enough, even a revoked token.
pub async fn may_see_cluster(service: &ClientService, caller: &Caller<'_>) -> Result<(), ApiError> {
    let asked =
        tokio::time::timeout(TIMEOUT, service.read(caller.attach_or_anonymous(Query::Access(ReadAccess))?)).await;
    let is_known = match asked {
        Ok(Ok(_)) => return Ok(()),
        Ok(Err(failure @ Failure::Operation(OperationError::Refused(_)))) => return Err(failure.into()),
        Ok(Err(_)) | Err(_) => match caller.proof {
            Proof::Token(hash) => service.known_token(&hash).is_some(),
            Proof::Gateway => true,
            _ => !service.is_closed(),
        },
    };
    if is_known { Ok(()) } else { Err(Failure::Operation(Refusal::Unauthenticated.into()).into()) }
}

/// Checks that the cluster knows the caller, whatever the scope of the token. This does not count as a use.
pub async fn may_enter(service: &ClientService, caller: &Caller<'_>) -> Result<(), ApiError> {
    let Proof::Token(hash) = caller.proof else {
        return Ok(service.read(caller.attach_or_anonymous(Query::Access(ReadAccess))?).await.map(drop)?);
    };
    match service.valid_token(hash).await?.kind {
        TokenKind::Link => Err(Failure::Operation(Refusal::Unauthenticated.into()).into()),
        TokenKind::Browser | TokenKind::Program { .. } | TokenKind::Webhook { .. } => Ok(()),
    }
}
