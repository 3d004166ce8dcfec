//! One-time codes (RFC 6238) and recovery codes: makes them, and reads what people type.

use data_encoding::BASE32_NOPAD;
use lockstep_chat::{Concealed, FactorSecret, Invalid, TokenHash};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::error::ApiError;

const RECOVERY_CODES: usize = 10;
/// 80 bits, so that neither guesses nor a stolen hash reveal a code.
const RECOVERY_BYTES: usize = 10;
const TYPED_CHARS_MAX: usize = 64;

/// Without the spaces and dashes that make a code readable.
fn plain(typed: &str) -> String {
    let signs = typed.chars().filter(|sign| !sign.is_whitespace() && *sign != '-');
    signs.take(TYPED_CHARS_MAX).map(|sign| sign.to_ascii_uppercase()).collect()
}

pub(super) fn generate_secret() -> Result<String, ApiError> {
    let secret: FactorSecret = Concealed(secrets::random()?);
    Ok(BASE32_NOPAD.encode(&secret.0))
}

pub(super) fn secret(text: &str) -> Result<FactorSecret, Invalid> {
    let bytes = BASE32_NOPAD.decode(plain(text).as_bytes()).ok().and_then(|bytes| bytes.try_into().ok());
    let reason = "must be 32 characters of Base32; take it from POST /v1/second-factor/secret";
    bytes.map(Concealed).ok_or_else(|| Invalid::new("factor_secret", reason))
}

/// The time step that a code fits: SHA-1, 6 digits and 30 s, which all apps support. Clocks may differ by one step.
pub(super) fn step(secret: &FactorSecret, typed: &str, now_s: u64) -> Option<u64> {
    totp_rs::Builder::new().with_secret(secret.0).with_skew(1).build().ok()?.check(&plain(typed), now_s)
}

/// `None` if the text has not the length of a recovery code.
pub(super) fn recovery_hash(typed: &str) -> Option<TokenHash> {
    let code = plain(typed);
    (code.len() == BASE32_NOPAD.encode_len(RECOVERY_BYTES)).then(|| secrets::hash(&code))
}

/// The codes for the user, and their hashes for the store.
pub(super) fn generate_recovery() -> Result<(Vec<String>, Vec<TokenHash>), ApiError> {
    let generate = |_| {
        let code = BASE32_NOPAD.encode(&secrets::random::<RECOVERY_BYTES>()?);
        let groups = Vec::from_iter(code.as_bytes().chunks(4).map(String::from_utf8_lossy));
        Ok((groups.join("-"), secrets::hash(&code)))
    };
    (0..RECOVERY_CODES).map(generate).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_code_of_rfc_6238_fits_its_step_and_the_two_beside_it() {
        let secret = Concealed(*b"12345678901234567890");
        let at = 1_111_111_109;
        let steps = [at - 60, at - 30, at, at + 30, at + 60].map(|now_s| step(&secret, " 081 804", now_s));
        assert_eq!(steps, [None, Some(at / 30), Some(at / 30), Some(at / 30), None]);
        assert_eq!(["", "81804", "0818040", "ééé"].map(|typed| step(&secret, typed, at)), [None; 4]);
    }
}
