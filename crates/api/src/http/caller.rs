//! Identifies the caller of a request: the owner of its token, a user that a sign-in proxy names, or a claimed name.
//!
//! The gateway caches the owner of a token, because the owner never changes. The primary decides whether the token is
//! still valid: each call carries the token's hash. So every gateway refuses a revoked token at once. `may_see_cluster`
//! has an exception.

use crate::auth::proxies::subscriber;
use crate::auth::secrets::{TOKEN_PREFIX, hash, without_slack_prefix};
use crate::error::ApiError;
use crate::http::cookies;
use crate::limits::memory::{Budget, Holder};
use crate::limits::rate::Sender;
use crate::parse::names;
use crate::parse::names::{USER_HEADER, single};
use crate::service::Caller;
use crate::service::webhook_account::refuse_handle;
use crate::state::ClientApi;
use actix_web::http::header::{AUTHORIZATION, HeaderMap};
use actix_web::{HttpMessage, HttpRequest};
use lockstep_protocol::operation::{Invalid, Proof, TokenHash};
use std::borrow::Cow;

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
    let (service, headers) = (&api.service, request.headers());
    let named = single(headers, USER_HEADER)?;
    let is_listed = api.origins.is_listed_website(headers);
    let is_by_proxy =
        named.is_some() && !is_listed && api.proxies.signs_in(request) && Box::pin(service.learn_closed()).await;
    // A browser may still have the cookie of an earlier sign-in. The name from the proxy takes precedence.
    let token = token(api, headers).filter(|(_, is_from_cookie)| !(is_by_proxy && *is_from_cookie));
    let Some((hash, needs_origin_check)) = token else {
        if is_by_proxy {
            refuse_handle(&names::user(named)?)?;
            // The proxy adds the name to each request of a browser, as the browser adds a cookie.
            return Ok(Caller { user: named.map(Cow::Borrowed), proof: Proof::Gateway, needs_origin_check: true });
        }
        let in_cookie = if named.is_none() && !is_listed { cookies::user(headers) } else { None };
        let needs_origin_check = in_cookie.is_some();
        let user = named.map(Cow::Borrowed).or(in_cookie.map(Cow::Owned));
        return Ok(Caller { user, proof: Proof::Claimed, needs_origin_check });
    };
    // A whole office can come from one address, with tokens that this gateway has not seen yet.
    let charged = (!service.has_seen(&hash)).then(|| sender(api, request));
    let user = service.user_of_token(hash).await?;
    charged.inspect(|address| api.rates.refund(address));
    if named.is_some_and(|named| named != user.as_str()) {
        return Err(Invalid::new(USER_HEADER, "names another user than the token does; leave this header out").into());
    }
    Ok(Caller { user: Some(Cow::Owned(user.as_str().to_owned())), proof: Proof::Token(hash), needs_origin_check })
}

/// The identity that the rate limit applies to.
pub fn sender(api: &ClientApi, request: &HttpRequest) -> Sender {
    // An unknown token counts for its address. Else each made-up token would have a limit of its own.
    if let Some((token, _)) = token(api, request.headers()).filter(|(token, _)| api.service.has_seen(token)) {
        return Sender::Token(token);
    }
    match named_by_proxy(api, request) {
        Some(name) => Sender::User(name.to_owned()),
        None => Sender::Address(api.proxies.client(request).map(subscriber)),
    }
}

/// The budget that the request's memory counts in.
pub fn budget(api: &ClientApi, request: &HttpRequest) -> Budget {
    let proven = request.extensions().get::<Holder>().cloned();
    api.memory.budget(proven.unwrap_or_else(|| holder(api, request)))
}

/// The client that the headers name. A token in the path or the body does not count, because the work of finding it
/// comes first, and `confirm_token` does not know it.
pub fn holder(api: &ClientApi, request: &HttpRequest) -> Holder {
    let of_token = token(api, request.headers())
        .and_then(|(hash, _)| Some(Holder::Token(api.service.seen_user(&hash)?.as_str().to_owned(), hash)));
    let named = || Some(Holder::User(named_by_proxy(api, request)?.to_owned()));
    of_token.or_else(named).unwrap_or_else(|| address_holder(api, request))
}

pub fn address_holder(api: &ClientApi, request: &HttpRequest) -> Holder {
    let address = api.proxies.client(request).map(subscriber);
    if api.service.is_closed() { Holder::Stranger(address) } else { Holder::Unproven(address) }
}

fn named_by_proxy<'a>(api: &ClientApi, request: &'a HttpRequest) -> Option<&'a str> {
    request.headers().get(USER_HEADER).filter(|_| api.proxies.signs_in(request))?.to_str().ok()
}

/// Refuses a client that holds too much memory. `proven` is a client that the handler found outside of the headers:
/// the request's further memory counts for it.
pub fn admit(api: &ClientApi, request: &HttpRequest, proven: Option<Holder>) -> Result<Budget, ApiError> {
    if let Some(holder) = proven {
        request.extensions_mut().insert(holder);
    }
    let budget = budget(api, request);
    budget.check().map(|()| budget)
}

/// Comes before memory that the primary has not agreed to. Otherwise a revoked token could use up its owner's budget.
pub async fn confirm_token(api: &ClientApi, request: &HttpRequest) {
    if let Some((hash, _)) = token(api, request.headers()) {
        Box::pin(api.service.forget_if_revoked(hash)).await; // Boxed to keep the usual future small.
    }
}
