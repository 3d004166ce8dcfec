//! The ways in which a search compares a word or a phrase with a text.

use crate::fold::contains_at_word_start;
use crate::loose::{Fit, LooseWord};
use crate::stem::Stem;

#[derive(Clone, Debug)]
pub enum Pattern {
    /// Folded words in this order, from the beginning of a word.
    Phrase(String),
    Loose(LooseWord),
    Stem(Stem),
}

impl Pattern {
    /// The folded text that the usual match begins with.
    pub fn text(&self) -> &str {
        match self {
            Self::Phrase(words) => words,
            Self::Loose(word) => word.folded(),
            Self::Stem(stem) => stem.prefix(),
        }
    }

    /// The best match in a text. `folded` is the same text after [`crate::fold`].
    pub fn fit(&self, text: &str, folded: &str) -> Option<Fit> {
        match self {
            Self::Phrase(words) => contains_at_word_start(folded, words).then_some(Fit::Beginning),
            Self::Loose(word) => word.fit(text, folded),
            Self::Stem(stem) => stem.forms_in(folded).next().map(|_| Fit::Beginning),
        }
    }
}
