//! This node's promises: the end of its log, its votes (R-4..R-9) and its ballots. A witness has no log.
//!
//! After it accepts a next view, a replica must not vote on entries. So votes and ballots both live here, and
//! reach the disk through one queue. Every yes is durable before it is sent.
//!
//! This file tracks the view in force, and holds back `Prepare`, `Commit` and `Confirm` of a later view. `slots.rs`
//! judges entries, `voting.rs` votes on them, and `ballots.rs` votes on next views. `rollback.rs` decides whether the
//! log is complete enough to lead.
//!
//! Not here: the primary's role (`coordinator.rs`), and failure detection (`heartbeat.rs`).
//!
//! Source: Lamport, "Paxos Made Simple", 2001, for ballots; Gray, Lamport, "Consensus on Transaction Commit", 2006, for
//! a vote that is durable at the voter.

mod ballots;
mod rollback;
mod slots;
#[cfg(test)]
mod tests;
mod voting;

use crate::change::{Symptom, join};
use crate::ids::{Address, Ballot, Millis, Now, Peer, SessionId, ViewNumber, WriteId};
use crate::log::Entry;
use crate::machine::{Effects, Input, Machine, Note, Setup, misrouted};
use crate::member::Members;
use crate::message::{PeerMessage, PeerMessage as P};
use crate::status::{NodeStatus, Role};
use crate::storage::{PaxosState, Recovered, StorageEvent, StorageRequest};
use crate::view::View;
use rollback::{Completeness, WAITS_WHILE_BEHIND};
use slots::LogTail;
use std::collections::BTreeMap;
use std::sync::Arc;
use voting::{LockWait, Prepare};

/// The limit on held messages of a later view. Further messages are dropped, and their senders retry.
const DEFERRED_MAX: usize = 32;

/// The action to take once a write is durable.
#[derive(Clone, Debug)]
enum AfterWrite {
    /// The view comes into force.
    Adopt(View),
    /// A ballot is answered, if `view` is still in force.
    Reply { to: Address, view: ViewNumber, message: PeerMessage },
    /// A vote is cast, if the slot still holds what was written.
    Vote(Prepare),
    /// The write only tests the disk.
    Nothing,
}

#[derive(Clone, Debug)]
pub struct Replica {
    me: Peer,
    lock_timeout_ms: u64,
    started: bool,
    view: Option<Arc<View>>,
    /// May be ahead of the disk. It rules out lower ballots at once, but the answer `Outbid` waits for the flush.
    promised: Option<Ballot>,
    accepted: Option<(Ballot, View)>,
    /// The decided view that is being made durable.
    adopting: Option<View>,
    suspects: Option<Symptom>,
    diverged: bool,
    slots: LogTail,
    completeness: Completeness,
    /// The entry whose locks this node waits for.
    waiting: Option<LockWait>,
    /// Committed entries, in order, that the store will be asked to apply, at `apply_at` or earlier.
    unapplied: Vec<Arc<Entry>>,
    apply_at: Option<Millis>,
    /// Counts acquisitions of locks.
    last_lock: u64,
    /// The recovered members, kept until `start` announces them.
    members: Members,
    version: u16,
    writes: BTreeMap<WriteId, AfterWrite>,
    last_write: WriteId,
    deferred: Vec<Input>,
}

impl Replica {
    /// A replica, or a witness, with what its disk holds; its first `tick` puts the recovered view into force.
    pub fn new(setup: &Setup, recovered: &Recovered) -> Self {
        let vote = recovered.vote.clone();
        let (promised, accepted) = vote.as_ref().map_or((None, None), |vote| (vote.promised, vote.accepted.clone()));
        Self {
            me: setup.me.clone(),
            lock_timeout_ms: setup.timing.lock_timeout_ms,
            started: false,
            view: vote.map(|vote| Arc::new(vote.view)),
            promised,
            accepted,
            adopting: None,
            suspects: None,
            diverged: false,
            slots: LogTail::new(recovered),
            completeness: Completeness::new(recovered),
            waiting: None,
            unapplied: Vec::new(),
            apply_at: None,
            last_lock: 0,
            members: recovered.members.clone(),
            version: recovered.version,
            writes: BTreeMap::new(),
            last_write: WriteId(0),
            deferred: Vec::new(),
        }
    }

    fn view_number(&self) -> ViewNumber {
        self.view.as_ref().map_or(ViewNumber(0), |view| view.number)
    }

    fn write_paxos_state(&mut self, vote: PaxosState, after: AfterWrite, out: &mut Effects) {
        assert!(vote.view.number >= self.view_number(), "the view on disk never goes back (section 2)");
        assert!(self.view.as_ref().is_none_or(|view| view.cluster == vote.view.cluster), "a node keeps its cluster");
        let write = self.remember_write(after);
        out.storage(StorageRequest::WritePaxosState { write, vote })
    }

    fn remember_write(&mut self, after: AfterWrite) -> WriteId {
        self.last_write = self.last_write.next();
        self.writes.insert(self.last_write, after);
        self.last_write
    }

    /// The vote for the next view, as it should be on disk.
    fn vote_record(&self, view: &View) -> PaxosState {
        PaxosState { view: view.clone(), promised: self.promised, accepted: self.accepted.clone() }
    }

    /// Section 2: only a decided view is ever acted on, and it is made durable first.
    fn on_learnt(&mut self, view: View, out: &mut Effects) {
        let rivals = [self.view.as_deref(), self.adopting.as_ref()];
        for rival in rivals.into_iter().flatten() {
            if rival.number == view.number && *rival != view {
                return out
                    .halt(format!("two different views have the number {}: {rival:?} and {view:?}", view.number));
            }
            if rival.cluster != view.cluster || rival.number >= view.number {
                return;
            }
        }
        self.adopting = Some(view.clone());
        let record = PaxosState { view: view.clone(), promised: None, accepted: None };
        self.write_paxos_state(record, AfterWrite::Adopt(view), out)
    }

    fn adopt(&mut self, now: Now, view: View, out: &mut Effects) {
        if self.view_number() >= view.number {
            return; // This view or a later one is already in force.
        }
        if self.adopting.as_ref().is_some_and(|adopting| adopting.number == view.number) {
            self.adopting = None;
        }
        self.promised = None;
        self.accepted = None;
        self.suspects = None;
        let may_lead = self.completeness.enter_view(&view, self.view_number()) && !self.is_behind();
        let view = Arc::new(view);
        self.view = Some(view.clone());
        self.apply_committed(out);
        out.log(format!("view {}: {}", view.number, describe(&view)));
        if self.diverged && !view.lists(&self.me) {
            self.diverged = false;
            out.notify(Note::Diverged); // First, so that the joiner asks only once, for all data.
        }
        out.notify(Note::ViewChanged { view: view.clone() });
        self.reset_locks(&view, out);
        if view.is_primary(&self.me) && may_lead {
            self.lead(view, out);
        } else if view.is_primary(&self.me) {
            // the view may have been meant for an earlier process with a newer disk.
            out.notify(Note::NotServing { view: view.number, can_lead: true });
        }
        for input in std::mem::take(&mut self.deferred) {
            self.on_input(now, input, out);
        }
    }

    fn lead(&self, view: Arc<View>, out: &mut Effects) {
        assert!(self.unapplied.is_empty(), "the store gets all committed entries before this node leads (R-16)");
        let tail = self.entries_to_inherit();
        let last_timestamp =
            tail.iter().filter_map(|entry| entry.last_timestamp()).fold(self.slots.last_timestamp, Ord::max);
        out.notify(Note::Lead { view, tail, committed: self.slots.committed, last_timestamp });
    }

    /// Holds back a message of a later view.
    fn defer(&mut self, input: Input) {
        if self.deferred.len() < DEFERRED_MAX && !self.deferred.contains(&input) {
            self.deferred.push(input);
        }
    }

    fn suspect(&mut self, view: ViewNumber, sign: Option<Symptom>) {
        if view == self.view_number() {
            self.suspects = sign;
        }
    }

    /// Section 11: sends the view to a peer that is behind, or asks a peer that is ahead.
    fn on_view_mismatch(&self, from: &Peer, theirs: ViewNumber, out: &mut Effects) {
        let adopting = self.adopting.as_ref().map_or(ViewNumber(0), |view| view.number);
        match &self.view {
            Some(view) if theirs < view.number => self.send_view(from, out),
            Some(_) if theirs > self.view_number() && theirs > adopting => {
                out.send(&from.address, PeerMessage::AskView)
            }
            Some(_) | None => {}
        }
    }

    fn send_view(&self, from: &Peer, out: &mut Effects) {
        if let Some(view) = &self.view {
            out.send(&from.address, PeerMessage::ViewIs { view: view.as_ref().clone() });
        }
    }

    fn on_durable(&mut self, now: Now, write: WriteId, out: &mut Effects) {
        match self.writes.remove(&write) {
            Some(AfterWrite::Adopt(view)) => self.adopt(now, view, out),
            Some(AfterWrite::Reply { to, view, message }) if view == self.view_number() => out.send(&to, message),
            Some(AfterWrite::Vote(prepare)) => self.on_logged(&prepare, out),
            Some(AfterWrite::Reply { .. } | AfterWrite::Nothing) | None => {}
        }
    }

    /// writes the vote again. Without other writes under way, the vote in memory is the one on disk.
    fn test_disk(&mut self, out: &mut Effects) {
        if self.writes.is_empty()
            && self.adopting.is_none()
            && let Some(view) = self.view.clone()
        {
            self.write_paxos_state(self.vote_record(&view), AfterWrite::Nothing, out);
        }
    }

    /// whether a later view is known or accepted, in memory or on disk.
    fn on_ask_accepted(&self, view: ViewNumber, session: SessionId, out: &mut Effects) {
        let accepted = self.accepted.is_some() || self.adopting.is_some() || self.view_number() != view;
        out.notify(Note::HasAccepted { view, session, accepted })
    }

    /// Section 9: puts the recovered state into force. The primary's role does not survive a restart (section 2).
    fn start(&mut self, out: &mut Effects) {
        let members = std::mem::take(&mut self.members);
        if !members.is_empty() {
            out.notify(Note::Members { members });
            out.notify(Note::Version { version: self.version });
        }
        let Some(view) = self.view.clone() else { return };
        out.notify(Note::ViewChanged { view: view.clone() });
        self.log_position(out);
        self.reset_locks(&view, out);
        if view.is_primary(&self.me) {
            out.notify(Note::NotServing { view: view.number, can_lead: true });
        }
    }

    fn log_position(&self, out: &mut Effects) {
        out.notify(Note::LogPosition { log_end: self.slots.end().0, committed: self.slots.committed })
    }
}

fn describe(view: &View) -> String {
    let replicas = join(view.replicas.keys(), ", ");
    let witnesses = if view.witnesses.is_empty() { "none".to_owned() } else { join(view.witnesses.keys(), ", ") };
    format!("primary {}, replicas {replicas}, witnesses {witnesses}: {}", view.primary, view.cause)
}

impl Machine for Replica {
    fn on_input(&mut self, now: Now, input: Input, out: &mut Effects) {
        match input {
            Input::Peer(_, P::Prepare { view, .. } | P::Commit { view, .. } | P::Confirm { view, .. })
                if view > self.view_number() =>
            {
                self.defer(input)
            }
            Input::Peer(from, P::Prepare { view, attempt, entry, commit_index }) => {
                self.on_prepare(now, Prepare { from, view, attempt, entry, commit_index }, out)
            }
            Input::Peer(from, P::Commit { view, attempt, index, hash }) => {
                if self.on_commit(now, index, hash, out) {
                    out.send(&from.address, PeerMessage::Committed { view, attempt, index });
                }
            }
            Input::Peer(from, P::Confirm { view, round }) => self.on_confirm(&from, view, round, out),
            Input::Peer(from, P::Trial { view, campaign }) => self.on_trial(&from, view, campaign, out),
            Input::Peer(from, P::Promise { view, ballot }) => self.on_promise(&from, view, ballot, false, out),
            Input::Peer(from, P::PromiseWithEntries { view, ballot }) => {
                self.on_promise(&from, view, ballot, true, out)
            }
            Input::Peer(from, P::Accept { view, ballot, proposal }) => {
                self.on_accept(&from, view, ballot, proposal, out)
            }
            Input::Peer(from, P::AskView) => {
                self.send_commit_point(&from, out);
                self.send_view(&from, out)
            }
            Input::Peer(_, P::CommittedIs { view, committed }) => self.on_committed_is(view, committed, out),
            Input::ViewMismatch { from, view } => self.on_view_mismatch(&from, view, out),
            Input::Note(Note::Learnt { view }) => self.on_learnt(view, out),
            Input::Storage(StorageEvent::Durable { write, .. }) => self.on_durable(now, write, out),
            Input::Storage(StorageEvent::Applied { index, .. }) => self.slots.applied = self.slots.applied.max(index),
            Input::Storage(StorageEvent::ViewApplied { view }) => self.slots.applied_view = view,
            Input::Note(Note::Version { version }) => self.version = version,
            Input::Note(Note::Proposed { view }) => self.completeness.proposed = Some(view),
            Input::Note(Note::LogReported { log }) => self.on_log_reported(now, log, out),
            Input::Note(Note::Granted { owner }) => self.on_granted(owner, out),
            Input::Note(Note::Suspected { view, suspicion }) => self.suspect(view, Some(suspicion.sign)),
            Input::Note(Note::Trusted { view }) => self.suspect(view, None),
            Input::Note(Note::CommitSeen { index, hash }) => self.on_commit_seen(now, index, hash, out),
            Input::Note(Note::AskAccepted { view, session }) => self.on_ask_accepted(view, session, out),
            Input::Note(Note::SyncBegan { from }) => self.on_sync_began(from, out),
            Input::Note(Note::Synced { index, hash, last_timestamp }) => {
                self.on_synced((index, hash), last_timestamp, out)
            }
            Input::Note(Note::TestDisk) => self.test_disk(out),
            other => misrouted(&other),
        }
    }

    fn deadline(&self) -> Option<Millis> {
        if !self.started {
            return Some(Millis(0));
        }
        let waits = self.waiting.as_ref().map(|waiting| waiting.until);
        waits.into_iter().chain(self.apply_at).min()
    }

    fn on_deadline(&mut self, now: Now, out: &mut Effects) {
        if !self.started {
            self.started = true;
            return self.start(out);
        }
        self.on_apply_deadline(now, out);
        self.on_lock_deadline(now, out);
    }

    fn check(&self) {
        let number = self.view_number();
        if let Some((ballot, next)) = &self.accepted {
            assert!(self.promised >= Some(*ballot), "an accepted ballot is also promised (R-14)");
            assert_eq!(next.number, number.next(), "a voter accepts only the next view (R-14)");
        }
        assert!(self.promised.is_none() || self.view.is_some(), "only a voter of a view promises (R-13)");
        assert!(self.adopting.as_ref().is_none_or(|view| view.number > number), "view numbers only grow");
        assert!(self.deferred.len() <= DEFERRED_MAX, "messages of later views are bounded");
        assert_eq!(self.unapplied.is_empty(), self.apply_at.is_none(), "committed entries are due to be applied");
        let (mut index, mut hash) = self.slots.committed;
        assert!(self.unapplied.last().is_none_or(|entry| entry.index == index), "only committed entries are applied");
        for entry in self.slots.tail.iter().map(|slot| &slot.entry) {
            assert_eq!((entry.index, entry.prev_hash), (index.next(), hash), "the log is one chain (section 4)");
            (index, hash) = (entry.index, entry.hash);
        }
    }

    fn observe(&self, status: &mut NodeStatus) {
        status.view.clone_from(&self.view);
        status.log_end = self.slots.end().0;
        status.commit_index = self.slots.committed.0;
        status.applied = self.slots.applied;
        status.role = match &self.view {
            _ if self.me.voter.node().is_none() => Role::Witness,
            None => Role::Waiting,
            Some(view) if view.lists(&self.me) => Role::Replica,
            Some(_) => Role::Syncing,
        };
        if status.role == Role::Replica && self.is_behind() {
            status.waiting_for = WAITS_WHILE_BEHIND.to_owned().into();
        }
    }
}
