//! Splits a stored text into lines, items and code blocks.

use crate::angles::literal;
use crate::inline::spans_of;
use crate::letters::ascii_run;
use crate::parts::{Block, BlockKind, Span, SpanKind};
use crate::plain::Parts;

/// Slack begins code directly behind the backticks. So only a known word counts as a language.
const LANGUAGES: &str = "bash c c# c++ clojure console cpp cs csharp css csv dart diff docker dockerfile elixir erlang \
    go golang graphql groovy haskell hcl html http ini java javascript js json jsonc jsx julia kotlin kt latex log lua \
    makefile markdown md nginx nix objc ocaml patch perl php plain plaintext powershell promql proto protobuf ps1 py \
    python r rb rs ruby rust scala scss sh shell sql svg swift terraform text tf toml ts tsx txt typescript xml yaml \
    yml zig zsh";
const TAB_BLANKS: usize = 4;

fn is_blank(line: &str) -> bool {
    line.bytes().all(|byte| byte == b' ')
}

fn without_one_blank(text: &str) -> &str {
    text.strip_prefix(' ').unwrap_or(text)
}

/// The line behind the sign of a quote. `>>`, `>=` and `>5` are technical text, and `>.<` and `>_>` are faces.
fn quoted(line: &str) -> Option<&str> {
    let rest = line.strip_prefix('>').or_else(|| line.strip_prefix("&gt;"))?;
    let is_text = rest.starts_with(|sign| matches!(sign, '>' | '=' | '.' | '$' | '0'..='9'))
        || ["&gt;", "_>", "_<", "_&"].iter().any(|signs| rest.starts_with(signs));
    (!is_text).then(|| without_one_blank(rest))
}

/// The kind and the content of an item.
fn item(line: &str) -> Option<(BlockKind, &str)> {
    let blanks = ascii_run(line, |byte| matches!(byte, b' ' | b'\t'));
    let rest = &line[blanks.len()..];
    let (number, rest) = match rest.strip_prefix(['-', '*', '•', '◦', '▪']) {
        Some(rest) => (None, rest.strip_prefix('\u{fe0e}').unwrap_or(rest)),
        None => {
            let digits = Some(ascii_run(rest, |byte| byte.is_ascii_digit()));
            let digits = digits.filter(|digits| digits.len() <= 3 && !digits.starts_with('0'))?;
            (Some(digits.parse().ok()?), rest[digits.len()..].strip_prefix('.')?)
        }
    };
    let content = rest.strip_prefix(' ')?.trim_start_matches(' ');
    // A line such as `* * * * *` or `- - -` is no item.
    let is_rule = matches!(content.as_bytes(), [] | [b'-' | b'*'] | [b'-' | b'*', b' ', ..]);
    let indent = blanks.bytes().map(|byte| if byte == b'\t' { TAB_BLANKS } else { 1 }).sum();
    (!is_rule).then_some((BlockKind::Item { indent, number }, content))
}

/// The texts before, within and behind the next code block. Four backticks may enclose three.
pub fn next_fence(text: &str) -> Option<(&str, &str, &str)> {
    let (before, rest) = text.split_at(text.find("```")?);
    ["````", "```"].into_iter().find_map(|fence| {
        let inner = rest.strip_prefix(fence)?;
        let skipped = inner.chars().next()?.len_utf8();
        let close = skipped + inner[skipped..].find(fence)?;
        let end = close + ascii_run(&inner[close..], |byte| byte == b'`').len();
        Some((before, &inner[..end - fence.len()], &inner[end..]))
    })
}

#[derive(Default)]
struct Parsed {
    blocks: Vec<Block>,
    quotes_rest: bool,
}

impl Parsed {
    fn add_line(&mut self, source: &str) {
        // Slack's sign for "quote all the rest". It is always escaped, unlike a typed prompt of Python.
        let rest = if self.quotes_rest { None } else { source.strip_prefix("&gt;&gt;&gt;").map(without_one_blank) };
        self.quotes_rest |= rest.is_some();
        let inner = rest.or_else(|| quoted(source));
        let line = inner.unwrap_or(source);
        let (kind, content) = item(line).unwrap_or((BlockKind::Line, line));
        self.blocks.push(Block { kind, is_quoted: self.quotes_rest || inner.is_some(), spans: spans_of(content) });
    }

    fn add_code(&mut self, source: &str, is_in_quote: bool) {
        let unquoted = |(place, line)| if is_in_quote && place > 0 { quoted(line).unwrap_or(line) } else { line };
        let mut lines: Vec<&str> = source.split('\n').enumerate().map(unquoted).collect();
        if matches!(lines[..], [_, .., last] if is_blank(last)) {
            lines.pop();
        }
        let head = if let [first, _, ..] = lines[..] { Some(first.trim_end_matches(' ')) } else { None };
        let language = head.and_then(|word| LANGUAGES.split(' ').find(|known| known.eq_ignore_ascii_case(word)));
        let code = lines[usize::from(language.is_some() || head == Some(""))..].join("\n");
        let spans = vec![Span::new(SpanKind::Code, literal(&code), "")];
        self.blocks.push(Block {
            kind: BlockKind::Code { language },
            is_quoted: is_in_quote || self.quotes_rest,
            spans,
        });
    }
}

/// The parts of a stored text. Every text has some.
pub fn parse(stored: &str) -> Parts {
    let text = stored.replace("\r\n", "\n");
    let (mut parsed, mut rest) = (Parsed::default(), text.as_str());
    loop {
        let fence = next_fence(rest);
        let mut lines: Vec<&str> = fence.map_or(rest, |(before, ..)| before).split('\n').collect();
        // The rest of a fence's line is no line of its own if it is empty, or only the sign of a quote.
        let last = lines.last().copied().unwrap_or_default();
        if fence.is_some() && is_blank(quoted(last).unwrap_or(last)) {
            lines.pop();
        }
        let follows_code = rest.len() < text.len();
        let skipped = usize::from(follows_code && lines.first().is_some_and(|line| is_blank(line)));
        lines[skipped..].iter().for_each(|line| parsed.add_line(line));
        let Some((_, code, behind)) = fence else { return Parts { blocks: parsed.blocks } };
        parsed.add_code(code, quoted(last).is_some());
        rest = behind;
    }
}
