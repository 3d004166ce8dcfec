//! Reads the objects of live files, and finds those that the bucket cannot give intact.
//!
//! A finding becomes a suspect of the `BucketChoice`, which the job reads again, and reports.
//! Not here: the pace of the check in the background (`lockstep_jobs::bucket`).

use super::{BucketChoice, BucketError, CHUNKS_AT_ONCE, FileBucket};
use crate::error::ServiceError;
use crate::service::ClientService;
use crate::service::metadata::ClusterMetadata;
use futures_util::{StreamExt, TryStreamExt, stream};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{ChunkLocation, CopyName, FileChunk, FileId, Manifest, MetadataName, ReadManifests};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A record of its own, because each write of the `BucketChoice` refuses the move that is under way.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct BucketCheck {
    /// The record counts only for this `BucketChoice::location`.
    pub location: Option<String>,
    /// The file and the chunk at which the running pass goes on.
    pub next: Option<(FileId, u32)>,
    /// The end of the last complete pass.
    pub ended_at: Option<Timestamp>,
    /// The faulty files of the running pass that the list of suspects could not take.
    pub unlisted: u64,
    /// The same for the last complete pass.
    pub last_unlisted: u64,
}

impl ClusterMetadata for BucketCheck {
    const NAME: MetadataName = MetadataName::BucketCheck;
}

impl BucketCheck {
    pub fn ended(choice: &BucketChoice, last_unlisted: u64) -> Self {
        Self { location: choice.location(), ended_at: Some(now()), last_unlisted, ..Self::default() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Flaw {
    /// The object is missing or changed.
    Damaged,
    /// The bucket answers, but not with this object. So its state is unknown.
    Unread(String),
}

/// The chunks of one file that a bucket cannot give.
pub struct Gap {
    pub manifest: Manifest,
    pub chunks: Vec<(FileChunk, Flaw)>,
}

impl FileBucket {
    /// Whether a file still needs the object of this chunk.
    pub async fn is_needed(&self, chunk: FileChunk) -> Result<bool, ServiceError> {
        Ok(self.place(chunk.copy.id, chunk.number).await? == Some(ChunkLocation::Bucket(chunk)))
    }

    /// `None` for a chunk that is intact, or no longer needed. Fails if the whole bucket is down.
    pub async fn flaw(&self, chunk: FileChunk) -> Result<Option<Flaw>, BucketError> {
        let flaw = match self.get(chunk).await {
            Ok(_) => return Ok(None),
            Err(BucketError::Damaged(_)) => Flaw::Damaged,
            Err(BucketError::Bucket(cause)) => self.probe().await.map(|()| Flaw::Unread(cause))?,
            Err(error @ BucketError::Cluster(_)) => return Err(error),
        };
        Ok(self.is_needed(chunk).await?.then_some(flaw))
    }

    async fn gap(&self, manifest: Manifest) -> Result<Gap, BucketError> {
        let mut chunks = Vec::new();
        for chunk in manifest.chunks() {
            if let Some(flaw) = self.flaw(chunk).await? {
                chunks.push((chunk, flaw));
            }
        }
        Ok(Gap { manifest, chunks })
    }

    /// Reads at full speed all files that are not yet in `seen`, and adds them to it.
    pub async fn survey(&self, seen: &mut BTreeSet<CopyName>) -> Result<Vec<Gap>, BucketError> {
        self.probe().await?;

        let mut gaps = Vec::new();
        let mut after = FileId::default();
        loop {
            let mut page = self.service.read_as_operator(ReadManifests { is_in_bucket: true, after }).await?;
            let Some(last) = page.last() else { return Ok(gaps) };
            after = last.id;

            page.retain(|manifest| seen.insert(manifest.name()));
            let read = stream::iter(page).map(|manifest| self.gap(manifest)).buffered(CHUNKS_AT_ONCE);
            let read: Vec<Gap> = read.try_collect().await?;
            gaps.extend(read.into_iter().filter(|gap| !gap.chunks.is_empty()));
        }
    }
}

impl ClientService {
    /// Stores a whole survey as a pass of the check. Its gaps replace the suspects from `before` it.
    pub async fn record_survey(&self, before: &BucketChoice, gaps: &[Gap]) -> Result<(), BucketError> {
        let replace = |choice: &mut BucketChoice| {
            if choice.location() != before.location() {
                return Err(BucketError::Bucket("it was replaced meanwhile; run the command again".into()));
            }

            choice.suspects.retain(|suspect| !before.suspects.contains(suspect));
            let mut unlisted = 0;
            for (chunk, _) in gaps.iter().filter_map(|gap| gap.chunks.first()) {
                unlisted += u64::from(!choice.suspect(chunk.copy.id, chunk.number));
            }
            Ok(unlisted)
        };

        let unlisted = self.change_metadata(replace).await??;
        let ended = BucketCheck::ended(before, unlisted);
        Ok(self.change_metadata(|check: &mut BucketCheck| check.clone_from(&ended)).await?)
    }
}
