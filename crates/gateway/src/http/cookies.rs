//! The cookies of a browser: its token, or in a cluster without accounts its user's name.
//!
//! If `gateway.url` begins with `https`, cookies are `Secure`, and the token's cookie has the prefix `__Host-`, so that
//! a neighbouring subdomain cannot plant a session. Responses under a host name then have `Strict-Transport-Security`
//! for a year, without subdomains.
//!
//! Not here: which websites may use a cookie (`origins.rs`).

use crate::state::ClientApi;
use actix_web::http::header::{COOKIE, HeaderMap};
use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

const USER: &str = "lockstep_user";
const TOKEN: &str = "lockstep_token";
const HOST_TOKEN: &str = "__Host-lockstep_token";

/// The content of a browser's cookies.
#[derive(Clone, Copy)]
pub enum Identity<'a> {
    Nobody,
    /// An unverified name.
    User(&'a str),
    Token(&'a str),
}

pub fn token(api: &ClientApi, headers: &HeaderMap) -> Option<String> {
    value(headers, if api.is_https() { HOST_TOKEN } else { TOKEN })
}

pub fn user(headers: &HeaderMap) -> Option<String> {
    value(headers, USER)
}

/// The value of a cookie, if it is not empty.
fn value(headers: &HeaderMap, name: &str) -> Option<String> {
    let cookies = headers.get_all(COOKIE).filter_map(|cookies| cookies.to_str().ok()).flat_map(|all| all.split(';'));
    let mut named = cookies.filter_map(|cookie| cookie.trim().strip_prefix(name)?.strip_prefix('='));
    let first = named.next()?;
    // A neighbouring subdomain can plant a second cookie of this name, and nothing shows which one is ours.
    if name == TOKEN && named.any(|other| other != first) {
        return None;
    }
    let value = percent_decode_str(first).decode_utf8().ok()?;
    Some(value.into_owned()).filter(|value| !value.is_empty())
}

/// The values of `Set-Cookie` that set the cookies of this identity, and remove the others.
pub fn set(api: &ClientApi, identity: Identity<'_>) -> Vec<String> {
    let (token, user) = match identity {
        Identity::Nobody => ("", String::new()),
        Identity::User(user) => ("", utf8_percent_encode(user, NON_ALPHANUMERIC).to_string()),
        Identity::Token(token) => (token, String::new()),
    };
    let secure = if api.is_https() { "; Secure" } else { "" };
    let cookie = |name: &str, value: &str, path: &str| {
        let max_age_s = if value.is_empty() { 0 } else { api.service.tokens.lifetime_s() };
        format!("{name}={value}; Path={path}; Max-Age={max_age_s}; HttpOnly; SameSite=Strict{secure}")
    };
    let of_token = if api.is_https() { cookie(HOST_TOKEN, token, "/") } else { cookie(TOKEN, token, "/v1") };
    vec![of_token, cookie(USER, &user, "/v1")]
}

fn sign_on_name(api: &ClientApi) -> &'static str {
    if api.is_https() { "__Host-lockstep_sso" } else { "lockstep_sso" }
}

/// The state of a sign-in at the provider.
pub fn sign_on(api: &ClientApi, headers: &HeaderMap) -> Option<String> {
    value(headers, sign_on_name(api))
}

pub fn set_sign_on(api: &ClientApi, value: &str, max_age_s: u64) -> String {
    let secure = if api.is_https() { "; Secure" } else { "" };
    format!("{}={value}; Path=/; Max-Age={max_age_s}; HttpOnly; SameSite=Strict{secure}", sign_on_name(api))
}

#[cfg(test)]
mod tests {
    use super::*;
    use actix_web::http::header::HeaderValue;

    #[test]
    fn two_different_session_cookies_count_as_none() {
        let read = |cookies| {
            let mut headers = HeaderMap::new();
            headers.insert(COOKIE, HeaderValue::from_static(cookies));
            value(&headers, TOKEN)
        };
        assert_eq!(read("lockstep_token=eve; lockstep_token=ada"), None);
        assert_eq!(read("lockstep_token=ada; lockstep_token=ada").as_deref(), Some("ada"));
    }
}
