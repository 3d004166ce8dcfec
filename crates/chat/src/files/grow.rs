//! Corrects the size of an upload whose size was unknown when it began.

use crate::files::{self, Record, uploads};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::overlay::{Overlay, encode};
use crate::types::ids::FileId;
use crate::types::names::UserName;
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

/// Gives the caller's file its true size before `SealFile`. The size of a file in a form or in gzip is known only at
/// its end, so `BeginFile` names the bytes that have arrived until then. A file never shrinks, and a repeated request
/// changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct GrowFile {
    pub id: FileId,
    pub bytes: u32,
}

impl GrowFile {
    /// Returns the file. If its size changes, also returns the limit for all files together.
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<(Record, Option<u64>), Failure> {
        let file = files::require_own_visible(store, self.id, user)?;
        if file.info.bytes == self.bytes {
            return Ok((file, None));
        }

        let bytes_max = uploads::bytes_max(store, self.id)?.ok_or(Refusal::FileTaken(self.id))?;
        let may_grow = file.received == 0 && file.message.is_none() && self.bytes > file.info.bytes;
        require(may_grow, Refusal::PartMisplaced(self.id, file.received))?;
        require(uploads::has_space(store, user, self.bytes, bytes_max)?, Refusal::FilesFull)?;
        Ok((file, Some(bytes_max)))
    }
}

impl Operation for GrowFile {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsFile;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"GrowFile", self)
    }

    fn right(&self) -> Right<'_> {
        Right::ContinueUpload
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.0.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        if let (mut file, Some(bytes_max)) = self.check(context.store, context.user)? {
            file.info.bytes = self.bytes;
            uploads::begin(context.store, self.id, context.user, &file.info, bytes_max)?;
            context.store.put(keys::file(self.id), encode(&file));
        }
        Ok(context.done())
    }
}
