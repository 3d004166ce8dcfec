//! The circuit breaker of an app's URL. While its check fails or a pause runs, no event is sent, so no try counts.

use super::retries::{BACKOFF_MIN, Reason, backoff};
use crate::apps::app::ACK_TIMEOUT;
use std::time::{Duration, Instant};

const REQUESTS_MAX: usize = 8;
const BACKOFF_MAX: Duration = Duration::from_secs(10);
const RETRY_AFTER_MAX: Duration = Duration::from_secs(60);
/// How long a busy app gets one request at a time. Further requests would time out in its own queue.
const SINGLY_FOR: Duration = Duration::from_secs(600);
/// Only this many failed repeats cause a check. With a check after each one, a round robin could bring every check to a
/// good copy of the app, and every repeat to a faulty one.
const UNCHECKED_FAILURES_MAX: usize = 8;

pub(super) struct Breaker {
    /// It is set at first, because no event may go to a URL that has not passed a check.
    needs_check: bool,
    paused_until: Instant,
    /// The pauses since the last success.
    pauses: u32,
    unchecked_failures: usize,
    singly_until: Instant,
}

impl Breaker {
    pub(super) fn new(now: Instant) -> Self {
        Self { needs_check: true, paused_until: now, pauses: 0, unchecked_failures: 0, singly_until: now }
    }

    pub(super) fn needs_check(&self) -> bool {
        self.needs_check
    }

    /// Before this time, not even a check is sent.
    pub(super) fn paused_until(&self) -> Instant {
        self.paused_until
    }

    pub(super) fn requests_max(&self, now: Instant) -> usize {
        if now < self.singly_until { 1 } else { REQUESTS_MAX }
    }

    pub(super) fn on_success(&mut self) {
        self.pauses = 0;
        self.unchecked_failures = 0;
    }

    pub(super) fn on_failure(&mut self, reason: Reason, retry_after: Duration, is_repeat: bool, now: Instant) {
        if reason == Reason::Busy {
            // No check follows, because it would use up the app's rate limit.
            self.singly_until = now + SINGLY_FOR;
            self.back_off(now);
        } else {
            self.unchecked_failures += 1;
            self.needs_check |= !is_repeat || self.unchecked_failures >= UNCHECKED_FAILURES_MAX;
        }
        self.apply_retry_after(retry_after, now);
    }

    /// The error is the response's `Retry-After`.
    pub(super) fn on_check(&mut self, result: Result<(), Duration>, took: Duration, now: Instant) {
        if took > ACK_TIMEOUT {
            self.singly_until = now + SINGLY_FOR;
        }
        self.needs_check = result.is_err();
        match result {
            Ok(()) => self.on_success(),
            Err(retry_after) => {
                self.back_off(now);
                self.apply_retry_after(retry_after, now);
            }
        }
    }

    /// Requests that fail together cause one pause.
    fn back_off(&mut self, now: Instant) {
        if now >= self.paused_until {
            self.paused_until = now + backoff(BACKOFF_MIN, self.pauses, BACKOFF_MAX);
            self.pauses = self.pauses.saturating_add(1);
        }
    }

    fn apply_retry_after(&mut self, retry_after: Duration, now: Instant) {
        self.paused_until = self.paused_until.max(now + retry_after.min(RETRY_AFTER_MAX));
    }
}
