//! The signals that one client has not read yet, in order. A client that is far behind loses those of the busiest sender.

use super::{AgentStatus, ClientId};
use crate::limits::fair_map::{Capacity, FairMap};
use bytestring::ByteString;
use futures_util::task::AtomicWaker;
use lockstep_chat::{ChannelName, UserName};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::lock_cache;
use std::future::poll_fn;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::task::Poll;
use std::time::Duration;

const UNREAD: Capacity = Capacity { entries_max: 64, share: 4 };

/// A signal, as a client gets it.
#[derive(Clone, Debug)]
pub enum Notice {
    Presence {
        user: UserName,
        is_active: bool,
    },
    Typing {
        user: UserName,
        channel: ChannelName,
        thread: Option<Timestamp>,
    },
    /// For one client of the user, or for all.
    OfApp {
        /// `None` for a deletion.
        app: Option<UserName>,
        user: UserName,
        client: Option<ClientId>,
        json: ByteString,
    },
    AppsChanged,
    Status {
        status: Arc<AgentStatus>,
        lasts: Duration,
    },
}

impl Notice {
    fn sender(&self) -> Option<&UserName> {
        match self {
            Self::Presence { user, .. } | Self::Typing { user, .. } => Some(user),
            Self::OfApp { app, .. } => app.as_ref(),
            Self::Status { status, .. } => Some(&status.place.user),
            Self::AppsChanged => None,
        }
    }
}

/// One allocation, because a stream looks at it after each event.
#[derive(Default)]
struct Shared {
    unread: Mutex<FairMap<Option<UserName>, u64, Notice>>,
    stream: AtomicWaker,
    is_closed: AtomicBool,
}

pub(super) struct Sender(Arc<Shared>);

pub(super) struct Receiver(Arc<Shared>);

pub(super) fn channel() -> (Sender, Receiver) {
    let shared = Arc::<Shared>::default();
    (Sender(shared.clone()), Receiver(shared))
}

impl Sender {
    pub(super) fn send(&self, notice: Notice) {
        let mut unread = lock_cache(&self.0.unread);
        let number = unread.entries().last_key_value().map_or(0, |(last, _)| last + 1);
        unread.insert_within(UNREAD, notice.sender().cloned(), number, notice);
        drop(unread);

        self.0.stream.wake();
    }

    pub(super) fn is_closed(&self) -> bool {
        self.0.is_closed.load(SeqCst)
    }
}

impl Drop for Sender {
    fn drop(&mut self) {
        self.0.is_closed.store(true, SeqCst);
        self.0.stream.wake();
    }
}

impl Receiver {
    /// Cancel-safe. `None` if the sender has gone.
    pub(super) async fn next(&mut self) -> Option<Notice> {
        poll_fn(|context| {
            self.0.stream.register(context.waker());
            let is_closed = self.0.is_closed.load(SeqCst);
            let notice = self.take_oldest();
            if notice.is_some() || is_closed { Poll::Ready(notice) } else { Poll::Pending }
        })
        .await
    }

    fn take_oldest(&self) -> Option<Notice> {
        let mut unread = lock_cache(&self.0.unread);
        if unread.entries().is_empty() {
            return None; // `oldest` would visit the root of an empty tree.
        }
        let oldest = *unread.oldest()?;
        unread.remove(&oldest)
    }

    pub(super) fn close(&mut self) {
        self.0.is_closed.store(true, SeqCst);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;

    #[test]
    fn a_slow_client_loses_only_signals_of_the_busiest_sender() {
        let (sender, mut receiver) = channel();
        let names = |flood| [vec!["ada"], vec!["eve"; flood], vec!["bob"]].concat();
        for name in names(1_000) {
            sender.send(Notice::Presence { user: UserName::new(name).expect("a name"), is_active: true });
        }

        let read = Vec::from_iter(std::iter::from_fn(|| receiver.next().now_or_never().flatten()));
        let senders = Vec::from_iter(read.iter().filter_map(Notice::sender).map(UserName::as_str));
        assert_eq!(senders, names(UNREAD.entries_max - 2));
    }
}
