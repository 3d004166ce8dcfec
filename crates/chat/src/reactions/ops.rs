//! React to a message.

use crate::channels::conversations;
use crate::reactions::{self, Update};
use crate::request::context::Context;
use crate::request::operation::{ChangedMessage, MessageToChange, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach::Reader;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::notes;
use crate::table::overlay::Overlay;
use crate::types::events::Change;
use crate::types::names::{Emoji, UserName};
use crate::types::notes::Note;
use crate::types::old_rule::OldRule;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Adds (`on`) or removes the caller's reaction to a message. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct React {
    pub id: Timestamp,
    pub name: Emoji,
    pub on: bool,
    /// Refuse the operation if it would change nothing. Slack's clients expect this.
    pub refuse_if_unchanged: bool,
}

impl React {
    fn check(&self, store: &Overlay<'_>, user: &UserName, has_quotas: bool) -> Result<MessageToChange, Failure> {
        let message = MessageToChange::find(store, self.id, user)?;
        require(!notes::is_deleted(&message.notes), Refusal::MessageDeleted(self.id))?;
        conversations::require_unarchived(store, &message.block.channel)?;
        let (target, name) = ((&message.block.channel, self.id), &self.name);
        if self.refuse_if_unchanged {
            require(reactions::has(store, target, user, name)? != self.on, Refusal::NothingToChange(self.id))?;
        }
        let has_space = !self.on || reactions::has_space_for(store, target, user, name, has_quotas)?;
        require(has_space, Refusal::TooManyReactions(self.id))?;
        Ok(message)
    }

    fn check_grant(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<(), Failure> {
        reader.require_message(store, self.id).map(drop)
    }
}

impl Operation for React {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Checked(Self::check_grant);
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        let kind = u8::from(self.on) + 2 * u8::from(self.refuse_if_unchanged);
        [&b"i"[..], &self.id.0.to_be_bytes(), &[kind], self.name.as_str().as_bytes()].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user, true)?.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let has_quotas = !context.replays(OldRule::NoUserQuotas);
        let MessageToChange { block, mut notes, .. } = self.check(context.store, context.user, has_quotas)?;
        let Self { id, ref name, on, .. } = *self;
        let update = reactions::set(context.store, (&block.channel, id), context.user, name, on)?;
        let Update { is_changed, has_any } = update.ok_or(Refusal::TooManyReactions(id))?;
        if is_changed {
            notes.retain(|note| *note != Note::HasReactions);
            notes.extend(has_any.then_some(Note::HasReactions));
            notes::put(context.store, &block.channel, id, notes);
            context.emit(Change::MessageReacted { channel: block.channel.clone(), id, name: name.clone(), on });
        }
        Ok(ChangedMessage { block, id, starred_by: None })
    }
}
