//! Lists the messages that mention a user, whether they are new or not.

use super::keys::between;
use super::{group_mentions, places};
use crate::channels::conversations;
use crate::request::read::{Cost, Read, Reader, Selection};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::{Direction, Result};
use crate::table::overlay::Overlay;
use crate::table::{blocks, keys, notes, scan};
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// `group_mentions::between` gives no more than 200 of one group.
const LIMIT_MAX: u32 = 100;

/// A page of the mentions by name, group or keyword, newest first. Those that an edit has added are missing.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadMentions {
    pub user: UserName,
    pub limit: u32,
    pub before: Option<Timestamp>,
}

impl ReadMentions {
    /// The newest `count` records in the conversations that the user may read.
    fn newest(&self, store: &Overlay<'_>, count: usize) -> Result<BTreeMap<Timestamp, ChannelName>> {
        let user = &self.user;
        let mut newest = BTreeMap::new();
        for (channel, mentioned) in places::of(store, user)? {
            if !conversations::may_see(store, &channel, user)? {
                continue;
            }
            let after = if newest.len() == count { newest.keys().next().copied() } else { None };
            let range = keys::mentions(user, &channel, &between(after, self.before));
            let mut ids = scan::take(store.kv(), &range, (count, Direction::Forward), |key, _| keys::id_of(key))?;
            ids.extend(group_mentions::between(store, user, &channel, &mentioned.groups, (after, self.before))?);
            newest.extend(ids.into_iter().map(|id| (id, channel.clone())));
            while newest.len() > count {
                newest.pop_first();
            }
        }
        Ok(newest)
    }
}

impl Read for ReadMentions {
    type Output = Selection;

    const COST: Cost = Cost::Inbox;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Selection, Failure> {
        let limit = self.limit.clamp(1, LIMIT_MAX) as usize;
        let mut newest = self.newest(store, limit + 1)?;
        let has_more = newest.len() > limit && newest.pop_first().is_some();
        let stopped_at = if has_more { newest.keys().next().copied() } else { None };
        let mut messages = Vec::new();
        for (id, channel) in newest.into_iter().rev() {
            // A mention from before cluster version 10 outlasts its message.
            if blocks::find_block(store, id)?.is_some() && !notes::is_deleted(&notes::of(store, &channel, id)?) {
                messages.push((id, channel));
            }
        }
        Ok(Selection { stopped_at, ..Selection::across_channels(messages, has_more) })
    }
}
