//! Converts the Markdown of bots, and of Mattermost's and Discord's webhooks, to Slack's markup.
//!
//! It edits only the places that Markdown gives a meaning. Lists, quotes and tables are the same in both, and so is the
//! markup in angle brackets that Mattermost also reads.

mod typed;

pub use typed::of_person;

use lockstep_chat::{Invalid, Text};
use lockstep_text::{SIGNS, is_emphasis};
use pulldown_cmark::{CodeBlockKind, Event, HeadingLevel, LinkType, Options, Parser, Tag, TagEnd};
use std::ops::Range;

/// A longer text is cut anyway.
const BYTES_MAX: usize = 256 << 10;
/// Each emphasis is searched for a line break. Without this limit, nested ones would take quadratic time.
const EMPHASIS_BYTES_MAX: usize = 2 << 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sender {
    /// The address or the fields are Mattermost's or Discord's.
    OfMarkdown,
    /// Only a text with a heading of two or more `#` counts as Markdown. Scripts print comments with one.
    OfSlack,
    /// A bot has named the text as Markdown. So its code has no markup, and no entities.
    Bot,
    /// Like `Bot`, with the rarer forms of Markdown. [`of_person`] prepares such a text.
    Person,
}

pub fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

/// The text of a program that has named it as Markdown. It stays as it is if the result would be too long.
pub fn text_of(markdown: &str) -> Result<Text, Invalid> {
    converted(markdown, Sender::Bot).and_then(|text| Text::new(&text).ok()).map_or_else(|| Text::new(markdown), Ok)
}

/// A link or an image whose label is being read.
struct Link {
    range: Range<usize>,
    address: String,
    label: String,
}

#[derive(Default)]
struct Edits<'t> {
    text: &'t str,
    all: Vec<(Range<usize>, String)>,
    /// `*a*` is italic in Markdown, but bold for Slack. It changes only if other markup shows the text to be Markdown.
    italics: Vec<(Range<usize>, String)>,
    link: Option<Link>,
    /// The text is known to be Markdown.
    is_declared: bool,
    is_in_heading: bool,
    is_in_table: bool,
    quotes: usize,
    /// The next number of each open list of a person. None for bullets.
    numbers: Vec<Option<u64>>,
    /// The language and the text of a bot's code block that is being read.
    code: Option<(String, String)>,
    has_deep_heading: bool,
    /// Markdown has found no partner for a `**` of this line, as is common in Chinese. Its later pairs may be wrong.
    has_loose_stars: bool,
    /// The end of the last piece of text.
    text_end: usize,
}

impl Edits<'_> {
    fn replace(&mut self, range: Range<usize>, with: &str) {
        self.all.push((range, with.to_owned()));
    }

    /// The source of an element, without the end of its line.
    fn source(&self, range: &Range<usize>) -> &str {
        self.text.get(range.clone()).unwrap_or_default().trim_end()
    }

    /// Replaces all that stands around `inner`, which begins `skipped` bytes after the start of the element.
    fn replace_margins(&mut self, range: &Range<usize>, skipped: usize, inner: usize, with: &str) {
        let end = range.start + self.source(range).len();
        self.replace(range.start..range.start + skipped, with);
        self.replace(range.start + skipped + inner..end, with);
    }

    fn heading(&mut self, level: HeadingLevel, range: &Range<usize>) {
        let source = self.source(range);
        let title = source.trim_start_matches('#').trim_start();
        let bare = title.trim_end_matches('#');
        let inner = if bare.ends_with(' ') { bare.trim_end() } else { title };
        // A line above `---` is a heading, too. Programs draw such lines without meaning one.
        if source.starts_with('#') && !inner.is_empty() && !source.contains('\n') {
            self.replace_margins(range, source.len() - title.len(), inner.len(), "*");
            self.is_in_heading = true;
            self.has_deep_heading |= level > HeadingLevel::H1;
        }
    }

    /// Slack's markup has no backslash. So an escaped sign that could begin markup becomes an entity.
    fn unescape(&mut self, backslash: usize) {
        let (before, rest) = self.text.split_at_checked(backslash).unwrap_or_default();
        let Some(sign) = rest.get(1..2) else { return };
        // A Windows path keeps its backslashes.
        if last_word(before).contains(":\\") {
            return;
        }
        let is_in_word = sign == "_" && before.ends_with(char::is_alphanumeric);
        let entity = SIGNS.iter().find(|(_, known)| *known == sign && !is_in_word);
        self.replace(
            backslash..backslash + 2,
            &entity.map_or_else(|| escaped(sign), |(entity, _)| (*entity).to_owned()),
        );
    }

    /// In a Markdown table, `|` needs a backslash even in inline code. The page needs none, so it is removed.
    fn inline_code(&mut self, range: &Range<usize>) {
        if self.is_in_table
            && let Some(source) = self.text.get(range.clone())
        {
            for (at, _) in source.match_indices("\\|") {
                self.replace(range.start + at..range.start + at + 1, "");
            }
        }
        if self.is_declared {
            self.escape_code(range);
        }
    }

    fn escape_code(&mut self, range: &Range<usize>) {
        for (at, sign) in self.text.get(range.clone()).unwrap_or_default().match_indices(['&', '<']) {
            self.replace(range.start + at..range.start + at + 1, &escaped(sign));
        }
    }

    /// The page knows only closed fences of backticks, and keeps the indentation of a list in them.
    fn fence(&mut self, range: &Range<usize>, language: &str, code: &str) {
        let line = self.text.get(..range.start).unwrap_or_default().trim_end_matches([' ', '\t']);
        let fence = if code.contains("```") { "````" } else { "```" };
        let opening = if line.is_empty() || line.ends_with('\n') { "" } else { "\n" };
        let code = escaped(code.strip_suffix('\n').unwrap_or(code));
        self.replace(
            line.len()..range.start + self.source(range).len(),
            &format!("{opening}{fence}{language}\n{code}\n{fence}"),
        );
    }

    /// Whether the page would show these stars as an emphasis, too. `2**3**4`, `count(*)` and `__init__` stay as they are.
    fn has_stars(&self, range: &Range<usize>, stars: &str) -> bool {
        let Some(inner) = self.source(range).strip_prefix(stars) else { return false };
        let before = self.text.get(..range.start).unwrap_or_default();
        range.len() <= EMPHASIS_BYTES_MAX
            && !self.has_loose_stars
            && !inner.contains('\n')
            && !last_word(before).contains("://")
            && is_emphasis(before, stars, inner, self.text.get(range.end..).unwrap_or_default())
    }

    fn start(&mut self, tag: Tag<'_>, range: Range<usize>) {
        match tag {
            Tag::Heading { level, .. } => self.heading(level, &range),
            Tag::Strong if self.has_stars(&range, "**") => {
                let sign = if self.is_in_heading { "" } else { "*" };
                self.replace_margins(&range, 2, range.len().saturating_sub(4), sign);
            }
            Tag::Emphasis if self.has_stars(&range, "*") => {
                self.italics.extend([range.start, range.end - 1].map(|at| (at..at + 1, "_".to_owned())));
            }
            Tag::Link { link_type: LinkType::Inline, dest_url, .. }
            | Tag::Image { link_type: LinkType::Inline, dest_url, .. }
                if dest_url.starts_with("https://") || dest_url.starts_with("http://") =>
            {
                let address = escaped(&dest_url).replace('|', "%7C").replace(' ', "%20");
                self.link = Some(Link { range, address, label: String::new() });
            }
            Tag::Table(_) => self.is_in_table = true,
            Tag::BlockQuote(_) => self.quotes += 1,
            Tag::CodeBlock(kind) if self.is_declared => {
                let info = if let CodeBlockKind::Fenced(info) = &kind { info } else { "" };
                self.code = Some((escaped(info.split_whitespace().next().unwrap_or_default()), String::new()));
            }
            _ => {}
        }
    }

    fn read_label(&mut self, mut link: Link, event: Event<'_>, range: &Range<usize>) {
        match event {
            Event::End(TagEnd::Link | TagEnd::Image) if *range == link.range => {
                let bar = if link.label.is_empty() { "" } else { "|" };
                return self.replace(link.range, &format!("<{}{bar}{}>", link.address, link.label));
            }
            Event::Text(text) | Event::InlineHtml(text) => link.label += &escaped(&text).replace('\n', " "),
            Event::Code(code) => link.label += &format!("`{}`", escaped(&code)),
            Event::SoftBreak | Event::HardBreak => link.label.push(' '),
            _ => {}
        }
        self.link = Some(link);
    }

    fn read(&mut self, event: Event<'_>, range: Range<usize>) {
        if let Some(link) = self.link.take() {
            return self.read_label(link, event, &range);
        }
        match event {
            Event::Start(tag) => self.start(tag, range),
            Event::End(TagEnd::Heading(_)) => self.is_in_heading = false,
            Event::End(TagEnd::BlockQuote(_)) => self.quotes = self.quotes.saturating_sub(1),
            Event::End(TagEnd::CodeBlock) => {
                if let Some((language, code)) = self.code.take()
                    && self.quotes == 0
                {
                    self.fence(&range, &language, &code);
                }
            }
            Event::End(TagEnd::Table) => self.is_in_table = false,
            Event::Code(_) => self.inline_code(&range),
            Event::Text(_) if self.code.is_some() && self.quotes > 0 => self.escape_code(&range),
            Event::Text(text) if self.code.is_some() => self.code.iter_mut().for_each(|(_, code)| *code += &text),
            // A cell has only one line.
            Event::InlineHtml(tag) if self.is_in_table && tag.starts_with("<br") => self.replace(range, " "),
            Event::Rule => self.replace(range.start..range.start + self.source(&range).len(), "———"),
            Event::TaskListMarker(is_done) => self.replace(range, if is_done { "☑" } else { "☐" }),
            Event::SoftBreak | Event::End(TagEnd::Paragraph | TagEnd::Item | TagEnd::TableCell) => {
                self.has_loose_stars = false;
            }
            Event::Text(_) => {
                self.has_loose_stars |= self.is_declared && self.text.as_bytes()[range.start..].starts_with(b"**");
                if range.start > self.text_end && self.text.as_bytes()[range.start - 1] == b'\\' {
                    self.unescape(range.start - 1);
                }
                self.text_end = range.end;
            }
            _ => {}
        }
    }
}

/// The end of the text behind its last blank, of at most 200 bytes.
fn last_word(text: &str) -> &str {
    let end = &text[text.ceil_char_boundary(text.len().saturating_sub(200))..];
    end.rsplit(|sign: char| sign.is_whitespace() || !sign.is_ascii()).next().unwrap_or_default()
}

/// The parser fills each short row of a table with empty cells. So a few signs can stand for very many cells.
fn has_few_cells(text: &str) -> bool {
    const CELLS_MAX: usize = 20_000;
    let lines = || text.split(['\n', '\r']).filter(|line| !line.is_empty());
    let columns = lines().map(|line| line.matches('|').count() + 1).max().unwrap_or_default();
    columns.saturating_mul(lines().count()) <= CELLS_MAX.min(2 * text.len())
}

/// The parser visits all open quotes and lists for each line. Each of them needs a `>` or white space before a line's text.
fn is_nested_deeply(text: &str) -> bool {
    const DEPTH_MAX: usize = 100;
    let depth = |line: &str| -> usize {
        let signs = line.bytes().take_while(|sign| sign.is_ascii_digit() || b"> \t-*+.)".contains(sign));
        signs.map(|sign| usize::from(b"> ".contains(&sign)) + 2 * usize::from(sign == b'\t')).sum()
    };
    text.split(['\n', '\r']).any(|line| depth(line) > DEPTH_MAX)
}

/// The text in Slack's markup. `None` if it stays as it is.
pub fn converted(text: &str, sender: Sender) -> Option<String> {
    if text.len() > BYTES_MAX || (sender == Sender::OfSlack && !text.contains("## ")) || is_nested_deeply(text) {
        return None;
    }
    let is_declared = matches!(sender, Sender::Bot | Sender::Person);
    let mut edits = Edits { text, is_declared, ..Edits::default() };
    let mut options = Options::ENABLE_TASKLISTS;
    options.set(Options::ENABLE_TABLES, has_few_cells(text));
    for (event, range) in Parser::new_ext(text, options).into_offset_iter() {
        let event = if sender == Sender::Person { edits.read_typed(event, &range) } else { event };
        edits.read(event, range);
    }

    let Edits { mut all, italics, has_deep_heading, .. } = edits;
    if (all.is_empty() && !is_declared) || (sender == Sender::OfSlack && !has_deep_heading) {
        return None;
    }
    all.extend(italics);
    all.sort_by_key(|(range, _)| (range.start, range.end));
    let mut converted = String::with_capacity(text.len());
    let mut done = 0;
    for (range, with) in all {
        // An insertion into a replaced part, such as a link over two lines, has no place.
        if range.is_empty() && range.start < done {
            continue;
        }
        converted.extend([text.get(done..range.start)?, with.as_str()]);
        done = range.end;
    }
    Some(converted + text.get(done..)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markdown_becomes_slacks_markup() {
        for (theirs, ours) in [
            (
                "#### Deploy\n**api** is *live*: [build 7](https://ci.example/7)",
                "*Deploy*\n*api* is _live_: <https://ci.example/7|build 7>",
            ),
            (
                "[a](https://ci.example/a)/[`b` <c>](https://ci.example/b?x&y \"t\")",
                "<https://ci.example/a|a>/<https://ci.example/b?x&amp;y|`b` &lt;c&gt;>",
            ),
            (
                "# **C#** #\n![](https://x.example/i.png) <https://x.example|a b> <@ada>",
                "*C#*\n<https://x.example/i.png> <https://x.example|a b> <@ada>",
            ),
            (
                "| job | state |\n| --- | --: |\n| ci | **ok** |\n\n---\n- [x] a\\_b 1\\.0",
                "| job | state |\n| --- | --: |\n| ci | *ok* |\n\n———\n- ☑ a_b 1.0",
            ),
        ] {
            assert_eq!(converted(theirs, Sender::OfMarkdown).as_deref(), Some(ours));
        }
    }

    #[test]
    fn a_bots_tables_keep_their_columns_and_its_code_keeps_its_signs() {
        for (theirs, ours) in [
            ("| | a |\n|-|-|\n| `b\\|c` | \\| |", "| | a |\n|-|-|\n| `b|c` | &#124; |"),
            (r"\*a\* \_b\_ \`c\` \@ada \<d\> e\\f", r"&#42;a&#42; &#95;b_ &#96;c&#96; &#64;ada &lt;d&gt; e\f"),
            ("`&lt;` *a*\n> ```\n> <@ada> && b\n> ```", "`&amp;lt;` _a_\n> ```\n> &lt;@ada> &amp;&amp; b\n> ```"),
            ("~~~sh\n@bob\n~~~\n~~~\n```\n~~~~", "```sh\n@bob\n```\n````\n```\n````"),
            ("1. run\n   ```py\n   if a:\n       b\n   ```\n2. end", "1. run\n```py\nif a:\n    b\n```\n2. end"),
            ("a\n\n    @bob\n\nb\n```\n*cut", "a\n\n```\n@bob\n```\n\nb\n```\n*cut\n```"),
            ("- ```\n  <a>\n  ```\n\n```", "-\n```\n&lt;a&gt;\n```\n\n```\n\n```"),
            ("*a* <@ada>", "_a_ <@ada>"),
        ] {
            assert_eq!(converted(theirs, Sender::Bot).as_deref(), Some(ours));
        }
    }

    #[test]
    fn slacks_markup_and_technical_text_stay() {
        for text in ["*bold* _a_", "__init__.py 2**3**4", "```\n## a **b**\n```", "`[a](https://x.example)`", "a\n---"]
        {
            assert_eq!(converted(text, Sender::OfMarkdown).as_deref().unwrap_or(text), text);
        }
        for text in [
            "SELECT COUNT(*), SUM(*) FROM t",
            "rm build/*/cache/*",
            "use **/*.py and src/**/*.ts",
            "https://a.example/s?q=-*z*",
            "$a^*b^*$",
            r"C:\Users\ada\.ssh",
            "**注意：**请先备份，**“引号”**后",
        ] {
            assert_eq!(converted(text, Sender::Bot).as_deref(), Some(text));
        }
        assert_eq!(converted("# comment\n*a* **b**", Sender::OfSlack), None);
        assert_eq!(converted("## Title", Sender::OfSlack).as_deref(), Some("*Title*"));
    }

    #[test]
    fn a_text_that_a_model_reads_and_sends_again_looks_the_same() {
        for stored in [
            r"Open \\server\share and a\_b, regex \d+\.\d+ \(x\) C:\a\.b",
            "&#64;bob, @ada, &#42;a&#42; &#95;b_ COUNT(*) __init__.py ``a`b`` *bold* _it_ ~no~ `a &amp;&amp; b`",
        ] {
            let seen = lockstep_text::parse(stored);
            let again = converted(&seen.markdown(), Sender::Bot).expect("converted");
            assert_eq!(lockstep_text::parse(&again), seen, "{again}");
        }
    }

    #[test]
    fn a_very_long_emphasis_stays_as_it_is() {
        let bold = |bytes| format!("**{}**", "a".repeat(bytes));
        let is_kept = |text: String| converted(&text, Sender::OfMarkdown).is_none_or(|ours| ours == text);
        assert_eq!([100, EMPHASIS_BYTES_MAX].map(bold).map(is_kept), [false, true]);
    }

    #[test]
    fn a_wide_table_with_many_short_rows_is_no_table() {
        let table = |size: usize| format!("{}|\n{}|\n{}", "|a".repeat(size), "|-".repeat(size), "a\r".repeat(size));
        assert!(has_few_cells(&table(8)) && !has_few_cells(&table(100)));
    }

    #[test]
    fn a_text_with_very_deep_quotes_or_lists_stays_as_it_is() {
        for opening in [">", "- ", "1.\t"] {
            let is_converted =
                |depth| converted(&format!("## a\n{} b", opening.repeat(depth)), Sender::OfSlack).is_some();
            assert_eq!([3, 200].map(is_converted), [true, false], "{opening}");
        }
    }
}
