//! Runs seeds of the simulator in parallel. Prints the faults and corner cases that they covered, and
//! the shortest trace of a failure.
//!
//! Not here: the simulation and its checks (`lib.rs`).

#![expect(clippy::disallowed_types, reason = "the real clock only measures how fast the seeds run")]

use clap::Parser;
use lockstep_console::output::{complain, say};
use lockstep_sim::coverage::Totals;
use lockstep_sim::plan::Shape;
use lockstep_sim::trace::Verbosity;
use lockstep_sim::{self as sim, Report};
use std::cell::Cell;
use std::ops::Range;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Instant;

/// Runs the deterministic simulator: one seed is one run, bit for bit.
#[derive(Debug, Parser)]
struct Arguments {
    /// The seeds to run, `A..B`, without B.
    #[arg(long, value_parser = parse_range, default_value = "0..1000", conflicts_with = "seed")]
    seeds: Range<u64>,
    /// One seed only.
    #[arg(long)]
    seed: Option<u64>,
    /// Print the events of that seed; twice, with every peer message; three times, with every input.
    #[arg(long, action = clap::ArgAction::Count, requires = "seed")]
    trace: u8,
    /// Data nodes, 1 to 5; drawn by each seed when not given.
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=5))]
    data: Option<u32>,
    /// Witnesses, 0 to 3; drawn by each seed when not given.
    #[arg(long, value_parser = clap::value_parser!(u32).range(0..=3))]
    witnesses: Option<u32>,
    /// Test liveness: faults become permanent, but a connected quorum (the healthy core) must serve.
    #[arg(long)]
    liveness: bool,
    /// With accounts and a private channel, whose members come and go.
    #[arg(long)]
    people: bool,
    /// Draw all operations in every seed, also with odd arguments.
    #[arg(long, conflicts_with_all = ["liveness", "people"])]
    operations: bool,
    /// Start a minority of the machines from older copies of their disks.
    #[arg(long, conflicts_with = "liveness")]
    rollback: bool,
    /// How many seeds run at once; by default as many as there are cores.
    #[arg(long)]
    threads: Option<usize>,
    /// Continue after a failing seed.
    #[arg(long)]
    keep_going: bool,
    /// Do not look for the shortest run of a failing seed.
    #[arg(long)]
    no_story: bool,
}

fn parse_range(text: &str) -> Result<Range<u64>, String> {
    let wrong = || format!("{text:?} is not a range of seeds: expected A..B with A below B");
    let (from, to) = text.split_once("..").ok_or_else(wrong)?;
    match (from.parse(), to.parse()) {
        (Ok(from), Ok(to)) if from < to => Ok(from..to),
        (Ok(_) | Err(_), Ok(_) | Err(_)) => Err(wrong()),
    }
}

thread_local! {
    /// The seed that this thread runs. A panic in a machine ends the process, so the panic hook prints the seed.
    static RUNNING: Cell<Option<u64>> = const { Cell::new(None) };
}

/// The exit code is 1 when a promise was broken.
fn main() -> ExitCode {
    let args = &Arguments::parse();
    name_the_seed_of_a_panic();
    let shape = Shape {
        data: args.data,
        witnesses: args.witnesses,
        is_lasting: args.liveness,
        has_accounts: args.people,
        draws_everything: args.operations,
        rolls_back: args.rollback,
    };
    match args.seed {
        Some(seed) if args.trace > 0 => run_traced(seed, shape, args.trace),
        Some(seed) => run_many(args, seed..seed.saturating_add(1), shape),
        None => run_many(args, args.seeds.clone(), shape),
    }
}

fn name_the_seed_of_a_panic() {
    let before = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        if let Some(seed) = RUNNING.get() {
            complain(format_args!(
                "seed {seed} failed: a machine panicked. To see it, repeat the command with --seed {seed} --trace"
            ));
        }
        before(info);
        std::process::exit(1); // The other threads would go on with their seeds.
    }));
}

fn run_traced(seed: u64, shape: Shape, trace: u8) -> ExitCode {
    let most = match trace {
        0 | 1 => Verbosity::Call,
        2 => Verbosity::Packet,
        _ => Verbosity::Full,
    };
    RUNNING.set(Some(seed));
    let report = sim::run_traced(seed, shape, most, Box::new(|_, line| say(line)));
    say(describe(&report));
    exit_code(report.violation.is_none())
}

fn describe(report: &Report) -> String {
    let Report { seed, violation, counts, acknowledged, decided, views, lasted_us, coverage: _ } = report;
    let outcome = violation.as_ref().map_or("kept every promise".to_owned(), ToString::to_string);
    let seconds = *lasted_us as f64 / 1e6;
    format!(
        "seed {seed}: {outcome} ({seconds:.1} s simulated, {} steps, {} peer messages, \
         {acknowledged} writes acknowledged, {decided} log entries, {views} views)",
        counts.turns, counts.packets
    )
}

/// The state that all threads share.
struct Shared {
    next: AtomicU64,
    done: AtomicU64,
    turns: AtomicU64,
    acknowledged: AtomicU64,
    views: AtomicU64,
    longest_wait_us: AtomicU64,
    stop: AtomicBool,
    coverage: Mutex<Totals>,
    failed: Mutex<Vec<Report>>,
}

fn run_many(args: &Arguments, seeds: Range<u64>, shape: Shape) -> ExitCode {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let threads = args.threads.unwrap_or(cores).max(1);
    let shared = Shared {
        next: AtomicU64::new(seeds.start),
        done: AtomicU64::new(0),
        turns: AtomicU64::new(0),
        acknowledged: AtomicU64::new(0),
        views: AtomicU64::new(0),
        longest_wait_us: AtomicU64::new(0),
        stop: AtomicBool::new(false),
        coverage: Mutex::new(Totals::default()),
        failed: Mutex::new(Vec::new()),
    };
    let began = Instant::now();
    std::thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| run_thread(&shared, seeds.end, shape, args.keep_going));
        }
    });
    report(&shared, began.elapsed().as_secs_f64(), threads.min(cores));
    if args.liveness {
        let longest_ms = shared.longest_wait_us.load(Ordering::Relaxed) / 1_000;
        say(format_args!("the longest wait of a write at a gateway of a healthy core: {longest_ms} ms, simulated"));
    }
    if seeds.end - seeds.start > 1 {
        say("of these seeds, how many covered each case, and how often in total:");
        lock(&shared.coverage).table().iter().for_each(say);
    }
    let mut failed = std::mem::take(&mut *lock(&shared.failed));
    failed.sort_by_key(|report| report.seed);
    failed.iter().for_each(|report| say(describe(report)));
    if !args.no_story
        && let Some(first) = failed.first()
    {
        sim::shrunk_trace(first.seed, shape).iter().for_each(say);
    }
    exit_code(failed.is_empty())
}

fn run_thread(shared: &Shared, end: u64, shape: Shape, keep_going: bool) {
    while !shared.stop.load(Ordering::Relaxed) {
        let seed = shared.next.fetch_add(1, Ordering::Relaxed);
        if seed >= end {
            break;
        }
        RUNNING.set(Some(seed));
        let report = sim::run(seed, shape);
        RUNNING.set(None);
        lock(&shared.coverage).add(&report.coverage);
        shared.done.fetch_add(1, Ordering::Relaxed);
        shared.turns.fetch_add(report.counts.turns, Ordering::Relaxed);
        shared.acknowledged.fetch_add(report.acknowledged, Ordering::Relaxed);
        shared.views.fetch_add(report.views, Ordering::Relaxed);
        shared.longest_wait_us.fetch_max(report.counts.longest_wait_us, Ordering::Relaxed);
        if report.violation.is_some() {
            shared.stop.store(!keep_going, Ordering::Relaxed);
            lock(&shared.failed).push(report);
        }
    }
}

/// Ignores poisoning, because no thread panics while it holds the lock.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn report(shared: &Shared, seconds: f64, cores: usize) {
    let done = shared.done.load(Ordering::Relaxed);
    let each = |sum: &AtomicU64| sum.load(Ordering::Relaxed) as f64 / done.max(1) as f64;
    let rate = done as f64 / seconds.max(1e-9);
    say(format_args!(
        "{done} seeds in {seconds:.1} s: {rate:.0} seeds/s, {:.0} seeds/s a core; a seed: {:.0} steps, {:.1} writes \
         acknowledged, {:.1} views",
        rate / cores as f64,
        each(&shared.turns),
        each(&shared.acknowledged),
        each(&shared.views)
    ));
}

fn exit_code(kept: bool) -> ExitCode {
    if kept { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

#[cfg(test)]
mod tests {
    use super::parse_range;

    #[test]
    fn a_range_of_seeds_has_a_beginning_below_its_end() {
        assert_eq!(parse_range("3..10"), Ok(3..10));
        for bad in ["", "3", "3..", "..3", "3..3", "4..3", "a..b", "1..2..3"] {
            assert!(parse_range(bad).is_err(), "{bad:?} was taken for a range");
        }
    }
}
