//! The followers of a thread, and how far each one has read it.
//!
//! A followed thread is either *watched* or *resting*. A read of the inbox visits only the user's watched threads. A
//! follower who has nothing new rests in the thread's own record, and the next reply wakes all who rest there. So a
//! user can follow any number of threads, and a reply still writes a bounded number of records.

use super::keys::{self, between};
use super::marks;
use crate::table::keys::{id_of, replies, reply};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, notes};
use crate::types::model::MessageKey;
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Further followers of a thread stay watched.
pub(super) const RESTING_MAX: usize = 100;
/// A follower with more replies behind the read position stays watched, also if none of them is new.
const CHECKED_MAX: usize = 100;

#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Follow {
    /// Later replies count. `None` if the user does not follow.
    pub(super) after: Option<Timestamp>,
    pub(super) read: Timestamp,
    /// When the user last unfollowed. This dismisses all earlier replies.
    pub(super) ended_at: Timestamp,
    /// When the user began to follow, replied, or was woken.
    pub(super) active_at: Timestamp,
}

impl Follow {
    pub(crate) fn covers(&self, id: Timestamp) -> bool {
        id <= self.read.max(self.ended_at)
    }

    /// The id behind which replies can be new.
    pub(super) fn new_after(&self) -> Option<Timestamp> {
        self.after.map(|after| after.max(self.read))
    }
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Followers {
    /// Whether the people who were there before the first reply of cluster version 10 follow.
    pub(super) is_set_up: bool,
    pub(super) resting: Vec<UserName>,
}

pub(crate) fn of(store: &Overlay<'_>, user: &UserName, thread: Timestamp) -> Result<Follow> {
    Ok(store.read(&keys::follows(user).key(thread))?.unwrap_or_default())
}

pub(super) fn change(
    store: &mut Overlay<'_>,
    user: &UserName,
    thread: Timestamp,
    change: impl FnOnce(&mut Follow),
) -> Result<()> {
    let mut follow = of(store, user, thread)?;
    if follow.after.is_some() {
        store.delete(keys::activity(user).key(follow.active_at));
    } else {
        store.put(keys::participants(thread).key(user), Vec::new());
    }
    change(&mut follow);
    if follow.after.is_some() {
        store.put(keys::activity(user).key(follow.active_at), encode(&thread));
    }
    store.put(keys::follows(user).key(thread), encode(&follow));
    Ok(())
}

/// Lets the user follow from the operation `at` on, or go on following. The thread is then watched.
pub(super) fn wake(
    store: &mut Overlay<'_>,
    user: &UserName,
    (channel, thread): MessageKey<'_>,
    at: Timestamp,
) -> Result<()> {
    store.delete(keys::watched(user, channel).key(of(store, user, thread)?.active_at));
    store.put(keys::watched(user, channel).key(at), encode(&thread));
    change(store, user, thread, |follow| {
        follow.after.get_or_insert(Timestamp(at.0.saturating_sub(1)));
        follow.active_at = at;
    })
}

/// Decides again whether the thread is watched for this user.
pub(super) fn settle(store: &mut Overlay<'_>, user: &UserName, (channel, thread): MessageKey<'_>) -> Result<()> {
    let mut followers: Followers = store.read(&keys::followers(thread))?.unwrap_or_default();
    followers.resting.retain(|other| other != user);
    let (follow, mut is_watched) = (of(store, user, thread)?, false);
    if let Some(after) = follow.new_after() {
        is_watched = followers.resting.len() >= RESTING_MAX || may_have_news(store, user, (channel, thread), after)?;
        followers.resting.extend((!is_watched).then(|| user.clone()));
    }
    store.set(keys::watched(user, channel).key(follow.active_at), is_watched.then(|| encode(&thread)));
    store.put(keys::followers(thread), encode(&followers));
    Ok(())
}

/// After the deletion of a thread's newest reply, lets the followers rest who have no other reply to read.
pub(super) fn withdraw(store: &mut Overlay<'_>, (channel, thread): MessageKey<'_>, id: Timestamp) -> Result<()> {
    let last = store.first_pairs(&replies(channel, thread, &between(None, None)), 2)?;
    let last = last.keys().map(|key| id_of(key)).collect::<Result<Vec<_>>>()?;
    if last.first() != Some(&id) {
        return Ok(());
    }
    let participants = keys::participants(thread);
    for key in store.first_pairs(&participants.range(None), RESTING_MAX)?.keys() {
        let user = participants.user_of(key)?;
        if of(store, &user, thread)?.new_after() >= last.get(1).copied() {
            settle(store, &user, (channel, thread))?;
        }
    }
    Ok(())
}

fn may_have_news(
    store: &Overlay<'_>,
    user: &UserName,
    (channel, thread): MessageKey<'_>,
    after: Timestamp,
) -> Result<bool> {
    let later = store.first_pairs(&replies(channel, thread, &between(Some(after), None)), CHECKED_MAX + 1)?;
    for key in later.keys() {
        let id = id_of(key)?;
        if is_foreign_reply(store, user, (channel, thread), id)?
            && !marks::is_done(store, user, id)?
            && !notes::is_deleted(&notes::of(store, channel, id)?)
        {
            return Ok(true);
        }
    }
    Ok(later.len() > CHECKED_MAX)
}

/// Puts the sender into the thread's index. Imported replies and those of earlier cluster versions have none.
pub(super) fn sign_reply(store: &mut Overlay<'_>, sender: &UserName, (channel, thread): MessageKey<'_>, id: Timestamp) {
    store.put(reply(channel, thread, id), sender.as_str().into());
}

/// Whether another user has signed this reply.
pub(super) fn is_foreign_reply(
    store: &Overlay<'_>,
    user: &UserName,
    (channel, thread): MessageKey<'_>,
    id: Timestamp,
) -> Result<bool> {
    let sender = store.get(&reply(channel, thread, id))?.unwrap_or_default();
    Ok(!sender.is_empty() && sender != user.as_str().as_bytes())
}

/// Removes the records of a thread once its last message has gone. `removed` is the one that goes now.
pub(super) fn forget(store: &mut Overlay<'_>, (channel, thread): MessageKey<'_>, removed: Timestamp) -> Result<()> {
    if !store.has(&keys::followers(thread))?
        || !store.first_pairs(&replies(channel, thread, &between(None, None)), 1)?.is_empty()
        || (removed != thread && blocks::find_block(store, thread)?.is_some())
    {
        return Ok(());
    }
    let participants = keys::participants(thread);
    for key in store.pairs(&participants.range(None))?.into_keys() {
        let user = participants.user_of(&key)?;
        let active_at = of(store, &user, thread)?.active_at;
        store.delete(keys::activity(&user).key(active_at));
        store.delete(keys::follows(&user).key(thread));
        store.delete(keys::watched(&user, channel).key(active_at));
        store.delete(key);
    }
    store.delete(keys::followers(thread));
    Ok(())
}
