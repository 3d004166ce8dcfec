//! The error of a command, with its exit code.

use super::interruption::INTERRUPTED;
use super::terminal::safe;
use lockstep_chat::Invalid;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::provisioning::ldap::SyncError;
use lockstep_gateway::service::files::bucket::BucketError;
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::storage::StorageError;
use lockstep_protocol::storage::kv::TableError;
use std::io;
use std::path::Path;

/// The error of a command, as a sentence for people.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct CommandError {
    pub text: String,
    pub kind: CommandErrorKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommandErrorKind {
    /// A wrong or incomplete command line, which clap could not recognize.
    Usage,
    Interrupted,
    DiskFull,
    Other,
}

impl CommandError {
    pub fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), kind: CommandErrorKind::Other }
    }

    pub fn usage(text: impl Into<String>) -> Self {
        Self { text: text.into(), kind: CommandErrorKind::Usage }
    }

    pub fn interrupted(text: impl Into<String>) -> Self {
        Self { text: text.into(), kind: CommandErrorKind::Interrupted }
    }

    /// A file cannot be read or written. `text` describes the error.
    pub fn of_io(error: &io::Error, text: String) -> Self {
        let is_full = error.kind() == io::ErrorKind::StorageFull;
        Self { text, kind: if is_full { CommandErrorKind::DiskFull } else { CommandErrorKind::Other } }
    }

    pub fn exit_code(&self) -> u8 {
        match self.kind {
            CommandErrorKind::DiskFull | CommandErrorKind::Other => 1,
            CommandErrorKind::Usage => 2,
            CommandErrorKind::Interrupted => INTERRUPTED,
        }
    }

    /// Adds the folder and the remedy if its disk is full.
    pub fn writing_in(self, folder: &Path) -> Self {
        if self.kind != CommandErrorKind::DiskFull {
            return self;
        }
        let remedy = "Free some space there, or choose another place. The unfinished files are deleted";
        Self { text: format!("the disk of {} is full. {remedy}", folder.display()), ..self }
    }

    pub fn unexpected_answer() -> Self {
        Self::new("the data node sent an unexpected response; check the versions with `lockstep status`")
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

impl From<StorageError> for CommandError {
    fn from(error: StorageError) -> Self {
        let is_full = matches!(error, StorageError::Table(TableError::DiskFull(_)));
        Self {
            text: error.to_string(),
            kind: if is_full { CommandErrorKind::DiskFull } else { CommandErrorKind::Other },
        }
    }
}

impl From<TableError> for CommandError {
    fn from(error: TableError) -> Self {
        StorageError::from(error).into()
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
