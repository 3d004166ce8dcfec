//! Answers the requests for the bytes of files at one data node, and completes its drafts.
//!
//! Uploads, joins, repairs and moves all end in `complete`. It trusts no record of progress, only the hashes.
//!
//! Not here: finding the files that need a repair (`repair.rs`).

use super::client::FileClient;
use actix_rt::time::timeout;
use bytes::Bytes;
use futures_util::{StreamExt, stream};
use lockstep_actors::Node;
use lockstep_actors::files::{FileAnswer, FileFolder, FileRequest};
use lockstep_chat::files::stored;
use lockstep_chat::{FILE_CHUNK_BYTES, FileChunk, FileId, Manifest};
use lockstep_protocol::disk_level::DiskLevel;
use lockstep_protocol::ids::Address;
use std::cell::RefCell;
use std::collections::HashMap;
use std::io;
use std::rc::{Rc, Weak};
use std::time::Duration;
use tokio::sync::{RwLock, Semaphore};

/// The most chunks that the node checks at once, over all files. It fetches as many.
pub(super) const CHUNKS_MAX: usize = 8;
/// After this time, another source is asked for a chunk. The first one's disk may hang.
const CHUNK_TIMEOUT: Duration = Duration::from_secs(60);

/// Why a file is not complete.
#[derive(Debug, thiserror::Error)]
pub(super) enum Incomplete {
    #[error("the disk has no room for files")]
    NoRoom,
    #[error("one of its chunks is not intact on any replica")]
    Lost,
    #[error("one of its chunks is not on any reachable data node")]
    Unavailable,
    #[error(transparent)]
    Disk(#[from] io::Error),
}

/// For use on one thread. Clones share their state.
#[derive(Clone)]
pub struct Keeper {
    pub(super) node: Node,
    pub(super) client: FileClient,
    /// Several chunks may be written to a draft at once. A check of the draft excludes them.
    locks: Rc<RefCell<HashMap<FileId, Weak<RwLock<()>>>>>,
    /// Apart from the fetches, so that an upload does not wait behind the backlog of a joiner.
    checks: Rc<Semaphore>,
    fetches: Rc<Semaphore>,
    /// Why the node could not store a file, until it has stored one.
    failure: Rc<RefCell<Option<String>>>,
}

impl Keeper {
    pub fn new(node: Node, client: FileClient) -> Self {
        Self {
            node,
            client,
            locks: Rc::default(),
            checks: Semaphore::new(CHUNKS_MAX).into(),
            fetches: Semaphore::new(CHUNKS_MAX).into(),
            failure: Rc::default(),
        }
    }

    pub fn failure(&self) -> Option<String> {
        self.failure.borrow().clone()
    }

    /// Logs only the first of several failures in a row.
    pub(super) fn report(&self, failure: &Incomplete) {
        if self.failure.replace(Some(failure.to_string())).is_none() {
            log::warn!("a file cannot be stored: {failure}");
        }
    }

    fn lock_of(&self, id: FileId) -> Rc<RwLock<()>> {
        let mut locks = self.locks.borrow_mut();
        locks.retain(|_, lock| lock.strong_count() > 0);
        let lock = locks.get(&id).and_then(Weak::upgrade).unwrap_or_default();
        locks.insert(id, Rc::downgrade(&lock));
        lock
    }

    /// Runs `work` on a thread that may block.
    pub(super) async fn on_disk<T: Send + 'static>(
        &self,
        work: impl FnOnce(&FileFolder, &Node) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let node = self.node.clone();
        tokio::task::spawn_blocking(move || work(node.storage().files(), &node)).await?
    }

    pub(super) async fn answer(&self, request: FileRequest) -> FileAnswer {
        let incarnation = self.node.me().incarnation;
        let answered = match request {
            _ if self.node.me().voter.node().is_none() => {
                Ok(FileAnswer::Failed("a witness stores no files".to_owned()))
            }
            FileRequest::Targets => {
                Ok(self.targets().await.map_or(FileAnswer::Failed("not the primary".to_owned()), FileAnswer::Targets))
            }
            FileRequest::Put { id, number, bytes } => self.put(id, number, bytes).await.map(|()| FileAnswer::Written),
            FileRequest::Complete { manifest, sources } => {
                self.complete(&manifest, &sources, DiskLevel::NoFiles).await.map(|()| FileAnswer::Holds(incarnation))
            }
            FileRequest::Get(chunk) => self.get(chunk).await,
        };
        answered.unwrap_or_else(|incomplete| match incomplete {
            Incomplete::NoRoom => FileAnswer::NoRoom,
            Incomplete::Lost | Incomplete::Unavailable => FileAnswer::Lacks { incarnation, is_removed: false },
            Incomplete::Disk(error) if error.kind() == io::ErrorKind::StorageFull => FileAnswer::NoRoom,
            Incomplete::Disk(_) => {
                self.report(&incomplete);
                FileAnswer::Failed(incomplete.to_string())
            }
        })
    }

    /// The nodes that must get a new file. `None` unless this node serves as primary.
    pub(super) async fn targets(&self) -> Option<Vec<Address>> {
        let status = self.node.status().await?;
        let view = status.view.filter(|view| status.serving == Some(view.number))?;
        Some(view.replica_peers().map(|peer| peer.address).chain(status.joiner).collect())
    }

    fn require_space(&self, too_full: DiskLevel) -> Result<(), Incomplete> {
        if self.node.disk_level() < too_full { Ok(()) } else { Err(Incomplete::NoRoom) }
    }

    async fn put(&self, id: FileId, number: u32, bytes: Bytes) -> Result<(), Incomplete> {
        if number > u32::MAX / FILE_CHUNK_BYTES || bytes.len() > FILE_CHUNK_BYTES as usize {
            return Err(io::Error::other("the piece lies beyond the largest file").into());
        }
        let lock = self.lock_of(id);
        let _writing = lock.read().await;
        let disk_level = self.require_space(DiskLevel::NoFiles);
        let has_space = disk_level.is_ok();
        self.on_disk(move |folder, node| {
            if has_space {
                return folder.write(id, number, &bytes);
            }
            // The upload fails, and its draft would keep all other uploads out.
            if from_store(node, |store| stored::manifest(store, id))?.is_none() {
                folder.discard_draft(id);
            }
            Ok(())
        })
        .await?;
        disk_level
    }

    async fn get(&self, chunk: FileChunk) -> Result<FileAnswer, Incomplete> {
        let found = self.on_disk(move |folder, node| match folder.read(&chunk) {
            Some(bytes) => Ok(Ok(bytes)),
            None => from_store(node, |store| stored::is_listed(store, chunk.copy.id)).map(Err),
        });
        match found.await? {
            Ok(bytes) => Ok(FileAnswer::Piece(bytes.into())),
            Err(is_listed) => {
                // The caller may hold the lock of this file at its own node, so it must not wait for ours.
                let keeper = self.clone();
                actix_rt::spawn(async move { keeper.check(chunk).await });
                Ok(FileAnswer::Lacks { incarnation: self.node.me().incarnation, is_removed: !is_listed })
            }
        }
    }

    /// Returns whether the copy has this chunk intact. If not, its file enters the backlog.
    pub(super) async fn check(&self, chunk: FileChunk) -> bool {
        if self.on_disk(move |folder, _| Ok(folder.read_copy(&chunk).is_some())).await.unwrap_or(true) {
            return true;
        }
        let id = chunk.copy.id;
        let lock = self.lock_of(id);
        // A file whose lock is taken is being completed.
        let Ok(_checking) = lock.try_write() else { return false };
        let demoted = self.on_disk(move |folder, _| {
            let is_damaged = folder.has_copy(&chunk.copy) && folder.read_copy(&chunk).is_none();
            if is_damaged { folder.demote(&chunk.copy).map(|()| true) } else { Ok(false) }
        });
        match demoted.await {
            Ok(true) => log::warn!("file {id} is damaged at this node, in piece {}; fetching it again", chunk.number),
            Ok(false) => {}
            Err(error) => log::warn!("file {id} is damaged at this node, and cannot be repaired: {error}"),
        }
        let _ = self.node.storage().update(move |storage| storage.check_file(id)).await;
        false
    }

    /// Makes sure that the node has a durable copy. Chunks that are missing from the draft come from the node's own
    /// store, or from `sources`. None is written once the disk is `too_full`.
    pub(super) async fn complete(
        &self,
        manifest: &Manifest,
        sources: &[Address],
        too_full: DiskLevel,
    ) -> Result<(), Incomplete> {
        if !manifest.is_well_formed() {
            return Err(io::Error::other("the manifest does not fit the size of its file").into());
        }
        let lock = self.lock_of(manifest.id);
        let _checking = lock.write().await;
        let (name, known) = (manifest.name(), manifest.clone());
        if self.on_disk(move |folder, _| folder.trim_draft(&known).map(|()| folder.has_copy(&name))).await? {
            return Ok(());
        }
        // A failure cancels no other chunk, because none may still be written when the lock is released.
        let failure = RefCell::new(Ok(()));
        let chunks = stream::iter(manifest.chunks()).take_while(|_| std::future::ready(failure.borrow().is_ok()));
        chunks
            .for_each_concurrent(CHUNKS_MAX, async |chunk| {
                if let Err(incomplete) = self.complete_chunk(chunk, sources, too_full).await {
                    *failure.borrow_mut() = Err(incomplete);
                }
            })
            .await;
        failure.into_inner()?;
        self.on_disk(move |folder, _| folder.promote(&name)).await?;
        self.failure.take();
        Ok(())
    }

    async fn complete_chunk(
        &self,
        chunk: FileChunk,
        sources: &[Address],
        too_full: DiskLevel,
    ) -> Result<(), Incomplete> {
        let checking = self.checks.acquire().await;
        let id = chunk.copy.id;
        let local = self.on_disk(move |folder, node| match folder.read_draft(&chunk) {
            Some(_) => Ok(None),
            None => from_store(node, |store| stored::chunk(store, id, chunk.number)).map(Some),
        });
        let Some(stored) = local.await? else { return Ok(()) };
        self.require_space(too_full)?;
        let (bytes, _permit) = if chunk.matches(&stored) {
            (stored.into(), checking)
        } else {
            drop((stored, checking));
            let fetching = self.fetches.acquire().await;
            (self.fetch(chunk, sources).await?, fetching)
        };
        Ok(self.on_disk(move |folder, _| folder.write(id, chunk.number, &bytes)).await?)
    }

    /// Asks the source with the fewest open requests first, so that all links are used.
    async fn fetch(&self, chunk: FileChunk, sources: &[Address]) -> Result<Bytes, Incomplete> {
        let mut sources = Vec::from_iter(sources.iter().filter(|source| **source != self.node.me().address));
        sources.sort_by_key(|source| self.client.load(source));
        let mut lacking = vec![self.node.me().incarnation];
        for source in sources {
            match timeout(CHUNK_TIMEOUT, self.client.ask(source, FileRequest::Get(chunk))).await {
                Ok(Ok(FileAnswer::Piece(bytes))) => return Ok(bytes),
                Ok(Ok(FileAnswer::Lacks { incarnation, .. })) => lacking.push(incarnation),
                Ok(Ok(_) | Err(_)) | Err(_) => {}
            }
        }
        // An empty disk at the address of a replica does not speak for that replica.
        let view = self.node.view();
        let is_lost = view.is_some_and(|view| view.replicas.values().all(|seat| lacking.contains(&seat.incarnation)));
        Err(if is_lost { Incomplete::Lost } else { Incomplete::Unavailable })
    }
}

/// Reads a snapshot of the node's store. Blocks.
pub(super) fn from_store<T>(
    node: &Node,
    read: impl FnOnce(&lockstep_actors::engine::Frozen) -> lockstep_chat::Result<T>,
) -> io::Result<T> {
    read(&node.storage().snapshot().ok_or_else(|| io::Error::other("the node stops"))?).map_err(io::Error::other)
}
