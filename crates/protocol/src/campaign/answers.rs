//! Handles the answers to a candidate's trial, ballot and proposal, and unreachable voters.
//!
//! An answer counts only in the trial or Paxos phase that asked for it. Late symptoms and acceptances go to `stats.rs`.
//!
//! Not here: moving to the next stage (`campaign.rs`).

use super::{Campaign, Run, Stage};
use crate::ids::{Address, Now, Peer, ViewNumber, Voter};
use crate::machine::{Effects, Input, Note, misrouted};
use crate::message::{BallotAnswer, PeerMessage};

const PHASE_1: [Stage; 2] = [Stage::PromiseSelf, Stage::Promise];
const PHASE_2: [Stage; 2] = [Stage::AcceptSelf, Stage::Accept];

impl Campaign {
    pub(super) fn on_answer(&mut self, now: Now, from: Peer, message: PeerMessage, out: &mut Effects) {
        let is_own = from.voter == self.me.voter;
        let (view, ballot, answer, stages) = match message {
            PeerMessage::TrialAnswer { view, campaign, willing, promised, sign } => {
                let Some(run) = self.run_for(&from, view).filter(|run| run.campaign == campaign) else { return };
                run.alive.insert(from.voter.clone());
                run.stats.seen.extend(sign.map(|sign| (from.voter.clone(), sign)));
                if run.stage != Stage::Trial {
                    return;
                }
                // A lower node's election may start this trial before this node suspects the primary. This node then
                // says no, but may still lead.
                run.is_unfit |= is_own && !willing && sign.is_some();
                run.answered.insert(from.voter.clone());
                let side = if willing { &mut run.yes } else { &mut run.no };
                side.insert(from.voter);
                self.round = self.round.max(promised.map_or(0, |ballot| ballot.round));
                return self.advance(now, out);
            }
            PeerMessage::Promised { view, ballot, answer } => (view, ballot, answer, PHASE_1),
            PeerMessage::Accepted { view, ballot, answer } => (view, ballot, answer, PHASE_2),
            other => misrouted(&Input::Peer(from, other)),
        };
        if let (Some(closed), BallotAnswer::Yes(_), PHASE_2) = (&mut self.decided, &answer, stages) {
            closed.accepted_late(&from, view, ballot);
        }
        if let BallotAnswer::YesWithLog(_, log) = &answer
            && !is_own
            && self.run_for(&from, view).is_some()
        {
            out.notify(Note::LogReported { log: log.as_ref().clone() }); // A late report still shows that this node is behind.
        }
        let is_asked = |run: &&mut Run| run.ballot == ballot && stages.contains(&run.stage);
        if self.run_for(&from, view).filter(is_asked).is_none() {
            return;
        }
        let accepted = match answer {
            BallotAnswer::Outbid(higher) => return self.outbid(now, higher, out),
            BallotAnswer::Yes(accepted) => accepted,
            BallotAnswer::YesWithLog(accepted, log) => {
                if !self.on_log(&from, *log, out) {
                    return;
                }
                accepted
            }
        };
        let Some(run) = &mut self.run else { return };
        run.yes.insert(from.voter);
        if accepted.as_ref().map(|(ballot, _)| *ballot) > run.accepted.as_ref().map(|(ballot, _)| *ballot) {
            run.accepted = accepted;
        }
        self.advance(now, out);
    }

    /// The running campaign, if the sender is a voter of the view in force.
    fn run_for(&mut self, from: &Peer, view: ViewNumber) -> Option<&mut Run> {
        self.view_if_replica(view).filter(|known| known.lists(from)).and(self.run.as_mut())
    }

    /// Counts another voter that is unreachable as a no, unless it has said yes. A later yes still counts.
    pub(super) fn on_unreachable(&mut self, now: Now, address: &Address, out: &mut Effects) {
        let (Some(view), Some(run)) = (&self.view, &mut self.run) else { return };
        let is_awaited = |voter: &Voter| *voter != self.me.voter && !run.yes.contains(voter);
        let Some(voter) = view.voter_at(address).filter(is_awaited) else { return };
        run.alive.remove(&voter);
        run.no.insert(voter);
        self.advance(now, out)
    }
}
