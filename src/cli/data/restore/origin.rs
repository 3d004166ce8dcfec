//! The two kinds of backups that a restore takes: files, and a backup in a repository.

use super::Installer;
use crate::backup::{Summary, open};
use crate::cli::common::CommandError;
use crate::cli::data::backup::{check_chain, read_shown};
use crate::cli::data::repository::Opened;
use lockstep_chat::Manifest;
use lockstep_chat::restoring::AccessRecord;
use lockstep_protocol::ids::Timestamp;
use lockstep_repository::Made;
use std::fs::File;
use std::path::{Path, PathBuf};

/// A backup whose store is whole.
pub(super) enum Origin<'a> {
    Files(&'a [PathBuf]),
    Repository { opened: Box<Opened>, store: File, manifests: Vec<Manifest> },
}

impl<'a> Origin<'a> {
    /// The store of a repository waits on the disk of `folder`.
    pub async fn check(
        files: &'a [PathBuf],
        opened: Option<Opened>,
        folder: &Path,
    ) -> Result<(Self, Summary), CommandError> {
        let Some(opened) = opened else { return Ok((Self::Files(files), check_chain(files)?)) };
        let store = opened.fetch_store(folder.ancestors().find(|above| above.exists()).unwrap_or(folder)).await?;
        let (summary, manifests) = opened.check_store(&store)?;
        Ok((Self::Repository { opened: opened.into(), store, manifests }, summary))
    }

    pub fn made(&self, at: Timestamp) -> Option<Made> {
        match self {
            Self::Files(_) => None,
            Self::Repository { opened, .. } => Some(opened.made(at)),
        }
    }

    /// Backup files have none.
    pub async fn access_records(&self) -> Result<Vec<AccessRecord>, CommandError> {
        match self {
            Self::Files(_) => Ok(Vec::new()),
            Self::Repository { opened, .. } => opened.access_records().await,
        }
    }

    /// Backup files bring their files along.
    pub fn install_store(&self, installer: &mut Installer) -> Result<(), CommandError> {
        let end = |installer: &mut Installer, Summary { head, end }| match head.since {
            None => installer.end((end.index, end.hash)),
            Some(_) => Ok(()),
        };
        match self {
            Self::Files(files) => files.iter().try_for_each(|file| {
                let summary = read_shown(&open(file)?, file, |record| installer.put(record))?;
                end(installer, summary)
            }),
            Self::Repository { opened, store, .. } => {
                let summary = opened.read_store(store, |record| installer.put(record))?;
                end(installer, summary)
            }
        }
    }

    /// Returns the address of the former cluster's folder in the bucket.
    pub async fn install_files(&self, installer: &mut Installer) -> Result<Option<String>, CommandError> {
        if let Self::Repository { opened, manifests, .. } = self {
            opened.read_files(manifests, async |record| installer.put(record)).await?;
        }

        let former_folder = installer.leave_former_bucket()?;
        installer.flush_files()?;
        Ok(former_folder)
    }
}
