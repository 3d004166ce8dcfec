//! Finds the messages that may be new for a user. Each *source* lists ids, newest first, and `rules.rs` judges them.

use super::candidates::{self, Candidate};
use super::choices::{Choice, Level};
use super::keys::{self, between};
use super::mentions::EveryoneMention;
use super::rules::{Item, Standing};
use super::{follows, reminders};
use crate::channels::conversations;
use crate::inbox::group_mentions::Joined;
use crate::request::restrictions;
use crate::table::blocks;
use crate::table::keys::{id_of, replies};
use crate::table::kv::{Direction, KeyRange, Result};
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode};
use crate::table::scan::{self, stop_if};
use crate::threads;
use crate::types::model::Page;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The most ids that a read takes from one source.
pub(super) const SOURCE_MAX: usize = 500;
/// After this many ids, a read takes only one from each further source.
const WORK_MAX: usize = 20_000;
/// A text of this size counts as one more id.
const BYTES_PER_ID: usize = 1 << 10;
/// With more watched threads in one conversation, a read judges all its messages instead. That needs more pages.
pub(super) const WATCHED_MAX: usize = 1_000;
/// After this many watched threads, the limit for each further conversation is `WATCHED_MIN`.
const ALL_WATCHED_MAX: usize = 5_000;
const WATCHED_MIN: usize = 10;

/// The items that a read wants.
pub(crate) struct Wanted<'a> {
    /// Pending mentions and reminders ignore this bound.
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
    watched_left: usize,
    /// Read at its first use, because most inboxes are empty.
    newest_marked: Option<Timestamp>,
    found: Collected,
}

pub(crate) fn collect(store: &Overlay<'_>, user: &UserName, wanted: Wanted<'_>) -> Result<Collected> {
    let mut all = if wanted.channels.is_empty() {
        candidates::all(store, user)?
    } else {
        candidates::named(store, user, wanted.channels.to_vec())?
    };
    candidates::read_positions(store, user, &mut all)?;
    collect_in(store, user, wanted, &all)
}

/// The items of these candidates, and the pending mentions and reminders of all conversations.
pub(super) fn collect_in(
    store: &Overlay<'_>,
    user: &UserName,
    wanted: Wanted<'_>,
    all: &[Candidate],
) -> Result<Collected> {
    let mut collector = Collector {
        store,
        user,
        wanted,
        work_left: WORK_MAX,
        watched_left: ALL_WATCHED_MAX,
        newest_marked: None,
        found: Collected::default(),
    };

    if collector.newest_own(Fact::NewestPending, keys::pending)?.is_some() {
        collector.pending()?;
    }

    let mut promising = Vec::new();
    for (candidate, choice) in all.iter().zip(candidates::choices(store, user, all)?) {
        promising.extend(newest_possible(store, candidate, choice)?.map(|newest| (newest, candidate, choice)));
    }
    promising.sort_by_key(|(newest, ..)| Reverse(*newest));
    for (newest, candidate, choice) in promising {
        if collector.oldest_kept() >= Some(newest) {
            break;
        }
        collector.candidate(candidate, choice)?;
    }

    if collector.newest_own(Fact::NewestReminded, keys::reminded)?.is_some() {
        collector.reminded()?;
    }
    Ok(collector.found)
}

pub(super) fn newest_in(store: &Overlay<'_>, list: keys::List) -> Result<Option<Timestamp>> {
    scan::first(store.kv(), &list.all(), Direction::Forward, |key, _| id_of(key))
}

/// No later message is meant for all members.
fn newest_call(store: &Overlay<'_>, channel: &ChannelName) -> Result<Option<Timestamp>> {
    if channel.is_direct() {
        return threads::recall_newest(store, channel); // The user's list needs this fact anyway.
    }
    memo::recall(store.memo(), Fact::NewestCall, channel, || newest_in(store, keys::for_all(channel)))
}

/// No later message of the conversation can be new. `None` if no message at all can be.
fn newest_possible(store: &Overlay<'_>, candidate: &Candidate, choice: Option<Choice>) -> Result<Option<Timestamp>> {
    if candidate.may_watch || choice.is_some() {
        return Ok(Some(Timestamp(u64::MAX)));
    }
    let newest = candidate.mentioned.newest.max(newest_call(store, &candidate.channel)?);
    Ok(if newest > candidate.read { newest } else { None })
}

/// The conversation of a message that exists, and that the user may read.
pub(super) fn readable(store: &Overlay<'_>, user: &UserName, id: Timestamp) -> Result<Option<ChannelName>> {
    let Some(block) = blocks::find_block(store, id)? else { return Ok(None) };
    Ok(conversations::may_see(store, &block.channel, user)?.then_some(block.channel))
}

impl Collector<'_> {
    fn newest_own(&self, fact: Fact, list: fn(&UserName) -> keys::List) -> Result<Option<Timestamp>> {
        memo::recall(self.store.memo(), fact, self.user, || newest_in(self.store, list(self.user)))
    }

    fn candidate(&mut self, candidate: &Candidate, choice: Option<Choice>) -> Result<()> {
        let store = self.store;
        let user = self.user;
        let Candidate { channel, may_watch, mentioned, read, .. } = candidate;

        // A mention before the position can be new only in a watched thread, or if it is pending.
        let has_mentions = if *may_watch { mentioned.newest.is_some() } else { candidate.has_later_mention() };
        let mut standing =
            Standing::with(store, user, channel.clone(), read.unwrap_or_default(), choice.unwrap_or_default())?;
        let is_hidden = match standing.joined_at {
            Some(_) => restrictions::is_deleted(store, channel)?,
            None => !conversations::may_see(store, channel, user)?,
        };
        if is_hidden {
            return Ok(());
        }

        standing.newest_marked = self.newest_marked()?;
        let watched = if *may_watch { self.watched(channel)? } else { Some(Vec::new()) };
        let groups: &[Joined] = if has_mentions { &mentioned.groups } else { &[] };
        self.conversation(&standing, watched.as_deref(), has_mentions, groups)
    }

    fn pending(&mut self) -> Result<()> {
        let store = self.store;
        let user = self.user;
        let (ids, has_more) = self.listed(Timestamp(0), |page| keys::pending(user).range(page))?;
        self.judge(&ids, has_more, |id| match readable(store, user, id)? {
            Some(channel) => Standing::of(store, user, channel)?.item(id),
            None => Ok(None),
        })
    }

    /// Runs last, so that its items replace those with another reason.
    fn reminded(&mut self) -> Result<()> {
        let store = self.store;
        let user = self.user;
        self.work_left = self.work_left.max(SOURCE_MAX);
        let (ids, has_more) = self.listed(Timestamp(0), |page| keys::reminded(user).range(page))?;
        self.judge(&ids, has_more, |id| reminders::item(store, user, id))
    }

    /// `None` if they are too many.
    fn watched(&mut self, channel: &ChannelName) -> Result<Option<Vec<Watched>>> {
        let range = keys::watched(self.user, channel).all();
        let limit = self.watched_left.clamp(WATCHED_MIN, WATCHED_MAX);
        let threads =
            scan::take(self.store.kv(), &range, (limit + 1, Direction::Forward), |key, value| decode(key, value))?;
        self.watched_left = self.watched_left.saturating_sub(threads.len());
        if threads.len() > limit {
            return Ok(None);
        }
        let mut all = Vec::new();
        for thread in threads {
            all.extend(follows::of(self.store, self.user, thread)?.new_after().map(|after| (thread, after)));
        }
        Ok(Some(all))
    }

    fn conversation(
        &mut self,
        standing: &Standing<'_>,
        watched: Option<&[Watched]>,
        has_mentions: bool,
        groups: &[Joined],
    ) -> Result<()> {
        let (user, Standing { channel, read, choice, .. }) = (self.user, standing);
        // A mention in a hidden reply can lie before the conversation's position. Its thread is then watched.
        let first_unread =
            watched.map_or(Timestamp(0), |all| all.iter().fold(*read, |first, (_, after)| first.min(*after)));
        if has_mentions {
            self.index(standing, first_unread, |page| crate::table::keys::mentions(user, channel, page))?;
        }
        for (group, joined_at) in groups {
            self.index(standing, first_unread.max(*joined_at), |page| keys::of_group(group, channel).range(page))?;
        }
        if choice.level != Level::default() && standing.joined_at.is_some() {
            self.found.levels.insert(channel.clone(), choice.level);
        }
        if choice.level == Level::Mute {
            return Ok(());
        }
        if watched.is_none() {
            self.history(standing, choice.unmuted_at, Timestamp(u64::MAX))?;
        }
        for &(thread, after) in watched.unwrap_or_default() {
            self.index(standing, after.max(choice.unmuted_at), |page| replies(channel, thread, page))?;
        }
        let Some(after) = standing.joined_at.map(|at| at.max(*read).max(choice.unmuted_at)) else { return Ok(()) };
        if channel.is_direct() || newest_call(self.store, channel)? > Some(after) {
            self.calls(standing, after, has_mentions)?;
        }
        // A read position never passes the hidden replies at the end, so each read would judge them again.
        if choice.level.has_all_messages()
            && !channel.is_direct()
            && let Some(newest) = threads::recall_newest(self.store, channel)?
            && newest > after
        {
            self.history(standing, after.max(choice.chosen_at), newest)?;
        }
        Ok(())
    }

    /// `None` while there is space for further items.
    fn oldest_kept(&self) -> Option<Timestamp> {
        if self.found.items.len() == self.wanted.in_all { self.found.items.keys().next().copied() } else { None }
    }

    /// The bounds of a source, without the ids that are too old to be kept.
    fn bounds(&self, after: Timestamp) -> Page {
        between(self.oldest_kept().max(Some(after)), self.wanted.before)
    }

    fn allowance(&self) -> usize {
        self.work_left.clamp(1, SOURCE_MAX)
    }

    /// The first ids of an index, and whether it has more.
    fn listed(&self, after: Timestamp, range: impl FnOnce(&Page) -> KeyRange) -> Result<(Vec<Timestamp>, bool)> {
        let range = range(&self.bounds(after));
        let allowance = self.allowance();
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

    /// No later message is done, or has a pending mention.
    fn newest_marked(&mut self) -> Result<Timestamp> {
        let newest = match self.newest_marked {
            None => {
                let done = self.newest_own(Fact::NewestDone, keys::done)?;
                done.max(self.newest_own(Fact::NewestPending, keys::pending)?)
            }
            known => known,
        };
        Ok(*self.newest_marked.insert(newest.unwrap_or_default()))
    }

    /// The messages for all members. Most items are of this kind.
    fn calls(&mut self, standing: &Standing<'_>, after: Timestamp, has_mentions: bool) -> Result<()> {
        let range = keys::for_all(&standing.channel).range(&self.bounds(after.max(self.wanted.after)));
        let allowance = self.allowance();
        let call = |key: &[u8], value: &[u8]| Ok((id_of(key)?, decode::<EveryoneMention>(key, value)?));
        let calls =
            BTreeMap::from_iter(scan::take(self.store.kv(), &range, (allowance + 1, Direction::Forward), call)?);
        let ids = Vec::from_iter(calls.keys().rev().take(allowance).copied());
        self.judge(&ids, calls.len() > allowance, |id| match calls.get(&id) {
            Some(call) if !has_mentions && id > standing.newest_marked => standing.item_of_call(id, call),
            Some(_) | None => standing.item(id),
        })
    }

    fn history(&mut self, standing: &Standing<'_>, after: Timestamp, newest: Timestamp) -> Result<()> {
        let after = after.max(self.wanted.after);
        let end = Timestamp(newest.0.saturating_add(1));
        let page =
            Page { before: Some(self.wanted.before.map_or(end, |before| before.min(end))), ..self.bounds(after) };
        let mut ids = Vec::new();
        let mut has_more = false;
        let mut work = 0;
        let allowance = self.allowance();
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
