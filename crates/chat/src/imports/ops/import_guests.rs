//! Imports the people who are guests at the source.

use super::{IMPORT_ITEMS_MAX, ImportPeople};
use crate::imports::records::{self, ImportedPerson};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::names::UserName;
use crate::types::people::Reach;
use crate::{accounts, guests};
use serde::{Deserialize, Serialize};

/// Imports people, and makes them guests in the same step, so that none of them is a member for a moment.
///
/// That happens once for each account, so an admin can make it a member. An admin and an account in use stay as they are.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportGuests(pub ImportPeople);

fn make_guest(context: &mut Context<'_, '_, '_>, ImportedPerson { user, .. }: &ImportedPerson) -> Result<(), Failure> {
    let account = accounts::require_known(context.store, user)?.named(user.clone());
    let is_decided = context.store.has(&records::guest(user))? || reach::of(context.store, user)? != Reach::Team;
    context.store.put(records::guest(user), Vec::new());
    if is_decided || account.is_admin || account.was_used() || user.is_reserved() {
        return Ok(());
    }
    // An account that an admin has added is in the team's default channels.
    guests::demote(context, user, |store, channel| store.has(&records::listed(channel, user)))
}

impl Operation for ImportGuests {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.0.text_bytes()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ImportGuests", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, caller: &UserName) -> Validated {
        accounts::require_accounts(store)?;
        self.0.validate(store, caller)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        self.0.apply(context)?;
        self.0.people.iter().take(IMPORT_ITEMS_MAX).try_for_each(|person| make_guest(context, person))?;
        Ok(context.done())
    }
}
