//! Decides whether one message is new for one user, and why. These rules are promise S7.

use super::choices::{self, Choice, Level};
use super::marks::{self, Pending};
use super::mentions::{self, EveryoneMention, Stored};
use super::{follows, keys, senders};
use crate::channels::memberships;
use crate::inbox::group_mentions;
use crate::table::keys::{imported, read_position};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::table::{blocks, notes};
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Why a message is meant for a user. If several reasons hold, the first one counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Reason {
    Mention,
    Direct,
    /// It is in a thread that the user follows.
    Reply,
    /// It has `@channel` or `@here`.
    Everyone,
    /// The user has chosen `Level::All`.
    Channel,
    /// It has one of the user's keywords. It counts before `Reply`.
    Keyword,
    /// The user's reminder has fired. It counts before all others, and no read position ends it.
    Reminder,
}

/// A new message, without its content.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Item {
    pub id: Timestamp,
    pub channel: ChannelName,
    pub reason: Reason,
    /// For a reply: its thread, and whether the channel shows it, too.
    pub thread: Option<(Timestamp, bool)>,
    /// An edit added the mention, or a streamed message ended behind the position. So no read position ends this item.
    pub is_from_edit: bool,
}

impl Item {
    /// The time of the post, of the edit that added the mention, or of the reminder.
    pub(crate) fn arrived_at(&self, store: &Overlay<'_>, user: &UserName) -> Result<Timestamp> {
        if self.reason == Reason::Reminder {
            return Ok(store.read(&keys::reminded(user).key(self.id))?.unwrap_or(self.id));
        }
        let pending = if self.is_from_edit { marks::pending(store, user, self.id)? } else { None };
        if let Some(Pending::Edit(at) | Pending::Finished(at)) = pending {
            return Ok(at);
        }
        // A move must not cause a second notification.
        let own = notes::of(store, &self.channel, self.id)?;
        Ok(if notes::moved_from(&own).is_some() { notes::posted_at(self.id, &own) } else { self.id })
    }

    /// Whether `@here` is the only reason.
    pub(crate) fn is_for_active_only(&self, store: &Overlay<'_>, user: &UserName) -> Result<bool> {
        Ok(self.reason == Reason::Everyone
            && store
                .read::<EveryoneMention>(&keys::for_all(&self.channel).key(self.id))?
                .is_some_and(|call| call.is_for_active)
            && !choices::of(store, user, &self.channel)?.level.has_all_messages())
    }
}

/// One user's state in one conversation that the user may read.
pub(super) struct Standing<'a> {
    store: &'a Overlay<'a>,
    user: &'a UserName,
    pub(super) channel: ChannelName,
    pub(super) read: Timestamp,
    pub(super) choice: Choice,
    /// `None` if the user is no member.
    pub(super) joined_at: Option<Timestamp>,
    /// No later message is done, or has a pending mention.
    pub(super) newest_marked: Timestamp,
}

impl<'a> Standing<'a> {
    pub(super) fn of(store: &'a Overlay<'a>, user: &'a UserName, channel: ChannelName) -> Result<Self> {
        let read = store.read(&read_position(user, &channel))?.unwrap_or_default();
        let choice = choices::of(store, user, &channel)?;
        Self::with(store, user, channel, read, choice)
    }

    /// For a caller that has read the position and the choice already.
    pub(super) fn with(
        store: &'a Overlay<'a>,
        user: &'a UserName,
        channel: ChannelName,
        read: Timestamp,
        choice: Choice,
    ) -> Result<Self> {
        let joined_at = memberships::joined_at(store, &channel, user)?;
        Ok(Self { store, user, channel, read, choice, joined_at, newest_marked: Timestamp(u64::MAX) })
    }

    /// Like `item`, with fewer lookups. The message must not mention the user, must not be done, and must lie behind
    /// the user's join, read position and last mute.
    pub(super) fn item_of_call(&self, id: Timestamp, call: &EveryoneMention) -> Result<Option<Item>> {
        let notes = notes::of(self.store, &self.channel, id)?;
        if notes::thread(&notes).is_some() || notes::growing(&notes).is_some() {
            return self.item(id);
        }
        let reason = if self.channel.is_direct() { Reason::Direct } else { Reason::Everyone };
        let item = (call.sender != *self.user).then(|| Item {
            id,
            channel: self.channel.clone(),
            reason,
            thread: None,
            is_from_edit: false,
        });
        if self.store.memo().is_none_or(|memo| memo.is_checked) {
            debug_assert_eq!(item, self.item(id)?, "the short way follows the same rules");
        }
        Ok(item)
    }

    /// The item of a message of this conversation, if it is new.
    pub(super) fn item(&self, id: Timestamp) -> Result<Option<Item>> {
        let Self { store, user, channel, .. } = self;
        let notes = notes::of(store, channel, id)?;
        let may_be_marked = id <= self.newest_marked;
        let is_done = may_be_marked && marks::is_done(store, user, id)?;
        if is_done || notes::is_deleted(&notes) || notes::growing(&notes).is_some() {
            return Ok(None);
        }

        let named = mentions::named_by(store, (channel, id))?;
        let is_named = named.as_ref().is_none_or(|named| named.contains(user));
        let pending = if may_be_marked { marks::pending(store, user, id)? } else { None };
        let (reason, is_from_edit) = match pending {
            Some(Pending::Edit(_)) if is_named => (Some(Reason::Mention), true),
            Some(Pending::Finished(_)) => (self.reason(id, &notes, is_named, false)?, true),
            _ if self.covers(id, &notes)? => return Ok(None),
            pending => (self.reason(id, &notes, is_named, is_named && pending.is_some())?, false),
        };
        let Some(reason) = reason else { return Ok(None) };
        let item = Item { id, channel: channel.clone(), reason, thread: notes::thread(&notes), is_from_edit };

        // A mention from before cluster version 10 outlasts its message. The lists of named users and groups go with
        // it.
        if named.is_some() || (reason == Reason::Mention && !group_mentions::named_by(store, id)?.is_empty()) {
            return Ok(Some(item));
        }
        Ok(blocks::find_block(store, id)?.map(|_| item))
    }

    /// Whether the position in the conversation or in the thread covers a message.
    fn covers(&self, id: Timestamp, notes: &[Note]) -> Result<bool> {
        let Some((thread, is_shown)) = notes::thread(notes) else { return Ok(id <= self.read) };
        Ok((is_shown && id <= self.read) || follows::of(self.store, self.user, thread)?.covers(id))
    }

    /// Whether only a position keeps a message out of the inbox.
    pub(super) fn has_passed(&self, id: Timestamp) -> Result<bool> {
        let notes = notes::of(self.store, &self.channel, id)?;
        Ok(self.covers(id, &notes)? && self.reason(id, &notes, true, false)?.is_some())
    }

    /// `None` if the message is not meant for the user.
    fn reason(&self, id: Timestamp, notes: &[Note], is_named: bool, is_pending: bool) -> Result<Option<Reason>> {
        let Self { store, user, channel, choice, .. } = self;
        let thread = notes::thread(notes);
        let follow = thread.map(|(thread, _)| follows::of(store, user, thread)).transpose()?.unwrap_or_default();
        let is_shown = thread.is_none_or(|(_, is_shown)| is_shown);
        let is_passed = id <= self.read;
        let stored = mentions::stored(store, user, (channel, id))?;
        let stored = if is_named { stored } else { None };
        let is_mention = match stored {
            Some(Stored::Current) => true,
            Some(Stored::Old) => is_pending || !is_passed,
            Some(Stored::Keyword) | None => false,
        } || group_mentions::reaches(store, user, id)?;
        if is_mention || choice.level == Level::Mute || id <= choice.unmuted_at {
            return Ok(is_mention.then_some(Reason::Mention));
        }
        if stored == Some(Stored::Keyword) {
            return Ok(Some(Reason::Keyword));
        }
        let is_followed = follow.after.is_some_and(|after| id > after);
        let is_reply = match thread {
            Some((thread, _)) if is_followed => follows::is_foreign_reply(store, user, (channel, thread), id)?,
            _ => false,
        };
        let reaches_members = is_shown && self.joined_at.is_some_and(|joined_at| id > joined_at);
        let call = if reaches_members { store.read::<EveryoneMention>(&keys::for_all(channel).key(id))? } else { None };
        let is_for_all = call.is_some_and(|call| call.sender != **user);
        Ok(if channel.is_direct() {
            (is_reply || is_for_all).then_some(Reason::Direct)
        } else if is_reply {
            Some(Reason::Reply)
        } else if is_for_all {
            Some(Reason::Everyone)
        } else {
            let is_chosen = reaches_members && choice.level.has_all_messages() && id > choice.chosen_at;
            (is_chosen && self.is_foreign_post(id, notes)?).then_some(Reason::Channel)
        })
    }

    /// Whether another user sent the message here, in contrast to an import.
    fn is_foreign_post(&self, id: Timestamp, notes: &[Note]) -> Result<bool> {
        let Some(block) = blocks::find_block(self.store, id)? else { return Ok(false) };
        if self.store.has(&imported(&self.channel, notes::posted_at(id, notes)))? {
            return Ok(false);
        }
        let author = blocks::read_at(self.store, &block, id)?.user;
        Ok(author != *self.user || senders::of(self.store, &author, (&self.channel, id))? != author)
    }
}
