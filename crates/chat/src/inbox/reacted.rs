//! The list of a user's messages to which other people have reacted. A reaction is no inbox item, and notifies nobody.

use super::keys::{self, between};
use super::marks;
use super::sources::readable;
use crate::request::read::{Annotated, Cost, Read, Reader, Selection};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys::id_of;
use crate::table::kv::{Direction, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::{notes, scan};
use crate::types::names::UserName;
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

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
        let entry = |key: &[u8], value: &[u8]| Ok((id_of(key)?, decode(key, value)?));
        let (listed, has_more) = scan::page(store.kv(), &range, (self.limit, Direction::Forward), entry)?;

        let (mut messages, mut by_id) = (Vec::new(), BTreeMap::new());
        for &(at, id) in &listed {
            let Some(channel) = readable(store, &self.user, id)? else { continue };
            if notes::of(store, &channel, id)?.contains(&Note::HasReactions) {
                messages.push((id, channel));
                by_id.insert(id, at);
            }
        }

        let stopped_at = if has_more { listed.last().map(|(at, _)| *at) } else { None };
        Ok(Annotated { page: Selection { stopped_at, ..Selection::across_channels(messages, has_more) }, by_id })
    }
}
