//! Searches the segments: the immutable parts of the index, each with its newest message first.
//!
//! Tantivy's own queries for a prefix visit all matches. This search stops when it has the newest ones.

use crate::Result;
use crate::fields::{ID, POSTED_AT, READERS, TERMS};
use crate::union::Union;
use lockstep_chat::Timestamp;
use lockstep_chat::types::index::Rank;
use std::collections::{BTreeSet, BinaryHeap};
use std::sync::Arc;
use tantivy::columnar::ColumnValues;
use tantivy::fastfield::AliveBitSet;
use tantivy::index::SegmentId;
use tantivy::postings::TermInfo;
use tantivy::{DocId, InvertedIndexReader, SegmentReader};

/// How many messages one search examines: about 100 ms.
const STEPS_MAX: usize = 1_000_000;
/// After this many messages, the segment with the newest unexamined message goes on.
const STEPS_PER_TURN: usize = 128;
/// A prefix may always stand for this many words of a segment.
const WORDS_MIN: usize = 500;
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
    /// How many more words the prefixes may stand for. Beyond that, a prefix with many words is left to the store.
    pub words_left: usize,
    pub found: BTreeSet<Rank>,
    /// Lower ranks may be missing in `found`.
    pub complete_from: Rank,
}

impl Search<'_> {
    pub fn run(&mut self, segments: &[Segment]) -> Result<()> {
        let turn = |place: usize, doc| Some((segments[place].time_of(doc)?, place, doc));
        let firsts = segments.iter().map(|segment| segment.first_until(self.before.posted_at));
        let mut turns = BinaryHeap::from_iter(firsts.enumerate().filter_map(|(place, doc)| turn(place, doc)));
        let (mut opened, mut steps) = (Vec::from_iter(segments.iter().map(|_| None)), 0);
        while let Some((posted_at, place, doc)) = turns.pop().filter(|(posted_at, ..)| !self.is_too_early(*posted_at)) {
            let passed = Rank::first_at(Timestamp(posted_at.saturating_add(1)));
            if steps > STEPS_MAX && passed < self.before {
                self.complete_from = passed;
                break;
            }
            if opened[place].is_none() {
                opened[place] = segments[place].unions(self)?;
            }
            if let Some(unions) = &mut opened[place] {
                turns.extend(turn(place, segments[place].examine(doc, unions, self)));
            }
            steps += STEPS_PER_TURN;
        }
        Ok(())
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
                if *words_left == 0 && found.len() >= WORDS_MIN {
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
        all.into_iter()
            .take(CONDITIONS_MAX)
            .map(|terms| Union::of(&self.terms, terms, self.ids.num_vals()))
            .collect::<Result<_>>()
            .map(Some)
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

    /// `None` behind the last message.
    fn time_of(&self, doc: DocId) -> Option<u64> {
        (doc < self.posted_at.num_vals()).then(|| self.posted_at.get_val(doc))
    }

    /// Takes one turn, and returns the next message.
    fn examine(&self, mut doc: DocId, unions: &mut [Union], search: &mut Search<'_>) -> DocId {
        for _ in 0..STEPS_PER_TURN {
            let Some(posted_at) = self.time_of(doc).filter(|at| !search.is_too_early(*at)).map(Timestamp) else {
                break;
            };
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
        doc
    }
}
