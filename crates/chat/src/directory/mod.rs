//! Finds accounts and channels by words of their names, the best matches first.
//!
//! The memo keeps the folded names of all accounts and public channels, so a search loads only the records of its page.

mod channels;
mod overview;
mod references;
mod users;

pub use channels::*;
pub use overview::*;
pub use references::*;
pub use users::*;

use crate::types::model::PAGE_MAX;
use crate::types::names::Label;
use lockstep_text::fold;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The most names in one lookup.
pub const LOOKUP_NAMES_MAX: usize = 100;

/// The part of the sorted matches that a read returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Window {
    pub skip: u32,
    pub limit: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Matches<T> {
    pub found: Vec<T>,
    /// The number of all matches, also outside of the window.
    pub total: u32,
}

/// How well an entry fits the words. The best comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Exact,
    Beginning,
    WordBeginnings,
    Inside,
    /// The words are in a topic or a purpose.
    Description,
}

/// The folded words of a search, with single spaces between them.
struct Words(String);

impl Words {
    fn of(typed: Option<&Label>) -> Self {
        let folded = fold(typed.map_or("", Label::as_str));
        Self(Vec::from_iter(folded.split_whitespace().map(|word| word.trim_start_matches(['@', '#']))).join(" "))
    }

    /// Each match contains this word.
    fn longest(&self) -> &str {
        self.0.split(' ').max_by_key(|word| word.len()).unwrap_or_default()
    }

    /// `names` are folded. Without words, all entries have the same rank.
    fn rank(&self, names: &[&str]) -> Option<Rank> {
        let begins_word = |name: &str, word: &str| {
            name.match_indices(word).any(|(at, _)| !name[..at].ends_with(char::is_alphanumeric))
        };
        if self.0.is_empty() || names.contains(&self.0.as_str()) {
            Some(Rank::Exact)
        } else if names.iter().any(|name| name.starts_with(&self.0)) {
            Some(Rank::Beginning)
        } else if self.0.split(' ').all(|word| names.iter().any(|name| begins_word(name, word))) {
            Some(Rank::WordBeginnings)
        } else {
            self.0.split(' ').all(|word| names.iter().any(|name| name.contains(word))).then_some(Rank::Inside)
        }
    }
}

/// The matches with the smallest keys, up to the end of a window.
struct Best<K, T> {
    window: Window,
    kept: BTreeMap<K, T>,
    total: u32,
}

impl<K: Ord, T> Best<K, T> {
    fn of(window: Window) -> Self {
        Self { window, kept: BTreeMap::new(), total: 0 }
    }

    /// Each match has its own key.
    fn add(&mut self, key: K, entry: T) {
        self.total = self.total.saturating_add(1);
        let is_full = self.kept.len() >= self.window.skip.saturating_add(self.window.limit.min(PAGE_MAX)) as usize;
        if is_full && self.kept.last_key_value().is_none_or(|(last, _)| *last < key) {
            return;
        }

        self.kept.insert(key, entry);
        if is_full {
            self.kept.pop_last();
        }
    }

    /// Completes the entries of the window.
    fn finish<U, E>(self, complete: impl FnMut(T) -> Result<U, E>) -> Result<Matches<U>, E> {
        let found = self.kept.into_values().skip(self.window.skip as usize).map(complete);
        Ok(Matches { found: found.collect::<Result<_, _>>()?, total: self.total })
    }
}

#[cfg(test)]
mod tests;
