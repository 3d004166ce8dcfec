//! Applies the operations of one log entry. The result depends only on the table and the operations, so all replicas
//! agree.
//!
//! An operation must refuse before its first write. If a bug lets it refuse later, its writes are dropped (S4).

use crate::access;
use crate::ops::outcome::Outcome;
use crate::ops::{Action, effects, rules};
use crate::request::context::Context;
use crate::table::blocks::{NewMessages, Segment};
use crate::table::failure::Failure;
use crate::table::hints::Hints;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::events::Event;
use crate::types::names::UserName;
use crate::types::old_rule::OldRule;
use crate::types::time::Timestamp;
use std::cell::Cell;

thread_local! {
    /// Whether a refusal after a write panics, and so does a new channel that its operation has not declared.
    static IS_STRICT: Cell<bool> = const { Cell::new(cfg!(debug_assertions)) };
}

/// Applies the operations of one log entry in order.
pub struct Applier<'e> {
    version: u16,
    /// The highest timestamp so far, including this entry's operations.
    last: Timestamp,
    messages: NewMessages<'e>,
    events: Vec<Event>,
}

/// The state of an `Applier` before an operation.
struct Savepoint {
    last: Timestamp,
    events: usize,
}

impl<'e> Applier<'e> {
    /// Begins an entry. `last` is the highest timestamp of all earlier entries, and `version` is the cluster version.
    pub fn new(last: Timestamp, version: u16) -> Self {
        Self { version, last, messages: NewMessages::default(), events: Vec::new() }
    }

    /// Makes a refusal after a write panic on this thread, as in a debug build. For the simulator.
    pub fn forbid_late_refusals() {
        IS_STRICT.set(true);
    }

    pub fn apply(
        &mut self,
        store: &mut Overlay<'_>,
        hints: &mut Hints,
        (user, at): (&'e UserName, Timestamp),
        action: &'e Action,
    ) -> Result<Outcome> {
        let (action, wall) = action.untimed();
        let wall = wall.unwrap_or(at);
        // An import uses several consecutive ids, which end at `at`. Even the first one must be new.
        let first = Timestamp(at.0.saturating_sub(action.id_count() - 1));
        let version = self.version;
        let is_newest = first > self.last;
        let savepoint = self.savepoint(store);
        self.last = self.last.max(at);

        let messages = &mut self.messages;
        let events = &mut self.events;
        let applied = access::check_role(store, user, action.right())
            .and_then(|()| rules::check(action, store, user, version))
            .and_then(|()| action.check_limits(store, user, version))
            .and_then(|()| {
                let context = &mut Context { store, messages, hints, events, user, at, wall, version, is_newest };
                let outcome = action.apply(context)?;
                effects::follow(action, context).map(|()| outcome)
            });

        let applied = Failure::separate_fatal(applied)?;
        if let Err(refusal) = &applied
            && !OldRule::RefusalKeepsWrites.holds_in(version)
        {
            let dropped = self.roll_back(&savepoint, store, hints);
            assert!(
                dropped == 0 || !IS_STRICT.get(),
                "an operation refuses before its first write: {refusal:?} of {action:?}"
            );
        }

        if IS_STRICT.get() && !action.may_create_channel() {
            let creates = self.events[savepoint.events..].iter().any(|event| event.change.creates_channel());
            assert!(!creates, "an operation that creates a channel has `NewChannel::Possible`: {action:?}");
        }

        store.release_savepoint();
        Ok(applied.unwrap_or(Outcome::Aborted))
    }

    fn savepoint(&self, store: &mut Overlay<'_>) -> Savepoint {
        store.set_savepoint();
        Savepoint { last: self.last, events: self.events.len() }
    }

    /// Returns the number of dropped writes, messages and events.
    fn roll_back(&mut self, to: &Savepoint, store: &mut Overlay<'_>, hints: &mut Hints) -> usize {
        let dropped = store.roll_back() + self.messages.roll_back_to(to.last) + self.events.drain(to.events..).count();
        if dropped > 0 {
            *hints = Hints::default();
        }
        dropped
    }

    /// Writes the messages of the entry. Returns the segment for the next messages, and the events of the entry.
    pub fn finish(self, store: &mut Overlay<'_>, segment: Segment, hints: &mut Hints) -> (Segment, Vec<Event>) {
        (self.messages.finish(store, segment, hints), self.events)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ops::Post;
    use crate::testing::MemoryTable;
    use crate::types::names::{ChannelName, Text};

    #[test]
    fn a_rolled_back_operation_leaves_nothing_and_keeps_the_earlier_ones() {
        let user = UserName::anonymous();
        let [old, new] = ["old", "new"].map(|name| {
            let channel = ChannelName::new(name).expect("a name");
            Action::from(Post { channel, text: Text::new("hello").expect("a text"), create_channel: true })
        });

        let entry_with = |halfway: Option<&Action>| {
            let table = MemoryTable::default();
            let store = &mut Overlay::new(&table);
            let hints = &mut Hints::default();
            let version = 13;
            let mut applier = Applier::new(Timestamp(0), version);
            applier.apply(store, hints, (&user, Timestamp(1)), &old).expect("applies");
            store.put(b"kept".into(), vec![1]);

            if let Some(action) = halfway {
                let savepoint = applier.savepoint(store);
                let Applier { messages, events, .. } = &mut applier;
                let at = Timestamp(2);
                let context = &mut Context {
                    store,
                    messages,
                    hints,
                    events,
                    user: &user,
                    at,
                    wall: at,
                    version,
                    is_newest: true,
                };
                action.apply(context).expect("applies");
                store.put(b"kept".into(), vec![2]);
                store.delete(b"kept".into());
                applier.roll_back(&savepoint, store, hints);
            }

            // A stale hint would let this post skip the creation of its channel.
            applier.apply(store, hints, (&user, Timestamp(3)), &new).expect("applies");
            (applier.finish(store, Segment::default(), hints), store.pairs(&crate::table::kv::KeyRange::all()))
        };

        assert_eq!(entry_with(Some(&old)), entry_with(None));
        assert_eq!(entry_with(Some(&new)), entry_with(None));
    }
}
