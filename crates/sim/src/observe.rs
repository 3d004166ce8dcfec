//! Checks the messages of nodes against their disks, and applied entries against the decided log.
//!
//! S1 to S5 depend on these rules:
//!
//! - A vote, a promise and an acceptance are durable before they are sent.
//! - A decided entry is on the disk of every replica of its view.
//! - A replica of an active view holds every entry that was decided earlier (section 2). So does a primary that begins
//!   to serve.
//! - The same holds for the bytes of the files in these entries.
//! - A replica with an older disk is exempt until it has caught up, but not if it serves as primary.
//!
//! Not here: S1 to S5 themselves (`checker.rs`).

use super::checker::Checker;
use super::node::{Mirror, Node, Request};
use super::trace::{Trace, Verbosity};
use lockstep_protocol::change::join;
use lockstep_protocol::ids::{Attempt, Hash, Index, RequestId, ViewNumber};
use lockstep_protocol::invariant::{Checked, Invariant, Violation, require};
use lockstep_protocol::machine::{Note, Timing};
use lockstep_protocol::message::{BallotAnswer, PeerMessage};
use lockstep_protocol::operation::Answer;
use lockstep_protocol::storage::{Recovered, StorageRequest};
use lockstep_protocol::view::View;
use std::sync::Arc;

pub(super) struct Observer<'a> {
    pub nodes: &'a mut [Node],
    pub checker: &'a mut Checker,
    pub trace: Option<&'a mut Trace>,
    /// Needed to check the durations in the records of view changes.
    pub timing: &'a Timing,
    /// Microseconds from the start of the run.
    pub now: u64,
}

impl Observer<'_> {
    pub(super) fn say(&mut self, node: usize, verbosity: Verbosity, text: impl FnOnce() -> String) {
        if let Some(trace) = self.trace.as_deref_mut() {
            let voter = &self.nodes[node].me.voter;
            trace.say(self.now, verbosity, || format!("{voter} {}", text()));
        }
    }

    /// Checks a peer message that a node sends.
    pub(super) fn sent(&mut self, node: usize, message: &PeerMessage) -> Checked {
        match message {
            PeerMessage::Prepare { view, attempt, entry, .. } => self.checker.prepared(*view, *attempt, entry),
            PeerMessage::Vote { view, attempt, index, refusal: None } => self.voted(node, *view, *attempt, *index),
            PeerMessage::Confirmed { view, refusal: None, .. } => self.check_no_next_view_accepted(node, *view),
            PeerMessage::Promised { view, ballot, answer: BallotAnswer::Yes(_) | BallotAnswer::YesWithLog(..) } => {
                let known = &self.nodes[node];
                require(known.mirror.promised(*view, *ballot), Invariant::NotDurable, || {
                    format!("{} promises {ballot} after view {view}, but this is not durable", known.me.voter)
                })
            }
            PeerMessage::Accepted { view, ballot, answer: BallotAnswer::Yes(_) } => {
                let known = &mut self.nodes[node];
                known.accepted_after = known.accepted_after.max(Some(*view));
                require(known.mirror.accepted(*view, *ballot), Invariant::NotDurable, || {
                    format!("{} accepts {ballot} after view {view}, but this is not durable", known.me.voter)
                })
            }
            PeerMessage::Commit { view, attempt, index, hash } => self.decided(node, *view, *attempt, *index, *hash),
            PeerMessage::Promise { view, .. } | PeerMessage::Accept { view, .. } => {
                self.nodes[node].campaigned = self.nodes[node].campaigned.max(*view);
                Ok(())
            }
            PeerMessage::EndSync { .. } => {
                let forgotten = &mut self.nodes[node].forgotten;
                (forgotten.entries, forgotten.files) = (false, false);
                Ok(())
            }
            PeerMessage::Committed { index, .. } => {
                self.nodes[node].forgotten.entries &= *index < self.checker.log.last();
                Ok(())
            }
            // Nothing to compare: these neither promise nor decide.
            _ => Ok(()),
        }
    }

    fn voted(&self, node: usize, view: ViewNumber, attempt: Attempt, index: Index) -> Checked {
        let known = &self.nodes[node];
        // A committed entry is never replaced, so the new attempt need not be durable.
        let is_decided = self.checker.entries.get(&(view, attempt)).is_some_and(|entry| {
            let decided = self.checker.log.get(index).is_some_and(|slot| slot.hash == entry.hash);
            // A node with an older disk may learn of the commit while it still writes the entry.
            decided && (known.mirror.holds(index, entry.hash) || known.forgotten.files)
        });
        require(is_decided || known.mirror.voted(view, attempt, index), Invariant::NotDurable, || {
            format!("the vote of {} for slot {index} (view {view}, attempt {attempt}) is not durable", known.me.voter)
        })?;
        self.check_no_next_view_accepted(node, view)
    }

    fn check_no_next_view_accepted(&self, node: usize, view: ViewNumber) -> Checked {
        let known = &self.nodes[node];
        require(known.accepted_after.is_none_or(|accepted_after| accepted_after < view), Invariant::Lacks, || {
            format!("{} votes or confirms in view {view}, although it accepted a next view", known.me.voter)
        })
    }

    fn decided(&mut self, node: usize, view: ViewNumber, attempt: Attempt, index: Index, hash: Hash) -> Checked {
        if !self.checker.decided((view, attempt), index, hash)? {
            return Ok(());
        }
        self.say(node, Verbosity::Story, || format!("decides slot {index} {hash} in view {view}"));
        for known in self.nodes.iter().filter(|known| known.is_data() && !known.forgotten.entries) {
            let acts_in = known.mirror.vote.as_ref().map(|vote| &vote.view).filter(|theirs| theirs.number > view);
            let concerns = acts_in.or(self.checker.views.get(view)).is_some_and(|view| view.lists_replica(&known.me));
            require(!concerns || known.mirror.holds(index, hash), Invariant::Lacks, || {
                format!("slot {index} is decided as {hash} in view {view}, and {} does not hold it", known.me.voter)
            })?;
            if concerns {
                self.has_files(known, |sealed_at| sealed_at == index)?;
            }
        }
        Ok(())
    }

    /// S1: a replica has the bytes of each file that one of these entries has sealed, unless the file is removed.
    fn has_files(&self, node: &Node, is_due: impl Fn(Index) -> bool) -> Checked {
        let lacking = self.checker.oracle.uploads.sealed().find(|(index, name)| is_due(*index) && !node.has_copy(name));
        require(lacking.is_none() || node.forgotten.files, Invariant::Lost, || {
            format!("the replica {} lacks the file {lacking:?}", node.me.voter)
        })
    }

    /// Checks a note between the machines of a node.
    pub(super) fn note(&mut self, node: usize, note: &Note) -> Checked {
        let Some(process) = self.nodes[node].process.as_mut() else { return Ok(()) };
        match note {
            Note::ViewChanged { view } => self.acts_in(node, view),
            Note::Serving { view } => {
                process.serving = Some(*view);
                self.say(node, Verbosity::Story, || format!("serves in view {view}"));
                // The coordinator may learn last that its view is over. No quorum confirms that view any more. The node
                // may already have dropped its log for a snapshot.
                let is_over = self.nodes[node].mirror.view() > *view;
                if is_over { Ok(()) } else { self.lacks_nothing(node, view.next(), Invariant::Lost) }
            }
            Note::NotServing { view, .. } => {
                process.serving = None;
                self.say(node, Verbosity::Story, || format!("stops serving in view {view}"));
                Ok(())
            }
            // The other notes are checked when they lead to a peer message or a write.
            _ => Ok(()),
        }
    }

    fn acts_in(&mut self, node: usize, view: &Arc<View>) -> Checked {
        self.checker.view(view, self.timing)?;
        let known = &mut self.nodes[node];
        if let Some(process) = known.process.as_mut() {
            process.known.learn(view);
            process.serving = None;
        }
        let voter = &known.me.voter;
        require(known.mirror.view() >= view.number, Invariant::NotDurable, || {
            format!("{voter} acts in view {}, which is not on its disk", view.number)
        })?;
        self.say(node, Verbosity::Story, || format!("acts in view {}", brief(view)));
        let is_listed = view.lists_replica(&self.nodes[node].me);
        if is_listed && !self.nodes[node].forgotten.entries {
            self.lacks_nothing(node, view.number, Invariant::Lacks)
        } else {
            Ok(())
        }
    }

    fn lacks_nothing(&self, node: usize, view: ViewNumber, rule: Invariant) -> Checked {
        let known = &self.nodes[node];
        self.has_files(known, |index| self.checker.log.get(index).is_some_and(|slot| slot.view < view))?;
        let lacking = self.checker.log.lacking(view, |index, hash| known.mirror.holds(index, hash));
        let Some(index) = lacking else { return Ok(()) };
        let what = format!("{} acts in view {}, and lacks slot {index}", known.me.voter, known.mirror.view());
        Err(Violation::new(rule, what))
    }

    /// Updates the mirror, and checks the applied entries.
    pub(super) fn served(&mut self, node: usize, requests: &[StorageRequest]) -> Checked {
        let known = &mut self.nodes[node];
        for request in requests {
            for entry in known.mirror.served(request) {
                self.checker.log.applied(&known.me.voter, entry.index, entry.hash)?;
            }
        }
        let Some(process) = known.process.as_ref() else { return Ok(()) };
        let (applied, hash) = process.storage.applied();
        known.mirror.applied = applied;
        if applied > Index(0) { self.checker.log.applied(&known.me.voter, applied, hash) } else { Ok(()) }
    }

    /// Checks the answer to a request, and returns the request.
    pub(super) fn answered(&mut self, node: usize, id: RequestId, answer: &Answer) -> Result<Request, Violation> {
        let known = &mut self.nodes[node];
        let Some(request) = known.process.as_mut().and_then(|process| process.requests.remove(&id)) else {
            let what = format!("{} answers request {id}, which is not pending: {answer:?}", known.me.voter);
            return Err(Violation::new(Invariant::Unasked, what));
        };
        self.say(node, Verbosity::Call, || format!("answers call {:?}: {answer:?}", request.call));
        self.checker.answered(&request.asked, answer)?;
        Ok(request)
    }

    /// Checks the state that a restart found.
    pub(super) fn recovered(&mut self, node: usize, found: &Recovered) -> Checked {
        let (applied, hash) = found.committed;
        let known = &mut self.nodes[node];
        if applied > Index(0) {
            self.checker.log.applied(&known.me.voter, applied, hash)?;
        }
        require(found.identity.incarnation == known.me.incarnation, Invariant::Stopped, || {
            format!("{} finds the disk of another incarnation", known.me.voter)
        })?;
        known.mirror = Mirror::recovered(found);
        Ok(())
    }
}

/// A view on one line.
pub(super) fn brief(view: &View) -> String {
    let (replicas, witnesses) = (join(view.replicas.keys(), " "), join(view.witnesses.keys(), " "));
    let (number, primary, cause) = (view.number, view.primary, &view.cause);
    format!("{number}: primary {primary}, replicas {replicas}, witnesses {witnesses} ({cause})")
}
