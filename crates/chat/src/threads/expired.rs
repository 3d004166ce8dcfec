//! Keeps a thread readable and open after retention has removed its first message.
//!
//! Replies are reached through the first message. So an expired first message leaves a *placeholder*, which clients see
//! as a deleted message. It has the id, the author, the time of posting and the counts of the replies, and nothing else.
//! It has a block of its own, which retention skips, and it goes with its last reply.

use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::table::{blocks, keys, notes};
use crate::types::model::MessageKey;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use std::collections::BTreeSet;

pub(crate) fn is_placeholder(store: &Overlay<'_>, (channel, id): MessageKey<'_>) -> Result<bool> {
    store.has(&keys::placeholder(channel, id))
}

pub(crate) fn placeholders(store: &Overlay<'_>, channel: &ChannelName) -> Result<BTreeSet<Timestamp>> {
    store.pairs(&keys::placeholders(channel))?.keys().map(|key| keys::id_of(key)).collect()
}

/// Puts a placeholder where a removed message was. `notes` are those that the message had.
pub(crate) fn leave_placeholder(
    store: &mut Overlay<'_>,
    (channel, id): MessageKey<'_>,
    author: &UserName,
    mut notes: Vec<Note>,
    now: Timestamp,
) -> Result<()> {
    notes.retain(|note| {
        matches!(note, Note::PostedAt(_) | Note::DeletedAt(_) | Note::Replies { .. } | Note::DeletedReplies { .. })
            || matches!(note, Note::MovedFrom(_))
    });
    if !notes::is_deleted(&notes) {
        notes.push(Note::DeletedAt(now));
    }

    notes::put(store, channel, id, notes);
    store.put(keys::placeholder(channel, id), Vec::new());
    blocks::insert_empty(store, channel, id, author)
}
