//! Decides which events one stream gets: those that its client wants, and may see.

use super::fanout::{Topic, former_guest, members_of, person_to_name};
use super::known_people::{KnownPeople, PeopleLists};
use super::{Frame, StreamItem};
use lockstep_chat::{ChannelName, Reach, Restrictions, UserName, Visibility};
use lockstep_protocol::feed::{ACCOUNTS, Change, Consumer, FeedEvent, Memberships, Subject};
use lockstep_protocol::ids::Index;
use std::collections::{BTreeSet, HashSet};

/// With `is_joined`, a client may name this many channels.
pub const NAMED_MAX: usize = 100;

/// The events that a client has asked for. The default is everything.
#[derive(Clone, Debug, Default)]
pub struct Wanted {
    /// The user's conversations and inbox, in addition to `channels`.
    pub is_joined: bool,
    pub channels: BTreeSet<ChannelName>,
    /// The client shows no event, and only waits for the end of its token. So that token need not read messages.
    pub is_session_only: bool,
}

/// The conversations of a user after one entry.
#[derive(Default)]
pub(super) struct Joined {
    /// `None` for a caller without a proof.
    user: Option<UserName>,
    private: Memberships,
    /// Also those that were made private.
    public: HashSet<ChannelName>,
    is_limited: bool,
    groups: Vec<UserName>,
    /// The people whom a guest knows.
    people: Option<KnownPeople>,
    as_of: Index,
}

impl Joined {
    pub(super) fn new(
        user: UserName,
        Visibility { reach, channels, groups, people, .. }: Visibility,
        as_of: Index,
        lists: &PeopleLists,
    ) -> Self {
        let people = people.map(|people| lists.share(people));
        let public = channels.iter().filter(|channel| !channel.is_generated()).cloned().collect();
        let is_limited = reach != Reach::Team;
        let private = match is_limited {
            true => Memberships::limited(user.clone(), channels.into_iter(), as_of),
            false => Memberships::new(user.clone(), channels.into_iter(), as_of),
        };
        Self { user: Some(user), private, public, is_limited, groups, people, as_of }
    }

    pub(super) fn as_of(&self) -> Index {
        self.as_of
    }
}

pub(super) struct Scope {
    wanted: Wanted,
    joined: Joined,
    /// The people whose profiles the client wants, sorted. `None` for everybody.
    named_people: Option<Vec<UserName>>,
    /// Guests who have just become members. The client gets the next profile event of each, even if it has not named
    /// them.
    former_guests: BTreeSet<UserName>,
    /// Whether the stream's topics have changed since the fanout got them.
    pub(super) has_changed: bool,
}

impl Scope {
    pub(super) fn is_session_only(&self) -> bool {
        self.wanted.is_session_only
    }

    pub(super) fn new(wanted: Wanted, joined: Joined) -> Self {
        Self { wanted, joined, named_people: None, former_guests: BTreeSet::new(), has_changed: true }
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

    pub(super) fn set_people(&mut self, people: Option<Vec<UserName>>) {
        self.named_people = people;
        if let Some(people) = &mut self.named_people {
            people.sort_unstable();
        }
        self.has_changed = true;
    }

    fn wants_profile(&self, user: &UserName) -> bool {
        self.joined.user.as_ref() == Some(user)
            || self.named_people.as_ref().is_none_or(|people| people.binary_search(user).is_ok())
    }

    pub(super) fn may_see(&self, channel: &ChannelName, restrictions: &Restrictions) -> bool {
        self.joined.private.has(channel) && restrictions.allow_channel(channel, self.is_in_public(channel))
    }

    pub(super) fn knows(&self, user: &UserName) -> bool {
        self.joined.people.as_ref().is_none_or(|people| people.contains(user))
    }

    pub(super) fn is_guest(&self) -> bool {
        self.joined.people.is_some()
    }

    pub(super) fn is_in_public(&self, channel: &ChannelName) -> bool {
        self.joined.public.contains(channel)
    }

    fn wants_all(&self) -> bool {
        !self.wanted.is_joined && self.wanted.channels.is_empty()
    }

    pub(super) fn topics(&self) -> impl Iterator<Item = Topic<'_>> {
        let public = if self.is_joined() { Some(&self.joined.public) } else { None };
        let private = if self.is_joined() || self.wants_all() { Some(self.joined.private.channels()) } else { None };
        let channels = public.into_iter().flatten().chain(private.into_iter().flatten()).chain(&self.wanted.channels);
        let groups = self.joined.groups.iter().map(|group| Topic::User(group.as_str()));
        channels
            .map(Topic::Channel)
            .chain(groups)
            .chain(self.wants_all().then_some(Topic::AllPublic))
            .chain(self.named_people.iter().flatten().chain(&self.former_guests).map(Topic::Profile))
            .chain(self.named_people.is_none().then_some(Topic::AllProfiles))
            .chain([Topic::Team])
    }

    pub(super) fn consumer(&self) -> Consumer {
        match self.joined.user.clone() {
            Some(user) if self.is_joined() => Consumer::Joined(user, self.wanted.channels.iter().cloned().collect()),
            user => Consumer::Client(user),
        }
    }

    fn is_among(&self, one: &FeedEvent) -> bool {
        self.joined.user.iter().chain(&self.joined.groups).any(|name| one.concerned.binary_search(name).is_ok())
    }

    /// Whether the user's list must be read again after this event. A restored channel has no events for its members.
    pub(super) fn is_outdated_by(&self, one: &FeedEvent) -> bool {
        let is_restored = match &one.event.change {
            Change::ConversationOpened { channel, .. } => self.joined.private.has(channel),
            change => change.creates_channel() && (self.is_joined() || self.joined.is_limited) && self.is_among(one),
        };
        let change = &one.event.change;
        let is_lost = matches!(change, Change::ChannelRemoved { .. } | Change::ChannelDeleted { .. })
            && self.joined.private.has(change.channel());
        let changes_people = self.is_guest() && (is_lost || self.is_own(change));
        (is_restored || changes_people) && one.id.index > self.joined.as_of
    }

    /// The person whom a guest may no longer know after this event.
    pub(super) fn leaver_of<'e>(&self, one: &'e FeedEvent) -> Option<&'e UserName> {
        let Change::MemberRemoved { channel, member } = &one.event.change else { return None };
        (self.is_guest() && self.joined.private.has(channel) && one.id.index > self.joined.as_of).then_some(member)
    }

    pub(super) fn forget(&mut self, user: &UserName) {
        if let Some(people) = &mut self.joined.people {
            people.set(user, false);
        }
    }

    fn is_own(&self, change: &Change) -> bool {
        self.joined.user.as_ref().is_some_and(|user| members_of(change).contains(user))
    }

    /// The event without the people and the channels that the client may not know.
    fn censor(&self, frame: &Frame, is_removed: bool, restrictions: &Restrictions) -> Option<Frame> {
        let one = frame.feed_event();
        match &one.event.change {
            Change::UserChanged { user } if !self.knows(user) => return None,
            Change::GroupChanged { .. } if self.is_guest() => return None,
            _ => {}
        }
        let hides_actor = one.event.message().is_none() && !self.knows(&one.event.user);
        let hides_source = one.subject.forwarded_from().is_some_and(|source| !self.may_see(source, restrictions));
        if !hides_actor && !hides_source && !is_removed {
            return Some(frame.clone());
        }
        let mut shown = one.clone();
        if hides_actor {
            shown.event.user = UserName::operator();
        }
        if hides_source {
            shown.subject.hide_source();
        }
        // The subject is the channel's current state. Its topic may have been set after the user's removal.
        if is_removed && let Some(described) = one.subject.channel() {
            shown.subject = Subject::Channel(described.channel);
        }
        Some(Frame::of(shown))
    }

    /// The item for the client, if it gets one. Events must be passed in log order.
    pub(super) fn pass(&mut self, frame: &Frame, restrictions: &Restrictions) -> Option<StreamItem> {
        let (one, change, channel) = (frame.feed_event(), frame.change(), frame.channel());
        let is_own = self.is_own(change);
        let is_removed = is_own && matches!(change, Change::MemberRemoved { .. });
        if is_own && one.id.index > self.joined.as_of {
            self.has_changed = true;
            self.joined.public.remove(channel);
            self.joined.public.extend((!is_removed && !channel.is_generated()).then(|| channel.clone()));
        }
        if self.named_people.is_some()
            && let Some(user) = former_guest(change)
        {
            self.former_guests.insert(user.clone());
            self.has_changed = true;
        }
        // A client that was away must learn of its removal, although the list no longer has the conversation.
        let is_notified = is_removed && (self.is_joined() || self.joined.is_limited);
        let may_see = self.joined.private.admits(one.id.index, change) || is_notified;
        let is_allowed = is_removed || restrictions.allow_event(&one.event, self.is_in_public(channel));
        if !may_see || !is_allowed || change.account().is_some() {
            return None;
        }
        if let (Some(people), Change::MemberAdded { member, .. }) = (&mut self.joined.people, change)
            && one.id.index > self.joined.as_of
        {
            people.set(member, true);
        }
        // The fanout's filter is not enough: merged ranges include other events, and fetched pages bypass the fanout.
        if person_to_name(one).is_some_and(|user| !self.former_guests.remove(user) && !self.wants_profile(user)) {
            return None;
        }
        let frame = self.censor(frame, is_removed && self.joined.is_limited, restrictions)?;
        if self.is_joined() && one.event.message().is_some() && self.is_among(one) {
            return Some(StreamItem::ForYou(frame));
        }
        let is_for_user = is_own
            || channel.is_generated()
            || change.only_for().is_some()
            || *channel == *ACCOUNTS
            || change.takes_channel_away();
        let is_joined = self.is_joined() && (is_for_user || self.joined.public.contains(channel) || self.is_among(one));
        (is_joined || self.wants_all() || self.wanted.channels.contains(channel)).then_some(StreamItem::Event(frame))
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::feed_event;
    use super::*;
    use lockstep_chat::{Forward, Message, Note, Text, Timestamp};

    fn channel(name: &str) -> ChannelName {
        ChannelName::new(name).expect("a name")
    }

    /// A forward from `sale` to `shared`.
    fn forward() -> Frame {
        let id = Timestamp(1);
        let user = UserName::operator();
        let text = Text::new("look").expect("a text");
        let source = Some(channel("sale"));
        let copy =
            Forward { id, channel: source, user: user.clone(), posted_at: id, text: text.clone(), file_count: 0 };
        let message = Message { id, channel: channel("shared"), user, text, starred_by: Vec::new() };

        let mut event = feed_event(2, Change::MessagePosted { channel: channel("shared"), is_first: false });
        event.subject = Subject::Message(message, vec![Note::Forward(copy.into())]);
        Frame::of(event)
    }

    #[test]
    fn an_event_names_the_source_of_a_forward_only_to_its_readers() {
        let is_named = |reach, other: &str| {
            let channels = vec![channel("shared"), channel(other)];
            let visibility = Visibility { reach, channels, ..Visibility::default() };
            let joined =
                Joined::new(UserName::new("eve").expect("a name"), visibility, Index(1), &PeopleLists::default());
            let item =
                Scope::new(Wanted::default(), joined).pass(&forward(), &Restrictions::default()).expect("an event");
            item.message().contains("sale")
        };

        assert!(is_named(Reach::Team, "design") && is_named(Reach::Guest, "sale"));
        assert!(!is_named(Reach::Guest, "design") && !is_named(Reach::Invited, "design"));
    }
}
