//! WebAuthn's user handle. An authenticator stores it with a passkey, and names the account by it.
//!
//! It is an encrypted token, so it tells nobody the user's name, and differs between two teams on one host (section 14.6.1).
//! Passkeys from cluster version 12 have the bare `PasskeyOwner` instead.

use super::decode;
use data_encoding::BASE64URL_NOPAD as BASE64;
use lockstep_chat::{PasskeyOwner, PasskeyRefusal, UserName};
use lockstep_gateway::auth::token_cipher::EncryptedToken;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::state::ClientApi;
use serde::{Deserialize, Serialize};

/// Its encrypted token has 60 bytes, and a handle may have 64.
#[derive(Serialize, Deserialize)]
struct UserHandle(PasskeyOwner);

impl EncryptedToken for UserHandle {
    /// Authenticators keep these encrypted tokens, so neither this text nor the encoding may change.
    const PURPOSE: &str = "user handle of a passkey";
}

/// In base64url. It is stable, so that an authenticator replaces a removed passkey with the new one.
pub(super) async fn of(api: &ClientApi, user: &UserName) -> Result<String, ApiError> {
    api.service.lasting_token_cipher().await?.encrypt_stable(&UserHandle(PasskeyOwner::of(user)))
}

pub(super) async fn owner(api: &ClientApi, handle: &str) -> Result<PasskeyOwner, ApiError> {
    let bytes = decode("user_handle", handle)?;
    if let Ok(bare) = <[u8; 32]>::try_from(bytes.as_slice()) {
        return Ok(PasskeyOwner(bare));
    }

    let opened = api.open_lasting::<UserHandle>(&BASE64.encode(&bytes)).await?;
    Ok(opened.ok_or(PasskeyRefusal::Unknown)?.0)
}
