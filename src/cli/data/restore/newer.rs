//! Finds the *newer data*, from which a restore takes the team's access.
//!
//! They are the data of this machine, also in the folders of earlier restores, and the access records beside the backup.
//! Data count only if they are of the same team, and later than the backup.
//!
//! Not here: what a restore takes from them (`lockstep_chat::restoring`).

use super::origin::Origin;
use super::{chown_tree, scheduled};
use crate::backup::Summary;
use crate::cli::cluster::recover;
use crate::cli::common::CommandError;
use crate::settings::Settings;
use lockstep_actors::old_data;
use lockstep_chat::restoring::{self, AccessRecord};
use lockstep_chat::{AlertId, ReadKv, ScheduledId};
use lockstep_console::output::complain;
use lockstep_protocol::storage::abort::with_tail;
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::store;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

#[derive(Default)]
pub(super) struct Newer {
    /// The oldest first.
    pub records: Vec<AccessRecord>,
    /// Whether the present data directory has data of the backup's team, of any age.
    pub is_own_team: bool,
    pub ended_alerts: BTreeSet<AlertId>,
    /// The scheduled messages that were sent, changed or cancelled since the backup.
    pub outdated: BTreeSet<ScheduledId>,
}

/// The data directories of this machine.
fn directories(data_dir: &Path) -> Vec<PathBuf> {
    let name = data_dir.file_name().unwrap_or_default();
    let mut all = vec![data_dir.to_owned()];
    for folder in old_data::replaced_folders(data_dir) {
        all.extend([folder.join(name), folder]);
    }
    all.retain(|directory| directory.join("engine").exists());
    all
}

impl Newer {
    /// The owner of `config` owns the files of this machine's data.
    pub async fn find(
        backup: &impl ReadKv,
        origin: &Origin<'_>,
        last: &Summary,
        settings: &Settings,
        config: &Path,
    ) -> Result<Self, CommandError> {
        let mut newer = Self::default();
        newer.add_records(backup, last, origin.access_records().await?)?;

        for directory in directories(&settings.node.data_dir) {
            let added = recover::open_as_owner(&directory, &settings.limits())
                .and_then(|mut storage| Ok(newer.add_store(backup, &with_tail(&*storage.kv_mut())?)?));
            // Reading writes files, and the server must be able to open its data if the restore fails.
            let _ = chown_tree(&directory, config);

            match added {
                Ok(is_same_team) => newer.is_own_team |= is_same_team && directory == settings.node.data_dir,
                Err(failure) => {
                    complain(format_args!("lockstep: {} cannot be compared: {failure}", directory.display()));
                }
            }
        }

        // A team never goes back to serving without accounts.
        let has_accounts = restoring::has_accounts(backup)?;
        newer.records.retain(|record| !has_accounts || restoring::has_accounts(record.kv()) == Ok(true));
        newer.records.sort_by_key(|record| record.at);
        Ok(newer)
    }

    /// An address can have the records of other teams, and of a history that lacks some of this one's changes.
    fn add_records(&mut self, backup: &impl ReadKv, last: &Summary, all: Vec<AccessRecord>) -> Result<(), TableError> {
        let backup_at = store::state(backup)?.last_timestamp.min(last.head.made_at);
        for record in all {
            let before = self.records.last().map_or(backup as &dyn ReadKv, AccessRecord::kv);
            if record.at >= backup_at
                && restoring::is_same_team(backup, record.kv())?
                && restoring::continues(before, record.kv())?
            {
                self.records.push(record);
            }
        }
        Ok(())
    }

    /// Returns whether the store is of the backup's team.
    fn add_store(&mut self, backup: &impl ReadKv, tables: &impl ReadKv) -> Result<bool, TableError> {
        if !restoring::is_same_team(backup, tables)? {
            return Ok(false);
        }

        let at = store::state(tables)?.last_timestamp;
        if at >= store::state(backup)?.last_timestamp {
            self.records.push(AccessRecord::of(tables, store::version(tables)?, at)?);
            self.ended_alerts.extend(restoring::ended_alerts(backup, tables)?);
            self.outdated.extend(scheduled::outdated(backup, tables)?);
        }
        Ok(true)
    }
}
