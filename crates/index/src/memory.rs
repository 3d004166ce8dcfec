//! Keeps the dictionaries and columns of the index within a budget of memory.
//!
//! The segments with the newest messages stay in memory. A search reads any other segment again whenever it needs it.

use crate::Result;
use crate::segment::{Columns, Segment};
use std::borrow::Cow;
use std::cmp::Reverse;
use std::ops::RangeInclusive;
use tantivy::HasLen;
use tantivy::index::{SegmentComponent, SegmentId};

/// The facts that are known of every segment, also if it is only on the disk.
#[derive(Clone)]
pub struct Summary {
    pub id: SegmentId,
    pub ids: RangeInclusive<u64>,
    pub times: RangeInclusive<u64>,
    /// The size of the dictionary and the columns, and as much as the dictionary for its `WordList`.
    pub bytes: u64,
}

impl Summary {
    fn read(source: &tantivy::Segment) -> Result<Self> {
        let columns = Columns::open(source)?;
        let bytes = |part| source.open_read(part).map(|file| file.len() as u64).map_err(tantivy::TantivyError::from);
        let bytes = 2 * bytes(SegmentComponent::Terms)? + bytes(SegmentComponent::FastFields)?;
        Ok(Self { id: source.id(), ids: columns.ids(), times: columns.times(), bytes })
    }
}

#[derive(Clone)]
enum Location {
    Memory(Segment),
    /// Tantivy deletes no file of a segment while this value lives.
    Disk(tantivy::Segment),
}

#[derive(Clone)]
pub struct PlacedSegment {
    pub summary: Summary,
    place: Location,
}

impl PlacedSegment {
    pub fn in_memory(&self) -> Option<&Segment> {
        match &self.place {
            Location::Memory(segment) => Some(segment),
            Location::Disk(_) => None,
        }
    }

    pub fn load(&self) -> Result<Cow<'_, Segment>> {
        match &self.place {
            Location::Memory(segment) => Ok(Cow::Borrowed(segment)),
            Location::Disk(source) => Segment::open(source).map(Cow::Owned),
        }
    }
}

/// Loads the newest segments that fit into `budget_bytes`. Reuses whatever `known` has loaded.
pub fn place(sources: Vec<tantivy::Segment>, known: &[PlacedSegment], budget_bytes: u64) -> Result<Vec<PlacedSegment>> {
    let mut all = Vec::new();
    for source in sources {
        let earlier = known.iter().find(|known| known.summary.id == source.id());
        let summary = earlier.map_or_else(|| Summary::read(&source), |earlier| Ok(earlier.summary.clone()))?;
        all.push((summary, source, earlier.and_then(PlacedSegment::in_memory)));
    }
    all.sort_by_key(|(summary, ..)| (Reverse(*summary.times.end()), summary.id));
    let mut left_bytes = budget_bytes;
    let mut placed = Vec::new();
    for (summary, source, loaded) in all {
        let place = if summary.bytes <= left_bytes {
            left_bytes -= summary.bytes;
            Location::Memory(loaded.map_or_else(|| Segment::open(&source), |loaded| loaded.with_removals_of(&source))?)
        } else {
            Location::Disk(source)
        };
        placed.push(PlacedSegment { summary, place });
    }
    Ok(placed)
}
