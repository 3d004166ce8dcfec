//! Names the state of an earlier answer, and determines which parts of the store may have changed after it.
//!
//! A `Since` comes from a client, and grants no right. A forged one only makes that client's own answer incomplete.

use crate::inbox::candidates::Candidate;
use crate::table::overlay::Overlay;
use crate::table::stamps::{Part, Stamps};
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// It holds only for one user, and only at the process that has made it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Since {
    origin: [u8; 8],
    /// The hash of the groups that the client has. Unlike the rest, it holds at every process.
    pub(super) groups: [u8; 8],
    as_of: u64,
    /// No position in the user's list had a higher revision. Each later one has.
    pub(super) read_revision: Option<Timestamp>,
    /// Whether a limit had cut the inbox.
    pub(super) is_cut: bool,
}

impl Since {
    /// For an answer out of this snapshot. Without a memo, the result holds nowhere.
    pub(super) fn now(store: &Overlay<'_>, user: &UserName, read_revision: Option<Timestamp>, is_cut: bool) -> Self {
        let Some(memo) = store.memo() else { return Self::default() };
        Self { origin: memo.stamps.origin(user.as_str()), as_of: memo.as_of, read_revision, is_cut, ..Self::default() }
    }
}

/// A `Since` that holds in the snapshot.
pub(super) struct Base<'a> {
    stamps: &'a Stamps,
    pub(super) since: Since,
}

impl<'a> Base<'a> {
    pub(super) fn of(store: &Overlay<'a>, user: &UserName, since: Option<&Since>) -> Option<Self> {
        let memo = store.memo()?;
        let since = *since?;
        if since.origin != memo.stamps.origin(user.as_str()) || since.as_of > memo.as_of {
            return None;
        }
        Some(Self { stamps: &memo.stamps, since })
    }

    /// The answer can turn true during a read, because writes go on.
    pub(super) fn has_changed(&self, part: Part, name: &str) -> bool {
        self.stamps.get(part, name) > self.since.as_of
    }

    pub(super) fn is_active(&self, candidate: &Candidate) -> bool {
        self.has_changed(Part::Activity, candidate.channel.as_str())
    }

    pub(super) fn has_moved(&self, candidate: &Candidate) -> bool {
        candidate.read_revision > self.since.read_revision
    }
}
