//! Reads typed names: `@ada`, `#general` and `:tada:`. The text of each span is its source.

use crate::emoji::is_wide_letter;
use crate::letters::{ascii_run, first, is_of_word};
use crate::parts::{Span, SpanKind};

pub const NAME_MAX: usize = 80;

pub fn is_of_handle(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.' | b'-')
}

/// The surroundings of a name.
#[derive(Clone, Copy)]
pub struct Surroundings {
    pub before: char,
    /// Whether an underscore has opened italics that are not closed yet.
    pub is_italic: bool,
    /// Whether another name ends one character before this name's sign, as in `@ada/@bob`.
    pub follows_name: bool,
}

/// The mention or channel whose sign begins the text.
pub fn name(text: &str, Surroundings { before, is_italic, follows_name }: Surroundings) -> Option<Span> {
    if is_of_word(before) || (before == '/' && !follows_name) || (before == '_' && !is_italic) {
        return None;
    }
    let is_alphanumeric = |letter: char| letter.is_ascii_alphanumeric();
    let is_channel = text.starts_with('#');
    let rest = text.strip_prefix(['#', '@', '＠'])?;
    // `&#42;` is an entity.
    if is_channel && (before == '&' || !rest.starts_with(is_alphanumeric)) {
        return None;
    }
    let whole = ascii_run(rest, |byte| is_of_handle(byte) && !(is_channel && byte == b'.'));
    let name = whole.trim_end_matches(|sign| matches!(sign, '.' | '-') || (is_italic && sign == '_'));
    let behind = &rest[name.len()..];
    // A name that goes on like this is a package or an address: `@ada/tools`, `@ada@social.example`.
    let is_path = behind.strip_prefix(['/', '@']).is_some_and(|path| path.starts_with(is_alphanumeric));
    if !(1..=NAME_MAX).contains(&name.len()) || is_of_word(first(behind)) || is_path {
        return None;
    }
    let name = name.to_ascii_lowercase();
    let kind = match name.as_str() {
        _ if is_channel => SpanKind::Channel,
        "here" | "channel" | "everyone" => SpanKind::Group,
        _ => SpanKind::Mention,
    };
    Some(Span::new(kind, &text[..text.len() - behind.len()], name))
}

/// The name between the colons at the beginning of a text.
fn emoji_name(text: &str) -> Option<&str> {
    let rest = text.strip_prefix(':')?;
    let is_of_name = |letter: char| matches!(letter, 'a'..='z' | '0'..='9' | '_' | '+' | '-') || is_wide_letter(letter);
    let (name, behind) = rest.split_at(rest.find(|letter| !is_of_name(letter))?);

    // In scripts without spaces, an address follows a word at once: `参考:こちらhttps://`.
    let is_scheme = !name.is_ascii() && behind.starts_with("://");
    (behind.starts_with(':') && !is_scheme && (1..=NAME_MAX).contains(&name.chars().count())).then_some(name)
}

fn is_skin_tone(name: &str) -> bool {
    let tones = name.strip_prefix("skin-tone-").unwrap_or_default();
    matches!(tones.as_bytes(), [b'2'..=b'6'] | [b'2'..=b'6', b'-', b'2'..=b'6'])
}

/// The emoji at the beginning of a text.
///
/// A name between two words is technical text, as in `root:x:0`. Only a longer name may touch one word.
pub fn emoji(before: char, text: &str) -> Option<Span> {
    let name = emoji_name(text)?;
    let tone = emoji_name(&text[name.len() + 2..]).filter(|tone| is_skin_tone(tone));
    let (whole, behind) = text.split_at(name.len() + 2 + tone.map_or(0, |tone| tone.len() + 2));
    let next = if emoji_name(behind).is_some() { behind } else { behind.strip_prefix(':').unwrap_or(behind) };
    let touched = usize::from(is_of_word(before)) + usize::from(is_of_word(first(next)));
    let is_no_number = name.bytes().any(|byte| matches!(byte, b'g'..=b'z'));
    let is_long = name == "+1" || !name.is_ascii() || (name.len() >= 3 && (is_no_number || before == ' '));
    (touched <= usize::from(is_long)).then(|| Span::new(SpanKind::Emoji, whole, &whole[1..whole.len() - 1]))
}
