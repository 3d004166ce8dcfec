//! The work that has failed twice in a row: the items that jobs have set aside, and the jobs and services that fail.
//!
//! A gateway notes both in its `Ledger`. Each round of the job `problems` merges that with the record in the cluster metadata.
//! So work that succeeds causes no read and no write.
//!
//! An *item* is one unit of a job, such as a timer, an event for an app or a delivery. `Ledger::attempt` sets it aside
//! after two panics, the job continues, and the admins get a problem. `lockstep retry` tries all items again. The
//! ledger is stored every 10 s, so a crash can lose its newest entries. These cases differ:
//!
//! - The expiry of access or of a grant, and the steps and rings of alerts, are never set aside.
//! - A ring or a push whose text panics goes out with a fixed text.
//! - A link preview that exceeds a limit of the decoder is neither retried nor reported, because any user can post one.
//! - Beyond a user's quota of items, a bad timer blocks that user's queue, and other items are only logged.
//!
//! A job or an outside service that fails twice in a row is a problem until it succeeds, or is not tried for an hour. A
//! push service must fail for two users, because each user chooses its URL.

mod item;
mod ledger;

pub use item::Item;
pub use ledger::{Ledger, bug_apart};

use super::metadata::ClusterMetadata;
use lockstep_chat::MetadataName;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The cause for a job that has panicked.
pub const BUG: &str = "a bug makes it fail; the log has the details";

const ITEMS_MAX: usize = 1_000;
const ITEMS_OF_OWNER_MAX: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetAside {
    pub item: Item,
    pub at: Timestamp,
    /// An operator has asked for another try, which the item's job has not begun.
    pub is_due: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct JobFailures {
    pub items: Vec<SetAside>,
    /// The causes by gateway, and then by job or service.
    failures: BTreeMap<String, BTreeMap<String, String>>,
}

impl ClusterMetadata for JobFailures {
    const NAME: MetadataName = MetadataName::JobFailures;
}

#[derive(Clone)]
enum Edit {
    Add(Item, Timestamp),
    Remove(Item),
}

impl JobFailures {
    /// One cause for each job or service that fails at one of these gateways.
    pub fn failures_at(&self, gateways: &BTreeSet<String>) -> BTreeMap<&str, &str> {
        let all = gateways.iter().filter_map(|gateway| self.failures.get(gateway)).flatten();
        all.map(|(subject, cause)| (subject.as_str(), cause.as_str())).collect()
    }

    pub fn retry_all(&mut self) {
        self.items.retain(|one| !one.item.returns_by_itself());
        for one in &mut self.items {
            one.is_due = true;
        }
    }

    fn has(&self, item: &Item) -> bool {
        self.items.iter().any(|one| one.item == *item)
    }

    fn takes(&self, item: &Item) -> bool {
        let of_owner = self.items.iter().filter(|one| one.item.owner() == item.owner()).count();
        !self.has(item) && self.items.len() < ITEMS_MAX && of_owner < ITEMS_OF_OWNER_MAX
    }

    fn apply(&mut self, edits: &[Edit]) {
        for edit in edits {
            match edit {
                Edit::Add(item, at) if self.takes(item) => {
                    self.items.push(SetAside { item: item.clone(), at: *at, is_due: false });
                }
                Edit::Add(..) => {}
                Edit::Remove(item) => self.items.retain(|one| one.item != *item),
            }
        }
    }
}
