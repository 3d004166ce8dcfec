//! Searches one segment: an immutable part of the index, with its newest message first.
//!
//! Tantivy's own queries for a prefix visit all matches. This search stops when it has the newest ones.

use crate::Result;
use crate::fields::{ID, POSTED_AT, READERS, TERMS};
use lockstep_chat::Timestamp;
use lockstep_chat::types::index::Rank;
use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};
use std::sync::Arc;
use tantivy::columnar::ColumnValues;
use tantivy::fastfield::AliveBitSet;
use tantivy::index::SegmentId;
use tantivy::postings::{SegmentPostings, TermInfo};
use tantivy::schema::IndexRecordOption;
use tantivy::{DocId, DocSet, InvertedIndexReader, SegmentReader, TERMINATED};

/// The lists of more words are read whole, into one bit for each message.
const LISTS_MAX: usize = 500;
/// Only this many conditions are used, the rarest ones.
const CONDITIONS_MAX: usize = 6;

/// A message must have one of the terms, or a term with the prefix.
pub struct Condition<'c> {
    pub terms: BTreeSet<String>,
    pub prefix: Option<&'c str>,
}

/// A search in progress.
pub struct Search<'s> {
    pub conditions: Vec<Condition<'s>>,
    /// The allowed values of `fields::readers`, sorted.
    pub readers: Option<Vec<u64>>,
    pub before: Rank,
    pub from: Rank,
    pub count: usize,
    /// How many messages the search examines in each segment.
    pub steps_max: usize,
    /// How many more words the prefixes may stand for. Beyond that, a prefix with many words is left to the store.
    pub words_left: usize,
    pub found: BTreeSet<Rank>,
    /// Lower ranks may be missing in `found`.
    pub complete_from: Rank,
}

impl Search<'_> {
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

/// The messages that meet one condition.
enum Union {
    /// With the next message of each list.
    Lists(Vec<SegmentPostings>, BinaryHeap<Reverse<(DocId, usize)>>),
    Bits(Vec<u64>),
}

fn first_bit(bits: &[u64], from: DocId) -> DocId {
    let words = bits.iter().skip(from as usize / 64).zip(from / 64..);
    let mut rest = words.map(|(word, at)| (if at == from / 64 { word & (u64::MAX << (from % 64)) } else { *word }, at));
    rest.find(|(word, _)| *word != 0).map_or(TERMINATED, |(word, at)| 64 * at + word.trailing_zeros())
}

impl Union {
    fn of(segment: &Segment, terms: &[TermInfo]) -> Result<Self> {
        let lists = terms.iter().map(|term| segment.terms.read_postings_from_terminfo(term, IndexRecordOption::Basic));
        if terms.len() <= LISTS_MAX {
            let lists = lists.collect::<std::io::Result<Vec<_>>>()?;
            let next = lists.iter().map(DocSet::doc).zip(0..).map(Reverse).collect();
            return Ok(Self::Lists(lists, next));
        }
        let mut bits = vec![0; segment.ids.num_vals().div_ceil(64) as usize];
        for list in lists {
            let mut list = list?;
            while let Some(word) = bits.get_mut(list.doc() as usize / 64) {
                *word |= 1 << (list.doc() % 64);
                list.advance();
            }
        }
        Ok(Self::Bits(bits))
    }

    /// The first message from `target` on.
    fn seek(&mut self, target: DocId) -> DocId {
        let (lists, next) = match self {
            Self::Lists(lists, next) => (lists, next),
            Self::Bits(bits) => return first_bit(bits, target),
        };
        while let Some(mut lowest) = next.peek_mut() {
            let Reverse((doc, list)) = *lowest;
            if doc >= target {
                return doc;
            }
            *lowest = Reverse((lists[list].seek(target), list));
        }
        TERMINATED
    }
}

type Column = Arc<dyn ColumnValues<u64>>;

/// The dictionary and the columns stay in memory. Each search reads its lists of messages from the file.
#[derive(Clone)]
pub struct Segment {
    pub id: SegmentId,
    pub removed: u32,
    alive: Option<AliveBitSet>,
    terms: Arc<InvertedIndexReader>,
    posted_at: Column,
    ids: Column,
    readers: Column,
}

impl Segment {
    /// `earlier` is the same segment with fewer removed messages.
    pub fn open(segment: &tantivy::Segment, earlier: Option<&Self>) -> Result<Self> {
        let reader = SegmentReader::open(segment)?;
        let (removed, alive) = (reader.num_deleted_docs(), reader.alive_bitset().cloned());
        if let Some(earlier) = earlier {
            return Ok(Self { removed, alive, ..earlier.clone() });
        }
        let column = |name| reader.fast_fields().u64(name).map(|column| column.first_or_default_col(0));
        let (posted_at, ids, readers) = (column(POSTED_AT)?, column(ID)?, column(READERS)?);
        Ok(Self { id: segment.id(), removed, alive, terms: reader.inverted_index(TERMS)?, posted_at, ids, readers })
    }

    pub fn newest(&self) -> u64 {
        self.posted_at.max_value()
    }

    pub fn may_have(&self, id: u64) -> bool {
        (self.ids.min_value()..=self.ids.max_value()).contains(&id)
    }

    /// `None` if the prefix stands for too many words.
    fn look_up(
        &self,
        Condition { terms, prefix }: &Condition<'_>,
        words_left: &mut usize,
    ) -> Result<Option<Vec<TermInfo>>> {
        let (dictionary, mut found) = (self.terms.terms(), Vec::new());
        if let Some(prefix) = prefix {
            let mut words = dictionary.range().ge(prefix).lt([prefix.as_bytes(), &[u8::MAX]].concat()).into_stream()?;
            while words.advance() {
                *words_left = words_left.saturating_sub(1);
                if *words_left == 0 && found.len() >= LISTS_MAX {
                    return Ok(None);
                }
                found.push(words.value().clone());
            }
        }
        for term in terms {
            found.extend(dictionary.get(term)?);
        }
        Ok(Some(found))
    }

    /// The rarest first. `None` if no message meets one of the conditions.
    fn unions(&self, search: &mut Search<'_>) -> Result<Option<Vec<Union>>> {
        let mut all = Vec::new();
        for condition in &search.conditions {
            match self.look_up(condition, &mut search.words_left)? {
                Some(terms) if terms.is_empty() => return Ok(None),
                terms => all.extend(terms),
            }
        }
        all.sort_by_cached_key(|terms| terms.iter().map(|term| u64::from(term.doc_freq)).sum::<u64>());
        all.iter().take(CONDITIONS_MAX).map(|terms| Union::of(self, terms)).collect::<Result<_>>().map(Some)
    }

    /// The first message that was posted at this time or earlier.
    fn first_until(&self, latest: Timestamp) -> DocId {
        let (mut low, mut high) = (0, self.ids.num_vals());
        while low < high {
            let middle = low.midpoint(high);
            (low, high) = if self.posted_at.get_val(middle) > latest.0 { (middle + 1, high) } else { (low, middle) };
        }
        low
    }

    pub fn search(&self, search: &mut Search<'_>) -> Result<()> {
        let (mut doc, end, mut steps) = (self.first_until(search.before.posted_at), self.ids.num_vals(), 0);
        if doc == end || search.is_too_early(self.posted_at.get_val(doc)) {
            return Ok(());
        }
        let Some(mut unions) = self.unions(search)? else { return Ok(()) };
        while doc < end && !search.is_too_early(self.posted_at.get_val(doc)) {
            let posted_at = Timestamp(self.posted_at.get_val(doc));
            let passed = Rank::first_at(Timestamp(posted_at.0.saturating_add(1)));
            steps += 1;
            if steps > search.steps_max && passed < search.before {
                search.complete_from = passed;
                break;
            }
            if let Some(later) = unions.iter_mut().map(|union| union.seek(doc)).find(|next| *next > doc) {
                doc = later;
                continue;
            }
            let may_see =
                search.readers.as_ref().is_none_or(|all| all.binary_search(&self.readers.get_val(doc)).is_ok());
            if may_see && self.alive.as_ref().is_none_or(|alive| alive.is_alive(doc)) {
                search.add(Rank { posted_at, id: Timestamp(self.ids.get_val(doc)) });
            }
            doc += 1;
        }
        Ok(())
    }
}
