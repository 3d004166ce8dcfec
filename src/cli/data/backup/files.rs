//! Adds the files that lie beside the store to a backup or an export. The chunks travel through the paced pipes.
//!
//! The source deletes no file while it keeps the snapshot. The other replicas stand in for its damaged copies, and
//! the bucket for the files that have moved there.

use super::{Put, Source};
use crate::cli::common::CommandError;
use futures_util::{StreamExt, stream};
use lockstep_actors::files::{FileAnswer, FileRequest};
use lockstep_chat::{Action, ChunkLocation, FileChunk, Manifest, MetadataRecord, Packed, ReadFileChunk, Refusal};
use lockstep_console::output::complain;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::files::bucket::{BucketError, FileBucket};
use lockstep_gateway::service::metadata::ClusterMetadata;
use lockstep_protocol::backup::{Pairs, Record};
use lockstep_protocol::log::Batch;
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::storage::StorageError;
use std::cell::RefCell;
use std::time::Duration;

const CHUNKS_AT_ONCE: usize = 8;
const CHUNK_TIMEOUT: Duration = Duration::from_secs(120);

/// The files that a record lists or seals.
pub fn manifests_in(record: &Record) -> Result<Vec<Manifest>, CommandError> {
    match record {
        Record::Pairs(pairs) => Ok(pairs.manifests().map_err(StorageError::from)?),
        Record::Entries(entries) => {
            let batches = entries.iter().filter_map(|entry| {
                if let Batch::Operations { operations, .. } = &entry.batch { Some(operations) } else { None }
            });
            let actions = batches.flatten().map(|logged| &logged.operation.action);
            Ok(actions
                .filter_map(
                    |action| if let Action::SealFile(seal) = action { Some((*seal.manifest).clone()) } else { None },
                )
                .collect())
        }
        Record::Head(_) | Record::End(_) | Record::Piece(..) => Ok(Vec::new()),
    }
}

fn note<T: ClusterMetadata>(copied: &RefCell<T>, key: &[u8], value: &[u8]) {
    if key == T::NAME.key()
        && let Ok(record) = postcard::from_bytes::<MetadataRecord>(value)
        && let Ok(content) = serde_json::from_slice(&record.content.0)
    {
        copied.replace(content);
    }
}

pub(super) enum Fetched {
    Bytes(Vec<u8>),
    /// The source's store no longer has the file.
    Removed,
    Lost,
    /// The file is in a bucket that does not answer.
    Unreachable(String),
}

impl Source {
    /// A lost file must not stop all later backups, so it only causes a warning.
    pub async fn files(&self, manifests: &[Manifest], mut put: impl Put) -> Result<(), CommandError> {
        let chunks =
            manifests.iter().flat_map(|manifest| manifest.chunks().map(|chunk| (chunk, manifest.hashes.len())));
        let mut fetched = stream::iter(chunks)
            .map(async |(chunk, count)| (chunk, count, self.fetch(chunk).await))
            .buffered(CHUNKS_AT_ONCE);
        let mut skipped = None;
        while let Some((chunk, count, fetched)) = fetched.next().await {
            match fetched? {
                _ if skipped == Some(chunk.copy) => {}
                Fetched::Bytes(bytes) => {
                    put(Record::Piece(chunk, Packed(bytes), chunk.number as usize + 1 == count)).await?
                }
                Fetched::Removed => skipped = Some(chunk.copy),
                Fetched::Unreachable(cause) => return Err(BucketError::Bucket(cause).into()),
                Fetched::Lost => {
                    let id = chunk.copy.id;
                    complain(format_args!("lockstep: WARNING: no replica has file {id} intact, so it is left out"));
                    skipped = Some(chunk.copy);
                }
            }
        }
        Ok(())
    }

    pub(super) async fn fetch(&self, chunk: FileChunk) -> Result<Fetched, CommandError> {
        let fetched = self.ask_nodes(chunk).await?;
        if matches!(fetched, Fetched::Bytes(_)) {
            return Ok(fetched);
        }
        // The objects of a removed file stay for some hours.
        let moved = if chunk.copy.generation > 0 { self.ask_bucket(chunk).await? } else { Fetched::Lost };
        if !matches!(moved, Fetched::Lost) {
            return Ok(moved);
        }
        if matches!(fetched, Fetched::Removed) || !self.is_current {
            return Ok(fetched);
        }
        let read = ReadFileChunk { id: chunk.copy.id, number: chunk.number, is_operator: true };
        match self.operator.service().read_as_operator(read).await {
            Ok(ChunkLocation::Bucket(moved)) => self.ask_bucket(moved).await,
            Ok(ChunkLocation::Beside(returned)) => self.ask_nodes(returned).await,
            Ok(ChunkLocation::Incomplete | ChunkLocation::Store) => Ok(Fetched::Lost),
            Err(ServiceError::Operation(OperationError::Refused(Refusal::FileNotFound(_)))) => Ok(Fetched::Removed),
            Err(failure) => Err(failure.into()),
        }
    }

    /// After one fault, no further chunk waits for the bucket.
    async fn ask_bucket(&self, chunk: FileChunk) -> Result<Fetched, CommandError> {
        if let Some(cause) = self.bucket_fault.get() {
            return Ok(Fetched::Unreachable(cause.clone()));
        }
        let Some(bucket) = self.bucket.get_or_try_init(|| self.open_bucket()).await? else { return Ok(Fetched::Lost) };
        let read = if self.is_current { bucket.get_or_follow(chunk).await } else { bucket.get(chunk).await };
        match read {
            Err(BucketError::Damaged(_)) => Ok(Fetched::Lost),
            Err(BucketError::Bucket(cause)) => {
                Ok(Fetched::Unreachable(self.bucket_fault.get_or_init(|| cause).clone()))
            }
            bytes => Ok(Fetched::Bytes(bytes?.into())),
        }
    }

    async fn open_bucket(&self) -> Result<Option<FileBucket>, BucketError> {
        let service = self.operator.service();
        let choice = if self.is_current { service.read_metadata().await? } else { self.copied_choice.take() };
        if choice.settings.is_none() {
            return Ok(None);
        }

        let bucket = service.bucket(&choice)?;
        Ok(Some(if self.is_current { bucket } else { bucket.with_key(self.copied_key.take()) }))
    }

    /// Without a primary, only the copy itself can name the bucket and its key.
    pub(super) fn note_bucket(&self, pairs: &Pairs) {
        if self.is_current {
            return;
        }

        for (key, value) in pairs.iter() {
            note(&self.copied_choice, key, value);
            note(&self.copied_key, key, value);
        }
    }

    async fn ask_nodes(&self, chunk: FileChunk) -> Result<Fetched, CommandError> {
        let mut silent = None;
        for node in std::iter::once(&self.address).chain(&self.others) {
            let asked = self.operator.port.files.ask(node, FileRequest::Get(chunk));
            match tokio::time::timeout(CHUNK_TIMEOUT, asked).await.ok().and_then(Result::ok) {
                Some(FileAnswer::Piece(bytes)) => return Ok(Fetched::Bytes(bytes.into())),
                Some(FileAnswer::Lacks { is_removed: true, .. }) if *node == self.address => {
                    return Ok(Fetched::Removed);
                }
                Some(FileAnswer::Lacks { .. }) => {}
                Some(_) | None => silent = Some(node),
            }
        }
        let Some(node) = silent else { return Ok(Fetched::Lost) };
        Err(CommandError::new(format!("{node} has stopped sending files; try again")))
    }
}
