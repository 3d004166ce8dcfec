//! The refusals and the audit entries of single sign-on and of the second factor.

use crate::types::codes::Code;
use crate::types::names::UserName;
use crate::types::passkeys::PasskeyRefusal;
use serde::{Deserialize, Serialize};

/// The users who may sign in with a password. Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PasswordUse {
    #[default]
    On,
    Admins,
    Off,
}

impl PasswordUse {
    pub const ALL: [Self; 3] = [Self::On, Self::Admins, Self::Off];

    pub fn name(self) -> &'static str {
        match self {
            Self::On => "on",
            Self::Admins => "admins",
            Self::Off => "off",
        }
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|known| known.name() == name)
    }

    pub fn allows(self, is_admin: bool) -> bool {
        self == Self::On || (self == Self::Admins && is_admin)
    }
}

/// Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum SignInRefusal {
    #[error("this team has switched passwords off; use single sign-on")]
    PasswordsOff,
    #[error("this team has no single sign-on; an operator sets it up with `lockstep auth sso`")]
    NoProvider,
    #[error("you could not sign in without a password; first connect your account to the provider, in your settings")]
    NotConnected,
    #[error("you are in no domain or group that this team allows; use another account, or ask for an invitation")]
    NotAllowed,
    #[error("the provider has not verified your email address; verify it there, or ask an admin for an invitation")]
    Unverified,
    #[error("your account is suspended, or was removed from this team; ask an admin to bring it back")]
    Removed,
    #[error(
        "the account with your email address uses two-factor authentication; connect it in its settings, or ask an \
         admin for a link"
    )]
    Protected,
    #[error("the account with your email address belongs to another user of the provider; ask an admin for a link")]
    AddressTaken,
    #[error("you are already {0} in this team; sign in as {0}, or ask an admin to remove that account first")]
    OtherAccount(UserName),
    #[error("this sign-in began in another browser, at another URL, or over 15 minutes ago; begin again")]
    Stale,
    #[error("this needs a sign-in within the last 10 minutes; sign in again, and repeat it")]
    NotRecent,
    #[error("this account has a second factor; send a one-time code or a recovery code in the field `one_time_code`")]
    CodeNeeded,
    #[error(
        "this team requires two-factor authentication; set it up in the web app, or send `factor_secret` and \
         `one_time_code`"
    )]
    FactorNeeded,
    #[error("this code is wrong; check your device's clock, and type the current code")]
    WrongCode,
    #[error(
        "this recovery code is wrong or used; try another one, or ask an admin to reset your two-factor authentication"
    )]
    WrongRecovery,
    #[error("this code was used already; wait for the next one")]
    CodeUsed,
    #[error("too many codes were wrong; try again in {} min, or use a recovery code", seconds.div_ceil(60))]
    Paused { seconds: u64 },
    #[error("this account does not use two-factor authentication; its user can set it up in the settings")]
    NoFactor,
    #[error("this account already uses two-factor authentication; turn it off first")]
    HasFactor,
    #[error(
        "an account was created for your email address; open your invitation link, or connect the account in its \
         settings"
    )]
    Invited,
    #[error(
        "you are in no domain or group that this team allows; ask an admin to add you to one, or to invite you as a \
         guest"
    )]
    NoGuest,
    #[error("{0}")]
    Passkey(PasskeyRefusal),
    #[error(
        "an earlier account has your email address; an admin must confirm that it is yours, and then you can sign in"
    )]
    Unconfirmed,
    #[error("a token cannot create another token; create it in the web app, or with `lockstep token create`")]
    SessionNeeded,
    #[error("the single sign-on provider must confirm your account; sign in there, or ask an admin for a link")]
    ProviderNeeded,
}

impl SignInRefusal {
    pub fn code(&self) -> Code {
        match self {
            Self::PasswordsOff => Code::PasswordsOff,
            Self::ProviderNeeded => Code::SsoNeeded,
            Self::NoProvider | Self::NotConnected => Code::SsoOff,
            Self::NotAllowed
            | Self::Unverified
            | Self::Removed
            | Self::Protected
            | Self::Invited
            | Self::NoGuest
            | Self::AddressTaken
            | Self::OtherAccount(_)
            | Self::Unconfirmed
            | Self::Stale => Code::SsoRefused,
            Self::NotRecent | Self::SessionNeeded => Code::SignInNeeded,
            Self::CodeNeeded => Code::CodeNeeded,
            Self::FactorNeeded => Code::SecondFactorNeeded,
            Self::WrongCode | Self::WrongRecovery | Self::CodeUsed => Code::WrongCode,
            Self::Paused { .. } => Code::TooManyTries,
            Self::NoFactor | Self::HasFactor => Code::SecondFactorState,
            Self::Passkey(refusal) => refusal.code(),
        }
    }
}

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SignInAct {
    ProviderSet,
    ProviderRemoved,
    Passwords(PasswordUse),
    RequiresFactor(bool),
    Connected,
    FactorAdded,
    FactorRemoved,
    CodesPaused,
    RecoveryUsed,
    RecoveryRenewed,
    PasskeyAdded,
    PasskeyRemoved,
    PasskeysReset,
    PasskeyUsed,
    PasskeyUsedInOutage,
    SsoPasskeys(bool),
    StolenReset,
    Paused,
    Resumed,
}

impl SignInAct {
    pub fn name(self) -> &'static str {
        match self {
            Self::ProviderSet => "sso_set",
            Self::ProviderRemoved => "sso_removed",
            Self::Passwords(PasswordUse::On) => "passwords_on",
            Self::Passwords(PasswordUse::Admins) => "passwords_for_admins",
            Self::Passwords(PasswordUse::Off) => "passwords_off",
            Self::RequiresFactor(true) => "second_factor_required",
            Self::RequiresFactor(false) => "second_factor_optional",
            Self::Connected => "sso_connected",
            Self::FactorAdded => "second_factor_added",
            Self::FactorRemoved => "second_factor_removed",
            Self::CodesPaused => "second_factor_paused",
            Self::RecoveryUsed => "recovery_code_used",
            Self::RecoveryRenewed => "recovery_codes_renewed",
            Self::PasskeyAdded => "passkey_added",
            Self::PasskeyRemoved => "passkey_removed",
            Self::PasskeysReset => "passkeys_reset",
            Self::PasskeyUsed => "passkey_used",
            Self::PasskeyUsedInOutage => "passkey_used_in_outage",
            Self::SsoPasskeys(true) => "sso_passkeys_on",
            Self::SsoPasskeys(false) => "sso_passkeys_off",
            Self::Paused => "sso_paused",
            Self::Resumed => "sso_resumed",
            Self::StolenReset => "stolen_account_reset",
        }
    }
}
