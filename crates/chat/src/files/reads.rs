//! Read the properties, the parts and the thumbnail of a file.

use crate::request::read::{Cost, Read, Reader};
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::ids::FileId;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::File;
use crate::types::packed::Packed;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{accounts, files};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileState {
    pub file: File,
    /// The number of bytes stored so far.
    pub received: u32,
}

/// A file and the progress of its upload.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadFile {
    pub id: FileId,
}

impl Read for ReadFile {
    type Output = FileState;

    const COST: Cost = Cost::Record;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<FileState, Failure> {
        let FileLocation { file, received, .. } = *ReadFileLocation { id: self.id }.answer(store, reader)?;
        Ok(FileState { file, received })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileLocation {
    pub file: File,
    pub received: u32,
    pub user: UserName,
    pub message: Option<(ChannelName, Timestamp)>,
}

/// Like [`ReadFile`], with the uploader and the message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadFileLocation {
    pub id: FileId,
}

impl Read for ReadFileLocation {
    type Output = Box<FileLocation>;

    const COST: Cost = Cost::Record;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Box<FileLocation>, Failure> {
        let id = self.id;
        let files::Record { info, channel, user, received, message, .. } = files::require_any(store, id)?;
        // A cluster without accounts does not know its readers.
        let is_foreign = reader.name().is_some_and(|reader| *reader != user);
        let is_hidden = message.is_none() && is_foreign && accounts::has_accounts(store)?;
        require(!is_hidden && reader.may_see(store, &channel)?, Refusal::FileNotFound(id))?;
        Ok(FileLocation { file: File { id, info }, received, user, message: Some(channel).zip(message) }.into())
    }
}

/// The part of a file that begins at the byte `offset`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadFilePart {
    pub id: FileId,
    pub offset: u32,
}

impl Read for ReadFilePart {
    type Output = Packed;

    const COST: Cost = Cost::Page;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Packed, Failure> {
        let Self { id, offset } = *self;
        ReadFile { id }.answer(store, reader)?;
        Ok(Packed(store.get(&keys::file_part(id, offset))?.ok_or(Refusal::FileNotFound(id))?))
    }
}

/// The thumbnail of a file. Empty if the file has none.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadThumbnail {
    pub id: FileId,
}

impl Read for ReadThumbnail {
    type Output = Packed;

    const COST: Cost = Cost::Page;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Packed, Failure> {
        ReadFile { id: self.id }.answer(store, reader)?;
        Ok(Packed(store.get(&keys::thumbnail(self.id))?.unwrap_or_default()))
    }
}
