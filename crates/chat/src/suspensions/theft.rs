//! Locks a thief out of an account, suspends everything that the thief may have opened with it, revokes the privileges
//! that the thief has granted, and reports all other changes to the admins. `changes` sorts the audit log into these
//! kinds.
//!
//! One operation does all of it, so the thief cannot open another account in between. The suspended accounts lose their
//! credentials at once, so the credentials cannot return, however an account is resumed. `lockstep user unblock` does
//! not lift such a suspension. The stolen account's scheduled messages become drafts.
//!
//! An account or app counts as opened by the thief if the thief added it, created a link or token for it, changed its
//! email address or app settings, gave it guest channels, brought it back, confirmed it, or connected it to single
//! sign-on. The admin who reports the theft is never suspended, nor are Lockstep's bot and the account that all
//! webhooks share.

mod changes;

use self::changes::{Grant, ThiefsChanges};
use crate::accounts::audit::{self, AuditEntry};
use crate::accounts::ops::{CreatePasswordLink, set_admin};
use crate::accounts::suspension::{self, SuspensionReason};
use crate::accounts::{attributes, join_link};
use crate::channels::memberships;
use crate::leavers::stolen::{self, ResetStolen};
use crate::leavers::suspend;
use crate::provisioning::withheld;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::timers::AccountNotice;
use crate::types::audit::AccountChange;
use crate::types::names::{ChannelName, UserName};
use crate::types::people::{PeopleAct, Reach};
use crate::types::sign_in::SignInAct;
use crate::types::time::Timestamp;
use crate::{accounts, groups, guests, later, on_call, sign_in};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A wrong clock can misplace some entries of the audit log, so only this many older ones in a row end the search.
const OLDER_ENTRIES_MAX: usize = 1_000;

/// The entries of the audit log from this time on, the oldest first.
fn entries_since(store: &Overlay<'_>, since: Timestamp) -> Result<Vec<AuditEntry>> {
    let mut entries = Vec::new();
    let mut older = 0;
    for number in (1..=store.read::<u64>(keys::LAST_AUDIT_NUMBER)?.unwrap_or_default()).rev() {
        match store.read::<AuditEntry>(&keys::audit(number))? {
            Some(entry) if entry.at >= since => {
                older = 0;
                entries.push(entry);
            }
            Some(_) if older < OLDER_ENTRIES_MAX => older += 1,
            Some(_) | None => break,
        }
    }
    entries.reverse();
    Ok(entries)
}

/// Does nothing if the grant has ended already.
fn take_back(context: &mut Context<'_, '_, '_>, grant: &Grant, since: Timestamp) -> Result<(), Failure> {
    match grant {
        Grant::AdminGroup(group) => {
            groups::roles::forget_admin(context.store, context.user); // The caller stays an admin.
            groups::roles::end_admin_role(context, group)
        }
        Grant::Admin(user) => end_admin(context, user),
        Grant::WholeTeam(user) => limit_again(context, user, since),
        Grant::JoinLink => Ok(join_link::end(context)?),
        Grant::RingReceiver(name) => on_call::ops::remove_receiver(context, name),
        // The thief may have renamed the source.
        Grant::SourcePause(..) => on_call::ops::resume_all_sources(context),
    }
}

fn end_admin(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    // Such a group would give the role again when the account is resumed.
    groups::leave(context, user, |group| group.role == Some(groups::GroupRole::Admin))?;
    if accounts::find(context.store, user)?.is_some_and(|account| account.is_admin) {
        set_admin(context, user, false)?;
    }
    Ok(())
}

/// A guest keeps the channels from before the theft.
fn limit_again(context: &mut Context<'_, '_, '_>, user: &UserName, since: Timestamp) -> Result<(), Failure> {
    if accounts::find(context.store, user)?.is_none() || reach::of(context.store, user)? != Reach::Team {
        return Ok(());
    }
    if attributes::is_bot(context.store, user)? {
        return guests::set_reach(context, user, Reach::Invited, None).map(drop);
    }
    guests::demote(context, user, |store, channel| {
        Ok(memberships::joined_at(store, channel, user)?.is_some_and(|joined_at| joined_at < since))
    })
}

fn notify_admins(store: &mut Overlay<'_>, stolen: &UserName, changes: &ThiefsChanges) {
    let names = |actions: &BTreeSet<&str>| Vec::from_iter(actions.iter().map(|&name| name.to_owned()));
    if !changes.grants.is_empty() {
        let actions = names(&changes.grants.values().copied().collect());
        AccountNotice::TheftUndone(stolen.clone(), actions).notify_admins(store);
    }
    if !changes.to_review.is_empty() {
        AccountNotice::TheftToReview(stolen.clone(), names(&changes.to_review)).notify_admins(store);
    }
}

/// Ends what would act for the thief later.
fn end_traces(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    withheld::destroy(context.store, user)?;
    later::return_all_of_stolen(context, user)?;
    on_call::hooks::name_known_sources(context.store, user)?;
    on_call::hooks::follow_devices(context, user)
}

fn suspend_account(context: &mut Context<'_, '_, '_>, user: &UserName, stolen: &UserName) -> Result<(), Failure> {
    suspend::begin(context, user, SuspensionReason::Theft(stolen.clone()))?;
    stolen::end_credentials(context, user)?;
    end_traces(context, user)?;
    sign_in::record(context, Some(user), SignInAct::StolenReset).map(drop)
}

/// Like `ResetStolen`, and suspends what the account has opened since a time.
///
/// An account that is suspended or removed already stays so, and gets no link.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ResetStolenSince {
    /// Boxed to keep `Action` small.
    pub link: Box<CreatePasswordLink>,
    pub since: Timestamp,
}

impl Operation for ResetStolenSince {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;
    const MAY_REVOKE_OWN_TOKEN: bool = true;

    /// Omits the link and the time, which differ in a retry.
    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ResetStolenSince", &self.link.user)
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        accounts::require_known(store, &self.link.user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let stolen = &self.link.user;
        let is_active = !accounts::require_known(context.store, stolen)?.is_disabled;
        // The caller must be able to finish the work. All webhooks share one account, and are suspended singly.
        let spared = [context.user, &UserName::webhook(), &UserName::own_bot()];
        let changes = ThiefsChanges::find(&entries_since(context.store, self.since)?, stolen, &spared);

        notify_admins(context.store, stolen, &changes);
        changes.grants.keys().try_for_each(|grant| take_back(context, grant, self.since))?;
        for user in &changes.accounts {
            if accounts::find(context.store, user)?.is_some() && !suspension::is_removed(context.store, user)? {
                suspend_account(context, user, stolen)?;
            }
        }
        for (user, id) in changes.tokens {
            if suspension::settle_token(context.store, &user, id, Some(stolen))? {
                audit::add_and_emit(context, AccountChange::People { user, act: PeopleAct::TokenSuspended })?;
            }
        }

        if is_active {
            ResetStolen::carry_out(&self.link, context)?;
            end_traces(context, stolen)?;
        } else {
            suspend_account(context, stolen, stolen)?;
        }
        Ok(context.done())
    }
}
