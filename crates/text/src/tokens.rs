//! Cuts a folded text into the tokens of a search index.
//!
//! If `contains_at_word_start` finds a phrase in a text, the text has each token of the phrase, or continues an open one.

use crate::letters::{is_letter, is_unspaced};

/// The rest of a longer word is left out.
pub(crate) const CHARS_MAX: usize = 24;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Token<'t> {
    pub text: &'t str,
    /// The token ends with the text, so a longer text could continue it.
    pub is_open: bool,
}

/// A letter or a digit of a script that has blanks between its words.
pub(crate) fn is_spaced(letter: char) -> bool {
    is_letter(letter) && !is_unspaced(letter)
}

/// Whether a loose word can lie in the part of a word that this token leaves out. A digit rules that out, as in a hash.
pub fn may_hide_words(token: &str) -> bool {
    token.len() >= CHARS_MAX && token.chars().count() == CHARS_MAX && !token.bytes().any(|byte| byte.is_ascii_digit())
}

/// The words, and each sign beyond ASCII. In scripts without spaces, each character forms a token with the next one.
pub fn tokens(folded: &str) -> impl Iterator<Item = Token<'_>> {
    let mut rest = folded;
    std::iter::from_fn(move || {
        let from = rest.trim_start_matches(|letter: char| letter.is_ascii() && !letter.is_ascii_alphanumeric());
        let first = from.chars().next()?;
        rest = &from[first.len_utf8()..];
        let bytes = if is_spaced(first) {
            rest = rest.trim_start_matches(is_spaced);
            from[..from.len() - rest.len()].chars().take(CHARS_MAX).map(char::len_utf8).sum()
        } else {
            let second = rest.chars().next().filter(|second| is_unspaced(first) && is_unspaced(*second));
            first.len_utf8() + second.map_or(0, char::len_utf8)
        };
        Some(Token { text: &from[..bytes], is_open: rest.is_empty() })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_signs_and_pairs_of_characters_are_tokens() {
        let shown = |token: Token<'_>| format!("{}{}", token.text, if token.is_open { "*" } else { "" });
        let found = Vec::from_iter(tokens("c++ v1.2 部署完ok 🎉 depl").map(shown));
        assert_eq!(found, ["c", "v1", "2", "部署", "署完", "完", "ok", "🎉", "depl*"]);
        assert_eq!(Vec::from_iter(tokens(&"я".repeat(99)).map(|token| token.text.chars().count())), [CHARS_MAX]);
    }
}
