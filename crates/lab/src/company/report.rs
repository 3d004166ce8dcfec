//! The figures of a run, as text and as JSON. They are collected here, so they are whole after each phase.

use super::Plan;
use super::servers::Flushes;
use super::socket::Answer;
use crate::bench::process::{self, Process, Used};
use lockstep_console::output::complain;
use serde::Serialize;
use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;
use std::time::{Duration, Instant};

/// The only refusal that is no fault.
pub const WAIT_YOUR_TURN: &str = "429 wait_your_turn";

/// The counters at the start or the end of a phase.
pub struct Sample {
    pub at: Instant,
    pub used: BTreeMap<String, Used>,
    pub deliveries: u64,
}

/// Never empty.
#[derive(Clone, Default, Serialize)]
#[serde(into = "Percentiles")]
struct Times(Vec<Duration>);

#[derive(Serialize)]
struct Percentiles {
    count: usize,
    p50_ms: f64,
    p99_ms: f64,
    max_ms: f64,
}

impl From<Times> for Percentiles {
    fn from(Times(mut all): Times) -> Self {
        let count = all.len();
        let mut at =
            |percent: usize| all.select_nth_unstable((count * percent).div_ceil(100) - 1).1.as_secs_f64() * 1e3;
        Self { count, p50_ms: at(50), p99_ms: at(99), max_ms: at(100) }
    }
}

#[derive(Clone, Copy, Default, Serialize)]
struct Usage {
    cores: f64,
    /// Since the start of the process.
    peak_mib: u64,
    /// At the end of the phase.
    resident_mib: u64,
    page_faults: u64,
}

#[derive(Default, Serialize)]
pub struct Phase {
    name: &'static str,
    seconds: f64,
    pub deliveries: u64,
    /// The highest bound of the metric's buckets that a flush has exceeded.
    slowest_flush_above_ms: f64,
    processes: BTreeMap<String, Usage>,
    /// The sum without the people's own process.
    servers: Usage,
    times: BTreeMap<&'static str, Times>,
    /// By status and code.
    refusals: BTreeMap<String, usize>,
    /// The pieces of work that the phase gave up on.
    unfinished: usize,
}

impl Phase {
    pub fn note_usage(&mut self, before: &Sample, after: &Sample) {
        self.seconds = (after.at - before.at).as_secs_f64();
        self.deliveries = after.deliveries - before.deliveries;

        for (name, used) in &after.used {
            let Some(cost) = process::between(before.used.get(name).copied(), Some(*used)) else { continue };
            let usage = Usage {
                cores: cost.cpu_s / self.seconds,
                peak_mib: cost.peak_bytes >> 20,
                resident_mib: used.resident_bytes >> 20,
                page_faults: used.page_faults.saturating_sub(before.used[name].page_faults),
            };
            if is_server(name) {
                self.servers.cores += usage.cores;
                self.servers.peak_mib += usage.peak_mib;
                self.servers.resident_mib += usage.resident_mib;
                self.servers.page_faults += usage.page_faults;
            }
            self.processes.insert(name.clone(), usage);
        }
    }

    pub fn note_flushes(&mut self, before: &Flushes, after: &Flushes) {
        let exceeded = after.iter().filter(|(bucket, count)| before.get(bucket).is_some_and(|old| old < count));
        self.slowest_flush_above_ms = exceeded.map(|((_, bound), _)| *bound).max().unwrap_or_default() as f64 / 1e3;
    }
}

fn is_server(process: &str) -> bool {
    process != Process::own().name
}

impl fmt::Display for Phase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { name, seconds, deliveries, slowest_flush_above_ms: flush, .. } = self;
        writeln!(f, "\n{name}: {seconds:.0} s, {deliveries} deliveries, the slowest flush took over {flush} ms")?;
        writeln!(f, "  {:<20}{:>9}{:>9}{:>9}{:>9}", "", "count", "p50 ms", "p99 ms", "max ms")?;
        for (name, times) in &self.times {
            let Percentiles { count, p50_ms, p99_ms, max_ms } = Percentiles::from(times.clone());
            writeln!(f, "  {name:<20}{count:>9}{p50_ms:>9.1}{p99_ms:>9.1}{max_ms:>9.1}")?;
        }
        for (refusal, count) in &self.refusals {
            writeln!(f, "  {refusal:<20}{count:>9}")?;
        }

        writeln!(f, "  {:<20}{:>9}{:>9}{:>9}{:>13}", "", "cores", "MiB", "peak MiB", "page faults")?;
        let processes = self.processes.iter().map(|(name, usage)| (name.as_str(), usage));
        for (name, usage) in processes.chain([("all servers", &self.servers)]) {
            let Usage { cores, peak_mib, resident_mib, page_faults } = usage;
            writeln!(f, "  {name:<20}{cores:>9.2}{resident_mib:>9}{peak_mib:>9}{page_faults:>13}")?;
        }
        Ok(())
    }
}

/// The servers' CPU time and page faults for one piece of work.
#[derive(Serialize)]
struct Cost {
    count: usize,
    /// Without the time that the servers use at rest.
    net_us: f64,
    gross_us: f64,
    page_faults: f64,
    net_us_by_process: BTreeMap<String, f64>,
}

#[derive(Default, Serialize)]
pub struct Report {
    program: String,
    people: usize,
    conversations: usize,
    gateways: u32,
    posts_per_second: f64,
    costs: BTreeMap<&'static str, Cost>,
    pub phases: Vec<Phase>,
    pub deliveries: u64,
    /// How often each thing went wrong.
    pub faults: BTreeMap<String, usize>,
}

impl Report {
    pub fn new(plan: &Plan, program: &str) -> Self {
        let Plan { people, conversations, gateways, rate: posts_per_second, .. } = *plan;
        Self { program: program.to_owned(), people, conversations, gateways, posts_per_second, ..Self::default() }
    }

    pub fn begin_phase(&mut self, name: &'static str) {
        self.phases.push(Phase { name, ..Phase::default() });
    }

    /// The number of the current phase.
    pub fn phase(&self) -> usize {
        self.phases.len().saturating_sub(1)
    }

    pub fn time(&mut self, phase: usize, name: &'static str, begun: Instant) {
        if let Some(phase) = self.phases.get_mut(phase) {
            phase.times.entry(name).or_default().0.push(begun.elapsed());
        }
    }

    pub fn fault(&mut self, what: impl Into<String>, count: usize) {
        if count > 0 {
            *self.faults.entry(what.into()).or_default() += count;
        }
    }

    pub fn refused(&mut self, name: &str, answer: &Answer) {
        let refusal = answer.refusal();
        if refusal != WAIT_YOUR_TURN {
            self.fault(format!("{name}: {refusal}"), 1);
        }
        if let Some(phase) = self.phases.last_mut() {
            *phase.refusals.entry(refusal).or_default() += 1;
        }
    }

    pub fn give_up(&mut self, count: usize) {
        let Some(phase) = self.phases.last_mut() else { return };
        phase.unfinished += count;
        let what = format!("{}: not finished in time", phase.name);
        self.fault(what, count);
    }

    /// The phase did this work `count` times, and nothing else. The mean of `rests` is its background load.
    pub fn add_cost(&mut self, name: &'static str, count: usize, phase: usize, rests: &[usize]) {
        let Phase { seconds, processes, servers, unfinished, .. } = &self.phases[phase];
        if *unfinished > 0 || count == 0 {
            return;
        }

        let each_us = |cores: f64| cores * seconds * 1e6 / count as f64;
        let mut net_us_by_process = BTreeMap::new();
        for (process, usage) in processes.iter().filter(|(process, _)| is_server(process)) {
            let at_rest = rests.iter().filter_map(|rest| self.phases[*rest].processes.get(process));
            let background = at_rest.map(|usage| usage.cores).sum::<f64>() / rests.len() as f64;
            net_us_by_process.insert(process.clone(), each_us(usage.cores - background));
        }

        let net_us = net_us_by_process.values().sum::<f64>();
        let gross_us = each_us(servers.cores);
        let page_faults = servers.page_faults as f64 / count as f64;
        self.costs.insert(name, Cost { count, net_us, gross_us, page_faults, net_us_by_process });
    }

    pub fn json(&self) -> String {
        serde_json::to_string_pretty(self).unwrap_or_default()
    }

    /// The figures so far survive in this file, even if the benchmark is killed.
    pub fn save(&self, dir: &Path) {
        let path = dir.join("report.json");
        if let Err(error) = std::fs::write(&path, self.json()) {
            complain(format_args!("{} cannot be written: {error}", path.display()));
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { program, people, conversations, gateways, posts_per_second, costs, phases, deliveries, faults } =
            self;
        writeln!(f, "{people} people, {gateways} gateways, {posts_per_second} posts a second")?;
        writeln!(f, "{conversations} conversations for each person, servers of {program}")?;
        phases.iter().try_for_each(|phase| phase.fmt(f))?;

        if !costs.is_empty() {
            writeln!(f, "\nservers' CPU time, each   count   net us gross us  page faults")?;
        }
        for (name, Cost { count, net_us, gross_us, page_faults, .. }) in costs {
            writeln!(f, "  {:<20}{count:>9}{net_us:>9.1}{gross_us:>9.1}{page_faults:>13.2}", name.replace('_', " "))?;
        }

        if faults.is_empty() {
            write!(f, "\nEach person got each of their messages once and in order: {deliveries} deliveries.")?;
        }
        faults.iter().try_for_each(|(what, count)| write!(f, "\nFAULT, {count} times: {what}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cost_is_net_of_the_rests_and_needs_a_finished_phase() {
        let mut report = Report::default();
        for cores in [0.0, 0.5, 1.0] {
            let servers = Usage { cores, ..Usage::default() };
            let processes = BTreeMap::from(["node-1", "bench"].map(|name| (name.to_owned(), servers)));
            report.phases.push(Phase { seconds: 2.0, processes, servers, ..Phase::default() });
        }
        report.add_cost("page", 1_000, 2, &[0, 1]);
        assert_eq!((report.costs["page"].net_us, report.costs["page"].gross_us), (1_500.0, 2_000.0));

        report.give_up(1);
        report.add_cost("unfinished", 1_000, 2, &[0, 1]);
        assert_eq!(report.costs.len(), 1);
    }

    #[test]
    fn each_refusal_is_counted_and_a_wait_in_line_is_no_fault() {
        let mut report = Report::default();
        report.begin_phase("rush");
        for (status, code) in [(429, "wait_your_turn"), (503, "overloaded")] {
            report.refused("session", &Answer { status, retry_after_s: None, text: format!(r#"{{"code":"{code}"}}"#) });
        }
        assert_eq!(Vec::from_iter(report.phases[0].refusals.keys()), [WAIT_YOUR_TURN, "503 overloaded"]);
        assert_eq!(Vec::from_iter(report.faults.keys()), ["session: 503 overloaded"]);
    }
}
