//! One request of the load, and its two encodings: HTTP, and a frame of a web socket.

use crate::http::request::Encoder;
use lockstep_client::Gateway;
use serde::Serialize;

#[derive(Debug, Serialize)]
pub struct Request<'a> {
    pub method: &'static str,
    pub path: &'a str,
    /// The idempotency key of a write.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub body: Option<Body<'a>>,
}

#[derive(Debug, Serialize)]
pub struct Body<'a> {
    /// Printable ASCII that JSON need not escape (`text.rs`).
    pub text: &'a str,
}

#[derive(Serialize)]
struct Frame<'a> {
    n: u64,
    #[serde(flatten)]
    request: &'a Request<'a>,
}

impl Request<'_> {
    pub fn http<'a>(&self, encoder: &'a mut Encoder, gateway: &Gateway) -> &'a [u8] {
        let Self { method, path, key, body } = self;
        match (key, body) {
            (None, _) => encoder.get(gateway, format_args!("{path}")),
            (Some(key), None) => encoder.write(method, gateway, format_args!("{path}"), key),
            (Some(key), Some(Body { text })) => encoder.post(gateway, format_args!("{path}"), key, text.as_bytes()),
        }
    }

    /// The answer repeats `n`. The path has no prefix, because a proxy does not look into frames.
    pub fn frame(&self, n: u64) -> serde_json::Result<String> {
        serde_json::to_string(&Frame { n, request: self })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_frame_says_what_the_http_request_says() {
        let (gateway, mut encoder) = (Gateway::parse("http://h/team").expect("an address"), Encoder::default());
        let post = Request { method: "POST", path: "/v1/x", key: Some("k\"1"), body: Some(Body { text: "hi" }) };
        let http = String::from_utf8_lossy(post.http(&mut encoder, &gateway)).into_owned();
        assert!(http.starts_with("POST /team/v1/x ") && http.ends_with(r#"{"text":"hi"}"#), "{http}");
        let expected = r#"{"n":7,"method":"POST","path":"/v1/x","key":"k\"1","body":{"text":"hi"}}"#;
        assert_eq!(post.frame(7).expect("encodes"), expected);
        let get = Request { method: "GET", path: "/v1/x", key: None, body: None };
        assert_eq!(get.frame(8).expect("encodes"), r#"{"n":8,"method":"GET","path":"/v1/x"}"#);
    }
}
