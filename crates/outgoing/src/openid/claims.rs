//! The claims about a person, in the spellings of different providers.

use lockstep_parse::json_guard;
use serde_json::{Map, Value};

/// Microsoft Entra sends the second claim instead of the first.
const VERIFIED: [&str; 2] = ["email_verified", "xms_edov"];

/// They stay JSON, because the operator names the claim for groups.
pub struct Claims(pub Map<String, Value>);

impl Claims {
    /// Adds the missing claims from the UserInfo endpoint. `None` if the answer is not about this person.
    pub(super) fn add(&mut self, json: &str) -> Option<()> {
        json_guard::check(json).ok()?;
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

    /// A time, in seconds since 1970. Auth0 sends some as texts of RFC 3339.
    pub(super) fn seconds(&self, name: &str) -> Option<f64> {
        let of_text = || self.text(name)?.parse::<jiff::Timestamp>().ok().map(|at| at.as_duration().as_secs_f64());
        self.0.get(name)?.as_f64().or_else(of_text)
    }

    /// Whether the provider has left the claim out for its size. Entra does so above 200 groups.
    /// Its mark may say `groups` even if it sends the groups as `roles`.
    pub fn has_overflown(&self, name: &str) -> bool {
        let is_elsewhere =
            self.0.get("_claim_names").is_some_and(|names| names.get(name).or(names.get("groups")).is_some());
        !self.has(name) && (is_elsewhere || self.has("hasgroups"))
    }

    pub fn has(&self, name: &str) -> bool {
        self.0.get(name).is_some_and(|value| !value.is_null())
    }

    pub fn text(&self, name: &str) -> Option<&str> {
        self.0.get(name)?.as_str().filter(|text| !text.is_empty())
    }

    /// A single text counts as a list of one. Zitadel sends its roles as the keys of an object.
    pub fn list(&self, name: &str) -> impl Iterator<Item = &str> {
        let items = self.0.get(name).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
        let object = if name == "aud" { None } else { self.0.get(name).and_then(Value::as_object) };
        let keys = object.into_iter().flat_map(Map::keys);
        items.chain(keys.map(String::as_str)).chain(self.text(name))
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
