//! Throws a thief out of an account, suspends all that the thief may have opened with it, and takes back the powers that
//! the thief has granted: admin roles, receivers of rings, and pauses of alert sources.
//!
//! One operation does all of it, so the thief cannot open another account in between. The suspended accounts lose their
//! credentials at once. So none of these can return, by whichever way an account is resumed.

use crate::accounts::audit::{self, AuditEntry};
use crate::accounts::ops::{CreatePasswordLink, set_admin};
use crate::accounts::suspension::{self, SuspensionReason};
use crate::leavers::stolen::{self, ResetStolen};
use crate::leavers::suspend;
use crate::provisioning::withheld;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::timers::AccountNotice;
use crate::types::audit::AccountChange;
use crate::types::ids::TokenId;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::on_call::OnCallAct;
use crate::types::people::PeopleAct;
use crate::types::sign_in::SignInAct;
use crate::types::time::Timestamp;
use crate::{accounts, later, on_call, sign_in};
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

/// The account that this change lets its maker, or an accomplice, use.
fn opened_account(change: &AccountChange) -> Option<&UserName> {
    let opens = matches!(
        change,
        AccountChange::Added { .. }
            | AccountChange::Linked { .. }
            | AccountChange::RoleChanged { is_admin: true, .. }
            | AccountChange::AppAdded { .. }
            | AccountChange::AppChanged { .. }
            | AccountChange::People { act: PeopleAct::Enabled | PeopleAct::BroughtBack, .. }
            | AccountChange::SignIn { act: SignInAct::Connected, .. }
    );
    if opens { change.user() } else { None }
}

/// The accounts and tokens that a thief may hold beside the stolen account.
#[derive(Default)]
struct Opened {
    accounts: BTreeSet<UserName>,
    tokens: Vec<(UserName, TokenId)>,
    /// Whether the thief has made the team's present join link.
    has_join_link: bool,
    admins: BTreeSet<UserName>,
    /// The settings of on call whose present values the thief has chosen.
    ring_settings: BTreeSet<Label>,
    has_paused_source: bool,
}

impl Opened {
    /// An account's acts count from the entry that opened it. `spared` are the accounts that cannot be opened.
    fn find(entries: &[AuditEntry], stolen: &UserName, spared: &[&UserName]) -> Self {
        let mut opened = Self::default();
        for AuditEntry { by, change, .. } in entries {
            let is_by_thief = by == stolen || opened.accounts.contains(by);
            let has_joined = matches!(change, AccountChange::Added { user, .. } if user == by);

            opened.note_grant(change, is_by_thief);
            if is_by_thief && let AccountChange::TokenCreated { user, id, .. } = change {
                opened.tokens.push((user.clone(), *id));
            } else if (is_by_thief || (has_joined && opened.has_join_link))
                && let Some(user) = opened_account(change)
                && user != stolen
                && !spared.contains(&user)
            {
                opened.accounts.insert(user.clone());
            }
        }
        opened
    }

    /// A later change by somebody else replaces the thief's.
    fn note_grant(&mut self, change: &AccountChange, is_by_thief: bool) {
        match change {
            AccountChange::JoinLinkSet { is_on } => self.has_join_link = *is_on && is_by_thief,
            AccountChange::Added { user, is_admin } | AccountChange::RoleChanged { user, is_admin } => {
                set_membership(&mut self.admins, user, *is_admin && is_by_thief);
            }
            AccountChange::OnCall { act: OnCallAct::SettingChanged, name: Some(name), .. } => {
                set_membership(&mut self.ring_settings, name, is_by_thief);
            }
            AccountChange::OnCall { act: OnCallAct::SourcePaused, .. } => self.has_paused_source |= is_by_thief,
            _ => {}
        }
    }

    fn take_back_grants(&self, context: &mut Context<'_, '_, '_>, stolen: &UserName) -> Result<(), Failure> {
        for user in self.admins.intersection(&self.accounts) {
            if accounts::find(context.store, user)?.is_some_and(|account| account.is_admin) {
                set_admin(context, user, false)?;
            }
        }

        if on_call::ops::remove_receivers(context, &self.ring_settings)? {
            AccountNotice::RingSettingsRemoved(stolen.clone()).tell_admins(context.store);
        }
        if self.has_paused_source {
            on_call::ops::resume_all_sources(context)?;
        }
        Ok(())
    }
}

fn set_membership<T: Clone + Ord>(set: &mut BTreeSet<T>, item: &T, is_member: bool) {
    if is_member {
        set.insert(item.clone());
    } else {
        set.remove(item);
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
        let opened = Opened::find(&entries_since(context.store, self.since)?, stolen, &spared);

        opened.take_back_grants(context, stolen)?;
        for user in &opened.accounts {
            if accounts::find(context.store, user)?.is_some() && !suspension::is_removed(context.store, user)? {
                suspend_account(context, user, stolen)?;
            }
        }
        for (user, id) in opened.tokens {
            if user != *stolen && suspension::settle_token(context.store, &user, id, Some(stolen))? {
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
