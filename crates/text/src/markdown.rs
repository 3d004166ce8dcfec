//! Writes the parts of a text as Markdown, which models read and write. The page needs no copy.

use crate::letters::{first, is_of_word, last};
use crate::parts::{Block, BlockKind, Span, SpanKind, Style, runs_by_link};
use crate::plain::Parts;

impl Parts {
    /// A model may quote the result. So a sign that would then get a meaning has a backslash.
    pub fn markdown(&self) -> String {
        Vec::from_iter(self.blocks.iter().map(block)).join("\n")
    }
}

fn block(Block { kind, is_quoted, spans }: &Block) -> String {
    let text = match kind {
        BlockKind::Line => line(spans),
        BlockKind::Item { indent, number } => {
            let marker = number.map_or_else(|| "-".to_owned(), |number| format!("{number}."));
            format!("{}{marker} {}", " ".repeat(*indent), line(spans))
        }
        BlockKind::Code { language } => {
            let code = spans.first().map_or("", |span| &span.text);
            let fence = if code.contains("```") { "````" } else { "```" };
            format!("{fence}{}\n{code}\n{fence}", language.unwrap_or_default())
        }
    };
    if *is_quoted { format!("> {}", text.replace('\n', "\n> ")) } else { text }
}

/// A link's address is written once, however often the style of its label changes.
fn line(spans: &[Span]) -> String {
    let link = |run: &[Span]| match run[0].link.as_deref() {
        Some(address) if address != run[0].text => format!("[{}]({address})", styled(run)),
        Some(_) | None => styled(run),
    };
    runs_by_link(spans).map(link).collect()
}

fn styled(spans: &[Span]) -> String {
    let runs = spans.chunk_by(|one, next| one.style == next.style);
    runs.map(|run| emphasized(&String::from_iter(run.iter().map(span)), run[0].style)).collect()
}

fn span(Span { kind, text, link, .. }: &Span) -> String {
    match kind {
        SpanKind::Text if link.is_none() => text.split_inclusive(' ').map(escaped).collect(),
        SpanKind::Code if text.starts_with('`') || text.ends_with('`') => format!("`` {text} ``"),
        SpanKind::Code if text.contains('`') => format!("``{text}``"),
        SpanKind::Code => format!("`{text}`"),
        _ => text.clone(),
    }
}

/// The conversion from Markdown leaves a path of Windows alone, too.
fn escaped(word: &str) -> String {
    let is_path = word.contains(":\\");
    let mut result = String::with_capacity(word.len());
    for (at, sign) in word.char_indices() {
        let before = last(&word[..at]);
        let behind = first(&word[at + sign.len_utf8()..]);
        let has_meaning = match sign {
            '\\' => behind.is_ascii_punctuation(),
            '*' | '`' => true,
            '@' | '_' | '~' => !is_of_word(before) && behind.is_alphanumeric(),
            _ => false,
        };
        result.extend((has_meaning && !is_path).then_some('\\').into_iter().chain([sign]));
    }
    result
}

/// The signs of an emphasis must touch its words.
fn emphasized(text: &str, Style { is_bold, is_italic, is_struck }: Style) -> String {
    let signs = [(is_struck, "~~"), (is_bold, "**"), (is_italic, "_")];
    let opening: String = signs.iter().filter(|(is_on, _)| *is_on).map(|(_, sign)| *sign).collect();
    let closing: String = opening.chars().rev().collect();
    let words = text.trim();
    if words.is_empty() { text.to_owned() } else { text.replacen(words, &format!("{opening}{words}{closing}"), 1) }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_stored_text_becomes_markdown_without_entities() {
        for (stored, markdown) in [
            ("*urgent* _now_ ~no~ *a _b_ c*", "**urgent** _now_ ~~no~~ **a** **_b_** **c**"),
            ("`make &amp;&amp; ./a &lt; in` &#42;x &lt;y", r"`make && ./a < in` \*x <y"),
            (r"&#64;bob a@b \\host\d+\. C:\a\.b snake_case", r"\@bob a@b \\\host\d+\\. C:\a\.b snake_case"),
            (
                "<https://a.example|the `site`> https://b.example <@ada>",
                "[the `site`](https://a.example) https://b.example @ada",
            ),
            ("&gt; a\n• b\n  2. c\n```python\n&lt;\n```", "> a\n- b\n  2. c\n```python\n<\n```"),
            ("| a | b |\n|-|-|\n\nend", "| a | b |\n|-|-|\n\nend"),
        ] {
            assert_eq!(crate::parse(stored).markdown(), markdown);
        }
    }

    #[test]
    fn the_markdown_is_never_much_longer_than_the_text() {
        for piece in ["*a* b ", "~*_a_ b*~ ", "* ", "`a` "] {
            let stored = format!("<https://a.example/{}|{}>", "x".repeat(1_000), piece.repeat(100));
            assert!(crate::parse(&stored).markdown().len() < 3 * stored.len(), "{piece}");
        }
    }
}
