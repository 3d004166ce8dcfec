//! The primary's conclusions from the accounts: which replica to set aside, and which learner may return.
//!
//! An account counts only in comparison with the same account of other replicas. So equally slow machines all stay.

use super::accounts::{Kind, Measure};
use super::{COPIES_MIN, Meter, Part, Slowness, Wait};
use crate::change::LeaveCause;
use crate::ids::{NodeId, Now};
use crate::machine::{Effects, Note};
use std::collections::BTreeSet;

/// A replica stands out if its account is this multiple of the others'. With random losses on all links, one account
/// rarely gets so far ahead by chance.
const STANDS_OUT: u64 = 4;
/// Admission is stricter than removal by this factor, in the budget and in the comparison.
const STRICTER: u64 = 2;

impl Meter {
    fn replicas(&self) -> impl Iterator<Item = &Measure> {
        self.nodes.values().filter(|measure| measure.period_ms.is_none())
    }

    fn secondaries(&self) -> impl Iterator<Item = &Measure> {
        self.replicas().filter(|measure| measure.peer != self.me)
    }

    fn stands_out(&self, now: Now, measure: &Measure, kind: Kind) -> bool {
        let is_better = |other: &&Measure| other.ms(kind).saturating_mul(STANDS_OUT) <= measure.ms(kind);
        measure.is_over_budget(kind, now.elapsed, &self.timing)
            && self.replicas().filter(is_better).count() >= COPIES_MIN
    }

    /// Whether the primary's link is the suspect: its links to all secondaries, and to two data nodes or more, are
    /// late.
    fn is_own_link_suspect(&self, now: Now) -> bool {
        let is_late = |measure: &&Measure| measure.is_over_budget(Kind::Link, now.elapsed, &self.timing);
        self.secondaries().all(|secondary| is_late(&secondary)) && self.nodes.values().filter(is_late).count() >= 2
    }

    /// Runs once an interval.
    pub(super) fn judge(&mut self, now: Now, out: &mut Effects) {
        let is_suspect = self.is_own_link_suspect(now);
        self.mark_slow_replicas(now, is_suspect);
        self.judge_learners(now, out);
        let stands_out = |measure: &Measure| {
            let kind = Kind::ALL.into_iter().find(|kind| self.stands_out(now, measure, *kind))?;
            Some((measure.peer.voter.node()?, measure.part(), measure.ms(kind)))
        };
        let own_link = || {
            let ms = self.secondaries().map(|secondary| secondary.ms(Kind::Link)).min()?;
            let stands_out = is_suspect && self.secondaries().all(Measure::has_better_link);
            stands_out.then_some((self.me.voter.node()?, Some(Part::Link), ms))
        };
        let verdict = self.replicas().find_map(stands_out).or_else(own_link);
        if let Some((node, part, ms)) = verdict
            && self.next_verdict_at <= now.elapsed
        {
            self.next_verdict_at = now.elapsed.plus(self.timing.slow_replica_window_ms);
            self.set_aside(now, node, part, ms, out);
        }
    }

    pub(super) fn judge_wait(&mut self, now: Now, wait: Wait, out: &mut Effects) {
        let Wait { node, from, until, earlier_ms } = wait;
        let Some(measure) = self.nodes.get(&node) else { return };
        let beyond_allowance = |ms: u64| ms.saturating_sub(measure.allowance_ms(&self.timing));
        let ms = beyond_allowance(earlier_ms).saturating_add(beyond_allowance(until.since(from)));
        // If the other secondaries are late too, the primary's link may be the cause.
        let is_prompt = |other: &Measure| {
            let is_in_time = |kind: Kind| other.ms(kind).saturating_mul(2) < ms && !other.was_late_since(kind, from);
            is_in_time(Kind::Link) && is_in_time(Kind::Writes)
        };
        let is_stall = ms >= self.timing.stall_ms()
            && self.secondaries().filter(|other| other.peer != measure.peer).any(is_prompt);
        if is_stall || self.stands_out(now, measure, Kind::Writes) {
            self.set_aside(now, node, measure.part(), measure.ms(Kind::Writes).max(ms), out);
        }
    }

    fn set_aside(&mut self, now: Now, node: NodeId, part: Option<Part>, ms: u64, out: &mut Effects) {
        let Some(view) = &self.view else { return };
        // A slow primary hands over even at the floor of copies, because no learner can join over its bad link. A
        // replica on probation has just handed over, and must not get the role back.
        let can_hand_over = self.me.voter.node() == Some(node) && !view.has_replica_on_probation();
        if view.replicas.len() <= self.copies_floor && !can_hand_over {
            return;
        }
        let fault = LeaveCause::Lagging { part, ms };
        out.notify(Note::SetAside { view: view.number, node, fault });
        if let Some(measure) = self.nodes.get_mut(&node) {
            measure.mark_slow(now, part);
        }
    }

    /// For operators: every replica over a budget is slow, whether or not it can be set aside.
    fn mark_slow_replicas(&mut self, now: Now, is_own_link_suspect: bool) {
        for measure in self.nodes.values_mut().filter(|measure| measure.period_ms.is_none()) {
            let is_me = measure.peer == self.me;
            let is_excused = is_own_link_suspect && measure.has_better_link();
            let is_own_fault = |kind: &Kind| !is_excused || matches!(kind, Kind::Disk | Kind::Pauses);
            let is_over = |kind: Kind| measure.is_over_budget(kind, now.elapsed, &self.timing);
            if Kind::ALL.into_iter().filter(is_own_fault).any(is_over) {
                measure.mark_slow(now, measure.part());
            } else if is_me && is_own_link_suspect {
                measure.mark_slow(now, Some(Part::Link));
            } else {
                measure.slowness = None;
            }
        }
    }

    /// while writes wait for a slow replica that the floor keeps, no probation is longer than a first one.
    pub(super) fn period_ms_max(&self) -> u64 {
        let keeps_slow_replica =
            self.replicas().count() <= self.copies_floor && self.replicas().any(|replica| replica.slowness.is_some());
        if keeps_slow_replica { self.timing.probation_ms } else { u64::MAX }
    }

    fn judge_learners(&mut self, now: Now, out: &mut Effects) {
        let largest_ms = Kind::ALL.map(|kind| self.replicas().map(|replica| replica.ms(kind)).max().unwrap_or(0));
        let period_ms_max = self.period_ms_max();
        let mut clean = BTreeSet::new();
        for (id, learner) in &mut self.nodes {
            let Some(period_ms) = learner.period_ms.map(|ms| ms.min(period_ms_max)) else { continue };
            let is_late = |kind: &Kind| {
                learner.ms(*kind).saturating_mul(STRICTER) >= kind.budget_ms(&self.timing)
                    && learner.ms(*kind) >= largest_ms[*kind as usize].saturating_mul(STANDS_OUT / STRICTER)
            };
            let late = Vec::from_iter(Kind::ALL.into_iter().filter(is_late));
            if !late.is_empty() {
                learner.mark_slow(now, learner.part());
                learner.clear(now.elapsed, &late);
            } else if !Kind::ALL.into_iter().any(|kind| learner.is_current(kind, now.elapsed, &self.timing)) {
                learner.slowness = None;
            }
            if learner.answered.is_none_or(|(_, at)| now.elapsed.since(at) >= self.timing.heartbeat_timeout_ms) {
                learner.clean_since = None;
            }
            clean.extend(learner.clean_since.filter(|since| now.elapsed.since(*since) >= period_ms).map(|_| *id));
        }
        if let Some(view) = self.view.as_ref().filter(|view| view.learners().next().is_some()) {
            out.notify(Note::Clean { view: view.number, nodes: clean });
        }
    }
}

impl Measure {
    /// Whether this secondary's link to another data node is far better than its link to the primary.
    fn has_better_link(&self) -> bool {
        self.best_link_ms.is_some_and(|best_ms| best_ms.saturating_mul(STANDS_OUT) <= self.ms(Kind::Link))
    }

    fn mark_slow(&mut self, now: Now, part: Option<Part>) {
        let slowness = self.slowness.get_or_insert(Slowness { part, since: now.wall });
        slowness.part = part.or(slowness.part);
    }
}
