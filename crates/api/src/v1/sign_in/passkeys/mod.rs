//! Passkeys. The browser keeps the encrypted challenge between the two steps of a ceremony.
//!
//! So any gateway finishes it, and a stranger's request stores nothing. The log lets each challenge work once.
//!
//! Not here: the people whose passkeys work (`lockstep_chat::passkeys`).

pub(super) mod new_passkey;
pub mod own_passkeys;
pub(super) mod passkey_sign_in;
mod user_handle;
mod webauthn;

use data_encoding::BASE64URL_NOPAD as BASE64;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Invalid, PasskeyRefusal, TokenId};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::auth::token_cipher::EncryptedToken;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::state::ClientApi;
use lockstep_net::forms::{origin, public_name};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use utoipa::ToSchema;
use webauthn::Ceremony;

const LIFE_MS: u64 = 5 * 60 * 1_000;
/// Enough for a chain of certificates, which some authenticators send unasked.
const FIELD_CHARS_MAX: usize = 16 << 10;

/// WebAuthn's id of the relying party. Browsers take no IP address, and plain HTTP only for localhost.
pub(crate) fn host(team_url: &str) -> Option<String> {
    let url = url::Url::parse(team_url).ok()?;
    let is_secure = url.scheme() == "https" || public_name(team_url).is_none();
    if is_secure { url.domain().map(str::to_owned) } else { None }
}

fn decode(field: &str, text: &str) -> Result<Vec<u8>, Invalid> {
    let invalid = || Invalid::new(field, "must be base64url of at most 16,384 characters");
    if text.len() > FIELD_CHARS_MAX {
        return Err(invalid());
    }
    BASE64.decode(text.trim_end_matches('=').as_bytes()).map_err(|_| invalid())
}

#[derive(Serialize, Deserialize)]
struct Challenge {
    random: [u8; 32],
    at: Timestamp,
    /// The session that may add a passkey. `None` for a sign-in.
    session: Option<TokenId>,
}

impl EncryptedToken for Challenge {
    const PURPOSE: &str = "challenge for a passkey";
}

impl Challenge {
    fn fits(&self, session: Option<TokenId>, now: Timestamp) -> bool {
        self.session == session && now.0.abs_diff(self.at.0) <= LIFE_MS * 1_000
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct PasskeyChallenge {
    /// For the second request. It works once, for 5 minutes, at any gateway.
    state: String,
    /// For `navigator.credentials`, in the JSON form of WebAuthn.
    #[schema(value_type = Object)]
    options: Value,
}

/// Adds a new challenge to the object `options`.
fn begin(api: &ClientApi, session: Option<TokenId>, mut options: Value) -> Result<PasskeyChallenge, ApiError> {
    let challenge = Challenge { random: secrets::random()?, at: now(), session };
    options["challenge"] = json!(BASE64.encode(&challenge.random));
    options["timeout"] = json!(LIFE_MS);
    Ok(PasskeyChallenge { state: api.token_cipher.encrypt(&challenge)?, options })
}

/// Also returns the time of the challenge.
fn resume(api: &ClientApi, session: Option<TokenId>, state: &str) -> Result<(Ceremony, Timestamp), PasskeyRefusal> {
    let host = host(&api.url).ok_or(PasskeyRefusal::NoHost)?;
    let challenge = api.token_cipher.open::<Challenge>(state).filter(|challenge| challenge.fits(session, now()));
    let challenge = challenge.ok_or(PasskeyRefusal::ChallengeEnded)?;

    // A page at the name of a machine talks only to that machine.
    let origins = [&*api.url].into_iter().chain(api.machine_url.as_deref()).filter_map(origin).collect();
    Ok((Ceremony { host, origins, challenge: BASE64.encode(&challenge.random) }, challenge.at))
}

#[cfg(test)]
mod tests;
