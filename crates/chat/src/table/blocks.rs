//! The storage of messages. One entry's messages in one channel are packed into blocks of about 4 KiB, newest first.
//!
//! - Under load, a dozen messages cost one key-value pair and one read. One more pair per entry maps ids to blocks.
//! - Timestamps increase in log order, so the blocks of a channel never overlap. A message is in the first block
//!   at or after the key for its id.
//! - A block has the same encoding as a page (`page.rs`), so a read only copies bytes.
//! - An edited or deleted message has an empty text in its block. An edited text is a separate record, so a block never
//!   grows.
//! - A segment holds one range of ids for all channels. New blocks sort after all older segments, however many channels
//!   exist. So the engine, an LSM tree, never merges them with older segments during compaction.
//!
//! `messages/history.rs` selects the messages of a page. Stars are stored separately, because texts are long and rarely
//! change.

use crate::table::hints::Hints;
use crate::table::keys;
use crate::table::kv::{Direction, KeyRange, ReadKv, Result, Table, TableError};
use crate::table::overlay::{DecodeError, Overlay, damaged, decode, encode};
use crate::table::scan::{self, stop_if};
use crate::types::model::{Message, PAGE_BYTES_MAX, PAGE_MAX, Page, Period};
use crate::types::names::{ChannelName, Text, UserName};
use crate::types::page::{self, MessageRef, Record};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

/// A block ends once its texts reach this size. It is about one engine block, which is always read whole.
const BLOCK_BYTES_MAX: usize = 4096;

/// The capacity of the first segment. It doubles with each segment up to the maximum.
const SEGMENT_MESSAGES_MIN: u64 = 64;
const SEGMENT_MESSAGES_MAX: u64 = 1 << 18;
const SEGMENTS_AT_ONCE_MAX: usize = 8;
/// Edited texts lie outside of their block, so its size does not bound them.
const LEADING_MAX: usize = 100;

/// The segment that takes new messages. Part of the replicated state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Segment {
    /// The id of its first message.
    begins: Timestamp,
    /// May exceed `messages_max`, because the messages of one entry always share a segment.
    messages: u64,
    messages_max: u64,
}

impl Segment {
    /// Counts new messages. If this segment is full, they begin a new one at the id `first`.
    fn add(&mut self, first: Timestamp, messages: u64) {
        if self.messages >= self.messages_max {
            let messages_max = (2 * self.messages_max).clamp(SEGMENT_MESSAGES_MIN, SEGMENT_MESSAGES_MAX);
            *self = Self { begins: first, messages: 0, messages_max };
        }
        self.messages += messages;
    }
}

/// For each channel and each of its blocks, the ages of the messages, oldest first. An age is the number of
/// microseconds before the entry's newest message id.
type EntryIndex<'a> = Vec<(&'a str, Vec<Vec<u64>>)>;

/// Identifies the block that holds a message.
#[derive(Clone)]
pub(crate) struct BlockRef {
    pub(crate) channel: ChannelName,
    segment: Timestamp,
    /// The oldest message of its block.
    pub(crate) oldest: Timestamp,
}

impl BlockRef {
    fn key(&self) -> Vec<u8> {
        keys::block(self.segment, &self.channel, self.oldest)
    }

    /// Returns the key and the contents of the block.
    pub(crate) fn read(&self, store: &Overlay<'_>) -> Result<(Vec<u8>, Vec<u8>)> {
        let key = self.key();
        let block = store.get(&key)?.ok_or_else(|| missing_message(&key))?;
        Ok((key, block))
    }
}

/// The id, the author and the text. Only a message that comes from the store owns them.
type NewMessage<'e> = (Timestamp, Cow<'e, str>, Cow<'e, str>);

/// The messages that one entry posts, in order.
#[derive(Default)]
pub(crate) struct NewMessages<'e> {
    channels: BTreeMap<Cow<'e, ChannelName>, Vec<NewMessage<'e>>>,
}

impl<'e> NewMessages<'e> {
    /// The last message that this entry posts to a channel.
    pub(crate) fn last(&self, channel: &ChannelName) -> Option<Timestamp> {
        self.channels.get(channel)?.last().map(|(id, ..)| *id)
    }

    /// The id must be above all earlier ones.
    pub(crate) fn add(&mut self, channel: &'e ChannelName, (id, user, text): Record<'e>) {
        self.channels.entry(Cow::Borrowed(channel)).or_default().push((id, user.into(), text.into()));
    }

    /// Like `add`, for an operation that finds its channel in the store.
    pub(crate) fn add_owned(&mut self, channel: ChannelName, (id, user, text): Record<'e>) {
        self.channels.entry(Cow::Owned(channel)).or_default().push((id, user.into(), text.into()));
    }

    /// Like `add`, for a message that has left another channel.
    pub(crate) fn add_moved(&mut self, channel: &'e ChannelName, id: Timestamp, Message { user, text, .. }: &Message) {
        let message = (id, user.as_str().to_owned().into(), text.as_str().to_owned().into());
        self.channels.entry(Cow::Borrowed(channel)).or_default().push(message);
    }

    /// Drops the messages with a higher id. Returns how many there were.
    pub(crate) fn roll_back_to(&mut self, last: Timestamp) -> usize {
        let mut count = 0;
        self.channels.retain(|_, posted| {
            count += posted.extract_if(.., |(id, ..)| *id > last).count();
            !posted.is_empty()
        });
        count
    }

    /// Writes the blocks, and returns the segment for the next messages. Runs last, so the entry's own operations do
    /// not find these messages. `hints` is a cache that avoids writing a channel's segment key again.
    pub(crate) fn finish(self, changes: &mut Overlay<'_>, mut segment: Segment, hints: &mut Hints) -> Segment {
        let ids = || self.channels.values().flatten().map(|(id, ..)| *id);
        let (Some(oldest), Some(newest)) = (ids().min(), ids().max()) else { return segment };
        segment.add(oldest, ids().count() as u64);
        let mut index: EntryIndex<'_> = Vec::with_capacity(self.channels.len());
        for (channel, posted) in &self.channels {
            if hints.insert_in_segment(segment.begins, channel) {
                changes.put(keys::segment(channel, segment.begins), Vec::new());
            }
            let mut ages = Vec::new();
            let mut rest = posted.as_slice();
            while let [(oldest, ..), ..] = rest {
                let (block, others) = rest.split_at(block_length(rest));
                let records = block.iter().rev().map(|(id, user, text)| (*id, &**user, &**text));
                changes.put(keys::block(segment.begins, channel, *oldest), page::pack(records));
                ages.push(block.iter().map(|(id, ..)| newest.0 - id.0).collect());
                rest = others;
            }
            index.push((channel.as_str(), ages));
        }
        changes.put(keys::entry_index(newest), encode(&(segment.begins, index)));
        segment
    }
}

/// How many of these messages go into the next block.
fn block_length(posted: &[NewMessage<'_>]) -> usize {
    let mut bytes = 0;
    let is_continued = |(.., text): &&NewMessage<'_>| {
        let is_continued = bytes < BLOCK_BYTES_MAX;
        bytes += text.len();
        is_continued
    };
    posted.iter().take_while(is_continued).count()
}

/// The channel of a message, or `None` if the message does not exist.
pub fn locate(kv: &dyn ReadKv, id: Timestamp) -> Result<Option<ChannelName>> {
    Ok(find_block(&Overlay::new(kv), id)?.map(|block_ref| block_ref.channel))
}

pub(crate) fn find_block(store: &Overlay<'_>, id: Timestamp) -> Result<Option<BlockRef>> {
    let found = scan::first(store.kv(), &keys::entry_indexes_from(id), Direction::Forward, |key, value| {
        // An operation before this one may have removed messages from the index.
        let Some(value) = store.written(key).unwrap_or(Some(value)) else { return Ok(None) };
        let newest = keys::newest_of_entry(key)?;
        let block_ref = find_in_index(newest.0.saturating_sub(id.0), value).map_err(|error| damaged(key, error))?;
        let Some((segment, name, oldest)) = block_ref else { return Ok(None) };
        let channel = ChannelName::new(name).map_err(|invalid| damaged(key, invalid))?;
        Ok(Some(BlockRef { channel, segment, oldest: Timestamp(newest.0.saturating_sub(oldest)) }))
    })?;
    Ok(found.flatten())
}

/// The last id of a message that has moved. That message may be gone since.
pub(crate) fn moved_to(store: &Overlay<'_>, id: Timestamp) -> Result<Option<Timestamp>> {
    match store.read(&keys::moved_to(id))? {
        Some(original) if original < id => store.read(&keys::moved_to(original)),
        last => Ok(last),
    }
}

/// The original id of a message leads to its last one, and each id between them leads to the original. So the number of
/// moves does not slow a lookup. `former` is the id that the message had before `id`.
pub(crate) fn record_move(
    store: &mut Overlay<'_>,
    former: Option<Timestamp>,
    id: Timestamp,
    new_id: Timestamp,
) -> Result<()> {
    let mut original = id;
    if let Some(former) = former {
        original = store.read(&keys::moved_to(former))?.unwrap_or(former).min(former);
        store.put(keys::moved_to(id), encode(&original));
    }
    store.put(keys::moved_to(original), encode(&new_id));
    Ok(())
}

/// A channel's oldest blocks that hold no message younger than `cutoff`. Stops once they hold `messages_max` messages.
/// `age_begins` gives the instant from which the age of a message counts. Blocks with a message of `kept` are skipped.
pub(crate) fn old_blocks(
    kv: &dyn ReadKv,
    channel: &ChannelName,
    cutoff: Timestamp,
    kept: &BTreeSet<Timestamp>,
    age_begins: impl Fn(Timestamp) -> Result<Timestamp>,
    messages_max: usize,
) -> Result<Vec<BlockRef>> {
    let mut blocks = Vec::new();
    let mut scanned = 0;
    let mut segments = keys::segments(channel, Timestamp(u64::MAX));
    while let Some(segment) = first_segment(kv, &segments, Direction::Reverse)?
        && scanned < messages_max
    {
        let range = keys::blocks(segment, channel, Timestamp(u64::MAX));
        kv.scan(Table::Store, &range, Direction::Reverse, &mut |key, value| {
            let ids = records(key, value).map(|record| Ok(record?.0.0)).collect::<Result<Vec<_>>>()?;
            if ids.iter().any(|id| kept.contains(id)) {
                return Ok(ControlFlow::Continue(()));
            }

            scanned += ids.len();
            let oldest = keys::id_of(key)?;
            blocks.push((BlockRef { channel: channel.clone(), segment, oldest }, ids));
            Ok(stop_if(scanned >= messages_max))
        })?;
        segments.to = Some(keys::segment(channel, segment));
    }
    let mut found = Vec::new();
    for (block_ref, ids) in blocks {
        for id in ids.into_iter().filter(|id| *id > cutoff) {
            if age_begins(id)? > cutoff {
                return Ok(found);
            }
        }
        found.push(block_ref);
    }
    Ok(found)
}

/// Returns the ids and authors of the removed messages. The list is empty if an earlier operation has removed the block.
pub(crate) fn remove_block(store: &mut Overlay<'_>, block_ref: &BlockRef) -> Result<Vec<(Timestamp, UserName)>> {
    let key = block_ref.key();
    let Some(block) = store.get(&key)? else { return Ok(Vec::new()) };
    let removed = records(&key, &block).map(|record| {
        let ((id, author, _), _) = record?;
        Ok((id, UserName::new(author).map_err(|invalid| damaged(&key, invalid))?))
    });
    let removed = removed.collect::<Result<Vec<_>>>()?;
    remove(store, &Vec::from_iter(removed.iter().rev().map(|(id, _)| *id)))?;

    // The callers repeat this until no block is left.
    if store.get(&key)?.is_some() {
        return Err(damaged(&key, "the index of no entry lists this block"));
    }
    Ok(removed)
}

/// Takes messages out of their blocks and their entries' indexes, and rewrites each of those once. The ids ascend.
pub(crate) fn remove(store: &mut Overlay<'_>, mut ids: &[Timestamp]) -> Result<()> {
    let key_of = |key: &[u8], _: &[u8]| Ok(key.to_vec());
    while let [first, ..] = ids
        && let Some(entry) = scan::first(store.kv(), &keys::entry_indexes_from(*first), Direction::Forward, key_of)?
    {
        let newest = keys::newest_of_entry(&entry)?;
        let (own, later) = ids.split_at(ids.partition_point(|id| *id <= newest));
        remove_from_entry(store, entry, newest, |id| own.binary_search(&id).is_ok())?;
        ids = later;
    }
    Ok(())
}

fn remove_from_entry(
    store: &mut Overlay<'_>,
    entry: Vec<u8>,
    newest: Timestamp,
    is_removed: impl Fn(Timestamp) -> bool,
) -> Result<()> {
    let Some(value) = store.get(&entry)? else { return Ok(()) };
    let (segment, mut index): (Timestamp, EntryIndex<'_>) = decode(&entry, &value)?;
    let id_at = |age: &u64| Timestamp(newest.0.saturating_sub(*age));
    for (name, blocks) in &mut index {
        for ages in blocks.iter_mut() {
            let (oldest, count) = (ages.first().map(id_at), ages.len());
            ages.retain(|age| !is_removed(id_at(age)));
            if let Some(oldest) = oldest
                && ages.len() < count
            {
                let channel = ChannelName::new(name).map_err(|invalid| damaged(&entry, invalid))?;
                remove_from_block(store, &BlockRef { channel, segment, oldest }, &is_removed)?;
            }
        }
        blocks.retain(|ages| !ages.is_empty());
    }

    index.retain(|(_, blocks)| !blocks.is_empty());
    store.set(entry, (!index.is_empty()).then(|| encode(&(segment, index))));
    Ok(())
}

/// The block gets the key of its new oldest message.
fn remove_from_block(
    store: &mut Overlay<'_>,
    block_ref: &BlockRef,
    is_removed: impl Fn(Timestamp) -> bool,
) -> Result<()> {
    let (key, block) = block_ref.read(store)?;
    let mut kept = records(&key, &block).map(|found| Ok(found?.0)).collect::<Result<Vec<_>>>()?;
    kept.retain(|(id, ..)| !is_removed(*id));

    store.delete(key);
    if let Some((oldest, ..)) = kept.last().copied() {
        store.put(keys::block(block_ref.segment, &block_ref.channel, oldest), page::pack(kept.into_iter()));
    }
    Ok(())
}

/// Puts a message without a text back under the id of a removed one, in a block of its own.
pub(crate) fn insert_empty(
    store: &mut Overlay<'_>,
    channel: &ChannelName,
    id: Timestamp,
    author: &UserName,
) -> Result<()> {
    let (newest, segment) = index_for(store.kv(), channel, id)?;
    let entry = keys::entry_index(newest);
    let value = store.get(&entry)?;
    let (_, mut index): (Timestamp, EntryIndex<'_>) =
        value.as_ref().map_or(Ok((segment, Vec::new())), |value| decode(&entry, value))?;
    let known = index.extract_if(.., |(name, _)| *name == channel.as_str()).next();

    // Blocks never overlap, so a block with both older and younger messages is split.
    let age = newest.0.saturating_sub(id.0);
    let mut blocks = vec![vec![age]];
    for ages in known.into_iter().flat_map(|(_, blocks)| blocks) {
        let (older, younger): (Vec<u64>, Vec<u64>) = ages.into_iter().partition(|other| *other > age);
        if let (Some(oldest), false) = (older.first(), younger.is_empty()) {
            let oldest = Timestamp(newest.0.saturating_sub(*oldest));
            split(store, &BlockRef { channel: channel.clone(), segment, oldest }, id)?;
        }
        blocks.extend([older, younger].into_iter().filter(|ages| !ages.is_empty()));
    }

    blocks.sort_unstable_by(|one, other| other.cmp(one));
    index.push((channel.as_str(), blocks));
    store.put(entry, encode(&(segment, index)));
    store.put(keys::block(segment, channel, id), page::pack(std::iter::once((id, author.as_str(), ""))));
    Ok(())
}

/// The newest id and the segment of the entry's index that must list this id. If the next index holds only younger
/// messages, the id gets an index of its own.
fn index_for(kv: &dyn ReadKv, channel: &ChannelName, id: Timestamp) -> Result<(Timestamp, Timestamp)> {
    let spanning = scan::first(kv, &keys::entry_indexes_from(id), Direction::Forward, |key, value| {
        let newest = keys::newest_of_entry(key)?;
        let (segment, index): (Timestamp, EntryIndex<'_>) = decode(key, value)?;
        let mut ages = index.iter().flat_map(|(_, blocks)| blocks).flatten();
        Ok(ages.any(|age| newest.0.saturating_sub(*age) <= id.0).then_some((newest, segment)))
    })?;
    if let Some(spanning) = spanning.flatten() {
        return Ok(spanning);
    }

    let segment = first_segment(kv, &keys::segments(channel, id), Direction::Forward)?;
    Ok((id, segment.ok_or_else(|| missing_message(&keys::segment(channel, id)))?))
}

/// Moves the messages after `id` into a new block. The caller changes the entry's index.
fn split(store: &mut Overlay<'_>, block_ref: &BlockRef, id: Timestamp) -> Result<()> {
    let (key, block) = block_ref.read(store)?;
    let all = records(&key, &block).map(|found| Ok(found?.0)).collect::<Result<Vec<_>>>()?;
    for part in all.chunk_by(|(one, ..), (other, ..)| (*one > id) == (*other > id)) {
        if let Some((oldest, ..)) = part.last() {
            store.put(keys::block(block_ref.segment, &block_ref.channel, *oldest), page::pack(part.iter().copied()));
        }
    }
    Ok(())
}

/// The blocks of all channels with ids within these bounds, entry by entry. Stops once they hold `messages` messages.
/// Each block comes with its newest id. Also returns the number of their messages.
pub(crate) fn blocks_within(
    kv: &dyn ReadKv,
    Period { before, after }: Period,
    messages: usize,
    direction: Direction,
) -> Result<(Vec<(BlockRef, Timestamp)>, usize)> {
    let mut found = Vec::new();
    let mut scanned = 0;
    let mut range = keys::entry_indexes_from(Timestamp(after.map_or(0, |after| after.0.saturating_add(1))));
    if let Some(before) = before {
        // The first entry at or after `before` may hold older messages, too.
        range.to = after_first(kv, &keys::entry_indexes_from(before))?.or(range.to);
    }
    kv.scan(Table::Store, &range, direction, &mut |key, value| {
        let newest = keys::newest_of_entry(key)?;
        let (segment, index): (Timestamp, EntryIndex<'_>) = decode(key, value)?;
        for (name, blocks) in index {
            let channel = ChannelName::new(name).map_err(|invalid| damaged(key, invalid))?;
            for ages in blocks {
                let id = |age: Option<&u64>| Timestamp(newest.0.saturating_sub(age.copied().unwrap_or_default()));
                let oldest = id(ages.first());
                if before.is_none_or(|before| oldest < before) && after < Some(id(ages.last())) {
                    scanned += ages.len();
                    found.push((BlockRef { channel: channel.clone(), segment, oldest }, id(ages.last())));
                }
            }
        }
        Ok(stop_if(scanned >= messages))
    })?;
    Ok((found, scanned))
}

/// Finds a message in an encoded pair of a segment and an [`EntryIndex`]. Returns its segment, channel, and the age of
/// the oldest message in its block.
///
/// Decodes number by number without allocating, because an entry can have hundreds of messages.
fn find_in_index(age: u64, index: &[u8]) -> Result<Option<(Timestamp, &str, u64)>, DecodeError> {
    let mut index = postcard::Deserializer::from_bytes(index);
    let segment = Timestamp::deserialize(&mut index)?;
    for _ in 0..u64::deserialize(&mut index)? {
        let (name, blocks) = <(&str, u64)>::deserialize(&mut index)?;
        for _ in 0..blocks {
            let mut oldest = None;
            let mut is_here = false;
            for _ in 0..u64::deserialize(&mut index)? {
                let found = u64::deserialize(&mut index)?;
                oldest = oldest.or(Some(found));
                is_here |= found == age;
            }
            if is_here && let Some(oldest) = oldest {
                return Ok(Some((segment, name, oldest)));
            }
        }
    }
    Ok(None)
}

/// Reads a message without its stars.
pub(crate) fn read_at(store: &Overlay<'_>, block_ref: &BlockRef, id: Timestamp) -> Result<Message> {
    let (key, block) = block_ref.read(store)?;
    with_edit(store, message_in(&key, &block, &block_ref.channel, id)?)
}

/// Like `read_at`, for the first of these ascending ids and for the next ones that share its block. The result has at
/// most `LEADING_MAX` messages, and is never empty.
pub(crate) fn read_leading(store: &Overlay<'_>, block_ref: &BlockRef, ids: &[Timestamp]) -> Result<Vec<Message>> {
    let (key, block) = block_ref.read(store)?;
    let all = records(&key, &block).map(|found| Ok(found?.0)).collect::<Result<Vec<_>>>()?;

    let mut messages = Vec::new();
    for record in all.into_iter().rev() {
        if ids.get(messages.len()) == Some(&record.0) && messages.len() < LEADING_MAX {
            messages.push(with_edit(store, to_message(&key, &block_ref.channel, record)?)?);
        }
    }
    if messages.is_empty() { Err(missing_message(&key)) } else { Ok(messages) }
}

/// Fills in the text of the last edit.
fn with_edit(store: &Overlay<'_>, message: Message) -> Result<Message> {
    if !message.text.as_str().is_empty() {
        return Ok(message);
    }
    Ok(Message { text: edited_text(store, &message.channel, message.id)?, ..message })
}

fn missing_message(block: &[u8]) -> TableError {
    damaged(block, "an index refers to a missing message")
}

/// `None` deletes the text.
pub(crate) fn set_text(
    store: &mut Overlay<'_>,
    block_ref: &BlockRef,
    id: Timestamp,
    text: Option<&Text>,
) -> Result<()> {
    let (key, block) = block_ref.read(store)?;
    let emptied = records(&key, &block).map(|found| {
        let ((at, user, text), _) = found?;
        Ok((at, user, if at == id { "" } else { text }))
    });
    let emptied = emptied.collect::<Result<Vec<Record<'_>>>>()?;
    store.put(key, page::pack(emptied.into_iter()));
    store.set(keys::text(&block_ref.channel, id), text.map(|text| text.as_str().into()));
    Ok(())
}

pub(crate) fn set_author(
    store: &mut Overlay<'_>,
    block_ref: &BlockRef,
    id: Timestamp,
    author: &UserName,
) -> Result<()> {
    let (key, block) = block_ref.read(store)?;
    let changed = records(&key, &block).map(|found| {
        let ((at, user, text), _) = found?;
        Ok((at, if at == id { author.as_str() } else { user }, text))
    });
    let changed = changed.collect::<Result<Vec<Record<'_>>>>()?;
    store.put(key, page::pack(changed.into_iter()));

    // The stamps distinguish a changed block from a new one by this write (`Part::Starred`).
    let text_key = keys::text(&block_ref.channel, id);
    let text = store.get(&text_key)?;
    store.set(text_key, text);
    Ok(())
}

/// The text of a message whose block holds none: the last edit, or an empty text after a deletion.
pub(crate) fn edited_text(store: &Overlay<'_>, channel: &ChannelName, id: Timestamp) -> Result<Text> {
    store.text(&keys::text(channel, id), Text::stored)
}

/// Reads a message without its stars. The message must exist in this channel.
pub(crate) fn read(store: &Overlay<'_>, channel: &ChannelName, id: Timestamp) -> Result<Message> {
    let segment = first_segment(store.kv(), &keys::segments(channel, id), Direction::Forward)?;
    with_edit(store, read_in(store, segment, channel, id)?)
}

/// Like `read`, without the text of an edit.
fn read_in(store: &Overlay<'_>, segment: Option<Timestamp>, channel: &ChannelName, id: Timestamp) -> Result<Message> {
    let missing = || missing_message(&keys::segment(channel, id));
    let segment = segment.ok_or_else(missing)?;

    // Most messages arrive alone, so their block has their own id. A lookup is several times cheaper than a scan.
    let own = keys::block(segment, channel, id);
    if let Some(block) = store.get(&own)? {
        return message_in(&own, &block, channel, id);
    }

    let found = scan::first(store.kv(), &keys::blocks(segment, channel, id), Direction::Forward, |key, value| {
        message_in(key, store.written(key).flatten().unwrap_or(value), channel, id)
    })?;
    found.ok_or_else(missing)
}

/// Like `read`, for ids that ascend or descend. It ends early once the texts fill a page.
pub(crate) fn read_each(store: &Overlay<'_>, channel: &ChannelName, ids: &[Timestamp]) -> Result<Vec<Message>> {
    let (mut messages, mut bytes) = (Vec::with_capacity(ids.len()), 0);
    let mut adjacent = read_adjacent(store.kv(), channel, ids)?.into_iter();
    let mut segments = None;
    for &id in ids {
        let message = match adjacent.next() {
            Some(message) => message,
            None => {
                let segments = match &mut segments {
                    Some(known) => known,
                    unknown @ None => unknown.insert(all_segments(store.kv(), channel)?),
                };
                read_in(store, segments.iter().copied().find(|begins| *begins <= id), channel, id)?
            }
        };

        let message = with_edit(store, message)?;
        bytes += message.text.as_str().len();
        messages.push(message);
        if bytes >= PAGE_BYTES_MAX {
            break;
        }
    }
    Ok(messages)
}

/// The newest first.
fn all_segments(kv: &dyn ReadKv, channel: &ChannelName) -> Result<Vec<Timestamp>> {
    scan::all(kv, &keys::segments(channel, Timestamp(u64::MAX)), |key, _| keys::id_of(key))
}

/// Scans for the first of these messages, as long as few others lie between them.
fn read_adjacent(kv: &dyn ReadKv, channel: &ChannelName, ids: &[Timestamp]) -> Result<Vec<Message>> {
    let (mut found, mut skipped, mut bytes) = (Vec::with_capacity(ids.len()), 0, 0);
    let (Some(&first), Some(&last)) = (ids.first(), ids.last()) else { return Ok(Vec::new()) };
    let page = Page {
        limit: PAGE_MAX,
        before: first.max(last).0.checked_add(1).map(Timestamp),
        after: first.min(last).0.checked_sub(1).map(Timestamp),
        ascending: first < last,
    };

    walk(kv, channel, &page, &mut |(id, user, text), _| {
        if ids.get(found.len()) == Some(&id) {
            bytes += text.len();
            found.push(MessageRef { id, channel, user, text, starred_by: &[] }.to_message());
        } else {
            skipped += 1;
        }
        stop_if(found.len() == ids.len() || bytes >= PAGE_BYTES_MAX || scan::is_too_sparse(found.len(), skipped))
    })?;
    let damage = |invalid| damaged(&keys::segment(channel, first), invalid);
    found.into_iter().map(|message| message.map_err(damage)).collect()
}

pub(crate) fn ever_had_messages(kv: &dyn ReadKv, channel: &ChannelName) -> Result<bool> {
    Ok(first_segment(kv, &keys::segments(channel, Timestamp(u64::MAX)), Direction::Forward)?.is_some())
}

pub(crate) fn newest(kv: &dyn ReadKv, channel: &ChannelName, before: Option<Timestamp>) -> Result<Option<Timestamp>> {
    first(kv, channel, &Page { limit: 1, before, after: None, ascending: false })
}

pub(crate) fn newest_in_segment(
    kv: &dyn ReadKv,
    segment: Timestamp,
    channel: &ChannelName,
) -> Result<Option<Timestamp>> {
    let range = keys::blocks(segment, channel, Timestamp(u64::MAX));
    let found = scan::first(kv, &range, Direction::Forward, |key, block| {
        Ok(records(key, block).next().transpose()?.map(|((id, ..), _)| id))
    })?;
    Ok(found.flatten())
}

pub(crate) fn oldest(kv: &dyn ReadKv, channel: &ChannelName) -> Result<Option<Timestamp>> {
    first(kv, channel, &Page { limit: 1, before: None, after: None, ascending: true })
}

fn first(kv: &dyn ReadKv, channel: &ChannelName, page: &Page) -> Result<Option<Timestamp>> {
    let mut found = None;
    walk(kv, channel, page, &mut |(id, ..), _| {
        found = Some(id);
        ControlFlow::Break(())
    })?;
    Ok(found)
}

/// The upper bound that just includes the first key of a range.
fn after_first(kv: &dyn ReadKv, range: &KeyRange) -> Result<Option<Vec<u8>>> {
    scan::first(kv, range, Direction::Forward, |key, _| Ok(KeyRange::after(key).from))
}

fn first_segment(kv: &dyn ReadKv, segments: &KeyRange, direction: Direction) -> Result<Option<Timestamp>> {
    scan::first(kv, segments, direction, |key, _| keys::id_of(key))
}

fn message_in(key: &[u8], block: &[u8], channel: &ChannelName, id: Timestamp) -> Result<Message> {
    for found in records(key, block) {
        let (record, _) = found?;
        if record.0 == id {
            return to_message(key, channel, record);
        }
    }
    Err(missing_message(key))
}

fn to_message(key: &[u8], channel: &ChannelName, (id, user, text): Record<'_>) -> Result<Message> {
    MessageRef { id, channel, user, text, starred_by: &[] }.to_message().map_err(|error| damaged(key, error))
}

/// Called with each message, both decoded and packed.
type Visitor<'a> = &'a mut dyn FnMut(Record<'_>, &[u8]) -> ControlFlow<()>;

/// Visits a channel's messages within the page's bounds and in its order, until the visitor breaks.
pub(crate) fn walk(kv: &dyn ReadKv, channel: &ChannelName, page: &Page, visit: Visitor<'_>) -> Result<()> {
    let mut segments = keys::segments(channel, newest_of(page));
    if page.ascending
        && let Some(after) = page.after
    {
        segments.to = after_first(kv, &keys::segments(channel, after))?.or(segments.to);
    }

    // One message is usually in the first segment, and a page of a quiet channel spans many.
    let at_once = (page.limit as usize).clamp(1, SEGMENTS_AT_ONCE_MAX);
    loop {
        let next = scan::take(kv, &segments, (at_once, keys::direction(page)), |key, _| keys::id_of(key))?;
        for segment in &next {
            if walk_segment(kv, *segment, channel, page, visit)?.is_break() {
                return Ok(());
            }
        }

        let Some(last) = next.get(at_once - 1) else { return Ok(()) };
        let seen = keys::segment(channel, *last);
        if page.ascending {
            segments.to = Some(seen);
        } else {
            segments.from = KeyRange::after(&seen).from;
        }
    }
}

/// Like `walk`, for one segment. Returns `Break` if no further segment is needed.
fn walk_segment(
    kv: &dyn ReadKv,
    segment: Timestamp,
    channel: &ChannelName,
    page: &Page,
    visit: Visitor<'_>,
) -> Result<ControlFlow<()>> {
    let is_early = |id| page.after.is_some_and(|after| id <= after);
    let is_late = |id| page.before.is_some_and(|before| id >= before);
    // The first and the last block may reach beyond the bounds of the page.
    let mut blocks = keys::blocks(segment, channel, newest_of(page));
    if page.ascending
        && let Some(after) = page.after
    {
        blocks.to = after_first(kv, &keys::blocks(segment, channel, after))?.or(blocks.to);
    }
    let mut flow = ControlFlow::Continue(());
    kv.scan(Table::Store, &blocks, keys::direction(page), &mut |key, value| {
        // Only the reverse order needs a list.
        let mut newest_first = records(key, value);
        let mut all = if page.ascending { Vec::from_iter(&mut newest_first) } else { Vec::new() };
        while let Some(next) = all.pop().or_else(|| newest_first.next()) {
            let (record, packed) = next?;
            let id = record.0;
            let (is_before_start, is_past_end) = match page.ascending {
                true => (is_early(id), is_late(id)),
                false => (is_late(id), is_early(id)),
            };
            if is_past_end || (!is_before_start && visit(record, packed).is_break()) {
                flow = ControlFlow::Break(());
                break;
            }
        }
        Ok(flow)
    })?;
    Ok(flow)
}

/// The highest id that a page may hold.
fn newest_of(page: &Page) -> Timestamp {
    Timestamp(page.before.map_or(u64::MAX, |before| before.0.saturating_sub(1)))
}

/// The messages of a block, both decoded and packed, newest first. Ends at the first malformed one.
pub(crate) fn records<'v>(key: &[u8], block: &'v [u8]) -> impl Iterator<Item = Result<(Record<'v>, &'v [u8])>> {
    let mut rest = block;
    std::iter::from_fn(move || {
        if rest.is_empty() {
            return None;
        }
        let all = std::mem::take(&mut rest);
        let next = page::unpack_checked(all).map_err(|invalid| damaged(key, invalid));
        Some(next.map(|(record, others)| {
            rest = others;
            (record, &all[..all.len() - others.len()])
        }))
    })
}
