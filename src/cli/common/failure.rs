//! The error of a command, with its exit code.

use lockstep_chat::Invalid;

/// The error of a command, as a sentence for people.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct Failure {
    pub text: String,
    pub exit_code: u8,
}

impl Failure {
    pub fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), exit_code: 1 }
    }

    /// A wrong or incomplete command line, which clap could not recognize.
    pub fn usage(text: impl Into<String>) -> Self {
        Self { text: text.into(), exit_code: 2 }
    }
}

impl From<crate::settings::SettingsError> for Failure {
    fn from(error: crate::settings::SettingsError) -> Self {
        Self::new(error.to_string())
    }
}

impl From<lockstep_lab::Failure> for Failure {
    fn from(failure: lockstep_lab::Failure) -> Self {
        Self::new(failure.to_string())
    }
}

impl From<lockstep_console::NoSignals> for Failure {
    fn from(error: lockstep_console::NoSignals) -> Self {
        Self::new(error.to_string())
    }
}

impl From<Invalid> for Failure {
    fn from(invalid: Invalid) -> Self {
        Self::new(invalid.to_string())
    }
}
