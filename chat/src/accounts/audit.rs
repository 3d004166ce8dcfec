//! The audit trail: account changes, messages that admins deleted, and the acts of operators. Gateways also get the
//! account changes as events.

use crate::kv::Direction;
use crate::overlay::{decode, encode};
use crate::{ChannelName, Context, Found, Label, Overlay, ReadKv, Result, Timestamp, TokenKind, UserName, keys, scan};
use serde::{Deserialize, Serialize};

/// How many entries the trail keeps, however old they are.
const ENTRIES_KEPT: u64 = 100_000;
/// How long the trail keeps every entry. So no user can push entries out by causing new ones.
const KEPT_US: u64 = 365 * 24 * 3_600 * 1_000_000;
/// How many old entries a new one drops at most. More than one, so that the trail shrinks again.
const DROPPED_MAX: u64 = 2;
/// How many of the newest entries `amend` searches.
const AMENDABLE: u64 = 1_000;

/// Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccountChange {
    /// Callers must authenticate from now on.
    Closed,
    Added {
        user: UserName,
        is_admin: bool,
    },
    /// A password link was created.
    Linked {
        user: UserName,
    },
    /// Also revokes all tokens of the user.
    Disabled {
        user: UserName,
    },
    /// Also ends the user's browser sessions.
    PasswordSet {
        user: UserName,
    },
    /// A new browser token means a sign-in.
    TokenCreated {
        user: UserName,
        id: Timestamp,
        kind: TokenKind,
    },
    TokenRevoked {
        user: UserName,
        id: Timestamp,
    },
    RoleChanged {
        user: UserName,
        is_admin: bool,
    },
    /// An admin deleted a message that `user` wrote.
    MessageDeleted {
        user: UserName,
        id: Timestamp,
    },
    /// An operator let `user` into a conversation.
    Admitted {
        user: UserName,
        channel: ChannelName,
    },
    /// `None` keeps messages forever.
    RetentionSet {
        channel: ChannelName,
        retention_us: Option<u64>,
    },
    Reported(Act),
}

/// An act outside of the log, which a command or a gateway reports. Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Act {
    Backup,
    Export {
        with_private: bool,
    },
    Import,
    ImportUndo,
    /// Also ends all browser sessions and password links, because some may have ended after the backup.
    Restore,
    /// The browser with the token `id` signed in from this network address.
    SignIn {
        user: UserName,
        id: Timestamp,
        address: Label,
    },
    /// Wrong passwords from this network address began a pause. `user` is the handle that was tried, if it exists.
    SignInPause {
        user: Option<UserName>,
        address: Label,
    },
}

impl AccountChange {
    /// A stable name for programs.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Closed => "cluster_closed",
            Self::Added { .. } => "user_added",
            Self::Linked { .. } => "link_created",
            Self::Disabled { .. } => "user_disabled",
            Self::PasswordSet { .. } => "password_set",
            Self::TokenCreated { kind: TokenKind::Browser, .. } => "signed_in",
            Self::TokenCreated { .. } => "token_created",
            Self::TokenRevoked { .. } => "token_revoked",
            Self::MessageDeleted { .. } => "message_deleted",
            Self::RoleChanged { is_admin: true, .. } => "admin_made",
            Self::RoleChanged { is_admin: false, .. } => "admin_ended",
            Self::Admitted { .. } => "member_admitted",
            Self::RetentionSet { .. } => "retention_set",
            Self::Reported(Act::Backup) => "backup_started",
            Self::Reported(Act::Export { with_private: false }) => "export_started",
            Self::Reported(Act::Export { with_private: true }) => "private_export_started",
            Self::Reported(Act::Import) => "import_started",
            Self::Reported(Act::ImportUndo) => "import_undo_started",
            Self::Reported(Act::Restore) => "backup_restored",
            Self::Reported(Act::SignIn { .. }) => "signed_in",
            Self::Reported(Act::SignInPause { .. }) => "sign_in_paused",
        }
    }

    /// The affected user. `None` if the change affects all users.
    pub fn user(&self) -> Option<&UserName> {
        match self {
            Self::Closed
            | Self::RetentionSet { .. }
            | Self::Reported(Act::Backup | Act::Export { .. } | Act::Import | Act::ImportUndo | Act::Restore) => None,
            Self::Reported(Act::SignInPause { user, .. }) => user.as_ref(),
            Self::Added { user, .. }
            | Self::Linked { user }
            | Self::Disabled { user }
            | Self::PasswordSet { user }
            | Self::TokenCreated { user, .. }
            | Self::TokenRevoked { user, .. }
            | Self::RoleChanged { user, .. }
            | Self::Admitted { user, .. }
            | Self::Reported(Act::SignIn { user, .. })
            | Self::MessageDeleted { user, .. } => Some(user),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditEntry {
    /// Counted from 1.
    pub number: u64,
    pub at: Timestamp,
    /// The acting user, or `operator`.
    pub by: UserName,
    pub change: AccountChange,
}

/// Adds an entry, and drops old ones. `context` (`apply.rs`) gives the caller and the timestamp of the current
/// operation.
pub(crate) fn add(context: &mut Context<'_, '_, '_>, change: AccountChange) -> Result<()> {
    let has_guards = context.has_guards();
    let Context { ref mut store, user: by, at, .. } = *context;
    let number = store.read::<u64>(keys::LAST_AUDIT_NUMBER)?.unwrap_or_default() + 1;
    store.put(keys::LAST_AUDIT_NUMBER.to_vec(), encode(&number));
    store.put(keys::audit(number), encode(&AuditEntry { number, at, by: by.clone(), change }));
    match number.checked_sub(ENTRIES_KEPT) {
        Some(last) if has_guards => drop_old(store, last, at)?,
        Some(last) => store.delete(keys::audit(last)),
        None => {}
    }
    Ok(())
}

/// Replaces the change of the recent entry with the timestamp `at`. Does nothing if too many entries have followed it.
pub(crate) fn amend(store: &mut Overlay<'_>, at: Timestamp, change: AccountChange) -> Result<()> {
    let last = store.read::<u64>(keys::LAST_AUDIT_NUMBER)?.unwrap_or_default();
    for key in (last.saturating_sub(AMENDABLE)..=last).rev().map(keys::audit) {
        if let Some(entry) = store.read::<AuditEntry>(&key)?.filter(|entry| entry.at == at) {
            store.put(key, encode(&AuditEntry { change, ..entry }));
            break;
        }
    }
    Ok(())
}

/// Drops the oldest entries up to the number `last`, if they are older than `KEPT_US`.
fn drop_old(store: &mut Overlay<'_>, last: u64, now: Timestamp) -> Result<()> {
    let mut first = store.read(keys::FIRST_AUDIT_NUMBER)?.unwrap_or(last);
    let last = last.min(first + DROPPED_MAX - 1);
    while first <= last {
        let entry: Option<AuditEntry> = store.read(&keys::audit(first))?;
        if entry.is_some_and(|entry| now.0.saturating_sub(entry.at.0) < KEPT_US) {
            break;
        }
        store.delete(keys::audit(first));
        first += 1;
    }
    store.put(keys::FIRST_AUDIT_NUMBER.to_vec(), encode(&first));
    Ok(())
}

/// A page of entries with numbers below `before`, newest first.
pub(crate) fn list(kv: &dyn ReadKv, limit: u32, before: Option<u64>) -> Result<Found> {
    let (entries, has_more) =
        scan::page(kv, &keys::audits(before), (limit, Direction::Reverse), |key, value| decode(key, value))?;
    Ok(Found::Audit { entries, has_more })
}
