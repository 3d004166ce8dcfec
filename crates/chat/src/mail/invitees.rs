//! Shows an admin whether a person on a list of invitations has an account.

use super::addresses;
use crate::accounts::attributes::{AccountKind, Profile};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::names::{EmailAddress, UserName};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Invitee {
    New,
    /// Nobody has used the account. `owns_address` if the address is its confirmed one.
    Awaited {
        user: UserName,
        owns_address: bool,
    },
    Active(UserName),
    /// The account is disabled, or a disabled one had the address.
    Removed,
    /// The handle has an account, which may be another person's.
    Namesake,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadInvitee {
    pub user: UserName,
    /// Whether the handle was made from a name or an address. It then opens no existing account by itself.
    pub is_guessed: bool,
    pub address: Option<EmailAddress>,
}

impl Read for ReadInvitee {
    type Output = Invitee;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Invitee, Failure> {
        let owner = self.address.as_ref().map(|address| addresses::owner(store, address)).transpose()?.flatten();
        let named = if self.is_guessed { self.address.as_ref() } else { None };
        let invited = named.map(|address| addresses::invitee(store, address)).transpose()?.flatten();
        let user = owner.as_ref().or(invited.as_ref()).unwrap_or(&self.user);
        let Some(Profile { account, attributes }) = Profile::find(store, user)? else {
            let mark = self.address.as_ref().map(addresses::removed_key);
            return Ok(if mark.map_or(Ok(false), |mark| store.has(&mark))? { Invitee::Removed } else { Invitee::New });
        };
        let is_same = match &self.address {
            Some(_) if owner.is_some() || attributes.new_email == self.address => true,
            Some(_) if attributes.email.is_some() => false,
            Some(_) | None => !self.is_guessed,
        };
        Ok(if !is_same {
            Invitee::Namesake
        } else if account.is_disabled {
            Invitee::Removed
        } else if account.was_used() || attributes.kind == Some(AccountKind::Bot) {
            Invitee::Active(account.user)
        } else {
            Invitee::Awaited { user: account.user, owns_address: owner.is_some() }
        })
    }
}
