//! The people whom the company's directory lists, through SCIM or LDAP.
//!
//! A person is matched by the stable id, then by a confirmed address, and never by a name. The account then follows the
//! *listing*: its name and its address. An inactive person is suspended, and `returns.rs` has the way back. Even the last
//! admin loses access, because an operator can always make another one.
//!
//! | key, after `G` `listed` | value |
//! | --- | --- |
//! | `p`, user | the user's listing |
//! | `i` or `l`, source, hash | the user with this stable id, or with this login in lower case |
//! | `s`, source, hash, user | a further user with this id, whose own is made unique by a zero byte and a suffix |
//! | `b`, source, hash | the user with this stable id, who was blocked when the directory was turned off |
//! | `w`, source, hash | the user who waits for this address, which another account has |

mod address;
pub mod ops;
pub mod reads;
pub(crate) mod returns;
pub mod withheld;

use crate::accounts::attributes;
use crate::accounts::{self, audit};
use crate::groups::roles;
use crate::request::context::Context;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{self, compose};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::audit::AccountChange;
use crate::types::events::Change;
use crate::types::feature::Feature;
use crate::types::names::{EmailAddress, Label, UserName};
use crate::types::people::{PeopleAct, PeopleRefusal, Source};
use crate::{guests, leavers, sign_in};
use serde::{Deserialize, Serialize};

/// A person as the directory has them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Person {
    /// It never passes to another person. Empty if the source has none.
    pub id: String,
    /// The name with which the person signs in there.
    pub login: String,
    pub name: Option<Label>,
    pub address: Option<EmailAddress>,
    pub is_active: bool,
    /// Further data that the source wants back. Only gateways understand it.
    pub data: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    pub user: UserName,
    pub source: Source,
    pub person: Person,
    /// An admin has ended the access.
    pub is_blocked: bool,
}

fn index_key(kind: &str, source: Source, text: &str) -> Vec<u8> {
    [&compose(Family::Listing, &[kind, source.name()], None)[..], blake3::hash(text.as_bytes()).as_bytes()].concat()
}

fn id_key(source: Source, id: &str) -> Vec<u8> {
    index_key("i", source, id)
}

fn sharers_prefix(source: Source, id: &str) -> Vec<u8> {
    index_key("s", source, id)
}

fn blocked_key(source: Source, id: &str) -> Vec<u8> {
    index_key("b", source, id)
}

fn login_key(source: Source, login: &str) -> Vec<u8> {
    index_key("l", source, &login.to_lowercase())
}

pub(crate) fn find(store: &Overlay<'_>, user: &UserName) -> Result<Option<Listing>> {
    store.read(&keys::listing(user))
}

/// Refuses a change that only the directory may make. `is_decided` says whether the listing decides this matter.
pub(crate) fn require_unmanaged(
    store: &Overlay<'_>,
    user: &UserName,
    is_decided: impl Fn(&Listing) -> bool,
) -> Result<(), Failure> {
    require(!find(store, user)?.as_ref().is_some_and(is_decided), PeopleRefusal::Managed(user.clone()).into())
}

/// Runs after an admin's removal. The directory must not bring the person back.
pub(crate) fn block(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    find(store, user)?.map_or(Ok(()), |listing| Listing { is_blocked: true, ..listing }.put(store))
}

/// Runs after a password link, which enables an account before cluster version 14. A group may have made the person a guest meanwhile.
pub(crate) fn after_link(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    let Some(listing) = find(context.store, user)?.filter(|listing| listing.is_blocked) else { return Ok(()) };
    Listing { is_blocked: false, ..listing }.put(context.store)?;
    roles::give_all(context, user)
}

/// Removes the user's listing, if there is one. The account stays as it is.
pub(crate) fn forget(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    let Some(listing) = find(store, user)? else { return Ok(()) };
    for index in listing.index_keys().into_iter().chain(listing.sharer_key()) {
        // In LDAP, another person may have got the login since.
        if store.read::<UserName>(&index)?.as_ref() == Some(user) {
            store.delete(index);
        }
    }
    store.delete(keys::listing(user));
    Ok(())
}

impl Listing {
    fn index_keys(&self) -> Vec<Vec<u8>> {
        let id = (!self.person.id.is_empty()).then(|| id_key(self.source, &self.person.id));
        id.into_iter().chain([login_key(self.source, &self.person.login)]).collect()
    }

    /// `ChangePeople` adds this key, and `put` only keeps it.
    fn sharer_key(&self) -> Option<Vec<u8>> {
        let (shared, _) = self.person.id.split_once('\0')?;
        Some([sharers_prefix(self.source, shared).as_slice(), self.user.as_str().as_bytes()].concat())
    }

    fn put(&self, store: &mut Overlay<'_>) -> Result<()> {
        let mut indexes = self.index_keys();
        if let Some(key) = self.sharer_key()
            && store.has(&key)?
        {
            indexes.push(key);
        }

        forget(store, &self.user)?;
        indexes.into_iter().for_each(|index| store.put(index, encode(&self.user)));
        store.put(keys::listing(&self.user), encode(self));
        Ok(())
    }

    /// Makes the account agree with this listing.
    fn reconcile(&self, context: &mut Context<'_, '_, '_>) -> Result<(), Failure> {
        let former = attributes::of(context.store, &self.user)?.email;
        if context.has(Feature::Suspensions) {
            self.follow(context)?;
        } else {
            self.follow_in_version_13(context)?;
        }
        Ok(former.map_or(Ok(()), |former| address::pass_on(context, self.source, &former))?)
    }

    /// A deactivation removes the person, and a reactivation enables the account.
    fn follow_in_version_13(&self, context: &mut Context<'_, '_, '_>) -> Result<(), Failure> {
        let user = &self.user;
        let mut account = accounts::require_known(context.store, user)?;
        if self.person.name.is_some() && account.display_name != self.person.name {
            account.display_name.clone_from(&self.person.name);
            accounts::put(context.store, user, &account);
            context.emit(Change::UserChanged { user: user.clone() });
        }
        let has_access = self.person.is_active && !self.is_blocked && !guests::has_ended(context.store, user)?;
        match (has_access, account.is_disabled) {
            (false, false) => {
                if !self.person.is_active && !self.is_blocked {
                    withheld::keep(context, self.source, user)?;
                }
                return leavers::end_access(context, user).map(drop);
            }
            (false, true) => return Ok(()),
            (true, true) => {
                account.is_disabled = false;
                accounts::put(context.store, user, &account);
                audit::add_and_emit(context, AccountChange::People { user: user.clone(), act: PeopleAct::Enabled })?;
                context.emit(Change::UserChanged { user: user.clone() });
                sign_in::identity::set_suspended(context.store, user, false)?;
                roles::give_all(context, user)?;
            }
            (true, false) => {}
        }
        Ok(address::claim(context, self)?)
    }
}

#[cfg(test)]
mod tests;
