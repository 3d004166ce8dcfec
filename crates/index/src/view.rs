//! One state of the index, which searches read while the next one is written.

use crate::fields;
use crate::memory::PlacedSegment;
use crate::names::Names;
use crate::search::Search;
use crate::segment::Condition;
use lockstep_chat::types::index::{Coverage, Proposals, Rank, SearchIndex, Wish};
use lockstep_text::{LooseWord, Pattern, Token, tokens};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// How many words the prefixes of a search may stand for: about 100 ms.
const WORDS_MAX: usize = 200_000;
/// How many bytes of segments one search reads from the disk: about 100 ms. A smaller budget of memory lowers it.
const READ_BYTES_MAX: u64 = 128 << 20;
/// How many words of a search are looked for inside other words: the longest. The others are left to the store.
const WALKS_MAX: usize = 3;
/// One walk compares each word with at most this many spellings. A longer `OR` is left to the store.
const PARTS_MAX: usize = 12;
/// A search that has compared them with this many words opens no further segment.
const WALKED_MAX: usize = 500_000;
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

fn any_of<'c>(terms: impl IntoIterator<Item = String>) -> Condition<'c> {
    Condition { terms: terms.into_iter().collect(), ..Condition::default() }
}

impl View {
    /// A message must have one of these tokens, in its text or in a display name.
    fn of_tokens<'w>(&self, choices: &[Token<'w>], wish: &Wish<'_>) -> Condition<'w> {
        let mut condition = Condition::default();
        for token in choices {
            condition.terms.extend(self.names.mentions(*token, &wish.renamed));
            if token.is_open {
                condition.prefixes.insert(token.text);
            } else {
                condition.terms.insert(token.text.to_owned());
            }
        }
        condition
    }

    /// One condition for each token of the word, which any of its spellings can meet.
    fn of_loose<'w>(&self, word: &'w LooseWord, wish: &Wish<'_>) -> Vec<Condition<'w>> {
        let mut spellings = Vec::from_iter(word.spellings().map(tokens));
        let mut all = Vec::new();
        while all.len() < TOKENS_MAX
            && let Some(choices) = spellings.iter_mut().map(|rest| rest.next()).collect::<Option<Vec<_>>>()
        {
            let mut condition = self.of_tokens(&choices, wish);
            if word.may_be_inside() {
                condition.parts.extend(std::mem::take(&mut condition.prefixes));
            }
            all.push(condition);
        }
        all
    }

    fn of_pattern<'w>(&self, pattern: &'w Pattern, wish: &Wish<'_>) -> Vec<Condition<'w>> {
        match pattern {
            Pattern::Phrase(words) => {
                tokens(words).take(TOKENS_MAX).map(|token| self.of_tokens(&[token], wish)).collect()
            }
            Pattern::Loose(word) => self.of_loose(word, wish),
            Pattern::Stem(stem) => vec![Condition { stems: vec![stem], ..Condition::default() }],
        }
    }

    /// Each of several alternatives adds its last token to one condition. An alternative without tokens allows any message.
    fn of_choices<'w>(&self, choices: &'w [Pattern], wish: &Wish<'_>) -> Vec<Condition<'w>> {
        if let [pattern] = choices {
            return self.of_pattern(pattern, wish);
        }

        let add = |all: Condition<'w>, pattern| Some(all.or(self.of_pattern(pattern, wish).pop()?));
        Vec::from_iter(choices.iter().try_fold(Condition::default(), add).filter(|all| all.parts.len() <= PARTS_MAX))
    }

    /// The cheapest come first, because one that no message meets saves the others.
    fn conditions<'w>(&self, wish: &'w Wish<'_>) -> Vec<Condition<'w>> {
        let filters = [
            wish.author.map(|author| fields::author(author.as_str())),
            wish.channel.map(fields::channel),
            wish.has_file.then(|| fields::HAS_FILE.to_owned()),
            wish.has_link.then(|| fields::HAS_LINK.to_owned()),
        ];
        let mut all = Vec::from_iter(filters.into_iter().flatten().map(|term| any_of([term])));
        all.extend(wish.only.iter().map(|only| any_of(only.iter().map(fields::channel))));

        let searched = wish.channel.map(std::slice::from_ref).or(wish.private.as_deref());
        if let (Some(user), Some(searched)) = (wish.addressee, searched) {
            let direct = searched.iter().filter(|channel| channel.is_direct()).map(fields::channel);
            all.push(any_of(direct.chain([fields::mention(user.as_str())])));
        }

        let of_words = wish.wanted.iter().flat_map(|choices| self.of_choices(choices, wish));
        let (others, mut walked): (Vec<_>, Vec<_>) = of_words.partition(|condition| condition.parts.is_empty());
        walked.sort_by_key(|condition| Reverse(condition.parts.iter().map(|part| part.len()).min()));
        walked.truncate(WALKS_MAX);
        all.extend(others.into_iter().chain(walked).take(TOKENS_MAX));
        all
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
            walked_left: WALKED_MAX,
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
