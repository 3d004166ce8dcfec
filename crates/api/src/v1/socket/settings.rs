//! The messages with which a client changes its stream: `follow`, `people` and `presence`.
//!
//! Each has exactly one field, and reaches the stream before any later request. None calls the primary.

use crate::v1::events::require_few;
use crate::v1::signals::ClientState;
use lockstep_chat::{Invalid, Proof, Scope, TokenKind, UserName};
use lockstep_gateway::endpoint::Context;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::events::Subscription;
use lockstep_parse::names;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;

const PEOPLE_MAX: usize = 500;
/// Enough for `PEOPLE_MAX` handles of the greatest length.
const KIB_MAX: usize = 48;

/// Any other field makes the message a request.
#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Setting<'a> {
    Follow(#[serde(borrow)] &'a RawValue),
    People(#[serde(borrow)] &'a RawValue),
    Presence(#[serde(borrow)] &'a RawValue),
}

pub fn parse(text: &str) -> Option<Setting<'_>> {
    // Most messages are requests, and an error of the parser is expensive.
    let first_field = text.split('"').nth(1)?;
    if matches!(first_field, "follow" | "people" | "presence") { serde_json::from_str(text).ok() } else { None }
}

/// The settings that one socket accepts.
#[derive(Clone, Copy, Default)]
pub struct Takes {
    /// Whether the socket accepts `people` and `follow`.
    people: bool,
    presence: bool,
}

impl Takes {
    /// One check is enough, because a token's kind never changes. The event stream notices when the token is revoked.
    pub async fn of(context: &Context<'_>, events: &Subscription) -> Result<Self, ApiError> {
        let presence = events.has_signals()
            && match context.caller.proof {
                Proof::Token(hash) => {
                    let kind = context.api.service.resolve_token(hash).await?.kind;
                    matches!(kind, TokenKind::Browser | TokenKind::Program { scope: Scope::All, .. })
                }
                Proof::Gateway => true,
                Proof::Claimed | Proof::Operator | Proof::Signed(_) => false,
            };
        Ok(Self { people: events.is_joined(), presence })
    }

    /// The names of the accepted settings, for the `hello` message.
    pub fn names(self) -> Vec<&'static str> {
        self.people.then_some("people").into_iter().chain(self.presence.then_some("presence")).collect()
    }
}

impl Setting<'_> {
    pub fn apply(self, takes: Takes, events: Option<&mut Subscription>) -> Result<(), ApiError> {
        let needs_joined = |field: &str| Invalid::new(field, "needs a socket with events; open one with joined=true");
        match self {
            Self::Follow(json) => {
                let keys: Vec<String> =
                    decode("follow", json).map_err(|invalid| ApiError::Malformed(invalid.to_string()))?;
                require_few(keys.len())?;
                let channels = keys.iter().map(|key| names::channel(key)).collect::<Result<_, _>>()?;
                if takes.people
                    && let Some(events) = events
                {
                    events.name_channels(channels);
                    Ok(())
                } else {
                    Err(needs_joined("follow").into())
                }
            }
            Self::People(json) => {
                let people = people(json)?;
                if takes.people
                    && let Some(events) = events
                {
                    events.name_people(people)
                } else {
                    Err(needs_joined("people").into())
                }
            }
            Self::Presence(json) => {
                let reason =
                    "needs a socket with events and signals=ID; open one with a session or a token of scope all";
                if takes.presence
                    && let Some(events) = events
                {
                    let state: ClientState = decode("presence", json)?;
                    events.set_presence(state.interest()?, state.people)
                } else {
                    Err(Invalid::new("presence", reason).into())
                }
            }
        }
    }
}

fn decode<T: DeserializeOwned>(field: &str, json: &RawValue) -> Result<T, Invalid> {
    if json.get().len() > KIB_MAX << 10 {
        return Err(Invalid::new(field, format!("has {KIB_MAX} KiB at most; leave some names out")));
    }
    serde_json::from_str(json.get()).map_err(|error| Invalid::new(field, error.to_string()))
}

fn people(json: &RawValue) -> Result<Option<Vec<UserName>>, Invalid> {
    let people: Option<Vec<UserName>> = decode("people", json)?;
    if people.as_ref().is_some_and(|people| people.len() > PEOPLE_MAX) {
        return Err(Invalid::new(
            "people",
            format!("must have at most {PEOPLE_MAX} usernames; send null for everybody"),
        ));
    }
    Ok(people)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_setting_has_exactly_one_field() {
        for text in [r#" { "people" : null } "#, r#"{"follow":[]}"#, r#"{"presence":7}"#] {
            assert!(parse(text).is_some(), "{text}");
        }
        for text in [r#"{"people":[],"n":1}"#, r#"{"n":1,"people":[]}"#, r#""people""#, r#"["people",[]]"#, ""] {
            assert!(parse(text).is_none(), "{text}");
        }
    }

    #[test]
    fn named_people_have_limits() {
        let is_valid = |text: String| people(&RawValue::from_string(text).expect("JSON")).is_ok();

        assert!(is_valid(json!(vec!["x".repeat(80); PEOPLE_MAX]).to_string()));
        assert!(!is_valid(json!(vec!["x"; PEOPLE_MAX + 1]).to_string()));
        assert!(!is_valid(format!("[{}]", " ".repeat(KIB_MAX << 10))));
    }
}
