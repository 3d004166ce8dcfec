//! Removes the records of expired messages, and then repairs each thread that has lost some of its messages.

use crate::messages;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::table::{blocks, notes};
use crate::threads::{self, deleted, expired};
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use std::collections::BTreeMap;

/// The messages that one operation has removed from a thread.
#[derive(Default)]
struct ThreadLoss {
    /// The author and the notes of the first message, if it was removed.
    first: Option<(UserName, Vec<Note>)>,
    replies: u32,
    /// How many of these replies were deleted ones.
    deleted_replies: u32,
}

/// The removals of one operation.
pub(super) struct Removal<'c> {
    pub(super) channel: &'c ChannelName,
    threads: BTreeMap<Timestamp, ThreadLoss>,
}

impl<'c> Removal<'c> {
    pub(super) fn of(channel: &'c ChannelName) -> Self {
        Self { channel, threads: BTreeMap::new() }
    }

    /// Returns false if this entry brings the message, because it writes its block last.
    pub(super) fn remove_one(&mut self, store: &mut Overlay<'_>, id: Timestamp) -> Result<bool> {
        let Some(block) = blocks::find_block(store, id)? else { return Ok(false) };
        let author = blocks::read_at(store, &block, id)?.user;
        blocks::remove(store, &[id])?;
        self.remove_records(store, id, author)?;
        Ok(true)
    }

    /// The caller has taken the message out of its block.
    pub(super) fn remove_records(&mut self, store: &mut Overlay<'_>, id: Timestamp, author: UserName) -> Result<()> {
        let notes = notes::of(store, self.channel, id)?;
        if let Some((first, _)) = notes::thread(&notes) {
            let loss = self.threads.entry(first).or_default();
            loss.replies += 1;
            loss.deleted_replies += u32::from(notes::is_deleted(&notes));
        } else if deleted::living_replies(&notes).is_some() {
            self.threads.entry(id).or_default().first = Some((author, notes));
        }
        messages::remove_records(store, (self.channel, id))
    }

    /// Afterwards a thread has a first message or a placeholder for as long as it has replies, and counts only these.
    pub(super) fn repair_threads(self, store: &mut Overlay<'_>, now: Timestamp) -> Result<()> {
        for (first, loss) in self.threads {
            let thread = (self.channel, first);
            if let Some((author, notes)) = loss.first
                && threads::newest_reply(store, thread)?.is_some()
            {
                expired::leave_placeholder(store, thread, &author, notes, now)?;
            }
            deleted::uncount(store, thread, loss.replies, loss.deleted_replies)?;
            messages::remove_unused_placeholder(store, thread)?;
        }
        Ok(())
    }
}
