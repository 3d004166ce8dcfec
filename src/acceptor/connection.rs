//! Tracks the activity of one connection, and closes a silent one.
//!
//! The framework limits the time for a header and the time between two requests. A client could still hold a connection
//! with an endless body, or by not reading an answer. So a connection is closed if no request was served on it for
//! `silence_max`.
//!
//! An event stream is one answer that lasts for days. Each part that its client reads counts as activity.

use actix_http::body::{BodySize, MessageBody};
use bytes::Bytes;
use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::future::{Future, pending};
use std::net::IpAddr;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::sync::Notify;

/// The open connections of a port.
#[derive(Default)]
pub(super) struct Open {
    pub(super) count: Cell<usize>,
    addresses: RefCell<HashMap<Option<IpAddr>, usize>>,
    /// The number of connections with a request in progress.
    pub(super) requests_in_progress: Cell<usize>,
    /// Notified when a connection closes or a request ends.
    pub(super) released: Notify,
}

impl Open {
    /// The number of connections from this address.
    pub(super) fn of(&self, address: Option<IpAddr>) -> usize {
        self.addresses.borrow().get(&address).copied().unwrap_or_default()
    }
}

pub(super) struct Connection {
    open: Rc<Open>,
    address: Option<IpAddr>,
    /// Counts activity: each start and end of a request, and each part of a stream.
    activity: Cell<u64>,
    is_served: Cell<bool>,
    is_trusted: Cell<bool>,
}

tokio::task_local! {
    /// The connection that this task serves.
    static CONNECTION: Rc<Connection>;
}

impl Connection {
    pub(super) fn begins(open: &Rc<Open>, address: Option<IpAddr>) -> Rc<Self> {
        open.count.set(open.count.get() + 1);
        *open.addresses.borrow_mut().entry(address).or_default() += 1;
        let (activity, is_served, is_trusted) = Default::default();
        Rc::new(Self { open: open.clone(), address, activity, is_served, is_trusted })
    }

    /// Runs `requests_in_progress` in a new task until it ends or the connection falls silent. Its result concerns only
    /// the client.
    pub(super) fn spawn<T>(
        self: Rc<Self>,
        requests_in_progress: impl Future<Output = T> + 'static,
        silence_max: Duration,
    ) {
        let connection = self.clone();
        actix_rt::spawn(CONNECTION.scope(self, async move {
            tokio::select! {
                _ = requests_in_progress => {}
                () = connection.wait_until_silent(silence_max) => {}
            }
        }));
    }

    fn record_activity(&self, is_served: bool) {
        self.activity.set(self.activity.get() + 1);
        self.is_served.set(is_served);
        self.open.requests_in_progress.set(if is_served {
            self.open.requests_in_progress.get() + 1
        } else {
            self.open.requests_in_progress.get() - 1
        });
    }

    /// Returns after no request was served for one to two times `silence_max`.
    async fn wait_until_silent(&self, silence_max: Duration) {
        loop {
            let activity = self.activity.get();
            tokio::time::sleep(silence_max).await;
            if self.is_trusted.get() {
                return pending().await;
            }
            if self.activity.get() == activity && !self.is_served.get() {
                return;
            }
        }
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.open.count.set(self.open.count.get() - 1);
        let mut addresses = self.open.addresses.borrow_mut();
        match addresses.get_mut(&self.address) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(addresses.remove(&self.address)),
        }
        self.open.released.notify_one();
    }
}

/// A guard for a request in progress. While it exists, the connection is not silent, and a graceful stop waits.
pub struct Serving(Rc<Connection>);

impl Serving {
    /// None outside the task of a connection, as in tests.
    pub fn begins() -> Option<Self> {
        let connection = CONNECTION.try_with(Rc::clone).ok()?;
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

/// Wraps the body of a stream, so that the connection stays open while its client keeps reading.
pub fn keep_alive<B: MessageBody>(body: B) -> impl MessageBody<Error = B::Error> {
    KeepAlive(Box::pin(body))
}

struct KeepAlive<B>(Pin<Box<B>>);

impl<B: MessageBody> MessageBody for KeepAlive<B> {
    type Error = B::Error;

    fn size(&self) -> BodySize {
        self.0.size()
    }

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Bytes, Self::Error>>> {
        let next = self.0.as_mut().poll_next(context);
        if next.is_ready() {
            // Tests have no connection.
            let _ = CONNECTION.try_with(|connection| connection.activity.set(connection.activity.get() + 1));
        }
        next
    }
}

/// Exempts this task's connection from `silence_max`, because its client is authenticated.
pub fn trust() {
    let _ = CONNECTION.try_with(|connection| connection.is_trusted.set(true)); // There is none in tests.
}
