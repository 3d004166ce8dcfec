//! Finds the users whom a text mentions, stores these mentions, and counts the unread ones.

use super::keys::between;
use super::marks::{self, Pending};
use super::{follows, senders};
use crate::accounts;
use crate::channels::conversations;
use crate::inbox::group_mentions::{self, Joined};
use crate::request::context::Context;
use crate::request::read::Reader;
use crate::table::kv::{Direction, ReadKv, Result, Table};
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, keys, notes, scan};
use crate::types::model::MessageKey;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::old_rule::OldRule;
use crate::types::time::Timestamp;
use lockstep_text::{has_markup, parse};
use serde::{Deserialize, Serialize};

/// The cap on a conversation's mention count.
const COUNTED_MAX: u32 = 100;
/// The count covers only this many of the newest mentions, also if they were seen in their threads.
const EXAMINED_MAX: usize = 1_000;
/// The most old mentions that one move of a read position keeps.
const KEPT_MAX: usize = 1_000;

/// The mentions in a text. The primary parses and logs them, so that replicas with another parser agree.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Mentions {
    pub users: Vec<UserName>,
    /// The text has `@channel`, `@here` or `@everyone`.
    pub is_everyone: bool,
    /// Of these, the text has only `@here`.
    pub is_for_active: bool,
}

/// The record of a message for all members.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct EveryoneMention {
    pub(super) sender: UserName,
    pub(super) is_for_active: bool,
}

impl Mentions {
    pub fn of(text: &str) -> Self {
        if !has_markup(text) {
            return Self::default();
        }
        let parts = parse(text);
        let users = parts.mentions().into_iter().filter_map(|handle| UserName::new(handle).ok()).collect();
        let is_everyone = parts.calls_everyone();
        Self { users, is_everyone, is_for_active: is_everyone && !parts.calls_absent() }
    }

    /// Whether `other` notifies no further user.
    pub fn includes(&self, other: &Self) -> bool {
        let reach = |mentions: &Self| mentions.is_everyone.then_some(!mentions.is_for_active);
        reach(self) >= reach(other) && other.users.iter().all(|user| self.users.contains(user))
    }
}

/// The users whom a text mentions.
pub fn mentioned(text: &str) -> Vec<UserName> {
    Mentions::of(text).users
}

/// The value of a record that `Stored::Keyword` stands for.
pub(super) const KEYWORD: [u8; 1] = [2];

/// The record of a mention.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stored {
    /// From before cluster version 10. The record is empty, and stays when its message goes.
    Old,
    Current,
    /// The text has one of the user's keywords. An edit neither adds nor removes this record.
    Keyword,
}

pub(super) fn stored(store: &Overlay<'_>, user: &UserName, (channel, id): MessageKey<'_>) -> Result<Option<Stored>> {
    let record = store.get(&keys::mention(user, channel, id))?;
    Ok(record.map(|record| match record[..] {
        [] => Stored::Old,
        _ if record == KEYWORD => Stored::Keyword,
        _ => Stored::Current,
    }))
}

/// Splits the users of `named_by` into those whom the text mentions, and those whose keyword it has.
pub(super) fn split_named(store: &Overlay<'_>, message: MessageKey<'_>) -> Result<[Vec<UserName>; 2]> {
    let mut both = [Vec::new(), Vec::new()];
    for user in named_by(store, message)?.into_iter().flatten() {
        both[usize::from(stored(store, &user, message)? == Some(Stored::Keyword))].push(user);
    }
    Ok(both)
}

/// The users whom a message mentions now. `None` if it has no mention and no edit since cluster version 10.
pub(crate) fn named_by(store: &Overlay<'_>, (channel, id): MessageKey<'_>) -> Result<Option<Vec<UserName>>> {
    store.read(&keys::mentioned_by(channel, id))
}

/// Keeps the users that the caller knows and that can read the caller's message, except its sender.
fn readers(context: &Context<'_, '_, '_>, message: MessageKey<'_>, users: &[UserName]) -> Result<Vec<UserName>> {
    let is_open = !accounts::has_accounts(context.store)?;
    let mut readers = Vec::new();
    for user in users {
        if user == context.user && senders::of_own(context, message)? == *user {
            continue;
        }
        let is_there = is_open || accounts::find_active(context.store, user)?.is_some();
        let is_known = is_there && Reader::user(context.user).knows(context.store, user)?;
        if is_known && conversations::may_see(context.store, message.0, user)? {
            readers.push(user.clone());
        }
    }
    Ok(readers)
}

/// Stores a mention for each of the users who can read the new message.
pub(crate) fn put(context: &mut Context<'_, '_, '_>, channel: &ChannelName, users: &[UserName]) -> Result<()> {
    let readers = readers(context, (channel, context.at), users)?;
    let record = if context.replays(OldRule::NoInbox) { Vec::new() } else { vec![1] };
    for user in &readers {
        context.store.put(keys::mention(user, channel, context.at), record.clone());
    }
    if !context.replays(OldRule::NoInbox) && !readers.is_empty() {
        context.store.put(keys::mentioned_by(channel, context.at), encode(&readers));
    }
    group_mentions::set(context, (channel, context.at), users)
}

fn forget(store: &mut Overlay<'_>, user: &UserName, (channel, id): MessageKey<'_>) -> Result<()> {
    store.delete(keys::mention(user, channel, id));
    marks::set_pending(store, user, id, None)
}

/// Lets an edited message mention these users. Returns those that it did not mention before.
pub(super) fn replace(
    context: &mut Context<'_, '_, '_>,
    message: MessageKey<'_>,
    users: &[UserName],
) -> Result<Vec<UserName>> {
    let before = named_by(context.store, message)?;
    let mut named = Vec::new();
    let readers = readers(context, message, users)?;
    let mut added = Vec::new();
    let [_, by_keyword] = split_named(context.store, message)?;
    for user in users {
        let was_named = match &before {
            Some(before) => before.contains(user) && !by_keyword.contains(user),
            None => stored(context.store, user, message)?.is_some(),
        };
        if !was_named && readers.contains(user) {
            forget(context.store, user, message)?;
            added.push(user.clone());
        }
        // A user who has lost access may get it back.
        named.extend((was_named || readers.contains(user)).then(|| user.clone()));
    }
    named.extend(by_keyword.into_iter().filter(|user| !added.contains(user)));
    for user in before.iter().flatten().filter(|user| !named.contains(user)) {
        forget(context.store, user, message)?;
    }
    // Also an empty list is stored, because it ends the old mentions, which cannot be found from here.
    context.store.put(keys::mentioned_by(message.0, message.1), encode(&named));
    group_mentions::set(context, message, users).map(|()| added)
}

/// Removes the mentions of a message. Those from before cluster version 10 cannot be found, and stay.
pub(super) fn remove(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>) -> Result<()> {
    if let Some(users) = named_by(store, (channel, id))? {
        users.iter().try_for_each(|user| forget(store, user, (channel, id)))?;
        store.delete(keys::mentioned_by(channel, id));
    }
    group_mentions::remove(store, (channel, id))
}

/// Keeps the old mentions in hidden replies new, when a conversation's position moves from `from` to `to`.
pub(crate) fn keep_old_replies(
    store: &mut Overlay<'_>,
    user: &UserName,
    channel: &ChannelName,
    (from, to): (Option<Timestamp>, Timestamp),
) -> Result<()> {
    if store.read::<Timestamp>(keys::LAST_OF_VERSION_9)?.is_some_and(|last| last <= from.unwrap_or_default()) {
        return Ok(()); // This saves most of the cost of a read position.
    }
    let range = keys::mentions(user, channel, &between(from, to.0.checked_add(1).map(Timestamp)));
    let mut old = Vec::new();
    store.kv().scan(Table::Store, &range, Direction::Reverse, &mut |key, record| {
        old.extend(record.is_empty().then(|| keys::id_of(key)).transpose()?);
        Ok(scan::stop_if(!record.is_empty() || old.len() == KEPT_MAX))
    })?;
    for id in old {
        let is_hidden = notes::thread(&notes::of(store, channel, id)?).is_some_and(|(_, is_shown)| !is_shown);
        if is_hidden && marks::pending(store, user, id)?.is_none() {
            marks::set_pending(store, user, id, Some(Pending::OldReply))?;
        }
    }
    Ok(())
}

/// Whether a stored mention still holds, and the user has not seen it in its thread.
fn counts(store: &Overlay<'_>, user: &UserName, (channel, id): MessageKey<'_>) -> Result<bool> {
    let notes = notes::of(store, channel, id)?;
    let follow = notes::thread(&notes).map(|(thread, _)| follows::of(store, user, thread)).transpose()?;
    let is_edited = notes.iter().any(|note| matches!(note, Note::EditedAt(_)));
    let is_named = !is_edited || named_by(store, (channel, id))?.is_none_or(|named| named.contains(user));
    Ok(is_named && !notes::is_deleted(&notes) && !follow.is_some_and(|follow| follow.covers(id)))
}

/// Adds the messages after this one that mention the user only through one of these groups.
pub(crate) fn add_unread_of_groups(
    store: &Overlay<'_>,
    user: &UserName,
    channel: &ChannelName,
    groups: &[Joined],
    after: Option<Timestamp>,
    mut count: u32,
) -> Result<u32> {
    for id in group_mentions::between(store, user, channel, groups, (after, None))? {
        let thread = notes::thread(&notes::of(store, channel, id)?);
        let follow = thread.map(|(thread, _)| follows::of(store, user, thread)).transpose()?.unwrap_or_default();
        count += u32::from(!follow.covers(id) && stored(store, user, (channel, id))?.is_none());
    }
    Ok(count.min(COUNTED_MAX))
}

/// How many messages after this one mention a user.
pub(crate) fn count_unread(
    kv: &dyn ReadKv,
    user: &UserName,
    channel: &ChannelName,
    after: Option<Timestamp>,
) -> Result<u32> {
    let range = keys::mentions(user, channel, &between(after, None));
    let mention = |key: &[u8], record: &[u8]| Ok((keys::id_of(key)?, record.is_empty()));
    let mut all = scan::take(kv, &range, (EXAMINED_MAX, Direction::Forward), mention)?;

    // The record of a mention from before cluster version 10 stays when its message is deleted, or expires.
    if all.iter().any(|(_, is_old)| *is_old) {
        let Some(oldest) = blocks::oldest(kv, channel)? else { return Ok(0) };
        all.retain(|(id, _)| *id >= oldest);
    }

    let mut count = 0;
    for (id, _) in all {
        count += u32::from(counts(&Overlay::new(kv), user, (channel, id))?);
        if count == COUNTED_MAX {
            break;
        }
    }
    Ok(count)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mention_counts_outside_of_code_and_also_without_spaces_around_it() {
        assert_eq!(mentioned("`@ada` 请@bob看"), [UserName::new("bob").expect("a name")]);
    }
}
