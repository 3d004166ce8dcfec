//! Erases one person: their messages, files, reactions, stars, votes and profile. `lockstep user erase` sends these operations.
//!
//! The handle stays with the disabled account, so that nobody inherits its conversations, and in the audit log. A removed
//! address stays, too, because it keeps single sign-on from giving the person a new account.

pub mod excerpt;

use crate::accounts::attributes::{self, AccountAttributes};
use crate::accounts::suspension;
use crate::files::uploads;
use crate::imports::records::{self, ImportedPerson};
use crate::leavers;
use crate::mail::addresses;
use crate::messages::ops::remove_content;
use crate::provisioning;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::blocks::{self, BlockRef};
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::{keys, notes};
use crate::types::events::Change;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{accounts, alerts, files, polls, push, reactions, sign_in, stars};
use serde::{Deserialize, Serialize};

pub use crate::messages::forwards::forward_in;

/// The most messages of one `EraseTraces`.
pub const TRACES_MAX: usize = 100;

/// An active user could go on writing, and would notice nothing. A directory would give its person a new account.
fn require_disabled(store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    provisioning::require_unmanaged(store, user, |listing| listing.person.is_active)?;
    require(accounts::require_known(store, user)?.is_disabled, Refusal::UserExists(user.clone()))
}

/// The messages in which a pair of the store names this user: as author, in a call or an alert, or for a star, a vote or a reaction.
pub fn traces_in(key: &[u8], value: &[u8], user: &UserName) -> Result<Vec<(ChannelName, Timestamp)>> {
    if let Some(channel) = keys::channel_of_block(key)? {
        let records = blocks::records(key, value).map(|found| Ok(found?.0)).collect::<Result<Vec<_>>>()?;
        let own = records.into_iter().filter(|(_, author, _)| *author == user.as_str());
        return Ok(own.map(|(id, ..)| (channel.clone(), id)).collect());
    }
    if let Some(message) = keys::message_of_notes(key)? {
        return Ok(Vec::from_iter(remove_from_notes(&mut decode::<Vec<Note>>(key, value)?, user).then_some(message)));
    }
    if let Some(message) = alerts::hooks::trace_in(key, value, user)? {
        return Ok(vec![message]);
    }
    if let Some(message) = polls::trace_in(key, user)? {
        return Ok(vec![message]);
    }
    let Some(message) = keys::message_of_user_list(key)? else { return Ok(Vec::new()) };
    Ok(Vec::from_iter(decode::<Vec<UserName>>(key, value)?.contains(user).then_some(message)))
}

fn remove_from_notes(notes: &mut [Note], user: &UserName) -> bool {
    notes.iter_mut().any(|note| {
        if let Note::Call(call) = note {
            call.remove(user)
        } else if let Note::Alert(alert) = note {
            alerts::hooks::erase_from_note(alert, user)
        } else if let Note::Poll(poll) = note {
            poll.remove_face(user)
        } else {
            false
        }
    })
}

/// Removes a user from some messages of one conversation. Own messages become placeholders without an author.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct EraseTraces {
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub traces: Box<Traces>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Traces {
    pub user: UserName,
    /// Only the first `TRACES_MAX` count. A message that has gone meanwhile is skipped, and one that has moved is followed.
    pub ids: Vec<Timestamp>,
}

impl Operation for EraseTraces {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    /// The work is in the stored messages, so they count with an assumed size.
    fn text_bytes(&self) -> usize {
        self.traces.ids.len() * 256
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"EraseTraces", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        require_disabled(store, &self.traces.user).map(|()| self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let Traces { user, ids } = &*self.traces;
        for &id in ids.iter().take(TRACES_MAX) {
            let moved = blocks::moved_to(context.store, id)?;
            let id = moved.unwrap_or(id);
            if let Some(block) = blocks::find_block(context.store, id)?
                && (block.channel == self.channel || moved.is_some())
            {
                erase_from(context, &block, id, user)?;
            }
        }
        Ok(context.done())
    }
}

fn erase_from(context: &mut Context<'_, '_, '_>, block: &BlockRef, id: Timestamp, user: &UserName) -> Result<()> {
    let message = (&block.channel, id);
    stars::set(context.store, message, user, false)?;
    let mut notes = notes::of(context.store, &block.channel, id)?;
    if remove_from_notes(&mut notes, user) {
        notes::put(context.store, &block.channel, id, notes.clone());
    }
    if notes::alert(&notes).is_some() {
        alerts::hooks::erase_from_timeline(context.store, id, user)?;
    }
    if notes::poll(&notes).is_some() {
        polls::erase_vote(context.store, message, user);
    }
    for reaction in reactions::all(context.store, message)?.iter().filter(|reaction| reaction.users.contains(user)) {
        if reactions::set(context.store, message, user, &reaction.name, false)?.is_some_and(|left| !left.has_any) {
            notes.retain(|note| *note != Note::HasReactions);
            notes::put(context.store, &block.channel, id, notes.clone());
        }
    }
    for list in [stars::user_list(message), reactions::user_list(message)] {
        list.anonymize(context.store, user)?;
    }
    if blocks::read_at(context.store, block, id)?.user == *user {
        if !notes::is_deleted(&notes) {
            remove_content(context, block, id, notes)?;
        }
        blocks::set_author(context.store, block, id, &UserName::anonymous())?;
    }
    Ok(())
}

/// Removes all that an account says about its person, and the uploads that no message has.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct EraseProfile {
    pub user: UserName,
}

impl Operation for EraseProfile {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"EraseProfile", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        require_disabled(store, &self.user).map(|()| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let user = &self.user;
        if suspension::exists(context.store, user)? {
            leavers::end_access(context, user)?;
        }

        let mut account = accounts::require_known(context.store, user)?;
        account.display_name = None;
        account.seen_at = None;
        account.is_admin = false;
        accounts::put(context.store, user, &account);
        addresses::set(context, user, None)?;
        let store = &mut *context.store;
        let known = attributes::of(store, user)?;
        known.picture.into_iter().for_each(|id| store.delete(keys::picture(id)));
        let kept =
            AccountAttributes { kind: known.kind, reach: known.reach, ends_at: known.ends_at, ..Default::default() };
        store.set(keys::account_attributes(user), (!kept.is_empty()).then(|| encode(&kept)));
        addresses::forget(store, user)?;
        sign_in::forget(store, user);
        provisioning::forget(store, user)?;
        push::put(store, user, &[]);
        uploads::own(store, user)?.into_iter().try_for_each(|(id, _)| files::remove(store, id))?;
        forget_imported(store, user)?;
        alerts::hooks::erase_from_round(store, user)?;
        context.emit(Change::UserChanged { user: user.clone() });
        Ok(context.done())
    }
}

/// The record itself stays, so that a later import finds the same account.
fn forget_imported(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    for (key, value) in store.pairs(&records::range(&["p"], None))? {
        let person: ImportedPerson = decode(&key, &value)?;
        if person.user == *user {
            store.put(key, encode(&ImportedPerson { name: None, email: None, former_email: None, ..person }));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;
