//! Text search, newest messages first.
//!
//! There is no index. The scan goes back in time until the page is full, or until it has read `SCANNED_MAX` messages.
//! The next page continues from there. A search within one channel reads only that channel.
//!
//! A search word matches the beginning of a word: `deploy` finds `deployed`. In scripts without spaces, it matches
//! anywhere.

use crate::model::PAGE_MAX;
use crate::page::Record;
use crate::query::Reader;
use crate::scan::stop_if;
use crate::{ChannelName, Found, Overlay, Page, Result, Timestamp, UserName, history, messages};
use icu_normalizer::DecomposingNormalizerBorrowed;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// How many messages are scanned for one page.
pub const SCANNED_MAX: usize = 50_000;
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

/// Whether a message matches the terms. An empty text (deleted, or edited and stored separately) never matches.
fn matches_terms(terms: &[Term], user: &str, text: &str) -> bool {
    let matches_author = terms.iter().all(|term| match term {
        Term::From(author) => author.as_str() == user,
        Term::Words(_) | Term::In(_) => true,
    });
    if !matches_author || text.is_empty() {
        return false;
    }
    let mut words = terms.iter().filter_map(|term| if let Term::Words(words) = term { Some(words) } else { None });
    let Some(first) = words.next() else { return true };
    let text = fold(text);
    contains_at_word_start(&text, first) && words.all(|words| contains_at_word_start(&text, words))
}

/// The result of one step.
#[derive(Default)]
struct Step {
    /// The candidates: matches, and messages whose text is not in their block.
    found: Vec<(Timestamp, ChannelName)>,
    scanned: usize,
    /// The last scanned id. `None` if the scan is complete.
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
}

impl Walk<'_> {
    fn may_match(&self, (_, user, text): Record<'_>) -> bool {
        text.is_empty() || matches_terms(self.terms, user, text)
    }

    fn may_see(&mut self, channel: &ChannelName) -> Result<bool> {
        if let Some(known) = self.channels.get(channel) {
            return Ok(*known);
        }
        let may_see = self.reader.may_see(self.store, channel)?;
        self.channels.insert(channel.clone(), may_see);
        Ok(may_see)
    }

    fn step_in(&self, channel: &ChannelName, before: Option<Timestamp>) -> Result<Step> {
        let page = Page { limit: PAGE_MAX, before, after: self.after, ascending: false };
        let mut step = Step::default();
        messages::walk(self.store.kv(), channel, &page, &mut |record, _| {
            step.scanned += 1;
            if self.may_match(record) {
                step.found.push((record.0, channel.clone()));
            }
            step.last = (step.scanned == STEP).then_some(record.0);
            stop_if(step.last.is_some())
        })?;
        Ok(step)
    }

    fn step_in_all_channels(&mut self, before: Option<Timestamp>) -> Result<Step> {
        let blocks = messages::blocks_before(self.store.kv(), before, STEP)?;
        let mut step = Step { last: blocks.iter().map(|block_ref| block_ref.oldest).min(), ..Step::default() };
        let after = self.after;
        let is_wanted = |id| before.is_none_or(|before| id < before) && after.is_none_or(|after| id > after);
        for block_ref in &blocks {
            // The block itself counts, so that `SCANNED_MAX` also ends a scan of channels that the reader may not see.
            step.scanned += 1;
            if !self.may_see(&block_ref.channel)? {
                continue;
            }
            let (key, block) = block_ref.read(self.store)?;
            for record in messages::records(&key, &block) {
                let (record, _) = record?;
                step.scanned += 1;
                if is_wanted(record.0) && self.may_match(record) {
                    step.found.push((record.0, block_ref.channel.clone()));
                }
            }
        }
        step.found.sort_unstable_by(|one, other| other.cmp(one));
        step.last = step.last.filter(|last| after.is_none_or(|after| *last > after));
        Ok(step)
    }
}

/// The channel that the search is limited to.
pub(crate) fn channel_of(terms: &[Term]) -> Option<&ChannelName> {
    terms.iter().find_map(|term| if let Term::In(channel) = term { Some(channel) } else { None })
}

/// A page of the messages that match all terms, in channels that the reader may see. The channel of a `Term::In` is
/// not checked here: the calling code must check it.
pub(crate) fn find(store: &Overlay<'_>, reader: Reader<'_>, terms: &[Term], page: &Page) -> Result<Found> {
    let limit = page.limit.clamp(1, PAGE_MAX) as usize;
    let mut walk = Walk { store, terms, reader, channels: BTreeMap::new(), after: page.after };
    let (mut found, mut scanned, mut before) = (Vec::new(), 0, page.before);
    loop {
        let step = match channel_of(terms) {
            Some(channel) => walk.step_in(channel, before)?,
            None => walk.step_in_all_channels(before)?,
        };
        for (id, channel) in step.found {
            // The text of an edited candidate is not in its block, so check the current text.
            let message = messages::read(store, &channel, id)?;
            if !matches_terms(terms, message.user.as_str(), message.text.as_str()) {
                continue;
            }
            if found.len() == limit {
                return history::across_channels(store, &found, true);
            }
            found.push((id, channel));
        }
        scanned += step.scanned;
        let Some(last) = step.last else { return history::across_channels(store, &found, false) };
        if scanned >= SCANNED_MAX {
            let page = history::across_channels(store, &found, true)?;
            // If the hits exceed the byte limit, the next page begins after the last returned message.
            let is_cut =
                matches!(&page, Found::MessagesAcrossChannels { messages, .. } if messages.len() < found.len());
            return Ok(if is_cut { page } else { Found::ScanStoppedAt(page.into(), last) });
        }
        before = Some(last);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_is_found_at_the_beginning_of_a_word_in_any_form() {
        let finds = |words: &str, text: &str| contains_at_word_start(&fold(text), &fold(words));
        for (words, text) in [
            ("deploy", "We DEPLOYED it"),
            ("cafe", "at the Café?"),
            ("CAFÉ", "cafe"),
            ("ﬁn", "the final one"),
            ("istanbul", "İstanbul"),
            ("京都", "東京都"),
            ("deploy", "请deploy一下"),
            ("@ada", "(@ada)"),
            ("out of memory", "it ran Out of memory."),
            ("c++", "in C++"),
            ("한", "한국어"),
        ] {
            assert!(finds(words, text), "{words} in {text}");
        }
        for (words, text) in [("ploy", "we deployed it"), ("x", "a text"), ("of out", "out of")] {
            assert!(!finds(words, text), "{words} in {text}");
        }
    }

    #[test]
    fn a_phrase_is_found_where_it_overlaps_a_match_inside_a_word() {
        assert!(contains_at_word_start("piano no no", "no no"));
        assert!(!contains_at_word_start("piano no", "no no"));
    }

    #[test]
    fn a_final_sigma_matches_its_capital() {
        assert_eq!(fold("οδός"), fold("ΟΔΟΣ"));
    }
}
