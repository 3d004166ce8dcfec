//! The replicated log: entries, their hash chain, and their records on disk (section 4).
//!
//! An entry's hash covers only the previous hash, the index and the batch. So equal hashes mean equal histories. The
//! record also stores the entry's last vote, and the primary's commit index at that time.
//!
//! Not here: which entry may replace which (`replica/slots.rs`), and where records are stored (`storage/slots.rs`).

use crate::change::ViewStats;
use crate::ids::{Attempt, Hash, Incarnation, Index, Timestamp, ViewNumber, Voter};
use crate::lock::{Mode, Resource};
use crate::operation::{LoggedOperation, ScopedKey};
use crate::view::View;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// One distributed transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Batch {
    /// One or more client operations, in order of arrival. `keys_at` is the creation time of their idempotency keys, on
    /// the clock by which keys expire (section 4). Keys older than `expire_keys_before` may be dropped, but one entry
    /// drops only a limited number.
    Operations { operations: Vec<LoggedOperation>, keys_at: Timestamp, expire_keys_before: Timestamp },
    /// these keys took no effect and never will. Each key comes with its operation's timestamp. `keys_at` is
    /// as in `Operations`.
    Abort { keys: Vec<(ScopedKey, Timestamp)>, keys_at: Timestamp },
    /// from here on this view serves.
    View(View),
    /// Section 12: how recent views began, as their primary saw it. Never empty.
    #[serde(rename = "Courses")]
    ViewStats(Vec<ViewStats>),
    /// removes this member for good. A later view leaves the member out.
    Remove(Voter),
    /// from here on the cluster has this version.
    Upgrade(u16),
}

/// The typical encoded size of an operation, without its text.
const OPERATION_BYTES: usize = 128;

/// The estimated size of a batch without its operations, and again for the other fields of an entry.
const REST_BYTES: usize = 256;

impl Batch {
    /// An estimate of the encoded size in bytes, to avoid growing the buffer.
    fn size_hint(&self) -> usize {
        let bytes = match self {
            Self::Operations { operations, .. } => {
                operations.iter().map(|logged| OPERATION_BYTES + logged.operation.action.text_bytes()).sum()
            }
            Self::Abort { keys, .. } => keys.len() * OPERATION_BYTES,
            Self::View(_) | Self::ViewStats(_) | Self::Remove(_) | Self::Upgrade(_) => 0,
        };
        bytes + REST_BYTES
    }
}

/// The contents of one slot of the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub index: Index,
    /// The hash of the entry before it; zero for the first.
    pub prev_hash: Hash,
    pub batch: Batch,
    /// The chain's hash up to here.
    pub hash: Hash,
}

impl Entry {
    /// Chains a batch onto the log's end.
    pub fn new(index: Index, prev_hash: Hash, batch: Batch) -> Self {
        let hash = chain_hash(index, prev_hash, &batch);
        Self { index, prev_hash, batch, hash }
    }

    /// Whether the index is above 0 and the hash matches the contents. Check entries from the network or the disk.
    pub fn is_intact(&self) -> bool {
        self.index.0 > 0 && self.hash == chain_hash(self.index, self.prev_hash, &self.batch)
    }

    /// An estimate of the encoded size in bytes.
    pub fn size_hint(&self) -> usize {
        self.batch.size_hint() + REST_BYTES
    }

    /// The locks that the entry holds while in doubt, in canonical order (section 6). Aborts and views take none. All
    /// other entries take at least IX on the store, so none commits during the last round of a join.
    pub fn locks(&self) -> Vec<(Resource, Mode)> {
        let operations = match &self.batch {
            Batch::Operations { operations, .. } => operations,
            Batch::ViewStats(_) | Batch::Remove(_) | Batch::Upgrade(_) => {
                return vec![(Resource::Store, Mode::IntentExclusive)];
            }
            Batch::Abort { .. } | Batch::View(_) => return Vec::new(),
        };
        let second = operations.iter().filter_map(|logged| logged.operation.action.second_lock());
        let channels: BTreeSet<_> = operations.iter().map(|logged| &logged.channel).chain(second).collect();
        let exclusive = channels.into_iter().map(|channel| (Resource::Channel(channel.clone()), Mode::Exclusive));
        std::iter::once((Resource::Store, Mode::IntentExclusive)).chain(exclusive).collect()
    }

    /// whether this data directory has flushed the bytes of all files that the entry seals.
    pub fn has_files_at(&self, incarnation: Incarnation) -> bool {
        let Batch::Operations { operations, .. } = &self.batch else { return true };
        operations.iter().all(|logged| logged.operation.action.file_not_held_by(incarnation.0).is_none())
    }

    /// The time of the entry's idempotency keys on the clock by which keys expire, if it has keys.
    pub fn keys_at(&self) -> Option<Timestamp> {
        match &self.batch {
            Batch::Operations { keys_at, .. } | Batch::Abort { keys_at, .. } => Some(*keys_at),
            Batch::View(_) | Batch::ViewStats(_) | Batch::Remove(_) | Batch::Upgrade(_) => None,
        }
    }

    /// The highest timestamp of the entry's operations, aborted or not.
    pub fn last_timestamp(&self) -> Option<Timestamp> {
        match &self.batch {
            Batch::Operations { operations, .. } => operations.iter().map(|operation| operation.at).max(),
            Batch::Abort { keys, .. } => keys.iter().map(|(_, at)| *at).max(),
            Batch::View(_) | Batch::ViewStats(_) | Batch::Remove(_) | Batch::Upgrade(_) => None,
        }
    }
}

fn chain_hash(index: Index, prev_hash: Hash, batch: &Batch) -> Hash {
    let mut hasher = blake3::Hasher::new();
    hasher.update(&prev_hash.0);
    hasher.update(&index.0.to_be_bytes());

    // Postcard's encoding is deterministic and stable, so any later release computes the same hash.
    let mut encoded = Vec::with_capacity(batch.size_hint());
    postcard::to_extend(batch, &mut encoded).expect("a batch always encodes");
    hasher.update(&encoded);
    Hash(*hasher.finalize().as_bytes())
}

/// An entry as one node stores it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogRecord {
    pub entry: std::sync::Arc<Entry>,
    /// The view of this node's last vote for the entry; 0 if the entry was logged as committed, as in a join.
    pub view: ViewNumber,
    /// The attempt of that vote; 0 if `view` is 0.
    pub attempt: Attempt,
    /// The commit index of the vote request, or the entry's own index if `view` is 0. With it, only the last entries
    /// are in doubt after a restart.
    pub commit_index: Index,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RecordError {
    /// Cut short, or not of this format.
    #[error("malformed")]
    Malformed,
    #[error("checksum differs")]
    Checksum,
}

/// Bytes of checksum before each value that `seal` or `seal_record` encodes.
const CHECKSUM_BYTES: usize = 16;

/// The initial buffer size, enough for most sealed values.
const SEALED_BYTES: usize = 512;

fn checksum(bytes: &[u8]) -> [u8; CHECKSUM_BYTES] {
    let mut sum = [0; CHECKSUM_BYTES];
    sum.copy_from_slice(&blake3::hash(bytes).as_bytes()[..CHECKSUM_BYTES]);
    sum
}

/// Encodes a value with its checksum before it, for the disk.
pub fn seal<T: Serialize>(value: &T) -> Vec<u8> {
    seal_in(Vec::with_capacity(SEALED_BYTES), value)
}

/// Like `seal`, with a buffer sized for the record.
pub(crate) fn seal_record(record: &LogRecord) -> Vec<u8> {
    seal_in(Vec::with_capacity(record.entry.size_hint()), record)
}

fn seal_in<T: Serialize>(mut bytes: Vec<u8>, value: &T) -> Vec<u8> {
    bytes.extend_from_slice(&[0; CHECKSUM_BYTES]);
    postcard::to_extend(value, &mut bytes).expect("a stored value always encodes");
    let (sum, body) = bytes.split_at_mut(CHECKSUM_BYTES);
    sum.copy_from_slice(&checksum(body));
    bytes
}

/// Checks and decodes the output of [`seal`].
pub fn unseal<T: for<'a> Deserialize<'a>>(bytes: &[u8]) -> Result<T, RecordError> {
    let (sum, body) = bytes.split_at_checked(CHECKSUM_BYTES).ok_or(RecordError::Malformed)?;
    if checksum(body) != sum {
        return Err(RecordError::Checksum);
    }
    postcard::from_bytes(body).map_err(|_| RecordError::Malformed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn section_4_a_record_survives_the_disk_and_a_flipped_bit_does_not() {
        let entry = Entry::new(Index(7), Hash([9; 32]), Batch::Abort { keys: Vec::new(), keys_at: Timestamp(0) });
        let record =
            LogRecord { entry: entry.into(), view: ViewNumber(3), attempt: Attempt(2), commit_index: Index(6) };
        let bytes = seal(&record);
        assert_eq!(unseal::<LogRecord>(&bytes), Ok(record));
        for bit in 0..bytes.len() * 8 {
            let mut torn = bytes.clone();
            torn[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(unseal::<LogRecord>(&torn), Err(RecordError::Checksum), "bit {bit}");
        }
        for length in 0..bytes.len() {
            assert!(unseal::<LogRecord>(&bytes[..length]).is_err());
        }
    }

    #[test]
    fn section_4_the_chain_covers_index_history_and_batch() {
        let entry = Entry::new(Index(1), Hash::default(), Batch::Abort { keys: Vec::new(), keys_at: Timestamp(0) });
        assert!(entry.is_intact());
        assert!(!Entry { index: Index(2), ..entry.clone() }.is_intact());
        assert!(!Entry { prev_hash: Hash([1; 32]), ..entry.clone() }.is_intact());
        let key = (ScopedKey::new("ada", "k").expect("valid"), Timestamp(1));
        assert!(!Entry { batch: Batch::Abort { keys: vec![key], keys_at: Timestamp(0) }, ..entry }.is_intact());
    }

    #[test]
    fn section_4_no_entry_stands_before_the_first() {
        let batch = || Batch::Abort { keys: Vec::new(), keys_at: Timestamp(0) };
        assert!(Entry::new(Index(1), Hash::default(), batch()).is_intact());
        assert!(!Entry::new(Index(0), Hash::default(), batch()).is_intact());
    }
}
