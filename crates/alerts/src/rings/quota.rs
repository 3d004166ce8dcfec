//! Shares Pushover's monthly quota, so that tests cannot spend the messages that alerts need. No I/O.
//!
//! The holder of the lease counts in memory. A takeover begins anew, which costs one further quota at most.

use lockstep_chat::{Timestamp, UserName};
use lockstep_parse::instants::DAY_US;
use std::collections::BTreeMap;

/// The most test messages for each person and day.
const TESTS_MAX: u32 = 20;
/// Below this part of the quota, tests stop, and the admins are notified.
const LOW_PERCENT: u64 = 20;

#[derive(Default)]
pub(super) struct Quota {
    day: u64,
    tests: BTreeMap<UserName, u32>,
    /// The messages that are left, while they are few.
    scarce: Option<u64>,
}

impl Quota {
    /// Counts one message of a test, or gives the reason against it.
    pub(super) fn admit_test(&mut self, user: &UserName, now: Timestamp) -> Result<(), &'static str> {
        // The first test of a day finds out whether a new month has begun.
        if self.day != now.0 / DAY_US {
            *self = Self { day: now.0 / DAY_US, ..Self::default() };
        }
        if self.scarce.is_some() {
            return Err("its last messages of this month are kept for alerts; test another device");
        }

        let count = self.tests.entry(user.clone()).or_default();
        if *count >= TESTS_MAX {
            return Err("you have had 20 tests today; alerts still ring, so test again tomorrow");
        }
        *count += 1;
        Ok(())
    }

    /// Records the quota that Pushover's answer reports. Returns a warning while the quota is nearly spent.
    pub(super) fn follow(&mut self, remaining: u64, limit: u64, now: Timestamp) -> Option<String> {
        self.day = self.day.max(now.0 / DAY_US);
        self.scarce = Some(remaining).filter(|left| left.saturating_mul(100) < limit.saturating_mul(LOW_PERCENT));
        self.scarce.map(|left| format!("only {left} of {limit} messages are left for this month; buy more at Pushover"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_person_has_a_daily_share_of_tests_until_the_quota_is_low() {
        let [ada, bob] = ["ada", "bob"].map(|name| UserName::new(name).expect("a name"));
        let [today, tomorrow] = [DAY_US, 2 * DAY_US].map(Timestamp);
        let mut quota = Quota::default();

        let mut admitted = 0;
        for _ in 0..30 {
            if quota.admit_test(&ada, today).is_ok() {
                admitted += 1;
            }
        }
        assert_eq!(admitted, 20);
        assert_eq!(quota.follow(2_000, 10_000, today), None);
        assert!(quota.admit_test(&bob, today).is_ok());

        assert!(quota.follow(1_999, 10_000, today).is_some());
        assert!(quota.admit_test(&bob, today).is_err());
        assert!(quota.admit_test(&ada, tomorrow).is_ok());
    }
}
