//! The keys of a message's extras that Lockstep reads: its sender's name, and those that repeat its text. An edit must
//! not leave the old text in them.

use crate::types::names::Extras;
use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde_json::value::RawValue;
use std::fmt;

/// Slack's API stores the original of a message under these keys.
const CONTENT_KEYS: [&str; 3] = ["text", "blocks", "attachments"];

/// The members of a JSON object, in their order and as they were written.
struct Members<'a>(Vec<(&'a RawValue, &'a RawValue)>);

impl<'de> Deserialize<'de> for Members<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Self(Vec::new()))
    }
}

impl<'de> Visitor<'de> for Members<'de> {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Self, A::Error> {
        while let Some(member) = map.next_entry()? {
            self.0.push(member);
        }
        Ok(self)
    }
}

/// Whether the extras have a `username`, as each post of a webhook does.
pub(crate) fn has_sender_name(json: &[u8]) -> bool {
    let is_name = |(key, value): &(&RawValue, &RawValue)| key.get() == r#""username""# && value.get().starts_with('"');
    serde_json::from_slice(json).is_ok_and(|Members(all)| all.iter().any(is_name))
}

/// The extras without their content. `None` if nothing else is left, or if they cannot be read.
///
/// The kept members are copied byte by byte. So replicas with different JSON libraries store the same result.
pub(crate) fn without_content(extras: Extras) -> Option<Extras> {
    let Members(all) = serde_json::from_str(extras.as_str()).ok()?;
    let is_content =
        |key: &RawValue| serde_json::from_str(key.get()).is_ok_and(|key: String| CONTENT_KEYS.contains(&&*key));
    let kept = all.iter().filter(|(key, _)| !is_content(key));
    let kept: Vec<_> = kept.map(|(key, value)| format!("{key}:{value}")).collect();
    match kept.len() {
        count if count == all.len() => Some(extras.clone()),
        0 => None,
        _ => Extras::new(&format!("{{{}}}", kept.join(","))).ok(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_content_is_removed_and_the_rest_keeps_its_bytes() {
        for (before, after) in [
            (
                r#"{"z":1.10,"text":"old","a":{"text":"\u00e9"},"blocks":[]}"#,
                Some(r#"{"z":1.10,"a":{"text":"\u00e9"}}"#),
            ),
            (r#"{"t\u0065xt":"old","text":"twice","attachments":[]}"#, None),
            (r#"{ "build": 7 }"#, Some(r#"{ "build": 7 }"#)),
            ("{}", Some("{}")),
        ] {
            let rest = without_content(Extras::new(before).expect("extras"));
            assert_eq!(rest.as_ref().map(Extras::as_str), after, "{before}");
        }
    }
}
