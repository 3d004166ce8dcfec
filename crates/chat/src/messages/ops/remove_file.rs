//! Takes one file out of a message. That counts as an edit, with the rights of a deletion.
//!
//! The text of a message without words lists the names of its files. Such a text loses the name, unless it is the last.

use crate::accounts::audit;
use crate::request::context::Context;
use crate::request::operation::{ChangedMessage, MessageToChange, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::table::{blocks, notes};
use crate::types::agents::AgentRefusal;
use crate::types::audit::AccountChange;
use crate::types::events::Change;
use crate::types::ids::FileId;
use crate::types::names::{Text, UserName};
use crate::types::notes::{File, Note};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{access, files};
use serde::{Deserialize, Serialize};

/// Allowed for the author, and for admins who may read the channel.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RemoveFile {
    /// The message.
    pub id: Timestamp,
    pub file: FileId,
}

fn names(files: &[File]) -> String {
    Vec::from_iter(files.iter().map(|file| file.info.name.as_str())).join(", ")
}

impl RemoveFile {
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<MessageToChange, Failure> {
        let message = access::require_author_or_admin(store, self.id, user)?;
        let has_file = notes::files(&message.notes).iter().any(|file| file.id == self.file);
        require(has_file, Refusal::FileNotFound(self.file))?;
        require(notes::growing(&message.notes).is_none(), AgentRefusal::StillGrowing(self.id).into())?;
        Ok(message)
    }
}

impl Operation for RemoveFile {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"RemoveFile", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let MessageToChange { block, author, mut notes } = self.check(context.store, context.user)?;
        let id = self.id;
        let kept = Vec::from_iter(notes::files(&notes).iter().filter(|file| file.id != self.file).cloned());
        files::remove(context.store, self.file)?;

        let has_only_names = blocks::read_at(context.store, &block, id)?.text.as_str() == names(notes::files(&notes));
        if has_only_names
            && notes::poll(&notes).is_none()
            && let Ok(text) = Text::new(&names(&kept))
        {
            blocks::set_text(context.store, &block, id, Some(&text))?;
        }

        notes.retain(|note| !matches!(note, Note::Files(_) | Note::EditedAt(_)));
        notes.push(Note::EditedAt(context.at));
        if !kept.is_empty() {
            notes.push(Note::Files(kept));
        }
        notes::put(context.store, &block.channel, id, notes);

        if author != *context.user {
            audit::add(context, AccountChange::FileRemoved { user: author, id })?;
        }
        context.emit(Change::MessageEdited { channel: block.channel.clone(), id });
        Ok(ChangedMessage { block, id, starred_by: None })
    }
}
