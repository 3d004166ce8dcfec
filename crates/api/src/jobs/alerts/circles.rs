//! Turns events into the circles of users that they may concern, and lists each circle page by page.
//!
//! All messages for one circle share a pass through it. So a flood in a large channel costs one pass at a time.

use super::span::Span;
use lockstep_protocol::feed::{Change, FeedEvent, Page, Position, Subject};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{CIRCLES_MAX, Circle, Note, UserName};
use std::collections::{BTreeMap, VecDeque};

/// A place in the events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Cursor {
    pub(super) position: Option<Position>,
    /// The time of the last event before it.
    pub(super) through: Timestamp,
}

/// One listing of a circle.
struct Pass {
    span: Span,
    /// The user who wrote all of its messages, and so needs no alert.
    author: Option<UserName>,
    /// The place before its first event, with the number of that place.
    from: (u64, Cursor),
}

#[derive(Default)]
struct Passes {
    /// With the last user that was listed.
    running: Option<(Pass, Option<UserName>)>,
    next: Option<Pass>,
}

pub(super) struct Circles {
    /// The end of the events that were added.
    cursor: (u64, Cursor),
    passes: BTreeMap<Circle, Passes>,
    /// Each circle of `passes` is in one of these queues, or in the current round.
    unlisted: VecDeque<Circle>,
    continued: VecDeque<Circle>,
}

/// The circles of an event. The text may be that of a later edit, so an edited post may have called anybody.
fn circles_of(FeedEvent { event, subject, .. }: &FeedEvent) -> Vec<Circle> {
    let Subject::Message(message, notes) = subject else { return Vec::new() };
    let (channel, text) = (|| message.channel.clone(), message.text.as_str());
    match event.change {
        Change::MessagePosted { .. } if message.channel.is_direct() => return vec![Circle::Members(channel())],
        Change::MessagePosted { .. } => {}
        Change::MessageEdited { .. } => return vec![Circle::Named(channel(), message.id)],
        _ => return Vec::new(),
    }
    let is_edited = notes.iter().any(|note| matches!(note, Note::EditedAt(_)));
    let may_call = is_edited || text.contains(['@', '＠', '<']);
    let thread = notes.iter().find_map(|note| match note {
        Note::Thread { first, is_shown } => Some((*first, *is_shown)),
        _ => None,
    });
    let is_shown = thread.is_none_or(|(_, is_shown)| is_shown);
    let calls_all = is_shown && may_call && (is_edited || lockstep_text::parse(text).calls_absent());
    let all = [
        may_call.then(|| Circle::Named(channel(), message.id)),
        thread.map(|(thread, _)| Circle::Followers(channel(), thread)),
        calls_all.then(|| Circle::Members(channel())),
        (is_shown && !calls_all).then(|| Circle::Listeners(channel())),
    ];
    all.into_iter().flatten().collect()
}

impl Circles {
    pub(super) fn at(cursor: Cursor) -> Self {
        Self { cursor: (0, cursor), passes: BTreeMap::new(), unlisted: VecDeque::new(), continued: VecDeque::new() }
    }

    pub(super) fn cursor(&self) -> Cursor {
        self.cursor.1
    }

    /// The place up to which the receivers of all events are listed.
    pub(super) fn finished(&self) -> Cursor {
        let passes = self.passes.values().flat_map(|all| all.running.iter().map(|(pass, _)| pass).chain(&all.next));
        passes.map(|pass| pass.from).min_by_key(|(number, _)| *number).unwrap_or(self.cursor).1
    }

    pub(super) fn is_empty(&self) -> bool {
        self.passes.is_empty()
    }

    /// Whether a circle waits for its first page. No events are read then, which bounds the memory.
    pub(super) fn has_unlisted(&self) -> bool {
        !self.unlisted.is_empty()
    }

    pub(super) fn move_to(&mut self, cursor: Cursor) {
        self.cursor = (self.cursor.0 + 1, cursor);
    }

    pub(super) fn add_page(&mut self, page: &Page) {
        for one in &page.events {
            for circle in circles_of(one) {
                let channel = one.event.change.channel();
                let is_bulk = !channel.is_direct() && matches!(circle, Circle::Members(_) | Circle::Listeners(_));
                self.add(circle, Span::of(channel, one.event.at, is_bulk), Some(&one.event.user));
            }
        }
        let through = page.events.last().map_or(self.cursor().through, |last| last.event.at);
        self.move_to(Cursor { position: Some(page.through), through });
    }

    pub(super) fn add(&mut self, circle: Circle, span: Span, author: Option<&UserName>) {
        if !self.passes.contains_key(&circle) {
            self.unlisted.push_back(circle.clone());
        }
        match &mut self.passes.entry(circle).or_default().next {
            Some(pass) => {
                pass.span.merge(span);
                pass.author.take_if(|known| Some(&*known) != author);
            }
            next @ None => *next = Some(Pass { span, author: author.cloned(), from: self.cursor }),
        }
    }

    /// The circles for one read, each with its last listed user. Each needs an `advance` before the next round.
    pub(super) fn next_round(&mut self) -> Vec<(Circle, Option<UserName>)> {
        // Long circles get a small part of a round, so that the round stays short.
        let mut circles = Vec::from_iter(self.continued.drain(..self.continued.len().min(CIRCLES_MAX / 10)));
        circles.extend(self.unlisted.drain(..self.unlisted.len().min(CIRCLES_MAX - circles.len())));
        let begin = |circle: Circle| {
            let Passes { running, next } = self.passes.get_mut(&circle)?;
            *running = running.take().or_else(|| Some((next.take()?, None)));
            Some((circle, running.as_ref()?.1.clone()))
        };
        circles.into_iter().filter_map(begin).collect()
    }

    /// Notes that a page was listed, and returns the span and the author for its receivers.
    pub(super) fn advance(&mut self, circle: &Circle, last: Option<UserName>) -> Option<(Span, Option<UserName>)> {
        let passes = self.passes.get_mut(circle)?;
        let (pass, _) = passes.running.take()?;
        let listed = (pass.span.clone(), pass.author.clone());
        passes.running = last.is_some().then_some((pass, last));
        if passes.running.is_some() || passes.next.is_some() {
            self.continued.push_back(circle.clone());
        } else {
            self.passes.remove(circle);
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
        let (mut circles, all, last) = (Circles::at(cursor(0)), Circle::Everybody, Some(UserName::anonymous()));
        let post = |circles: &mut Circles, at| {
            circles.add(Circle::Everybody, Span::of_all(Timestamp(at), Timestamp(at)), None);
            circles.move_to(cursor(at));
        };
        let list = |circles: &mut Circles, next| {
            let round = circles.next_round();
            let (span, _) = circles.advance(&all, next).expect("a pass");
            (round.len(), round[0].1.is_some(), span.since.0, span.until.0, circles.finished().through.0)
        };
        post(&mut circles, 1);
        assert_eq!(list(&mut circles, last.clone()), (1, false, 1, 1, 0));
        (2..=9).for_each(|at| post(&mut circles, at));
        assert_eq!(list(&mut circles, None), (1, true, 1, 1, 1));
        assert_eq!(list(&mut circles, None), (1, false, 2, 9, 9));
        assert!(circles.is_empty());
    }
}
