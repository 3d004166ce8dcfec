//! One state of the index, which searches read while the next one is written.

use crate::fields;
use crate::memory::PlacedSegment;
use crate::names::Names;
use crate::search::Search;
use crate::segment::Condition;
use lockstep_chat::types::index::{Coverage, Proposals, Rank, SearchIndex, Wish};
use lockstep_text::{Token, tokens};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// How many words the prefixes of a search may stand for: about 100 ms.
const WORDS_MAX: usize = 200_000;
/// How many bytes of segments one search reads from the disk: about 100 ms. A smaller budget of memory lowers it.
const READ_BYTES_MAX: u64 = 128 << 20;
/// Further tokens of a search are left to the store.
const TOKENS_MAX: usize = 32;

#[derive(Clone, Default)]
pub struct View {
    pub coverage: Coverage,
    pub segments: Vec<PlacedSegment>,
    /// The budget for the segments in memory.
    pub memory_bytes: u64,
    pub names: Arc<Names>,
    /// Shared by all states of one index.
    pub is_damaged: Arc<AtomicBool>,
}

impl View {
    fn conditions<'w>(&self, wish: &'w Wish<'_>) -> Vec<Condition<'w>> {
        let of_token = |token: Token<'w>| {
            let mut terms = self.names.mentions(token, &wish.renamed);
            terms.extend((!token.is_open).then(|| token.text.to_owned()));
            Condition { terms, prefix: token.is_open.then_some(token.text) }
        };
        let filters = [
            wish.author.map(|author| fields::author(author.as_str())),
            wish.channel.map(fields::channel),
            wish.has_file.then(|| fields::HAS_FILE.to_owned()),
        ];
        let filters = filters.into_iter().flatten().map(|term| Condition { terms: [term].into(), prefix: None });
        let reach =
            wish.only.iter().map(|all| Condition { terms: all.iter().map(fields::channel).collect(), prefix: None });
        filters
            .chain(reach)
            .chain(wish.phrases.iter().flat_map(|phrase| tokens(phrase)).take(TOKENS_MAX).map(of_token))
            .collect()
    }
}

impl SearchIndex for View {
    fn coverage(&self) -> Coverage {
        self.coverage
    }

    fn propose(&self, wish: &Wish<'_>, count: usize) -> Option<Proposals> {
        let readers = wish.private.as_ref().map(|all| BTreeSet::from_iter(all.iter().map(fields::readers).chain([0])));
        let mut search = Search {
            conditions: self.conditions(wish),
            readers: readers.map(Vec::from_iter),
            before: wish.before,
            from: wish.from,
            count,
            words_left: WORDS_MAX,
            read_bytes_max: READ_BYTES_MAX.min(self.memory_bytes),
            found: BTreeSet::new(),
            complete_from: Rank::default(),
        };
        if search.run(&self.segments).is_err() {
            self.is_damaged.store(true, Ordering::Relaxed);
            return None;
        }
        let Search { found, complete_from, .. } = search;
        Some(Proposals { ranks: found.range(complete_from..).rev().copied().collect(), complete_from })
    }
}
