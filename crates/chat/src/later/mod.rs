//! Scheduled messages, and reminders that have a text instead of a message.
//!
//! Each is a record with a timer. When it is due, a gateway sends an ordinary post that carries the record's [`Ticket`].
//! That post is refused unless the record is unchanged, and its apply removes the record. So a message goes out once, and
//! with the rights of that moment. If it is refused, the record stays without a timer, and its author is notified.
//! The post of a repeating reminder also names the next occurrence, and puts the record back with a new revision.

pub mod ops;
pub mod plan;
pub mod reads;

use crate::accounts::{self, attributes, suspension};
use crate::files::uploads;
use crate::inbox::reminders;
use crate::messages::ops::{Post, PostPart, RichPost, Ticket};
use crate::request::context::Context;
use crate::table::counts::Count;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::{Overlay, encode};
use crate::timers::{Task, Timer};
use crate::types::events::PersonalList;
use crate::types::ids::{FileId, ScheduledId};
use crate::types::names::{ChannelName, Text, UserName};
use crate::types::old_rule::OldRule;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use plan::{ReminderPlan, Repeat};
use serde::{Deserialize, Serialize};

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Destination {
    /// With the thread, the files and the extras of the post.
    Conversation(ChannelName, Vec<PostPart>),
    /// The program's own bot writes the text to the user.
    Reminder,
    /// Like `Reminder`, for a text of the program. No list shows it.
    Notice,
    /// A reminder that repeats, or is for a conversation.
    Planned(Box<ReminderPlan>),
    /// A notice that the message of a due reminder was deleted in this conversation. The gateway words it.
    LostReminder(ChannelName),
}

/// Why a message was not sent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Unsent {
    /// The code of the refusal.
    pub code: String,
    pub detail: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scheduled {
    /// The timestamp of its `ScheduleMessage`.
    pub id: ScheduledId,
    /// The timestamp of its last change.
    pub revision: Timestamp,
    pub due_at: Timestamp,
    pub text: Text,
    pub destination: Destination,
    pub unsent: Option<Unsent>,
}

fn key(user: &UserName, id: ScheduledId) -> Vec<u8> {
    compose(Family::Scheduled, &[user.as_str()], Some(id.0.0))
}

fn all_of(user: &UserName, after: Option<ScheduledId>) -> KeyRange {
    under(&compose(Family::Scheduled, &[user.as_str()], None), after.map(|id| key(user, id)))
}

pub(crate) fn count(user: &UserName) -> Count {
    Count::of("later", user.as_str())
}

fn require_known(store: &Overlay<'_>, user: &UserName, id: ScheduledId) -> Result<Scheduled, Failure> {
    Ok(store.read(&key(user, id))?.ok_or(Refusal::ScheduledNotFound(id))?)
}

/// The record, if it is as the ticket's maker has read it.
fn require_current(store: &Overlay<'_>, ticket: &Ticket) -> Result<Scheduled, Failure> {
    let found = require_known(store, &ticket.user, ticket.id)?;
    if found.revision == ticket.revision { Ok(found) } else { Err(Refusal::ChangedMeanwhile.into()) }
}

/// A ticket must be current, and its author must not be suspended. A post names a later occurrence exactly if its ticket's record repeats.
pub(crate) fn check_post(store: &Overlay<'_>, post: &RichPost) -> Result<(), Failure> {
    let record = post.ticket().map(|ticket| require_current(store, ticket)).transpose()?;
    if let Some((ticket, record)) = post.ticket().zip(record.as_ref())
        && record.destination.channel().is_some()
    {
        require(!suspension::exists(store, &ticket.user)?, Refusal::Unauthenticated)?;
    }

    let fits = match record.filter(|record| record.destination.repeat().is_some()) {
        Some(record) => post.next_occurrence() > Some(record.due_at),
        None => post.next_occurrence().is_none(),
    };
    require(fits, Refusal::ChangedMeanwhile)
}

impl Destination {
    /// The conversation in which the author posts. `None` if the program's own bot writes to the author.
    pub fn channel(&self) -> Option<&ChannelName> {
        match self {
            Self::Conversation(channel, _) => Some(channel),
            Self::Planned(plan) => plan.channel.as_ref(),
            Self::Reminder | Self::Notice | Self::LostReminder(_) => None,
        }
    }

    pub fn repeat(&self) -> Option<&Repeat> {
        if let Self::Planned(plan) = self { plan.repeat.as_ref() } else { None }
    }

    /// Whether the program has scheduled it, and not the user.
    pub fn is_notice(&self) -> bool {
        matches!(self, Self::Notice | Self::LostReminder(_))
    }

    pub fn is_own_reminder(&self) -> bool {
        self.channel().is_none() && !self.is_notice()
    }

    pub fn parts(&self) -> &[PostPart] {
        match self {
            Self::Conversation(_, parts) => parts,
            Self::Reminder | Self::Notice | Self::Planned(_) | Self::LostReminder(_) => &[],
        }
    }

    pub fn files(&self) -> impl Iterator<Item = FileId> {
        self.parts().iter().flat_map(|part| if let PostPart::Files(ids) = part { &ids[..] } else { &[] }).copied()
    }

    fn post(&self, channel: ChannelName, text: Text) -> RichPost {
        RichPost { post: Post { channel, text, create_channel: false }.into(), with: self.parts().to_vec() }
    }
}

impl Scheduled {
    pub fn ticket(&self, user: &UserName) -> Ticket {
        Ticket { user: user.clone(), id: self.id, revision: self.revision }
    }

    /// The post that sends this user's record.
    pub fn post(&self, user: &UserName, channel: ChannelName, text: Text) -> RichPost {
        let mut post = self.destination.post(channel, text);
        post.with.push(PostPart::Scheduled(self.ticket(user)));
        post
    }

    fn timer(&self, user: &UserName) -> Timer {
        Timer { due_at: self.due_at, task: Task::Send(user.clone(), self.id) }
    }

    fn put(&self, store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
        if self.unsent.is_none() {
            self.timer(user).start(store);
        }
        store.put(key(user, self.id), encode(self));
        count(user).add(store, 1)
    }

    /// Leaves the files alone.
    fn remove_record(&self, store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
        self.timer(user).cancel(store);
        store.delete(key(user, self.id));
        count(user).add(store, -1)
    }

    fn remove(&self, store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
        self.destination.files().try_for_each(|id| uploads::remove_held(store, id))?;
        self.remove_record(store, user)
    }
}

/// Runs after the post that carries this ticket.
pub(crate) fn sent(context: &mut Context<'_, '_, '_>, ticket: &Ticket, next: Option<Timestamp>) -> Result<(), Failure> {
    let user = &ticket.user;
    let old = require_current(context.store, ticket)?;
    old.remove_record(context.store, user)?;

    if !context.replays(OldRule::NoDueReminders) && old.destination.is_own_reminder() {
        reminders::mark_post_as_due(context, user)?;
    }
    if let Some(due_at) = next {
        Scheduled { revision: context.at, due_at, ..old }.put(context.store, user)?;
    }
    context.emit_list(user, PersonalList::Later);
    Ok(())
}

fn can_notify(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(accounts::has_accounts(store)? && !attributes::is_bot(store, user)?)
}

/// Fires the reminder of a message. If the message was deleted, a notice takes its place.
pub(crate) fn remind(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    id: Timestamp,
    due_at: Timestamp,
) -> Result<()> {
    reminders::fire(context, user, id)?;
    if context.replays(OldRule::NoDueReminders) {
        return Ok(());
    }

    let Some(channel) = reminders::unsave_if_deleted(context.store, user, id)? else { return Ok(()) };
    let is_enabled = accounts::find(context.store, user)?.is_some_and(|account| !account.is_disabled);
    // Only the newest timestamp is a free id.
    if context.is_newest && is_enabled && can_notify(context.store, user)? {
        let at = context.at;
        let destination = Destination::LostReminder(channel);
        Scheduled { id: ScheduledId(at), revision: at, due_at, text: Text::deleted(), destination, unsent: None }
            .put(context.store, user)?;
    }
    Ok(())
}

/// Keeps the messages that a thief may have scheduled as unsent ones, which only their author can schedule again.
pub(crate) fn return_all_of_stolen(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    for old in context.store.records::<Scheduled>(&all_of(user, None))? {
        if old.destination.channel().is_some() && old.unsent.is_none() {
            old.remove_record(context.store, user)?;
            let unsent =
                Unsent { code: "account_stolen".into(), detail: "somebody else may have used your account".into() };
            Scheduled { revision: context.at, unsent: Some(unsent), ..old }.put(context.store, user)?;
            context.emit_list(user, PersonalList::Later);
        }
    }
    Ok(())
}

/// Runs when an account's access ends.
pub(crate) fn remove_all(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    store.records::<Scheduled>(&all_of(user, None))?.iter().try_for_each(|one| one.remove(store, user))
}

#[cfg(test)]
mod reminder_tests;
#[cfg(test)]
mod tests;
