//! The context in which an operation is applied.

use crate::request::operation::Done;
use crate::table::blocks::{self, NewMessages};
use crate::table::failure::{Failure, require};
use crate::table::hints::Hints;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::audit::AccountChange;
use crate::types::events::{Change, Event, PersonalList};
use crate::types::feature::Feature;
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::people::PeopleAct;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;

/// The context in which one operation is applied.
pub struct Context<'t, 'k, 'e> {
    /// The table, with the changes of the operations before this one.
    pub store: &'t mut Overlay<'k>,
    /// The new messages of this entry. They are written after its last operation.
    pub(crate) messages: &'t mut NewMessages<'e>,
    pub(crate) hints: &'t mut Hints,
    pub(crate) events: &'t mut Vec<Event>,
    /// The caller.
    pub user: &'e UserName,
    /// The timestamp of the operation. For a post, this is the message id.
    pub at: Timestamp,
    /// The time that people see. It differs from `at` only while ids are ahead of the primary's clock.
    pub wall: Timestamp,
    /// The cluster version.
    pub version: u16,
    /// Whether `at` is higher than all earlier timestamps. Only then may it become a message id. The primary
    /// ensures this. The check keeps a faulty entry from overwriting messages.
    pub(crate) is_newest: bool,
}

impl Context<'_, '_, '_> {
    pub(crate) fn has(&self, feature: Feature) -> bool {
        feature.is_in(self.version)
    }

    /// Whether the operation is from an old log entry that follows this rule. It is false in a cluster that serves.
    pub(crate) fn replays(&self, rule: OldRule) -> bool {
        rule.holds_in(self.version)
    }

    /// Aborts an operation whose timestamp cannot become an id. Clients never see a refusal of `apply`.
    pub(crate) fn require_newest(&self) -> Result<(), Failure> {
        require(self.is_newest, Refusal::NothingToChange(self.at))
    }

    /// The result of an operation that has nothing more to report.
    pub(crate) fn done(&self) -> Done {
        Done { at: self.at }
    }

    /// Emits an event for clients.
    pub(crate) fn emit(&mut self, change: Change) {
        self.emit_by(self.user, change);
    }

    /// For an operation that acts for several users.
    pub(crate) fn emit_by(&mut self, user: &UserName, change: Change) {
        if !self.replays(OldRule::NoEvents) {
            self.events.push(Event { at: self.at, user: user.clone(), change });
        }
    }

    /// The events that this operation has emitted so far.
    pub(crate) fn own_events(&self) -> &[Event] {
        &self.events[self.events.iter().rposition(|event| event.at != self.at).map_or(0, |last| last + 1)..]
    }

    /// Tells the user's devices to read a list again.
    pub(crate) fn emit_list(&mut self, user: &UserName, list: PersonalList) {
        self.emit(Change::ListChanged { user: user.clone(), list });
    }

    /// Makes the user's streams read their rights again.
    pub(crate) fn emit_rights_of(&mut self, user: &UserName) {
        self.emit(Change::Account(AccountChange::People { user: user.clone(), act: PeopleAct::RightsChanged }));
    }

    /// The newest message of a channel, including the posts of this entry.
    pub(crate) fn last_message(&self, channel: &ChannelName) -> Result<Option<Timestamp>> {
        match self.messages.last(channel) {
            Some(id) => Ok(Some(id)),
            None => blocks::newest(self.store.kv(), channel, None),
        }
    }
}
