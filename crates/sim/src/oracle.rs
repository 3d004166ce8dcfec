//! The reference model of the store: a second, simple implementation of the operations that remembers every state.
//!
//! The oracle applies the decided log, and gives the expected result of a query at any index (S2). It shares no code
//! with `store.rs`, so that the two are unlikely to share a bug.
//!
//! Not here: the decisions (`checker.rs`), and idempotency keys (`invariant.rs`).

mod answers;
pub mod draw;
mod inbox;
mod later;
mod positions;
mod query;

use super::access::{Access, holds, value_at};
use super::uploads::Uploads;
use lockstep_chat::{
    AccountChange, Action, AddMember, AddMemberAsOperator, AddUser, ChangeChannel, ChangeStar, ChangeUser, Channel,
    ChannelAttribute, ChannelChange, ChannelName, CreateChannel, DeleteMessage, EditMessage, Emoji, Expire, ExpireAt,
    Extras, ExtrasEdit, Feature, File, FileId, KnownEdit, Message, Note, OldRule, OpenConversation, Outcome, Post,
    PostPart, React, Reaction, Refusal, RemoveChannel, RemoveMember, RichEdit, RichPost, SetAccountAttribute,
    SetChannelAttribute, SetClosed, Star, Text, Unstar, UserName,
};
use lockstep_protocol::feed::{Change, Event};
use lockstep_protocol::ids::{Index, Timestamp};
use lockstep_protocol::operation::{LoggedOperation, Operation};
use std::collections::{BTreeMap, BTreeSet};

/// A message and its history.
#[derive(Clone, Debug)]
struct Posted {
    index: Index,
    message: Message,
    posted_at: Option<Timestamp>,
    /// The first message of its thread, and whether the channel shows the reply.
    thread: Option<(Timestamp, bool)>,
    /// The other users whom it mentions, if they can read it.
    mentions: Vec<UserName>,
    /// Whether it has `@channel`, after the post and after each edit.
    calls_everyone: Vec<(Index, bool)>,
    /// The extras after each change, the first ones with the index of the post.
    extras: Vec<(Index, Option<Extras>)>,
    files: Vec<File>,
    /// When each reply to it was posted.
    replies: Vec<(Index, Timestamp)>,
    /// The entry at which each reply expired, from cluster version 14 on.
    expired_replies: Vec<Index>,
    /// The number of counted deletions of replies, and the time of the newest living reply, after each change.
    deleted_replies: Vec<(Index, (u32, Option<Timestamp>))>,
    stars: BTreeMap<UserName, Vec<(Index, bool)>>,
    /// The time and text of each edit. A deletion is the last edit, and has no text.
    edits: Vec<(Index, Timestamp, Option<Text>)>,
    /// All users who ever reacted, in order. `reactions` holds the state after each change.
    reacted: Vec<UserName>,
    reactions: Vec<(Index, Vec<Reaction>)>,
    /// Whether it has expired before its replies, and has left a placeholder.
    is_placeholder: bool,
    /// The entry at which the message expired, or at which its placeholder went.
    removed: Option<Index>,
}

impl Posted {
    fn is_there(&self, at: Index) -> bool {
        self.index <= at && self.removed.is_none_or(|removed| removed > at)
    }

    /// False for a reply that only its thread shows.
    fn is_shown_in_channel(&self) -> bool {
        self.thread.is_none_or(|(_, is_shown)| is_shown)
    }

    fn is_starred_by(&self, user: &UserName, at: Index) -> bool {
        holds(self.stars.get(user), at)
    }

    fn outcome(&self, at: Index) -> Outcome {
        with_notes(Outcome::Message(self.at(at)), &self.notes_at(at))
    }

    fn last_edit(&self, at: Index) -> Option<&(Index, Timestamp, Option<Text>)> {
        self.edits.iter().rev().find(|(index, ..)| *index <= at)
    }

    fn is_deleted(&self, at: Index) -> bool {
        self.last_edit(at).is_some_and(|(.., text)| text.is_none())
    }

    fn reply_count(&self, at: Index) -> u32 {
        let posted = self.replies.iter().filter(|(index, _)| *index <= at).count();
        let expired = self.expired_replies.iter().filter(|index| **index <= at).count();
        u32::try_from(posted - expired).unwrap_or(u32::MAX)
    }

    fn notes_at(&self, at: Index) -> Vec<Note> {
        let edit = self.last_edit(at).map(|(_, edited_at, text)| match text {
            Some(_) => Note::EditedAt(*edited_at),
            None => Note::DeletedAt(*edited_at),
        });
        let posted_at = self.posted_at.map(Note::PostedAt);
        let thread = self.thread.map(|(first, is_shown)| Note::Thread { first, is_shown });
        let replies = self.replies.iter().take_while(|(index, _)| *index <= at);
        let count = self.reply_count(at);
        let replies = replies.last().map(|(_, last_at)| Note::Replies { count, last_at: *last_at });
        let notes = [posted_at, thread, edit, replies].into_iter().flatten();
        let deleted = value_at(&self.deleted_replies, at).filter(|(count, _)| *count > 0);
        let deleted = deleted.map(|&(count, last_living_at)| Note::DeletedReplies { count, last_living_at });
        if self.is_deleted(at) {
            return notes.chain(deleted).collect();
        }
        let files = (!self.files.is_empty()).then(|| Note::Files(self.files.clone()));
        let reactions = self.reactions_at(at);
        let reactions = (!reactions.is_empty()).then(|| Note::Reactions(reactions.to_vec()));
        let extras = value_at(&self.extras, at).cloned().flatten();
        notes.chain(files).chain(extras.map(Note::Extras)).chain(reactions).chain(deleted).collect()
    }

    fn reactions_at(&self, at: Index) -> &[Reaction] {
        value_at(&self.reactions, at).map_or(&[], Vec::as_slice)
    }

    fn has_reaction(&self, user: &UserName, name: &Emoji, at: Index) -> bool {
        self.reactions_at(at).iter().any(|one| one.name == *name && one.users.contains(user))
    }

    /// The entry `floor`, and every later one that changed a star or a reaction.
    fn changes(&self, floor: Index) -> impl Iterator<Item = Index> {
        let stars = self.stars.values().flatten().map(|(index, _)| *index);
        let later = stars.chain(self.reactions.iter().map(|(index, _)| *index)).filter(move |index| *index > floor);
        std::iter::once(floor).chain(later)
    }

    /// Whether anything changed.
    fn react(&mut self, index: Index, user: &UserName, (name, on): (&Emoji, bool)) -> bool {
        let mut all = self.reactions_at(index).to_vec();
        if self.has_reaction(user, name, index) == on {
            return false;
        }
        if !self.reacted.contains(user) {
            self.reacted.push(user.clone());
        }
        if !all.iter().any(|one| one.name == *name) {
            all.push(Reaction { name: name.clone(), count: 0, users: Vec::new() });
        }
        for one in all.iter_mut().filter(|one| one.name == *name) {
            let is_given = |known: &&UserName| if *known == user { on } else { one.users.contains(known) };
            one.users = self.reacted.iter().filter(is_given).cloned().collect();
            one.count = u32::try_from(one.users.len()).unwrap_or(u32::MAX);
        }
        all.retain(|one| one.count > 0);
        self.reactions.push((index, all));
        true
    }

    fn text_at(&self, at: Index) -> Text {
        let edited = self.last_edit(at).map(|(.., text)| text.clone().unwrap_or_else(Text::deleted));
        edited.unwrap_or_else(|| self.message.text.clone())
    }

    fn at(&self, at: Index) -> Message {
        let users = self.stars.keys().filter(|user| self.is_starred_by(user, at));
        Message { starred_by: users.cloned().collect(), text: self.text_at(at), ..self.message.clone() }
    }
}

fn with_notes(outcome: Outcome, notes: &[Note]) -> Outcome {
    if notes.is_empty() { outcome } else { Outcome::WithNotes(Box::new(outcome), notes.to_vec()) }
}

/// A channel, and when it was created and removed.
#[derive(Clone, Debug)]
struct Known {
    channel: Channel,
    changes: Vec<(Index, bool)>,
}

impl Known {
    fn is_there(&self, at: Index) -> bool {
        holds(Some(&self.changes), at)
    }
}

/// Every state that the store was in.
#[derive(Clone, Debug, Default)]
pub struct Oracle {
    /// The cluster version, or 0 before the first upgrade.
    pub(super) version: u16,
    channels: BTreeMap<ChannelName, Known>,
    messages: BTreeMap<Timestamp, Posted>,
    /// The change of the last operation, as its event reports it. The checker takes it.
    pub(super) change: Option<Change>,
    /// The event that follows it, if an answer has marked its item.
    pub(super) second_change: Option<Change>,
    /// The events of the read positions that the last operation has moved.
    pub(super) read_events: Vec<Event>,
    pub(super) later: later::Later,
    pub(super) access: Access,
    pub(super) uploads: Uploads,
    pub(super) inboxes: inbox::Inboxes,
    /// How far users have read conversations.
    reads: BTreeMap<(UserName, ChannelName), Vec<(Index, Timestamp)>>,
    /// The revisions of the current positions.
    revisions: BTreeMap<(UserName, ChannelName), Timestamp>,
    /// The direct conversations that users have closed and not reopened themselves.
    closed: BTreeSet<(UserName, ChannelName)>,
}

impl Oracle {
    pub fn channel_of(&self, id: Timestamp) -> Option<&ChannelName> {
        self.messages.get(&id).map(|posted| &posted.message.channel)
    }

    /// Also finds a removed channel.
    pub fn channel_or_removed(&self, name: &ChannelName) -> Option<&Channel> {
        self.channels.get(name).map(|known| &known.channel)
    }

    /// Applies the next decided operation. `None` means that the operation is impossible, which is a violation.
    pub fn apply(&mut self, index: Index, logged: &LoggedOperation) -> Option<Outcome> {
        let user = &logged.operation.owner.user;
        let done_if = |is_done| Some(if is_done { Outcome::Done(logged.at) } else { Outcome::Aborted });
        match logged.operation.action.untimed().0 {
            Action::Post(post) => self.post(index, logged, post, &[]),
            Action::RichPost(rich) => self.rich_post(index, logged, rich),
            Action::ScheduleMessage(new) => done_if(self.schedule((index, logged.at), user, new)),
            Action::ChangeScheduled(changed) => done_if(self.later.change((index, logged.at), user, changed)),
            Action::Star(Star { id }) => self.star(index, *id, user, true),
            Action::Unstar(Unstar { id }) => self.star(index, *id, user, false),
            Action::ChangeStar(change) => self.change_star(index, user, change),
            Action::EditMessage(edit) => self.edit(index, logged, edit.id, Some(edit)),
            Action::RichEdit(rich) => self.rich_edit(index, logged, rich),
            action @ (Action::MarkThreadRead(_)
            | Action::FollowThread(_)
            | Action::SetLevel(_)
            | Action::MarkItems(_)) => done_if(self.change_inbox((index, logged.at), user, action)),
            Action::React(react) => self.react(index, user, react),
            Action::DeleteMessage(DeleteMessage { id }) => self.edit(index, logged, *id, None),
            Action::CreateChannel(CreateChannel { channel }) => self.create_channel(index, logged, channel),
            Action::RemoveChannel(RemoveChannel { channel }) => Some(self.remove_channel(index, channel, user)),
            Action::CloseCluster(_) => Some(self.close(index, logged.at)),
            Action::AddUser(added) => done_if(self.add_user(index, added)),
            Action::OpenConversation(open) => self.open(index, logged, open),
            Action::AddMember(added) => done_if(self.add_member((index, logged.at), user, added)),
            Action::RemoveMember(RemoveMember { channel, member }) => {
                let created_by = self.channels.get(channel).map(|known| &known.channel.created_by);
                let may = (member == user || created_by == Some(user)) && self.access.sees(channel, user, index);
                done_if(may && self.set_member((index, logged.at), channel, member, false))
            }
            Action::Expire(Expire { channel }) => self.expire(index, logged.at, channel, None),
            Action::ExpireAt(ExpireAt { channel, now }) => self.expire(index, logged.at, channel, Some(*now)),
            Action::BeginFile(begun) => done_if(
                self.may_write(&begun.channel, user, index)
                    && self.uploads.begin(index, FileId(logged.at), user, begun),
            ),
            Action::AddPart(added) => done_if(self.uploads.add(index, user, added, &self.access)),
            Action::SealFile(seal) => done_if(self.uploads.seal(index, user, seal, &self.access)),
            Action::MarkRead(read) => Some(self.mark_read(index, logged, read)),
            Action::StorePositions(batch) => Some(self.store_positions((index, logged.at), batch)),
            Action::ChangeChannel(change) => Some(self.change_channel(index, logged, change)),
            Action::SetChannelAttribute(set) => done_if(self.set_channel_attribute(index, logged.at, user, set)),
            Action::SetAccountAttribute(set) => done_if(self.set_account_attribute(index, set)),
            Action::SetClosed(set) => done_if(self.set_closed(index, user, set)),
            Action::ChangeUser(ChangeUser { user, .. }) => done_if(self.change_user(index, user)),
            Action::AddMemberAsOperator(AddMemberAsOperator { channel, member }) => {
                let may = self.access.has_account(member, index) && self.has_channel(channel, index);
                done_if(may && self.set_member((index, logged.at), channel, member, true))
            }
            _ => None, // Only the runs that `reference.rs` checks draw the others.
        }
    }

    fn rich_post(&mut self, index: Index, logged: &LoggedOperation, rich: &RichPost) -> Option<Outcome> {
        let user = &logged.operation.owner.user;
        if rich.ticket().is_some_and(|ticket| !self.later.is_current(ticket)) || !self.may_answer(index, user, rich) {
            return Some(Outcome::Aborted);
        }
        let outcome = self.post(index, logged, &rich.post, &rich.with)?;
        if outcome == Outcome::Aborted {
            return Some(outcome);
        }

        if let Some(item) = rich.item() {
            self.inboxes.answered(index, user, self.messages.get(&item)?);
            self.second_change = Some(Change::InboxChanged { user: user.clone() });
        }
        if let Some(ticket) = rich.ticket() {
            self.later.sent(index, ticket);
        }
        Some(outcome)
    }

    fn rich_edit(&mut self, index: Index, logged: &LoggedOperation, rich: &RichEdit) -> Option<Outcome> {
        let outcome = self.edit(index, logged, rich.edit.id, Some(&rich.edit))?;
        if outcome != Outcome::Aborted {
            self.call_after_edit((index, logged.at), rich.edit.id, &rich.mentions)?;
        }
        Some(outcome)
    }

    /// Returns false if the operation is aborted.
    fn add_user(&mut self, index: Index, AddUser { user, is_admin, .. }: &AddUser) -> bool {
        let added = AccountChange::Added { user: user.clone(), is_admin: *is_admin };
        self.change = self.access.add(user, index).then_some(Change::Account(added));
        self.change.is_some()
    }

    /// Clients add only themselves to a public channel. Returns false if the operation is aborted.
    fn add_member(&mut self, (index, at): (Index, Timestamp), user: &UserName, added: &AddMember) -> bool {
        let AddMember { channel, member } = added;
        let may = match channel.is_generated() {
            true => self.access.has_account(member, index) && self.access.sees(channel, user, index),
            false => self.has_channel(channel, index),
        };
        may && self.set_member((index, at), channel, member, true)
    }

    fn close(&mut self, index: Index, at: Timestamp) -> Outcome {
        self.change = self.access.close(index).then_some(Change::Account(AccountChange::Closed));
        Outcome::Done(at)
    }

    /// Returns false if the operation is aborted.
    fn change_user(&mut self, index: Index, user: &UserName) -> bool {
        self.change = self.access.has_account(user, index).then(|| Change::UserChanged { user: user.clone() });
        self.change.is_some()
    }

    fn change_star(&mut self, index: Index, user: &UserName, ChangeStar { id, on }: &ChangeStar) -> Option<Outcome> {
        let is_change = self.messages.get(id)?.is_starred_by(user, index) != *on;
        if is_change { self.star(index, *id, user, *on) } else { Some(Outcome::Aborted) }
    }

    fn create_channel(&mut self, index: Index, logged: &LoggedOperation, channel: &ChannelName) -> Option<Outcome> {
        let created = self.create(index, channel, logged);
        self.change = created.then(|| Change::ChannelCreated { channel: channel.clone() });
        Some(Outcome::Channel { channel: self.channels.get(channel)?.channel.clone(), created })
    }

    fn remove_channel(&mut self, index: Index, channel: &ChannelName, user: &UserName) -> Outcome {
        let may = !self.has_messages(channel) && self.access.sees(channel, user, index);
        let known = self.channels.get_mut(channel).filter(|known| may && known.is_there(index));
        let Some(known) = known else { return Outcome::Aborted };
        known.changes.push((index, false));
        self.access.reset(channel, index, None);
        self.change = Some(Change::ChannelRemoved { channel: channel.clone() });
        Outcome::Channel { channel: known.channel.clone(), created: false }
    }

    /// The messages of one entry expire together, when the newest of them is too old. Only `ExpireAt` has a `now`.
    fn expire(
        &mut self,
        index: Index,
        at: Timestamp,
        channel: &ChannelName,
        now: Option<Timestamp>,
    ) -> Option<Outcome> {
        let since = |Posted { posted_at, message, .. }: &Posted| {
            now.filter(|now| message.id > *now).and(*posted_at).unwrap_or(message.id).min(message.id)
        };
        let now = now.unwrap_or(at).min(at);
        self.uploads.expire(index, now);
        if let Some(retention_us) = self.access.details(channel, index).retention_us {
            let newest = Timestamp(now.0.saturating_sub(retention_us));
            let there =
                self.messages.values().filter(|posted| posted.message.channel == *channel && posted.index < index);
            let there = there.filter(|posted| posted.is_there(index) && !posted.is_placeholder);
            let young = there.clone().filter(|posted| since(posted) > newest);
            let first_kept = young.map(|posted| posted.index).min().unwrap_or(index);
            let old = Vec::from_iter(there.filter(|posted| posted.index < first_kept).map(|posted| posted.message.id));
            // Replies go first, so that a first message finds out whether any of them stays.
            for id in old.into_iter().rev() {
                self.expire_message((index, at), id)?;
            }
        }
        Some(Outcome::Done(at))
    }

    fn expire_message(&mut self, (index, at): (Index, Timestamp), id: Timestamp) -> Option<()> {
        let keeps_threads = Feature::ExpiredThreads.is_in(self.version);
        let is_reply = |other: &Posted| other.is_there(index) && other.thread.is_some_and(|(first, _)| first == id);
        let has_replies = self.messages.values().any(is_reply);
        let posted = self.messages.get_mut(&id)?;
        let is_deleted = posted.is_deleted(index);
        self.uploads.remove(index, &posted.files);

        if keeps_threads && has_replies {
            posted.is_placeholder = true;
            posted.edits.extend((!is_deleted).then_some((index, at, None)));
            posted.stars.values_mut().for_each(|changes| changes.push((index, false)));
            self.inboxes.forget_marks(index, id);
            return Some(());
        }

        posted.removed = Some(index);
        match posted.thread {
            Some((first, _)) if keeps_threads => self.expire_reply(index, first, is_deleted),
            _ => Some(()),
        }
    }

    /// A placeholder goes with its last reply.
    fn expire_reply(&mut self, index: Index, first: Timestamp, is_deleted: bool) -> Option<()> {
        let posted = self.messages.get_mut(&first)?;
        posted.expired_replies.push(index);
        if posted.is_placeholder && posted.reply_count(index) == 0 {
            posted.removed = Some(index);
        }
        self.count_deleted_replies(index, first, -i32::from(is_deleted))
    }

    /// The history of the user's read position in a conversation.
    fn reads_of(&self, user: &UserName, channel: &ChannelName) -> &[(Index, Timestamp)] {
        self.reads.get(&(user.clone(), channel.clone())).map_or(&[], Vec::as_slice)
    }

    fn may_write(&self, channel: &ChannelName, user: &UserName, at: Index) -> bool {
        self.has_channel(channel, at)
            && self.access.sees(channel, user, at)
            && !self.access.details(channel, at).is_archived
    }

    fn open(&mut self, index: Index, logged: &LoggedOperation, open: &OpenConversation) -> Option<Outcome> {
        let OpenConversation { channel, opening } = open;
        let members = &opening.members;
        let is_there = self.has_channel(channel, index);
        let is_possible = self.access.has_accounts(index)
            && members.iter().all(|member| self.access.has_account(member, index))
            && (!is_there || channel.is_direct());
        if !is_possible {
            return Some(Outcome::Aborted);
        }
        let created = self.create(index, channel, logged);
        if created {
            for member in members {
                self.access.set_member(channel, member, index, true);
            }
            self.access.reset(channel, index, opening.title.clone());
            self.change = Some(Change::ConversationOpened { channel: channel.clone(), members: members.clone() });
        }
        Some(Outcome::Channel { channel: self.channels.get(channel)?.channel.clone(), created })
    }

    fn change_channel(&mut self, index: Index, logged: &LoggedOperation, asked: &ChangeChannel) -> Outcome {
        let (ChangeChannel { channel, change }, user) = (asked, &logged.operation.owner.user);
        let needs_operator = matches!(**change, ChannelChange::Retention(_));
        // Clients change only private conversations, and their creator is the admin.
        let is_for_members =
            matches!(**change, ChannelChange::Topic(_)) && !self.access.details(channel, index).is_archived;
        let may = self.access.sees(channel, user, index) && (is_for_members || self.access.manages(user, index));
        let is_possible = self.has_channel(channel, index) && (needs_operator || may);
        if !is_possible {
            return Outcome::Aborted;
        }
        let mut details = self.access.details(channel, index);
        let edit = change.edit(channel, &details);
        match &**change {
            ChannelChange::Title(title) => {
                if channel.is_generated() && *title != details.title {
                    self.access.set_channel_attribute(channel, index, &ChannelAttribute::NamedAt(Some(logged.at)));
                }
                details.title.clone_from(title);
            }
            ChannelChange::Topic(topic) => {
                if edit.is_some() {
                    let setter = topic.as_ref().map(|_| (user.clone(), logged.at).into());
                    self.access.set_channel_attribute(channel, index, &ChannelAttribute::TopicSet(setter));
                }
                details.topic.clone_from(topic);
            }
            ChannelChange::Archived(is_archived) => details.is_archived = *is_archived,
            ChannelChange::Retention(retention_us) => details.retention_us = *retention_us,
        }
        self.access.describe(channel, index, details);
        self.change = Some(Change::of_channel(channel.clone(), edit));
        Outcome::Done(logged.at)
    }

    /// Returns false if the operation is aborted.
    fn set_channel_attribute(
        &mut self,
        index: Index,
        at: Timestamp,
        user: &UserName,
        set: &SetChannelAttribute,
    ) -> bool {
        let SetChannelAttribute { channel, attribute } = set;
        let is_creator =
            !channel.is_direct() && self.channel_or_removed(channel).is_some_and(|known| known.created_by == *user);
        let may = self.has_channel(channel, index)
            && self.access.sees(channel, user, index)
            && (is_creator || self.access.manages(user, index));
        if may && self.access.set_channel_attribute(channel, index, attribute) {
            if let ChannelAttribute::Purpose(purpose) = &**attribute {
                let setter = purpose.as_ref().map(|_| (user.clone(), at).into());
                self.access.set_channel_attribute(channel, index, &ChannelAttribute::PurposeSet(setter));
            }
            self.change = Some(Change::of_channel(channel.clone(), attribute.edit()));
        }
        may
    }

    /// Returns false if the operation is aborted.
    fn set_account_attribute(&mut self, index: Index, set: &SetAccountAttribute) -> bool {
        let SetAccountAttribute { user, attribute } = set;
        let may = self.access.has_account(user, index);
        if may && self.access.set_account_attribute(user, attribute) {
            self.change = Some(Change::UserChanged { user: user.clone() });
        }
        may
    }

    /// Returns false if the operation is aborted.
    fn set_closed(&mut self, index: Index, user: &UserName, SetClosed { channel, is_closed }: &SetClosed) -> bool {
        let may = self.has_channel(channel, index) && self.access.sees(channel, user, index);
        let pair = (user.clone(), channel.clone());
        if may && (self.closed.remove(&pair) || *is_closed) {
            self.closed.extend(is_closed.then_some(pair));
            self.change =
                Some(Change::ConversationClosed { channel: channel.clone(), by: user.clone(), is_closed: *is_closed });
        }
        may
    }

    /// Adds or removes a member. Returns false if the channel's members are fixed.
    fn set_member(
        &mut self,
        (index, at): (Index, Timestamp),
        channel: &ChannelName,
        member: &UserName,
        is: bool,
    ) -> bool {
        if channel.is_direct() {
            return false;
        }
        let (channel, member) = (channel.clone(), member.clone());
        if self.access.set_member(&channel, &member, index, is) {
            self.inboxes.joined(&member, &channel, (index, at));
            let added = Change::MemberAdded { channel: channel.clone(), member: member.clone() };
            self.change = Some(if is { added } else { Change::MemberRemoved { channel, member } });
        }
        true
    }

    fn post(&mut self, index: Index, logged: &LoggedOperation, post: &Post, with: &[PostPart]) -> Option<Outcome> {
        let Post { channel, text, create_channel } = post;
        if !self.access.sees(channel, &logged.operation.owner.user, index) {
            return Some(Outcome::Aborted);
        }
        // A channel can be missing only if it was removed after the validation.
        let is_missing = !create_channel && !self.has_channel(channel, index);
        if is_missing || self.access.details(channel, index).is_archived {
            return Some(Outcome::Aborted);
        }
        let (mut posted_at, mut thread, mut mentions, mut extras) = (None, None, Vec::new(), None);
        let (mut files, mut calls_everyone) = (Vec::new(), Vec::new());
        for part in with {
            match part {
                PostPart::PostedAt(at) => posted_at = Some(*at),
                PostPart::Mentions(users) => mentions.clone_from(users),
                PostPart::Everyone => calls_everyone.push((index, true)),
                PostPart::ForActive | PostPart::Scheduled(_) | PostPart::LastSeen(_) | PostPart::Answers(_) => {}
                // No simulated client sends these.
                PostPart::Next(_) | PostPart::SourceText(_) | PostPart::Forward(_) | PostPart::Call(_) => return None,
                PostPart::Poll(_) | PostPart::Stream(_) | PostPart::Via(_) | PostPart::Once(_) => return None,
                PostPart::Extras(added) => extras = Some(added.clone()),
                PostPart::Files(ids) => match self.uploads.take(index, channel, &logged.operation.owner.user, ids) {
                    Some(taken) => files = taken,
                    None => return Some(Outcome::Aborted),
                },
                PostPart::Reply { to, is_shown } => {
                    let to = self.messages.get(to)?;
                    let first = to.thread.map_or(to.message.id, |(first, _)| first);
                    if self.is_removed(to.message.id) || self.is_removed(first) {
                        return Some(Outcome::Aborted);
                    }
                    thread = Some((first, *is_shown));
                }
            }
        }
        mentions.retain(|user| self.can_be_named(user, &logged.operation.owner.user, channel, index));
        let is_first = self.create(index, channel, logged);
        let (id, channel, user, text) = (logged.at, channel.clone(), logged.operation.owner.user.clone(), text.clone());
        let message = Message { id, channel, user, text, starred_by: Vec::new() };
        let posted = Posted {
            index,
            message: message.clone(),
            posted_at,
            thread,
            mentions,
            calls_everyone,
            extras: vec![(index, extras)],
            files,
            replies: Vec::new(),
            expired_replies: Vec::new(),
            deleted_replies: Vec::new(),
            stars: BTreeMap::new(),
            edits: Vec::new(),
            reacted: Vec::new(),
            reactions: Vec::new(),
            is_placeholder: false,
            removed: None,
        };
        let notes = posted.notes_at(index);
        let is_new = self.messages.insert(id, posted).is_none();
        if let Some((first, _)) = thread {
            self.add_reply(index, first, id, posted_at.unwrap_or(id))?;
        }
        self.change = Some(Change::MessagePosted { channel: message.channel.clone(), is_first });
        // The stories of `stage.rs` test the protocol alone, and mostly post to a store whose version was never raised.
        let names_first = !OldRule::NoFirstMessages.holds_in(self.version);
        let outcome = if is_first && names_first { Outcome::FirstMessage } else { Outcome::Message };
        is_new.then(|| with_notes(outcome(message), &notes))
    }

    fn create(&mut self, index: Index, name: &ChannelName, logged: &LoggedOperation) -> bool {
        let is_new = !self.has_channel(name, index);
        if is_new {
            let created_by = logged.operation.owner.user.clone();
            let channel = Channel { name: name.clone(), created_at: logged.at, created_by };
            let known = Known { channel, changes: Vec::new() };
            self.channels.entry(name.clone()).or_insert(known).changes.push((index, true));
        }
        is_new
    }

    fn star(&mut self, index: Index, id: Timestamp, user: &UserName, starred: bool) -> Option<Outcome> {
        let posted = self.messages.get_mut(&id)?;
        if posted.removed.is_some() || !self.access.sees(&posted.message.channel, user, index) {
            return Some(Outcome::Aborted);
        }
        let (is_update, channel) = (posted.is_starred_by(user, index) != starred, posted.message.channel.clone());
        let change =
            if starred { Change::MessageStarred { channel, id } } else { Change::MessageUnstarred { channel, id } };
        self.change = is_update.then_some(change);
        posted.stars.entry(user.clone()).or_default().push((index, starred));
        Some(posted.outcome(index))
    }

    fn react(&mut self, index: Index, user: &UserName, asked: &React) -> Option<Outcome> {
        let React { id, name, on, refuse_if_unchanged } = asked;
        let posted = self.messages.get_mut(id)?;
        let channel = posted.message.channel.clone();
        let may = self.access.sees(&channel, user, index)
            && posted.removed.is_none()
            && !posted.is_deleted(index)
            && !(*refuse_if_unchanged && posted.has_reaction(user, name, index) == *on)
            && !self.access.details(&channel, index).is_archived;
        if !may {
            return Some(Outcome::Aborted);
        }
        let change = Change::MessageReacted { channel, id: *id, name: name.clone(), on: *on };
        self.change = posted.react(index, user, (name, *on)).then_some(change);
        Some(posted.outcome(index))
    }

    /// An author changes the text, or a message is deleted.
    fn edit(
        &mut self,
        index: Index,
        logged: &LoggedOperation,
        id: Timestamp,
        edit: Option<&EditMessage>,
    ) -> Option<Outcome> {
        let user = &logged.operation.owner.user;
        let posted = self.messages.get_mut(&id)?;
        let (channel, is_deleted) = (posted.message.channel.clone(), posted.is_deleted(index));
        let may = match edit {
            None => posted.message.user == *user || self.access.is_admin(user, index),
            Some(EditMessage { known_edit, .. }) => {
                let last = posted.last_edit(index).map(|(_, at, _)| *at);
                posted.message.user == *user
                    && !is_deleted
                    && (*known_edit == KnownEdit::Any || *known_edit == KnownEdit::of(last))
                    && !self.access.details(&channel, index).is_archived
            }
        };
        if !may || posted.removed.is_some() || !self.access.sees(&channel, user, index) {
            return Some(Outcome::Aborted);
        }
        if !is_deleted {
            posted.edits.push((index, logged.at, edit.map(|edit| (*edit.text).clone())));
            match edit {
                Some(edit) => match &*edit.extras {
                    ExtrasEdit::Keep => {}
                    ExtrasEdit::Remove => posted.extras.push((index, None)),
                    ExtrasEdit::Set(extras) => posted.extras.push((index, Some(extras.clone()))),
                },
                None => self.uploads.remove(index, &posted.files),
            }
            let edited = Change::MessageEdited { channel: channel.clone(), id };
            self.change = Some(if edit.is_some() { edited } else { Change::MessageDeleted { channel, id } });
        }

        let outcome = posted.outcome(index);
        if let Some((first, _)) = posted.thread
            && edit.is_none()
            && !is_deleted
        {
            self.count_deleted_replies(index, first, 1)?;
        }
        Some(outcome)
    }

    fn add_reply(&mut self, index: Index, first: Timestamp, id: Timestamp, posted_at: Timestamp) -> Option<()> {
        self.messages.get_mut(&first)?.replies.push((index, posted_at));
        self.count_deleted_replies(index, first, 0)?;
        self.follow_after_reply(index, id)
    }

    fn count_deleted_replies(&mut self, index: Index, first: Timestamp, more: i32) -> Option<()> {
        let replies = self.messages.values().filter(|reply| reply.thread.is_some_and(|(id, _)| id == first));
        let mut replies = replies.filter(|reply| reply.is_there(index));
        let shown = replies.clone().rfind(|reply| !reply.is_deleted(index)).or_else(|| replies.next());
        let last_at = shown.map(|reply| reply.posted_at.unwrap_or(reply.message.id));

        let posted = self.messages.get_mut(&first)?;
        let known = posted.deleted_replies.last().map_or(0, |(_, (count, _))| *count);
        let count = known.saturating_add_signed(more);
        if known.max(count) > 0 {
            let has_living = count < posted.reply_count(index);
            posted.deleted_replies.push((index, (count, if has_living { last_at } else { None })));
        }
        Some(())
    }

    /// Whether the message had this text and these notes in some state after `floor`.
    pub fn was_like(&self, message: &Message, notes: &[Note], floor: Index) -> bool {
        let Some(posted) = self.messages.get(&message.id).filter(|posted| posted.is_there(floor.max(posted.index)))
        else {
            return false;
        };
        let first = posted.index.max(floor);
        let edits = posted.edits.iter().map(|(index, ..)| *index);
        let reactions = posted.reactions.iter().map(|(index, _)| *index);
        let changes = edits.chain(reactions).chain(posted.replies.iter().map(|(index, _)| *index));
        let changes = changes.chain(posted.deleted_replies.iter().map(|(index, _)| *index));
        let later = changes.chain(posted.expired_replies.iter().copied()).filter(|index| *index > first);
        let mut states = std::iter::once(first).chain(later);
        states.any(|at| posted.text_at(at) == message.text && posted.notes_at(at) == notes)
    }

    /// Whether this refusal to change a message is justified in some state since `floor`.
    pub fn forbids(&self, refusal: &Refusal, operation: &Operation, floor: Index) -> bool {
        let user = &operation.owner.user;
        let may_as_admin = matches!(operation.action, Action::DeleteMessage(_)) && self.access.is_admin(user, floor);
        let posted = |id| self.messages.get(id);
        match refusal {
            Refusal::NotAuthor(id) => !may_as_admin && posted(id).is_some_and(|posted| posted.message.user != *user),
            Refusal::MessageDeleted(id) => posted(id).is_some_and(|posted| posted.is_deleted(Index(u64::MAX))),
            Refusal::EditedMeanwhile(id) => posted(id).is_some_and(|posted| !posted.edits.is_empty()),
            Refusal::NothingToChange(id) => posted(id).is_some_and(|posted| match &operation.action {
                Action::ChangeStar(ChangeStar { on, .. }) => {
                    posted.changes(floor).any(|at| posted.is_starred_by(user, at) == *on)
                }
                Action::React(React { name, on, .. }) => {
                    posted.changes(floor).any(|at| posted.has_reaction(user, name, at) == *on)
                }
                _ => false,
            }),
            _ => false,
        }
    }

    /// Whether the channel was there at `at`.
    pub fn has_channel(&self, name: &ChannelName, at: Index) -> bool {
        self.channels.get(name).is_some_and(|known| known.is_there(at))
    }

    /// Whether the channel was there at `at`, and was not removed later.
    pub fn has_channel_since(&self, name: &ChannelName, at: Index) -> bool {
        let is_kept = |known: &Known| known.changes.iter().all(|(index, there)| *there || *index <= at);
        self.has_channel(name, at) && self.channels.get(name).is_some_and(is_kept)
    }

    /// Whether the message was there at `at`, and was not removed later.
    pub fn has_message_since(&self, id: Timestamp, at: Index) -> bool {
        self.messages.get(&id).is_some_and(|posted| posted.index <= at && posted.removed.is_none())
    }

    /// Whether the message has expired, with or without a placeholder.
    pub fn has_expired(&self, id: Timestamp) -> bool {
        self.messages.get(&id).is_some_and(|posted| posted.is_placeholder || posted.removed.is_some())
    }

    /// Whether the message has expired, and has no placeholder.
    pub fn is_removed(&self, id: Timestamp) -> bool {
        self.messages.get(&id).is_some_and(|posted| posted.removed.is_some())
    }

    /// Whether anybody ever posted to the channel.
    pub fn has_messages(&self, channel: &ChannelName) -> bool {
        self.messages.values().any(|posted| posted.message.channel == *channel)
    }

    /// How many users ever starred the message.
    pub fn starrers(&self, id: Timestamp) -> usize {
        let stars = self.messages.get(&id).into_iter().flat_map(|posted| posted.stars.values());
        stars.filter(|changes| changes.iter().any(|(_, starred)| *starred)).count()
    }

    /// All channels, including removed ones.
    pub fn channels(&self) -> impl Iterator<Item = &ChannelName> {
        self.channels.keys()
    }
}
