//! `lockstep bench`: generates load over HTTP, measures latency and cost, and checks that the cluster kept its
//! promises.
//!
//! Latency counts from the time at which an operation was due. Errors do not count as operations. All acknowledged
//! posts are read back at the end. The clients use one thread, because they share the machine with the cluster.
//!
//! Reading order: `work` (operations), `schedule` and `pace` (timing), `callers` and `client` (one client), `request`
//! (encodings), `socket` (shared connections),
//! `outcome_log`, `answer` and `verifier` (checks), `tally`, `process` and `report`.

mod answer;
mod callers;
mod client;
mod follow;
mod outcome_log;
mod pace;
mod plan;
pub(crate) mod process;
mod read_back;
mod report;
mod request;
mod schedule;
mod socket;
mod stage;
mod tally;
mod text;
mod verifier;
mod violation;
mod work;

pub use plan::{Arguments, Plan};
pub use report::Report;
pub use work::{Mix, Work};

use crate::LabError;
use crate::random_hex;
use answer::Expected;
use callers::Callers;
use client::{Finished, Shared};
use follow::Followers;
use lockstep_console::output::{say, write};
use outcome_log::OutcomeLog;
use process::Process;
use read_back::{ReadBack, Reader, read_back};
use report::{CostLine, Line, Verified};
use stage::Measured;
use std::cell::RefCell;
use std::process::ExitCode;
use std::rc::Rc;
use std::time::Instant;
use tally::{Done, Tally};
use text::{RUN_CHARS, Texts};
use work::KINDS;

/// Runs the load and prints the report. Fails if a promise was broken.
pub async fn run(arguments: Arguments) -> Result<ExitCode, LabError> {
    let json = arguments.json;
    let report = measure(&Plan::new(arguments)?).await?;
    if json {
        let text = serde_json::to_string_pretty(&report);
        say(text.map_err(|e| LabError::new(format!("the report cannot be written: {e}")))?);
    } else {
        write(&report);
    }
    report.verified.failure().map_or(Ok(ExitCode::SUCCESS), |why| Err(LabError::new(why)))
}

/// Runs all stages. Fails only if the load cannot run; violations go into the report.
pub async fn measure(plan: &Plan) -> Result<Report, LabError> {
    let shared = prepare(plan).await?;
    let measured = stage::measure(&shared, plan).await?;
    let shared = Rc::into_inner(shared).ok_or_else(|| LabError::new("a client has not ended"))?;
    let mut finished = shared.finish();
    let back = read_all_back(&mut finished).await;
    Ok(report(plan, finished, measured, back))
}

/// Creates the channels, and the messages that reads need.
async fn prepare(plan: &Plan) -> Result<Rc<Shared>, LabError> {
    let run = random_hex(RUN_CHARS / 2)?;
    let channels: Vec<_> = (0..plan.channels).map(|number| format!("bench-{run}-{number}")).collect();
    let callers = Callers::new(plan).await?;
    let now = Instant::now();
    let shared = Rc::new(Shared {
        gateways: plan.gateways.clone().into(),
        expected: Expected { texts: Texts::new(&run, plan.size), channels, callers },
        outcome_log: RefCell::new(OutcomeLog::new(plan.writers(), plan.channels)),
        tally: RefCell::new(Tally::new(now..now)),
        followers: Followers::default(),
        sockets: RefCell::default(),
    });
    let mut reader = Reader::new(shared.expected.callers.encoder(), &shared.gateways[0]);
    let elsewhere = format!("bench-{run}-elsewhere");
    for channel in &shared.expected.channels {
        reader.create(channel).await?;
    }
    if plan.follow_elsewhere > 0 {
        reader.create(&elsewhere).await?;
    }
    stage::preload(&shared, plan).await?;
    let Shared { gateways, expected, followers, .. } = &*shared;
    followers.begin(gateways, &expected.callers, plan.follow, &expected.channels, &run).await?;
    followers.begin(gateways, &expected.callers, plan.follow_elsewhere, &[elsewhere], &run).await?;
    shared.open_sockets(plan.sockets).await?;
    Ok(shared)
}

async fn read_all_back(finished: &mut Finished) -> Vec<ReadBack> {
    let mut violations = std::mem::take(&mut finished.tally.violations);
    let mut all = Vec::new();
    for gateway in finished.gateways.iter() {
        all.push(read_back(finished, gateway, &mut violations).await);
    }
    finished.tally.violations = violations;
    all
}

fn report(plan: &Plan, finished: Finished, measured: Measured, read_back: Vec<ReadBack>) -> Report {
    let Finished { outcome_log, tally, followed, .. } = finished;
    let seconds = plan.lasts.as_secs_f64();
    let all = tally.all();
    let schedule = |rate| report::Schedule {
        rate,
        unsent: measured.unsent,
        late_p99_us: tally.sent_late.value_at_quantile(0.99),
        late_max_us: tally.sent_late.max(),
    };
    let cost = |(Process { name, pid }, cost)| CostLine::new(name, pid, cost, all.latencies.len());
    Report {
        setup: plan.to_string(),
        seconds,
        lines: lines(plan, &tally, &all, &followed, seconds),
        schedule: plan.rate.map(schedule),
        processes: measured.costs.into_iter().map(cost).collect(),
        errors: tally.errors,
        reconnects: tally.reconnects,
        verified: Verified::new(outcome_log.counts(), read_back, tally.violations),
    }
}

/// One line for each kind, and a total if there are several kinds.
fn lines(plan: &Plan, tally: &Tally, all: &Done, followed: &Done, seconds: f64) -> Vec<Line> {
    let kinds = KINDS.into_iter().filter(|kind| plan.mix.has(*kind));
    let mut lines: Vec<_> = kinds.map(|kind| Line::new(kind.name(), tally.of(kind), seconds)).collect();
    if lines.len() > 1 {
        lines.push(Line::new("all", all, seconds));
    }
    if plan.follow > 0 {
        lines.push(Line::new("to the last", followed, seconds));
    }
    lines
}
