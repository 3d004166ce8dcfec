//! Upload a file in parts, and its thumbnail. `mod.rs` stores them.

use crate::channels::{conversations, titles};
use crate::files;
use crate::files::uploads;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, channel_request, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::events::ACCOUNTS;
use crate::types::ids::FileId;
use crate::types::names::{ChannelName, MimeType, UserName};
use crate::types::notes::FileInfo;
use crate::types::old_rule::OldRule;
use crate::types::packed::Packed;
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

/// Begins a file that the caller will attach to a message in this channel. The timestamp of the operation
/// becomes the file id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct BeginFile {
    pub channel: ChannelName,
    pub info: Box<FileInfo>,
    /// The limit for all files together. It comes from the gateway's setting `files.max_bytes`, so `request_identity`
    /// omits it.
    pub bytes_max: u64,
}

impl Operation for BeginFile {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsFile;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        [&channel_request(b"G", &self.channel, "")[..], &encode(&self.info)].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Post(&self.channel)
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        if self.channel != *ACCOUNTS {
            conversations::require_writable(store, &self.channel, user)?;
        }
        require(uploads::has_space(store, user, self.info.bytes, self.bytes_max)?, Refusal::FilesFull)?;
        Ok(self.channel.clone())
    }

    fn validate_in(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Validated {
        let validated = self.validate(store, user);
        // After this refusal, a gateway creates the channel.
        if let Err(Failure::Refused(Refusal::ChannelNotFound(name))) = &validated {
            titles::require_creatable(store, name, user, version)?;
        }
        validated
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        context.require_newest()?;
        require(!context.store.has(&keys::file(FileId(context.at)))?, Refusal::FileTaken(FileId(context.at)))?;
        self.validate(context.store, context.user)?;
        if !context.replays(OldRule::NoUploadLimits) {
            uploads::begin(context.store, FileId(context.at), context.user, &self.info, self.bytes_max)?;
        }
        files::begin(context.store, FileId(context.at), &self.channel, context.user, &self.info)?;
        Ok(context.done())
    }
}

/// Gives the caller's complete file its channel, before a message has it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PlaceFile {
    pub id: FileId,
    pub channel: ChannelName,
    /// The type and the pixels, which only the content reveals. Boxed to keep `Action` small.
    pub content: Box<(MimeType, Option<(u32, u32)>)>,
}

impl Operation for PlaceFile {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"PlaceFile", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Post(&self.channel)
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        conversations::require_writable(store, &self.channel, user)?;
        files::attachable(store, (&files::require_own(store, self.id, user)?.channel, user), &[self.id])?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let mut file = files::require_own(context.store, self.id, context.user)?;
        file.channel = self.validate(context.store, context.user)?;
        (file.info.kind, file.info.pixels) = (*self.content).clone();
        context.store.put(keys::file(self.id), encode(&file));
        Ok(context.done())
    }
}

/// Adds the next part to the file `id`. A repeated part changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddPart {
    pub id: FileId,
    pub offset: u32,
    /// Boxed to keep `Action` small.
    pub part: Box<Packed>,
}

impl AddPart {
    /// Returns the file, and whether the part is new. It may be stored already, because clients retry.
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<(files::Record, bool), Failure> {
        let file = files::require_own_visible(store, self.id, user)?;
        let bytes = u32::try_from(self.part.0.len()).unwrap_or(u32::MAX);
        let is_new = self.offset.saturating_add(bytes) > file.received;
        let fits = !is_new || (self.offset == file.received && file.info.accepts_part(self.offset, bytes));
        require(fits, Refusal::PartMisplaced(self.id, file.received))?;
        if is_new && let Some(bytes_max) = uploads::bytes_max(store, self.id)? {
            require(uploads::has_space(store, user, bytes, bytes_max)?, Refusal::FilesFull)?;
        }
        Ok((file, is_new))
    }
}

impl Operation for AddPart {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsFile;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.part.0.len()
    }

    fn request_identity(&self) -> Vec<u8> {
        let content = xxhash_rust::xxh3::xxh3_128(&self.part.0).to_be_bytes();
        [&b"H"[..], &self.id.0.0.to_be_bytes(), &self.offset.to_be_bytes(), &content].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::ContinueUpload
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.0.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let (record, is_new) = self.check(context.store, context.user)?;
        if is_new {
            files::append_part(context.store, self.id, record, &self.part)?;
        }
        Ok(context.done())
    }
}

/// Gives the caller's complete file `id` a thumbnail, before a message has the file. The first thumbnail stays, so
/// browsers may cache it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddThumbnail {
    pub id: FileId,
    /// Boxed to keep `Action` small.
    pub image: Box<Packed>,
    /// As in [`BeginFile`].
    pub bytes_max: u64,
}

impl AddThumbnail {
    /// Returns the file's channel, and whether the thumbnail is to be stored. One that is not smaller than its file is
    /// useless, and would evade the limits of `uploads.rs`.
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<(ChannelName, bool), Failure> {
        let file = files::require_own_visible(store, self.id, user)?;
        require(file.message.is_none(), Refusal::FileTaken(self.id))?;
        require(file.received >= file.info.bytes, Refusal::FileIncomplete(self.id))?;
        let bytes = u32::try_from(self.image.0.len()).unwrap_or(u32::MAX);
        let is_stored = (1..file.info.bytes).contains(&bytes) && !store.has(&keys::thumbnail(self.id))?;
        require(!is_stored || uploads::has_space(store, user, bytes, self.bytes_max)?, Refusal::FilesFull)?;
        Ok((file.channel, is_stored))
    }
}

impl Operation for AddThumbnail {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsFile;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.image.0.len()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"AddThumbnail", &(self.id, &self.image))
    }

    fn right(&self) -> Right<'_> {
        Right::ContinueUpload
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.0)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        if self.check(context.store, context.user)?.1 {
            files::add_thumbnail(context.store, self.id, &self.image)?;
        }
        Ok(context.done())
    }
}
