//! Injects the faults of the plan: crashes, cut links, clock jumps, and failed or lost disks.
//!
//! S1 holds only while one replica of the last view keeps its disk, and a lost disk is a lost vote. So a node is wiped
//! only in two cases:
//!
//! - The latest adopted view does not list the node, and no other unlisted node was wiped in this view. A next view
//!   that nobody knows yet may list the node, beside voters of this view. That view keeps its quorum if one new voter
//!   loses its disk. Two lost disks could be too many, because one view change may add several voters and drop one.
//! - That view lists the node, not as primary, and is stable. Every voter runs and has adopted the view, and none has
//!   asked for promises in it. The remaining voters are a quorum that includes the primary.
//!
//! In both cases, another seed node (`cluster.seeds`) must know the last view. A wiped node can ask only the seeds. If
//! all of them are empty, the bootstrap founds a new cluster (section 9).

use super::checker::Asked;
use super::coverage::Case;
use super::node::{Node, Request};
use super::plan::{Conditions, CrashPoint, Fault, MS};
use super::slowdown::Slowdown;
use super::trace::Verbosity;
use super::world::{Event, World};
use lockstep_protocol::ids::{Address, Incarnation, ViewNumber, Voter};
use lockstep_protocol::invariant::{Checked, Invariant, Violation, require};
use lockstep_protocol::lock::{LockOwner, Resource};
use lockstep_protocol::log::Entry;
use lockstep_protocol::machine::Note;
use lockstep_protocol::message::PeerMessage;
use lockstep_protocol::operator::OperatorRequest;
use lockstep_protocol::route;
use lockstep_protocol::storage::{Storage, is_half_installed, scan, sim_disk};
use lockstep_protocol::version::{NEWEST, OLDEST_SERVED};
use lockstep_protocol::view::View;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The factor by which a slow node is slower.
pub(super) const HUNDREDFOLD: u32 = 100;

const HOUR_US: u64 = 3_600 * super::plan::SECOND;

impl World {
    pub(super) fn fault(&mut self, fault: Fault) -> Checked {
        self.trace.say(self.now, Verbosity::Story, || format!("fault: {fault:?}"));
        match fault {
            Fault::Crash { node, effects, away_us, torn } => self.nodes[node].dies = Some((effects, torn, away_us)),
            Fault::CrashPrimary { effects, away_us, torn } => {
                let Some(node) = self.primary() else { return Ok(()) };
                self.nodes[node].dies = Some((effects, torn, away_us));
            }
            Fault::Flap { node, up_us, away_us, times } => self.begin_flapping(node, (up_us, away_us), times),
            Fault::CrashPoint(crash_point) => self.crash_points.push(crash_point),
            Fault::Partition { side, lasts_us } => {
                self.cut_links(Case::Partitions, self.links(|from, to| side >> from & 1 != side >> to & 1), lasts_us);
            }
            Fault::IsolatePrimary { lasts_us } => {
                let Some(node) = self.primary() else { return Ok(()) };
                self.cut_links(Case::PrimaryIsolated, self.links(|from, to| from == node || to == node), lasts_us);
            }
            Fault::Cut { from, to, lasts_us } => self.cut_links(Case::CutsOneWay, vec![(from, to)], lasts_us),
            Fault::CutPair { one, other, lasts_us } => {
                self.cut_links(Case::CutsOfPairs, vec![(one, other), (other, one)], lasts_us);
            }
            Fault::Deaf { node, lasts_us } => self.cut_links(Case::Deaf, self.links(|_, to| to == node), lasts_us),
            Fault::Mute { node, lasts_us } => self.cut_links(Case::Mute, self.links(|from, _| from == node), lasts_us),
            Fault::ClockStep { node, by_us } => {
                self.coverage.add(if by_us.unsigned_abs() >= HOUR_US {
                    Case::ClockStepsOfAnHour
                } else {
                    Case::ClockSteps
                });
                self.nodes[node].clock_ahead += by_us;
            }
            Fault::SlowDisk { node, disk_us, lasts_us } => {
                self.coverage.add(Case::SlowDisks);
                self.nodes[node].disk_us = Some(disk_us);
                self.after(lasts_us, Event::RestoreSpeed { node });
            }
            Fault::SlowNode { node, turn_us, lasts_us } => {
                self.coverage.add(Case::SlowNodes);
                self.nodes[node].turn_us = Some(turn_us);
                self.after(lasts_us, Event::RestoreSpeed { node });
            }
            Fault::Hundredfold { node, lasts_us } => {
                self.coverage.add(Case::HundredfoldSlow);
                self.network.slowness[node] = HUNDREDFOLD;
                self.after(lasts_us, Event::RestoreSpeed { node });
            }
            Fault::Slow { node, how, lasts_us } => self.slow_down(node, how, lasts_us),
            Fault::DiskFull { node, lasts_us } => {
                self.nodes[node].disk.fill(true);
                self.after(lasts_us, Event::FreeDisk { node });
            }
            Fault::DiskFails { node, write, away_us } => self.fail_disk(node, write, away_us),
            Fault::FlipBit { node, dice, away_us } => self.flip_bit(node, dice, away_us)?,
            Fault::Wipe { node, away_us } => self.lose_disk(node, away_us),
            Fault::RollBack { node, flushes, others, away_us } => self.roll_back(node, flushes, others, away_us)?,
            Fault::HoldLock { node, channel, lasts_us } => self.hold_lock(node, channel, lasts_us),
            Fault::Garble => {
                let Some(node) = self.primary() else { return Ok(()) };
                self.nodes[node].garble += 1;
            }
            Fault::Stop { node, grace_us, away_us } => self.stop(node, grace_us, away_us),
            Fault::Remove { node, times } => self.remove(node, times),
            Fault::Drain { node, lasts_us } => self.drain(node, lasts_us),
            Fault::PrepareShutdown => self.prepare_shutdown(),
        }
        Ok(())
    }

    /// The directed links whose two ends pass the test.
    fn links(&self, is_wanted: impl Fn(usize, usize) -> bool) -> Vec<(usize, usize)> {
        let pairs = (0..self.nodes.len()).flat_map(|from| (0..self.nodes.len()).map(move |to| (from, to)));
        pairs.filter(|(from, to)| is_wanted(*from, *to)).collect()
    }

    fn cut_links(&mut self, case: Case, mut links: Vec<(usize, usize)>, lasts_us: u64) {
        links.retain(|(from, to)| from != to);
        if links.is_empty() {
            return;
        }
        self.coverage.add(case);
        self.coverage.add_if(lasts_us == u64::MAX, Case::TillTheEnd);
        self.cut(links, lasts_us);
    }

    fn slow_down(&mut self, node: usize, how: Slowdown, lasts_us: u64) {
        self.coverage.add(Case::Slowdowns);
        self.slowdowns.of[node] = Some((how, self.now));
        self.after(lasts_us, Event::RestoreSpeed { node });
    }

    /// Restores a node's normal speed.
    pub(super) fn restore_speed(&mut self, node: usize) {
        self.slowdowns.of[node] = None;
        self.network.slowness[node] = 1;
        let known = &mut self.nodes[node];
        (known.turn_us, known.disk_us) = (None, None);
    }

    pub(super) fn heal(&mut self, links: Vec<(usize, usize)>) {
        links.into_iter().for_each(|(from, to)| self.network.heal(from, to));
        self.trace.say(self.now, Verbosity::Story, || "a cut is healed".to_owned());
    }

    /// A start on a full disk ends at once; it is tried again later.
    pub(super) fn fail_start(&mut self, node: usize) {
        self.coverage.add(Case::StartsOnFullDisks);
        let known = &mut self.nodes[node];
        known.life += 1;
        known.disk.crash(&mut self.rng);
        self.observer().say(node, Verbosity::Story, || "does not start: its disk is full".to_owned());
        self.after(self.plan.timeout_us() / 4, Event::Start { node });
    }

    pub(super) fn begin_flapping(&mut self, node: usize, cycle: (u64, u64), times: u32) {
        self.nodes[node].flapping += 1;
        self.flap(node, self.nodes[node].flapping, cycle, times);
    }

    /// Crashes the node and schedules its next crash, `times` crashes in total.
    pub(super) fn flap(&mut self, node: usize, round: u32, (up_us, away_us): (u64, u64), times: u32) {
        if times == 0 || round != self.nodes[node].flapping {
            return;
        }
        if self.nodes[node].process.is_some() {
            self.coverage.add(Case::Flaps);
            let torn = self.rng.bool();
            self.kill(node, torn, away_us);
        }
        self.after(away_us + up_us, Event::Flap { node, round, cycle: (up_us, away_us), times: times - 1 });
    }

    /// Triggers the first crash point that waits for this kind of message.
    pub(super) fn trigger_crash_point(&mut self, sender: usize, receiver: usize, message: &PeerMessage) {
        if sender == receiver {
            return;
        }
        let found = self.crash_points.iter().position(|crash_point| crash_point.at.matches(message));
        let Some(index) = found else { return };
        let CrashPoint { receiver: dies_there, effects, away_us, .. } = self.crash_points.remove(index);
        let victim = if dies_there { receiver } else { sender };
        if self.nodes[victim].process.is_some() {
            self.coverage.add(Case::CrashPoints);
            self.nodes[victim].dies = Some((effects, self.rng.bool(), away_us));
        }
    }

    /// The serving primary with the highest view number.
    pub(super) fn primary(&self) -> Option<usize> {
        let serving = |index: &usize| self.nodes[*index].serving();
        (0..self.nodes.len()).filter(|index| serving(index).is_some()).max_by_key(serving)
    }

    /// Some cuts end open watches at once, like a connection reset. Other cuts are silent.
    pub(super) fn cut(&mut self, links: Vec<(usize, usize)>, lasts_us: u64) {
        let is_reset = self.rng.u8(0..3) == 0;
        for (from, to) in &links {
            self.network.cut(*from, *to);
            if is_reset || self.rng.u8(0..6) == 0 {
                self.end_watches(*from, *to);
            }
        }
        if lasts_us < u64::MAX {
            self.after(lasts_us, Event::Heal(links));
        }
    }

    /// Ends the watch that `node` keeps open at `target`.
    fn end_watches(&mut self, node: usize, target: usize) {
        let address = &self.nodes[target].me.address;
        let process = self.nodes[node].process.as_ref();
        let watch = process.and_then(|process| process.watch.as_ref()).filter(|(known, _)| known == address);
        if let Some((_, watch)) = watch {
            let watch = *watch;
            let life = self.nodes[node].life;
            let wait = self.rng.u64(50..=1_000);
            self.after(wait, Event::WatchEnded { node, life, watch });
        }
    }

    fn fail_disk(&mut self, node: usize, write: bool, away_us: u64) {
        if self.nodes[node].process.is_some() {
            self.nodes[node].disk.fail_next(if write {
                sim_disk::DiskFault::Write
            } else {
                sim_disk::DiskFault::Flush
            });
            self.nodes[node].disk_away = Some(away_us);
        }
    }

    /// Holds a channel's lock from outside the machines.
    fn hold_lock(&mut self, node: usize, channel: u32, lasts_us: u64) {
        let owner = LockOwner::Test(self.now);
        let is_new = !self.held.iter().any(|(.., known)| *known == owner); // An owner asks only once.
        let Some(channel) = self.clients.channel(channel) else { return };
        if !is_new {
            return;
        }

        self.coverage.add(Case::HeldLocks);
        let locks = Resource::locks_to_write(channel);
        let life = self.nodes[node].life;
        self.deliver(node, life, route::note(Note::Acquire { owner, locks }));
        self.held.push((node, life, owner));
        self.after(lasts_us, Event::Unlock { node, life, owner });
    }

    /// Corrupts the entry hash of a vote request, if a `Fault::Garble` is pending.
    pub(super) fn garble(&mut self, node: usize, message: &mut PeerMessage) {
        if self.nodes[node].garble == 0 {
            return;
        }
        if let PeerMessage::Prepare { entry, .. } = message {
            self.nodes[node].garble -= 1;
            self.coverage.add(Case::GarbledEntries);
            let mut hash = entry.hash;
            hash.0[0] ^= 1;
            *entry = Arc::new(Entry { hash, ..Entry::clone(entry) });
        }
    }

    /// SIGTERM: a primary hands over, then the process ends.
    fn stop(&mut self, node: usize, grace_us: u64, away_us: u64) {
        self.coverage.add(Case::Stops);
        let life = self.nodes[node].life;
        self.deliver(node, life, route::note(Note::HandOver { to: None }));
        self.after(grace_us, Event::Die { node, life, away_us });
    }

    fn drain(&mut self, node: usize, lasts_us: u64) {
        self.coverage.add(Case::Drains);
        let life = self.nodes[node].life;
        self.operate(node, life, OperatorRequest::Drain { on: true });
        self.after(lasts_us, Event::EndDrain { node, life });
    }

    fn prepare_shutdown(&mut self) {
        for node in 0..self.plan.data as usize {
            self.operate(node, self.nodes[node].life, OperatorRequest::PrepareShutdown { on: true });
        }
    }

    /// The operator asks the primary to remove a node, `times` times.
    ///
    /// Another seed must be in the view. A node that was wiped, started late or was away may have only the seeds to
    /// ask.
    pub(super) fn remove(&mut self, node: usize, times: u8) {
        if times == 0 {
            return;
        }
        self.after(self.plan.timeout_us() / 3, Event::Remove { node, times: times - 1 });
        let is_listed =
            |view: &View, index: usize| view.lists(&self.nodes[index].me) && !self.nodes[index].is_removal_requested;
        let mut others = (0..self.plan.seeds as usize).filter(|index| *index != node);
        let is_found = self.checker.views.last().is_some_and(|view| others.any(|index| is_listed(view, index)));
        if !is_found || self.nodes[node].gone {
            return;
        }

        let Some(primary) = self.primary() else { return };
        self.coverage.add(Case::Removals);
        self.nodes[node].is_removal_requested = true;
        let voter = self.nodes[node].me.voter.clone();
        let life = self.nodes[primary].life;
        self.operate(primary, life, OperatorRequest::Remove { voter });
    }

    /// Whether the log has a version at which the cluster takes requests.
    pub(super) fn is_raised(&self) -> bool {
        self.checker.version >= OLDEST_SERVED
    }

    /// a simulated cluster begins with an empty store of the first version, which its primary raises.
    pub(super) fn raise(&mut self) {
        if self.is_raised() {
            return;
        }

        self.after(10 * MS, Event::Raise);
        for node in 0..self.nodes.len() {
            if self.nodes[node].serving().is_some() {
                self.deliver(node, self.nodes[node].life, route::note(Note::Raise));
            }
        }
    }

    /// the operator asks the primary to raise the cluster version, until the log has the upgrade.
    pub(super) fn upgrade(&mut self, times: u8) {
        // A sixth of the runs end with the cluster version of the previous release.
        let never_upgrades = self.plan.seed % 6 == 4 && !self.rollbacks.are_planned();
        if times == 0 || never_upgrades || self.checker.version >= NEWEST {
            return;
        }
        self.after(self.plan.timeout_us(), Event::Upgrade { times: times - 1 });

        // Another sixth leave that version only in the last quarter of the faults.
        let is_too_early = self.plan.seed % 6 == 1 && self.now < self.plan.faults_end_us / 4 * 3;
        if is_too_early || !self.is_raised() {
            return;
        }

        let Some(primary) = self.primary() else { return };
        let heard = self.nodes.iter().filter(|node| node.process.is_some());
        let versions = heard.map(|node| (node.me.voter.process_name(), NEWEST)).collect();
        let request = Request { call: None, asked: Asked::Operator(OperatorRequest::Upgrade) };
        self.submit(primary, request, |id| route::upgrade(Some(id), versions));
    }

    /// Ends a removed node. It restarts on the same disk and is refused again, or restarts empty as a new node, or
    /// stays down.
    pub(super) fn retire(&mut self, node: usize, why: &str) -> Checked {
        let me = &self.nodes[node].me;
        require(self.checker.is_removed(me), Invariant::Stopped, || format!("{} retires: {why}", me.voter))?;
        self.observer().say(node, Verbosity::Story, || "retires".to_owned());
        let away_us = self.rng.u64(0..self.plan.timeout_us());
        self.nodes[node].retired += 1;
        let restarts_on_same_disk = self.nodes[node].retired < 3 && self.rng.bool();
        let view = self.checker.views.last().map(|view| view.number);
        let may_return = view.is_some_and(|view| self.is_known_to_another(node, view));
        let is_emptied = !restarts_on_same_disk && self.rng.bool() && may_return;
        self.nodes[node].gone = self.recovery.has_begun() || !(restarts_on_same_disk || is_emptied);
        self.kill(node, false, away_us);
        if is_emptied && !self.nodes[node].gone {
            self.wipe(node);
        }
        Ok(())
    }

    /// If its other seeds were all removed, a node also gets the replicas of the last view.
    pub(super) fn seeds_of(&self, node: usize) -> Vec<Address> {
        let seeds = self.nodes.iter().take(self.plan.seeds as usize).map(|seed| seed.me.address.clone());
        let view = if self.has_no_seeds(node) { self.checker.views.last() } else { None };
        seeds.chain(view.iter().flat_map(|view| view.replica_peers()).map(|peer| peer.address)).collect()
    }

    /// Whether all other seeds were removed for good.
    pub(super) fn has_no_seeds(&self, node: usize) -> bool {
        let mut seeds = self.nodes.iter().enumerate().take(self.plan.seeds as usize);
        seeds.all(|(index, seed)| index == node || seed.gone)
    }

    /// Whether another seed, which stays, knows this view.
    fn is_known_to_another(&self, node: usize, view: ViewNumber) -> bool {
        let seeds = self.nodes.iter().enumerate().take(self.plan.seeds as usize);
        let stays = |known: &Node| !known.gone && !known.is_removal_requested && known.mirror.view() == view;
        seeds.filter(|(index, _)| *index != node).any(|(_, known)| stays(known))
    }

    /// Kills the process. The disk keeps a random prefix of the unflushed batches. With `torn`, the crash interrupts
    /// storage requests.
    pub(super) fn kill(&mut self, node: usize, torn: bool, away_us: u64) {
        self.count_death(node);
        let known = &mut self.nodes[node];
        let Some(mut process) = known.process.take() else { return };
        known.life += 1;
        known.dies = None;
        known.disk_away = None;
        if torn && !process.disk_queue.is_empty() {
            self.coverage.add(Case::TornGroups);
            let count = self.rng.usize(1..=process.disk_queue.len());
            let asked = process.disk_queue.drain(..count).collect();
            known.disk.fail_next(if self.rng.bool() { sim_disk::DiskFault::Write } else { sim_disk::DiskFault::Flush });
            // The process is dead, so no machine gets the result.
            let _unheard = process.storage.perform(asked);
        }
        let unflushed = known.disk.unflushed();
        let kept = self.rng.usize(0..=unflushed);
        known.disk.crash_keeping(kept);
        self.coverage.add_if(kept < unflushed, Case::LostUnflushed);
        self.observer().say(node, Verbosity::Story, || "dies".to_owned());
        for request in process.requests.into_values() {
            if let Some((call, attempt)) = request.call
                && self.rng.bool()
            {
                self.after(300, Event::Answered { call, attempt, answer: None });
            }
        }
        for other in 0..self.nodes.len() {
            if self.network.is_open(node, other) && self.rng.u8(0..10) > 0 {
                self.end_watches(other, node);
            }
        }
        self.after(away_us, Event::Start { node });
    }

    /// Takes a node's disk away, where that is allowed.
    fn lose_disk(&mut self, node: usize, away_us: u64) {
        if !self.may_lose_disk(node) {
            self.trace.say(self.now, Verbosity::Story, || "fault skipped: the cluster needs this disk".to_owned());
            return;
        }
        self.kill(node, false, away_us);
        self.replace_disk(node);
    }

    fn replace_disk(&mut self, node: usize) {
        let view = self.checker.views.last().filter(|view| !view.lists(&self.nodes[node].me));
        if let Some(view) = view {
            self.newcomer_lost = Some(view.number);
        }
        self.wipe(node);
        self.coverage.add(Case::LostDisks);
    }

    /// Flips a bit, and checks that the damage is detected. The node then gets an empty disk, so it must be allowed to
    /// lose its disk.
    ///
    /// A start checks only the vote and the end of the log. `scan` checks the whole log, like the engine's journal
    /// check and `lockstep verify`.
    fn flip_bit(&mut self, node: usize, dice: u64, away_us: u64) -> Checked {
        if !self.may_lose_disk(node) || self.nodes[node].gone {
            return Ok(());
        }
        self.kill(node, false, away_us);
        let known = &self.nodes[node];
        let rotten = known.disk.duplicate();
        // A start drops a half-installed store without reading it.
        if !is_half_installed(&rotten).unwrap_or(false) && scan::scan(&rotten).is_ok() && rotten.flip_bit(dice) {
            let me = &known.me;
            // Scan first, because a start may drop the damaged record.
            let read = scan::scan(&rotten);
            let opened = Storage::open(rotten.clone(), me.voter.clone(), me.incarnation, &self.plan.limits);
            if read.is_ok() && opened.is_ok() {
                return Err(Violation::new(
                    Invariant::Unnoticed,
                    format!("{} missed a flipped bit on its disk", me.voter),
                ));
            }
            self.coverage.add(Case::FlippedBits);
        }
        self.replace_disk(node);
        Ok(())
    }

    fn wipe(&mut self, node: usize) {
        self.nodes[node].wipe(Incarnation(self.rng.u64(..)));
        self.rollbacks.forget_disk(node);
        self.observer().say(node, Verbosity::Story, || "loses its disk".to_owned());
    }

    fn may_lose_disk(&self, node: usize) -> bool {
        let Some(view) = self.checker.views.last() else { return false };
        let may_be_lost = match view.lists(&self.nodes[node].me) {
            true => self.may_lose_listed(node, view),
            false => self.newcomer_lost != Some(view.number),
        };
        let are_all_intact = self.nodes.iter().all(|known| !known.is_data() || !known.forgotten.files);
        self.is_known_to_another(node, view.number) && may_be_lost && are_all_intact
    }

    fn may_lose_listed(&self, node: usize, view: &View) -> bool {
        let me = &self.nodes[node].me.voter;
        let is_at_rest = |voter: &Voter| {
            self.nodes.iter().any(|known| {
                known.me.voter == *voter
                    && view.lists(&known.me)
                    && known.process.is_some()
                    && known.mirror.view() == view.number
                    && known.mirror.vote.as_ref().is_none_or(|vote| vote.accepted.is_none())
            })
        };
        let stay: BTreeSet<Voter> = view.others(me).map(|peer| peer.voter).collect();
        let nobody_campaigned = self.nodes.iter().all(|known| known.campaigned < view.number);
        *me != Voter::Replica(view.primary)
            && nobody_campaigned
            && view.voters().all(|peer| is_at_rest(&peer.voter))
            && view.is_quorum(&stay)
    }

    /// Heals all links, releases the held locks, and starts the dead processes.
    pub(super) fn end_faults(&mut self) {
        self.network.heal_all();
        self.conditions = Conditions::calm();
        self.crash_points.clear();
        for (node, life, owner) in std::mem::take(&mut self.held) {
            self.deliver(node, life, route::note(Note::Release { owner }));
        }
        for node in 0..self.nodes.len() {
            let life = self.nodes[node].life;
            self.operate(node, life, OperatorRequest::Drain { on: false });
            self.restore_speed(node);
            let known = &mut self.nodes[node];
            (known.dies, known.garble) = (None, 0);
            known.flapping += 1;
            known.disk.fill(false);
            if let Some(process) = known.process.as_mut() {
                // Do not wait for a slow turn or disk operation that is already scheduled.
                (process.turn_pending, process.disk_busy) = (false, false);
            }
            if known.disk_away.is_some() {
                // The disk fault has not struck yet. A crash clears it.
                self.kill(node, false, 0);
            }
            self.schedule_turn(node);
            self.schedule_disk(node);
            self.after(self.now % 1_000, Event::Start { node });
        }
        self.trace.say(self.now, Verbosity::Story, || "the faults end".to_owned());
    }
}
