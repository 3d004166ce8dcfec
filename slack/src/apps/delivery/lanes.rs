//! Sends events over HTTP. Each conversation has a lane, so one that is slow or failing holds up no other.

use super::backlog::Backlog;
use super::courier::{Courier, FEED_WAIT, PAUSE_MAX, POLL};
use super::listener::{Event, Listener, cannot_read};
use crate::apps::app::PATIENCE;
use crate::apps::endpoint::Endpoint;
use futures_util::{StreamExt, stream};
use lockstep_api::call::bodies::JSON;
use lockstep_api::parse::instants::now;
use lockstep_outgoing::http::Response;
use lockstep_protocol::feed::FeedEvent;
use lockstep_protocol::operation::ChannelName;
use std::cell::{Cell, OnceCell, RefCell};
use std::collections::{HashMap, VecDeque};
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};
use tokio::sync::{Mutex, RwLock, RwLockReadGuard, RwLockWriteGuard, Semaphore};
use tokio::time::sleep;

/// An older payload is read again, because rights and texts may have changed.
const FRESH_FOR: Duration = Duration::from_secs(2);
const REQUESTS_MAX: usize = 8;
/// Reading stops at this many conversations with waiting events, or this many changes after the oldest waiting one.
const LANES_MAX: usize = 100;
const SPAN_MAX: usize = 10_000;
/// The pause before each further try of an event.
const RETRY_PAUSES_S: [u64; 3] = [0, 1, 5];
/// How long an app gets one request at a time, after it had no free worker or said that it is busy.
const SINGLY_FOR: Duration = Duration::from_secs(600);
/// An event gets its last try only after this many checks have passed in a row.
const LAST_CHECKS: usize = 8;
/// A rate limit may never let those checks pass. So an event also ends after this many errors of its own.
const OWN_ERRORS_MAX: usize = 12;
/// From this age on, every failure counts as a try. So an event that crashes the app has an end.
const OLD_US: u64 = 24 * 3_600 * 1_000_000;

enum Turn<'a> {
    Shared(RwLockReadGuard<'a, ()>),
    Alone(RwLockWriteGuard<'a, ()>),
}

struct Waiting {
    id: u64,
    change: Rc<FeedEvent>,
    /// With the time of its reading. Only the first event of a lane keeps it, which bounds the memory.
    payload: Option<(String, Instant)>,
}

pub(super) struct Lanes<'a> {
    courier: &'a Courier,
    endpoint: &'a Endpoint<'a>,
    listener: Listener<'a>,
    /// A conversation is here while its lane runs.
    waiting: RefCell<HashMap<ChannelName, VecDeque<Waiting>>>,
    requests: Semaphore,
    turns: RwLock<()>,
    /// The last checks of two events must not alternate, or each reaches only one of two copies.
    last_checks: Mutex<()>,
    /// The pause after a check that passed late. Checks must not use up all that a rate limit allows.
    rest: Cell<Duration>,
    is_verified: Cell<bool>,
    /// It lets the requests under way end. Cancelling them would cause repeats.
    failure: OnceCell<String>,
}

/// Bolt answers "unhandled request" to an event that it has no listener for.
fn is_final(Response { status, headers, text, .. }: &Response) -> bool {
    status / 100 == 2
        || headers.contains_key("x-slack-no-retry")
        || (*status == 404 && text.contains("unhandled request"))
}

/// The consequences of a failed request for its event.
#[derive(Default)]
struct Blame {
    /// The request was the first or slow, or the app passed its check afterwards.
    uses_try: bool,
    /// The request got past rate limits and proxies, and the check did not fail in the same way.
    is_own_error: bool,
}

impl<'a> Lanes<'a> {
    pub(super) fn new(courier: &'a Courier, endpoint: &'a Endpoint<'a>) -> Self {
        let (listener, requests) = (Listener::new(&courier.api, &courier.app), Semaphore::new(REQUESTS_MAX));
        let (waiting, turns, last_checks, rest, is_verified, failure) = Default::default();
        Self { courier, endpoint, listener, waiting, requests, turns, last_checks, rest, is_verified, failure }
    }

    /// Ends only with an error, if the cluster is away.
    pub(super) async fn run(self, backlog: Backlog<'_>) -> Result<(), String> {
        let opened = stream::unfold(backlog, async |mut backlog| {
            let read = self.read(&mut backlog).await;
            self.unless_failed(read).map(|opened| (stream::iter(opened), backlog))
        });
        opened.flatten().for_each_concurrent(LANES_MAX, |channel| self.drain(channel)).await;
        self.failure.into_inner().map_or(Ok(()), Err)
    }

    fn require_no_failure(&self) -> Result<(), String> {
        self.failure.get().cloned().map_or(Ok(()), Err)
    }

    /// None after any failure.
    fn unless_failed<T>(&self, outcome: Result<T, String>) -> Option<T> {
        outcome.map_err(|cause| self.failure.get_or_init(|| cause)).ok().filter(|_| self.failure.get().is_none())
    }

    /// Queues the next events. Returns the conversations that need a new lane.
    async fn read(&self, backlog: &mut Backlog<'_>) -> Result<Vec<ChannelName>, String> {
        if backlog.span() >= SPAN_MAX {
            sleep(POLL).await;
            backlog.advance();
            return Ok(Vec::new());
        }
        let (batch, read_at) = (backlog.next(FEED_WAIT).await?, Instant::now());
        if !batch.is_empty() && !self.is_verified.replace(true) {
            self.await_app(self.turn().await).await?;
        }
        let (mut waiting, mut opened) = (self.waiting.borrow_mut(), Vec::new());
        for Event { id, payload, change } in batch {
            let channel = change.event.change.channel();
            let is_first = !waiting.contains_key(channel);
            opened.extend(is_first.then(|| channel.clone()));
            let lane = waiting.entry(channel.clone()).or_default();
            lane.push_back(Waiting { id, change, payload: is_first.then_some((payload, read_at)) });
        }
        Ok(opened)
    }

    /// After a failure the lane stays in `waiting`, so that no later event overtakes the failed one.
    async fn drain(&self, channel: ChannelName) {
        let next = || self.waiting.borrow_mut().get_mut(&channel)?.pop_front();
        while let Some(event) = next() {
            if self.unless_failed(self.deliver(event).await).is_none() {
                return;
            }
        }
        self.waiting.borrow_mut().remove(&channel);
    }

    async fn turn(&self) -> Turn<'_> {
        match self.courier.overloaded_at.get() {
            Some(at) if at.elapsed() < SINGLY_FOR => Turn::Alone(self.turns.write().await),
            Some(_) | None => Turn::Shared(self.turns.read().await),
        }
    }

    /// Sends no other request until the app passes its check.
    ///
    /// The lanes go on afterwards. Beginning again would forget the tries, and bring a slow event first without end.
    async fn await_app(&self, turn: Turn<'_>) -> Result<(), String> {
        let _alone = match turn {
            Turn::Alone(alone) => alone,
            Turn::Shared(shared) => {
                drop(shared);
                self.turns.write().await
            }
        };
        let mut pause = POLL;
        while let Err(cause) = self.endpoint.verify().await {
            self.require_no_failure()?;
            self.courier.record(cause, true);
            sleep(pause).await;
            pause = PAUSE_MAX.min(2 * pause);
        }
        if pause > POLL {
            self.rest.set((2 * self.rest.get()).clamp(POLL, PAUSE_MAX));
            sleep(self.rest.get()).await;
        }
        Ok(())
    }

    async fn blame(
        &self,
        status: Option<u16>,
        retries: usize,
        took: Duration,
        turn: Turn<'_>,
    ) -> Result<Blame, String> {
        if matches!(status, Some(429 | 503)) {
            self.courier.overloaded_at.set(Some(Instant::now()));
        }
        if status == Some(429) {
            self.courier.record("it answers with status 429".to_owned(), true);
            sleep(POLL).await;
            return Ok(Blame::default());
        }
        let (checked_at, is_slow) = (Instant::now(), took > PATIENCE);
        let got_through = is_slow || !matches!(status, Some(502..=504) | None);
        if got_through {
            self.rest.set(self.rest.get() / 4);
        }
        // With a check after every try, a round robin would bring each try to the same one of two copies.
        if retries == 0 && !is_slow {
            return Ok(Blame { uses_try: true, is_own_error: got_through });
        }
        let refusal = self.endpoint.check().await.err().map(|(status, _)| status);
        let is_up = refusal.is_none();
        // A slow request may still occupy the app's only worker.
        if is_slow && (!is_up || checked_at.elapsed() > PATIENCE) {
            self.courier.overloaded_at.set(Some(Instant::now()));
        }
        if !is_up {
            self.await_app(turn).await?;
        }
        Ok(Blame { uses_try: is_slow || is_up, is_own_error: got_through && refusal != Some(status) })
    }

    /// One passed check says nothing about the other copies behind a load balancer.
    async fn are_all_copies_up(&self) -> bool {
        let _guards = (self.last_checks.lock().await, self.turn().await);
        stream::iter(0..LAST_CHECKS).all(async |_| self.endpoint.verify().await.is_ok()).await
    }

    async fn deliver(&self, Waiting { id, change, mut payload }: Waiting) -> Result<(), String> {
        let (courier, mut retries, mut own_errors, mut reason, mut backoff) = (self.courier, 0, 0, "", POLL);
        loop {
            let (permit, turn) = (self.requests.acquire().await, self.turn().await);
            self.require_no_failure()?;
            if payload.as_ref().is_none_or(|(_, read_at)| read_at.elapsed() > FRESH_FOR) {
                let text = self.listener.reread(id, &change).await.map_err(cannot_read)?;
                payload = text.map(|text| (text, Instant::now()));
            }
            let Some((text, _)) = &payload else {
                courier.progress.borrow_mut().finished.insert(id);
                return Ok(());
            };
            let is_old = now().0.saturating_sub(change.event.at.0) > OLD_US;
            let (number, sent_at) = (retries.to_string(), Instant::now());
            let headers = [("x-slack-retry-num", number.as_str()), ("x-slack-retry-reason", reason)];
            let (status, cause) = match self.endpoint.post(JSON, text, if retries > 0 { &headers } else { &[] }).await {
                Ok(answer) if is_final(&answer) => {
                    self.rest.set(self.rest.get() / 4);
                    courier.finish(id, answer.status >= 300);
                    return Ok(());
                }
                Ok(Response { status, .. }) => (Some(status), format!("it answers with status {status}")),
                Err(cause) => (None, cause),
            };
            reason = if status.is_some() { "http_error" } else { "http_timeout" };
            let blame = self.blame(status, retries, sent_at.elapsed(), turn).await?;
            own_errors += usize::from(blame.is_own_error);
            let is_last_next = retries + 1 == RETRY_PAUSES_S.len();
            let is_used = is_old || (blame.uses_try && (!is_last_next || self.are_all_copies_up().await));
            if own_errors >= OWN_ERRORS_MAX || (is_used && retries == RETRY_PAUSES_S.len()) {
                courier.finish(id, true);
                courier.record(format!("an event was given up after repeated failures: {cause}"), false);
                return Ok(());
            }
            let pause = if let Some(seconds) = RETRY_PAUSES_S.get(retries).filter(|_| is_used) {
                retries += 1;
                Duration::from_secs(*seconds)
            } else {
                backoff = PAUSE_MAX.min(2 * backoff);
                backoff
            };
            drop(permit);
            courier.counts().failed.fetch_add(1, Relaxed);
            sleep(pause).await;
        }
    }
}
