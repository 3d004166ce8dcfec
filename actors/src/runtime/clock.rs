//! The clocks of this process: a monotonic clock for timeouts, and the wall clock for the timestamps of messages.
//!
//! Message ids only grow, so after one message from the year 2296, all later messages would get that year. The
//! process therefore ignores a wall clock that is far ahead. It compares its clock with the times that other processes
//! send with their requests. Without such times, it uses the last good reading plus the elapsed time.
//!
//! Small drift is not corrected, because it only makes timestamps less exact.

use super::heard::{COMMANDS, make_space};
use crate::lock;
use crate::wall_clock;
use lockstep_protocol::ids::{Millis, Now, Timestamp};
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering};
use std::time::{Duration, Instant};

/// A clock that is more than one day ahead of the others is wrong.
const FAR_US: i64 = 24 * 3_600 * 1_000_000;
/// The limit if no other clock is known: one year, because a machine may have slept for months.
const FAR_ALONE_US: i64 = 365 * FAR_US;

/// The latest time that is ever used: the year 2200.
const LATEST_US: i64 = 7_258_118_400 * 1_000_000;

/// How long a time that another process reported stays valid.
const REPORT_LIFETIME: Duration = Duration::from_secs(60);

#[derive(Debug)]
pub struct Clock {
    started: Instant,
    /// The wall time at `started`, derived from the last good reading. Microseconds since 1970.
    origin: AtomicI64,
    /// For each other process: the wall time at `started` by its clock, and the moment of its report.
    others: Mutex<BTreeMap<String, (i64, Instant)>>,
    /// If set, every reading is compared with the other clocks.
    is_suspect: AtomicBool,
    /// Whether the wrong clock was logged already.
    is_logged: AtomicBool,
}

fn micros(duration: Duration) -> i64 {
    i64::try_from(duration.as_micros()).unwrap_or(i64::MAX)
}

fn signed(wall_us: u64) -> i64 {
    i64::try_from(wall_us).unwrap_or(i64::MAX)
}

/// Returns `wall` unless it is far ahead. The fallback is the median of `others`, or `expected` if there are none.
fn plausible(wall: i64, mut others: Vec<i64>, expected: i64) -> i64 {
    others.sort_unstable();
    let (expected, far) = match others.get(others.len() / 2) {
        Some(median) => (*median, FAR_US),
        None => (expected, FAR_ALONE_US),
    };
    let is_sane = wall <= expected.saturating_add(far) && wall <= LATEST_US;
    if is_sane { wall } else { expected.min(LATEST_US) }
}

/// `gateway-2` shares the clock of `node-2`.
fn machine(process: &str) -> &str {
    process.strip_prefix("gateway-").or_else(|| process.strip_prefix("node-")).unwrap_or(process)
}

impl Default for Clock {
    fn default() -> Self {
        Self::starting_at(signed(wall_clock::now().0))
    }
}

impl Clock {
    fn starting_at(wall: i64) -> Self {
        let (origin, is_suspect) = (AtomicI64::new(wall), AtomicBool::new(wall > LATEST_US));
        Self { started: Instant::now(), origin, others: Mutex::default(), is_suspect, is_logged: false.into() }
    }

    /// Records the wall time that another process reported.
    pub fn hear(&self, name: &str, wall_us: u64) {
        let now = Instant::now();
        let origin = signed(wall_us).saturating_sub(micros(now - self.started));
        let mut others = lock(&self.others);
        if let Some(known) = others.get_mut(name) {
            *known = (origin, now);
        } else if make_space(&mut others, |(_, at)| at.elapsed() < REPORT_LIFETIME) {
            others.insert(name.to_owned(), (origin, now));
        }
        if self.origin.load(Ordering::Relaxed).saturating_sub(origin) > FAR_US {
            self.is_suspect.store(true, Ordering::Relaxed);
        }
    }

    pub fn now(&self) -> Now {
        let (elapsed, wall) = (self.started.elapsed(), signed(wall_clock::now().0));
        let expected = self.origin.load(Ordering::Relaxed).saturating_add(micros(elapsed));
        let is_usual = wall.saturating_sub(expected).abs() < FAR_US / 2 && !self.is_suspect.load(Ordering::Relaxed);
        let wall = if is_usual { wall } else { self.cross_check(wall, expected, micros(elapsed)) };
        let elapsed = u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX);
        Now { elapsed: Millis(elapsed), wall: Timestamp(u64::try_from(wall).unwrap_or_default()) }
    }

    /// The median of this machine's clock, and of those that other machines have reported lately.
    pub fn team_time(&self, own_name: &str) -> Timestamp {
        let now = Instant::now();
        let own = wall_clock::now();
        let others = lock(&self.others);

        let mut clocks = BTreeMap::from([(machine(own_name), own)]);
        for (name, (origin, at)) in others.iter() {
            if now.saturating_duration_since(*at) < REPORT_LIFETIME && !COMMANDS.contains(&name.as_str()) {
                let wall = u64::try_from(origin.saturating_add(micros(now - self.started))).unwrap_or_default();
                clocks.entry(machine(name)).or_insert(Timestamp(wall));
            }
        }
        wall_clock::median(clocks.into_values().collect()).unwrap_or(own)
    }

    fn cross_check(&self, wall: i64, expected: i64, elapsed: i64) -> i64 {
        let others = lock(&self.others);
        let heard = others.values().filter(|(_, at)| at.elapsed() < REPORT_LIFETIME);
        let sane = plausible(wall, heard.map(|(origin, _)| origin.saturating_add(elapsed)).collect(), expected);
        let is_wrong = sane != wall;
        self.is_suspect.store(is_wrong, Ordering::Relaxed);
        if self.is_logged.swap(is_wrong, Ordering::Relaxed) != is_wrong {
            match is_wrong {
                true => {
                    log::error!("the system clock is far ahead. Set it. Until then, messages get an estimated time")
                }
                false => log::info!("the system clock is plausible again, and messages get its time"),
            }
        }
        self.origin.store(sane - elapsed, Ordering::Relaxed);
        sane
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: i64 = FAR_US;

    #[test]
    fn r3_a_clock_far_ahead_of_the_others_is_not_believed() {
        let now = 20_000 * DAY;
        let plausible = |wall: i64, others: &[i64]| plausible(wall, others.to_vec(), now);
        assert_eq!(plausible(now + DAY / 24, &[now, now]), now + DAY / 24, "ids can live with an hour");
        assert_eq!(plausible(now + 2 * DAY, &[now, now]), now);
        assert_eq!(plausible(now, &[now, now + 900 * DAY, now]), now, "one other that is wrong misleads nobody");
        assert_eq!(plausible(now - 900 * DAY, &[now]), now - 900 * DAY, "ids grow all the same");
        assert_eq!(plausible(now + 60 * DAY, &[]), now + 60 * DAY, "a machine may sleep");
        assert_eq!(plausible(now + 400 * DAY, &[]), now);
        assert_eq!(plausible(200_000 * DAY, &[200_000 * DAY]), LATEST_US, "all of them are wrong");
    }

    #[test]
    fn r3_others_are_asked_when_the_clock_jumps_and_when_they_disagree() {
        let real = signed(wall_clock::now().0);
        let wall = |clock: &Clock| signed(clock.now().wall.0);
        let jumped = Clock::starting_at(real - 400 * DAY);
        assert!(wall(&jumped) < real - 399 * DAY, "nobody confirms the jump");
        jumped.hear("node-2", wall_clock::now().0);
        assert!(wall(&jumped) >= real, "now somebody does");
        let wrong_from_the_start = Clock::default();
        assert!(wall(&wrong_from_the_start) >= real);
        wrong_from_the_start.hear("node-2", wall_clock::now().0 - 400 * DAY.unsigned_abs());
        assert!(wall(&wrong_from_the_start) < real - 399 * DAY);
    }

    #[test]
    fn the_teams_time_counts_each_machine_once() {
        let later = wall_clock::now().0 + DAY.unsigned_abs();
        let is_later = |ahead: &[&str]| {
            let clock = Clock::default();
            for name in ahead {
                clock.hear(name, later);
            }
            clock.team_time("node-1").0 >= later
        };

        assert!(!is_later(&["node-2", "gateway-2", "operator"]));
        assert!(is_later(&["gateway-2", "gateway-3"]));
    }

    #[test]
    fn expired_clocks_make_space_for_new_ones() {
        let clock = Clock::default();
        let others = || clock.others.lock().expect("no panic");
        (0..=crate::runtime::heard::NAMES_MAX).for_each(|number| clock.hear(&number.to_string(), wall_clock::now().0));
        assert_eq!(others().len(), crate::runtime::heard::NAMES_MAX);
        others().values_mut().for_each(|(_, at)| *at -= REPORT_LIFETIME);
        clock.hear("new", wall_clock::now().0);
        assert_eq!(Vec::from_iter(others().keys()), ["new"]);
    }
}
