//! The Markdown that a person has typed in another chat. It has no HTML, and none of Slack's markup.
//!
//! It also has the forms that a bot's text keeps, because there they are mostly technical text.

use super::{EMPHASIS_BYTES_MAX, Edits, Sender, converted, escaped};
use lockstep_text::{SIGNS, has_markup};
use pulldown_cmark::{Event, LinkType, Tag, TagEnd};
use std::ops::Range;

/// Stands for a `<` during the conversion, so that the parser sees no HTML. Unicode reserves it for such uses.
const ANGLE: char = '\u{fdd0}';
/// Stands for the blank in `![a](address =300x200)`, so that the parser sees an image.
const SIZE_MARK: char = '\u{fdd1}';
const FENCE: &str = "```";

/// The text in Slack's markup. Typed names stay as they are.
pub fn of_person(text: &str) -> String {
    // Most messages are one plain line.
    if text.starts_with(char::is_alphabetic) && !has_markup(text) && !text.contains(['\n', '\\']) {
        return text.to_owned();
    }

    let prepared = with_marked_sizes(without_angles(&with_lone_fences(text)));
    let restored = |ours: String| ours.replace(ANGLE, "&lt;").replace(SIZE_MARK, " ");
    converted(&prepared, Sender::Person).map_or_else(|| escaped(text), restored)
}

/// Mattermost allows a width, a height or both behind the address of an image.
fn with_marked_sizes(text: String) -> String {
    if !text.contains("![") {
        return text;
    }

    let mut all = String::with_capacity(text.len());
    let mut pieces = text.split(" =");
    let mut before = pieces.next().unwrap_or_default();
    all.push_str(before);

    for piece in pieces {
        let behind = piece.trim_start_matches(|sign: char| sign.is_ascii_digit() || sign == 'x');
        let is_size = behind.len() < piece.len() && behind.trim_start().starts_with([')', '"']);
        let follows_address = before.rsplit(char::is_whitespace).next().is_some_and(|word| word.contains("]("));

        all.extend([if is_size && follows_address { SIZE_MARK } else { ' ' }, '=']);
        all.push_str(piece);
        before = piece;
    }
    all
}

/// People put code on the line of a fence. Markdown would hide that code, or miss the end of the block.
fn with_lone_fences(text: &str) -> String {
    let mut lines = Vec::new();
    let mut is_in_code = false;
    let has_one_kind = !text.contains("````") && !text.contains("~~~");

    for line in text.lines() {
        let fence = line.split_once(FENCE).filter(|(_, behind)| has_one_kind && !behind.contains('`'));
        match fence {
            Some((code, behind)) if is_in_code && behind.trim().is_empty() => {
                if !code.trim().is_empty() {
                    lines.push(code);
                }
                lines.push(FENCE);
                is_in_code = false;
            }
            Some(("", behind)) if !is_in_code => {
                if behind.split_whitespace().count() > 1 {
                    lines.extend([FENCE, behind]);
                } else {
                    lines.push(line);
                }
                is_in_code = true;
            }
            _ => lines.push(line),
        }
    }
    lines.join("\n")
}

/// Only a `<` before an address, or behind a backslash, means something in Markdown.
fn without_angles(text: &str) -> String {
    let mut all = String::with_capacity(text.len());
    let mut is_escaped = false;

    for (at, sign) in text.char_indices() {
        let is_address = || ["<https://", "<http://", "<mailto:"].iter().any(|start| text[at..].starts_with(start));
        all.push(if sign == '<' && !is_escaped && !is_address() { ANGLE } else { sign });
        is_escaped = sign == '\\' && !is_escaped;
    }
    all
}

impl Edits<'_> {
    /// Edits the rarer forms, and returns the event for the common ones.
    pub(super) fn read_typed<'e>(&mut self, mut event: Event<'e>, range: &Range<usize>) -> Event<'e> {
        if self.link.is_some() || self.code.is_some() {
            return event;
        }

        let source = self.text.get(range.clone()).unwrap_or_default();
        let first = range.start..range.start + 1;
        match &mut event {
            Event::Start(Tag::Link { link_type, dest_url, .. } | Tag::Image { link_type, dest_url, .. }) => {
                if matches!(link_type, LinkType::Reference | LinkType::Shortcut) {
                    *link_type = LinkType::Inline;
                }
                if let Some((address, _)) = dest_url.split_once(SIZE_MARK) {
                    *dest_url = address.to_owned().into();
                }
                if dest_url.starts_with("www.") {
                    *dest_url = format!("https://{dest_url}").into();
                }
            }
            Event::Start(Tag::Strong) => self.rare_emphasis(range, 2, "*"),
            Event::Start(Tag::Emphasis) => self.rare_emphasis(range, 1, "_"),
            Event::Start(Tag::Heading { .. }) => self.underlined_heading(range),
            Event::Start(Tag::Item) if source.starts_with('+') => self.replace(first, "-"),
            Event::Start(Tag::Item) => self.number_item(range.start, source),
            Event::Start(Tag::List(number)) => self.numbers.push(*number),
            Event::End(TagEnd::List(_)) => {
                self.numbers.pop();
            }
            Event::Start(Tag::BlockQuote(_)) if self.quotes == 0 => self.nested_quotes(range.start, source),
            Event::HardBreak if source.starts_with('\\') => self.replace(first, ""),
            Event::Text(shown) if source.starts_with('&') && source.ends_with(';') && source != &**shown => {
                let entity = SIGNS.iter().find(|(_, sign)| *sign == &**shown).map(|(entity, _)| (*entity).to_owned());
                self.replace(range.clone(), &entity.unwrap_or_else(|| escaped(shown)));
            }
            _ => {}
        }
        event
    }

    /// Markdown counts on from the first item, but the page shows the typed numbers.
    fn number_item(&mut self, start: usize, source: &str) {
        let Some(Some(next)) = self.numbers.last_mut() else { return };
        let marker = format!("{next}.");
        *next += 1;

        let item = source.trim_start();
        let start = start + source.len() - item.len();
        let digits = item.bytes().take_while(u8::is_ascii_digit).count();
        if digits > 0 && item[digits..].starts_with(['.', ')']) {
            self.replace(start..start + digits + 1, &marker);
        }
    }

    /// Our quotes have one level, and `>>` begins none. The further signs stay visible inside the quote.
    fn nested_quotes(&mut self, mut start: usize, source: &str) {
        for line in source.split_inclusive('\n') {
            if line.starts_with(">>") {
                self.replace(start + 1..start + 1, " ");
            }
            start += line.len();
        }
    }

    fn underlined_heading(&mut self, range: &Range<usize>) {
        if let Some((title, line)) = self.source(range).split_once('\n')
            && !line.contains('\n')
        {
            let title_bytes = title.trim_end().len();
            self.replace_margins(range, 0, title_bytes, "*");
            self.is_in_heading = true;
        }
    }

    /// `__bold__`, and an emphasis over several lines. Ours ends with its line, so each line gets the sign.
    fn rare_emphasis(&mut self, range: &Range<usize>, width: usize, sign: &str) {
        let text = self.text;
        let Some(source) = text.get(range.clone()).filter(|source| source.len() <= EMPHASIS_BYTES_MAX) else { return };
        let behind = &text[range.end..];

        // Such as `__init__.py`, `__init__()` and `src/*`.
        let is_technical = text[..range.start]
            .ends_with(|before: char| before.is_ascii_alphanumeric() || "./=".contains(before))
            || behind
                .strip_prefix('.')
                .unwrap_or(behind)
                .starts_with(|next: char| next.is_ascii_alphanumeric() || next == '(');
        let is_rare = if source.contains('\n') {
            self.quotes == 0 && !source.contains(['[', '`', '\\'])
        } else {
            width == 2 && source.starts_with('_')
        };
        if is_technical || !is_rare {
            return;
        }

        let sign = if self.is_in_heading { "" } else { sign };
        self.replace_margins(range, width, source.len().saturating_sub(2 * width), sign);
        for (at, _) in source.match_indices('\n') {
            for place in [range.start + source[..at].trim_end().len(), range.end - source[at..].trim_start().len()] {
                self.replace(place..place, sign);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rarer_forms_of_markdown_keep_their_look() {
        for (theirs, ours) in [
            ("*a* **b** ***c*** __d__. ~~e~~", "_a_ *b* _*c*_ *d*. ~~e~~"),
            ("**a\r\nb** *c\nd*", "*a*\n*b* _c_\n_d_"),
            ("Plan\n====\n+ a\\\nb", "*Plan*\n- a\nb"),
            ("&copy; &#42;a&ast; &lt;!here&gt; R&D", "© &#42;a&#42; &lt;!here&gt; R&D"),
            ("[a](www.x.example)", "<https://www.x.example|a>"),
            ("[a][1]\n\n[1]: https://x.example", "<https://x.example|a>\n\n[1]: https://x.example"),
            ("__init__.py __call__() 2*3*4", "__init__.py __call__() 2*3*4"),
        ] {
            assert_eq!(of_person(theirs), ours);
        }
    }

    #[test]
    fn an_image_with_a_size_becomes_a_link() {
        for size in ["=300x200", "=300", "=x200", "=300x200 \"A title\""] {
            let theirs = format!("![plot](https://x.example/p.png {size}) a =1");
            assert_eq!(of_person(&theirs), "<https://x.example/p.png|plot> a =1");
        }

        for text in ["`![a](https://x.example =3x2)`", "```\n![a](https://x.example =3)\n```", "![a](a.png =3x2)"] {
            assert_eq!(of_person(text), text);
        }
    }

    #[test]
    fn each_list_counts_on_from_its_first_number() {
        assert_eq!(
            of_person("1. a\n   1. b\n   1. c\n1. d\n   - e\n1. f"),
            "1. a\n   1. b\n   2. c\n2. d\n   - e\n3. f"
        );
        assert_eq!(of_person("9) a\n9) b"), "9. a\n10. b");
    }

    #[test]
    fn a_nested_quote_stays_in_its_quote() {
        assert_eq!(of_person("> a\n>> b\n\n```\n>> c\n```"), "> a\n> > b\n\n```\n&gt;&gt; c\n```");
        assert_eq!(of_person(">> [a\n>> b](https://x.example)"), "> > <https://x.example|a b>");
    }

    #[test]
    fn typed_angle_brackets_are_text() {
        for (theirs, ours) in [
            ("<!channel> **a**", "&lt;!channel> *a*"),
            ("<div>\n*a* `<b> &lt;`", "&lt;div>\n_a_ `&lt;b> &amp;lt;`"),
            (r"a \<!here> \\<!here>", r"a &lt;!here> \&lt;!here>"),
            ("<https://x.example>", "<https://x.example>"),
        ] {
            assert_eq!(of_person(theirs), ours);
        }

        assert!(of_person(&format!("{} <!here>", ">".repeat(200))).ends_with("&lt;!here&gt;"));
    }

    #[test]
    fn code_on_the_line_of_a_fence_stays_code() {
        assert_eq!(of_person("```ls -l\npwd```\n**a**"), "```\nls -l\npwd\n```\n*a*");
        for text in ["```sh\nls\n```", "```ls -l``` a", "````\n```a b\nc```\n````"] {
            assert_eq!(of_person(text), text);
        }
    }
}
