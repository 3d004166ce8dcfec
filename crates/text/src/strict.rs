//! Writes a text as Slack's programs expect it: names and addresses stand in angle brackets. The page needs no copy.

use crate::angles::escaped;
use crate::blocks::next_fence;
use crate::inline::markup_of;
use crate::letters::with_signs;
use crate::parts::{Span, SpanKind};
use std::borrow::Cow;

/// `id_of` gives the id of a mentioned person or channel. Unknown names, code and emphasis stay as they were typed.
pub fn strict(text: &str, mut id_of: impl FnMut(&Span) -> Option<String>) -> String {
    let markup = |source: &str, spans: &[Span]| Some(format!("<{}>", in_angles(source, spans, &mut id_of)?));
    escaped(&rewritten(text, with_signs, markup))
}

/// Rewrites a text outside its code blocks. `markup` may replace the source of each name, link, emoji and inline code.
/// `plain` gets the stretches between them, with their signs of emphasis.
pub fn rewritten<'t>(
    text: &'t str,
    mut plain: impl FnMut(&'t str) -> Cow<'t, str>,
    mut markup: impl FnMut(&str, &[Span]) -> Option<String>,
) -> String {
    let mut all = String::with_capacity(text.len());
    let mut rest = text;
    while !rest.is_empty() {
        let (before, _, behind) = next_fence(rest).unwrap_or((rest, "", ""));
        for line in before.split_inclusive('\n') {
            let mut done = 0;
            for (range, spans) in markup_of(line) {
                all += &plain(&line[done..range.start]);
                done = range.end;
                match markup(&line[range.clone()], &spans) {
                    Some(other) => all += &other,
                    None => all += &line[range],
                }
            }
            all += &plain(&line[done..]);
        }
        all += &rest[before.len()..rest.len() - behind.len()];
        rest = behind;
    }
    all
}

fn in_angles(source: &str, spans: &[Span], id_of: &mut impl FnMut(&Span) -> Option<String>) -> Option<String> {
    let span = spans.first()?;
    let safe = |text: &str| text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    match (span.kind, span.link.as_deref().map(|link| safe(link).replace('|', "%7C"))) {
        (SpanKind::Mention, _) if !source.contains('|') => Some(format!("@{}", id_of(span)?)),
        _ if source.starts_with('<') => None,
        (SpanKind::Channel, _) => Some(format!("#{}|{}", id_of(span)?, span.target)),
        (SpanKind::Group, _) => Some(format!("!{}", span.target)),
        (_, Some(link)) if source.starts_with('[') => {
            Some(format!("{link}|{}", String::from_iter(spans.iter().map(|span| safe(&span.text)))))
        }
        (_, link) => link,
    }
}
