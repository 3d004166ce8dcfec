//! The parts of a text. They are flat lists, so no text can make a reader recurse.

/// A line, an item of a list, or a code block.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    pub kind: BlockKind,
    pub is_quoted: bool,
    /// A code block has one span.
    pub spans: Vec<Span>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BlockKind {
    Line,
    /// `indent` counts the blanks before the item. An item with a bullet has no number.
    Item {
        indent: usize,
        number: Option<u16>,
    },
    Code {
        language: Option<&'static str>,
    },
}

/// A piece of a line with one meaning and one style.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Span {
    pub kind: SpanKind,
    /// The piece as plain text, such as `@ada` or `:tada:`.
    pub text: String,
    /// The handle, the channel, the emoji's name, or the seconds of a date. Empty for text and code.
    pub target: String,
    /// The address that the piece leads to. Its scheme is `http`, `https`, `mailto` or `tel`.
    pub link: Option<std::rc::Rc<str>>,
    pub style: Style,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SpanKind {
    Text,
    Code,
    /// The parser does not know whether the person exists. The same holds for a channel and an emoji.
    Mention,
    Channel,
    /// `@here`, `@channel`, or one of Slack's user groups.
    Group,
    Emoji,
    Date,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Style {
    pub is_bold: bool,
    pub is_italic: bool,
    pub is_struck: bool,
}

/// Splits spans into runs that belong to one link, or to none.
pub(crate) fn runs_by_link(spans: &[Span]) -> impl Iterator<Item = &[Span]> {
    // Comparing the addresses themselves could take quadratic time.
    let place = |span: &Span| span.link.as_deref().map(str::as_ptr);
    spans.chunk_by(move |one, next| place(one) == place(next))
}

impl Span {
    /// The span's link, or else its first `www.` address, which only the page turns into a link.
    pub fn address(&self) -> Option<String> {
        if self.link.is_some() || self.kind != SpanKind::Text {
            return self.link.as_deref().map(str::to_owned);
        }

        let bare = self.text.split_whitespace().find(|word| word.starts_with("www."))?;
        Some(format!("https://{}", bare.trim_end_matches(['.', ',', ';', ':', '!', '?', ')'])))
    }

    pub(crate) fn new(kind: SpanKind, text: impl Into<String>, target: impl Into<String>) -> Self {
        Self { kind, text: text.into(), target: target.into(), link: None, style: Style::default() }
    }

    pub(crate) fn plain(text: impl Into<String>) -> Self {
        Self::new(SpanKind::Text, text, "")
    }
}
