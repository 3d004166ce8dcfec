//! Counts the corner cases that a run reaches.
//!
//! Not here: their names (`coverage.rs`).

use super::checker::Asked;
use super::coverage::Case;
use super::world::World;
use lockstep_chat::Action;
use lockstep_protocol::change::{Leave, LeaveCause, Reason};
use lockstep_protocol::ids::{ViewNumber, Voter};
use lockstep_protocol::log::Batch;
use lockstep_protocol::machine::Note;
use lockstep_protocol::message::{BallotAnswer, PeerMessage, SyncFrom};
use lockstep_protocol::operation::{Answer, LoggedOperation, OperationError};
use lockstep_protocol::storage::Recovered;
use lockstep_protocol::view::View;

impl World {
    pub(super) fn count_packet(&mut self, (from, to): (usize, usize), message: &PeerMessage) {
        match message {
            PeerMessage::Promised { answer: BallotAnswer::Outbid(_), .. }
            | PeerMessage::Accepted { answer: BallotAnswer::Outbid(_), .. } => self.coverage.add(Case::Outbids),
            // A candidate sends `Accept` to itself first. A copy, sent while its disk is slow, comes here too.
            PeerMessage::Accept { view, proposal, .. } if from == to => self.count_proposal(from, *view, proposal),
            PeerMessage::SyncOk { from, .. } => {
                self.coverage.add(Case::JoinsBegun);
                self.coverage.add_if(matches!(from, SyncFrom::Snapshot { .. }), Case::JoinsWithSnapshot);
            }
            PeerMessage::PromiseWithEntries { .. } => self.coverage.add(Case::EntriesFetched),
            PeerMessage::TakeOver { .. } => self.coverage.add(Case::TakeOvers),
            PeerMessage::Prepare { entry, .. } if from == to => match &entry.batch {
                Batch::Abort { .. } => self.coverage.add(Case::Aborts),
                Batch::Upgrade(_) => self.coverage.add(Case::Upgrades),
                Batch::Operations { operations, .. } => {
                    for LoggedOperation { operation, .. } in operations.iter() {
                        let is_scheduled =
                            matches!(&operation.action, Action::RichPost(rich) if rich.ticket().is_some());
                        self.coverage.add_if(is_scheduled, Case::ScheduledPosts);
                        self.coverage
                            .add_if(matches!(operation.action, Action::RemoveChannel(_)), Case::RemovedChannels);
                    }
                }
                Batch::View(_) | Batch::ViewStats(_) | Batch::Remove(_) => {}
            },
            _ => {} // No corner case.
        }
    }

    fn count_proposal(&mut self, candidate: usize, view: ViewNumber, proposal: &View) {
        let is_own = self.nodes[candidate].me.voter == Voter::Replica(proposal.cause.asked_by);
        self.coverage.add_if(!is_own, Case::AcceptedTakenOver);
        let known = self.proposals.entry(view).or_default();
        if !known.contains(proposal) {
            self.coverage.add_if(!known.is_empty(), Case::ViewsWhileAnotherIsDecided);
            known.push(proposal.clone());
        }
    }

    /// Must be called before the note is delivered or observed.
    pub(super) fn count_note(&mut self, note: &Note) {
        match note {
            Note::ViewChanged { view } => self.count_view(view),
            Note::Lead { tail, .. } if !tail.is_empty() => self.coverage.add(Case::Inherited),
            Note::Behind { .. } => self.coverage.add(Case::RollbacksNoticed),
            Note::NotServing { can_lead: false, .. } => self.coverage.add(Case::StepDowns),
            _ => {} // No corner case.
        }
    }

    /// Counts a view only when the first node adopts it.
    fn count_view(&mut self, view: &View) {
        let Some(before) = self.checker.views.last().filter(|before| before.number < view.number) else { return };
        let joined = view.replica_peers().filter(|peer| !before.lists(peer)).count();
        let listed = view.voters().filter(|peer| peer.voter.node().is_none() && !before.lists(peer)).count();
        let reasons = &view.cause.reasons;
        let hands_over = reasons.iter().any(|reason| matches!(reason, Reason::HandedOver { .. }));
        let is_slow = |reason: &Reason| {
            matches!(reason, Reason::SetOffline { fault: LeaveCause::Late { .. } | LeaveCause::Lagging { .. }, .. })
        };
        let is_slow = reasons.iter().any(is_slow);
        self.coverage.add(Case::Views);
        self.coverage.add_if(joined > 0, Case::JoinsFinished);
        self.coverage.add_if(listed > 0, Case::WitnessesListed);
        self.coverage.add_if(hands_over, Case::HandOvers);
        self.coverage.add_if(is_slow, Case::SetOfflineSlow);
        let lags = |reason: &Reason| matches!(reason, Reason::HandedOver { leaves: Some(Leave::Lags(_)), .. });
        self.coverage.add_if(reasons.iter().any(lags), Case::SlowPrimaries);
        self.coverage.add_if(view.learners().next().is_some(), Case::Probations);
    }

    pub(super) fn count_recovered(&mut self, found: &Recovered) {
        self.coverage.add_if(!found.tail.is_empty(), Case::RestartsWithTail);
        self.coverage
            .add_if(found.vote.as_ref().is_some_and(|vote| vote.accepted.is_some()), Case::RestartsWithAccepted);
    }

    /// Must be called before the process dies.
    pub(super) fn count_death(&mut self, node: usize) {
        let Some(process) = self.nodes[node].process.as_ref() else { return };
        let is_source = process.serving.is_some() && process.status().sync.is_some();
        self.coverage.add(Case::Crashes);
        self.coverage.add_if(is_source, Case::JoinsWhileThePrimaryDies);
    }

    /// Called once, at the end of the run.
    pub(super) fn count_removals(&mut self) {
        for _ in 0..self.checker.oracle.access.removals() {
            self.coverage.add(Case::MembersRemoved);
        }
    }

    pub(super) fn count_refusal(&mut self, asked: &Asked, answer: &Answer) {
        let user = match asked {
            Asked::Write { operation, .. } => Some(&operation.owner.user),
            Asked::Read { query, .. } => query.split().0.map(|caller| &caller.user),
            Asked::Operator(_) => None,
        };
        if let (Some(user), Answer::Failed(OperationError::ChannelNotFound { channel })) = (user, answer)
            && self.checker.oracle.access.is_former(channel, user)
        {
            self.coverage.add(Case::FormerMembersRefused);
        }
    }
}
