//! Turns events into the groups of users that they may concern, and lists each group page by page.
//!
//! All messages for one group share a pass through it. So a flood in a large channel costs one pass at a time.

use super::span::Span;
use lockstep_chat::{CallNote, GROUPS_MAX, RecipientGroup, UserName, call_of, edited_at, thread_of};
use lockstep_protocol::feed::{Change, FeedEvent, Page, Position, Subject};
use lockstep_protocol::ids::Timestamp;
use std::collections::{BTreeMap, VecDeque};

/// A position in the events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Cursor {
    pub(super) position: Option<Position>,
    /// The time of the last event before it.
    pub(super) through: Timestamp,
}

/// One listing of a group.
struct Pass {
    span: Span,
    /// The user who wrote all of its messages, and so needs no notification.
    author: Option<UserName>,
    /// The position before its first event, with the number of that position.
    from: (u64, Cursor),
}

#[derive(Default)]
struct Passes {
    /// With the last user that was listed.
    running: Option<(Pass, Option<UserName>)>,
    next: Option<Pass>,
}

pub(super) struct RecipientGroups {
    /// The end of the events that were added.
    cursor: (u64, Cursor),
    passes: BTreeMap<RecipientGroup, Passes>,
    /// Each group of `passes` is in one of these queues, or in the current round.
    unlisted: VecDeque<RecipientGroup>,
    continued: VecDeque<RecipientGroup>,
}

/// The groups of an event. The text may be that of a later edit, so an edited post may have called anybody.
fn groups_of(FeedEvent { event, subject, .. }: &FeedEvent) -> Vec<RecipientGroup> {
    let Subject::Message(message, notes) = subject else { return Vec::new() };
    let channel = || message.channel.clone();
    let text = message.text.as_str();
    match event.change {
        Change::MessageEdited { .. } => return vec![RecipientGroup::Named(channel(), message.id)],
        _ if !subject.arrives_with(event) => return Vec::new(),
        _ if message.channel.is_direct() => return vec![RecipientGroup::Members(channel())],
        _ => {}
    }
    let is_edited = edited_at(notes).is_some();
    let may_call = is_edited || text.contains(['@', '＠', '<']);
    let thread = thread_of(notes);
    let is_shown = thread.is_none_or(|(_, is_shown)| is_shown);
    let calls_all = is_shown && may_call && (is_edited || lockstep_text::parse(text).calls_absent());
    let all = [
        may_call.then(|| RecipientGroup::Named(channel(), message.id)),
        thread.map(|(thread, _)| RecipientGroup::Followers(channel(), thread)),
        calls_all.then(|| RecipientGroup::Members(channel())),
        (is_shown && !calls_all).then(|| RecipientGroup::Listeners(channel())),
    ];
    all.into_iter().flatten().collect()
}

/// The items of a streamed message count from its post, but its mentions from its end.
fn span_of(FeedEvent { event, .. }: &FeedEvent, is_bulk: bool) -> Span {
    let span = Span::of(event.change.channel(), event.at, is_bulk);
    if let Change::MessageFinished { id, .. } = event.change { Span { since: id, ..span } } else { span }
}

fn call_in(FeedEvent { subject, .. }: &FeedEvent) -> Option<&CallNote> {
    if let Subject::Message(_, notes) = subject { call_of(notes) } else { None }
}

/// The people who are invited to a call by this event.
fn rung_by(one: &FeedEvent) -> impl Iterator<Item = &UserName> {
    let rings = call_in(one).into_iter().flat_map(|call| &call.rings);
    rings.filter(|ring| ring.id == one.event.at).map(|ring| &ring.user)
}

impl RecipientGroups {
    pub(super) fn at(cursor: Cursor) -> Self {
        Self { cursor: (0, cursor), passes: BTreeMap::new(), unlisted: VecDeque::new(), continued: VecDeque::new() }
    }

    pub(super) fn cursor(&self) -> Cursor {
        self.cursor.1
    }

    /// The position up to which the receivers of all events are listed.
    pub(super) fn finished(&self) -> Cursor {
        let passes = self.passes.values().flat_map(|all| all.running.iter().map(|(pass, _)| pass).chain(&all.next));
        passes.map(|pass| pass.from).min_by_key(|(number, _)| *number).unwrap_or(self.cursor).1
    }

    pub(super) fn is_empty(&self) -> bool {
        self.passes.is_empty()
    }

    /// Whether a group waits for its first page. No events are read then, which bounds the memory.
    pub(super) fn has_unlisted(&self) -> bool {
        !self.unlisted.is_empty()
    }

    pub(super) fn move_to(&mut self, cursor: Cursor) {
        self.cursor = (self.cursor.0 + 1, cursor);
    }

    pub(super) fn add_page(&mut self, page: &Page) {
        for one in &page.events {
            if let Change::ItemArrived { user, channel, arrived_at } = &one.event.change {
                self.add(RecipientGroup::User(user.clone()), Span::of(channel, *arrived_at, false), None);
            }
            for user in rung_by(one) {
                let span = Span::of(one.event.change.channel(), one.event.at, false);
                self.add(RecipientGroup::User(user.clone()), span.at_once(), None);
            }
            for group in groups_of(one) {
                let channel = one.event.change.channel();
                let is_bulk =
                    !channel.is_direct() && matches!(group, RecipientGroup::Members(_) | RecipientGroup::Listeners(_));
                let span = span_of(one, is_bulk);
                let is_direct_call = channel.is_direct() && call_in(one).is_some();
                let skipped = (!one.subject.has_sender_name()).then_some(&one.event.user);
                self.add(group, if is_direct_call { span.at_once() } else { span }, skipped);
            }
        }
        let through = page.events.last().map_or(self.cursor().through, |last| last.event.at);
        self.move_to(Cursor { position: Some(page.through), through });
    }

    pub(super) fn add(&mut self, group: RecipientGroup, span: Span, author: Option<&UserName>) {
        if !self.passes.contains_key(&group) {
            self.unlisted.push_back(group.clone());
        }
        match &mut self.passes.entry(group).or_default().next {
            Some(pass) => {
                pass.span.merge(span);
                pass.author.take_if(|known| Some(&*known) != author);
            }
            next @ None => *next = Some(Pass { span, author: author.cloned(), from: self.cursor }),
        }
    }

    /// The groups for one read, each with its last listed user. Each needs an `advance` before the next round.
    pub(super) fn next_round(&mut self) -> Vec<(RecipientGroup, Option<UserName>)> {
        // Long groups get a small part of a round, so that the round stays short.
        let mut groups = Vec::from_iter(self.continued.drain(..self.continued.len().min(GROUPS_MAX / 10)));
        groups.extend(self.unlisted.drain(..self.unlisted.len().min(GROUPS_MAX - groups.len())));
        let begin = |group: RecipientGroup| {
            let Passes { running, next } = self.passes.get_mut(&group)?;
            *running = running.take().or_else(|| Some((next.take()?, None)));
            Some((group, running.as_ref()?.1.clone()))
        };
        groups.into_iter().filter_map(begin).collect()
    }

    /// Notes that a page was listed, and returns the span and the author for its receivers.
    pub(super) fn advance(
        &mut self,
        group: &RecipientGroup,
        last: Option<UserName>,
    ) -> Option<(Span, Option<UserName>)> {
        let passes = self.passes.get_mut(group)?;
        let (pass, _) = passes.running.take()?;
        let listed = (pass.span.clone(), pass.author.clone());
        passes.running = last.is_some().then_some((pass, last));
        if passes.running.is_some() || passes.next.is_some() {
            self.continued.push_back(group.clone());
        } else {
            self.passes.remove(group);
        }
        Some(listed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flood_shares_one_pass_and_the_progress_waits_for_its_last_page() {
        let cursor = |at| Cursor { position: None, through: Timestamp(at) };
        let mut groups = RecipientGroups::at(cursor(0));
        let all = RecipientGroup::Everybody;
        let last = Some(UserName::anonymous());
        let post = |groups: &mut RecipientGroups, at| {
            groups.add(RecipientGroup::Everybody, Span::of_all(Timestamp(at), Timestamp(at)), None);
            groups.move_to(cursor(at));
        };
        let list = |groups: &mut RecipientGroups, next| {
            let round = groups.next_round();
            let (span, _) = groups.advance(&all, next).expect("a pass");
            (round.len(), round[0].1.is_some(), span.since.0, span.until.0, groups.finished().through.0)
        };
        post(&mut groups, 1);
        assert_eq!(list(&mut groups, last.clone()), (1, false, 1, 1, 0));
        (2..=9).for_each(|at| post(&mut groups, at));
        assert_eq!(list(&mut groups, None), (1, true, 1, 1, 1));
        assert_eq!(list(&mut groups, None), (1, false, 2, 9, 9));
        assert!(groups.is_empty());
    }
}
