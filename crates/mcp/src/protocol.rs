//! JSON-RPC as the Model Context Protocol uses it over HTTP.
//!
//! A request of revision 2026-07-28 names its revision and repeats its method in headers. Earlier revisions begin
//! with `initialize`. This server gives them no session, which they allow.

use actix_web::HttpResponse;
use actix_web::http::StatusCode;
use actix_web::http::header::HeaderMap;
use data_encoding::BASE64;
use lockstep_gateway::error::brief;
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};

pub const CURRENT: &str = "2026-07-28";
/// The revisions with `initialize`, the newest first.
const EARLIER: [&str; 4] = ["2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"];

const PARSE_ERROR: i32 = -32_700;
const INVALID_REQUEST: i32 = -32_600;
const METHOD_NOT_FOUND: i32 = -32_601;
const INVALID_PARAMS: i32 = -32_602;
const HEADER_MISMATCH: i32 = -32_020;
const UNSUPPORTED_REVISION: i32 = -32_022;
/// The gateway has refused the request before it read its method.
pub const REFUSED: i32 = -32_000;

pub fn revisions() -> Vec<&'static str> {
    [CURRENT].into_iter().chain(EARLIER).collect()
}

/// No tree is built from a request, so its size bounds its memory.
#[derive(Deserialize)]
pub struct Request<'a> {
    jsonrpc: String,
    /// A notification has none.
    #[serde(borrow)]
    pub id: Option<&'a RawValue>,
    /// Empty for a client's answer, which this server never asks for.
    #[serde(default)]
    pub method: String,
    #[serde(borrow)]
    params: Option<Params<'a>>,
}

#[derive(Deserialize)]
struct Params<'a> {
    name: Option<String>,
    #[serde(borrow)]
    arguments: Option<&'a RawValue>,
    #[serde(rename = "protocolVersion")]
    offered: Option<String>,
    #[serde(rename = "_meta")]
    meta: Option<Meta>,
}

#[derive(Deserialize)]
struct Meta {
    #[serde(rename = "io.modelcontextprotocol/protocolVersion")]
    revision: Option<String>,
}

pub struct RpcError {
    pub status: StatusCode,
    pub code: i32,
    pub message: String,
    pub data: Option<Value>,
}

impl RpcError {
    fn of_request(code: i32, message: impl Into<String>) -> Self {
        Self { status: StatusCode::BAD_REQUEST, code, message: message.into(), data: None }
    }

    pub fn unknown_tool(message: String) -> Self {
        Self { status: StatusCode::OK, ..Self::of_request(INVALID_PARAMS, message) }
    }

    /// Clients of earlier revisions take 404 for the end of their session.
    pub fn unknown_method(method: &str, is_current: bool) -> Self {
        let status = if is_current { StatusCode::NOT_FOUND } else { StatusCode::OK };
        let message = format!("there is no method {method}; this server has only tools, which tools/list names");
        Self { status, ..Self::of_request(METHOD_NOT_FOUND, message) }
    }

    pub fn response(self, id: Option<&RawValue>) -> HttpResponse {
        let mut error = json!({ "code": self.code, "message": brief(&self.message) });
        if let Some(data) = self.data {
            error["data"] = data;
        }
        response(self.status, id, "error", &error)
    }
}

fn response(status: StatusCode, id: Option<&RawValue>, field: &str, content: &Value) -> HttpResponse {
    let body = format!(r#"{{"jsonrpc":"2.0","id":{},"{field}":{content}}}"#, id.map_or("null", RawValue::get));
    HttpResponse::build(status).content_type("application/json").body(body)
}

fn header<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name).map(|value| value.to_str().unwrap_or_default())
}

fn require_header(headers: &HeaderMap, name: &str, expected: &str) -> Result<(), RpcError> {
    let sent = header(headers, name).unwrap_or_default();
    let encoded = sent.strip_prefix("=?base64?").and_then(|rest| rest.strip_suffix("?="));
    let sent = encoded.and_then(|text| BASE64.decode(text.as_bytes()).ok()).unwrap_or_else(|| sent.into());
    let fault =
        || RpcError::of_request(HEADER_MISMATCH, format!("the header {name} must be {expected}, as in the body"));
    (sent == expected.as_bytes()).then_some(()).ok_or_else(fault)
}

impl<'a> Request<'a> {
    pub fn parse(body: &'a [u8]) -> Result<Self, RpcError> {
        let rule = r#"send one JSON-RPC request, such as {"jsonrpc": "2.0", "id": 1, "method": "tools/list"}"#;
        if body.trim_ascii_start().starts_with(b"[") {
            return Err(RpcError::of_request(INVALID_REQUEST, format!("this server takes no batch; {rule}")));
        }
        let request: Self = serde_json::from_slice(body).map_err(|error| {
            RpcError::of_request(
                if error.is_data() { INVALID_REQUEST } else { PARSE_ERROR },
                format!("{rule}: {error}"),
            )
        })?;
        let has_plain_id = request.id.is_none_or(|id| !id.get().starts_with(['{', '[', 't', 'f']));
        let is_valid = request.jsonrpc == "2.0" && has_plain_id;
        if is_valid { Ok(request) } else { Err(RpcError::of_request(INVALID_REQUEST, rule)) }
    }

    /// The name of the tool, and its arguments as JSON.
    pub fn tool(&self) -> (&str, &'a str) {
        let name = self.params.as_ref().and_then(|params| params.name.as_deref());
        let arguments = self.params.as_ref().and_then(|params| params.arguments);
        (name.unwrap_or_default(), arguments.map_or("{}", RawValue::get))
    }

    /// Checks the headers, and returns whether the request has the current revision.
    pub fn check(&self, headers: &HeaderMap) -> Result<bool, RpcError> {
        const REVISION: &str = "MCP-Protocol-Version";
        let in_body = self.params.as_ref().and_then(|params| params.meta.as_ref()?.revision.as_deref());
        let in_header = header(headers, REVISION);
        let is_earlier = |named: Option<&str>| named.is_none_or(|revision| EARLIER.contains(&revision));
        if self.method == "initialize" || (is_earlier(in_header) && is_earlier(in_body)) {
            return Ok(false);
        }
        in_body.map(|revision| require_header(headers, REVISION, revision)).transpose()?;
        if in_header != Some(CURRENT) {
            let data = Some(json!({ "supported": revisions(), "requested": in_header }));
            return Err(RpcError {
                data,
                ..RpcError::of_request(UNSUPPORTED_REVISION, "choose a revision out of `supported`")
            });
        }
        let missing =
            || RpcError::of_request(INVALID_PARAMS, "params._meta needs io.modelcontextprotocol/protocolVersion");
        in_body.ok_or_else(missing)?;
        require_header(headers, "Mcp-Method", &self.method)?;
        (self.method == "tools/call").then(|| require_header(headers, "Mcp-Name", self.tool().0)).transpose()?;
        Ok(true)
    }

    /// The revision for the response to `initialize`.
    pub fn agreed_revision(&self) -> &'static str {
        let offered = self.params.as_ref().and_then(|params| params.offered.as_deref());
        EARLIER.into_iter().find(|revision| Some(*revision) == offered).unwrap_or(EARLIER[0])
    }

    pub fn answer(&self, mut result: Value, is_current: bool) -> HttpResponse {
        if is_current {
            result["resultType"] = json!("complete");
            result["_meta"] = json!({ "io.modelcontextprotocol/serverInfo": server_info() });
        }
        response(StatusCode::OK, self.id, "result", &result)
    }
}

pub fn server_info() -> Value {
    json!({ "name": "lockstep", "title": "Lockstep", "version": env!("CARGO_PKG_VERSION") })
}
