//! Requests of the client API, as bytes.

use lockstep_client::Gateway;
use std::fmt::Arguments;
use std::io::Write as _;

/// Writes requests into a reused buffer.
#[derive(Debug, Default, Clone)]
pub struct Encoder {
    /// The header lines that every request has.
    fields: String,
    bytes: Vec<u8>,
}

impl Encoder {
    /// An encoder for this user. The name must be visible ASCII.
    pub fn new(user: &str) -> Self {
        Self::of(Some(user), None)
    }

    /// An encoder with an optional user name and token. Both must be visible ASCII.
    pub fn of(user: Option<&str>, token: Option<&str>) -> Self {
        let user = user.map(|user| format!("Lockstep-User: {user}\r\n")).unwrap_or_default();
        let token = token.map(|token| format!("Authorization: Bearer {token}\r\n")).unwrap_or_default();
        Self { fields: user + &token, bytes: Vec::new() }
    }

    /// A read.
    pub fn get(&mut self, gateway: &Gateway, path: Arguments<'_>) -> &[u8] {
        self.begin("GET", gateway, path);
        self.bytes.extend_from_slice(b"\r\n");
        &self.bytes
    }

    /// A write without a body.
    pub fn write(&mut self, method: &str, gateway: &Gateway, path: Arguments<'_>, key: &str) -> &[u8] {
        self.begin(method, gateway, path);
        // Writing to a Vec cannot fail, here and below.
        let _ = write!(self.bytes, "Idempotency-Key: {key}\r\nContent-Length: 0\r\n\r\n");
        &self.bytes
    }

    /// A post of a text that JSON need not escape.
    pub fn post(&mut self, gateway: &Gateway, path: Arguments<'_>, key: &str, text: &[u8]) -> &[u8] {
        self.json("POST", gateway, path, key, &[br#"{"text":""#, text, br#""}"#])
    }

    /// A write with a JSON document, which is given in parts.
    pub fn json(&mut self, method: &str, gateway: &Gateway, path: Arguments<'_>, key: &str, parts: &[&[u8]]) -> &[u8] {
        self.begin(method, gateway, path);
        let length: usize = parts.iter().map(|part| part.len()).sum();
        let _ = write!(
            self.bytes,
            "Idempotency-Key: {key}\r\nContent-Type: application/json\r\nContent-Length: {length}\r\n\r\n"
        );
        parts.iter().for_each(|part| self.bytes.extend_from_slice(part));
        &self.bytes
    }

    fn begin(&mut self, method: &str, gateway: &Gateway, path: Arguments<'_>) {
        let host = gateway.name();
        let prefix = gateway.prefix();
        self.bytes.clear();
        let _ = write!(self.bytes, "{method} {prefix}{path} HTTP/1.1\r\nHost: {host}\r\n{}", self.fields);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_are_whole_and_say_how_long_they_are() {
        let mut encoder = Encoder::new("ada-1");
        let gateway = Gateway::parse("h:1").expect("an address");
        let post = encoder.post(&gateway, format_args!("/v1/channels/{}/messages", "c"), "k-1", b"hello");
        let expected = "POST /v1/channels/c/messages HTTP/1.1\r\nHost: h:1\r\nLockstep-User: ada-1\r\n\
                        Idempotency-Key: k-1\r\nContent-Type: application/json\r\nContent-Length: 16\r\n\r\n{\"text\":\"hello\"}";
        assert_eq!(String::from_utf8_lossy(post), expected);
        let get = encoder.get(&gateway, format_args!("/x"));
        assert_eq!(String::from_utf8_lossy(get), "GET /x HTTP/1.1\r\nHost: h:1\r\nLockstep-User: ada-1\r\n\r\n");
        let star = encoder.write("PUT", &gateway, format_args!("/x"), "k-2");
        assert!(String::from_utf8_lossy(star).ends_with("Idempotency-Key: k-2\r\nContent-Length: 0\r\n\r\n"));
        let below = Gateway::parse("https://h/team/").expect("an address");
        assert!(encoder.get(&below, format_args!("/x")).starts_with(b"GET /team/x HTTP/1.1\r\nHost: h\r\n"));
    }
}
