//! Sends events over HTTP. Each conversation has a lane, so one that is slow or failing holds up no other.
//!
//! An event that keeps failing leaves its lane. Such events get their late tries one at a time.

use super::backlog::Backlog;
use super::listener::{Event, Listener, cannot_read};
use super::sender::{Receiver, RetryLater, Sender};
use super::tries::RetryState;
use super::worker::{AppWorker, FEED_WAIT, POLL};
use crate::apps::endpoint::{Endpoint, Failure};
use futures_util::{StreamExt, stream};
use lockstep_api::parse::instants::now;
use lockstep_protocol::feed::FeedEvent;
use lockstep_protocol::operation::ChannelName;
use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, HashMap, VecDeque};
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};
use tokio::time::sleep;

/// An older payload is read again, because rights and texts may have changed.
const FRESH_FOR: Duration = Duration::from_secs(2);
/// Reading stops at this many conversations with waiting events, or this many changes after the oldest waiting one.
const LANES_MAX: usize = 100;
const SPAN_MAX: usize = 10_000;
const DECLINED: &str = "it has no listener for the event, or wants no repeat";

pub(super) struct Address<'a> {
    pub(super) worker: &'a AppWorker,
    pub(super) endpoint: Endpoint<'a>,
}

impl Receiver for Address<'_> {
    async fn check(&self) -> Result<(), Failure> {
        self.endpoint.check().await
    }

    fn report(&self, cause: String) {
        self.worker.record(cause, true);
    }

    fn now(&self) -> Instant {
        Instant::now()
    }

    async fn sleep(&self, time: Duration) {
        sleep(time).await;
    }
}

struct Waiting {
    id: u64,
    change: Rc<FeedEvent>,
    /// With the time of its reading. Only the first try of a lane's first event has it, which bounds the memory.
    payload: Option<(String, Instant)>,
    tries: RetryState,
}

pub(super) struct HttpDelivery<'a> {
    sender: &'a Sender<Address<'a>>,
    listener: Listener<'a>,
    /// A conversation is here while its lane runs.
    waiting: RefCell<HashMap<ChannelName, VecDeque<Waiting>>>,
    /// By the time of the next try, and by id.
    late: RefCell<BTreeMap<(Instant, u64), Waiting>>,
    /// It lets the requests under way end. Cancelling them would cause repeats.
    failure: OnceCell<String>,
}

impl<'a> HttpDelivery<'a> {
    pub(super) fn new(sender: &'a Sender<Address<'a>>) -> Self {
        let AppWorker { api, app, .. } = sender.receiver.worker;
        let (waiting, late, failure) = Default::default();
        Self { sender, listener: Listener::new(api, app), waiting, late, failure }
    }

    /// Ends only if the cluster is away, and returns the cause.
    pub(super) async fn run(self, backlog: Backlog<'_>) -> String {
        let opened = stream::unfold(backlog, async |mut backlog| {
            let read = self.read(&mut backlog).await;
            self.unless_failed(read).map(|opened| (stream::iter(opened), backlog))
        });
        let lanes = opened.flatten().for_each_concurrent(LANES_MAX, |channel| self.drain(channel));
        tokio::join!(lanes, self.drain_late());
        self.failure.into_inner().unwrap_or_default()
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
        if !batch.is_empty() {
            self.sender.verify().await;
        }
        let (mut waiting, mut opened) = (self.waiting.borrow_mut(), Vec::new());
        for Event { id, payload, change } in batch {
            let channel = change.event.change.channel();
            let is_first = !waiting.contains_key(channel);
            opened.extend(is_first.then(|| channel.clone()));
            let lane = waiting.entry(channel.clone()).or_default();
            lane.push_back(Waiting {
                id,
                change,
                payload: is_first.then_some((payload, read_at)),
                tries: RetryState::default(),
            });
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

    async fn drain_late(&self) {
        let next =
            || Some(self.late.borrow_mut().first_entry().filter(|first| first.key().0 <= Instant::now())?.remove());
        while self.failure.get().is_none() {
            match next() {
                Some(event) => _ = self.unless_failed(self.deliver(event).await),
                None => sleep(POLL).await,
            }
        }
    }

    /// None if the app must no longer get the event.
    async fn payload(
        &self,
        id: u64,
        change: &FeedEvent,
        known: Option<(String, Instant)>,
    ) -> Result<Option<String>, String> {
        match (self.failure.get(), known) {
            (Some(cause), _) => Err(cause.clone()),
            (None, Some((text, read_at))) if read_at.elapsed() <= FRESH_FOR => Ok(Some(text)),
            (None, _) => self.listener.reread(id, change).await.map_err(cannot_read),
        }
    }

    async fn deliver(&self, mut event: Waiting) -> Result<(), String> {
        let (Address { worker, endpoint }, id) = (&self.sender.receiver, event.id);
        let age = Duration::from_micros(now().0.saturating_sub(event.change.event.at.0));
        let send = async |retry| {
            match self.payload(id, &event.change, event.payload.take()).await {
                Ok(Some(payload)) => {
                    let sent = endpoint.send_event(&payload, retry).await;
                    worker.counts().failed.fetch_add(u64::from(!matches!(sent, Ok(true))), Relaxed);
                    if sent? { worker.finish(id) } else { worker.give_up(id, DECLINED) }
                }
                Ok(None) => worker.withdraw(id),
                Err(cause) => return Ok(Err(cause)),
            }
            Ok(Ok(()))
        };
        match self.sender.deliver(&mut event.tries, age, send).await {
            Ok(outcome) => return outcome,
            Err(RetryLater { again_in: Some(pause), .. }) => {
                _ = self.late.borrow_mut().insert((Instant::now() + pause, id), event)
            }
            Err(RetryLater { again_in: None, cause }) => {
                worker.give_up(id, &cause);
                worker.record(format!("an event was given up after repeated failures: {cause}"), false);
            }
        }
        Ok(())
    }
}
