//! Readable traces, and the shrinking of a failing plan.
//!
//! Shrinking drops faults and calls, first by halves and then one by one. It also calms the network and simplifies
//! faults. A change is kept if the same invariant still fails.
//!
//! Source: Zeller, "Yesterday, my program worked. Today, it does not. Why?", 1999 (delta debugging).

use super::plan::{self, Conditions, Ending, Fault, Outage, Plan};
use super::run_plan;
use lockstep_protocol::ids::{Address, Voter};
use lockstep_protocol::invariant::Invariant;
use lockstep_protocol::message::PeerMessage;

/// The verbosity level of a trace line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verbosity {
    /// Views, faults and decisions.
    Story,
    /// Calls and their answers.
    Call,
    /// Peer messages.
    Packet,
    /// Every input of every machine.
    Full,
}

/// Receives the lines of a trace.
pub type Sink = Box<dyn FnMut(Verbosity, &str)>;

/// The trace of a run. Lines are formatted only if their level is on.
pub enum Trace {
    Off,
    /// All lines up to this level go to the sink.
    To(Verbosity, Sink),
}

impl Trace {
    pub fn say(&mut self, now_us: u64, verbosity: Verbosity, text: impl FnOnce() -> String) {
        if let Self::To(most, sink) = self
            && verbosity <= *most
        {
            sink(verbosity, &format!("{:>5}.{:06} {}", now_us / 1_000_000, now_us % 1_000_000, text()));
        }
    }

    /// Traces a sent peer message.
    pub fn peer_message(&mut self, now_us: u64, from: &Voter, to: &Address, message: &PeerMessage) {
        let beats = matches!(
            message,
            PeerMessage::Heartbeat { .. }
                | PeerMessage::HeartbeatAnswer { .. }
                | PeerMessage::Ping { .. }
                | PeerMessage::Pong { .. }
        );
        let verbosity = if beats { Verbosity::Full } else { Verbosity::Packet };
        self.say(now_us, verbosity, || format!("{from} -> {to}: {}", peer_message(message)));
    }
}

/// A peer message on one line.
fn peer_message(message: &PeerMessage) -> String {
    let mut text = match message {
        PeerMessage::Prepare { view, attempt, entry, commit_index } => {
            format!(
                "Prepare view {view} attempt {attempt} slot {} {} commit {commit_index} {:?}",
                entry.index, entry.hash, entry.batch
            )
        }
        PeerMessage::Chunk { pairs, last, .. } => format!("Chunk of {} pairs, last {last}", pairs.len()),
        PeerMessage::Entries { after, entries, last, .. } => {
            format!("Entries after {after}: {}, last {last}", entries.len())
        }
        PeerMessage::Election { view } => format!("Election in view {}", view.number),
        PeerMessage::Victory { view, .. } => format!("Victory {}", super::observe::brief(view)),
        PeerMessage::ViewIs { view } => format!("ViewIs {}", super::observe::brief(view)),
        PeerMessage::Accept { view, ballot, proposal } => {
            format!("Accept {ballot} after view {view}: {}", super::observe::brief(proposal))
        }
        other => format!("{other:?}"),
    };
    if text.len() > LINE_BYTES_MAX {
        text.truncate(text.floor_char_boundary(LINE_BYTES_MAX));
        text.push_str(" ...");
    }
    text
}

const LINE_BYTES_MAX: usize = 300;

/// How many of the last peer messages a story keeps.
const PACKETS_KEPT: usize = 40;

/// The lines of a trace in order, with only the last `PACKETS_KEPT` peer messages.
pub(super) fn abridge(lines: Vec<(Verbosity, String)>) -> Vec<String> {
    let mut packets = lines.iter().filter(|(verbosity, _)| *verbosity >= Verbosity::Packet).count();
    let is_kept = |(verbosity, _): &(Verbosity, String)| {
        packets -= usize::from(*verbosity >= Verbosity::Packet);
        *verbosity < Verbosity::Packet || packets < PACKETS_KEPT
    };
    lines.into_iter().filter(is_kept).map(|(_, line)| line).collect()
}

/// How many runs the shrinking of a plan may take.
const RUNS_MAX: u32 = 500;

/// A smaller plan that violates the same invariant.
pub fn shrink(plan: &Plan, rule: Invariant) -> Plan {
    let mut shrinker = Shrinker { best: plan.clone(), rule, runs: 0 };
    shrinker.calm_down();
    shrinker.leave_out(|plan| &mut plan.faults);
    shrinker.leave_out(|plan| &mut plan.calls);
    shrinker.leave_out(|plan| &mut plan.faults);
    shrinker.simplify_faults();
    shrinker.simplify_outages();
    shrinker.best
}

struct Shrinker {
    best: Plan,
    rule: Invariant,
    runs: u32,
}

impl Shrinker {
    /// Keeps the change if the invariant still fails.
    fn attempt(&mut self, change: impl FnOnce(&mut Plan)) -> bool {
        if self.runs >= RUNS_MAX {
            return false;
        }
        self.runs += 1;
        let mut plan = self.best.clone();
        change(&mut plan);
        if plan == self.best {
            return false;
        }
        let violation = run_plan(plan.clone(), Trace::Off).violation;
        let fails = violation.is_some_and(|violation| violation.rule == self.rule);
        if fails {
            self.best = plan;
        }
        fails
    }

    fn calm_down(&mut self) {
        self.attempt(|plan| plan.conditions = Conditions::calm());
        self.attempt(|plan| plan.conditions.loss_ppm = 0);
        self.attempt(|plan| plan.conditions.repeat_ppm = 0);
        self.attempt(|plan| plan.conditions.late_ppm = 0);
        self.attempt(|plan| plan.conditions.reset_ppm = 0);
        self.attempt(|plan| plan.conditions.overtake = false);
        self.attempt(|plan| plan.conditions.preempt_ppm = 0);
        self.attempt(|plan| plan.ending = Ending::All);
        self.attempt(|plan| plan.starts.fill(0));
        self.attempt(|plan| plan.drifts_ppm.fill(0));
        self.attempt(|plan| plan.has_view = true);
        for _ in 0..plan::WITNESSES_MAX {
            self.attempt(Plan::without_a_witness);
        }
    }

    /// Reduces the crashes of flapping nodes. Extends other faults until all faults end, so that their duration does
    /// not matter.
    fn simplify_faults(&mut self) {
        for index in 0..self.best.faults.len() {
            while self.attempt(|plan| {
                if let Fault::Flap { times, .. } = &mut plan.faults[index].1 {
                    *times = (*times / 2).max(1);
                }
            }) {}
            self.attempt(|plan| {
                if let Some(lasts_us) = plan.faults[index].1.lasts_us_mut() {
                    *lasts_us = plan.faults_end_us;
                }
            });
        }
    }

    /// Tries to remove each permanent fault, or to replace it with `Outage::Dead`.
    fn simplify_outages(&mut self) {
        for index in 0..self.best.nodes() {
            if self.best.lasting.as_ref().is_some_and(|lasting| lasting.outages.get(index) == Some(&Outage::Well)) {
                continue;
            }
            for outage in [Outage::Well, Outage::Dead] {
                let kept = self.attempt(|plan| {
                    if let Some(known) = plan.lasting.as_mut().and_then(|lasting| lasting.outages.get_mut(index)) {
                        *known = outage;
                    }
                });
                if kept {
                    break;
                }
            }
        }
    }

    fn leave_out<T>(&mut self, list: fn(&mut Plan) -> &mut Vec<T>) {
        let mut size = list(&mut self.best).len().div_ceil(2);
        while size > 0 {
            let mut from = 0;
            while from < list(&mut self.best).len() {
                let to = (from + size).min(list(&mut self.best).len());
                if !self.attempt(|plan| drop(list(plan).drain(from..to))) {
                    from = to;
                }
            }
            size = if size == 1 { 0 } else { size.div_ceil(2) };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_story_drops_only_early_peer_messages() {
        let mut lines = vec![(Verbosity::Story, "a view".to_owned())];
        lines.extend((0..100).map(|packet| (Verbosity::Packet, packet.to_string())));
        lines.push((Verbosity::Call, "an answer".to_owned()));
        let told = abridge(lines);
        assert_eq!(told.len(), PACKETS_KEPT + 2);
        assert_eq!(
            (told[0].as_str(), told[1].as_str(), told[PACKETS_KEPT + 1].as_str()),
            ("a view", "60", "an answer")
        );
    }

    #[test]
    fn shrinking_tries_no_fault_on_a_healthy_node() {
        let mut best = Plan::new(1, plan::Shape { is_lasting: true, ..Default::default() });
        best.lasting.as_mut().expect("permanent faults").outages.fill(Outage::Well);
        let mut shrinker = Shrinker { best, rule: Invariant::Liveness, runs: 0 };
        shrinker.simplify_outages();
        assert_eq!(shrinker.runs, 0);
    }
}
