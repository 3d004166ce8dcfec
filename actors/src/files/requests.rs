//! The requests for the bytes of files, which gateways, operators and other data nodes send to a data node.

use bytes::Bytes;
use lockstep_chat::{FileChunk, FileId, Manifest};
use lockstep_protocol::ids::{Address, Incarnation};
use serde::{Deserialize, Serialize};

/// Sent between processes: add new variants at the end. The bytes travel beside the encoded value, which saves copies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileRequest {
    /// Asks the primary which nodes must get an upload.
    Targets,
    /// Writes a chunk into the draft of a file.
    Put {
        id: FileId,
        number: u32,
        #[serde(skip)]
        bytes: Bytes,
    },
    /// Makes the draft a durable copy. The node fetches missing chunks from `sources`.
    Complete {
        manifest: Manifest,
        sources: Vec<Address>,
    },
    Get(FileChunk),
}

/// Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileAnswer {
    Targets(Vec<Address>),
    Written,
    /// This data directory has flushed the whole file.
    Holds(Incarnation),
    /// The bytes match the hash in the request.
    Piece(#[serde(skip)] Bytes),
    /// This data directory lacks a chunk, or its copy is damaged. `is_removed` says that its store has no such file.
    Lacks {
        incarnation: Incarnation,
        is_removed: bool,
    },
    /// The disk is too full for files.
    NoRoom,
    /// The text is for operators.
    Failed(String),
}

impl FileAnswer {
    /// The node as `SealFile` names it, if it has flushed the file.
    pub fn holder(self) -> Option<u64> {
        if let Self::Holds(incarnation) = self { Some(incarnation.0) } else { None }
    }
}
