//! Compares the folder of files with the store: deletes what the store has removed, and finds missing copies.
//!
//! A file that the store does not list is removed only if the store has passed its id. Otherwise the node merely lags.

use super::folder::{DRAFT_SUFFIX, FileFolder, if_found};
use lockstep_chat::files::stored;
use lockstep_chat::{CopyName, FileId, ReadKv};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::storage::is_half_installed;
use lockstep_protocol::store;
use std::collections::BTreeMap;
use std::fs::{self, Metadata};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::sync::atomic::Ordering;
use std::time::Duration;

/// An upload that has sent nothing for this long has ended. A retry sends all chunks again anyway.
const DRAFT_IDLE_MAX: Duration = Duration::from_secs(600);

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Swept {
    /// The files that have a manifest, but no copy.
    pub missing: Vec<FileId>,
    /// False if removed files have stayed, because a backup reads them or a snapshot is being installed.
    pub is_complete: bool,
}

struct Sweep<'a, K> {
    folder: &'a FileFolder,
    store: &'a K,
    last_timestamp: Timestamp,
    /// The copies that the store wants, and whether the folder has each.
    wanted: BTreeMap<FileId, (CopyName, bool)>,
}

impl<K: ReadKv> Sweep<'_, K> {
    fn is_removed(&self, id: FileId) -> io::Result<bool> {
        Ok(id.0 <= self.last_timestamp && !stored::is_listed(self.store, id).map_err(io::Error::other)?)
    }

    /// Files with other names stay: they are not ours.
    fn is_obsolete(&mut self, name: &str, metadata: &Metadata) -> io::Result<bool> {
        if let Some(id) = name.strip_suffix(DRAFT_SUFFIX).and_then(|id| Timestamp::parse(id).ok().map(FileId)) {
            let is_idle = metadata.modified()?.elapsed().is_ok_and(|idle| idle > DRAFT_IDLE_MAX);
            return match self.wanted.get(&id) {
                // Without a copy, the draft may hold the last good chunks of a damaged file.
                Some((copy, _)) => Ok(self.folder.has_copy(copy)),
                None => Ok(is_idle || self.is_removed(id)?),
            };
        }
        let Some(found) = CopyName::parse(name) else { return Ok(false) };
        // A later generation belongs to a return from the bucket that the store has yet to see.
        let Some((copy, is_there)) = self.wanted.get_mut(&found.id) else {
            let moved = stored::any_manifest(self.store, found.id).map_err(io::Error::other)?;
            return Ok(moved.is_some_and(|moved| found.generation < moved.generation) || self.is_removed(found.id)?);
        };
        *is_there |= *copy == found;
        Ok(*copy != found && found.generation <= copy.generation)
    }
}

/// `store` is a snapshot. Blocks for a time that grows with the number of files.
pub fn sweep(folder: &FileFolder, store: &impl ReadKv) -> io::Result<Swept> {
    if is_half_installed(store).map_err(io::Error::other)? {
        return Ok(Swept::default());
    }
    // A pin that begins later belongs to a later snapshot, which lists none of the files that this one has removed.
    let is_pinned = folder.is_pinned();
    let last_timestamp = store::state(store).map_err(io::Error::other)?.last_timestamp;
    let mut wanted = BTreeMap::new();
    stored::for_each_manifest(store, |manifest| {
        wanted.insert(manifest.id, (manifest.name(), false));
    })
    .map_err(io::Error::other)?;
    let mut sweep = Sweep { folder, store, last_timestamp, wanted };
    let mut bytes = 0;
    for entry in if_found(fs::read_dir(&folder.path))?.into_iter().flatten() {
        let entry = entry?;
        let Some(metadata) = if_found(entry.metadata())? else { continue };
        if sweep.is_obsolete(&entry.file_name().to_string_lossy(), &metadata)? && !is_pinned {
            if_found(fs::remove_file(entry.path()))?;
        } else {
            bytes += metadata.blocks().saturating_mul(512);
        }
    }
    folder.bytes.store(bytes, Ordering::Relaxed);
    let missing = sweep.wanted.into_iter().filter(|(_, (_, is_there))| !is_there).map(|(id, _)| id).collect();
    Ok(Swept { missing, is_complete: !is_pinned })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::folder::tests::drafted;
    use lockstep_chat::{
        Action, BeginFile, ChannelName, CreateChannel, FileInfo, FileName, Manifest, MimeType, SealFile,
    };
    use lockstep_protocol::ids::{Incarnation, NodeId, Voter, WriteId};
    use lockstep_protocol::log::{Batch, Entry};
    use lockstep_protocol::machine::Limits;
    use lockstep_protocol::operation::{LoggedOperation, Operation, ScopedKey};
    use lockstep_protocol::storage::sim_disk::SimDisk;
    use lockstep_protocol::storage::{Storage, StorageRequest};
    use lockstep_protocol::version::NEWEST;
    use std::time::SystemTime;

    /// A store that has begun the files 10 and 11, and sealed the first one. Its last timestamp is 12.
    fn store(sealed: &Manifest) -> SimDisk {
        let channel = ChannelName::new("general").expect("a name");
        let (name, kind) = (FileName::new("a").expect("a name"), MimeType::new("text/plain").expect("a type"));
        let info = FileInfo { name, kind, bytes: sealed.bytes, pixels: None }.into();
        let begin = Action::from(BeginFile { channel: channel.clone(), info, bytes_max: u64::MAX });
        let seal = SealFile { manifest: sealed.clone().into(), holders: Box::default(), is_operator: false };
        let actions = [CreateChannel { channel: channel.clone() }.into(), begin.clone(), begin, seal.into()];
        let logged = |(at, action): (u64, Action)| {
            let operation = Operation::new(ScopedKey::new("ada", &at.to_string()).expect("a key"), action);
            LoggedOperation { operation, channel: channel.clone(), at: Timestamp(at) }
        };
        let operations = (9..).zip(actions).map(logged).collect();
        let disk = SimDisk::new();
        let opened = Storage::open(disk.clone(), Voter::Replica(NodeId(1)), Incarnation(1), &Limits::default());
        let (mut storage, _) = opened.expect("opens");
        let files = Batch::Operations { operations, keys_at: Timestamp(0), expire_keys_before: Timestamp(0) };
        for batch in [Batch::Upgrade(NEWEST), files] {
            let (index, hash) = storage.applied();
            let entries = vec![Entry::new(index.next(), hash, batch).into()];
            storage.perform(vec![StorageRequest::WriteCommitted { write: WriteId(1), entries }]).expect("performs");
        }
        disk
    }

    #[test]
    fn r34_only_what_the_store_has_removed_or_sealed_otherwise_is_deleted() {
        let directory = tempfile::tempdir().expect("a directory");
        let folder = FileFolder::open(directory.path()).expect("opens");
        let (sealed, _) = drafted(&folder, 10);
        let store = store(&sealed);
        let copy = |id| folder.copy_path(&Manifest::of(FileId(Timestamp(id)), b"other bytes").name());
        let draft = |id| folder.draft_path(FileId(Timestamp(id)));
        let obsolete = [copy(5), draft(5), copy(10), draft(14)];
        let returning = folder.copy_path(&sealed.name().at(1));
        let kept = [returning, draft(10), copy(11), draft(11), copy(13), draft(13), folder.path.join("notes.txt")];
        for path in obsolete.iter().chain(&kept) {
            let file = fs::File::options().create(true).append(true).open(path).expect("a file");
            if [draft(10), draft(14), copy(11)].contains(path) {
                file.set_modified(SystemTime::now() - 2 * DRAFT_IDLE_MAX).expect("set");
            }
        }
        let pin = folder.pin();
        assert!(!sweep(&folder, &store).expect("swept").is_complete && obsolete.iter().all(|path| path.exists()));
        drop(pin);
        assert_eq!(sweep(&folder, &store).expect("swept"), Swept { missing: vec![sealed.id], is_complete: true });
        assert_eq!((obsolete.map(|path| path.exists()), kept.map(|path| path.exists())), ([false; 4], [true; 7]));
    }
}
