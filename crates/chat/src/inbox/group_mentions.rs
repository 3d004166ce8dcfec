//! The mentions of groups. A mention costs two records, whatever the size of the group.
//!
//! It counts for the members who had joined before it, and who may read the message. Each read of an inbox merges the
//! records of the user's groups. A hidden reply outlasts the conversation's read position, so a member follows its thread
//! from the moment at which that position passes it.

use super::{follows, keys, senders};
use crate::request::context::Context;
use crate::request::reach;
use crate::table::keys::{LAST_OF_VERSION_11, id_of, last_group_mention};
use crate::table::kv::{Direction, Result};
use crate::table::overlay::{Overlay, encode};
use crate::table::{notes, scan};
use crate::types::model::MessageKey;
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::time::Timestamp;
use crate::{accounts, groups};
use serde::{Deserialize, Serialize};

/// The most mentions of one group that a move of a read position, or a count, examines.
const EXAMINED_MAX: usize = 200;

/// A group of a user, and the time at which the user joined it.
pub(crate) type Joined = (UserName, Timestamp);

#[derive(Serialize, Deserialize)]
struct Mentioned {
    sender: UserName,
    groups: Vec<UserName>,
}

/// Lets the caller's message mention the groups among these handles. A guest's message mentions none.
pub(crate) fn set(
    context: &mut Context<'_, '_, '_>,
    (channel, id): (&ChannelName, Timestamp),
    handles: &[UserName],
) -> Result<()> {
    remove(context.store, (channel, id))?;
    let mut found = Vec::new();
    for handle in handles {
        if let Some(group) = groups::key_of(context.store, handle)?
            && accounts::find(context.store, handle)?.is_none()
            && !found.contains(&group)
        {
            found.push(group);
        }
    }
    if !found.is_empty() && !reach::is_guest(context.store, context.user)? {
        let sender = senders::of_own(context, (channel, id))?;
        put(context.store, (channel, id), &Mentioned { sender, groups: found });
        if !context.replays(OldRule::NoReadRevisions) {
            raise_last(context.store, (channel, id))?;
        }
    }
    Ok(())
}

fn put(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>, mentioned: &Mentioned) {
    for group in &mentioned.groups {
        store.put(keys::of_group(group, channel).key(id), Vec::new());
    }
    store.put(keys::groups_of(id), encode(mentioned));
}

/// The record never decreases, although an edit can add a mention to an older message.
fn raise_last(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>) -> Result<()> {
    let last = last_group_mention(channel);
    if store.read::<Timestamp>(&last)? < Some(id) {
        store.put(last, encode(&id));
    }
    Ok(())
}

pub(super) fn relocate(store: &mut Overlay<'_>, from: MessageKey<'_>, to: MessageKey<'_>) -> Result<()> {
    let Some(mentioned) = store.read(&keys::groups_of(from.1))? else { return Ok(()) };
    remove(store, from)?;
    put(store, to, &mentioned);
    raise_last(store, to)
}

pub(super) fn remove(store: &mut Overlay<'_>, (channel, id): (&ChannelName, Timestamp)) -> Result<()> {
    if let Some(Mentioned { groups, .. }) = store.read(&keys::groups_of(id))? {
        groups.iter().for_each(|group| store.delete(keys::of_group(group, channel).key(id)));
        store.delete(keys::groups_of(id));
    }
    Ok(())
}

/// The keys of the groups that a message mentions.
pub(crate) fn named_by(store: &Overlay<'_>, id: Timestamp) -> Result<Vec<UserName>> {
    Ok(store.read::<Mentioned>(&keys::groups_of(id))?.map(|mentioned| mentioned.groups).unwrap_or_default())
}

/// Does not check that the user may read the message.
pub(crate) fn reaches(store: &Overlay<'_>, user: &UserName, id: Timestamp) -> Result<bool> {
    let mentioned = store.read::<Mentioned>(&keys::groups_of(id))?.filter(|mentioned| mentioned.sender != *user);
    for group in mentioned.iter().flat_map(|mentioned| &mentioned.groups) {
        if groups::joined_at(store, group, user)?.is_some_and(|joined_at| joined_at < id) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The newest messages between two ids, both exclusive, that mention the user through one of these groups.
pub(crate) fn between(
    store: &Overlay<'_>,
    user: &UserName,
    channel: &ChannelName,
    groups: &[Joined],
    (after, before): (Option<Timestamp>, Option<Timestamp>),
) -> Result<Vec<Timestamp>> {
    let mut ids = Vec::new();
    for (group, joined_at) in groups {
        let range = keys::of_group(group, channel).range(&keys::between(after.max(Some(*joined_at)), before));
        for id in scan::take(store.kv(), &range, (EXAMINED_MAX, Direction::Forward), |key, _| id_of(key))? {
            ids.extend(reaches(store, user, id)?.then_some(id));
        }
    }
    ids.sort();
    ids.dedup();
    Ok(ids)
}

/// False only if no message after this one mentions a group. It saves a read position the scans of `follow_passed_replies`.
pub(crate) fn may_exist_after(store: &Overlay<'_>, channel: &ChannelName, after: Option<Timestamp>) -> Result<bool> {
    let after = after.unwrap_or_default();
    let is_recorded = store.read::<Timestamp>(LAST_OF_VERSION_11)?.is_some_and(|last| last <= after);
    Ok(!is_recorded || store.read::<Timestamp>(&last_group_mention(channel))? > Some(after))
}

/// Runs when a conversation's position moves from `from` to `to`.
pub(crate) fn follow_passed_replies(
    store: &mut Overlay<'_>,
    user: &UserName,
    channel: &ChannelName,
    (from, to): (Option<Timestamp>, Timestamp),
) -> Result<()> {
    let bounds = (from, to.0.checked_add(1).map(Timestamp));
    for id in between(store, user, channel, &groups::of_user(store, user)?, bounds)? {
        let Some((thread, false)) = notes::thread(&notes::of(store, channel, id)?) else { continue };
        let follow = follows::of(store, user, thread)?;
        if !follow.covers(id) && follow.new_after().is_none_or(|after| after >= id) {
            follows::wake(store, user, (channel, thread), id.max(follow.active_at))?;
            follows::change(store, user, thread, |follow| follow.after = Some(Timestamp(id.0 - 1)))?;
            follows::settle(store, user, (channel, thread))?;
        }
    }
    Ok(())
}
