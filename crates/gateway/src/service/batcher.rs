//! Lets requests that can wait leave a busy gateway together, such as read positions, presence and arrivals.
//!
//! A request alone costs the cluster a round of messages, and perhaps a flush. Requests at the same moment share both.

use lockstep_protocol::panic_boundaries::lock_cache;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{Instant, sleep_until};

const WINDOW: Duration = Duration::from_millis(100);
/// The gateway is busy if callers come more often. A program that calls in a loop counts once in a window.
const CALLER_INTERVAL_MS: u128 = 25;

#[derive(Default)]
struct Window {
    end: Option<Instant>,
    /// The hashes of this window's callers.
    callers: Vec<u64>,
    was_busy: bool,
}

impl Window {
    /// When the request may leave. `None` for at once.
    fn join(&mut self, caller: u64, length: Duration, now: Instant) -> Option<Instant> {
        let callers_max = (length.as_millis() / CALLER_INTERVAL_MS) as usize;
        if self.end.is_none_or(|end| end <= now) {
            let was_busy = self.callers.len() > callers_max && self.end.is_some_and(|end| now < end + length);
            *self = Self { end: Some(now + length), callers: Vec::new(), was_busy };
        }

        if self.callers.len() <= callers_max && !self.callers.contains(&caller) {
            self.callers.push(caller);
        }
        if self.was_busy { self.end } else { None }
    }
}

/// Clones share the state.
#[derive(Clone)]
pub struct Batcher {
    length: Duration,
    window: Arc<Mutex<Window>>,
}

impl Default for Batcher {
    fn default() -> Self {
        Self::every(WINDOW)
    }
}

impl Batcher {
    pub(super) fn every(length: Duration) -> Self {
        Self { length, window: Arc::default() }
    }

    /// Waits until the request may leave. `caller` is its user, or else its token.
    pub async fn wait(&self, caller: &impl Hash) {
        let caller = BuildHasherDefault::<DefaultHasher>::default().hash_one(caller);
        let leaves_at = lock_cache(&self.window).join(caller, self.length, Instant::now());
        if let Some(leaves_at) = leaves_at {
            sleep_until(leaves_at).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn calls_wait_only_after_a_window_with_many_callers() {
        let mut window = Window::default();
        let begun = Instant::now();
        let mut waiting = |number: u32, users: u64| {
            (0..20).filter_map(|call| window.join(call % users, WINDOW, begun + number * WINDOW)).count()
        };
        assert_eq!([waiting(0, 1), waiting(1, 9), waiting(2, 9), waiting(9, 9)], [0, 0, 20, 0]);
    }

    #[test]
    fn eighty_callers_a_second_leave_once_in_a_window_and_twenty_do_not_wait() {
        let second = Duration::from_secs(1);
        let groups_in_3_s = |rate: u32, length: Duration| {
            let mut window = Window::default();
            let begun = Instant::now();
            let ends = (0..3 * rate).filter_map(|call| window.join(call.into(), length, begun + call * second / rate));
            BTreeSet::from_iter(ends).len()
        };

        assert_eq!([groups_in_3_s(80, WINDOW), groups_in_3_s(80, second)], [29, 2]);
        assert_eq!([groups_in_3_s(20, WINDOW), groups_in_3_s(20, second)], [0, 0]);
    }
}
