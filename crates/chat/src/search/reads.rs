//! The reads that search messages.

use crate::request::read::{Cost, Read, Reader, Selection};
use crate::search::ranked::{self, Hits, Ranked, Resume};
use crate::search::{self, Term};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::model::{Page, Period};
use serde::{Deserialize, Serialize};

/// The messages of all channels that match all terms, the highest id first. It uses no index.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadSearch {
    pub terms: Vec<Term>,
    pub page: Page,
}

impl Read for ReadSearch {
    type Output = Selection;

    const COST: Cost = Cost::Search;

    fn content_since(&self) -> u16 {
        search::version_of(&self.terms)
    }

    fn page_mut(&mut self) -> Option<&mut Page> {
        Some(&mut self.page)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Selection, Failure> {
        search::find(store, reader, &self.terms, Period::default(), &self.page)
    }
}

/// The messages that match all terms, by their time of posting, the newest first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FindMessages {
    pub terms: Vec<Term>,
    pub period: Period,
    /// The bounds of the ids.
    pub ids: Period,
    pub limit: u32,
    pub resume: Box<Resume>,
}

impl Read for FindMessages {
    type Output = Hits<Ranked>;

    const COST: Cost = Cost::Search;

    fn content_since(&self) -> u16 {
        search::version_of(&self.terms)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Hits<Ranked>, Failure> {
        ranked::find(store, reader, self)
    }
}
