//! Read a user's conversations, with their unread messages.

use super::heads::{self, Head};
use crate::channels::conversations::{self, Conversation, Details};
use crate::channels::memberships::{self, JOINED_MAX};
use crate::channels::reads::ListedConversation;
use crate::inbox::candidates::{self, Candidate};
use crate::inbox::mentions;
use crate::request::read::{Cost, Read, Reader};
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::Overlay;
use crate::table::{keys, scan};
use crate::threads;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The conversations that a user is in.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadJoined {
    pub user: UserName,
}

impl Read for ReadJoined {
    type Output = Vec<ListedConversation>;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        // `Right::OwnerOrAdmin` lets an admin list the private conversations of another user.
        // Only the gateways prevent that: they always send the caller's own name.
        Some(if caller == Some(&self.user) { Right::Read } else { Right::OwnerOrAdmin(&self.user) })
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Vec<ListedConversation>, Failure> {
        let names = scan::filtered(candidates::joined(store, &self.user)?, |name| reader.is_granted(store, name))?;
        Ok(describe(store, &self.user, names)?)
    }
}

fn describe(store: &Overlay<'_>, user: &UserName, names: Vec<ChannelName>) -> Result<Vec<ListedConversation>> {
    if names.is_empty() {
        return Ok(Vec::new());
    }

    heads::read_ahead(store, names.iter())?;
    let mut all = candidates::named(store, user, names)?;
    candidates::read_positions(store, user, &mut all)?;
    all.iter().filter_map(|candidate| describe_one(store, user, candidate).transpose()).collect()
}

/// `None` for a channel that is deleted, or was removed before cluster version 10. Both stay in the user's list.
pub(crate) fn describe_one(
    store: &Overlay<'_>,
    user: &UserName,
    candidate: &Candidate,
) -> Result<Option<ListedConversation>> {
    let Some(head) = Head::of(store, &candidate.channel)? else { return Ok(None) };
    let newest = head.newest_shown(store)?;
    let mentions = count_mentions(store, user, candidate)?;

    let Head { channel, details, attributes, members, .. } = head;
    let conversation = Conversation { channel, details, members, newest, read: candidate.read, mentions };
    Ok(Some(ListedConversation { conversation, attributes }))
}

fn count_mentions(store: &Overlay<'_>, user: &UserName, candidate: &Candidate) -> Result<u32> {
    if !candidate.has_later_mention() {
        return Ok(0);
    }

    let Candidate { channel, mentioned, read, .. } = candidate;
    let own = mentions::count_unread(store.kv(), user, channel, *read)?;
    mentions::add_unread_of_groups(store, user, channel, mentioned.groups.as_slice(), *read, own)
}

/// Sorts the unread conversations first, and then the one with the newest message.
pub fn activity_order(newest: Option<Timestamp>, read: Option<Timestamp>) -> (bool, Reverse<Option<Timestamp>>) {
    (newest <= read, Reverse(newest))
}

/// The first conversations of `ReadJoined` by [`activity_order`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadMostActive {
    pub user: UserName,
    pub count: usize,
}

impl Read for ReadMostActive {
    type Output = Vec<ListedConversation>;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Vec<ListedConversation>, Failure> {
        let mut all = candidates::named(store, &self.user, candidates::joined(store, &self.user)?)?;
        candidates::read_positions(store, &self.user, &mut all)?;

        let mut sorted = Vec::with_capacity(all.len());
        for one in &all {
            sorted.push((activity_order(threads::recall_newest(store, &one.channel)?, one.read), one));
        }
        sorted.sort_by_key(|(order, _)| *order);

        let mut listed = Vec::new();
        for (_, one) in sorted {
            if listed.len() == self.count {
                break;
            }
            if reader.is_granted(store, &one.channel)? {
                listed.extend(describe_one(store, &self.user, one)?);
            }
        }
        Ok(listed)
    }
}

/// The keys of the conversations that a user is in.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadMemberships {
    pub user: UserName,
}

impl Read for ReadMemberships {
    type Output = Vec<ChannelName>;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<ChannelName>, Failure> {
        Ok(scan::filtered(candidates::joined(store, &self.user)?, |name| Ok(!restrictions::is_deleted(store, name)?))?)
    }
}

/// When a user joined each of these conversations, or 0 if that is unknown. Leaves out those that the user is not in.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadJoinTimes {
    pub user: UserName,
    pub channels: BTreeSet<ChannelName>,
}

impl Read for ReadJoinTimes {
    type Output = BTreeMap<ChannelName, Timestamp>;

    const COST: Cost = Cost::Page;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let mut times = BTreeMap::new();
        for channel in &self.channels {
            // A removed conversation keeps its members, but is in nobody's list.
            if store.has(&keys::joined(&self.user, channel))? {
                times.extend(memberships::joined_at(store, channel, &self.user)?.map(|at| (channel.clone(), at)));
            }
        }
        Ok(times)
    }
}

/// A kind of conversation. Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum JoinedFilter {
    All,
    /// Direct conversations, and the channels that began as private ones.
    Private,
    Direct,
    PrivateChannels,
    /// The private channels whose title is this one in lower case.
    Titled(Box<str>),
}

impl JoinedFilter {
    fn admits(&self, name: &ChannelName, details: &Details) -> bool {
        match self {
            Self::All => true,
            Self::Private => name.is_generated(),
            Self::Direct => name.is_direct(),
            Self::PrivateChannels => name.is_generated() && !name.is_direct(),
            Self::Titled(title) => {
                Self::PrivateChannels.admits(name, details)
                    && details.title.as_ref().is_some_and(|own| own.as_str().to_lowercase() == **title)
            }
        }
    }
}

/// A page of `ReadJoined`, by key. It has one more than `limit` if another page follows.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadJoinedPage {
    pub user: UserName,
    pub filter: JoinedFilter,
    pub after: Option<ChannelName>,
    pub limit: u32,
}

impl ReadJoinedPage {
    fn count(&self) -> usize {
        (self.limit as usize).min(JOINED_MAX) + 1
    }

    fn range(&self) -> KeyRange {
        let KeyRange { from, to } = match self.filter {
            JoinedFilter::All => keys::all_joined(&self.user),
            JoinedFilter::Private => keys::joined_by_letter(&self.user, b'D'..=b'G'),
            JoinedFilter::Direct => keys::joined_by_letter(&self.user, b'D'..=b'D'),
            JoinedFilter::PrivateChannels | JoinedFilter::Titled(_) => keys::joined_by_letter(&self.user, b'G'..=b'G'),
        };
        let after = self.after.as_ref().map(|after| KeyRange::after(&keys::joined(&self.user, after)).from);
        KeyRange { from: from.max(after.unwrap_or_default()), to }
    }
}

impl Read for ReadJoinedPage {
    type Output = Vec<ListedConversation>;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Vec<ListedConversation>, Failure> {
        let mut range = self.range();
        let mut listed = Vec::new();
        // The filter can leave a page short. So can a channel that was removed before cluster version 10.
        while let wanted @ 1.. = self.count() - listed.len() {
            let names = memberships::listed(store.kv(), &range, wanted)?;
            let mut kept = Vec::new();
            let last = names.get(wanted - 1).map(|last| keys::joined(&self.user, last));
            for name in scan::filtered(names, |name| reader.is_granted(store, name))? {
                let is_decided = !matches!(self.filter, JoinedFilter::Titled(_));
                kept.extend(
                    (is_decided || self.filter.admits(&name, &conversations::details(store, &name)?)).then_some(name),
                );
            }
            listed.extend(describe(store, &self.user, kept)?);
            let Some(last) = last else { break };
            range.from = KeyRange::after(&last).from;
        }
        Ok(listed)
    }
}
