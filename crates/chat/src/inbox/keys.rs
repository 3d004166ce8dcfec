//! The keys of the inbox. All begin with `N`. A thread is named by the id of its first message.
//!
//! | key | value |
//! | --- | --- |
//! | `a` channel, id | the `Call` of a message for all members: a direct one, or one with `@channel` |
//! | `b` id, key | nothing: this key of the kind `d`, `e`, `q`, `r`, `s`, `w` or `x` goes with the message |
//! | `c` user, channel | the user's `Choice` |
//! | `d` user, id | the user is done with the message; the value is its former record `e`, if any |
//! | `e` user, id | a `Pending` mention |
//! | `f` user, thread | the user's `Follow` |
//! | `g` thread, user | nothing: the user has a record `f` |
//! | `j` user, channel | the `Addition` of the user to the channel, until the user has seen it |
//! | `l` channel, user | nothing: the user has chosen all messages |
//! | `m` group, channel, id | nothing: the message mentions the group |
//! | `n` id | the author of the message, and the groups that it mentions |
//! | `o` user, time | a followed thread, under the time of its last activity |
//! | `q` user, id | when the user's reminder of the message has fired |
//! | `r` user, id | when the user's reminder of the message is due |
//! | `s` user, id | nothing: the user has saved the message |
//! | `t` thread | the thread's `Followers` |
//! | `u` user, channel, time | a watched thread, under the time of its last activity |
//! | `v` channel | the users who follow all its threads |
//! | `w` user, time | a message of the user, under the time of its last reaction by somebody else |
//! | `x` user, id | that time |

use crate::table::family::Family;
use crate::table::keys::{compose, ids, name_of, under};
use crate::table::kv::{Direction, KeyRange, ReadKv, Result};
use crate::table::overlay::damaged;
use crate::table::scan;
use crate::types::model::Page;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;

/// The records of one kind and one owner, newest first.
pub(super) struct List(Vec<u8>);

impl List {
    fn of(kind: &str, owner: &str) -> Self {
        Self(compose(Family::Inbox, &[kind, owner], None))
    }

    pub(super) fn key(mut self, id: Timestamp) -> Vec<u8> {
        self.0.extend((!id.0).to_be_bytes());
        self.0
    }

    pub(super) fn range(self, page: &Page) -> KeyRange {
        ids(self.0, page)
    }

    pub(super) fn all(self) -> KeyRange {
        under(&self.0, None)
    }
}

/// The bounds of a scan, newest first. Both are exclusive.
pub(super) fn between(after: Option<Timestamp>, before: Option<Timestamp>) -> Page {
    Page { limit: 0, before, after, ascending: false }
}

pub(super) fn for_all(channel: &ChannelName) -> List {
    List::of("a", channel.as_str())
}

pub(super) fn done(user: &UserName) -> List {
    List::of("d", user.as_str())
}

pub(super) fn pending(user: &UserName) -> List {
    List::of("e", user.as_str())
}

pub(super) fn follows(user: &UserName) -> List {
    List::of("f", user.as_str())
}

pub(super) fn activity(user: &UserName) -> List {
    List::of("o", user.as_str())
}

pub(super) fn reminded(user: &UserName) -> List {
    List::of("q", user.as_str())
}

pub(super) fn reminders(user: &UserName) -> List {
    List::of("r", user.as_str())
}

pub(super) fn saved(user: &UserName) -> List {
    List::of("s", user.as_str())
}

pub(super) fn reacted(user: &UserName) -> List {
    List::of("w", user.as_str())
}

pub(super) fn reacted_at(user: &UserName) -> List {
    List::of("x", user.as_str())
}

pub(super) fn watched(user: &UserName, channel: &ChannelName) -> List {
    List(compose(Family::Inbox, &["u", user.as_str(), channel.as_str()], None))
}

/// The next conversation in which the user watches a thread.
pub(super) fn next_watched(
    kv: &dyn ReadKv,
    user: &UserName,
    after: Option<&ChannelName>,
) -> Result<Option<ChannelName>> {
    let last = after.map(|last| watched(user, last).key(Timestamp(0)));
    let rest = under(&compose(Family::Inbox, &["u", user.as_str()], None), last);
    let names = |key: &[u8]| key.len().saturating_sub(size_of::<u64>());
    scan::first(kv, &rest, Direction::Forward, |key, _| name_of(&key[..names(key)], 2, ChannelName::new))
}

pub(super) fn of_group(group: &UserName, channel: &ChannelName) -> List {
    List(compose(Family::Inbox, &["m", group.as_str(), channel.as_str()], None))
}

pub(super) fn all_of_group(group: &UserName) -> KeyRange {
    List::of("m", group.as_str()).all()
}

pub(super) fn groups_of(id: Timestamp) -> Vec<u8> {
    compose(Family::Inbox, &["n"], Some(id.0))
}

pub(super) fn choice(user: &UserName, channel: &ChannelName) -> Vec<u8> {
    compose(Family::Inbox, &["c", user.as_str(), channel.as_str()], None)
}

pub(super) fn all_choices(user: &UserName) -> KeyRange {
    List::of("c", user.as_str()).all()
}

pub(super) fn addition(user: &UserName, channel: &ChannelName) -> Vec<u8> {
    compose(Family::Inbox, &["j", user.as_str(), channel.as_str()], None)
}

pub(super) fn all_additions(user: &UserName) -> KeyRange {
    List::of("j", user.as_str()).all()
}

pub(super) fn thread_followers(channel: &ChannelName) -> Vec<u8> {
    compose(Family::Inbox, &["v", channel.as_str()], None)
}

pub(super) fn followers(thread: Timestamp) -> Vec<u8> {
    compose(Family::Inbox, &["t"], Some(thread.0))
}

/// The prefix of the records `b` of a message.
pub(super) fn links(id: Timestamp) -> Vec<u8> {
    compose(Family::Inbox, &["b"], Some(id.0))
}

/// The records of one kind that end with the name of a user.
pub(crate) struct Users(Vec<u8>);

impl Users {
    pub(crate) fn key(&self, user: &UserName) -> Vec<u8> {
        [&self.0, user.as_str().as_bytes()].concat()
    }

    pub(super) fn range(&self, after: Option<&UserName>) -> KeyRange {
        under(&self.0, after.map(|user| self.key(user)))
    }

    pub(super) fn user_of(&self, key: &[u8]) -> Result<UserName> {
        let name = String::from_utf8_lossy(key.get(self.0.len()..).unwrap_or_default());
        UserName::new(&name).map_err(|invalid| damaged(key, invalid))
    }

    pub(crate) fn users(&self, kv: &dyn ReadKv, after: Option<&UserName>, limit: usize) -> Result<Vec<UserName>> {
        scan::take(kv, &self.range(after), (limit, Direction::Forward), |key, _| self.user_of(key))
    }
}

pub(crate) fn participants(thread: Timestamp) -> Users {
    Users(compose(Family::Inbox, &["g"], Some(thread.0)))
}

pub(crate) fn listeners(channel: &ChannelName) -> Users {
    Users(compose(Family::Inbox, &["l", channel.as_str()], None))
}
