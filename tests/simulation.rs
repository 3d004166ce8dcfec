//! Runs the simulator with fixed seeds for safety and liveness, and with some fresh seeds.
//!
//! A failure prints the seed and its shortest failing run. Replay it with `lockstep-sim --seed N --trace`, and add
//! `--liveness` for a liveness seed.
//!
//! `LOCKSTEP_SIM_FRESH` sets the number of fresh seeds (200 by default).

use lockstep_sim::coverage::{Case, Totals};
use lockstep_sim::plan::Shape;
use lockstep_sim::{self as sim, Report};
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{SystemTime, UNIX_EPOCH};

/// For safety: one seed, one cluster, faults that end.
const SAFETY: Shape = Shape {
    data: None,
    witnesses: None,
    is_lasting: false,
    has_accounts: false,
    draws_everything: false,
    rolls_back: false,
};
/// For liveness: faults that become permanent, and leave a core that has to serve.
const LIVENESS: Shape = Shape { is_lasting: true, ..SAFETY };

/// With accounts and a private channel, whose members come and go.
const PEOPLE: Shape = Shape { has_accounts: true, ..SAFETY };

/// A minority of the machines starts from older disks.
const ROLLBACK: Shape = Shape { rolls_back: true, ..SAFETY };

/// State that all threads of one test share.
struct Seeds {
    next: AtomicU64,
    end: u64,
    shape: Shape,
    acknowledged: AtomicU64,
    views: AtomicU64,
    coverage: Mutex<Totals>,
}

fn run_all(seeds: Range<u64>, shape: Shape) -> Seeds {
    let seeds = Seeds {
        next: AtomicU64::new(seeds.start),
        end: seeds.end,
        shape,
        acknowledged: AtomicU64::new(0),
        views: AtomicU64::new(0),
        coverage: Mutex::new(Totals::default()),
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| run_some(&seeds));
        }
    });
    seeds
}

fn run_some(seeds: &Seeds) {
    loop {
        let seed = seeds.next.fetch_add(1, Ordering::Relaxed);
        if seed >= seeds.end {
            break;
        }
        let run = catch_unwind(AssertUnwindSafe(|| sim::run(seed, seeds.shape)));
        let report = run.unwrap_or_else(|_| panic!("seed {seed}: a machine panicked"));
        seeds.coverage.lock().expect("nobody panics while holding it").add(&report.coverage);
        seeds.acknowledged.fetch_add(report.acknowledged, Ordering::Relaxed);
        seeds.views.fetch_add(report.views, Ordering::Relaxed);
        keeps_every_promise(&report, seeds.shape);
    }
}

fn keeps_every_promise(report: &Report, shape: Shape) {
    if let Some(violation) = &report.violation {
        let story = sim::shrunk_trace(report.seed, shape);
        panic!("seed {}: {violation}\n{}", report.seed, story.join("\n"));
    }
}

/// Asserts that every selected kind of fault and corner case occurred.
fn meets_everything(seeds: Seeds, kinds: impl Fn(Case) -> bool) {
    let met = seeds.coverage.into_inner().expect("nobody panics while holding it");
    let missing: Vec<_> =
        Case::ALL.into_iter().filter(|kind| kinds(*kind) && met.runs_with(*kind) == 0).map(Case::name).collect();
    assert!(missing.is_empty(), "these never occurred: {missing:?}\n{}", met.table().join("\n"));
}

#[test]
fn fixed_seeds_keep_every_promise() {
    let seeds = run_all(0..600, SAFETY);
    let (acknowledged, views) = (seeds.acknowledged.load(Ordering::Relaxed), seeds.views.load(Ordering::Relaxed));
    assert!(acknowledged > 3_000, "the workload is too thin to show anything: {acknowledged} writes in all");
    assert!(views > 1_800, "the faults are too few to show anything: {views} views in all");
    meets_everything(seeds, |kind| !kind.needs_liveness() && !kind.needs_accounts() && !kind.needs_rollbacks());
}

#[test]
fn a_healthy_core_serves_whatever_ails_the_others() {
    let seeds = run_all(0..400, LIVENESS);
    let views = seeds.views.load(Ordering::Relaxed);
    assert!(views > 1_800, "the faults are too few to show anything: {views} views in all");
    // A core that is left out repeatedly is rare, and need not occur.
    meets_everything(seeds, |kind| kind.needs_liveness() && kind != Case::InconclusiveRuns);
}

/// A removed member gets nothing more, even through repeated or in-flight requests. `lockstep-sim --people` runs more
/// seeds.
#[test]
fn rights_members_come_and_go_while_everything_fails() {
    let seeds = run_all(0..400, PEOPLE);
    let acknowledged = seeds.acknowledged.load(Ordering::Relaxed);
    assert!(acknowledged > 6_000, "the workload is too thin to show anything: {acknowledged} writes in all");
    meets_everything(seeds, Case::needs_accounts);
}

/// `lockstep-sim --rollback` runs more seeds.
#[test]
fn r37_an_older_disk_never_overrules_an_intact_replica() {
    // A last view with only older disks is rare, and need not occur.
    meets_everything(run_all(0..300, ROLLBACK), |kind| kind.needs_rollbacks() && kind != Case::NoIntactReplica);
}

#[test]
fn fresh_seeds_keep_every_promise() {
    let count: u64 = std::env::var("LOCKSTEP_SIM_FRESH").ok().and_then(|count| count.parse().ok()).unwrap_or(200);
    let now = SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_nanos());
    let first = u64::try_from(now % (1 << 48)).unwrap_or(0);
    run_all(first..first + count / 2, SAFETY);
    run_all(first..first + count.div_ceil(2), LIVENESS);
}

#[test]
fn one_seed_is_one_run() {
    for seed in [1, 2, 3, 5, 8, 13] {
        for shape in [SAFETY, LIVENESS] {
            assert_eq!(sim::run(seed, shape), sim::run(seed, shape));
        }
    }
}
