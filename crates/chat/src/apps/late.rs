//! The late events of an app: those that it has failed on, and that wait for a further try.
//!
//! They are stored one by one, so that the app's position can move past them. The holder of the lease bounds their number.

use crate::apps::{AppRecord, key};
use crate::jobs::{self, JobName};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::{Direction, KeyRange, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::scan;
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const PAGE_EVENTS: usize = 500;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LateEvent {
    pub id: u64,
    /// The encoded change, without the text of a message. Only gateways understand it.
    pub change: Vec<u8>,
}

fn event_key(app: &UserName, id: Option<u64>) -> Vec<u8> {
    compose(Family::LateEvent, &[app.as_str()], id)
}

fn events_after(app: &UserName, id: Option<u64>) -> KeyRange {
    under(&event_key(app, None), id.map(|id| event_key(app, Some(id))))
}

/// Before cluster version 11, it finds nothing and writes nothing.
pub(super) fn remove_all(store: &mut Overlay<'_>, app: &UserName) -> Result<()> {
    for key in store.pairs(&events_after(app, None))?.into_keys() {
        store.delete(key);
    }
    Ok(())
}

/// It is refused unless `lease` is the current one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SaveLateEvents {
    pub lease: Timestamp,
    pub app: UserName,
    /// A later app may have the same name.
    pub created_at: Timestamp,
    /// Boxed to keep `Action` small.
    pub changes: Box<LateChanges>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LateChanges {
    pub added: Vec<LateEvent>,
    pub removed: Vec<u64>,
}

impl Operation for SaveLateEvents {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never; // A job that cannot save would repeat its deliveries.
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        let LateChanges { added, removed } = &*self.changes;
        (added.len() + removed.len()) * size_of::<u64>() + added.iter().map(|event| event.change.len()).sum::<usize>()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SaveLateEvents", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        jobs::require_lease(store, JobName::Apps, Some(self.lease))
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        if context.store.read::<AppRecord>(&key(&self.app))?.is_some_and(|app| app.created_at == self.created_at) {
            for id in &self.changes.removed {
                context.store.delete(event_key(&self.app, Some(*id)));
            }
            for event in &self.changes.added {
                context.store.put(event_key(&self.app, Some(event.id)), encode(event));
            }
        }
        Ok(context.done())
    }
}

/// The next late events of an app, by id. An empty answer is the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadLateEvents {
    pub app: UserName,
    pub after: Option<u64>,
}

impl Read for ReadLateEvents {
    type Output = Vec<LateEvent>;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let range = events_after(&self.app, self.after);
        Ok(scan::take(store.kv(), &range, (PAGE_EVENTS, Direction::Forward), |key, value| decode(key, value))?)
    }
}
