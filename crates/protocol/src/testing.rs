//! Fixtures for the machines' tests: nodes, views, entries, and filters for effects.

use crate::change::{Cause, Decision, Suspicion, Symptom};
use crate::ids::{
    Address, Ballot, ClusterId, Hash, Incarnation, Index, Millis, NodeId, Now, Peer, Timestamp, ViewNumber, Voter,
    WitnessName,
};
use crate::log::{Batch, Entry};
use crate::machine::{Effect, Effects, Limits, Note, Setup, Timing};
use crate::message::PeerMessage;
use crate::operation::{LoggedOperation, Operation, ScopedKey};
use crate::status::NodeStatus;
use crate::storage::{Identity, PaxosState, Recovered, StorageRequest};
use crate::view::{Seat, View};
use lockstep_chat::{Action, ChannelName, FileId, Manifest, Post, SealFile, Text};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Data node `n`, at address `n`.
pub fn node(n: u32) -> Peer {
    Peer {
        voter: Voter::Replica(NodeId(n)),
        incarnation: Incarnation(u64::from(n)),
        address: Address::new(&n.to_string()),
    }
}

/// Witness `w{n}`, at address `w{n}`.
pub fn witness(n: u32) -> Peer {
    let name = format!("w{n}");
    let voter = Voter::Witness(WitnessName::new(&name));
    Peer { voter, incarnation: Incarnation(1_000 + u64::from(n)), address: Address::new(&name) }
}

/// `witnesses` is the number of witnesses, named from `w1` on.
pub fn view(number: u64, primary: u32, replicas: &[u32], witnesses: u32) -> View {
    View {
        cluster: ClusterId(7),
        number: ViewNumber(number),
        primary: NodeId(primary),
        replicas: replicas.iter().map(|n| (NodeId(*n), Seat::of(&node(*n)))).collect(),
        witnesses: (1..=witnesses).map(|n| (WitnessName::new(&format!("w{n}")), Seat::of(&witness(n)))).collect(),
        cause: Cause::new(Timestamp(0), NodeId(primary), Vec::new()).into(),
    }
}

/// Default settings for `me`.
pub fn setup(me: &Peer) -> Setup {
    Setup { me: me.clone(), seeds: Vec::new(), timing: Timing::default(), limits: Limits::default(), seed: 1 }
}

/// A disk that holds this view and nothing else.
pub fn recovered(me: &Peer, view: Option<View>) -> Recovered {
    Recovered {
        identity: Identity { voter: me.voter.clone(), incarnation: me.incarnation },
        vote: view.map(|view| PaxosState { view, promised: None, accepted: None }),
        committed: (Index(0), Hash::default()),
        served_in: ViewNumber(0),
        recent: Vec::new(),
        tail: Vec::new(),
        last_timestamp: Timestamp(0),
        members: Default::default(),
        version: crate::version::FIRST,
        has_backlog: false,
    }
}

/// The time `ms` after the start.
pub fn at(ms: u64) -> Now {
    Now { elapsed: Millis(ms), wall: Timestamp(1_700_000_000_000_000 + ms * 1_000) }
}

/// A post of `text` to channel `general`, by ada, under the key `text`.
pub fn post(text: &str) -> Operation {
    let channel = ChannelName::new("general").expect("a name");
    let action = Action::Post(Post { channel, text: Text::new(text).expect("a text"), create_channel: true });
    Operation::new(ScopedKey::new("ada", text).expect("a key"), action)
}

/// Seals a file whose bytes these nodes have flushed.
pub fn seal(holders: &[u64]) -> Operation {
    let manifest = Manifest::of(FileId(Timestamp(1)), b"bytes").into();
    let action = Action::SealFile(SealFile { manifest, holders: holders.into(), is_operator: false });
    Operation::new(ScopedKey::new("ada", &format!("seal-{}", holders.len())).expect("a key"), action)
}

/// An entry with one post.
pub fn entry(index: u64, prev_hash: Hash, text: &str) -> Arc<Entry> {
    entry_with(index, prev_hash, post(text))
}

pub fn entry_with(index: u64, prev_hash: Hash, operation: Operation) -> Arc<Entry> {
    let channel = ChannelName::new("general").expect("a name");
    let operation = LoggedOperation { operation, channel, at: Timestamp(index) };
    let batch =
        Batch::Operations { operations: vec![operation], keys_at: Timestamp(0), expire_keys_before: Timestamp(0) };
    Arc::new(Entry::new(Index(index), prev_hash, batch))
}

/// The peer messages to one address, in order.
pub fn sent_to(effects: &Effects, to: &Peer) -> Vec<PeerMessage> {
    let peer_message = |effect: &Effect| match effect {
        Effect::Send { to: address, message } if *address == to.address => Some(message.clone()),
        _ => None,
    };
    effects.as_slice().iter().filter_map(peer_message).collect()
}

/// All peer messages, with their addresses.
pub fn all_sent(effects: &Effects) -> Vec<(String, PeerMessage)> {
    let peer_message = |effect: &Effect| match effect {
        Effect::Send { to, message } => Some((to.to_string(), message.clone())),
        _ => None,
    };
    effects.as_slice().iter().filter_map(peer_message).collect()
}

pub fn notes(effects: &Effects) -> Vec<Note> {
    let note = |effect: &Effect| match effect {
        Effect::Tell(note) => Some(note.clone()),
        _ => None,
    };
    effects.as_slice().iter().filter_map(note).collect()
}

pub fn requests(effects: &Effects) -> Vec<StorageRequest> {
    let request = |effect: &Effect| match effect {
        Effect::Storage(request) => Some(request.clone()),
        _ => None,
    };
    effects.as_slice().iter().filter_map(request).collect()
}

/// The connection to the primary was reset at 1 ms.
pub fn suspicion() -> Suspicion {
    Suspicion { sign: Symptom::Reset, served_at: Millis(1), saw_start: true, noticed_at: Millis(1) }
}

/// The status that one machine reports.
pub fn observed(observe: impl FnOnce(&mut NodeStatus)) -> NodeStatus {
    let mut status = NodeStatus::default();
    observe(&mut status);
    status
}

/// A decision whose durations are all 0.
pub fn decision(promised: BTreeSet<Voter>, accepted: BTreeSet<Voter>) -> Decision {
    Decision {
        ballot: Ballot { round: 1, node: NodeId(3) },
        votes: 3,
        promised,
        accepted,
        suspect_ms: 0,
        trial_ms: 0,
        promise_ms: 0,
        accept_ms: 0,
        stalled_ms: 0,
    }
}

impl Effects {
    pub fn append(&mut self, more: Self) {
        more.into_iter().for_each(|effect| self.push(effect));
    }
}
