//! Resume an account, and decide whether the person who waits for an account is its owner.

use crate::accounts::{self, audit};
use crate::mail::addresses;
use crate::provisioning::{self, returns, withheld};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::sign_in::identity::Visitor;
use crate::sign_in::waiting;
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::types::audit::AccountChange;
use crate::types::feature::Feature;
use crate::types::names::{ChannelName, UserName};
use crate::types::people::{PeopleAct, PeopleRefusal};
use crate::{groups, leavers};
use serde::{Deserialize, Serialize};

/// Also returns what cluster version 13 has withheld.
fn bring_back(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<Done, Failure> {
    if accounts::find_active(context.store, user)?.is_some() {
        withheld::give_back(context, user)?;
        return audit::add_and_emit(context, AccountChange::People { user: user.clone(), act: PeopleAct::BroughtBack });
    }

    returns::resume(context, user, PeopleAct::BroughtBack)?;
    withheld::give_back(context, user)?;
    Ok(context.done())
}

/// Resumes a suspended account, or opens a removed one again, whatever the reasons were.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct BringBack {
    pub user: UserName,
}

impl Operation for BringBack {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"BringBack", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let user = &self.user;
        if accounts::require_known(store, user)?.is_disabled {
            returns::require_resumable(store, user)?;
        } else {
            require(withheld::exists(store, user)?, PeopleRefusal::NotSuspended(user.clone()).into())?;
        }
        Ok(ChannelName::accounts())
    }

    fn validate_in(&self, store: &Overlay<'_>, caller: &UserName, version: u16) -> Validated {
        if Feature::Suspensions.is_in(version) {
            self.validate(store, caller)
        } else {
            withheld::require_returnable(store, &self.user).map(|()| ChannelName::accounts())
        }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate_in(context.store, context.user, context.version)?;
        bring_back(context, &self.user)
    }
}

/// Decides about the person who waits for this account, or confirms an unused account's email address in advance.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ConfirmPerson {
    pub user: UserName,
    /// Otherwise the person is a newcomer, who then gets an account of their own.
    pub is_same_person: bool,
}

/// The person who wants the account.
enum Claimant {
    Listed,
    Visitor(Visitor),
    /// The first person who will come with its address.
    Future,
}

impl ConfirmPerson {
    fn claimant(&self, store: &Overlay<'_>) -> Result<Claimant, Failure> {
        let user = &self.user;
        let is_closed = accounts::require_known(store, user)?.is_disabled;
        if is_closed && self.is_same_person {
            returns::require_resumable(store, user)?;
        }

        if is_closed && provisioning::find(store, user)?.is_some_and(|listing| listing.person.is_active) {
            return Ok(Claimant::Listed);
        }
        if let Some(visitor) = waiting::visitor_of(store, user)? {
            return Ok(Claimant::Visitor(visitor));
        }
        let is_in_advance = self.is_same_person && waiting::is_unconfirmed(store, user)?;
        require(is_in_advance, PeopleRefusal::NobodyWaits(user.clone()).into()).map(|()| Claimant::Future)
    }

    fn hand_over(&self, context: &mut Context<'_, '_, '_>, claimant: Claimant) -> Result<(), Failure> {
        let user = &self.user;
        if accounts::find_active(context.store, user)?.is_none() {
            bring_back(context, user)?;
        }
        match claimant {
            Claimant::Listed => {}
            Claimant::Visitor(visitor) => visitor.take_account(context, user)?,
            Claimant::Future => waiting::confirm_in_advance(context.store, user),
        }
        Ok(())
    }

    /// The directory lists the newcomer anew, because the id of a user of SCIM is the username of the account.
    fn keep_apart(&self, context: &mut Context<'_, '_, '_>, claimant: Claimant) -> Result<(), Failure> {
        let user = &self.user;
        if let Claimant::Visitor(Visitor { address: Some(address), .. }) = claimant {
            return Ok(addresses::release(context, user, &address)?);
        }

        leavers::end_access(context, user)?;
        withheld::destroy(context.store, user)?;
        groups::leave(context, user, |_| true)?;
        Ok(provisioning::forget(context.store, user)?)
    }
}

impl Operation for ConfirmPerson {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ConfirmPerson", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.claimant(store).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let claimant = self.claimant(context.store)?;
        waiting::end_wait(context.store, &self.user)?;

        let act = if self.is_same_person {
            self.hand_over(context, claimant)?;
            PeopleAct::Confirmed
        } else {
            self.keep_apart(context, claimant)?;
            PeopleAct::NewcomerFound
        };
        audit::add_and_emit(context, AccountChange::People { user: self.user.clone(), act })
    }
}
