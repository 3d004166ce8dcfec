//! The terms of guests, groups and the company's directory, with their refusals and audit entries.

use crate::types::codes::Code;
use crate::types::names::{ChannelName, UserName};
use serde::{Deserialize, Serialize};

/// The conversations and people that an account sees. `request/reach.rs` has the rule. Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Reach {
    /// All public channels, the account's own conversations, and all people.
    #[default]
    Team,
    /// An app that sees only the conversations to which it was invited.
    Invited,
    /// A person who sees only the conversations to which they were invited, and the people in these.
    Guest,
}

/// The origin of a person or a group. Only that source changes the record. Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Source {
    Admin,
    /// The claim of the provider of single sign-on.
    Provider,
    Scim,
    Ldap,
}

impl Source {
    /// A stable name for programs and keys.
    pub fn name(self) -> &'static str {
        match self {
            Self::Admin => "admin",
            Self::Provider => "sso",
            Self::Scim => "scim",
            Self::Ldap => "ldap",
        }
    }
}

/// Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum PeopleRefusal {
    #[error("this account is limited to the conversations to which it was invited; ask a member to do this")]
    Restricted,
    #[error("channel {0} is read-only, so only admins and apps post there; write in another channel")]
    ReadOnly(ChannelName),
    #[error("{0} is a guest, and a guest cannot be an admin; make this user a member first")]
    GuestAsAdmin(UserName),
    #[error("the access of the guest {0} has ended; set a later date first")]
    AccessEnded(UserName),
    #[error("{0} is a bot's account, and this is only for people; use a person's account")]
    NoPerson(UserName),
    #[error("{0} is a person's account, and this is only for bots; make the person a guest instead")]
    NoBot(UserName),
    #[error("the company's directory manages {0}; make this change there")]
    Managed(UserName),
    #[error("there is no group {0}")]
    GroupNotFound(UserName),
    #[error("a person or a group has or had the name {0}; choose another name")]
    HandleTaken(UserName),
    #[error("a team has at most 2,000 groups; remove a group first")]
    TooManyGroups,
    #[error("another record of the directory has this name or id; change that one, or choose another name")]
    Duplicate,
    #[error("a group has at most 20 former handles; choose one of those, or make a new group")]
    TooManyHandles,
    #[error("a group has at most 20 default channels; leave some out")]
    TooManyChannels,
    #[error("{0} is a guest, and a guest cannot be a bot; make this user a member first")]
    GuestAsBot(UserName),
    #[error("{0} has no withheld access, or it expired after a week; create a password link, and grant the role again")]
    NothingWithheld(UserName),
    #[error("{0} is still inactive; first activate this person in the company's directory")]
    StillInactive(UserName),
    #[error(
        "{0} signs in with an LDAP password; block {0} here, repeat this, change that password in LDAP, and unblock {0}"
    )]
    PasswordOfLdap(UserName),
    #[error("an account with this name exists, but its owner has not joined yet; ask an admin for your own link")]
    UnusedAccount,
    #[error(
        "{0} is suspended or removed; if this is the same person, bring the account back first, and otherwise choose \
         another username"
    )]
    Closed(UserName),
    #[error("{0} is neither suspended nor removed")]
    NotSuspended(UserName),
    #[error("nobody is waiting for the account {0}, and it needs no confirmation")]
    NobodyWaits(UserName),
}

impl PeopleRefusal {
    pub fn code(&self) -> Code {
        match self {
            Self::Restricted => Code::Restricted,
            Self::ReadOnly(_) => Code::ChannelReadOnly,
            Self::GuestAsAdmin(_) | Self::AccessEnded(_) | Self::NoPerson(_) | Self::NoBot(_) | Self::GuestAsBot(_) => {
                Code::AccountState
            }
            Self::NothingWithheld(_) | Self::StillInactive(_) => Code::AccountState,
            Self::Closed(_) | Self::NotSuspended(_) | Self::NobodyWaits(_) => Code::AccountState,
            Self::Managed(_) | Self::PasswordOfLdap(_) => Code::ManagedByDirectory,
            Self::UnusedAccount => Code::UnusedAccount,
            Self::GroupNotFound(_) => Code::GroupNotFound,
            Self::HandleTaken(_) => Code::UserExists,
            Self::TooManyGroups | Self::Duplicate | Self::TooManyHandles | Self::TooManyChannels => Code::GroupConflict,
        }
    }
}

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PeopleAct {
    /// Also for a guest's new channels or new date.
    ReachSet(Reach),
    /// The directory has brought a removed person back, or an admin has ended a block.
    Enabled,
    /// Only gateways get it, as an event: the user's groups or conversations have changed.
    RightsChanged,
    GroupAdded,
    GroupChanged,
    GroupRemoved,
    /// An admin has resumed a suspended account, or has opened a removed one again.
    BroughtBack,
    Suspended,
    /// A token of the user is suspended, because somebody who knows it must no longer use it.
    TokenSuspended,
    /// An admin has confirmed that a person who waits, or who has the account's email address, is its owner.
    Confirmed,
    /// An admin has decided that the person who waited for the account is somebody else.
    NewcomerFound,
    /// The group now gives its members the admin role.
    GroupMadeAdmins,
}

impl PeopleAct {
    pub fn name(self) -> &'static str {
        match self {
            Self::ReachSet(Reach::Team) => "access_widened",
            Self::ReachSet(Reach::Invited) => "app_limited",
            Self::ReachSet(Reach::Guest) => "guest_set",
            Self::Enabled => "user_enabled",
            Self::RightsChanged => "rights_changed",
            Self::GroupAdded => "group_added",
            Self::GroupChanged | Self::GroupMadeAdmins => "group_changed",
            Self::GroupRemoved => "group_removed",
            Self::BroughtBack => "access_brought_back",
            Self::Suspended => "user_suspended",
            Self::TokenSuspended => "token_suspended",
            Self::Confirmed => "person_confirmed",
            Self::NewcomerFound => "person_not_confirmed",
        }
    }
}
