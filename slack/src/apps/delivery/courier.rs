//! Sends the events of one app. After a failure it waits for the app, and begins again at the first unfinished event.

use super::backlog::Backlog;
use super::lanes::Lanes;
use crate::apps::app::{App, NO_SOCKET, PATIENCE};
use actix_web::web;
use lockstep_api::outgoing::Counts;
use lockstep_api::parse::instants::now;
use lockstep_api::signals::{SocketReply, SocketRequest};
use lockstep_api::state::ClientApi;
use lockstep_protocol::operation::{AppProgress, JobName, Trouble};
use std::cell::{Cell, RefCell};
use std::collections::HashSet;
use std::convert::Infallible;
use std::iter::repeat;
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};
use tokio::time::sleep;

pub(super) const FEED_WAIT: Duration = Duration::from_secs(1);
/// How often a busy socket is asked for its acknowledgements, and the first pause after a failure.
pub(super) const POLL: Duration = Duration::from_millis(200);
pub(super) const PAUSE_MAX: Duration = Duration::from_secs(10);

pub(super) struct Courier {
    pub(super) api: web::Data<ClientApi>,
    pub(super) app: App,
    pub(super) progress: Rc<RefCell<AppProgress>>,
    /// When the app last had too many requests. It outlasts the lanes.
    pub(super) overloaded_at: Cell<Option<Instant>>,
}

impl Courier {
    pub(super) async fn run(self, is_active: bool) {
        if !is_active {
            return self.record("its bot is disabled; make new secrets for the app, or remove it".to_owned(), true);
        }
        let (endpoint, mut pause) = (self.app.endpoint(&self.api, self.app.settings.events_url.as_ref()), POLL);
        loop {
            let backlog = Backlog::new(&self.api, &self.app, &self.progress);
            let mut outcome = match &endpoint {
                Some(endpoint) => Lanes::new(&self, endpoint).run(backlog).await,
                None => self.over_socket(backlog).await.map(drop),
            };
            self.counts().failed.fetch_add(1, Relaxed);
            while let Err(cause) = outcome {
                let backs_off = endpoint.is_some() && self.progress.borrow().is_waiting;
                pause = if backs_off { PAUSE_MAX.min(2 * pause) } else { POLL };
                self.record(cause, true);
                sleep(pause).await;
                outcome = self.app.check(&self.api).await;
            }
        }
    }

    pub(super) fn counts(&self) -> &Counts {
        &self.api.outgoing.counts[JobName::Apps as usize]
    }

    /// A lasting cause keeps its first time, so that it causes no further write.
    pub(super) fn record(&self, cause: String, is_waiting: bool) {
        let progress = &mut *self.progress.borrow_mut();
        progress.is_waiting = is_waiting;
        if progress.trouble.as_ref().is_none_or(|known| known.cause != cause) {
            log::warn!("apps: {}: {cause}", self.app.name());
            progress.trouble = Some(Trouble { at: now(), host: self.app.name().to_string(), cause });
        }
    }

    pub(super) fn finish(&self, id: u64, is_given_up: bool) {
        let (progress, Counts { sent, failed, given_up, .. }) = (&mut *self.progress.borrow_mut(), self.counts());
        progress.finished.insert(id);
        if is_given_up {
            given_up.fetch_add(1, Relaxed);
            failed.fetch_add(1, Relaxed);
        } else {
            sent.fetch_add(1, Relaxed);
            (progress.is_waiting, progress.trouble) = (false, None);
        }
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
            for (id, is_given_up) in acknowledged.iter().zip(repeat(false)).chain(given_up.iter().zip(repeat(true))) {
                sent.remove(id);
                self.finish(*id, is_given_up);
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
