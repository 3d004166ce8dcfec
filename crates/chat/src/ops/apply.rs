//! Applies the operations of one log entry. The result depends only on the table and the operations, so all replicas
//! agree.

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
use crate::types::time::Timestamp;

/// Applies the operations of one log entry in order.
pub struct Applier<'e> {
    version: u16,
    /// The highest timestamp so far, including this entry's operations.
    last: Timestamp,
    messages: NewMessages<'e>,
    events: Vec<Event>,
}

impl<'e> Applier<'e> {
    /// Begins an entry. `last` is the highest timestamp of all earlier entries, and `version` is the cluster version.
    pub fn new(last: Timestamp, version: u16) -> Self {
        Self { version, last, messages: NewMessages::default(), events: Vec::new() }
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
        Ok(Failure::separate_fatal(applied)?.unwrap_or(Outcome::Aborted))
    }

    /// Writes the messages of the entry. Returns the segment for the next messages, and the events of the entry.
    pub fn finish(self, store: &mut Overlay<'_>, segment: Segment, hints: &mut Hints) -> (Segment, Vec<Event>) {
        (self.messages.finish(store, segment, hints), self.events)
    }
}
