//! Finds the threads with unread replies in a user's conversations, whether the user follows them or not.
//!
//! A user has no position in most threads. So a hidden reply is unread while it lies behind the user's position in its
//! conversation, and behind that in its thread. Unlike an item of the inbox, it notifies nobody.

use super::candidates;
use super::choices::Level;
use super::follows;
use super::keys::between;
use super::marks;
use crate::request::read::{Cost, Read, Reader};
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::{Direction, Result};
use crate::table::overlay::Overlay;
use crate::table::{keys, notes, scan};
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A read looks at this many of a conversation's newest hidden replies behind the user's position.
const REPLIES_MAX: usize = 500;
/// After this many replies, a read leaves out the further conversations.
const ALL_REPLIES_MAX: usize = 10_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnreadThread {
    pub channel: ChannelName,
    pub thread: Timestamp,
    /// The oldest and the newest unread reply.
    pub first: Timestamp,
    pub last: Timestamp,
    pub count: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnreadThreads {
    /// By conversation, and then by the id of the thread.
    pub threads: Vec<UnreadThread>,
    /// Whether a limit has ended the read.
    pub has_more: bool,
}

/// Leaves out muted conversations, and replies that are the user's own, done, deleted or imported.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadUnreadThreads {
    pub user: UserName,
}

/// The thread of a hidden reply, if that reply is unread there.
fn unread_in(store: &Overlay<'_>, user: &UserName, channel: &ChannelName, id: Timestamp) -> Result<Option<Timestamp>> {
    let notes = notes::of(store, channel, id)?;
    let Some((thread, _)) = notes::thread(&notes) else { return Ok(None) };

    let is_unread = !notes::is_deleted(&notes)
        && follows::is_foreign_reply(store, user, (channel, thread), id)?
        && !follows::of(store, user, thread)?.covers(id)
        && !marks::is_done(store, user, id)?;
    Ok(is_unread.then_some(thread))
}

impl Read for ReadUnreadThreads {
    type Output = UnreadThreads;

    const COST: Cost = Cost::Inbox;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<UnreadThreads, Failure> {
        let user = &self.user;
        let mut joined = candidates::all(store, user)?;
        joined.retain(|one| one.is_joined);
        candidates::read_positions(store, user, &mut joined)?;

        let (mut found, mut work_left) = (UnreadThreads::default(), ALL_REPLIES_MAX);
        for (one, choice) in joined.iter().zip(candidates::choices(store, user, &joined)?) {
            if choice.is_some_and(|choice| choice.level == Level::Mute)
                || restrictions::is_deleted(store, &one.channel)?
            {
                continue;
            }

            let limit = work_left.min(REPLIES_MAX);
            let range = keys::all_hidden(&one.channel, &between(one.read, None));
            let mut ids = scan::take(store.kv(), &range, (limit + 1, Direction::Forward), |key, _| keys::id_of(key))?;
            found.has_more |= ids.len() > limit;
            ids.truncate(limit);
            work_left -= ids.len();

            let mut threads = BTreeMap::new();
            for id in ids {
                if let Some(thread) = unread_in(store, user, &one.channel, id)? {
                    let new = || UnreadThread { channel: one.channel.clone(), thread, first: id, last: id, count: 0 };
                    let unread = threads.entry(thread).or_insert_with(new);
                    unread.first = id;
                    unread.count += 1;
                }
            }
            found.threads.extend(threads.into_values());
        }
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use super::{REPLIES_MAX, ReadUnreadThreads};
    use crate::inbox::tests::team;
    use crate::testing::prelude::*;

    /// The thread, its first and last unread reply, and their number.
    fn unread(cluster: &Cluster) -> Vec<(Timestamp, Timestamp, Timestamp, u32)> {
        let found = cluster.read("bob", ReadUnreadThreads { user: user("bob") }).expect("an answer");
        found.threads.into_iter().map(|one| (one.thread, one.first, one.last, one.count)).collect()
    }

    /// Bob has read the first message of Ada's thread, which he does not follow.
    fn with_old_thread() -> (Cluster, Timestamp) {
        let mut cluster = team(14);
        let thread = cluster.posts_text("ada", "Which cover?");
        cluster.reads_general("bob", thread);
        (cluster, thread)
    }

    #[test]
    fn replies_in_an_old_thread_are_unread_until_either_position_passes_them() {
        let (mut cluster, thread) = with_old_thread();
        let [one, two, three] = ["one", "two", "three"].map(|words| cluster.replies("eve", thread, words));
        assert_eq!(unread(&cluster), [(thread, one, three, 3)]);

        cluster.by("bob", MarkThreadRead { thread, id: one }).expect("marked");
        assert_eq!(unread(&cluster), [(thread, two, three, 2)]);

        cluster.reads_general("bob", two);
        assert_eq!(unread(&cluster), [(thread, three, three, 1)]);
    }

    #[test]
    fn own_and_deleted_replies_are_not_unread() {
        let (mut cluster, thread) = with_old_thread();
        cluster.replies("bob", thread, "mine");
        let id = cluster.replies("eve", thread, "regretted");
        cluster.by("eve", DeleteMessage { id }).expect("deleted");
        assert_eq!(unread(&cluster), []);
    }

    #[test]
    fn a_muted_or_left_conversation_has_no_unread_threads() {
        let (mut cluster, thread) = with_old_thread();
        cluster.replies("eve", thread, "one");
        cluster.chooses("bob", Level::Mute);
        assert_eq!(unread(&cluster), []);

        cluster.chooses("bob", Level::Mentions);
        cluster.by("bob", RemoveMember { channel: channel("general"), member: user("bob") }).expect("left");
        assert_eq!(unread(&cluster), []);
    }

    #[test]
    fn a_long_backlog_is_cut_before_its_newest_replies() {
        let (mut cluster, thread) = with_old_thread();
        let ids = Vec::from_iter((0..=REPLIES_MAX).map(|_| cluster.replies("eve", thread, "more")));
        let found = cluster.read("bob", ReadUnreadThreads { user: user("bob") }).expect("an answer");
        assert_eq!((found.has_more, found.threads[0].first, found.threads[0].last), (true, ids[1], ids[REPLIES_MAX]));
    }

    #[test]
    fn nobody_reads_the_unread_threads_of_another_user() {
        let (cluster, _) = with_old_thread();
        assert!(cluster.read("eve", ReadUnreadThreads { user: user("bob") }).is_err());
    }
}
