//! Restricts requests from pages of other websites (CSRF and CORS).
//!
//! A browser lets any page send a form or plain text to any server, without a preflight. The gateway refuses such a
//! request if the browser marks it as cross-site. Otherwise every page that an employee opens could post. Webhooks, and
//! Slack's methods with a real token, skip this check.
//!
//! A page needs CORS permission to send JSON or to read a response. Only `gateway.allowed_origins` and `gateway.url`
//! get it. A listed website never acts as the browser's user: `caller.rs` ignores the cookies of its requests.
//!
//! A refused form or plain text post gets 415, and a refused WebSocket or upload gets 403 `foreign_origin`.

use crate::error::ApiError;
use crate::headers::{KEY_HEADER, USER_HEADER};
use actix_web::HttpResponse;
use actix_web::http::header::{
    ACCESS_CONTROL_ALLOW_CREDENTIALS, ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS,
    ACCESS_CONTROL_ALLOW_ORIGIN, ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, ALLOW, HOST, HeaderMap,
    HeaderName, HeaderValue, ORIGIN, VARY,
};
use lockstep_net::forms::{origin, public_name};
use lockstep_parse::media_type::MediaType;
use std::sync::Arc;

/// Set by browsers alone; no page can change it.
pub(crate) const FETCH_SITE: HeaderName = HeaderName::from_static("sec-fetch-site");

/// The headers of responses that a page may read.
const EXPOSED: &str = "Lockstep-View, Lockstep-Index, Lockstep-Copies, Retry-After, Allow, WWW-Authenticate";

const OF_MCP: &str = "MCP-Protocol-Version, Mcp-Method, Mcp-Name";

/// How long a browser may cache the response to a preflight.
const MAX_AGE_S: u64 = 600;

const ANOTHER_SITE: &str = "a page of another website sent this, and may only send JSON, as application/json. To allow its forms and \
    plain text, add its origin to the setting gateway.allowed_origins";

/// The origins whose pages may use the API, such as `https://chat.example.com`.
#[derive(Clone, Debug, Default)]
pub struct Origins {
    /// The origin of `gateway.url`. Behind a proxy, it may differ from `Host`.
    own: Option<Arc<str>>,
    /// The own origin, and those of `gateway.allowed_origins`.
    all: Arc<[String]>,
}

impl Origins {
    /// Both come from the settings. A text that is no origin, such as an empty `gateway.url`, is skipped.
    pub fn new(url: &str, listed: &[String]) -> Self {
        let all = listed.iter().map(String::as_str).chain([url]).filter_map(origin).collect();
        Self { own: origin(url).map(Arc::from), all }
    }

    /// Whether the settings know this host name, with any port.
    pub fn has_host(&self, name: &str) -> bool {
        self.all.iter().any(|origin| public_name(origin).is_some_and(|known| known == name))
    }

    /// Whether a page of `gateway.allowed_origins` sent the request, and not the gateway's own page.
    pub fn is_listed_website(&self, headers: &HeaderMap) -> bool {
        self.allowed(headers).is_some_and(|origin| !self.is_own(origin) && is_from_another_site(headers))
    }

    fn is_own(&self, origin: &HeaderValue) -> bool {
        self.own.as_deref().is_some_and(|own| origin == own)
    }

    /// The request's origin, if its pages may use the API.
    fn allowed<'a>(&self, headers: &'a HeaderMap) -> Option<&'a HeaderValue> {
        headers.get(ORIGIN).filter(|origin| self.all.iter().any(|allowed| origin.as_bytes() == allowed.as_bytes()))
    }

    /// Refuses a cross-site body that is not `application/json`, unless its origin is allowed. Such a body may come
    /// without a preflight.
    pub fn check(&self, headers: &HeaderMap, kind: MediaType<'_>) -> Result<(), ApiError> {
        if kind.is("application/json") || !is_from_another_site(headers) || self.allowed(headers).is_some() {
            return Ok(());
        }
        Err(ApiError::UnsupportedMediaType(ANOTHER_SITE))
    }

    /// Refuses any cross-site request, unless its origin is allowed. Browsers open WebSockets without a preflight.
    /// They also send this gateway's cookie with requests from other pages under the same domain.
    pub fn refuse_cross_site(&self, headers: &HeaderMap) -> Result<(), ApiError> {
        if !is_from_another_site(headers) || self.allowed(headers).is_some() {
            return Ok(());
        }
        Err(ApiError::ForeignOrigin)
    }

    /// Tells the browser whether the website may read this response.
    pub fn add_cors_headers(&self, asked: &HeaderMap, answer: &mut HeaderMap) {
        if self.all.is_empty() {
            return;
        }
        answer.append(VARY, HeaderValue::from_static("Origin"));
        if let Some(origin) = self.allowed(asked) {
            answer.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin.clone());
            answer.insert(ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static(EXPOSED));
            // The team's page may go on at the name of a machine, with that name's cookie.
            if self.is_own(origin) {
                answer.insert(ACCESS_CONTROL_ALLOW_CREDENTIALS, HeaderValue::from_static("true"));
            }
        }
    }

    /// Answers `OPTIONS`: the methods of a path, and for an allowed origin also the headers that its pages may send.
    pub fn options(&self, asked: &HeaderMap, methods: &str) -> HttpResponse {
        let mut answer = HttpResponse::NoContent();
        answer.insert_header((ALLOW, methods));
        if self.allowed(asked).is_some() {
            let headers = format!(
                "Content-Type, Content-Encoding, Authorization, Last-Event-ID, {USER_HEADER}, {KEY_HEADER}, {OF_MCP}"
            );
            answer.insert_header((ACCESS_CONTROL_ALLOW_METHODS, methods));
            answer.insert_header((ACCESS_CONTROL_ALLOW_HEADERS, headers));
            answer.insert_header((ACCESS_CONTROL_MAX_AGE, MAX_AGE_S));
        }
        answer.finish()
    }
}

/// Browsers send `Sec-Fetch-Site` over HTTPS and to localhost, and `Origin` with every post. Most other programs send
/// neither.
fn is_from_another_site(headers: &HeaderMap) -> bool {
    match (headers.get(FETCH_SITE), headers.get(ORIGIN)) {
        (Some(site), _) => site != "same-origin" && site != "none",
        (None, Some(origin)) => !is_host(origin, headers.get(HOST)),
        (None, None) => false,
    }
}

/// Whether an origin is the server that the request was sent to.
fn is_host(origin: &HeaderValue, host: Option<&HeaderValue>) -> bool {
    let origin = origin.to_str().ok().and_then(|origin| origin.split_once("://"));
    let host = host.and_then(|host| host.to_str().ok());
    origin.zip(host).is_some_and(|((_, origin), host)| origin.eq_ignore_ascii_case(host))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn headers(all: &[(HeaderName, &'static str)]) -> HeaderMap {
        all.iter().map(|(name, value)| (name.clone(), HeaderValue::from_static(value))).collect()
    }

    #[test]
    fn an_origin_is_written_as_browsers_write_it() {
        for (text, expected) in [
            ("https://chat.example.com", Some("https://chat.example.com")),
            ("HTTPS://Chat.Example.com:443/", Some("https://chat.example.com")),
            ("http://localhost:3000", Some("http://localhost:3000")),
            ("https://chat.example.com/page", None),
            ("https://ada@chat.example.com", None),
            ("chat.example.com", None),
            ("*", None),
            ("null", None),
            ("file:///index.html", None),
        ] {
            assert_eq!(origin(text).as_deref(), expected, "{text}");
        }
    }

    #[test]
    fn only_requests_marked_as_cross_site_are_refused() {
        let origins = Origins::new("", &["https://friend.example/".to_owned()]);
        let host = (HOST, "chat.example:8080");
        for (marks, is_refused) in [
            (vec![], false),
            (vec![(FETCH_SITE, "cross-site")], true),
            (vec![(FETCH_SITE, "same-site"), (ORIGIN, "http://other.example")], true),
            (vec![(FETCH_SITE, "same-origin"), (ORIGIN, "http://behind.a.proxy")], false),
            (vec![(FETCH_SITE, "none")], false),
            (vec![(ORIGIN, "http://chat.example:8080")], false),
            (vec![(ORIGIN, "http://chat.example")], true),
            (vec![(ORIGIN, "null")], true),
            (vec![(FETCH_SITE, "cross-site"), (ORIGIN, "https://friend.example")], false),
        ] {
            let headers = headers(&[vec![host.clone()], marks].concat());
            for kind in ["text/plain", "application/x-www-form-urlencoded", "multipart/form-data", "text/json", ""] {
                assert_eq!(origins.check(&headers, MediaType(kind)).is_err(), is_refused, "{kind} {headers:?}");
            }
            assert!(origins.check(&headers, MediaType("application/json; charset=utf-8")).is_ok(), "the browser asked");
        }
    }
}
