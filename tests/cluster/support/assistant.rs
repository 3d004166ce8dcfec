//! An assistant: it connects by OAuth, and calls tools.

use super::accounts::Person;
use super::harness::Cluster;
use super::http::{Reply, Request};
use super::times::in_seconds;
use serde_json::{Value, json};
use url::Url;
use url::form_urlencoded::Serializer;

pub const REDIRECT: &str = "http://127.0.0.1:5012/back";
/// The example of RFC 7636.
pub const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
const CHALLENGE: &str = "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM";

pub fn allow(admin: &Person<'_>, assistants: &str) {
    admin.does("PATCH", "/v1/team", &json!({ "assistants": assistants }));
}

pub fn terms(write: bool, channels: Value) -> Value {
    json!({ "write": write, "channels": channels, "ends_at": in_seconds(3_600) })
}

/// `changes` replace the usual fields. An empty value leaves one out.
fn form(usual: &[(&str, &str)], changes: &[(&str, &str)]) -> String {
    let kept = usual.iter().filter(|(name, _)| changes.iter().all(|(changed, _)| changed != name));
    Serializer::new(String::new()).extend_pairs(kept.chain(changes).filter(|(_, value)| !value.is_empty())).finish()
}

/// A client, and the person who connects it.
pub struct Flow<'a> {
    pub person: Person<'a>,
    pub client_id: String,
}

impl<'a> Flow<'a> {
    pub fn register(person: Person<'a>) -> Self {
        let metadata = json!({ "client_name": "Quill", "redirect_uris": [REDIRECT] });
        let reply = person.0.insist(&Request::with_body("POST", "/oauth/register", &metadata));
        Self { person, client_id: reply.json["client_id"].as_str().expect("an id").to_owned() }
    }

    pub fn url(&self, changes: &[(&str, &str)]) -> String {
        let base = format!("http://{}", self.person.0.client_ports[0]);
        let usual = [
            ("response_type", "code"),
            ("client_id", &self.client_id),
            ("redirect_uri", REDIRECT),
            ("code_challenge", CHALLENGE),
            ("code_challenge_method", "S256"),
            ("resource", &format!("{base}/mcp")),
            ("state", "a b&c"),
        ];
        format!("{base}/oauth/authorize?{}", form(&usual, changes))
    }

    pub fn open(&self, changes: &[(&str, &str)]) -> Reply {
        self.person.asks("POST", "/v1/assistants/requests", &json!({ "url": self.url(changes) }))
    }

    pub fn code(&self, terms: &Value) -> String {
        let consent = json!({ "request": self.open(&[]).json["request"], "terms": terms });
        let back = self.person.does("POST", "/v1/assistants/consents", &consent);
        let back = Url::parse(back["url"].as_str().expect("an address")).expect("an address");
        let sent = |name: &str| back.query_pairs().find(|(known, _)| known == name).expect("a field").1.into_owned();
        assert_eq!(sent("state"), "a b&c");
        sent("code")
    }

    pub fn redeem(&self, gateway: usize, code: &str, changes: &[(&str, &str)]) -> Value {
        let usual = [
            ("grant_type", "authorization_code"),
            ("code", code),
            ("code_verifier", VERIFIER),
            ("client_id", &self.client_id),
            ("redirect_uri", REDIRECT),
        ];
        let request = Request::text("/oauth/token", &form(&usual, changes));
        self.person.0.client(gateway).send(&request).expect("an answer").json
    }

    pub fn connect(&self, terms: &Value) -> Assistant<'a> {
        Assistant::of(self.person.0, &self.redeem(0, &self.code(terms), &[]))
    }
}

pub struct Assistant<'a> {
    pub cluster: &'a Cluster,
    pub bearer: String,
}

pub fn tool_call(tool: &str, arguments: &Value) -> Value {
    json!({ "jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": { "name": tool, "arguments": arguments } })
}

impl<'a> Assistant<'a> {
    pub fn of(cluster: &'a Cluster, token: &Value) -> Self {
        Self {
            cluster,
            bearer: format!("Bearer {}", token["access_token"].as_str().unwrap_or_else(|| panic!("{token}"))),
        }
    }

    pub fn send(&self, gateway: usize, body: &Value, headers: &[(&str, &str)]) -> Reply {
        let request = Request::with_body("POST", "/mcp", body).with("Authorization", &self.bearer);
        let request = headers.iter().fold(request, |request, (name, value)| request.with(name, value));
        self.cluster.client(gateway).send(&request).expect("an answer")
    }

    /// The JSON of a result, or the text of an error.
    pub fn tries(&self, tool: &str, arguments: Value) -> Result<Value, String> {
        let reply = self.send(0, &tool_call(tool, &arguments), &[]).json;
        let text = reply["result"]["content"][0]["text"].as_str().unwrap_or_else(|| panic!("{reply}"));
        if reply["result"]["isError"] == true { Err(text.to_owned()) } else { Ok(data_in(text)) }
    }

    pub fn uses(&self, tool: &str, arguments: Value) -> Value {
        self.tries(tool, arguments).expect("a result")
    }
}

/// The last line of a result is its data.
pub fn data_in(text: &str) -> Value {
    serde_json::from_str(text.lines().last().unwrap_or_default()).expect("JSON")
}
