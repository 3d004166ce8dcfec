//! Builds a deterministic log as a primary would, and applies it to a store.

use crate::hex;
use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_protocol::change::{Cause, Reason};
use lockstep_protocol::ids::{Address, Attempt, ClusterId, Incarnation, NodeId, Timestamp, ViewNumber, Voter, WriteId};
use lockstep_protocol::log::{Batch, Entry, LogRecord, seal};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::operation::{Action, LoggedOperation, Operation, Outcome, Proof, ScopedKey};
use lockstep_protocol::storage::{Storage, StorageEvent, StorageRequest, Verdict};
use lockstep_protocol::view::{Seat, View};
use std::path::Path;

const BEGIN_US: u64 = 1_700_000_000_000_000;
const STEP_US: u64 = 100_003;
pub const HOUR_US: u64 = 3_600_000_000;

pub fn open(directory: &Path) -> Storage<Engine> {
    let engine = Engine::open(directory, FaultPlan::default()).expect("opens");
    Storage::open(engine, Voter::Replica(NodeId(2)), Incarnation(1_052), &Limits::default()).expect("opens").0
}

/// Logs a record, and applies it unless it stays in doubt. Returns the outcomes of its operations.
pub fn take(storage: &mut Storage<Engine>, record: &LogRecord, is_committed: bool) -> Vec<Outcome> {
    storage.perform(vec![StorageRequest::WriteLog { write: WriteId(1), record: record.clone() }]).expect("writes");
    if !is_committed {
        return Vec::new();
    }
    let events = storage.perform(vec![StorageRequest::Apply { entry: record.entry.clone() }]).expect("applies");
    let outcomes = |event| if let StorageEvent::Applied { outcomes, .. } = event { Some(outcomes) } else { None };
    events.into_iter().find_map(outcomes).expect("it is applied")
}

/// Views from number 4 on lack node 3.
pub fn view(number: u64) -> View {
    let seat = |id: u32| {
        let address = Address::new(&format!("192.0.2.{id}:7070"));
        (NodeId(id), Seat { incarnation: Incarnation(1_050 + u64::from(id)), address })
    };
    let reason = if number == 1 { Reason::Founded } else { Reason::PrimaryLost { primary: NodeId(3) } };
    View {
        cluster: ClusterId(0x0123_4567_89ab_cdef_0123_4567_89ab_cdef),
        number: ViewNumber(number),
        primary: NodeId(2),
        replicas: (1..=if number < 4 { 3 } else { 2 }).map(seat).collect(),
        witnesses: Default::default(),
        cause: Cause::new(Timestamp(BEGIN_US + number), NodeId(2), vec![reason]).into(),
    }
}

/// The log so far, its store, and the clocks.
pub struct History {
    pub storage: Storage<Engine>,
    pub records: Vec<LogRecord>,
    pub outcomes: Vec<Outcome>,
    /// `log.txt`: for each entry its index, the digest of the store after it, and the record's bytes on disk.
    pub lines: String,
    pub now: Timestamp,
    view: ViewNumber,
    keys: u64,
}

impl History {
    pub fn new(scratch: &Path) -> Self {
        let (records, outcomes, lines) = Default::default();
        let (storage, now) = (open(scratch), Timestamp(BEGIN_US));
        Self { storage, records, outcomes, lines, now, view: ViewNumber(1), keys: 0 }
    }

    pub fn enter(&mut self, batch: Batch) {
        if let Batch::View(view) = &batch {
            self.view = view.number;
        }
        let (before, hash) = self.storage.applied();
        let entry = Entry::new(before.next(), hash, batch).into();
        let record = LogRecord { entry, view: self.view, attempt: Attempt(1), commit_index: before };
        self.outcomes.extend(take(&mut self.storage, &record, true));
        let digest = self.storage.digest().expect("reads");
        self.lines += &format!("{} {} {}\n", record.entry.index, hex(&digest.0), hex(&seal(&record)));
        self.records.push(record);
    }

    /// The store's verdict on an operation. An operator's proof passes every check of rights.
    pub fn verdict(&mut self, operation: &Operation) -> Verdict {
        let operations = vec![operation.clone().with_proof(Proof::Operator)];
        let mut events = self.storage.perform(vec![StorageRequest::Validate { round: 1, operations }]).expect("reads");
        let Some(StorageEvent::Validated { mut verdicts, .. }) = events.pop() else { panic!("it validates") };
        verdicts.pop().expect("one verdict")
    }

    /// Gives an operation its key and its timestamp, unless the store refuses it. Every other key is a UUID.
    pub fn validated(&mut self, user: &str, action: Action) -> Result<LoggedOperation, Verdict> {
        self.keys += 1;
        self.now = Timestamp(self.now.0 + STEP_US);
        let n = self.keys;
        let key = if n % 2 == 0 { format!("k{n}") } else { format!("018bcfe5-6800-7000-8000-{n:012}") };
        let operation = Operation::new(ScopedKey::new(user, &key).expect("a key"), action);
        match self.verdict(&operation) {
            Verdict::Valid(channel) => Ok(LoggedOperation { operation, channel, at: self.now }),
            refusal => Err(refusal),
        }
    }

    pub fn log(&mut self, operations: Vec<LoggedOperation>) {
        let keys_at = Timestamp(self.now.0 - BEGIN_US);
        let expire_keys_before = Timestamp(keys_at.0.saturating_sub(24 * HOUR_US));
        self.enter(Batch::Operations { operations, keys_at, expire_keys_before });
    }

    /// One entry of operations, each valid before it. Returns their timestamps.
    pub fn write<const N: usize>(&mut self, writes: [(&str, Action); N]) -> [Timestamp; N] {
        let operations = writes.map(|(user, action)| {
            let what = format!("{action:?}");
            self.validated(user, action).unwrap_or_else(|refusal| panic!("{what}: {refusal:?}"))
        });
        let instants = operations.each_ref().map(|logged| logged.at);
        self.log(operations.into());
        instants
    }

    /// An entry of one operation.
    pub fn one(&mut self, user: &str, action: impl Into<Action>) -> Timestamp {
        self.write([(user, action.into())])[0]
    }

    pub fn operations(&self) -> Vec<Operation> {
        let batches = self.records.iter().filter_map(|record| match &record.entry.batch {
            Batch::Operations { operations, .. } => Some(operations),
            _ => None,
        });
        batches.flatten().map(|logged| logged.operation.clone()).collect()
    }
}
