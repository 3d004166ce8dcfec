//! One search over all segments. The segment with the newest unexamined message always takes the next turn.
//!
//! Tantivy's own queries for a prefix visit all matches. This search stops when it has the newest ones.

use crate::Result;
use crate::memory::PlacedSegment;
use crate::segment::{Columns, Condition};
use crate::union::Union;
use lockstep_chat::Timestamp;
use lockstep_chat::types::index::Rank;
use std::collections::{BTreeSet, BinaryHeap};
use tantivy::DocId;

/// How many messages one search examines: about 100 ms.
const STEPS_MAX: usize = 1_000_000;
const STEPS_PER_TURN: usize = 128;

/// A search in progress.
pub struct Search<'s> {
    pub conditions: Vec<Condition<'s>>,
    /// The allowed values of `fields::readers`, sorted.
    pub readers: Option<Vec<u64>>,
    pub before: Rank,
    pub from: Rank,
    pub count: usize,
    /// How many more words the prefixes may stand for. Beyond that, a prefix with many words is left to the store.
    pub words_left: usize,
    /// How many more words it may compare with the parts of its conditions. Then it ends before the next segment.
    pub walked_left: usize,
    /// After this many bytes of segments from the disk, the search ends before the next such segment.
    pub read_bytes_max: u64,
    pub found: BTreeSet<Rank>,
    /// Lower ranks may be missing in `found`.
    pub complete_from: Rank,
}

/// The state of a search in one segment. It no longer needs the dictionary.
struct Cursor {
    columns: Columns,
    unions: Vec<Union>,
    next: DocId,
}

impl Search<'_> {
    pub fn run(&mut self, segments: &[PlacedSegment]) -> Result<()> {
        let latest = self.before.posted_at.0;
        let first_candidate = |(segment_index, segment): (usize, &PlacedSegment)| {
            let times = &segment.summary.times;
            (*times.start() <= latest).then(|| (latest.min(*times.end()), segment_index))
        };
        let mut candidates = BinaryHeap::from_iter(segments.iter().enumerate().filter_map(first_candidate));
        let mut cursors = Vec::from_iter(segments.iter().map(|_| None::<Cursor>));
        let mut steps = 0;
        let mut read_bytes = 0;
        while let Some((posted_at, segment_index)) =
            candidates.pop().filter(|(posted_at, _)| !self.is_too_early(*posted_at))
        {
            let segment = &segments[segment_index];
            let must_read = cursors[segment_index].is_none() && segment.in_memory().is_none();
            let has_walked_enough = cursors[segment_index].is_none() && self.walked_left == 0;
            let is_spent = steps > STEPS_MAX || has_walked_enough || (must_read && read_bytes > self.read_bytes_max);
            let passed = Rank::first_at(Timestamp(posted_at.saturating_add(1)));
            if is_spent && passed < self.before {
                self.complete_from = passed;
                break;
            }
            read_bytes += if must_read { segment.summary.bytes } else { 0 };
            steps += STEPS_PER_TURN;
            let cursor = match cursors[segment_index].take() {
                Some(cursor) => Some(self.examine(cursor)),
                None => self.open(segment)?,
            };
            if let Some(posted_at) = cursor.as_ref().and_then(|cursor| cursor.columns.time_of(cursor.next)) {
                candidates.push((posted_at, segment_index));
                cursors[segment_index] = cursor;
            }
        }
        Ok(())
    }

    /// `None` if no message of the segment meets one of the conditions.
    fn open(&mut self, segment: &PlacedSegment) -> Result<Option<Cursor>> {
        let segment = segment.load()?;
        let walks = self.conditions.iter().filter(|condition| !condition.parts.is_empty()).count();
        self.walked_left = self.walked_left.saturating_sub(walks * segment.word_count());

        let Some(unions) = segment.unions(&self.conditions, &mut self.words_left)? else { return Ok(None) };
        let columns = segment.columns.clone();
        Ok(Some(Cursor { next: columns.first_until(self.before.posted_at), columns, unions }))
    }

    /// Takes one turn.
    fn examine(&mut self, mut cursor: Cursor) -> Cursor {
        for _ in 0..STEPS_PER_TURN {
            let Cursor { columns, unions, next } = &mut cursor;
            let doc = *next;
            if columns.time_of(doc).is_none_or(|posted_at| self.is_too_early(posted_at)) {
                break;
            }
            if let Some(later) = unions.iter_mut().map(|union| union.seek(doc)).find(|later| *later > doc) {
                *next = later;
                continue;
            }
            if let Some(rank) = columns.rank_for(doc, self.readers.as_deref()) {
                self.add(rank);
            }
            *next += 1;
        }
        cursor
    }

    fn is_too_early(&self, posted_at: u64) -> bool {
        posted_at < self.from.max(self.complete_from).posted_at.0
    }

    fn add(&mut self, rank: Rank) {
        if rank < self.before && self.found.insert(rank) && self.found.len() > self.count {
            self.found.pop_first();
            self.complete_from = self.complete_from.max(self.found.first().copied().unwrap_or(rank));
        }
    }
}
