//! The messages of a segment that have one of several terms.

use crate::Result;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use tantivy::postings::{SegmentPostings, TermInfo};
use tantivy::schema::IndexRecordOption;
use tantivy::{DocId, DocSet, InvertedIndexReader, TERMINATED};

/// Only the longest lists are decoded on demand. The others are read whole, into one bit for each message.
const LISTS_MAX: usize = 64;

pub struct Union {
    lists: Vec<SegmentPostings>,
    bits: Vec<u64>,
    /// The next message of each list. The bits count as the last list.
    next: BinaryHeap<Reverse<(DocId, usize)>>,
}

fn first_bit(bits: &[u64], from: DocId) -> DocId {
    let words = bits.iter().skip(from as usize / 64).zip(from / 64..);
    let mut rest = words.map(|(word, at)| (if at == from / 64 { word & (u64::MAX << (from % 64)) } else { *word }, at));
    rest.find(|(word, _)| *word != 0).map_or(TERMINATED, |(word, at)| 64 * at + word.trailing_zeros())
}

impl Union {
    pub fn of(index: &InvertedIndexReader, mut terms: Vec<TermInfo>, messages: u32) -> Result<Self> {
        let open = |term| index.read_postings_from_terminfo(term, IndexRecordOption::Basic);
        terms.sort_by_key(|term| Reverse(term.doc_freq));
        let count = terms.len().min(LISTS_MAX);
        let (long, short) = terms.split_at_mut(count);
        // Neighbours in the file share a read.
        long.sort_by_key(|term| term.postings_range.start);
        short.sort_by_key(|term| term.postings_range.start);
        let lists = long.iter().map(open).collect::<std::io::Result<Vec<_>>>()?;
        let mut bits = vec![0; if short.is_empty() { 0 } else { messages.div_ceil(64) as usize }];
        for list in short.iter().map(open) {
            let mut list = list?;
            while let Some(word) = bits.get_mut(list.doc() as usize / 64) {
                *word |= 1 << (list.doc() % 64);
                list.advance();
            }
        }
        let next = lists.iter().map(DocSet::doc).chain([first_bit(&bits, 0)]).zip(0..).map(Reverse).collect();
        Ok(Self { lists, bits, next })
    }

    /// The first message from `target` on.
    pub fn seek(&mut self, target: DocId) -> DocId {
        while let Some(mut lowest) = self.next.peek_mut() {
            let Reverse((doc, list_index)) = *lowest;
            if doc >= target {
                return doc;
            }
            let next =
                self.lists.get_mut(list_index).map_or_else(|| first_bit(&self.bits, target), |list| list.seek(target));
            *lowest = Reverse((next, list_index));
        }
        TERMINATED
    }
}
