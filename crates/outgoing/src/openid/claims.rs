//! The claims about a person, in the spellings of different providers.

use data_encoding::BASE64URL_NOPAD;
use serde_json::{Map, Value};
use std::time::UNIX_EPOCH;

/// How far the provider's clock may be ahead.
const SKEW_S: f64 = 300.0;

/// Microsoft Entra sends the second claim instead of the first.
const VERIFIED: [&str; 2] = ["email_verified", "xms_edov"];

/// They stay JSON, because the operator names the claim for groups.
pub struct Claims(pub Map<String, Value>);

impl Claims {
    pub(super) fn of_checked_token(token: &str) -> Option<Self> {
        let payload = BASE64URL_NOPAD.decode(token.split('.').nth(1)?.as_bytes()).ok()?;
        Some(Self(serde_json::from_slice(&payload).ok()?)).filter(|claims| claims.text("sub").is_some())
    }

    /// Adds the missing claims from the UserInfo endpoint. `None` if the answer is not about this person.
    pub(super) fn add(&mut self, json: &str) -> Option<()> {
        let mut more =
            Some(Self(serde_json::from_str(json).ok()?)).filter(|more| more.text("sub") == self.text("sub"))?;
        // A verification counts only for the address that came with it.
        if more.text("email") != self.text("email") {
            let dropped = if self.has("email") { &mut more } else { &mut *self };
            dropped.0.retain(|name, _| !VERIFIED.contains(&name.as_str()));
        }
        more.0.retain(|name, _| !self.has(name));
        self.0.extend(more.0);
        Some(())
    }

    /// The library does not check `nbf` (RFC 7519, section 4.1.5).
    pub(super) fn is_early(&self) -> bool {
        let latest = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs_f64() + SKEW_S;
        self.has("nbf") && self.0.get("nbf").and_then(Value::as_f64).is_none_or(|start| start > latest)
    }

    pub fn has(&self, name: &str) -> bool {
        self.0.get(name).is_some_and(|value| !value.is_null())
    }

    pub fn text(&self, name: &str) -> Option<&str> {
        self.0.get(name)?.as_str().filter(|text| !text.is_empty())
    }

    /// A single text counts as a list of one.
    pub fn list(&self, name: &str) -> impl Iterator<Item = &str> {
        let items = self.0.get(name).and_then(Value::as_array).into_iter().flatten();
        items.filter_map(Value::as_str).chain(self.text(name))
    }

    /// `None` if the provider says nothing about the address.
    pub fn is_verified(&self) -> Option<bool> {
        VERIFIED
            .iter()
            .find_map(|name| self.0.get(*name))
            .map(|value| *value == true || *value == "true" || *value == "1")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn user_info_verifies_only_the_same_address_of_the_same_person() {
        let merged = |token: &str| {
            let mut claims = Claims(serde_json::from_str(token).expect("JSON"));
            claims.add(r#"{"sub": "1", "email": "a@x", "email_verified": true}"#).map(|()| claims.is_verified())
        };
        assert_eq!(merged(r#"{"sub": "1"}"#), Some(Some(true)));
        assert_eq!(merged(r#"{"sub": "1", "email": "b@x"}"#), Some(None));
        assert_eq!(merged(r#"{"sub": "1", "email": "b@x", "xms_edov": "1"}"#), Some(Some(true)));
        assert_eq!(merged(r#"{"sub": "2"}"#), None);
    }
}
