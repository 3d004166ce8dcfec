//! The error of a command, with its exit code.

use super::terminal::safe;
use lockstep_chat::Invalid;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::provisioning::ldap::SyncError;
use lockstep_gateway::service::files::bucket::BucketError;
use lockstep_protocol::operation::OperationError;
use std::path::Path;

/// The error of a command, as a sentence for people.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct CommandError {
    pub text: String,
    pub exit_code: u8,
}

impl CommandError {
    pub fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), exit_code: 1 }
    }

    /// Adds the folder and the remedy if its disk is full. The storage engine's errors have only a text.
    pub fn writing_in(self, folder: &Path) -> Self {
        if !self.text.contains("No space left on device") && !self.text.contains("StorageFull") {
            return self;
        }
        let remedy = "Free some space there, or choose another place. The unfinished files are deleted";
        Self::new(format!("the disk of {} is full. {remedy}", folder.display()))
    }

    /// A wrong or incomplete command line, which clap could not recognize.
    pub fn usage(text: impl Into<String>) -> Self {
        Self { text: text.into(), exit_code: 2 }
    }

    pub fn unexpected_answer() -> Self {
        Self::new("the data node sent an unexpected answer; check the versions with `lockstep status`")
    }
}

impl From<crate::settings::SettingsError> for CommandError {
    fn from(error: crate::settings::SettingsError) -> Self {
        Self::new(error.to_string())
    }
}

impl From<lockstep_lab::LabError> for CommandError {
    fn from(failure: lockstep_lab::LabError) -> Self {
        Self::new(failure.to_string())
    }
}

impl From<lockstep_console::NoSignals> for CommandError {
    fn from(error: lockstep_console::NoSignals) -> Self {
        Self::new(error.to_string())
    }
}

impl From<ApiError> for CommandError {
    fn from(error: ApiError) -> Self {
        Self::new(error.detail())
    }
}

impl From<SyncError> for CommandError {
    fn from(error: SyncError) -> Self {
        if let SyncError::Cluster(failure) = error { failure.into() } else { Self::new(safe(&error.to_string())) }
    }
}

impl From<Invalid> for CommandError {
    fn from(invalid: Invalid) -> Self {
        Self::new(invalid.to_string())
    }
}

impl From<lockstep_repository::Error> for CommandError {
    fn from(error: lockstep_repository::Error) -> Self {
        Self::new(safe(&error.to_string()))
    }
}

impl From<lockstep_outgoing::OutgoingError> for CommandError {
    fn from(fault: lockstep_outgoing::OutgoingError) -> Self {
        Self::new(safe(&fault.to_string()))
    }
}

impl From<BucketError> for CommandError {
    fn from(error: BucketError) -> Self {
        match error {
            BucketError::Cluster(failure) => failure.into(),
            BucketError::Bucket(cause) => Self::new(format!("the bucket for files fails: {cause}")),
            BucketError::Damaged(id) => Self::new(format!("the bucket for files has lost or changed file {id}")),
        }
    }
}

impl From<lockstep_gateway::error::ServiceError> for CommandError {
    fn from(failure: lockstep_gateway::error::ServiceError) -> Self {
        use lockstep_gateway::error::ServiceError::Operation;
        Self::new(match failure {
            Operation(OperationError::NotPrimary { .. }) => {
                "the cluster does not serve. Check it with `lockstep status`".into()
            }
            Operation(error) => error.to_string(),
            other => ApiError::from(other).detail(),
        })
    }
}
