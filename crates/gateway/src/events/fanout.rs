//! Finds the streams that may want an event, so that the work for an event grows only with its receivers.
//!
//! Each stream subscribes to *topics*: its conversations and its user. The data node adds the mentioned users and the
//! followers of the thread to an event, so an inbox item also arrives from a channel that its user has not joined.
//!
//! An event wakes at most 256 streams of a topic at once, and the rest in turns with other work. A post to everybody
//! thus takes about twice as long, but does not delay small conversations.
//!
//! Not here: whether a stream gets the event (`scope.rs`).

use crate::audiences::Audiences;
use lockstep_chat::{AccountChange, ChannelName, PeopleAct, Reach, UserName};
use lockstep_protocol::feed::{ACCOUNTS, Change, FeedEvent, Subject};
use std::collections::{HashMap, VecDeque};
use std::hash::{BuildHasher, RandomState};
use std::ops::Range;
use std::sync::Arc;
use tokio::sync::Notify;

/// Above this many streams, changes of profiles, of the team and of read positions wake no stream. They are sent with
/// the stream's next event or keep-alive.
const PROMPT_STREAMS_MAX: usize = 500;
/// Further ranges of a stream are joined to its last one.
const RANGES_MAX: usize = 64;
/// An event wakes this many streams of a topic at once. The others queue, so that a post to everybody delays no other post.
const AT_ONCE_MAX: usize = 256;
/// How many queued streams wake between two turns of the thread's other tasks.
const TURN_STREAMS: usize = 32;

#[derive(Clone, Copy, Hash)]
pub(super) enum Topic<'t> {
    Channel(&'t ChannelName),
    /// The personal events of one user or group. Only that user, or the group's members, may have this topic.
    User(&'t str),
    Profile(&'t UserName),
    AllProfiles,
    AllPublic,
    /// Every stream has it.
    Team,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct StreamId(usize);

#[derive(Default)]
struct Stream {
    /// Hashes, sorted. A collision only wakes a stream in vain.
    topics: Vec<u64>,
    /// The sequence numbers of the unread events that the stream may want, in order.
    due: VecDeque<Range<u64>>,
    bell: Arc<Notify>,
    is_queued: bool,
}

impl Stream {
    /// `events` must not begin before the last range.
    fn add_due(&mut self, events: Range<u64>) {
        let is_full = self.due.len() >= RANGES_MAX;
        match self.due.back_mut().filter(|last| is_full || events.start <= last.end) {
            Some(last) => last.end = last.end.max(events.end),
            None => self.due.push_back(events),
        }
    }
}

#[derive(Default)]
pub(super) struct Fanout {
    hasher: RandomState,
    streams: Vec<Stream>,
    free: Vec<StreamId>,
    by_topic: Audiences<StreamId>,
    queue: VecDeque<StreamId>,
    /// The sequence number and the topics of each buffered event. It is much faster to read than the events.
    history: VecDeque<(u64, u64)>,
}

impl Fanout {
    pub(super) fn len(&self) -> usize {
        self.streams.len() - self.free.len()
    }

    /// Also returns the `Notify` that wakes the stream.
    pub(super) fn add(&mut self) -> (StreamId, Arc<Notify>) {
        let id = self.free.pop().unwrap_or_else(|| {
            self.streams.push(Stream::default());
            StreamId(self.streams.len() - 1)
        });
        (id, self.streams[id.0].bell.clone())
    }

    pub(super) fn remove(&mut self, id: StreamId) {
        self.set_topics(id, std::iter::empty());
        self.streams[id.0] = Stream::default();
        self.free.push(id);
    }

    pub(super) fn set_topics<'t>(&mut self, id: StreamId, topics: impl Iterator<Item = Topic<'t>>) {
        let new = topics.map(|topic| self.hasher.hash_one(topic)).collect();
        self.by_topic.replace(id, &mut self.streams[id.0].topics, new);
    }

    /// The stream's next range that ends after `position`. Empty if there is none.
    pub(super) fn due(&mut self, id: StreamId, position: u64) -> Range<u64> {
        let due = &mut self.streams[id.0].due;
        while due.pop_front_if(|events| events.end <= position).is_some() {}
        due.front().cloned().unwrap_or_default()
    }

    /// Finds the stream's events anew, from `position` on. The buffer must still have that event.
    pub(super) fn look_back(&mut self, id: StreamId, position: u64) {
        let (stream, mut may_have) = (&mut self.streams[id.0], [false; 4_096]);
        let slot = |topic: &u64| *topic as usize % 4_096;
        stream.topics.iter().for_each(|topic| may_have[slot(topic)] = true);
        stream.due.clear();
        for (sequence, topic) in
            self.history.range(self.history.partition_point(|(sequence, _)| *sequence < position)..)
        {
            if may_have[slot(topic)] && stream.topics.binary_search(topic).is_ok() {
                stream.add_due(*sequence..sequence + 1);
            }
        }
    }

    pub(super) fn forget(&mut self, is_evicted: impl Fn(u64) -> bool) {
        while self.history.pop_front_if(|(sequence, _)| is_evicted(*sequence)).is_some() {}
    }

    /// Wakes all streams, and lets them read every event before `end`.
    pub(super) fn notify_all(&mut self, end: u64) {
        for stream in &mut self.streams {
            stream.due.clear();
            stream.add_due(0..end);
            stream.bell.notify_one();
        }
    }

    /// Tells the streams of the events with these sequence numbers.
    pub(super) fn route<'e>(&mut self, sequences: Range<u64>, event_at: impl Fn(u64) -> Option<&'e FeedEvent>) {
        // A topic is notified once for all its events, because a busy channel may have thousands of streams.
        let mut topics = HashMap::new();
        for (sequence, one) in sequences.filter_map(|sequence| Some((sequence, event_at(sequence)?))) {
            for topic in topics_of(one) {
                let hash = self.hasher.hash_one(topic);
                let (events, is_urgent) = topics.entry(hash).or_insert((sequence..sequence, false));
                events.end = sequence + 1;
                *is_urgent |= !can_wait(&one.event.change, topic);
                self.history.push_back((sequence, hash));
            }
        }
        let (mut topics, is_prompt) = (Vec::from_iter(topics), self.len() <= PROMPT_STREAMS_MAX);
        topics.sort_unstable_by_key(|(_, (events, _))| events.start);
        for (topic, (events, is_urgent)) in topics {
            for (number, id) in self.by_topic.of(topic).enumerate() {
                let stream = &mut self.streams[id.0];
                stream.add_due(events.clone());
                if !is_urgent && !is_prompt {
                    continue;
                }
                if number < AT_ONCE_MAX {
                    stream.bell.notify_one();
                } else if !std::mem::replace(&mut stream.is_queued, true) {
                    self.queue.push_back(*id);
                }
            }
        }
    }

    pub(super) fn has_queue(&self) -> bool {
        !self.queue.is_empty()
    }

    /// Wakes the first streams of the queue. Returns whether more wait.
    pub(super) fn wake_queued(&mut self) -> bool {
        for id in self.queue.drain(..TURN_STREAMS.min(self.queue.len())) {
            let stream = &mut self.streams[id.0];
            stream.is_queued = false;
            stream.bell.notify_one();
        }
        self.has_queue()
    }
}

fn can_wait(change: &Change, topic: Topic<'_>) -> bool {
    matches!(
        (change, topic),
        (Change::ConversationRead { .. }, _)
            | (_, Topic::Profile(_) | Topic::AllProfiles)
            | (Change::UserChanged { .. } | Change::TeamChanged | Change::GroupChanged { .. }, Topic::Team)
    )
}

/// The users whose membership an event changes.
pub(super) fn members_of(change: &Change) -> &[UserName] {
    match change {
        Change::ConversationOpened { members, .. } => members,
        Change::MemberAdded { member, .. } | Change::MemberRemoved { member, .. } => std::slice::from_ref(member),
        _ => &[],
    }
}

/// The person whose profile a stream must follow to get this event, if the stream follows only some people. Events
/// about a guest go to every stream, because a page also warns of guests that it does not show yet.
pub(super) fn person_to_name(one: &FeedEvent) -> Option<&UserName> {
    let Change::UserChanged { user } = &one.event.change else { return None };
    let is_guest = matches!(&one.subject, Subject::Profile(profile) if profile.attributes.reach == Some(Reach::Guest));
    (!is_guest).then_some(user)
}

/// The guest whom this change makes a full member. The `UserChanged` that follows does not show the former role.
pub(super) fn former_guest(change: &Change) -> Option<&UserName> {
    let AccountChange::People { user, act: PeopleAct::ReachSet(Reach::Team) } = change.account()? else { return None };
    Some(user)
}

fn topics_of(one: &FeedEvent) -> impl Iterator<Item = Topic<'_>> {
    let change = &one.event.change;
    let only_for = change.only_for().or_else(|| change.account()?.user());
    let changed = if let Change::UserChanged { user } = change { Some(user) } else { None };
    let users = only_for.into_iter().chain(changed).chain(members_of(change)).chain(&one.concerned);

    let profile = person_to_name(one).map(Topic::Profile);
    let team = if profile.is_some() { Topic::AllProfiles } else { Topic::Team };
    let channel = if only_for.is_none() { Some(change.channel()) } else { None };
    let all = channel.filter(|channel| !channel.is_generated()).map(|_| Topic::AllPublic);
    let channel = channel.map(|channel| if *channel == *ACCOUNTS { team } else { Topic::Channel(channel) });
    let everybody = (former_guest(change).is_some() || change.takes_channel_away()).then_some(Topic::Team);
    users.map(|user| Topic::User(user.as_str())).chain(channel).chain(all).chain(profile).chain(everybody)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::events::tests::feed_event;
    use futures_util::FutureExt;

    fn stream(fanout: &mut Fanout, topics: &[Topic<'_>]) -> (StreamId, Arc<Notify>) {
        let (id, bell) = fanout.add();
        fanout.set_topics(id, topics.iter().copied());
        (id, bell)
    }

    fn route(fanout: &mut Fanout, sequence: u64, change: Change) {
        let one = feed_event(1, change);
        fanout.route(sequence..sequence + 1, |_| Some(&one));
    }

    fn post(channel: &ChannelName) -> Change {
        Change::MessagePosted { channel: channel.clone(), is_first: false }
    }

    fn has_woken((_, bell): &(StreamId, Arc<Notify>)) -> bool {
        bell.notified().now_or_never().is_some()
    }

    #[test]
    fn an_event_wakes_only_its_receivers() {
        let mut fanout = Fanout::default();
        let [ops, dev] = ["ops", "dev"].map(|name| ChannelName::new(name).expect("a name"));
        let topics = [Topic::Channel(&ops), Topic::Channel(&dev), Topic::User("anonymous"), Topic::AllPublic];
        let streams = topics.map(|topic| stream(&mut fanout, &[topic]));
        route(&mut fanout, 7, post(&ops));
        assert_eq!(streams.each_ref().map(has_woken), [true, false, false, true]);
        let read = Change::ConversationRead { channel: ops, reader: UserName::anonymous(), id: Default::default() };
        route(&mut fanout, 8, read);
        assert_eq!(streams.each_ref().map(has_woken), [false, false, true, false]);
        streams.into_iter().for_each(|(id, _)| fanout.remove(id));
        assert_eq!(fanout.by_topic.of(fanout.hasher.hash_one(Topic::AllPublic)).count(), 0);
        assert_eq!(fanout.len(), 0);
    }

    #[test]
    fn a_changed_profile_is_due_only_where_it_is_shown_and_wakes_no_crowd() {
        let mut fanout = Fanout::default();
        let ada = UserName::new("ada").expect("a name");
        for _ in 0..PROMPT_STREAMS_MAX {
            fanout.add();
        }
        let topics = [Topic::User("ada"), Topic::Profile(&ada), Topic::AllProfiles, Topic::Team];
        let streams = topics.map(|topic| stream(&mut fanout, &[topic]));

        route(&mut fanout, 7, Change::UserChanged { user: ada });

        assert_eq!(streams.each_ref().map(has_woken), [true, false, false, false]);
        assert_eq!(streams.map(|(id, _)| fanout.due(id, 0).contains(&7)), [true, true, true, false]);
    }

    #[test]
    fn a_large_audience_wakes_in_turns_and_a_small_one_does_not_wait_for_it() {
        let mut fanout = Fanout::default();
        let [all, ops] = ["all", "ops"].map(|name| ChannelName::new(name).expect("a name"));
        let crowd = Vec::from_iter((0..1_000).map(|_| stream(&mut fanout, &[Topic::Channel(&all)])));
        let last = stream(&mut fanout, &[Topic::Channel(&all), Topic::Channel(&ops)]);
        let woken = || crowd.iter().filter(|one| has_woken(one)).count();
        for round in [10, 20] {
            route(&mut fanout, round, post(&all));
            route(&mut fanout, round + 1, post(&all));
            assert_eq!((woken(), has_woken(&last)), (AT_ONCE_MAX, false));
            assert_eq!(fanout.queue.len(), 1_001 - AT_ONCE_MAX, "a stream queues once");
            route(&mut fanout, round + 2, post(&ops));
            assert!(has_woken(&last));
            assert_eq!(fanout.due(last.0, round), round..round + 3, "it gets the earlier posts first");
            assert!(fanout.wake_queued());
            assert_eq!(woken(), TURN_STREAMS);
            while fanout.wake_queued() {}
            assert_eq!((woken(), has_woken(&last)), (1_000 - AT_ONCE_MAX - TURN_STREAMS, true));
        }
    }
}
