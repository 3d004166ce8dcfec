//! An update from a source in a neutral form, and the reading of JSON that all formats share.
//!
//! In doubt, ring: a long field is cut, and an optional field of a wrong type counts as absent.

use crate::proposals::{text_of, tidy};
use lockstep_chat::{AlertCard, AlertSignal, Invalid, Roster, Severity};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::headers;
use lockstep_parse::encodings::{UTF_8, decode};
use lockstep_parse::{json_guard, surrogates};
use serde_json::Value;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    /// With its source, it identifies an open alert.
    pub key: String,
    pub roster: Roster,
    /// The instances that the sender has resolved. Alerts that were opened before cluster version 13 need them.
    pub ended: Vec<u64>,
    pub signal: AlertSignal,
}

impl Notice {
    pub(crate) fn new(key: &str, signal: AlertSignal) -> Self {
        Self { key: key.to_owned(), roster: Roster::default(), ended: Vec::new(), signal }
    }

    /// For a format without members.
    pub(super) fn rated(self, severity: Option<Severity>) -> Self {
        Self { roster: Roster { severity, ..self.roster }, ..self }
    }

    /// For a source that is no heartbeat, it only counts as received.
    pub(super) fn ping() -> Self {
        Self::new("", AlertSignal::Ping)
    }

    /// Without a key, the alert gets a new one, and so folds into no other.
    pub(crate) fn fire(key: Option<&str>, card: AlertCard, instances: Vec<u64>) -> Result<Self, ApiError> {
        let mut card = tidy(card);
        if card.title.is_empty() {
            card.title = "An alert without a title".to_owned();
        }

        let key = key.map_or_else(headers::fresh_key, str::to_owned);
        Ok(Self::new(&key, AlertSignal::Fire { text: text_of(&card)?, card, instances }))
    }
}

/// No error quotes the body, which may hold a secret.
pub fn parse(body: &[u8]) -> Result<Value, ApiError> {
    let body = surrogates::mended(&decode(body, UTF_8).text);
    json_guard::check(&body).map_err(|reason| Invalid::new("body", reason))?;

    let parsed = serde_json::from_str(&body);
    parsed.map_err(|error| ApiError::Malformed(format!("the body must be one JSON object: {error}")))
}

pub(super) fn hash_of(text: &str) -> u64 {
    blake3::hash(text.as_bytes()).as_bytes().first_chunk().copied().map_or(0, u64::from_le_bytes)
}

/// `None` for an unknown word, which counts as high.
pub(super) fn severity_of(value: &Value) -> Option<Severity> {
    match value.as_str()?.trim().to_ascii_lowercase().as_str() {
        "info" | "p5" => Some(Severity::Info),
        "low" | "p4" => Some(Severity::Low),
        "warning" | "p3" => Some(Severity::Warning),
        "high" | "error" | "p2" => Some(Severity::High),
        "critical" | "p1" => Some(Severity::Critical),
        _ => None,
    }
}

/// `None` for a blank text.
pub(super) fn text(value: &Value) -> Option<&str> {
    value.as_str().filter(|text| !text.trim().is_empty())
}

/// Any value as a text for people.
pub(super) fn shown(value: &Value) -> Option<String> {
    if value.is_string() || value.is_null() { text(value).map(str::to_owned) } else { Some(value.to_string()) }
}

pub(super) fn required<'a>(value: &'a Value, field: &str, meaning: &str) -> Result<&'a str, ApiError> {
    text(value).ok_or_else(|| Invalid::new(field, format!("`{field}` is missing; send {meaning} there")).into())
}

pub(super) fn items(list: &Value) -> &[Value] {
    list.as_array().map(Vec::as_slice).unwrap_or_default()
}

/// A label or a link, unless its value is absent.
pub(super) fn pair(name: &str, value: &Value) -> Option<(String, String)> {
    Some((name.to_owned(), shown(value)?))
}

pub(super) fn pairs(object: &Value) -> Vec<(String, String)> {
    object.as_object().into_iter().flatten().filter_map(|(name, value)| pair(name, value)).collect()
}
