//! The reason why a delivery failed, for people and for the retry.

use std::fmt::Display;
use std::time::Duration;

/// A remote server chooses a part of the cause, so its length needs a limit.
const CAUSE_CHARS_MAX: usize = 400;

/// The step that failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// The address is not allowed, or its name is unknown.
    Address,
    Connection,
    Tls,
    SignIn,
    /// The server refused the request, or gave no answer.
    Answer,
}

impl Step {
    /// A stable name for programs.
    pub fn name(self) -> &'static str {
        match self {
            Self::Address => "address",
            Self::Connection => "connection",
            Self::Tls => "tls",
            Self::SignIn => "sign_in",
            Self::Answer => "answer",
        }
    }
}

/// The sender's next move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// Try again, at the earliest after this time.
    Retry(Duration),
    GiveUp,
    /// The receiver, or the code of a sign-in, no longer exists. The server itself works.
    Forget,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{host}: {cause}")]
pub struct OutgoingError {
    pub host: String,
    pub step: Step,
    /// One line without control characters.
    pub cause: String,
    pub next: Next,
}

/// Replaces the libraries' words for a connection that the server has closed. A cause with advice of its own stays.
fn explain_silence(cause: String) -> String {
    let endings = ["close_notify", "handshake eof", "connection closed", "end of file", "reset by peer", "Broken pipe"];
    if cause.contains("; ") || !endings.into_iter().any(|words| cause.contains(words)) {
        return cause;
    }

    "the server does not answer, and closes the connection; check the server, the address and its port".to_owned()
}

impl OutgoingError {
    /// A fault that may pass.
    pub fn new(host: &str, step: Step, cause: impl Display) -> Self {
        let cause =
            explain_silence(cause.to_string()).replace(char::is_control, " ").chars().take(CAUSE_CHARS_MAX).collect();
        Self { host: host.to_owned(), step, cause, next: Next::Retry(Duration::ZERO) }
    }

    #[must_use]
    pub fn then(self, next: Next) -> Self {
        Self { next, ..self }
    }
}
