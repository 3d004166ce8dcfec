//! Reads a list of people as admins paste it: from a mail's header, from a spreadsheet, or typed.

use crate::parse::names;
use lockstep_chat::{EmailAddress, Invalid, Label, UserName};

const PEOPLE_MAX: usize = 200;
const BYTES_MAX: usize = 64 << 10;
/// Exports of members also list people who have left.
const INACTIVE: [&str; 7] = ["deactivated", "disabled", "suspended", "archived", "deleted", "inactive", "bot"];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Column {
    Name,
    Handle,
    Address,
    Status,
    Other,
}

impl Column {
    fn named(heading: &str) -> Self {
        let heading = heading.trim_end_matches("[Required]").trim_end_matches("[READ ONLY]"); // As in Google's export of users.
        match heading.to_lowercase().replace(|letter: char| !letter.is_alphabetic(), "").as_str() {
            "name" | "fullname" | "firstname" | "lastname" | "givenname" | "familyname" | "surname" => Self::Name,
            "username" | "handle" => Self::Handle,
            "email" | "mail" | "emailaddress" | "workemail" | "primaryemail" => Self::Address,
            "status" => Self::Status,
            _ => Self::Other,
        }
    }

    fn of(word: &str) -> Self {
        match word.find('@') {
            Some(0) => Self::Handle,
            Some(_) => Self::Address,
            None => Self::Name,
        }
    }
}

/// One person, as the list has it.
#[derive(Debug, Default)]
pub struct Entry<'a> {
    /// Counted from 1.
    pub line: usize,
    name: Vec<&'a str>,
    handle: Option<&'a str>,
    address: Option<&'a str>,
    /// The parts may belong to several people.
    is_unclear: bool,
    is_inactive: bool,
}

pub struct Person {
    pub user: UserName,
    pub is_guessed: bool,
    pub name: Option<Label>,
    pub address: Option<EmailAddress>,
}

impl<'a> Entry<'a> {
    fn add(&mut self, column: Column, text: &'a str) {
        match column {
            Column::Name => self.name.push(text),
            Column::Handle => self.handle = Some(text),
            Column::Address => self.address = Some(text.trim_start_matches("mailto:")),
            Column::Status => self.is_inactive |= INACTIVE.iter().any(|word| text.eq_ignore_ascii_case(word)),
            Column::Other => {}
        }
    }

    pub fn text(&self) -> String {
        Vec::from_iter(self.name.iter().copied().chain(self.handle).chain(self.address)).join(" ")
    }

    pub fn person(&self) -> Result<Person, Invalid> {
        if self.is_inactive {
            return Err(Invalid::new(
                "list",
                "this row's status is not that of an active person; clear it to invite them",
            ));
        }
        if self.is_unclear {
            let rule = "this line may name several people; write one on each line, such as: Al Roe @al al@example.com";
            return Err(Invalid::new("list", rule));
        }
        let (address, name) = (self.address.map(names::email).transpose()?, self.name.join(" "));
        let user = match self.handle {
            Some(handle) => UserName::handle(&handle.trim_start_matches('@').to_ascii_lowercase())?,
            None => names::guess_handle(self.address.unwrap_or(&name))
                .ok_or_else(|| Invalid::new("handle", "no username follows from this name; add one, such as @maria"))?,
        };
        let name = (!name.is_empty()).then(|| Label::new(&name)).transpose()?;
        Ok(Person { user, is_guessed: self.handle.is_none(), name, address })
    }
}

/// A place in a cell. Only a quotation mark at its start begins a quote.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    Start,
    Plain,
    Quoted,
}

impl Place {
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

fn cells<'a>(line: &'a str, separators: &[char]) -> impl Iterator<Item = &'a str> {
    let mut place = Place::Start;
    let is_separator = move |letter| place.pass(letter, separators);
    line.split(is_separator).map(|cell| cell.trim().trim_matches('"').trim())
}

const SEPARATORS: [char; 3] = ['\t', ';', ','];

fn words(text: &str) -> impl Iterator<Item = &str> {
    let is_gap = |letter: char| letter.is_whitespace() || "<>()\"".contains(letter);
    cells(text, &SEPARATORS).flat_map(move |cell| cell.split(is_gap)).filter(|word| !["", "-", "*", "•"].contains(word))
}

fn count(text: &str, kind: Column) -> usize {
    words(text).filter(|word| Column::of(word) == kind).count()
}

/// A handle is never paired with an address by a guess, because that address gets the link to the account.
fn is_unclear(text: &str) -> bool {
    let marks = |text| (count(text, Column::Handle), count(text, Column::Address));
    let mut parts = cells(text, &SEPARATORS);
    let kinds = Vec::from_iter(words(text).map(Column::of));
    let are_neighbours = kinds.windows(2).any(|pair| !pair.contains(&Column::Name));
    match marks(text) {
        (0, 0) => parts.filter(|part| !part.is_empty()).count() > 1,
        (0, 1) | (1, 0) => false,
        (0, _) | (_, 0) => kinds.last() == Some(&Column::Name),
        (1, 1) => !are_neighbours || !parts.any(|part| marks(part) == (1, 1)),
        _ => true,
    }
}

/// A line has one person, or else one for each of its addresses or handles.
fn free_line(line: usize, text: &str) -> Vec<Entry<'_>> {
    if is_unclear(text) {
        return vec![Entry { line, name: vec![text.trim()], is_unclear: true, ..Entry::default() }];
    }
    let words = Vec::from_iter(words(text));
    let last = [Column::Address, Column::Handle].into_iter().find(|kind| count(text, *kind) > 1);
    let people = words.split_inclusive(|word| Some(Column::of(word)) == last);
    Vec::from_iter(people.map(|words| {
        let mut entry = Entry { line, ..Entry::default() };
        words.iter().for_each(|word| entry.add(Column::of(word), word));
        entry
    }))
}

/// The separator and the columns, if the line is the head of a table.
fn headings(line: &str) -> Option<(char, Vec<Column>)> {
    let separator = SEPARATORS.into_iter().find(|one| line.contains(*one)).unwrap_or('\t');
    let columns = Vec::from_iter(cells(line, &[separator]).map(Column::named));
    (!line.contains('@') && columns.iter().any(|column| !matches!(column, Column::Other | Column::Status)))
        .then_some((separator, columns))
}

/// The rows below the headings. A quoted cell may have line breaks.
fn rows<'a>(table: &'a str, separator: char, columns: &[Column]) -> Result<Vec<Entry<'a>>, Invalid> {
    if [Column::Address, Column::Handle].iter().any(|kind| columns.iter().filter(|one| *one == kind).count() > 1) {
        return Err(Invalid::new("list", "the table has two columns of addresses or of usernames; remove one"));
    }
    let (mut place, mut line, mut all) = (Place::Start, 1, Vec::new());
    let end = if table.contains('\n') { '\n' } else { '\r' };
    for row in table.split_inclusive(|letter| place.pass(letter, &[separator, end]) && letter == end) {
        let mut entry = Entry { line, ..Entry::default() };
        let filled = cells(row, std::slice::from_ref(&separator)).zip(columns).filter(|(cell, _)| !cell.is_empty());
        filled.for_each(|(cell, column)| entry.add(*column, cell));
        // Stray quotation marks may have joined the rows of two people.
        entry.is_unclear = entry.handle.is_some() && row.trim().contains(end);
        entry.is_unclear |= cells(row, &[separator]).skip(columns.len()).any(|cell| !cell.is_empty());
        all.extend(Some(entry).filter(|entry| !entry.text().is_empty()));
        line += row.matches(end).count();
    }
    if place == Place::Quoted {
        return Err(Invalid::new("list", "a cell begins with a quotation mark, and has no closing one; remove it"));
    }
    Ok(all.into_iter().skip(1).collect())
}

pub fn entries(list: &str) -> Result<Vec<Entry<'_>>, Invalid> {
    let refused =
        || Invalid::new("list", format!("must have 1 to {PEOPLE_MAX} people, and 64 KiB at most; split a longer one"));
    let list = Some(list.trim_start_matches('\u{feff}')).filter(|list| list.len() <= BYTES_MAX).ok_or_else(refused)?;
    let mut lines = (1..)
        .zip(list.lines().flat_map(|line| line.split('\r')))
        .filter(|(_, text)| !text.trim().is_empty())
        .peekable();
    let is_head = |text| headings(text).is_some_and(|(_, all)| all.len() > 1 && all.contains(&Column::Address));
    if let Some((line, _)) = lines.clone().skip(1).find(|(_, text)| is_head(*text)) {
        return Err(Invalid::new("list", format!("line {line} has headings; a table must begin with them")));
    }
    let all = match lines.peek().and_then(|(_, first)| headings(first)) {
        Some((separator, columns)) => rows(list, separator, &columns)?,
        None => lines.flat_map(|(line, text)| free_line(line, text)).collect(),
    };
    Some(all).filter(|all| (1..=PEOPLE_MAX).contains(&all.len())).ok_or_else(refused)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(list: &str) -> String {
        let shown = |entry: &Entry<'_>| match entry.person() {
            Ok(Person { user, name, address, .. }) => {
                format!(
                    "{user}/{}/{}",
                    name.as_ref().map_or("", Label::as_str),
                    address.as_ref().map_or("", EmailAddress::as_str)
                )
            }
            Err(_) => format!("line {}", entry.line),
        };
        Vec::from_iter(entries(list).expect("a list").iter().map(shown)).join(" | ")
    }

    #[test]
    fn a_list_of_people_may_have_any_usual_form() {
        for (list, people) in [
            ("a@x.org, b@x.org c@x.org;", "a//a@x.org | b//b@x.org | c//c@x.org"),
            ("\"Roe, Al\" <al@x.org>; Bo Li <bo@x.org>", "al/Roe, Al/al@x.org | bo/Bo Li/bo@x.org"),
            ("Al Roe\t@Roe al@x.org\r\n\r\n- Inês O'Neil", "roe/Al Roe/al@x.org | ines.oneil/Inês O'Neil/"),
            ("\u{feff}First name;Last name;Team;E-Mail\rAl;Roe;Sales, East;al@x.org\r;;;", "al/Al Roe/al@x.org"),
            ("username,email,status,fullname\nroe,al@x.org,Member,\"Roe, Al\"", "roe/Roe, Al/al@x.org"),
            ("al@x.org @al, bo@x.org @bo\n@cy, zed@x.org\nAnn Lee, Bob Ray", "line 1 | line 2 | line 3"),
            ("Roe, Al @roe al@x.org;", "roe/Roe Al/al@x.org"),
            ("@cy and zed@x.org\nal@x.org Al Roe, bo@x.org Bo Li", "line 1 | line 2"),
            (
                "Name,Email Address [Required],Notes\nPo,po@x.org,\"Ask\nJo, jo@y.org\"\nAl,al@",
                "po/Po/po@x.org | line 4",
            ),
            ("Zed\tzed@x.org\treports to @al\nZed\tzed@x.org\t@al", "line 1 | line 2"),
            ("Handle,Size,Email\ncy,14\",cy@x.org\ndi,16\",di@x.org", "cy//cy@x.org | di//di@x.org"),
            ("Handle,Size,Email\ncy,\",cy@x.org\ndi,\",di@x.org", "line 2"),
            ("email,status\nex@x.org,Deactivated\nci@x.org,Bot\nal@x.org,Admin", "line 2 | line 3 | al//al@x.org"),
            ("Name,Manager,Email\nRoe, Cy,jo@x.org,cy@x.org", "line 2"),
            ("@al @bo\n李雷\nal@\n李雷 @li", "al// | bo// | line 2 | line 3 | li/李雷/"),
        ] {
            assert_eq!(read(list), people);
        }
        assert!(entries("Name,Notes\nAl,\"open\nBo,").is_err());
        assert!(entries("Staff\nName,Email,Manager\nAl,al@x.org,bo@x.org").is_err());
        assert!(entries("Handle,Email,Manager,Email\nal,al@x.org,Bo,bo@x.org").is_err());
        assert!(entries(" \n").is_err() && entries(&"@al\n".repeat(PEOPLE_MAX + 1)).is_err());
    }
}
