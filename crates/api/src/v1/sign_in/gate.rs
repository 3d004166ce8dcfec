//! The checks between a right password, or a password link, and a session.
//!
//! `session::begin` needs a `Pass`, so no endpoint can forget them.

use super::{codes, state};
use lockstep_actors::wall_clock::now_s;
use lockstep_chat::{
    ChangeFactor, Factor, FactorChange, FactorSecret, PasswordUse, Proof, ReadSignIn, SignInRefusal, SignInState,
    TokenId, UserName,
};
use lockstep_gateway::endpoint::Context;
use lockstep_gateway::error::ApiError;
use lockstep_protocol::operation::OperationError;

/// A try that loses against a parallel one is aborted. Its repetition gets the reason.
pub(super) async fn write(context: &Context<'_>, user: &UserName, change: FactorChange) -> Result<(), ApiError> {
    let change = ChangeFactor { user: user.clone(), change: change.into() };
    let write = async || context.write_as((user.clone(), Proof::Gateway), None, change.clone()).await.map(drop);
    match write().await {
        Err(ApiError::Operation { error: OperationError::Aborted, .. }) => write().await,
        written => written,
    }
}

/// Uses a code up, if the account uses two-factor authentication. The client learns the verdict only after the store
/// has it.
pub(super) async fn use_code(context: &Context<'_>, state: &SignInState, code: Option<&str>) -> Result<(), ApiError> {
    let (Some(account), Some(factor)) = (&state.account, &state.factor) else { return Ok(()) };
    let code = code.ok_or(SignInRefusal::CodeNeeded)?;
    let now_s = now_s();
    if let Some(hash) = codes::recovery_hash(code) {
        return write(context, &account.user, FactorChange::Recover(hash)).await;
    }
    let step = codes::step(&factor.secret, code, now_s);
    write(context, &account.user, FactorChange::Try { step, now_s }).await?;
    Ok(step.map(drop).ok_or(SignInRefusal::WrongCode)?)
}

/// A new secret, for which the user's app has given a right code.
pub struct Enrolment {
    secret: FactorSecret,
    step: u64,
}

impl Enrolment {
    pub(super) fn check(secret: &str, code: &str) -> Result<Self, ApiError> {
        let secret = codes::secret(secret)?;
        Ok(Self { step: codes::step(&secret, code, now_s()).ok_or(SignInRefusal::WrongCode)?, secret })
    }

    /// Returns the recovery codes. Only the session `kept` stays.
    pub(super) async fn store(
        &self,
        context: &Context<'_>,
        user: &UserName,
        kept: Option<TokenId>,
    ) -> Result<Vec<String>, ApiError> {
        let (codes, hashes) = codes::generate_recovery()?;
        let factor = Factor::new(self.secret.clone(), self.step, hashes);
        write(context, user, FactorChange::Add { factor, kept }).await.map(|()| codes)
    }
}

/// Comes before the check of a password, so that nobody can test passwords while they are off.
pub async fn require_passwords(context: &Context<'_>) -> Result<(), ApiError> {
    let is_off = state(context, ReadSignIn::Rules).await?.rules.passwords == PasswordUse::Off;
    if is_off { Err(SignInRefusal::PasswordsOff.into()) } else { Ok(()) }
}

/// The fields of a request for the second factor.
#[derive(Clone, Copy, Default)]
pub struct Offered<'a> {
    pub code: Option<&'a str>,
    pub secret: Option<&'a str>,
}

/// The reason why a password is enough now.
pub enum Pass {
    NoFactor,
    RightCode,
    NewFactor(Enrolment),
}

impl Pass {
    /// The caller has checked the user's password or link.
    pub async fn check(context: &Context<'_>, user: &UserName, offered: Offered<'_>) -> Result<Self, ApiError> {
        Self::of(context, ReadSignIn::User(user.clone()), offered).await
    }

    /// For a person without an account. The wanted username may be another user's, so only the team's rules count.
    pub async fn of_newcomer(context: &Context<'_>, offered: Offered<'_>) -> Result<Self, ApiError> {
        Self::of(context, ReadSignIn::Rules, offered).await
    }

    async fn of(context: &Context<'_>, read: ReadSignIn, offered: Offered<'_>) -> Result<Self, ApiError> {
        let state = state(context, read).await?;
        if !state.allows_password() {
            return Err(SignInRefusal::PasswordsOff.into());
        }
        if state.factor.is_some() {
            return use_code(context, &state, offered.code).await.map(|()| Self::RightCode);
        }
        if !state.rules.requires_factor {
            return Ok(Self::NoFactor);
        }
        let (secret, code) = offered.secret.zip(offered.code).ok_or(SignInRefusal::FactorNeeded)?;
        Enrolment::check(secret, code).map(Self::NewFactor)
    }

    /// Runs once the session exists, so that it cannot miss a factor or a rule that came meanwhile. Returns the
    /// recovery codes of a new factor.
    pub async fn finish(
        &self,
        context: &Context<'_>,
        user: &UserName,
        session: TokenId,
    ) -> Result<Option<Vec<String>>, ApiError> {
        match self {
            Self::NoFactor => Self::check(context, user, Offered::default()).await.map(|_| None),
            Self::RightCode => Ok(None),
            Self::NewFactor(new) => new.store(context, user, Some(session)).await.map(Some),
        }
    }
}
