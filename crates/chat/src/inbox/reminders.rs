//! Reminders. A reminder is a saved message with a timer. When it fires, the message is new until the user marks it as done.

use super::ops::thread_of;
use super::rules::{Item, Reason};
use super::sources::{newest_in, readable};
use super::{keys, marks};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys::id_of;
use crate::table::kv::{Direction, Result};
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::{notes, scan};
use crate::timers::{Task, Timer};
use crate::types::events::{Change, PersonalList};
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::{Kept, Refusal};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const REMINDERS_MAX: usize = 1_000;

pub(super) fn timer(user: &UserName, id: Timestamp, due_at: Timestamp) -> Timer {
    Timer { due_at, task: Task::Remind(user.clone(), id) }
}

/// Removes the user's waiting reminder of a message, if there is one.
pub(super) fn cancel(context: &mut Context<'_, '_, '_>, user: &UserName, id: Timestamp) -> Result<()> {
    let key = keys::reminders(user).key(id);
    if let Some(due_at) = context.store.read(&key)? {
        timer(user, id, due_at).cancel(context.store);
        marks::set(context.store, id, key, None)?;
        context.emit_list(user, PersonalList::Later);
    }
    Ok(())
}

/// Takes a reminder that has fired out of the inbox.
pub(super) fn dismiss(store: &mut Overlay<'_>, user: &UserName, id: Timestamp) -> Result<()> {
    marks::set(store, id, keys::reminded(user).key(id), None)
}

/// The item of a reminder that has fired. `None` if the message is deleted, or the user may no longer read it.
pub(super) fn item(store: &Overlay<'_>, user: &UserName, id: Timestamp) -> Result<Option<Item>> {
    let Some(channel) = readable(store, user, id)? else { return Ok(None) };
    let notes = notes::of(store, &channel, id)?;
    let item = Item { id, channel, reason: Reason::Reminder, thread: notes::thread(&notes), is_from_edit: false };
    Ok((!notes::is_deleted(&notes)).then_some(item))
}

/// The message may have expired since.
pub(crate) fn fire(context: &mut Context<'_, '_, '_>, user: &UserName, id: Timestamp) -> Result<()> {
    cancel(context, user, id)?;
    if let Some(Item { channel, .. }) = item(context.store, user, id)? {
        marks::set(context.store, id, keys::reminded(user).key(id), Some(encode(&context.at)))?;
        context.emit(Change::ItemArrived { user: user.clone(), channel, arrived_at: context.at });
    }
    Ok(())
}

/// Makes the message of this operation a reminder that has fired. The message itself causes the notification.
pub(crate) fn mark_post_as_due(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    let id = context.at;
    marks::set(context.store, id, keys::reminded(user).key(id), Some(encode(&id)))?;
    marks::set_saved(context.store, user, id, true)?;
    context.emit(Change::InboxChanged { user: user.clone() });
    Ok(())
}

/// Returns the conversation of the deleted message. `None` also if the user may no longer read it.
pub(crate) fn unsave_if_deleted(
    store: &mut Overlay<'_>,
    user: &UserName,
    id: Timestamp,
) -> Result<Option<ChannelName>> {
    let Some(channel) = readable(store, user, id)? else { return Ok(None) };
    if !notes::is_deleted(&notes::of(store, &channel, id)?) {
        return Ok(None);
    }

    marks::set_saved(store, user, id, false)?;
    Ok(Some(channel))
}

/// Saves a message for the caller, and sets or moves its reminder. Without a time, it only removes the reminder.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetReminder {
    pub id: Timestamp,
    pub due_at: Option<Timestamp>,
}

impl Operation for SetReminder {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SetReminder", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        if !store.has(&keys::reminders(user).key(self.id))? || self.due_at.is_some() {
            thread_of(store, user, self.id)?;
        }
        if self.due_at.is_some() && !store.has(&keys::reminders(user).key(self.id))? {
            let count = store.first_pairs(&keys::reminders(user).all(), REMINDERS_MAX)?.len();
            require(count < REMINDERS_MAX, Refusal::TooManyKept(Kept::Reminders))?;
        }
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let user = context.user;
        self.validate(context.store, user)?;
        cancel(context, user, self.id)?;
        dismiss(context.store, user, self.id)?;
        if let Some(due_at) = self.due_at {
            timer(user, self.id, due_at).start(context.store);
            marks::set(context.store, self.id, keys::reminders(user).key(self.id), Some(encode(&due_at)))?;
            marks::set_saved(context.store, user, self.id, true)?;
            context.emit_list(user, PersonalList::Later);
        }
        context.emit(Change::InboxChanged { user: user.clone() });
        Ok(context.done())
    }
}

/// A user's saved messages and waiting reminders, without their content.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LaterMarks {
    /// The newest `PAGE_MAX`, newest first.
    pub saved: Vec<Timestamp>,
    pub has_more: bool,
    /// The time and the message of each, soonest first.
    pub reminders: Vec<(Timestamp, Timestamp)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadLaterMarks {
    pub user: UserName,
}

/// Each opening page asks for both lists, and they are empty for most users.
fn has_later_marks(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    memo::recall(store.memo(), Fact::HasLaterMarks, user, || {
        Ok(newest_in(store, keys::saved(user))?.is_some() || newest_in(store, keys::reminders(user))?.is_some())
    })
}

impl Read for ReadLaterMarks {
    type Output = LaterMarks;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<LaterMarks, Failure> {
        let user = &self.user;
        if !has_later_marks(store, user)? {
            return Ok(LaterMarks::default());
        }

        let (saved, has_more) =
            scan::page(store.kv(), &keys::saved(user).all(), (PAGE_MAX, Direction::Forward), |key, _| id_of(key))?;
        let mut marks = LaterMarks { has_more, ..LaterMarks::default() };
        for id in saved {
            marks.saved.extend(readable(store, user, id)?.map(|_| id));
        }
        let reminder = |key: &[u8], value: &[u8]| Ok((decode(key, value)?, id_of(key)?));
        for (due_at, id) in scan::all(store.kv(), &keys::reminders(user).all(), reminder)? {
            marks.reminders.extend(readable(store, user, id)?.map(|_| (due_at, id)));
        }
        marks.reminders.sort();
        Ok(marks)
    }
}
