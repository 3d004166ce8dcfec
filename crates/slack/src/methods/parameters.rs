//! The parameters of a request. Each of Slack's clients sends them in another way: in the query, as a form, as JSON, or as
//! multipart/form-data.

use super::refused::SlackError;
use actix_web::{HttpRequest, web};
use bytes::Bytes;
use futures_util::stream::once;
use lockstep_gateway::http::{body, metered};
use lockstep_gateway::parse::json_guard;
use lockstep_gateway::parse::media_type::MediaType;
use lockstep_gateway::parse::plain_bytes::characters;
use lockstep_gateway::state::ClientApi;
use multer::Multipart;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};
use std::borrow::Cow;
use std::fmt::Write as _;
use std::future::ready;
use url::form_urlencoded;

/// No method has nearly as many parameters. Further fields of a form would only cost memory.
const FIELDS_MAX: usize = 1_000;

/// Parses JSON whose strings may hold raw line breaks and other control characters. Shell scripts send such JSON.
fn parse<T: DeserializeOwned>(json: &str) -> serde_json::Result<T> {
    json_guard::check(json).map_err(serde::de::Error::custom)?;
    serde_json::from_str(json).or_else(|_| serde_json::from_str(&with_controls_escaped(json)))
}

fn with_controls_escaped(json: &str) -> String {
    let mut escaped = String::with_capacity(json.len());
    for (_, character, is_in_string) in json_guard::characters(json) {
        if is_in_string && character < ' ' {
            let _ = write!(escaped, "\\u{:04x}", u32::from(character)); // A `String` takes every write.
        } else {
            escaped.push(character);
        }
    }
    escaped
}

/// The parameters by name. Numbers and booleans are strings, as in a form.
#[derive(Debug, Default, PartialEq)]
pub struct Parameters(pub Map<String, Value>);

impl Parameters {
    pub async fn of(api: &ClientApi, request: &HttpRequest, payload: web::Payload) -> Result<Self, SlackError> {
        Self::of_bytes(api, request, request.query_string(), body::read_plain(api, request, payload).await?).await
    }

    /// Like `of`, for a body that has been read.
    pub(super) async fn of_bytes(
        api: &ClientApi,
        request: &HttpRequest,
        query: &str,
        body: Bytes,
    ) -> Result<Self, SlackError> {
        let kind = body::media_type(request);
        let mut all = Self::of_form(query.as_bytes());
        all.0.extend(Self::of_body(body, kind).await?.0);
        // The parameters stay in memory while the cluster works, and may be far larger than their JSON.
        metered::hold(api, request, all.0.iter().map(|(name, value)| name.len() + json_guard::bytes_of(value)).sum())?;
        Ok(all)
    }

    /// Like `of`, but the parameter `payload` may hold all others as JSON.
    pub(crate) async fn of_webhook(
        api: &ClientApi,
        request: &HttpRequest,
        payload: web::Payload,
    ) -> Result<Self, SlackError> {
        Self::of(api, request, payload).await?.with_payload_unpacked()
    }

    pub(super) fn with_payload_unpacked(self) -> Result<Self, SlackError> {
        match self.text("payload") {
            Some(json) => Self::of_json(json),
            None => Ok(self),
        }
    }

    async fn of_body(body: Bytes, kind: MediaType<'_>) -> Result<Self, SlackError> {
        if kind.is("multipart/form-data") && !body.is_empty() {
            return Self::of_parts(body, kind).await;
        }
        let text = characters(&body, kind.charset())?;
        let text = text.trim();
        if text.starts_with('{') {
            return Self::of_json(text);
        }
        match kind.essence() {
            _ if text.is_empty() => Ok(Self::default()),
            "" | "text/plain" => Ok(Self::of_form(text.as_bytes())),
            _ if kind.is("application/x-www-form-urlencoded") => Ok(Self::of_form(text.as_bytes())),
            _ if kind.is_json() => Err(SlackError::because("json_not_object", "the body must be one JSON object")),
            _ => Err(SlackError::because("invalid_post_type", "send a form, or JSON as application/json")),
        }
    }

    pub fn of_json(text: &str) -> Result<Self, SlackError> {
        let all: Map<String, Value> =
            parse(text).map_err(|error| SlackError::because("invalid_json", format!("invalid JSON: {error}")))?;
        let plain = all.into_iter().filter_map(|(name, value)| match value {
            Value::Null => None,
            Value::Bool(_) | Value::Number(_) => Some((name, Value::String(value.to_string()))),
            value => Some((name, value)),
        });
        Ok(Self(plain.collect()))
    }

    fn of_form(form: &[u8]) -> Self {
        let fields = form_urlencoded::parse(form).take(FIELDS_MAX);
        Self(fields.map(|(name, value)| (name.into_owned(), Value::String(value.into_owned()))).collect())
    }

    async fn of_parts(body: Bytes, kind: MediaType<'_>) -> Result<Self, SlackError> {
        let unreadable = |error: multer::Error| SlackError::because("invalid_form_data", error.to_string());
        let boundary = multer::parse_boundary(kind.0).map_err(unreadable)?;
        let mut parts = Multipart::new(once(ready(Ok::<_, multer::Error>(body))), boundary);
        let mut all = Map::new();
        for _ in 0..FIELDS_MAX {
            let Some(part) = parts.next_field().await.map_err(unreadable)? else { break };
            let name = part.name().unwrap_or_default().to_owned();
            all.insert(name, Value::String(part.text().await.map_err(unreadable)?));
        }
        Ok(Self(all))
    }

    /// An empty text counts as missing, because some clients send every parameter that they know.
    pub fn text(&self, name: &str) -> Option<&str> {
        self.0.get(name)?.as_str().filter(|text| !text.is_empty())
    }

    pub fn needed(&self, name: &str) -> Result<&str, SlackError> {
        self.text(name)
            .ok_or_else(|| SlackError::because("invalid_arguments", format!("missing required field: {name}")))
    }

    /// Whether the parameter is `true`, `True` or `1`.
    pub fn is_true(&self, name: &str) -> bool {
        matches!(self.text(name), Some("1" | "true" | "True"))
    }

    /// A list or an object, which a form holds as JSON text. None if it is missing or null, and `Some(None)` if it is
    /// invalid JSON.
    pub fn json(&self, name: &str) -> Option<Option<Cow<'_, Value>>> {
        match self.0.get(name)? {
            Value::String(text) if matches!(text.trim(), "" | "null") => None,
            Value::String(text) => Some(parse(text).ok().map(Cow::Owned)),
            value => Some(Some(Cow::Borrowed(value))),
        }
    }

    /// The page size, from `limit` or `count`.
    pub fn limit(&self) -> Result<u32, SlackError> {
        self.limit_or(100)
    }

    pub fn limit_or(&self, default: u32) -> Result<u32, SlackError> {
        const MAX: u32 = 1_000;
        let Some(text) = self.text("limit").or(self.text("count")) else { return Ok(default) };
        match text.parse::<u32>() {
            Ok(0) => Ok(default),
            Ok(limit) => Ok(limit.min(MAX)),
            Err(_) => Err(SlackError::because("invalid_limit", "limit: must be a whole number")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[actix_rt::test]
    async fn parameters_are_read_in_every_form_that_clients_send() {
        let parts = "--x\r\nContent-Disposition: form-data; name=\"channel\"\r\n\r\nC1\r\n--x\r\nContent-Disposition: form-data; \
            name=\"limit\"\r\n\r\n5\r\n--x--\r\n";
        for (kind, body) in [
            ("application/json", r#"{"channel": "C1", "limit": 5, "cursor": null}"#),
            ("application/x-www-form-urlencoded", r#"{"channel": "C1", "limit": "5"}"#),
            ("application/x-www-form-urlencoded; charset=utf-8", "channel=C1&limit=5"),
            ("", "channel=C1&limit=5"),
            ("multipart/form-data; boundary=x", parts),
        ] {
            let read = Parameters::of_body(Bytes::from_static(body.as_bytes()), MediaType(kind)).await;
            assert_eq!(
                read.expect("parameters").0,
                *json!({ "channel": "C1", "limit": "5" }).as_object().expect("one")
            );
        }
        let empty = Parameters::of_body(Bytes::new(), MediaType("application/json")).await;
        assert_eq!(empty.expect("none").0, Map::new());
    }

    #[actix_rt::test]
    async fn unreadable_parameters_are_refused_with_slacks_codes() {
        for (kind, body, code) in [
            ("application/json", "{\"channel\"", "invalid_json"),
            ("application/json", "[1]", "json_not_object"),
            ("multipart/form-data", "channel=C1", "invalid_form_data"),
            ("application/xml", "<channel/>", "invalid_post_type"),
        ] {
            let read = Parameters::of_body(Bytes::from_static(body.as_bytes()), MediaType(kind)).await;
            assert_eq!(read.expect_err("refused").code, code, "{kind} {body}");
        }
        let read = Parameters::of_body(Bytes::from_static(b"text=\xff"), MediaType("")).await;
        assert_eq!(read.expect_err("refused").code, "invalid_form_data");
    }

    #[test]
    fn a_list_may_be_the_text_of_its_json() {
        let parameters = Parameters::of_json(r#"{"a": "[1]", "b": [1], "c": "[", "d": "", "e": true}"#).expect("JSON");
        let json = |name| parameters.json(name).map(|value| value.map(Cow::into_owned));
        assert_eq!((json("a"), json("b")), (Some(Some(json!([1]))), Some(Some(json!([1])))));
        assert_eq!((json("c"), json("d"), json("x")), (Some(None), None, None));
        assert!(parameters.is_true("e") && !parameters.is_true("a"));
    }
}
