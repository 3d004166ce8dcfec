//! The reasons why a repository cannot be written or read.

use lockstep_outgoing::OutgoingError;
use std::io;
use std::path::PathBuf;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Bucket(#[from] OutgoingError),
    #[error("{0}")]
    Address(String),
    #[error("{0}: {1}{advice}", advice = advice(.1))]
    Folder(PathBuf, io::Error),
    #[error(
        "{0} is not the folder that `lockstep set backups` has prepared; mount its disk or share on this machine. \
         To use the folder that is there now, run that command with --new-folder"
    )]
    Unmounted(PathBuf),
    #[error("the disk of {0} is nearly full; free some space there, or keep fewer backups")]
    Full(PathBuf),
    #[error("the part {0} of the backup is missing")]
    Missing(String),
    #[error("the part {0} of the backup is damaged")]
    Damaged(String),
    #[error("the recovery key does not open {0}; use the key that `lockstep set backups` printed for this backup")]
    WrongKey(String),
    #[error("{0} was made by a later release; use the lockstep program of that release")]
    Later(String),
    #[error("another machine has taken this backup over")]
    TakenOver,
    #[error("the cluster has stopped taking writes")]
    Unsaved,
}

impl Error {
    /// Whether the destination responds, but has lost or changed an object.
    pub fn is_damage(&self) -> bool {
        matches!(self, Self::Missing(_) | Self::Damaged(_))
    }
}

fn advice(error: &io::Error) -> &'static str {
    match error.kind() {
        io::ErrorKind::PermissionDenied => "; give the folder to the user that runs the server",
        io::ErrorKind::ReadOnlyFilesystem => {
            "; the service may write only below /mnt, /media, /srv and /var/backups. After an upgrade, run `lockstep service install` once"
        }
        _ => "",
    }
}
