//! Reads a list without headings. A line has one person, or else one for each of its addresses or handles.

use super::cells::{self, Word};
use super::headings::Heading;
use super::{Entry, Flaw};
use lockstep_chat::Invalid;

const SEPARATORS: [char; 7] = ['\t', ';', ',', '|', '；', '，', '、'];
const MAIL_FIELDS: [&str; 9] = ["to", "cc", "bcc", "from", "an", "von", "kopie", "à", "de"];

/// A word, and the number of its cell in the line.
type Placed<'a> = (usize, Word<'a>);

pub(super) fn entries(list: &str) -> Result<Vec<Entry<'_>>, Invalid> {
    let mut all = Vec::new();
    for (line, text) in lines(list) {
        let words = words(text);
        // Without this check, the headings would become a person, and the other columns a part of each name.
        if !text.contains('@') && words.iter().filter_map(|(_, word)| word.name()).any(is_heading) {
            let rule = "a table must begin with them, and have tabs, commas or semicolons between its cells";
            return Err(Invalid::new("list", format!("line {line} has headings; {rule}")));
        }
        match people(text, &words) {
            Ok(people) => all.extend(people.into_iter().map(|words| entry(line, words))),
            Err(fault) => all.push(Entry::faulty(line, text, fault)),
        }
    }
    if all.len() >= 4 && all.chunks(2).all(is_cut_in_two) {
        let rule = "names and addresses take turns; write each name on the line of its address";
        return Err(Invalid::new("list", rule));
    }
    Ok(all)
}

/// Whether one entry has only a name, and the other one only an address.
fn is_cut_in_two(pair: &[Entry<'_>]) -> bool {
    let has_only_name = |entry: &Entry<'_>| entry.fault.is_none() && entry.address.is_none() && entry.handle.is_none();
    pair.iter().any(has_only_name) && pair.iter().any(|entry| entry.address.is_some() && entry.name.is_empty())
}

/// "Mail" may also be a family name.
fn is_heading(word: &str) -> bool {
    word.chars().count() > 4 && Heading::of(word) == Heading::Address
}

/// The receivers after a field's name, such as "To:".
fn receivers(line: &str) -> Option<&str> {
    let (field, rest) = line.split_once(':')?;
    MAIL_FIELDS.contains(&field.trim().to_lowercase().as_str()).then_some(rest)
}

/// A mail's header goes on in the indented lines below it, even in the middle of a name.
fn lines(list: &str) -> Vec<(usize, &str)> {
    let mut all: Vec<(usize, &str)> = Vec::new();
    let mut is_header = false;
    let mut end = 0;
    for (line, piece) in (1..).zip(cells::pieces(list)) {
        match all.last_mut() {
            Some((_, text)) if is_header && piece.starts_with([' ', '\t']) && receivers(piece).is_none() => {
                *text = &list[end - text.len()..end + piece.len()];
            }
            _ => {
                is_header = receivers(piece).is_some();
                all.push((line, receivers(piece).unwrap_or(piece)));
            }
        }
        end += piece.len();
    }
    all
}

/// In a header of several lines, a tab only indents.
fn parts(text: &str) -> Vec<&str> {
    let is_folded = cells::pieces(text).count() > 1;
    cells::cells(text, &SEPARATORS[usize::from(is_folded)..])
}

/// A receiver may repeat its address. Only the last one stays, because the name is in front of it.
fn words(text: &str) -> Vec<Placed<'_>> {
    let mut all: Vec<Placed<'_>> = Vec::new();
    for (cell, part) in parts(text).into_iter().enumerate() {
        for word in cells::words(part) {
            if let Word::Address(address) = word
                && let Some(index) = all.iter().rposition(|(_, word)| word.address().is_some())
                && all[index].1.address().is_some_and(|earlier| earlier.eq_ignore_ascii_case(address))
                && (all[index].0 == cell || index + 1 == all.len())
            {
                let (first, _) = all.remove(index);
                all.push((first, word));
            } else {
                all.push((cell, word));
            }
        }
    }
    all
}

fn people<'a, 'b>(text: &str, words: &'b [Placed<'a>]) -> Result<Vec<&'b [Placed<'a>]>, Flaw> {
    let is_name = |(_, word): &Placed<'_>| word.name().is_some();
    let handles = words.iter().filter_map(|(_, word)| word.handle()).count();
    let addresses = words.iter().filter_map(|(_, word)| word.address()).count();
    let is_pair = |pair: &[Placed<'_>]| pair[0].0 == pair[1].0 && !pair.iter().any(is_name);
    // In `old@example.org <new@example.org>`, one receiver has two addresses.
    let is_double = |part: &&str| part.matches('<').count() == 1 && cells::addresses(part).len() > 1;
    let people = match (handles, addresses) {
        _ if words.is_empty() => Vec::new(),
        _ if parts(text).iter().any(is_double) => return Err(Flaw::Several),
        (0, 0) if words.iter().any(|(cell, _)| *cell != words[0].0) => return Err(Flaw::Several),
        (0, 0 | 1) | (1, 0) => vec![words],
        (1, 1) if words.windows(2).any(is_pair) => vec![words],
        (0, _) | (_, 0) => split(words)?,
        _ => return Err(Flaw::Several),
    };
    let has_semicolons = text.contains(';');
    people.iter().all(|words| is_one_name(words, has_semicolons)).then_some(people).ok_or(Flaw::NoHeadings)
}

/// Each name must lead up to its own address or handle. Otherwise the line may be a row with a manager's address.
fn split<'a, 'b>(words: &'b [Placed<'a>]) -> Result<Vec<&'b [Placed<'a>]>, Flaw> {
    let mut people = Vec::new();
    let mut previous = None;
    for mut person in words.split_inclusive(|(_, word)| word.name().is_none()) {
        if let [(_, Word::Name("and" | "und" | "et" | "&")), rest @ ..] = person {
            person = rest;
        }
        let Some(((cell, Word::Address(_) | Word::Handle(_)), name)) = person.split_last() else {
            return Err(Flaw::Several);
        };
        let is_apart = name.last().is_some_and(|(last, _)| last != cell);
        let follows_previous = name.first().is_some_and(|(first, _)| Some(first) == previous && first != cell);
        if is_apart || follows_previous {
            return Err(Flaw::Several);
        }
        previous = Some(cell);
        people.push(person);
    }
    Ok(people)
}

/// A name may fill two cells, as in `Al,Roe,al@…` and `Roe, Al <al@…>`. More text may be a department or a number.
fn is_one_name(words: &[Placed<'_>], has_semicolons: bool) -> bool {
    let names = Vec::from_iter(words.iter().filter_map(|(cell, word)| Some((*cell, word.name()?))));
    let has_mark = |cell| words.iter().any(|(other, word)| *other == cell && word.name().is_none());
    let has_letters = |(_, word): &(usize, &str)| word.contains(char::is_alphabetic);
    match Vec::from_iter(names.chunk_by(|one, other| one.0 == other.0))[..] {
        [] | [_] => true,
        [first, second] if first[0].0 + 1 == second[0].0 && names.iter().all(has_letters) => {
            let is_family_name = first.len() == 1 || first[0].1.starts_with(char::is_lowercase) || has_semicolons;
            !has_mark(first[0].0) && if has_mark(second[0].0) { is_family_name } else { names.len() == 2 }
        }
        _ => false,
    }
}

fn entry<'a>(line: usize, words: &[Placed<'a>]) -> Entry<'a> {
    let words = || words.iter().map(|(_, word)| *word);
    let has_mark = words().any(|word| word.name().is_none());
    // A numbered list begins its lines with "1." or "1)".
    let is_number = |word: &&str| (has_mark || word.ends_with('.')) && word.trim_end_matches('.').parse::<u8>().is_ok();
    let name = cells::name(words().filter_map(Word::name).skip_while(is_number));
    Entry { line, name, handle: words().find_map(Word::handle), address: words().find_map(Word::address), fault: None }
}
