//! The clients at this gateway that send or want signals. A client is one tab or one app of a user.

use super::notices::{self, Notice};
use crate::audiences::Audiences;
use lockstep_chat::{ChannelName, UserName};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::{BuildHasher, RandomState};
use std::time::{Duration, Instant};

/// A client repeats its state every 30 s.
pub(super) const ACTIVE_FOR: Duration = Duration::from_secs(75);
/// A lasting state is repeated every 4 minutes. It needs an end, because the stream of a sleeping laptop stays open.
const LASTING_FOR: Duration = Duration::from_secs(360);
/// A further client of a user replaces the one that was silent for longest.
const CLIENTS_MAX: usize = 20;

/// A client chooses its id. Each user has ids of their own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ClientId(pub u64);

/// A client's state.
#[derive(Debug, Default)]
pub struct Interest {
    pub is_active: bool,
    /// Asks for `LASTING_FOR`. Only a client with a stream gets it, because the stream's end shows that the client has gone.
    pub is_lasting: bool,
    /// The conversation whose typing the client shows.
    pub channel: Option<ChannelName>,
    /// The users whose presence the client shows.
    pub people: BTreeSet<UserName>,
}

/// The hash of a user or of a conversation.
type Topic = u64;

struct Client {
    /// Unique at this gateway.
    number: u64,
    is_active: bool,
    topics: Vec<Topic>,
    until: Instant,
}

type OfUser = BTreeMap<ClientId, Client>;

fn is_active(clients: &OfUser) -> bool {
    clients.values().any(|client| client.is_active)
}

/// Finds the receivers of a notice without visiting other clients. Both lists have the numbers of clients.
#[derive(Default)]
struct Receivers {
    by_topic: Audiences<u64>,
    streams: HashMap<u64, (UserName, notices::Sender)>,
}

impl Receivers {
    fn set_topics(&mut self, client: &mut Client, topics: Vec<Topic>) {
        self.by_topic.replace(client.number, &mut client.topics, topics);
    }

    /// Forgets the client unless it stays. Returns `stays`.
    fn keep_if(&mut self, client: &mut Client, stays: bool) -> bool {
        if !stays {
            self.set_topics(client, Vec::new());
            self.streams.remove(&client.number);
        }
        stays
    }
}

#[derive(Default)]
pub(super) struct Clients {
    by_user: HashMap<UserName, OfUser>,
    receivers: Receivers,
    hasher: RandomState,
    last_number: u64,
}

impl Clients {
    pub(super) fn users(&self) -> usize {
        self.by_user.len()
    }

    fn entry(&mut self, (user, id): (&UserName, ClientId), until: Instant) -> (&mut Client, &mut Receivers) {
        let all = self.by_user.entry(user.clone()).or_default();
        let oldest = all.iter().min_by_key(|(_, client)| client.until).map(|(id, _)| *id);
        if all.len() >= CLIENTS_MAX && !all.contains_key(&id) {
            all.retain(|id, client| self.receivers.keep_if(client, Some(*id) != oldest));
        }
        self.last_number += 1;
        let new = Client { number: self.last_number, is_active: false, topics: Vec::new(), until };
        (all.entry(id).or_insert(new), &mut self.receivers)
    }

    fn of_channel(&self, channel: &ChannelName) -> Topic {
        self.hasher.hash_one(('#', channel))
    }

    /// Returns whether the state is a lasting one.
    pub(super) fn update(&mut self, key: (&UserName, ClientId), interest: &Interest, now: Instant) -> bool {
        let people = interest.people.iter().map(|user| self.hasher.hash_one(user));
        let topics = people.chain(interest.channel.iter().map(|channel| self.of_channel(channel))).collect();
        let (client, receivers) = self.entry(key, now);
        let is_lasting = interest.is_lasting && receivers.streams.contains_key(&client.number);
        client.is_active = interest.is_active;
        client.until = now + if is_lasting { LASTING_FOR } else { ACTIVE_FOR };
        receivers.set_topics(client, topics);
        is_lasting
    }

    pub(super) fn is_active(&self, user: &UserName) -> bool {
        self.by_user.get(user).is_some_and(is_active)
    }

    pub(super) fn active_users(&self) -> impl Iterator<Item = &UserName> {
        self.by_user.iter().filter(|(_, all)| is_active(all)).map(|(user, _)| user)
    }

    pub(super) fn attach(&mut self, key: (&UserName, ClientId), now: Instant) -> notices::Receiver {
        let (sender, notices) = notices::channel();
        let (client, receivers) = self.entry(key, now);
        receivers.streams.insert(client.number, (key.0.clone(), sender));
        notices
    }

    /// Removes the user's clients whose streams have ended. Returns whether the user is still active.
    pub(super) fn remove_closed(&mut self, user: &UserName) -> bool {
        let Some(all) = self.by_user.get_mut(user) else { return false };
        all.retain(|_, client| {
            let is_closed = self.receivers.streams.get(&client.number).is_some_and(|(_, stream)| stream.is_closed());
            self.receivers.keep_if(client, !is_closed)
        });
        is_active(all)
    }

    /// Returns the users who are no longer active.
    pub(super) fn expire(&mut self, now: Instant) -> Vec<UserName> {
        let mut gone = Vec::new();
        self.by_user.retain(|user, all| {
            let was_active = is_active(all);
            all.retain(|_, client| {
                client.is_active &= client.until > now;
                let stays = client.until > now || self.receivers.streams.contains_key(&client.number);
                self.receivers.keep_if(client, stays)
            });
            gone.extend((was_active && !is_active(all)).then(|| user.clone()));
            !all.is_empty()
        });
        gone
    }

    pub(super) fn notify(&self, notice: &Notice) {
        let (topic, except) = match notice {
            Notice::Presence { user, .. } => (self.hasher.hash_one(user), None),
            Notice::Typing { user, channel, .. } => (self.of_channel(channel), Some(user)),
            Notice::Status { status, .. } => (self.of_channel(&status.place.channel), None),
            Notice::OfApp { user, client, .. } => {
                let all = self.by_user.get(user).into_iter().flatten();
                let chosen = all.filter(|(id, _)| client.is_none_or(|client| client == **id));
                return self.send(chosen.map(|(_, client)| &client.number), None, notice);
            }
            Notice::AppsChanged => return self.send(self.receivers.streams.keys(), None, notice),
        };
        self.send(self.receivers.by_topic.of(topic), except, notice);
    }

    pub(super) fn notify_one(&self, (user, id): (&UserName, ClientId), notice: &Notice) {
        let client = self.by_user.get(user).and_then(|all| all.get(&id));
        self.send(client.iter().map(|client| &client.number), None, notice);
    }

    fn send<'a>(&self, numbers: impl Iterator<Item = &'a u64>, except: Option<&UserName>, notice: &Notice) {
        let all = numbers.filter_map(|number| self.receivers.streams.get(number));
        for (_, stream) in all.filter(|(owner, _)| Some(owner) != except) {
            stream.send(notice.clone());
        }
    }
}
