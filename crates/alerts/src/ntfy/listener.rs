//! Follows the rings of one person, for their topics in one request.

use super::topic::Topic;
use crate::proposals::team_now;
use crate::rings::situation::{Asker, Situation, note, note_delivery, read_rings};
use actix_web::web;
use futures_util::stream::{self, LocalBoxStream};
use futures_util::{FutureExt, StreamExt};
use lockstep_chat::{ChannelName, DeviceUpdate, PersonalList, Proof, RingDelivery, RingDeviceId, RingWay, UserName};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::events::{StreamItem, Subscription, Wanted};
use lockstep_gateway::limits::key::ClientKey;
use lockstep_gateway::service::Caller;
use lockstep_gateway::state::ClientApi;
use lockstep_net::acceptor;
use lockstep_protocol::feed::Change;
use lockstep_protocol::ids::Index;
use serde_json::Value;
use std::time::{Duration, Instant};
use tokio::time::{sleep_until, timeout_at};

/// The app gives a connection up after 77 s of silence.
pub(super) const KEEPALIVE: Duration = Duration::from_secs(30);
const HEARD_PAUSE_US: u64 = 600_000_000;

/// An error ends the whole request, so that the client tries again, maybe at another gateway.
pub(super) type Batches = LocalBoxStream<'static, Result<Vec<Value>, ApiError>>;

pub(super) struct Listener {
    api: web::Data<ClientApi>,
    user: UserName,
    topics: Vec<Topic>,
    /// The next read must include this entry. Earlier events are already known.
    entry: Index,
    may_read_at: Instant,
    keepalive_at: Instant,
    /// A poll can be an hour apart from the next one. So it neither takes a ring, nor counts as listening.
    is_stream: bool,
}

impl Listener {
    pub(super) fn new(api: web::Data<ClientApi>, user: UserName, topics: Vec<Topic>) -> Self {
        let now = Instant::now();
        Self {
            api,
            user,
            topics,
            entry: Index::default(),
            may_read_at: now,
            keepalive_at: now + KEEPALIVE,
            is_stream: false,
        }
    }

    /// The messages that are due. Only the first read has the client's `since`.
    pub(super) async fn read(&mut self, since: &str) -> Result<Vec<Value>, ApiError> {
        let (rings, entry) = read_rings(&self.api, &self.user, self.entry, Asker::Person).await?;
        let situation = Situation::read(&self.api, &self.user, rings).await?;
        let now = Instant::now();
        self.entry = entry;
        self.may_read_at = now + situation.read_pause();
        self.topics.retain(|topic| situation.device(topic.device).is_some());

        let language = self.api.outgoing.languages.get(situation.language.as_ref());
        let mut messages = Vec::new();
        for topic in &mut self.topics {
            if matches!(since, "none" | "all") {
                messages.push(topic.welcome(language));
            }
            topic.resume(since, &situation.rings);
            messages.extend(topic.messages(&self.api.url, language, &situation, now));
        }

        self.note_devices(&situation);
        Ok(messages)
    }

    fn note_devices(&mut self, situation: &Situation) {
        // A write still succeeds after the client has closed its side, although nobody may read it.
        let is_listening = self.is_stream && acceptor::until_gone().now_or_never().is_none();
        let now = team_now(&self.api);
        for topic in &mut self.topics {
            let Some(device) = situation.device(topic.device) else { continue };
            let rang_at = topic.rang_at.take();
            if rang_at > device.rang_at {
                note_later(&self.api, &self.user, device.id, DeviceUpdate::Rang { receipt: None });
            }
            if !is_listening {
                continue;
            }

            if let Some(ring) = topic.sent.take() {
                let user = self.user.clone();
                let taken = RingDelivery { user, way: RingWay::Ntfy, device: Some(device.id), ring, is_accepted: true };
                let api = self.api.clone();
                self.api.spawn_for(ClientKey::User(self.user.clone()), async move { note_delivery(&api, taken).await });
            }
            if device.heard_at.is_none_or(|at| now.0.abs_diff(at.0) >= HEARD_PAUSE_US) {
                note_later(&self.api, &self.user, device.id, DeviceUpdate::Heard);
            }
        }
    }

    /// Subscribes before the first read, so that no ring falls between them. Ends with the person's last topic.
    pub(super) async fn follow(mut self, since: &str) -> Result<Batches, ApiError> {
        let user = Some(self.user.as_str().to_owned().into());
        let caller = Caller { user, proof: Proof::Gateway, needs_origin_check: false };
        let wanted = Wanted { channels: [ChannelName::accounts()].into(), ..Wanted::default() };
        let budget = self.api.memory.budget(ClientKey::User(self.user.clone()));
        let events = match self.api.events.follow(caller, None, wanted, &budget).await {
            Err(error) if error.is_unauthenticated() => return Ok(stream::empty().boxed_local()),
            followed => followed?,
        };
        self.entry = events.position().index;
        self.is_stream = true;

        let mut first = Vec::from_iter(self.topics.first().map(|topic| topic.signal("open")));
        first.extend(self.read(since).await?);
        let later = stream::unfold((self, events), |(mut listener, mut events)| async move {
            if listener.topics.is_empty() {
                return None;
            }
            let batch = listener.next_batch(&mut events).await;
            Some((batch, (listener, events)))
        });
        Ok(stream::iter([Ok(first)]).chain(later).boxed_local())
    }

    async fn next_batch(&mut self, events: &mut Subscription) -> Result<Vec<Value>, ApiError> {
        let paced = self.topics.iter().filter_map(|topic| topic.due_at(Instant::now()));
        let due_at = paced.fold(self.keepalive_at, Instant::min);
        sleep_until(self.may_read_at.min(due_at).into()).await;

        let mut has_update = false;
        while !has_update && Instant::now() < due_at {
            let mut items = Vec::new();
            let _ = timeout_at(due_at.into(), events.next(&mut items)).await; // The loop checks the time.
            for item in &items {
                has_update |= self.hear(item)?;
            }
            // A new password ends the topics, but no stream gets its event. An item comes at least each 4 s.
            has_update |= self.advance(events.allowed_at());
        }

        let mut messages = self.read("").await?;
        if Instant::now() >= self.keepalive_at {
            self.keepalive_at = Instant::now() + KEEPALIVE;
            messages.extend(self.topics.first().map(|topic| topic.signal("keepalive")));
        }
        Ok(messages)
    }

    /// Returns whether the person must be read again.
    fn hear(&mut self, item: &StreamItem) -> Result<bool, ApiError> {
        let changed_at = match item {
            StreamItem::Event(frame)
                if matches!(frame.change(), Change::ListChanged { list: PersonalList::Rings, .. }) =>
            {
                frame.feed_event().id.index
            }
            StreamItem::Reset(position) => position.index,
            StreamItem::SignedOut => {
                self.topics.clear();
                return Ok(true);
            }
            StreamItem::Stopping => return Err(ApiError::Unfit),
            StreamItem::Event(_)
            | StreamItem::ForYou(_)
            | StreamItem::Position(_)
            | StreamItem::Signal(_)
            | StreamItem::Present { .. } => return Ok(false),
        };

        Ok(self.advance(changed_at))
    }

    /// Returns whether the last read was before this entry.
    fn advance(&mut self, changed_at: Index) -> bool {
        let is_new = changed_at > self.entry;
        self.entry = self.entry.max(changed_at);
        is_new
    }
}

/// A ring does not wait for this write.
fn note_later(api: &web::Data<ClientApi>, user: &UserName, device: RingDeviceId, update: DeviceUpdate) {
    let shared = api.clone();
    let owner = user.clone();
    api.spawn_for(ClientKey::User(user.clone()), async move { note(&shared, &owner, device, update).await });
}
