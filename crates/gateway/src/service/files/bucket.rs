//! The team's bucket for files: moves one file there or back, and deletes the objects that no file needs.
//!
//! Each step is safe if two gateways take it at once. Not here: the order of the steps (`lockstep_jobs::bucket`).
//!
//! Each chunk is one object, `files-SERIES/ID.DIGEST-GENERATION_NUMBER`, so a range needs one request and has a hash.
//! Every 6 hours, and for `lockstep erase`, the job lists the bucket to find surplus and missing objects, so an
//! interrupted move leaves nothing behind. A restore puts all files on its own disk and starts a new series, so it
//! never needs or deletes an object of the former cluster.
//!
//! Before a switch to another bucket, all files are checked there. The moves then pause, for at most 10 minutes, while
//! the files that have moved since are checked. The simulator does not cover the bucket.

mod check;
mod cipher;

pub use check::{BucketCheck, Flaw, Gap};
pub use cipher::FileKey;

use super::Upload;
use crate::error::ServiceError;
use crate::service::metadata::ClusterMetadata;
use crate::service::{ClientService, operator};
use bytes::Bytes;
use cipher::OBJECT_BYTES_MAX;
use futures_util::{StreamExt, TryStreamExt, stream};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    ChunkLocation, CopyName, FILE_CHUNK_BYTES, FileChunk, FileId, Manifest, MetadataName, MoveFile, ReadFileChunk,
    ReadManifests, ReadRecoveryGap, RecoveryGap, Refusal,
};
use lockstep_outgoing::OutgoingError;
use lockstep_outgoing::bucket::{Bucket, BucketSettings};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

const FOLDER_PREFIX: &str = "files-";
const CHUNKS_AT_ONCE: usize = 4;
/// While the bucket is down, each download fails. Only this many of them cause a write.
const SUSPECTS_MAX: usize = 20;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Phase {
    /// Files move to the bucket.
    #[default]
    Filling,
    Returning,
    /// All files are back, and the folder is never used again.
    Emptying,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct BucketChoice {
    pub settings: Option<BucketSettings>,
    /// Random, and part of each object's name. A restore draws a new one, so two clusters never share an object.
    pub series: u64,
    pub phase: Phase,
    /// Why the last step has failed.
    pub trouble: Option<String>,
    /// The chunks that a download, a sweep or a check has missed, by file and number. The job reads them again.
    pub suspects: BTreeSet<(FileId, u32)>,
    /// No file moves to the bucket, because another one is about to replace it.
    pub paused_at: Option<Timestamp>,
    /// The locations that have got files, and that no sweep reaches.
    pub former: BTreeSet<String>,
}

impl BucketChoice {
    /// Within the bucket's address.
    pub fn folder(&self) -> String {
        format!("{FOLDER_PREFIX}{:016x}", self.series)
    }

    /// The address with the folder.
    pub fn location(&self) -> Option<String> {
        self.settings.as_ref().map(|settings| format!("{}/{}", settings.address, self.folder()))
    }

    pub fn may_have_files(&self) -> bool {
        self.settings.is_some() && self.phase != Phase::Emptying
    }

    /// Returns whether the list has the chunk now.
    fn suspect(&mut self, id: FileId, number: u32) -> bool {
        if self.settings.is_some() && self.suspects.len() < SUSPECTS_MAX {
            self.suspects.insert((id, number));
        }
        self.suspects.contains(&(id, number))
    }
}

impl ClusterMetadata for BucketChoice {
    const NAME: MetadataName = MetadataName::Bucket;
}

#[derive(Debug)]
pub enum BucketError {
    Cluster(ServiceError),
    Bucket(String),
    /// The bucket answers, but has lost or changed a chunk of this file.
    Damaged(FileId),
}

impl From<ServiceError> for BucketError {
    fn from(failure: ServiceError) -> Self {
        Self::Cluster(failure)
    }
}

impl From<OutgoingError> for BucketError {
    fn from(fault: OutgoingError) -> Self {
        Self::Bucket(fault.to_string())
    }
}

/// For use on one thread.
pub struct FileBucket {
    service: ClientService,
    bucket: Bucket,
    folder: String,
    settings: BucketSettings,
    key: OnceLock<FileKey>,
    /// The bucket that the team has chosen since this one was opened.
    successor: OnceLock<Box<FileBucket>>,
}

impl ClientService {
    /// Makes no connection.
    pub fn bucket(&self, choice: &BucketChoice) -> Result<FileBucket, BucketError> {
        let settings = choice.settings.as_ref().ok_or_else(|| BucketError::Bucket("the team has no bucket".into()))?;
        let bucket = Bucket::new(settings, &self.policy).map_err(BucketError::Bucket)?;
        Ok(FileBucket {
            service: self.clone(),
            bucket,
            folder: choice.folder(),
            settings: settings.clone(),
            key: OnceLock::new(),
            successor: OnceLock::new(),
        })
    }

    pub async fn present_bucket(&self) -> Result<FileBucket, BucketError> {
        self.bucket(&self.read_metadata().await?)
    }

    /// Returns false if the list of suspects is full.
    pub async fn suspect(&self, id: FileId, number: u32) -> Result<bool, ServiceError> {
        self.change_metadata(|choice: &mut BucketChoice| choice.suspect(id, number)).await
    }
}

fn parse_name(object: &str) -> Option<(CopyName, u32)> {
    let (copy, number) = object.rsplit_once('_')?;
    Some((CopyName::parse(copy)?, number.parse().ok()?))
}

fn is_folder_of_files(name: &str) -> bool {
    name.strip_prefix(FOLDER_PREFIX).is_some_and(|series| series.len() == 16 && u64::from_str_radix(series, 16).is_ok())
}

impl FileBucket {
    fn name(&self, chunk: FileChunk) -> String {
        format!("{}/{}_{}", self.folder, chunk.copy, chunk.number)
    }

    /// Fails unless the bucket answers.
    pub async fn probe(&self) -> Result<(), BucketError> {
        Ok(self.bucket.get(&format!("{}/probe", self.folder), FILE_CHUNK_BYTES as usize).await.map(drop)?)
    }

    /// With its key, `get` needs no primary.
    #[must_use]
    pub fn with_key(self, key: FileKey) -> Self {
        Self { key: OnceLock::from(key), ..self }
    }

    /// A missing key is not remembered, because the first encrypted object may come at any time.
    async fn key(&self) -> Result<FileKey, ServiceError> {
        if let Some(key) = self.key.get() {
            return Ok(*key);
        }
        let key: FileKey = self.service.read_metadata().await?;
        Ok(if key.exists() { *self.key.get_or_init(|| key) } else { key })
    }

    /// Checks the hash. Only the hash distinguishes a plain object from an encrypted one, because a file can begin with
    /// any bytes.
    pub async fn get(&self, chunk: FileChunk) -> Result<Bytes, BucketError> {
        let bytes = match self.bucket.get(&self.name(chunk), OBJECT_BYTES_MAX).await? {
            Some(object) if !chunk.matches(&object) => self.key().await?.decrypt(chunk, object),
            plain => plain,
        };
        bytes.map(Bytes::from).ok_or(BucketError::Damaged(chunk.copy.id))
    }

    /// Like `get`, for a long reader. After a failure, it switches to the bucket that has replaced this one.
    pub async fn get_or_follow(&self, chunk: FileChunk) -> Result<Bytes, BucketError> {
        if let Some(successor) = self.successor.get() {
            return successor.get(chunk).await;
        }

        let read = self.get(chunk).await;
        if read.is_err()
            && let Ok(present) = self.service.present_bucket().await
            && (present.settings != self.settings || present.folder != self.folder)
        {
            return self.successor.get_or_init(|| Box::new(present)).get(chunk).await;
        }
        read
    }

    /// Reads the object back.
    async fn put(&self, chunk: FileChunk, bytes: Bytes) -> Result<(), BucketError> {
        let key = match self.key.get() {
            Some(key) => *key,
            None => self.service.read_or_draw_file_key().await?,
        };
        let object = Bytes::from(key.encrypt(chunk, &bytes)?);

        self.bucket.put(&self.name(chunk), object).await?;
        self.get(chunk).await.map(drop)
    }

    /// Replaces a lost object. Its file may have been deleted and swept meanwhile, and must then leave nothing behind.
    pub async fn put_back(&self, chunk: FileChunk, bytes: Bytes) -> Result<(), BucketError> {
        let stored = self.put(chunk, bytes).await;
        if self.is_obsolete(chunk.copy).await? {
            return Ok(self.bucket.delete(&self.name(chunk)).await?);
        }
        stored
    }

    /// The nodes are freed only after each chunk was read back. `chosen_at` is the time of the `BucketChoice`.
    pub async fn take(&self, manifest: &Manifest, chosen_at: Timestamp) -> Result<(), BucketError> {
        let generation = manifest.generation.saturating_add(1);
        let copy = async |chunk: FileChunk| {
            let moved = FileChunk { copy: chunk.copy.at(generation), ..chunk };
            self.put(moved, self.service.fetch_chunk(chunk).await?).await
        };
        stream::iter(manifest.chunks()).map(copy).buffer_unordered(CHUNKS_AT_ONCE).try_collect::<()>().await?;
        Ok(self.service.write_as_operator(MoveFile { id: manifest.id, generation, chosen_at }).await.map(drop)?)
    }

    /// Uploads the file to the data nodes, as a client would.
    pub async fn give_back(&self, manifest: &Manifest) -> Result<(), BucketError> {
        let mut upload = Upload::again(self.service.clone(), manifest);
        let mut chunks = stream::iter(manifest.chunks()).map(|chunk| self.get(chunk)).buffered(CHUNKS_AT_ONCE);
        while let Some(bytes) = chunks.try_next().await? {
            upload.add(&bytes).await?;
        }
        Ok(upload.seal(&operator::caller()).await.map(drop)?)
    }

    /// Deletes the objects of removed files, and of earlier generations. In the last phase, it deletes all.
    pub async fn sweep(&self, phase: Phase) -> Result<(), BucketError> {
        self.sweep_and_tick_off(phase, None, &mut BTreeMap::new()).await
    }

    /// Like `sweep`, but it keeps what a recovery may have lost. Of each file that lacks objects, the first such chunk becomes a suspect.
    pub async fn sweep_and_check(&self) -> Result<(), BucketError> {
        let mut listed = BTreeMap::new();
        let mut after = FileId::default();
        loop {
            let page = self.service.read_as_operator(ReadManifests { is_in_bucket: true, after }).await?;
            let Some(last) = page.last() else { break };
            after = last.id;
            listed.extend(page.iter().map(|manifest| (manifest.name(), vec![false; manifest.hashes.len()])));
        }

        let gap = self.service.read_as_operator(ReadRecoveryGap).await?;
        self.sweep_and_tick_off(Phase::Filling, gap, &mut listed).await?;

        let mut suspects = 0;
        for (copy, chunks) in listed {
            let Some((number, _)) = (0..).zip(chunks).find(|(_, is_listed)| !is_listed) else { continue };
            if suspects < SUSPECTS_MAX && !self.is_obsolete(copy).await? {
                self.service.suspect(copy.id, number).await?;
                suspects += 1;
            }
        }
        Ok(())
    }

    async fn sweep_and_tick_off(
        &self,
        phase: Phase,
        gap: Option<RecoveryGap>,
        listed: &mut BTreeMap<CopyName, Vec<bool>>,
    ) -> Result<(), BucketError> {
        let mut cursor = None;
        loop {
            let page = self.bucket.page(&self.folder, cursor).await?;
            let mut files = BTreeMap::<_, Vec<_>>::new();
            for name in page.sizes.keys() {
                // Objects with other names stay: they are not ours.
                let Some((copy, number)) = parse_name(name) else { continue };
                if let Some(is_listed) = listed.get_mut(&copy).and_then(|chunks| chunks.get_mut(number as usize)) {
                    *is_listed = true;
                }
                files.entry(copy).or_default().push(format!("{}/{name}", self.folder));
            }
            for (copy, names) in files {
                if gap.is_some_and(|gap| gap.keeps(copy.id, now())) {
                    continue;
                }
                if phase == Phase::Emptying || self.is_obsolete(copy).await? {
                    let deletions = stream::iter(&names).map(|name| self.bucket.delete(name));
                    deletions.buffer_unordered(CHUNKS_AT_ONCE).try_collect::<()>().await?;
                }
            }
            cursor = page.next;
            if cursor.is_none() {
                return Ok(());
            }
        }
    }

    /// The folders of other clusters, such as the one before a restore. They may be in use, so no sweep touches them.
    pub async fn other_folders(&self) -> Result<Vec<String>, BucketError> {
        let mut folders = self.bucket.folders(FOLDER_PREFIX).await?;
        folders.retain(|folder| *folder != self.folder && is_folder_of_files(folder));
        Ok(folders)
    }

    /// The folders in which the bucket keeps deleted chunks as versions.
    pub async fn folders_with_versions(&self) -> Result<BTreeSet<String>, BucketError> {
        let mut folders = BTreeSet::new();
        for name in self.bucket.deleted_but_kept(FOLDER_PREFIX).await? {
            if let Some((folder, object)) = name.split_once('/')
                && parse_name(object).is_some()
            {
                folders.insert(folder.to_owned());
            }
        }
        Ok(folders)
    }

    /// `None` if the file is removed.
    pub async fn place(&self, id: FileId, number: u32) -> Result<Option<ChunkLocation>, ServiceError> {
        match self.service.read_as_operator(ReadFileChunk { id, number, is_operator: true }).await {
            Err(ServiceError::Operation(OperationError::Refused(Refusal::FileNotFound(_)))) => Ok(None),
            read => read.map(Some),
        }
    }

    /// An obsolete object is never needed again, because generations only grow.
    async fn is_obsolete(&self, copy: CopyName) -> Result<bool, ServiceError> {
        Ok(match self.place(copy.id, 0).await? {
            Some(ChunkLocation::Bucket(chunk)) => copy.generation < chunk.copy.generation,
            Some(ChunkLocation::Beside(chunk)) => copy.generation <= chunk.copy.generation,
            Some(ChunkLocation::Incomplete | ChunkLocation::Store) => false,
            None => true,
        })
    }
}
