//! The space that uploads take before a message has them. `mod.rs` stores the files.
//!
//! - An incomplete upload takes only the space of the bytes that have come. So announcing a large file costs nothing.
//! - An upload is abandoned if it is incomplete after 30 minutes, or unattached after a day. `ExpireAt` removes it.
//! - A user who exceeds the limits for unattached files loses the oldest ones. Other users are not affected.
//! - The last tenth of the space is kept for the users who have posted less than a tenth. So one user cannot fill it.
//!
//! Files from before cluster version 10, and imported ones, take their whole space at once.

use crate::files::{self, FILES_MAX, SMALL_FILE_BYTES_MAX};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::ids::FileId;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::FileInfo;
use crate::types::time::Timestamp;

const INCOMPLETE_US: u64 = 30 * 60 * 1_000_000;
const UNATTACHED_US: u64 = 24 * 3_600 * 1_000_000;
/// How many abandoned files of each kind one operation removes.
const REMOVED_MAX: usize = 10;
/// The limit for the unattached files of one user.
const OWN_FILES_MAX: usize = 1_000;
/// Their bytes are enough for this many messages that are full of the user's largest file, or of files of 10 MiB. So
/// the limit follows `files.max_file_bytes`.
const OWN_MESSAGES: u64 = 2;
/// They also take at most one of this many equal shares of the space for all files. The newest file always stays.
const SHARES: u64 = 4;

/// The ids and announced sizes of a user's unattached files, oldest first.
type Own = Vec<(FileId, u32)>;

pub(crate) fn own(store: &Overlay<'_>, user: &UserName) -> Result<Own> {
    Ok(store.read(&keys::uploads_of(user))?.unwrap_or_default())
}

fn posted_bytes(store: &Overlay<'_>, user: &UserName) -> Result<u64> {
    Ok(store.read(&keys::posted_bytes(user))?.unwrap_or_default())
}

/// Writes nothing while the count stays 0, as it does under `OldRule::NoUploadLimits`.
pub(super) fn count_posted(store: &mut Overlay<'_>, user: &UserName, change: i64) -> Result<()> {
    let before = posted_bytes(store, user)?;
    let after = before.saturating_add_signed(change);
    if after != before {
        store.set(keys::posted_bytes(user), (after > 0).then(|| encode(&after)));
    }
    Ok(())
}

/// Like `files::has_space`, but keeps the reserve from a user with many files. The reserve has whole MiB.
pub(super) fn has_space(store: &Overlay<'_>, user: &UserName, bytes: u32, bytes_max: u64) -> Result<bool> {
    let reserve = ((bytes_max / 10) >> 20) << 20;
    files::has_space(store, bytes, if posted_bytes(store, user)? > reserve { bytes_max - reserve } else { bytes_max })
}

/// Makes the file `id` the newest incomplete upload of this user. `bytes_max` limits the total size of all files.
pub(crate) fn begin(
    store: &mut Overlay<'_>,
    id: FileId,
    user: &UserName,
    info: &FileInfo,
    bytes_max: u64,
) -> Result<()> {
    let mut own = own(store, user)?;
    own.retain(|(known, _)| *known != id);
    own.push((id, info.bytes));
    let mut bytes: u64 = own.iter().map(|(_, bytes)| u64::from(*bytes)).sum();
    let largest = own.iter().map(|(_, bytes)| *bytes).fold(SMALL_FILE_BYTES_MAX, u32::max);
    let own_bytes_max = (OWN_MESSAGES * FILES_MAX as u64 * u64::from(largest)).min(bytes_max / SHARES);
    // Otherwise each removal would write the list again.
    store.delete(keys::uploads_of(user));
    while own.len() > OWN_FILES_MAX || (own.len() > 1 && bytes > own_bytes_max) {
        let (oldest, its_bytes) = own.remove(0);
        bytes -= u64::from(its_bytes);
        files::remove(store, oldest)?;
    }
    store.put(keys::uploads_of(user), encode(&own));
    store.put(keys::incomplete_file(id), encode(&bytes_max));
    Ok(())
}

/// The limit for all files together, if this file is incomplete and takes only the space of its received bytes.
pub(crate) fn bytes_max(store: &Overlay<'_>, id: FileId) -> Result<Option<u64>> {
    store.read(&keys::incomplete_file(id))
}

/// Forgets an upload that was attached or removed. Returns its size, or 0 if `begin` has not listed it.
pub(crate) fn end(store: &mut Overlay<'_>, id: FileId, user: &UserName) -> Result<u32> {
    store.delete(keys::unattached_file(id));
    let mut own = own(store, user)?;
    let Some(place) = own.iter().position(|(known, _)| *known == id) else { return Ok(0) };
    let (_, bytes) = own.remove(place);
    store.set(keys::uploads_of(user), (!own.is_empty()).then(|| encode(&own)));
    Ok(bytes)
}

fn abandoned(store: &Overlay<'_>, now: Timestamp) -> Result<Vec<FileId>> {
    let ago = |us| Timestamp(now.0.saturating_sub(us));
    let mut late = store.first_pairs(&keys::unattached_files(ago(UNATTACHED_US)), REMOVED_MAX)?;
    late.append(&mut store.first_pairs(&keys::incomplete_files(ago(INCOMPLETE_US)), REMOVED_MAX)?);
    late.keys().map(|key| keys::id_of(key).map(FileId)).collect()
}

/// The channel of an abandoned upload, if there is one.
pub(crate) fn abandoned_in(store: &Overlay<'_>, now: Timestamp) -> Result<Option<ChannelName>> {
    let Some(id) = abandoned(store, now)?.pop() else { return Ok(None) };
    Ok(files::find(store, id)?.map(|file| file.channel))
}

pub(crate) fn remove_abandoned(store: &mut Overlay<'_>, now: Timestamp) -> Result<()> {
    abandoned(store, now)?.into_iter().try_for_each(|id| files::remove(store, id))
}

/// Keeps an upload for a scheduled message, beyond the day that an upload lasts. It counts as posted from now on.
pub(crate) fn hold(store: &mut Overlay<'_>, id: FileId, user: &UserName) -> Result<()> {
    let bytes = end(store, id, user)?;
    count_posted(store, user, bytes.into())
}

/// Removes a held file, unless a message has it.
pub(crate) fn remove_held(store: &mut Overlay<'_>, id: FileId) -> Result<()> {
    let Some(file) = files::find(store, id)?.filter(|file| file.message.is_none()) else { return Ok(()) };
    count_posted(store, &file.user, -i64::from(file.info.bytes))?;
    files::remove(store, id)
}
