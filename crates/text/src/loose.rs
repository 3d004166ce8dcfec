//! Finds a search word in its other spellings, and inside compounds.
//!
//! A loose word matches at the beginning of a word, as a folded one does. It also matches if both sides agree once
//! ä, ö and ü are spelled ae, oe and ue. A word of five or more letters also matches inside a word, before its first digit.
//! In each case the folded text has one of the word's `spellings`, so an index of folded texts can propose it.

use crate::fold::{contains_at_word_start, fold, is_word_edge};
use crate::tokens::is_spaced;

/// Shorter words lie inside too many others.
const INSIDE_CHARS_MIN: usize = 5;
/// Each of these places doubles the spellings. Later ones follow the last of them.
const FREE_UMLAUTS_MAX: usize = 3;
const DOTS: char = '\u{308}';
const UMLAUTS: [char; 7] = ['ä', 'ö', 'ü', 'Ä', 'Ö', 'Ü', DOTS];
const VOWELS: [char; 3] = ['a', 'o', 'u'];

/// How well a word matches. The best is the greatest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fit {
    Inside,
    Beginning,
    Whole,
}

/// Folds a text, and writes `dots` behind the vowel of each umlaut.
fn fold_with(text: &str, dots: char) -> String {
    let mut folded = String::with_capacity(text.len());
    for piece in text.split_inclusive(UMLAUTS) {
        folded += &fold(piece);
        if piece.ends_with(UMLAUTS) && folded.ends_with(VOWELS) {
            folded.push(dots);
        }
    }
    folded
}

/// Like [`fold`], but ä, ö and ü keep their dots.
pub fn fold_but_umlauts(text: &str) -> String {
    fold_with(text, DOTS)
}

/// Each bit of `choice` takes one `ae`, `oe` or `ue` for an umlaut, which folds to its vowel.
fn shortened(spelled: &str, choice: usize) -> String {
    let mut short = String::new();
    let mut place = 0_usize;
    for piece in spelled.split_inclusive('e') {
        match piece.strip_suffix('e').filter(|stem| stem.ends_with(VOWELS)) {
            Some(stem) => {
                short += if choice & (1 << place) == 0 { piece } else { stem };
                place = (place + 1).min(FREE_UMLAUTS_MAX - 1);
            }
            None => short += piece,
        }
    }
    short
}

#[derive(Clone, Debug)]
pub struct LooseWord {
    folded: String,
    /// With ae, oe and ue for its umlauts.
    spelled: String,
    /// The spellings beside `folded`.
    others: Vec<String>,
    may_be_inside: bool,
}

impl LooseWord {
    pub fn new(word: &str) -> Self {
        let folded = fold(word);
        let spelled = fold_with(word, 'e');

        let mut others = Vec::from_iter((0..(1 << FREE_UMLAUTS_MAX)).map(|choice| shortened(&spelled, choice)));
        others.retain(|other| *other != folded);
        others.sort_unstable();
        others.dedup();

        let has_only_letters = folded.chars().all(|letter| is_spaced(letter) && !letter.is_ascii_digit());
        let may_be_inside = has_only_letters && folded.chars().count() >= INSIDE_CHARS_MIN;
        Self { folded, spelled, others, may_be_inside }
    }

    pub fn folded(&self) -> &str {
        &self.folded
    }

    /// The forms that a match can have in a folded text: at most nine.
    pub fn spellings(&self) -> impl Iterator<Item = &str> {
        std::iter::once(&self.folded).chain(&self.others).map(String::as_str)
    }

    /// If so, each spelling is one token.
    pub fn may_be_inside(&self) -> bool {
        self.may_be_inside
    }

    /// The best match in a text. `folded` is the same text after [`fold`].
    pub fn fit(&self, text: &str, folded: &str) -> Option<Fit> {
        let plain = self.fit_of(&self.folded, folded);
        let other = self.others.iter().filter_map(|other| self.fit_of(other, folded)).max();
        if other <= plain {
            return plain;
        }

        // `blue` has the spelling `blu`, which counts in "Blüte" and not in "blunt".
        let confirmed = other.min(self.fit_of(&self.spelled, &fold_with(text, 'e')));
        plain.max(confirmed)
    }

    fn fit_of(&self, spelling: &str, text: &str) -> Option<Fit> {
        if !text.contains(spelling) {
            return None;
        }
        if text.match_indices(spelling).any(|(at, _)| is_word_edge(text, at) && is_word_edge(text, at + spelling.len()))
        {
            return Some(Fit::Whole);
        }
        if contains_at_word_start(text, spelling) {
            return Some(Fit::Beginning);
        }

        let words = text.split(|letter: char| !is_spaced(letter));
        let mut before_digits = words.filter_map(|word| word.split(|letter: char| letter.is_ascii_digit()).next());
        (self.may_be_inside && before_digits.any(|letters| letters.contains(spelling))).then_some(Fit::Inside)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loose_word_matches_other_spellings_and_inside_compounds() {
        for (word, text, expected) in [
            ("Mueller", "Herr MÜLLER kommt", Some(Fit::Whole)),
            ("Mueller", "Mu\u{308}llers", Some(Fit::Beginning)),
            ("muller", "Müller", Some(Fit::Whole)),
            ("Schröder", "Frau Schroeder", Some(Fit::Whole)),
            ("steuererklaerung", "Steuererklärung", Some(Fit::Whole)),
            ("kampagne", "Frühjahrskampagne", Some(Fit::Inside)),
            ("pruefung", "Abschlussprüfungen", Some(Fit::Inside)),
            ("東京", "明日東京へ", Some(Fit::Whole)),
            ("blue", "blunt", None),
            ("Mueller", "Muller", None),
            ("eller", "Müller", None),
            ("plan", "Zeitplan", None),
            ("faced", "9afaced0", None),
            ("23456", "a23456", None),
        ] {
            assert_eq!(LooseWord::new(&fold_but_umlauts(word)).fit(text, &fold(text)), expected, "{word} in {text}");
        }
        assert_eq!(LooseWord::new(&"ü".repeat(99)).spellings().count(), 8);
    }
}
