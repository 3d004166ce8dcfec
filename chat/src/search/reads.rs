//! The read that searches messages.

use crate::request::read::{Cost, Read, Reader, Selection, Target};
use crate::search::{self, Term};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::model::{Page, Period};
use serde::{Deserialize, Serialize};

/// The messages of all channels that match all terms, always newest first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadSearch {
    pub terms: Vec<Term>,
    pub page: Page,
}

impl Read for ReadSearch {
    type Output = Selection;

    const COST: Cost = Cost::Scan;

    fn target(&self) -> Target<'_> {
        Target::Unlocked
    }

    fn page_mut(&mut self) -> Option<&mut Page> {
        Some(&mut self.page)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Selection, Failure> {
        search::find(store, reader, &self.terms, Period::default(), &self.page)
    }
}
