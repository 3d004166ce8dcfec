//! Shares the address of one app among its events and checks. The checks tell a bad event from an app that is down or busy.

use super::tries::{Faults, PAUSE_MAX, PAUSE_MIN, Tries};
use crate::apps::app::PATIENCE;
use crate::apps::endpoint::{Failure, Symptom};
use std::cell::{Cell, RefCell};
use std::time::{Duration, Instant};
use tokio::sync::{Mutex, RwLock, RwLockReadGuard, RwLockWriteGuard, Semaphore};

const REQUESTS_MAX: usize = 8;
/// How long an app gets one request at a time, after it had no free worker or said that it is busy.
const SINGLY_FOR: Duration = Duration::from_secs(600);
/// How long the symptom of a check excuses events without a new check. Checks must not use up a rate limit.
const FAULT_LASTS: Duration = Duration::from_secs(120);

/// The app and the clock. Tests simulate both.
pub(super) trait Receiver {
    async fn check(&self) -> Result<(), Failure>;
    /// Tells admins why events wait.
    fn report(&self, cause: String);
    fn now(&self) -> Instant;
    async fn sleep(&self, time: Duration);
}

enum Turn<'a> {
    Shared(RwLockReadGuard<'a, ()>),
    Alone { _guard: RwLockWriteGuard<'a, ()> },
}

pub(super) struct Sender<R> {
    pub(super) receiver: R,
    requests: Semaphore,
    turns: RwLock<()>,
    /// Slow events are repeated one at a time, because one of them may only have waited for another.
    slow_repeat: Mutex<()>,
    faults: RefCell<Faults>,
    overloaded_at: Cell<Option<Instant>>,
    is_verified: Cell<bool>,
}

impl<R: Receiver> Sender<R> {
    pub(super) fn new(receiver: R) -> Self {
        let (turns, slow_repeat, faults, overloaded_at, is_verified) = Default::default();
        let requests = Semaphore::new(REQUESTS_MAX);
        Self { receiver, requests, turns, slow_repeat, faults, overloaded_at, is_verified }
    }

    /// Returns once the address has passed its first check. No event may go there earlier.
    pub(super) async fn verify(&self) {
        if !self.is_verified.get() {
            self.await_app(self.turn().await, |_| (), || true).await;
            self.is_verified.set(true);
        }
    }

    /// Repeats `send` until it succeeds. An error is the last failure of an event that is given up.
    pub(super) async fn deliver<T>(
        &self,
        age: Duration,
        mut send: impl AsyncFnMut(Option<(usize, &'static str)>) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let (mut tries, began_at, mut was_slow) = (Tries::default(), self.receiver.now(), false);
        loop {
            let slow_repeat = if was_slow { Some(self.slow_repeat.lock().await) } else { None };
            let (permit, turn) = (self.requests.acquire().await, self.turn().await);
            let (age, outcome) = (age + (self.receiver.now() - began_at), send(tries.retry).await);
            let Err(failure) = &outcome else { return outcome };
            was_slow |= failure.symptom.is_slow;
            let is_to_blame = self.judge(failure, &mut tries, turn).await;
            let Some(pause) = tries.next_pause(is_to_blame, age) else { return outcome };
            drop((permit, slow_repeat));
            self.receiver.sleep(pause).await;
        }
    }

    fn is_within(&self, time: Duration, at: Option<Instant>) -> bool {
        at.is_some_and(|at| self.receiver.now() - at < time)
    }

    fn note_overload(&self) {
        self.overloaded_at.set(Some(self.receiver.now()));
    }

    async fn turn(&self) -> Turn<'_> {
        if self.is_within(SINGLY_FOR, self.overloaded_at.get()) {
            Turn::Alone { _guard: self.turns.write().await }
        } else {
            Turn::Shared(self.turns.read().await)
        }
    }

    /// Returns whether the event is to blame for its failure.
    async fn judge(&self, failure: &Failure, tries: &mut Tries, turn: Turn<'_>) -> bool {
        let (symptom, now) = (failure.symptom, self.receiver.now());
        if matches!(symptom.status, Some(429 | 503)) {
            self.note_overload();
            self.receiver.sleep(PAUSE_MIN).await;
        }
        let is_limited = symptom.status == Some(429);
        if !is_limited {
            tries.announce_retry(symptom);
        }
        if is_limited || self.is_within(FAULT_LASTS, self.faults.borrow().get(&symptom).copied()) {
            self.receiver.report(failure.cause.clone());
            return false;
        }
        let checks = tries.suspect(symptom, now, &self.faults.borrow());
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
        if self.receiver.now() - checked_at > PATIENCE {
            self.note_overload();
        }
    }

    /// Returns true after this many passed checks, and false as soon as a failed one has excused the event.
    async fn examine(&self, tries: &mut Tries, mut checks: usize) -> bool {
        let mut is_excused = false;
        let note = |symptom| self.faults.borrow_mut().extend([(symptom, self.receiver.now())]);
        let is_enough = || {
            (checks, is_excused) = (checks - 1, tries.excuse(&self.faults.borrow()));
            checks == 0 || is_excused
        };
        self.await_app(self.turn().await, note, is_enough).await;
        !is_excused
    }

    /// Checks the app, and asks `is_enough` after each pass. From the first failure on, no other request is sent.
    async fn await_app(&self, mut turn: Turn<'_>, note: impl Fn(Symptom), mut is_enough: impl FnMut() -> bool) {
        let mut pause = PAUSE_MIN;
        loop {
            let Err(Failure { symptom, cause }) = self.receiver.check().await else {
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
            self.receiver.sleep(pause).await;
            pause = PAUSE_MAX.min(2 * pause);
        }
    }
}

#[cfg(test)]
mod model;
#[cfg(test)]
mod tests;
