//! Classes of characters that decide where markup begins and ends.

use std::borrow::Cow;

use icu_properties::CodePointMapData;
use icu_properties::props::{GeneralCategory, GeneralCategoryGroup};

/// A letter, a digit or a mark of any script.
pub fn is_letter(letter: char) -> bool {
    if letter.is_ascii() {
        return letter.is_ascii_alphanumeric();
    }
    let category = CodePointMapData::<GeneralCategory>::new().get(letter);
    [GeneralCategoryGroup::Letter, GeneralCategoryGroup::Number, GeneralCategoryGroup::Mark]
        .iter()
        .any(|group| group.contains(category))
}

/// Thai to Burmese, Khmer, Japanese and Chinese.
pub fn is_unspaced(letter: char) -> bool {
    matches!(letter, '\u{e00}'..='\u{109f}' | '\u{1780}'..='\u{17ff}' | '\u{3040}'..='\u{30ff}' | '\u{3400}'..='\u{9fff}' | '\u{20000}'..='\u{3ffff}')
}

/// Whether a sign beside this character stands within a word.
pub fn is_of_word(letter: char) -> bool {
    // Korean attaches particles to a word. A variation selector ends an emoji, and a keycap does, too.
    let is_attached = matches!(letter, '\u{ac00}'..='\u{d7a3}' | '\u{fe0f}' | '\u{20e3}');
    is_letter(letter) && !is_unspaced(letter) && !is_attached
}

/// The end of the text counts as a blank.
pub fn first(text: &str) -> char {
    text.chars().next().unwrap_or(' ')
}

/// The start of the text counts as a blank.
pub fn last(text: &str) -> char {
    text.chars().next_back().unwrap_or(' ')
}

/// The longest beginning whose bytes are all ASCII and wanted.
pub fn ascii_run(text: &str, is_wanted: impl Fn(u8) -> bool) -> &str {
    &text[..text.bytes().take_while(|byte| byte.is_ascii() && is_wanted(*byte)).count()]
}

/// The rest of the text behind one of these beginnings, in any case.
pub fn behind_any<'t>(text: &'t str, beginnings: &[&str]) -> Option<&'t str> {
    beginnings.iter().find_map(|beginning| {
        let (head, rest) = text.split_at_checked(beginning.len())?;
        head.eq_ignore_ascii_case(beginning).then_some(rest)
    })
}

/// The entities for signs that could be markup. Slack has none, but converted Markdown and pasted text do.
pub const SIGNS: [(&str, &str); 6] =
    [("&#42;", "*"), ("&#95;", "_"), ("&#126;", "~"), ("&#96;", "`"), ("&#124;", "|"), ("&#64;", "@")];

/// Replaces the `SIGNS`. They do not count in code. It must run before `unescaped`, which may produce one.
pub fn with_signs(text: &str) -> Cow<'_, str> {
    if !text.contains("&#") {
        return text.into();
    }
    SIGNS.iter().fold(text.to_owned(), |text, (entity, sign)| text.replace(entity, sign)).into()
}

/// Replaces Slack's three escapes, once.
pub fn unescaped(text: &str) -> String {
    if text.contains('&') {
        text.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&")
    } else {
        text.to_owned()
    }
}
