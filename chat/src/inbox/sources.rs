//! Finds the messages that may be new for a user. Each *source* lists ids, newest first, and `rules.rs` judges them.

use super::choices::Level;
use super::keys::{self, between};
use super::rules::{Item, Standing};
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
const WATCHED_MAX: usize = 2_000;

/// The items that a read wants.
pub(crate) struct Wanted<'a> {
    /// Pending mentions ignore this bound.
    pub(crate) after: Timestamp,
    pub(crate) before: Option<Timestamp>,
    /// Empty for all conversations.
    pub(crate) channels: &'a [ChannelName],
    pub(crate) keeps: &'a dyn Fn(&Item) -> Result<bool>,
    pub(crate) of_each_source: usize,
    /// The newest ones are kept.
    pub(crate) in_all: usize,
}

impl Wanted<'_> {
    pub(super) fn newest(of_each_source: usize, in_all: usize) -> Self {
        Self { after: Timestamp(0), before: None, channels: &[], keeps: &|_| Ok(true), of_each_source, in_all }
    }

    fn covers(&self, channel: &ChannelName) -> bool {
        self.channels.is_empty() || self.channels.contains(channel)
    }
}

#[derive(Default)]
pub(crate) struct Collected {
    pub(crate) items: BTreeMap<Timestamp, Item>,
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

pub(crate) fn collect(store: &Overlay<'_>, user: &UserName, wanted: Wanted<'_>) -> Result<Collected> {
    let mut collector = Collector { store, user, wanted, work_left: WORK_MAX, found: Collected::default() };
    collector.pending()?;
    for (channel, watched) in by_conversation(store, user, &collector.wanted)? {
        if conversations::may_see(store, &channel, user)? {
            collector.conversation(&Standing::of(store, user, channel)?, &watched)?;
        }
    }
    Ok(collector.found)
}

/// The conversation of a message that exists, and that the user may read.
pub(super) fn readable(store: &Overlay<'_>, user: &UserName, id: Timestamp) -> Result<Option<ChannelName>> {
    let Some(block) = blocks::find_block(store, id)? else { return Ok(None) };
    Ok(conversations::may_see(store, &block.channel, user)?.then_some(block.channel))
}

fn by_conversation(
    store: &Overlay<'_>,
    user: &UserName,
    wanted: &Wanted<'_>,
) -> Result<BTreeMap<ChannelName, Vec<Watched>>> {
    let (kv, mut all) = (store.kv(), BTreeMap::<_, Vec<_>>::new());
    let mut channels = wanted.channels.to_vec();
    if channels.is_empty() {
        let joined = |key: &[u8], _: &[u8]| name_of(key, 2, ChannelName::new);
        channels = scan::take(kv, &all_joined(user), (JOINED_MAX, Direction::Forward), joined)?;
        channels.extend(mentions::channels(kv, user)?);
    }
    all.extend(channels.into_iter().map(|channel| (channel, Vec::new())));
    let watched = |key: &[u8], value: &[u8]| Ok((id_of(key)?, decode(key, value)?));
    for (thread, channel) in scan::take(kv, &keys::watched(user).all(), (WATCHED_MAX, Direction::Forward), watched)? {
        if wanted.covers(&channel) {
            let after = follows::of(store, user, thread)?.new_after();
            all.entry(channel).or_default().extend(after.map(|after| (thread, after)));
        }
    }
    Ok(all)
}

impl Collector<'_> {
    fn pending(&mut self) -> Result<()> {
        let (store, user) = (self.store, self.user);
        let (ids, has_more) = self.listed(Timestamp(0), |page| keys::pending(user).range(page))?;
        self.judge(&ids, has_more, |id| match readable(store, user, id)? {
            Some(channel) => Standing::of(store, user, channel)?.item(id),
            None => Ok(None),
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
            self.history(standing, after.max(choice.chosen_at).max(self.wanted.after))?;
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
        let (ids, has_more) = self.listed(after.max(self.wanted.after), range)?;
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
            if let Some(item) = item_of(id)?.filter(|item| wanted.covers(&item.channel))
                && (wanted.keeps)(&item)?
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
