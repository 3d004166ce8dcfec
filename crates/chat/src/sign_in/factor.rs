//! The second factor of an account: the secret of its one-time codes, its recovery codes, and its wrong tries.
//!
//! Every try is a write. So a code works once in the whole cluster, and parallel guesses cannot outrun the pause.

use super::{Concealed, ensure, key, record, rules};
use crate::accounts;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::caller::{TokenHash, TokenKind};
use crate::types::ids::TokenId;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use crate::types::sign_in::{SignInAct, SignInRefusal};
use serde::{Deserialize, Serialize};

/// This many wrong codes in a row begin the first pause. Each further one doubles it.
const WRONG_MAX: u32 = 5;
const PAUSE_MIN_S: u64 = 60;
const PAUSE_MAX_S: u64 = 24 * 3_600;

/// 160 bits, as RFC 4226 recommends.
pub type FactorSecret = Concealed<[u8; 20]>;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Factor {
    pub secret: FactorSecret,
    /// The hashes of the unused recovery codes.
    pub recovery: Vec<TokenHash>,
    /// The time step of the last accepted code.
    step: u64,
    /// The wrong codes since the last right one.
    wrong: u32,
    paused_until_s: u64,
}

impl Factor {
    pub fn new(secret: FactorSecret, step: u64, recovery: Vec<TokenHash>) -> Self {
        Self { secret, recovery, step, wrong: 0, paused_until_s: 0 }
    }

    fn accept(&mut self) {
        (self.wrong, self.paused_until_s) = (0, 0);
    }

    /// A pause refuses right and wrong codes alike, so that it reveals nothing to a guesser.
    fn try_code(&mut self, step: Option<u64>, now_s: u64) -> Result<Option<SignInAct>, Failure> {
        let seconds = self.paused_until_s.saturating_sub(now_s);
        // A far longer pause comes from a wrong clock.
        ensure(seconds == 0 || seconds > 2 * PAUSE_MAX_S, SignInRefusal::Paused { seconds })?;
        if let Some(step) = step {
            ensure(step > self.step, SignInRefusal::CodeUsed)?;
            self.step = step;
            self.accept();
            return Ok(None);
        }
        self.wrong = self.wrong.saturating_add(1);
        let Some(doublings) = self.wrong.checked_sub(WRONG_MAX) else { return Ok(None) };
        let pause_s = PAUSE_MIN_S.saturating_mul(2_u64.saturating_pow(doublings)).min(PAUSE_MAX_S);
        self.paused_until_s = now_s.saturating_add(pause_s);
        Ok(Some(SignInAct::CodesPaused))
    }
}

pub(crate) fn find(store: &Overlay<'_>, user: &UserName) -> Result<Option<Factor>> {
    store.read(&key("f", user.as_str()))
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum FactorChange {
    /// Ends the user's links and sessions, except the one with the id `kept`.
    Add { factor: Factor, kept: Option<TokenId> },
    /// `step` is the time step that a code fits, or `None` for a wrong code. `now_s` is the gateway's Unix time.
    Try { step: Option<u64>, now_s: u64 },
    /// Uses a recovery code up. Nobody can guess one, so it also works during a pause.
    Recover(TokenHash),
    /// Replaces all recovery codes.
    Renew(Vec<TokenHash>),
    /// Ends the user's sessions if the team requires a second factor.
    Remove,
    /// An admin removes the factor. This ends the user's sessions, because the lost device may have one.
    Reset,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeFactor {
    pub user: UserName,
    /// Boxed to keep `Action` small.
    pub change: Box<FactorChange>,
}

impl ChangeFactor {
    /// The factor afterwards, and the entry for the audit log.
    fn changed(&self, store: &Overlay<'_>) -> Result<(Option<Factor>, Option<SignInAct>), Failure> {
        accounts::require_active(store, &self.user)?;
        let Some(mut factor) = find(store, &self.user)? else {
            let FactorChange::Add { factor, .. } = &*self.change else {
                return Err(Refusal::SignIn(SignInRefusal::NoFactor).into());
            };
            return Ok((Some(factor.clone()), Some(SignInAct::FactorAdded)));
        };
        let act = match &*self.change {
            FactorChange::Add { .. } => return Err(Refusal::SignIn(SignInRefusal::HasFactor).into()),
            FactorChange::Remove | FactorChange::Reset => return Ok((None, Some(SignInAct::FactorRemoved))),
            FactorChange::Try { step, now_s } => factor.try_code(*step, *now_s)?,
            FactorChange::Recover(code) => {
                ensure(factor.recovery.contains(code), SignInRefusal::WrongRecovery)?;
                factor.recovery.retain(|other| other != code);
                factor.accept();
                Some(SignInAct::RecoveryUsed)
            }
            FactorChange::Renew(codes) => {
                factor.recovery.clone_from(codes);
                Some(SignInAct::RecoveryRenewed)
            }
        };
        Ok((Some(factor), act))
    }

    fn end_sessions(&self, store: &mut Overlay<'_>) -> Result<()> {
        let kept = match *self.change {
            FactorChange::Add { kept, .. } => kept,
            FactorChange::Reset => None,
            FactorChange::Remove if rules::stored(store)?.requires_factor => None,
            FactorChange::Remove | FactorChange::Try { .. } | FactorChange::Recover(_) | FactorChange::Renew(_) => {
                return Ok(());
            }
        };
        for token in accounts::tokens(store, &self.user)? {
            // A single sign-on that began with a link has already passed the question for a code.
            let is_outdated = token.kind == TokenKind::Link && matches!(*self.change, FactorChange::Add { .. });
            if (token.kind == TokenKind::Browser || is_outdated) && Some(token.id) != kept {
                accounts::revoke(store, &self.user, token.id)?;
            }
        }
        Ok(())
    }
}

impl Operation for ChangeFactor {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;
    const MAY_REVOKE_OWN_TOKEN: bool = true;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ChangeFactor", self)
    }

    fn right(&self) -> Right<'_> {
        if *self.change == FactorChange::Reset { Right::Admin } else { Right::Gateway }
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.changed(store).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let (factor, act) = self.changed(context.store)?;
        context.store.set(key("f", self.user.as_str()), factor.as_ref().map(encode));
        self.end_sessions(context.store)?;
        act.map_or(Ok(context.done()), |act| record(context, Some(&self.user), act))
    }
}
