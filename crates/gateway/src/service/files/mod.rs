//! Uploads and downloads the contents of files, for a gateway or an import.
//!
//! The contents bypass the log, and go straight to the data nodes. An upload takes these steps:
//!
//! 1. Write `BeginFile`, which assigns the id. A form or a gzip body does not state its size, so `GrowFile` sets the
//!    true size after the chunks are sent.
//! 2. Ask the primary for the *targets*: the replicas, and a joiner that is not on probation.
//! 3. Send each chunk to all targets, two chunks at a time. A target that fails is left out.
//! 4. Write `SealFile` without holders. This only checks rights and free space, so a refused upload leaves no flushed
//!    copy.
//! 5. Ask the current targets to complete the file, and write `SealFile`. Repeat this step if a holder was missing.
//! 6. For a text file, write `AddFileText` with the first 128 KiB, for the search. This text stays in the store when
//!    the file moves to the bucket.
//!
//! A download asks the primary for the hashes of the chunks, with the caller's rights. It reads each chunk from a
//! replica, preferably the one on the same machine. Both the node and the gateway check the hash.

pub mod bucket;
mod upload;

pub use upload::Upload;

use super::{Asked, BROKEN_PEER, ClientService, operator};
use crate::error::ServiceError;
use bucket::FileBucket;
use bytes::Bytes;
use lockstep_actors::files::{FileAnswer, FileRequest};
use lockstep_chat::{
    Caller, ChunkLocation, FILE_CHUNK_BYTES, FileChunk, FileId, ImportAnswer, ImportQuery, Proof, ReadFileChunk,
    ReadFilePart, ReadImports, Refusal,
};
use lockstep_protocol::ids::Address;
use lockstep_protocol::operation::OperationError;
use serde::{Deserialize, Serialize};
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::sync::{OnceCell, OwnedSemaphorePermit};
use tokio::time::sleep;

/// How long a transfer is retried while no data node takes part. A failover or a restart needs less.
const TIMEOUT: Duration = Duration::from_secs(20);
const RETRY: Duration = Duration::from_millis(100);
/// How often a slow request checks that its node is still wanted.
const POLL: Duration = Duration::from_secs(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Shortage {
    Disk,
    /// `FileLimits::max_bytes` is reached.
    Limit,
}

fn refused(refusal: Refusal) -> ServiceError {
    ServiceError::Operation(refusal.into())
}

/// One file, with the rights of one caller.
#[derive(Clone)]
pub struct StoredFile {
    service: ClientService,
    /// `None` for a caller without a proof.
    caller: Option<Caller>,
    id: FileId,
    /// Keeps its connection from one chunk to the next.
    bucket: Rc<OnceCell<FileBucket>>,
}

impl ClientService {
    pub fn file(&self, caller: Option<Caller>, id: FileId) -> StoredFile {
        StoredFile { service: self.clone(), caller, id, bucket: Rc::default() }
    }

    /// A file of any conversation.
    pub fn file_as_operator(&self, id: FileId) -> StoredFile {
        self.file(Some(operator::caller()), id)
    }

    /// Reads a chunk from the nearest replica that has it intact. Without a permission check.
    async fn fetch_chunk(&self, chunk: FileChunk) -> Result<Bytes, ServiceError> {
        let end = Instant::now() + TIMEOUT;
        loop {
            let mut is_final = true;
            for replica in self.gateway.replicas().await {
                let asked = self.gateway.ask_for_file(Some(replica.clone()), FileRequest::Get(chunk));
                let answer = tokio::select! {
                    answer = asked => answer,
                    () = self.until_set_aside(&replica) => None,
                };
                match answer {
                    Some(FileAnswer::Piece(bytes)) => return Ok(bytes),
                    answer => is_final &= matches!(answer, Some(FileAnswer::Lacks { .. })),
                }
            }
            if is_final || Instant::now() >= end {
                return Err(refused(Refusal::FileUnreadable(chunk.copy.id)));
            }
            sleep(RETRY).await;
        }
    }

    /// A slow link is no fault, so a transfer has no timeout. A node whose disk hangs leaves the view.
    async fn until_set_aside(&self, replica: &Address) {
        sleep(POLL).await;
        while self.gateway.replicas().await.contains(replica) {
            sleep(POLL).await;
        }
    }
}

impl StoredFile {
    fn is_operator(&self) -> bool {
        self.caller.as_ref().is_some_and(|caller| caller.proof == Proof::Operator)
    }

    /// Waits for the caller's earlier copies. Keep the result until this one is done.
    pub async fn turn_to_copy(&self) -> Option<OwnedSemaphorePermit> {
        self.service.fair_queues.of_copy(self.caller.as_ref()).await
    }

    async fn place(&self, number: u32) -> Result<ChunkLocation, ServiceError> {
        let read = ReadFileChunk { id: self.id, number, is_operator: self.is_operator() };
        self.service.read(Asked(self.caller.clone(), read)).await
    }

    /// Some bytes from `offset` on, at most a chunk. `offset` must be a multiple of `PART_BYTES_MAX`, or follow the bytes
    /// of the last call. Each call checks the caller's rights again.
    pub async fn read_at(&self, offset: u32) -> Result<Bytes, ServiceError> {
        let mut missed = None;
        loop {
            let place = self.place(offset / FILE_CHUNK_BYTES).await?;
            if let Some((_, failure)) = missed.take_if(|(before, _)| *before == place) {
                return Err(failure);
            }
            let rest = |mut bytes: Bytes| bytes.split_off(bytes.len().min((offset % FILE_CHUNK_BYTES) as usize));
            let read = match place {
                ChunkLocation::Beside(chunk) => {
                    let _turn = self.service.fair_queues.of_chunk(self.caller.as_ref()).await;
                    self.service.fetch_chunk(chunk).await.map(rest)
                }
                ChunkLocation::Bucket(chunk) => self.read_moved(chunk).await.map(rest),
                ChunkLocation::Incomplete | ChunkLocation::Store => self.read_part(offset).await,
            };
            match read {
                // The file may just have moved.
                Err(failure @ ServiceError::Operation(OperationError::Refused(_))) => missed = Some((place, failure)),
                read => return read,
            }
        }
    }

    /// After a failure, the job that fills the bucket reads the chunk again, and notifies the admins.
    async fn read_moved(&self, chunk: FileChunk) -> Result<Bytes, ServiceError> {
        let read =
            async { self.bucket.get_or_try_init(|| self.service.present_bucket()).await?.get_or_follow(chunk).await };
        if let Ok(bytes) = read.await {
            return Ok(bytes);
        }

        let _ = self.service.suspect(self.id, chunk.number).await; // The next download tries again.
        Err(refused(Refusal::FileUnreadable(self.id)))
    }

    async fn read_part(&self, offset: u32) -> Result<Bytes, ServiceError> {
        if !self.is_operator() {
            return Ok(self
                .service
                .read(Asked(self.caller.clone(), ReadFilePart { id: self.id, offset }))
                .await?
                .0
                .into());
        }
        match self
            .service
            .read_as_operator(ReadImports { query: ImportQuery::FilePart(self.id, offset).into() })
            .await?
        {
            ImportAnswer::FilePart(part) => Ok(part.0.into()),
            _ => Err(BROKEN_PEER),
        }
    }

    /// Begins to send the bytes of the file. If the file has a manifest already, the upload only compares them with it.
    /// `None` for a complete file whose bytes an earlier release has put into the store.
    pub async fn upload(&self) -> Result<Option<Upload>, ServiceError> {
        Ok(match self.place(0).await? {
            ChunkLocation::Store => None,
            ChunkLocation::Incomplete => Some(Upload::new(self.service.clone(), self.id, None).by(self.caller.clone())),
            ChunkLocation::Beside(chunk) | ChunkLocation::Bucket(chunk) => {
                Some(Upload::new(self.service.clone(), self.id, Some(chunk.copy)))
            }
        })
    }
}
