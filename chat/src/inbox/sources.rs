//! Finds the messages that may be new for a user. Each *source* lists ids, newest first, and `rules.rs` judges them.

use super::choices::Level;
use super::keys::{self, between};
use super::rules::{Item, Reason, Standing};
use super::{follows, mentions};
use crate::channels::conversations;
use crate::channels::memberships::JOINED_MAX;
use crate::table::blocks;
use crate::table::keys::{all_joined, id_of, name_of, replies};
use crate::table::kv::{Direction, KeyRange, Result};
use crate::table::overlay::{Overlay, decode};
use crate::table::scan::{self, stop_if};
use crate::threads;
use crate::types::model::Page;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use std::collections::BTreeMap;

/// The most ids that a read takes from one source.
pub(super) const SOURCE_MAX: usize = 500;
/// After this many ids, a read takes only one from each further source.
const WORK_MAX: usize = 20_000;
/// A text of this size counts as one more id.
const BYTES_PER_ID: usize = 1 << 10;
/// Older watched threads follow once the user has read newer ones.
const WATCHED_MAX: usize = 10_000;

/// The items that a read wants.
pub(super) struct Wanted<'a> {
    pub(super) before: Option<Timestamp>,
    /// Empty for all reasons.
    pub(super) reasons: &'a [Reason],
    pub(super) of_each_source: usize,
    /// The newest ones are kept.
    pub(super) in_all: usize,
}

#[derive(Default)]
pub(super) struct Collected {
    pub(super) items: BTreeMap<Timestamp, Item>,
    /// Items before this id may be missing.
    pub(super) complete_from: Option<Timestamp>,
    /// The levels of the user's conversations, without the default.
    pub(super) levels: BTreeMap<ChannelName, Level>,
}

/// A watched thread, and the id behind which its replies can be new.
type Watched = (Timestamp, Timestamp);

struct Collector<'a> {
    store: &'a Overlay<'a>,
    user: &'a UserName,
    wanted: Wanted<'a>,
    work_left: usize,
    found: Collected,
}

pub(super) fn collect(store: &Overlay<'_>, user: &UserName, wanted: Wanted<'_>) -> Result<Collected> {
    let mut collector = Collector { store, user, wanted, work_left: WORK_MAX, found: Collected::default() };
    collector.pending()?;
    for (channel, watched) in by_conversation(store, user)? {
        if conversations::may_see(store, &channel, user)? {
            collector.conversation(&Standing::of(store, user, channel)?, &watched)?;
        }
    }
    Ok(collector.found)
}

fn by_conversation(store: &Overlay<'_>, user: &UserName) -> Result<BTreeMap<ChannelName, Vec<Watched>>> {
    let (kv, mut all) = (store.kv(), BTreeMap::<_, Vec<_>>::new());
    let joined = |key: &[u8], _: &[u8]| Ok((name_of(key, 2, ChannelName::new)?, Vec::new()));
    all.extend(scan::take(kv, &all_joined(user), (JOINED_MAX, Direction::Forward), joined)?);
    all.extend(mentions::channels(kv, user)?.into_iter().map(|channel| (channel, Vec::new())));
    let watched = |key: &[u8], value: &[u8]| Ok((id_of(key)?, decode(key, value)?));
    for (thread, channel) in scan::take(kv, &keys::watched(user).all(), (WATCHED_MAX, Direction::Forward), watched)? {
        let after = follows::of(store, user, thread)?.new_after();
        all.entry(channel).or_default().extend(after.map(|after| (thread, after)));
    }
    Ok(all)
}

impl Collector<'_> {
    fn pending(&mut self) -> Result<()> {
        let (store, user) = (self.store, self.user);
        let (ids, has_more) = self.listed(Timestamp(0), |page| keys::pending(user).range(page))?;
        self.judge(&ids, has_more, |id| match blocks::find_block(store, id)? {
            Some(block) if conversations::may_see(store, &block.channel, user)? => {
                Standing::of(store, user, block.channel)?.item(id)
            }
            _ => Ok(None),
        })
    }

    fn conversation(&mut self, standing: &Standing<'_>, watched: &[Watched]) -> Result<()> {
        let (user, Standing { channel, read, choice, .. }) = (self.user, standing);
        // A mention in a hidden reply can lie before the conversation's position. Its thread is then watched.
        let first_unread = watched.iter().fold(*read, |first, (_, after)| first.min(*after));
        self.index(standing, first_unread, |page| crate::table::keys::mentions(user, channel, page))?;
        if choice.level != Level::default() && standing.joined_at.is_some() {
            self.found.levels.insert(channel.clone(), choice.level);
        }
        if choice.level == Level::Mute {
            return Ok(());
        }
        for &(thread, after) in watched {
            self.index(standing, after.max(choice.unmuted_at), |page| replies(channel, thread, page))?;
        }
        let Some(after) = standing.joined_at.map(|at| at.max(*read).max(choice.unmuted_at)) else { return Ok(()) };
        self.index(standing, after, |page| keys::for_all(channel).range(page))?;
        if choice.level == Level::All && !channel.is_direct() {
            self.history(standing, after.max(choice.chosen_at))?;
        }
        Ok(())
    }

    /// The bounds of a source, without the ids that are too old to be kept.
    fn bounds(&self, after: Timestamp) -> Page {
        let oldest_kept = self.found.items.keys().next().filter(|_| self.found.items.len() == self.wanted.in_all);
        between(oldest_kept.copied().max(Some(after)), self.wanted.before)
    }

    fn allowance(&self) -> usize {
        self.work_left.clamp(1, SOURCE_MAX)
    }

    /// The first ids of an index, and whether it has more.
    fn listed(&self, after: Timestamp, range: impl FnOnce(&Page) -> KeyRange) -> Result<(Vec<Timestamp>, bool)> {
        let (range, allowance) = (range(&self.bounds(after)), self.allowance());
        let mut ids = scan::take(self.store.kv(), &range, (allowance + 1, Direction::Forward), |key, _| id_of(key))?;
        let has_more = ids.len() > allowance;
        ids.truncate(allowance);
        Ok((ids, has_more))
    }

    fn index(
        &mut self,
        standing: &Standing<'_>,
        after: Timestamp,
        range: impl FnOnce(&Page) -> KeyRange,
    ) -> Result<()> {
        let (ids, has_more) = self.listed(after, range)?;
        self.judge(&ids, has_more, |id| standing.item(id))
    }

    fn history(&mut self, standing: &Standing<'_>, after: Timestamp) -> Result<()> {
        // A read position never passes the hidden replies at the end, so each read would judge them again.
        let Some(newest) = threads::newest_shown(self.store, &standing.channel)? else { return Ok(()) };
        let end = Timestamp(newest.0.saturating_add(1));
        let page =
            Page { before: Some(self.wanted.before.map_or(end, |before| before.min(end))), ..self.bounds(after) };
        let (mut ids, mut has_more, mut work, allowance) = (Vec::new(), false, 0, self.allowance());
        blocks::walk(self.store.kv(), &standing.channel, &page, &mut |(id, _, text), _| {
            has_more = work >= allowance;
            ids.extend((!has_more).then_some(id));
            work += 1 + text.len() / BYTES_PER_ID;
            stop_if(has_more)
        })?;
        self.work_left = self.work_left.saturating_sub(work - ids.len());
        self.judge(&ids, has_more, |id| standing.item(id))
    }

    fn judge(
        &mut self,
        ids: &[Timestamp],
        has_more: bool,
        item_of: impl Fn(Timestamp) -> Result<Option<Item>>,
    ) -> Result<()> {
        let (Self { wanted, found, work_left, .. }, mut taken) = (self, 0);
        for (place, &id) in ids.iter().enumerate() {
            *work_left = work_left.saturating_sub(1);
            if let Some(item) =
                item_of(id)?.filter(|item| wanted.reasons.is_empty() || wanted.reasons.contains(&item.reason))
            {
                found.items.insert(id, item);
                taken += 1;
            }
            if found.items.len() > wanted.in_all {
                found.items.pop_first();
            }
            let is_last = place + 1 == ids.len();
            if (is_last && has_more) || (!is_last && taken == wanted.of_each_source) {
                found.complete_from = found.complete_from.max(Some(id));
                break;
            }
        }
        Ok(())
    }
}
