//! The characters that can make a text read as another one, in a terminal, a mail or a notification.

/// Control characters, line separators, and marks that change the direction of text.
pub fn is_unsafe(letter: char) -> bool {
    letter.is_control()
        || matches!(letter, '\u{61C}' | '\u{200E}' | '\u{200F}' | '\u{2028}'..='\u{202E}' | '\u{2066}'..='\u{2069}')
}

/// The text without unsafe characters. Tabs stay, and each kind of line break becomes `\n`.
pub fn harmless(text: &str) -> String {
    let kept = |letter| match letter {
        '\n' | '\u{85}' | '\u{2028}' | '\u{2029}' => Some('\n'),
        other => (other == '\t' || !is_unsafe(other)).then_some(other),
    };
    text.chars().filter_map(kept).collect()
}
