//! Threads: the replies to a message.
//!
//! - A reply is an ordinary message, with a note that names the first message of its thread. Threads do not nest: a
//!   reply to a reply joins the same thread.
//! - The first message has a note with the number of replies. It includes the deleted ones, which `deleted` counts.
//! - A first message that expires before its replies leaves a placeholder (`expired`).
//! - One index lists the replies of each thread. Another lists the *hidden* replies, which the channel does not show.
//!   So a page can skip them without reading notes.

pub mod deleted;
pub(crate) mod expired;
pub mod reads;

use crate::request::read::Reader;
use crate::table::failure::{Failure, require};
use crate::table::kv::{Result, Table};
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::scan::stop_if;
use crate::table::{blocks, keys, notes};
use crate::types::model::{MessageKey, PAGE_MAX, Page};
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;

/// A page seeks past a run of at least this many hidden replies. One seek costs about as much as scanning them.
const LONG_RUN: u32 = 100;

/// The first message of the thread that a reply to this message joins.
pub(crate) fn first(
    store: &Overlay<'_>,
    (channel, user): (&ChannelName, &UserName),
    to: Timestamp,
) -> Result<Timestamp, Failure> {
    require(Reader::user(user).require_message(store, to)?.channel == *channel, Refusal::ThreadElsewhere(to))?;
    let Some((first, _)) = notes::thread(&notes::of(store, channel, to)?) else { return Ok(to) };
    // Before cluster version 14, an expired first message left no placeholder.
    require(blocks::find_block(store, first)?.is_some(), Refusal::MessageNotFound(first))?;
    Ok(first)
}

/// Whether the channel shows a reply. `previous` is the channel's last message before the reply.
pub(crate) enum Visibility {
    Shown,
    Hidden { previous: Option<Timestamp> },
}

/// Adds a reply to a thread.
pub(crate) fn join(
    store: &mut Overlay<'_>,
    (channel, first): MessageKey<'_>,
    id: Timestamp,
    posted_at: Timestamp,
    visibility: Visibility,
) -> Result<()> {
    store.put(keys::reply(channel, first, id), Vec::new());
    if let Visibility::Hidden { previous } = visibility {
        hide(store, channel, id, previous)?;
    }
    let mut notes = notes::of(store, channel, first)?;
    let known = notes.extract_if(.., |note| matches!(note, Note::Replies { .. })).next();
    let count = if let Some(Note::Replies { count, .. }) = known { count + 1 } else { 1 };
    notes.push(Note::Replies { count, last_at: posted_at });
    for note in &mut notes {
        if let Note::DeletedReplies { last_living_at, .. } = note {
            *last_living_at = Some(posted_at);
        }
    }
    notes::put(store, channel, first, notes);
    Ok(())
}

pub(crate) fn newest_reply(store: &Overlay<'_>, (channel, first): MessageKey<'_>) -> Result<Option<Timestamp>> {
    store
        .first_pairs(&keys::replies(channel, first, &Page::ALL), 1)?
        .keys()
        .next()
        .map(|key| keys::id_of(key))
        .transpose()
}

/// Hides the channel's newest message `id`, which follows `previous`.
///
/// Consecutive hidden replies form a run, which a page can skip at once. Each reply names the oldest one of its run,
/// and one record names the newest. No key is deleted here, because pages would have to scan the tombstones.
pub(crate) fn hide(
    store: &mut Overlay<'_>,
    channel: &ChannelName,
    id: Timestamp,
    previous: Option<Timestamp>,
) -> Result<()> {
    let run = previous.map(|previous| store.read(&keys::hidden(channel, previous))).transpose()?.flatten();
    let oldest = run.unwrap_or(id);
    store.put(keys::hidden(channel, id), encode(&oldest));
    store.put(keys::hidden_run_end(channel, oldest), encode(&id));
    Ok(())
}

/// Removes a reply from its run, if it is hidden.
pub(crate) fn forget(store: &mut Overlay<'_>, channel: &ChannelName, id: Timestamp) -> Result<()> {
    let key = keys::hidden(channel, id);
    if let Some(run) = store.read(&key)?.map(|oldest| keys::hidden_run_end(channel, oldest)) {
        if store.read(&run)? == Some(id) {
            store.delete(run);
        }
        store.delete(key);
    }
    Ok(())
}

/// The ids of a thread's replies, the oldest first. Of a longer thread, only the newest `limit`.
pub(crate) fn reply_ids(store: &Overlay<'_>, (channel, first): MessageKey<'_>, limit: usize) -> Result<Vec<Timestamp>> {
    store
        .first_pairs(&keys::replies(channel, first, &Page::ALL), limit)?
        .keys()
        .rev()
        .map(|key| keys::id_of(key))
        .collect()
}

/// The newest message that a channel shows.
pub(crate) fn newest_shown(store: &Overlay<'_>, channel: &ChannelName) -> Result<Option<Timestamp>> {
    let mut before = None;
    // Two runs are adjacent only after a move, or after the undo of an import.
    while let Some(newest) = blocks::newest(store.kv(), channel, before)? {
        let Some(oldest) = store.read(&keys::hidden(channel, newest))? else { return Ok(Some(newest)) };
        before = Some(oldest);
    }
    Ok(None)
}

/// Like `newest_shown`, for a read.
pub(crate) fn recall_newest(store: &Overlay<'_>, channel: &ChannelName) -> Result<Option<Timestamp>> {
    memo::recall(store.memo(), Fact::NewestShown, channel, || newest_shown(store, channel))
}

/// Consecutive hidden replies, as far as a page has scanned them.
#[derive(Clone, Copy, Debug)]
struct Run {
    oldest: Timestamp,
    newest: Timestamp,
    /// How many of them were read.
    read: u32,
}

/// The hidden replies within a page.
#[derive(Default)]
pub(crate) struct HiddenReplies {
    runs: Vec<Run>,
    /// The first hidden reply, in page order, of the runs that were not read.
    unread_from: Option<Timestamp>,
}

impl HiddenReplies {
    /// Reads the runs that the page can reach if a visible message separates any two of them. A move or the undo of an import
    /// can remove such messages, so a page must ask `rest_at`.
    pub(crate) fn of(store: &Overlay<'_>, channel: &ChannelName, page: &Page) -> Result<Self> {
        // The page reads one more message for `has_more`, and a run may lie at each end.
        let runs_max = page.limit.min(PAGE_MAX) as usize + 2;
        let (mut runs, mut rest) = (Vec::<Run>::new(), *page);
        loop {
            let range = keys::all_hidden(channel, &rest);
            store.kv().scan(Table::Store, &range, keys::direction(page), &mut |key, value| {
                let (id, oldest) = (keys::id_of(key)?, decode(key, value)?);
                match runs.last_mut().filter(|run| run.oldest == oldest) {
                    Some(run) => (run.newest, run.read) = (run.newest.max(id), run.read + 1),
                    None => runs.push(Run { oldest, newest: id, read: 1 }),
                }
                let is_enough = runs.len() > runs_max || runs.last().is_some_and(|run| run.read == LONG_RUN);
                Ok(stop_if(is_enough))
            })?;
            let Some(run) = runs.last_mut().filter(|run| run.read == LONG_RUN) else { break };
            if page.ascending {
                run.newest = store.read(&keys::hidden_run_end(channel, run.oldest))?.unwrap_or(run.newest);
            }
            run.read += 1; // Above `LONG_RUN`, so that the next pass does not seek past this run again.
            rest = page.beyond(if page.ascending { run.newest } else { run.oldest });
        }
        let unread_from = runs.get(runs_max).map(|run| run.newest);
        runs.truncate(runs_max);
        runs.sort_unstable_by_key(|run| run.newest);
        Ok(Self { runs, unread_from })
    }

    /// The rest of the page from message `id` on, if that message lies beyond the runs that were read.
    pub(crate) fn rest_at(&self, id: Timestamp, page: &Page) -> Option<Page> {
        let from = self.unread_from?;
        match page.ascending {
            true => (id >= from).then(|| page.beyond(Timestamp(id.0.saturating_sub(1)))),
            false => (id <= from).then(|| page.beyond(Timestamp(id.0.saturating_add(1)))),
        }
    }

    pub(crate) fn has(&self, id: Timestamp) -> bool {
        self.run(id).is_some()
    }

    fn run(&self, id: Timestamp) -> Option<&Run> {
        let index = self.runs.partition_point(|run| run.newest < id);
        self.runs.get(index).filter(|run| run.oldest <= id)
    }

    /// The last message of a long run, in page order. `None` for a short run, which is faster to scan.
    pub(crate) fn end_of_long(&self, id: Timestamp, page: &Page) -> Option<Timestamp> {
        let run = self.run(id).filter(|run| run.read >= LONG_RUN)?;
        Some(if page.ascending { run.newest } else { run.oldest })
    }
}

#[cfg(test)]
mod tests;
