//! Text search, newest messages first.
//!
//! There is no index. The scan goes back in time until the page is full, or until it has used up `SCANNED_MAX` or
//! `WORK_MAX`. The next page continues from there. A search within one channel reads only that channel.
//!
//! A search word matches the beginning of a word: `deploy` finds `deployed`. In scripts without spaces, it matches
//! anywhere.

pub mod reads;

use crate::channels;
use crate::request::read::{Reader, Selection};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::table::scan::stop_if;
use crate::table::{blocks, notes};
use crate::types::model::{PAGE_MAX, Page, Period};
use crate::types::names::{ChannelName, UserName};
use crate::types::page::Record;
use crate::types::time::Timestamp;
use icu_normalizer::DecomposingNormalizerBorrowed;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// How many messages are scanned for one page.
pub const SCANNED_MAX: usize = 50_000;
/// The work for one page: about 100 ms. A unit is one byte of ASCII text, compared with one term.
const WORK_MAX: usize = 64 << 20;
/// The work of folding one byte that is not ASCII, and of looking one message up.
const FOLD_WORK: usize = 16;
const LOOKUP_WORK: usize = 8 << 10;
const PHRASE_BYTES_PER_UNIT: usize = 64;
/// How many messages one step scans. The candidates are looked up between the steps.
const STEP: usize = 500;

/// A search condition. Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Term {
    /// A phrase, normalized by [`fold`].
    Words(Box<str>),
    From(UserName),
    In(ChannelName),
}

/// Normalizes a text for comparison: NFKD, lower case, no accents, and one form of the Greek sigma.
pub fn fold(text: &str) -> String {
    const FORMS: DecomposingNormalizerBorrowed<'static> = DecomposingNormalizerBorrowed::new_nfkd();
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    let letters = FORMS.normalize_iter(text.chars()).filter(|c| !matches!(c, '\u{300}'..='\u{36f}'));
    letters.flat_map(char::to_lowercase).map(|letter| if letter == 'ς' { 'σ' } else { letter }).collect()
}

/// Whether these words begin at the beginning of a word. Both texts are folded.
fn contains_at_word_start(text: &str, words: &str) -> bool {
    if !text.contains(words) {
        return false; // Most texts end here, and this search is much faster than the one below.
    }
    let separates = |letter: char| !letter.is_alphanumeric() || is_in_unspaced_script(letter);
    let is_anywhere = words.starts_with(separates);
    let begins = |at: usize| text[..at].chars().next_back().is_none_or(separates);
    // `match_indices` would skip a match that overlaps a rejected one.
    is_anywhere || text.char_indices().any(|(at, _)| begins(at) && text[at..].starts_with(words))
}

/// Thai to Burmese, Khmer, Japanese and Chinese.
fn is_in_unspaced_script(letter: char) -> bool {
    matches!(letter, '\u{e00}'..='\u{109f}' | '\u{1780}'..='\u{17ff}' | '\u{3040}'..='\u{30ff}' | '\u{3400}'..='\u{9fff}' | '\u{20000}'..='\u{3ffff}')
}

/// A message that may be a hit.
struct Candidate {
    id: Timestamp,
    channel: ChannelName,
    /// False if the text is not in the block, because the message was edited or deleted.
    is_match: bool,
}

/// The result of one step.
#[derive(Default)]
struct Step {
    /// Newest first.
    found: Vec<Candidate>,
    scanned: usize,
    /// All messages from this id on were scanned. `None` if the scan is complete.
    last: Option<Timestamp>,
}

/// A walk back in time.
struct Walk<'w> {
    store: &'w Overlay<'w>,
    terms: &'w [Term],
    reader: Reader<'w>,
    /// Caches whether the reader may see each channel.
    channels: BTreeMap<ChannelName, bool>,
    after: Option<Timestamp>,
    period: Period,
    work: usize,
}

impl Walk<'_> {
    /// Whether a message matches the terms. An empty text never matches.
    fn matches(&mut self, user: &str, text: &str) -> bool {
        self.work += text.len();
        let matches_author = self.terms.iter().all(|term| match term {
            Term::From(author) => author.as_str().eq_ignore_ascii_case(user),
            Term::Words(_) | Term::In(_) => true,
        });
        if !matches_author || text.is_empty() {
            return false;
        }
        let mut words =
            self.terms.iter().filter_map(|term| if let Term::Words(words) = term { Some(words) } else { None });
        let Some(first) = words.next() else { return true };
        let folded = fold(text);
        self.work += if text.is_ascii() { 0 } else { FOLD_WORK * folded.len().max(text.len()) };
        std::iter::once(first).chain(words).all(|words| {
            // Each word of the text may be compared with the whole phrase.
            self.work += folded.len() * (1 + words.len() / PHRASE_BYTES_PER_UNIT);
            contains_at_word_start(&folded, words)
        })
    }

    fn scan(&mut self, channel: &ChannelName, (id, user, text): Record<'_>, step: &mut Step) {
        let is_match = self.matches(user, text);
        if is_match || text.is_empty() {
            step.found.push(Candidate { id, channel: channel.clone(), is_match });
        }
    }

    /// Checks what the block does not tell: an edited text, and the time of posting.
    fn confirm(&mut self, Candidate { id, channel, is_match }: &Candidate) -> Result<bool> {
        if self.period != Period::default() {
            self.work += LOOKUP_WORK;
            if !self.period.has(notes::posted_at(*id, &notes::of(self.store, channel, *id)?)) {
                return Ok(false);
            }
        }
        if *is_match {
            return Ok(true);
        }
        self.work += LOOKUP_WORK;
        let message = blocks::read(self.store, channel, *id)?;
        Ok(self.matches(message.user.as_str(), message.text.as_str()))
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
        let mut step = Step::default();
        blocks::walk(self.store.kv(), channel, &page, &mut |record, _| {
            step.scanned += 1;
            self.scan(channel, record, &mut step);
            step.last = (step.scanned == STEP || self.work >= WORK_MAX).then_some(record.0);
            stop_if(step.last.is_some())
        })?;
        Ok(step)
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
            if self.work >= WORK_MAX && step.scanned > 0 && before.is_none_or(|before| above < before) {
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
                    self.scan(&block_ref.channel, record, &mut step);
                }
            }
        }
        step.found.sort_unstable_by_key(|candidate| Reverse(candidate.id));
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
    let mut walk = Walk { store, terms, reader, channels: BTreeMap::new(), after: page.after, period, work: 0 };
    let (mut found, mut scanned, mut before) = (Vec::new(), 0, page.before);
    loop {
        let step = match &channel {
            Some(channel) => walk.step_in(&channel.name, before)?,
            None => walk.step_in_all_channels(before)?,
        };
        // The lookups get a budget of their own, so that the work of the step is not lost.
        let work_max = walk.work + WORK_MAX;
        for candidate in step.found {
            if walk.confirm(&candidate)? {
                if found.len() == limit {
                    return Ok(Selection::across_channels(found, true));
                }
                found.push((candidate.id, candidate.channel));
            }
            if walk.work >= work_max {
                return Ok(stopped_at(found, candidate.id));
            }
        }
        scanned += step.scanned;
        let Some(last) = step.last else { return Ok(Selection::across_channels(found, false)) };
        if scanned >= SCANNED_MAX || walk.work >= WORK_MAX {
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
