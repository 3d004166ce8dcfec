//! How much disk an operation may take. A disk that fills up refuses files first, and then texts.

use crate::ops::{Action, EmojiChange};
use crate::table::overlay::encode;

/// A larger operation counts as a text, whatever its kind. So a new kind cannot fill a disk unnoticed.
const LITTLE_BYTES_MAX: usize = 1_024;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Growth {
    File,
    Text,
    /// People need these to sign in, to read, and to make room.
    Little,
}

impl Action {
    /// May encode the whole operation.
    pub fn growth(&self) -> Growth {
        match self {
            Self::BeginFile(_) | Self::AddPart(_) | Self::AddThumbnail(_) | Self::ImportFile(_) => Growth::File,
            Self::SealFile(_) => Growth::File,
            Self::SetPicture(set) if set.picture.is_some() => Growth::File,
            Self::AddPreview(_) => Growth::File,
            Self::ChangeEmoji(emoji) if matches!(*emoji.change, EmojiChange::Add(_)) => Growth::File,
            Self::ScheduleMessage(_) | Self::AddPiece(_) => Growth::Text,
            Self::Post(_) | Self::RichPost(_) | Self::EditMessage(_) | Self::RichEdit(_) => Growth::Text,
            Self::Import(_) | Self::UpdateImported(_) => Growth::Text,
            // Only jobs and operators send these. A job that cannot save its progress would repeat its deliveries.
            Self::SaveProgress(_) | Self::SaveAppProgress(_) | Self::SaveLateEvents(_) => Growth::Little,
            Self::WriteVault(_) | Self::UndoImport(_) | Self::EraseTraces(_) | Self::SteerCall(_) => Growth::Little,
            // The provider decides the size of a sign-in. A full disk must not keep a leaver in the team.
            Self::SignOn(_) | Self::FollowClaim(_) | Self::ChangePeople(_) => Growth::Little,
            _ if encode(self).len() > LITTLE_BYTES_MAX => Growth::Text,
            _ => Growth::Little,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::team::{ChangeTeam, TeamChange};
    use crate::testing::prelude::channel;

    #[test]
    fn r33_a_large_operation_of_any_kind_counts_as_a_text() {
        let growth = |count| {
            let change = TeamChange::DefaultChannels(vec![channel("general"); count]).into();
            Action::from(ChangeTeam { change }).growth()
        };
        assert_eq!([growth(100), growth(200)], [Growth::Little, Growth::Text]);
    }
}
