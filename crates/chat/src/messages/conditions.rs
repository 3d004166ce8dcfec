//! The conditions of a post: promise S8, and the rule that an assistant's repeated write takes effect once.
//!
//! Validation sees only committed data, so `apply` checks each condition again.
//!
//! A post can name the last reply that its author has seen, and the inbox item that it answers. If a condition fails
//! only in `apply`, the operation changes nothing. The gateway then repeats it under a derived idempotency key, so that
//! validation can name the reason. The simulator checks both conditions (`crates/sim/src/oracle/answers.rs`).

use crate::inbox::arrivals;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{self, compose};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::agents::AgentRefusal;
use crate::types::model::{MessageKey, Page};
use crate::types::names::UserName;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const WINDOW_US: u64 = 60_000_000;
/// A user's recent writes are spread over this many records, so that each stays short.
const BUCKETS: u8 = 64;
const BUCKET_LENGTH_MAX: usize = 100;

/// Every reply counts, also a deleted one and the author's own: another copy of the agent may have written it.
pub(super) fn require_unmoved(
    store: &Overlay<'_>,
    (channel, thread): MessageKey<'_>,
    last_seen: Timestamp,
) -> Result<(), Failure> {
    // A model can mix up ids. One from elsewhere says that it has seen no reply.
    let last_seen = if store.has(&keys::reply(channel, thread, last_seen))? { last_seen } else { thread };
    let later = Page { limit: 1, before: None, after: Some(last_seen), ascending: false };
    let is_unmoved = store.first_pairs(&keys::replies(channel, thread, &later), 1)?.is_empty();
    require(is_unmoved, AgentRefusal::ThreadMoved { thread, last_seen }.into())
}

pub(super) fn require_open(store: &Overlay<'_>, user: &UserName, item: Timestamp) -> Result<(), Failure> {
    require(arrivals::is_open(store, user, item)?, AgentRefusal::ItemDone(item).into())
}

/// Marks a write without an idempotency key. It is refused if the user has made an equal one within a minute.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Once {
    /// A hash of the request and its token.
    pub digest: [u8; 16],
    /// By the gateway's clock, because validation has none.
    pub sent_at: Timestamp,
}

impl Once {
    fn key(&self, user: &UserName) -> Vec<u8> {
        compose(Family::RecentWrites, &[user.as_str()], Some((self.digest[0] % BUCKETS).into()))
    }

    /// The writes of the last minute in this one's bucket, each with its id.
    fn recent(&self, store: &Overlay<'_>, user: &UserName) -> Result<Vec<(Self, Timestamp)>> {
        let mut all: Vec<(Self, Timestamp)> = store.read(&self.key(user))?.unwrap_or_default();
        all.retain(|(other, _)| other.sent_at.0.abs_diff(self.sent_at.0) <= WINDOW_US);
        Ok(all)
    }

    pub(crate) fn require_first(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
        let first = self.recent(store, user)?.into_iter().find(|(other, _)| other.digest == self.digest);
        first.map_or(Ok(()), |(_, id)| Err(Refusal::from(AgentRefusal::Repeated(id)).into()))
    }

    pub(crate) fn record(&self, store: &mut Overlay<'_>, user: &UserName, id: Timestamp) -> Result<()> {
        let mut all = self.recent(store, user)?;
        all.insert(0, (self.clone(), id));
        all.truncate(BUCKET_LENGTH_MAX);
        store.put(self.key(user), encode(&all));
        Ok(())
    }
}
