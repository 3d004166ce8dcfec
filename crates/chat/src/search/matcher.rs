//! Decides whether one message matches a search. It compares what people see, and not the stored markup.

use crate::accounts;
use crate::request::reach::Reader;
use crate::search::Term;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::names::{Label, UserName};
use crate::types::notes::File;
use lockstep_text::{Fit, LooseWord, contains_at_word_start, fold, has_markup, parse};
use std::borrow::Cow;
use std::cell::Cell;
use std::collections::BTreeMap;

/// The work of folding one byte that is not ASCII, of parsing one byte, and of looking one record up.
const FOLD_WORK: usize = 16;
pub(super) const PARSE_WORK: usize = 16;
pub(super) const LOOKUP_WORK: usize = 8 << 10;
const PHRASE_BYTES_PER_UNIT: usize = 64;
/// Later mentions of a text keep their handles, because a display name can be hundreds of times as long.
const NAMES_MAX: usize = 100;
/// Stands between the texts of one message, so that no phrase runs from one into the next.
const BETWEEN: &str = "\0";

pub(super) struct Matcher<'m> {
    pub(super) store: &'m Overlay<'m>,
    pub(super) reader: Reader<'m>,
    pub(super) author: Vec<&'m UserName>,
    /// Folded again, because a gateway of an earlier release folds less.
    pub(super) phrases: Vec<String>,
    pub(super) loose: Vec<LooseWord>,
    excluded: Vec<String>,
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
        let (author, phrases, loose, excluded, filters, names) = Default::default();
        let mut matcher =
            Self { store, reader, author, phrases, loose, excluded, filters, has_file: false, names, work: 0 };
        for term in terms {
            match term {
                Term::Words(words) => matcher.phrases.push(fold(words)),
                Term::From(user) => matcher.author.push(user),
                Term::In(_) => {}
                Term::Without(words) => matcher.excluded.push(fold(words)),
                Term::HasFile => matcher.has_file = true,
                Term::Loose(word) => matcher.loose.push(LooseWord::new(word)),
                Term::HasLink | Term::HasStar | Term::InThread | Term::Saved | Term::ToMe | Term::Among(_) => {
                    matcher.filters.push(term);
                }
            }
        }
        matcher
    }

    /// Whether a file can make a message match.
    pub(super) fn needs_files(&self) -> bool {
        self.has_file || !self.phrases.is_empty() || !self.loose.is_empty()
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

    /// Whether any file is wanted, or the name of one of these has one of the phrases.
    pub(super) fn may_match_by_name(&mut self, files: &[File]) -> bool {
        self.has_file
            || files.iter().any(|file| {
                let name = self.folded(file.info.name.as_str());
                self.phrases.iter().any(|words| has(&name, words, &mut self.work))
                    || self.loose.iter().any(|word| fit(word, file.info.name.as_str(), &name, &mut self.work).is_some())
            })
    }

    /// Whether a message matches all terms but the filters. A message without text and files never matches.
    pub(super) fn matches(&mut self, user: &str, text: &str, files: &[File]) -> Result<bool> {
        self.work += text.len();
        let is_of_author = self.author.iter().all(|author| author.as_str().eq_ignore_ascii_case(user));
        if !is_of_author || ((text.is_empty() || self.has_file) && files.is_empty()) {
            return Ok(false);
        }
        if self.phrases.is_empty() && self.loose.is_empty() && self.excluded.is_empty() {
            return Ok(true);
        }
        let (mut seen, named) = self.seen(text)?;
        for file in files {
            seen.to_mut().extend([BETWEEN, file.info.name.as_str()]);
        }
        let folded = self.folded(&seen);
        let folded_named = self.folded(&named);

        let mut is_there =
            |words: &String| has(&folded, words, &mut self.work) || has(&folded_named, words, &mut self.work);
        if !self.phrases.iter().all(&mut is_there) || self.excluded.iter().any(is_there) {
            return Ok(false);
        }

        // The index finds a display name only by the beginnings of its words.
        Ok(self.loose.iter().all(|word| {
            fit(word, &seen, &folded, &mut self.work).is_some()
                || fit(word, &named, &folded_named, &mut self.work) >= Some(Fit::Beginning)
        }))
    }
}

fn has(folded: &str, words: &str, work: &mut usize) -> bool {
    // Each word of the text may be compared with the whole phrase.
    *work += folded.len() * (1 + words.len() / PHRASE_BYTES_PER_UNIT);
    contains_at_word_start(folded, words)
}

fn fit(word: &LooseWord, text: &str, folded: &str, work: &mut usize) -> Option<Fit> {
    let spellings = word.spellings().count();
    *work += spellings * folded.len() * (1 + word.folded().len() / PHRASE_BYTES_PER_UNIT);
    if spellings > 1 && !text.is_ascii() {
        *work += FOLD_WORK * folded.len().max(text.len());
    }
    word.fit(text, folded)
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
