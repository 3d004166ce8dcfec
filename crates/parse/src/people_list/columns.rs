//! Chooses the cells of a row that give the person's name, username and email address.
//!
//! - The name is the full name, or else all of its parts. Chinese, Japanese and Korean names begin with the family
//!   name.
//! - The email address is in the first filled column with a heading such as `Email` or `Work email`. Without such a
//!   heading, it is in the only column of addresses, unless that column's heading resembles `Manager`. Beside a
//!   username, only the best column with such a heading counts. A row whose only address is in an ignored column gets
//!   an error.
//! - A status column, such as `Employee Status`, `accountEnabled` or `Is Deleted`, must be empty or say that the person
//!   is active. Any other value leaves the row out, and the preview asks the admin to check it.
//! - `Guest` under `Status` or `userType`, or `True` under `is_guest`, leaves the row out, because a list creates
//!   members.

use super::cells::{self, Row, Word};
use super::headings::Heading;
use super::{Entry, Flaw};
use crate::names;
use std::collections::HashSet;

pub(super) struct Columns {
    headings: Vec<Heading>,
    /// The columns with the person's own address by their headings, the best first.
    own: Vec<usize>,
    /// The address column as guessed from the cells, if no heading names one.
    guessed: Option<usize>,
}

fn cell<'a>(row: &Row<'a>, index: usize) -> &'a str {
    row.cells.get(index).copied().filter(|cell| *cell != "-").unwrap_or_default()
}

/// The only column with addresses. An address that repeats is probably a manager's.
fn guess(headings: &[Heading], rows: &[Row<'_>]) -> Option<usize> {
    let addresses = |index| rows.iter().filter_map(move |row| cells::only_address(cell(row, index)));
    let filled = (0..headings.len()).filter(|index| headings[*index] != Heading::Foreign);
    let [index] = Vec::from_iter(filled.filter(|index| addresses(*index).next().is_some()))[..] else { return None };
    let mut seen = HashSet::new();
    addresses(index).all(|address| seen.insert(address.to_lowercase())).then_some(index)
}

impl Columns {
    pub fn new(headings: Vec<Heading>, rows: &[Row<'_>]) -> Self {
        let has_address = |index| rows.iter().any(|row| !cells::addresses(cell(row, index)).is_empty());
        // Okta's usernames are addresses.
        let ranks = [Heading::Address, Heading::MaybeAddress, Heading::Handle, Heading::SecondAddress];
        let mut own = Vec::new();
        for rank in ranks {
            let is_own = |index: &usize| headings[*index] == rank && (rank == Heading::Address || has_address(*index));
            own.extend((0..headings.len()).filter(is_own));
        }
        let guessed = if own.is_empty() { guess(&headings, rows) } else { None };
        Self { headings, own, guessed }
    }

    pub fn entry<'a>(&self, row: &Row<'a>) -> Entry<'a> {
        let handle =
            Some(self.under(Heading::Handle, row)).filter(|cell| !cell.is_empty() && cells::addresses(cell).is_empty());
        let address = self.address(row, handle.is_some());
        let is_inactive = self.headings.iter().zip(&row.cells).any(|(heading, cell)| heading.leaves_out(cell));
        let is_guest = self.headings.iter().zip(&row.cells).any(|(heading, cell)| heading.marks_guest(cell));
        let fault = is_guest.then_some(Flaw::Guest).or(is_inactive.then_some(Flaw::Inactive)).or(address.err());
        let entry = Entry { line: row.line, name: self.name(row), handle, address: address.unwrap_or(None), fault };
        if entry.text().is_empty() { Entry::faulty(row.line, row.text, fault.unwrap_or(Flaw::Nobody)) } else { entry }
    }

    fn under<'a>(&self, heading: Heading, row: &Row<'a>) -> &'a str {
        self.headings.iter().position(|one| *one == heading).map_or("", |index| cell(row, index))
    }

    fn address<'a>(&self, row: &Row<'a>, has_handle: bool) -> Result<Option<&'a str>, Flaw> {
        let is_filled = |index: &usize| match self.headings[*index] {
            Heading::Handle | Heading::MaybeAddress => !cells::addresses(cell(row, *index)).is_empty(),
            _ => !cell(row, *index).is_empty(),
        };
        let Some(index) = self.own.iter().copied().chain(self.guessed).find(is_filled) else {
            let has_address = row.cells.iter().any(|cell| !cells::addresses(cell).is_empty());
            return if has_address { Err(Flaw::WhoseAddress) } else { Ok(None) };
        };
        // Google Contacts joins a person's addresses with ":::".
        let text = cell(row, index).split(":::").next().unwrap_or_default();
        if has_handle && self.own.first() != Some(&index) {
            return Err(Flaw::WhoseAddress);
        }
        match (cells::only_address(text), &cells::addresses(text)[..]) {
            (Some(address), _) => Ok(Some(address)),
            (None, [address]) if !has_handle && text.ends_with('>') => Ok(Some(address)),
            (None, [] | [_]) => Ok(Some(text)),
            (None, _) => Err(Flaw::WhoseAddress),
        }
    }

    /// The full name or its parts, never both.
    fn name(&self, row: &Row<'_>) -> String {
        let text = |heading| match self.under(heading, row) {
            // Address books put the address where a name is missing.
            cell if cell.contains('@') => cells::name(cells::words(cell).into_iter().filter_map(Word::name)),
            cell => cells::name([cell]),
        };
        let name = text(Heading::Name);
        let mut parts = [Heading::GivenName, Heading::FamilyName].map(text);
        let has_column = [Heading::GivenName, Heading::FamilyName].map(|heading| self.headings.contains(&heading));
        let is_part = has_column[0] != has_column[1] && !includes(&name, &parts.concat());
        if is_part {
            parts[usize::from(has_column[0])].clone_from(&name);
        }
        let [given, family] = &parts;
        let family = [text(Heading::MiddleName), family.clone(), text(Heading::SecondFamilyName)].join(" ");
        let joined = names::full_name(given, &family);
        let whole = if is_part { String::new() } else { name };
        let both = if parts.contains(&String::new()) { String::new() } else { joined.clone() };
        let choices = [text(Heading::FullName), whole, both, text(Heading::DisplayName), joined];
        choices.into_iter().find(|choice| !choice.is_empty()).unwrap_or_default()
    }
}

fn includes(name: &str, part: &str) -> bool {
    let padded = |text: &str| format!(" {} ", lockstep_text::fold(&text.replace(',', " ")));
    padded(name).contains(&padded(part))
}
