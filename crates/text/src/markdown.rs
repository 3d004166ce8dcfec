//! Writes the parts of a text as Markdown, which models read and write. The page needs no copy.

use crate::parts::{Block, BlockKind, Span, SpanKind, Style};
use crate::plain::Parts;

impl Parts {
    /// Signs in plain text get no backslash, because a model copies commands and paths as it sees them.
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

fn line(spans: &[Span]) -> String {
    let runs = spans.chunk_by(|one, next| one.style == next.style);
    runs.map(|run| emphasized(&linked(run), run[0].style)).collect()
}

fn linked(spans: &[Span]) -> String {
    // Comparing the addresses themselves could take quadratic time.
    let place = |span: &Span| span.link.as_deref().map(str::as_ptr);
    let link = |run: &[Span]| {
        let label: String = run.iter().map(span).collect();
        match run[0].link.as_deref() {
            Some(address) if address != label => format!("[{label}]({address})"),
            Some(_) | None => label,
        }
    };
    spans.chunk_by(|one, next| place(one) == place(next)).map(link).collect()
}

fn span(Span { kind, text, .. }: &Span) -> String {
    match kind {
        SpanKind::Code if text.contains('`') => format!("`` {text} ``"),
        SpanKind::Code => format!("`{text}`"),
        _ => text.clone(),
    }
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
            ("`make &amp;&amp; ./a &lt; in` &#42;x &lt;y", "`make && ./a < in` *x <y"),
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
}
