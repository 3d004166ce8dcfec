//! The failures of one event over HTTP. Decides when the event comes again, and when it is given up.
//!
//! A failure is the event's own until a check has the same symptom. Only own failures use up tries.

use crate::apps::endpoint::Symptom;
use std::collections::HashMap;
use std::time::{Duration, Instant};

pub(super) const PAUSE_MIN: Duration = Duration::from_millis(200);
pub(super) const PAUSE_MAX: Duration = Duration::from_secs(10);
/// From this age on, every failure uses up a try. So an event that crashes the app has an end.
pub(super) const OLD: Duration = Duration::from_secs(24 * 3_600);
const RETRIES: usize = 3;
/// The pause before each further try.
const RETRY_PAUSES_S: [u64; RETRIES] = [0, 1, 5];
/// One passed check says nothing about the other copies behind a load balancer.
const COPIES_MAX: usize = 8;

/// When a check last had each symptom.
pub(super) type Faults = HashMap<Symptom, Instant>;

#[derive(Default)]
pub(super) struct Tries {
    own: Vec<(Symptom, Instant)>,
    /// The number and the reason of the next repeat, in Slack's words.
    pub(super) retry: Option<(usize, &'static str)>,
    late_failures: usize,
    backoff: Duration,
}

impl Tries {
    pub(super) fn announce_retry(&mut self, symptom: Symptom) {
        let number = self.retry.map_or(1, |(number, _)| RETRIES.min(number + 1));
        self.retry = Some((number, if symptom.status.is_some() { "http_error" } else { "http_timeout" }));
    }

    /// Adds an own failure. Returns how many checks must pass before the event goes on.
    ///
    /// The first tries need none. A round robin would bring each check to a good copy, and each try to a faulty one.
    pub(super) fn suspect(&mut self, symptom: Symptom, at: Instant, faults: &Faults) -> usize {
        self.excuse(faults);
        let is_new = self.own.iter().all(|(earlier, _)| *earlier != symptom);
        self.own.push((symptom, at));
        match self.own.len() {
            ..RETRIES => 0,
            // A load balancer that draws copies can miss a faulty one. So a known fault gets more checks.
            count if count == RETRIES || is_new => COPIES_MAX << usize::from(faults.contains_key(&symptom)),
            _ => 1,
        }
    }

    /// Forgets the failures that a later check has had, too. Returns whether there were any.
    pub(super) fn excuse(&mut self, faults: &Faults) -> bool {
        let count = self.own.len();
        self.own.retain(|(symptom, at)| faults.get(symptom).is_none_or(|checked_at| checked_at < at));
        self.own.len() < count
    }

    /// The pause before the event comes again. None if it is given up.
    pub(super) fn next_pause(&mut self, is_to_blame: bool, age: Duration) -> Option<Duration> {
        self.late_failures += usize::from(age > OLD);
        if self.late_failures > RETRIES {
            return None;
        }
        if is_to_blame {
            return RETRY_PAUSES_S.get(self.own.len().saturating_sub(1)).copied().map(Duration::from_secs);
        }
        self.backoff = (2 * self.backoff).clamp(2 * PAUSE_MIN, PAUSE_MAX);
        Some(self.backoff)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checks_precede_and_follow_the_last_try() {
        let (now, symptom) = (Instant::now(), |status| Symptom { status: Some(status), is_slow: false });
        let faults = Faults::from([(symptom(401), now)]);
        let checks = |statuses: [u16; 4]| {
            let mut tries = Tries::default();
            statuses.map(|status| tries.suspect(symptom(status), now + PAUSE_MAX, &faults))
        };
        assert_eq!(checks([500; 4]), [0, 0, 8, 1]);
        assert_eq!(checks([500, 500, 500, 502]), [0, 0, 8, 8], "another symptom may be from another copy");
        assert_eq!(checks([401; 4]), [0, 0, 16, 1], "a check has had this symptom");
    }
}
