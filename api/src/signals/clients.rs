//! The clients at this gateway that send or want signals. A client is one tab or one app of a user.

use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{ChannelName, UserName};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::Instant;
use tokio::sync::mpsc;

/// A further client of a user replaces the one that was silent for longest.
const CLIENTS_MAX: usize = 20;
/// A stream that is further behind loses notices.
const NOTICES_MAX: usize = 64;

/// A client chooses its id. Each user has ids of their own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ClientId(pub u64);

/// A client's state.
#[derive(Debug, Default)]
pub struct Interest {
    pub is_active: bool,
    /// The conversation whose typing the client shows.
    pub channel: Option<ChannelName>,
    /// The users whose presence the client shows.
    pub people: BTreeSet<UserName>,
}

/// A signal, as a client gets it.
#[derive(Clone, Debug)]
pub enum Notice {
    Presence { user: UserName, is_active: bool },
    Typing { user: UserName, channel: ChannelName, thread: Option<Timestamp> },
}

struct Client {
    interest: Interest,
    until: Instant,
    stream: Option<mpsc::Sender<Notice>>,
}

type OfUser = BTreeMap<ClientId, Client>;

fn is_active(clients: &OfUser) -> bool {
    clients.values().any(|client| client.interest.is_active)
}

#[derive(Default)]
pub(super) struct Clients(HashMap<UserName, OfUser>);

impl Clients {
    fn entry(&mut self, (user, id): (&UserName, ClientId), until: Instant) -> &mut Client {
        let all = self.0.entry(user.clone()).or_default();
        let oldest = all.iter().min_by_key(|(_, client)| client.until).map(|(id, _)| *id);
        if let Some(oldest) = oldest.filter(|_| all.len() >= CLIENTS_MAX && !all.contains_key(&id)) {
            all.remove(&oldest);
        }
        all.entry(id).or_insert_with(|| Client { interest: Interest::default(), until, stream: None })
    }

    /// Returns whether the user is active.
    pub(super) fn update(&mut self, key: (&UserName, ClientId), interest: Interest, until: Instant) -> bool {
        let client = self.entry(key, until);
        (client.interest, client.until) = (interest, until);
        self.0.get(key.0).is_some_and(is_active)
    }

    pub(super) fn attach(&mut self, key: (&UserName, ClientId), now: Instant) -> mpsc::Receiver<Notice> {
        let (sender, notices) = mpsc::channel(NOTICES_MAX);
        self.entry(key, now).stream = Some(sender);
        notices
    }

    /// Removes the user's clients whose streams have ended. Returns whether the user is still active.
    pub(super) fn remove_closed(&mut self, user: &UserName) -> bool {
        let Some(all) = self.0.get_mut(user) else { return false };
        all.retain(|_, client| !client.stream.as_ref().is_some_and(mpsc::Sender::is_closed));
        is_active(all)
    }

    /// Returns the users who are no longer active.
    pub(super) fn expire(&mut self, now: Instant) -> Vec<UserName> {
        let mut gone = Vec::new();
        self.0.retain(|user, all| {
            let was_active = is_active(all);
            all.retain(|_, client| {
                client.interest.is_active &= client.until > now;
                client.until > now || client.stream.is_some()
            });
            gone.extend((was_active && !is_active(all)).then(|| user.clone()));
            !all.is_empty()
        });
        gone
    }

    pub(super) fn tell(&self, notice: &Notice) {
        for (owner, client) in self.0.iter().flat_map(|(user, all)| all.values().map(move |client| (user, client))) {
            let is_wanted = match notice {
                Notice::Presence { user, .. } => client.interest.people.contains(user),
                Notice::Typing { user, channel, .. } => {
                    client.interest.channel.as_ref() == Some(channel) && user != owner
                }
            };
            if let Some(stream) = client.stream.as_ref().filter(|_| is_wanted) {
                let _ = stream.try_send(notice.clone()); // A signal may be lost.
            }
        }
    }
}
