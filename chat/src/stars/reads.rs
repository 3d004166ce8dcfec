//! One user's starred messages across all channels. The stars of one channel are in `history.rs`.
//!
//! There is no index for this query. The scan visits each channel that has stars, and looks up the user's stars there.
//! This costs two seeks for each such channel, regardless of its messages and of other users' stars.

use crate::kv::{Direction, Table};
use crate::model::PAGE_MAX;
use crate::query::Reader;
use crate::scan::stop_if;
use crate::{Found, Overlay, Page, Result, UserName, history, keys, scan};
use std::collections::BTreeMap;
use std::ops::ControlFlow;

/// Skips channels that the reader may not see.
pub(crate) fn starred_by(store: &Overlay<'_>, reader: Reader<'_>, user: &UserName, page: &Page) -> Result<Found> {
    let limit = page.limit.clamp(1, PAGE_MAX) as usize;
    let mut chosen = BTreeMap::new();
    let mut rest = keys::user_stars(None);
    let channel_of = |key: &[u8], _: &[u8]| keys::channel_of_user_star(key);
    while let Some(channel) = scan::first(store.kv(), &rest, Direction::Forward, channel_of)? {
        rest = keys::user_stars(Some(&channel));
        if !reader.may_see(store, &channel)? {
            continue;
        }
        let range = keys::user_starred(&channel, user, page);
        store.kv().scan(Table::Store, &range, keys::direction(page), &mut |key, _| {
            let id = keys::id_of(key)?;
            chosen.insert(id, channel.clone());
            if chosen.len() <= limit + 1 {
                return Ok(ControlFlow::Continue(()));
            }
            let dropped = if page.ascending { chosen.pop_last() } else { chosen.pop_first() };
            // This message is beyond the page, and so are all later ones of its channel.
            let is_past_end = dropped.is_some_and(|(dropped, _)| dropped == id);
            Ok(stop_if(is_past_end))
        })?;
    }
    let has_more = chosen.len() > limit;
    let mut chosen: Vec<_> = chosen.into_iter().collect();
    if !page.ascending {
        chosen.reverse();
    }
    chosen.truncate(limit);
    history::across_channels(store, &chosen, has_more)
}
