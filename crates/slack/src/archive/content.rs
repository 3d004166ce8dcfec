//! Reads the bytes of a file from the temporary copy of a cluster, for an export.

use super::writer::{ExportError, Progress};
use lockstep_actors::files::FileFolder;
use lockstep_chat::files::stored;
use lockstep_chat::{FILE_CHUNK_BYTES, FileId, Manifest};
use lockstep_protocol::storage::kv::ReadKv;
use std::io::{self, Write};

pub struct Content<'a> {
    kv: &'a dyn ReadKv,
    files: &'a FileFolder,
    id: FileId,
    bytes: u32,
    /// Without one, the bytes are in the store.
    manifest: Option<Manifest>,
}

impl<'a> Content<'a> {
    /// `None` unless the file is whole. An interrupted import can leave a part of a file, and a file can be lost.
    pub fn of(kv: &'a dyn ReadKv, files: &'a FileFolder, id: FileId, bytes: u32) -> Result<Option<Self>, ExportError> {
        let manifest = stored::any_manifest(kv, id)?;
        let last_byte = bytes.saturating_sub(1);
        let is_whole = match &manifest {
            Some(manifest) => files.has_copy(&manifest.name()),
            None => {
                stored::chunk(kv, id, last_byte / FILE_CHUNK_BYTES)?.len() > (last_byte % FILE_CHUNK_BYTES) as usize
            }
        };
        Ok(is_whole.then_some(Self { kv, files, id, bytes, manifest }))
    }

    /// Writes one chunk at a time, because a file may have 2 GiB.
    pub fn write(&self, out: &mut dyn Write, progress: &dyn Progress) -> Result<(), ExportError> {
        let mut chunks = self.manifest.as_ref().map(Manifest::chunks);
        for number in 0..self.bytes.div_ceil(FILE_CHUNK_BYTES) {
            progress.go_on()?;
            let damaged = || io::Error::other(format!("the temporary copy of file {} is damaged", self.id));
            out.write_all(&match chunks.as_mut().and_then(Iterator::next) {
                Some(chunk) => self.files.read_copy(&chunk).ok_or_else(damaged)?,
                None => stored::chunk(self.kv, self.id, number)?,
            })?;
        }
        Ok(())
    }
}
