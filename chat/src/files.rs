//! Files that are attached to messages.
//!
//! - A file is uploaded in parts, one operation each. So an upload can continue after an election, or at another
//!   gateway.
//! - A file belongs to one channel, and later to one message there. Deleting the message removes the file.
//! - A file that is still unattached after one day is removed by the next `Expire`.

use crate::changes::{damaged, encode};
use crate::names::{FileKind, FileName};
use crate::packed::Packed;
use crate::{Changes, ChannelName, Found, Refusal, Result, Timestamp, UserName, conversations, keys};
use serde::{Deserialize, Serialize};

pub const FILE_BYTES_MAX: u32 = 10 << 20;
pub const PART_BYTES_MAX: u32 = 512 << 10;
/// Limited because removing a file deletes each part separately.
const PARTS_MAX: u32 = 100;
/// How many files a message has at most.
pub const FILES_MAX: usize = 10;
/// How long an unattached file is kept.
const WAITS_US: u64 = 24 * 3_600 * 1_000_000;
/// How many expired unattached files one upload removes.
const REMOVED_MAX: usize = 10;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FileInfo {
    pub name: FileName,
    pub kind: FileKind,
    pub bytes: u32,
    /// The width and height of an image.
    pub pixels: Option<(u32, u32)>,
}

/// A file, as clients see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct File {
    pub id: Timestamp,
    pub info: FileInfo,
}

impl File {
    /// Approximate memory use in bytes.
    pub fn weight(&self) -> usize {
        size_of::<Self>() + self.info.name.as_str().len() + self.info.kind.as_str().len()
    }
}

/// The stored record of a file. Its parts have records of their own.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Record {
    info: FileInfo,
    pub(crate) channel: ChannelName,
    user: UserName,
    /// The byte offset of each part.
    parts: Vec<u32>,
    /// The number of bytes stored so far.
    pub(crate) received: u32,
    message: Option<Timestamp>,
}

impl FileInfo {
    /// Whether a part of this length may follow the first `received` bytes.
    pub(crate) fn takes(&self, received: u32, bytes: u32) -> bool {
        let rest = self.bytes - received;
        let least = self.bytes.div_ceil(PARTS_MAX).min(rest);
        (least.max(1)..=rest.min(PART_BYTES_MAX)).contains(&bytes)
    }
}

pub(crate) fn find(store: &Changes<'_>, id: Timestamp) -> Result<Option<Record>> {
    store.read(&keys::file(id))
}

fn used(store: &Changes<'_>) -> Result<u64> {
    Ok(store.read(keys::FILES)?.unwrap_or_default())
}

/// `bytes_max` limits the total size of all files.
pub(crate) fn has_room(store: &Changes<'_>, info: &FileInfo, bytes_max: u64) -> Result<bool> {
    Ok(used(store)?.saturating_add(info.bytes.into()) <= bytes_max)
}

/// Reserves space for a file. Its parts follow later.
pub(crate) fn begin(
    store: &mut Changes<'_>,
    id: Timestamp,
    (channel, user): (&ChannelName, &UserName),
    info: &FileInfo,
) -> Result<()> {
    let used = used(store)? + u64::from(info.bytes);
    store.put(keys::FILES.to_vec(), encode(&used));
    let (info, channel, user) = (info.clone(), channel.clone(), user.clone());
    let record = Record { info, channel, user, parts: Vec::new(), received: 0, message: None };
    store.put(keys::file(id), encode(&record));
    store.put(keys::unused_file(id), Vec::new());
    Ok(())
}

/// Some of the files that have waited for their message for a day.
fn abandoned(store: &Changes<'_>, now: Timestamp) -> Result<Vec<Timestamp>> {
    let late = store.pairs(&keys::unused_files(Timestamp(now.0.saturating_sub(WAITS_US))))?.into_keys();
    late.take(REMOVED_MAX).map(|key| keys::id_of(&key).ok_or_else(|| damaged(&key, "ends with no id"))).collect()
}

/// The channel of an abandoned upload, if there is one.
pub(crate) fn abandoned_in(store: &Changes<'_>, now: Timestamp) -> Result<Option<ChannelName>> {
    let Some(id) = abandoned(store, now)?.pop() else { return Ok(None) };
    Ok(find(store, id)?.map(|file| file.channel))
}

pub(crate) fn remove_unused(store: &mut Changes<'_>, now: Timestamp) -> Result<()> {
    abandoned(store, now)?.into_iter().try_for_each(|id| remove(store, id))
}

pub(crate) fn remove(store: &mut Changes<'_>, id: Timestamp) -> Result<()> {
    let Some(record) = find(store, id)? else { return Ok(()) };
    let used = used(store)?.saturating_sub(record.info.bytes.into());
    store.put(keys::FILES.to_vec(), encode(&used));
    for offset in record.parts {
        store.delete(keys::file_part(id, offset));
    }
    store.delete(keys::file(id));
    store.delete(keys::unused_file(id));
    Ok(())
}

/// Validates a part, and returns its file. The record is `None` if the part is stored already, because clients retry.
pub(crate) fn expects(
    store: &Changes<'_>,
    user: &UserName,
    (id, offset, bytes): (Timestamp, u32, u32),
) -> Result<Result<(ChannelName, Option<Record>), Refusal>> {
    let Some(record) = find(store, id)?.filter(|record| record.user == *user) else {
        return Ok(Err(Refusal::FileNotFound(id)));
    };
    if !conversations::may_see(store, &record.channel, Some(user))? {
        return Ok(Err(Refusal::FileNotFound(id)));
    }
    let channel = record.channel.clone();
    if offset.saturating_add(bytes) <= record.received {
        return Ok(Ok((channel, None)));
    }
    Ok(if offset == record.received && record.info.takes(offset, bytes) {
        Ok((channel, Some(record)))
    } else {
        Err(Refusal::PartMisplaced(id, record.received))
    })
}

/// Stores a part that `expects` has accepted.
pub(crate) fn add(store: &mut Changes<'_>, id: Timestamp, mut record: Record, part: &Packed) -> Result<()> {
    store.put(keys::file_part(id, record.received), part.0.clone());
    record.parts.push(record.received);
    record.received +=
        u32::try_from(part.0.len()).map_err(|_| damaged(&keys::file(id), "has a part that is too long"))?;
    store.put(keys::file(id), encode(&record));
    Ok(())
}

/// The files that a user can attach to a message in this channel.
pub(crate) fn attachable(
    store: &Changes<'_>,
    (channel, user): (&ChannelName, &UserName),
    ids: &[Timestamp],
) -> Result<Result<Vec<File>, Refusal>> {
    let mut files = Vec::new();
    for id in ids {
        let found = find(store, *id)?.filter(|record| record.user == *user && record.channel == *channel);
        let refusal = match found {
            None => Refusal::FileNotFound(*id),
            Some(record) if record.message.is_some() => Refusal::FileTaken(*id),
            Some(record) if record.received < record.info.bytes => Refusal::FileIncomplete(*id),
            Some(record) => {
                files.push(File { id: *id, info: record.info });
                continue;
            }
        };
        return Ok(Err(refusal));
    }
    Ok(Ok(files))
}

pub(crate) fn attach(store: &mut Changes<'_>, message: Timestamp, files: &[File]) -> Result<()> {
    for file in files {
        if let Some(record) = find(store, file.id)? {
            store.put(keys::file(file.id), encode(&Record { message: Some(message), ..record }));
            store.delete(keys::unused_file(file.id));
        }
    }
    Ok(())
}

/// A file and its upload progress. `may_see` says whether the reader may see its channel.
pub(crate) fn state(
    store: &Changes<'_>,
    id: Timestamp,
    may_see: impl FnOnce(&ChannelName) -> Result<bool>,
) -> Result<Result<Found, Refusal>> {
    Ok(match find(store, id)? {
        Some(Record { info, channel, received, .. }) if may_see(&channel)? => {
            Ok(Found::File { file: File { id, info }, received })
        }
        Some(_) | None => Err(Refusal::FileNotFound(id)),
    })
}

/// The part of a file that begins at this byte.
pub(crate) fn part(
    store: &Changes<'_>,
    (id, offset): (Timestamp, u32),
    may_see: impl FnOnce(&ChannelName) -> Result<bool>,
) -> Result<Result<Found, Refusal>> {
    if let Err(refusal) = state(store, id, may_see)? {
        return Ok(Err(refusal));
    }
    let part = store.get(&keys::file_part(id, offset))?;
    Ok(part.map(|part| Found::FilePart(Packed(part))).ok_or(Refusal::FileNotFound(id)))
}
