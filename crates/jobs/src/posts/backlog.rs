//! Gives each author a quota of the search for keywords. It does no I/O.
//!
//! In one page of events, an author has a few posts with keywords. The further posts wait for a second reader of the
//! events. That reader works in rounds, and each round takes all posts that have waited until its beginning.
//! Only one range for each author is kept, so no flood fills the memory, and no post is lost.

use super::Cursor;
use lockstep_chat::UserName;
use lockstep_protocol::feed::Position;
use lockstep_protocol::ids::Index;
use std::collections::BTreeMap;

const POSTS_OF_AUTHOR_MAX: usize = 10;

type SortKey = (Index, u32);

struct Round {
    cursor: Cursor,
    /// The first and the last waiting post. Finished posts between them are repeated, without an effect.
    ranges: BTreeMap<UserName, (SortKey, SortKey)>,
}

#[derive(Default)]
pub(super) struct Backlog {
    /// The posts with keywords in the first reader's page.
    counts: BTreeMap<UserName, usize>,
    running: Option<Round>,
    next: Option<Round>,
}

impl Backlog {
    pub(super) fn begin_page(&mut self) {
        self.counts.clear();
    }

    pub(super) fn has_turn(&self, author: &UserName) -> bool {
        self.counts.get(author).is_none_or(|count| *count < POSTS_OF_AUTHOR_MAX)
    }

    pub(super) fn count(&mut self, author: &UserName) {
        *self.counts.entry(author.clone()).or_default() += 1;
    }

    /// Leaves a post to the second reader. `cursor` is before its page.
    pub(super) fn defer(&mut self, author: &UserName, post: Position, cursor: Cursor) {
        let at = post.sort_key();
        let round = self.next.get_or_insert_with(|| Round { cursor, ranges: BTreeMap::new() });
        let range = round.ranges.entry(author.clone()).or_insert((at, at));
        *range = (range.0.min(at), range.1.max(at));
    }

    /// No post before all of these waits.
    pub(super) fn cursors(&self) -> impl Iterator<Item = Cursor> {
        self.running.iter().chain(&self.next).map(|round| round.cursor)
    }

    /// The second reader's cursor, if it has work. Begins a round if none is running.
    pub(super) fn resume(&mut self) -> Option<Cursor> {
        if self.running.is_none() {
            self.running = self.next.take();
        }
        self.running.as_ref().map(|round| round.cursor)
    }

    pub(super) fn is_in_round(&self, author: &UserName, post: Position) -> bool {
        let range = self.running.as_ref().and_then(|round| round.ranges.get(author));
        range.is_some_and(|(first, last)| (*first..=*last).contains(&post.sort_key()))
    }

    /// The second reader has finished the round's posts before `cursor`.
    pub(super) fn pass(&mut self, cursor: Cursor) {
        let Some(round) = &mut self.running else { return };
        round.cursor = cursor;
        round.ranges.retain(|_, (_, last)| cursor.0.is_none_or(|passed| passed.sort_key() < *last));

        if round.ranges.is_empty() {
            self.running = None;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_protocol::ids::{Timestamp, ViewNumber};

    fn post(number: u64) -> Position {
        Position::after_entry(ViewNumber(1), Index(number))
    }

    fn after(number: u64) -> Cursor {
        (Some(post(number)), Timestamp(number))
    }

    #[test]
    fn an_author_has_a_few_posts_with_keywords_in_each_page() {
        let [eve, ada] = ["eve", "ada"].map(|name| UserName::new(name).expect("a name"));
        let mut backlog = Backlog::default();
        (0..POSTS_OF_AUTHOR_MAX).for_each(|_| backlog.count(&eve));
        assert_eq!([backlog.has_turn(&eve), backlog.has_turn(&ada)], [false, true]);

        backlog.begin_page();
        assert!(backlog.has_turn(&eve));
    }

    #[test]
    fn a_deferred_post_holds_the_position_until_its_own_round_has_passed_it() {
        let eve = UserName::anonymous();
        let mut backlog = Backlog::default();
        backlog.defer(&eve, post(2), after(0));
        backlog.defer(&eve, post(4), after(3));
        assert_eq!(backlog.resume(), Some(after(0)));

        backlog.defer(&eve, post(6), after(5));
        assert_eq!([1, 2, 4, 6].map(|number| backlog.is_in_round(&eve, post(number))), [false, true, true, false]);
        backlog.pass(after(3));
        assert_eq!(Vec::from_iter(backlog.cursors()), [after(3), after(5)]);

        backlog.pass(after(9));
        assert_eq!(backlog.resume(), Some(after(5)));
        backlog.pass(after(6));
        assert_eq!(backlog.resume(), None);
    }
}
