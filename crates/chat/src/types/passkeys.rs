//! The public parts of a passkey, and the refusals of passkeys.

use crate::types::codes::Code;
use crate::types::names::UserName;
use crate::types::packed::Packed;
use crate::types::refusal::Refusal;
use crate::types::sign_in::SignInRefusal;
use crate::types::tagged::tagged;
use serde::{Deserialize, Serialize};

/// Finds the passkeys of an account. Gateways encrypt it into WebAuthn's user handle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PasskeyOwner(pub [u8; 32]);

impl PasskeyOwner {
    pub fn of(user: &UserName) -> Self {
        Self(blake3::derive_key("lockstep 2027-01 passkey owner", user.as_str().as_bytes()))
    }
}

/// A public key. Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum CredentialKey {
    /// An uncompressed point of P-256.
    Es256(Packed),
    Ed25519(Packed),
    /// Big-endian, without leading zeros.
    Rs256 {
        modulus: Packed,
        exponent: Packed,
    },
}

tagged! {
    /// The facts that an authenticator gives about a passkey.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct PasskeyCredential;
    Id(id: Packed),
    Key(key: CredentialKey),
    /// Stays 0 if the authenticator does not count its signatures.
    Counter(counter: u32) = 0,
    IsSynced(is_synced: bool) = false,
}

/// Sent between processes: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum PasskeyRefusal {
    #[error("passkeys need HTTPS and a host name; an operator sets both in `gateway.url`")]
    NoHost,
    #[error("only a browser session can add a passkey; sign in to the web app")]
    NoSession,
    #[error("this team does not allow passkeys for your account; sign in as usual, or ask an admin")]
    Off,
    #[error("this passkey belongs to no account here, or was removed; sign in another way")]
    Unknown,
    #[error("the response of this passkey is invalid; try again, or use another passkey")]
    Invalid,
    #[error("passkeys work only at the host names of this team and its machines; open the team's URL")]
    OtherSite,
    #[error("this passkey has not verified you; give the device a PIN, a fingerprint or a screen lock")]
    Unverified,
    #[error("the counter of this passkey went back, so it may be a copy; sign in another way, and remove it")]
    Copied,
    #[error("you have added this passkey already; use it to sign in")]
    Duplicate,
    #[error("this passkey request was already used, or is older than 5 minutes; begin again")]
    ChallengeEnded,
    #[error("your passkey works only while the provider is down, and it is reachable now; use single sign-on")]
    ProviderUp,
    #[error("your passkey needs a sign-in at the provider within the last 30 days; sign in there, or ask an admin")]
    SignOnTooOld,
    #[error("an account has at most 20 passkeys; remove one first")]
    TooMany,
    #[error("this account has no such passkey; it may be removed already")]
    NotFound,
}

impl PasskeyRefusal {
    pub fn code(self) -> Code {
        match self {
            Self::NoHost | Self::NoSession | Self::Off => Code::PasskeysOff,
            Self::Unknown | Self::Invalid | Self::OtherSite | Self::Unverified | Self::Copied | Self::Duplicate => {
                Code::WrongPasskey
            }
            Self::ChallengeEnded => Code::ChallengeEnded,
            Self::ProviderUp => Code::ProviderUp,
            Self::SignOnTooOld => Code::SignOnTooOld,
            Self::TooMany => Code::TooManyPasskeys,
            Self::NotFound => Code::PasskeyNotFound,
        }
    }
}

impl From<PasskeyRefusal> for Refusal {
    fn from(refusal: PasskeyRefusal) -> Self {
        Self::SignIn(SignInRefusal::Passkey(refusal))
    }
}
