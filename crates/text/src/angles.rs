//! Reads Slack's markup in angle brackets: `<@U1>`, `<#C2|random>`, `<!here>`, `<https://x|label>`.

use crate::ids;
use crate::letters::{ascii_run, behind_any, unescaped};
use crate::links::SCHEMES;
use crate::names::{NAME_MAX, is_of_handle};
use crate::parts::{Span, SpanKind};

pub struct Angle<'t> {
    pub span: Span,
    /// Still escaped. It may be empty.
    pub label: &'t str,
    pub length: usize,
}

/// The markup at the beginning of a text.
pub fn angle(text: &str) -> Option<Angle<'_>> {
    let rest = text.strip_prefix('<')?;
    // Ending at the next `<` keeps the time linear.
    let end = rest.find(['<', '>']).filter(|end| rest[*end..].starts_with('>'))?;
    let (target, label) = rest[..end].split_once('|').unwrap_or((&rest[..end], ""));
    let target = unescaped(target);
    let shown = unescaped(label);
    let span = match target.split_at_checked(1)? {
        ("@", id) => named(SpanKind::Mention, 'U', '@', id, &shown),
        ("#", id) if is_private(id) => Some(Span::new(SpanKind::Channel, signed('#', &shown, "private-channel"), id)),
        ("#", id) => named(SpanKind::Channel, 'C', '#', id, &shown),
        ("!", command) => special(command, &shown),
        _ => address(&target, &shown),
    };
    Some(Angle { span: span?, label, length: end + 2 })
}

fn or<'t>(label: &'t str, other: &'t str) -> &'t str {
    if label.is_empty() { other } else { label }
}

fn signed(sign: char, label: &str, other: &str) -> String {
    let name = or(label, other);
    if name.starts_with(sign) { name.to_owned() } else { format!("{sign}{name}") }
}

fn is_private(id: &str) -> bool {
    let is_digit = |byte| matches!(byte, b'A'..=b'Z' | b'2'..=b'7');
    id.len() == 21 && id.starts_with(['G', 'D']) && id.bytes().all(is_digit)
}

/// Programs also put the name itself in the place of the id.
fn named(kind: SpanKind, letter: char, sign: char, id: &str, label: &str) -> Option<Span> {
    let is_name =
        |name: &str, is_allowed: fn(u8) -> bool| (1..=NAME_MAX).contains(&name.len()) && name.bytes().all(is_allowed);
    match ids::name(letter, id).filter(|name| is_name(name, |byte| byte.is_ascii_graphic())) {
        Some(name) => Some(Span::new(kind, signed(sign, label, &name), name)),
        None => is_name(id, is_of_handle).then(|| Span::new(kind, signed(sign, label, id), id.to_ascii_lowercase())),
    }
}

fn special(command: &str, label: &str) -> Option<Span> {
    let mut pieces = command.split('^');
    match (pieces.next()?, pieces.next()) {
        (name @ ("here" | "channel" | "everyone" | "group"), None) => {
            Some(Span::new(SpanKind::Group, format!("@{name}"), name))
        }
        ("subteam", Some(id)) if !id.is_empty() => Some(match ids::name('S', id) {
            Some(key) => Span::new(SpanKind::Mention, signed('@', label, &key), &key),
            None => Span::new(SpanKind::Group, signed('@', label, "group"), id),
        }),
        ("date", Some(seconds))
            if (1..=11).contains(&seconds.len()) && seconds.bytes().all(|byte| byte.is_ascii_digit()) =>
        {
            Some(Span::new(SpanKind::Date, or(label, seconds), seconds))
        }
        _ => None,
    }
}

fn address(target: &str, label: &str) -> Option<Span> {
    if target.contains([' ', '\t', '\n']) {
        return None;
    }
    if behind_any(target, &SCHEMES).is_some_and(|rest| !rest.is_empty()) {
        let text = or(label, behind_any(target, &["mailto:", "tel:"]).unwrap_or(target));
        return Some(Span { link: Some(target.into()), ..Span::plain(text) });
    }
    // Slack also puts brackets around addresses that a browser must not open.
    let scheme = ascii_run(target, |byte| byte.is_ascii_alphanumeric() || b"+.-".contains(&byte));
    let rest = target[scheme.len()..].strip_prefix("://")?;
    let is_address = scheme.starts_with(|letter: char| letter.is_ascii_alphabetic()) && !rest.is_empty();
    is_address
        .then(|| Span::plain(if target.ends_with(label) { target.to_owned() } else { format!("{label} ({target})") }))
}

/// All markup in angle brackets, each with its index.
fn angles(text: &str) -> impl Iterator<Item = (usize, Angle<'_>)> {
    text.match_indices('<').filter_map(|(at, _)| Some((at, angle(&text[at..])?)))
}

/// Code as people see it. Slack puts its markup into code, too, for example around each address.
pub fn literal(code: &str) -> String {
    let mut shown = String::new();
    let mut done = 0;
    for (at, found) in angles(code) {
        shown += &unescaped(&code[done..at]);
        shown += &found.span.text;
        done = at + found.length;
    }
    shown + &unescaped(&code[done..])
}

/// The handles behind the ids in a text, also in its code. A reader of Slack's form needs a person for each.
pub fn people_in_angles(text: &str) -> impl Iterator<Item = String> {
    angles(text).filter_map(|(at, found)| {
        let has_id = text[at + 1..].strip_prefix('@')?.starts_with(&ids::id('U', &found.span.target));
        has_id.then_some(found.span.target)
    })
}

/// The text in Slack's strict form, in which each `&`, `<` and `>` outside the markup is escaped. The meaning stays.
pub fn escaped(text: &str) -> String {
    if !text.bytes().any(|byte| matches!(byte, b'&' | b'<' | b'>')) {
        return text.to_owned();
    }

    let strict = |plain: &str| unescaped(plain).replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    let mut all = String::with_capacity(text.len());
    let mut done = 0;
    for (at, found) in angles(text) {
        all += &strict(&text[done..at]);
        done = at + found.length;
        all += &text[at..done];
    }
    all + &strict(&text[done..])
}
