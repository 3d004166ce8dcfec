//! Finds a table's headings and its separator, and refuses the rows whose cells may be in the wrong columns. A title
//! line above the headings is skipped.

use super::cells::{self, Row};
use super::columns::Columns;
use super::headings::Heading;
use super::{Entry, Flaw, PEOPLE_MAX, too_long};
use lockstep_chat::Invalid;
use std::cmp::Reverse;

const SEPARATORS: [char; 4] = ['\t', ';', ',', '|'];
/// The headings are among these first rows.
const TOP_ROWS: usize = 20;

pub(super) struct Table<'a> {
    separator: char,
    above: Vec<Row<'a>>,
    head: Row<'a>,
    body: Vec<Row<'a>>,
}

/// The number of known headings in a row.
fn known(row: &Row<'_>) -> usize {
    if row.text.contains('@') { 0 } else { row.cells.iter().filter(|cell| Heading::of(cell).names_person()).count() }
}

/// Headings in an unknown language show by their place: directly above the first address.
fn is_above_address(row: &Row<'_>, next: &Row<'_>) -> bool {
    let is_above = |(heading, cell): (&&str, &&str)| !heading.is_empty() && cells::only_address(cell).is_some();
    row.cells.len() > 1 && row.cells.len() == next.cells.len() && row.cells.iter().zip(&next.cells).any(is_above)
}

impl<'a> Table<'a> {
    pub fn find(list: &'a str) -> Option<Self> {
        let tables = SEPARATORS.into_iter().filter_map(|separator| Self::with(list, separator));
        tables.min_by_key(|table| Reverse((known(&table.head), table.head.cells.len())))
    }

    fn with(list: &'a str, separator: char) -> Option<Self> {
        let mut above = cells::rows(list, separator);
        let top = &above[..above.len().min(TOP_ROWS)];
        // A single known word may be a person's name, so it counts only above all addresses and handles.
        let plain = top.iter().take_while(|row| !row.text.contains('@')).count();
        let index = (top.iter().position(|row| known(row) > 1))
            .or_else(|| top[..plain].iter().rposition(|row| known(row) > 0))
            .or_else(|| {
                plain
                    .checked_sub(1)
                    .filter(|last| top.get(plain).is_some_and(|next| is_above_address(&top[*last], next)))
            })?;
        let body = above.split_off(index + 1);
        let head = above.pop()?;
        Some(Self { separator, above, head, body })
    }

    pub fn entries(mut self) -> Result<Vec<Entry<'a>>, Invalid> {
        // Reports repeat their headings on each page.
        self.body.retain(|row| row.cells != self.head.cells);
        self.check()?;
        let columns = Columns::new(Vec::from_iter(self.head.cells.iter().map(|cell| Heading::of(cell))), &self.body);
        let mut all = self.faults_at_top();
        for row in &self.body {
            let entry = columns.entry(row);
            all.push(Entry { fault: self.fault(row, entry.handle.is_some()).or(entry.fault), ..entry });
        }
        Ok(all)
    }

    fn check(&self) -> Result<(), Invalid> {
        if self.body.len() > PEOPLE_MAX {
            return Err(too_long());
        }
        let under = |kind| self.head.cells.iter().filter(move |cell| Heading::of(cell) == kind);
        let mut addresses = std::collections::HashSet::new();
        let rule = if let Some(Row { line, .. }) = self.body.iter().chain([&self.head]).find(|row| row.is_open) {
            format!("a cell in line {line} begins with a quotation mark, and has no closing one; remove it")
        } else if let Some(Row { line, .. }) = self.body.iter().find(|row| known(row) > 1) {
            format!("line {line} has other headings; paste one table at a time")
        } else if under(Heading::Handle).count() > 1
            || !under(Heading::Address).all(|cell| addresses.insert(cell.to_lowercase()))
        {
            "the table has two columns of usernames, or one heading for two columns of addresses; remove one".to_owned()
        } else {
            return Ok(());
        };
        Err(Invalid::new("list", rule))
    }

    /// Skips Excel's `sep=;`, one title, and remarks such as a date. Any other line may be a person.
    fn faults_at_top(&self) -> Vec<Entry<'a>> {
        let rows = self.above.iter().filter(|row| !row.text.trim_start_matches('"').starts_with("sep="));
        let is_remark = |row: &Row<'_>| row.text.contains(|sign: char| sign.is_ascii_digit() || ":#".contains(sign));
        let doubtful =
            rows.enumerate().filter(|(index, row)| row.text.contains('@') || (*index > 0 && !is_remark(row)));
        let mut all = Vec::from_iter(doubtful.map(|(_, row)| Entry::faulty(row.line, row.text, Flaw::AboveHeadings)));
        if known(&self.head) == 0 {
            all.push(Entry::faulty(self.head.line, self.head.text, Flaw::UnknownHeadings));
        }
        all
    }

    fn fault(&self, row: &Row<'_>, has_handle: bool) -> Option<Flaw> {
        let width = self.head.cells.len();
        // Stray quotation marks may have joined the rows of two people.
        let lines = Vec::from_iter(cells::pieces(row.text));
        let whole_rows = lines.iter().filter(|line| line.split(self.separator).count() >= width).count();
        if whole_rows > 1 || (has_handle && lines.len() > 1) {
            return Some(Flaw::Joined);
        }
        // A surplus cell that is empty may also come from a shift, unless all rows end with it.
        let is_usual = self.body.len() > 1 && self.body.iter().all(|other| other.cells.len() == row.cells.len());
        let is_harmless = is_usual || self.separator == '\t';
        row.cells.iter().skip(width).any(|cell| !cell.is_empty() || !is_harmless).then_some(Flaw::Shifted)
    }
}
