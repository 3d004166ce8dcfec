//! Shares the address of one app among its events and checks. The checks tell a bad event from an app that is down or busy.

use super::tries::{Faults, PAUSE_MAX, PAUSE_MIN, RetryState};
use crate::apps::app::ACK_TIMEOUT;
use crate::apps::endpoint::{Failure, Symptom};
use std::cell::{Cell, RefCell};
use std::time::{Duration, Instant};
use tokio::sync::{RwLock, RwLockReadGuard, RwLockWriteGuard, Semaphore};

const REQUESTS_MAX: usize = 8;
/// How long an app gets one request at a time, after it had no free worker or said that it is busy.
const SINGLY_FOR: Duration = Duration::from_secs(600);
/// How long the symptom of a check excuses events without a new check. Checks must not use up a rate limit.
const FAULT_LASTS: Duration = Duration::from_secs(120);
const RETRY_AFTER_MAX: Duration = Duration::from_secs(60);

/// The app and the clock. Tests simulate both.
pub(super) trait Receiver {
    async fn check(&self) -> Result<(), Failure>;
    /// Tells admins why events wait.
    fn report(&self, cause: String);
    fn now(&self) -> Instant;
    async fn sleep(&self, time: Duration);
}

/// An event that its conversation no longer waits for.
pub(super) struct RetryLater {
    pub(super) cause: String,
    /// None if the event is given up.
    pub(super) again_in: Option<Duration>,
}

enum Turn<'a> {
    Shared(RwLockReadGuard<'a, ()>),
    Alone { _guard: RwLockWriteGuard<'a, ()> },
}

pub(super) struct Sender<R> {
    pub(super) receiver: R,
    requests: Semaphore,
    turns: RwLock<()>,
    faults: RefCell<Faults>,
    overloaded_at: Cell<Option<Instant>>,
    /// The end of the last `Retry-After`, unless a request has succeeded since.
    refused_until: Cell<Option<Instant>>,
    is_verified: Cell<bool>,
}

impl<R: Receiver> Sender<R> {
    pub(super) fn new(receiver: R) -> Self {
        let (turns, faults, overloaded_at, refused_until, is_verified) = Default::default();
        let requests = Semaphore::new(REQUESTS_MAX);
        Self { receiver, requests, turns, faults, overloaded_at, refused_until, is_verified }
    }

    /// Returns once the address has passed its first check. No event may go there earlier.
    pub(super) async fn verify(&self) {
        if !self.is_verified.get() {
            self.await_app(self.turn(false).await, |_| (), || true).await;
            self.is_verified.set(true);
        }
    }

    /// Repeats `send` until it succeeds, or until its conversation must go on.
    pub(super) async fn deliver<T>(
        &self,
        tries: &mut RetryState,
        age: Duration,
        mut send: impl AsyncFnMut(Option<(usize, &'static str)>) -> Result<T, Failure>,
    ) -> Result<T, RetryLater> {
        let began_at = self.receiver.now();
        loop {
            let (permit, turn) = (self.requests.acquire().await, self.turn(tries.must_be_alone()).await);
            let age = age + (self.receiver.now() - began_at);
            let failure = match send(tries.retry()).await {
                Ok(end) => {
                    self.refused_until.set(None);
                    return Ok(end);
                }
                Err(failure) => failure,
            };
            let wished_at = self.receiver.now() + failure.retry_after.min(RETRY_AFTER_MAX);
            let is_to_blame = self.judge(&failure, tries, turn).await;
            drop(permit);
            match tries.next_pause(is_to_blame, age).map(|pause| pause.max(wished_at - self.receiver.now())) {
                Some(pause) if !tries.is_late() => self.receiver.sleep(pause).await,
                again_in => return Err(RetryLater { cause: failure.cause, again_in }),
            }
        }
    }

    fn is_within(&self, time: Duration, at: Option<Instant>) -> bool {
        at.is_some_and(|at| self.receiver.now() - at < time)
    }

    fn note_overload(&self) {
        self.overloaded_at.set(Some(self.receiver.now()));
    }

    async fn turn(&self, is_alone: bool) -> Turn<'_> {
        if is_alone || self.is_within(SINGLY_FOR, self.overloaded_at.get()) {
            Turn::Alone { _guard: self.turns.write().await }
        } else {
            Turn::Shared(self.turns.read().await)
        }
    }

    /// Returns whether the event is to blame for its failure.
    async fn judge(&self, failure: &Failure, tries: &mut RetryState, turn: Turn<'_>) -> bool {
        let (symptom, now) = (failure.symptom, self.receiver.now());
        self.receiver.report(failure.cause.clone());
        if matches!(symptom.status, Some(429 | 503)) {
            self.note_overload();
            // The limit may be that of one conversation. So all requests wait only after a second refusal.
            let pause = failure.retry_after.min(RETRY_AFTER_MAX);
            let is_second = self.refused_until.replace(Some(now + pause)).is_some_and(|end| now < end);
            self.receiver.sleep(if is_second { pause.max(PAUSE_MIN) } else { PAUSE_MIN }).await;
        }
        if symptom.status == Some(429) || self.is_within(FAULT_LASTS, self.faults.borrow().get(&symptom).copied()) {
            return false;
        }
        let checks = tries.suspect(symptom, now);
        if symptom.is_slow {
            self.await_worker(turn).await;
        } else {
            drop(turn);
        }
        checks == 0 || self.examine(tries, checks).await
    }

    /// A slow event may still occupy the app's only worker. So these checks do not excuse it.
    async fn await_worker(&self, turn: Turn<'_>) {
        let checked_at = self.receiver.now();
        self.await_app(turn, |_| self.note_overload(), || true).await;
        if self.receiver.now() - checked_at > ACK_TIMEOUT {
            self.note_overload();
        }
    }

    /// Returns true after this many passed checks, and false as soon as a failed one has excused the event.
    async fn examine(&self, tries: &mut RetryState, mut checks: usize) -> bool {
        let mut is_excused = false;
        let note = |symptom| self.faults.borrow_mut().extend([(symptom, self.receiver.now())]);
        let is_enough = || {
            (checks, is_excused) = (checks - 1, tries.excuse(&self.faults.borrow()));
            checks == 0 || is_excused
        };
        self.await_app(self.turn(false).await, note, is_enough).await;
        !is_excused
    }

    /// Checks the app, and asks `is_enough` after each pass. From the first failure on, no other request is sent.
    async fn await_app(&self, mut turn: Turn<'_>, note: impl Fn(Symptom), mut is_enough: impl FnMut() -> bool) {
        let mut pause = PAUSE_MIN;
        loop {
            let Err(Failure { symptom, cause, retry_after }) = self.receiver.check().await else {
                if is_enough() {
                    break;
                }
                pause = PAUSE_MIN;
                continue;
            };
            note(symptom);
            if let Turn::Shared(shared) = turn {
                drop(shared);
                turn = Turn::Alone { _guard: self.turns.write().await };
                continue;
            }
            self.receiver.report(cause);
            self.receiver.sleep(retry_after.clamp(pause, RETRY_AFTER_MAX)).await;
            pause = PAUSE_MAX.min(2 * pause);
        }
    }
}

#[cfg(test)]
mod model;
#[cfg(test)]
mod tests;
