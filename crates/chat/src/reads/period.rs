//! Selects messages by their time of posting. The order stays that of their ids.
//!
//! A message was posted at its id or earlier, and only a `Note::PostedAt` says "earlier". So a message that was posted
//! after an instant has a higher id, and the scan of notes finds late ids of early messages.

use crate::messages::answers::{MessageList, MessagePage};
use crate::messages::history;
use crate::reads::Query;
use crate::reads::found::{Found, WireAnswer};
use crate::request::read::Reader;
use crate::search::reads::ReadSearch;
use crate::table::failure::Failure;
use crate::table::kv::{Direction, Result, Table};
use crate::table::memo::{self, Fact};
use crate::table::overlay::Overlay;
use crate::table::scan::stop_if;
use crate::table::{blocks, keys, notes};
use crate::types::model::{Message, PAGE_BYTES_MAX, PAGE_MAX, Page, Period};
use crate::types::names::ChannelName;
use crate::types::notes::{Note, Notes};
use crate::types::time::Timestamp;
use crate::{channels, search};
use serde::{Deserialize, Serialize};
use std::ops::{ControlFlow, RangeInclusive};

/// How many pages one query reads to fill its own. Then the client continues with a cursor.
const ROUNDS_MAX: usize = 10;
/// How many notes one round scans.
const SKIPPED_MAX: usize = 20_000;
/// The memo lets a scan begin within this many imported messages of its first hit.
const STEP: usize = 128;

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
        MessagePage { messages: MessageList::AcrossChannels(self.messages), notes: self.notes, has_more, stopped_at }
            .into()
    }
}

/// Answers `Query::During`. The page may end early, even empty.
pub(crate) fn find(store: &Overlay<'_>, reader: Reader<'_>, period: Period, query: &Query) -> Result<Found, Failure> {
    let mut query = query.clone();
    let Some(page) = query.page_mut() else { return query.answer(store, reader) };
    page.after = page.after.max(period.after);
    let (mut rest, limit) = (*page, page.limit);
    if let Query::Search(ReadSearch { terms, page }) = &query {
        return Ok(history::selected(store, search::find(store, reader, terms, period, page)?)?.into());
    }
    let channel = query.channel().map(|name| channels::require_visible(store, reader, name)).transpose()?;
    let mut kept = Kept::default();
    let mut known_spans = None;
    for round in 0..ROUNDS_MAX {
        if let Some(channel) = &channel
            && (round > 0 || period.before.is_some())
        {
            let spans = match &mut known_spans {
                Some(spans) => spans,
                unknown @ None => {
                    unknown.insert(memo::recall(store.memo(), Fact::PostingSpans, &channel.name, || {
                        spans(store, &channel.name)
                    })?)
                }
            };
            rest = skip_early(spans, period, skip_late(store, &channel.name, spans, period, rest)?);
        }
        if let Some(page) = query.page_mut() {
            // One more message shows whether another page follows.
            *page = Page { limit: limit.saturating_add(1).clamp(100, PAGE_MAX), ..rest };
        }
        let found = WireAnswer::decode(query.answer(store, reader)?);
        let Some(MessagePage { messages, mut notes, has_more, .. }) = found else {
            return Ok(kept.finish(false, None));
        };
        for message in messages.iter().filter_map(|message| message.to_message().ok()) {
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

/// `STEP` consecutive ones among the messages with a `Note::PostedAt`.
#[derive(Serialize, Deserialize)]
struct Span {
    /// They begin right after those of the next lower span.
    ids: RangeInclusive<Timestamp>,
    times: RangeInclusive<Timestamp>,
    /// Whether no other message lies within `ids`.
    is_dense: bool,
}

/// The highest ids come first. Fewer than `STEP` messages with the lowest ids are in no span.
fn spans(store: &Overlay<'_>, channel: &ChannelName) -> Result<Vec<Span>> {
    let mut spans = read_spans(store, channel)?;
    for Span { ids, is_dense, .. } in &mut spans {
        let after = ids.start().0.checked_sub(1).map(Timestamp);
        let within = Page { after, before: ids.end().0.checked_add(1).map(Timestamp), ..Page::ALL };
        let mut count = 0;
        blocks::walk(store.kv(), channel, &within, &mut |_, _| {
            count += 1;
            stop_if(count > STEP)
        })?;
        *is_dense = count == STEP;
    }
    Ok(spans)
}

fn read_spans(store: &Overlay<'_>, channel: &ChannelName) -> Result<Vec<Span>> {
    let (mut spans, mut open) = (Vec::<Span>::new(), Vec::new());
    store.kv().scan(Table::Store, &keys::all_notes(channel, &Page::ALL), Direction::Forward, &mut |key, value| {
        let Some(posted_at) = notes::stored_posting_time(value) else { return Ok(ControlFlow::Continue(())) };
        let id = keys::id_of(key)?;
        open.push((id, posted_at));
        if let Some([(highest, _), ..]) = open.as_array::<STEP>() {
            if let Some(higher) = spans.last_mut() {
                higher.ids = Timestamp(highest.0 + 1)..=*higher.ids.end();
            }
            let times = || open.iter().map(|(_, time)| *time);
            let times = times().fold(posted_at, Ord::min)..=times().fold(posted_at, Ord::max);
            spans.push(Span { ids: id..=*highest, times, is_dense: false });
            open.clear();
        }
        Ok(ControlFlow::Continue(()))
    })?;
    Ok(spans)
}

/// Moves the start of a page past spans that are too early for the period. A message without a note may belong to the
/// period, so only dense spans are skipped.
fn skip_early(spans: &[Span], period: Period, page: Page) -> Page {
    let (Some(after), Some(start)) = (period.after, if page.ascending { page.after } else { page.before }) else {
        return page;
    };
    let Some(span_index) = spans.iter().position(|span| span.ids.contains(&start)) else { return page };

    let is_early = |span: &&Span| span.is_dense && *span.times.end() <= after;
    let last = match page.ascending {
        true => spans[..=span_index].iter().rev().take_while(is_early).last().map(|span| span.ids.end()),
        false => spans[span_index..].iter().take_while(is_early).last().map(|span| span.ids.start()),
    };
    last.map_or(page, |last| page.beyond(*last))
}

/// Moves the start of a page past messages that are too late for the period. Reads only notes, not messages.
fn skip_late(store: &Overlay<'_>, channel: &ChannelName, spans: &[Span], period: Period, page: Page) -> Result<Page> {
    let Some(last_early) = period.before.map(|before| Timestamp(before.0.saturating_sub(1))) else { return Ok(page) };
    if page.ascending && page.after < Some(last_early) {
        return Ok(page);
    }

    let late_spans = spans.iter().take_while(|span| *span.times.start() > last_early);
    let before = late_spans.map(|span| *span.ids.start()).chain(page.before).min();
    let late = Page { before, after: page.after.max(Some(last_early)), ..page };
    let (mut scanned, mut next) = (0, None);
    store.kv().scan(Table::Store, &keys::all_notes(channel, &late), keys::direction(&page), &mut |key, value| {
        let id = keys::id_of(key)?;
        scanned += 1;
        next = (period.has(notes::stored_posting_time(value).unwrap_or(id)) || scanned == SKIPPED_MAX).then_some(id);
        Ok(stop_if(next.is_some()))
    })?;
    Ok(match (next, page.ascending) {
        (Some(next), true) => page.beyond(Timestamp(next.0.saturating_sub(1))),
        (Some(next), false) => page.beyond(Timestamp(next.0.saturating_add(1))),
        (None, true) => page.beyond(Timestamp(u64::MAX - 1)),
        (None, false) => Page { before: page.before.into_iter().chain(period.before).min(), ..page },
    })
}
