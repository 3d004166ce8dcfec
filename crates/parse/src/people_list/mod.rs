//! Reads a list of people as admins paste it: from a mail's header, from a spreadsheet, or typed.
//!
//! A person is read as written, or gets an error with the next step. A handle is never paired with an address by a
//! guess, because that address gets the link to the account. The caller looks for duplicates and existing accounts.

mod cells;
mod columns;
mod free_lines;
mod headings;
mod tables;
#[cfg(test)]
mod tests;

use crate::names;
use lockstep_chat::{EmailAddress, Invalid, Label, UserName};

const PEOPLE_MAX: usize = 200;
const BYTES_MAX: usize = 64 << 10;

/// Why a line or a row is left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Flaw {
    Several,
    NoHeadings,
    UnknownHeadings,
    AboveHeadings,
    Shifted,
    Joined,
    Inactive,
    Guest,
    WhoseAddress,
    Nobody,
    NoName,
    Encoding,
}

impl Flaw {
    fn rule(self) -> &'static str {
        match self {
            Self::Several => {
                "this line may name several people; write one on each line, such as: Al Roe @al al@example.com"
            }
            Self::NoHeadings => {
                "it is unclear which cells are the name; put headings above them, such as Name and Email"
            }
            Self::UnknownHeadings => {
                "this line is taken as headings, but none is known; use Name and Email to get names, too"
            }
            Self::AboveHeadings => "this line is above the headings; if it names a person, move it below them",
            Self::Shifted => "this row has more cells than headings; put a cell with a separator in quotation marks",
            Self::Joined => "this row may join several people; remove its line breaks or stray quotation marks",
            Self::Inactive => {
                "this row's status does not say that the person is active; if they are, clear that cell or remove its column"
            }
            Self::Guest => "this row is of a guest, and a list makes members; invite the person as a guest instead",
            Self::WhoseAddress => {
                "this address may be somebody else's; put the person's own alone under Email, or clear it"
            }
            Self::Nobody => "this row has nothing under Name, Email or Username; fill in one of them",
            Self::NoName => "this text does not look like a person's name; correct it, or remove the line",
            Self::Encoding => "this name has damaged letters; save the list as UTF-8, and paste it again",
        }
    }
}

/// One person, as the list has it.
#[derive(Debug, Default)]
pub struct Entry<'a> {
    /// Counted from 1.
    pub line: usize,
    name: String,
    handle: Option<&'a str>,
    address: Option<&'a str>,
    fault: Option<Flaw>,
}

pub struct Person {
    pub user: UserName,
    pub is_guessed: bool,
    pub name: Option<Label>,
    pub address: Option<EmailAddress>,
}

impl Entry<'_> {
    fn faulty(line: usize, text: &str, fault: Flaw) -> Self {
        Self { line, name: text.trim().to_owned(), fault: Some(fault), ..Self::default() }
    }

    pub fn text(&self) -> String {
        let name = Some(self.name.as_str()).filter(|name| !name.is_empty());
        Vec::from_iter(name.into_iter().chain(self.handle).chain(self.address)).join(" ")
    }

    pub fn person(&self) -> Result<Person, Invalid> {
        if let Some(fault) = self.fault.or_else(|| self.fault_of_name()) {
            return Err(Invalid::new("list", fault.rule()));
        }
        let address = self.address.map(names::email).transpose()?;
        let user = match self.handle {
            Some(handle) => UserName::handle(&handle.trim_start_matches('@').to_ascii_lowercase())?,
            None => names::guess_handle(self.address.unwrap_or(&self.name))
                .ok_or_else(|| Invalid::new("handle", "no username follows from this name; add one, such as @maria"))?,
        };
        let name = (!self.name.is_empty()).then(|| Label::new(&self.name)).transpose()?;
        Ok(Person { user, is_guessed: self.handle.is_none(), name, address })
    }

    fn fault_of_name(&self) -> Option<Flaw> {
        // UTF-8 that was read as Latin-1 has such pairs.
        let is_misread = |(first, second)| "ÃÂÄÅÐ".contains(first) && ('\u{80}'..='\u{bf}').contains(&second);
        if self.name.contains('\u{fffd}') || self.name.chars().zip(self.name.chars().skip(1)).any(is_misread) {
            return Some(Flaw::Encoding);
        }
        // Comments, formulas and the last lines of a report must not become accounts.
        let is_sum = |word: &str| ["total", "totals", "summe", "gesamt"].contains(&word.to_lowercase().as_str());
        let is_remark = self.name.split(' ').any(is_sum) || self.name.contains(|sign: char| sign.is_ascii_digit());
        let is_alone = self.handle.is_none() && self.address.is_none();
        let is_markup = self.name.starts_with(['#', '=']) || self.name.contains([':', '{', '\t']);
        (is_markup || (is_alone && is_remark)).then_some(Flaw::NoName)
    }
}

fn too_long() -> Invalid {
    Invalid::new("list", format!("must have 1 to {PEOPLE_MAX} people, and 64 KiB at most; split a longer one"))
}

pub fn entries(list: &str) -> Result<Vec<Entry<'_>>, Invalid> {
    let list = Some(list.trim_start_matches('\u{feff}')).filter(|list| list.len() <= BYTES_MAX).ok_or_else(too_long)?;
    if list.contains('\0') {
        return Err(Invalid::new("list", "the list is not plain text; save it as CSV in UTF-8, or copy its cells"));
    }
    let all = match tables::Table::find(list) {
        Some(table) => table.entries()?,
        None => free_lines::entries(list)?,
    };
    match all.len() {
        0 => Err(Invalid::new("list", "the list is empty; write one person on each line, below any headings")),
        1..=PEOPLE_MAX => Ok(all),
        _ => Err(too_long()),
    }
}
