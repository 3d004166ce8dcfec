//! Delivers the events of one app: reads them into its queue, starts its transport, and records how each event ends.

use super::backlog::Backlog;
use super::dispatcher::End;
use super::http::HttpDelivery;
use super::late;
use super::queue::Queue;
use super::socket::SocketDelivery;
use crate::apps::app::{App, NO_TOKEN};
use actix_web::web;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{AppProgress, JobName, LastError};
use lockstep_gateway::outgoing::Counts;
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Timestamp;
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};
use tokio::time::sleep;

pub(super) const FEED_WAIT: Duration = Duration::from_secs(1);
/// How often a busy socket is asked for its acknowledgements, and the pause after a failure.
pub(super) const POLL: Duration = Duration::from_millis(200);
const TOO_MANY: &str = "it has failed on more than 10,000 events, or has no listener for them";

pub(super) struct AppWorker {
    pub(super) api: web::Data<ClientApi>,
    pub(super) app: App,
    pub(super) progress: Rc<RefCell<AppProgress>>,
    pub(super) queue: RefCell<Queue>,
}

impl AppWorker {
    pub(super) fn new(api: web::Data<ClientApi>, app: App, progress: Rc<RefCell<AppProgress>>) -> Self {
        let is_http = app.settings.events_url.is_some() || app.settings.url.is_some();
        let queue = if is_http { Queue::by_conversation() } else { Queue::default() };
        Self { api, app, progress, queue: queue.into() }
    }

    pub(super) async fn run(self, is_active: bool, lease: Timestamp) {
        if !is_active {
            return self.record(NO_TOKEN.to_owned(), true);
        }
        late::load(&self).await;
        let backlog = Backlog::new(&self.api, &self.app, &self.progress);
        let deliver = async {
            match self.app.endpoint(&self.api, self.app.settings.events_url.as_ref()) {
                Some(endpoint) => HttpDelivery::new(&self, endpoint).run(backlog).await,
                None => SocketDelivery::new(&self).run(backlog).await,
            }
        };
        tokio::join!(deliver, late::keep_stored(&self, lease));
    }

    /// Waits up to `wait` for events, and adds them to the queue. If that is full, it only pauses.
    pub(super) async fn read(&self, backlog: &mut Backlog<'_>, wait: Duration) -> Result<(), String> {
        if self.queue.borrow().is_full() {
            backlog.advance();
            sleep(POLL).await;
            return Ok(());
        }
        let batch = backlog.next(wait, |conversation, user| self.queue.borrow().has_space(conversation, user)).await?;
        let mut queue = self.queue.borrow_mut();
        let progress = &mut *self.progress.borrow_mut();
        for event in batch {
            if queue.is_stored(event.id) {
                // The last holder has stored the event, but not the position behind it.
                progress.finished.insert(event.id);
            } else {
                queue.add(event, Instant::now());
            }
        }
        if queue.count() == 0 && !backlog.is_behind() {
            progress.trouble.take_if(|_| std::mem::take(&mut progress.is_waiting));
        }
        Ok(())
    }

    pub(super) fn counts(&self) -> &Counts {
        &self.api.outgoing.counts[JobName::Apps as usize]
    }

    fn trouble(&self, cause: String) -> LastError {
        LastError { at: now(), host: self.app.name().to_string(), cause }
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

    /// The event may be unknown, if an earlier worker has sent it. The backlog then leaves it out.
    pub(super) fn end(&self, id: u64, end: End) {
        let mut queue = self.queue.borrow_mut();
        let progress = &mut *self.progress.borrow_mut();
        if !queue.is_stored(id) {
            progress.finished.insert(id);
        }
        queue.remove(id, Instant::now());
        match end {
            End::Delivered => {
                progress.is_waiting = false;
                progress.trouble = None;
                self.counts().sent.fetch_add(1, Relaxed);
            }
            End::GivenUp(cause) => {
                let earlier = progress.given_up.as_ref().map_or(0, |(count, _)| *count);
                progress.given_up = Some((earlier.saturating_add(1), self.trouble(cause)));
                self.counts().given_up.fetch_add(1, Relaxed);
            }
            End::Withdrawn => {}
        }
    }

    /// Gives up the surplus of late events. Call it only after a failed try, so that an outage costs none.
    pub(super) fn make_space(&self) {
        let surplus = || self.queue.borrow().surplus(Instant::now());
        while let Some(id) = surplus() {
            self.end(id, End::GivenUp(TOO_MANY.to_owned()));
        }
    }
}
