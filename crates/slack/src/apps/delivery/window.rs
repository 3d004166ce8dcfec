//! The changes that one cursor has read, from the oldest unfinished one on.

use super::queue::EVENTS_MAX;
use lockstep_protocol::feed::Position;
use lockstep_protocol::ids::Timestamp;
use std::collections::{BTreeSet, VecDeque};

/// At this length, the finished changes behind an unfinished one are forgotten. After a crash, they come again.
const CHANGES_MAX: usize = 2 * EVENTS_MAX;

/// A position, and the time of the last change before it.
type End = (Position, Timestamp);

/// The events of one change.
struct Sent {
    ids: Vec<u64>,
    /// Where the app stands when these events are finished.
    end: End,
}

impl Sent {
    /// If all its events are finished, it takes their ids out of the set, and returns true.
    fn settle(&self, finished: &mut BTreeSet<u64>) -> bool {
        let is_finished = self.ids.iter().all(|id| finished.contains(id));
        if is_finished {
            for id in &self.ids {
                finished.remove(id);
            }
        }
        is_finished
    }
}

#[derive(Default)]
pub(super) struct Window {
    changes: VecDeque<Sent>,
    settled: Option<End>,
}

impl Window {
    pub(super) fn after(settled: Option<End>) -> Self {
        Self { changes: VecDeque::new(), settled }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.changes.is_empty()
    }

    /// All changes up to here are finished.
    pub(super) fn settled(&self) -> Option<End> {
        self.settled
    }

    pub(super) fn push(&mut self, ids: Vec<u64>, end: End) {
        match self.changes.back_mut() {
            Some(last) if ids.is_empty() => last.end = end,
            Some(_) | None => self.changes.push_back(Sent { ids, end }),
        }
    }

    pub(super) fn advance(&mut self, finished: &mut BTreeSet<u64>) {
        while let Some(sent) = self.changes.pop_front_if(|sent| sent.settle(finished)) {
            self.settled = Some(sent.end);
        }
        if self.changes.len() >= CHANGES_MAX {
            for sent in std::mem::take(&mut self.changes) {
                self.push(if sent.settle(finished) { Vec::new() } else { sent.ids }, sent.end);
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
        let mut finished = BTreeSet::new();
        let end = |id| (Position::after_entry(ViewNumber(1), Index(id)), Timestamp(id));
        let last = 3 * CHANGES_MAX as u64;
        for id in 1..=last {
            window.push(vec![id], end(id));
            finished.extend((id != 2 && id != 9).then_some(id));
            window.advance(&mut finished);
            assert!(window.changes.len() < CHANGES_MAX && finished.len() < CHANGES_MAX);
        }
        assert_eq!(window.settled(), Some(end(1)));
        for (id, through) in [(2, 8), (9, last)] {
            finished.insert(id);
            window.advance(&mut finished);
            assert_eq!(window.settled(), Some(end(through)));
        }
        assert!(window.is_empty() && finished.is_empty());
    }
}
