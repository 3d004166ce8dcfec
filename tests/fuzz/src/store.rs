//! The storage of data node 1 in memory, and sample data for it.

use lockstep_chat::{Action, ChannelName, Post, Star, Text};
use lockstep_protocol::change::{Cause, Reason};
use lockstep_protocol::ids::{
    Address, ClusterId, Hash, Incarnation, Index, NodeId, Timestamp, ViewNumber, Voter, WitnessName, WriteId,
};
use lockstep_protocol::log::{Batch, Entry};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::operation::{LoggedOperation, Operation, ScopedKey};
use lockstep_protocol::storage::sim_disk::SimDisk;
use lockstep_protocol::storage::{Recovered, Storage, StorageError, StorageRequest};
use lockstep_protocol::view::{Seat, View};
use std::collections::BTreeMap;
use std::sync::Arc;

/// An empty disk.
pub fn disk() -> SimDisk {
    SimDisk::new()
}

/// Opens the storage as data node 1. Fails if the disk is damaged.
pub fn try_open(disk: &SimDisk) -> Result<(Storage<SimDisk>, Recovered), StorageError> {
    Storage::open(disk.clone(), Voter::Replica(NodeId(1)), Incarnation(1), &Limits::default())
}

/// Like `try_open`, but panics if the disk is damaged.
pub fn open(disk: &SimDisk) -> (Storage<SimDisk>, Recovered) {
    try_open(disk).expect("a disk that was written by the storage is read by it")
}

/// View `number`: data nodes 1 to 3, one witness, and this primary.
pub fn view(number: u64, primary: u32) -> View {
    let seat = |n: u64| Seat { incarnation: Incarnation(n), address: Address::new(&n.to_string()) };
    View {
        cluster: ClusterId(1),
        number: ViewNumber(number),
        primary: NodeId(primary),
        replicas: (1..=3).map(|n| (NodeId(n), seat(u64::from(n)))).collect(),
        witnesses: BTreeMap::from([(WitnessName::new("w"), seat(9))]),
        cause: Cause::new(Timestamp(0), NodeId(primary), vec![Reason::Founded]).into(),
    }
}

/// A post by ada to `general`. `key` must be a valid idempotency key, and is also the text.
pub fn post(key: &str) -> Operation {
    let channel = ChannelName::new("general").expect("a name");
    let action = Action::Post(Post { channel, text: Text::new(key).expect("a text"), create_channel: true });
    Operation::new(ScopedKey::new("ada", key).expect("a key"), action)
}

/// A batch of operations on `general`.
pub fn batch(operations: Vec<Operation>, first_at: u64) -> Batch {
    let channel = ChannelName::new("general").expect("a name");
    let logged = operations.into_iter().zip(first_at..).map(|(operation, at)| LoggedOperation {
        operation,
        channel: channel.clone(),
        at: Timestamp(at),
    });
    Batch::Operations { operations: logged.collect(), keys_at: Timestamp(0), expire_keys_before: Timestamp(0) }
}

/// A chain of four entries: a view, two posts, a star and an abort.
pub fn entries() -> Vec<Arc<Entry>> {
    let star = Operation::new(ScopedKey::new("bob", "star").expect("a key"), Star { id: Timestamp(10) });
    let keys = vec![(ScopedKey::new("ada", "gone").expect("a key"), Timestamp(30))];
    let batches = [
        Batch::View(view(1, 3)),
        batch(vec![post("a"), post("b")], 10),
        batch(vec![star], 20),
        Batch::Abort { keys, keys_at: Timestamp(0) },
    ];
    let (mut found, mut end) = (Vec::new(), (Index(0), Hash::default()));
    for batch in batches {
        let entry = Entry::new(end.0.next(), end.1, batch);
        end = (entry.index, entry.hash);
        found.push(Arc::new(entry));
    }
    found
}

/// A storage that has applied [`entries`].
pub fn filled() -> Storage<SimDisk> {
    let (mut storage, _) = open(&disk());
    let all = StorageRequest::WriteCommitted { write: WriteId(1), entries: entries() };
    storage.perform(vec![all]).expect("they follow");
    storage
}
