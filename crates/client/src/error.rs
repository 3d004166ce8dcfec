//! Why a call has no answer. Each variant names the caller's next move.

use crate::Gateway;
use serde::Deserialize;
use std::fmt;

/// Why a call has no answer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// Correct the address, the user's name or the key. Nothing was sent.
    #[error("{0}")]
    Invalid(String),
    /// Correct the request. The gateway refused it, and sending it again is no use.
    #[error("{0}")]
    Refused(Problem),
    /// Correct the list of gateways. None of them can ever answer.
    #[error("{0}")]
    Unusable(String),
    /// Start a gateway, or name another. None of them accepts connections.
    #[error("{0}")]
    Unreachable(String),
    /// Ask again later. No gateway answered in time.
    #[error("{reason}")]
    Unavailable {
        /// The error of the last try.
        reason: String,
        /// The key of a write that may have taken effect. Repeat the write with this key to learn whether it did.
        in_doubt: Option<String>,
    },
}

/// A gateway's refusal.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct Problem {
    /// The HTTP status.
    pub status: u16,
    /// The stable code, such as `channel_not_found`. Empty if the server was not a Lockstep gateway.
    pub code: String,
    /// The part of the request that is wrong, when the gateway names one.
    pub field: Option<String>,
    /// A sentence for people.
    pub detail: String,
}

impl Problem {
    /// Parses an answer's body. If it is not a problem document, only the status is set.
    pub(crate) fn read(status: u16, body: &[u8]) -> Self {
        Self { status, ..serde_json::from_slice(body).unwrap_or_default() }
    }

    /// Adds the server's address if the answer has no code.
    pub(crate) fn at(self, gateway: &Gateway) -> Self {
        if self.code.is_empty() { Self { detail: format!("{gateway} "), ..self } } else { self }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.code.is_empty() {
            return write!(f, "{}did not respond like a Lockstep gateway: status {}", self.detail, self.status);
        }
        if let Some(field) = &self.field {
            write!(f, "{field}: ")?;
        }
        write!(f, "{} ({})", self.detail, self.code)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_names_field_and_code() {
        let body = br#"{"code": "invalid_argument", "field": "text", "detail": "must not be empty"}"#;
        assert_eq!(Problem::read(400, body).to_string(), "text: must not be empty (invalid_argument)");
        let strange = Problem::read(403, b"<html>");
        assert_eq!(strange.to_string(), "did not respond like a Lockstep gateway: status 403");
    }
}
