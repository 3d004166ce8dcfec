//! The reason why a delivery failed, for people and for the retry.

use std::error::Error;
use std::fmt::Display;
use std::io;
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

/// The chain of an error's causes, beginning with the error itself. `io::Error::source` would skip the error that it wraps.
pub(crate) fn causes<'a>(error: &'a (dyn Error + 'static)) -> impl Iterator<Item = &'a (dyn Error + 'static)> {
    std::iter::successors(Some(error), |&error| match error.downcast_ref().and_then(io::Error::get_ref) {
        Some(wrapped) => Some(wrapped),
        None => error.source(),
    })
}

pub(crate) fn is_certificate_error(error: &(dyn Error + 'static)) -> bool {
    causes(error).any(|cause| matches!(cause.downcast_ref(), Some(tokio_rustls::rustls::Error::InvalidCertificate(_))))
}

fn is_closed_connection(error: &(dyn Error + 'static)) -> bool {
    use io::ErrorKind::{BrokenPipe, ConnectionReset, UnexpectedEof};
    error.downcast_ref().is_some_and(hyper::Error::is_incomplete_message)
        || error
            .downcast_ref::<io::Error>()
            .is_some_and(|error| matches!(error.kind(), UnexpectedEof | ConnectionReset | BrokenPipe))
}

impl OutgoingError {
    /// A fault that may pass.
    pub fn new(host: &str, step: Step, cause: impl Display) -> Self {
        let cause = cause.to_string().replace(char::is_control, " ").chars().take(CAUSE_CHARS_MAX).collect();
        Self { host: host.to_owned(), step, cause, next: Next::Retry(Duration::ZERO) }
    }

    /// The error of a library, after `context`. A connection that the server has closed gets plain words instead.
    pub(crate) fn of_connection(host: &str, step: Step, context: &str, error: &(dyn Error + 'static)) -> Self {
        if causes(error).any(is_closed_connection) {
            let cause =
                "the server closed the connection without a response; check the server, the address and its port";
            return Self::new(host, step, cause);
        }
        Self::new(host, step, format!("{context}: {}", causes(error).last().unwrap_or(error)))
    }

    #[must_use]
    pub fn then(self, next: Next) -> Self {
        Self { next, ..self }
    }
}
