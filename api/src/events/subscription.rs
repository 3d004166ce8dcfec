//! The events of one client, in order and independent of the transport.

use super::{StreamSlot, Wakeup};
use crate::events::Frame;
use crate::guards::memory::Claim;
use crate::service::Caller;
use crate::signals::{Listener, Notice};
use futures_util::future::{BoxFuture, FutureExt, LocalBoxFuture, OptionFuture, Shared};
use lockstep_protocol::feed::{ACCOUNTS, Feed, Follower, Memberships, Position, Step};
use lockstep_protocol::ids::Index;
use lockstep_protocol::operation::{AccountChange, ChannelName};
use std::collections::BTreeSet;
use std::future::pending;
use std::time::{Duration, Instant};
use tokio::sync::{oneshot, watch};
use tokio::task::JoinHandle;
use tokio::time::{sleep, sleep_until};

/// After about this time without an event, the client gets its position as a keep-alive.
const QUIET_MAX: Duration = Duration::from_secs(4);
/// The most events that one `take` passes on from the buffer. A page from a data node is passed on whole.
const ITEMS_MAX: usize = 256;
/// The same limit in bytes.
const ITEMS_BYTES_MAX: usize = 256 << 10;
/// About the memory of the largest page from a data node. A fetch reserves it.
const FETCH_BYTES: usize = 2 << 20;
/// When a gateway stops, its clients leave at random moments within this time. So they do not all reconnect at once.
const LEAVING_MAX_MS: u64 = 3_000;
/// The pause after a data node could not supply the next events.
const RETRY: Duration = Duration::from_millis(100);

/// An item of a client's event stream.
#[derive(Clone, Debug)]
pub enum StreamItem {
    Event(Frame),
    /// The client has all its events up to this position.
    Position(Position),
    /// The client missed events and must reload its pages. The stream continues from this position.
    Reset(Position),
    /// It has no position.
    Signal(Notice),
    /// The gateway is stopping. Ends the stream.
    Stopping,
    /// The client may no longer read. Ends the stream.
    SignedOut,
}

pub struct Subscription {
    slot: StreamSlot,
    follower: Follower,
    caller: Caller<'static>,
    /// The private conversations whose events the caller may see.
    private: Memberships,
    /// This entry may have changed the caller's rights. They must be checked before the caller gets more events.
    recheck_at: Option<Index>,
    /// The client asked to begin at this entry, beyond the first check of its rights. It skips the events until then.
    unchecked_start: Option<Index>,
    /// The pending result of the check of rights.
    checked: Option<oneshot::Receiver<Option<Memberships>>>,
    /// The caller could still read after this entry.
    allowed_at: Index,
    /// The pending result of `is_still_allowed`, with its entry.
    allowed: Option<(Index, JoinHandle<bool>)>,
    /// The fetch of `read`, until its events are passed on. A busy socket cancels `read` often, and must not restart it.
    fetch: Option<Shared<BoxFuture<'static, Option<Feed>>>>,
    /// Completes when the caller's session has ended. No event announces that.
    session_end: Shared<LocalBoxFuture<'static, ()>>,
    /// Empty for all channels.
    channels: BTreeSet<ChannelName>,
    news: watch::Receiver<Wakeup>,
    last_sent_at: Instant,
    leaves_at: Option<Instant>,
    /// Counts the items that `next` gave last, or the fetch.
    claim: Claim,
    signals: Option<Listener>,
}

/// Why `take` stopped reading the buffer.
enum Blocked {
    /// The buffer has no next event, `items` is full, or the client got a reset.
    CaughtUp,
    BehindBuffer,
    NeedsAccessCheck,
}

impl Subscription {
    pub(super) fn new(
        slot: StreamSlot,
        (follower, checked_through): (Follower, Index),
        (caller, private, channels): (Caller<'static>, Memberships, BTreeSet<ChannelName>),
        news: watch::Receiver<Wakeup>,
        claim: Claim,
    ) -> Self {
        Self {
            session_end: slot.0.service.clone().until_session_ends(caller.proof).boxed_local().shared(),
            unchecked_start: Some(follower.position().index).filter(|start| *start > checked_through),
            slot,
            follower,
            caller,
            private,
            recheck_at: None,
            checked: None,
            allowed_at: checked_through,
            allowed: None,
            fetch: None,
            channels,
            news,
            last_sent_at: Instant::now(),
            leaves_at: None,
            claim,
            signals: None,
        }
    }

    pub fn add_signals(&mut self, listener: Listener) {
        self.signals = Some(listener);
    }

    /// Waits until the feed moves, or appends a signal. The client has caught up, so its rights are current.
    async fn wait(&mut self, items: &mut Vec<StreamItem>) {
        let signal = OptionFuture::from(self.signals.as_mut().map(Listener::next));
        tokio::select! {
            biased;
            Ok(()) = self.news.changed() => {}
            Some(Some(notice)) = signal => match &notice {
                Notice::Typing { channel, .. } if !self.private.has(channel) => {}
                Notice::Typing { .. } | Notice::Presence { .. } => items.push(StreamItem::Signal(notice)),
            },
            else => pending().await, // The gateway is gone, and this connection with it.
        }
    }

    /// The client has all events up to this position.
    pub fn position(&self) -> Position {
        self.follower.position()
    }

    /// Waits for the next items, and appends them to `items`. The earlier items must be sent. Cancel-safe.
    pub async fn next(&mut self, items: &mut Vec<StreamItem>) {
        let session_end = self.session_end.clone();
        if self.fetch.is_none() {
            self.claim.set(0);
        }
        tokio::select! {
            biased;
            () = session_end => items.push(StreamItem::SignedOut),
            () = self.next_of_feed(items) => {}
        }
        self.claim.set(items.iter().map(StreamItem::bytes).sum());
    }

    async fn next_of_feed(&mut self, items: &mut Vec<StreamItem>) {
        loop {
            if self.news.borrow_and_update().is_stopping {
                let share = Duration::from_millis(fastrand::u64(0..LEAVING_MAX_MS));
                let leaves_at = *self.leaves_at.get_or_insert_with(|| Instant::now() + share);
                sleep_until(leaves_at.into()).await;
                return items.push(StreamItem::Stopping);
            }
            if let Some(entry) = self.recheck_at {
                if !self.recheck_access(entry, items).await {
                    return;
                }
                self.recheck_at = None;
            }
            if self.fetch.is_none() && self.claim.budget().is_full() {
                // The client's other connections hold its memory. No event is lost: the stream goes on later.
                sleep(RETRY).await;
                continue;
            }
            if !self.is_still_allowed().await {
                return items.push(StreamItem::SignedOut);
            }
            let blocked = if self.fetch.is_some() { Blocked::BehindBuffer } else { self.take(items) };
            match blocked {
                Blocked::CaughtUp => {}
                Blocked::BehindBuffer => self.read(items).await,
                Blocked::NeedsAccessCheck if items.is_empty() => continue,
                Blocked::NeedsAccessCheck => {}
            }
            if items.is_empty() && self.last_sent_at.elapsed() >= QUIET_MAX {
                items.push(StreamItem::Position(self.position()));
            }
            if !items.is_empty() {
                self.last_sent_at = Instant::now();
                return;
            }
            self.wait(items).await;
            if !items.is_empty() {
                return;
            }
        }
    }

    /// Asks the primary whether the caller may still read, and in which private conversations. If not, appends
    /// `SignedOut`. The check survives cancellation, because a busy socket cancels this future often.
    async fn recheck_access(&mut self, entry: Index, items: &mut Vec<StreamItem>) -> bool {
        let (shared, caller) = (&self.slot.0, &self.caller);
        let checked = self.checked.get_or_insert_with(|| {
            let (tell, checked) = oneshot::channel();
            let (shared, caller) = (shared.clone(), caller.clone());
            actix_rt::spawn(async move {
                let _ = tell.send(shared.check(&caller, entry).await); // The client may have gone.
            });
            checked
        });
        let private = checked.await.unwrap_or_default();
        self.checked = None;
        match private {
            Some(private) => {
                self.private = private;
                true
            }
            None => {
                items.push(StreamItem::SignedOut);
                false
            }
        }
    }

    /// Checks the caller as soon as the gateway has heard of a change of its account. A client that is far behind would
    /// otherwise get its backlog, with texts that were edited after its token was revoked. Survives cancellation.
    async fn is_still_allowed(&mut self) -> bool {
        loop {
            let (shared, caller) = (&self.slot.0, &self.caller);
            let changed_at = caller.proven().and_then(|user| shared.state().accounts.get(user).copied());
            let Some(entry) = changed_at.filter(|entry| *entry > self.allowed_at) else { return true };
            let (entry, check) = self.allowed.get_or_insert_with(|| {
                let (shared, caller) = (shared.clone(), caller.clone());
                (entry, actix_rt::spawn(async move { shared.check(&caller, entry).await.is_some() }))
            });
            let (entry, is_allowed) = (*entry, check.await.unwrap_or(false));
            self.allowed = None;
            if !is_allowed {
                return false;
            }
            self.allowed_at = entry;
        }
    }

    /// Whether a change of accounts may have taken the caller's rights away.
    fn is_about_caller(&self, change: &AccountChange) -> bool {
        change.user().is_none_or(|user| self.caller.user.as_deref() == Some(user.as_str()))
    }

    fn is_wanted(&self, channel: &ChannelName) -> bool {
        self.channels.is_empty() || self.channels.contains(channel)
    }

    /// Takes the next events from the buffer.
    fn take(&mut self, items: &mut Vec<StreamItem>) -> Blocked {
        let now = self.slot.0.now();
        let state = self.slot.0.state();
        let is_reached = |start: &mut Index| state.buffer.through().is_some_and(|through| through.index >= *start);
        if let Some(start) = self.unchecked_start.take_if(is_reached) {
            self.recheck_at = Some(start);
            return Blocked::NeedsAccessCheck;
        }
        if !self.channels.is_empty() {
            let all = self.channels.iter().chain([&*ACCOUNTS]);
            let newest = all.filter_map(|channel| state.newest.get(channel).copied());
            self.follower.skip(&state.buffer, newest.max_by_key(Position::sort_key));
        }
        let mut bytes = 0;
        while items.len() < ITEMS_MAX && bytes < ITEMS_BYTES_MAX {
            match self.follower.step(now, &state.buffer) {
                Step::Event(at, frame) => match frame.change().account() {
                    Some(change) if self.is_about_caller(change) => {
                        self.recheck_at = Some(at.index);
                        return Blocked::NeedsAccessCheck;
                    }
                    Some(_) => {}
                    None if !self.private.admits(at.index, frame.change()) => {}
                    None if self.is_wanted(frame.channel()) => {
                        bytes += frame.bytes();
                        items.push(StreamItem::Event(frame.clone()));
                    }
                    None => {}
                },
                Step::Wait => break,
                Step::Read => return Blocked::BehindBuffer,
                Step::Reset => {
                    items.push(StreamItem::Reset(self.follower.position()));
                    self.recheck_at = Some(self.follower.position().index); // Skipped events may have changed rights.
                    break;
                }
            }
        }
        Blocked::CaughtUp
    }

    /// Fetches from a data node the events that the buffer no longer has.
    async fn read(&mut self, items: &mut Vec<StreamItem>) {
        self.claim.set(FETCH_BYTES);
        let (gateway, after) = (&self.slot.0.gateway, self.position());
        let feed = self.fetch.get_or_insert_with(|| gateway.feed(Some(after), Duration::ZERO).shared()).clone().await;
        if let Some(Feed::Page(page)) = &feed {
            if !self.is_still_allowed().await {
                return items.push(StreamItem::SignedOut);
            }
            let mut changes = page.events.iter().filter_map(|feed_event| feed_event.event.change.account());
            let needs_recheck = self.unchecked_start.is_some() || changes.any(|change| self.is_about_caller(change));
            if needs_recheck && !self.recheck_access(page.through.index, items).await {
                return;
            }
        }
        self.fetch = None;
        self.claim.set(0);
        match feed {
            Some(Feed::Page(page)) if page.goes_beyond(self.position()) => {
                for feed_event in &page.events {
                    let change = &feed_event.event.change;
                    let is_shown = change.account().is_none() && self.private.admits(feed_event.id.index, change);
                    if is_shown && self.is_wanted(change.channel()) {
                        items.push(StreamItem::Event(Frame::of(feed_event.clone())));
                    }
                }
                let is_reset = self.follower.on_read(&Feed::Page(page));
                debug_assert!(!is_reset, "a page is no reset");
                if items.is_empty() {
                    items.push(StreamItem::Position(self.position()));
                }
            }
            Some(Feed::Reset) => {
                let _reset = self.follower.reset(&self.slot.0.state().buffer);
                items.push(StreamItem::Reset(self.position()));
                self.recheck_at = Some(self.position().index);
            }
            Some(Feed::Page(_) | Feed::Behind | Feed::NoEvents) | None => sleep(RETRY).await,
        }
    }
}
