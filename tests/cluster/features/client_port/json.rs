//! JSON that is built to overflow the stack of its parser.

use crate::support::client_port::get;
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::Request;
use serde_json::json;

/// 120 arrays for each level, each level a string under serde_json's reserved key.
fn deep(levels: usize) -> String {
    (0..levels).fold("1".to_owned(), |inner, _| {
        let escaped = inner.replace('\\', r"\u005c").replace('"', r"\u0022");
        format!(r#"{}{{"$serde_json::private::RawValue":"{escaped}"}}{}"#, "[".repeat(120), "]".repeat(120))
    })
}

#[test]
fn strings_under_the_parsers_reserved_key_crash_no_gateway() {
    let cluster = Cluster::ready(SMALL);
    let send = |path: &str, body: String| {
        let request = Request::with_body("POST", path, &json!({})).spelt(body);
        cluster.client(0).send(&request).expect("the gateway lives").json
    };
    let messages = "/v1/channels/general/messages";
    assert_eq!(send("/api/api.test", format!(r#"{{"token":{}}}"#, deep(100)))["error"], "invalid_json");
    assert_eq!(send(messages, format!(r#"{{"text":{}}}"#, deep(100)))["code"], "malformed");
    let extras = r#"{"a":{"$serde_json::private::RawValue":"1"}}"#;
    assert_eq!(send(messages, format!(r#"{{"text":"hi","extras":{extras}}}"#))["code"], "malformed");
    assert_eq!(get(&cluster, "/readyz", &[]).status, 200);
}
