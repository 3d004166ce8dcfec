//! Single sign-on, two-factor authentication, passkeys, and the team's rules for them.
//!
//! Not here: passwords (`passwords.rs`), and sessions (`session.rs`).

mod codes;
pub(super) mod gate;
pub mod passkeys;
mod second_factor;
pub mod sign_in_rules;
pub mod single_sign_on;

use lockstep_chat::{ReadSignIn, SignInState};
use lockstep_gateway::endpoint::{Context, Route};
use lockstep_gateway::error::ApiError;

/// Reads with the gateway's own rights.
pub(super) async fn state(context: &Context<'_>, read: ReadSignIn) -> Result<SignInState, ApiError> {
    Ok(*context.api.service.read_as_operator(read).await?)
}

/// Fails unless the caller has a valid session, or a token with all rights.
async fn own_state(context: &Context<'_>) -> Result<SignInState, ApiError> {
    Ok(*context.read_own(ReadSignIn::User(context.me()?)).await?)
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::of::<single_sign_on::Begin>(),
        Route::of::<single_sign_on::Finish>(),
        Route::of::<second_factor::Propose>(),
        Route::of::<second_factor::Add>(),
        Route::of::<second_factor::Remove>(),
        Route::of::<second_factor::Renew>(),
        Route::of::<second_factor::Reset>(),
        Route::of::<passkeys::own_passkeys::List>(),
        Route::of::<passkeys::own_passkeys::Rename>(),
        Route::of::<passkeys::own_passkeys::Remove>(),
        Route::of::<passkeys::own_passkeys::Reset>(),
        Route::of::<passkeys::new_passkey::Begin>(),
        Route::of::<passkeys::new_passkey::Finish>(),
        Route::of::<passkeys::passkey_sign_in::Begin>(),
        Route::of::<passkeys::passkey_sign_in::Finish>(),
        Route::of::<sign_in_rules::GetOwn>(),
        Route::of::<sign_in_rules::Change>(),
    ]
}
