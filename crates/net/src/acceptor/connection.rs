//! Tracks the activity of one connection, and closes a silent one.
//!
//! The web framework limits the time for a header and the time between two requests. A client could still hold a
//! connection with an endless body, or by not reading an answer. So a connection is closed after one to two times
//! `silence_max` without activity.
//!
//! An event stream, a web socket or a download is one long answer. Each part that is sent counts as activity.

use super::pipelining::PipelineGate;
use actix_http::Request;
use actix_http::body::{BodySize, MessageBody};
use bytes::Bytes;
use std::cell::{Cell, RefCell};
use std::cmp::Reverse;
use std::collections::HashMap;
use std::future::{Future, pending};
use std::net::IpAddr;
use std::pin::Pin;
use std::rc::{Rc, Weak};
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::sync::Notify;

/// The lower bound of `silence_max` for a connection with a stream. A stream sends a keep-alive at least every 10 s.
const STREAM_SILENCE_MIN: Duration = Duration::from_secs(15);

/// The open connections of a port.
#[derive(Default)]
pub(super) struct Open {
    pub(super) count: Cell<usize>,
    /// How many of them belong to authenticated peers.
    trusted: Cell<usize>,
    addresses: RefCell<HashMap<Option<IpAddr>, usize>>,
    all: RefCell<HashMap<u64, Weak<Connection>>>,
    last_number: Cell<u64>,
    /// The number of `Serving` guards. A guard ends with its handler, so streams and downloads do not count.
    pub(super) requests_in_progress: Cell<usize>,
    /// Notified when a connection closes or is trusted, and when a request ends.
    pub(super) released: Notify,
}

impl Open {
    pub(super) fn untrusted(&self) -> usize {
        self.count.get() - self.trusted.get()
    }

    pub(super) fn of(&self, address: Option<IpAddr>) -> usize {
        self.addresses.borrow().get(&address).copied().unwrap_or_default()
    }

    /// Closes up to `count` connections of the addresses that have the most, the idle and the old ones first. Streams
    /// and peers stay. Returns the first of these addresses.
    pub(super) fn shed(&self, count: usize) -> Option<IpAddr> {
        let mut all = Vec::from_iter(self.all.borrow().values().filter_map(Weak::upgrade));
        all.retain(|one| !one.is_trusted.get() && !one.is_streaming.get());
        all.sort_by_cached_key(|one| (Reverse(self.of(one.address)), one.has_request_in_progress.get(), one.number));
        all.truncate(count);
        all.iter().for_each(|one| one.close());
        all.first()?.address
    }
}

pub(super) struct Connection {
    number: u64,
    open: Rc<Open>,
    address: Option<IpAddr>,
    /// Counts activity: each start and end of a request, and each part of a stream.
    activity: Cell<u64>,
    has_request_in_progress: Cell<bool>,
    has_streamed: Cell<bool>,
    is_streaming: Cell<bool>,
    is_trusted: Cell<bool>,
    shed: Notify,
    pub(super) gate: Rc<PipelineGate>,
}

tokio::task_local! {
    /// The connection that this task serves.
    static CONNECTION: Rc<Connection>;
}

impl Connection {
    pub(super) fn begins(open: &Rc<Open>, address: Option<IpAddr>) -> Rc<Self> {
        open.count.set(open.count.get() + 1);
        *open.addresses.borrow_mut().entry(address).or_default() += 1;
        let number = open.last_number.replace(open.last_number.get() + 1);
        let connection = Rc::new(Self {
            number,
            open: open.clone(),
            address,
            activity: Cell::default(),
            has_request_in_progress: Cell::default(),
            has_streamed: Cell::default(),
            is_streaming: Cell::default(),
            is_trusted: Cell::default(),
            shed: Notify::new(),
            gate: Rc::default(),
        });
        open.all.borrow_mut().insert(number, Rc::downgrade(&connection));
        connection
    }

    /// Runs `serve_connection` in a new task until it ends or the connection falls silent. Its result concerns only
    /// the client.
    pub(super) fn spawn<T>(self: Rc<Self>, serve_connection: impl Future<Output = T> + 'static, silence_max: Duration) {
        let connection = self.clone();
        let serve_connection = Box::pin(serve_connection); // The block below would have room for it twice.
        actix_rt::spawn(CONNECTION.scope(self, async move {
            tokio::select! {
                _ = serve_connection => {}
                () = connection.wait_until_silent(silence_max) => {}
                () = connection.shed.notified() => {}
            }
        }));
    }

    /// Tests have none.
    pub(super) fn of_this_task() -> Option<Rc<Self>> {
        CONNECTION.try_with(Rc::clone).ok()
    }

    /// Ends the connection's task at its next turn.
    pub(super) fn close(&self) {
        self.shed.notify_one();
    }

    /// A stream may be silent for longer, and a full port spares it.
    pub(super) fn begin_stream(&self) {
        self.has_streamed.set(true);
        self.is_streaming.set(true);
    }

    pub(super) fn is_streaming(&self) -> bool {
        self.is_streaming.get()
    }

    /// A part of a stream was sent.
    pub(super) fn record_part(&self) {
        self.activity.set(self.activity.get() + 1);
    }

    fn record_activity(&self, has_request_in_progress: bool) {
        self.activity.set(self.activity.get() + 1);
        self.has_request_in_progress.set(has_request_in_progress);
        self.open.requests_in_progress.set(if has_request_in_progress {
            self.open.requests_in_progress.get() + 1
        } else {
            self.open.requests_in_progress.get() - 1
        });
    }

    /// Returns after one to two times `silence_max` without activity or a `Serving` guard. Never returns after `trust`.
    async fn wait_until_silent(&self, silence_max: Duration) {
        loop {
            let activity = self.activity.get();
            tokio::time::sleep(silence_max).await;
            if self.has_streamed.get() {
                tokio::time::sleep(STREAM_SILENCE_MIN.saturating_sub(silence_max)).await;
            }
            if self.is_trusted.get() {
                return pending().await;
            }
            if self.activity.get() == activity && !self.has_request_in_progress.get() {
                return;
            }
        }
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.open.count.set(self.open.count.get() - 1);
        self.open.trusted.set(self.open.trusted.get() - usize::from(self.is_trusted.get()));
        self.open.all.borrow_mut().remove(&self.number);
        let mut addresses = self.open.addresses.borrow_mut();
        match addresses.get_mut(&self.address) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(addresses.remove(&self.address)),
        }
        self.open.released.notify_one();
    }
}

/// Lets this task's connection read on, behind the head of this request.
pub(super) fn begin_request(request: &mut Request) {
    CONNECTION.with(|connection| connection.gate.begin(request));
}

/// A guard for a request in progress. While it exists, the connection is not silent, and a graceful stop waits. The
/// peer port uses no guards.
pub struct Serving(Rc<Connection>);

impl Serving {
    /// None outside the task of a connection, as in tests.
    pub fn begins() -> Option<Self> {
        let connection = Connection::of_this_task()?;
        connection.record_activity(true);
        Some(Self(connection))
    }
}

impl Drop for Serving {
    fn drop(&mut self) {
        self.0.record_activity(false);
        self.0.open.released.notify_one();
    }
}

/// Wraps the body of a stream, so that each part that is sent counts as activity. This sends no pings.
pub fn keep_alive<B: MessageBody>(body: B) -> impl MessageBody<Error = B::Error> {
    // Tests have no connection.
    let _ = CONNECTION.try_with(|connection| connection.begin_stream());
    KeepAlive(Box::pin(body))
}

struct KeepAlive<B>(Pin<Box<B>>);

impl<B> Drop for KeepAlive<B> {
    fn drop(&mut self) {
        let _ = CONNECTION.try_with(|connection| connection.is_streaming.set(false));
    }
}

impl<B: MessageBody> MessageBody for KeepAlive<B> {
    type Error = B::Error;

    fn size(&self) -> BodySize {
        self.0.size()
    }

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Bytes, Self::Error>>> {
        let next = self.0.as_mut().poll_next(context);
        if next.is_ready() {
            // Tests have no connection.
            let _ = CONNECTION.try_with(|connection| connection.record_part());
        }
        next
    }
}

/// Returns when the client of this task's connection has closed its side. That ends no handler by itself, because a
/// script may still read the answer. Never returns outside the task of a connection.
pub async fn until_gone() {
    match CONNECTION.try_with(|connection| connection.gate.clone()) {
        Ok(gate) => gate.until_input_ends().await,
        Err(_) => pending().await,
    }
}

/// Exempts this task's connection from `silence_max` and `connections_max`. Only the peer port does this, for an
/// authenticated caller.
pub fn trust() {
    if let Some(connection) = Connection::of_this_task()
        && !connection.is_trusted.replace(true)
    {
        connection.open.trusted.set(connection.open.trusted.get() + 1);
        connection.open.released.notify_one();
    }
}

/// Runs `work` as the task of a connection, and counts the activity that keeps the connection open. For tests.
#[doc(hidden)]
pub async fn count_activity<T>(work: impl Future<Output = T>) -> (T, u64) {
    let connection = Connection::begins(&Rc::default(), None);
    (CONNECTION.scope(connection.clone(), work).await, connection.activity.get())
}
