//! The recent flush times of each machine, for the chart on the admin's page. Each gateway keeps what it has seen.

use super::machines::Machine;
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeMap;

const PERIOD_US: u64 = 120_000_000;
const PERIODS: u64 = 24;

/// By host, the longest time in each period.
#[derive(Clone, Default)]
pub struct Flushes(BTreeMap<String, BTreeMap<u64, u64>>);

impl Flushes {
    pub fn add_round(&mut self, machines: &[Machine<'_>], now: Timestamp) {
        self.0.retain(|host, _| machines.iter().any(|machine| machine.host == *host));
        for machine in machines {
            machine.flush_us().into_iter().for_each(|flush_us| self.add(&machine.host, flush_us, now));
        }
    }

    fn add(&mut self, host: &str, flush_us: u64, now: Timestamp) {
        let present = now.0 / PERIOD_US;
        let periods = self.0.entry(host.to_owned()).or_default();
        periods.retain(|period, _| period.abs_diff(present) < PERIODS);
        let longest = periods.entry(present).or_default();
        *longest = flush_us.max(*longest);
    }

    /// The oldest first. 0 stands for a period without a measurement.
    pub fn of(&self, host: &str, now: Timestamp) -> Vec<u64> {
        let longest = |age| self.0.get(host)?.get(&(now.0 / PERIOD_US).checked_sub(age)?).copied();
        (0..PERIODS).rev().map(|age| longest(age).unwrap_or(0)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_recent_period_keeps_its_longest_flush() {
        let at = |period| Timestamp(period * PERIOD_US);
        let mut flushes = Flushes::default();
        for (period, flush_us) in [(1, 5), (98, 9), (98, 7), (100, 2)] {
            flushes.add("a", flush_us, at(period));
        }
        assert_eq!(flushes.of("a", at(100))[20..], [0, 9, 0, 2]);
        assert_eq!(flushes.0["a"].len(), 2);
    }
}
