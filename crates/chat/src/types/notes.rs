//! Notes: the metadata of a message, in a separate record. Most messages have none.

use crate::types::agents::{Growing, StreamEnd};
use crate::types::alerts::Alert;
use crate::types::calls::CallNote;
use crate::types::ids::FileId;
use crate::types::names::{ChannelName, Emoji, Extras, FileName, Label, MimeType, Text, UserName};
use crate::types::polls::Poll;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Stored and sent: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Note {
    /// The time of posting, if it differs from the id. Examples: an imported message, or a clock that was set back.
    PostedAt(Timestamp),
    /// The time of the last edit.
    EditedAt(Timestamp),
    DeletedAt(Timestamp),
    /// Only stored. Answers hold `Reactions` instead.
    HasReactions,
    /// Only in answers, never stored.
    Reactions(Vec<Reaction>),
    /// The message is a reply in the thread of message `first`. With `is_shown`, the channel shows it, too.
    Thread {
        first: Timestamp,
        is_shown: bool,
    },
    /// The message begins a thread. `last_at` is the newest reply's time of posting, which may differ from its id.
    Replies {
        count: u32,
        last_at: Timestamp,
    },
    /// Only stored. Answers hold `Extras` instead.
    HasExtras,
    /// Only in answers, never stored.
    Extras(Extras),
    Files(Vec<File>),
    /// Only stored. Answers hold `Forward` instead.
    HasForward,
    /// Only in answers, never stored.
    Forward(Box<Forward>),
    Preview(Box<Preview>),
    /// Somebody has removed the preview, so the message gets no other one.
    NoPreview,
    Call(Box<CallNote>),
    /// This assistant has written the message for its author.
    Via(Label),
    Growing(Box<Growing>),
    /// A message that was streamed, and the timestamp of its end.
    Streamed(StreamEnd, Timestamp),
    Alert(Box<Alert>),
    Poll(Box<Poll>),
    /// Beside `Replies`, if some of them are deleted.
    DeletedReplies {
        count: u32,
        last_living_at: Option<Timestamp>,
    },
    /// The id that the message had before its last move. It names no channel, because a reader may not know that one.
    MovedFrom(Timestamp),
}

/// The copy of a forwarded message. It does not follow the edits or the deletion of its source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Forward {
    pub id: Timestamp,
    /// `None` for a private conversation. In an answer, also for a channel that the reader may not see.
    pub channel: Option<ChannelName>,
    pub user: UserName,
    pub posted_at: Timestamp,
    pub text: Text,
    /// The files themselves stay with the source.
    pub file_count: u32,
}

/// The description that a linked page gives of itself. The gateway limits the texts.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Preview {
    /// The address in the message.
    pub url: String,
    /// The host that has answered.
    pub site: String,
    pub title: String,
    pub description: Option<String>,
    /// The width and the height of its picture.
    pub pixels: Option<(u32, u32)>,
}

impl Preview {
    pub(crate) fn bytes(&self) -> usize {
        self.url.len() + self.site.len() + self.title.len() + self.description.as_ref().map_or(0, String::len)
    }
}

impl Note {
    /// Approximate memory use.
    pub fn bytes(&self) -> usize {
        const SMALL_NOTE_BYTES: usize = 40;
        match self {
            Self::Reactions(all) => all.iter().map(Reaction::bytes).sum(),
            Self::Extras(extras) => extras.as_str().len(),
            Self::Files(files) => files.iter().map(File::weight).sum(),
            Self::Forward(forward) => SMALL_NOTE_BYTES + forward.text.as_str().len(),
            Self::Preview(preview) => preview.bytes(),
            Self::Call(call) => call.bytes(),
            Self::Alert(alert) => alert.bytes(),
            Self::Poll(poll) => poll.bytes(),
            _ => SMALL_NOTE_BYTES,
        }
    }

    /// Whether the note stands for content of the message. `DeleteMessage` removes these notes, and also `EditedAt`.
    pub(crate) fn is_content(&self) -> bool {
        matches!(self, Self::HasReactions | Self::HasExtras | Self::Files(_) | Self::HasForward | Self::Preview(_))
            || matches!(self, Self::Call(_) | Self::Growing(_) | Self::Streamed(..) | Self::Alert(_) | Self::Poll(_))
    }

    /// Notes are sorted by rank, so that equal states have equal bytes.
    pub(crate) fn rank(&self) -> u8 {
        match self {
            Self::PostedAt(_) => 0,
            Self::Thread { .. } => 1,
            Self::EditedAt(_) => 2,
            Self::DeletedAt(_) => 3,
            Self::Replies { .. } => 4,
            Self::Files(_) => 5,
            Self::HasExtras | Self::Extras(_) => 6,
            Self::HasReactions | Self::Reactions(_) => 7,
            Self::HasForward | Self::Forward(_) => 8,
            Self::Preview(_) | Self::NoPreview => 9,
            Self::Call(_) => 10,
            Self::Via(_) => 11,
            Self::Growing(_) | Self::Streamed(..) => 12,
            Self::Alert(_) => 13,
            Self::Poll(_) => 14,
            Self::DeletedReplies { .. } => 15,
            Self::MovedFrom(_) => 16,
        }
    }
}

/// Notes by message id.
pub type Notes = BTreeMap<Timestamp, Vec<Note>>;

/// The overhead of one name, in memory and on the wire.
pub(crate) const NAME_OVERHEAD_BYTES: usize = 16;

/// A reaction, as clients see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reaction {
    pub name: Emoji,
    pub count: u32,
    /// May list fewer than `count` users.
    pub users: Vec<UserName>,
}

impl Reaction {
    /// Approximate memory use.
    pub fn bytes(&self) -> usize {
        let users = self.users.iter().map(|user| NAME_OVERHEAD_BYTES + user.as_str().len());
        NAME_OVERHEAD_BYTES + self.name.as_str().len() + users.sum::<usize>()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FileInfo {
    pub name: FileName,
    pub kind: MimeType,
    pub bytes: u32,
    /// The width and height of an image.
    pub pixels: Option<(u32, u32)>,
}

/// A file, as clients see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct File {
    pub id: FileId,
    pub info: FileInfo,
}

impl File {
    /// Approximate memory use in bytes.
    pub fn weight(&self) -> usize {
        size_of::<Self>() + self.info.name.as_str().len() + self.info.kind.as_str().len()
    }
}
