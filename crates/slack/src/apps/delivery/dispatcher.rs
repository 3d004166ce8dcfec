//! Chooses the next request to an app's URL, and judges its outcome. It does no I/O, and reads no clock.
//!
//! Up to 8 requests run at once, and new events wait while 100 conversations have a queue. Only one quick retry and one
//! late retry run at a time, so an event that kills a worker cannot break every attempt of another event.
//!
//! After a 429, a 503 or a check that takes more than 3 s, requests go one at a time for 10 minutes. The URL is also
//! checked after 8 failures in a row, with pauses of up to 10 s. A retry has `X-Slack-Retry-Num`, unless the earlier
//! requests ended with 429, 503, or a prompt 502 or lost connection.

use super::breaker::Breaker;
use super::queue::{Attempt, Queue};
use super::retries::{BACKOFF_MIN, Reason, Stage};
use crate::apps::request_url::DeliveryError;
use lockstep_protocol::ids::Timestamp;
use std::time::{Duration, Instant};

/// In the order of their priority.
const STAGES: [Stage; 3] = [Stage::Quick, Stage::First, Stage::Late];
const DECLINED: &str = "it has no listener for the event, or wants no repeat";

pub(super) enum Request {
    Check,
    Event(Attempt),
}

pub(super) enum Outcome {
    Delivered,
    /// The app wants no repeat.
    Declined,
    /// The app must no longer get the event.
    Withdrawn,
    /// The gateway could not read the event, and has sent nothing.
    Unread,
    Failed(DeliveryError),
}

/// The reason why an event leaves the queue.
pub(super) enum End {
    Delivered,
    Withdrawn,
    GivenUp(String),
}

pub(super) struct Dispatcher {
    breaker: Breaker,
    is_checking: bool,
    /// The events under way, for each stage.
    running: [usize; 3],
}

impl Dispatcher {
    pub(super) fn new(now: Instant) -> Self {
        Self { breaker: Breaker::new(now), is_checking: false, running: [0; 3] }
    }

    /// The stages that may begin a request, as soon as one of their events is due.
    fn free_stages(&self, now: Instant) -> impl Iterator<Item = Stage> {
        let has_space = !self.is_checking && self.running.iter().sum::<usize>() < self.breaker.requests_max(now);
        STAGES
            .into_iter()
            .filter(move |stage| has_space && (*stage == Stage::First || self.running[*stage as usize] == 0))
    }

    /// When `next` has a request, unless an event arrives or a request ends before.
    pub(super) fn wake_at(&self, queue: &Queue, now: Instant) -> Option<Instant> {
        let due_at = self.free_stages(now).filter_map(|stage| queue.next_due(stage)).min()?;
        Some(due_at.max(self.breaker.paused_until()))
    }

    /// The caller reports its end with `on_check` or `on_outcome`.
    pub(super) fn next(&mut self, queue: &mut Queue, now: Instant) -> Option<Request> {
        self.wake_at(queue, now).filter(|at| *at <= now)?;
        if self.breaker.needs_check() {
            self.is_checking = true;
            return Some(Request::Check);
        }
        let attempt = self.free_stages(now).find_map(|stage| queue.take(stage, now))?;
        self.running[attempt.retries.stage() as usize] += 1;
        Some(Request::Event(attempt))
    }

    pub(super) fn on_check(&mut self, result: &Result<(), DeliveryError>, took: Duration, now: Instant) {
        self.is_checking = false;
        self.breaker.on_check(result.as_ref().copied().map_err(|failure| failure.retry_after), took, now);
    }

    /// Returns an end if the caller must remove the event. `wall` is the time of day at `now`.
    pub(super) fn on_outcome(
        &mut self,
        queue: &mut Queue,
        attempt: &Attempt,
        outcome: Outcome,
        (now, wall): (Instant, Timestamp),
    ) -> Option<End> {
        let stage = attempt.retries.stage();
        self.running[stage as usize] -= 1;
        if matches!(outcome, Outcome::Delivered | Outcome::Declined) {
            self.breaker.on_success();
        }
        match outcome {
            Outcome::Delivered => Some(End::Delivered),
            Outcome::Declined => Some(End::GivenUp(DECLINED.to_owned())),
            Outcome::Withdrawn => Some(End::Withdrawn),
            Outcome::Unread => {
                queue.postpone(attempt.id, now + BACKOFF_MIN);
                None
            }
            Outcome::Failed(DeliveryError { reason, cause, retry_after }) => {
                self.breaker.on_failure(reason, retry_after, stage != Stage::First, now);
                // The app may refuse only this event. Other conversations then go first after the pause.
                let from = if reason == Reason::Busy { self.breaker.paused_until() } else { now };
                (!queue.fail(attempt.id, reason, from, wall)).then_some(End::GivenUp(cause))
            }
        }
    }
}

#[cfg(test)]
mod mock_app;
#[cfg(test)]
mod tests;
