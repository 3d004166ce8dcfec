//! Completes a file whose bytes the data nodes have stored beside the store, and finds these bytes again.

use crate::files::reads::ReadFile;
use crate::files::{self, Record, uploads};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::ids::FileId;
use crate::types::manifest::{FileChunk, Manifest};
use crate::types::names::UserName;
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

/// Also returns whether the file is in the bucket.
pub(super) fn manifest_of(store: &Overlay<'_>, id: FileId) -> Result<Option<(Manifest, bool)>> {
    Ok(match store.read(&keys::manifest(id))? {
        Some(manifest) => Some((manifest, false)),
        None => store.read(&keys::moved_file(id))?.map(|manifest| (manifest, true)),
    })
}

/// Gives a file its manifest, and deletes its parts from the store. The same manifest again changes nothing.
/// An operator's seal with the generation of the bucket's objects brings a file back from there.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SealFile {
    /// Boxed to keep `Action` small.
    pub manifest: Box<Manifest>,
    /// The incarnations of the data nodes that have flushed the bytes. Only these may vote for the entry.
    pub holders: Box<[u64]>,
    /// An import or a move seals the files of any user, also complete ones.
    pub is_operator: bool,
}

impl SealFile {
    /// Returns the file, and whether it still needs the manifest.
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<(Record, bool), Failure> {
        let id = self.manifest.id;
        let file = files::require_upload(store, id, user, self.is_operator)?;
        if let Some((known, is_moved)) = manifest_of(store, id)? {
            require(known.name().at(0) == self.manifest.name().at(0), Refusal::FileTaken(id))?;
            return Ok((file, is_moved && self.is_operator && known == *self.manifest));
        }
        let Manifest { bytes, generation, .. } = *self.manifest;
        let fits = self.manifest.is_well_formed() && bytes == file.info.bytes && generation == 0;
        require(fits, Refusal::PartMisplaced(id, file.received))?;
        require(file.received < file.info.bytes || self.is_operator, Refusal::FileTaken(id))?;
        if let Some(bytes_max) = uploads::bytes_max(store, id)? {
            let missing = file.info.bytes.saturating_sub(file.received);
            require(uploads::has_space(store, &file.user, missing, bytes_max)?, Refusal::FilesFull)?;
        }
        Ok((file, true))
    }
}

impl Operation for SealFile {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsFile;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        size_of_val(&self.manifest.hashes[..])
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SealFile", &self.manifest)
    }

    fn right(&self) -> Right<'_> {
        if self.is_operator { Right::Operator } else { Right::ContinueUpload }
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.0.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let (record, is_new) = self.check(context.store, context.user)?;
        if is_new {
            files::seal(context.store, record, &self.manifest)?;
        }
        Ok(context.done())
    }
}

/// Where the bytes of a file are.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename = "PiecePlace")] // The fixtures of the releases know it by this name.
pub enum ChunkLocation {
    /// Some are still missing. The others are parts in the store.
    Incomplete,
    /// All are parts in the store.
    Store,
    Beside(FileChunk),
    Bucket(FileChunk),
}

/// The place of one chunk of a file.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadFileChunk {
    pub id: FileId,
    pub number: u32,
    /// An import reads the files of any conversation.
    pub is_operator: bool,
}

impl Read for ReadFileChunk {
    type Output = ChunkLocation;
    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(if self.is_operator { Right::Operator } else { Right::Read })
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<ChunkLocation, Failure> {
        let Self { id, number, is_operator } = *self;
        let state = ReadFile { id }.answer(store, if is_operator { Reader::Unrestricted } else { reader })?;
        let Some((manifest, is_moved)) = manifest_of(store, id)? else {
            return Ok(if state.received < state.file.info.bytes {
                ChunkLocation::Incomplete
            } else {
                ChunkLocation::Store
            });
        };
        let chunk = manifest.chunks().nth(number as usize).ok_or(Refusal::FileNotFound(id))?;
        Ok(if is_moved { ChunkLocation::Bucket(chunk) } else { ChunkLocation::Beside(chunk) })
    }
}
