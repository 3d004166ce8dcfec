//! Files that are attached to messages.
//!
//! - A file's bytes lie beside the store, and `seal.rs` records their manifest.
//! - `bucket.rs` records that the bytes have moved on to a bucket.
//! - Versions before 11 stored the bytes here, in parts of one operation each. `stored.rs` helps to move them out.
//! - A file belongs to one channel, and later to one message there. Deleting the message removes the file.
//! - Slack's clients name the channel after the upload. Until `PlaceFile`, such a file is in `ChannelName::accounts`.
//! - An image can have a thumbnail, which its uploader supplies. It has the readers of its file, and is removed with it.
//! - `text.rs` keeps the beginning of a text file, for the search.
//! - Until a message has it, only its uploader sees a file. `uploads.rs` limits such files.

pub mod bucket;
pub mod grow;
pub mod ops;
pub mod reads;
pub mod recovery;
pub mod seal;
pub mod stored;
pub mod text;
pub(crate) mod uploads;
pub mod usage;

use crate::channels::conversations;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, damaged, encode};
use crate::types::ids::FileId;
use crate::types::manifest::Manifest;
use crate::types::model::MessageKey;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::{File, FileInfo};
use crate::types::packed::Packed;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The quota of a user's uploads assumes files of at least this size. The setting `files.max_file_bytes` limits a file.
pub const SMALL_FILE_BYTES_MAX: u32 = 10 << 20;
/// The default of that setting, for programs that have no settings.
pub const FILE_BYTES_DEFAULT: u32 = 100 << 20;
pub const THUMBNAIL_BYTES_MAX: u32 = 256 << 10;
pub const PART_BYTES_MAX: u32 = 512 << 10;
/// Limited because removing a file deletes each part separately. A file may have more parts if they have the full size.
const PARTS_MAX: u32 = 100;
/// How many files a message has at most.
pub const FILES_MAX: usize = 10;

/// The stored record of a file. Its parts have records of their own.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Record {
    pub(crate) info: FileInfo,
    pub(crate) channel: ChannelName,
    pub(crate) user: UserName,
    /// The byte offset of each part.
    parts: Vec<u32>,
    /// The number of bytes stored so far.
    pub(crate) received: u32,
    pub(crate) message: Option<Timestamp>,
}

impl FileInfo {
    /// Whether a part of this length may follow the first `received` bytes.
    pub(crate) fn accepts_part(&self, received: u32, bytes: u32) -> bool {
        let rest = self.bytes - received;
        let least = self.bytes.div_ceil(PARTS_MAX).min(PART_BYTES_MAX).min(rest);
        (least.max(1)..=rest.min(PART_BYTES_MAX)).contains(&bytes)
    }
}

pub(crate) fn find(store: &Overlay<'_>, id: FileId) -> Result<Option<Record>> {
    store.read(&keys::file(id))
}

fn require_any(store: &Overlay<'_>, id: FileId) -> Result<Record, Failure> {
    Ok(find(store, id)?.ok_or(Refusal::FileNotFound(id))?)
}

/// A file that this user has uploaded.
pub(crate) fn require_own(store: &Overlay<'_>, id: FileId, user: &UserName) -> Result<Record, Failure> {
    Ok(find(store, id)?.filter(|record| record.user == *user).ok_or(Refusal::FileNotFound(id))?)
}

/// A file that this user has uploaded to a conversation which the user can still see.
fn require_own_visible(store: &Overlay<'_>, id: FileId, user: &UserName) -> Result<Record, Failure> {
    let file = require_own(store, id, user)?;
    require(conversations::may_see(store, &file.channel, user)?, Refusal::FileNotFound(id))?;
    Ok(file)
}

/// Like `require_own_visible`, but an operator's import continues the upload of any user.
fn require_upload(store: &Overlay<'_>, id: FileId, user: &UserName, is_operator: bool) -> Result<Record, Failure> {
    if is_operator { require_any(store, id) } else { require_own_visible(store, id, user) }
}

fn used(store: &Overlay<'_>) -> Result<u64> {
    Ok(store.read(keys::FILES)?.unwrap_or_default())
}

fn set_used(store: &mut Overlay<'_>, change: impl FnOnce(u64) -> u64) -> Result<()> {
    let used = change(used(store)?);
    store.put(keys::FILES.to_vec(), encode(&used));
    Ok(())
}

/// `bytes_max` limits the total size of all files.
pub(crate) fn has_space(store: &Overlay<'_>, bytes: u32, bytes_max: u64) -> Result<bool> {
    Ok(used(store)?.saturating_add(bytes.into()) <= bytes_max)
}

/// Stores the record of a file. Its parts follow later. Reserves its space, unless `uploads::begin` has marked it.
pub(crate) fn begin(
    store: &mut Overlay<'_>,
    id: FileId,
    channel: &ChannelName,
    user: &UserName,
    info: &FileInfo,
) -> Result<()> {
    if uploads::bytes_max(store, id)?.is_none() {
        set_used(store, |used| used + u64::from(info.bytes))?;
    }
    let info = info.clone();
    let channel = channel.clone();
    let user = user.clone();
    let record = Record { info, channel, user, parts: Vec::new(), received: 0, message: None };
    store.put(keys::file(id), encode(&record));
    store.put(keys::unattached_file(id), Vec::new());
    Ok(())
}

pub(crate) fn remove(store: &mut Overlay<'_>, id: FileId) -> Result<()> {
    let Some(record) = find(store, id)? else { return Ok(()) };
    let mut taken = record.info.bytes;
    if uploads::bytes_max(store, id)?.is_some() {
        taken = record.received;
        store.delete(keys::incomplete_file(id));
    }
    set_used(store, |used| used.saturating_sub(taken.into()))?;
    if let Some(thumbnail) = store.get(&keys::thumbnail(id))? {
        set_used(store, |used| used.saturating_sub(thumbnail.len() as u64))?;
        store.delete(keys::thumbnail(id));
    }
    for offset in record.parts {
        store.delete(keys::file_part(id, offset));
    }
    for key in [keys::manifest(id), keys::moved_file(id), text::key(id)] {
        store.delete_if_present(key)?;
    }
    store.delete(keys::file(id));
    if record.message.is_some() {
        uploads::count_posted(store, &record.user, -i64::from(record.info.bytes))?;
    }
    uploads::end(store, id, &record.user).map(drop)
}

/// Stores the next part, which `FileInfo::accepts_part` has accepted.
pub(crate) fn append_part(store: &mut Overlay<'_>, id: FileId, mut record: Record, part: &Packed) -> Result<()> {
    store.put(keys::file_part(id, record.received), part.0.clone());
    record.parts.push(record.received);
    record.received +=
        u32::try_from(part.0.len()).map_err(|_| damaged(&keys::file(id), "a part of the file exceeds 4 GiB"))?;
    if uploads::bytes_max(store, id)?.is_some() {
        set_used(store, |used| used + part.0.len() as u64)?;
        if record.received == record.info.bytes {
            store.delete(keys::incomplete_file(id));
        }
    }
    store.put(keys::file(id), encode(&record));
    Ok(())
}

/// Makes the file complete, with the bytes of this manifest instead of its parts.
pub(crate) fn seal(store: &mut Overlay<'_>, mut record: Record, manifest: &Manifest) -> Result<()> {
    let id = manifest.id;
    for offset in std::mem::take(&mut record.parts) {
        store.delete(keys::file_part(id, offset));
    }
    if uploads::bytes_max(store, id)?.is_some() {
        set_used(store, |used| used + u64::from(record.info.bytes.saturating_sub(record.received)))?;
        store.delete(keys::incomplete_file(id));
    }
    if manifest.generation > 0 {
        store.delete(keys::moved_file(id));
    }
    record.received = record.info.bytes;
    store.put(keys::file(id), encode(&record));
    store.put(keys::manifest(id), encode(manifest));
    Ok(())
}

/// Stores the thumbnail of a file that has none.
pub(crate) fn add_thumbnail(store: &mut Overlay<'_>, id: FileId, image: &Packed) -> Result<()> {
    store.put(keys::thumbnail(id), image.0.clone());
    set_used(store, |used| used + image.0.len() as u64)
}

/// The files that a user can attach to a message in this channel.
pub(crate) fn attachable(
    store: &Overlay<'_>,
    (channel, user): (&ChannelName, &UserName),
    ids: &[FileId],
) -> Result<Vec<File>, Failure> {
    let mut files = Vec::new();
    for &id in ids {
        let record = require_own(store, id, user)?;
        require(record.channel == *channel, Refusal::FileNotFound(id))?;
        require(record.message.is_none(), Refusal::FileTaken(id))?;
        require(record.received >= record.info.bytes, Refusal::FileIncomplete(id))?;
        files.push(File { id, info: record.info });
    }
    Ok(files)
}

pub(crate) fn attach(store: &mut Overlay<'_>, message: Timestamp, files: &[File]) -> Result<()> {
    for file in files {
        if let Some(record) = find(store, file.id)? {
            let bytes = uploads::end(store, file.id, &record.user)?;
            uploads::count_posted(store, &record.user, bytes.into())?;
            store.put(keys::file(file.id), encode(&Record { message: Some(message), ..record }));
        }
    }
    Ok(())
}

/// Gives a posted file to another message. Its readers are then those of that message.
pub(crate) fn reattach(store: &mut Overlay<'_>, id: FileId, (channel, message): MessageKey<'_>) -> Result<()> {
    if let Some(record) = find(store, id)? {
        store.put(keys::file(id), encode(&Record { channel: channel.clone(), message: Some(message), ..record }));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
