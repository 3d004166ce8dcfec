//! Clients that follow events through two gateways (S6).
//!
//! A gateway asks any data node, even one that no view lists. This may only cost time. Gateways crash and lose their
//! buffers. Clients change the gateway, or return much later with an old position.
//!
//! This module has its own random generator, so that it does not affect the rest of a run.
//!
//! Not here: the expected events (`event_checker.rs`).

use super::access::private_channels;
use super::coverage::Case;
use super::plan::{MS, Plan};
use super::trace::Verbosity;
use super::world::{Event, World};
use fastrand::Rng;
use lockstep_chat::UserName;
use lockstep_protocol::feed::{Buffer, BufferLimits, Change, Feed, FeedEvent, Follower, Memberships, Position, Step};
use lockstep_protocol::ids::{Index, Millis, ViewNumber};
use lockstep_protocol::invariant::{Checked, Invariant, Violation, require};
use std::rc::Rc;

pub(super) const GATEWAYS: usize = 2;

/// Small, so that clients often need events that the buffer has dropped.
const LIMITS: BufferLimits = BufferLimits { bytes_max: 2_000, age_max_ms: 600_000 };

#[derive(Debug)]
struct Gateway {
    /// The data node that it asks.
    node: usize,
    buffer: Buffer<Rc<FeedEvent>>,
}

#[derive(Debug)]
struct Client {
    gateway: usize,
    follower: Option<Follower>,
    /// A position that it had earlier.
    remembered: Option<Position>,
    user: UserName,
    /// The user's private conversations, and the index at which they were read. `None` until an event needs them.
    private: Option<(Memberships, Index)>,
}

impl Client {
    /// Simulates a new connection.
    fn connect(&mut self, follower: Option<Follower>) {
        (self.follower, self.private) = (follower, None);
    }
}

#[derive(Debug)]
pub(super) struct Followers {
    rng: Rng,
    gateways: Vec<Gateway>,
    clients: Vec<Client>,
    /// The position of the last page that some client read. A client may follow events from there.
    pub(super) page: Option<Position>,
}

impl Followers {
    /// One client for each of these users.
    pub(super) fn new(plan: &Plan, users: &[UserName]) -> Self {
        let gateway = |node| Gateway { node: node % plan.data as usize, buffer: Buffer::new(LIMITS) };
        let client = |(number, user): (usize, &UserName)| Client {
            gateway: number % GATEWAYS,
            follower: None,
            remembered: None,
            user: user.clone(),
            private: None,
        };
        Self {
            rng: Rng::with_seed(plan.seed ^ 0x10c4_57e9_5eed_0006),
            gateways: (0..GATEWAYS).map(gateway).collect(),
            clients: users.iter().enumerate().map(client).collect(),
            page: None,
        }
    }
}

impl World {
    fn elapsed(&self) -> Millis {
        Millis(self.now / MS)
    }

    /// A gateway asks its data node for the next events.
    pub(super) fn follow(&mut self, gateway: usize) -> Checked {
        let known = &self.followers.gateways[gateway];
        let (node, after) = (known.node, known.buffer.next_request());
        let feed = self.read_feed(node, after)?;
        let wait = self.followers.rng.u64(50..=2 * MS);
        self.after(wait, Event::FeedArrives { gateway, feed: feed.map(Box::new) });
        Ok(())
    }

    /// `None` if the data node is dead.
    fn read_feed(&mut self, node: usize, after: Option<Position>) -> Result<Option<Feed>, Violation> {
        let bytes_max = self.followers.rng.usize(1..4_000);
        let Some(process) = self.nodes[node].process.as_ref() else { return Ok(None) };
        let wrong = |error: lockstep_chat::table::kv::TableError| {
            Violation::new(Invariant::Stopped, format!("events: {error}"))
        };
        let feed = process.storage.feed(after, bytes_max).map_err(wrong)?;
        if let Feed::Page(page) = &feed
            && self.checker.reference.is_none()
        {
            self.checker.read_events(page, process.storage.applied().0)?;
        }
        Ok(Some(feed))
    }

    /// The answer reaches the gateway.
    pub(super) fn on_feed(&mut self, gateway: usize, feed: Option<Feed>) -> Checked {
        let now = self.elapsed();
        let rng = &mut self.followers.rng;
        let data = self.plan.data as usize;
        let known = &mut self.followers.gateways[gateway];
        let heard = feed.map(|feed| {
            known.buffer.on_feed(now, feed, |item| {
                let bytes = item.bytes();
                (Rc::new(item), bytes)
            })
        });
        if heard != Some(lockstep_protocol::feed::Heard::More) && rng.u8(0..4) == 0 {
            known.node = rng.usize(0..data);
        }
        let pause = rng.u64(MS..=self.plan.timing.heartbeat_timeout_ms * MS / 8);
        self.after(pause, Event::Follow { gateway });
        for client in 0..self.followers.clients.len() {
            if self.followers.clients[client].gateway == gateway {
                self.deliver_events(client)?;
            }
        }
        self.disturb_followers(gateway);
        Ok(())
    }

    /// Gateways die, and clients leave and come back, while there are faults.
    fn disturb_followers(&mut self, gateway: usize) {
        if self.recovery.has_begun() {
            return;
        }
        let Followers { rng, gateways, clients, .. } = &mut self.followers;
        let is_dead = rng.u8(0..40) == 0;
        if is_dead {
            gateways[gateway].buffer = Buffer::new(LIMITS);
        }
        for client in clients.iter_mut().filter(|client| client.gateway == gateway) {
            let position = client.follower.as_ref().map(Follower::position);
            if rng.u8(0..8) == 0 {
                client.remembered = position;
            }
            if is_dead || rng.u8(0..20) == 0 {
                client.gateway = rng.usize(0..GATEWAYS);
                let back = if rng.u8(0..4) == 0 { client.remembered } else { position };
                // Sometimes a client brings a position from another cluster.
                let is_strange = rng.u8(0..16) == 0;
                let view = |known: ViewNumber| if is_strange { known.next() } else { known };
                client.connect(back.map(|back| Follower::after(Position { view: view(back.view), ..back })));
            }
        }
    }

    /// Delivers all events that the gateway has for a client.
    fn deliver_events(&mut self, client: usize) -> Checked {
        let now = self.elapsed();
        if self.followers.clients[client].follower.is_none() {
            let buffer = &self.followers.gateways[self.followers.clients[client].gateway].buffer;
            let start = if self.followers.rng.bool() { self.followers.page } else { buffer.through() };
            self.followers.clients[client].connect(start.map(Follower::after));
        }
        loop {
            let Followers { gateways, clients, .. } = &mut self.followers;
            let Client { gateway, follower: Some(follower), .. } = &mut clients[client] else { return Ok(()) };
            let buffer = &gateways[*gateway].buffer;
            let before = follower.position();
            match follower.step(now, buffer) {
                Step::Event(_, item) => {
                    self.coverage.add(Case::Events);
                    let item = Rc::clone(item);
                    self.trace.say(self.now, Verbosity::Call, || format!("client {client} is told {item:?}"));
                    self.checker.check_next_event(before, &item)?;
                    self.show(client, &item)?;
                }
                Step::Wait => return self.checker.passed_over(before, follower.position()),
                Step::Reset => {
                    let through = buffer.through();
                    clients[client].private = None;
                    return self.reset(before, through);
                }
                Step::Read => {
                    if !self.read_older(client, before)? {
                        return Ok(());
                    }
                }
            }
        }
    }

    /// The gateway passes an event on, if the client's user may know of it.
    fn show(&mut self, client: usize, item: &FeedEvent) -> Checked {
        let is_personal = matches!(item.event.change, Change::ConversationRead { .. });
        if self.checker.reference.is_some() || (!item.event.change.channel().is_generated() && !is_personal) {
            return Ok(());
        }
        let Followers { rng, clients, .. } = &mut self.followers;
        let Client { user, private, .. } = &mut clients[client];
        let (private, as_of) = private.get_or_insert_with(|| {
            // The primary answers from a state that holds this entry, and perhaps later ones.
            let as_of = Index(rng.u64(item.id.index.0..=self.checker.log.last().max(item.id.index).0));
            let access = &self.checker.oracle.access;
            let own = private_channels().into_iter().filter(|channel| access.sees(channel, user, as_of));
            (Memberships::new(user.clone(), own, as_of), as_of)
        });
        let is_shown = private.admits(item.id.index, &item.event.change);
        self.coverage.add_if(!is_shown, Case::EventsHidden);
        self.checker.shown_event(user, *as_of, item, is_shown)
    }

    /// Checks a `reset`. It is allowed if the client's events are gone, or if no node could confirm its position for a
    /// long time.
    fn reset(&mut self, position: Position, through: Option<Position>) -> Checked {
        self.coverage.add(Case::Resets);
        let is_ahead = through.is_some_and(|through| through.sort_key() < position.sort_key());
        let events_expire = self.plan.limits.idempotency_retention_us <= self.plan.faults_end_us;
        let is_lawful = events_expire || is_ahead || !self.checker.has_events_after(position);
        require(is_lawful, Invariant::Missed, || format!("a client at {position} is reset, but its events still exist"))
    }

    /// Reads events that the buffer has dropped from a data node. Returns false if the client must wait.
    fn read_older(&mut self, client: usize, before: Position) -> Result<bool, Violation> {
        let node = self.followers.rng.usize(0..self.plan.data as usize);
        let Some(feed) = self.read_feed(node, Some(before))? else { return Ok(false) };
        let Followers { gateways, clients, .. } = &mut self.followers;
        let Client { gateway, follower: Some(follower), .. } = &mut clients[client] else { return Ok(false) };
        if follower.on_read(&feed) {
            let _reset = follower.reset(&gateways[*gateway].buffer);
            clients[client].private = None;
            self.reset(before, None)?;
            return Ok(false);
        }
        let Feed::Page(page) = feed else { return Ok(false) };
        if !page.goes_beyond(before) {
            return Ok(false);
        }
        self.coverage.add(Case::OlderEvents);
        let mut at = before;
        for item in &page.events {
            self.checker.check_next_event(at, item)?;
            self.show(client, item)?;
            at = item.id;
        }
        self.checker.passed_over(at, page.through)?;
        Ok(true)
    }

    /// Describes a client that still lacks an event.
    pub(super) fn uninformed(&self) -> Option<String> {
        self.followers.clients.iter().find_map(|client| {
            let position = client.follower.as_ref()?.position();
            let (key, event) = self.checker.events.after(position).next()?;
            Some(format!("a client at {position} waits for event {key:?} {event:?}"))
        })
    }
}

/// The log index of an event, and its number within the entry.
pub(super) type EventKey = (Index, u32);
