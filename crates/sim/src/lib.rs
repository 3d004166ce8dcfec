//! The deterministic simulator. It runs the real state machines with network faults, crashes and lost disks.
//!
//! A seed always produces the same run. The seed draws a [`plan`], the world runs it, and the first violation ends it.
//! Each machine has its own queue. The next machine to run is chosen at random, to imitate actors on threads.
//!
//! # Reading order
//!
//! - The inputs of a run: [`plan`], `fault_plan`.
//! - The simulation: `world`, `schedule`, `node`, `mirror`, `network`, `faults`, [`rollback`], [`slowdown`], `client`,
//!   `draw`, `copies`.
//! - Safety: [`checker`], [`oracle`], [`access`] and `uploads` (S1 to S5), `followers` and `event_checker` (S6),
//!   `observe` (the rules behind them), `reference` (every operation), `team` (guests, groups, timers),
//!   `alerts` (S9) and `browsers` (answers that have only the changes).
//! - Liveness: [`recovery`] (after the faults), `liveness` (under permanent faults), `bars` (how long posts wait
//!   beside a slow machine).
//! - Reports: [`coverage`] and `corners`, [`trace`].
//! - [`stage`]: the same nodes without randomness, driven by golden scripts and the model checker.
//!
//! Not here: threads, clocks and printing. They belong to the caller.

pub mod access;
mod alerts;
#[cfg(test)]
mod bars;
#[cfg(test)]
mod browsers;
pub mod checker;
mod client;
mod copies;
mod corners;
pub mod coverage;
mod draw;
mod event_checker;
mod fault_plan;
mod faults;
mod followers;
#[cfg(test)]
mod kept_pages;
mod liveness;
mod mirror;
mod network;
pub mod node;
mod observe;
pub mod oracle;
pub mod plan;
pub mod recovery;
mod reference;
pub mod rollback;
mod schedule;
pub mod slowdown;
pub mod stage;
mod team;
#[cfg(test)]
mod tests;
pub mod trace;
pub mod uploads;
mod world;

use coverage::Coverage;
use lockstep_protocol::invariant::Violation;
use plan::{Outage, Plan, Shape};
use std::cell::RefCell;
use std::rc::Rc;
use trace::{Sink, Trace, Verbosity};
use world::World;

pub use world::Counts;

/// The result of one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    pub seed: u64,
    pub violation: Option<Violation>,
    pub counts: Counts,
    /// How often each fault and corner case occurred.
    pub coverage: Coverage,
    /// Acknowledged writes.
    pub acknowledged: u64,
    /// Decided slots of the log.
    pub decided: u64,
    /// The last decided view's number.
    pub views: u64,
    /// Simulated time.
    pub lasted_us: u64,
}

/// Runs one seed.
pub fn run(seed: u64, shape: Shape) -> Report {
    run_plan(Plan::new(seed, shape), Trace::Off)
}

/// Runs one seed, and writes its trace to `sink`.
pub fn run_traced(seed: u64, shape: Shape, most: Verbosity, sink: Sink) -> Report {
    run_plan(Plan::new(seed, shape), Trace::To(most, sink))
}

/// Shrinks a failing seed, and returns the trace. The last line names the violation. Empty if the seed passes.
pub fn shrunk_trace(seed: u64, shape: Shape) -> Vec<String> {
    let plan = Plan::new(seed, shape);
    let Some(violation) = run_plan(plan.clone(), Trace::Off).violation else { return Vec::new() };
    let plan = trace::shrink(&plan, violation.rule);
    let (data, witnesses, faults, calls) = (plan.data, plan.witnesses, plan.faults.len(), plan.calls.len());
    let story = Rc::new(RefCell::new(Vec::new()));
    let sink = Rc::clone(&story);
    let trace = Trace::To(
        Verbosity::Packet,
        Box::new(move |verbosity, line| sink.borrow_mut().push((verbosity, line.to_owned()))),
    );
    let faulty =
        plan.lasting.iter().flat_map(|lasting| &lasting.outages).filter(|faulty| **faulty != Outage::Well).count();
    let kept = format!(
        "{data} data nodes, {witnesses} witnesses, {faults} faults, {calls} calls, up to {faulty} faulty nodes"
    );
    let report = run_plan(plan, trace);
    let mut lines = vec![format!("seed {seed}, made smaller: {kept}")];
    lines.extend(trace::abridge(story.take()));
    lines.extend(report.violation.map(|violation| violation.to_string()));
    lines
}

pub fn run_plan(plan: Plan, trace: Trace) -> Report {
    let seed = plan.seed;
    let mut world = World::new(plan, trace);
    let violation = world.run().err();
    world.count_removals();
    Report {
        seed,
        violation,
        counts: world.counts,
        coverage: world.coverage,
        acknowledged: world.checker.acknowledged,
        decided: world.checker.log.last().0,
        views: world.checker.views.last().map_or(0, |view| view.number.0),
        lasted_us: world.now,
    }
}
