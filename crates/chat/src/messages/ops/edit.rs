//! Edit or delete a message.
//!
//! A deleted message keeps its id, author and stars, because answers to repeated requests refer to them. Its text is
//! removed from the table at once. Logs and old files of the engine keep the text for longer.

use crate::accounts::audit;
use crate::channels::conversations;
use crate::inbox::arrivals;
use crate::inbox::mentions::Mentions;
use crate::messages::forwards;
use crate::request::context::Context;
use crate::request::operation::{ChangedMessage, MessageToChange, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::blocks::BlockRef;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, keys, notes};
use crate::threads::deleted;
use crate::types::agents::AgentRefusal;
use crate::types::audit::AccountChange;
use crate::types::events::Change;
use crate::types::extras::without_content;
use crate::types::model::MessageKey;
use crate::types::names::{Extras, Text, UserName};
use crate::types::notes::Note;
use crate::types::old_rule::OldRule;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{access, alerts, files, polls, previews, reactions};
use serde::{Deserialize, Serialize};

/// Only the author may edit a message. The primary logs this operation as a [`RichEdit`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct EditMessage {
    pub id: Timestamp,
    /// Boxed to keep `Action` small.
    pub text: Box<Text>,
    pub known_edit: KnownEdit,
    /// Boxed to keep `Action` small.
    pub extras: Box<ExtrasEdit>,
}

/// The last edit that the caller has seen. A later one causes a refusal. The log holds it as nested options.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "Option<Option<Timestamp>>", into = "Option<Option<Timestamp>>")]
pub enum KnownEdit {
    /// The edit has no precondition.
    Any,
    Never,
    At(Timestamp),
}

impl KnownEdit {
    /// The precondition that the message's last edit has this time. `None` stands for a message without an edit.
    pub fn of(edited_at: Option<Timestamp>) -> Self {
        edited_at.map_or(Self::Never, Self::At)
    }
}

impl From<Option<Option<Timestamp>>> for KnownEdit {
    fn from(logged: Option<Option<Timestamp>>) -> Self {
        logged.map_or(Self::Any, Self::of)
    }
}

impl From<KnownEdit> for Option<Option<Timestamp>> {
    fn from(known: KnownEdit) -> Self {
        match known {
            KnownEdit::Any => None,
            KnownEdit::Never => Some(None),
            KnownEdit::At(at) => Some(Some(at)),
        }
    }
}

/// The effect of an edit on the message's extras. The log holds it as nested options.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "Option<Option<Extras>>", into = "Option<Option<Extras>>")]
pub enum ExtrasEdit {
    /// The extras lose only their copy of the old text (`messages/extras.rs`).
    Keep,
    Remove,
    Set(Extras),
}

impl From<Option<Option<Extras>>> for ExtrasEdit {
    fn from(logged: Option<Option<Extras>>) -> Self {
        logged.map_or(Self::Keep, |extras| extras.map_or(Self::Remove, Self::Set))
    }
}

impl From<ExtrasEdit> for Option<Option<Extras>> {
    fn from(edit: ExtrasEdit) -> Self {
        match edit {
            ExtrasEdit::Keep => None,
            ExtrasEdit::Remove => Some(None),
            ExtrasEdit::Set(extras) => Some(Some(extras)),
        }
    }
}

impl ExtrasEdit {
    pub(crate) fn bytes(&self) -> usize {
        if let Self::Set(extras) = self { extras.as_str().len() } else { 0 }
    }

    /// The caller stores the notes.
    pub(crate) fn apply(&self, store: &mut Overlay<'_>, (channel, id): MessageKey<'_>, notes: &mut Vec<Note>) {
        let Some(extras) = Option::<Option<Extras>>::from(self.clone()) else { return };
        store.set(keys::extras(channel, id), extras.as_ref().map(|extras| extras.as_str().into()));
        notes.retain(|note| *note != Note::HasExtras);
        notes.extend(extras.map(|_| Note::HasExtras));
    }
}

impl EditMessage {
    /// An edit of only the text, without a precondition.
    pub fn new(id: Timestamp, text: Text) -> Self {
        Self { id, text: text.into(), known_edit: KnownEdit::Any, extras: ExtrasEdit::Keep.into() }
    }

    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<MessageToChange, Failure> {
        let message = MessageToChange::find(store, self.id, user)?;
        require(!notes::is_deleted(&message.notes), Refusal::MessageDeleted(self.id))?;
        require(message.author == *user, Refusal::NotAuthor(self.id))?;
        require(notes::growing(&message.notes).is_none(), AgentRefusal::StillGrowing(self.id).into())?;
        polls::require_no_votes(&message.notes)?;
        conversations::require_unarchived(store, &message.block.channel)?;
        conversations::check_read_only(store, &message.block.channel, user)?;
        let edited_at = notes::edited_at(&message.notes);
        require(
            [KnownEdit::Any, KnownEdit::of(edited_at)].contains(&self.known_edit),
            Refusal::EditedMeanwhile(self.id),
        )?;
        Ok(message)
    }

    /// Like `apply`, for an edit that another operation has built.
    pub(crate) fn rewrite(&self, context: &mut Context<'_, '_, '_>) -> Result<ChangedMessage, Failure> {
        let MessageToChange { block, mut notes, .. } = self.check(context.store, context.user)?;
        let channel = &block.channel;
        let id = self.id;
        blocks::set_text(context.store, &block, id, Some(&self.text))?;
        notes.retain(|note| !matches!(note, Note::EditedAt(_)));
        notes.push(Note::EditedAt(context.at));
        previews::follow_text(context.store, id, &mut notes, &self.text);
        let extras = match &*self.extras {
            ExtrasEdit::Keep if notes.contains(&Note::HasExtras) && !context.replays(OldRule::EditKeepsBlocks) => {
                &Some(without_content(context.store.text(&keys::extras(channel, id), Extras::new)?)).into()
            }
            extras => extras,
        };
        extras.apply(context.store, (channel, id), &mut notes);
        notes::put(context.store, channel, id, notes);
        context.emit(Change::MessageEdited { channel: channel.clone(), id });
        Ok(ChangedMessage { block, id, starred_by: None })
    }
}

impl Operation for EditMessage {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsText;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.text.as_str().len() + self.extras.bytes()
    }

    fn request_identity(&self) -> Vec<u8> {
        let options = encode(&(self.known_edit, &self.extras));
        [&b"x"[..], &self.id.0.to_be_bytes(), &options, self.text.as_str().as_bytes()].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        self.rewrite(context)
    }
}

/// An edit that also changes the mentions of the message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RichEdit {
    /// Boxed to keep `Action` small.
    pub edit: Box<EditMessage>,
    /// Added by the primary.
    pub mentions: Box<Mentions>,
}

impl Operation for RichEdit {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsText;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.edit.text_bytes()
    }

    fn request_identity(&self) -> Vec<u8> {
        self.edit.request_identity()
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.edit.validate(store, user)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let changed = self.edit.apply(context)?;
        arrivals::edited(context, (&changed.block.channel, changed.id), &self.mentions)?;
        Ok(changed)
    }
}

/// Removes the content of a message, and leaves a placeholder. Allowed for the author, and for admins who may read the
/// channel. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DeleteMessage {
    pub id: Timestamp,
}

impl Operation for DeleteMessage {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        [&b"z"[..], &self.id.0.to_be_bytes()].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(access::require_author_or_admin(store, self.id, user)?.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let MessageToChange { block, author, notes } =
            access::require_author_or_admin(context.store, self.id, context.user)?;
        let id = self.id;
        if !notes::is_deleted(&notes) {
            // An agent deletes its unfinished answer when its model fails.
            let item = notes::growing(&notes).and_then(|growing| growing.item);
            remove_content(context, &block, id, notes)?;
            if author == *context.user
                && let Some(item) = item
            {
                arrivals::set_handled(context, &author, item, false)?;
            }
            if author != *context.user {
                audit::add(context, AccountChange::MessageDeleted { user: author, id })?;
            }
        }
        Ok(ChangedMessage { block, id, starred_by: None })
    }
}

/// Leaves a placeholder of a message that is not deleted yet.
pub(crate) fn remove_content(
    context: &mut Context<'_, '_, '_>,
    block: &BlockRef,
    id: Timestamp,
    mut notes: Vec<Note>,
) -> Result<()> {
    let channel = &block.channel;
    alerts::hooks::stop_and_remove(context, &notes)?;
    polls::remove(context.store, (channel, id), &notes)?;
    blocks::set_text(context.store, block, id, None)?;
    notes::files(&notes).iter().try_for_each(|file| files::remove(context.store, file.id))?;
    context.store.delete(keys::extras(channel, id));
    previews::remove(context.store, id, &mut notes);
    if notes.contains(&Note::HasForward) {
        context.store.delete(forwards::key(id));
    }
    reactions::clear(context.store, (channel, id))?;
    let thread = notes::thread(&notes).map(|(thread, _)| thread);
    notes.retain(|note| !note.is_content() && !matches!(note, Note::EditedAt(_)));
    notes.push(Note::DeletedAt(context.at));
    notes::put(context.store, channel, id, notes.clone());
    deleted::adjust(context, channel, &notes, 1)?;
    arrivals::deleted(context.store, (channel, id), thread)?;
    context.emit(Change::MessageDeleted { channel: channel.clone(), id });
    Ok(())
}
