//! Decides whether one message matches a search. It compares what people see, and not the stored markup.

use crate::accounts;
use crate::request::reach::Reader;
use crate::search::{Term, attached};
use crate::table::kv::Result;
use crate::table::notes;
use crate::table::overlay::Overlay;
use crate::types::names::{Label, UserName};
use crate::types::notes::Note;
use lockstep_text::{Fit, Pattern, fold, has_markup, parse};
use std::borrow::Cow;
use std::cell::Cell;
use std::collections::BTreeMap;

/// The work of folding one byte that is not ASCII, of parsing one byte, and of looking one record up.
const FOLD_WORK: usize = 16;
pub(super) const PARSE_WORK: usize = 16;
pub(super) const LOOKUP_WORK: usize = 8 << 10;
/// The work of stemming one word.
const STEM_WORK: usize = 256;
const PHRASE_BYTES_PER_UNIT: usize = 64;
/// Later mentions of a text keep their handles, because a display name can be hundreds of times as long.
const NAMES_MAX: usize = 100;
/// Stands between the texts of one message, so that no phrase runs from one into the next.
const BETWEEN: &str = "\0";

pub(super) struct Matcher<'m> {
    pub(super) store: &'m Overlay<'m>,
    pub(super) reader: Reader<'m>,
    pub(super) author: Vec<&'m UserName>,
    /// A hit fits at least one pattern of each list.
    pub(super) wanted: Vec<Vec<Pattern>>,
    excluded: Vec<Pattern>,
    /// The terms that `filters.rs` checks.
    pub(super) filters: Vec<&'m Term>,
    pub(super) has_file: bool,
    /// Caches the display name of each mentioned handle.
    names: BTreeMap<String, Option<Label>>,
    /// A unit is one byte of ASCII text, compared with one term.
    pub(super) work: usize,
}

impl<'m> Matcher<'m> {
    pub(super) fn new(store: &'m Overlay<'m>, reader: Reader<'m>, terms: &'m [Term]) -> Self {
        let (author, wanted, excluded, filters, names) = Default::default();
        let mut matcher = Self { store, reader, author, wanted, excluded, filters, has_file: false, names, work: 0 };
        for term in terms {
            match term {
                Term::Words(_) | Term::Loose(_) | Term::AnyOf(_) => matcher.wanted.push(term.patterns()),
                Term::From(user) => matcher.author.push(user),
                Term::In(_) => {}
                Term::Without(words) => matcher.excluded.push(Pattern::Phrase(fold(words))),
                Term::HasFile => matcher.has_file = true,
                Term::HasLink | Term::HasStar | Term::InThread | Term::Saved | Term::ToMe | Term::Among(_) => {
                    matcher.filters.push(term);
                }
            }
        }
        matcher
    }

    /// Whether a file or a poll can make a message match.
    pub(super) fn needs_attached(&self) -> bool {
        self.has_file || !self.wanted.is_empty()
    }

    /// The text as people see it, with handles. The second text has the display names, if the reader knows any.
    fn seen<'t>(&mut self, text: &'t str) -> Result<(Cow<'t, str>, String)> {
        if !has_markup(text) {
            return Ok((text.into(), String::new()));
        }
        self.work += PARSE_WORK * text.len();
        let parts = parse(text);
        let handles = parts.mentions();
        for handle in &handles {
            if !self.names.contains_key(*handle)
                && let Ok(user) = UserName::new(handle)
            {
                self.work += LOOKUP_WORK;
                let name = accounts::find(self.store, &user)?.and_then(|account| account.display_name);
                let is_known = name.is_some() && self.reader.knows(self.store, &user)?;
                self.names.insert((*handle).to_owned(), if is_known { name } else { None });
            }
        }
        let name_of = |handle: &str| self.names.get(handle)?.as_ref().map(Label::as_str);
        let mut seen = parts.plain();
        let mut named = String::new();
        if handles.iter().any(|handle| name_of(handle).is_some()) {
            let left = Cell::new(NAMES_MAX);
            let is_allowed = |_: &_| left.replace(left.get().saturating_sub(1)) > 0;
            named = parts.plain_with_names(|handle| name_of(handle).filter(is_allowed));
        }
        seen.extend(parts.hidden_addresses().flat_map(|address| [BETWEEN, address]));
        Ok((seen.into(), named))
    }

    fn folded(&mut self, text: &str) -> String {
        let folded = fold(text);
        self.work += if text.is_ascii() { 0 } else { FOLD_WORK * folded.len().max(text.len()) };
        folded
    }

    fn append_attached(&mut self, own: &[Note], to: &mut String) -> Result<()> {
        self.work += LOOKUP_WORK * notes::files(own).len();
        attached::append(self.store, own, BETWEEN, to)
    }

    /// Whether any file is wanted, or one of the attached texts fits one of the patterns.
    pub(super) fn may_match_by_attached(&mut self, own: &[Note]) -> Result<bool> {
        if self.has_file {
            return Ok(true);
        }

        let mut text = String::new();
        self.append_attached(own, &mut text)?;
        let folded = self.folded(&text);
        Ok(self.wanted.iter().flatten().any(|pattern| fit(pattern, &text, &folded, &mut self.work).is_some()))
    }

    /// Whether a message with these notes matches all terms but the filters. A message without text and files never matches.
    pub(super) fn matches(&mut self, user: &str, text: &str, own: &[Note]) -> Result<bool> {
        self.work += text.len();
        let is_of_author = self.author.iter().all(|author| author.as_str().eq_ignore_ascii_case(user));
        if !is_of_author || ((text.is_empty() || self.has_file) && notes::files(own).is_empty()) {
            return Ok(false);
        }
        if self.wanted.is_empty() && self.excluded.is_empty() {
            return Ok(true);
        }

        let (mut seen, named) = self.seen(text)?;
        if attached::is_any(own) {
            self.append_attached(own, seen.to_mut())?;
        }
        let folded = self.folded(&seen);
        let folded_named = self.folded(&named);

        // The index finds a display name only by the beginnings of its words.
        let mut is_there = |pattern: &Pattern| {
            fit(pattern, &seen, &folded, &mut self.work).is_some()
                || (!matches!(pattern, Pattern::Stem(_))
                    && fit(pattern, &named, &folded_named, &mut self.work) >= Some(Fit::Beginning))
        };
        Ok(self.wanted.iter().all(|choices| choices.iter().any(&mut is_there)) && !self.excluded.iter().any(is_there))
    }
}

fn fit(pattern: &Pattern, text: &str, folded: &str, work: &mut usize) -> Option<Fit> {
    // Each word of the text may be compared with the whole pattern.
    let comparison = folded.len() * (1 + pattern.text().len() / PHRASE_BYTES_PER_UNIT);
    *work += match pattern {
        Pattern::Phrase(_) => comparison,
        Pattern::Stem(stem) => comparison + STEM_WORK * folded.matches(stem.prefix()).count(),
        Pattern::Loose(word) => {
            let spellings = word.spellings().count();
            let is_folded_again = spellings > 1 && !text.is_ascii();
            spellings * comparison + if is_folded_again { FOLD_WORK * folded.len().max(text.len()) } else { 0 }
        }
    };
    pattern.fit(text, folded)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::prelude::*;

    #[test]
    fn a_long_display_name_does_not_multiply_a_text() {
        let mut cluster = Cluster::team(10);
        let change = UserChange::DisplayName(Label::new(&"\u{fdfa}".repeat(80)).ok()).into();
        cluster.by("eve", ChangeUser { user: user("eve"), change }).expect("renamed");
        let (store, text) = (Overlay::new(&cluster.disk), "@eve ".repeat(8_000));
        let (plain, named) = Matcher::new(&store, Reader::Unrestricted, &[]).seen(&text).expect("reads");
        let seen = plain.len() + named.len();
        assert!((2 * text.len()..3 * text.len()).contains(&seen), "{seen} bytes");
    }
}
