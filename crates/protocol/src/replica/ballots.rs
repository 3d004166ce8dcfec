//! Ballots for the next view, as one of its voters.
//!
//! Not here: the candidate's side (`campaign.rs`), which asks this machine as it asks every other voter.

use super::{AfterWrite, Replica};
use crate::ids::{Ballot, Peer, ViewNumber};
use crate::machine::Effects;
use crate::message::{BallotAnswer, PeerMessage};
use crate::view::View;
use lockstep_chat::Feature;
use std::sync::Arc;

impl Replica {
    /// The view in force, if this node may answer a ballot for `view`. No later view may be known, this node must be a
    /// voter, and the sender must be a replica. `on_view_mismatch` informs a sender that is behind.
    fn view_if_voter(&self, from: &Peer, view: ViewNumber) -> Option<Arc<View>> {
        let known = self.view.as_ref()?;
        let fits = known.number == view && self.adopting.is_none() && known.lists(&self.me);
        (fits && known.lists_replica(from)).then(|| known.clone())
    }

    /// changes nothing. A voter that does not suspect the primary says no to anyone but the primary.
    pub(super) fn on_trial(&self, from: &Peer, view: ViewNumber, campaign: u64, out: &mut Effects) {
        if let Some(known) = self.view_if_voter(from, view) {
            // A node must not lead if it knows that its history has diverged, or that it is behind.
            let unfit = *from == self.me && (self.diverged || self.is_behind());
            let willing = !unfit && (self.suspects.is_some() || known.is_primary(from));
            let answer =
                PeerMessage::TrialAnswer { view, campaign, willing, promised: self.promised, sign: self.suspects };
            out.send(&from.address, answer);
        }
    }

    /// R-13, phase 1. The promise is durable before it is sent.
    pub(super) fn on_promise(
        &mut self,
        from: &Peer,
        view: ViewNumber,
        ballot: Ballot,
        with_entries: bool,
        out: &mut Effects,
    ) {
        let Some(known) = self.view_if_voter(from, view) else { return };
        if from.voter.node() != Some(ballot.node) {
            return;
        }

        let answer = |answer| PeerMessage::Promised { view, ballot, answer };
        if let Some(higher) = self.promised.filter(|promised| *promised > ballot) {
            return self.reply_when_durable(&known, from, answer(BallotAnswer::Outbid(higher)), out);
        }
        self.promised = Some(ballot);

        // The voter's version decides, because the candidate's disk may be older than the upgrade.
        let reports_log =
            known.lists_replica(&self.me) && (*from == self.me || Feature::LogReports.is_in(self.version));
        let yes = if reports_log {
            BallotAnswer::YesWithLog(self.accepted.clone(), Box::new(self.log_report(with_entries)))
        } else {
            BallotAnswer::Yes(self.accepted.clone())
        };
        self.reply_when_durable(&known, from, answer(yes), out)
    }

    /// R-14, phase 2: after a yes, this node refuses entries and confirmations in this view. It still answers ballots.
    pub(super) fn on_accept(&mut self, from: &Peer, view: ViewNumber, ballot: Ballot, next: View, out: &mut Effects) {
        let fits = next.number == view.next() && from.voter.node() == Some(ballot.node);
        let Some(known) = self.view_if_voter(from, view).filter(|known| fits && next.cluster == known.cluster) else {
            return;
        };
        if *from == self.me && self.is_behind() {
            return; // The campaign proposed before `Note::Behind` reached it.
        }

        let answer = |answer| PeerMessage::Accepted { view, ballot, answer };
        if let Some(higher) = self.promised.filter(|promised| *promised > ballot) {
            return self.reply_when_durable(&known, from, answer(BallotAnswer::Outbid(higher)), out);
        }
        self.promised = Some(ballot);
        assert!(self.accepted.as_ref().is_none_or(|(last, _)| *last <= ballot), "accepted ballots only grow (R-14)");
        self.accepted = Some((ballot, next));
        self.reply_when_durable(&known, from, answer(BallotAnswer::Yes(None)), out)
    }

    /// A refusal waits for the flush too. A promise that a hung disk never stores must not block healthy nodes.
    fn reply_when_durable(&mut self, view: &View, to: &Peer, message: PeerMessage, out: &mut Effects) {
        assert!(view.lists(&self.me), "only a voter of the view answers a ballot (R-13)");
        assert!(self.promised.is_some(), "each answer to a ballot rests on a promise (R-13)");
        assert!(self.adopting.is_none(), "a ballot never overwrites a later view on disk (section 2)");
        let after = AfterWrite::Reply { to: to.address.clone(), view: view.number, message };
        self.write_paxos_state(self.vote_record(view), after, out)
    }
}
