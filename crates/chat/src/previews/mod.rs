//! Link previews. A job of the gateways fetches the page, and stores at most one preview for a message.
//!
//! The texts are a note of the message. The picture is a record of its own, with the readers of the message.

use crate::access;
use crate::accounts::pictures::Picture;
use crate::inbox::keywords;
use crate::request::context::Context;
use crate::request::operation::{ChangedMessage, Done, MessageToChange, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::compose;
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, notes};
use crate::team;
use crate::types::events::Change;
use crate::types::names::{ChannelName, Text, UserName};
use crate::types::notes::{Note, Preview};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

pub(crate) fn picture_key(id: Timestamp) -> Vec<u8> {
    compose(Family::Preview, &[], Some(id.0))
}

/// Whether a message with these notes may still get a preview. The links of an alert lead to internal systems.
pub fn lacks_preview(notes: &[Note]) -> bool {
    !notes.iter().any(|note| matches!(note, Note::Preview(_) | Note::NoPreview | Note::DeletedAt(_) | Note::Alert(_)))
}

/// Removes the message's preview, if it has one. The caller stores the notes.
pub(crate) fn remove(store: &mut Overlay<'_>, id: Timestamp, notes: &mut Vec<Note>) {
    if notes.extract_if(.., |note| matches!(note, Note::Preview(_))).count() > 0 {
        store.delete(picture_key(id));
    }
}

/// Runs for an edit. A preview must not outlast its link.
pub(crate) fn follow_text(store: &mut Overlay<'_>, id: Timestamp, notes: &mut Vec<Note>, text: &Text) {
    let is_kept = |preview: &Preview| {
        let address = preview.url.split_once("://").map_or(&*preview.url, |(_, rest)| rest);
        text.as_str().replace("&amp;", "&").contains(address)
    };
    if notes.iter().any(|note| matches!(note, Note::Preview(preview) if !is_kept(preview))) {
        remove(store, id, notes);
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FetchedPreview {
    pub preview: Preview,
    pub picture: Option<Picture>,
    /// The message's last edit when the job read it. A later one causes a refusal.
    pub edited_at: Option<Timestamp>,
}

/// Gives a message its preview.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddPreview {
    pub id: Timestamp,
    /// Boxed to keep `Action` small.
    pub fetched: Box<FetchedPreview>,
}

impl AddPreview {
    fn check(&self, store: &Overlay<'_>) -> Result<(ChannelName, Vec<Note>), Failure> {
        let channel = blocks::find_block(store, self.id)?.ok_or(Refusal::MessageNotFound(self.id))?.channel;
        let notes = notes::of(store, &channel, self.id)?;
        require(notes::edited_at(&notes) == self.fetched.edited_at, Refusal::EditedMeanwhile(self.id))?;
        require(lacks_preview(&notes) && team::has_previews(store)?, Refusal::NothingToChange(self.id))?;
        Ok((channel, notes))
    }
}

impl Operation for AddPreview {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsFile;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.fetched.preview.bytes() + self.fetched.picture.as_ref().map_or(0, |picture| picture.content.0.len())
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"AddPreview", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.check(store).map(|(channel, _)| channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let (channel, mut notes) = self.check(context.store)?;
        if let Some(picture) = &self.fetched.picture {
            context.store.put(picture_key(self.id), encode(picture));
        }
        notes.push(Note::Preview(self.fetched.preview.clone().into()));
        notes::put(context.store, &channel, self.id, notes);
        context.emit(Change::PreviewChanged { channel, id: self.id });
        Ok(context.done())
    }
}

/// Removes a message's preview for good, also one that has not come yet. For the author and for admins. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RemovePreview {
    pub id: Timestamp,
}

impl Operation for RemovePreview {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"RemovePreview", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(access::require_author_or_admin(store, self.id, user)?.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let MessageToChange { block, mut notes, .. } =
            access::require_author_or_admin(context.store, self.id, context.user)?;
        if !notes.contains(&Note::NoPreview) {
            remove(context.store, self.id, &mut notes);
            notes.push(Note::NoPreview);
            notes::put(context.store, &block.channel, self.id, notes);
            context.emit(Change::PreviewChanged { channel: block.channel.clone(), id: self.id });
        }
        Ok(ChangedMessage { block, id: self.id, starred_by: None })
    }
}

/// The picture of a message's preview.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadPreviewPicture {
    pub id: Timestamp,
}

impl Read for ReadPreviewPicture {
    type Output = Picture;

    const COST: Cost = Cost::Page;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Picture, Failure> {
        reader.require_message(store, self.id)?;
        Ok(store.read(&picture_key(self.id))?.ok_or(Refusal::MessageNotFound(self.id))?)
    }
}

/// The work that new posts cause.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PostWork {
    pub has_previews: bool,
    /// `None` if nobody has ever had keywords.
    pub keywords_changed_at: Option<Timestamp>,
}

/// For the job `JobName::Posts`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadPostWork;

impl Read for ReadPostWork {
    type Output = PostWork;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<PostWork, Failure> {
        Ok(PostWork { has_previews: team::has_previews(store)?, keywords_changed_at: keywords::changed_at(store)? })
    }
}

#[cfg(test)]
pub(crate) mod tests;
