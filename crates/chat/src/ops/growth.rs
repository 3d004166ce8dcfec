//! How much disk an operation may take. A disk that fills up refuses files first, and then texts.

use crate::ops::Action;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Growth {
    File,
    Text,
    /// A few small records, or a deletion. People need these to sign in, to read, and to make room.
    Little,
}

impl Action {
    pub fn growth(&self) -> Growth {
        match self {
            Self::BeginFile(_) | Self::AddPart(_) | Self::AddThumbnail(_) | Self::ImportFile(_) => Growth::File,
            Self::Post(_) | Self::RichPost(_) | Self::EditMessage(_) | Self::RichEdit(_) => Growth::Text,
            Self::Import(_) | Self::UpdateImported(_) => Growth::Text,
            _ => Growth::Little,
        }
    }
}
