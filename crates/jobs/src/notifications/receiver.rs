//! The task of one receiver: waits until a span is due, and has the medium deliver its items.

use super::span::{Span, moment_of};
use crate::retries::Retry;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{ReadUndelivered, Receiver, Undelivered, UserName, Waiting};
use lockstep_gateway::job::lease::Lease;
use lockstep_gateway::limits::semaphore::KeyedSemaphore;
use lockstep_gateway::service::job_failures::Item;
use lockstep_outgoing::OutgoingError;
use lockstep_protocol::ids::{Index, Timestamp};
use lockstep_protocol::panic_boundaries::Panicked;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until};

/// A span is merged into the previous one if it begins within `delay / SPANS_PER_DELAY` of it. So it can be due that
/// much earlier.
const SPANS_PER_DELAY: u32 = 20;
const SPANS_MAX: usize = 32;

/// A way to reach receivers.
pub(crate) trait Medium {
    /// The pause after a few events. It collects the next ones into one page.
    const FEED_PAUSE: Duration;

    /// How long an item must be new before this receiver gets it.
    fn delay(&self, receiver: &Receiver) -> Duration;

    /// The first holder of a job begins at this time, if that is earlier than its lease.
    fn due_since(&self) -> Option<Timestamp> {
        None
    }

    /// The shortest time between two deliveries to a receiver.
    fn interval(&self) -> Duration;

    /// Delivers the new items of `span`. It leaves in `span` the part that is not delivered.
    async fn deliver(&self, task: &ReceiverTask<'_>, span: &mut Span) -> Result<Delivered, OutgoingError>;
}

pub(crate) enum Delivered {
    Nothing,
    Sent,
    /// The user wants no delivery now. The span is due again after this time.
    Later(Duration),
}

/// The spans of one receiver.
#[derive(Default)]
pub(super) struct Backlog {
    /// In the order of their adding.
    spans: RefCell<VecDeque<Span>>,
    /// The beginning of the span that is being delivered.
    taken_since: Cell<Option<Timestamp>>,
    /// The last delivery, while the next one must keep its distance.
    sent_at: Cell<Option<(Timestamp, Instant)>>,
    /// Whether a read for the current delivery has panicked at the primary.
    has_panicked: Cell<bool>,
    has_grown: Notify,
}

impl Backlog {
    pub(super) fn restore(&self, Waiting { since, sent_at }: Waiting, until: Timestamp) {
        self.spans.borrow_mut().extend(since.map(|since| Span::of_all(since, until)));
        self.sent_at.set(sent_at.map(|at| (at, moment_of(at))));
    }

    pub(super) fn waiting(&self) -> Waiting {
        let since = self.spans.borrow().iter().map(|span| span.since).chain(self.taken_since.get()).min();
        Waiting { since, sent_at: self.sent_at.get().map(|(at, _)| at) }
    }

    pub(super) fn add(&self, span: Span, delay: Duration) {
        let mut spans = self.spans.borrow_mut();
        let is_full = spans.len() >= SPANS_MAX;
        match spans.back_mut() {
            Some(last) if is_full || span.began_at <= last.began_at + delay / SPANS_PER_DELAY => last.merge(span),
            Some(_) | None => spans.push_back(span),
        }
        self.has_grown.notify_one();
    }

    /// Takes the spans that are at least this old, as one.
    fn take(&self, age: Duration) -> Option<Span> {
        let (old, young): (VecDeque<_>, _) =
            self.spans.take().into_iter().partition(|one| one.began_at.elapsed() >= age);
        self.spans.replace(young);
        self.taken_since.set(old.iter().map(|span| span.since).chain(self.taken_since.get()).min());
        old.into_iter().reduce(|mut all, span| {
            all.merge(span);
            all
        })
    }
}

/// The reads of undelivered items that may be under way. So neither a large group nor one user's devices delay other receivers.
#[derive(Default)]
pub(super) struct Reads {
    bulk: KeyedSemaphore<(), 2>,
    /// Apart for large groups, so that their queue does not hold up the user's other devices.
    users: KeyedSemaphore<(UserName, bool), 1>,
}

/// A receiver, as its medium sees it.
pub(crate) struct ReceiverTask<'a> {
    pub(crate) lease: &'a Lease<'a>,
    pub(crate) receiver: &'a Receiver,
    pub(super) backlog: &'a Backlog,
    pub(super) reads: &'a Reads,
}

impl ReceiverTask<'_> {
    /// Reads the items of a span that are new now. `None` if the receiver is gone.
    pub(crate) async fn undelivered(&self, span: &Span) -> Option<Box<Undelivered>> {
        let _own = self.reads.users.take((self.receiver.user.clone(), span.is_bulk), 1).await;
        let _shared = if span.is_bulk { self.reads.bulk.take((), 1).await } else { None };
        let receiver = self.receiver.clone();
        let channels = span.channels.iter().cloned().collect();
        // The list of receivers has shown that the primary has applied the span's events.
        let read = ReadUndelivered { receiver, channels, since: span.since, until: span.until };
        let undelivered = self.lease.read_for_item(read, Index(0)).await;
        self.backlog.has_panicked.set(undelivered.is_err());
        undelivered.ok().flatten()
    }

    /// A span that is set aside counts as finished.
    async fn attempt(&self, medium: &impl Medium, span: &mut Span) -> Result<Delivered, OutgoingError> {
        let until = span.until.max(now()); // The medium may widen the span.
        let item =
            Item::Notification { job: self.lease.job, receiver: self.receiver.clone(), since: span.since, until };
        let once = async || {
            let delivered = medium.deliver(self, span).await;
            if self.backlog.has_panicked.take() { Err(Panicked) } else { Ok(delivered) }
        };

        self.lease.api.service.job_failures.attempt(&item, once).await.unwrap_or(Ok(Delivered::Nothing))
    }

    /// Adds the spans that are not due yet.
    pub(crate) fn widen(&self, span: &mut Span) {
        self.backlog.take(Duration::ZERO).into_iter().for_each(|young| span.merge(young));
    }

    /// Returns when the backlog is empty.
    pub(super) async fn serve(&self, medium: &impl Medium) {
        let backlog = self.backlog;
        let mut retry = None::<Retry<'_>>;
        let mut later = None;
        loop {
            let delay = medium.delay(self.receiver);
            let delay_ends_at = backlog.spans.borrow().iter().map(|span| span.began_at + delay).min();
            let interval_ends_at = backlog.sent_at.get().map(|(_, at)| at + medium.interval());
            let due = [delay_ends_at, interval_ends_at, later, retry.as_ref().map(|retry| retry.due)]
                .into_iter()
                .flatten()
                .max();
            if let Some(due) = due.filter(|due| *due > Instant::now()) {
                tokio::select! {
                    () = sleep_until(due) => {}
                    () = backlog.has_grown.notified() => retry.iter_mut().for_each(Retry::hurry),
                }
                continue;
            }
            let Some(mut span) = backlog.take(delay) else { return };
            let delivered = self.attempt(medium, &mut span).await;
            retry = delivered.as_ref().err().and_then(|fault| Retry::after(retry, fault, span.since, self.lease));
            later = None;
            match delivered {
                Ok(Delivered::Sent) => backlog.sent_at.set(Some((now(), Instant::now()))),
                Ok(Delivered::Later(pause)) => later = Some(Instant::now() + pause),
                Ok(Delivered::Nothing) | Err(_) => {}
            }
            if retry.is_some() || later.is_some() {
                backlog.spans.borrow_mut().push_front(span);
            }
            backlog.taken_since.set(None);
        }
    }
}
