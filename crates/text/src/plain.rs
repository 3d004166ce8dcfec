//! Derives the mentions and the plain forms of a text from its parts.

use crate::parts::{Block, BlockKind, Span, SpanKind, runs_by_link};

/// Mentions per message. Further names are plain text.
pub const MENTIONED_MAX: usize = 50;

/// A parsed text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parts {
    pub blocks: Vec<Block>,
}

/// False if the text has no mention, and people see its words as they are stored. This is much faster than parsing.
pub fn has_markup(text: &str) -> bool {
    // The last byte begins the wide `＠`.
    text.bytes()
        .fold(false, |found, byte| found | matches!(byte, b'*' | b'_' | b'~' | b'`' | b'<' | b'[' | b'&' | b'@' | 0xef))
}

impl Block {
    /// The sign before an item, with its blank.
    fn marker(&self) -> String {
        match self.kind {
            BlockKind::Item { number: Some(number), .. } => format!("{number}. "),
            BlockKind::Item { number: None, .. } => "• ".to_owned(),
            BlockKind::Line | BlockKind::Code { .. } => String::new(),
        }
    }

    /// Each run of spans with the same link: its text, and its address unless the text shows it.
    fn labels(&self) -> impl Iterator<Item = (String, Option<&str>)> {
        runs_by_link(&self.spans).map(|spans| {
            let text: String = spans.iter().map(|span| span.text.as_str()).collect();
            let is_shown = |link: &str| link == text || link.split_once(':').is_some_and(|(_, rest)| rest == text);
            let hidden = spans[0].link.as_deref().filter(|link| !is_shown(link));
            (text, hidden)
        })
    }
}

impl Parts {
    pub fn spans(&self) -> impl Iterator<Item = &Span> {
        self.blocks.iter().flat_map(|block| &block.spans)
    }

    /// The mentioned handles, each once.
    pub fn mentions(&self) -> Vec<&str> {
        let mut found = Vec::new();
        for span in self.spans().filter(|span| span.kind == SpanKind::Mention) {
            if found.len() < MENTIONED_MAX && !found.contains(&span.target.as_str()) {
                found.push(span.target.as_str());
            }
        }
        found
    }

    /// Whether the text calls all members. Slack's user groups do not.
    pub fn calls_everyone(&self) -> bool {
        self.has_group(&["here"]) || self.calls_absent()
    }

    /// Whether the text also calls the members who are away.
    pub fn calls_absent(&self) -> bool {
        self.has_group(&["channel", "everyone", "group"])
    }

    fn has_group(&self, names: &[&str]) -> bool {
        self.spans().any(|span| span.kind == SpanKind::Group && names.contains(&span.target.as_str()))
    }

    /// The text without its markup.
    pub fn plain(&self) -> String {
        self.plain_with_names(|_| None)
    }

    /// Like `plain`, with the display names that `name_of` gives for the mentioned handles.
    pub fn plain_with_names<'n>(&self, name_of: impl Fn(&str) -> Option<&'n str>) -> String {
        self.written(|span| Some(format!("@{}", (span.kind == SpanKind::Mention).then(|| name_of(&span.target))??)))
    }

    /// Like `plain_with_names`, with the pictures of the standard emoji.
    pub fn for_people<'n>(&self, name_of: impl Fn(&str) -> Option<&'n str>) -> String {
        self.written(|span| match span.kind {
            SpanKind::Mention => Some(format!("@{}", name_of(&span.target)?)),
            SpanKind::Emoji => crate::emoji_of(&span.target),
            SpanKind::Text | SpanKind::Code | SpanKind::Channel | SpanKind::Group | SpanKind::Date => None,
        })
    }

    fn written(&self, replacement: impl Fn(&Span) -> Option<String>) -> String {
        let mut text = String::new();
        for (place, block) in self.blocks.iter().enumerate() {
            text.extend((place > 0).then_some('\n'));
            text += &block.marker();
            for span in &block.spans {
                text += replacement(span).as_ref().unwrap_or(&span.text);
            }
        }
        text
    }

    /// The addresses that stand behind labels.
    pub fn hidden_addresses(&self) -> impl Iterator<Item = &str> {
        self.blocks.iter().flat_map(Block::labels).filter_map(|(_, address)| address)
    }

    /// The text for a reader who cannot click, as in a terminal. It keeps quotes and indents, and shows each address.
    pub fn readable(&self) -> String {
        let line = |block: &Block| {
            let indent = if let BlockKind::Item { indent, .. } = block.kind { indent } else { 0 };
            let mut line = " ".repeat(indent) + &block.marker();
            for (text, address) in block.labels() {
                line += &text;
                line.extend(address.into_iter().flat_map(|address| [" (", address, ")"]));
            }
            if block.is_quoted { format!("> {}", line.replace('\n', "\n> ")) } else { line }
        };
        self.blocks.iter().map(line).collect::<Vec<_>>().join("\n")
    }
}
