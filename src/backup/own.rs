//! The backups that a data node makes of itself: before it drops entries that the cluster lacks, and before it
//! raises the version of an old cluster.
//!
//! They have the files of the node's disk, but not those in the bucket. Not here: their expiry (`lockstep_actors::old_data`).

use super::{BackupError, Writer, folder_of};
use lockstep_actors::engine::Frozen;
use lockstep_actors::files::FileFolder;
use lockstep_actors::old_data::{UPGRADE_FOLDER, salvage_path};
use lockstep_actors::wall_clock::now;
use lockstep_chat::files::stored;
use lockstep_chat::{Manifest, Packed};
use lockstep_protocol::backup::{Copied, CopyFrom, Head, Record};
use lockstep_protocol::storage::kv::TableError;
use lockstep_protocol::storage::last_view;
use lockstep_protocol::storage::scan::{self, Content};
use lockstep_protocol::store;
use lockstep_protocol::view::View;
use std::fs::{self, File};
use std::path::Path;

const PART_BYTES: usize = 1 << 20;

#[derive(Debug, thiserror::Error)]
enum OwnBackupError {
    #[error(transparent)]
    Read(#[from] TableError),
    #[error(transparent)]
    Write(#[from] BackupError),
}

/// After an error the node stops, with its data as they are.
pub fn salvage(tables: &Frozen, files: &FileFolder, data_dir: &Path) -> Result<(), String> {
    write_salvage(tables, files, data_dir).map_err(|error| {
        format!(
            "this node has writes that the cluster lacks, and cannot keep a copy of them: {error}. \
             Free some space, or move its data directory to another disk and start it empty"
        )
    })
}

/// After an error the node stops, and the cluster keeps its version.
pub fn before_upgrade(tables: &Frozen, files: &FileFolder, data_dir: &Path) -> Result<(), String> {
    let folder = data_dir.join(UPGRADE_FOLDER);
    write_before_upgrade(tables, files, &folder).map_err(|error| {
        format!(
            "this node must save a backup before it raises the cluster version, and cannot: {error}. \
             Free some space, or mount another disk at {}",
            folder.display()
        )
    })
}

fn write_salvage(tables: &Frozen, files: &FileFolder, data_dir: &Path) -> Result<(), OwnBackupError> {
    let state = store::state(tables)?;
    let path = salvage_path(data_dir, state.hash);
    let Some(view) = last_view(tables)? else { return Ok(()) };
    if path.exists() {
        return Ok(());
    }

    write(tables, files, &view, &path)?;
    log::warn!(
        "this node has writes that the cluster lacks; its data up to entry {} are in {}",
        state.index,
        path.display()
    );
    Ok(())
}

fn write_before_upgrade(tables: &Frozen, files: &FileFolder, folder: &Path) -> Result<(), OwnBackupError> {
    let path = folder.join(format!("version-{}.backup", store::version(tables)?));
    let view = last_view(tables)?.expect("a primary has a view");
    let failed = |error| BackupError::File(path.clone(), error);
    fs::create_dir_all(folder).and_then(|()| File::open(folder_of(folder))?.sync_all()).map_err(failed)?;
    // An old program may have taken writes since the earlier attempt that left this file.
    if path.exists() {
        fs::remove_file(&path).map_err(failed)?;
    }

    write(tables, files, &view, &path)?;
    log::info!("the data from before the upgrade are in {}", path.display());
    Ok(())
}

fn write(tables: &Frozen, files: &FileFolder, view: &View, path: &Path) -> Result<(), OwnBackupError> {
    let state = store::state(tables)?;
    let head = Head { cluster: view.cluster, view: view.number, made_at: now(), since: None };
    let mut writer = Writer::create(path, &head, None)?;
    let content = put_store(tables, &mut writer)?;

    let mut manifests = Vec::new();
    stored::for_each_manifest(tables, |manifest| manifests.push(manifest))?;
    for manifest in &manifests {
        put_file(files, manifest, &mut writer)?;
    }

    writer.finish((state.index, state.hash), Some(content.digest()))?;
    Ok(())
}

fn put_store(tables: &Frozen, writer: &mut Writer) -> Result<Content, OwnBackupError> {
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

/// A missing or damaged chunk ends its file, as in any other backup.
fn put_file(files: &FileFolder, manifest: &Manifest, writer: &mut Writer) -> Result<(), BackupError> {
    for chunk in manifest.chunks() {
        let Some(bytes) = files.read_copy(&chunk) else { break };
        let is_last = chunk.number as usize + 1 == manifest.hashes.len();
        writer.put(&Record::Piece(chunk, Packed(bytes), is_last))?;
    }
    Ok(())
}
