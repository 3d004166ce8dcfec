//! The events of one client, in order and independent of the transport.
//!
//! A stream that has caught up is idle. It checks the buffer and its rights again only after a wake-up from the fanout,
//! its timer or a new setting. So the requests of its socket, which cancel each wait, cause no work here.

mod leavers;
mod settings;
#[cfg(test)]
mod tests;

use super::access_end::AccessEnd;
use super::fanout::Topic;
use super::scope::{Joined, Scope};
use super::{State, StreamSlot};
use crate::events::Frame;
use crate::limits::memory::Claim;
use crate::service::Caller;
use crate::signals::{Listener, Notice};
use futures_util::future::{BoxFuture, FutureExt, OptionFuture, Shared};
use leavers::Leavers;
use lockstep_chat::{AccountChange, ChannelName, UserName};
use lockstep_protocol::feed::{Change, Feed, FeedEvent, Follower, Position, Step};
use lockstep_protocol::ids::Index;
use lockstep_protocol::panic_boundaries;
use settings::Presence;
use std::pin::Pin;
use std::sync::atomic::Ordering::SeqCst;
use std::time::{Duration, Instant};
use tokio::sync::{oneshot, watch};
use tokio::time::{Sleep, sleep, sleep_until};

/// After about this time without an event, the client gets its position as a keep-alive.
const QUIET_MAX: Duration = Duration::from_secs(4);
/// The shortest time between two deliveries to a client that has caught up. Each costs a system call.
const DELIVERY_PAUSE: Duration = Duration::from_millis(20);
/// Keep-alives that are due within one slot of this length share one wake-up of the thread.
const KEEP_ALIVE_SLOT_US: u32 = 20_000;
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
    /// An event that may change the client's inbox. Only `Wanted::is_joined` tells these apart.
    ForYou(Frame),
    /// The client has all its events up to this position.
    Position(Position),
    /// The client missed events and must reload its pages. The stream continues from this position.
    Reset(Position),
    /// It has no position.
    Signal(Notice),
    /// The response to `Subscription::set_presence`. It has no position.
    Present {
        people: Vec<String>,
        active: Vec<UserName>,
    },
    /// The gateway is stopping. Ends the stream.
    Stopping,
    /// The client may no longer read. Ends the stream.
    SignedOut,
}

pub struct Subscription {
    slot: StreamSlot,
    follower: Follower,
    caller: Caller<'static>,
    scope: Scope,
    /// This entry may have changed the caller's rights. They must be checked before the caller gets more events.
    recheck_at: Option<Index>,
    leavers: Leavers,
    /// The client asked to begin at this entry, beyond the first check of its rights. It skips the events until then.
    unchecked_start: Option<Index>,
    /// The pending result of the check of rights.
    checked: Option<oneshot::Receiver<Option<Joined>>>,
    /// The caller could still read after this entry.
    allowed_at: Index,
    /// `allowed_at` covers this many of the gateway's `account_changes`.
    account_changes: u64,
    /// The pending result of `is_still_allowed`, with its entry.
    allowed: Option<(Index, oneshot::Receiver<Option<Joined>>)>,
    /// The fetch of `read`, until its events are passed on. A busy socket cancels `read` often, and must not restart it.
    fetch: Option<Shared<BoxFuture<'static, Option<Feed>>>>,
    /// The fetch lacks a channel that the client has named since.
    is_fetch_outdated: bool,
    access_end: AccessEnd,
    updates: watch::Receiver<()>,
    is_idle: bool,
    paused_until: Option<Instant>,
    /// Putting off a timer is one atomic write. Letting it fire in vain would wake the task.
    keep_alive: Pin<Box<Sleep>>,
    leaves_at: Option<Instant>,
    /// The memory of the items that `next` returned last, or of the fetch.
    claim: Claim,
    /// The memory of the list of people whose profiles the client follows.
    people_claim: Claim,
    signals: Option<Listener>,
    /// The client's newest state, until it is applied.
    presence: Option<Box<Presence>>,
}

/// Why `take` stopped reading the buffer.
enum Blocked {
    CaughtUp,
    ItemsFull,
    BehindBuffer,
    NeedsAccessCheck,
}

impl Subscription {
    pub(super) fn new(
        slot: StreamSlot,
        follower: Follower,
        checked_through: Index,
        caller: Caller<'static>,
        scope: Scope,
        updates: watch::Receiver<()>,
        claim: Claim,
    ) -> Self {
        Self {
            access_end: AccessEnd::watch(&slot, &caller, scope.is_guest()),
            unchecked_start: Some(follower.position().index).filter(|start| *start > checked_through),
            slot,
            follower,
            caller,
            scope,
            recheck_at: None,
            leavers: Leavers::default(),
            checked: None,
            allowed_at: checked_through,
            account_changes: 0,
            allowed: None,
            fetch: None,
            is_fetch_outdated: false,
            updates,
            is_idle: false,
            paused_until: None,
            keep_alive: Box::pin(sleep(QUIET_MAX)),
            leaves_at: None,
            people_claim: claim.budget().claim(0),
            claim,
            signals: None,
            presence: None,
        }
    }

    pub fn add_signals(&mut self, listener: Listener) {
        self.signals = Some(listener);
    }

    /// Whether this is the key of a public channel that the caller has joined.
    pub fn has_joined(&self, channel: &ChannelName) -> bool {
        self.scope.is_in_public(channel)
    }

    /// Waits for a reason to look at the buffer again, or appends a signal. The rights are current.
    async fn wait(&mut self, items: &mut Vec<StreamItem>) {
        while self.is_idle && items.is_empty() {
            let signal = OptionFuture::from(self.signals.as_mut().map(Listener::next));
            let notice = tokio::select! {
                biased;
                () = self.slot.bell.notified() => None,
                Ok(()) = self.updates.changed(), if self.follower.place().is_none() || self.unchecked_start.is_some() => None,
                () = &mut self.keep_alive => None,
                Some(Some(notice)) = signal => Some(notice),
            };

            match notice {
                Some(notice) if self.may_hear(&notice) => items.push(StreamItem::Signal(notice)),
                Some(_) => {}
                None => self.is_idle = false,
            }
        }
    }

    fn may_hear(&self, notice: &Notice) -> bool {
        let scope = &self.scope;
        let may_see = |channel| scope.may_see(channel, &self.slot.shared.service.known_restrictions());
        match notice {
            Notice::Presence { user, .. } => scope.knows(user),
            Notice::Typing { user, channel, .. } => may_see(channel) && scope.knows(user),
            Notice::Status { status, .. } => may_see(&status.place.channel) && scope.knows(&status.place.user),
            Notice::OfApp { .. } | Notice::AppsChanged => true,
        }
    }

    /// Appends a keep-alive if one is due. Any item puts off the next one.
    fn tend_keep_alive(&mut self, items: &mut Vec<StreamItem>, now: Instant) {
        if items.is_empty() && now >= self.keep_alive.deadline().into_std() {
            items.push(StreamItem::Position(self.position()));
        }
        if !items.is_empty() {
            let quiet_until = now + QUIET_MAX;
            let into_slot = (quiet_until - self.slot.shared.begun).subsec_micros() % KEEP_ALIVE_SLOT_US;
            let due_at = quiet_until + Duration::from_micros((KEEP_ALIVE_SLOT_US - into_slot).into());
            self.keep_alive.as_mut().reset(due_at.into());
        }
    }

    /// The client has all events up to this position.
    pub fn position(&self) -> Position {
        self.follower.position()
    }

    /// The caller could still read after this entry. It rises with each change of the caller's account.
    pub fn allowed_at(&self) -> Index {
        self.allowed_at
    }

    /// Waits for the next items, and appends them to `items`. The earlier items must be sent. Cancel-safe.
    pub async fn next(&mut self, items: &mut Vec<StreamItem>) {
        if self.fetch.is_none() {
            self.claim.set(0);
        }
        self.next_of_feed(items).await;
        panic_boundaries::plant("stream", &self.caller.user);

        if self.access_end.has_come() {
            *items = vec![StreamItem::SignedOut];
        }
        self.claim.set(items.iter().map(StreamItem::bytes).sum());
    }

    async fn next_of_feed(&mut self, items: &mut Vec<StreamItem>) {
        loop {
            self.wait(items).await;
            if !items.is_empty() {
                return;
            }

            if let Some(until) = self.paused_until.filter(|until| Instant::now() < *until) {
                sleep_until(until.into()).await;
            }
            self.updates.mark_unchanged();
            if self.access_end.has_come() {
                return;
            }
            if self.slot.shared.is_stopping.load(SeqCst) {
                let share = Duration::from_millis(fastrand::u64(0..LEAVING_MAX_MS));
                let leaves_at = *self.leaves_at.get_or_insert_with(|| Instant::now() + share);
                sleep_until(leaves_at.into()).await;
                return items.push(StreamItem::Stopping);
            }
            self.check_leaver().await;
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

            let mut now = Instant::now();
            let blocked = if self.fetch.is_some() { Blocked::BehindBuffer } else { self.take(items, now) };
            match blocked {
                Blocked::CaughtUp => {
                    self.is_idle = true;
                    self.paused_until = (!items.is_empty()).then(|| now + DELIVERY_PAUSE);
                }
                Blocked::BehindBuffer => {
                    self.read(items).await;
                    now = Instant::now();
                }
                Blocked::NeedsAccessCheck if items.is_empty() => continue,
                Blocked::NeedsAccessCheck | Blocked::ItemsFull => {}
            }

            self.tend_keep_alive(items, now);
            if matches!(blocked, Blocked::CaughtUp) {
                self.apply_presence(items);
            }
        }
    }

    /// Asks the primary whether the caller may still read, and in which private conversations. If not, appends
    /// `SignedOut`. The check survives cancellation, because a busy socket cancels this future often.
    async fn recheck_access(&mut self, entry: Index, items: &mut Vec<StreamItem>) -> bool {
        let shared = &self.slot.shared;
        let caller = &self.caller;
        let checked = self
            .checked
            .get_or_insert_with(|| shared.clone().start_check(caller.clone(), entry, self.scope.is_session_only()));
        let joined = checked.await.unwrap_or_default();
        self.checked = None;
        match joined {
            Some(joined) => {
                self.set_joined(joined);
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
            let shared = &self.slot.shared;
            let caller = &self.caller;
            let changes = shared.account_changes.load(SeqCst);
            if changes == self.account_changes {
                return true;
            }

            let changed_at = caller.proven().and_then(|user| shared.state().accounts.get(user).copied());
            let Some(entry) = changed_at.filter(|entry| *entry > self.allowed_at) else {
                self.account_changes = changes;
                return true;
            };
            let (entry, check) = self.allowed.get_or_insert_with(|| {
                (entry, shared.clone().start_check(caller.clone(), entry, self.scope.is_session_only()))
            });
            let entry = *entry;
            let joined = check.await.unwrap_or_default();
            self.allowed = None;
            let Some(joined) = joined else { return false };
            // Nobody gets the backlog of a channel that they have lost.
            self.set_joined(joined);
            self.allowed_at = entry;
        }
    }

    fn set_joined(&mut self, joined: Joined) {
        self.scope.set_joined(joined);
        if self.scope.is_guest() && !self.access_end.has_come() {
            self.access_end = AccessEnd::watch(&self.slot, &self.caller, true);
        }
    }

    /// Whether an event may have changed the caller's rights or conversations in a way that it does not tell.
    fn needs_recheck(&self, one: &FeedEvent) -> bool {
        let is_about_caller = |change: &AccountChange| {
            change.user().is_none_or(|user| self.caller.user.as_deref() == Some(user.as_str()))
        };
        one.event.change.account().is_some_and(is_about_caller) || self.scope.is_outdated_by(one)
    }

    /// Takes the next events from the buffer.
    fn take(&mut self, items: &mut Vec<StreamItem>, now: Instant) -> Blocked {
        let now = self.slot.shared.millis(now);
        let id = self.slot.id;
        let mut bytes = 0;
        let State { buffer, fanout, profiles, .. } = &mut *self.slot.shared.state();
        // Read under the buffer's lock, they are at least as new as its events.
        let restrictions = self.slot.shared.service.known_restrictions();
        if let Some(start) =
            self.unchecked_start.take_if(|start| buffer.through().is_some_and(|end| end.index >= *start))
        {
            self.recheck_at = Some(start);
            return Blocked::NeedsAccessCheck;
        }
        while items.len() < ITEMS_MAX && bytes < ITEMS_BYTES_MAX {
            match self.follower.place() {
                Some(place) if !self.scope.has_changed => self.follower.skip(buffer, &fanout.due(id, place)),
                Some(place) if !buffer.has_evicted(place) => {
                    fanout.set_topics(id, self.scope.topics().chain(self.caller.user.as_deref().map(Topic::User)));
                    fanout.look_back(id, place);
                    self.scope.has_changed = false;
                    continue;
                }
                Some(_) | None => self.scope.has_changed = true,
            }
            match self.follower.step(now, buffer) {
                Step::Event(_, frame) if frame.is_withdrawn() => {}
                // The later event shows the same profile, or a newer one.
                Step::Event(at, frame)
                    if self.scope.is_joined()
                        && matches!(frame.change(), Change::UserChanged { user } if profiles.get(user) != Some(&at)) => {
                }
                Step::Event(at, frame) => {
                    let needs_recheck = self.needs_recheck(frame.feed_event());
                    items.extend(self.scope.pass(frame, &restrictions).inspect(|item| bytes += item.bytes()));
                    if needs_recheck {
                        self.recheck_at = Some(at.index);
                        return Blocked::NeedsAccessCheck;
                    }
                    if let Some(leaver) = self.scope.leaver_of(frame.feed_event()) {
                        self.leavers.open = Some(leaver.clone());
                        return Blocked::NeedsAccessCheck;
                    }
                }
                Step::Wait if self.scope.has_changed && self.follower.place().is_some() => {}
                Step::Wait => return Blocked::CaughtUp,
                Step::Read => return Blocked::BehindBuffer,
                Step::Reset => {
                    items.push(StreamItem::Reset(self.follower.position()));
                    self.recheck_at = Some(self.follower.position().index); // Skipped events may have changed rights.
                    return Blocked::NeedsAccessCheck;
                }
            }
        }
        Blocked::ItemsFull
    }

    /// Fetches from a data node the events that the buffer no longer has.
    async fn read(&mut self, items: &mut Vec<StreamItem>) {
        self.claim.set(FETCH_BYTES);
        let shared = self.slot.shared.clone();
        let after = self.position();
        let mut feed =
            self.fetch.get_or_insert_with(|| shared.fetch(self.scope.consumer(), after).boxed().shared()).clone().await;
        if let Some(Feed::Page(page)) = &feed {
            if !self.is_still_allowed().await {
                return items.push(StreamItem::SignedOut);
            }
            let changes_rights = |one: &FeedEvent| self.needs_recheck(one) || self.scope.leaver_of(one).is_some();
            let needs_recheck = self.unchecked_start.is_some() || page.events.iter().any(changes_rights);
            if needs_recheck && !self.recheck_access(page.through.index, items).await {
                return;
            }
        }
        self.fetch = None;
        self.claim.set(0);
        if feed.is_some() && self.is_fetch_outdated {
            self.is_fetch_outdated = false;
            feed = None;
        }
        match feed {
            Some(Feed::Page(page)) if page.goes_beyond(self.position()) => {
                let restrictions = self.slot.shared.service.known_restrictions();
                items.extend(
                    page.events.iter().filter_map(|one| self.scope.pass(&Frame::of(one.clone()), &restrictions)),
                );
                let is_reset = self.follower.on_read(&Feed::Page(page));
                debug_assert!(!is_reset, "a page is no reset");
                if items.is_empty() {
                    items.push(StreamItem::Position(self.position()));
                }
            }
            Some(Feed::Reset) => {
                let _reset = self.follower.reset(&self.slot.shared.state().buffer);
                items.push(StreamItem::Reset(self.position()));
                self.recheck_at = Some(self.position().index);
            }
            Some(Feed::Page(_) | Feed::Behind | Feed::NoEvents) | None => sleep(RETRY).await,
        }
    }
}
