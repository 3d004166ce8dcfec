//! Lets one user's pages be under way for a fifth of the time. The posts of others then mostly find the cluster idle.
//!
//! `cpu.rs` sees only the gateway's work, but most of a read's work is at the primary.

use super::buckets::Buckets;
use super::table::{READ_COUNTED_MAX, READ_DEBT_FREE, READ_DEBT_PER_TIME};
use lockstep_chat::UserName;
use std::time::{Duration, Instant};

/// The state of a bucket is the end of the last read. Reads that overlap count once.
#[derive(Debug, Default)]
pub(super) struct ReadThrottle(Buckets<UserName, Option<Instant>>);

impl ReadThrottle {
    pub(super) fn pause(&self, user: &UserName, now: Instant) -> Duration {
        self.0.get(user).level(now).saturating_sub(READ_DEBT_FREE)
    }

    pub(super) fn count(&mut self, user: UserName, begun: Instant, now: Instant) {
        let bucket = self.0.get_mut(user, now);
        let begun = bucket.state.replace(now).map_or(begun, |counted_until| begun.max(counted_until));
        let spent = (now - begun).min(READ_COUNTED_MAX);
        bucket.fill(READ_DEBT_PER_TIME * spent, now - spent);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loop_reads_a_fifth_of_the_time_however_many_reads_overlap() {
        let [eve, ada] = ["eve", "ada"].map(|name| UserName::new(name).expect("a name"));
        for overlapping in [1, 8] {
            let mut throttle = ReadThrottle::default();
            let mut now = Instant::now();
            let read = Duration::from_millis(10);
            let pauses = [(); 200].map(|()| {
                let pause = throttle.pause(&eve, now);
                now += pause + read;
                (0..overlapping).for_each(|_| throttle.count(eve.clone(), now - read, now));
                pause
            });
            assert_eq!(
                [pauses[100], pauses[199], throttle.pause(&ada, now)],
                [Duration::ZERO, 4 * read, Duration::ZERO]
            );
        }
    }

    #[test]
    fn a_failover_causes_no_pause() {
        let mut throttle = ReadThrottle::default();
        let ada = UserName::new("ada").expect("a name");
        let begun = Instant::now();
        let now = begun + Duration::from_secs(30);
        throttle.count(ada.clone(), begun, now);
        assert_eq!(throttle.pause(&ada, now), Duration::ZERO);
    }
}
