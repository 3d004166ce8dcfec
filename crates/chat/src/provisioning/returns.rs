//! Makes an account follow its listing, and opens a closed account again.
//!
//! The directory can close an account, but only an admin opens it. A directory may send a newcomer in a leaver's entry,
//! and whoever controls it could revive a stolen token.

use super::{Listing, address, find};
use crate::accounts::suspension::{self, SuspensionReason};
use crate::accounts::{self, audit};
use crate::groups::roles;
use crate::guests;
use crate::leavers::suspend;
use crate::request::context::Context;
use crate::sign_in::{identity, waiting};
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::timers::AccountNotice;
use crate::types::audit::AccountChange;
use crate::types::events::Change;
use crate::types::names::UserName;
use crate::types::people::{PeopleAct, PeopleRefusal};

impl Listing {
    /// Whether neither the directory, nor a block, nor a guest's date keeps the person out.
    pub(crate) fn admits(&self, store: &Overlay<'_>) -> Result<bool> {
        Ok(self.person.is_active && !self.is_blocked && !guests::has_ended(store, &self.user)?)
    }

    /// A closed account keeps its name, so that an admin can compare it with the name in the directory.
    pub(super) fn follow(&self, context: &mut Context<'_, '_, '_>) -> Result<(), Failure> {
        let user = &self.user;
        if !self.admits(context.store)? {
            return suspend::begin(context, user, SuspensionReason::Directory);
        }
        if accounts::find_active(context.store, user)?.is_some() {
            return self.copy_profile(context);
        }

        if is_blank(context.store, user)? {
            resume(context, user, PeopleAct::Enabled)
        } else {
            AccountNotice::PeopleWait.notify_admins(context.store);
            Ok(())
        }
    }

    fn copy_profile(&self, context: &mut Context<'_, '_, '_>) -> Result<(), Failure> {
        let user = &self.user;
        let mut account = accounts::require_known(context.store, user)?;
        if self.person.name.is_some() && account.display_name != self.person.name {
            account.display_name.clone_from(&self.person.name);
            accounts::put(context.store, user, &account);
            context.emit(Change::UserChanged { user: user.clone() });
        }

        Ok(address::claim(context, self)?)
    }
}

/// Whether a closed account holds nothing of an earlier person, like that of a new hire before the first day.
fn is_blank(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(!suspension::exists(store, user)?
        && accounts::find_account(store, user)?.is_some_and(|account| !account.was_used())
        && !waiting::has_private_conversation(store, user)?)
}

/// An admin overrules neither the directory nor a guest's date.
pub(crate) fn require_resumable(store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    require(!guests::has_ended(store, user)?, PeopleRefusal::AccessEnded(user.clone()).into())?;
    let is_listed_as_inactive = find(store, user)?.is_some_and(|listing| !listing.person.is_active);
    require(!is_listed_as_inactive, PeopleRefusal::StillInactive(user.clone()).into())
}

/// Opens a suspended or removed account, and ends its block. Its groups and its listing may have changed meanwhile.
pub(crate) fn resume(context: &mut Context<'_, '_, '_>, user: &UserName, act: PeopleAct) -> Result<(), Failure> {
    suspend::reopen(context, user)?;
    audit::add_and_emit(context, AccountChange::People { user: user.clone(), act })?;

    if let Some(listing) = find(context.store, user)? {
        let listing = Listing { is_blocked: false, ..listing };
        listing.put(context.store)?;
        listing.reconcile(context)?;
        identity::set_suspended(context.store, user, false)?;
    }
    roles::give_all(context, user)?;
    roles::settle_admin(context, user)
}

/// Runs after an admin has ended a block. That answers the directory, so it leaves the suspension of a theft.
pub(super) fn follow_unblock(context: &mut Context<'_, '_, '_>, listing: &Listing) -> Result<(), Failure> {
    let user = &listing.user;
    let reasons = suspension::find(context.store, user)?.map(|record| record.reasons).unwrap_or_default();
    let is_stolen = reasons.iter().any(|reason| matches!(reason, SuspensionReason::Theft(_)));
    if listing.person.is_active && !is_stolen && accounts::find_active(context.store, user)?.is_none() {
        resume(context, user, PeopleAct::Enabled)?;
    }
    Ok(())
}
