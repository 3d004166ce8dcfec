//! A store in memory that validates, applies and answers as a primary does, for the tests of all features.

mod helpers;

/// Everything that the tests of a feature need.
pub(crate) mod prelude {
    pub(crate) use super::helpers::*;
    pub(crate) use super::{Cluster, Request};
    pub(crate) use crate::export;
    pub(crate) use crate::prelude::*;
    pub(crate) use crate::types::events::Change;
    pub(crate) use crate::types::time::Timestamp;
}

use crate::access::Authorizer;
use crate::ops::apply::Applier;
use crate::recall::{StoredOutcome, recall};
use crate::table::blocks::Segment;
use crate::table::failure::Failure;
use crate::table::hints::Hints;
use crate::table::kv::{Assisted, WriteBatch};
pub(crate) use crate::table::memory::MemoryTable;
use crate::table::overlay::Overlay;
use crate::table::stamps::Stamps;
use crate::types::events::Event;
use prelude::*;
use std::sync::Arc;

/// An operation with its caller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Request {
    pub(crate) user: UserName,
    pub(crate) proof: Proof,
    pub(crate) action: Action,
}

impl Request {
    pub(crate) fn claimed(by: &str, action: impl Into<Action>) -> Self {
        Self { user: user(by), proof: Proof::Claimed, action: action.into() }
    }
}

pub(crate) struct Cluster {
    pub(crate) disk: MemoryTable,
    /// The clock. It advances for each operation.
    pub(crate) at: u64,
    /// The events of the last entry.
    pub(crate) events: Vec<Event>,
    pub(crate) stamps: Option<Arc<Stamps>>,
    version: u16,
    last: Timestamp,
    segment: Segment,
    hints: Hints,
    applied: Vec<(Request, StoredOutcome)>,
}

fn not_fatal<T>(result: Result<T, Failure>) -> Result<T, Refusal> {
    Failure::separate_fatal(result).expect("the table is intact")
}

impl MemoryTable {
    /// The table as a read or a validation sees it at this time.
    pub(crate) fn at(&self, now: Timestamp) -> Assisted<'_> {
        Assisted { store: self, team_time: Some(now), memo: None, index: None }
    }

    pub(crate) fn write(&mut self, batch: WriteBatch) {
        for (_, key, value) in batch.writes {
            match value {
                Some(value) => self.0.insert(key, value),
                None => self.0.remove(&key),
            };
        }
    }
}

impl Cluster {
    pub(crate) fn of_version(version: u16) -> Self {
        let (disk, events, last, segment, hints, applied) = Default::default();
        Self { disk, at: 10, events, stamps: None, version, last, segment, hints, applied }
    }

    pub(crate) fn upgrade(&mut self, version: u16) {
        self.version = version;
    }

    /// Raises the version, and runs a step of that upgrade.
    pub(crate) fn migrate(&mut self, version: u16, step: fn(&mut Overlay<'_>) -> crate::table::kv::Result<()>) {
        self.upgrade(version);
        let mut store = Overlay::new(&self.disk);
        step(&mut store).expect("migrates");
        let batch = store.into_batch();
        self.disk.write(batch);
    }

    /// Checks each request against the applied state. Returns the channels to lock.
    pub(crate) fn validate(&self, requests: &[Request]) -> Vec<Result<ChannelName, Refusal>> {
        let store = Overlay::new(&self.disk);
        let validate = |Request { user, proof, action }: &Request| {
            Authorizer::of(&store).check_action((user, *proof), action)?;
            action.validate(&store, user, self.version)
        };
        requests.iter().map(|request| not_fatal(validate(request))).collect()
    }

    /// Applies one entry without validation. The first operation has the timestamp `at`, and each next one is later.
    pub(crate) fn run(&mut self, at: u64, requests: Vec<Request>) -> Vec<Outcome> {
        let (mut store, mut applier) = (Overlay::new(&self.disk), Applier::new(self.last, self.version));
        let (mut outcomes, mut stored) = (Vec::new(), Vec::new());
        for (at, Request { user, action, .. }) in (at..).map(Timestamp).zip(&requests) {
            let outcome = applier.apply(&mut store, &mut self.hints, (user, at), action).expect("applies");
            stored.push(StoredOutcome::of(&store, action, &outcome).expect("reads"));
            outcomes.push(outcome);
            self.last = self.last.max(at);
        }
        (self.segment, self.events) = applier.finish(&mut store, self.segment, &mut self.hints);
        let batch = store.into_batch();
        if let Some(stamps) = &self.stamps {
            crate::changes::stamp(stamps, &self.disk, &batch).expect("reads");
        }
        self.disk.write(batch);
        self.applied.extend(requests.into_iter().zip(stored));
        outcomes
    }

    /// The changes of the last entry.
    pub(crate) fn changes(&self) -> Vec<Change> {
        self.events.iter().map(|event| event.change.clone()).collect()
    }

    /// The answer to a retry of a request that was applied.
    pub(crate) fn repeated(&self, request: &Request) -> Outcome {
        let (_, stored) = self.applied.iter().find(|(known, _)| known == request).expect("it was applied");
        recall(&Overlay::new(&self.disk), &request.user, stored).expect("reads")
    }

    pub(crate) fn operation(&mut self, by: &str, proof: Proof, action: impl Into<Action>) -> Request {
        self.at += 10;
        Request { proof, ..Request::claimed(by, action) }
    }

    /// Validates an operation, and applies it if it is valid.
    pub(crate) fn try_it(&mut self, by: &str, proof: Proof, action: impl Into<Action>) -> Result<Outcome, Refusal> {
        let request = self.operation(by, proof, action);
        self.validate(std::slice::from_ref(&request)).remove(0)?;
        Ok(self.run(self.at, vec![request]).remove(0))
    }

    pub(crate) fn ask(&self, query: Query) -> Result<Found, Refusal> {
        not_fatal(crate::reads::query(&self.disk, &query))
    }

    /// Reads as a user for whom a gateway vouches, or as the operator. The answer crosses the wire.
    pub(crate) fn read<R: TypedRead>(&self, by: &str, read: R) -> Result<R::Answer, Refusal> {
        let sent = postcard::to_vec(&self.read_by(by, read.into())?).expect("encodes");
        Ok(R::decode(postcard::from_bytes(&sent).expect("decodes")).expect("the answer fits the read"))
    }
}
