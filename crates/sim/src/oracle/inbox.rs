//! The model of promise S7: what is new for whom, at any log index.
//!
//! It has no index and no watched threads. It remembers what each user did, and judges every message for every read.

use super::{Oracle, Posted};
use crate::access::value_at;
use lockstep_chat::{
    Action, ChannelName, FollowThread, Item, Level, MarkItems, MarkThreadRead, Mentions, Reason, SetLevel, Summary,
    UserName,
};
use lockstep_protocol::feed::Change;
use lockstep_protocol::ids::{Index, Timestamp};
use std::collections::BTreeMap;

/// The values that each key has had.
#[derive(Clone, Debug)]
struct Histories<K, V>(BTreeMap<(UserName, K), Vec<(Index, V)>>);

impl<K, V> Default for Histories<K, V> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<K: Ord + Clone, V: Copy + Default> Histories<K, V> {
    fn at(&self, user: &UserName, key: &K, at: Index) -> V {
        let history = self.0.get(&(user.clone(), key.clone()));
        history.and_then(|history| value_at(history, at)).copied().unwrap_or_default()
    }

    fn change(&mut self, user: &UserName, key: &K, index: Index, change: impl FnOnce(&mut V)) {
        let mut value = self.at(user, key, index);
        change(&mut value);
        self.0.entry((user.clone(), key.clone())).or_default().push((index, value));
    }
}

#[derive(Clone, Copy, Debug, Default)]
struct InThread {
    followed_from: Option<Timestamp>,
    unfollowed_at: Option<Timestamp>,
    read: Option<Timestamp>,
}

#[derive(Clone, Copy, Debug, Default)]
struct InConversation {
    level: Level,
    chosen_at: Timestamp,
    unmuted_at: Timestamp,
    joined_at: Timestamp,
}

/// How an edit has changed a user's mention.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Edited {
    #[default]
    Not,
    Added,
    Removed,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Inboxes {
    threads: Histories<Timestamp, InThread>,
    conversations: Histories<ChannelName, InConversation>,
    done: Histories<Timestamp, bool>,
    edited: Histories<Timestamp, Edited>,
}

impl Inboxes {
    fn follow(&mut self, user: &UserName, thread: Timestamp, (index, at): (Index, Timestamp)) {
        self.threads.change(user, &thread, index, |state| state.followed_from = state.followed_from.or(Some(at)));
    }

    pub(super) fn joined(&mut self, user: &UserName, channel: &ChannelName, (index, at): (Index, Timestamp)) {
        self.conversations.change(user, channel, index, |state| state.joined_at = at);
    }

    /// Nobody is done with the placeholder of an expired message.
    pub(super) fn forget_marks(&mut self, index: Index, id: Timestamp) {
        let marks = self.done.0.iter_mut().filter(|((_, marked), _)| *marked == id);
        marks.for_each(|(_, history)| history.push((index, false)));
    }

    pub(super) fn is_done(&self, user: &UserName, id: Timestamp, at: Index) -> bool {
        self.done.at(user, &id, at)
    }

    pub(super) fn was_done_since(&self, user: &UserName, id: Timestamp, floor: Index) -> bool {
        let mut changes = self.done.0.get(&(user.clone(), id)).into_iter().flatten();
        self.is_done(user, id, floor) || changes.any(|(index, is_done)| *index > floor && *is_done)
    }

    /// After an undo, only "done" ends an answered mention.
    pub(super) fn answered(&mut self, index: Index, user: &UserName, item: &Posted) {
        let id = item.message.id;
        if !item.is_deleted(index) && self.is_named_by_post(user, item, index) {
            self.edited.change(user, &id, index, |edited| *edited = Edited::Added);
        }
        self.done.change(user, &id, index, |is_done| *is_done = true);
    }

    /// Whether the user has read the reply in its thread, or has unfollowed that thread since.
    pub(super) fn is_seen_in_thread(&self, user: &UserName, posted: &Posted, at: Index) -> bool {
        let state = posted.thread.map(|(thread, _)| self.threads.at(user, &thread, at)).unwrap_or_default();
        state.read.max(state.unfollowed_at) >= Some(posted.message.id)
    }

    /// Whether the post mentioned the user, and every edit has kept that.
    pub(super) fn is_named_by_post(&self, user: &UserName, posted: &Posted, at: Index) -> bool {
        posted.mentions.contains(user) && self.edited.at(user, &posted.message.id, at) == Edited::Not
    }

    fn is_named(&self, user: &UserName, posted: &Posted, at: Index) -> bool {
        self.is_named_by_post(user, posted, at) || self.edited.at(user, &posted.message.id, at) == Edited::Added
    }

    /// All users whom the message may name.
    fn candidates(&self, posted: &Posted) -> Vec<UserName> {
        let edited = self.edited.0.keys().filter(|(_, id)| *id == posted.message.id).map(|(user, _)| user);
        posted.mentions.iter().chain(edited).cloned().collect()
    }
}

impl Oracle {
    /// Whether a mention reaches this user.
    pub(super) fn can_be_named(&self, user: &UserName, author: &UserName, channel: &ChannelName, at: Index) -> bool {
        let is_there = !self.access.has_accounts(at) || self.access.has_account(user, at);
        user != author && is_there && self.access.sees(channel, user, at)
    }

    /// People follow a thread that they began, answered or were named in, and all threads of a direct conversation.
    /// A member can choose to follow all threads of a channel.
    pub(super) fn follow_after_reply(&mut self, index: Index, id: Timestamp) -> Option<()> {
        let reply = self.messages.get(&id)?;
        let inboxes = &self.inboxes;
        let Some((thread, _)) = reply.thread else { return Some(()) };

        let first = self.messages.get(&thread)?;
        let channel = &reply.message.channel;
        let mut people = [reply.mentions.clone(), vec![reply.message.user.clone()]].concat();
        people.extend(if channel.is_direct() { self.access.members(channel, index) } else { Vec::new() });
        people.extend(self.access.members(channel, index).into_iter().filter(|user| {
            inboxes.conversations.at(user, channel, index).level == Level::AllWithReplies
                && inboxes.threads.at(user, &thread, index).unfollowed_at.is_none()
        }));
        let mut earlier = self.messages.range(..id).map(|(_, posted)| posted);
        if !earlier.any(|posted| posted.thread.is_some_and(|(of, _)| of == thread)) {
            let named = inboxes.candidates(first).into_iter();
            let named = named.filter(|user| !first.is_deleted(index) && inboxes.is_named(user, first, index));
            let author = first.is_there(index).then(|| first.message.user.clone());
            let all = author.into_iter().chain(named);
            people.extend(all.filter(|user| inboxes.threads.at(user, &thread, index).unfollowed_at.is_none()));
        }
        people.iter().for_each(|user| self.inboxes.follow(user, thread, (index, id)));
        Some(())
    }

    pub(super) fn call_after_edit(
        &mut self,
        (index, at): (Index, Timestamp),
        id: Timestamp,
        mentions: &Mentions,
    ) -> Option<()> {
        self.messages.get_mut(&id)?.calls_everyone.push((index, mentions.is_everyone));
        let posted = self.messages.get(&id)?;
        let thread = posted.thread.map(|(thread, _)| thread).or((!posted.replies.is_empty()).then_some(id));
        for user in [self.inboxes.candidates(posted), mentions.users.clone()].concat() {
            let was_named = self.inboxes.is_named(&user, posted, index);
            let is_named = mentions.users.contains(&user);
            if was_named && !is_named {
                self.inboxes.edited.change(&user, &id, index, |edited| *edited = Edited::Removed);
            } else if is_named
                && !was_named
                && self.can_be_named(&user, &posted.message.user, &posted.message.channel, index)
            {
                self.inboxes.edited.change(&user, &id, index, |edited| *edited = Edited::Added);
                self.inboxes.done.change(&user, &id, index, |is_done| *is_done = false);
                thread.into_iter().for_each(|thread| self.inboxes.follow(&user, thread, (index, at)));
            }
        }
        Some(())
    }

    /// Applies an operation of `crates/chat/src/inbox/ops.rs`. Returns false if it is aborted.
    pub(super) fn change_inbox(&mut self, (index, at): (Index, Timestamp), user: &UserName, action: &Action) -> bool {
        let readable = |id: &Timestamp| {
            let posted = self.messages.get(id).filter(|posted| posted.is_there(index));
            posted.filter(|posted| self.access.sees(&posted.message.channel, user, index))
        };
        let thread_of = |id| readable(id).map(|posted| posted.thread.map_or(*id, |(thread, _)| thread));
        match action {
            Action::MarkThreadRead(MarkThreadRead { thread, id }) => {
                let Some(thread) = thread_of(thread) else { return false };
                self.inboxes.threads.change(user, &thread, index, |state| state.read = Some(at.min(*id)));
            }
            Action::FollowThread(FollowThread { thread, is_followed }) => {
                let Some(thread) = thread_of(thread) else { return false };
                self.inboxes.follow(user, thread, (index, at));
                if !is_followed {
                    let end = |state: &mut InThread| (state.followed_from, state.unfollowed_at) = (None, Some(at));
                    self.inboxes.threads.change(user, &thread, index, end);
                }
            }
            Action::SetLevel(SetLevel { channel, level }) => {
                if !self.has_channel(channel, index) || !self.access.sees(channel, user, index) {
                    return false;
                }
                self.inboxes.conversations.change(user, channel, index, |state| {
                    state.unmuted_at = if state.level == Level::Mute { at } else { state.unmuted_at };
                    state.chosen_at = if state.level == *level { state.chosen_at } else { at };
                    state.level = *level;
                });
            }
            Action::MarkItems(MarkItems { ids, is_on, .. }) => {
                let ids = Vec::from_iter(ids.iter().filter(|id| readable(id).is_some()));
                if ids.is_empty() {
                    return false;
                }
                ids.into_iter().for_each(|id| self.inboxes.done.change(user, id, index, |is_done| *is_done = *is_on));
            }
            _ => return false,
        }
        self.change = Some(Change::InboxChanged { user: user.clone() });
        true
    }

    /// Whether the conversation's position covers the message.
    fn is_seen_in_conversation(&self, user: &UserName, posted: &Posted, at: Index) -> bool {
        let reads = self.reads_of(user, &posted.message.channel);
        posted.is_shown_in_channel() && value_at(reads, at) >= Some(&posted.message.id)
    }

    fn reason(&self, user: &UserName, posted: &Posted, at: Index) -> Option<Reason> {
        let inboxes = &self.inboxes;
        let id = posted.message.id;
        let channel = &posted.message.channel;
        let is_there = posted.is_there(at) && !posted.is_deleted(at) && self.access.sees(channel, user, at);
        if !is_there || posted.message.user == *user || inboxes.done.at(user, &id, at) {
            return None;
        }
        if inboxes.edited.at(user, &id, at) == Edited::Added {
            return Some(Reason::Mention);
        }
        if inboxes.is_seen_in_thread(user, posted, at) || self.is_seen_in_conversation(user, posted, at) {
            return None;
        }
        if inboxes.is_named_by_post(user, posted, at) {
            return Some(Reason::Mention);
        }
        let state = inboxes.conversations.at(user, channel, at);
        let followed_from = posted.thread.and_then(|(thread, _)| inboxes.threads.at(user, &thread, at).followed_from);
        let reaches_members =
            posted.is_shown_in_channel() && self.access.members(channel, at).contains(user) && id > state.joined_at;
        let reasons = [
            (Reason::Direct, channel.is_direct()),
            (Reason::Reply, followed_from.is_some_and(|from| id >= from)),
            (
                Reason::Everyone,
                !channel.is_direct() && reaches_members && value_at(&posted.calls_everyone, at) == Some(&true),
            ),
            (
                Reason::Channel,
                reaches_members && matches!(state.level, Level::All | Level::AllWithReplies) && id > state.chosen_at,
            ),
        ];
        let is_heard = state.level != Level::Mute && id > state.unmuted_at;
        reasons.into_iter().find(|(_, holds)| *holds && is_heard).map(|(reason, _)| reason)
    }

    /// The new items, newest first.
    pub(super) fn items(&self, user: &UserName, at: Index) -> impl Iterator<Item = Item> {
        self.messages.values().rev().filter_map(move |posted| {
            let id = posted.message.id;
            let channel = posted.message.channel.clone();
            let reason = self.reason(user, posted, at)?;
            let is_from_edit = self.inboxes.edited.at(user, &id, at) == Edited::Added;
            Some(Item { id, channel, reason, thread: posted.thread, is_from_edit })
        })
    }

    pub(super) fn summary(&self, user: &UserName, at: Index) -> Summary {
        let joined = self.access.joined(user, at).filter(|channel| self.has_channel(channel, at));
        let levels = joined.map(|channel| (channel.clone(), self.inboxes.conversations.at(user, channel, at).level));
        let levels = levels.filter(|(_, level)| *level != Level::default()).collect();
        Summary { items: self.items(user, at).collect(), has_more: false, levels }
    }
}

#[cfg(test)]
mod tests;
