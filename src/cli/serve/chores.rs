//! The work that a server does for its operator: nightly backups, and a current list of seeds.

use crate::cli::operator::Operator;
use crate::cli::{Failure, backup};
use crate::settings::{BackupSettings, Changes, Settings};
use lockstep_actors::gateway::GatewayHandle;
use lockstep_server::folder::Folder;
use lockstep_server::nightly;
use std::collections::BTreeSet;
use std::convert::Infallible;
use std::path::Path;
use std::time::Duration;

const SEEDS_INTERVAL: Duration = Duration::from_secs(5);
const BACKUP_POLL: Duration = Duration::from_secs(60);
const BACKUP_RETRY: Duration = Duration::from_secs(600);

/// With old seeds, a gateway might find no data node after a restart. An emptied first node would found a new cluster.
pub(super) async fn keep_seeds(folder: &Folder, settings: &Settings, operator: &Operator) -> Infallible {
    let mut known = BTreeSet::from_iter(settings.seeds());
    loop {
        tokio::time::sleep(SEEDS_INTERVAL).await;
        let report = operator.gateway.cluster().await;
        let Some((primary, view)) = report.primary().zip(report.view.as_ref()) else { continue };
        // After a restore, the members include those of the former cluster.
        let members = primary.status.members.data_addresses().filter(|address| known.contains(address));
        let seeds = BTreeSet::from_iter(members.chain(view.replica_peers().map(|peer| peer.address)));
        if seeds != known {
            let mut changes = Changes::default();
            changes.set("cluster.seeds", Vec::from_iter(seeds.iter().map(ToString::to_string)));
            if let Err(failure) = folder.change_settings(&changes) {
                log::warn!("the data nodes have changed, but `cluster.seeds` is as before: {failure}");
            }
            known = seeds;
        }
    }
}

/// Starts a thread, because a backup waits for the disk.
pub(super) fn back_up_nightly(folder: &Folder, settings: &BackupSettings) {
    if settings.dir.as_os_str().is_empty() {
        return;
    }
    let (config, settings) = (folder.settings(), settings.clone());
    std::thread::spawn(move || {
        loop {
            let pause = back_up_if_due(&config, &settings).map_or_else(
                |failure| {
                    log::warn!("the nightly backup has failed: {failure}; retrying in {} s", BACKUP_RETRY.as_secs());
                    BACKUP_RETRY
                },
                |()| BACKUP_POLL,
            );
            std::thread::sleep(pause);
        }
    });
}

fn back_up_if_due(config: &Path, settings: &BackupSettings) -> Result<(), Failure> {
    let Some(file) = nightly::due(settings, jiff::Timestamp::now()) else { return Ok(()) };
    let failed = |error| Failure::new(format!("`backup.dir` {}: {error}", settings.dir.display()));
    std::fs::create_dir_all(&settings.dir).map_err(failed)?;
    let (summary, _) = backup::make(config, &file, (None, None), super::PATIENCE, false)?;
    log::info!("the nightly backup {} has {}", file.display(), backup::describe(&summary));
    nightly::prune(settings, &file).map_err(failed)
}
