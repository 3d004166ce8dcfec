//! One segment: an immutable part of the index, with its newest message first.

use crate::Result;
use crate::fields::{ID, POSTED_AT, READERS, TERMS};
use crate::union::Union;
use crate::word_list::WordList;
use lockstep_chat::Timestamp;
use lockstep_chat::types::index::Rank;
use lockstep_text::Stem;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::sync::{Arc, OnceLock};
use tantivy::columnar::ColumnValues;
use tantivy::fastfield::AliveBitSet;
use tantivy::postings::TermInfo;
use tantivy::{DocId, InvertedIndexReader, SegmentReader};

/// A prefix may always stand for this many words of a segment.
const WORDS_MIN: usize = 500;
/// Only this many conditions are used, the rarest ones.
const CONDITIONS_MAX: usize = 6;

/// A message must have one of the terms, a word with one of the prefixes or stems, or a word that may hold one of the parts.
#[derive(Default)]
pub struct Condition<'c> {
    pub terms: BTreeSet<String>,
    pub prefixes: BTreeSet<&'c str>,
    pub stems: Vec<&'c Stem>,
    /// These cost a pass over all words of the dictionary.
    pub parts: Vec<&'c str>,
}

impl Condition<'_> {
    /// A message meets the result if it meets either condition.
    pub fn or(mut self, other: Self) -> Self {
        self.terms.extend(other.terms);
        self.prefixes.extend(other.prefixes);
        self.stems.extend(other.stems);
        self.parts.extend(other.parts);
        self
    }
}

/// The dictionary and the columns, in memory. Each search reads its lists of messages from the file.
#[derive(Clone)]
pub struct Segment {
    pub columns: Columns,
    terms: Arc<InvertedIndexReader>,
    /// The first search for a part of a word makes it.
    word_list: Arc<OnceLock<WordList>>,
    removed: u32,
}

impl Segment {
    pub fn open(source: &tantivy::Segment) -> Result<Self> {
        let reader = SegmentReader::open(source)?;
        Ok(Self {
            columns: Columns::of(&reader)?,
            terms: reader.inverted_index(TERMS)?,
            word_list: Arc::default(),
            removed: reader.num_deleted_docs(),
        })
    }

    /// `source` is the same segment, possibly with more removed messages.
    pub fn with_removals_of(&self, source: &tantivy::Segment) -> Result<Self> {
        let mut segment = self.clone();
        segment.removed = source.meta().num_deleted_docs();
        if segment.removed != self.removed {
            segment.columns.alive = SegmentReader::open(source)?.alive_bitset().cloned();
        }
        Ok(segment)
    }

    pub fn word_count(&self) -> usize {
        self.terms.terms().num_terms()
    }

    fn word_list(&self) -> Result<&WordList> {
        if let Some(list) = self.word_list.get() {
            return Ok(list);
        }
        let list = WordList::of(self.terms.terms())?;
        Ok(self.word_list.get_or_init(|| list))
    }

    /// `None` if the condition stands for too many words.
    fn look_up(
        &self,
        Condition { terms, prefixes, stems, parts }: &Condition<'_>,
        words_left: &mut usize,
    ) -> Result<Option<Vec<TermInfo>>> {
        let (dictionary, mut found, mut visited) = (self.terms.terms(), Vec::new(), 0);
        let mut take = |word: Option<&TermInfo>| {
            *words_left = words_left.saturating_sub(1);
            visited += 1;
            found.extend(word.cloned());
            *words_left > 0 || visited <= WORDS_MIN
        };

        let stems = stems.iter().map(|stem| (stem.prefix(), Some(*stem)));
        for (prefix, stem) in prefixes.iter().map(|prefix| (*prefix, None)).chain(stems) {
            let mut words = dictionary.range().ge(prefix).lt([prefix.as_bytes(), &[u8::MAX]].concat()).into_stream()?;
            while words.advance() {
                let fits = stem.is_none_or(|stem| str::from_utf8(words.key()).is_ok_and(|word| stem.is_stem_of(word)));
                if !take(fits.then(|| words.value())) {
                    return Ok(None);
                }
            }
        }

        if !parts.is_empty() {
            for word in self.word_list()?.with_any(parts) {
                if !take(dictionary.get(word)?.as_ref()) {
                    return Ok(None);
                }
            }
        }

        for term in terms {
            found.extend(dictionary.get(term)?);
        }
        Ok(Some(found))
    }

    /// The rarest first. `None` if no message meets one of the conditions.
    pub fn unions(&self, conditions: &[Condition<'_>], words_left: &mut usize) -> Result<Option<Vec<Union>>> {
        let mut all = Vec::new();
        for condition in conditions {
            match self.look_up(condition, words_left)? {
                Some(terms) if terms.is_empty() => return Ok(None),
                terms => all.extend(terms),
            }
        }
        all.sort_by_cached_key(|terms| terms.iter().map(|term| u64::from(term.doc_freq)).sum::<u64>());
        all.into_iter()
            .take(CONDITIONS_MAX)
            .map(|terms| Union::of(&self.terms, terms, self.columns.ids.num_vals()))
            .collect::<Result<_>>()
            .map(Some)
    }
}

type Column = Arc<dyn ColumnValues<u64>>;

/// The values of each message of a segment.
#[derive(Clone)]
pub struct Columns {
    alive: Option<AliveBitSet>,
    posted_at: Column,
    ids: Column,
    readers: Column,
}

impl Columns {
    pub fn open(source: &tantivy::Segment) -> Result<Self> {
        Self::of(&SegmentReader::open(source)?)
    }

    fn of(reader: &SegmentReader) -> Result<Self> {
        let column = |name| reader.fast_fields().u64(name).map(|column| column.first_or_default_col(0));
        let alive = reader.alive_bitset().cloned();
        Ok(Self { alive, posted_at: column(POSTED_AT)?, ids: column(ID)?, readers: column(READERS)? })
    }

    pub fn ids(&self) -> RangeInclusive<u64> {
        self.ids.min_value()..=self.ids.max_value()
    }

    pub fn times(&self) -> RangeInclusive<u64> {
        self.posted_at.min_value()..=self.posted_at.max_value()
    }

    /// The first message that was posted at this time or earlier.
    pub fn first_until(&self, latest: Timestamp) -> DocId {
        let (mut low, mut high) = (0, self.ids.num_vals());
        while low < high {
            let middle = low.midpoint(high);
            (low, high) = if self.posted_at.get_val(middle) > latest.0 { (middle + 1, high) } else { (low, middle) };
        }
        low
    }

    /// `None` behind the last message.
    pub fn time_of(&self, doc: DocId) -> Option<u64> {
        (doc < self.posted_at.num_vals()).then(|| self.posted_at.get_val(doc))
    }

    /// `None` if the message was removed, or if its readers are not in this sorted list.
    pub fn rank_for(&self, doc: DocId, readers: Option<&[u64]>) -> Option<Rank> {
        let may_see = readers.is_none_or(|all| all.binary_search(&self.readers.get_val(doc)).is_ok());
        let rank = || Rank { posted_at: Timestamp(self.posted_at.get_val(doc)), id: Timestamp(self.ids.get_val(doc)) };
        (may_see && self.alive.as_ref().is_none_or(|alive| alive.is_alive(doc))).then(rank)
    }
}
