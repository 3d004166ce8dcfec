//! A data node's direct questions about the files in its own store. They have no permission check.

use crate::files::{self, Record};
use crate::table::keys;
use crate::table::kv::{Direction, ReadKv, Result, Table};
use crate::table::overlay::{Overlay, decode};
use crate::types::ids::FileId;
use crate::types::manifest::{FILE_CHUNK_BYTES, Manifest};
use crate::types::time::Timestamp;
use std::ops::ControlFlow;

/// Whether the store has a record of this file, complete or not.
pub fn is_listed(kv: &dyn ReadKv, id: FileId) -> Result<bool> {
    Overlay::new(kv).has(&keys::file(id))
}

/// `None` if the file is removed, is incomplete, consists of parts, or is in the bucket.
pub fn manifest(kv: &dyn ReadKv, id: FileId) -> Result<Option<Manifest>> {
    Overlay::new(kv).read(&keys::manifest(id))
}

/// Like `manifest`, also for a file in the bucket.
pub fn any_manifest(kv: &dyn ReadKv, id: FileId) -> Result<Option<Manifest>> {
    Ok(files::seal::manifest_of(&Overlay::new(kv), id)?.map(|(manifest, _)| manifest))
}

/// The file's id, if this is the key of a manifest.
pub fn id_of_manifest(key: &[u8]) -> Option<FileId> {
    let id = key.strip_prefix(keys::MANIFESTS)?.try_into().ok()?;
    Some(FileId(Timestamp(u64::from_be_bytes(id))))
}

/// The manifest in a pair of the store, if the pair is one. Its file may be in the bucket.
pub fn manifest_in(key: &[u8], value: &[u8]) -> Result<Option<Manifest>> {
    (key.starts_with(keys::MANIFESTS) || key.starts_with(keys::MOVED_FILES)).then(|| decode(key, value)).transpose()
}

/// Visits the files that the data nodes hold, the oldest first.
pub fn for_each_manifest(kv: &dyn ReadKv, visit: impl FnMut(Manifest)) -> Result<()> {
    for_each_under(kv, keys::MANIFESTS, visit)
}

/// Visits the files in the bucket, the oldest first.
pub fn for_each_moved(kv: &dyn ReadKv, visit: impl FnMut(Manifest)) -> Result<()> {
    for_each_under(kv, keys::MOVED_FILES, visit)
}

fn for_each_under(kv: &dyn ReadKv, prefix: &[u8], mut visit: impl FnMut(Manifest)) -> Result<()> {
    kv.scan(Table::Store, &keys::under(prefix, None), Direction::Forward, &mut |key, value| {
        visit(decode(key, value)?);
        Ok(ControlFlow::Continue(()))
    })
}

/// The ids and sizes of the complete files that consist of parts, the oldest first.
pub fn in_parts(kv: &dyn ReadKv) -> Result<Vec<(FileId, u32)>> {
    let mut found = Vec::new();
    kv.scan(Table::Store, &keys::all_files(), Direction::Forward, &mut |key, value| {
        let file: Record = decode(key, value)?;
        if !file.parts.is_empty() && file.received == file.info.bytes {
            found.push((FileId(Timestamp(keys::number_of(key)?)), file.info.bytes));
        }
        Ok(ControlFlow::Continue(()))
    })?;
    Ok(found)
}

/// The bytes that the parts of a file have of one chunk. Empty if they have none.
pub fn chunk(kv: &dyn ReadKv, id: FileId, number: u32) -> Result<Vec<u8>> {
    let store = Overlay::new(kv);
    let Some(file) = files::find(&store, id)? else { return Ok(Vec::new()) };
    let begin = number.saturating_mul(FILE_CHUNK_BYTES);
    let end = begin.saturating_add(FILE_CHUNK_BYTES);
    let first = file.parts.partition_point(|offset| *offset <= begin).saturating_sub(1);
    let mut bytes = Vec::new();
    for &offset in file.parts.iter().skip(first).take_while(|offset| **offset < end) {
        let part = store.get(&keys::file_part(id, offset))?.unwrap_or_default();
        let wanted = begin.saturating_sub(offset) as usize..part.len().min((end - offset) as usize);
        bytes.extend_from_slice(part.get(wanted).unwrap_or_default());
    }
    Ok(bytes)
}
