//! The writes with which users read, dismiss and keep their items. Only the user learns of them.
//!
//! They lock the accounts instead of the conversation, so that posts need not wait.

use super::choices::{self, Level, THREAD_FOLLOWERS_MAX};
use super::{follows, marks, reminders};
use crate::accounts;
use crate::channels::conversations;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::Reader;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::table::{notes, scan};
use crate::types::events::Change;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::{Kept, Refusal};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The most messages of one `MarkItems`.
pub const MARKED_MAX: usize = 100;

/// The conversation of a message, and its thread. A message that is no reply is its own thread.
pub(super) fn thread_of(
    store: &Overlay<'_>,
    user: &UserName,
    id: Timestamp,
) -> Result<(ChannelName, Timestamp), Failure> {
    let channel = Reader::user(user).require_message(store, id)?.channel;
    let thread = notes::thread(&notes::of(store, &channel, id)?).map_or(id, |(thread, _)| thread);
    Ok((channel, thread))
}

fn finish(context: &mut Context<'_, '_, '_>) -> Done {
    context.emit(Change::InboxChanged { user: context.user.clone() });
    context.done()
}

/// Sets the caller's read position in a thread. The position may move back, to mark replies as unread.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MarkThreadRead {
    /// Any message of the thread.
    pub thread: Timestamp,
    /// The new read position. It never covers a reply that is posted later, even if this id lies in the future.
    pub id: Timestamp,
}

impl MarkThreadRead {
    fn check_grant(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<(), Failure> {
        reader.require_message(store, self.thread).map(drop)
    }
}

impl Operation for MarkThreadRead {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Checked(Self::check_grant);
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"MarkThreadRead", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        thread_of(store, user, self.thread).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let (channel, thread) = thread_of(context.store, context.user, self.thread)?;
        follows::change(context.store, context.user, thread, |follow| follow.read = self.id.min(context.at))?;
        follows::settle(context.store, context.user, (&channel, thread))?;
        Ok(finish(context))
    }
}

/// Follows a thread, and makes all replies behind `id` new, also those from before the caller followed it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MarkThreadUnread(pub MarkThreadRead);

impl Operation for MarkThreadUnread {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"MarkThreadUnread", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.0.validate(store, user)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let user = context.user;
        let id = self.0.id.min(context.at);
        let (channel, thread) = thread_of(context.store, user, self.0.thread)?;
        follows::wake(context.store, user, (&channel, thread), context.at)?;
        follows::change(context.store, user, thread, |follow| {
            follow.after = follow.after.min(Some(id));
            follow.ended_at = follow.ended_at.min(id);
        })?;
        self.0.apply(context)
    }
}

/// Follows a thread from now on, or unfollows it. Unfollowing dismisses its replies.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FollowThread {
    /// Any message of the thread.
    pub thread: Timestamp,
    pub is_followed: bool,
}

impl Operation for FollowThread {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"FollowThread", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        thread_of(store, user, self.thread).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let store = &mut *context.store;
        let user = context.user;
        let at = context.at;
        let (channel, thread) = thread_of(store, user, self.thread)?;
        match self.is_followed {
            true => follows::wake(store, user, (&channel, thread), at)?,
            false => follows::change(store, user, thread, |follow| (follow.after, follow.ended_at) = (None, at))?,
        }
        follows::settle(store, user, (&channel, thread))?;
        Ok(finish(context))
    }
}

/// Sets the caller's notification level for a conversation, from now on.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetLevel {
    pub channel: ChannelName,
    pub level: Level,
}

impl SetLevel {
    /// Refuses the level if too many people follow all threads. Returns those who lose it instead, because they have left.
    fn displaced(&self, store: &Overlay<'_>, user: &UserName) -> Result<Vec<UserName>, Failure> {
        conversations::require_visible(store, &self.channel, user)?;
        if self.level != Level::AllWithReplies {
            return Ok(Vec::new());
        }
        let followers = choices::thread_followers(store, &self.channel)?;
        if followers.len() < THREAD_FOLLOWERS_MAX || followers.contains(user) {
            return Ok(Vec::new());
        }

        let gone = scan::filtered(followers, |one| {
            let is_active = accounts::find(store, one)?.is_none_or(|account| !account.is_disabled);
            Ok(!is_active || !conversations::is_member(store, &self.channel, one)?)
        })?;
        require(!gone.is_empty(), Refusal::TooManyKept(Kept::ThreadFollowers))?;
        Ok(gone)
    }
}

impl Operation for SetLevel {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SetLevel", self)
    }

    fn content_since(&self) -> u16 {
        if self.level == Level::AllWithReplies { 14 } else { 0 }
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.displaced(store, user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        for gone in self.displaced(context.store, context.user)? {
            choices::set(context.store, &gone, &self.channel, Level::All, context.at)?;
        }
        choices::set(context.store, context.user, &self.channel, self.level, context.at)?;
        Ok(finish(context))
    }
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Mark {
    /// The message is not new for the user.
    Done,
    /// The user keeps the message for later. This does not change whether it is new.
    Saved,
}

/// Puts messages on a list of the caller, or takes them off. It is refused only if the caller may read none of them.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MarkItems {
    /// Only the first `MARKED_MAX` count.
    pub ids: Vec<Timestamp>,
    pub mark: Mark,
    pub is_on: bool,
}

impl MarkItems {
    /// The messages that the user may read, each with its conversation and its thread.
    fn found(&self, store: &Overlay<'_>, user: &UserName) -> Result<Vec<(Timestamp, ChannelName, Timestamp)>, Failure> {
        let mut found = Vec::new();
        let mut refusal = None;
        for &id in self.ids.iter().take(MARKED_MAX) {
            match Failure::separate_fatal(thread_of(store, user, id))? {
                Ok((channel, thread)) => found.push((id, channel, thread)),
                Err(Refusal::MessageMoved { to, .. }) => {
                    let (channel, thread) = thread_of(store, user, to)?;
                    found.push((to, channel, thread));
                }
                Err(refused) => refusal = Some(refused),
            }
        }
        if found.is_empty()
            && let Some(refusal) = refusal
        {
            return Err(refusal.into());
        }
        Ok(found)
    }

    fn check_grant(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<(), Failure> {
        self.ids.iter().try_for_each(|id| reader.require_message(store, *id).map(drop))
    }
}

impl Operation for MarkItems {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Checked(Self::check_grant);
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    /// Each mark weighs like a short text, because it writes several records.
    fn text_bytes(&self) -> usize {
        self.ids.len() << 10
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"MarkItems", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.found(store, user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let user = context.user;
        let mut threads = BTreeMap::new();
        for (id, channel, thread) in self.found(context.store, user)? {
            match self.mark {
                Mark::Saved => marks::set_saved(context.store, user, id, self.is_on)?,
                Mark::Done => marks::set_done(context.store, user, id, self.is_on)?,
            }
            match (self.mark, self.is_on) {
                (Mark::Saved, false) => reminders::cancel(context, user, id)?,
                (Mark::Done, true) => reminders::dismiss(context.store, user, id)?,
                (Mark::Saved, true) | (Mark::Done, false) => {}
            }
            threads.extend((self.mark == Mark::Done && thread != id).then_some((thread, channel)));
        }
        let store = &mut *context.store;
        threads.iter().try_for_each(|(thread, channel)| follows::settle(store, user, (channel, *thread)))?;
        Ok(finish(context))
    }
}
