//! Gives each post the `posted_at` that identifies it in all exports, and puts a conversation in order.
//!
//! Mattermost counts milliseconds, so the microseconds can stand for the author. A tie takes the next free microseconds,
//! in the order of the export. That order follows Mattermost's hidden ids, which no edit changes.

use super::spool::Head;
use super::survey::Survey;
use lockstep_chat::Timestamp;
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
fn slot(id: &str) -> u64 {
    id.bytes().fold(0, |sum, byte| (sum * 31 + u64::from(byte)) % SLOTS)
}

impl Survey {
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
