//! The words of a dictionary in one string. A search for a part of a word passes over it much faster than over the dictionary.

use crate::Result;
use lockstep_text::may_hide_words;
use memchr::{memchr, memmem, memrchr};
use std::collections::BTreeSet;
use tantivy::termdict::TermDictionary;

const END: u8 = b'\n';

#[derive(Default)]
pub struct WordList {
    words: Vec<u8>,
    /// These were cut, so any part may lie in what is missing.
    cut_words: Vec<u8>,
}

impl WordList {
    pub fn of(dictionary: &TermDictionary) -> Result<Self> {
        let mut list = Self::default();
        // Earlier terms begin with a sign or a digit.
        let mut terms = dictionary.range().ge("a").into_stream()?;
        while terms.advance() {
            let is_cut = str::from_utf8(terms.key()).is_ok_and(may_hide_words);
            let words = if is_cut { &mut list.cut_words } else { &mut list.words };
            words.extend(terms.key());
            words.push(END);
        }
        list.words.shrink_to_fit();
        Ok(list)
    }

    /// The words that may hold one of the parts.
    pub fn with_any(&self, parts: &[&str]) -> BTreeSet<&[u8]> {
        let word_at = |offset| {
            let (before, after) = self.words.split_at(offset);
            &self.words[memrchr(END, before).map_or(0, |end| end + 1)..offset + memchr(END, after).unwrap_or(0)]
        };
        let found = parts.iter().flat_map(|part| memmem::find_iter(&self.words, part)).map(word_at);
        found.chain(self.cut_words.split(|byte| *byte == END).filter(|word| !word.is_empty())).collect()
    }
}
