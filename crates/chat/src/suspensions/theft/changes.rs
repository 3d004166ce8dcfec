//! Sorts the changes that a thief has made by what the reset of the stolen account does about them.
//!
//! Each kind of entry in the audit log declares its [`Remedy`], so a new kind does not compile without one.

use crate::accounts::audit::AuditEntry;
use crate::on_call;
use crate::types::audit::{AccountChange, Act};
use crate::types::ids::TokenId;
use crate::types::names::{Label, UserName};
use crate::types::on_call::OnCallAct;
use crate::types::people::{PeopleAct, Reach};
use crate::types::sign_in::SignInAct;
use std::collections::{BTreeMap, BTreeSet};

/// A power that would outlast the thief. They are taken back in this order, so that the members of a group lose its role
/// without leaving it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Grant {
    /// The group with this key makes its members admins.
    AdminGroup(UserName),
    Admin(UserName),
    /// A guest or a limited app sees all public channels.
    WholeTeam(UserName),
    JoinLink,
    /// This setting sends rings to an outside service, which can also acknowledge alerts.
    RingReceiver(Label),
    /// The key of a team's group, and the name of its source.
    SourcePause(UserName, Label),
}

impl Grant {
    fn holder(&self) -> Option<&UserName> {
        match self {
            Self::Admin(user) | Self::WholeTeam(user) => Some(user),
            Self::AdminGroup(_) | Self::JoinLink | Self::RingReceiver(_) | Self::SourcePause(..) => None,
        }
    }
}

enum Remedy<'a> {
    /// The thief or an accomplice may use this account now.
    Suspend(&'a UserName),
    SuspendToken(&'a UserName, TokenId),
    /// Also suspends the account that holds the grant.
    TakeBack(Grant),
    /// The former value is not stored, so the admins must look at the change.
    Review,
    /// The change gives and takes nothing that outlasts the reset.
    Nothing,
}

fn remedy(change: &AccountChange) -> Remedy<'_> {
    use AccountChange as Change;
    match change {
        Change::Added { user, is_admin: true } | Change::RoleChanged { user, is_admin: true } => {
            Remedy::TakeBack(Grant::Admin(user.clone()))
        }
        Change::JoinLinkSet { is_on: true } => Remedy::TakeBack(Grant::JoinLink),
        Change::Added { user, is_admin: false }
        | Change::Linked { user }
        | Change::EmailChanged { user }
        | Change::AppAdded { user }
        | Change::AppChanged { user } => Remedy::Suspend(user),
        Change::TokenCreated { user, id, .. } => Remedy::SuspendToken(user, *id),
        Change::Closed
        | Change::PasswordSet { .. }
        | Change::ResetRequested { .. }
        | Change::Reported(Act::SignIn { .. } | Act::SignInPause { .. }) => Remedy::Nothing,
        Change::Disabled { .. }
        | Change::TokenRevoked { .. }
        | Change::RoleChanged { is_admin: false, .. }
        | Change::JoinLinkSet { is_on: false }
        | Change::MessageDeleted { .. }
        | Change::FileRemoved { .. }
        | Change::Admitted { .. }
        | Change::RetentionSet { .. }
        | Change::Channel { .. }
        | Change::AppRemoved { .. }
        | Change::WebhookSecretSet { .. }
        | Change::Reported(_) => Remedy::Review,
        Change::People { user, act } => of_people(user, *act),
        Change::SignIn { user, act } => of_sign_in(user.as_ref(), *act),
        Change::OnCall { team, act, name } => of_on_call(team.as_ref(), *act, name.as_ref()),
    }
}

fn of_people(user: &UserName, act: PeopleAct) -> Remedy<'_> {
    use PeopleAct as Act;
    match act {
        Act::ReachSet(Reach::Team) => Remedy::TakeBack(Grant::WholeTeam(user.clone())),
        Act::GroupMadeAdmins => Remedy::TakeBack(Grant::AdminGroup(user.clone())),
        Act::ReachSet(Reach::Guest) | Act::Enabled | Act::BroughtBack | Act::Confirmed => Remedy::Suspend(user),
        Act::RightsChanged => Remedy::Nothing,
        Act::ReachSet(Reach::Invited)
        | Act::GroupAdded
        | Act::GroupChanged
        | Act::GroupRemoved
        | Act::Suspended
        | Act::TokenSuspended
        | Act::NewcomerFound => Remedy::Review,
    }
}

fn of_sign_in(user: Option<&UserName>, act: SignInAct) -> Remedy<'_> {
    use SignInAct as Act;
    match act {
        Act::Connected => user.map_or(Remedy::Review, Remedy::Suspend),
        Act::FactorAdded
        | Act::CodesPaused
        | Act::RecoveryUsed
        | Act::RecoveryRenewed
        | Act::PasskeyAdded
        | Act::PasskeyUsed
        | Act::PasskeyUsedInOutage
        | Act::Paused
        | Act::Resumed => Remedy::Nothing,
        Act::ProviderSet
        | Act::ProviderRemoved
        | Act::Passwords(_)
        | Act::RequiresFactor(_)
        | Act::SsoPasskeys(_)
        | Act::FactorRemoved
        | Act::PasskeyRemoved
        | Act::PasskeysReset
        | Act::StolenReset => Remedy::Review,
    }
}

fn of_on_call(team: Option<&UserName>, act: OnCallAct, name: Option<&Label>) -> Remedy<'static> {
    use OnCallAct as Act;
    let grant = match act {
        Act::SettingChanged => name.filter(|name| on_call::ops::is_receiver(name)).cloned().map(Grant::RingReceiver),
        Act::SourcePaused => team.zip(name).map(|(team, name)| Grant::SourcePause(team.clone(), name.clone())),
        Act::TeamAdded
        | Act::TeamMoved
        | Act::TeamRemoved
        | Act::ScheduleChanged
        | Act::PolicyChanged
        | Act::SourceAdded
        | Act::SourceChanged
        | Act::SecretReplaced
        | Act::SourceResumed
        | Act::SourceRemoved => None,
    };
    grant.map_or(Remedy::Review, Remedy::TakeBack)
}

/// The changes of one account's thief, also those through the accounts that it has opened.
#[derive(Default)]
pub(super) struct ThiefsChanges {
    pub(super) accounts: BTreeSet<UserName>,
    pub(super) tokens: Vec<(UserName, TokenId)>,
    /// Each with the name of its action in the audit log.
    pub(super) grants: BTreeMap<Grant, &'static str>,
    /// The names of the actions that stay.
    pub(super) to_review: BTreeSet<&'static str>,
}

impl ThiefsChanges {
    /// An account's acts count from the entry that opened it. `spared` are the accounts that cannot be opened.
    pub(super) fn find(entries: &[AuditEntry], stolen: &UserName, spared: &[&UserName]) -> Self {
        let mut found = Self::default();
        for AuditEntry { by, change, .. } in entries {
            let has_joined = matches!(change, AccountChange::Added { user, .. } if user == by);
            let is_by_thief = by == stolen
                || found.accounts.contains(by)
                || (has_joined && found.grants.contains_key(&Grant::JoinLink));

            // The reset itself ends all that belongs to the stolen account.
            if is_by_thief && change.user() != Some(stolen) {
                found.add(change, spared);
            } else if let Remedy::TakeBack(grant) = remedy(change) {
                found.grants.remove(&grant); // Somebody else has granted it again.
            }
        }
        found
    }

    fn add(&mut self, change: &AccountChange, spared: &[&UserName]) {
        match remedy(change) {
            Remedy::Suspend(user) if !spared.contains(&user) => {
                self.accounts.insert(user.clone());
            }
            Remedy::TakeBack(grant) if grant.holder().is_none_or(|user| !spared.contains(&user)) => {
                // The team's own receiver is gone, whether the thief has replaced or removed it.
                if matches!(grant, Grant::RingReceiver(_)) {
                    self.to_review.insert(change.name());
                }
                self.accounts.extend(grant.holder().cloned());
                self.grants.insert(grant, change.name());
            }
            Remedy::SuspendToken(user, id) => self.tokens.push((user.clone(), id)),
            Remedy::Suspend(_) | Remedy::TakeBack(_) | Remedy::Review => {
                self.to_review.insert(change.name());
            }
            Remedy::Nothing => {}
        }
    }
}
