//! Collects the replicas' logs in phase 1, so that an older disk never overrules an intact one.
//!
//! When all machines start together, the one with the older disk may be the first. So a candidate whose log has not
//! been verified since its start waits for the other data nodes, and fetches their entries in doubt. An ordinary
//! failover does neither.
//!
//! Not here: judging this node's own log (`replica/rollback.rs`).

use super::{Campaign, Run, Stage};
use crate::ids::{Address, Millis, Now, Peer, Voter};
use crate::log_report::LogReport;
use crate::machine::Effects;
use crate::message::PeerMessage;
use crate::view::View;
use std::collections::BTreeSet;

/// The wait for the other data nodes after a restart. Each view has only one, or two candidates that cannot reach each
/// other would keep outbidding the one that waits.
#[derive(Clone, Debug)]
pub(super) struct RestartWait {
    until: Millis,
    /// The members outside the view that have not answered yet. They may be the replicas of a later view.
    silent: BTreeSet<Address>,
}

impl Campaign {
    /// This node's log, if it is not verified. A primary has already compared its log in its election.
    fn unverified_log(&self) -> Option<&LogReport> {
        self.run.as_ref()?.logs.get(&self.me.voter).filter(|own| !own.is_verified && !self.goals.as_primary)
    }

    /// Phase 1 begins to ask the other voters.
    pub(super) fn begin_restart_wait(&mut self, now: Now, view: &View) {
        let (true, Some(run)) = (self.unverified_log().is_some(), &mut self.run) else { return };

        let is_outside = |address: &Address| *address != self.me.address && view.voter_at(address).is_none();
        let wait = self.restart_wait.get_or_insert_with(|| RestartWait {
            until: now.elapsed.plus(self.timing.restart_timeout_ms),
            silent: self.members.data_addresses().filter(is_outside).collect(),
        });
        run.deadline = run.deadline.max(wait.until);
    }

    /// The wait that the running campaign has to observe, if any.
    fn current_restart_wait(&self) -> Option<&RestartWait> {
        let is_gathering = self.run.as_ref().is_some_and(|run| run.stage == Stage::Promise);
        if is_gathering && self.unverified_log().is_some() { self.restart_wait.as_ref() } else { None }
    }

    /// A refused connection does not end the wait, because that process may be about to start.
    pub(super) fn awaits_data_nodes(&self, now: Now, view: &View, run: &Run) -> bool {
        let have_promised = view.replica_peers().all(|peer| run.yes.contains(&peer.voter));
        self.current_restart_wait()
            .is_some_and(|wait| now.elapsed < wait.until && !(have_promised && wait.silent.is_empty()))
    }

    pub(super) fn ask_members_for_view(&self, out: &mut Effects) {
        for address in self.current_restart_wait().iter().flat_map(|wait| &wait.silent) {
            out.send(address, PeerMessage::AskView);
        }
    }

    /// A later view does not count as an answer. It ends the campaign when it comes into force.
    pub(super) fn on_view_is(&mut self, now: Now, from: &Peer, theirs: &View, out: &mut Effects) {
        if self.view.as_ref().is_some_and(|view| theirs.number <= view.number)
            && self.restart_wait.as_mut().is_some_and(|wait| wait.silent.remove(&from.address))
            && self.current_restart_wait().is_some()
        {
            self.advance(now, out);
        }
    }

    /// Records the log in a promise, and returns whether the promise counts. After a restart, it does not count until
    /// this node has all of the voter's entries in doubt.
    pub(super) fn on_log(&mut self, from: &Peer, log: LogReport, out: &mut Effects) -> bool {
        let needs_entries = self.unverified_log().is_some_and(|own| own.needs_entries_of(&log));
        let (Some(view), Some(run)) = (&self.view, &mut self.run) else { return false };
        if needs_entries && !run.yes.contains(&from.voter) {
            run.fetching.insert(from.voter.clone());
            out.send(&from.address, PeerMessage::PromiseWithEntries { view: view.number, ballot: run.ballot });
            return false;
        }

        run.fetching.remove(&from.voter);
        // Only this node's first report is sure to be older than those of the others.
        run.logs.entry(from.voter.clone()).or_insert(log);
        true
    }

    /// Whether the next primary of a hand-over lacks an entry that this node had committed before it asked.
    pub(super) fn is_successor_behind(&self, run: &Run) -> bool {
        let successor = self.goals.primary.and_then(|next| run.logs.get(&Voter::Replica(next)));
        successor.zip(run.logs.get(&self.me.voter)).is_some_and(|(theirs, own)| theirs.lacks(&own.committed))
    }
}
