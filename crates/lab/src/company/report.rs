//! The figures of a run, as text and as JSON.

use super::Plan;
use super::delivery_check::DeliveryCheck;
use super::servers::Flushes;
use crate::bench::process::{self, Process, Used};
use serde::Serialize;
use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

/// The flushes, the use of resources, and the deliveries so far.
type Sample = (Flushes, BTreeMap<String, Used>, u64);

#[derive(Serialize)]
struct Times {
    count: usize,
    p50_ms: f64,
    p99_ms: f64,
    max_ms: f64,
}

impl Times {
    fn of(mut all: Vec<Duration>) -> Self {
        all.sort_unstable();
        let at = |percent: usize| all[(all.len() * percent).div_ceil(100) - 1].as_secs_f64() * 1e3;
        Self { count: all.len(), p50_ms: at(50), p99_ms: at(99), max_ms: at(100) }
    }
}

#[derive(Clone, Copy, Default, Serialize)]
struct Usage {
    cores: f64,
    /// Since the start of the process.
    peak_mib: u64,
}

#[derive(Serialize)]
pub struct Phase {
    name: &'static str,
    seconds: f64,
    deliveries: u64,
    /// The highest bound of the metric's buckets that a flush has exceeded.
    slowest_flush_above_ms: f64,
    processes: BTreeMap<String, Usage>,
    /// The sum without the people's own process.
    servers: Usage,
    times: BTreeMap<&'static str, Times>,
}

impl Phase {
    pub fn between(name: &'static str, lasted: Duration, before: &Sample, after: &Sample) -> Self {
        let (seconds, mut processes, mut servers) = (lasted.as_secs_f64(), BTreeMap::new(), Usage::default());
        for (process, used) in &after.1 {
            let Some(cost) = process::between(before.1.get(process).copied(), Some(*used)) else { continue };
            let usage = Usage { cores: cost.cpu_s / seconds, peak_mib: cost.peak_bytes >> 20 };
            if *process != Process::own().name {
                servers = Usage { cores: servers.cores + usage.cores, peak_mib: servers.peak_mib + usage.peak_mib };
            }
            processes.insert(process.clone(), usage);
        }
        let exceeded = after.0.iter().filter(|(bucket, count)| before.0.get(bucket).is_some_and(|old| old < count));
        let slowest_flush_above_ms = exceeded.map(|((_, bound), _)| *bound).max().unwrap_or_default() as f64 / 1e3;
        Self {
            name,
            seconds,
            deliveries: after.2 - before.2,
            slowest_flush_above_ms,
            processes,
            servers,
            times: BTreeMap::new(),
        }
    }
}

impl fmt::Display for Phase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { name, seconds, deliveries, slowest_flush_above_ms: flush, .. } = self;
        writeln!(f, "\n{name}: {seconds:.0} s, {deliveries} deliveries, the slowest flush took over {flush} ms")?;
        writeln!(f, "  {:<20}{:>9}{:>9}{:>9}{:>9}", "", "count", "p50 ms", "p99 ms", "max ms")?;
        for (name, Times { count, p50_ms, p99_ms, max_ms }) in &self.times {
            writeln!(f, "  {name:<20}{count:>9}{p50_ms:>9.1}{p99_ms:>9.1}{max_ms:>9.1}")?;
        }
        let mut all =
            self.processes.iter().map(|(name, usage)| (name.as_str(), usage)).chain([("all servers", &self.servers)]);
        all.try_for_each(|(name, Usage { cores, peak_mib })| {
            writeln!(f, "  {name:<20}{cores:>9.2} cores{peak_mib:>8} MiB")
        })
    }
}

#[derive(Serialize)]
pub struct Report {
    people: usize,
    gateways: u32,
    posts_per_second: f64,
    phases: Vec<Phase>,
    deliveries: u64,
    /// How often each thing went wrong.
    pub faults: BTreeMap<String, usize>,
}

impl Report {
    pub fn of(plan: &Plan, mut phases: Vec<Phase>, delivery_check: DeliveryCheck) -> Self {
        let DeliveryCheck { times, deliveries, missing, mut faults, .. } = delivery_check;
        for ((phase, name), all) in times {
            phases[phase].times.insert(name, Times::of(all));
        }
        faults.extend((missing > 0).then(|| ("a message did not come".to_owned(), missing)));
        Self { people: plan.people, gateways: plan.gateways, posts_per_second: plan.rate, phases, deliveries, faults }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { people, gateways, posts_per_second, phases, deliveries, faults } = self;
        writeln!(f, "{people} people, {gateways} gateways, {posts_per_second} posts a second")?;
        phases.iter().try_for_each(|phase| phase.fmt(f))?;
        if faults.is_empty() {
            write!(f, "\nEach person got each of their messages once and in order: {deliveries} deliveries.")?;
        }
        faults.iter().try_for_each(|(what, count)| write!(f, "\nFAULT, {count} times: {what}"))
    }
}
