//! The signals that one client has not read yet, in order. A client that is far behind loses those of the busiest sender.

use super::{AgentStatus, ClientId};
use crate::limits::fair_map::{Capacity, FairMap};
use bytestring::ByteString;
use futures_channel::mpsc;
use futures_util::StreamExt;
use lockstep_chat::{ChannelName, UserName};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::walls::lock_cache;
use std::sync::{Arc, Mutex};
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

type Unread = Arc<Mutex<FairMap<Option<UserName>, u64, Notice>>>;

pub(super) struct Sender {
    unread: Unread,
    /// Holds one item for each unread notice. So a stream without one takes no lock.
    bell: mpsc::UnboundedSender<()>,
}

pub(super) struct Receiver {
    unread: Unread,
    bell: mpsc::UnboundedReceiver<()>,
}

pub(super) fn channel() -> (Sender, Receiver) {
    let unread = Unread::default();
    let (sender, receiver) = mpsc::unbounded();
    (Sender { unread: unread.clone(), bell: sender }, Receiver { unread, bell: receiver })
}

impl Sender {
    pub(super) fn send(&self, notice: Notice) {
        let mut unread = lock_cache(&self.unread);
        let grows = unread.entries().len() < UNREAD.entries_max;
        let number = unread.entries().last_key_value().map_or(0, |(last, _)| last + 1);
        unread.insert_within(UNREAD, notice.sender().cloned(), number, notice);
        drop(unread);

        if grows {
            let _ = self.bell.unbounded_send(()); // The stream may have ended.
        }
    }

    pub(super) fn is_closed(&self) -> bool {
        self.bell.is_closed()
    }
}

impl Receiver {
    /// Cancel-safe. `None` if the sender has gone.
    pub(super) async fn next(&mut self) -> Option<Notice> {
        loop {
            self.bell.next().await?;
            if let Some(notice) = self.take_oldest() {
                return Some(notice);
            }
        }
    }

    fn take_oldest(&self) -> Option<Notice> {
        let mut unread = lock_cache(&self.unread);
        let oldest = *unread.oldest()?;
        unread.remove(&oldest)
    }

    pub(super) fn close(&mut self) {
        self.bell.close();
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
        assert_eq!(sender.bell.len(), UNREAD.entries_max);

        let read = Vec::from_iter(std::iter::from_fn(|| receiver.next().now_or_never().flatten()));
        let senders = Vec::from_iter(read.iter().filter_map(Notice::sender).map(UserName::as_str));
        assert_eq!(senders, names(UNREAD.entries_max - 2));
    }
}
