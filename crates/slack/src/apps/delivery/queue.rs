//! The unfinished events of one receiver, and the time of each one's next try. It does no I/O, and reads no clock.
//!
//! Not here: the pauses (`retries.rs`), and whether the app can take a try now (`breaker.rs`, `../unacknowledged.rs`).

use super::retries::{Reason, RetryState, Stage};
use super::scheduler::Scheduler;
use lockstep_chat::{ChannelName, UserName};
use lockstep_gateway::limits::fair_map::FairMap;
use lockstep_protocol::feed::FeedEvent;
use lockstep_protocol::ids::Timestamp;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::rc::Rc;
use std::time::{Duration, Instant};

/// Reading stops at this many unfinished events.
pub(crate) const EVENTS_MAX: usize = 25_000;
/// From this many unfinished events on, each conversation has only its quota. So a failing one cannot fill the queue.
const CROWDED: usize = 20_000;
const QUOTA: usize = 50;
/// A user's part of the slots beyond `CROWDED`, in all conversations together, and of the late events.
const USER_QUOTA: usize = 1_000;
/// Beyond this many late events, some are given up. Bolt never acknowledges an event without a listener.
const LATE_MAX: usize = 10_000;
/// Even then an event stays late for this time, so that a short fault of a busy app loses nothing.
const LATE_FOR_MIN: Duration = Duration::from_secs(600);
/// An older payload is read again, because rights and texts may have changed.
const FRESH_FOR: Duration = Duration::from_secs(2);

pub(crate) struct Event {
    pub(crate) id: u64,
    pub(crate) payload: String,
    /// Without its message, so that a waiting event takes little memory.
    pub(crate) change: Rc<FeedEvent>,
}

/// One try of an event. The caller ends it with `fail`, `postpone` or `remove`.
pub(crate) struct Attempt {
    pub(crate) id: u64,
    pub(crate) change: Rc<FeedEvent>,
    /// None if the event must be read again.
    pub(crate) payload: Option<String>,
    pub(super) retries: RetryState,
    pub(super) is_stored: bool,
}

struct Pending {
    id: u64,
    change: Rc<FeedEvent>,
    /// With the time of its reading. Only an event that is due at once has it, which bounds the memory.
    payload: Option<(String, Instant)>,
    retries: RetryState,
    /// None during a try, and before its turn.
    due: Option<(Stage, Instant)>,
    is_stored: bool,
}

/// Events have numbers in the order of their arrival.
#[derive(Default)]
pub(crate) struct Queue {
    events: BTreeMap<u64, Pending>,
    numbers: HashMap<u64, u64>,
    added: u64,
    /// How many events each conversation has, late ones included.
    counts: HashMap<ChannelName, usize>,
    /// The events that have entered a crowded queue within the quota of their conversation.
    reserve: FairMap<UserName, u64, ()>,
    /// For each stage: the times of the next tries, with the events' numbers.
    due: [BTreeSet<(Instant, u64)>; 3],
    /// The events that are not late. None if no event waits for an earlier one, because a socket keeps their order.
    scheduler: Option<Scheduler>,
    /// When each late event became late.
    late: FairMap<UserName, u64, Instant>,
    /// The numbers of the late events that the store lacks.
    unsaved: BTreeSet<u64>,
    /// The ids of finished events that the store may still have.
    obsolete: BTreeSet<u64>,
}

impl Queue {
    /// A queue in which an event waits for the earlier ones of its conversation, unless those are late.
    pub(super) fn by_conversation() -> Self {
        Self { scheduler: Some(Scheduler::default()), ..Self::default() }
    }

    pub(crate) fn count(&self) -> usize {
        self.events.len()
    }

    pub(super) fn is_full(&self) -> bool {
        self.count() >= EVENTS_MAX || self.scheduler.as_ref().is_some_and(Scheduler::is_full)
    }

    pub(super) fn has_space(&self, conversation: &ChannelName, user: &UserName) -> bool {
        self.count() < CROWDED || (self.is_below_quota(conversation) && self.reserve.count_of(user) < USER_QUOTA)
    }

    fn is_below_quota(&self, conversation: &ChannelName) -> bool {
        self.counts.get(conversation).is_none_or(|count| *count < QUOTA)
    }

    /// Whether each event has a time for its next try, so that no try is under way.
    pub(super) fn is_idle(&self) -> bool {
        self.due.iter().map(BTreeSet::len).sum::<usize>() == self.count()
    }

    pub(super) fn is_stored(&self, id: u64) -> bool {
        self.numbers.get(&id).and_then(|number| self.events.get(number)).is_some_and(|event| event.is_stored)
    }

    pub(crate) fn oldest(&self) -> Option<u64> {
        self.events.values().next().map(|event| event.id)
    }

    /// The oldest event with a try under way. Late events come last.
    pub(super) fn oldest_under_way(&self) -> Option<u64> {
        let under_way = self.events.values().filter(|event| event.due.is_none());
        under_way.min_by_key(|event| event.retries.stage() == Stage::Late).map(|event| event.id)
    }

    pub(super) fn next_due(&self, stage: Stage) -> Option<Instant> {
        self.due[stage as usize].first().map(|(at, _)| *at)
    }

    /// Returns no number for a known event.
    fn next_number(&mut self, id: u64) -> Option<u64> {
        if self.numbers.contains_key(&id) {
            return None;
        }
        self.added += 1;
        Some(self.added)
    }

    fn insert(&mut self, number: u64, pending: Pending) {
        let event = &pending.change.event;
        if self.count() >= CROWDED && self.is_below_quota(event.change.channel()) {
            self.reserve.insert(event.user.clone(), number, ());
        }

        *self.counts.entry(event.change.channel().clone()).or_default() += 1;
        self.numbers.insert(pending.id, number);
        self.events.insert(number, pending);
    }

    pub(crate) fn add(&mut self, Event { id, payload, change }: Event, now: Instant) {
        let Some(number) = self.next_number(id) else { return };
        let begins = match &mut self.scheduler {
            Some(scheduler) => scheduler.enter(number, change.event.change.channel(), &change.event.user),
            None => true,
        };

        let payload = begins.then_some((payload, now));
        let event = Pending { id, change, payload, retries: RetryState::default(), due: None, is_stored: false };
        self.insert(number, event);
        if begins {
            self.schedule(number, Some((Stage::First, now)));
        }
    }

    /// Adds a late event from the store. It is due at once.
    pub(super) fn restore(&mut self, id: u64, change: Rc<FeedEvent>, now: Instant) {
        let Some(number) = self.next_number(id) else { return };
        self.late.insert(change.event.user.clone(), number, now);

        let event = Pending { id, change, payload: None, retries: RetryState::late(), due: None, is_stored: true };
        self.insert(number, event);
        self.schedule(number, Some((Stage::Late, now)));
    }

    fn schedule(&mut self, number: u64, due: Option<(Stage, Instant)>) {
        let Some(event) = self.events.get_mut(&number) else { return };
        if let Some((stage, at)) = std::mem::replace(&mut event.due, due) {
            self.due[stage as usize].remove(&(at, number));
        }
        if let Some((stage, at)) = due {
            self.due[stage as usize].insert((at, number));
        }
    }

    /// Begins the try that has been due for the longest time in this stage. So conversations take turns.
    pub(crate) fn take(&mut self, stage: Stage, now: Instant) -> Option<Attempt> {
        let &(_, number) = self.due[stage as usize].first().filter(|(at, _)| *at <= now)?;
        self.schedule(number, None);
        let Pending { id, change, payload, retries, is_stored, .. } = self.events.get_mut(&number)?;
        let payload = payload.take().filter(|(_, read_at)| now <= *read_at + FRESH_FOR).map(|(text, _)| text);
        Some(Attempt { id: *id, change: change.clone(), payload, retries: *retries, is_stored: *is_stored })
    }

    fn under_way(&mut self, id: u64) -> Option<(u64, &mut Pending)> {
        let number = *self.numbers.get(&id)?;
        Some((number, self.events.get_mut(&number).filter(|event| event.due.is_none())?))
    }

    /// Ends a try without counting it.
    pub(crate) fn postpone(&mut self, id: u64, until: Instant) {
        let Some((number, event)) = self.under_way(id) else { return };
        let stage = event.retries.stage();
        self.schedule(number, Some((stage, until)));
    }

    /// Ends a try, and begins the pause at `from`. Returns false if the caller must give the event up.
    pub(crate) fn fail(&mut self, id: u64, reason: Reason, from: Instant, wall: Timestamp) -> bool {
        let Some((number, event)) = self.under_way(id) else { return true };
        let age = Duration::from_micros(wall.0.saturating_sub(event.change.event.at.0));
        let Some(pause) = event.retries.fail(id, reason, age) else { return false };
        let stage = event.retries.stage();
        let user = event.change.event.user.clone();
        self.schedule(number, Some((stage, from + pause)));
        if stage == Stage::Late && self.late.get(&number).is_none() {
            self.late.insert(user, number, from);
            self.unsaved.insert(number);
            self.obsolete.remove(&id);
            self.leave_conversation(number, from);
        }
        true
    }

    /// Lets the next events of the conversation and of the user begin.
    fn leave_conversation(&mut self, number: u64, now: Instant) -> Option<()> {
        let channel = self.events.get(&number)?.change.event.change.channel();
        for next in self.scheduler.as_mut()?.leave(number, channel) {
            self.schedule(next, Some((Stage::First, now)));
        }
        Some(())
    }

    pub(crate) fn remove(&mut self, id: u64, now: Instant) {
        let Some(number) = self.numbers.remove(&id) else { return };
        self.schedule(number, None);
        self.leave_conversation(number, now);
        if let Some(event) = self.events.remove(&number) {
            self.count_out(event.change.event.change.channel());
        }
        self.reserve.remove(&number);
        self.unsaved.remove(&number);
        if self.late.remove(&number).is_some() {
            self.obsolete.insert(id);
        }
    }

    fn count_out(&mut self, conversation: &ChannelName) {
        match self.counts.get_mut(conversation) {
            Some(count) if *count > 1 => *count -= 1,
            Some(_) | None => drop(self.counts.remove(conversation)),
        }
    }

    /// The id of a late event to give up, if there are more than `LATE_MAX`. The user with the most loses first.
    ///
    /// An event stays for at least `LATE_FOR_MIN`. While that protects this user's events, the oldest event of all is
    /// given up only if the other users together have more than `LATE_MAX`.
    pub(super) fn surplus(&self, now: Instant) -> Option<u64> {
        let count = self.late.entries().len();
        if count <= LATE_MAX {
            return None;
        }

        let oldest = if count - self.late.count_of_largest() > LATE_MAX { self.late.oldest() } else { None };
        let mut candidates = self.late.next_to_drop(USER_QUOTA).into_iter().chain(oldest).copied();
        let number =
            candidates.find(|number| self.late.get(number).is_some_and(|since| now >= *since + LATE_FOR_MIN))?;
        self.events.get(&number).map(|event| event.id)
    }

    /// Begins again for another socket: in their order with the events that are not late. No try counts.
    pub(super) fn restart(&mut self, now: Instant) {
        let stage_of = |(number, event): (&u64, &Pending)| match event.retries.stage() {
            Stage::First | Stage::Quick => Some((*number, Stage::First)),
            Stage::Late => event.due.is_none().then_some((*number, Stage::Late)),
        };
        for (number, stage) in Vec::from_iter(self.events.iter().filter_map(stage_of)) {
            self.schedule(number, Some((stage, now)));
        }
    }

    /// The late events that the store lacks, with their ids.
    pub(super) fn unsaved(&self) -> impl Iterator<Item = (u64, &FeedEvent)> {
        self.unsaved.iter().filter_map(|number| self.events.get(number)).map(|event| (event.id, &*event.change))
    }

    /// Returns false if the event has ended meanwhile.
    pub(super) fn note_stored(&mut self, id: u64) -> bool {
        let Some(number) = self.numbers.get(&id).filter(|number| self.unsaved.remove(number)) else { return false };
        self.events.get_mut(number).map(|event| event.is_stored = true).is_some()
    }

    /// The ids of finished events that the store may still have. The caller removes them.
    pub(crate) fn obsolete(&mut self) -> &mut BTreeSet<u64> {
        &mut self.obsolete
    }
}

#[cfg(test)]
pub(crate) mod tests;
