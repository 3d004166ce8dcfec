//! Identifies the caller of a request: the owner of its token, a user that a sign-in proxy names, or a claimed name.
//! `Lockstep-User` has 1 to 80 visible ASCII characters. A server without accounts also checks tokens, and ignores any
//! other content of `Authorization`.
//!
//! The gateway caches the owner of a token, because the owner never changes. Each request carries the token's hash, and
//! the primary decides whether the token is still valid, so every gateway refuses a revoked token at once. The one
//! exception is `may_see_cluster`: while no primary responds within 200 ms, a gateway that has cached the token still
//! shows it the cluster's state.
//!
//! Rate limits apply before the caller is authenticated. A request therefore also has a client, which follows from its
//! headers and the cache alone, and changes only when the primary has checked the token. An unknown token counts for
//! its IP address until then, except while the request waits for that lookup. This lets a whole office switch gateways
//! at once, and only invalid tokens use up its rate limit. A token in the path or the body, such as a webhook's, counts
//! only for memory.

use crate::auth::secrets::{TOKEN_PREFIX, hash, without_slack_prefix};
use crate::error::{ApiError, ServiceError};
use crate::headers;
use crate::headers::{USER_HEADER, single};
use crate::http::cookies;
use crate::limits::key::{ClientKey, subscriber};
use crate::limits::memory::Budget;
use crate::service::Caller;
use crate::service::webhook_account::refuse_handle;
use crate::state::ClientApi;
use actix_web::HttpRequest;
use actix_web::http::header::{AUTHORIZATION, HeaderMap};
use lockstep_chat::{Invalid, Proof, TokenHash, UserName};
use std::borrow::Cow;
use std::cell::RefCell;

/// The token of a request, and whether it is in a cookie.
pub fn token(api: &ClientApi, headers: &HeaderMap) -> Option<(TokenHash, bool)> {
    let ours = bearers(headers).find(|token| token.starts_with(TOKEN_PREFIX));
    ours.map(|token| (hash(token), false)).or_else(|| Some((cookie_token(api, headers)?, true)))
}

/// The token in the cookie, unless a page of a listed website sent the request.
pub fn cookie_secret(api: &ClientApi, headers: &HeaderMap) -> Option<String> {
    let token = cookies::token(api, headers)?;
    if api.origins.is_listed_website(headers) { None } else { Some(token) }
}

pub fn cookie_token(api: &ClientApi, headers: &HeaderMap) -> Option<TokenHash> {
    cookie_secret(api, headers).map(|token| hash(&token))
}

/// The tokens of the header `Authorization`, also those that are not ours.
pub fn bearers(headers: &HeaderMap) -> impl Iterator<Item = &str> {
    headers.get_all(AUTHORIZATION).filter_map(|value| {
        let (scheme, token) = value.to_str().ok()?.trim().split_once(' ')?;
        scheme.eq_ignore_ascii_case("bearer").then(|| without_slack_prefix(token.trim()))
    })
}

/// The caller of a request. Fails if the request names two users, or if its token is unknown.
///
/// Browsers and sign-in proxies add the user's identity to requests of other websites, too. It does not count for a
/// listed website, which must send a token. `origins.rs` refuses all other websites.
pub async fn of<'a>(api: &ClientApi, request: &'a HttpRequest) -> Result<Caller<'a>, ApiError> {
    let service = &api.service;
    let headers = request.headers();
    let named = single(headers, USER_HEADER)?;
    let is_listed = api.origins.is_listed_website(headers);
    let is_by_proxy =
        named.is_some() && !is_listed && api.proxies.signs_in(request) && Box::pin(service.learn_of_accounts()).await;
    // A browser may still have the cookie of an earlier sign-in. The name from the proxy takes precedence.
    let token = token(api, headers).filter(|(_, is_from_cookie)| !(is_by_proxy && *is_from_cookie));
    let Some((hash, needs_origin_check)) = token else {
        if is_by_proxy {
            refuse_handle(&headers::user(named)?)?;
            // The proxy adds the name to each request of a browser, as the browser adds a cookie.
            return Ok(Caller { user: named.map(Cow::Borrowed), proof: Proof::Gateway, needs_origin_check: true });
        }
        let in_cookie = if named.is_none() && !is_listed { cookies::user(headers) } else { None };
        let needs_origin_check = in_cookie.is_some();
        let user = named.map(Cow::Borrowed).or(in_cookie.map(Cow::Owned));
        return Ok(Caller { user, proof: Proof::Claimed, needs_origin_check });
    };
    if let Ok(Some(failure)) = CLIENT.try_with(|client| client.borrow_mut().failed_lookup.take()) {
        return Err((*failure).into());
    }

    let user = service.user_of_token(hash).await?;
    count_for_token(api, &user, hash);
    if named.is_some_and(|named| named != user.as_str()) {
        return Err(Invalid::new(USER_HEADER, "names another user than the token does; leave this header out").into());
    }
    Ok(Caller { user: Some(Cow::Owned(user.as_str().to_owned())), proof: Proof::Token(hash), needs_origin_check })
}

/// The client of one request.
struct Client {
    key: ClientKey,
    /// The token of the headers, if it is not in the cache.
    unknown_token: Option<TokenHash>,
    /// The failure of `look_up`, so that `of` does not ask the primary again.
    failed_lookup: Option<Box<ServiceError>>,
    /// A client that the handler has found in the path or the body. Only the request's memory counts for it, because
    /// the work of finding it comes first, and `confirm_token` does not know it.
    proven: Option<ClientKey>,
}

tokio::task_local! {
    /// The extensions of the request would cost each post two allocations.
    static CLIENT: RefCell<Client>;
}

impl Client {
    fn of(api: &ClientApi, request: &HttpRequest) -> Self {
        let token = token(api, request.headers()).map(|(hash, _)| hash);
        // An unknown token counts for its address. Else each made-up token would have a limit of its own.
        let known = token.and_then(|hash| Some(ClientKey::Token(api.service.seen_user(&hash)?, hash)));
        let unknown_token = if known.is_none() { token } else { None };
        let key = known.or_else(|| named_by_proxy(api, request)).unwrap_or_else(|| address_key(api, request));
        Self { key, unknown_token, failed_lookup: None, proven: None }
    }
}

/// Derives the client of a request, and keeps it while `answer` runs.
pub fn with_client<F: Future>(api: &ClientApi, request: &HttpRequest, answer: F) -> impl Future<Output = F::Output> {
    CLIENT.scope(RefCell::new(Client::of(api, request)), answer)
}

/// The client that the limits of this request count for. Outside of `with_client`, it is derived anew.
pub fn client_key(api: &ClientApi, request: &HttpRequest) -> ClientKey {
    CLIENT.try_with(|client| client.borrow().key.clone()).unwrap_or_else(|_| Client::of(api, request).key)
}

/// The client of a request whose token does not count.
pub fn address_key(api: &ClientApi, request: &HttpRequest) -> ClientKey {
    let network = api.proxies.client(request).map(subscriber);
    ClientKey::Address { network, is_cluster_closed: api.service.has_accounts() }
}

fn named_by_proxy(api: &ClientApi, request: &HttpRequest) -> Option<ClientKey> {
    let name = request.headers().get(USER_HEADER)?;
    if !api.proxies.signs_in(request) {
        return None;
    }
    UserName::new(name.to_str().ok()?).ok().map(ClientKey::User)
}

fn change_client(change: impl FnOnce(&mut Client)) {
    let _ = CLIENT.try_with(|client| change(&mut client.borrow_mut())); // Only `with_client` keeps a client.
}

/// Called when the primary has accepted a token. If the cache lacked it, the request now counts for the token, and is
/// refunded to the address. A whole office can share one address, with tokens that this gateway has not seen yet.
fn count_for_token(api: &ClientApi, user: &UserName, hash: TokenHash) {
    change_client(|client| {
        if client.unknown_token.take_if(|unknown| *unknown == hash).is_some() {
            api.rates.refund(&client.key);
            client.key = ClientKey::Token(user.clone(), hash);
        }
    });
}

/// The token of a request that counts for its address because this gateway has not seen the token.
pub(crate) fn unseen_token() -> Option<TokenHash> {
    let unseen = |client: &Client| {
        if matches!(client.key, ClientKey::Address { .. }) { client.unknown_token } else { None }
    };
    CLIENT.try_with(|client| unseen(&client.borrow())).ok().flatten()
}

/// Asks the primary about the `unseen_token`. Returns whether the request now counts for it. `of` reports a failure.
pub(crate) async fn look_up(api: &ClientApi, hash: TokenHash) -> bool {
    let found = api.service.user_of_token(hash).await;
    match &found {
        Ok(user) => count_for_token(api, user, hash),
        Err(failure) => change_client(|client| client.failed_lookup = Some(Box::new(failure.clone()))),
    }
    found.is_ok()
}

/// The budget that the request's memory counts in.
pub fn budget(api: &ClientApi, request: &HttpRequest) -> Budget {
    let proven = CLIENT.try_with(|client| client.borrow().proven.clone()).ok().flatten();
    api.memory.budget(proven.unwrap_or_else(|| client_key(api, request)))
}

/// Refuses a client that holds too much memory. `proven` is a client that the handler has identified itself: the
/// request's further memory counts for it.
pub fn admit(api: &ClientApi, request: &HttpRequest, proven: Option<ClientKey>) -> Result<Budget, ApiError> {
    if let Some(ClientKey::Token(user, hash)) = &proven {
        count_for_token(api, user, *hash);
    }
    if proven.is_some() {
        change_client(|client| client.proven = proven);
    }
    let budget = budget(api, request);
    budget.check().map(|()| budget)
}

/// Checks whether the token is revoked. Call it before a request takes memory without the primary's approval. Otherwise
/// a revoked token could use up its owner's budget.
pub async fn confirm_token(api: &ClientApi, request: &HttpRequest) {
    let Some((hash, _)) = token(api, request.headers()) else { return };
    Box::pin(api.service.forget_if_revoked(hash)).await; // Boxed to keep the usual future small.
    if !api.service.has_seen(&hash) {
        change_client(|client| {
            let failed_lookup = client.failed_lookup.take();
            *client = Client { failed_lookup, proven: client.proven.take(), ..Client::of(api, request) };
        });
    }
}
