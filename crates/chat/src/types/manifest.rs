//! The manifest of a file whose bytes lie beside the store: its size, and a hash for each chunk.

use crate::types::ids::FileId;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Only the last chunk of a file is shorter.
pub const FILE_CHUNK_BYTES: u32 = 1 << 20;

/// The BLAKE3 hash of a chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChunkHash([u8; 32]);

impl ChunkHash {
    pub fn of(bytes: &[u8]) -> Self {
        Self(*blake3::hash(bytes).as_bytes())
    }
}

/// Names the bytes of one file. Two uploads with one idempotency key share the id, but may differ in the digest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct CopyName {
    pub id: FileId,
    digest: [u8; 16],
    pub generation: u32,
}

impl CopyName {
    /// The inverse of `to_string`.
    pub fn parse(text: &str) -> Option<Self> {
        let (id, rest) = text.rsplit_once('.')?;
        let (digest, generation) = rest.split_once('-').unwrap_or((rest, "0"));
        let digest = u128::from_str_radix(digest, 16).ok()?.to_be_bytes();
        let name = Self { id: FileId(Timestamp::parse(id).ok()?), digest, generation: generation.parse().ok()? };
        (name.to_string() == text).then_some(name)
    }

    /// The name of the same bytes in another generation.
    #[must_use]
    pub fn at(self, generation: u32) -> Self {
        Self { generation, ..self }
    }
}

impl fmt::Display for CopyName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:032x}", self.id, u128::from_be_bytes(self.digest))?;
        if self.generation > 0 { write!(f, "-{}", self.generation) } else { Ok(()) }
    }
}

/// All that is needed to fetch one chunk, and to check it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileChunk {
    pub copy: CopyName,
    pub number: u32,
    pub hash: ChunkHash,
}

impl FileChunk {
    pub fn matches(&self, bytes: &[u8]) -> bool {
        ChunkHash::of(bytes) == self.hash
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Manifest {
    pub id: FileId,
    pub bytes: u32,
    pub hashes: Vec<ChunkHash>,
    /// How often the file has moved to a bucket.
    pub generation: u32,
}

impl Manifest {
    pub fn of(id: FileId, content: &[u8]) -> Self {
        let hashes = content.chunks(FILE_CHUNK_BYTES as usize).map(ChunkHash::of).collect();
        Self { id, bytes: u32::try_from(content.len()).unwrap_or(u32::MAX), hashes, generation: 0 }
    }

    pub fn is_well_formed(&self) -> bool {
        self.bytes > 0 && self.hashes.len() == self.bytes.div_ceil(FILE_CHUNK_BYTES) as usize
    }

    pub fn name(&self) -> CopyName {
        let mut hasher = blake3::Hasher::new();
        for hash in &self.hashes {
            hasher.update(&hash.0);
        }
        let mut digest = [0; 16];
        hasher.finalize_xof().fill(&mut digest);
        CopyName { id: self.id, digest, generation: self.generation }
    }

    pub fn chunks(&self) -> impl Iterator<Item = FileChunk> + '_ {
        let copy = self.name();
        (0..).zip(&self.hashes).map(move |(number, hash)| FileChunk { copy, number, hash: *hash })
    }
}
