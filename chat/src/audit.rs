//! The audit trail: account changes, and messages that admins deleted. Gateways also get the account changes as events.

use crate::kv::Direction;
use crate::overlay::{decode, encode};
use crate::{Context, Found, ReadKv, Result, Timestamp, TokenKind, UserName, keys, scan};
use serde::{Deserialize, Serialize};

/// How many entries the trail keeps.
const ENTRIES_MAX: u64 = 100_000;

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
        }
    }

    /// The affected user. `None` if the change affects all users.
    pub fn user(&self) -> Option<&UserName> {
        match self {
            Self::Closed => None,
            Self::Added { user, .. }
            | Self::Linked { user }
            | Self::Disabled { user }
            | Self::PasswordSet { user }
            | Self::TokenCreated { user, .. }
            | Self::TokenRevoked { user, .. }
            | Self::RoleChanged { user, .. }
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

/// Adds an entry, and drops the oldest one if the trail is full. `context` (`apply.rs`) gives the caller and the
/// timestamp of the current operation.
pub(crate) fn add(context: &mut Context<'_, '_, '_>, change: AccountChange) -> Result<()> {
    let Context { ref mut store, user: by, at, .. } = *context;
    let number = store.read::<u64>(keys::LAST_AUDIT_NUMBER)?.unwrap_or_default() + 1;
    store.put(keys::LAST_AUDIT_NUMBER.to_vec(), encode(&number));
    store.put(keys::audit(number), encode(&AuditEntry { number, at, by: by.clone(), change }));
    if let Some(oldest) = number.checked_sub(ENTRIES_MAX) {
        store.delete(keys::audit(oldest));
    }
    Ok(())
}

/// A page of entries with numbers below `before`, newest first.
pub(crate) fn list(kv: &dyn ReadKv, limit: u32, before: Option<u64>) -> Result<Found> {
    let (entries, has_more) =
        scan::page(kv, &keys::audits(before), (limit, Direction::Reverse), |key, value| decode(key, value))?;
    Ok(Found::Audit { entries, has_more })
}
