//! Facts about a campaign for the view's record: the voters' observations, the votes, and the duration of each stage.
//!
//! No rule depends on them.
//!
//! Not here: the record (`change.rs`), and the new primary's additions (`coordinator/view_stats.rs`).

use super::Run;
use super::goals::Since;
use crate::change::{Decision, LIST_MAX, Symptom};
use crate::ids::{Ballot, Millis, Peer, ViewNumber, Voter};
use crate::view::View;
use std::collections::{BTreeMap, BTreeSet};

/// The facts of a running campaign.
#[derive(Clone, Debug, Default)]
pub(super) struct Stats {
    /// The sign of the primary's failure that each voter reported.
    pub seen: BTreeMap<Voter, Symptom>,
    pub promised: BTreeSet<Voter>,
    pub trial_won_at: Millis,
    pub gathered_at: Millis,
}

impl Run {
    /// Completes the facts once the view is decided.
    pub(super) fn close(self, now: Millis, since: Option<Since>, view: &View) -> DecidedStats {
        let Stats { promised, trial_won_at, gathered_at, .. } = self.stats;
        let noticed_at = since.map_or(trial_won_at, |since| since.noticed.elapsed);
        let served_at = since.map_or(noticed_at, |since| since.served_at);
        // The old view commits nothing after this node's own acceptance.
        let stalled = since.and_then(|since| since.stalled).map_or(gathered_at, |at| at.min(gathered_at));
        let decision = Decision {
            ballot: self.ballot,
            votes: u32::try_from(view.voters().count()).unwrap_or(u32::MAX),
            promised: promised.into_iter().take(LIST_MAX).collect(),
            accepted: self.yes.into_iter().take(LIST_MAX).collect(),
            suspect_ms: noticed_at.since(served_at),
            trial_ms: trial_won_at.since(noticed_at),
            promise_ms: gathered_at.since(trial_won_at),
            accept_ms: now.since(gathered_at),
            stalled_ms: now.since(stalled),
        };
        DecidedStats { previous: view.clone(), decision, at: now }
    }
}

/// The facts of a campaign whose view is decided, but not in force here yet.
#[derive(Clone, Debug)]
pub(super) struct DecidedStats {
    /// The view whose voters decided.
    pub previous: View,
    pub decision: Decision,
    at: Millis,
}

impl DecidedStats {
    /// Counts an acceptance that arrived after the decision.
    pub fn accepted_late(&mut self, from: &Peer, view: ViewNumber, ballot: Ballot) {
        let counts = view == self.previous.number && ballot == self.decision.ballot && self.previous.lists(from);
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
