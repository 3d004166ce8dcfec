//! Writes a text as Slack's programs expect it: names and addresses stand in angle brackets. The page needs no copy.

use crate::angles::escaped;
use crate::blocks::next_fence;
use crate::inline::markup_of;
use crate::letters::with_signs;
use crate::parts::{Span, SpanKind};

/// `id_of` gives the id of a mentioned person or channel. Unknown names, code and emphasis stay as they were typed.
pub fn strict(text: &str, mut id_of: impl FnMut(&Span) -> Option<String>) -> String {
    let mut all = String::with_capacity(text.len());
    let mut rest = text;
    while !rest.is_empty() {
        let (before, _, behind) = next_fence(rest).unwrap_or((rest, "", ""));
        for line in before.split_inclusive('\n') {
            let mut done = 0;
            for (range, spans) in markup_of(line) {
                all += &with_signs(&line[done..range.start]);
                done = range.end;
                match in_angles(&line[range.clone()], &spans, &mut id_of) {
                    Some(inner) => all.extend(["<", &inner, ">"]),
                    None => all += &line[range],
                }
            }
            all += &with_signs(&line[done..]);
        }
        all += &rest[before.len()..rest.len() - behind.len()];
        rest = behind;
    }
    escaped(&all)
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
