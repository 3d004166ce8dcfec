//! Changes the records of the inbox for a post, an edit and a removal.

use super::choices;
use super::follows::{self, Followers};
use super::keys::{self, between};
use super::marks::{self, Pending};
use super::mentions::{self, EveryoneMention, Mentions, Stored};
use super::ops::thread_of;
use super::reminders;
use super::rules::Standing;
use super::senders;
use crate::channels::{conversations, memberships};
use crate::request::context::Context;
use crate::table::failure::Failure;
use crate::table::keys::{id_of, mention, replies};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, notes, scan};
use crate::types::events::Change;
use crate::types::model::MessageKey;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use std::collections::BTreeSet;

/// In a thread from an import or an earlier cluster version, the authors of this many last replies follow.
const EARLIER_REPLIES_MAX: usize = 50;

/// Runs after a post of cluster version 10. A plain post to a channel needs nothing.
/// `call` is set if the text calls all members, and says whether it notifies only the active ones.
pub(crate) fn posted(context: &mut Context<'_, '_, '_>, channel: &ChannelName, call: Option<bool>) -> Result<()> {
    let id = context.at;
    let notes = notes::of(context.store, channel, id)?;
    let may_be_named = notes.contains(&Note::HasExtras);
    let sender = &if may_be_named { senders::of_own(context, (channel, id))? } else { context.user.clone() };

    let store = &mut *context.store;
    let thread = notes::thread(&notes);
    if (call.is_some() || channel.is_direct()) && thread.is_none_or(|(_, is_shown)| is_shown) {
        store.put(
            keys::for_all(channel).key(id),
            encode(&EveryoneMention { sender: sender.clone(), is_for_active: call == Some(true) }),
        );
    }
    let Some((thread, _)) = thread else { return Ok(()) };
    follows::sign_reply(store, sender, (channel, thread), id);
    replied(store, context.user, (channel, thread), id)
}

fn replied(store: &mut Overlay<'_>, author: &UserName, place: MessageKey<'_>, id: Timestamp) -> Result<()> {
    let (channel, thread) = place;
    let Followers { is_set_up, resting } = store.read(&keys::followers(thread))?.unwrap_or_default();
    let mut woken = BTreeSet::from_iter(resting);
    woken.extend(mentions::named_by(store, (channel, id))?.into_iter().flatten());
    if channel.is_direct() {
        woken.extend(memberships::all_members(store, channel)?);
    }

    // These people follow by default, but not after they have unfollowed.
    let chosen = choices::thread_followers(store, channel)?;
    let mut by_default = scan::filtered(chosen, |user| conversations::is_member(store, channel, user))?;
    if !is_set_up {
        by_default.extend(earlier_people(store, place)?);
    }
    for user in by_default {
        if follows::of(store, &user, thread)?.ended_at == Timestamp(0) {
            woken.insert(user);
        }
    }
    woken.insert(author.clone());
    woken.iter().try_for_each(|user| follows::wake(store, user, place, id))?;
    store.put(keys::followers(thread), encode(&Followers { is_set_up: true, resting: Vec::new() }));
    follows::settle(store, author, place)
}

/// The authors of a thread's messages, and the users whom its first message names.
fn earlier_people(store: &Overlay<'_>, (channel, thread): MessageKey<'_>) -> Result<Vec<UserName>> {
    let [mut people, _] = mentions::split_named(store, (channel, thread))?;
    // The newest reply is the one that is being posted. It has no block yet.
    let last = store.first_pairs(&replies(channel, thread, &between(None, None)), EARLIER_REPLIES_MAX + 1)?;
    for id in last.keys().skip(1).map(|key| id_of(key)).chain([Ok(thread)]) {
        let id = id?;
        if let Some(block) = blocks::find_block(store, id)? {
            people.push(blocks::read_at(store, &block, id)?.user);
        }
    }
    Ok(people)
}

/// Runs after an edit. `mentions` is what the new text says.
pub(crate) fn edited(
    context: &mut Context<'_, '_, '_>,
    (channel, id): MessageKey<'_>,
    mentions: &Mentions,
) -> Result<()> {
    let added = mentions::replace(context, (channel, id), &mentions.users)?;
    let caller = mentions.is_everyone.then(|| senders::of_own(context, (channel, id))).transpose()?;
    let store = &mut *context.store;
    let notes = notes::of(store, channel, id)?;
    let reply = notes::thread(&notes);
    let has_replies = notes.iter().any(|note| matches!(note, Note::Replies { .. }));
    for user in &added {
        marks::set_done(store, user, id, false)?;
        marks::set_pending(store, user, id, Some(Pending::Edit(context.at)))?;
        if let Some(thread) = reply.map(|(thread, _)| thread).or(has_replies.then_some(id)) {
            follows::wake(store, user, (channel, thread), context.at)?;
            follows::settle(store, user, (channel, thread))?;
        }
    }
    let key = keys::for_all(channel).key(id);
    let call = caller.map(|sender| EveryoneMention { sender, is_for_active: mentions.is_for_active });
    let may_call = !channel.is_direct() && reply.is_none_or(|(_, is_shown)| is_shown);
    if may_call && call != store.read(&key)? {
        store.set(key, call.as_ref().map(encode));
    }
    Ok(())
}

/// Runs when a streamed message has ended. A person who wrote or read on below it has not seen the whole of it.
///
/// This covers a direct conversation, and the first people of a thread. A channel can have too many members.
pub(crate) fn finished(context: &mut Context<'_, '_, '_>, author: &UserName, place: MessageKey<'_>) -> Result<()> {
    let (channel, id) = place;
    let mut users = BTreeSet::new();
    if channel.is_direct() {
        users.extend(memberships::all_members(context.store, channel)?);
    } else if let Some((thread, _)) = notes::thread(&notes::of(context.store, channel, id)?) {
        let participants = keys::participants(thread);
        for key in context.store.first_pairs(&participants.range(None), follows::RESTING_MAX)?.keys() {
            users.insert(participants.user_of(key)?);
        }
    }
    users.retain(|user| user != author && user != context.user);
    for user in users {
        if Standing::of(context.store, &user, channel.clone())?.has_passed(id)? {
            marks::set_pending(context.store, &user, id, Some(Pending::Finished(context.at)))?;
            context.emit(Change::InboxChanged { user });
        }
    }
    Ok(())
}

/// An invitation to a call is a mention that its message gets later.
pub(crate) fn invited(context: &mut Context<'_, '_, '_>, user: &UserName, message: MessageKey<'_>) -> Result<()> {
    let [mut users, _] = mentions::split_named(context.store, message)?;
    users.retain(|named| named != user);
    users.insert(0, user.clone());
    mentions::replace(context, message, &users)?;
    marks::set_done(context.store, user, message.1, false)?;
    marks::set_pending(context.store, user, message.1, Some(Pending::Edit(context.at)))?;
    context.emit(Change::InboxChanged { user: user.clone() });
    Ok(())
}

/// A person who joins a call has not missed it.
pub(crate) fn answered(context: &mut Context<'_, '_, '_>, user: &UserName, id: Timestamp) -> Result<()> {
    if !marks::is_done(context.store, user, id)? {
        marks::set_pending(context.store, user, id, None)?;
        marks::set_done(context.store, user, id, true)?;
        context.emit(Change::InboxChanged { user: user.clone() });
    }
    Ok(())
}

/// A person who takes over an alert follows its thread, as an author does.
pub(crate) fn taken_over(context: &mut Context<'_, '_, '_>, user: &UserName, alert: MessageKey<'_>) -> Result<()> {
    follows::wake(context.store, user, alert, context.at)?;
    follows::settle(context.store, user, alert)?;
    context.emit(Change::InboxChanged { user: user.clone() });
    Ok(())
}

/// Whether the user is not done with a message. It is refused if the user may not read the message.
pub(crate) fn is_open(store: &Overlay<'_>, user: &UserName, id: Timestamp) -> Result<bool, Failure> {
    thread_of(store, user, id)?;
    Ok(!marks::is_done(store, user, id)?)
}

/// Marks an item as done when the user's answer begins, or takes that back when the answer is abandoned.
///
/// An agent moves no read position, so each read of its inbox would pass all mentions that it has ever answered.
/// The mention therefore leaves their index. The mark keeps it for an undo.
pub(crate) fn set_handled(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    id: Timestamp,
    is_done: bool,
) -> Result<()> {
    let store = &mut *context.store;
    let Ok((channel, thread)) = Failure::separate_fatal(thread_of(store, user, id))? else { return Ok(()) };
    if is_done && mentions::stored(store, user, (&channel, id))? == Some(Stored::Current) {
        store.delete(mention(user, &channel, id));
        marks::set_pending(store, user, id, Some(Pending::Edit(id)))?;
    }
    marks::set_done(store, user, id, is_done)?;
    if is_done {
        reminders::dismiss(store, user, id)?;
    }
    if thread != id {
        follows::settle(store, user, (&channel, thread))?;
    }
    context.emit(Change::InboxChanged { user: user.clone() });
    Ok(())
}

/// Runs after a message has its note of deletion. Its placeholder stays, and so do the lists that have it.
pub(crate) fn deleted(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>, thread: Option<Timestamp>) -> Result<()> {
    thread.map_or(Ok(()), |thread| follows::withdraw(store, (channel, thread), id))?;
    remove_calls(store, (channel, id))
}

fn remove_calls(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>) -> Result<()> {
    store.delete_if_present(keys::for_all(channel).key(id))?;
    mentions::remove(store, (channel, id))
}

/// Runs when a message goes for good, after it has left the index of its thread.
pub(crate) fn removed(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>, thread: Option<Timestamp>) -> Result<()> {
    remove_calls(store, (channel, id))?;
    marks::clear(store, id)?;
    follows::forget(store, (channel, thread.unwrap_or(id)), id)
}
