//! Selects messages by their time of posting. The order stays that of their ids.
//!
//! A message was posted at its id or earlier, and only a `Note::PostedAt` says "earlier". So a message that was posted
//! after an instant has a higher id, and the scan of notes finds late ids of early messages.

use crate::kv::Table;
use crate::model::{PAGE_BYTES_MAX, PAGE_MAX};
use crate::overlay::decode;
use crate::page::Messages;
use crate::query::{Reader, answer_with_notes};
use crate::scan::stop_if;
use crate::{
    ChannelName, Failure, Found, Message, Note, Notes, Overlay, Page, Query, ReadKv, Result, Timestamp, keys, notes,
    search,
};
use serde::{Deserialize, Serialize};

/// How many pages one query reads to fill its own. Then the client continues with a cursor.
const ROUNDS_MAX: usize = 10;
/// How many notes one round scans.
const SKIPPED_MAX: usize = 20_000;

/// Both bounds are exclusive.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Period {
    pub before: Option<Timestamp>,
    pub after: Option<Timestamp>,
}

impl Period {
    pub fn has(self, posted_at: Timestamp) -> bool {
        self.before.is_none_or(|before| posted_at < before) && self.after.is_none_or(|after| posted_at > after)
    }
}

/// The messages that a query has kept so far.
#[derive(Default)]
struct Kept {
    messages: Vec<Message>,
    notes: Notes,
    bytes: usize,
}

impl Kept {
    /// Returns false if the page is full, and does not take the message.
    fn take(&mut self, message: Message, notes: Vec<Note>, limit: u32) -> bool {
        if self.messages.len() >= limit.clamp(1, PAGE_MAX) as usize || self.bytes >= PAGE_BYTES_MAX {
            return false;
        }
        let stars = message.starred_by.iter().map(|user| user.as_str().len());
        self.bytes += message.text.as_str().len() + stars.chain(notes.iter().map(Note::bytes)).sum::<usize>();
        if !notes.is_empty() {
            self.notes.insert(message.id, notes);
        }
        self.messages.push(message);
        true
    }

    fn finish(self, has_more: bool, stopped_at: Option<Timestamp>) -> Found {
        let found = Found::MessagesAcrossChannels { messages: self.messages, has_more };
        let found = if self.notes.is_empty() { found } else { Found::WithNotes(found.into(), self.notes) };
        match stopped_at {
            Some(last) => Found::ScanStoppedAt(found.into(), last),
            None => found,
        }
    }
}

/// Answers `Query::During`. The page may end early, even empty.
pub(crate) fn find(kv: &dyn ReadKv, reader: Reader<'_>, period: Period, query: &Query) -> Result<Found, Failure> {
    let mut query = query.clone();
    let Some(page) = query.page_mut() else { return answer_with_notes(kv, &query, reader) };
    page.after = page.after.max(period.after);
    let (mut rest, limit, store) = (*page, page.limit, Overlay::new(kv));
    if let Query::Search { terms, page } = &query {
        return Ok(notes::add_to_found(kv, search::find(&store, reader, terms, period, page)?, true)?);
    }
    let channel = query.channel().map(|name| reader.require_visible(&store, name)).transpose()?;
    let mut kept = Kept::default();
    for _ in 0..ROUNDS_MAX {
        if let Some(channel) = &channel {
            rest = skip_late(kv, &channel.name, period, rest)?;
        }
        if let Some(page) = query.page_mut() {
            // One more message tells whether another page follows.
            *page = Page { limit: limit.saturating_add(1).clamp(100, PAGE_MAX), ..rest };
        }
        let (messages, mut notes, has_more) = unpack(answer_with_notes(kv, &query, reader)?);
        for message in messages {
            let (id, notes) = (message.id, notes.remove(&message.id).unwrap_or_default());
            if period.has(notes::posted_at(id, &notes)) && !kept.take(message, notes, limit) {
                return Ok(kept.finish(true, None));
            }
            rest = rest.beyond(id);
        }
        if !has_more {
            return Ok(kept.finish(false, None));
        }
    }
    Ok(kept.finish(true, if rest.ascending { rest.after } else { rest.before }))
}

/// The messages of a page, their notes, and whether more follow.
fn unpack(found: Found) -> (Vec<Message>, Notes, bool) {
    let owned = |page: Messages| page.iter().filter_map(|message| message.to_message().ok()).collect();
    match found {
        Found::ScanStoppedAt(found, _) => unpack(*found),
        found => match found.split() {
            (Found::Messages { messages, has_more }, notes) => (owned(messages), notes, has_more),
            (Found::MessagesAcrossChannels { messages, has_more }, notes) => (messages, notes, has_more),
            (_, notes) => (Vec::new(), notes, false),
        },
    }
}

/// Moves the start of a page past messages that are too late for the period. Reads only notes, not messages.
fn skip_late(kv: &dyn ReadKv, channel: &ChannelName, period: Period, page: Page) -> Result<Page> {
    let Some(last_early) = period.before.map(|before| Timestamp(before.0.saturating_sub(1))) else { return Ok(page) };
    if page.ascending && page.after < Some(last_early) {
        return Ok(page);
    }
    let late = Page { after: page.after.max(Some(last_early)), ..page };
    let (mut scanned, mut next) = (0, None);
    kv.scan(Table::Store, &keys::all_notes(channel, &late), keys::direction(&page), &mut |key, value| {
        let (id, notes): (_, Vec<Note>) = (keys::id_of(key)?, decode(key, value)?);
        scanned += 1;
        next = (period.has(notes::posted_at(id, &notes)) || scanned == SKIPPED_MAX).then_some(id);
        Ok(stop_if(next.is_some()))
    })?;
    Ok(match (next, page.ascending) {
        (Some(next), true) => page.beyond(Timestamp(next.0.saturating_sub(1))),
        (Some(next), false) => page.beyond(Timestamp(next.0.saturating_add(1))),
        (None, true) => page.beyond(Timestamp(u64::MAX - 1)),
        (None, false) => Page { before: page.before.into_iter().chain(period.before).min(), ..page },
    })
}
