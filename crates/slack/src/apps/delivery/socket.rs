//! Hands events over to a socket of the app. All unfinished events are at one socket, so they arrive in order.
//!
//! The socket keeps no texts. It names the events that must come again, and they are read again.

use super::backlog::Backlog;
use super::listener::{Event, Listener, cannot_read};
use super::worker::{AppWorker, FEED_WAIT, POLL};
use crate::apps::app::{ACK_TIMEOUT, NO_SOCKET};
use lockstep_api::signals::{Repeat, SocketReply, SocketRequest};
use lockstep_protocol::feed::FeedEvent;
use std::collections::{HashMap, VecDeque};
use std::convert::Infallible;
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use tokio::time::sleep;

/// A request takes no further repeat once it has this many bytes of them.
const REPEATS_BYTES: usize = 128 << 10;
const UNACKNOWLEDGED: &str = "it has no listener for the event, or has not acknowledged it in time";

pub(super) struct SocketDelivery<'a> {
    worker: &'a AppWorker,
    listener: Listener<'a>,
    /// The unfinished events, by id.
    sent: HashMap<u64, Rc<FeedEvent>>,
    due: VecDeque<Repeat>,
}

impl<'a> SocketDelivery<'a> {
    pub(super) fn new(worker: &'a AppWorker) -> Self {
        Self { worker, listener: Listener::new(&worker.api, &worker.app), sent: HashMap::new(), due: VecDeque::new() }
    }

    /// Ends only if the socket or the cluster is away.
    pub(super) async fn run(mut self, mut backlog: Backlog<'_>) -> Result<Infallible, String> {
        let AppWorker { api, app, progress } = self.worker;
        let (mut socket, mut is_busy, mut must_wait) = (None, false, false);
        loop {
            let batch = if must_wait {
                sleep(POLL).await;
                backlog.advance();
                Vec::new()
            } else {
                backlog.next(if is_busy { POLL } else { FEED_WAIT }).await?
            };
            if self.sent.is_empty() && !must_wait {
                socket = app.socket(api);
                if batch.is_empty() {
                    is_busy = false;
                    continue;
                }
            }
            is_busy = !batch.is_empty();
            let request = self.request(batch).await?;
            let reply = api.signals.ask_socket(socket.ok_or(NO_SOCKET)?, request, ACK_TIMEOUT).await;
            let Some(SocketReply::Events { acknowledged, given_up, due, is_open, is_full, is_stalled }) = reply else {
                return Err("its socket does not answer".to_owned());
            };
            self.due.extend(due);
            (is_busy, must_wait) = (is_busy || !acknowledged.is_empty() || !self.due.is_empty(), is_open && is_full);
            self.finish(acknowledged, given_up);
            if !is_open && !self.sent.is_empty() {
                return Err(NO_SOCKET.to_owned());
            }
            if is_stalled && app.socket(api).is_some_and(|newest| Some(newest) != socket) {
                backlog.rewind();
                (self.sent, must_wait) = Default::default();
            }
            if self.sent.is_empty() {
                self.due.clear();
            }
            let progress = &mut *progress.borrow_mut();
            (progress.is_waiting, progress.trouble) = (false, None);
        }
    }

    async fn request(&mut self, batch: Vec<Event>) -> Result<SocketRequest, String> {
        let (mut repeats, mut bytes) = (Vec::new(), 0);
        while bytes < REPEATS_BYTES
            && let Some(repeat) = self.due.pop_front()
        {
            // The socket may also have events from an earlier worker.
            let Some(change) = self.sent.get(&repeat.id) else { continue };
            let payload = self.listener.reread(repeat.id, change).await.map_err(cannot_read)?;
            if payload.is_none() {
                self.sent.remove(&repeat.id);
                self.worker.withdraw(repeat.id);
            }
            bytes += payload.as_ref().map_or(0, String::len);
            repeats.push((repeat, payload));
        }
        self.sent.extend(batch.iter().map(|event| (event.id, event.change.clone())));
        Ok(SocketRequest::Events { new: batch.into_iter().map(|event| (event.id, event.payload)).collect(), repeats })
    }

    /// Some may be from an earlier worker. The backlog then leaves them out.
    fn finish(&mut self, acknowledged: Vec<u64>, given_up: Vec<u64>) {
        for id in acknowledged {
            self.sent.remove(&id);
            self.worker.finish(id);
        }
        for id in given_up {
            // Another socket may have delivered an event that is unknown here.
            if self.sent.remove(&id).is_some() {
                self.worker.give_up(id, UNACKNOWLEDGED);
                self.worker.counts().failed.fetch_add(1, Relaxed);
            } else {
                self.worker.withdraw(id);
            }
        }
    }
}
