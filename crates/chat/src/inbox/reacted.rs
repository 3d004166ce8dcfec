//! The list of a user's messages to which other people have reacted. A reaction is no inbox item, and notifies nobody.

use super::keys::{self, between};
use super::marks;
use super::reads::page_by_time;
use crate::request::read::{Annotated, Cost, Read, Reader, Selection};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::notes;
use crate::table::overlay::{Overlay, encode};
use crate::types::model::MessageKey;
use crate::types::names::UserName;
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Moves a message to the top of its author's list.
pub(crate) fn add(store: &mut Overlay<'_>, author: &UserName, id: Timestamp, at: Timestamp) -> Result<()> {
    let time_key = keys::reacted_at(author).key(id);
    if let Some(earlier) = store.read(&time_key)? {
        marks::set(store, id, keys::reacted(author).key(earlier), None)?;
    }

    marks::set(store, id, keys::reacted(author).key(at), Some(encode(&id)))?;
    marks::set(store, id, time_key, Some(encode(&at)))
}

/// A page of that list, the latest reaction first. Each message comes with the time of that reaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadReacted {
    pub user: UserName,
    pub limit: u32,
    /// The time of a reaction. The `stopped_at` of the answer is one, too.
    pub before: Option<Timestamp>,
}

impl Read for ReadReacted {
    type Output = Annotated<Selection, Timestamp>;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let range = keys::reacted(&self.user).range(&between(None, self.before));
        let time = |at, (channel, id): MessageKey<'_>| {
            Ok(notes::of(store, channel, id)?.contains(&Note::HasReactions).then_some(at))
        };
        Ok(page_by_time(store, &self.user, &range, self.limit, time)?)
    }
}
