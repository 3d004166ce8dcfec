//! Read the replies of a thread.

use crate::request::read::{Cost, Read, Reader, Selection};
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::model::Page;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The replies in the thread that begins with message `id`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadReplies {
    pub id: Timestamp,
    pub page: Page,
}

impl Read for ReadReplies {
    type Output = Selection;

    const COST: Cost = Cost::Page;

    fn page_mut(&mut self) -> Option<&mut Page> {
        Some(&mut self.page)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Selection, Failure> {
        let Self { id, page } = self;
        let channel = reader.require_message(store, *id)?.channel;
        Ok(Selection::from_index(store, &channel, page, &keys::replies(&channel, *id, page))?)
    }
}
