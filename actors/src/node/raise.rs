//! Raises a cluster from a release before 0.6.0 to the oldest version that this program serves.
//!
//! The machines elect a primary and commit its inherited entries at any version. Only then does the primary's store hold
//! every confirmed write, so that is when it saves the backup. `Node::calls` refuses clients until the raise is applied.
//!
//! Not here: the entry that raises the version (`lockstep_protocol::coordinator`).

use super::{Node, read_on_thread};
use crate::engine::Salvager;
use crate::storage::Freeze;
use lockstep_protocol::machine::Note;
use lockstep_protocol::store;
use lockstep_protocol::version::OLDEST_SERVED;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Mutex;
use tokio::time::sleep;

/// The coordinator ignores the request while its view changes.
const REPEAT_INTERVAL: Duration = Duration::from_millis(100);

impl Node {
    /// Ends when the cluster has a version that this program serves. `save` writes a backup into the data directory.
    pub async fn raise_old_version(self, data_dir: PathBuf, save: Salvager) {
        let observer = &self.executor.observer;
        // The thread of a backup goes on after its primary was deposed.
        let writing = Arc::new(Mutex::new(()));

        while observer.leads_unserved_version().await {
            let from = self.version();
            tokio::select! {
                // The next primary may run 0.6.0 and take writes, so this backup is not used again.
                () = observer.deposed(self.me()) => {}
                result = self.back_up_and_raise(&data_dir, save, &writing) => match result {
                    Ok(true) => {}
                    Ok(false) => return,
                    Err(why) => return self.executor.fail(&why),
                }
            }
            if self.version() >= OLDEST_SERVED {
                log::info!("raised the cluster from version {from} to {OLDEST_SERVED}. Finish with `lockstep upgrade`");
                return;
            }
        }
    }

    /// Returns false if there was nothing to do.
    async fn back_up_and_raise(
        &self,
        data_dir: &Path,
        save: Salvager,
        writing: &Arc<Mutex<()>>,
    ) -> Result<bool, String> {
        let writing = writing.clone().lock_owned().await;
        let (files, data_dir) = (self.storage.files().clone(), data_dir.to_owned());
        let pin = files.pin();
        let Some(Freeze::Done(frozen, _)) = self.storage.freeze(None).await else {
            return Ok(false); // The node is stopping.
        };
        // The store may be a step ahead of the version that the node has published.
        let from = store::version(&frozen).map_err(|error| error.to_string())?;
        if from >= OLDEST_SERVED {
            return Ok(false);
        }

        log::info!(
            "this program does not serve cluster version {from}. It saves a backup, and then raises the version"
        );
        read_on_thread("backup", move || {
            let _held = (writing, pin);
            Ok(save(&frozen, &files, &data_dir))
        })
        .await??;

        while self.version() < OLDEST_SERVED {
            self.executor.notify(Note::Raise);
            sleep(REPEAT_INTERVAL).await;
        }
        Ok(true)
    }
}
