//! The queue of the people who open the web app. It admits them at the rate that the primary can serve.
//!
//! Up to `ARRIVALS_PER_TICK` users pass in a tick, and fewer as the gateway's reads pile up. A user who must wait
//! gets a number, which lasts until the user's turn, or for `PLACE_KEPT` after the last request. The lowest number with
//! a held request goes next, so an absent user blocks nobody. A full line sends its highest number away, which stays valid.
//!
//! The web app begins with `GET /v1/session`, which is cheap, but expensive reads follow it. The pace therefore depends
//! on the *backlog*: the pages and lists that are in flight, without searches. At least one user passes in each tick,
//! so clients that read in a loop cannot keep everybody out. WebSockets never wait here, but their reads count as
//! backlog, so reconnections come before new arrivals.
//!
//! Not here: which requests join, and the timers (`server/admission.rs`).

use super::buckets::Buckets;
use super::table::{ARRIVAL_TICK, ARRIVALS_OF_USER, ARRIVALS_PER_TICK, BACKLOG_MAX, PLACE_KEPT};
use lockstep_actors::metrics::Counter;
use lockstep_chat::UserName;
use lockstep_protocol::panic_boundaries::lock_cache;
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Instant;
use tokio::sync::oneshot;

pub struct Arrivals {
    /// In requests.
    held_max: usize,
    line: Mutex<Line>,
    /// The requests that were told to come back.
    pub deferred: Counter,
}

pub enum Joined<'a> {
    Passed,
    Held(QueueSlot<'a>),
    SentAway,
}

/// A held request. It leaves the line when this is dropped, and its user keeps the number.
pub struct QueueSlot<'a> {
    arrivals: &'a Arrivals,
    number: u64,
    turn: oneshot::Receiver<()>,
}

#[derive(Default)]
struct Line {
    /// A number is valid until its bucket is empty.
    numbers: Buckets<UserName, u64>,
    last_number: u64,
    held: BTreeMap<u64, Held>,
    /// The requests in `held`.
    held_count: usize,
    tick_end: Option<Instant>,
    passed_in_tick: usize,
    has_ticker: bool,
}

struct Held {
    user: UserName,
    /// Dropping a sender sends its request away.
    requests: Vec<oneshot::Sender<()>>,
}

impl Line {
    /// Counts a user who passes, if this tick allows one more. Missed ticks are not made up.
    fn take_turn(&mut self, backlog: usize, now: Instant) -> bool {
        if self.tick_end.is_none_or(|end| end <= now) {
            self.tick_end = Some(now + ARRIVAL_TICK);
            self.passed_in_tick = 0;
        }

        // A group's reads come some ticks after its turn, so the groups must shrink before the backlog is full.
        let space = BACKLOG_MAX.saturating_sub(backlog);
        // One always passes, or a few clients that read in a loop could keep everybody out.
        let allowed = (ARRIVALS_PER_TICK * space / BACKLOG_MAX).max(1);
        let has_turn = self.passed_in_tick < allowed;
        self.passed_in_tick += usize::from(has_turn);
        has_turn
    }

    /// Renews the user's number, or draws the next one. `None` if `CLIENTS_MAX` other users have one.
    fn number(&mut self, user: &UserName, now: Instant) -> Option<u64> {
        // The overflow bucket must not get a number, because new buckets copy it.
        self.numbers.get_mut(user.clone(), now);
        self.numbers.get_own(user)?;

        let bucket = self.numbers.get_mut(user.clone(), now);
        if bucket.level(now).is_zero() {
            self.last_number += 1;
            bucket.state = self.last_number;
        }
        bucket.set_level(PLACE_KEPT, now);
        Some(bucket.state)
    }

    fn pass_first(&mut self) {
        let Some((_, Held { user, requests })) = self.held.pop_first() else { return };
        self.numbers.reset(&user);
        self.held_count -= requests.len();

        for request in requests {
            let _ = request.send(()); // Its client may be leaving.
        }
    }

    /// Applies `remove` to the requests of a number.
    fn shorten(&mut self, number: u64, remove: impl FnOnce(&mut Vec<oneshot::Sender<()>>)) {
        let Some(Held { requests, .. }) = self.held.get_mut(&number) else { return };
        let before = requests.len();
        remove(requests);

        self.held_count -= before - requests.len();
        if requests.is_empty() {
            self.held.remove(&number);
        }
    }
}

impl Arrivals {
    pub(crate) fn new(held_max: usize) -> Self {
        Self { held_max, line: Mutex::default(), deferred: Counter::default() }
    }

    fn line(&self) -> MutexGuard<'_, Line> {
        lock_cache(&self.line)
    }

    /// The number of held requests.
    pub fn waiting(&self) -> usize {
        self.line().held_count
    }

    /// Whether a request of this user is held.
    pub fn holds(&self, user: &UserName) -> bool {
        let line = self.line();
        line.numbers.get_own(user).is_some_and(|bucket| line.held.contains_key(&bucket.state))
    }

    /// `backlog` is that of `ReadPermits`.
    pub fn join(&self, user: &UserName, backlog: usize, now: Instant) -> Joined<'_> {
        let mut line = self.line();
        if line.held.is_empty() && line.take_turn(backlog, now) {
            line.numbers.reset(user);
            return Joined::Passed;
        }

        let Some(number) = line.number(user, now) else { return Joined::SentAway };
        let held = line.held.entry(number).or_insert_with(|| Held { user: user.clone(), requests: Vec::new() });
        if held.requests.len() >= ARRIVALS_OF_USER {
            return Joined::SentAway;
        }

        let (request, turn) = oneshot::channel();
        held.requests.push(request);
        line.held_count += 1;

        if line.held_count > self.held_max {
            let highest = line.held.last_key_value().map_or(number, |(highest, _)| *highest);
            line.shorten(highest, |requests| drop(requests.pop()));
        }
        Joined::Held(QueueSlot { arrivals: self, number, turn })
    }

    /// True if nobody calls `tick` yet. The caller must then do so until it returns `None`.
    pub(crate) fn claim_ticks(&self) -> bool {
        !std::mem::replace(&mut self.line().has_ticker, true)
    }

    /// Lets the next users pass, or all without a `backlog`. Returns the time of the next tick, if requests still wait.
    pub(crate) fn tick(&self, backlog: Option<usize>, now: Instant) -> Option<Instant> {
        let mut line = self.line();
        while !line.held.is_empty() && backlog.is_none_or(|backlog| line.take_turn(backlog, now)) {
            line.pass_first();
        }

        line.has_ticker = !line.held.is_empty();
        if line.has_ticker { line.tick_end } else { None }
    }
}

impl QueueSlot<'_> {
    /// Waits for the user's turn. False if the queue is full and refuses the request.
    pub async fn turn(&mut self) -> bool {
        (&mut self.turn).await.is_ok()
    }
}

impl Drop for QueueSlot<'_> {
    fn drop(&mut self) {
        self.turn.close();
        self.arrivals.line().shorten(self.number, |requests| requests.retain(|request| !request.is_closed()));
    }
}

#[cfg(test)]
mod tests;
