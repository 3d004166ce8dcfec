//! Hands events over to a socket of the app. All tries under way are at one socket, so they arrive in order.
//!
//! The socket keeps no texts and no schedule. It only reports acknowledgements and failed tries.

use super::backlog::Backlog;
use super::dispatcher::End;
use super::listener::Listener;
use super::retries::{Reason, Stage};
use super::worker::{AppWorker, FEED_WAIT, POLL};
use crate::apps::app::{ACK_TIMEOUT, NO_SOCKET};
use lockstep_actors::wall_clock::now;
use lockstep_gateway::signals::{Serial, SocketReply, SocketRequest};
use std::sync::atomic::Ordering::Relaxed;
use std::time::Instant;
use tokio::time::sleep;

/// For each stage, the most events and bytes after which a request takes no more. Retries must not delay new events.
const REQUEST_LIMITS: [(Stage, usize, usize); 3] =
    [(Stage::First, 200, 512 << 10), (Stage::Quick, 20, 64 << 10), (Stage::Late, 10, 64 << 10)];
const UNACKNOWLEDGED: &str = "it has no listener for the event, or has not acknowledged it in time";

pub(super) struct SocketDelivery<'a> {
    worker: &'a AppWorker,
    listener: Listener<'a>,
    socket: Option<Serial>,
    /// Whether the last exchange with the socket moved an event.
    is_busy: bool,
    /// Whether the socket takes no further event for now.
    is_full: bool,
    /// Whether a round has failed since events were last read. Their texts may be outdated then, and are not used.
    has_waited: bool,
}

impl<'a> SocketDelivery<'a> {
    pub(super) fn new(worker: &'a AppWorker) -> Self {
        Self {
            worker,
            listener: Listener::new(&worker.api, &worker.app),
            socket: None,
            is_busy: false,
            is_full: false,
            has_waited: false,
        }
    }

    /// It never ends.
    pub(super) async fn run(mut self, mut backlog: Backlog<'_>) {
        loop {
            if let Err(cause) = self.round(&mut backlog).await {
                self.worker.counts().failed.fetch_add(u64::from(self.socket.is_some()), Relaxed);
                self.worker.record(cause, true);
                self.leave_socket();
                self.has_waited = true;
                sleep(POLL).await;
            }
        }
    }

    /// Restarts the tries under way at the newest socket. If that is the same socket, it skips those that it has.
    fn leave_socket(&mut self) {
        if self.socket.take().is_some() {
            self.worker.queue.borrow_mut().restart(Instant::now());
        }
        self.is_full = false;
    }

    async fn round(&mut self, backlog: &mut Backlog<'_>) -> Result<(), String> {
        let AppWorker { api, app, queue, .. } = self.worker;
        backlog.advance();
        if self.is_full {
            sleep(POLL).await;
        } else if queue.borrow().next_due(Stage::First).is_none() {
            self.worker.read(backlog, if self.is_busy { POLL } else { FEED_WAIT }).await?;
            self.has_waited = false;
        }
        self.is_busy = false;
        if queue.borrow().count() == 0 && !self.is_full {
            return Ok(());
        }
        if queue.borrow().is_idle() || self.socket.is_none() {
            self.socket = app.socket(api);
        }
        let socket = self.socket.ok_or(NO_SOCKET)?;
        let new = if self.is_full { Vec::new() } else { self.due_events().await? };
        self.is_busy = !new.is_empty();
        let reply = api.signals.ask_socket(socket, SocketRequest::Events { new, repeats: Vec::new() }, ACK_TIMEOUT);
        self.on_reply(reply.await)
    }

    /// Begins the tries of one request. Returns their ids and payloads.
    async fn due_events(&self) -> Result<Vec<(u64, String)>, String> {
        let mut events = Vec::new();
        for (stage, count_max, bytes_max) in REQUEST_LIMITS {
            let mut bytes = 0;
            let take = || self.worker.queue.borrow_mut().take(stage, Instant::now());
            for mut attempt in std::iter::from_fn(take).take(count_max) {
                attempt.payload.take_if(|_| self.has_waited);
                match self.listener.payload(&mut attempt).await? {
                    Some(payload) => {
                        bytes += payload.len();
                        events.push((attempt.id, payload));
                    }
                    None => self.worker.end(attempt.id, End::Withdrawn),
                }
                if bytes >= bytes_max {
                    break;
                }
            }
        }
        Ok(events)
    }

    fn on_reply(&mut self, reply: Option<SocketReply>) -> Result<(), String> {
        let Some(SocketReply::Events { acknowledged, due, is_open, is_full, is_stalled, .. }) = reply else {
            return Err("its socket does not answer".to_owned());
        };
        let worker = self.worker;
        self.is_busy |= !acknowledged.is_empty();
        self.is_full = is_full;
        for id in acknowledged {
            worker.end(id, End::Delivered);
        }
        for repeat in due {
            self.fail(repeat.id);
        }
        // An event that crashes the app must count as failed and reach `Stage::Late`, or it would always be sent first.
        let unanswered = worker.queue.borrow().oldest_under_way();
        if !is_open && let Some(id) = unanswered {
            self.fail(id);
        }
        if !is_open || (is_stalled && worker.app.socket(&worker.api).is_some_and(|new| Some(new) != self.socket)) {
            self.leave_socket();
        }
        let progress = &mut *worker.progress.borrow_mut();
        progress.is_waiting = false;
        progress.trouble = None;
        Ok(())
    }

    fn fail(&self, id: u64) {
        self.worker.counts().failed.fetch_add(1, Relaxed);
        let goes_on = self.worker.queue.borrow_mut().fail(id, Reason::Timeout, Instant::now(), now());
        if !goes_on {
            self.worker.end(id, End::GivenUp(UNACKNOWLEDGED.to_owned()));
        }
        self.worker.make_space();
    }
}
