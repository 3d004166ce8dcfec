//! Profile pictures. A picture is one small record and no file, so neither retention nor the clean-up of uploads
//! reaches it. An account has at most one.

use crate::accounts;
use crate::accounts::attributes::{self, AccountAttribute, AccountAttributes};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{keys, scan};
use crate::types::ids::PictureId;
use crate::types::names::{ChannelName, MimeType, UserName};
use crate::types::packed::Packed;
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

pub const PICTURE_BYTES_MAX: usize = 128 << 10;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Picture {
    /// The gateway takes it from the content.
    pub kind: MimeType,
    pub content: Packed,
}

/// Replaces or removes a user's picture. The timestamp of the operation becomes the id of the new one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetPicture {
    pub user: UserName,
    /// Boxed to keep `Action` small.
    pub picture: Option<Box<Picture>>,
}

impl Operation for SetPicture {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsFileIf(|set| set.picture.is_some());
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.picture.as_ref().map_or(0, |picture| picture.content.0.len())
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SetPicture", self)
    }

    fn right(&self) -> Right<'_> {
        Right::OwnerOrAdmin(&self.user)
    }

    /// The account may be disabled, so that an admin can remove the picture of a former colleague.
    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        accounts::require_known(store, &self.user)?;
        // The gateway checks the size, so a larger picture has no refusal of its own.
        require(self.text_bytes() <= PICTURE_BYTES_MAX, Refusal::FilesFull)?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        context.require_newest()?;
        if let Some(old) = attributes::of(context.store, &self.user)?.picture {
            context.store.delete(keys::picture(old));
        }
        if let Some(picture) = &self.picture {
            context.store.put(keys::picture(PictureId(context.at)), encode(picture));
        }
        let id = self.picture.is_some().then_some(PictureId(context.at));
        attributes::set(context, &self.user, [AccountAttribute::Picture(id)])?;
        Ok(context.done())
    }
}

/// The picture with this id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadPicture {
    pub id: PictureId,
}

impl Read for ReadPicture {
    type Output = Picture;

    const COST: Cost = Cost::Page;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Picture, Failure> {
        if let Some(known) = reader.known_people(store)? {
            // The record of a picture does not name its owner.
            let keys = Vec::from_iter(known.iter().map(keys::account_attributes));
            let mut all = scan::each::<AccountAttributes>(store.kv(), &keys)?.into_iter().flatten();
            require(all.any(|one| one.picture == Some(self.id)), Refusal::PictureNotFound(self.id))?;
        }
        Ok(store.read(&keys::picture(self.id))?.ok_or(Refusal::PictureNotFound(self.id))?)
    }
}

#[cfg(test)]
mod tests;
