//! The backup that a data node makes of itself, before it drops entries that the cluster lacks.
//!
//! It has the files of the node's disk, but not those in the bucket. Not here: its expiry (`lockstep_actors::old_data`).

use super::{BackupError, Writer};
use lockstep_actors::engine::Frozen;
use lockstep_actors::files::FileFolder;
use lockstep_actors::old_data::salvage_path;
use lockstep_actors::wall_clock::now;
use lockstep_chat::files::stored;
use lockstep_chat::{Manifest, Packed};
use lockstep_protocol::backup::{Copied, CopyFrom, Head, Record};
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::storage::last_view;
use lockstep_protocol::storage::scan::{self, Content};
use lockstep_protocol::store;
use std::path::Path;

const PART_BYTES: usize = 1 << 20;

#[derive(Debug, thiserror::Error)]
enum SalvageError {
    #[error(transparent)]
    Read(#[from] TableError),
    #[error(transparent)]
    Write(#[from] BackupError),
}

/// After an error the node stops, with its data as they are.
pub fn write(tables: &Frozen, files: &FileFolder, data_dir: &Path) -> Result<(), String> {
    write_backup(tables, files, data_dir).map_err(|error| {
        format!(
            "this node has writes that the cluster lacks, and cannot keep a copy of them: {error}. \
             Free some space, or move its data directory to another disk and start it empty"
        )
    })
}

fn write_backup(tables: &Frozen, files: &FileFolder, data_dir: &Path) -> Result<(), SalvageError> {
    let state = store::state(tables)?;
    let path = salvage_path(data_dir, state.hash);
    let Some(view) = last_view(tables)? else { return Ok(()) };
    if path.exists() {
        return Ok(());
    }

    let head = Head { cluster: view.cluster, view: view.number, made_at: now(), since: None };
    let mut writer = Writer::create(&path, &head, store::version(tables)?, None)?;
    let content = put_store(tables, &mut writer)?;

    let mut manifests = Vec::new();
    stored::for_each_manifest(tables, |manifest| manifests.push(manifest))?;
    for manifest in &manifests {
        put_file(files, manifest, &mut writer)?;
    }

    writer.finish((state.index, state.hash), Some(content.digest()))?;
    log::warn!(
        "this node has writes that the cluster lacks; its data up to entry {} are in {}",
        state.index,
        path.display()
    );
    Ok(())
}

fn put_store(tables: &Frozen, writer: &mut Writer) -> Result<Content, SalvageError> {
    let mut content = Content::default();
    let mut from = CopyFrom::Pair(None);
    while let Copied::Pairs(pairs, is_last) = scan::copy(tables, &from, PART_BYTES)? {
        content.add_all(&pairs);
        from = pairs.following(&[]);
        writer.put(&Record::Pairs(pairs))?;
        if is_last {
            break;
        }
    }
    Ok(content)
}

/// A missing or damaged piece ends its file, as in any other backup.
fn put_file(files: &FileFolder, manifest: &Manifest, writer: &mut Writer) -> Result<(), BackupError> {
    for piece in manifest.pieces() {
        let Some(bytes) = files.read_copy(&piece) else { break };
        let is_last = piece.number as usize + 1 == manifest.hashes.len();
        writer.put(&Record::Piece(piece, Packed(bytes), is_last))?;
    }
    Ok(())
}
