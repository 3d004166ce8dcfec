//! Decides which events one stream gets: those that its client wants, and may see.

use super::fanout::{Topic, members_of};
use super::{Frame, StreamItem};
use lockstep_chat::{ChannelName, UserName};
use lockstep_protocol::feed::{ACCOUNTS, Change, Consumer, FeedEvent, Memberships};
use lockstep_protocol::ids::Index;
use std::collections::BTreeSet;

/// With `is_joined`, a client may name this many channels.
pub const NAMED_MAX: usize = 100;

/// The events that a client has asked for. The default is everything.
#[derive(Clone, Debug, Default)]
pub struct Wanted {
    /// The user's conversations and inbox, in addition to `channels`.
    pub is_joined: bool,
    pub channels: BTreeSet<ChannelName>,
}

/// The conversations of a user after one entry.
#[derive(Default)]
pub(super) struct Joined {
    /// `None` for a caller without a proof.
    user: Option<UserName>,
    private: Memberships,
    public: BTreeSet<ChannelName>,
    as_of: Index,
}

impl Joined {
    pub(super) fn new(user: UserName, all: Vec<ChannelName>, as_of: Index) -> Self {
        let public = all.iter().filter(|channel| !channel.is_private()).cloned().collect();
        Self { user: Some(user.clone()), private: Memberships::new(user, all.into_iter(), as_of), public, as_of }
    }
}

pub(super) struct Scope {
    wanted: Wanted,
    joined: Joined,
    /// Whether the fanout has older topics.
    pub(super) has_changed: bool,
}

impl Scope {
    pub(super) fn new(wanted: Wanted, joined: Joined) -> Self {
        Self { wanted, joined, has_changed: true }
    }

    pub(super) fn is_joined(&self) -> bool {
        self.wanted.is_joined
    }

    pub(super) fn set_joined(&mut self, joined: Joined) {
        (self.joined, self.has_changed) = (joined, true);
    }

    pub(super) fn set_channels(&mut self, channels: BTreeSet<ChannelName>) {
        (self.wanted.channels, self.has_changed) = (channels, true);
    }

    pub(super) fn may_see(&self, channel: &ChannelName) -> bool {
        self.joined.private.has(channel)
    }

    pub(super) fn is_in_public(&self, channel: &ChannelName) -> bool {
        self.joined.public.contains(channel)
    }

    fn wants_all(&self) -> bool {
        !self.wanted.is_joined && self.wanted.channels.is_empty()
    }

    pub(super) fn topics(&self) -> impl Iterator<Item = Topic<'_>> {
        let private = self.joined.private.channels().filter(|_| self.is_joined() || self.wants_all());
        let channels =
            self.joined.public.iter().filter(|_| self.is_joined()).chain(private).chain(&self.wanted.channels);
        channels.map(Topic::Channel).chain(self.wants_all().then_some(Topic::AllPublic)).chain([Topic::Team])
    }

    pub(super) fn consumer(&self) -> Consumer {
        match self.joined.user.clone() {
            Some(user) if self.is_joined() => Consumer::Joined(user, self.wanted.channels.iter().cloned().collect()),
            user => Consumer::Client(user),
        }
    }

    fn is_among(&self, one: &FeedEvent) -> bool {
        self.joined.user.as_ref().is_some_and(|user| one.concerned.binary_search(user).is_ok())
    }

    /// Whether the user's list must be read again after this event. A restored channel has no events for its members.
    pub(super) fn is_outdated_by(&self, one: &FeedEvent) -> bool {
        let is_restored = match &one.event.change {
            Change::ConversationOpened { channel, .. } => self.may_see(channel),
            change => change.creates_channel() && self.is_joined() && self.is_among(one),
        };
        is_restored && one.id.index > self.joined.as_of
    }

    /// The item for the client, if it gets one. Events must be passed in log order.
    pub(super) fn pass(&mut self, frame: &Frame) -> Option<StreamItem> {
        let (one, change, channel) = (frame.feed_event(), frame.change(), frame.channel());
        let is_own = self.joined.user.as_ref().is_some_and(|user| members_of(change).contains(user));
        let is_removed = is_own && matches!(change, Change::MemberRemoved { .. });
        if is_own && one.id.index > self.joined.as_of {
            self.has_changed = true;
            self.joined.public.remove(channel);
            self.joined.public.extend((!is_removed && !channel.is_private()).then(|| channel.clone()));
        }
        // A client that was away must learn of its removal, although the list no longer has the conversation.
        let may_see = self.joined.private.admits(one.id.index, change) || (is_removed && self.is_joined());
        if !may_see || change.account().is_some() {
            return None;
        }
        if self.is_joined() && one.event.message().is_some() && self.is_among(one) {
            return Some(StreamItem::ForYou(frame.clone()));
        }
        let is_for_user = is_own || channel.is_private() || change.only_for().is_some() || *channel == *ACCOUNTS;
        let is_joined = self.is_joined() && (is_for_user || self.joined.public.contains(channel) || self.is_among(one));
        (is_joined || self.wants_all() || self.wanted.channels.contains(channel))
            .then(|| StreamItem::Event(frame.clone()))
    }
}
