//! A restore rewinds content, never access.
//!
//! Each family of keys declares which of the two it is (`table/family.rs`). A restore takes the content from the backup,
//! and replaces the families of access with those of an [`AccessRecord`] of newer data. Two things need more than that
//! copy, because content depends on them: the members of channels (`channels.rs`), and accounts on which the two states
//! disagree (`accounts.rs`). `docs/operate/backup.md` states the rule for operators.
//!
//! - An account is disabled until an admin reactivates it if the newer data lacks it, has given its username to
//!   somebody else although it has private conversations, or has let it back in after a removal in diverged data.
//! - A channel that the newer data lacks, or has created anew, stays as it is in the backup. A newer channel is created
//!   empty if a webhook, an app or an on-call team posts to it. A channel keeps the longer of its two retention
//!   periods, and takes its privacy from the newer data.
//! - Scheduled messages of removed or stolen accounts are not sent. Other overdue ones become drafts, because they may
//!   already have been sent or cancelled.
//! - An alert that is open in the backup pages again, unless the newer data shows that it was resolved, its team is
//!   gone, or its source keeps it quiet.
//!
//! These changes bypass the log. They go straight into the store of a new cluster, before it has a second replica.

mod accounts;
mod channels;
mod families;
pub mod record;

pub use accounts::AccountDifference;
pub use record::AccessRecord;

use crate::accounts::audit::AuditEntry;
use crate::request::context::Context;
use crate::table::blocks::NewMessages;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::hints::Hints;
use crate::table::keys;
use crate::table::kv::{ReadKv, Result, WriteBatch};
use crate::table::overlay::{Overlay, decode};
use crate::types::audit::{AccountChange, Act};
use crate::types::feature::Feature;
use crate::types::ids::AlertId;
use crate::types::names::UserName;
use crate::types::sign_in::SignInAct;
use crate::types::time::Timestamp;
use crate::{alerts, later, leavers, on_call};
use std::collections::BTreeSet;

/// The store of a backup, before it serves.
#[derive(Clone, Copy)]
pub struct RestoredStore<'a> {
    pub kv: &'a dyn ReadKv,
    /// Its cluster version, which must not be below that of the newer data.
    pub version: u16,
    pub now: Timestamp,
}

/// How the access of the newer data differs from that of the backup.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Differences {
    /// The newest data lack changes that the backup or earlier data have, as after a restore without newer data.
    pub has_diverged: bool,
    pub accounts: BTreeSet<(AccountDifference, UserName)>,
    /// The names or titles of the channels with other members.
    pub channels: BTreeSet<String>,
    /// Words such as "groups".
    pub subjects: BTreeSet<&'static str>,
}

impl RestoredStore<'_> {
    /// The writes that give the store the access of the `newest` data. A channel that those lack gets its members from the
    /// last of the `earlier` records that has it. They come in the order of their times.
    pub fn keep_access(self, earlier: &[AccessRecord], newest: &AccessRecord) -> Result<(WriteBatch, Differences)> {
        let backup = &Overlay::new(self.kv);
        let mut diverged = Vec::new();
        for state in earlier.iter().map(AccessRecord::kv).chain([self.kv]) {
            if !continues(state, newest.kv())? {
                diverged.push(Overlay::new(state));
            }
        }

        let mut differences = Differences { has_diverged: !diverged.is_empty(), ..Differences::default() };
        let batch = self.change(|context| {
            differences.subjects = families::take_access(context.store, &newest.store())?;
            migrate_access(context.store, newest.version, self.version)?;
            for record in earlier.iter().chain([newest]) {
                differences.channels.extend(channels::take_members(context.store, &record.store(), self.now)?);
            }
            differences.accounts = accounts::settle(context, backup, &newest.store(), &diverged)?;
            Ok(())
        })?;
        Ok((batch, differences))
    }

    /// For a restore with the backup's own access: the writes that end the credentials which a thief knows.
    pub fn lock_out_thieves(self, stolen: &BTreeSet<UserName>) -> Result<WriteBatch> {
        self.change(|context| {
            for user in stolen {
                // The only refusal is for an account that the backup lacks.
                let _ = Failure::separate_fatal(leavers::stolen::end_credentials(context, user))?;
            }
            Ok(())
        })
    }

    /// The writes that turn the scheduled messages of these accounts into drafts, because a thief may have written them.
    pub fn hold_messages_of(self, stolen: &BTreeSet<UserName>) -> Result<WriteBatch> {
        self.change(|context| stolen.iter().try_for_each(|user| later::return_all_of_stolen(context, user)))
    }

    /// The writes that let the open alerts ring again, except for those that have `ended` since the backup.
    pub fn resume_alerts(self, ended: &BTreeSet<AlertId>) -> Result<WriteBatch> {
        self.change(|context| alerts::restore::resume(context, ended))
    }

    /// The store has no clients yet, so its events are dropped.
    fn change(self, steps: impl FnOnce(&mut Context<'_, '_, '_>) -> Result<()>) -> Result<WriteBatch> {
        let mut store = Overlay::new(self.kv);
        steps(&mut Context {
            store: &mut store,
            messages: &mut NewMessages::default(),
            hints: &mut Hints::default(),
            events: &mut Vec::new(),
            user: &UserName::operator(),
            at: self.now,
            wall: self.now,
            version: self.version,
            is_newest: false,
        })?;
        Ok(store.into_batch())
    }
}

/// The steps of an upgrade that change access. A restore repeats them for records of an earlier cluster version.
pub fn migrate_access(store: &mut Overlay<'_>, from: u16, to: u16) -> Result<()> {
    if Feature::AcknowledgementTimeouts.begins_between(from, to) {
        on_call::set_default_timeouts(store)?;
    }
    if Feature::Suspensions.begins_between(from, to) {
        leavers::suspend::suspend_tokens_of_leavers(store)?;
    }
    Ok(())
}

pub fn has_accounts(kv: &dyn ReadKv) -> Result<bool> {
    crate::accounts::has_accounts(&Overlay::new(kv))
}

/// The open alerts of the backup that the newer store has resolved.
pub fn ended_alerts(backup: &dyn ReadKv, newer: &dyn ReadKv) -> Result<BTreeSet<AlertId>> {
    alerts::restore::ended(&Overlay::new(backup), &Overlay::new(newer))
}

/// Whether both stores have an account or a channel that was created in the same microsecond. The id of the cluster
/// cannot show that, because each restore changes it.
pub fn is_same_team(one: &dyn ReadKv, other: &dyn ReadKv) -> Result<bool> {
    let (one, other) = (Overlay::new(one), Overlay::new(other));
    // Each of these records begins with the time of its creation.
    for range in [Family::Account.range(), Family::PublicChannel.range(), keys::titled_channels(None)] {
        for (key, value) in one.pairs(&range)? {
            if other.read(&key)? == Some(decode::<Timestamp>(&key, &value)?) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Whether the audit log of `newer` continues that of `older`. Otherwise the two have diverged after a restore.
pub fn continues(older: &dyn ReadKv, newer: &dyn ReadKv) -> Result<bool> {
    let (older, newer) = (Overlay::new(older), Overlay::new(newer));
    let last: u64 = older.read(keys::LAST_AUDIT_NUMBER)?.unwrap_or_default();
    let has_expired = newer.read::<u64>(keys::FIRST_AUDIT_NUMBER)?.is_some_and(|first| first > last);

    let time_in = |store: &Overlay<'_>| store.read::<AuditEntry>(&keys::audit(last)).map(|entry| Some(entry?.at));
    Ok(has_expired || time_in(&older)? == time_in(&newer)?)
}

/// The accounts of a backup whose access has ended for good since, whichever access the restore keeps.
#[derive(Debug, Default)]
pub struct EndedAccounts {
    pub erased: BTreeSet<UserName>,
    /// They were reset as stolen.
    pub stolen: BTreeSet<UserName>,
}

impl EndedAccounts {
    /// Reads the entries of the newer audit log that the backup lacks.
    pub fn find(backup: &dyn ReadKv, newer: &AccessRecord) -> Result<Self> {
        let backup = Overlay::new(backup);
        let mut ended = Self::default();
        for entry in newer.store().records::<AuditEntry>(&keys::audits(None))? {
            let (users, user) = match entry.change {
                AccountChange::Reported(Act::PersonErase { user }) => (&mut ended.erased, user),
                AccountChange::SignIn { user: Some(user), act: SignInAct::StolenReset } => (&mut ended.stolen, user),
                _ => continue,
            };
            if backup.read::<AuditEntry>(&keys::audit(entry.number))?.is_none_or(|known| known.at != entry.at)
                && backup.has(&keys::account(&user))?
            {
                users.insert(user);
            }
        }
        Ok(ended)
    }
}

#[cfg(test)]
mod tests;
