//! The location of a repository, and the four requests that both folders and buckets support.

use crate::error::Error;
use crate::folder::Folder;
use crate::objects::{OBJECT_BYTES_MAX, OBJECTS};
use lockstep_outgoing::bucket::{Bucket, BucketSettings};
use lockstep_outgoing::http::Policy;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;

const TESTS: &str = "tests";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BackupLocation {
    /// An absolute path.
    Folder(PathBuf),
    Bucket(BucketSettings),
}

/// Shows no credentials.
impl fmt::Display for BackupLocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Folder(path) => path.display().fmt(f),
            Self::Bucket(bucket) => bucket.address.fmt(f),
        }
    }
}

/// For use on one thread.
pub struct Repository(Backend);

enum Backend {
    Folder(Folder),
    Bucket(Box<Bucket>),
}

impl Repository {
    /// Touches neither disk nor network.
    pub fn new(place: &BackupLocation, policy: &Policy) -> Result<Self, Error> {
        Self::with_id(place, None, policy)
    }

    /// A folder counts as prepared only if it has this id. A bucket needs none, because no mount can hide it.
    pub fn with_id(place: &BackupLocation, id: Option<u64>, policy: &Policy) -> Result<Self, Error> {
        Ok(Self(match place {
            BackupLocation::Folder(path) => Backend::Folder(Folder { path: path.as_path().into(), id }),
            BackupLocation::Bucket(settings) => {
                Backend::Bucket(Bucket::new(settings, policy).map_err(Error::Address)?.into())
            }
        }))
    }

    /// Creates and marks a folder, or tries each right at a bucket.
    pub async fn prepare(&self) -> Result<(), Error> {
        if let Backend::Folder(folder) = &self.0 {
            return folder.run(Folder::create).await;
        }
        let name = format!("{:016x}", fastrand::u64(..));
        let path = format!("{TESTS}/{name}");
        self.list(TESTS).await?;
        self.put(&path, name.clone().into_bytes()).await?;
        let is_same = self.get(&path).await? == name.as_bytes() && self.list(TESTS).await?.contains_key(&name);
        self.delete(&path).await?;
        if is_same { Ok(()) } else { Err(Error::Damaged(path)) }
    }

    /// Whether the destination still has the object that `prepare` has deleted.
    pub async fn keeps_versions(&self) -> Result<bool, Error> {
        self.keeps_deleted_in(TESTS).await
    }

    /// Whether the destination still has parts of deleted backups, as it does under Object Lock.
    pub async fn keeps_deleted_parts(&self) -> Result<bool, Error> {
        self.keeps_deleted_in(OBJECTS).await
    }

    async fn keeps_deleted_in(&self, folder: &str) -> Result<bool, Error> {
        match &self.0 {
            Backend::Folder(_) => Ok(false),
            Backend::Bucket(bucket) => Ok(!bucket.deleted_but_kept(&format!("{folder}/")).await?.is_empty()),
        }
    }

    /// A backup must not fill the disk below the mount point of an absent network share.
    pub async fn require_prepared(&self) -> Result<(), Error> {
        match &self.0 {
            Backend::Folder(folder) => folder.run(Folder::require_mark).await,
            Backend::Bucket(_) => Ok(()),
        }
    }

    /// The object is durable afterwards.
    pub(crate) async fn put(&self, name: &str, bytes: Vec<u8>) -> Result<(), Error> {
        let name = name.to_owned();
        match &self.0 {
            Backend::Folder(folder) => folder.run(move |folder| folder.put(&name, &bytes)).await,
            Backend::Bucket(bucket) => Ok(bucket.put(&name, bytes.into()).await?),
        }
    }

    pub(crate) async fn get(&self, name: &str) -> Result<Vec<u8>, Error> {
        self.get_up_to(name, OBJECT_BYTES_MAX).await
    }

    pub(crate) async fn get_up_to(&self, name: &str, bytes_max: usize) -> Result<Vec<u8>, Error> {
        let owned = name.to_owned();
        let found = match &self.0 {
            Backend::Folder(folder) => folder.run(move |folder| folder.get(&owned, bytes_max)).await?,
            Backend::Bucket(bucket) => bucket.get(name, bytes_max).await?,
        };
        found.ok_or_else(|| Error::Missing(name.to_owned()))
    }

    /// The sizes of the objects in a folder, by their names within it.
    pub(crate) async fn list(&self, name: &str) -> Result<BTreeMap<String, u64>, Error> {
        let name = name.to_owned();
        match &self.0 {
            Backend::Folder(folder) => folder.run(move |folder| folder.list(&name)).await,
            Backend::Bucket(bucket) => Ok(bucket.list(&name).await?),
        }
    }

    pub(crate) async fn delete(&self, name: &str) -> Result<(), Error> {
        let name = name.to_owned();
        match &self.0 {
            Backend::Folder(folder) => folder.run(move |folder| folder.delete(&name)).await,
            Backend::Bucket(bucket) => Ok(bucket.delete(&name).await?),
        }
    }
}
