//! Sends events over HTTP. It carries out the requests that `dispatcher.rs` chooses.

use super::backlog::Backlog;
use super::dispatcher::{Dispatcher, End, Outcome, Request};
use super::listener::Listener;
use super::queue::Attempt;
use super::worker::{AppWorker, FEED_WAIT, POLL};
use crate::apps::request_url::RequestUrl;
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use lockstep_actors::wall_clock::now;
use std::cell::RefCell;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Instant;
use tokio::sync::Notify;
use tokio::time::{sleep, sleep_until};

pub(super) struct HttpDelivery<'a> {
    worker: &'a AppWorker,
    endpoint: RequestUrl<'a>,
    listener: Listener<'a>,
    dispatcher: RefCell<Dispatcher>,
    has_read: Notify,
}

impl<'a> HttpDelivery<'a> {
    pub(super) fn new(worker: &'a AppWorker, endpoint: RequestUrl<'a>) -> Self {
        let listener = Listener::new(&worker.api, &worker.app);
        Self { worker, endpoint, listener, dispatcher: Dispatcher::new(Instant::now()).into(), has_read: Notify::new() }
    }

    /// It never ends.
    pub(super) async fn run(self, backlog: Backlog<'_>) {
        tokio::join!(self.read_all(backlog), self.send_all());
    }

    async fn read_all(&self, mut backlog: Backlog<'_>) {
        loop {
            match self.worker.read(&mut backlog, FEED_WAIT).await {
                Ok(()) => self.has_read.notify_one(),
                Err(cause) => {
                    self.worker.record(cause, true);
                    sleep(POLL).await;
                }
            }
        }
    }

    async fn send_all(&self) {
        let next = || self.dispatcher.borrow_mut().next(&mut self.worker.queue.borrow_mut(), Instant::now());
        let mut running = FuturesUnordered::new();
        loop {
            running.extend(std::iter::from_fn(next).map(|request| self.perform(request)));
            let wake_at = self.dispatcher.borrow().wake_at(&self.worker.queue.borrow(), Instant::now());
            tokio::select! {
                Some(()) = running.next() => {}
                () = self.has_read.notified() => {}
                () = sleep_until(wake_at.unwrap_or_else(Instant::now).into()), if wake_at.is_some() => {}
            }
        }
    }

    async fn perform(&self, request: Request) {
        match request {
            Request::Check => self.check().await,
            Request::Event(attempt) => self.deliver(attempt).await,
        }
    }

    async fn check(&self) {
        let began_at = Instant::now();
        let result = self.endpoint.check().await;
        self.dispatcher.borrow_mut().on_check(&result, began_at.elapsed(), Instant::now());
        if let Err(failure) = result {
            self.worker.record(failure.cause, true);
        }
    }

    async fn send(&self, attempt: &mut Attempt) -> Outcome {
        let payload = match self.listener.payload(attempt).await {
            Ok(Some(payload)) => payload,
            Ok(None) => return Outcome::Withdrawn,
            Err(cause) => {
                self.worker.record(cause, true);
                return Outcome::Unread;
            }
        };
        let sent = self.endpoint.send_event(&payload, attempt.retries.header()).await;
        self.worker.counts().failed.fetch_add(u64::from(!matches!(sent, Ok(true))), Relaxed);
        match sent {
            Ok(true) => Outcome::Delivered,
            Ok(false) => Outcome::Declined,
            Err(failure) => Outcome::Failed(failure),
        }
    }

    async fn deliver(&self, mut attempt: Attempt) {
        let worker = self.worker;
        let outcome = self.send(&mut attempt).await;
        let cause = if let Outcome::Failed(failure) = &outcome { Some(failure.cause.clone()) } else { None };
        let time = (Instant::now(), now());
        let end = self.dispatcher.borrow_mut().on_outcome(&mut worker.queue.borrow_mut(), &attempt, outcome, time);
        match (cause, &end) {
            (Some(cause), Some(End::GivenUp(_))) => {
                worker.record(format!("an event was given up after repeated failures: {cause}"), false);
            }
            (Some(cause), _) => {
                worker.record(cause, true);
                worker.make_space();
            }
            (None, _) => {}
        }
        if let Some(end) = end {
            worker.end(attempt.id, end);
        }
    }
}
