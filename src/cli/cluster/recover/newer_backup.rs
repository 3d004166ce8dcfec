//! Looks at the place of `lockstep set backups` for a backup that is newer than a stopped node.
//!
//! The node's data has the address and the access key. The names of the backups suffice, so no recovery key is needed.

use crate::cli::common::terminal::safe;
use crate::cli::common::{CommandError, block_on};
use crate::cli::data::restore::read_metadata;
use crate::settings::Settings;
use lockstep_actors::engine::Engine;
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::maintenance::backups::seconds;
use lockstep_gateway::maintenance::settings::TeamSettings;
use lockstep_outgoing::http::Policy;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::storage::Storage;
use lockstep_repository::{BackupLocation, BackupName, Repository};
use lockstep_setup::folder::Folder;
use std::path::Path;
use std::sync::mpsc;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(20);

/// A failure is only reported, because the last resort must work without the backups.
pub(super) fn describe(
    storage: &mut Storage<Engine>,
    settings: &Settings,
    config: &Path,
    last_write: Timestamp,
) -> String {
    compare(storage, settings, config, last_write).unwrap_or_else(|why| {
        format!(
            "The nightly backups were NOT COMPARED: {why}.\n\
             If there are any, run `lockstep backup check ADDRESS`. If its last entry is higher, restore it instead."
        )
    })
}

fn compare(
    storage: &mut Storage<Engine>,
    settings: &Settings,
    config: &Path,
    last_write: Timestamp,
) -> Result<String, CommandError> {
    let (team, _) = read_metadata::<TeamSettings>(storage.kv_mut())?.unwrap_or_default();
    let (backups, _) = read_metadata::<Backups>(storage.kv_mut())?.unwrap_or_default();
    let place = team.backups.clone().ok_or_else(|| CommandError::new("this node does not know their location"))?.place;
    let address = safe(&place.to_string());

    let all = list(place.clone(), team.folder_id(&place), settings.outgoing_policy()?)?;
    let Some(newer) = all.iter().rfind(|name| backups.catalog.is_behind(name, seconds(last_write))) else {
        return Ok(format!("No backup in {address} is newer than this node. Other addresses were not compared."));
    };

    let access = match &place {
        BackupLocation::Folder(_) => String::new(),
        BackupLocation::Bucket(bucket) => format!(" --access-key {}", safe(&bucket.key_id)),
    };
    let file = safe(&config.display().to_string());
    let end = match Folder::of(config) {
        Some(_) => " --replace",
        None => "\n\nBefore that, move the files of this node's data directory away.",
    };
    Ok(format!(
        "A NEWER BACKUP EXISTS, of {}. If you go on, the confirmed writes that only the backup has are MISSING.\n\
         Answer no to stop. Then recover a node that is further, or restore the backup with the recovery key:\n\n  \
         sudo lockstep restore {address:?}{access} --config {file:?} --at {newer}{end}",
        newer.time
    ))
}

/// A thread that hangs in a share cannot be ended, so it is left behind.
fn list(place: BackupLocation, id: Option<u64>, policy: Policy) -> Result<Vec<BackupName>, CommandError> {
    let silence = CommandError::new(safe(&format!("{place} has not answered within {} s", TIMEOUT.as_secs())));
    let (sender, listed) = mpsc::channel();
    std::thread::spawn(move || {
        let all = block_on(async {
            let repository = Repository::with_id(&place, id, &policy)?;
            repository.require_prepared().await?;
            repository.backups().await
        });
        let _ = sender.send(all.map_err(CommandError::from)); // The command may have stopped waiting.
    });
    listed.recv_timeout(TIMEOUT).unwrap_or(Err(silence))
}
