//! The beginning of a text file, for the search.
//!
//! A search reads only the store, and a file's bytes lie beside it or in a bucket. So the gateway that receives a text file
//! also stores this copy. It is removed with its file, and only a reader of the file's message finds it.

use crate::files;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::compose;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::ids::FileId;
use crate::types::names::{FileText, UserName};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

pub(super) fn key(id: FileId) -> Vec<u8> {
    compose(Family::FileText, &[], Some(id.0.0))
}

pub(crate) fn of(store: &Overlay<'_>, id: FileId) -> Result<Option<FileText>> {
    store.read(&key(id))
}

/// Stores the text of the caller's complete file. The first text stays, because the file never changes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddFileText {
    pub id: FileId,
    pub text: FileText,
    /// An import uploads the files of any user.
    pub is_operator: bool,
}

impl Operation for AddFileText {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsFile;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.text.as_str().len()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"AddFileText", self)
    }

    fn right(&self) -> Right<'_> {
        if self.is_operator { Right::Operator } else { Right::ContinueUpload }
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let file = files::require_upload(store, self.id, user, self.is_operator)?;
        require(file.received >= file.info.bytes, Refusal::FileIncomplete(self.id))?;
        Ok(file.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        if !context.store.has(&key(self.id))? {
            context.store.put(key(self.id), encode(&self.text));
        }
        Ok(context.done())
    }
}
