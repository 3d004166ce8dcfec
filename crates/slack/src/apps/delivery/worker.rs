//! Sends the events of one app. If its socket or the cluster fails, it begins again at the first unfinished event.

use super::backlog::Backlog;
use super::http::{Address, HttpDelivery};
use super::sender::Sender;
use super::socket::SocketDelivery;
use crate::apps::app::{App, NO_SOCKET, NO_TOKEN};
use actix_web::web;
use lockstep_api::outgoing::Counts;
use lockstep_api::parse::instants::now;
use lockstep_api::state::ClientApi;
use lockstep_protocol::operation::{AppProgress, JobName, Trouble};
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::sleep;

pub(super) const FEED_WAIT: Duration = Duration::from_secs(1);
/// How often a busy socket is asked for its acknowledgements, and the pause after a failure.
pub(super) const POLL: Duration = Duration::from_millis(200);

pub(super) struct AppWorker {
    pub(super) api: web::Data<ClientApi>,
    pub(super) app: App,
    pub(super) progress: Rc<RefCell<AppProgress>>,
}

impl AppWorker {
    pub(super) async fn run(self, is_active: bool) {
        if !is_active {
            return self.record(NO_TOKEN.to_owned(), true);
        }
        let endpoint = self.app.endpoint(&self.api, self.app.settings.events_url.as_ref());
        let sender = endpoint.map(|endpoint| Sender::new(Address { worker: &self, endpoint }));
        loop {
            let backlog = Backlog::new(&self.api, &self.app, &self.progress);
            let cause = match &sender {
                Some(sender) => HttpDelivery::new(sender).run(backlog).await,
                None => {
                    SocketDelivery::new(&self).run(backlog).await.map_or_else(|cause| cause, |never| match never {})
                }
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

    /// The app must no longer get this event.
    pub(super) fn withdraw(&self, id: u64) {
        self.progress.borrow_mut().finished.insert(id);
    }
}
