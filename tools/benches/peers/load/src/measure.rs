//! Runs clients in a closed loop: first a warm-up, then the measured window.
//!
//! Throughput counts the calls that end in the window. Latency covers the calls that begin in it. CPU time is sampled
//! at both ends of the window, and memory at its end. A separate thread does this, so that a busy runtime cannot delay
//! it. One wrong answer fails the whole measurement.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use hdrhistogram::Histogram;
use serde::Serialize;
use tokio::task::JoinSet;

use crate::args::{Run, Target, Work};
use crate::work::Client;
use crate::{index, usage};

/// The histogram saturates at one minute.
const LATENCY_US_MAX: u64 = 60_000_000;
/// How long the last answers may take after the window.
const GRACE: Duration = Duration::from_secs(30);
/// Enough for their rate also while a post takes 80 ms.
const POSTERS: usize = 16;

/// One figure: a line in the file.
#[derive(Clone, Debug, Serialize)]
pub struct Outcome {
    pub target: Target,
    pub work: Work,
    pub case: String,
    pub clients: usize,
    pub round: u32,
    pub ops_per_s: f64,
    pub p50_ms: f64,
    pub p99_ms: f64,
    pub max_ms: f64,
    /// CPU seconds of all server processes per 1,000 operations.
    pub server_cpu_s: f64,
    /// CPU seconds of this process per 1,000 operations.
    pub client_cpu_s: f64,
    /// The sum over all server processes. Shared pages count once.
    pub memory_mib: f64,
    /// CPU seconds per 1,000 operations that the servers took afterwards, until their search indexes were current.
    pub index_cpu_s: Option<f64>,
}

/// The results of one client.
struct Tally {
    count: u64,
    /// Also those outside of the window.
    calls: u64,
    latency_us: Histogram<u32>,
}

impl Tally {
    fn new() -> Result<Self> {
        Ok(Self { count: 0, calls: 0, latency_us: Histogram::new_with_max(LATENCY_US_MAX, 3)? })
    }
}

/// Runs all clients concurrently. Fails if an answer is wrong, or is still missing [`GRACE`] after the window.
pub async fn measure<C: Client>(run: &Run, connect: impl AsyncFn(usize, Work) -> Result<Vec<C>>) -> Result<Outcome> {
    let clients = connect(run.clients, run.work).await?;
    let posters = if run.posts_per_s > 0 { connect(POSTERS, Work::Post).await? } else { Vec::new() };

    let begin = Instant::now() + Duration::from_millis(run.warm_ms);
    let end = begin + Duration::from_millis(run.window_ms);
    let pids = run.pids.clone();
    let watch = std::thread::spawn(move || watch(&pids, begin, end));
    let posting = JoinSet::from_iter(posters.into_iter().map(|poster| post_steadily(poster, run.posts_per_s, end)));
    let tasks: Vec<_> = clients.into_iter().map(|client| tokio::spawn(drive(client, run.work, begin, end))).collect();

    let mut all = Tally::new()?;
    let mut kept = Vec::new(); // Closing connections would free server memory before it is measured.
    for task in tasks {
        let limit = tokio::time::Instant::from_std(end + GRACE);
        let (client, tally) = tokio::time::timeout_at(limit, task).await.context("no answer")???;
        all.count += tally.count;
        all.calls += tally.calls;
        all.latency_us.add(&tally.latency_us)?;
        kept.push(client);
    }
    let used = watch.join().map_err(|_| anyhow::anyhow!("the watch over the servers ended"))??;
    drop(kept);
    posting.join_all().await.into_iter().collect::<Result<()>>()?;

    let mut outcome = outcome(run, &all, &used);
    if !run.indexes_at.is_empty() {
        let before = usage::cpu_s(&run.pids)?;
        index::until_current(&run.indexes_at).await?;
        outcome.index_cpu_s = Some((usage::cpu_s(&run.pids)? - before) * 1e3 / all.calls as f64);
    }
    Ok(outcome)
}

/// One of `POSTERS` who together post at this rate.
async fn post_steadily(mut poster: impl Client, posts_per_s: u32, end: Instant) -> Result<()> {
    let period = Duration::from_secs(POSTERS as u64) / posts_per_s;
    let mut turns = tokio::time::interval_at((Instant::now() + period.mul_f64(fastrand::f64())).into(), period);
    while Instant::now() < end {
        turns.tick().await;
        poster.call(Work::Post).await?;
    }
    Ok(())
}

async fn drive<C: Client>(mut client: C, work: Work, begin: Instant, end: Instant) -> Result<(C, Tally)> {
    let mut tally = Tally::new()?;
    loop {
        let started = Instant::now();
        if started >= end {
            return Ok((client, tally));
        }
        client.call(work).await?;
        let done = Instant::now();
        tally.calls += 1;
        if started >= begin {
            tally.latency_us.saturating_record(((done - started).as_micros() as u64).max(1));
        }
        if (begin..end).contains(&done) {
            tally.count += 1;
        }
    }
}

/// The resources that were used in the window.
struct Used {
    server_cpu_s: f64,
    client_cpu_s: f64,
    memory_mib: f64,
}

fn watch(pids: &[u32], begin: Instant, end: Instant) -> Result<Used> {
    let own = [std::process::id()];
    std::thread::sleep(begin.saturating_duration_since(Instant::now()));
    let before = (usage::cpu_s(pids)?, usage::cpu_s(&own)?);
    std::thread::sleep(end.saturating_duration_since(Instant::now()));
    let after = (usage::cpu_s(pids)?, usage::cpu_s(&own)?);
    let memory_mib = usage::memory_mib(pids)?;
    Ok(Used { server_cpu_s: after.0 - before.0, client_cpu_s: after.1 - before.1, memory_mib })
}

fn outcome(run: &Run, all: &Tally, used: &Used) -> Outcome {
    let ms = |us: u64| us as f64 / 1e3;
    let thousands = all.count as f64 / 1e3;
    Outcome {
        target: run.target,
        work: run.work,
        case: run.case.clone(),
        clients: run.clients,
        round: run.round,
        ops_per_s: all.count as f64 * 1e3 / run.window_ms as f64,
        p50_ms: ms(all.latency_us.value_at_quantile(0.5)),
        p99_ms: ms(all.latency_us.value_at_quantile(0.99)),
        max_ms: ms(all.latency_us.max()),
        server_cpu_s: used.server_cpu_s / thousands,
        client_cpu_s: used.client_cpu_s / thousands,
        memory_mib: used.memory_mib,
        index_cpu_s: None,
    }
}
