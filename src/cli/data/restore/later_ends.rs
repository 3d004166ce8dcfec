//! Repeats in the restored data what has ended since the backup: access, and erased people.
//!
//! It learns of that from *newer data*: the server's present data, and the folders that earlier restores have left. Data
//! count only if they continue the backup. The writes are in the log before the first request is served.
//!
//! Other machines may have known more. So the command claims no completeness, and each restore is a risk.
//!
//! Not here: the comparison (`lockstep_chat::restoring`).

use super::installer::Installer;
use super::later_changes::LaterChanges;
use super::later_settings::LaterSettings;
use super::{chown_tree, scheduled};
use crate::backup::Summary;
use crate::cli::cluster::recover;
use crate::cli::common::CommandError;
use crate::cli::common::terminal::safe;
use crate::cli::data::person::erase::Found;
use crate::settings::Settings;
use lockstep_actors::engine::Engine;
use lockstep_actors::old_data;
use lockstep_chat::restoring::{AccessEnd, Comparison, Unknown};
use lockstep_chat::{Act, Action, DeleteMessage, EraseProfile, Password, RecordAct, ScheduledId, TokenHash, UserName};
use lockstep_console::output::complain;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::storage::abort::with_tail;
use lockstep_protocol::storage::kv::{Direction, KeyRange, ReadKv, Table};
use lockstep_protocol::storage::{Storage, StorageError};
use lockstep_protocol::store;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

/// A hash without a digest, which no password matches.
const NO_PASSWORD: &str = "$argon2id$v=19$m=19456,t=2,p=1";

/// The differences that the newer data show.
#[derive(Default)]
pub(super) struct LaterEnds {
    access: Vec<AccessEnd>,
    erased: BTreeSet<UserName>,
    /// Only the newest data count.
    settings: LaterSettings,
    /// The scheduled messages that were sent, changed or cancelled since.
    pub outdated: BTreeSet<ScheduledId>,
    changes: LaterChanges,
    last_write: Timestamp,
}

/// The result for the operator.
pub(super) struct Compared {
    /// Of the newest data.
    pub last_write: Timestamp,
    /// One line for each person. `None` with `--keep-access`.
    pub repeated: Option<Vec<String>>,
    /// The names of the settings that stay as they were before the restore.
    pub settings: Vec<String>,
    /// One line for each type of audited change.
    pub changes: Vec<String>,
}

/// The data directories that may be newer. The present one comes first.
fn candidates(data_dir: &Path) -> Vec<PathBuf> {
    let name = data_dir.file_name().unwrap_or_default();
    let mut all = vec![data_dir.to_owned()];
    for folder in old_data::replaced_folders(data_dir) {
        all.extend([folder.join(name), folder]);
    }
    all.retain(|directory| directory.join("engine").exists());
    all
}

impl LaterEnds {
    /// `None` without readable newer data. The owner of `config` owns their files.
    pub fn find(
        installer: &mut Installer,
        backup: &Summary,
        settings: &Settings,
        config: &Path,
    ) -> Result<Option<Self>, CommandError> {
        let unknown = Unknown { password: Password::new(NO_PASSWORD)?, link: TokenHash(lockstep_setup::random()?) };
        let mut found = Vec::new();
        for directory in candidates(&settings.node.data_dir) {
            let compared = recover::open_as_owner(&directory, &settings.limits())
                .and_then(|mut newer| Self::compare(installer.storage.kv_mut(), &mut newer, backup, &unknown));
            // Reading writes files, and the server must be able to open its data if the restore fails.
            let _ = chown_tree(&directory, config);

            match compared {
                Ok(ends) => found.extend(ends),
                Err(failure) => {
                    complain(format_args!("lockstep: {} cannot be compared: {failure}", directory.display()));
                }
            }
        }

        found.sort_by_key(|ends| Reverse(ends.last_write));
        Ok(found.into_iter().reduce(Self::merge))
    }

    /// `None` if the newer data do not continue the backup.
    fn compare(
        restored: &Engine,
        newer: &mut Storage<Engine>,
        backup: &Summary,
        unknown: &Unknown,
    ) -> Result<Option<Self>, CommandError> {
        let has_other_log = newer.chain_at(backup.end.index)?.is_some_and(|hash| hash != backup.end.hash);
        let tables = &with_tail(&*newer.kv_mut())?;
        let is_behind = store::state(tables)?.index < backup.end.index;
        let comparison = Comparison::new(restored, tables);
        if has_other_log || is_behind || !comparison.shares_audit_trail()? {
            return Ok(None);
        }

        let last_write = store::state(tables)?.last_timestamp;
        let access = comparison.access_ends(unknown)?;
        let erased = comparison.erased()?;
        let outdated = scheduled::outdated(restored, tables)?;
        let changes = LaterChanges::new(comparison.later_entries()?);
        let settings = LaterSettings::read(tables, comparison.later_settings()?)?;
        Ok(Some(Self { access, erased, settings, outdated, changes, last_write }))
    }

    /// Adds what only older data know, as after a restore with `--keep-access`.
    fn merge(mut self, mut older: Self) -> Self {
        older.access.retain(|end| !self.access.iter().any(|known| known.covers(end)));
        self.access.extend(older.access);
        self.changes.add(older.changes);
        self.erased.extend(older.erased);
        self.outdated.extend(older.outdated);
        self
    }

    pub fn without_repeat(&self) -> Compared {
        Compared { last_write: self.last_write, repeated: None, settings: Vec::new(), changes: self.changes.lines() }
    }

    pub fn repeat(self, installer: &mut Installer) -> Result<Compared, CommandError> {
        let compared = self.without_repeat();
        let mut outcomes = Vec::new();
        for AccessEnd { user, what, by, action, .. } in self.access {
            outcomes.push((user, what, installer.write_as(&by, action)?));
        }
        for user in self.erased {
            let erased = erase(installer, &user)?;
            outcomes.push((user, "is erased".to_owned(), erased));
        }

        let settings = self.settings.keep(installer)?;
        Ok(Compared { repeated: Some(lines(outcomes)), settings, ..compared })
    }
}

fn erase(installer: &mut Installer, user: &UserName) -> Result<Result<(), String>, CommandError> {
    let mut found = Found::new(user);
    let mut look = |key: &[u8], value: &[u8]| found.add(key, value).map(|()| ControlFlow::Continue(()));
    let kv = installer.storage.kv_mut();
    kv.scan(Table::Store, &KeyRange::all(), Direction::Forward, &mut look).map_err(StorageError::from)?;

    // A message that is deleted already needs nothing.
    for &id in &found.from_bot {
        let _ = installer.write_as(&UserName::own_bot(), DeleteMessage { id }.into())?;
    }

    let mut steps = vec![Action::from(RecordAct { act: Act::PersonErase { user: user.clone() }.into() })];
    steps.extend(found.steps().into_iter().map(Action::from));
    steps.push(EraseProfile { user: user.clone() }.into());
    for step in steps {
        if let Err(refusal) = installer.write_as(&UserName::operator(), step)? {
            return Ok(Err(refusal));
        }
    }
    Ok(Ok(()))
}

fn lines(outcomes: Vec<(UserName, String, Result<(), String>)>) -> Vec<String> {
    let mut people = BTreeMap::<UserName, Vec<(String, usize)>>::new();
    for (user, what, outcome) in outcomes {
        let words = outcome.map_or_else(|refusal| format!("NOT REPEATED: {what} ({refusal})"), |()| what.clone());
        let known = people.entry(user).or_default();
        match known.iter_mut().find(|(other, _)| *other == words) {
            Some((_, count)) => *count += 1,
            None => known.push((words, 1)),
        }
    }

    let counted = |(words, count): (String, usize)| if count == 1 { words } else { format!("{words} ({count} times)") };
    let line = |(user, parts): (UserName, Vec<_>)| {
        safe(&format!("{user} {}", Vec::from_iter(parts.into_iter().map(counted)).join(", ")))
    };
    people.into_iter().map(line).collect()
}
