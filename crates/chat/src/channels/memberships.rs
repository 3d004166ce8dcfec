//! The members of conversations, and how many conversations a user can have.
//!
//! - Each membership has two records: one by channel, one by user. No record grows with the number of members.
//! - The records by user are the user's *list*. Reads of the list cost time, so other users cannot lengthen it at will.
//! - The limits refuse only new memberships. Operators and imports are not limited.

use crate::request::context::Context;
use crate::table::counts::Count;
use crate::table::failure::{Failure, require};
use crate::table::kv::{Direction, KeyRange, ReadKv, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::{keys, scan};
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// How many conversations a user can have. A list shows no more.
pub const JOINED_MAX: usize = 10_000;
/// Others cannot add a user who has this many private or public channels to another one of that kind. Nobody can leave
/// a direct conversation, so for those the limit counts for each user who begins them.
pub const ADDED_MAX: usize = 1_000;
/// Beyond `ADDED_MAX`, each user can still add that user to this many channels. So nobody fills a list for the others.
pub(crate) const RESERVE: u32 = 50;

/// The length of a user's list, by kind.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
struct Counts {
    public: usize,
    private: usize,
    direct: usize,
}

impl Counts {
    fn of_kind(&mut self, channel: &ChannelName) -> &mut usize {
        match (channel.is_generated(), channel.is_direct()) {
            (_, true) => &mut self.direct,
            (true, false) => &mut self.private,
            (false, false) => &mut self.public,
        }
    }
}

/// Reads the stored counts. Without them, counts the list.
fn counts(store: &Overlay<'_>, user: &UserName) -> Result<Counts> {
    if let Some(counts) = store.read(&keys::membership_counts(user))? {
        return Ok(counts);
    }
    let mut counts = Counts::default();
    for key in store.first_pairs(&keys::all_joined(user), JOINED_MAX)?.keys() {
        *counts.of_kind(&keys::name_of(key, 2, ChannelName::new)?) += 1;
    }
    Ok(counts)
}

/// Stores the user's counts, so that later checks need no scan.
pub(crate) fn keep_counts(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    let counts = counts(store, user)?;
    store.put(keys::membership_counts(user), encode(&counts));
    Ok(())
}

/// Refuses a membership that does not fit into the user's list. `by` is the user who adds this one.
pub(crate) fn require_space(
    store: &Overlay<'_>,
    channel: &ChannelName,
    user: &UserName,
    by: &UserName,
    version: u16,
) -> Result<(), Failure> {
    if has_space(store, channel, user, by)? {
        return Ok(());
    }

    let has_reserve = !OldRule::NoUserQuotas.holds_in(version)
        && !channel.is_direct()
        && used_reserve(user, by).get(store)? < RESERVE;
    require(has_reserve && has_space(store, channel, user, user)?, Refusal::TooManyConversations(user.clone()))
}

fn used_reserve(user: &UserName, by: &UserName) -> Count {
    Count::of(&format!("reserve of {user}"), by.as_str())
}

/// Runs before the caller adds this user. Counts the membership if it needs the caller's reserve.
pub(crate) fn count_reserve(context: &mut Context<'_, '_, '_>, channel: &ChannelName, user: &UserName) -> Result<()> {
    if !context.replays(OldRule::NoUserQuotas) && !has_space(context.store, channel, user, context.user)? {
        used_reserve(user, context.user).add(context.store, 1)?;
    }
    Ok(())
}

fn has_space(store: &Overlay<'_>, channel: &ChannelName, user: &UserName, by: &UserName) -> Result<bool> {
    if store.has(&keys::joined(user, channel))? {
        return Ok(true);
    }
    let Counts { public, private, direct } = counts(store, user)?;
    let imposed = match (by == user, channel.is_direct()) {
        (true, _) => 0,
        (false, true) => begun(store, user, by)?,
        (false, false) if channel.is_generated() => private,
        (false, false) => public,
    };
    Ok(public + private + direct < JOINED_MAX && imposed < ADDED_MAX)
}

fn begun(store: &Overlay<'_>, user: &UserName, by: &UserName) -> Result<usize> {
    Ok(store.read(&keys::groups_begun(user, by))?.unwrap_or_default())
}

/// Counts a direct conversation of three or more that `by` has begun with this user.
pub(crate) fn count_group(store: &mut Overlay<'_>, user: &UserName, by: &UserName) -> Result<()> {
    let count = begun(store, user, by)? + 1;
    store.put(keys::groups_begun(user, by), encode(&count));
    Ok(())
}

/// Puts a conversation into a user's list, or takes it out.
fn set_listed(store: &mut Overlay<'_>, channel: &ChannelName, user: &UserName, is_listed: bool) -> Result<()> {
    let key = keys::joined(user, channel);
    let counts_key = keys::membership_counts(user);
    if let Some(mut counts) = store.read::<Counts>(&counts_key)?
        && store.has(&key)? != is_listed
    {
        let count = counts.of_kind(channel);
        *count = if is_listed { *count + 1 } else { count.saturating_sub(1) };
        store.put(counts_key, encode(&counts));
    }
    store.set(key, is_listed.then(Vec::new));
    Ok(())
}

/// All members by name, with the changes of the current entry.
pub(crate) fn all_members(store: &Overlay<'_>, channel: &ChannelName) -> Result<Vec<UserName>> {
    store.pairs(&keys::members(channel, None))?.keys().map(|key| keys::member_of(key)).collect()
}

/// Takes a removed conversation out of the lists of its members.
pub(crate) fn unlist_for_all(store: &mut Overlay<'_>, channel: &ChannelName) -> Result<()> {
    for member in all_members(store, channel)? {
        set_listed(store, channel, &member, false)?;
    }
    Ok(())
}

/// Puts a conversation that `by` restores back into the lists of its members. A member who is at the limit leaves it.
pub(crate) fn relist_for_all(store: &mut Overlay<'_>, channel: &ChannelName, by: &UserName) -> Result<()> {
    for member in all_members(store, channel)? {
        if has_space(store, channel, &member, by)? {
            set_listed(store, channel, &member, true)?;
        } else {
            remove_member(store, channel, &member)?;
        }
    }
    Ok(())
}

pub(crate) fn add_member(store: &mut Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<()> {
    store.put(keys::member(channel, user), Vec::new());
    set_listed(store, channel, user, true)
}

pub(crate) fn remove_member(store: &mut Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<()> {
    store.delete(keys::member(channel, user));
    set_listed(store, channel, user, false)
}

/// When the user became a member, or 0 if that is unknown. `None` if the user is no member.
pub(crate) fn joined_at(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<Option<Timestamp>> {
    let key = keys::member(channel, user);
    store.get(&key)?.map(|record| if record.is_empty() { Ok(Timestamp(0)) } else { decode(&key, &record) }).transpose()
}

/// A part of a user's list, by key.
pub(crate) fn listed(kv: &dyn ReadKv, part: &KeyRange, limit: usize) -> Result<Vec<ChannelName>> {
    scan::take(kv, part, (limit, Direction::Forward), |key, _| keys::name_of(key, 2, ChannelName::new))
}

/// Up to `JOINED_MAX` private conversations of a user.
pub(crate) fn private_of(kv: &dyn ReadKv, user: &UserName) -> Result<Vec<ChannelName>> {
    listed(kv, &keys::joined_by_letter(user, b'D'..=b'G'), JOINED_MAX)
}
