//! Lets one user's pages be under way for a fifth of the time. The posts of others then mostly find the cluster idle.
//!
//! `cpu.rs` sees only the gateway's work, but most of a read's work is at the primary.

use lockstep_protocol::operation::UserName;
use std::collections::HashMap;
use std::time::Duration;
use tokio::time::Instant;

const DEBT_PER_READING: u32 = 5;
/// A user with less debt does not wait. This allows more than a second of reading without a pause.
const DEBT_FREE: Duration = Duration::from_secs(5);
/// A longer read has mostly waited, as for a failover.
const COUNTED_MAX: Duration = Duration::from_millis(250);

#[derive(Debug)]
struct Debt {
    paid_at: Instant,
    /// The end of the last read. Reads that overlap count once.
    counted_until: Instant,
}

#[derive(Debug, Default)]
pub(super) struct ReadThrottle(HashMap<UserName, Debt>);

impl ReadThrottle {
    pub(super) fn pause(&self, user: &UserName, now: Instant) -> Duration {
        self.0.get(user).map_or(Duration::ZERO, |debt| debt.paid_at - (now + DEBT_FREE))
    }

    pub(super) fn count(&mut self, user: UserName, begun: Instant, now: Instant) {
        if self.0.len() == self.0.capacity() {
            self.0.retain(|_, debt| debt.paid_at > now);
            self.0.reserve(self.0.len());
        }
        let debt = self.0.entry(user).or_insert(Debt { paid_at: begun, counted_until: begun });
        let spent = (now - begun.max(debt.counted_until)).min(COUNTED_MAX);
        *debt = Debt { paid_at: debt.paid_at.max(now - spent) + DEBT_PER_READING * spent, counted_until: now };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loop_reads_a_fifth_of_the_time_however_many_reads_overlap() {
        let [eve, ada] = ["eve", "ada"].map(|name| UserName::new(name).expect("a name"));
        for overlapping in [1, 8] {
            let (mut throttle, mut now, read) = (ReadThrottle::default(), Instant::now(), Duration::from_millis(10));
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
        let (mut throttle, ada, begun) =
            (ReadThrottle::default(), UserName::new("ada").expect("a name"), Instant::now());
        let now = begun + Duration::from_secs(30);
        throttle.count(ada.clone(), begun, now);
        assert_eq!(throttle.pause(&ada, now), Duration::ZERO);
    }
}
