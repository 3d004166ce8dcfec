//! The people of the provider who wait for an admin's confirmation, because an email address can get a new owner.
//!
//! An address alone opens neither a removed account, nor an unused one that has private conversations.

use super::identity::{self, Visitor};
use crate::accounts::{self, suspension};
use crate::channels::conversations;
use crate::mail::addresses;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::timers::{AccountNotice, Task, Timer};
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use crate::types::sign_in::SignInRefusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// A person leaves the list after this time, until they try to sign in again.
const WAIT_US: u64 = 7 * 24 * 3_600 * 1_000_000;

#[derive(Serialize, Deserialize)]
struct Wait {
    visitor: Visitor,
    until: Timestamp,
}

fn timer(user: &UserName, due_at: Timestamp) -> Timer {
    Timer { due_at, task: Task::EndWait(user.clone()) }
}

/// The notices of the program's own bot do not count.
pub(crate) fn has_private_conversation(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    for channel in reach::conversations(store, user)? {
        if restrictions::is_private(store, &channel)?
            && !conversations::is_member(store, &channel, &UserName::own_bot())?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether nobody has used or confirmed the account, and it has private conversations, as after an import.
///
/// The company's directory has its own confirmation, when it first lists the account.
pub(crate) fn is_unconfirmed(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    let is_unused = accounts::find_account(store, user)?.is_some_and(|one| !one.was_used() && !one.is_disabled);
    Ok(is_unused
        && !store.has(&suspension::key("c", user))?
        && !store.has(&keys::listing(user))?
        && has_private_conversation(store, user)?)
}

/// Lets the first person with the account's address in.
pub(crate) fn confirm_in_advance(store: &mut Overlay<'_>, user: &UserName) {
    store.put(suspension::key("c", user), Vec::new());
}

/// The account that this person would get if an admin confirmed them.
pub(super) fn awaited_account(store: &Overlay<'_>, visitor: &Visitor) -> Result<Option<UserName>> {
    if visitor.voucher.is_some() || !visitor.is_verified {
        return Ok(None);
    }

    match Failure::separate_fatal(visitor.account(store))? {
        Ok(Some(user)) => Ok(is_unconfirmed(store, &user)?.then_some(user)),
        // The provider's id shows that a person is the removed one, so there is nothing to confirm.
        Err(Refusal::SignIn(SignInRefusal::Removed)) if identity::owner(store, &visitor.subject)?.is_none() => {
            let Some(address) = &visitor.address else { return Ok(None) };
            let Some(user) = addresses::former_owner(store, address)? else { return Ok(None) };
            Ok((suspension::is_removed(store, &user)? && !store.has(&keys::listing(&user))?).then_some(user))
        }
        Ok(None) | Err(_) => Ok(None),
    }
}

/// The person who waits for this account, unless they have got an account meanwhile.
pub(crate) fn visitor_of(store: &Overlay<'_>, user: &UserName) -> Result<Option<Visitor>> {
    let Some(Wait { visitor, .. }) = store.read(&suspension::key("w", user))? else { return Ok(None) };
    Ok((awaited_account(store, &visitor)?.as_ref() == Some(user)).then_some(visitor))
}

/// Returns whether somebody has waited for the account.
pub(crate) fn end_wait(store: &mut Overlay<'_>, user: &UserName) -> Result<bool> {
    let Some(wait) = store.read::<Wait>(&suspension::key("w", user))? else { return Ok(false) };
    timer(user, wait.until).cancel(store);
    store.delete(suspension::key("w", user));
    Ok(true)
}

/// Runs when the account is removed or erased.
pub(crate) fn forget(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    store.delete_if_present(suspension::key("c", user))?;
    end_wait(store, user).map(drop)
}

/// Puts a person whose `SignOn` was refused on the admins' list.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AwaitConfirmation {
    /// Boxed to keep `Action` small.
    pub visitor: Box<Visitor>,
}

impl AwaitConfirmation {
    fn account(&self, store: &Overlay<'_>) -> Result<UserName, Failure> {
        Ok(awaited_account(store, &self.visitor)?.ok_or(Refusal::SignIn(SignInRefusal::Removed))?)
    }
}

impl Operation for AwaitConfirmation {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"AwaitConfirmation", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.account(store).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let user = self.account(context.store)?;
        if !end_wait(context.store, &user)? {
            AccountNotice::PeopleWait.notify_admins(context.store);
        }

        let until = Timestamp(context.wall.0.saturating_add(WAIT_US));
        timer(&user, until).start(context.store);
        context.store.put(suspension::key("w", &user), encode(&Wait { visitor: (*self.visitor).clone(), until }));
        Ok(context.done())
    }
}
