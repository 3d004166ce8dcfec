//! Sends one request to one gateway, and classifies the outcome.
//!
//! The calls of `lockstep_client` cannot send extras, read positions or a source's events, so this file encodes requests.

use super::client::Shared;
use crate::http::connection::Connection;
use lockstep_client::fresh_key;
use serde_json::Value;

pub struct Request {
    user: &'static str,
    pub method: &'static str,
    pub path: String,
    body: Option<Value>,
    /// The idempotency key. A read does not send it.
    pub key: String,
}

/// The outcome of one try.
#[derive(Debug, PartialEq)]
pub enum Outcome {
    Answered(Value),
    /// The write with this key never takes effect.
    Aborted,
    /// A fault explains the failure. A write may have taken effect.
    Unknown,
    /// No fault explains the refusal.
    Refused(String),
}

impl Request {
    pub fn new(user: &'static str, method: &'static str, path: String, body: Option<Value>) -> Self {
        Self { user, method, path, body, key: fresh_key() }
    }

    /// `connection` must lead to the gateway at index `gateway`.
    pub async fn send(&self, shared: &Shared, gateway: usize, connection: &mut Connection) -> Outcome {
        let Self { user, method, path, body, key } = self;
        let (address, mut encoder) = (&shared.gateways[gateway], shared.tokens.encoder(user));
        let bytes = match body {
            Some(body) => encoder.json(method, address, format_args!("{path}"), key, &[body.to_string().as_bytes()]),
            None if *method == "GET" => encoder.get(address, format_args!("{path}")),
            None => encoder.write(method, address, format_args!("{path}"), key),
        };
        connection.ask(bytes).await.map_or(Outcome::Unknown, |answer| classify(answer.status, answer.body))
    }
}

fn classify(status: u16, body: &[u8]) -> Outcome {
    let json: Value = serde_json::from_slice(body).unwrap_or_default();
    match status {
        200..300 => Outcome::Answered(json),
        409 if json["code"] == "aborted" => Outcome::Aborted,
        408 | 429 | 500.. => Outcome::Unknown,
        _ => Outcome::Refused(format!("refused with {status} {json}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_that_a_fault_explains_is_no_refusal() {
        for status in [408, 429, 500, 503, 504] {
            assert_eq!(classify(status, b""), Outcome::Unknown);
        }
        assert_eq!(classify(409, br#"{"code": "aborted"}"#), Outcome::Aborted);
        assert!(matches!(classify(404, b"{}"), Outcome::Refused(_)));
    }
}
