//! Begins a session with a passkey, and ends the short session of an outage.

use super::{Keyring, PasskeyUse};
use crate::access::ops::CreateToken;
use crate::accounts::{self, attributes, audit};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::sign_in;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::overlay::{Overlay, encode};
use crate::timers::{Task, Timer};
use crate::types::audit::AccountChange;
use crate::types::caller::{TokenHash, TokenKind};
use crate::types::ids::{PasskeyId, TokenId};
use crate::types::names::{ChannelName, UserName};
use crate::types::passkeys::PasskeyRefusal;
use crate::types::sign_in::SignInAct;
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const HOUR_US: u64 = 3_600 * 1_000_000;
/// Nobody can ask the provider during its outage, so its last word counts for this time.
const SIGN_ON_LIFE_US: u64 = 30 * 24 * HOUR_US;
const OUTAGE_SESSION_US: u64 = 12 * HOUR_US;

tagged! {
    /// A signature that a gateway has checked.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct PasskeyAssertion;
    Passkey(passkey: PasskeyId),
    /// Identifies the challenge. It is also the gateways' time, to within 5 minutes.
    ChallengedAt(challenged_at: Timestamp),
    /// For the new session.
    Token(token: TokenHash),
    Counter(counter: u32) = 0,
    IsSynced(is_synced: bool) = false,
    IsProviderDown(is_provider_down: bool) = false,
}

/// Uses a challenge up, and begins the caller's session. The timestamp of the operation becomes the session's id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct UsePasskey {
    /// Boxed to keep `Action` small.
    pub assertion: Box<PasskeyAssertion>,
}

impl UsePasskey {
    /// The record afterwards. `ProviderUp` is the last refusal, so that a gateway asks the provider only if that decides.
    fn check(&self, store: &Overlay<'_>, user: &UserName, wall: Timestamp) -> Result<(Keyring, PasskeyUse), Failure> {
        let assertion = &*self.assertion;
        let mut keyring = Keyring::of(store, user)?;
        keyring.use_challenge(assertion.challenged_at)?;

        // The copies of a synced passkey share no counter.
        let passkey = keyring.find(assertion.passkey, PasskeyRefusal::Unknown)?;
        let known = &mut passkey.credential;
        let is_original = known.is_synced || known.counter == 0 || assertion.counter > known.counter;
        require(is_original, PasskeyRefusal::Copied.into())?;
        known.counter = assertion.counter;
        known.is_synced = assertion.is_synced;
        passkey.used_at = Some(wall);

        let works = PasskeyUse::of(store, user)?;
        require(works != PasskeyUse::Never, PasskeyRefusal::Off.into())?;
        if works == PasskeyUse::InOutage {
            let signed_on_at = attributes::of(store, user)?.signed_on_at;
            let is_recent = signed_on_at.is_some_and(|at| assertion.challenged_at.0.abs_diff(at.0) <= SIGN_ON_LIFE_US);
            require(is_recent, PasskeyRefusal::SignOnTooOld.into())?;
            require(assertion.is_provider_down, PasskeyRefusal::ProviderUp.into())?;
        }
        Ok((keyring, works))
    }
}

impl Operation for UsePasskey {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"UsePasskey", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Gateway
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.check(store, user, Timestamp::default()).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let user = context.user;
        let (keyring, works) = self.check(context.store, user, context.wall)?;
        keyring.put(context.store);

        // The gateway's report of the sign-in replaces the last entry of this operation, so that must be the token's.
        let is_in_outage = works == PasskeyUse::InOutage;
        let act = if is_in_outage { SignInAct::PasskeyUsedInOutage } else { SignInAct::PasskeyUsed };
        sign_in::record(context, Some(user), act)?;

        let session =
            CreateToken { user: user.clone(), token: self.assertion.token.into(), kind: TokenKind::Browser.into() };
        session.put(context)?;

        if is_in_outage {
            // A recent session could create tokens and links, which would outlast it.
            context.store.put(keys::session_start(user, TokenId(context.at)), encode(&Timestamp(0)));
            let due_at = Timestamp(context.wall.0.saturating_add(OUTAGE_SESSION_US));
            Timer { due_at, task: Task::EndSession(user.clone(), TokenId(context.at)) }.start(context.store);
        }
        Ok(context.done())
    }
}

/// Runs when the timer of the session `id` fires. Later grants end, too, unless the provider has let the person in since.
pub(crate) fn end(context: &mut Context<'_, '_, '_>, user: &UserName, id: TokenId) -> Result<(), Failure> {
    let is_confirmed = attributes::of(context.store, user)?.signed_on_at > Some(id.0);

    for token in accounts::tokens(context.store, user)? {
        let is_later_grant = matches!(token.kind, TokenKind::Assistant(_)) && token.id > id;
        if token.id == id || (is_later_grant && !is_confirmed) {
            accounts::revoke(context.store, user, token.id)?;
            audit::add_and_emit(context, AccountChange::TokenRevoked { user: user.clone(), id: token.id })?;
        }
    }
    Ok(())
}
