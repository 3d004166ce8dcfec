//! Text search, newest messages first.
//!
//! There is no index. The scan goes back in time until the page is full, or until it has used up `SCANNED_MAX` or
//! `WORK_MAX`. The next page continues from there. A search within one channel reads only that channel.
//!
//! A search word matches the beginning of a word: `deploy` finds `deployed`. In scripts without spaces, it matches
//! anywhere. `matcher` has the texts that count.

mod matcher;
pub mod reads;

use crate::channels;
use crate::request::read::{Reader, Selection};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, decode};
use crate::table::scan::{self, stop_if};
use crate::table::{blocks, keys, notes};
use crate::types::model::{PAGE_MAX, Page, Period};
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::page::Record;
use crate::types::time::Timestamp;
use matcher::{LOOKUP_WORK, Matcher};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// How many messages are scanned for one page.
pub const SCANNED_MAX: usize = 50_000;
/// The work for one page: about 100 ms. A unit is one byte of ASCII text, compared with one term.
const WORK_MAX: usize = 64 << 20;
/// How many messages one step scans. The candidates are looked up between the steps.
const STEP: usize = 500;

/// A search condition. Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Term {
    /// A phrase, normalized by [`lockstep_text::fold`].
    Words(Box<str>),
    From(UserName),
    In(ChannelName),
}

/// A message that may be a hit.
struct Candidate {
    id: Timestamp,
    channel: ChannelName,
    /// False if the block cannot tell, because the message was edited or deleted, or has files.
    is_match: bool,
}

/// The result of one step.
#[derive(Default)]
struct Step {
    /// Newest first.
    found: Vec<Candidate>,
    scanned: usize,
    /// The channels whose messages were scanned.
    channels: BTreeSet<ChannelName>,
    /// All messages from this id on were scanned. `None` if the scan is complete.
    last: Option<Timestamp>,
}

/// A walk back in time.
struct Walk<'w> {
    store: &'w Overlay<'w>,
    matcher: Matcher<'w>,
    reader: Reader<'w>,
    /// Caches whether the reader may see each channel.
    channels: BTreeMap<ChannelName, bool>,
    after: Option<Timestamp>,
    period: Period,
}

impl Walk<'_> {
    fn scan(&mut self, channel: &ChannelName, (id, user, text): Record<'_>, step: &mut Step) -> Result<()> {
        let is_match = self.matcher.matches(user, text, &[])?;
        if is_match || text.is_empty() {
            step.found.push(Candidate { id, channel: channel.clone(), is_match });
        }
        Ok(())
    }

    /// Adds the messages of a step that the name of a file could make a hit. The blocks do not hold these names.
    /// Once its budget is spent, it adds every message with files, because the page can end at any candidate.
    fn scan_files(&mut self, before: Option<Timestamp>, step: &mut Step) -> Result<()> {
        let after = step.last.map_or(self.after, |last| last.0.checked_sub(1).map(Timestamp));
        let page = Page { limit: PAGE_MAX, before, after, ascending: false };
        let work_max = self.matcher.work + WORK_MAX;
        for channel in step.channels.iter().filter(|_| self.matcher.has_phrases()).cloned().collect::<Vec<_>>() {
            self.matcher.work += LOOKUP_WORK;
            let read = |key: &[u8], value: &[u8]| Ok((keys::id_of(key)?, decode::<Vec<Note>>(key, value)?));
            for (id, own) in scan::all(self.store.kv(), &keys::all_notes(&channel, &page), read)? {
                let files = notes::files(&own);
                if !files.is_empty() && (self.matcher.work >= work_max || self.matcher.may_match_by_name(files)) {
                    step.found.push(Candidate { id, channel: channel.clone(), is_match: false });
                }
            }
        }
        // The sort is stable, so a match of the text stays.
        step.found.sort_by_key(|candidate| Reverse(candidate.id));
        step.found.dedup_by_key(|candidate| candidate.id);
        Ok(())
    }

    /// Checks what the block does not tell: an edited text, the files, and the time of posting.
    fn confirm(&mut self, Candidate { id, channel, is_match }: &Candidate) -> Result<bool> {
        let has_period = self.period != Period::default();
        if *is_match && !has_period {
            return Ok(true);
        }
        self.matcher.work += LOOKUP_WORK;
        let own = notes::of(self.store, channel, *id)?;
        if notes::is_deleted(&own) || (has_period && !self.period.has(notes::posted_at(*id, &own))) {
            return Ok(false);
        }
        if *is_match {
            return Ok(true);
        }
        self.matcher.work += LOOKUP_WORK;
        let message = blocks::read(self.store, channel, *id)?;
        self.matcher.matches(message.user.as_str(), message.text.as_str(), notes::files(&own))
    }

    fn may_see(&mut self, channel: &ChannelName) -> Result<bool> {
        if let Some(known) = self.channels.get(channel) {
            return Ok(*known);
        }
        let may_see = self.reader.may_see(self.store, channel)?;
        self.channels.insert(channel.clone(), may_see);
        Ok(may_see)
    }

    fn step_in(&mut self, channel: &ChannelName, before: Option<Timestamp>) -> Result<Step> {
        let page = Page { limit: PAGE_MAX, before, after: self.after, ascending: false };
        let mut step = Step { channels: [channel.clone()].into(), ..Step::default() };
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
        let mut blocks = blocks::blocks_before(self.store.kv(), before, STEP)?;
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
            step.channels.insert(block_ref.channel.clone());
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

/// The channel that the search is limited to.
fn channel_of(terms: &[Term]) -> Option<&ChannelName> {
    terms.iter().find_map(|term| if let Term::In(channel) = term { Some(channel) } else { None })
}

/// A page of the messages that match all terms, in channels that the reader may see.
pub(crate) fn find(
    store: &Overlay<'_>,
    reader: Reader<'_>,
    terms: &[Term],
    period: Period,
    page: &Page,
) -> Result<Selection, Failure> {
    let channel = channel_of(terms).map(|name| channels::require_visible(store, reader, name)).transpose()?;
    let limit = page.limit.clamp(1, PAGE_MAX) as usize;
    let matcher = Matcher::new(store, terms);
    let mut walk = Walk { store, matcher, reader, channels: BTreeMap::new(), after: page.after, period };
    let (mut found, mut scanned, mut before) = (Vec::new(), 0, page.before);
    loop {
        let mut step = match &channel {
            Some(channel) => walk.step_in(&channel.name, before)?,
            None => walk.step_in_all_channels(before)?,
        };
        walk.scan_files(before, &mut step)?;
        // The lookups get a budget of their own, so that the work of the step is not lost.
        let work_max = walk.matcher.work + WORK_MAX;
        for candidate in step.found {
            if walk.confirm(&candidate)? {
                if found.len() == limit {
                    return Ok(Selection::across_channels(found, true));
                }
                found.push((candidate.id, candidate.channel));
            }
            if walk.matcher.work >= work_max {
                return Ok(stopped_at(found, candidate.id));
            }
        }
        scanned += step.scanned;
        let Some(last) = step.last else { return Ok(Selection::across_channels(found, false)) };
        if scanned >= SCANNED_MAX || walk.matcher.work >= WORK_MAX {
            return Ok(stopped_at(found, last));
        }
        before = Some(last);
    }
}

/// A page whose scan ends early, at the id `last`.
fn stopped_at(found: Vec<(Timestamp, ChannelName)>, last: Timestamp) -> Selection {
    Selection { stopped_at: Some(last), ..Selection::across_channels(found, true) }
}

#[cfg(test)]
mod tests;
