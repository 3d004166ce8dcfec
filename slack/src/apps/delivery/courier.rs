//! Sends the events of one app. After a failure it waits for the app, and begins again at the first unfinished event.

use super::backlog::{Backlog, Event};
use crate::apps::app::{App, NO_SOCKET, PATIENCE};
use crate::apps::endpoint::Endpoint;
use actix_web::web;
use futures_util::{StreamExt, stream};
use lockstep_api::call::bodies::JSON;
use lockstep_api::outgoing::Counts;
use lockstep_api::parse::instants::now;
use lockstep_api::signals::{SocketReply, SocketRequest};
use lockstep_api::state::ClientApi;
use lockstep_outgoing::http::Response;
use lockstep_protocol::operation::{AppProgress, JobName, Trouble};
use std::cell::{OnceCell, RefCell};
use std::collections::HashSet;
use std::convert::Infallible;
use std::iter::repeat;
use std::rc::Rc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};
use tokio::time::sleep;

const FEED_WAIT: Duration = Duration::from_secs(1);
/// How often a busy socket is asked for its acknowledgements, and the first pause after a failure.
const POLL: Duration = Duration::from_millis(200);
const PAUSE_MAX: Duration = Duration::from_secs(10);
/// The unsent events of an older batch are read again, because rights and texts may have changed.
const FRESH_FOR: Duration = Duration::from_secs(2);
/// How many conversations have a request under way.
const REQUESTS_MAX: usize = 8;
/// The pause before each try of an event, while the app itself is up.
const TRY_PAUSES_S: [u64; 4] = [0, 0, 1, 5];

pub(super) struct Courier {
    pub(super) api: web::Data<ClientApi>,
    pub(super) app: App,
    pub(super) progress: Rc<RefCell<AppProgress>>,
}

/// Bolt answers "unhandled request" to an event that it has no listener for.
fn is_final(Response { status, headers, text, .. }: &Response) -> bool {
    status / 100 == 2
        || headers.contains_key("x-slack-no-retry")
        || (*status == 404 && text.contains("unhandled request"))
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
                Some(endpoint) => self.over_http(backlog, endpoint).await.map(drop),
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

    fn counts(&self) -> &Counts {
        &self.api.outgoing.counts[JobName::Apps as usize]
    }

    /// A lasting cause keeps its first time, so that it causes no further write.
    fn record(&self, cause: String, is_waiting: bool) {
        let progress = &mut *self.progress.borrow_mut();
        progress.is_waiting = is_waiting;
        if progress.trouble.as_ref().is_none_or(|known| known.cause != cause) {
            log::warn!("apps: {}: {cause}", self.app.name());
            progress.trouble = Some(Trouble { at: now(), host: self.app.name().to_string(), cause });
        }
    }

    fn finish(&self, id: u64, is_given_up: bool) {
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

    async fn over_http(&self, mut backlog: Backlog<'_>, endpoint: &Endpoint<'_>) -> Result<Infallible, String> {
        let mut is_verified = false;
        loop {
            let mut batch = backlog.next(FEED_WAIT).await?;
            if !batch.is_empty() && !std::mem::replace(&mut is_verified, true) {
                endpoint.verify().await?;
            }
            batch.sort_by(|one, other| one.channel.cmp(&other.channel));
            // A failure lets the requests under way end. Cancelling them would cause repeats.
            let (failure, read_at) = (OnceCell::new(), Instant::now());
            let send_all = async |events: &[Event]| {
                for event in events.iter().take_while(|_| failure.get().is_none()) {
                    if let Err(cause) = self.post(endpoint, event).await {
                        failure.get_or_init(|| cause);
                    } else if read_at.elapsed() > FRESH_FOR {
                        break;
                    }
                }
            };
            let conversations = stream::iter(batch.chunk_by(|one, other| one.channel == other.channel));
            conversations.map(&send_all).buffer_unordered(REQUESTS_MAX).count().await;
            failure.into_inner().map_or(Ok(()), Err)?;
            if read_at.elapsed() > FRESH_FOR {
                backlog.rewind();
            }
        }
    }

    /// An error means that the app is away. A try counts against the event only if the app passes its check afterwards.
    async fn post(&self, endpoint: &Endpoint<'_>, event: &Event) -> Result<(), String> {
        let (mut cause, mut reason) = (String::new(), "");
        for (retries, pause_s) in TRY_PAUSES_S.into_iter().enumerate() {
            let (number, mut headers) = (retries.to_string(), Vec::new());
            if retries > 0 {
                self.counts().failed.fetch_add(1, Relaxed);
                headers = vec![("x-slack-retry-num", number.as_str()), ("x-slack-retry-reason", reason)];
                sleep(Duration::from_secs(pause_s)).await;
            }
            (cause, reason) = match endpoint.post(JSON, &event.payload, &headers).await {
                Ok(answer) if is_final(&answer) => {
                    self.finish(event.id, answer.status >= 300);
                    return Ok(());
                }
                Ok(answer) if answer.status == 429 => {
                    return Err(format!("it answers with status {}", answer.status));
                }
                Ok(answer) => (format!("it answers with status {}", answer.status), "http_error"),
                Err(cause) => (cause, "http_timeout"),
            };
            endpoint.verify().await?;
        }
        self.finish(event.id, true);
        self.record(format!("an event was given up after four tries: {cause}"), false);
        Ok(())
    }
}
