//! Scheduled messages, and reminders that have a text instead of a message.
//!
//! Each is a record with a timer. When it is due, a gateway sends an ordinary post that carries the record's [`Ticket`].
//! That post is refused unless the record is unchanged, and its apply removes the record. So a message goes out once, and
//! with the rights of that moment. If it is refused, the record stays without a timer, and a notice tells its author.

pub mod ops;
pub mod reads;

use crate::files::uploads;
use crate::messages::ops::{Post, PostPart, RichPost, Ticket};
use crate::request::context::Context;
use crate::table::counts::Count;
use crate::table::failure::Failure;
use crate::table::keys::{compose, under};
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::{Overlay, encode};
use crate::timers::{Task, Timer};
use crate::types::events::PersonalList;
use crate::types::names::{ChannelName, Text, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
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
    pub id: Timestamp,
    /// The timestamp of its last change.
    pub revision: Timestamp,
    pub due_at: Timestamp,
    pub text: Text,
    pub destination: Destination,
    pub unsent: Option<Unsent>,
}

fn key(user: &UserName, id: Timestamp) -> Vec<u8> {
    compose(b'S', &["later", user.as_str()], Some(id.0))
}

fn all_of(user: &UserName, after: Option<Timestamp>) -> KeyRange {
    under(&compose(b'S', &["later", user.as_str()], None), after.map(|id| key(user, id)))
}

pub(crate) fn count(user: &UserName) -> Count {
    Count::of("later", user.as_str())
}

fn require_known(store: &Overlay<'_>, user: &UserName, id: Timestamp) -> Result<Scheduled, Failure> {
    Ok(store.read(&key(user, id))?.ok_or(Refusal::ScheduledNotFound(id))?)
}

/// The record, if it is as the ticket's maker has read it.
pub(crate) fn require_current(store: &Overlay<'_>, ticket: &Ticket) -> Result<Scheduled, Failure> {
    let found = require_known(store, &ticket.user, ticket.id)?;
    if found.revision == ticket.revision { Ok(found) } else { Err(Refusal::ChangedMeanwhile.into()) }
}

impl Destination {
    pub fn parts(&self) -> &[PostPart] {
        match self {
            Self::Conversation(_, parts) => parts,
            Self::Reminder | Self::Notice => &[],
        }
    }

    pub fn files(&self) -> impl Iterator<Item = Timestamp> {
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
pub(crate) fn sent(context: &mut Context<'_, '_, '_>, ticket: &Ticket) -> Result<(), Failure> {
    require_current(context.store, ticket)?.remove_record(context.store, &ticket.user)?;
    context.emit_list(&ticket.user, PersonalList::Later);
    Ok(())
}

/// Runs when an account's access ends.
pub(crate) fn remove_all(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    store.records::<Scheduled>(&all_of(user, None))?.iter().try_for_each(|one| one.remove(store, user))
}

#[cfg(test)]
mod tests;
