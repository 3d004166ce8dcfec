//! Failure detection.
//!
//! A voter sends the primary a heartbeat each `heartbeat_interval_ms`. The voter also keeps one request open there,
//! which the kernel ends when the primary's process dies. So a dead process is noticed at once, and a silent one after
//! `heartbeat_timeout_ms`.
//!
//! A voter that suspects the primary asks other nodes for the view. So does an unlisted witness or drained node. The
//! primary sends its view to unlisted members, which may know no live node.
//!
//! This machine also hosts the measure of slow nodes (`delay/`).
//!
//! Not here: reacting to a suspicion (`election.rs`) or to a silent voter (`coordinator.rs`).

#[cfg(test)]
mod tests;

use crate::change::{Suspicion, Symptom};
use crate::delay::{COPIES_MIN, Meter};
use crate::ids::{Address, Hash, Index, Millis, Now, Peer, ViewNumber, Voter};
use crate::machine::{Effect, Effects, Input, Machine, Note, Setup, Timing, misrouted};
use crate::member::{Members, RoundRobin};
use crate::message::{PeerMessage, PeerMessage as P};
use crate::status::{NodeStatus, PeerStatus};
use crate::view::View;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// A node was frozen if it notices a silence late by `heartbeat_interval_ms / FREEZE_DIVISOR` or more.
const FREEZE_DIVISOR: u64 = 20;

#[derive(Clone, Debug)]
pub struct Heartbeats {
    me: Peer,
    seeds: Vec<Address>,
    timing: Timing,
    view: Option<Arc<View>>,
    /// This node is the view's primary and has not stepped down. True from the start of the view, so that no election
    /// begins while it finishes its log.
    leading: bool,
    log_end: Index,
    committed: (Index, Hash),
    beats: u64,
    /// The heartbeats after the last answered one, with their send times. They expire after the timeout.
    unanswered: VecDeque<(u64, Millis)>,
    next_beat: Millis,
    /// When the primary last answered that it leads, or else when the view came into force.
    answered_at: Millis,
    /// The last answer showed committed entries that this replica lacks, as after a start from an older disk.
    lacks_entries: bool,
    suspected: bool,
    /// This node was frozen itself, and reports no silence before this time. A lost connection still counts.
    grace_until: Millis,
    /// The first suspicion of an outage. Kept until a primary answers or this node serves, even across views.
    first_suspicion: Option<Suspicion>,
    /// Since the start of this process, a primary has answered or this node has served.
    has_seen_service: bool,
    /// On the primary: the last heartbeat of each other voter. A new view or a `Note::Silent` also resets `heard_at`.
    heard: BTreeMap<Voter, PeerStatus>,
    /// Rotates the requests for the view among the other voters, the seeds and the members with data.
    poll_rotation: RoundRobin,
    members: Members,
    /// Rotates the announcements of the view among the unlisted members.
    announce_rotation: RoundRobin,
    /// The last view in which this node served as primary. A step-down clears it, but a view change does not.
    serving: Option<ViewNumber>,
    /// This node is drained.
    draining: bool,
    meter: Meter,
}

impl Heartbeats {
    pub fn new(setup: &Setup) -> Self {
        Self {
            me: setup.me.clone(),
            seeds: setup.seeds.clone(),
            timing: setup.timing.clone(),
            view: None,
            leading: false,
            log_end: Index(0),
            committed: (Index(0), Hash::default()),
            beats: 0,
            unanswered: VecDeque::new(),
            next_beat: Millis(u64::MAX),
            answered_at: Millis(0),
            lacks_entries: false,
            suspected: false,
            grace_until: Millis(0),
            first_suspicion: None,
            has_seen_service: false,
            heard: BTreeMap::new(),
            poll_rotation: RoundRobin::default(),
            members: Members::default(),
            announce_rotation: RoundRobin::default(),
            serving: None,
            draining: false,
            meter: Meter::new(setup),
        }
    }

    fn on_view_changed(&mut self, now: Now, view: Arc<View>, out: &mut Effects) {
        assert!(self.view.as_ref().is_none_or(|last| last.number <= view.number), "views never go back (section 2)");
        let heard = if self.leading { std::mem::take(&mut self.heard) } else { BTreeMap::new() };
        self.leading = view.is_primary(&self.me);
        self.suspected = false;
        self.answered_at = now.elapsed;
        let watched = if !self.leading && view.lists(&self.me) { view.primary_peer() } else { None };
        out.push(Effect::Watch(watched.map(|peer| peer.address)));
        self.meter.on_view(now, &view);
        self.meter.forget_removed(&self.members);
        self.view = Some(view.clone());
        self.restart_timeouts(now, &view, heard);
        self.beat(now, out);
    }

    /// the addresses of unlisted members, if this node serves. These members may know no live node.
    fn unlisted_addresses(&self) -> BTreeSet<Address> {
        let serving = self.view.as_ref().filter(|view| self.serving == Some(view.number));
        serving.map(|view| self.members.missing_in(view)).unwrap_or_default()
    }

    fn announce_view(&mut self, now: Now, out: &mut Effects) {
        self.next_beat = now.elapsed.plus(self.timing.heartbeat_interval_ms);
        if let (Some(view), Some(address)) = (&self.view, self.announce_rotation.next(&self.unlisted_addresses())) {
            out.send(&address, PeerMessage::ViewIs { view: view.as_ref().clone() });
        }
    }

    /// Sends a heartbeat to the primary. An unlisted witness does so too. Also asks another node for the view if this
    /// node suspects the primary, or is an unlisted witness or drained node.
    fn beat(&mut self, now: Now, out: &mut Effects) {
        let Some(view) = self.view.clone() else { return };
        self.next_beat = now.elapsed.plus(self.timing.heartbeat_interval_ms);
        if self.leading {
            return;
        }
        let listed = view.lists(&self.me);
        let primary = view.primary_peer().filter(|peer| peer.voter != self.me.voter);
        if let Some(primary) = primary {
            if listed || self.is_witness() {
                self.beats += 1;
                self.forget_late_beats(now);
                self.unanswered.push_back((self.beats, now.elapsed));
                let (log_end, (commit_index, hash)) = (self.log_end, self.committed);
                let view = view.number;
                let beat = self.beats;
                // The primary then sets this node offline, also without a write. It must not take over.
                let is_answered = !self.is_unanswered(now) && !self.lacks_entries;
                let beat = PeerMessage::Heartbeat { view, beat, log_end, commit_index, hash, is_answered };
                out.send(&primary.address, beat);
            }
            if self.draining {
                // Also sent from outside the view, so that this node learns of later views and of its removal.
                out.send(&primary.address, PeerMessage::LetMeGo { view: view.number });
            }
        }
        let is_outside = !listed && (self.is_witness() || self.draining);
        if self.suspected || is_outside {
            self.poll_for_view(&view, out);
        }
    }

    fn is_witness(&self) -> bool {
        self.me.voter.node().is_none()
    }

    fn poll_for_view(&mut self, view: &View, out: &mut Effects) {
        let known = view.others(&self.me.voter).map(|peer| peer.address);
        let members = self.members.data_addresses();
        let mut addresses: BTreeSet<Address> = known.chain(self.seeds.iter().cloned()).chain(members).collect();
        addresses.remove(&self.me.address);
        if let Some(address) = self.poll_rotation.next(&addresses) {
            out.send(&address, PeerMessage::AskView);
        }
    }

    /// Whether the primary has not answered that it leads for `heartbeat_timeout_ms`.
    fn is_unanswered(&self, now: Now) -> bool {
        now.elapsed >= self.answered_at.plus(self.timing.heartbeat_timeout_ms)
    }

    fn on_answer(&mut self, now: Now, from: &Peer, beat: u64, serving: Option<(Index, Hash)>, out: &mut Effects) {
        let Some(known) = self.view.as_ref().filter(|known| known.is_primary(from)) else { return };
        let (view, is_listed) = (known.number, known.lists(&self.me));
        if beat > self.beats || self.leading {
            return;
        }
        let Some((index, hash)) = serving else { return self.suspect(now, Symptom::SteppedDown, out) };
        if !self.accept_answer(now, beat) {
            return;
        }
        self.answered_at = now.elapsed;
        self.lacks_entries = is_listed && !self.is_witness() && self.log_end < index;
        self.end_outage();
        out.notify(Note::CommitSeen { index, hash });
        if !is_listed && self.is_witness() {
            // ask only after an answer. A witness that cannot hear the primary would be listed and set offline in
            // a loop.
            out.send(&from.address, PeerMessage::ListMe { view });
        }
        if std::mem::take(&mut self.suspected) {
            out.notify(Note::Trusted { view });
        }
    }

    /// Whether this is the first answer to a heartbeat that was sent within the timeout. A late copy must not renew the
    /// trust in a silent primary.
    fn accept_answer(&mut self, now: Now, beat: u64) -> bool {
        self.forget_late_beats(now);
        let is_awaited = self.unanswered.iter().any(|(known, _)| *known == beat);
        self.unanswered.retain(|(known, _)| *known > beat);
        is_awaited
    }

    /// Forgets heartbeats older than the timeout, so their answers no longer count.
    fn forget_late_beats(&mut self, now: Now) {
        let timeout_ms = self.timing.heartbeat_timeout_ms;
        self.unanswered.retain(|(_, sent_at)| now.elapsed < sent_at.plus(timeout_ms));
    }

    fn suspect(&mut self, now: Now, sign: Symptom, out: &mut Effects) {
        let Some(view) = &self.view else { return };
        if self.suspected || self.leading || !view.lists(&self.me) {
            return;
        }
        self.suspected = true;
        let last = match sign {
            Symptom::Silent { .. } => self.answered_at,
            // This node was frozen, and the connection may have ended at any time since the last answer.
            Symptom::Reset if self.is_unanswered(now) => self.answered_at,
            Symptom::Reset | Symptom::SteppedDown | Symptom::Restarted => now.elapsed,
        };
        // A primary steps down after its writes have waited, and only that primary knows for how long.
        let saw_start = self.has_seen_service && sign != Symptom::SteppedDown;
        let new = Suspicion { sign, served_at: last, saw_start, noticed_at: now.elapsed };
        let Suspicion { served_at, saw_start, .. } = *self.first_suspicion.get_or_insert(new);
        out.notify(Note::Suspected { view: view.number, suspicion: Suspicion { served_at, saw_start, ..new } });
    }

    fn end_outage(&mut self) {
        self.first_suspicion = None;
        self.has_seen_service = true;
    }

    /// The connection to the primary is lost. Suspects it at once, and also sends a heartbeat, because only the link
    /// may have failed.
    fn on_lost(&mut self, now: Now, address: &Address, watch: bool, out: &mut Effects) {
        let primary = self.view.as_ref().and_then(|view| view.primary_peer());
        let Some(primary) = primary.filter(|peer| peer.address == *address && peer.voter != self.me.voter) else {
            return;
        };
        let was = self.suspected;
        self.suspect(now, Symptom::Reset, out);
        if watch {
            out.push(Effect::Watch(Some(primary.address)));
        }
        if !was && self.suspected {
            self.beat(now, out);
        }
    }

    /// The witness must know the current view. A witness that can send but not receive would be listed and set
    /// offline in a loop.
    fn on_list_me(&self, from: &Peer, theirs: ViewNumber, out: &mut Effects) {
        let current = |view: &&Arc<View>| self.leading && view.number == theirs;
        let Some(view) = self.view.as_ref().filter(current) else { return };
        if self.members.is_removed(from) {
            if self.serving == Some(view.number) {
                out.send(&from.address, PeerMessage::Removed { incarnation: from.incarnation });
            }
        } else if from.voter.node().is_none() && view.seat(&from.voter).is_none() {
            out.notify(Note::AddWitness { view: view.number, peer: from.clone() });
        }
    }

    /// ends the process after a serving primary reported its removal. The local store is not enough, because this
    /// node may be the only one that knows the new view.
    fn retire(&self, out: &mut Effects) {
        if let Some(view) = self.view.as_ref().filter(|view| !view.lists(&self.me)) {
            out.retire(format!(
                "{} was removed from cluster {} for good: its data is obsolete. Start it with an empty data \
                 directory to join as a new node",
                self.me.voter, view.cluster
            ));
        }
    }

    /// a drained replica asks to leave at once, and again with each heartbeat.
    fn on_draining(&mut self, now: Now, on: bool, out: &mut Effects) {
        self.draining = on;
        if on && !self.leading {
            self.beat(now, out)
        }
    }

    /// The earliest heartbeat timeout.
    fn suspects_at(&self) -> Option<Millis> {
        let due = if self.leading {
            self.heard.iter().map(|(voter, status)| status.heard_at.plus(self.timeout_ms(voter))).min()
        } else {
            // An unlisted node suspects no primary, so this deadline would stay due for ever.
            let suspects = !self.suspected && self.view.as_ref().is_some_and(|view| view.lists(&self.me));
            suspects.then(|| self.answered_at.plus(self.timing.heartbeat_timeout_ms))
        };
        due.map(|at| at.max(self.grace_until))
    }

    /// the primary is more patient with a replica that the floor of copies needs, so that a short freeze leaves
    /// two copies. The quorum needs the witness of a machine that is set aside, and no write waits for that witness.
    fn timeout_ms(&self, voter: &Voter) -> u64 {
        let usual_ms = self.timing.heartbeat_timeout_ms;
        let Some(view) = &self.view else { return usual_ms };
        match voter {
            Voter::Replica(_) if view.replicas.len() <= COPIES_MIN => usual_ms.saturating_mul(2),
            Voter::Witness(name)
                if view.witnesses.get(name).is_some_and(|seat| view.is_machine_aside(&seat.address)) =>
            {
                self.timing.dead_ms()
            }
            Voter::Replica(_) | Voter::Witness(_) => usual_ms,
        }
    }

    /// A new view gives each voter the usual timeout. A silence from before it uses up any longer one.
    fn restart_timeouts(&mut self, now: Now, view: &View, mut before: BTreeMap<Voter, PeerStatus>) {
        let restart = |peer: Peer| {
            let extra_ms = self.timeout_ms(&peer.voter).saturating_sub(self.timing.heartbeat_timeout_ms);
            let silent_ms = before.remove(&peer.voter).map_or(0, |status| now.elapsed.since(status.heard_at));
            let heard_at = Millis(now.elapsed.0 - silent_ms.min(extra_ms));
            (peer.voter, PeerStatus { heard_at, ..PeerStatus::default() })
        };
        self.heard = view.others(&self.me.voter).map(restart).collect();
    }

    /// A node that notices a silence late was frozen itself. Messages may be waiting unread, or the others were frozen
    /// too. So they get two more intervals, but not again within one timeout after those. Reason: a node that is always
    /// late must still detect failures.
    fn extend_grace(&mut self, now: Now) {
        let Timing { heartbeat_interval_ms: interval_ms, heartbeat_timeout_ms: timeout_ms, .. } = self.timing;
        let is_late =
            self.suspects_at().is_some_and(|due| now.elapsed >= due.plus((interval_ms / FREEZE_DIVISOR).max(1)));
        let is_again = self.grace_until > Millis(0) && now.elapsed < self.grace_until.plus(timeout_ms);
        if is_late && !is_again {
            self.grace_until = now.elapsed.plus(2 * interval_ms);
        }
    }

    /// R-11, on the primary: reports voters that were silent too long.
    fn report_silent(&mut self, now: Now, out: &mut Effects) {
        if !self.leading || now.elapsed < self.grace_until {
            return;
        }
        let Some(view) = &self.view else { return };
        let is_silent =
            |(voter, status): &(&Voter, &PeerStatus)| now.elapsed.since(status.heard_at) >= self.timeout_ms(voter);
        let silent: Vec<Voter> = self.heard.iter().filter(is_silent).map(|(voter, _)| voter.clone()).collect();
        for (voter, status) in self.heard.iter_mut().filter(|(voter, _)| silent.contains(voter)) {
            let ms = now.elapsed.since(status.heard_at);
            status.heard_at = now.elapsed; // Report again only after another timeout.
            out.notify(Note::Silent { view: view.number, voter: voter.clone(), ms });
        }
    }
}

impl Machine for Heartbeats {
    fn on_input(&mut self, now: Now, input: Input, out: &mut Effects) {
        self.meter.before_step(now, self.deadline());
        match input {
            Input::Peer(from, P::Heartbeat { view, beat, log_end, commit_index, hash: _, is_answered }) => {
                let Some(known) = &self.view else { return };
                // A sender that gets no answers counts as silent. It cannot vote, but would stay listed for ever.
                if known.number == view && known.lists(&from) && is_answered {
                    self.heard.insert(from.voter, PeerStatus { log_end, commit_index, heard_at: now.elapsed });
                }
                let serving = self.leading.then_some(self.committed);
                out.send(&from.address, PeerMessage::HeartbeatAnswer { view: known.number, beat, serving });
            }
            Input::Peer(from, P::HeartbeatAnswer { view, beat, serving }) => {
                if self.view.as_ref().is_some_and(|known| known.number == view) {
                    self.on_answer(now, &from, beat, serving, out);
                }
            }
            Input::WatchEnded { address } => self.on_lost(now, &address, true, out),
            Input::Unreachable { address } => self.on_lost(now, &address, false, out),
            Input::Note(Note::ViewChanged { view }) => self.on_view_changed(now, view, out),
            Input::Note(Note::LogPosition { log_end, committed }) => {
                self.log_end = log_end;
                self.committed = committed;
            }
            Input::Note(Note::Serving { view }) => {
                self.end_outage();
                self.serving = Some(view);
            }
            Input::Note(Note::NotServing { view, .. }) => {
                if self.view.as_ref().is_none_or(|known| known.number != view) {
                    return;
                }
                self.leading = false;
                self.serving = None;
                self.meter.on_step_down();
                self.suspect(now, Symptom::Restarted, out)
            }
            Input::Peer(from, P::ListMe { view }) => self.on_list_me(&from, view, out),
            Input::Peer(_, P::Removed { incarnation }) if incarnation == self.me.incarnation => self.retire(out),
            Input::Peer(_, P::Removed { .. }) => {} // Meant for an earlier incarnation.
            Input::Note(Note::Members { members }) => {
                self.meter.forget_removed(&members);
                self.members = members;
            }
            Input::Note(Note::Draining { on }) => self.on_draining(now, on, out),
            Input::Peer(from, P::Ping { sent_at, is_close }) => self.meter.on_ping(now, &from, sent_at, is_close, out),
            Input::Peer(from, P::Pong { sent_at, own, best_link_ms }) => {
                self.meter.on_pong(now, &from, sent_at, own, best_link_ms)
            }
            Input::Note(Note::Waited { view, wait }) => self.meter.on_waited(now, view, wait, out),
            Input::Note(Note::Flushed { ms }) => self.meter.on_flushed(ms),
            other => misrouted(&other),
        }
    }

    fn deadline(&self) -> Option<Millis> {
        self.view.as_ref()?;
        let beats = !self.leading || !self.unlisted_addresses().is_empty();
        [self.suspects_at(), beats.then_some(self.next_beat), self.meter.deadline()].into_iter().flatten().min()
    }

    fn on_deadline(&mut self, now: Now, out: &mut Effects) {
        self.meter.before_step(now, self.deadline());
        self.meter.on_deadline(now, out);
        self.extend_grace(now);
        self.report_silent(now, out);
        if !self.leading && self.suspects_at().is_some_and(|at| at <= now.elapsed) {
            let ms = now.elapsed.since(self.answered_at);
            self.suspect(now, Symptom::Silent { ms }, out);
        }
        if now.elapsed >= self.next_beat {
            if self.leading { self.announce_view(now, out) } else { self.beat(now, out) }
        }
    }

    fn check(&self) {
        let Some(view) = &self.view else { return };
        assert!(!self.leading || view.is_primary(&self.me), "only the view's primary answers that it leads (R-11)");
        assert!(!self.leading || !self.suspected, "a leading primary does not suspect itself");
        assert!(!self.suspected || view.lists(&self.me), "only a voter suspects the primary (R-11)");
        assert!(self.heard.keys().all(|voter| view.seat(voter).is_some()), "the primary watches only voters");
        let voters = view.replicas.len() + view.witnesses.len();
        assert!(!self.leading || self.heard.len() + 1 >= voters, "the primary watches all other voters (R-11)");
        assert!(self.committed.0 <= self.log_end, "the log holds all committed entries");
        assert!(self.unanswered.back().is_none_or(|(beat, _)| *beat == self.beats), "heartbeats expire in order");
    }

    fn observe(&self, status: &mut NodeStatus) {
        if self.leading {
            status.peers.clone_from(&self.heard);
        }
        status.delays = self.meter.report();
    }
}
