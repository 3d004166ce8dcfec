//! Where an app reads the history. It does no I/O.
//!
//! One main cursor reads all conversations. A conversation without room in the queue is *parked*: it gets a cursor of its
//! own, and the main one skips it. That cursor reads whenever there is room, and ends when it reaches the main one.
//! The app's position is that of the slowest cursor, so a crash loses nothing.

use super::window::Window;
use lockstep_chat::{AppProgress, ChannelName, UserName};
use lockstep_protocol::feed::{Page, Position};
use lockstep_protocol::ids::{Index, Timestamp};
use std::collections::BTreeMap;

pub(super) struct Cursor {
    /// `None` begins with the oldest event that the cluster keeps.
    pub(super) after: Option<Position>,
    /// The time of the last change that was read.
    through: Timestamp,
    /// Changes up to this time are left out.
    pub(super) skips_through: Timestamp,
    window: Window,
}

impl Cursor {
    /// Moves over a change of the time `at`, whose events have these ids.
    pub(super) fn pass_change(&mut self, position: Position, at: Timestamp, ids: Vec<u64>) {
        self.through = self.through.max(at);
        self.after = Some(position);
        self.window.push(ids, (position, self.through));
    }

    pub(super) fn pass_page(&mut self, page: &Page) {
        self.pass_change(page.through, self.through, Vec::new());
    }

    pub(super) fn begin_with_oldest(&mut self) {
        self.after = None;
        self.skips_through = self.through;
    }

    fn fork(&self) -> Self {
        Self { window: Window::after(self.after.map(|position| (position, self.through))), ..*self }
    }
}

pub(super) struct Cursors {
    main: Cursor,
    /// Each with the user whose change has found no room.
    parked: BTreeMap<ChannelName, (UserName, Cursor)>,
    /// The unfinished events of cursors that have ended.
    rests: Vec<Window>,
}

fn sort_key(position: Option<Position>) -> Option<(Index, u32)> {
    position.as_ref().map(Position::sort_key)
}

impl Cursors {
    pub(super) fn new(progress: &AppProgress, created_at: Timestamp) -> Self {
        let main = Cursor {
            after: progress.position.parse().ok(),
            through: progress.through,
            // One operation can make several changes, which have the same time.
            skips_through: created_at.max(Timestamp(progress.through.0.saturating_sub(1))),
            window: Window::default(),
        };
        Self { main, parked: BTreeMap::new(), rests: Vec::new() }
    }

    /// The cursor of a parked conversation, or the main one.
    pub(super) fn of(&mut self, conversation: Option<&ChannelName>) -> &mut Cursor {
        conversation.and_then(|name| self.parked.get_mut(name)).map_or(&mut self.main, |(_, cursor)| cursor)
    }

    pub(super) fn has_parked(&self) -> bool {
        !self.parked.is_empty()
    }

    /// Whether every change up to the main cursor is finished.
    pub(super) fn is_settled(&self) -> bool {
        self.main.window.is_empty() && self.parked.is_empty() && self.rests.is_empty()
    }

    /// The parked conversation that can go on, and is furthest behind.
    pub(super) fn next_parked(&self, has_space: impl Fn(&ChannelName, &UserName) -> bool) -> Option<ChannelName> {
        let ready = self.parked.iter().filter(|(name, (user, _))| has_space(name, user));
        ready.min_by_key(|(_, (_, cursor))| sort_key(cursor.after)).map(|(name, _)| name.clone())
    }

    /// Parks the page's conversations that have no room, and takes the changes of all parked ones out.
    pub(super) fn trim_for_main(&mut self, page: &mut Page, has_space: impl Fn(&ChannelName, &UserName) -> bool) {
        page.events.retain(|change| {
            let name = change.event.change.channel();
            if !self.parked.contains_key(name) && !has_space(name, &change.event.user) {
                self.parked.insert(name.clone(), (change.event.user.clone(), self.main.fork()));
            }
            !self.parked.contains_key(name)
        });
    }

    /// Keeps only the changes of this parked conversation that the main cursor has skipped.
    pub(super) fn trim_for_parked(&self, page: &mut Page, name: &ChannelName) {
        let end = sort_key(self.main.after);
        page.events.retain(|change| change.event.change.channel() == name && Some(change.id.sort_key()) <= end);
        if let Some(after) = self.main.after.filter(|after| after.sort_key() < page.through.sort_key()) {
            page.through = after;
        }
    }

    /// Ends the conversation's cursor if it has reached the main one.
    pub(super) fn unpark_if_current(&mut self, name: &ChannelName) {
        if sort_key(self.of(Some(name)).after) >= sort_key(self.main.after) {
            self.rests.extend(self.parked.remove(name).map(|(_, cursor)| cursor.window));
        }
    }

    fn windows(&mut self) -> impl Iterator<Item = &mut Window> {
        let cursors = self.parked.values_mut().map(|(_, cursor)| cursor).chain([&mut self.main]);
        cursors.map(|cursor| &mut cursor.window).chain(&mut self.rests)
    }

    /// Moves the app's position over the finished events.
    pub(super) fn advance(&mut self, progress: &mut AppProgress) {
        self.windows().for_each(|window| window.advance(&mut progress.finished));
        self.rests.retain(|window| !window.is_empty());
        let ends = self.windows().map(|window| window.settled());
        if let Some((position, through)) = ends.min_by_key(|end| sort_key(end.map(|(position, _)| position))).flatten()
        {
            progress.position = position.to_string();
            progress.through = through;
        }
    }
}

#[cfg(test)]
mod tests;
