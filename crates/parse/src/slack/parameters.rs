//! The parameters of a call of Slack's API, and the fields of a message in its exports.

use super::Rejected;
use crate::json_guard;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};
use std::borrow::Cow;
use std::fmt::Write as _;
use url::form_urlencoded;

/// No method has nearly as many parameters. Further fields of a form would only cost memory.
pub const FIELDS_MAX: usize = 1_000;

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
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Parameters(pub Map<String, Value>);

impl Parameters {
    pub fn with_payload_unpacked(self) -> Result<Self, Rejected> {
        match self.text("payload") {
            Some(json) => Self::of_json(json),
            None => Ok(self),
        }
    }

    pub fn of_json(text: &str) -> Result<Self, Rejected> {
        let all: Map<String, Value> =
            parse(text).map_err(|error| Rejected::because("invalid_json", format!("invalid JSON: {error}")))?;
        let plain = all.into_iter().filter_map(|(name, value)| match value {
            Value::Null => None,
            Value::Bool(_) | Value::Number(_) => Some((name, Value::String(value.to_string()))),
            value => Some((name, value)),
        });
        Ok(Self(plain.collect()))
    }

    pub fn of_form(form: &[u8]) -> Self {
        let fields = form_urlencoded::parse(form).take(FIELDS_MAX);
        Self(fields.map(|(name, value)| (name.into_owned(), Value::String(value.into_owned()))).collect())
    }

    /// An empty text counts as missing, because some clients send every parameter that they know.
    pub fn text(&self, name: &str) -> Option<&str> {
        self.0.get(name)?.as_str().filter(|text| !text.is_empty())
    }

    pub fn needed(&self, name: &str) -> Result<&str, Rejected> {
        self.text(name).ok_or_else(|| Rejected::because("invalid_arguments", format!("missing required field: {name}")))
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
    pub fn limit(&self) -> Result<u32, Rejected> {
        self.limit_or(100)
    }

    pub fn limit_or(&self, default: u32) -> Result<u32, Rejected> {
        const MAX: u32 = 1_000;
        let Some(text) = self.text("limit").or(self.text("count")) else { return Ok(default) };
        match text.parse::<u32>() {
            Ok(0) => Ok(default),
            Ok(limit) => Ok(limit.min(MAX)),
            Err(_) => Err(Rejected::because("invalid_limit", "limit: must be a whole number")),
        }
    }
}
