//! The parts in which a data node sends a backup, and the records of the backup file.
//!
//! - A full backup is the store after one log entry: every key-value pair, in order of key.
//! - An incremental backup holds the entries since an earlier backup, if the log still reaches back that far.
//! - From cluster version 11 on, the chunks of the files in these pairs or entries follow.
//!
//! Later releases must read these types, so new variants come at the end.

use crate::ids::{ClusterId, Hash, Index, Timestamp, ViewNumber};
use crate::log::Entry;
use crate::packed::Packed;
use lockstep_chat::files::stored;
use lockstep_chat::{FileChunk, Manifest};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// Keys and values in one buffer, each after its length (`u32`, little-endian). A large store has too many pairs to
/// allocate each.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pairs(Packed);

impl Pairs {
    pub fn with_capacity(bytes: usize) -> Self {
        Self(Packed(Vec::with_capacity(bytes)))
    }

    /// The request for the pairs after these. If they end among keys that begin as one of `skipped`, it skips those.
    pub fn following(&self, skipped: &[&[u8]]) -> CopyFrom {
        let after = |(key, _): (&[u8], _)| match skipped.iter().find(|prefix| key.starts_with(prefix)) {
            // No key has so many of these bytes in a row.
            Some(prefix) => [prefix, &[u8::MAX; 32][..]].concat(),
            None => key.to_vec(),
        };
        CopyFrom::Pair(self.iter().last().map(after))
    }

    /// The files beside the store that these pairs list.
    pub fn manifests(&self) -> lockstep_chat::Result<Vec<Manifest>> {
        self.iter().filter_map(|(key, value)| stored::manifest_in(key, value).transpose()).collect()
    }

    pub fn push(&mut self, key: &[u8], value: &[u8]) {
        for part in [key, value] {
            self.0.0.extend_from_slice(&(part.len() as u32).to_le_bytes());
            self.0.0.extend_from_slice(part);
        }
    }

    pub fn bytes(&self) -> &[u8] {
        &self.0.0
    }

    pub fn iter(&self) -> impl Iterator<Item = (&[u8], &[u8])> {
        PairsIter(self.bytes())
    }

    pub fn to_vec(&self) -> Vec<(Vec<u8>, Vec<u8>)> {
        self.iter().map(|(key, value)| (key.to_vec(), value.to_vec())).collect()
    }
}

struct PairsIter<'p>(&'p [u8]);

impl<'p> Iterator for PairsIter<'p> {
    type Item = (&'p [u8], &'p [u8]);

    fn next(&mut self) -> Option<Self::Item> {
        let mut part = || {
            let length = u32::from_le_bytes(self.0.split_off(..4)?.try_into().ok()?);
            self.0.split_off(..length as usize)
        };
        part().zip(part())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CopyFrom {
    /// The pairs of the store after this key. `None` starts at the first pair.
    Pair(Option<Vec<u8>>),
    /// The committed entries after this one.
    Entry(Index, Hash),
}

/// A part of the frozen tables, which are a snapshot of the store and the log. The flag marks the last part.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Copied {
    Pairs(Pairs, bool),
    Entries(Vec<Arc<Entry>>, bool),
    /// The log does not continue from the requested entry and hash, or the tables are no longer frozen.
    Gone,
    Unreadable(String),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    pub cluster: ClusterId,
    pub view: ViewNumber,
    pub made_at: Timestamp,
    /// The last entry of the earlier backup. None for a full backup.
    pub since: Option<(Index, Hash)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct End {
    /// The last entry in the backup.
    pub index: Index,
    pub hash: Hash,
    /// In a full backup, the digest of the users' data that `verify` shows.
    pub content: Option<Hash>,
    /// The digest of all earlier records, and of the other fields here.
    pub records: Hash,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    Head(Head),
    Pairs(Pairs),
    Entries(Vec<Arc<Entry>>),
    End(End),
    /// A chunk of a file that lies beside the store. The chunks of one file come in order, and the flag marks the last one.
    Piece(FileChunk, Packed, bool),
}
