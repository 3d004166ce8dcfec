//! Selects messages by id, for their removal. It reads the column of ids, because a term for each id would double the index.

use crate::fields::ID;
use tantivy::index::SegmentId;
use tantivy::query::{ConstScorer, EmptyScorer, EnableScoring, Explanation, Query, Scorer, Weight};
use tantivy::{DocId, DocSet, Result, Score, SegmentReader, TERMINATED};

/// Sorted ids, and the segments that may have them.
#[derive(Clone, Debug)]
pub struct WithIds(pub Vec<u64>, pub Vec<SegmentId>);

impl Query for WithIds {
    fn weight(&self, _: EnableScoring<'_>) -> Result<Box<dyn Weight>> {
        Ok(Box::new(self.clone()))
    }
}

impl Weight for WithIds {
    fn scorer(&self, segment: &SegmentReader, score: Score) -> Result<Box<dyn Scorer>> {
        if !self.1.contains(&segment.segment_id()) {
            return Ok(Box::new(EmptyScorer));
        }
        let (ids, mut found) = (segment.fast_fields().u64(ID)?, Vec::new());
        if let (Some(first), Some(last)) = (self.0.first(), self.0.last()) {
            ids.get_docids_for_value_range(*first..=*last, 0..segment.max_doc(), &mut found);
        }
        found.retain(|doc| ids.first(*doc).is_some_and(|id| self.0.binary_search(&id).is_ok()));
        found.reverse();
        Ok(Box::new(ConstScorer::new(Descending(found), score)))
    }

    fn explain(&self, _: &SegmentReader, _: DocId) -> Result<Explanation> {
        Ok(Explanation::new("by id", 1.0))
    }
}

struct Descending(Vec<DocId>);

impl DocSet for Descending {
    fn advance(&mut self) -> DocId {
        self.0.pop();
        self.doc()
    }

    fn doc(&self) -> DocId {
        self.0.last().copied().unwrap_or(TERMINATED)
    }

    fn size_hint(&self) -> u32 {
        u32::try_from(self.0.len()).unwrap_or(u32::MAX)
    }
}
