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
        let FilePlace { file, received, .. } = *ReadFilePlace { id: self.id }.answer(store, reader)?;
        Ok(FileState { file, received })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FilePlace {
    pub file: File,
    pub received: u32,
    pub user: UserName,
    pub message: Option<(ChannelName, Timestamp)>,
}

/// Like [`ReadFile`], with the uploader and the message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadFilePlace {
    pub id: FileId,
}

impl Read for ReadFilePlace {
    type Output = Box<FilePlace>;

    const COST: Cost = Cost::Record;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Box<FilePlace>, Failure> {
        let id = self.id;
        let files::Record { info, channel, user, received, message, .. } = files::require_any(store, id)?;
        // An open cluster does not know its readers.
        let is_foreign = reader.name().is_some_and(|reader| *reader != user);
        let is_hidden = message.is_none() && is_foreign && accounts::is_closed(store)?;
        require(!is_hidden && reader.may_see(store, &channel)?, Refusal::FileNotFound(id))?;
        Ok(FilePlace { file: File { id, info }, received, user, message: Some(channel).zip(message) }.into())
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
