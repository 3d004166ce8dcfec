//! The tasks that keep a data node's folder of files equal to its store: they fetch the backlog, delete removed
//! files, and look for damage.

use super::keeper::{CHUNKS_MAX, Incomplete, Keeper, from_store};
use super::mover;
use actix_rt::time::{sleep, timeout};
use futures_util::{StreamExt, stream};
use lockstep_actors::files::sweep::sweep;
use lockstep_actors::wall_clock::now;
use lockstep_chat::files::stored;
use lockstep_chat::{FILE_CHUNK_BYTES, FileId, Manifest};
use lockstep_protocol::disk_level::DiskLevel;
use serde::{Deserialize, Serialize};
use std::cell::Cell;
use std::io;
use std::time::{Duration, Instant};

/// How many manifests of the backlog are in memory at once.
const MANIFESTS_MAX: usize = 128;
const FETCH_RETRY: Duration = Duration::from_secs(1);
const LOST_RETRY: Duration = Duration::from_secs(60);
/// The sweep pauses for this multiple of its own time, within the limits below.
const SWEEP_PAUSE_FACTOR: u32 = 200;
const SWEEP_PAUSE_MIN: Duration = Duration::from_secs(2);
const SWEEP_PAUSE_MAX: Duration = Duration::from_secs(300);
const SCRUB_FIRST_AFTER: Duration = Duration::from_secs(600);
const SCRUB_PERIOD: Duration = Duration::from_secs(24 * 3_600);
/// The scrub pauses this long after a whole chunk, and a tenth of it after a small file.
const SCRUB_PAUSE: Duration = Duration::from_millis(250);

/// The result of reading all copies of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileCheck {
    pub files: u64,
    pub bytes: u64,
    /// The files whose copy is missing or damaged. The node now fetches them.
    pub faulty: Vec<FileId>,
}

impl Keeper {
    /// Runs until the storage ends.
    pub async fn keep(self) {
        tokio::select! {
            _ = self.fetch_backlog() => {}
            () = self.sweep_regularly() => {}
            () = self.scrub_regularly() => {}
            () = mover::run(&self) => {}
        }
    }

    async fn fetch_backlog(&self) -> Option<()> {
        let storage = self.node.storage();
        let mut backlog = storage.backlog();
        let mut retry_lost_at = Instant::now() + LOST_RETRY;
        loop {
            if timeout(FETCH_RETRY, backlog.wait_for(|backlog| backlog.lacking_files > 0))
                .await
                .is_ok_and(|ended| ended.is_err())
            {
                return None;
            }
            if Instant::now() >= retry_lost_at && backlog.borrow().lost_files > 0 {
                retry_lost_at = Instant::now() + LOST_RETRY;
                let retried = storage.update(|storage| {
                    storage.retry_lost_files();
                    Ok(())
                });
                retried.await.ok()?;
            }
            if backlog.borrow().lacking_files == 0 {
                continue;
            }
            if let Some(obstacle) = self.fetch_round().await? {
                // The absence of another node has its own report.
                if !matches!(obstacle, Incomplete::Unavailable) {
                    self.report(&obstacle);
                }
                sleep(FETCH_RETRY).await;
            }
        }
    }

    /// Tries each lacking file once. Returns an obstacle that may pass, if there was one.
    async fn fetch_round(&self) -> Option<Option<Incomplete>> {
        let obstacle = Cell::new(None);
        let mut after = FileId::default();
        loop {
            let lacking =
                self.node.storage().update(move |storage| storage.lacking_files(after, MANIFESTS_MAX)).await.ok()?;
            let Some(last) = lacking.last() else { return Some(obstacle.take()) };
            after = last.id;
            let fetch = async |manifest: Manifest| {
                if let Err(incomplete) = self.fetch_file(&manifest).await {
                    obstacle.set(Some(incomplete));
                }
            };
            stream::iter(lacking).for_each_concurrent(2 * CHUNKS_MAX, fetch).await;
        }
    }

    async fn fetch_file(&self, manifest: &Manifest) -> Result<(), Incomplete> {
        let view = self.node.view();
        let sources = Vec::from_iter(view.iter().flat_map(|view| view.replica_peers()).map(|peer| peer.address));
        // A confirmed file is worth more than a new one, so it may take the space that uploads leave.
        let is_lost = match self.complete(manifest, &sources, DiskLevel::NoTexts).await {
            Err(Incomplete::Lost) => true,
            completed => completed.map(|()| false)?,
        };
        let id = manifest.id;
        let settled = self.node.storage().update(move |storage| {
            if is_lost {
                storage.give_up_file(id);
            }
            storage.check_file(id)
        });
        settled.await.map_err(|_| Incomplete::Unavailable)
    }

    async fn sweep_regularly(&self) {
        loop {
            let begun = Instant::now();
            match self.on_disk(|folder, node| sweep(folder, &from_store(node, |store| Ok(store.clone()))?)).await {
                Ok(swept) => self.report_missing(swept.missing).await,
                Err(error) => log::warn!("deleted files are not removed from the disk: {error}"),
            }
            sleep((begun.elapsed() * SWEEP_PAUSE_FACTOR).clamp(SWEEP_PAUSE_MIN, SWEEP_PAUSE_MAX)).await;
        }
    }

    /// In small portions, so that votes pass between them.
    async fn report_missing(&self, missing: Vec<FileId>) {
        for ids in missing.chunks(MANIFESTS_MAX).map(<[_]>::to_vec) {
            let _ =
                self.node.storage().update(|storage| ids.into_iter().try_for_each(|id| storage.check_file(id))).await;
        }
    }

    async fn scrub_regularly(&self) {
        sleep(SCRUB_FIRST_AFTER).await;
        loop {
            let (checked, ()) = tokio::join!(self.check_all(SCRUB_PAUSE), sleep(SCRUB_PERIOD));
            if let Err(error) = checked {
                log::warn!("the files were not checked for damage: {error}");
            }
        }
    }

    /// Reads all copies, with a pause after each chunk. It begins at a random file, because a restart may end it early.
    pub(crate) async fn check_all(&self, pause: Duration) -> io::Result<FileCheck> {
        let mut ids = self
            .on_disk(|_, node| {
                let mut ids = Vec::new();
                from_store(node, |store| stored::for_each_manifest(store, |manifest| ids.push(manifest.id)))
                    .map(|()| ids)
            })
            .await?;
        let first = (now().0 as usize).checked_rem(ids.len()).unwrap_or_default();
        ids.rotate_left(first);
        let mut check = FileCheck::default();
        for id in ids {
            let find =
                async || self.on_disk(move |_, node| from_store(node, |store| stored::manifest(store, id))).await;
            let Some(manifest) = find().await? else { continue };
            check.files += 1;
            check.bytes += u64::from(manifest.bytes);
            // A file that was deleted meanwhile is no fault.
            if !self.is_intact(&manifest, pause).await && find().await?.is_some() {
                check.faulty.push(id);
            }
        }
        check.faulty.sort();
        Ok(check)
    }

    async fn is_intact(&self, manifest: &Manifest, pause: Duration) -> bool {
        for chunk in manifest.chunks() {
            if !self.check(chunk).await {
                return false;
            }
            if !pause.is_zero() {
                sleep(if manifest.bytes < FILE_CHUNK_BYTES / 10 { pause / 10 } else { pause }).await;
            }
        }
        true
    }
}
