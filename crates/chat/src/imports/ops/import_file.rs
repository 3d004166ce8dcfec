//! Import a part of a file.

use crate::files::{self, FILES_MAX};
use crate::imports;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::notes;
use crate::table::overlay::{Overlay, encode};
use crate::types::ids::FileId;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::{File, FileInfo, Note};
use crate::types::packed::Packed;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Adds the next part of a file to an imported message. The first part also attaches the file.
///
/// A part that is stored already is refused before it is logged, so a second import writes nothing.
/// The part may be empty. It then only attaches the file, and `SealFile` follows.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportFile {
    pub channel: ChannelName,
    pub part: Box<ImportedPart>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportedPart {
    /// The id of the message at its source.
    pub posted_at: Timestamp,
    /// The position among the files of the message.
    pub position: usize,
    pub info: FileInfo,
    pub offset: u32,
    pub content: Packed,
    /// The setting `files.max_bytes`.
    pub bytes_max: u64,
}

impl ImportFile {
    /// Returns the id and the notes of the message that takes the part. Refuses with `FileTaken` if another file has
    /// this position. `FilesFull` also means that the position leaves a gap or reaches `FILES_MAX`.
    fn check(&self, store: &Overlay<'_>) -> Result<(Timestamp, Vec<Note>), Failure> {
        let ImportedPart { posted_at, position, ref info, offset, ref content, bytes_max } = *self.part;
        let unchanged = Refusal::NothingToChange(posted_at);
        let Some(id) = imports::id_if_kept(store, &self.channel, posted_at)? else { return Err(unchanged.into()) };
        let notes = notes::of(store, &self.channel, id)?;
        require(!notes::is_deleted(&notes), unchanged.clone())?;
        let files = notes::files(&notes);
        let received = match files.get(position) {
            Some(file) if file.info != *info => return Err(Refusal::FileTaken(file.id).into()),
            Some(file) => files::find(store, file.id)?.map_or(info.bytes, |record| record.received),
            None if position > files.len() || position >= FILES_MAX => return Err(Refusal::FilesFull.into()),
            None if !files::has_space(store, info.bytes, bytes_max)? => return Err(Refusal::FilesFull.into()),
            None => 0,
        };
        let bytes = u32::try_from(content.0.len()).unwrap_or(u32::MAX);
        if bytes == 0 {
            return require(position == files.len() && info.bytes > 0, unchanged).map(|()| (id, notes));
        }
        require(offset >= received, unchanged)?;
        require(
            offset == received && info.accepts_part(received, bytes),
            Refusal::PartMisplaced(FileId(id), received),
        )?;
        Ok((id, notes))
    }
}

impl Operation for ImportFile {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsFile;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.part.content.0.len()
    }

    fn request_identity(&self) -> Vec<u8> {
        [&b"F"[..], &xxhash_rust::xxh3::xxh3_128(&encode(self)).to_be_bytes()].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.check(store).map(|_| self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let Self { channel, part } = self;
        let (id, mut notes) = self.check(context.store)?;
        context.require_newest()?;
        let mut files = notes::files(&notes).to_vec();
        let file = files.get(part.position).map_or(FileId(context.at), |file| file.id);
        if part.position == files.len() {
            files::begin(context.store, file, channel, context.user, &part.info)?;
            files.push(File { id: file, info: part.info.clone() });
            files::attach(context.store, id, &files[part.position..])?;
            notes.retain(|note| !matches!(note, Note::Files(_)));
            notes.push(Note::Files(files));
            notes::put(context.store, channel, id, notes);
        }
        if let Some(record) = files::find(context.store, file)?
            && !part.content.0.is_empty()
        {
            files::append_part(context.store, file, record, &part.content)?;
        }
        Ok(context.done())
    }
}
