//! Compares texts as a search does: without case and accents, from the beginning of a word.

use crate::letters::{is_letter, is_unspaced};
use icu_casemap::CaseMapper;
use icu_normalizer::DecomposingNormalizerBorrowed;

const FORMS: DecomposingNormalizerBorrowed<'static> = DecomposingNormalizerBorrowed::new_nfkd();

/// Accents, the vowel signs of Hebrew and Arabic, and invisible characters. Other marks are letters of their script.
fn is_ignored(letter: char) -> bool {
    matches!(
        u32::from(letter),
        0x300..=0x36f | 0x1ab0..=0x1aff | 0x1dc0..=0x1dff
            | 0x591..=0x5bd | 0x5bf | 0x5c1 | 0x5c2 | 0x5c4 | 0x5c5 | 0x5c7
            | 0x610..=0x61a | 0x640 | 0x64b..=0x65f | 0x670 | 0x6d6..=0x6ed
            | 0xad | 0x200b..=0x200f | 0x2060 | 0xfe00..=0xfe0f
    )
}

/// Letters that no normal form takes apart, and the apostrophes of phones.
fn replacement(letter: char) -> Option<&'static str> {
    Some(match letter {
        'ı' => "i",
        'ł' => "l",
        'ø' => "o",
        'đ' | 'ð' => "d",
        'ħ' => "h",
        'ŧ' => "t",
        'æ' => "ae",
        'œ' => "oe",
        'þ' => "th",
        '‘' | '’' | 'ʼ' => "'",
        _ => return None,
    })
}

/// A text without case and accents, and with one blank for each run of white space.
pub fn fold(text: &str) -> String {
    let lower = if text.is_ascii() {
        let lower = text.to_ascii_lowercase();
        if !lower.bytes().fold(false, |found, byte| found | (byte < b' ')) && !lower.contains("  ") {
            return lower;
        }
        lower
    } else {
        let letters: String = FORMS.normalize_iter(text.chars()).filter(|letter| !is_ignored(*letter)).collect();
        CaseMapper::new().fold_string(&letters).into_owned()
    };
    let mut folded = String::with_capacity(lower.len());
    for letter in lower.chars() {
        match replacement(letter) {
            Some(plain) => folded += plain,
            None if !letter.is_whitespace() => folded.push(letter),
            None if folded.ends_with(' ') => {}
            None => folded.push(' '),
        }
    }
    folded
}

/// NFKD in lower case, without Latin accents. Imports derive names with it, so unlike [`fold`] it must never change.
pub fn without_accents(text: &str) -> String {
    let letters = FORMS.normalize_iter(text.chars()).filter(|letter| !matches!(letter, '\u{300}'..='\u{36f}'));
    letters.flat_map(char::to_lowercase).map(|letter| if letter == 'ς' { 'σ' } else { letter }).collect()
}

/// Whether these words begin at the beginning of a word. Both texts are folded.
///
/// In scripts without spaces, a word begins anywhere.
pub fn contains_at_word_start(text: &str, words: &str) -> bool {
    if !text.contains(words) {
        return false; // Most texts end here, and this search is much faster than the one below.
    }
    let separates = |letter: char| !is_letter(letter) || is_unspaced(letter);
    let is_anywhere = words.starts_with(separates);
    let begins = |at: usize| text[..at].chars().next_back().is_none_or(separates);
    // `match_indices` would skip a match that overlaps a rejected one.
    is_anywhere || text.char_indices().any(|(at, _)| begins(at) && text[at..].starts_with(words))
}

/// Whether a word may begin or end at this index. In scripts without spaces, it may do so anywhere.
pub fn is_word_edge(text: &str, at: usize) -> bool {
    let joins = |letter: char| is_letter(letter) && !is_unspaced(letter);
    text.split_at_checked(at).is_some_and(|(before, after)| !(before.ends_with(joins) && after.starts_with(joins)))
}
