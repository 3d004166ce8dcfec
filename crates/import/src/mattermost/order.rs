//! Gives each post the `posted_at` that identifies it in all exports, and puts a conversation in order.
//!
//! Mattermost counts milliseconds, so the microseconds can stand for the author. A tie takes the next free microseconds,
//! in the order of the export. That order follows Mattermost's hidden ids, which no edit changes.

use super::spool::Head;
use super::survey::Survey;
use crate::export::Histories;
use lockstep_chat::Timestamp;
use std::collections::BTreeMap;
use std::io;
use std::ops::Range;

/// The rest of a millisecond is left for ties.
const SLOTS: u64 = 900;

pub(super) struct Entry {
    pub head: Head,
    pub range: Range<u64>,
    pub posted_at: Timestamp,
    /// The `posted_at` of the first message of its thread, which may be this one.
    pub first: Timestamp,
}

/// The cluster stores the result, so it must never change.
pub(super) fn slot(id: &str) -> u64 {
    id.bytes().fold(0, |sum, byte| (sum * 31 + u64::from(byte)) % SLOTS)
}

impl Survey {
    /// For each person, the slot under which earlier imports have most of their posts. Posts after these imports are
    /// ignored, and so are those of a millisecond with several posts.
    pub fn earlier_slots(&self, histories: &Histories) -> io::Result<Vec<Option<u64>>> {
        let mut known = Vec::from_iter(histories.values().flatten().map(|at| at.0));
        if known.is_empty() {
            return Ok(vec![None; self.people.len()]);
        }
        known.sort_unstable();

        let mut counts = vec![BTreeMap::<Option<u64>, usize>::new(); self.people.len()];
        for conversation in 0..self.conversations.len() {
            self.spool.visit(conversation, |head, _| {
                let start = head.created_ms * 1_000;
                let slot = match known[known.partition_point(|at| *at < start)..] {
                    [] => return,
                    [_, second, ..] if second - start < 1_000 => return,
                    [first, ..] => Some(first - start).filter(|slot| *slot < SLOTS),
                };
                if let Some(counts) = counts.get_mut(head.author) {
                    *counts.entry(slot).or_default() += 1;
                }
            })?;
        }

        let majority = |counts: BTreeMap<Option<u64>, usize>| {
            let all: usize = counts.values().sum();
            counts.into_iter().find(|(_, count)| 2 * count > all)?.0
        };
        Ok(counts.into_iter().map(majority).collect())
    }

    /// Oldest first, but no reply comes before the first message of its thread.
    pub fn ordered(&self, conversation: usize) -> io::Result<Vec<Entry>> {
        let author = |head: Head| self.people.get(head.author).map_or("", |named| named.id.as_str());
        let mut all = Vec::<Entry>::with_capacity(self.conversations[conversation].posts);
        self.spool.visit(conversation, |head, range| {
            let posted_at = Timestamp(head.created_ms * 1_000 + slot(author(head)));
            all.push(Entry { head, range, posted_at, first: posted_at });
        })?;

        all.sort_unstable_by_key(|entry| (entry.posted_at, author(entry.head), entry.range.start));
        let mut free = Timestamp(0);
        for entry in &mut all {
            entry.posted_at = entry.posted_at.max(free);
            free = Timestamp(entry.posted_at.0 + 1);
        }

        all.sort_unstable_by_key(|entry| entry.range.start);
        let mut first = Timestamp(0);
        for entry in &mut all {
            if !entry.head.is_reply {
                first = entry.posted_at;
            }
            entry.first = first;
        }

        all.sort_unstable_by_key(|entry| (entry.posted_at.max(entry.first), entry.head.is_reply, entry.posted_at));
        Ok(all)
    }
}
