//! Fuzzes `step` and `tick` of every machine of one node. The checks are in `lone.rs`.
//!
//! The bytes choose peer messages, writes, reads, removals, drains, pauses, disk hangs and crashes.

#![no_main]

use arbitrary::Unstructured;
use libfuzzer_sys::fuzz_target;
use lockstep_chat::{ChannelName, Page, Query, ReadChannels, ReadHistory, ReadMessage, ReadStars, Star, Unstar};
use lockstep_fuzz::lone::Lone;
use lockstep_fuzz::messages::{node, peer};
use lockstep_fuzz::store;
use lockstep_protocol::ids::{NodeId, Timestamp, WriteId};
use lockstep_protocol::machine::{Limits, Note};
use lockstep_protocol::operation::{Operation, ScopedKey};
use lockstep_protocol::operator::OperatorRequest;
use lockstep_protocol::route;
use lockstep_protocol::storage::{PaxosState, Storage, StorageRequest};

const EVENTS_MAX: usize = 64;

/// Starts one of the data nodes 1 to 4. View 1 does not list node 4. The disk is empty, or holds the view and perhaps a
/// log.
fn begin(bytes: &mut Unstructured<'_>) -> arbitrary::Result<Lone> {
    let (me, disk) = (node(bytes.int_in_range(1..=4)?), store::disk());
    let state = bytes.int_in_range(0..=3)?;
    if state > 0 {
        let limits = Limits::default();
        let opened = Storage::open(disk.clone(), me.voter.clone(), me.incarnation, &limits);
        let vote = PaxosState { view: store::view(1, 3), promised: None, accepted: None };
        let mut asks = vec![StorageRequest::WritePaxosState { write: WriteId(1), vote }];
        if state > 1 {
            asks.push(StorageRequest::WriteCommitted { write: WriteId(2), entries: store::entries() });
        }
        opened.expect("an empty disk").0.perform(asks).expect("a disk in memory");
    }
    let mut lone = Lone::new(me, disk);
    lone.start();
    Ok(lone)
}

fn write(bytes: &mut Unstructured<'_>) -> arbitrary::Result<Operation> {
    let post = store::post(bytes.choose(&["x", "y", "z"])?);
    let id = Timestamp(bytes.int_in_range(9..=12)?);
    let owner = ScopedKey::new("bob", bytes.choose(&["x", "y"])?).expect("a key");
    Ok(match bytes.int_in_range(0..=3)? {
        0 => Operation::new(owner, Star { id }),
        1 => Operation::new(owner, Unstar { id }),
        _ => post,
    })
}

fn query(bytes: &mut Unstructured<'_>) -> arbitrary::Result<Query> {
    let page = Page { limit: 2, before: None, after: None, ascending: bytes.arbitrary()? };
    let channel = ChannelName::new("general").expect("a name");
    Ok(match bytes.int_in_range(0..=3)? {
        0 => Query::Stars(ReadStars { channel, user: None, page }),
        1 => Query::Channels(ReadChannels { limit: 1, after: None }),
        2 => Query::Message(ReadMessage { id: Timestamp(bytes.int_in_range(9..=12)?) }),
        _ => Query::History(ReadHistory { channel, page }),
    })
}

fn event(bytes: &mut Unstructured<'_>, lone: &mut Lone) -> arbitrary::Result<()> {
    match bytes.int_in_range(0..=15)? {
        0 | 1 => lone.wait(*bytes.choose(&[0, 1, 100, 300, 1_000, 3_000, 11_000])?),
        2 => {
            let operation = write(bytes)?;
            lone.ask(|request| route::submit(request, operation));
        }
        3 => {
            let query = query(bytes)?;
            lone.ask(|request| route::query(request, query));
        }
        4 => {
            let voter = peer(bytes)?.voter;
            let on = bytes.arbitrary()?;
            let call =
                if bytes.arbitrary()? { OperatorRequest::Remove { voter } } else { OperatorRequest::Drain { on } };
            lone.ask(|request| route::operator(request, call));
        }
        5 => lone.hear(route::unreachable(&peer(bytes)?.address)),
        6 => lone.hear(route::watch_ended(&peer(bytes)?.address)),
        7 => {
            let to = bytes.int_in_range(0..=4)?;
            lone.hear(route::note(Note::HandOver { to: (to > 0).then_some(NodeId(to)) }));
        }
        8 => {
            lone.is_held = !lone.is_held;
            lone.settle();
        }
        9 => {
            lone.crash(bytes.int_in_range(0..=3)?);
            lone.start();
        }
        _ => {
            let peer_message = lone.pool.peer_message(bytes)?;
            if peer_message.from.address != lone.me().address {
                lone.open(peer_message);
            }
        }
    }
    Ok(())
}

fn run(data: &[u8]) -> arbitrary::Result<()> {
    let mut bytes = Unstructured::new(data);
    let mut lone = begin(&mut bytes)?;
    for _ in 0..EVENTS_MAX {
        if bytes.is_empty() || !lone.is_alive() {
            break;
        }
        event(&mut bytes, &mut lone)?;
    }
    Ok(())
}

fuzz_target!(|data: &[u8]| {
    let _ = run(data); // The run ends when the input is used up.
});
