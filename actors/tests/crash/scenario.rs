//! The steps of the recorded process, and the states that a crash may leave. The steps cover votes, entries, replaced
//! entries, commits, restarts, a snapshot, and the writing and merging of tables.
//!
//! `History` holds the expected state after each step. After a crash, the directory (`Found`) must match the last
//! acknowledged step, or the step in progress.

use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_chat::{Action, ChannelName, Post, Text};
use lockstep_protocol::change::Cause;
use lockstep_protocol::ids::{
    Address, Attempt, ClusterId, Hash, Incarnation, Index, NodeId, SessionId, Timestamp, ViewNumber, Voter, WriteId,
};
use lockstep_protocol::log::{Batch, Entry, LogRecord};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::message::Pair;
use lockstep_protocol::operation::{LoggedOperation, Operation, ScopedKey};
use lockstep_protocol::storage::StorageError;
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::storage::scan::scan;
use lockstep_protocol::storage::sim_disk::SimDisk;
use lockstep_protocol::storage::{PaxosState, Storage, StorageEvent, StorageRequest};
use lockstep_protocol::view::{Seat, View};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

const ENTRIES: u64 = 90;
/// The entry at which a snapshot is taken, from another directory.
const SNAPSHOT_AT: u64 = 60;
/// The number of entries between two `Step::WriteOut`.
const WRITTEN_OUT_EVERY: u64 = 5;

fn limits() -> Limits {
    Limits { log_retain_entries: 16, ..Limits::default() }
}

/// Opens a directory as a node does.
pub fn open(directory: &Path) -> Result<Storage<Engine>, StorageError> {
    let engine = Engine::open(directory, FaultPlan::default())?;
    Ok(Storage::open(engine, Voter::Replica(NodeId(1)), Incarnation(7), &limits())?.0)
}

/// One step, which is acknowledged when it is done.
#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "the large one is the usual one")]
pub enum Step {
    Ask(StorageRequest),
    /// The directory is closed and opened again.
    Restart,
    /// All buffers go to tables.
    WriteOut,
}

/// The expected state between two steps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct State {
    /// The view of the vote; 0 without one.
    vote: u64,
    /// The hashes of all log entries, oldest first.
    chain: Vec<Hash>,
    /// The lowest commit index that a restart may find.
    known: u64,
    /// The highest commit index that a restart may find.
    decided: u64,
}

/// The steps, and the states between them.
pub struct History {
    pub steps: Vec<Step>,
    /// `states[n]` is the state after `n` steps.
    states: Vec<State>,
    /// The first and the last step of the installation of a snapshot.
    install: (usize, usize),
    /// The store's digest after each entry.
    digests: BTreeMap<u64, Hash>,
    chain: Vec<Hash>,
}

fn entry(index: u64, prev_hash: Hash, text: &str) -> Arc<Entry> {
    let channel = ChannelName::new("general").expect("a name");
    let at = Timestamp(index * 1_000);
    // A few short texts fill the engine's write buffer, and a long one exceeds it.
    let length = if index % 16 == 9 { 400 } else { 12 };
    let text = Text::new(&format!("{text} {index} {}", "so that it takes some room. ".repeat(length))).expect("a text");
    let action = Action::Post(Post { channel: channel.clone(), text, create_channel: true });
    let operation = Operation::new(ScopedKey::new("ada", &format!("k{index}")).expect("a key"), action);
    let operations = vec![LoggedOperation { operation, channel, at }];
    let batch = Batch::Operations { operations, keys_at: at, expire_keys_before: Timestamp(0) };
    Arc::new(Entry::new(Index(index), prev_hash, batch))
}

fn log(entry: &Arc<Entry>, attempt: u64) -> StorageRequest {
    let (view, commit_index) = (ViewNumber(1), entry.index.before());
    let record = LogRecord { entry: Arc::clone(entry), view, attempt: Attempt(attempt), commit_index };
    StorageRequest::WriteLog { write: WriteId(entry.index.0), record }
}

fn vote(number: u64) -> StorageRequest {
    let seat = Seat { incarnation: Incarnation(7), address: Address::new("n1") };
    let view = View {
        cluster: ClusterId(1),
        number: ViewNumber(number),
        primary: NodeId(1),
        replicas: [(NodeId(1), seat)].into(),
        witnesses: BTreeMap::new(),
        cause: Cause::new(Timestamp(0), NodeId(1), Vec::new()).into(),
    };
    StorageRequest::WritePaxosState { write: WriteId(0), vote: PaxosState { view, promised: None, accepted: None } }
}

impl History {
    /// Computes the expected states with a run in memory. The digests are slow, and only `objection` needs them.
    pub fn new(with_digests: bool) -> Self {
        let opened = Storage::open(SimDisk::new(), Voter::Replica(NodeId(1)), Incarnation(7), &limits());
        let (mut storage, _) = opened.expect("opens");
        let mut own = Self {
            steps: Vec::new(),
            states: vec![State::default()],
            install: (0, 0),
            digests: [(0, storage.digest().expect("reads"))].into(),
            chain: Vec::new(),
        };
        for index in 1..=ENTRIES {
            let prev_hash = own.chain.last().copied().unwrap_or_default();
            let real = entry(index, prev_hash, "real");
            let run = vec![log(&real, 1), StorageRequest::Apply { entry: real.clone() }];
            storage.perform(run).expect("performs");
            own.digests.extend(with_digests.then(|| (index, storage.digest().expect("reads"))));
            own.chain.push(real.hash);
            if index % 10 == 4 {
                own.push(Step::Ask(vote(index)), |state| state.vote = index);
            }
            if index % 8 == 5 {
                let other = entry(index, prev_hash, "replaced");
                own.push(Step::Ask(log(&other, 1)), |state| state.logs(other.hash, index));
            }
            own.push(Step::Ask(log(&real, 2)), |state| {
                state.chain.truncate(index as usize - 1);
                state.logs(real.hash, index);
            });
            let apply = Step::Ask(StorageRequest::Apply { entry: real });
            own.push(apply.clone(), |state| state.decided = index);
            if index % WRITTEN_OUT_EVERY == 0 {
                own.push(Step::WriteOut, |_| {});
            }
            if index % 29 == 0 {
                own.push(Step::Restart, |state| state.known = state.known.max(index - 1));
                // A restart may lose the unflushed apply, and the storage would then ignore all later ones.
                own.push(apply, |_| {});
            }
            if index == SNAPSHOT_AT {
                own.install(&mut storage);
            }
        }
        own
    }

    /// How many steps come before the snapshot.
    pub fn steps_before_install(&self) -> usize {
        self.install.0
    }

    fn push(&mut self, step: Step, change: impl FnOnce(&mut State)) {
        let mut state = self.states.last().cloned().unwrap_or_default();
        change(&mut state);
        self.steps.push(step);
        self.states.push(state);
    }

    /// Adds the steps that replace the node's data with a snapshot of `source`.
    fn install(&mut self, source: &mut Storage<SimDisk>) {
        let (session, bytes_max) = (SessionId(1), 4_000);
        source.perform(vec![StorageRequest::Pin { session }]).expect("performs");
        let begin = self.steps.len();
        self.push(Step::Ask(StorageRequest::InstallBegin), |_| {});
        let mut cursor = None;
        loop {
            let read = StorageRequest::ReadChunk { session, cursor: cursor.clone(), bytes_max };
            let (pairs, is_last) = chunk(source.perform(vec![read]).expect("performs"));
            cursor = pairs.last().map(|(key, _)| key.clone());
            self.push(Step::Ask(StorageRequest::InstallChunk { write: WriteId(1), pairs }), |_| {});
            if is_last {
                break;
            }
        }
        let (index, hash) = source.applied();
        let end = StorageRequest::InstallEnd { write: WriteId(2), index, hash };
        self.push(Step::Ask(end), |state| (state.known, state.decided) = (index.0, index.0));
        self.install = (begin, self.steps.len() - 1);
        source.perform(vec![StorageRequest::Unpin { session }]).expect("performs");
    }

    /// Runs all steps, and calls `acknowledge` after each. Stops at the first error.
    pub fn run(&self, directory: &Path, mut acknowledge: impl FnMut()) -> Result<(), StorageError> {
        let mut storage = open(directory)?;
        for step in &self.steps {
            match step {
                Step::Ask(request) => drop(storage.perform(vec![request.clone()])?),
                Step::WriteOut => storage.kv_mut().write_out()?,
                Step::Restart => {
                    drop(storage);
                    storage = open(directory)?;
                }
            }
            acknowledge();
        }
        Ok(())
    }

    /// Explains why `found` is wrong after `acknowledged` steps. `None` if it is valid.
    pub fn objection(&self, found: &Found, acknowledged: usize) -> Option<String> {
        let may_be = self.may_be(acknowledged);
        let objections: Vec<_> = may_be.iter().filter_map(|state| self.objection_to(found, state)).collect();
        let is_one = objections.len() < may_be.len();
        (!is_one).then(|| format!("after {acknowledged} steps: {}", objections.join("; or ")))
    }

    /// The states that a crash may leave after `acknowledged` steps, while the next is in progress.
    fn may_be(&self, acknowledged: usize) -> Vec<State> {
        let at = |steps: usize| self.states.get(steps).cloned();
        // During the installation of a snapshot, only the vote survives a crash.
        let empty = at(acknowledged).map(|state| State { vote: state.vote, ..State::default() });
        let (begin, end) = self.install;
        let two = match acknowledged {
            _ if acknowledged == begin => [at(acknowledged), empty],
            _ if acknowledged == end => [empty, at(acknowledged + 1)],
            _ if begin < acknowledged && acknowledged < end => [empty, None],
            _ => [at(acknowledged), at(acknowledged + 1)],
        };
        two.into_iter().flatten().collect()
    }

    /// S1: durable data is present. S4, S5: undecided entries are not visible, and the store matches the log.
    fn objection_to(&self, found: &Found, state: &State) -> Option<String> {
        let (committed, hash) = found.committed;
        if found.vote != state.vote {
            return Some(format!("the vote is {}, not {}", found.vote, state.vote));
        }
        if found.end != state.chain.len() as u64 {
            return Some(format!("the log ends at {}, not {}", found.end, state.chain.len()));
        }
        if let Some((index, _)) =
            found.records.iter().find(|(index, hash)| state.chain.get(*index as usize - 1) != Some(hash))
        {
            return Some(format!("record {index} is another"));
        }
        if committed < state.known || committed > state.decided {
            return Some(format!("{committed} entries are shown, {} to {} are decided", state.known, state.decided));
        }
        let expected = committed.checked_sub(1).map_or(Hash::default(), |last| self.chain[last as usize]);
        let is_log_applied = hash == expected && self.digests.get(&committed) == Some(&found.digest);
        (!is_log_applied).then(|| format!("the store is not what the first {committed} entries make"))
    }
}

impl State {
    fn logs(&mut self, hash: Hash, index: u64) {
        self.chain.push(hash);
        self.known = self.known.max(index - 1);
    }
}

fn chunk(mut events: Vec<StorageEvent>) -> (Vec<Pair>, bool) {
    match events.pop() {
        Some(StorageEvent::ChunkRead { chunk: Some(chunk), .. }) => chunk,
        other => panic!("no chunk: {other:?}"),
    }
}

/// The contents of a directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    vote: u64,
    end: u64,
    records: Vec<(u64, Hash)>,
    committed: (u64, Hash),
    digest: Hash,
}

impl Found {
    /// Opens and reads a directory as a node does. Also checks that its contents and a new vote survive another
    /// restart.
    pub fn read(directory: &Path) -> Result<Self, StorageError> {
        let (found, mut storage) = Self::open(directory)?;
        let later = found.vote + 1_000;
        storage.perform(vec![vote(later)])?;
        drop(storage);
        let (again, _) = Self::open(directory)?;
        let expected = Self { vote: later, ..found.clone() };
        if again != expected {
            return Err(TableError::Engine(format!("a life later it holds {again:?}, not {expected:?}")).into());
        }
        Ok(found)
    }

    fn open(directory: &Path) -> Result<(Self, Storage<Engine>), StorageError> {
        let engine = Engine::open(directory, FaultPlan::default())?;
        let (mut storage, recovered) = Storage::open(engine, Voter::Replica(NodeId(1)), Incarnation(7), &limits())?;
        let scanned = scan(&storage.kv_mut().freeze())?;
        let (first, end) = storage.log_span();
        let mut records = Vec::new();
        for index in first.0..=end.0 {
            let record = storage.log_record(Index(index))?;
            records.push((index, record.map(|record| record.entry.hash).unwrap_or_default()));
        }
        let (index, hash) = storage.applied();
        assert_eq!((scanned.index, scanned.hash), (index, hash), "a scan reads what is there");
        let vote = recovered.vote.map_or(0, |vote| vote.view.number.0);
        let found = Self { vote, end: end.0, records, committed: (index.0, hash), digest: scanned.digest };
        Ok((found, storage))
    }
}
