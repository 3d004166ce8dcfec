//! The primary's conclusions from the accounts: which replica to set aside, and which learner may return.
//!
//! An account counts only in comparison with the same account of other replicas. So equally slow machines all stay.

use super::accounts::{Kind, Measure};
use super::{COPIES_MIN, Meter, Part, Slowness, Wait};
use crate::change::Fault;
use crate::ids::{NodeId, Now};
use crate::machine::{Effects, Note};
use crate::version::DELAYS_SINCE;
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

    fn backups(&self) -> impl Iterator<Item = &Measure> {
        self.replicas().filter(|measure| measure.peer != self.me)
    }

    fn stands_out(&self, now: Now, measure: &Measure, kind: Kind) -> bool {
        let is_better = |other: &&Measure| other.ms(kind).saturating_mul(STANDS_OUT) <= measure.ms(kind);
        measure.is_over_budget(kind, now.elapsed, &self.timing)
            && self.replicas().filter(is_better).count() >= COPIES_MIN
    }

    /// The delay of the primary's own link, if the links to all backups are late, but not the links between them.
    fn own_link_ms(&self, now: Now) -> Option<u64> {
        let ms = self.backups().map(|backup| backup.ms(Kind::Link)).min()?;
        let blames_me = |backup: &Measure| {
            backup.is_over_budget(Kind::Link, now.elapsed, &self.timing)
                && backup.links_ms.is_some_and(|links_ms| links_ms.saturating_mul(STANDS_OUT) <= ms)
        };
        self.backups().all(blames_me).then_some(ms)
    }

    /// A single backup has no other one to ping, so the links to the learners tell which end is slow.
    fn are_all_links_late(&self, now: Now) -> bool {
        let is_late = |measure: &Measure| match measure.period_ms {
            Some(_) => measure.is_current(Kind::Link, now.elapsed, &self.timing),
            None => measure.peer == self.me || measure.is_over_budget(Kind::Link, now.elapsed, &self.timing),
        };
        self.backups().count() == 1 && self.nodes.len() > 2 && self.nodes.values().all(is_late)
    }

    /// Runs once an interval.
    pub(super) fn judge(&mut self, now: Now, out: &mut Effects) {
        self.judge_learners(now, out);
        let own_link_ms = self.own_link_ms(now);
        self.name_slow_replicas(now, own_link_ms.is_some() || self.are_all_links_late(now));
        let stands_out = |measure: &Measure| {
            let kind = Kind::ALL.into_iter().find(|kind| self.stands_out(now, measure, *kind))?;
            Some((measure.peer.voter.node()?, measure.part(), measure.ms(kind)))
        };
        let own_link = || Some((self.me.voter.node()?, Some(Part::Link), own_link_ms?));
        let verdict = self.replicas().find_map(stands_out).or_else(own_link);
        if let Some((node, part, ms)) = verdict.filter(|_| self.patient_until <= now.elapsed) {
            self.patient_until = now.elapsed.plus(self.timing.slow_replica_window_ms);
            self.set_aside(now, node, part, ms, out);
        }
    }

    pub(super) fn judge_wait(&mut self, now: Now, wait: Wait, out: &mut Effects) {
        let Wait { node, from, until, earlier_ms } = wait;
        let Some(measure) = self.nodes.get(&node) else { return };
        let beyond_allowance = |ms: u64| ms.saturating_sub(measure.allowance_ms(&self.timing));
        let ms = beyond_allowance(earlier_ms).saturating_add(beyond_allowance(until.since(from)));
        // If the other backups are late too, the primary's link may be the cause.
        let is_prompt = |other: &Measure| {
            let is_in_time = |kind: Kind| other.ms(kind).saturating_mul(2) < ms && !other.was_late_since(kind, from);
            is_in_time(Kind::Link) && is_in_time(Kind::Writes)
        };
        let is_stall =
            ms >= self.timing.stall_ms() && self.backups().filter(|other| other.peer != measure.peer).any(is_prompt);
        if is_stall || self.stands_out(now, measure, Kind::Writes) {
            self.set_aside(now, node, measure.part(), measure.ms(Kind::Writes).max(ms), out);
        }
    }

    fn set_aside(&mut self, now: Now, node: NodeId, part: Option<Part>, ms: u64, out: &mut Effects) {
        let Some(view) = self.view.as_ref().filter(|view| view.replicas.len() > self.copies_floor) else { return };
        let fault = match self.version >= DELAYS_SINCE {
            true => Fault::Lagging { part, ms },
            false => Fault::Late { limit_ms: self.timing.slow_replica_limit_ms, ms },
        };
        out.tell(Note::SetAside { view: view.number, node, fault });
        if let Some(measure) = self.nodes.get_mut(&node) {
            measure.name(now, part);
        }
    }

    /// For operators: every replica over a budget is slow, whether or not it can be set aside.
    fn name_slow_replicas(&mut self, now: Now, is_own_link: bool) {
        for measure in self.nodes.values_mut().filter(|measure| measure.period_ms.is_none()) {
            let is_me = measure.peer == self.me;
            let is_own_fault = |kind: &Kind| !is_own_link || matches!(kind, Kind::Disk | Kind::Pauses);
            let is_over = |kind: Kind| measure.is_over_budget(kind, now.elapsed, &self.timing);
            if Kind::ALL.into_iter().filter(is_own_fault).any(is_over) {
                measure.name(now, measure.part());
            } else if is_me && is_own_link {
                measure.name(now, Some(Part::Link));
            } else {
                measure.slowness = None;
            }
        }
    }

    fn judge_learners(&mut self, now: Now, out: &mut Effects) {
        let largest_ms = Kind::ALL.map(|kind| self.replicas().map(|replica| replica.ms(kind)).max().unwrap_or(0));
        let mut clean = BTreeSet::new();
        for (id, learner) in &mut self.nodes {
            let Some(period_ms) = learner.period_ms else { continue };
            let is_late = |kind: Kind| {
                learner.ms(kind).saturating_mul(STRICTER) >= kind.budget_ms(&self.timing)
                    && learner.ms(kind) >= largest_ms[kind as usize].saturating_mul(STANDS_OUT / STRICTER)
            };
            if Kind::ALL.into_iter().any(is_late) {
                learner.name(now, learner.part());
                learner.clear(now.elapsed);
            } else if !Kind::ALL.into_iter().any(|kind| learner.is_current(kind, now.elapsed, &self.timing)) {
                learner.slowness = None;
            }
            if learner.answered.is_none_or(|(_, at)| now.elapsed.since(at) >= self.timing.heartbeat_timeout_ms) {
                learner.clean_since = None;
            }
            clean.extend(learner.clean_since.filter(|since| now.elapsed.since(*since) >= period_ms).map(|_| *id));
        }
        if let Some(view) = self.view.as_ref().filter(|view| view.learners().next().is_some()) {
            out.tell(Note::Clean { view: view.number, nodes: clean });
        }
    }
}

impl Measure {
    fn name(&mut self, now: Now, part: Option<Part>) {
        let slowness = self.slowness.get_or_insert(Slowness { part, since: now.wall });
        slowness.part = part.or(slowness.part);
    }
}
