//! The objects of one series of backups. An object's name is its hash, so anybody can check it, and it never changes.

use crate::error::Error;
use crate::keys::Label;
use crate::place::Repository;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The most plain bytes in one object.
pub const PART_BYTES_MAX: usize = 4 << 20;
/// With the overhead of the encryption.
pub(crate) const OBJECT_BYTES_MAX: usize = PART_BYTES_MAX + (64 << 10);
/// The folder with one encrypted `Head` for each backup.
pub(crate) const HEADS: &str = "backups";
/// The folder with one folder for each series.
pub(crate) const OBJECTS: &str = "objects";
pub(crate) const FORMAT: u32 = 1;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Object {
    pub hash: blake3::Hash,
    pub bytes: u32,
}

impl Object {
    pub fn name(&self) -> String {
        self.hash.to_string()
    }

    pub fn is_in(&self, listing: &BTreeMap<String, u64>) -> bool {
        listing.get(&self.name()) == Some(&self.bytes.into())
    }
}

/// All encrypted objects of one backup. The list itself is not encrypted, because the cluster must read it.
pub(crate) type List = BTreeMap<Label, Object>;

/// The series from which some data descends, each with the number of the last backup whose writes the data has.
pub(crate) type Ancestors = BTreeMap<String, u64>;

/// The entry to one backup. It is JSON, so that people can follow it with `age` alone.
#[derive(Serialize, Deserialize)]
pub(crate) struct Head {
    pub format: u32,
    /// The names of the objects of its `List`.
    pub list: Vec<String>,
    /// The names of the objects whose contents, in this order, are a backup file.
    pub store: Vec<String>,
    pub settings: serde_json::Value,
    #[serde(default)]
    pub ancestors: Ancestors,
}

#[derive(Clone, Copy)]
pub(crate) struct Objects<'a> {
    pub repository: &'a Repository,
    pub series: &'a str,
}

impl Objects<'_> {
    pub fn folder(self) -> String {
        format!("{OBJECTS}/{}", self.series)
    }

    pub fn path(self, name: &str) -> String {
        format!("{}/{name}", self.folder())
    }

    /// Also reads the object back.
    pub async fn put(self, bytes: Vec<u8>) -> Result<Object, Error> {
        let object = Object { hash: blake3::hash(&bytes), bytes: u32::try_from(bytes.len()).unwrap_or(u32::MAX) };
        self.repository.put(&self.path(&object.name()), bytes).await?;
        self.get(&object.name()).await.map(|_| object)
    }

    pub async fn get(self, name: &str) -> Result<Vec<u8>, Error> {
        let path = self.path(name);
        // A name from a head must not lead out of the folder.
        let hash = blake3::Hash::from_hex(name).map_err(|_| Error::Damaged(self.folder()))?;
        let bytes = self.repository.get(&path).await?;
        if blake3::hash(&bytes) == hash { Ok(bytes) } else { Err(Error::Damaged(path)) }
    }

    /// Returns the names of the list's own objects.
    pub async fn put_list(self, list: &List) -> Result<Vec<String>, Error> {
        let bytes = postcard::to_vec(list).map_err(|_| Error::Damaged(self.folder()))?;
        let mut names = Vec::new();
        for part in bytes.chunks(PART_BYTES_MAX) {
            names.push(self.put(part.to_vec()).await?.name());
        }
        Ok(names)
    }

    pub async fn get_list(self, names: &[String]) -> Result<List, Error> {
        let mut bytes = Vec::new();
        for name in names {
            bytes.extend(self.get(name).await?);
        }
        postcard::from_bytes(&bytes).map_err(|_| Error::Damaged(self.folder()))
    }
}
