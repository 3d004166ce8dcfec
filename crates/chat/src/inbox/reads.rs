//! Read a user's new items, marked messages and followed threads. Only that user and the operator may.

use super::candidates::{self, Candidate};
use super::choices::Level;
use super::follows;
use super::keys::{self, between};
use super::ops::Mark;
use super::rules::{Item, Reason};
use super::sources::{self, Collected, Wanted, readable};
use crate::request::read::{Annotated, Cost, Read, Reader, Selection};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys::id_of;
use crate::table::kv::{Direction, KeyRange, Result};
use crate::table::overlay::{Overlay, decode};
use crate::table::scan;
use crate::types::model::{MessageKey, PAGE_MAX};
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A summary has this many items of each thread, and of each reason in a conversation.
pub const SUMMARY_SOURCE_MAX: usize = 100;
pub const SUMMARY_ITEMS_MAX: usize = 5_000;

/// The new items without their content. All counts come from it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    /// Newest first.
    pub items: Vec<Item>,
    /// Whether a limit may have cut the list.
    pub has_more: bool,
    /// The levels of the user's conversations, without the default.
    pub levels: BTreeMap<ChannelName, Level>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadSummary {
    pub user: UserName,
}

impl Read for ReadSummary {
    type Output = Summary;

    const COST: Cost = Cost::Inbox;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Summary, Failure> {
        let mut all = candidates::all(store, &self.user)?;
        candidates::read_positions(store, &self.user, &mut all)?;
        Ok(Summary::of(store, &self.user, &all)?)
    }
}

impl Summary {
    /// The summary also has the pending mentions and the reminders of conversations outside `all`.
    pub(crate) fn of(store: &Overlay<'_>, user: &UserName, all: &[Candidate]) -> Result<Self> {
        let wanted = Wanted::newest(SUMMARY_SOURCE_MAX, SUMMARY_ITEMS_MAX);
        let Collected { items, complete_from, levels } = sources::collect_in(store, user, wanted, all)?;
        let has_more = complete_from.is_some() || items.len() == SUMMARY_ITEMS_MAX;
        Ok(Self { items: items.into_values().rev().collect(), has_more, levels })
    }
}

/// A page of the new messages, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadInbox {
    pub user: UserName,
    /// Empty for all reasons.
    pub reasons: Vec<Reason>,
    pub limit: u32,
    pub before: Option<Timestamp>,
}

impl Read for ReadInbox {
    type Output = Annotated<Selection, Reason>;

    const COST: Cost = Cost::Inbox;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Self::Output, Failure> {
        let limit = self.limit.clamp(1, PAGE_MAX) as usize;
        let has_reason = |item: &Item| self.reasons.is_empty() || self.reasons.contains(&item.reason);
        let keeps = |item: &Item| Ok(has_reason(item) && reader.is_granted(store, &item.channel)?);
        let channels = if let Reader::Assistant(_, granted) = reader { granted.named() } else { &[] };
        let wanted = Wanted { before: self.before, channels, keeps: &keeps, ..Wanted::newest(limit + 1, limit + 1) };
        let Collected { mut items, complete_from, .. } = if reader.is_public_only() {
            // A busy direct conversation would otherwise end the page, and its cursor would reveal that.
            let all = candidates::all(store, &self.user)?;
            let mut public = crate::table::scan::filtered(all, |one| reader.is_granted(store, &one.channel))?;
            candidates::read_positions(store, &self.user, &mut public)?;
            sources::collect_in(store, &self.user, wanted, &public)?
        } else {
            sources::collect(store, &self.user, wanted)?
        };
        items.retain(|id, _| Some(*id) >= complete_from);
        let is_full = items.len() > limit;
        let shown = || items.values().rev().take(limit);
        let messages = shown().map(|item| (item.id, item.channel.clone())).collect();
        let stopped_at = if is_full { None } else { complete_from };
        let page = Selection { stopped_at, ..Selection::across_channels(messages, is_full || stopped_at.is_some()) };
        Ok(Annotated { page, by_id: shown().map(|item| (item.id, item.reason)).collect() })
    }
}

/// A page of the messages that a user has marked, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadMarked {
    pub user: UserName,
    pub mark: Mark,
    pub limit: u32,
    pub before: Option<Timestamp>,
}

impl Read for ReadMarked {
    type Output = Selection;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Selection, Failure> {
        let list = if self.mark == Mark::Done { keys::done(&self.user) } else { keys::saved(&self.user) };
        let range = list.range(&between(None, self.before));
        let (ids, has_more) = scan::page(store.kv(), &range, (self.limit, Direction::Forward), |key, _| id_of(key))?;
        let mut messages = Vec::new();
        for &id in &ids {
            messages.extend(readable(store, &self.user, id)?.map(|channel| (id, channel)));
        }
        let stopped_at = if has_more { ids.last().copied() } else { None };
        Ok(Selection { stopped_at, ..Selection::across_channels(messages, has_more) })
    }
}

/// A user's state in a thread.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ThreadState {
    pub is_followed: bool,
    pub read: Option<Timestamp>,
    /// When the user began to follow, replied, or got the first of the unread replies.
    pub active_at: Timestamp,
}

impl ThreadState {
    fn of(store: &Overlay<'_>, user: &UserName, thread: Timestamp) -> Result<Self> {
        let follow = follows::of(store, user, thread)?;
        let read = (follow.read > Timestamp(0)).then_some(follow.read);
        Ok(Self { is_followed: follow.after.is_some(), read, active_at: follow.active_at })
    }
}

/// A page of the first messages of the followed threads, by `ThreadState::active_at`, the latest first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadThreads {
    pub user: UserName,
    pub limit: u32,
    /// An `active_at`. The `stopped_at` of the answer is one, too.
    pub before: Option<Timestamp>,
}

impl Read for ReadThreads {
    type Output = Annotated<Selection, ThreadState>;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let range = keys::activity(&self.user).range(&between(None, self.before));
        let state = |_, (_, thread): MessageKey<'_>| ThreadState::of(store, &self.user, thread).map(Some);
        Ok(page_by_time(store, &self.user, &range, self.limit, state)?)
    }
}

/// A page of a list whose keys end with a time, and whose values are the ids of messages. It leaves out a message that
/// the user may not read, or for which `annotate` has no value.
pub(super) fn page_by_time<T>(
    store: &Overlay<'_>,
    user: &UserName,
    range: &KeyRange,
    limit: u32,
    annotate: impl Fn(Timestamp, MessageKey<'_>) -> Result<Option<T>>,
) -> Result<Annotated<Selection, T>> {
    let entry = |key: &[u8], value: &[u8]| Ok((id_of(key)?, decode(key, value)?));
    let (listed, has_more) = scan::page(store.kv(), range, (limit, Direction::Forward), entry)?;

    let (mut messages, mut by_id) = (Vec::new(), BTreeMap::new());
    for &(at, id) in &listed {
        if let Some(channel) = readable(store, user, id)?
            && let Some(value) = annotate(at, (&channel, id))?
        {
            messages.push((id, channel));
            by_id.insert(id, value);
        }
    }

    let stopped_at = if has_more { listed.last().map(|(at, _)| *at) } else { None };
    Ok(Annotated { page: Selection { stopped_at, ..Selection::across_channels(messages, has_more) }, by_id })
}

/// A user's state in the thread of any of its messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadThreadState {
    pub user: UserName,
    pub thread: Timestamp,
}

impl Read for ReadThreadState {
    type Output = ThreadState;

    const COST: Cost = Cost::Record;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<ThreadState, Failure> {
        let (_, thread) = super::ops::thread_of(store, &self.user, self.thread)?;
        Ok(ThreadState::of(store, &self.user, thread)?)
    }
}
