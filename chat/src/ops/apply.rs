//! Applies the operations of one log entry. The result depends only on the table and the operations, so all replicas
//! agree.

use crate::messages::NewMessages;
use crate::{
    AccountChange, Action, Change, ChannelName, Event, Failure, GUARDS_SINCE, Hints, Outcome, Overlay, Result, Segment,
    Timestamp, UserName, audit, events, messages, rights,
};

/// Applies the operations of one log entry in order.
pub struct Applier<'e> {
    version: u16,
    /// The highest timestamp so far, including this entry's operations.
    last: Timestamp,
    messages: NewMessages<'e>,
    events: Vec<Event>,
}

/// The context in which one operation is applied.
pub struct Context<'t, 'k, 'e> {
    /// The table, with the changes of the operations before this one.
    pub store: &'t mut Overlay<'k>,
    /// The new messages of this entry. They are written after its last operation.
    pub(crate) messages: &'t mut NewMessages<'e>,
    pub(crate) hints: &'t mut Hints,
    events: &'t mut Vec<Event>,
    /// The caller.
    pub user: &'e UserName,
    /// The timestamp of the operation. For a post, this is the message id.
    pub at: Timestamp,
    /// The cluster version.
    pub version: u16,
    /// Whether `at` is higher than all earlier timestamps. Only then may it become a message id. The primary
    /// ensures this. The check keeps a faulty entry from overwriting messages.
    pub is_newest: bool,
}

impl Context<'_, '_, '_> {
    /// Whether the cluster version has reached [`GUARDS_SINCE`].
    pub(crate) fn has_guards(&self) -> bool {
        self.version >= GUARDS_SINCE
    }

    /// Emits an event for clients.
    pub(crate) fn emit(&mut self, change: Change) {
        if self.version >= events::SINCE {
            self.events.push(Event { at: self.at, user: self.user.clone(), change });
        }
    }

    /// The newest message of a channel, including the posts of this entry.
    pub(crate) fn last_message(&self, channel: &ChannelName) -> Result<Option<Timestamp>> {
        match self.messages.last(channel) {
            Some(id) => Ok(Some(id)),
            None => messages::newest(self.store.kv(), channel, None),
        }
    }

    /// Finishes an account operation: adds the change to the audit trail, and emits an event for gateways.
    pub(crate) fn audit_and_emit(&mut self, change: AccountChange) -> Result<Outcome, Failure> {
        audit::add(self, change.clone())?;
        self.emit(Change::Account(change));
        Ok(Outcome::Done(self.at))
    }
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
        // An import uses several consecutive ids, which end at `at`. Even the first one must be new.
        let first = Timestamp(at.0.saturating_sub(action.id_count() - 1));
        let (version, is_newest) = (self.version, first > self.last);
        self.last = self.last.max(at);
        let (messages, events) = (&mut self.messages, &mut self.events);
        let applied = rights::check_role(store, user, action.right())
            .and_then(|()| if version >= GUARDS_SINCE { action.check_limits(store, user) } else { Ok(()) })
            .and_then(|()| action.apply(&mut Context { store, messages, hints, events, user, at, version, is_newest }));
        Ok(Failure::separate_fatal(applied)?.unwrap_or(Outcome::Aborted))
    }

    /// Writes the messages of the entry. Returns the segment for the next messages, and the events of the entry.
    pub fn finish(self, store: &mut Overlay<'_>, segment: Segment, hints: &mut Hints) -> (Segment, Vec<Event>) {
        (self.messages.finish(store, segment, hints), self.events)
    }
}
