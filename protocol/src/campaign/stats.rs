//! Facts about a campaign for the view's record: the voters' observations, the votes, and the duration of each stage.
//!
//! No rule depends on them.
//!
//! Not here: the record (`change.rs`), and the new primary's additions (`coordinator/course.rs`).

use super::Stage;
use super::goals::Goals;
use crate::change::{Decision, LIST_MAX, Sign};
use crate::ids::{Ballot, Millis, Peer, ViewNumber, Voter};
use crate::view::View;
use std::collections::{BTreeMap, BTreeSet};

/// The facts of a running campaign.
#[derive(Clone, Debug, Default)]
pub(super) struct Stats {
    /// The sign of the primary's failure that each voter reported.
    pub seen: BTreeMap<Voter, Sign>,
    promised: BTreeSet<Voter>,
    trial_won_at: Option<Millis>,
    gathered_at: Option<Millis>,
}

impl Stats {
    pub fn gathered(&mut self, promised: &BTreeSet<Voter>) {
        self.promised = promised.iter().take(LIST_MAX).cloned().collect();
    }

    pub fn entered(&mut self, now: Millis, stage: Stage) {
        match stage {
            Stage::PromiseSelf => self.trial_won_at = Some(now),
            Stage::AcceptSelf => self.gathered_at = Some(now),
            Stage::Trial | Stage::Promise | Stage::Accept => {}
        }
    }

    /// Completes the facts once the view is decided.
    pub fn close(
        self,
        now: Millis,
        goals: &Goals,
        view: &View,
        (ballot, accepted): (Ballot, &BTreeSet<Voter>),
    ) -> DecidedStats {
        let gathered_at = self.gathered_at.unwrap_or(now);
        let trial_won_at = self.trial_won_at.unwrap_or(gathered_at);
        let noticed_at = goals.since().map_or(trial_won_at, |since| since.noticed.elapsed);
        let served_at = goals.since().map_or(noticed_at, |since| since.served_at);
        // The old view commits nothing after this node's own acceptance.
        let stalled = goals.since().and_then(|since| since.stalled).map_or(gathered_at, |at| at.min(gathered_at));
        let decision = Decision {
            ballot,
            votes: u32::try_from(view.voters().count()).unwrap_or(u32::MAX),
            promised: self.promised,
            accepted: accepted.iter().take(LIST_MAX).cloned().collect(),
            suspect_ms: noticed_at.since(served_at),
            trial_ms: trial_won_at.since(noticed_at),
            promise_ms: gathered_at.since(trial_won_at),
            accept_ms: now.since(gathered_at),
            stalled_ms: now.since(stalled),
        };
        DecidedStats { view: view.number.next(), voters: view.clone(), decision, at: now }
    }
}

/// The facts of a campaign whose view is decided, but not in force here yet.
#[derive(Clone, Debug)]
pub(super) struct DecidedStats {
    /// The decided view.
    pub view: ViewNumber,
    voters: View,
    decision: Decision,
    at: Millis,
}

impl DecidedStats {
    pub fn decision(&self) -> Decision {
        self.decision.clone()
    }

    /// Counts an acceptance that arrived after the decision.
    pub fn accepted_late(&mut self, from: &Peer, view: ViewNumber, ballot: Ballot) {
        let counts = view.next() == self.view && ballot == self.decision.ballot && self.voters.lists(from);
        if counts && self.decision.accepted.len() < LIST_MAX {
            self.decision.accepted.insert(from.voter.clone());
        }
    }

    /// The decision, with the outage extended until the view came into force.
    pub fn when_in_force(self, now: Millis) -> Decision {
        let stalled_ms = self.decision.stalled_ms + now.since(self.at);
        Decision { stalled_ms, ..self.decision }
    }
}
