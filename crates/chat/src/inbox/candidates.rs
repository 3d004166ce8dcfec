//! Lists the conversations that may have something unread for a user. The user's list and the inbox share this work.

use super::choices::Choice;
use super::keys;
use super::places::{self, Mentioned};
use crate::channels::memberships::JOINED_MAX;
use crate::channels::positions;
use crate::request::reach;
use crate::table::keys::name_of;
use crate::table::kv::{Direction, Result};
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode};
use crate::table::scan;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use std::collections::BTreeMap;

/// The memo keeps a user's choices if they are fewer.
const CHOICES_MAX: usize = 1_000;

/// Lists of candidates are sorted by `channel`.
pub(crate) struct Candidate {
    pub(crate) channel: ChannelName,
    /// Whether `all` has found it in the user's list.
    pub(crate) is_joined: bool,
    /// Whether it may have watched threads.
    pub(super) may_watch: bool,
    pub(crate) mentioned: Mentioned,
    /// Both are `None` until `read_positions`.
    pub(crate) read: Option<Timestamp>,
    pub(crate) read_revision: Option<Timestamp>,
}

impl Candidate {
    pub(crate) fn has_later_mention(&self) -> bool {
        self.mentioned.newest > self.read
    }
}

/// The user's conversations, and those with mentions or watched threads.
pub(crate) fn all(store: &Overlay<'_>, user: &UserName) -> Result<Vec<Candidate>> {
    let joined = joined(store, user)?;
    let watching = watching(store, user)?;
    let places = places::of(store, user)?;

    let names = joined.iter().chain(&watching).chain(places.keys()).cloned().collect();
    let mut all = with_mentions(names, places);
    let mut joined = joined.iter().peekable();
    for one in &mut all {
        one.is_joined = joined.next_if(|name| **name == one.channel).is_some();
        one.may_watch = watching.len() == JOINED_MAX || watching.binary_search(&one.channel).is_ok();
    }
    Ok(all)
}

/// Only these conversations.
pub(crate) fn named(store: &Overlay<'_>, user: &UserName, names: Vec<ChannelName>) -> Result<Vec<Candidate>> {
    Ok(with_mentions(names, places::of(store, user)?))
}

fn with_mentions(mut names: Vec<ChannelName>, mut places: BTreeMap<ChannelName, Mentioned>) -> Vec<Candidate> {
    names.sort();
    names.dedup();

    let candidate = |channel: ChannelName| {
        let mentioned = places.remove(&channel).unwrap_or_default();
        Candidate { channel, is_joined: false, may_watch: true, mentioned, read: None, read_revision: None }
    };
    names.into_iter().map(candidate).collect()
}

/// The conversations that the user's list shows, by key.
pub(crate) fn joined(store: &Overlay<'_>, user: &UserName) -> Result<Vec<ChannelName>> {
    let mut joined = reach::conversations(store, user)?;
    joined.truncate(JOINED_MAX);
    Ok(joined)
}

fn watching(store: &Overlay<'_>, user: &UserName) -> Result<Vec<ChannelName>> {
    memo::recall(store.memo(), Fact::Watching, user, || {
        let mut watching = Vec::new();
        while watching.len() < JOINED_MAX
            && let Some(next) = keys::next_watched(store.kv(), user, watching.last())?
        {
            watching.push(next);
        }
        Ok(watching)
    })
}

/// Takes one scan, and none for an empty list.
pub(crate) fn read_positions(store: &Overlay<'_>, user: &UserName, all: &mut [Candidate]) -> Result<()> {
    let names = Vec::from_iter(all.iter().map(|one| one.channel.clone()));
    for (one, position) in all.iter_mut().zip(positions::of_each(store.kv(), user, &names)?) {
        one.read = position.map(|position| position.id);
        one.read_revision = position.and_then(|position| position.revision);
    }
    Ok(())
}

/// The user's choice for each candidate.
pub(super) fn choices(store: &Overlay<'_>, user: &UserName, all: &[Candidate]) -> Result<Vec<Option<Choice>>> {
    let first: Vec<(ChannelName, Choice)> = memo::recall(store.memo(), Fact::Choices, user, || {
        scan::take(store.kv(), &keys::all_choices(user), (CHOICES_MAX, Direction::Forward), |key, value| {
            Ok((name_of(key, 2, ChannelName::new)?, decode(key, value)?))
        })
    })?;
    if first.len() == CHOICES_MAX {
        return scan::each(store.kv(), &Vec::from_iter(all.iter().map(|one| keys::choice(user, &one.channel))));
    }

    let by_channel = BTreeMap::from_iter(first);
    Ok(all.iter().map(|one| by_channel.get(&one.channel).copied()).collect())
}
