//! Counts the deleted replies of a thread, so that readers can show only the living ones.
//!
//! The first message has `Note::DeletedReplies` exactly while a reply is deleted. So other threads cost nothing. Each
//! change of a reply adjusts that note. After the upgrades to cluster versions 13 and 14, a timer counts the earlier
//! threads in steps. The second count also gives a placeholder to each thread that has lost its first message.

use super::{expired, newest_reply};
use crate::request::context::Context;
use crate::table::kv::{Direction, Result};
use crate::table::overlay::Overlay;
use crate::table::{keys, notes, scan};
use crate::timers::{Task, Timer};
use crate::types::feature::Feature;
use crate::types::model::{MessageKey, Page};
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::old_rule::OldRule;
use crate::types::time::Timestamp;

/// A step of the count begins no thread after this many replies, because other writes wait meanwhile.
const STEP_REPLIES: usize = 1000;

/// A deletion looks no further for a living reply. Behind so many deleted ones, its time is only an upper bound.
const LOOKED_AT_MAX: usize = 100;

/// The number of living replies, and the time of the newest. `None` for a message that has never had a reply.
pub fn living_replies(notes: &[Note]) -> Option<(u32, Option<Timestamp>)> {
    let (mut all, mut deleted) = (None, None);
    for note in notes {
        if let Note::Replies { count, last_at } = note {
            all = Some((*count, *last_at));
        } else if let Note::DeletedReplies { count, last_living_at } = note {
            deleted = Some((*count, *last_living_at));
        }
    }

    let (count, last_at) = all?;
    Some(deleted.map_or((count, Some(last_at)), |(deleted, at)| (count.saturating_sub(deleted), at)))
}

fn take_count(notes: &mut Vec<Note>) -> u32 {
    let known = notes.extract_if(.., |note| matches!(note, Note::DeletedReplies { .. })).next();
    if let Some(Note::DeletedReplies { count, .. }) = known { count } else { 0 }
}

/// Runs after a reply was deleted (1), came back or was removed as a placeholder (-1), or was removed alive (0).
/// `reply` has its notes.
pub(crate) fn adjust(context: &mut Context<'_, '_, '_>, channel: &ChannelName, reply: &[Note], by: i32) -> Result<()> {
    if !context.replays(OldRule::NoDeletedReplyCounts)
        && let Some((first, _)) = notes::thread(reply)
    {
        set_count(context.store, (channel, first), |count| count.saturating_add_signed(by))?;
    }
    Ok(())
}

/// Runs after retention has removed `removed` replies of a thread, of which `deleted` were deleted ones.
pub(crate) fn uncount(store: &mut Overlay<'_>, thread: MessageKey<'_>, removed: u32, deleted: u32) -> Result<()> {
    set_total(store, thread, |count| count.saturating_sub(removed))?;
    set_count(store, thread, |count| count.saturating_sub(deleted))
}

/// Changes the number of all replies, unless the first message is gone.
fn set_total(store: &mut Overlay<'_>, (channel, first): MessageKey<'_>, change: impl FnOnce(u32) -> u32) -> Result<()> {
    let known = notes::of(store, channel, first)?;
    let mut notes = known.clone();
    let total = notes.extract_if(.., |note| matches!(note, Note::Replies { .. })).next();
    let Some(Note::Replies { count, .. }) = total else { return Ok(()) };

    if let Some(newest) = newest_reply(store, (channel, first))? {
        let last_at = notes::posted_at(newest, &notes::of(store, channel, newest)?);
        notes.push(Note::Replies { count: change(count), last_at });
        notes.sort_by_key(Note::rank);
    }
    if notes != known {
        notes::put(store, channel, first, notes);
    }
    Ok(())
}

fn set_count(store: &mut Overlay<'_>, (channel, first): MessageKey<'_>, change: impl FnOnce(u32) -> u32) -> Result<()> {
    let known = notes::of(store, channel, first)?;
    let mut notes = known.clone();
    let count = change(take_count(&mut notes));

    // Without replies in its notes, the first message has expired.
    if count > 0
        && let Some((all, _)) = living_replies(&notes)
    {
        let last_living_at = if count < all { last_living_at(store, (channel, first))? } else { None };
        notes.push(Note::DeletedReplies { count, last_living_at });
        notes.sort_by_key(Note::rank);
    }
    if notes != known {
        notes::put(store, channel, first, notes);
    }
    Ok(())
}

fn last_living_at(store: &Overlay<'_>, (channel, first): MessageKey<'_>) -> Result<Option<Timestamp>> {
    let mut posted_at = None;
    for key in store.first_pairs(&keys::replies(channel, first, &Page::ALL), LOOKED_AT_MAX)?.keys() {
        let id = keys::id_of(key)?;
        let notes = notes::of(store, channel, id)?;
        posted_at = Some(notes::posted_at(id, &notes));
        if !notes::is_deleted(&notes) {
            break;
        }
    }
    Ok(posted_at)
}

/// Without `after`, the first thread of the store.
fn next_thread(store: &Overlay<'_>, after: Option<MessageKey<'_>>) -> Result<Option<(ChannelName, Timestamp)>> {
    let found = scan::take(store.kv(), &keys::threads(after), (1, Direction::Forward), |key, _| keys::thread_of(key))?;
    Ok(found.into_iter().next())
}

fn count_later(store: &mut Overlay<'_>, thread: Option<(ChannelName, Timestamp)>) {
    if let Some((channel, first)) = thread {
        Timer { due_at: Timestamp(0), task: Task::CountDeletedReplies(channel, first) }.start(store);
    }
}

/// Runs at the upgrade.
pub fn begin_count(store: &mut Overlay<'_>) -> Result<()> {
    let first = next_thread(store, None)?;
    count_later(store, first);
    Ok(())
}

/// One step of the count, from this thread on.
pub(crate) fn count_from(context: &mut Context<'_, '_, '_>, thread: (ChannelName, Timestamp)) -> Result<()> {
    let mut next = Some(thread);
    let mut read = 0;
    while read < STEP_REPLIES
        && let Some((channel, first)) = next.clone()
    {
        let (mut total, mut count, mut begun_at) = (0, 0, first);
        for key in context.store.pairs(&keys::replies(&channel, first, &Page::ALL))?.keys() {
            let id = keys::id_of(key)?;
            let notes = notes::of(context.store, &channel, id)?;
            count += u32::from(notes::is_deleted(&notes));
            begun_at = begun_at.min(notes::posted_at(id, &notes));
            total += 1;
            read += 1;
        }

        if context.has(Feature::ExpiredThreads) && total > 0 {
            restore_first(context, (&channel, first), begun_at)?;
            set_total(context.store, (&channel, first), |_| total)?;
        }
        set_count(context.store, (&channel, first), |_| count)?;
        next = next_thread(context.store, Some((&channel, first)))?;
    }

    count_later(context.store, next);
    Ok(())
}

/// Leaves a placeholder for a first message that expired before cluster version 14. Nobody knows its author any more.
/// `begun_at` is the latest time at which it can have been posted, which for an imported thread is before its id.
fn restore_first(
    context: &mut Context<'_, '_, '_>,
    (channel, first): MessageKey<'_>,
    begun_at: Timestamp,
) -> Result<()> {
    if living_replies(&notes::of(context.store, channel, first)?).is_some() {
        return Ok(());
    }

    let mut notes = vec![Note::Replies { count: 0, last_at: begun_at }];
    notes.extend((begun_at < first).then_some(Note::PostedAt(begun_at)));
    expired::leave_placeholder(context.store, (channel, first), &UserName::anonymous(), notes, context.at)
}
