//! Finds the ends of bare addresses and of Markdown's `[label](address)`.

use crate::angles::angle;
use crate::letters::{behind_any, is_letter, is_of_word, is_unspaced, unescaped};
use std::rc::Rc;

/// The beginnings of the addresses that become links. The first two also count without brackets.
pub const SCHEMES: [&str; 4] = ["https://", "http://", "mailto:", "tel:"];

/// The longest beginning that can be an address without its scheme.
fn address(text: &str) -> &str {
    let (mut depth, mut is_host, mut before) = (0_usize, true, '/');
    for (at, letter) in text.char_indices() {
        let ends = match letter {
            '\0'..=' ' | '<' | '>' | '"' | '`' => true,
            '&' => text[at..].starts_with("&lt;") || text[at..].starts_with("&gt;"),
            '|' => is_host,
            ')' | ']' | '}' => depth == 0,
            '!'..='~' => false,
            _ => !is_letter(letter) || (is_host && is_unspaced(letter) && before.is_ascii_alphanumeric()),
        };
        match letter {
            _ if ends => return &text[..at],
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth -= 1,
            '/' | '?' | '#' => is_host = false,
            _ => {}
        }
        before = letter;
    }
    text
}

/// The bare address at the beginning of a text. `is_open` says which signs of emphasis wait for their closing sign.
pub fn bare_link(before: char, text: &str, is_open: impl Fn(char) -> bool) -> Option<&str> {
    let rest = behind_any(text, &SCHEMES[..2])?;
    if is_of_word(before) {
        return None;
    }
    let mut found = address(rest);
    while let Some(shorter) = found.strip_suffix(|sign| ".,;:!?'([{".contains(sign) || is_open(sign))
        && !found.ends_with("&amp;")
    {
        found = shorter;
    }
    (!found.is_empty()).then(|| &text[..text.len() - rest.len() + found.len()])
}

/// The index of the bracket that closes the label. One level of inner brackets keeps the time linear.
fn label_end(text: &str) -> Option<usize> {
    let mut depth = 0_usize;
    for (at, byte) in text.bytes().enumerate() {
        match (byte, depth) {
            (b'[', 2) => break,
            (b'[', _) => depth += 1,
            (b']', 0 | 1) => return Some(at),
            (b']', _) => depth -= 1,
            _ => {}
        }
    }
    None
}

/// The address at the beginning of a text, and the index of the round bracket that closes it.
fn destination(text: &str) -> Option<(Rc<str>, usize)> {
    if let Some(found) = angle(text) {
        let link = found.span.link?;
        return if text[found.length..].starts_with(')') { Some((link, found.length)) } else { None };
    }
    let (host, mut depth) = (text.len() - behind_any(text, &SCHEMES)?.len(), 0_usize);
    for (at, byte) in text.bytes().enumerate().skip(host) {
        match byte {
            0..=b' ' | b'<' | b'>' => break,
            // Ending at the next link keeps the time linear.
            b']' if text[at..].starts_with("](") => break,
            b'(' => depth += 1,
            b')' if depth == 0 => return (at > host).then(|| (unescaped(&text[..at]).into(), at)),
            b')' => depth -= 1,
            _ => {}
        }
    }
    None
}

/// The Markdown link at the beginning of a text: its label, which is still escaped, its address, and its length.
pub fn labelled_link(text: &str) -> Option<(&str, Rc<str>, usize)> {
    let end = label_end(text).filter(|end| *end > 1)?;
    let (link, close) = destination(text[end..].strip_prefix("](")?)?;
    Some((&text[1..end], link, end + 2 + close + 1))
}
