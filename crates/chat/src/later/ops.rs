//! Schedule a message, change it, and return it to its author.

use super::{Destination, Scheduled, Unsent, can_notify, count, require_current, require_known};
use crate::accounts;
use crate::files::uploads;
use crate::messages::grant;
use crate::messages::ops::{PostPart, Ticket};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach::Reader;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::overlay::{Overlay, encode};
use crate::types::events::PersonalList;
use crate::types::ids::ScheduledId;
use crate::types::names::{ChannelName, Text, UserName};
use crate::types::old_rule::OldRule;
use crate::types::refusal::{Kept, Refusal};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const SCHEDULED_MAX: u32 = 500;

/// The timestamp of the operation becomes the id. A message must be one that the caller could post now.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ScheduleMessage {
    pub due_at: Timestamp,
    pub text: Text,
    /// Boxed to keep `Action` small.
    pub destination: Box<Destination>,
}

impl ScheduleMessage {
    fn check_grant(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<(), Failure> {
        match &*self.destination {
            Destination::Conversation(channel, parts) => grant::check_post(store, reader, channel, parts),
            Destination::Reminder | Destination::Notice | Destination::Planned(_) | Destination::LostReminder(_) => {
                Err(Refusal::TokenTooWeak.into())
            }
        }
    }

    fn channel_mut(&mut self) -> Option<&mut ChannelName> {
        match &mut *self.destination {
            Destination::Conversation(channel, _) => Some(channel),
            Destination::Planned(plan) => plan.channel.as_mut(),
            Destination::Reminder | Destination::Notice | Destination::LostReminder(_) => None,
        }
    }
}

impl Operation for ScheduleMessage {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Checked(Self::check_grant);
    const FULL_DISK: FullDisk<Self> = FullDisk::AsText;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Sometimes(Self::channel_mut);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.text.as_str().len() + encode(&self.destination).len()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ScheduleMessage", self)
    }

    fn right(&self) -> Right<'_> {
        match &*self.destination {
            Destination::Conversation(channel, _) => Right::Post(channel),
            Destination::Reminder | Destination::Planned(_) => Right::Write,
            Destination::Notice | Destination::LostReminder(_) => Right::Operator,
        }
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let cannot_wait =
            |part: &PostPart| matches!(part, PostPart::Next(_) | PostPart::Poll(_) | PostPart::SourceText(_));
        require(!self.destination.parts().iter().any(cannot_wait), Refusal::TokenTooWeak)?;

        match self.destination.channel() {
            Some(channel) => {
                self.destination.post(channel.clone(), self.text.clone()).validate(store, user)?;
            }
            None => accounts::require_accounts(store)?,
        }
        // An operation before this one may have ended the caller's access, with all of the caller's records.
        require(!accounts::find(store, user)?.is_some_and(|account| account.is_disabled), Refusal::Unauthenticated)?;
        for id in self.destination.files() {
            require(store.has(&keys::unattached_file(id))?, Refusal::FileTaken(id))?;
        }
        count(user).require_below(store, SCHEDULED_MAX, Kept::Scheduled).map(|()| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let user = context.user;
        let at = context.at;
        self.validate(context.store, user)?;
        context.require_newest()?;
        self.destination.files().try_for_each(|id| uploads::hold(context.store, id, user))?;
        let Self { due_at, text, mut destination } = self.clone();
        if let Destination::Conversation(_, parts) = &mut *destination {
            // The mark belongs to this request. The later post must not count as its repeat.
            for part in parts.extract_if(.., |part| matches!(part, PostPart::Once(_))) {
                let PostPart::Once(once) = part else { continue };
                once.record(context.store, user, at)?;
            }
        }
        Scheduled { id: ScheduledId(at), revision: at, due_at, text, destination: *destination, unsent: None }
            .put(context.store, user)?;
        context.emit_list(user, PersonalList::Later);
        Ok(context.done())
    }
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ScheduledChange {
    /// A new time also gives a message that was not sent another try.
    Edit { text: Option<Text>, due_at: Option<Timestamp> },
    /// Also removes its files.
    Delete,
}

/// Changes one of the caller's scheduled messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeScheduled {
    pub id: ScheduledId,
    /// Boxed to keep `Action` small.
    pub change: Box<ScheduledChange>,
}

impl Operation for ChangeScheduled {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        if let ScheduledChange::Edit { text: Some(text), .. } = &*self.change { text.as_str().len() } else { 0 }
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ChangeScheduled", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        require_known(store, user, self.id).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let user = context.user;
        let old = require_known(context.store, user, self.id)?;
        match (*self.change).clone() {
            ScheduledChange::Delete => old.remove(context.store, user)?,
            ScheduledChange::Edit { text, due_at } => {
                old.remove_record(context.store, user)?;
                let unsent = if due_at.is_some() { None } else { old.unsent };
                let text = text.unwrap_or(old.text);
                let due_at = due_at.unwrap_or(old.due_at);
                Scheduled { revision: context.at, due_at, text, unsent, ..old }.put(context.store, user)?;
            }
        }
        context.emit_list(user, PersonalList::Later);
        Ok(context.done())
    }
}

/// Ends the timer of a message whose post was refused, and schedules a notice for its author.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReturnScheduled {
    /// Boxed to keep `Action` small.
    pub ticket: Box<Ticket>,
    pub unsent: Box<Unsent>,
    pub notice: Text,
}

impl Operation for ReturnScheduled {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ReturnScheduled", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        require_current(store, &self.ticket).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let user = &self.ticket.user;
        let at = context.at;
        let old = require_current(context.store, &self.ticket)?;
        context.require_newest()?;
        old.remove_record(context.store, user)?;
        if can_notify(context.store, user)?
            && matches!(old.destination, Destination::Conversation(..) | Destination::Planned(_))
        {
            let text = self.notice.clone();
            let notice =
                Scheduled { id: ScheduledId(at), revision: at, text, destination: Destination::Notice, ..old.clone() };
            // A restore returns a message before its time.
            let due_at = if context.replays(OldRule::NoticeWaitsForDueTime) { old.due_at } else { old.due_at.min(at) };
            Scheduled { unsent: None, due_at, ..notice }.put(context.store, user)?;
        }
        if !old.destination.is_notice() {
            Scheduled { revision: at, unsent: Some((*self.unsent).clone()), ..old }.put(context.store, user)?;
        }
        context.emit_list(user, PersonalList::Later);
        Ok(context.done())
    }
}
