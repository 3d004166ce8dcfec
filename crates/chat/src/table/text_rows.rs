//! A table of texts in one string. The memo returns it with one copy, and a search passes over a row without decoding it.

use serde::{Deserialize, Serialize};

const ROW_END: char = '\n';
const FIELD_END: char = '\0';

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct TextRows<const FIELDS: usize>(String);

impl<const FIELDS: usize> TextRows<FIELDS> {
    /// A separator within a field becomes a space.
    pub(crate) fn push(&mut self, fields: [&str; FIELDS]) {
        for field in fields {
            self.0.extend(field.chars().map(|sign| if matches!(sign, ROW_END | FIELD_END) { ' ' } else { sign }));
            self.0.push(FIELD_END);
        }
        self.0.push(ROW_END);
    }

    pub(crate) fn append(&mut self, rows: &Self) {
        self.0.push_str(&rows.0);
    }

    /// The rows that have this text in any of their fields.
    pub(crate) fn containing(&self, text: &str) -> impl Iterator<Item = [&str; FIELDS]> {
        let mut rest = self.0.as_str();
        std::iter::from_fn(move || {
            let (before, after) = rest.split_at(rest.find(text)?);
            let row = &rest[before.rfind(ROW_END).map_or(0, |end| end + 1)..before.len() + after.find(ROW_END)?];
            rest = after.split_once(ROW_END)?.1;

            let mut fields = row.split(FIELD_END);
            Some(std::array::from_fn(|_| fields.next().unwrap_or_default()))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_separator_in_a_field_begins_no_row_and_no_field() {
        let mut rows = TextRows::default();
        rows.push(["ops", "one\ntwo\0three"]);
        rows.push(["dev", ""]);

        assert_eq!(Vec::from_iter(rows.containing("two")), [["ops", "one two three"]]);
        assert_eq!(rows.containing("").count(), 2);
    }
}
