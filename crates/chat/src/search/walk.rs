//! Scans messages in the order of their ids, the highest first.
//!
//! A scan ends when it has used up `SCANNED_MAX` or `WORK_MAX`, and the next page continues from there. A search within
//! one channel reads only that channel.

use super::matcher::{LOOKUP_WORK, Matcher};
use super::{Term, attached, channel_of};
use crate::channels;
use crate::request::read::{Reader, Selection};
use crate::table::failure::Failure;
use crate::table::kv::{Direction, Result};
use crate::table::overlay::{Overlay, decode};
use crate::table::scan::{self, stop_if};
use crate::table::{blocks, keys, notes};
use crate::types::model::{PAGE_MAX, Page, Period};
use crate::types::names::ChannelName;
use crate::types::notes::Note;
use crate::types::page::Record;
use crate::types::time::Timestamp;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// How many messages are scanned for one page.
pub const SCANNED_MAX: usize = 50_000;
/// The work for one page: about 100 ms. A unit is one byte of ASCII text, compared with one term.
pub(super) const WORK_MAX: usize = 64 << 20;
/// How many messages one step scans. The candidates are looked up between the steps.
const STEP: usize = 500;
/// This many lookups of single records cost as much as the start of one scan.
const LOOKUPS_PER_SEEK: usize = 8;

/// A message that may be a hit.
pub(super) struct Candidate {
    pub(super) id: Timestamp,
    pub(super) channel: ChannelName,
    /// False if the block is not enough to decide, because the message was edited or deleted, or has attached texts.
    is_match: bool,
}

/// The result of one step.
#[derive(Default)]
struct Step {
    /// Newest first.
    found: Vec<Candidate>,
    scanned: usize,
    /// The scanned ids of each channel.
    channels: BTreeMap<ChannelName, Vec<Timestamp>>,
    /// All messages from this id on were scanned. `None` if the scan is complete.
    last: Option<Timestamp>,
}

/// A walk back in time.
pub(super) struct Walk<'w> {
    pub(super) store: &'w Overlay<'w>,
    pub(super) channel: Option<&'w ChannelName>,
    pub(super) matcher: Matcher<'w>,
    reader: Reader<'w>,
    /// Caches whether the reader may see each channel.
    channels: BTreeMap<ChannelName, bool>,
    after: Option<Timestamp>,
    period: Period,
}

impl<'w> Walk<'w> {
    pub(super) fn new(
        store: &'w Overlay<'w>,
        reader: Reader<'w>,
        terms: &'w [Term],
        period: Period,
    ) -> Result<Self, Failure> {
        let channel = channel_of(terms);
        let matcher = Matcher::new(store, reader, terms);
        channel.map(|name| channels::require_visible(store, reader, name)).transpose()?;
        Ok(Self { store, channel, matcher, reader, channels: BTreeMap::new(), after: None, period })
    }

    /// Passes the candidates with these ids to `is_enough`. If the scan ends early, returns the lowest id that it
    /// covers.
    pub(super) fn run(
        &mut self,
        Period { mut before, after }: Period,
        mut is_enough: impl FnMut(&mut Self, Candidate) -> Result<bool>,
    ) -> Result<Option<Timestamp>> {
        self.after = after;
        let mut scanned = 0;
        loop {
            let mut step = match self.channel {
                Some(channel) => self.step_in(channel, before)?,
                None => self.step_in_all_channels(before)?,
            };
            self.scan_notes(before, &mut step)?;
            // The lookups get a budget of their own, so that the work of the step is not lost.
            let work_max = self.matcher.work + WORK_MAX;
            for candidate in step.found {
                let id = candidate.id;
                if is_enough(self, candidate)? || self.matcher.work >= work_max {
                    return Ok(Some(id));
                }
            }
            scanned += step.scanned;
            if step.last.is_none() || scanned >= SCANNED_MAX || self.matcher.work >= WORK_MAX {
                return Ok(step.last);
            }
            before = step.last;
        }
    }

    fn scan(&mut self, channel: &ChannelName, (id, user, text): Record<'_>, step: &mut Step) -> Result<()> {
        step.channels.entry(channel.clone()).or_default().push(id);
        let is_match = self.matcher.matches(user, text, &[])?;
        if is_match || text.is_empty() {
            step.found.push(Candidate { id, channel: channel.clone(), is_match });
        }
        Ok(())
    }

    /// Adds the messages of a step that a forwarded copy or an attached text could make a hit. The blocks hold neither.
    /// Once its budget is spent, it adds every message with attached texts, because the page can end at any candidate.
    fn scan_notes(&mut self, before: Option<Timestamp>, step: &mut Step) -> Result<()> {
        let after = step.last.map_or(self.after, |last| last.0.checked_sub(1).map(Timestamp));
        let page = Page { limit: PAGE_MAX, before, after, ascending: false };
        let work_max = self.matcher.work + WORK_MAX;
        if self.matcher.needs_attached() {
            for (channel, ids) in &step.channels {
                self.matcher.work += LOOKUP_WORK;
                let read = |key: &[u8], value: &[u8]| Ok((keys::id_of(key)?, decode::<Vec<Note>>(key, value)?));
                let look_up = |id: &Timestamp| Ok((*id, notes::of(self.store, channel, *id)?));
                let all = match ids.len() <= LOOKUPS_PER_SEEK {
                    true => ids.iter().filter(|id| Some(**id) > after).map(look_up).collect(),
                    false => scan::all(self.store.kv(), &keys::all_notes(channel, &page), read),
                };
                for (id, own) in all? {
                    let may_match = attached::is_any(&own)
                        && (self.matcher.work >= work_max || self.matcher.may_match_by_attached(&own)?);
                    if may_match || own.contains(&Note::HasForward) {
                        step.found.push(Candidate { id, channel: channel.clone(), is_match: false });
                    }
                }
            }
        }
        // The sort is stable, so a match of the text stays.
        step.found.sort_by_key(|candidate| Reverse(candidate.id));
        step.found.dedup_by_key(|candidate| candidate.id);
        Ok(())
    }

    /// Checks what the block does not contain: an edited text, a copy, the files, the filters, and the time of posting.
    fn confirm(&mut self, Candidate { id, channel, is_match }: &Candidate) -> Result<bool> {
        let has_period = self.period != Period::default();
        let is_settled = *is_match && self.matcher.filters.is_empty();
        if is_settled && !has_period {
            return Ok(true);
        }
        self.matcher.work += LOOKUP_WORK;
        let own = notes::of(self.store, channel, *id)?;
        if notes::is_deleted(&own) || (has_period && !self.period.has(notes::posted_at(*id, &own))) {
            return Ok(false);
        }
        if is_settled {
            return Ok(true);
        }
        self.matcher.work += LOOKUP_WORK;
        let message = blocks::read(self.store, channel, *id)?;
        self.matcher.confirms(&message, &own)
    }

    fn may_see(&mut self, channel: &ChannelName) -> Result<bool> {
        if let Some(known) = self.channels.get(channel) {
            return Ok(*known);
        }
        let may_see = self.reader.may_see(self.store, channel)?;
        self.channels.insert(channel.clone(), may_see);
        Ok(may_see)
    }

    /// Whether the search asks for this channel, and its reader may see it.
    pub(super) fn covers(&mut self, channel: &ChannelName) -> Result<bool> {
        Ok(self.channel.is_none_or(|wanted| wanted == channel) && self.may_see(channel)?)
    }

    fn step_in(&mut self, channel: &ChannelName, before: Option<Timestamp>) -> Result<Step> {
        let page = Page { limit: PAGE_MAX, before, after: self.after, ascending: false };
        let mut step = Step::default();
        let mut scanned = Ok(());
        blocks::walk(self.store.kv(), channel, &page, &mut |record, _| {
            step.scanned += 1;
            scanned = self.scan(channel, record, &mut step);
            step.last = (step.scanned == STEP || self.matcher.work >= WORK_MAX).then_some(record.0);
            stop_if(step.last.is_some() || scanned.is_err())
        })?;
        scanned.map(|()| step)
    }

    fn step_in_all_channels(&mut self, before: Option<Timestamp>) -> Result<Step> {
        let ids = Period { before, after: self.after };
        let (mut blocks, _) = blocks::blocks_within(self.store.kv(), ids, STEP, Direction::Reverse)?;
        blocks.sort_unstable_by_key(|(_, newest)| Reverse(*newest));
        let mut step = Step { last: blocks.iter().map(|(block_ref, _)| block_ref.oldest).min(), ..Step::default() };
        let after = self.after;
        let is_wanted = |id| before.is_none_or(|before| id < before) && after.is_none_or(|after| id > after);
        for (block_ref, newest) in &blocks {
            // The blocks of one entry overlap. All messages above this block are scanned, so the step can end here.
            let above = Timestamp(newest.0 + 1);
            if self.matcher.work >= WORK_MAX && step.scanned > 0 && before.is_none_or(|before| above < before) {
                step.found.retain(|candidate| candidate.id >= above);
                step.last = Some(above);
                break;
            }
            // The block itself counts, so that `SCANNED_MAX` also ends a scan of channels that the reader may not see.
            step.scanned += 1;
            if !self.may_see(&block_ref.channel)? {
                continue;
            }
            let (key, block) = block_ref.read(self.store)?;
            for record in blocks::records(&key, &block) {
                let (record, _) = record?;
                step.scanned += 1;
                if is_wanted(record.0) {
                    self.scan(&block_ref.channel, record, &mut step)?;
                }
            }
        }
        step.last = step.last.filter(|last| after.is_none_or(|after| *last > after));
        Ok(step)
    }
}

/// A page of the messages that match all terms, in the order of their ids.
pub(crate) fn find(
    store: &Overlay<'_>,
    reader: Reader<'_>,
    terms: &[Term],
    period: Period,
    page: &Page,
) -> Result<Selection, Failure> {
    let limit = page.limit.clamp(1, PAGE_MAX) as usize;
    let mut walk = Walk::new(store, reader, terms, period)?;
    let mut found = Vec::new();
    let stopped_at = walk.run(Period { before: page.before, after: page.after }, |walk, candidate| {
        found.extend(walk.confirm(&candidate)?.then_some((candidate.id, candidate.channel)));
        Ok(found.len() > limit)
    })?;
    let has_more = stopped_at.is_some();
    let stopped_at = if found.len() > limit { None } else { stopped_at };
    found.truncate(limit);
    Ok(Selection { stopped_at, ..Selection::across_channels(found, has_more) })
}
