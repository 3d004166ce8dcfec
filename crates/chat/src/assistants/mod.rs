//! Assistants: a person gives one a grant, changes it, and sees what it has done.
//!
//! `accounts/grants.rs` has the record. `RevokeToken` removes it. `Operation::ASSISTANTS` and `Query::is_for_assistants` list
//! the requests that a grant allows.

pub mod ops;
pub mod reads;

use crate::accounts::grants::{self, Grant};
use crate::request::context::Context;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::ids::TokenId;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// One use of a tool.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Activity {
    pub at: Timestamp,
    pub tool: Label,
    pub is_write: bool,
    pub channel: Option<ChannelName>,
    pub message: Option<Timestamp>,
    /// How many messages or people it has read.
    pub count: u32,
    /// The beginning of a search, or the handle of a person.
    pub words: Option<Label>,
}

/// A grant keeps this many reads, and as many writes. So reads cannot hide a write.
const KEPT_MAX: usize = 50;

/// Leaves the newest ones, the newest first.
pub fn keep_newest_activity(all: &mut Vec<Activity>) {
    all.sort_by_key(|one| std::cmp::Reverse(one.at));
    let mut counts = [0, 0];
    all.retain(|one| {
        let count = &mut counts[usize::from(one.is_write)];
        *count += 1;
        *count <= KEPT_MAX
    });
}

fn activity(store: &Overlay<'_>, user: &UserName, id: TokenId) -> Result<Vec<Activity>> {
    Ok(store.read(&grants::activity_key(user, id))?.unwrap_or_default())
}

/// Runs when a grant's timer fires. A revoked grant leaves its timer behind.
pub(crate) fn end(context: &mut Context<'_, '_, '_>, user: &UserName, id: TokenId, due_at: Timestamp) -> Result<()> {
    if let Some(grant) = grants::find(context.store, user, id)?.filter(|grant| grant.terms.ends_at == due_at) {
        grants::put(context.store, user, id, &Grant { has_ended: true, ..grant });
    }
    Ok(())
}

#[cfg(test)]
mod tests;
