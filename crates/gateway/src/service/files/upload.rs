//! Sends the bytes of one file to the data nodes, and seals the file.
//!
//! A node that fails is left out, and fetches the rest from the others at the end. So an upload survives a failover.

use super::{POLL, RETRY, TIMEOUT, refused};
use crate::error::ServiceError;
use crate::headers::fresh_key;
use crate::service::ClientService;
use bytes::{Bytes, BytesMut};
use futures_util::future::join_all;
use lockstep_actors::files::{FileAnswer, FileRequest};
use lockstep_chat::{
    AddFileText, Caller, ChunkHash, CopyName, FILE_CHUNK_BYTES, FILE_TEXT_BYTES_MAX, FileId, FileText, Manifest, Proof,
    Refusal, SealFile,
};
use lockstep_parse::encodings;
use lockstep_protocol::ids::Address;
use lockstep_protocol::operation::{IdempotencyKey, OperationError, Receipt, ScopedKey};
use lockstep_protocol::panic_boundaries::{self, PanicBoundary};
use std::cell::RefCell;
use std::collections::VecDeque;
use std::pin::pin;
use std::rc::Rc;
use std::time::Instant;
use tokio::task::JoinHandle;
use tokio::time::sleep;

/// With two, the links stay busy while a node writes the first one.
const CHUNKS_IN_FLIGHT_MAX: usize = 2;
/// Another upload of the same file may have overwritten a chunk. Its seal then comes soon, and gives the true reason.
const TRIES_WITH_LOST_CHUNK: u128 = 20;

/// Needs an actix thread.
pub struct Upload {
    transfer: Rc<Transfer>,
    /// The chunks wait in this caller's fair queue.
    caller: Option<Caller>,
    manifest: Manifest,
    /// The bytes that the file has already. Nothing is sent then.
    sealed: Option<CopyName>,
    /// The beginning of the next chunk.
    chunk: BytesMut,
    /// The beginning of the file, if it is a text.
    text: Option<FileText>,
    in_flight: VecDeque<JoinHandle<Result<(), ServiceError>>>,
}

struct Transfer {
    service: ClientService,
    id: FileId,
    /// The nodes that have taken all chunks so far.
    receivers: RefCell<Vec<Address>>,
}

/// `None` for a binary file.
fn searchable_text(bytes: &[u8]) -> Option<FileText> {
    // UTF-16 takes two bytes for each byte of an ASCII text.
    let beginning = &bytes[..bytes.len().min(2 * FILE_TEXT_BYTES_MAX)];
    FileText::beginning_of(&without_colours(&encodings::decode(beginning, encodings::guess(beginning)).text))
}

/// The colour codes of a log would stick to the next word. A terminal's parser would also drop all text after a cut code.
fn without_colours(text: &str) -> String {
    let mut parts = text.split("\x1b[");
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.trim_start_matches(|sign| matches!(sign, '0'..=';')).strip_prefix(['m', 'K']) {
            Some(rest) => plain.push_str(rest),
            None => plain.extend([" ", part]),
        }
    }
    plain
}

/// A task is outside of its request's panic boundary, so it gets its own.
fn spawn<T: 'static>(
    work: impl Future<Output = Result<T, ServiceError>> + 'static,
) -> JoinHandle<Result<T, ServiceError>> {
    actix_rt::spawn(async move {
        let work = pin!(async move {
            panic_boundaries::plant("transfer", &());
            work.await
        });
        PanicBoundary::Request
            .around(work)
            .await
            .unwrap_or(Err(ServiceError::Internal("a bug has aborted the transfer of this file")))
    })
}

impl Upload {
    pub(super) fn new(service: ClientService, id: FileId, sealed: Option<CopyName>) -> Self {
        Self {
            transfer: Transfer { service, id, receivers: RefCell::default() }.into(),
            manifest: Manifest { id, bytes: 0, hashes: Vec::new(), generation: 0 },
            caller: None,
            sealed,
            chunk: BytesMut::new(),
            text: None,
            in_flight: VecDeque::new(),
        }
    }

    pub(super) fn by(mut self, caller: Option<Caller>) -> Self {
        self.caller = caller;
        self
    }

    /// For a file that returns from the bucket.
    pub(super) fn again(service: ClientService, moved: &Manifest) -> Self {
        let mut upload = Self::new(service, moved.id, None);
        upload.manifest.generation = moved.generation;
        upload
    }

    /// Takes the next bytes of the file. Waits while the nodes are behind.
    pub async fn add(&mut self, mut bytes: &[u8]) -> Result<(), ServiceError> {
        while let Some(taken) = bytes
            .split_off(..bytes.len().min(FILE_CHUNK_BYTES as usize - self.chunk.len()))
            .filter(|taken| !taken.is_empty())
        {
            self.chunk.extend_from_slice(taken);
            if self.chunk.len() == FILE_CHUNK_BYTES as usize {
                self.end_chunk().await?;
            }
        }
        Ok(())
    }

    async fn end_chunk(&mut self) -> Result<(), ServiceError> {
        let bytes = std::mem::take(&mut self.chunk).freeze();
        let number = self.manifest.bytes / FILE_CHUNK_BYTES;
        if number == 0 && self.manifest.generation == 0 {
            self.text = searchable_text(&bytes);
        }
        self.manifest.bytes = self.manifest.bytes.saturating_add(u32::try_from(bytes.len()).unwrap_or(u32::MAX));
        self.manifest.hashes.push(ChunkHash::of(&bytes));
        if self.sealed.is_none() {
            self.wait_until_in_flight(CHUNKS_IN_FLIGHT_MAX - 1).await?;
            self.in_flight.push_back(spawn(self.transfer.clone().put(number, bytes, self.caller.clone())));
        }
        Ok(())
    }

    async fn wait_until_in_flight(&mut self, count: usize) -> Result<(), ServiceError> {
        while self.in_flight.len() > count
            && let Some(oldest) = self.in_flight.pop_front()
        {
            oldest.await.map_err(|_| ServiceError::Internal("the transfer of a chunk was cancelled"))??;
        }
        Ok(())
    }

    /// Returns when every replica has flushed the file. Fails with `KeyReused` if the file has other bytes already. There
    /// is no receipt if it had the same bytes.
    pub async fn seal(mut self, caller: &Caller) -> Result<Option<Receipt>, ServiceError> {
        if !self.chunk.is_empty() {
            self.end_chunk().await?;
        }
        self.wait_until_in_flight(0).await?;
        let receipt = match self.sealed {
            Some(name) if name.at(0) == self.manifest.name() => None,
            Some(_) => return Err(ServiceError::Operation(OperationError::KeyReused)),
            // A task of its own goes on when the client leaves. Otherwise flushed copies could stay that no limit counts.
            None => {
                let sealing = spawn(self.transfer.clone().seal(self.manifest.clone(), caller.clone()));
                Some(sealing.await.map_err(|_| ServiceError::Internal("the completion of a file was cancelled"))??)
            }
        };

        // Only the seal proves that the file has these bytes. A repeated upload adds a text that is still missing.
        if let Some(text) = self.text.take()
            && let Err(error) = self.transfer.add_text(text, caller).await
        {
            log::warn!("file {} is stored, but the search will not find its text: {error:?}", self.manifest.id.0);
        }
        Ok(receipt)
    }
}

/// For a write that changes nothing when it is repeated.
fn fresh_scoped_key(caller: &Caller) -> Result<ScopedKey, ServiceError> {
    let key = IdempotencyKey::new(&fresh_key()).map_err(|_| ServiceError::Internal("a fresh key is invalid"))?;
    Ok(ScopedKey { user: caller.user.clone(), key })
}

impl Drop for Upload {
    fn drop(&mut self) {
        self.in_flight.iter().for_each(JoinHandle::abort);
    }
}

impl Transfer {
    /// `None` while no primary answers.
    async fn targets(&self) -> Option<Vec<Address>> {
        let answer = self.service.gateway.ask_for_file(None, FileRequest::Targets).await?;
        if let FileAnswer::Targets(targets) = answer { Some(targets) } else { None }
    }

    /// Asks all these nodes. A slow link is no fault, so each may take as long as it is a target.
    async fn ask_all(&self, nodes: &[Address], request: &FileRequest) -> Vec<Option<FileAnswer>> {
        let until_left_out = async |node| {
            let mut seen_at = Instant::now();
            while seen_at.elapsed() < TIMEOUT {
                sleep(POLL).await;
                match self.targets().await {
                    Some(targets) if targets.contains(node) => seen_at = Instant::now(),
                    Some(_) => return,
                    None => {}
                }
            }
        };
        let ask = async |node| {
            tokio::select! {
                answer = self.service.gateway.ask_for_file(Some(Address::clone(node)), request.clone()) => answer,
                () = until_left_out(node) => None,
            }
        };
        join_all(nodes.iter().map(ask)).await
    }

    /// Succeeds when at least one node has the chunk.
    async fn put(self: Rc<Self>, number: u32, bytes: Bytes, caller: Option<Caller>) -> Result<(), ServiceError> {
        let _turn = self.service.fair_queues.of_chunk(caller.as_ref()).await;
        let request = FileRequest::Put { id: self.id, number, bytes };
        let end = Instant::now() + TIMEOUT;
        while Instant::now() < end {
            if self.receivers.borrow().is_empty() {
                let targets = self.targets().await.unwrap_or_default();
                self.receivers.replace(targets);
            }
            let nodes = self.receivers.borrow().clone();
            let answers = self.ask_all(&nodes, &request).await;
            self.require_space(&nodes, &answers).await?;
            for (failed, _) in nodes.iter().zip(&answers).filter(|(_, answer)| **answer != Some(FileAnswer::Written)) {
                self.receivers.borrow_mut().retain(|node| node != failed);
            }
            if answers.contains(&Some(FileAnswer::Written)) {
                return Ok(());
            }
            sleep(RETRY).await;
        }
        Err(refused(Refusal::FileNotCopied(self.id)))
    }

    /// A full replica stops the upload, but a full joiner does not.
    async fn require_space(&self, nodes: &[Address], answers: &[Option<FileAnswer>]) -> Result<(), ServiceError> {
        for (node, _) in nodes.iter().zip(answers).filter(|(_, answer)| **answer == Some(FileAnswer::NoRoom)) {
            if self.service.gateway.replicas().await.contains(node) {
                self.service.note_shortage(&Refusal::NoRoomForFiles);
                return Err(refused(Refusal::NoRoomForFiles));
            }
        }
        Ok(())
    }

    /// The first try names no holder, so it only checks rights and room. A node must keep each copy that it has flushed.
    /// The time of the transfers does not count towards the timeout.
    async fn seal(self: Rc<Self>, manifest: Manifest, caller: Caller) -> Result<Receipt, ServiceError> {
        let mut holders = Box::default();
        for tries in 0..TIMEOUT.as_millis() / RETRY.as_millis() {
            if let Some(receipt) = self.write_seal(&manifest, holders, &caller).await? {
                return Ok(receipt);
            }
            if tries > 0 {
                sleep(RETRY).await;
            }
            let targets = self.targets().await.unwrap_or_default();
            let request = FileRequest::Complete { manifest: manifest.clone(), sources: targets.clone() };
            let answers = self.ask_all(&targets, &request).await;
            self.require_space(&targets, &answers).await?;
            let is_lost = answers.iter().all(|answer| matches!(answer, Some(FileAnswer::Lacks { .. })));
            if is_lost && !answers.is_empty() && tries >= TRIES_WITH_LOST_CHUNK {
                break; // Only the client can help.
            }
            holders = answers.into_iter().flatten().filter_map(FileAnswer::holder).collect();
        }
        Err(refused(Refusal::FileNotCopied(self.id)))
    }

    /// A failover aborts a write, so it is tried again.
    async fn add_text(&self, text: FileText, caller: &Caller) -> Result<(), ServiceError> {
        let add = AddFileText { id: self.id, text, is_operator: caller.proof == Proof::Operator };
        let write = async || self.service.write_if_known(fresh_scoped_key(caller)?, caller.proof, add.clone()).await;
        if write().await.is_ok() {
            return Ok(());
        }
        sleep(RETRY).await;
        write().await
    }

    /// `None` if another try may succeed.
    async fn write_seal(
        &self,
        manifest: &Manifest,
        holders: Box<[u64]>,
        caller: &Caller,
    ) -> Result<Option<Receipt>, ServiceError> {
        let seal =
            SealFile { manifest: manifest.clone().into(), holders, is_operator: caller.proof == Proof::Operator };
        match self.service.write(fresh_scoped_key(caller)?, caller.proof, seal).await {
            Err(ServiceError::Operation(
                OperationError::Refused(Refusal::FileNotCopied(_)) | OperationError::Aborted,
            )) => Ok(None),
            Err(ServiceError::Operation(OperationError::Refused(Refusal::FileTaken(_)))) => {
                Err(ServiceError::Operation(OperationError::KeyReused))
            }
            written => Ok(Some(written?.1)),
        }
    }
}
