//! Gives the restored data the access of the newer data, and tells the operator what that has changed.

use super::erasures::erase;
use super::installer::Installer;
use crate::cli::common::CommandError;
use crate::cli::common::terminal::{moment, safe};
use lockstep_chat::UserName;
use lockstep_chat::restoring::{self, AccessRecord, AccountDifference, Differences, EndedAccounts};
use lockstep_console::output::complain;
use lockstep_parse::instants::instant;
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeSet;

const NAMES_MAX: usize = 50;

const ACCOUNT_TITLES: [(AccountDifference, &str); 7] = [
    (AccountDifference::Removed, "removed or suspended"),
    (AccountDifference::Added, "added"),
    (AccountDifference::Enabled, "enabled again"),
    (AccountDifference::BecameAdmin, "became an admin"),
    (AccountDifference::LostAdmin, "no longer an admin"),
    (AccountDifference::OtherPassword, "other password"),
    (
        AccountDifference::Disputed,
        "disabled until `lockstep user bring-back`, because the two histories disagree on them",
    ),
];

/// The access of the restored data.
pub(super) struct Access {
    /// The restore knows of removals up to this time.
    pub known_until: Timestamp,
    source: Source,
    /// One line for each kind of change since the backup.
    pub changes: Vec<String>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    NoAccounts,
    NoNewerData,
    /// `--keep-access`.
    ChosenBackup,
    Newer,
    /// The newer data come from an earlier restore, which has left out some changes of access.
    Diverged,
}

impl Access {
    /// `records` are those of the newer data, the oldest first.
    pub fn decide(
        installer: &mut Installer,
        records: &[AccessRecord],
        backup_at: Timestamp,
        keeps_backup: bool,
    ) -> Result<Self, CommandError> {
        let Some((newest, earlier)) = records.split_last() else {
            let source = match (restoring::has_accounts(installer.kv())?, keeps_backup) {
                (false, _) => Source::NoAccounts,
                (true, false) => Source::NoNewerData,
                (true, true) => Source::ChosenBackup,
            };
            return Ok(Self { known_until: backup_at, source, changes: Vec::new() });
        };

        let EndedAccounts { erased, stolen } = EndedAccounts::find(installer.kv(), newest)?;
        if !keeps_backup {
            installer.follow(newest)?;
        }
        let held = installer.restored()?.hold_messages_of(&stolen)?;
        installer.change_store(held)?;

        let (newer_access, differences) = installer.restored()?.keep_access(earlier, newest)?;
        let mut changes = lines(&differences);
        if keeps_backup {
            changes.extend(line("erased", &erased));

            let writes = installer.restored()?.lock_out_thieves(&stolen)?;
            installer.change_store(writes)?;
            if let Some(line) =
                line("stolen accounts lose their credentials again, and need `lockstep user reset`", &stolen)
            {
                complain(format_args!("lockstep: {line}"));
            }
            return Ok(Self { known_until: backup_at, source: Source::ChosenBackup, changes });
        }

        installer.change_store(newer_access)?;
        let source = if differences.has_diverged { Source::Diverged } else { Source::Newer };
        changes.extend(erase_again(installer, erased)?);
        Ok(Self { known_until: newest.at.max(backup_at), source, changes })
    }

    /// The reasons to ask before the restore goes on.
    pub fn doubts(&self) -> Vec<String> {
        match self.source {
            Source::NoAccounts | Source::Newer => Vec::new(),
            Source::ChosenBackup => {
                Vec::from_iter(self.changes.iter().map(|change| format!("--keep-access undoes this: {change}")))
            }
            Source::NoNewerData => vec![format!(
                "no data newer than the backup of {} was found. People who were removed after that time will be able \
                 to sign in again, and revoked tokens and old passwords will work again",
                self.until()
            )],
            Source::Diverged => {
                let cause = "an earlier restore on this machine discarded some changes to accounts and permissions. \
                             They stay discarded unless you restore with --keep-access";
                Vec::from_iter([cause.to_owned()].into_iter().chain(self.changes.clone()))
            }
        }
    }

    fn until(&self) -> String {
        format!("{} UTC", moment(instant(self.known_until)))
    }

    pub fn report(&self) -> Vec<String> {
        let until = self.until();
        let (title, list) = match self.source {
            Source::NoAccounts => return Vec::new(),
            Source::NoNewerData | Source::ChosenBackup => (
                format!(
                    "Accounts and permissions are restored as of the backup of {until}. If you revoked anyone's access \
                     after that time, revoke it again."
                ),
                "These changes were made after the backup, and are undone:",
            ),
            Source::Newer | Source::Diverged => (
                format!(
                    "Accounts and permissions are restored as of {until}. If you revoked anyone's access after that \
                     time, revoke it again."
                ),
                "These changes were made after the backup, and are kept. To undo them, restore with --keep-access:",
            ),
        };

        let list = (!self.changes.is_empty()).then(|| list.to_owned());
        Vec::from_iter([title].into_iter().chain(list).chain(self.changes.iter().map(|line| format!("  {line}"))))
    }
}

fn erase_again(installer: &mut Installer, users: BTreeSet<UserName>) -> Result<Vec<String>, CommandError> {
    let mut erased = Vec::new();
    let mut lines = Vec::new();
    for user in users {
        match erase(installer, &user)? {
            Ok(()) => erased.push(user),
            Err(refusal) => lines.push(safe(&format!("NOT ERASED AGAIN: {user} ({refusal})"))),
        }
    }
    lines.extend(line("erased", &erased));
    Ok(lines)
}

fn lines(Differences { accounts, channels, subjects, .. }: &Differences) -> Vec<String> {
    let of_accounts = ACCOUNT_TITLES.iter().filter_map(|(kind, title)| {
        line(title, accounts.iter().filter(|(difference, _)| difference == kind).map(|(_, user)| user))
    });
    Vec::from_iter(of_accounts.chain(line("other members", channels)).chain(line("changed", subjects)))
}

fn line(title: &str, names: impl IntoIterator<Item = impl ToString>) -> Option<String> {
    let mut names = Vec::from_iter(names.into_iter().map(|name| name.to_string()));
    if names.len() > NAMES_MAX {
        let more = names.split_off(NAMES_MAX).len();
        names.push(format!("and {more} more"));
    }
    (!names.is_empty()).then(|| safe(&format!("{title}: {}", names.join(", "))))
}
