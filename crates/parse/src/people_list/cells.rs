//! Cuts a text into rows, cells and words, and removes what programs put around them.

/// A place in a cell. Only a quotation mark at its start begins a quote.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LexerState {
    Start,
    Plain,
    Quoted,
}

impl LexerState {
    /// Moves past a letter. Returns whether it ends the cell.
    fn pass(&mut self, letter: char, separators: &[char]) -> bool {
        let is_end = *self != Self::Quoted && separators.contains(&letter);
        *self = match (*self, letter) {
            _ if is_end => Self::Start,
            (Self::Quoted, '"') | (Self::Start, ' ') => Self::Start,
            (Self::Start, '"') | (Self::Quoted, _) => Self::Quoted,
            _ => Self::Plain,
        };
        is_end
    }
}

pub(super) struct Row<'a> {
    /// Counted from 1.
    pub line: usize,
    pub text: &'a str,
    pub cells: Vec<&'a str>,
    /// A quote that is never closed takes the rest of the list.
    pub is_open: bool,
}

/// Leaves out the rows that are empty or only draw a line. A quoted cell may have line breaks.
pub(super) fn rows(list: &str, separator: char) -> Vec<Row<'_>> {
    let mut place = LexerState::Start;
    let mut end = 0;
    let mut all = Vec::new();
    for (line, piece) in (1..).zip(pieces(list)) {
        piece.chars().for_each(|letter| _ = place.pass(letter, &[separator, '\n', '\r']));
        end += piece.len();
        match all.last_mut() {
            Some(Row { text, is_open: is_open @ true, .. }) => {
                *text = &list[end - piece.len() - text.len()..end];
                *is_open = place == LexerState::Quoted;
            }
            _ => all.push(Row { line, text: piece, cells: Vec::new(), is_open: place == LexerState::Quoted }),
        }
    }
    all.retain(|row| row.text.contains(char::is_alphanumeric));
    all.iter_mut().for_each(|row| row.cells = cells(row.text, &[separator]));
    all
}

/// The lines with their ends, which may be those of Unix, Windows or an old Mac.
pub(super) fn pieces(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive('\n').flat_map(|line| {
        let mut left = line.trim_end_matches(['\r', '\n']).matches('\r').count();
        line.split_inclusive(move |letter| {
            let is_end = letter == '\r' && left > 0;
            left -= usize::from(is_end);
            is_end
        })
    })
}

pub(super) fn cells<'a>(line: &'a str, separators: &[char]) -> Vec<&'a str> {
    let mut place = LexerState::Start;
    Vec::from_iter(line.split(|letter| place.pass(letter, separators)).map(|cell| {
        let cell = cell.trim_matches(is_blank);
        // Exports write ="…" so that a spreadsheet keeps a cell as text.
        let quoted = cell.strip_prefix('=').unwrap_or(cell).strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
        quoted.unwrap_or(cell).trim_matches(is_blank)
    }))
}

/// Mail programs put invisible marks around names and addresses.
fn is_blank(letter: char) -> bool {
    letter.is_whitespace()
        || matches!(u32::from(letter), 0x1a | 0x200b | 0x200e | 0x200f | 0x202a..=0x202e | 0x2066..=0x2069 | 0xfeff)
}

fn is_quote(letter: char) -> bool {
    "'\"‘’‚“”„«»‹›「」`".contains(letter)
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Word<'a> {
    Name(&'a str),
    Handle(&'a str),
    Address(&'a str),
}

impl<'a> Word<'a> {
    fn of(word: &'a str) -> Self {
        match bare(word).find('@') {
            Some(0) => Self::Handle(bare(word)),
            Some(_) => Self::Address(bare(word)),
            None => Self::Name(word),
        }
    }

    pub fn name(self) -> Option<&'a str> {
        if let Self::Name(text) = self { Some(text) } else { None }
    }

    pub fn handle(self) -> Option<&'a str> {
        if let Self::Handle(text) = self { Some(text) } else { None }
    }

    pub fn address(self) -> Option<&'a str> {
        if let Self::Address(text) = self { Some(text) } else { None }
    }
}

/// An address or a handle without its wrapping. An apostrophe inside is a part of it.
fn bare(word: &str) -> &str {
    let word = word.trim_matches(|letter| is_quote(letter) || is_blank(letter) || ",;".contains(letter));
    match word.split_once(':') {
        Some((scheme, rest)) if ["mailto", "smtp"].contains(&scheme.to_lowercase().as_str()) => {
            rest.split('?').next().unwrap_or(rest)
        }
        _ => word.strip_suffix('.').filter(|rest| rest.contains('.')).unwrap_or(word),
    }
}

/// Angle brackets hold one address, so that a mistyped address gives an error and is not taken as a name.
pub(super) fn words(cell: &str) -> Vec<Word<'_>> {
    let is_gap = |letter| is_blank(letter) || "<>()[]（）\"\\".contains(letter);
    let mut all = Vec::new();
    for (index, part) in cell.split('<').enumerate() {
        let (inside, outside) = if index == 0 { ("", part) } else { part.split_once('>').unwrap_or(("", part)) };
        all.extend(Some(bare(inside)).filter(|inside| !inside.is_empty()).map(Word::Address));
        let is_filled = |word: &&str| !["", "-", "–", "*", "•"].contains(&word.trim_matches(is_quote));
        all.extend(outside.split(is_gap).filter(is_filled).map(Word::of));
    }
    all
}

/// The different addresses of a cell.
pub(super) fn addresses(cell: &str) -> Vec<&str> {
    let mut all = Vec::from_iter(words(cell).into_iter().filter_map(Word::address).filter(|word| word.contains('@')));
    all.dedup_by(|one, other| one.eq_ignore_ascii_case(other));
    all
}

/// The address of a cell that holds nothing else.
pub(super) fn only_address(cell: &str) -> Option<&str> {
    let [address] = addresses(cell)[..] else { return None };
    words(cell).iter().all(|word| word.address().is_some()).then_some(address)
}

/// Joins the words of a name with single blanks, and removes quotes around the whole.
pub(super) fn name<'a>(parts: impl IntoIterator<Item = &'a str>) -> String {
    let words = parts.into_iter().flat_map(|part| part.split(is_blank)).filter(|word| !["", "-"].contains(word));
    let name = Vec::from_iter(words).join(" ").replace("\"\"", "\"");
    name.strip_prefix(is_quote).and_then(|rest| rest.strip_suffix(is_quote)).unwrap_or(&name).to_owned()
}
