//! Collects the evidence on slow nodes: pings, flushes, late timers, and the waits of writes.
//!
//! The primary pings the other data nodes once an interval. After a delay it watches *closely*: it pings many times an
//! interval, and the secondaries ping each other and the learners. A close watch waits for each answer before the next
//! ping.
//! Otherwise that ping would let TCP repair a lost packet early, which a write cannot count on.
//!
//! Not here: the conclusions (`verdict.rs`).

use super::accounts::{FADE_WINDOWS, Kind, Measure};
use super::{NodeDelays, OwnDelays, Wait};
use crate::ids::{Millis, NodeId, Now, Peer, ViewNumber};
use crate::machine::{Effects, Note, Setup, Timing};
use crate::member::Members;
use crate::message::PeerMessage;
use crate::view::View;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A close watch lasts this many windows after the last delay.
const CLOSE_WINDOWS: u64 = 2;
/// After this many windows, every account has faded to nothing.
const FADES_MAX: u64 = 50 * FADE_WINDOWS;

#[derive(Clone, Debug)]
pub struct Meter {
    pub(super) me: Peer,
    pub(super) timing: Timing,
    pub(super) copies_floor: usize,
    pub(super) view: Option<Arc<View>>,
    leading: bool,
    /// On the primary: the replicas, itself included, and the learners. On a secondary: the other secondaries, and the
    /// learners.
    pub(super) nodes: BTreeMap<NodeId, Measure>,
    own: OwnDelays,
    stepped_at: Millis,
    /// When this process last noticed a pause of its own.
    resumed_at: Millis,
    tested_at: Option<Millis>,
    /// The number of the last window that has faded the accounts.
    window: u64,
    /// The start and the end of the close watch.
    close: Option<(Millis, Millis)>,
    judge_at: Millis,
    /// No verdict is repeated before this time, so that a failed hand-over does not stop writes again at once.
    pub(super) next_verdict_at: Millis,
}

impl Meter {
    pub fn new(setup: &Setup) -> Self {
        Self {
            me: setup.me.clone(),
            timing: setup.timing.clone(),
            copies_floor: setup.limits.copies_floor(),
            view: None,
            leading: false,
            nodes: BTreeMap::new(),
            own: OwnDelays { process: setup.seed, ..OwnDelays::default() },
            stepped_at: Millis(0),
            resumed_at: Millis(0),
            tested_at: None,
            window: 0,
            close: None,
            judge_at: Millis(0),
            next_verdict_at: Millis(0),
        }
    }

    /// The measures survive a view change that keeps the primary. A node that leaves loses its accounts. When a node
    /// enters, all accounts are reset, because accounts of different ages cannot be compared.
    pub fn on_view(&mut self, now: Now, view: &Arc<View>) {
        let mut known = std::mem::take(&mut self.nodes);
        if self.view.as_ref().is_some_and(|last| view.replica_peers().any(|peer| !last.lists(&peer))) {
            known.values_mut().for_each(Measure::forget_delays);
        }
        if self.view.as_ref().is_none_or(|last| last.primary != view.primary) {
            known.clear();
            self.close = None;
        }
        self.view = Some(view.clone());
        self.leading = view.is_primary(&self.me);
        let is_secondary = !self.leading && view.lists_replica(&self.me);
        let is_measured = |peer: &Peer| self.leading || (is_secondary && *peer != self.me && !view.is_primary(peer));
        let replicas = view.replica_peers().filter(is_measured).map(|peer| (peer, None));
        let learners = if self.leading || is_secondary { Some(view.learners()) } else { None };
        let learners = learners.into_iter().flatten();
        for (peer, period_ms) in replicas.chain(learners.map(|it| (it.peer(), Some(it.period_ms(&self.timing))))) {
            let Some(id) = peer.voter.node() else { continue };
            let kept = known.remove(&id).filter(|measure| measure.peer == peer);
            let mut measure = kept.unwrap_or_else(|| Measure::new(peer, period_ms));
            if std::mem::replace(&mut measure.period_ms, period_ms) != period_ms && self.leading {
                measure.clear(now.elapsed, &Kind::ALL);
                measure.slowness.take_if(|_| period_ms.is_none());
            }
            self.nodes.insert(id, measure);
        }
    }

    /// A removed learner is no longer pinged or reported.
    pub fn forget_removed(&mut self, members: &Members) {
        self.nodes.retain(|_, measure| measure.period_ms.is_none() || !members.is_removed(&measure.peer));
    }

    pub fn on_step_down(&mut self) {
        self.leading = false;
        self.nodes.clear();
    }

    /// Called before each step of the hosting machine, whose timer was set to `due`.
    pub fn before_step(&mut self, now: Now, due: Option<Millis>) {
        let stepped_at = std::mem::replace(&mut self.stepped_at, now.elapsed);
        let late_ms = due.map_or(0, |due| now.elapsed.since(due.max(stepped_at)));
        if late_ms > self.timing.slow_replica_limit_ms {
            self.own.pauses_ms = self.own.pauses_ms.saturating_add(late_ms);
            self.resumed_at = now.elapsed;
        }
        self.close.take_if(|(_, until)| *until <= now.elapsed);
    }

    pub fn on_flushed(&mut self, ms: u64) {
        self.own.disk_ms = self.own.disk_ms.saturating_add(ms.saturating_sub(self.timing.slow_replica_limit_ms));
    }

    pub fn on_waited(&mut self, now: Now, view: ViewNumber, wait: Wait, out: &mut Effects) {
        self.fade(now);
        let is_current = self.leading && self.view.as_ref().is_some_and(|known| known.number == view);
        if !is_current {
            return;
        }
        let Some(measure) = self.nodes.get_mut(&wait.node) else { return };
        if measure.add_wait(Kind::Writes, wait.from, wait.until, &self.timing) {
            self.watch_closely(now);
            self.judge_wait(now, wait, out);
        }
    }

    pub fn on_ping(&mut self, now: Now, from: &Peer, sent_at: Millis, is_close: bool, out: &mut Effects) {
        self.fade(now);
        let has_watched =
            |(since, _): &(Millis, Millis)| now.elapsed.since(*since) >= self.timing.slow_replica_window_ms;
        // The account of a silent node does not grow, and would look like that of a good link.
        let answers = |measure: &&Measure| {
            measure.answered.is_some_and(|(sent_at, _)| now.elapsed.since(sent_at) < self.timing.heartbeat_timeout_ms)
        };
        let best_link_ms = if self.close.as_ref().is_some_and(has_watched) {
            self.nodes.values().filter(answers).map(|measure| measure.ms(Kind::Link)).min()
        } else {
            None
        };
        out.send(&from.address, PeerMessage::Pong { sent_at, own: self.own, best_link_ms });
        if self.view.as_ref().is_some_and(|view| view.is_primary(from)) {
            self.test_disk(now, out);
            if is_close {
                self.watch_closely(now);
            }
        }
    }

    pub fn on_pong(&mut self, now: Now, from: &Peer, sent_at: Millis, own: OwnDelays, best_link_ms: Option<u64>) {
        self.fade(now);
        let measure = from.voter.node().and_then(|id| self.nodes.get_mut(&id));
        let Some(measure) = measure.filter(|measure| measure.peer.incarnation == from.incarnation) else { return };
        let has_changed =
            Some(sent_at) > measure.answered.map(|(sent_at, _)| sent_at) && Some(sent_at) <= measure.pinged_at;
        if !has_changed {
            return;
        }
        measure.best_link_ms = best_link_ms;
        measure.answered = Some((sent_at, now.elapsed));
        // After a pause of this process, the answer may have waited unread.
        let is_late = sent_at >= self.resumed_at && measure.add_round_trip(sent_at, now.elapsed, &self.timing);
        let has_delays = measure.add_report(now.elapsed, own);
        // Also for a learner, so that the replicas' accounts are comparable with its own.
        if (is_late || has_delays) && self.leading {
            self.watch_closely(now);
        }
    }

    fn watch_closely(&mut self, now: Now) {
        let since = self.close.map_or(now.elapsed, |(since, _)| since);
        self.close = Some((since, now.elapsed.plus(self.timing.slow_replica_window_ms.saturating_mul(CLOSE_WINDOWS))));
    }

    /// At most about once an interval, however often the pings come.
    fn test_disk(&mut self, now: Now, out: &mut Effects) {
        if self.tested_at.is_none_or(|at| now.elapsed.since(at) >= self.timing.heartbeat_interval_ms * 3 / 4) {
            self.tested_at = Some(now.elapsed);
            out.notify(Note::TestDisk);
        }
    }

    fn fade(&mut self, now: Now) {
        let window = now.elapsed.0 / self.timing.slow_replica_window_ms.max(1);
        let last = std::mem::replace(&mut self.window, window);
        for _ in 0..window.saturating_sub(last).min(FADES_MAX) {
            self.nodes.values_mut().for_each(Measure::fade);
        }
    }

    fn ping_at(&self, measure: &Measure) -> Option<Millis> {
        if measure.peer == self.me || !(self.leading || self.close.is_some()) {
            return None;
        }
        let Some(pinged_at) = measure.pinged_at else { return Some(Millis(0)) };
        let is_answered = measure.answered.is_some_and(|(sent_at, _)| sent_at == pinged_at);
        let is_close = self.close.is_some() || measure.period_ms.is_some();
        let Timing { heartbeat_interval_ms: interval_ms, slow_replica_limit_ms: limit_ms, .. } = self.timing;
        Some(pinged_at.plus(if is_close && is_answered { (limit_ms / 2).min(interval_ms).max(1) } else { interval_ms }))
    }

    /// A single data node has nobody to compare itself with.
    fn judges(&self) -> bool {
        self.leading && self.nodes.len() > 1
    }

    pub fn deadline(&self) -> Option<Millis> {
        let pings = self.nodes.values().filter_map(|measure| self.ping_at(measure));
        pings.chain(self.judges().then_some(self.judge_at)).min()
    }

    pub fn on_deadline(&mut self, now: Now, out: &mut Effects) {
        self.fade(now);
        if self.judges() && self.judge_at <= now.elapsed {
            self.judge_at = now.elapsed.plus(self.timing.heartbeat_interval_ms);
            self.judge(now, out);
            // After the verdict, so that the next one also has the secondaries' reports. They may have been just as
            // slow.
            let own = self.me.voter.node().and_then(|id| self.nodes.get_mut(&id));
            if own.is_some_and(|measure| measure.add_report(now.elapsed, self.own)) {
                self.watch_closely(now);
            }
            self.test_disk(now, out);
        }
        let is_due = |(_, measure): &(&NodeId, &Measure)| self.ping_at(measure).is_some_and(|at| at <= now.elapsed);
        let due: Vec<NodeId> = self.nodes.iter().filter(is_due).map(|(id, _)| *id).collect();
        let ping = PeerMessage::Ping { sent_at: now.elapsed, is_close: self.close.is_some() };
        for (_, measure) in self.nodes.iter_mut().filter(|(id, _)| due.contains(id)) {
            measure.pinged_at = Some(now.elapsed);
            out.send(&measure.peer.address, ping.clone());
        }
    }

    /// Empty unless this node is the primary.
    pub fn report(&self) -> Vec<NodeDelays> {
        let report = |(node, measure): (&NodeId, &Measure)| {
            let clean_ms = measure.clean_since.map_or(0, |since| self.stepped_at.since(since));
            let period_ms = measure.period_ms.map(|ms| ms.min(self.period_ms_max()));
            NodeDelays {
                node: *node,
                round_trip_ms: measure.round_trip_ms(),
                disk_ms: measure.ms(Kind::Disk),
                pauses_ms: measure.ms(Kind::Pauses),
                link_ms: measure.ms(Kind::Link),
                writes_ms: measure.ms(Kind::Writes),
                slowness: measure.slowness,
                probation_ms: period_ms.map(|period_ms| (period_ms, period_ms.saturating_sub(clean_ms))),
            }
        };
        if self.leading { self.nodes.iter().map(report).collect() } else { Vec::new() }
    }
}
