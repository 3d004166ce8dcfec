//! Import a part of a file.

use super::{Examined, Operation};
use crate::changes::encode;
use crate::files::{FILES_MAX, File, FileInfo};
use crate::packed::Packed;
use crate::{
    Changes, ChannelName, Note, Outcome, Refusal, Result, Right, Timestamp, Turn, UserName, files, imports, notes,
};
use serde::{Deserialize, Serialize};

/// Adds the next part of a file to an imported message. The first part also attaches the file.
///
/// A part that is stored already is refused before it is logged, so a second import writes nothing.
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

/// The message that takes the part, and the files that it has so far.
struct Target {
    id: Timestamp,
    files: Vec<File>,
}

impl ImportFile {
    fn target(&self, store: &Changes<'_>) -> Result<Result<Target, Refusal>> {
        let ImportedPart { posted_at, position, ref info, offset, ref content, bytes_max } = *self.part;
        let needless = Refusal::NothingToChange(posted_at);
        let Some(id) = imports::id_if_kept(store, &self.channel, posted_at)? else { return Ok(Err(needless)) };
        let mut files = Vec::new();
        for note in notes::of(store, &self.channel, id)? {
            if let Note::DeletedAt(_) = note {
                return Ok(Err(needless));
            } else if let Note::Files(all) = note {
                files = all;
            }
        }
        let received = match files.get(position) {
            Some(file) if file.info != *info => return Ok(Err(Refusal::FileTaken(file.id))),
            Some(file) => files::find(store, file.id)?.map_or(info.bytes, |record| record.received),
            None if position > files.len() || position >= FILES_MAX => return Ok(Err(Refusal::FilesFull)),
            None if !files::has_room(store, info, bytes_max)? => return Ok(Err(Refusal::FilesFull)),
            None => 0,
        };
        let bytes = u32::try_from(content.0.len()).unwrap_or(u32::MAX);
        Ok(match offset {
            _ if offset < received => Err(needless),
            _ if offset == received && info.takes(received, bytes) => Ok(Target { id, files }),
            _ => Err(Refusal::PartMisplaced(id, received)),
        })
    }
}

impl Operation for ImportFile {
    const NAME: &'static str = "import_file";
    const SINCE: u16 = 9;

    fn text_bytes(&self) -> usize {
        self.part.content.0.len()
    }

    fn request(&self) -> Vec<u8> {
        [&b"F"[..], &xxhash_rust::xxh3::xxh3_128(&encode(self)).to_be_bytes()].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Secret
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn examine(&self, store: &Changes<'_>, _: &UserName) -> Examined {
        Ok(self.target(store)?.map(|_| self.channel.clone()))
    }

    fn apply<'e>(&'e self, turn: &mut Turn<'_, '_, 'e>) -> Result<Outcome> {
        let Self { channel, part } = self;
        let (Ok(Target { id, mut files }), true) = (self.target(turn.store)?, turn.follows) else {
            return Ok(Outcome::Aborted);
        };
        let file = files.get(part.position).map_or(turn.at, |file| file.id);
        if part.position == files.len() {
            files::begin(turn.store, file, (channel, turn.user), &part.info)?;
            files.push(File { id: file, info: part.info.clone() });
            files::attach(turn.store, id, &files[part.position..])?;
            let mut notes = notes::of(turn.store, channel, id)?;
            notes.retain(|note| !matches!(note, Note::Files(_)));
            notes.push(Note::Files(files));
            notes::put(turn.store, channel, id, notes);
        }
        if let Some(record) = files::find(turn.store, file)? {
            files::add(turn.store, file, record, &part.content)?;
        }
        Ok(Outcome::Done(turn.at))
    }
}
