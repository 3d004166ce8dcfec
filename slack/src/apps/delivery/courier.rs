//! Sends the events of one app. If its socket or the cluster fails, it begins again at the first unfinished event.

use super::backlog::Backlog;
use super::lanes::{Address, Lanes};
use super::sender::Sender;
use crate::apps::app::{App, NO_SOCKET, PATIENCE};
use actix_web::web;
use lockstep_api::outgoing::Counts;
use lockstep_api::parse::instants::now;
use lockstep_api::signals::{SocketReply, SocketRequest};
use lockstep_api::state::ClientApi;
use lockstep_protocol::operation::{AppProgress, JobName, Trouble};
use std::cell::RefCell;
use std::collections::HashSet;
use std::convert::Infallible;
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::sleep;

pub(super) const FEED_WAIT: Duration = Duration::from_secs(1);
/// How often a busy socket is asked for its acknowledgements, and the pause after a failure.
pub(super) const POLL: Duration = Duration::from_millis(200);
const UNACKNOWLEDGED: &str = "it has no listener for the event, or has not acknowledged it in time";

pub(super) struct Courier {
    pub(super) api: web::Data<ClientApi>,
    pub(super) app: App,
    pub(super) progress: Rc<RefCell<AppProgress>>,
}

impl Courier {
    pub(super) async fn run(self, is_active: bool) {
        if !is_active {
            return self.record("its bot is disabled; make new secrets for the app, or remove it".to_owned(), true);
        }
        let endpoint = self.app.endpoint(&self.api, self.app.settings.events_url.as_ref());
        let sender = endpoint.map(|endpoint| Sender::new(Address { courier: &self, endpoint }));
        loop {
            let backlog = Backlog::new(&self.api, &self.app, &self.progress);
            let cause = match &sender {
                Some(sender) => Lanes::new(sender).run(backlog).await,
                None => self.over_socket(backlog).await.map_or_else(|cause| cause, |never| match never {}),
            };
            self.counts().failed.fetch_add(1, Relaxed);
            self.record(cause, true);
            sleep(POLL).await;
            while sender.is_none() && self.app.socket(&self.api).is_none() {
                self.record(NO_SOCKET.to_owned(), true);
                sleep(POLL).await;
            }
        }
    }

    pub(super) fn counts(&self) -> &Counts {
        &self.api.outgoing.counts[JobName::Apps as usize]
    }

    fn trouble(&self, cause: String) -> Trouble {
        Trouble { at: now(), host: self.app.name().to_string(), cause }
    }

    /// A lasting cause keeps its first time, so that it causes no further write.
    pub(super) fn record(&self, cause: String, is_waiting: bool) {
        let progress = &mut *self.progress.borrow_mut();
        progress.is_waiting = is_waiting;
        if progress.trouble.as_ref().is_none_or(|known| known.cause != cause) {
            log::warn!("apps: {}: {cause}", self.app.name());
            progress.trouble = Some(self.trouble(cause));
        }
    }

    pub(super) fn finish(&self, id: u64) {
        let progress = &mut *self.progress.borrow_mut();
        progress.finished.insert(id);
        (progress.is_waiting, progress.trouble) = (false, None);
        self.counts().sent.fetch_add(1, Relaxed);
    }

    pub(super) fn give_up(&self, id: u64, cause: &str) {
        let progress = &mut *self.progress.borrow_mut();
        let earlier = progress.given_up.as_ref().map_or(0, |(count, _)| *count);
        progress.finished.insert(id);
        progress.given_up = Some((earlier.saturating_add(1), self.trouble(cause.to_owned())));
        self.counts().given_up.fetch_add(1, Relaxed);
    }

    /// All unfinished events are at one socket. So they arrive in order.
    async fn over_socket(&self, mut backlog: Backlog<'_>) -> Result<Infallible, String> {
        let (mut sent, mut socket, mut is_busy, mut must_wait) = (HashSet::new(), None, false, false);
        loop {
            let batch = if must_wait {
                sleep(POLL).await;
                backlog.advance();
                Vec::new()
            } else {
                backlog.next(if is_busy { POLL } else { FEED_WAIT }).await?
            };
            if sent.is_empty() && !must_wait {
                socket = self.app.socket(&self.api);
            }
            sent.extend(batch.iter().map(|event| event.id));
            is_busy = !batch.is_empty();
            if sent.is_empty() && !must_wait {
                continue;
            }
            let request = SocketRequest::Events(batch.into_iter().map(|event| (event.id, event.payload)).collect());
            let reply = self.api.signals.ask_socket(socket.ok_or(NO_SOCKET)?, request, PATIENCE).await;
            let Some(SocketReply::Events { acknowledged, given_up, is_open, is_full, is_stalled }) = reply else {
                return Err("its socket does not answer".to_owned());
            };
            (is_busy, must_wait) = (is_busy || !acknowledged.is_empty(), is_open && is_full);
            // Some may be from an earlier courier. The backlog then leaves them out.
            for id in acknowledged {
                sent.remove(&id);
                self.finish(id);
            }
            for id in given_up {
                sent.remove(&id);
                self.give_up(id, UNACKNOWLEDGED);
                self.counts().failed.fetch_add(1, Relaxed);
            }
            if !is_open && !sent.is_empty() {
                return Err(NO_SOCKET.to_owned());
            }
            if is_stalled && self.app.socket(&self.api).is_some_and(|newest| Some(newest) != socket) {
                backlog.rewind();
                (sent, must_wait) = Default::default();
            }
            let progress = &mut *self.progress.borrow_mut();
            (progress.is_waiting, progress.trouble) = (false, None);
        }
    }
}
