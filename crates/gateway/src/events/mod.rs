//! The events of a gateway: one feed from a data node, kept in one buffer for all clients (S6).
//!
//! - The gateway follows the feed from the first subscription until 60 s after the last one ends.
//! - A client gets events at most every 20 ms, so a busy one gets several in one write. While the thread is busy, the
//!   whole feed pauses for up to 100 ms. A large audience is woken in turns with other work.
//! - The primary authorizes each client. After a change of its account, the client is authorized again before it gets
//!   later events.
//! - Events of a channel that was made private, or deleted, are filtered by today's rights (`service/restrictions.rs`).
//! - A client is only a position in the buffer, so a slow client costs no memory. A client that falls behind the buffer
//!   reads from a data node.
//!
//! Not here: which events come next (`lockstep_protocol::feed`), how they are sent (`v1/events.rs`, `v1/socket.rs`).

mod access_end;
mod edits;
mod fanout;
mod frame;
mod known_people;
mod scope;
mod subscription;

pub use frame::{EventJson, Frame};
pub use scope::{NAMED_MAX, Wanted};
pub use subscription::{StreamItem, Subscription};

use crate::error::ApiError;
use crate::headers;
use crate::limits::memory::Budget;
use crate::limits::slots::{Slot, Slots};
use crate::service::Caller;
use crate::service::{BROKEN_PEER, ClientService};
use edits::Edits;
use fanout::{Fanout, StreamId};
use known_people::PeopleLists;
use lockstep_actors::gateway::{ClientRequest, GatewayHandle};
use lockstep_chat::{PersonalList, Proof, ReadAccess, ReadVisibility, TypedRead, UserName};
use lockstep_protocol::feed::{Buffer, BufferLimits, Change, Consumer, Feed, Follower, Heard, Position};
use lockstep_protocol::ids::{Index, Millis, ViewNumber};
use lockstep_protocol::operation::{Answer, OperationError};
use lockstep_protocol::panic_boundaries::lock;
use scope::{Joined, Scope};
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};
use tokio::sync::{Notify, Semaphore, oneshot, watch};
use tokio::time::{sleep, timeout_at};

/// How long a data node waits before it says that nothing has happened.
const FEED_WAIT: Duration = Duration::from_secs(1);
/// The pause before a retry: of the feed at the next data node, or of an access check at the primary.
const RETRY: Duration = Duration::from_millis(50);
/// The pause of an access check doubles up to this time.
const RETRY_MAX: Duration = Duration::from_secs(2);
const FETCHES_MAX: usize = 4;
/// The shortest pause between two requests for the feed. The pause grows to `PAUSE_MAX` while the thread is busy.
const PAUSE_MIN: Duration = Duration::from_millis(2);
const PAUSE_MAX: Duration = Duration::from_millis(100);
/// How long the feed is followed without a client.
const IDLE_MAX: Duration = Duration::from_secs(60);
/// How long a new client waits until the gateway knows where the log ends.
const START_TIMEOUT: Duration = Duration::from_secs(5);

/// The events of one gateway. Clones share the state.
#[derive(Clone)]
pub struct Events(Arc<Shared>);

pub(crate) struct Shared {
    gateway: Arc<dyn GatewayHandle>,
    service: ClientService,
    state: Mutex<State>,
    /// Changes with each response of the feed. Only streams without a position in the buffer wait for it.
    updates: watch::Sender<()>,
    /// The last entry that has changed somebody's rings.
    rings_changed: watch::Sender<Index>,
    is_stopping: AtomicBool,
    stopped: Notify,
    /// Counts the changes of `State::accounts`, so that a delivery needs no lookup there.
    account_changes: AtomicU64,
    begun: Instant,
    slots: Slots,
    /// The reads of clients that are behind the buffer. Each takes a thread of a data node.
    fetches: Semaphore,
    people_lists: PeopleLists,
}

struct State {
    buffer: Buffer<Frame>,
    fanout: Fanout,
    edits: Edits,
    /// The last entry that changed each account.
    accounts: HashMap<String, Index>,
    /// The last event that changed each profile.
    profiles: HashMap<UserName, Position>,
    is_followed: bool,
    /// When a client last left. It matters only while there is no stream.
    idle_since: Instant,
}

impl Events {
    pub fn new(gateway: Arc<dyn GatewayHandle>, service: ClientService, streams_max: usize) -> Self {
        let begun = Instant::now();
        let buffer = Buffer::new(BufferLimits::default());
        let state = State {
            buffer,
            fanout: Fanout::default(),
            edits: Edits::default(),
            accounts: HashMap::new(),
            profiles: HashMap::new(),
            is_followed: false,
            idle_since: begun,
        };
        let shared = Shared {
            gateway,
            service,
            state: Mutex::new(state),
            updates: watch::Sender::default(),
            rings_changed: watch::Sender::default(),
            is_stopping: AtomicBool::new(false),
            stopped: Notify::new(),
            account_changes: AtomicU64::new(0),
            begun,
            slots: Slots::new(streams_max),
            fetches: Semaphore::new(FETCHES_MAX),
            people_lists: PeopleLists::default(),
        };
        Self(Arc::new(shared))
    }

    /// The number of open subscriptions.
    pub fn streams(&self) -> usize {
        self.0.state().fanout.len()
    }

    /// Waits for an entry after `known` that changes somebody's rings. Each call keeps the feed followed for `IDLE_MAX`.
    pub async fn ring_change_after(&self, known: Index) -> Index {
        self.0.keep_following(&mut self.0.state());
        let mut changes = self.0.rings_changed.subscribe();
        changes.wait_for(|entry| *entry > known).await.map_or(known, |entry| *entry)
    }

    /// Starts after `after`, or else now. Needs an actix thread.
    ///
    /// # Errors
    /// The caller may not read, there are too many clients, or no primary answers.
    pub async fn follow(
        &self,
        caller: Caller<'static>,
        after: Option<Position>,
        wanted: Wanted,
        budget: &Budget,
    ) -> Result<Subscription, ApiError> {
        let slot = StreamSlot::take(&self.0, &caller)?;
        let mut updates = self.0.updates.subscribe();
        let deadline = (Instant::now() + START_TIMEOUT).into();
        loop {
            let through = self.0.state().buffer.through();
            if let Some(through) = through {
                let joined = self.0.authorize(&caller, through.index, wanted.is_session_only).await?;
                // The primary is often ahead of the buffer, and so is the position of a page that has just opened.
                let checked = through.index.max(joined.as_of());
                let scope = Scope::new(wanted, joined);
                let follower = Follower::after(after.unwrap_or(through));
                return Ok(Subscription::new(slot, follower, checked, caller, scope, updates, budget.claim(0)));
            }
            if !matches!(timeout_at(deadline, updates.changed()).await, Ok(Ok(()))) {
                return Err(operation_error(OperationError::NotPrimary { view: ViewNumber(0), primary: None }));
            }
        }
    }

    /// Takes a slot for a WebSocket without events.
    pub fn socket_slot(&self, caller: &Caller<'_>) -> Result<Slot, ApiError> {
        self.0.slots.take(caller.client_key())
    }

    /// Tells all clients to connect elsewhere. The notices are spread over a few seconds.
    pub fn stop(&self) {
        self.0.is_stopping.store(true, SeqCst);
        self.0.stopped.notify_waiters();
        self.0.state().fanout.notify_all(u64::MAX);
    }

    /// Returns after `stop`. Web sockets without a subscription learn of the stop in this way.
    pub async fn until_stopping(&self) {
        let stopped = self.0.stopped.notified();
        if !self.0.is_stopping.load(SeqCst) {
            stopped.await;
        }
    }
}

pub(crate) fn operation_error(error: OperationError) -> ApiError {
    ApiError::Operation { error, key: None }
}

impl Shared {
    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    fn millis(&self, now: Instant) -> Millis {
        Millis(u64::try_from((now - self.begun).as_millis()).unwrap_or(u64::MAX))
    }

    /// Like `authorize`, but retries until a primary answers. None if the caller may no longer read.
    async fn check(&self, caller: &Caller<'_>, entry: Index, is_session_only: bool) -> Option<Joined> {
        let mut pause = RETRY;
        loop {
            match self.authorize(caller, entry, is_session_only).await {
                Ok(joined) => return Some(joined),
                Err(error) if error.status().is_client_error() => return None,
                Err(_) => sleep(pause).await,
            }
            pause = (2 * pause).min(RETRY_MAX);
        }
    }

    /// Runs `check` in a task that ends with the receiver.
    fn start_check(
        self: Arc<Self>,
        caller: Caller<'static>,
        entry: Index,
        is_session_only: bool,
    ) -> oneshot::Receiver<Option<Joined>> {
        let (mut notify, checked) = oneshot::channel();
        actix_rt::spawn(async move {
            tokio::select! {
                () = notify.closed() => {}
                joined = self.check(&caller, entry, is_session_only) => drop(notify.send(joined)),
            }
        });
        checked
    }

    /// Checks that the caller may still read after `entry`, and returns the caller's conversations.
    async fn authorize(&self, caller: &Caller<'_>, entry: Index, is_session_only: bool) -> Result<Joined, ApiError> {
        if caller.proof == Proof::Claimed || is_session_only {
            self.ask(caller.attach_or_anonymous(ReadAccess)?, entry).await?;
            return Ok(Joined::default());
        }
        let user = headers::user(caller.user.as_deref())?;
        let (visibility, as_of) = self.ask(caller.asks_as(&user, ReadVisibility), entry).await?;
        // The feed may not have come this far yet, or may have had a gap.
        if visibility.restrictions_changed_at != self.service.known_restrictions().changed_at {
            self.service.read_restrictions(as_of).await?;
        }
        Ok(Joined::new(user, *visibility, as_of, &self.people_lists))
    }

    /// Queries the primary until its response includes `entry`. A replica may report an entry just before the primary
    /// applies it.
    async fn ask<R: TypedRead>(&self, read: R, entry: Index) -> Result<(R::Answer, Index), ApiError> {
        let query = read.into();
        let _permit = self.service.read_permits().take(&query).await;
        loop {
            match self.gateway.call(ClientRequest::Read(query.clone())).await {
                Answer::Read(found, receipt) if receipt.index >= entry => {
                    return Ok((R::decode(found).ok_or(BROKEN_PEER)?, receipt.index));
                }
                Answer::Read(..) => sleep(RETRY).await,
                Answer::Failed(error) => return Err(operation_error(error)),
                Answer::Written(..) | Answer::Operator(_) => {
                    return Err(BROKEN_PEER.into());
                }
            }
        }
    }

    /// Asks a data node for events, and brings the gateway's restrictions up to them. `None` if either fails.
    async fn read_feed(&self, consumer: Consumer, after: Option<Position>, wait: Duration) -> Option<Feed> {
        let feed = self.gateway.feed(consumer, after, wait).await?;
        let known = self.service.known_restrictions();
        let changed_at = match &feed {
            Feed::Page(page) => {
                page.events.iter().rfind(|one| known.are_changed_by(&one.event.change)).map(|one| one.id.index)
            }
            Feed::Reset | Feed::Behind | Feed::NoEvents => None,
        };
        if let Some(entry) = changed_at {
            self.service.read_restrictions(entry).await.ok()?;
        }
        Some(feed)
    }

    /// Reads events for one client. The task frees its slot also if the client stops reading.
    fn fetch(self: Arc<Self>, consumer: Consumer, after: Position) -> impl Future<Output = Option<Feed>> {
        let (notify, fetched) = oneshot::channel();
        actix_rt::spawn(async move {
            let _turn = self.service.fair_queues.of_fetch(&consumer).await;
            let _permit = self.fetches.acquire().await;
            if !notify.is_closed() {
                let _ = notify.send(self.read_feed(consumer, Some(after), Duration::ZERO).await); // The client may have gone.
            }
        });
        async move { fetched.await.ok()? }
    }

    fn keep_following(self: &Arc<Self>, state: &mut State) {
        state.idle_since = Instant::now();
        if !std::mem::replace(&mut state.is_followed, true) {
            actix_rt::spawn(self.clone().run());
        }
    }

    /// Follows the feed until there has been no client for `IDLE_MAX`.
    async fn run(self: Arc<Self>) {
        let mut pause = PAUSE_MIN;
        while self.is_wanted() {
            let wants = self.state().buffer.next_request();
            let feed = self.read_feed(Consumer::Gateway, wants, FEED_WAIT).await;
            let heard = feed.map(|feed| self.hear(feed));
            self.updates.send_replace(());
            match heard {
                Some(Heard::More) => pause = sleep_and_adapt(pause).await,
                Some(Heard::Nothing) => {}
                Some(Heard::AskAnotherNode) | None => sleep(RETRY).await,
            }
        }
    }

    /// Adds a data node's answer to the buffer. Wakes the streams that may want its events.
    fn hear(self: &Arc<Self>, feed: Feed) -> Heard {
        let now = self.millis(Instant::now());
        let mut state = self.state();
        let State { buffer, fanout, edits, accounts, profiles, .. } = &mut *state;
        let old_end = buffer.end();
        let heard = buffer.on_feed(now, feed, |feed_event| {
            let id = feed_event.id;
            let frame = Frame::of(feed_event);
            if let Change::UserChanged { user } = frame.change() {
                profiles.insert(user.clone(), id);
            }
            if matches!(frame.change(), Change::ListChanged { list: PersonalList::Rings, .. }) {
                self.rings_changed.send_replace(id.index);
            }
            if let Some(user) = frame.change().account().and_then(|change| change.user()) {
                accounts.insert(user.as_str().to_owned(), id.index);
                self.account_changes.fetch_add(1, SeqCst);
            }
            let bytes = frame.bytes();
            (frame, bytes)
        });
        let had_queue = fanout.has_queue();
        fanout.route(old_end..buffer.end(), |sequence| Some(buffer.get(sequence)?.1.feed_event()));
        if !had_queue && fanout.has_queue() {
            actix_rt::spawn(self.clone().wake_queued());
        }
        fanout.forget(|sequence| buffer.has_evicted(sequence));
        if buffer.has_evicted(old_end) {
            fanout.notify_all(buffer.end());
        }
        edits.apply(buffer, old_end);
        state.buffer.trim(now);
        heard
    }

    /// The streams share this thread. So those of one turn run before this task goes on.
    async fn wake_queued(self: Arc<Self>) {
        while self.state().fanout.wake_queued() {
            tokio::task::yield_now().await;
        }
    }

    /// Whether there was a client within `IDLE_MAX`. If not, this resets the state, and the next client restarts the
    /// feed.
    fn is_wanted(&self) -> bool {
        let mut state = self.state();
        if state.fanout.len() > 0 || state.idle_since.elapsed() < IDLE_MAX {
            return true;
        }
        state.buffer = Buffer::new(BufferLimits::default());
        state.profiles.clear();
        state.fanout = Fanout::default();
        state.edits = Edits::default();
        state.is_followed = false;
        false
    }
}

/// Sleeps, and returns the next pause. A late wake-up means that the thread is busy, so the next pause is longer.
async fn sleep_and_adapt(pause: Duration) -> Duration {
    let begun = Instant::now();
    sleep(pause).await;
    let late = begun.elapsed().saturating_sub(pause);
    (PAUSE_MIN + 2 * late).min(PAUSE_MAX)
}

/// The slot of a subscription. The feed is followed while there is one.
struct StreamSlot {
    shared: Arc<Shared>,
    id: StreamId,
    bell: Arc<Notify>,
    _slot: Slot,
}

impl StreamSlot {
    fn take(shared: &Arc<Shared>, caller: &Caller<'_>) -> Result<Self, ApiError> {
        let _slot = shared.slots.take(caller.client_key())?;
        let mut state = shared.state();
        let (id, bell) = state.fanout.add();
        shared.keep_following(&mut state);
        drop(state);
        Ok(Self { shared: shared.clone(), id, bell, _slot })
    }
}

impl Drop for StreamSlot {
    fn drop(&mut self) {
        let mut state = self.shared.state();
        state.fanout.remove(self.id);
        state.idle_since = Instant::now();
    }
}

#[cfg(test)]
mod tests {
    use super::fanout::Topic;
    use super::*;
    use crate::service::tokens::SessionLimits;
    use futures_util::FutureExt;
    use futures_util::future::{BoxFuture, pending};
    use lockstep_actors::gateway::ClusterReport;
    use lockstep_chat::{ChannelName, Query};
    use lockstep_protocol::feed::{Event, FeedEvent, Page, Subject};
    use std::collections::VecDeque;

    /// Has prepared answers for the checks of rights, and is silent otherwise.
    #[derive(Default)]
    pub(super) struct Primary(pub(super) Mutex<VecDeque<Answer>>);

    impl GatewayHandle for Primary {
        fn call(&self, request: ClientRequest) -> BoxFuture<'static, Answer> {
            let is_check = matches!(&request, ClientRequest::Read(query) if matches!(query.split().1, Query::Visibility(_) | Query::FindUsers(_)));
            match lock(&self.0).pop_front_if(|_| is_check) {
                Some(answer) => std::future::ready(answer).boxed(),
                None => pending().boxed(),
            }
        }

        fn cluster(&self) -> BoxFuture<'static, ClusterReport> {
            pending().boxed()
        }

        fn view_changes(&self, _: usize) -> BoxFuture<'static, Option<Vec<lockstep_protocol::change::Change>>> {
            pending().boxed()
        }

        fn feed(&self, _: Consumer, _: Option<Position>, _: Duration) -> BoxFuture<'static, Option<Feed>> {
            pending().boxed()
        }

        fn ready(&self) -> BoxFuture<'static, bool> {
            pending().boxed()
        }
    }

    pub(super) fn feed_event(entry: u64, change: Change) -> FeedEvent {
        let id = format!("1-{entry}-0").parse().expect("a position");
        let event = Event { at: Default::default(), user: UserName::operator(), change };
        FeedEvent { id, event, subject: Subject::Account, concerned: Vec::new() }
    }

    pub(super) fn page(entry: u64, change: Change) -> Feed {
        page_of(vec![feed_event(entry, change)])
    }

    pub(super) fn page_of(events: Vec<FeedEvent>) -> Feed {
        let through = Position { event: None, ..events.last().expect("an event").id };
        Feed::Page(Page { through, events, views: Vec::new() })
    }

    /// The buffer begins after entry 1.
    pub(super) fn events_over(primary: Arc<Primary>) -> Events {
        let service = ClientService::new(primary.clone(), SessionLimits { idle_hours: 0, lifetime_hours: 0 });
        let events = Events::new(primary, service, 1_000);
        events.0.hear(page(1, Change::TeamChanged));
        events
    }

    /// A keep-alive also delivers events, so a test with real clients would only be slower without the wake-up.
    #[test]
    fn each_post_wakes_the_whole_of_a_large_audience() {
        const STREAMS: usize = 1_000;
        actix_rt::System::new().block_on(async {
            let Events(shared) = events_over(Arc::default());
            let channel = ChannelName::new("all").expect("a name");
            let post = || Change::MessagePosted { channel: channel.clone(), is_first: false };
            let bells = Vec::from_iter((0..STREAMS).map(|_| {
                let fanout = &mut shared.state().fanout;
                let (id, bell) = fanout.add();
                fanout.set_topics(id, [Topic::Channel(&channel)].into_iter());
                bell
            }));
            for entry in [2, 3] {
                shared.hear(page(entry, post()));
                for _ in 0..STREAMS {
                    tokio::task::yield_now().await;
                }
                let woken = bells.iter().filter_map(|bell| bell.notified().now_or_never());
                assert_eq!(woken.count(), STREAMS);
            }
        });
    }
}
