//! Splits one line into spans, in one pass.

use crate::angles::{angle, literal};
use crate::letters::{ascii_run, first, is_of_word, last, unescaped, with_signs};
use crate::links::{bare_link, labelled_link};
use crate::names::{self, Surroundings};
use crate::parts::{Span, SpanKind};
use std::ops::Range;
use std::rc::Rc;

/// The runs of signs that emphasize. `__` is missing, because of names such as `__init__`.
const RUNS: [&str; 6] = ["*", "**", "***", "_", "~", "~~"];
const UNDERSCORE: usize = 3;

/// The meaning of a stretch of the line.
enum Token {
    Spans(Vec<Span>),
    /// Begins or ends an emphasis. The number is an index of `RUNS`.
    Paired(usize),
    /// A run without a partner stays text.
    Unpaired,
}

/// Each method reads the markup at an index, and returns the index behind it.
#[derive(Default)]
struct Scanner<'t> {
    line: &'t str,
    /// The label of a link holds no links and no names. So labels do not nest.
    is_label: bool,
    tokens: Vec<(Range<usize>, Token)>,
    /// For each run, the token that waits for its closing run.
    open: [Option<usize>; RUNS.len()],
    lacks_double_ticks: bool,
    /// The last colon that began no emoji.
    colon: Option<usize>,
    name_end: Option<usize>,
}

impl Scanner<'_> {
    fn add(&mut self, start: usize, length: usize, spans: Vec<Span>) -> usize {
        self.tokens.push((start..start + length, Token::Spans(spans)));
        start + length
    }

    fn emphasis(&mut self, start: usize, sign: u8) -> usize {
        let signs = ascii_run(&self.line[start..], |byte| byte == sign);
        let end = start + signs.len();
        let Some(run) = RUNS.iter().position(|known| *known == signs) else { return end };
        let before = last(&self.line[..start]);
        let after = first(&self.line[end..]);
        if let Some(opening) = self.open[run].take_if(|_| !before.is_whitespace() && !is_of_word(after)) {
            self.tokens[opening].1 = Token::Paired(run);
            self.tokens.push((start..end, Token::Paired(run)));
        } else if opens(before, signs, after) {
            self.open[run] = Some(self.tokens.len());
            self.tokens.push((start..end, Token::Unpaired));
        }
        end
    }

    fn code(&mut self, start: usize) -> usize {
        let ticks = ascii_run(&self.line[start..], |byte| byte == b'`');
        let inner = start + ticks.len();
        if ticks.len() > 2 || (ticks.len() == 2 && self.lacks_double_ticks) {
            return inner;
        }
        let Some((code, _)) = self.line[inner..].split_once(ticks) else {
            self.lacks_double_ticks |= ticks.len() == 2;
            return inner;
        };
        self.add(start, code.len() + 2 * ticks.len(), vec![Span::new(SpanKind::Code, literal(code), "")])
    }

    fn angle(&mut self, start: usize) -> Option<usize> {
        let found = angle(&self.line[start..])?;
        let spans = match &found.span.link {
            _ if self.is_label => vec![Span::plain(found.span.text)],
            Some(link) if !found.label.is_empty() => labelled(found.label, link),
            _ => vec![found.span],
        };
        Some(self.add(start, found.length, spans))
    }

    fn labelled_link(&mut self, start: usize) -> Option<usize> {
        let (label, link, length) = labelled_link(&self.line[start..])?;
        Some(self.add(start, length, labelled(label, &link)))
    }

    fn bare_link(&mut self, start: usize) -> Option<usize> {
        let is_open = |sign| RUNS.iter().zip(self.open).any(|(run, open)| open.is_some() && run.starts_with(sign));
        let source = bare_link(last(&self.line[..start]), &self.line[start..], is_open)?;
        let address = unescaped(source);
        let link = (!self.is_label).then(|| address.as_str().into());
        Some(self.add(start, source.len(), vec![Span { link, ..Span::plain(address) }]))
    }

    fn name(&mut self, start: usize) -> Option<usize> {
        let place = Surroundings {
            before: last(&self.line[..start]),
            is_italic: self.open[UNDERSCORE].is_some(),
            follows_name: self.name_end.is_some_and(|end| end + 1 == start),
        };
        let span = names::name(&self.line[start..], place)?;
        self.name_end = Some(self.add(start, span.text.len(), vec![span]));
        self.name_end
    }

    fn emoji(&mut self, start: usize) -> Option<usize> {
        // A second colon in a word shows technical text, such as `fe80::a:b:`.
        let is_first = self.colon.replace(start).is_none_or(|colon| self.line[colon..start].contains(' '));
        let span = is_first.then(|| names::emoji(last(&self.line[..start]), &self.line[start..]))??;
        self.colon = None;
        Some(self.add(start, span.text.len(), vec![span]))
    }

    #[inline(always)] // It runs for each character, and most of them begin nothing.
    fn read(&mut self, at: usize, sign: char) -> Option<usize> {
        match sign {
            '*' | '_' | '~' => Some(self.emphasis(at, self.line.as_bytes()[at])),
            '`' => Some(self.code(at)),
            '<' => self.angle(at),
            ':' => self.emoji(at),
            'h' | 'H' => self.bare_link(at),
            '[' if !self.is_label => self.labelled_link(at),
            '@' | '＠' | '#' if !self.is_label => self.name(at),
            _ => None,
        }
    }

    /// Gives each span the style of the runs around it.
    fn styled(self) -> Vec<Span> {
        let mut spans = Vec::new();
        let mut done = 0;
        let mut active = [false; RUNS.len()];
        let end = self.line.len();
        for (range, token) in self.tokens.into_iter().chain([(end..end, Token::Spans(Vec::new()))]) {
            let [one, two, three, underscore, tilde, tildes] = active;
            let own = match token {
                Token::Unpaired => continue,
                Token::Spans(own) => own,
                Token::Paired(run) => {
                    active[run] ^= true;
                    Vec::new()
                }
            };
            let gap = (range.start > done).then(|| Span::plain(unescaped(&with_signs(&self.line[done..range.start]))));
            for mut span in gap.into_iter().chain(own) {
                span.style.is_bold |= one || two || three;
                span.style.is_italic |= three || underscore;
                span.style.is_struck |= tilde || tildes;
                spans.push(span);
            }
            done = range.end;
        }
        spans
    }
}

fn opens(before: char, signs: &str, after: char) -> bool {
    !after.is_whitespace() && !is_of_word(before) && !is_technical(before, signs, after)
}

/// Whether people would see `inner` emphasized, if it stood in these signs between these texts.
pub fn is_emphasis(before: &str, signs: &str, inner: &str, behind: &str) -> bool {
    opens(last(before), signs, first(inner)) && !is_of_word(first(behind))
}

/// Whether a run of signs between these characters belongs to a path, a pattern or a call, such as `count(*)`.
fn is_technical(before: char, signs: &str, after: char) -> bool {
    "/\\.=^$".contains(before) || ")],;".contains(after) || (signs.len() > 1 && after == '/')
}

/// The spans of a link. A label that repeats the address has no markup.
fn labelled(label: &str, link: &Rc<str>) -> Vec<Span> {
    let shown = unescaped(label);
    let spans = if link.ends_with(&shown) { vec![Span::plain(shown)] } else { scan(label, true).styled() };
    spans.into_iter().map(|span| Span { link: Some(Rc::clone(link)), ..span }).collect()
}

fn scan(line: &str, is_label: bool) -> Scanner<'_> {
    let mut scanner = Scanner { line, is_label, ..Scanner::default() };
    let mut at = 0;
    while let Some(sign) = line[at..].chars().next() {
        at = scanner.read(at, sign).unwrap_or(at + sign.len_utf8());
    }
    scanner
}

pub fn spans_of(line: &str) -> Vec<Span> {
    scan(line, false).styled()
}

/// The names, links, code and emoji of a line, each with its place.
pub fn markup_of(line: &str) -> impl Iterator<Item = (Range<usize>, Vec<Span>)> {
    let tokens = scan(line, false).tokens.into_iter();
    tokens.filter_map(|(range, token)| if let Token::Spans(spans) = token { Some((range, spans)) } else { None })
}
