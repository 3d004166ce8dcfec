//! The changes that were read, from the oldest unfinished one on. It moves the app's position over the finished ones.

use super::queue::EVENTS_MAX;
use lockstep_chat::AppProgress;
use lockstep_protocol::feed::Position;
use lockstep_protocol::ids::Timestamp;
use std::collections::VecDeque;

/// At this length, the finished changes behind an unfinished one are forgotten. After a crash, they come again.
///
/// Before cluster version 11, late events cannot be stored. One of them then holds the position back for a day.
const CHANGES_MAX: usize = 2 * EVENTS_MAX;

/// The events of one change.
struct Sent {
    ids: Vec<u64>,
    /// Where the app stands when these events are finished.
    end: (Position, Timestamp),
}

impl Sent {
    /// If all its events are finished, it takes their ids out of the progress, and returns true.
    fn settle(&self, progress: &mut AppProgress) -> bool {
        let is_finished = self.ids.iter().all(|id| progress.finished.contains(id));
        for id in self.ids.iter().filter(|_| is_finished) {
            progress.finished.remove(id);
        }
        is_finished
    }
}

#[derive(Default)]
pub(super) struct Window(VecDeque<Sent>);

impl Window {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn push(&mut self, ids: Vec<u64>, end: (Position, Timestamp)) {
        match self.0.back_mut() {
            Some(last) if ids.is_empty() => last.end = end,
            Some(_) | None => self.0.push_back(Sent { ids, end }),
        }
    }

    pub(super) fn advance(&mut self, progress: &mut AppProgress) {
        while let Some(Sent { end: (position, through), .. }) = self.0.pop_front_if(|sent| sent.settle(progress)) {
            progress.position = position.to_string();
            progress.through = through;
        }
        if self.0.len() >= CHANGES_MAX {
            for sent in std::mem::take(&mut self.0) {
                self.push(if sent.settle(progress) { Vec::new() } else { sent.ids }, sent.end);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_protocol::ids::{Index, ViewNumber};

    #[test]
    fn an_unfinished_event_holds_the_position_back_in_bounded_memory() {
        let mut window = Window::default();
        let mut progress = AppProgress::default();
        let last = 3 * CHANGES_MAX as u64;
        for id in 1..=last {
            window.push(vec![id], (Position::after_entry(ViewNumber(1), Index(id)), Timestamp(id)));
            progress.finished.extend((id != 2 && id != 9).then_some(id));
            window.advance(&mut progress);
            assert!(window.0.len() < CHANGES_MAX && progress.finished.len() < CHANGES_MAX);
        }
        assert_eq!(progress.position, "1-1");
        for (id, through) in [(2, 8), (9, last)] {
            progress.finished.insert(id);
            window.advance(&mut progress);
            assert_eq!(progress.through, Timestamp(through));
        }
        assert!(window.is_empty() && progress.finished.is_empty());
    }
}
