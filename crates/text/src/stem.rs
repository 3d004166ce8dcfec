//! Finds the other grammatical forms of a search word, with the Snowball stemmers.
//!
//! Two words are forms of each other if they have the same stem. An index of folded texts needs no stems of its own,
//! because it can look through its words with the stem's `prefix`.

use crate::tokens::{CHARS_MAX, is_spaced, tokens};
use frostem::Stemmer;
use std::fmt;

/// A shorter stem belongs to too many unrelated words.
const STEM_CHARS_MIN: usize = 3;
/// An index would have to stem too many words with a shorter prefix.
const PREFIX_CHARS_MIN: usize = 2;

#[derive(Clone)]
pub struct Stem {
    stemmer: Stemmer,
    stem: String,
    prefix: String,
}

impl Stem {
    /// The stem of a folded word, in a language such as `de`. `None` if the language has no stemmer, or if the word is not
    /// a single token of letters.
    pub fn of(word: &str, language: &str) -> Option<Self> {
        let stemmer = Stemmer::try_from_name(language).ok()?;
        let is_letter = |letter: char| is_spaced(letter) && !letter.is_ascii_digit();
        if !word.chars().all(is_letter) || word.chars().count() >= CHARS_MAX {
            return None;
        }

        let stem = stemmer.stem(word).into_owned();
        let count = stem.chars().count();
        let shared = stem.chars().zip(word.chars()).take_while(|(one, other)| one == other);
        let prefix = String::from_iter(shared.take(count.saturating_sub(1)).map(|(letter, _)| letter));
        (count >= STEM_CHARS_MIN && prefix.chars().count() >= PREFIX_CHARS_MIN).then_some(Self {
            stemmer,
            stem,
            prefix,
        })
    }

    /// The beginning that all forms share. A stemmer may change letters: "policy" has the stem "polici", and "aktuell" has
    /// "aktull".
    pub fn prefix(&self) -> &str {
        &self.prefix
    }

    pub fn is_stem_of(&self, token: &str) -> bool {
        token.starts_with(self.prefix()) && self.stemmer.stem(token) == self.stem
    }

    /// The words of a folded text that have this stem.
    pub fn forms_in<'t>(&self, folded: &'t str) -> impl Iterator<Item = &'t str> {
        let searched = if folded.contains(self.prefix()) { folded } else { "" };
        tokens(searched).map(|token| token.text).filter(|token| self.is_stem_of(token))
    }
}

impl fmt::Debug for Stem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Stem").field(&self.stem).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fold;

    #[test]
    fn a_stem_finds_other_forms_and_no_other_words() {
        for (language, word, text, expected) in [
            ("en", "migrations", "One migration, migrated by migrants", &["migration", "migrated"][..]),
            ("en", "policies", "the policy of the police", &["policy"]),
            ("en", "plans", "We planned a planet", &["planned"]),
            ("en", "tries", "try the trick", &["try"]),
            ("de", "Häuser", "das Haus und der Haushalt", &["haus"]),
            ("de", "aktuelle", "nicht aktuell", &["aktuell"]),
            ("fr", "déploiements", "un déploiement", &["deploiement"]),
            ("es", "facturas", "la factura del factor", &["factura"]),
        ] {
            let (stem, folded) = (Stem::of(&fold(word), language).expect("a stem"), fold(text));
            assert_eq!(Vec::from_iter(stem.forms_in(&folded)), expected, "{word}");
        }
    }

    #[test]
    fn only_a_word_of_letters_in_a_known_language_has_a_stem() {
        for (word, language) in
            [("plans", "ja"), ("v2s", "en"), ("e-mails", "en"), ("is", "en"), ("東京都", "en"), ("", "en")]
        {
            assert!(Stem::of(word, language).is_none(), "{word}");
        }
    }
}
