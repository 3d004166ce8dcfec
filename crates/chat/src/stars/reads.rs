//! Read starred messages. These reads do not scan unstarred messages.

use crate::channels;
use crate::request::read::{Cost, Read, Reader, Selection};
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::{Direction, Result, Table};
use crate::table::memo::{self, Fact};
use crate::table::overlay::Overlay;
use crate::table::scan::{self, stop_if};
use crate::types::model::{PAGE_MAX, Page};
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::ControlFlow;

/// The starred messages of a channel. With `user`, only this user's stars count.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadStars {
    pub channel: ChannelName,
    pub user: Option<UserName>,
    pub page: Page,
}

impl Read for ReadStars {
    type Output = Selection;

    const COST: Cost = Cost::Page;

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn page_mut(&mut self) -> Option<&mut Page> {
        Some(&mut self.page)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Selection, Failure> {
        let Self { channel, user, page } = self;
        channels::require_visible(store, reader, channel)?;
        let of_user = user.as_ref().map(|user| keys::user_starred(channel, user, page));
        Ok(Selection::from_index(store, channel, page, &of_user.unwrap_or_else(|| keys::starred(channel, page)))?)
    }
}

/// A user's starred messages in all channels that the reader may see.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadStarsOf {
    pub user: UserName,
    pub page: Page,
}

impl Read for ReadStarsOf {
    type Output = Selection;

    const COST: Cost = Cost::Search;

    fn page_mut(&mut self) -> Option<&mut Page> {
        Some(&mut self.page)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Selection, Failure> {
        Ok(starred_by(store, reader, &self.user, &self.page)?)
    }
}

/// No index lists them, so this costs two seeks for each channel in which anybody has a star. The memo keeps the result.
/// Each comes with the newest message that the user has starred there, and the newest of these comes first.
fn channels_with_stars_of(store: &Overlay<'_>, user: &UserName) -> Result<Vec<(Timestamp, ChannelName)>> {
    memo::recall(store.memo(), Fact::StarredIn, user, || {
        let (mut found, mut rest) = (Vec::new(), keys::user_stars(None));
        let all = Page { limit: 1, before: None, after: None, ascending: false };
        let channel_of = |key: &[u8], _: &[u8]| keys::channel_of_user_star(key);
        while let Some(channel) = scan::first(store.kv(), &rest, Direction::Forward, channel_of)? {
            rest = keys::user_stars(Some(&channel));
            let own = keys::user_starred(&channel, user, &all);
            let newest = scan::first(store.kv(), &own, Direction::Forward, |key, _| keys::id_of(key))?;
            found.extend(newest.map(|newest| (newest, channel)));
        }
        found.sort_by_key(|(newest, _)| Reverse(*newest));
        Ok(found)
    })
}

fn starred_by(store: &Overlay<'_>, reader: Reader<'_>, user: &UserName, page: &Page) -> Result<Selection> {
    let limit = page.limit.clamp(1, PAGE_MAX) as usize;
    let mut chosen = BTreeMap::new();
    for (newest, channel) in channels_with_stars_of(store, user)? {
        if !page.ascending && chosen.len() > limit && chosen.keys().next() > Some(&newest) {
            break;
        }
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
    Ok(Selection::across_channels(chosen, has_more))
}
