//! Checks an ID token, by section 3.1.3.7 of OpenID Connect Core. A token with additional audiences must name Lockstep
//! in `azp`.
//!
//! The library checks only the signature. Its own check parses all standard claims, so an unexpected type in an unused
//! claim would make the sign-in fail.

use super::{Claims, OpenId};
use data_encoding::BASE64URL_NOPAD;
use lockstep_parse::json_guard;
use openidconnect::core::{CoreJsonWebKey, CoreJwsSigningAlgorithm};
use openidconnect::{JsonWebKey, JwsSigningAlgorithm};
use serde::Deserialize;
use serde_json::Value;
use std::time::UNIX_EPOCH;

/// How far the provider's clock may be ahead.
const SKEW_S: f64 = 300.0;

#[derive(Deserialize)]
struct Header {
    alg: CoreJwsSigningAlgorithm,
    kid: Option<String>,
    /// Extensions that the reader must understand. We know none.
    crit: Option<Value>,
}

fn decode<T: for<'a> Deserialize<'a>>(part: &str) -> Option<T> {
    let json = String::from_utf8(BASE64URL_NOPAD.decode(part.as_bytes()).ok()?).ok()?;
    json_guard::check(&json).ok()?;
    serde_json::from_str(&json).ok()
}

fn require(is_fine: bool, cause: &'static str) -> Result<(), &'static str> {
    if is_fine { Ok(()) } else { Err(cause) }
}

impl OpenId {
    /// The error is the cause, for people. A refreshed token needs no nonce.
    pub(super) fn check(&self, token: &str, nonce: Option<&str>) -> Result<Claims, &'static str> {
        let malformed = "it is not a signed JWT; turn the encryption of tokens off";
        let (signed, signature) = token.rsplit_once('.').ok_or(malformed)?;
        let (header, payload) = signed.split_once('.').ok_or(malformed)?;
        let signature = BASE64URL_NOPAD.decode(signature.as_bytes()).map_err(|_| malformed)?;
        let claims = Claims(decode(payload).ok_or(malformed)?);
        self.check_signature(&decode(header).ok_or(malformed)?, signed, &signature)?;
        self.check_claims(&claims, nonce).map(|()| claims)
    }

    fn check_signature(&self, header: &Header, signed: &str, signature: &[u8]) -> Result<(), &'static str> {
        let is_listed = self.metadata.id_token_signing_alg_values_supported().contains(&header.alg);
        let is_known = is_listed && header.alg != CoreJwsSigningAlgorithm::None && header.crit.is_none();
        require(is_known, "its signature has an algorithm that the provider does not list")?;
        let fits = |key: &CoreJsonWebKey| key.verify_signature(&header.alg, signed.as_bytes(), signature).is_ok();
        let is_meant =
            |key: &&CoreJsonWebKey| header.kid.as_ref().is_none_or(|kid| key.key_id().is_some_and(|id| **id == *kid));
        // A published key must never serve as a shared secret.
        let is_right = match header.alg.uses_shared_secret() {
            true => fits(&CoreJsonWebKey::new_symmetric(self.client_secret.clone().into_bytes())),
            false => self.metadata.jwks().keys().iter().filter(is_meant).any(fits),
        };
        require(is_right, "its signature matches no key of the provider")
    }

    fn check_claims(&self, claims: &Claims, nonce: Option<&str>) -> Result<(), &'static str> {
        require(claims.text("iss") == Some(self.metadata.issuer().as_str()), "the claim `iss` names another issuer")?;
        require(
            claims.list("aud").any(|one| one == self.client_id),
            "the claim `aud` lacks our client id as an audience",
        )?;
        // Zitadel always adds the id of its project as a second audience.
        let is_ours = match claims.has("azp") {
            true => claims.text("azp") == Some(&self.client_id),
            false => claims.list("aud").all(|one| one == self.client_id),
        };
        require(is_ours, "it has a further audience, or a claim `azp`, and `azp` is not our client id")?;
        require(
            nonce.is_none() || claims.text("nonce") == nonce,
            "the claim `nonce` is missing, or belongs to another sign-in",
        )?;
        let now_s = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs_f64();
        let has_begun = !claims.has("nbf") || claims.seconds("nbf").is_some_and(|start_s| start_s <= now_s + SKEW_S);
        require(has_begun, "it is not valid yet by the claim `nbf`; check the clocks of both sides")?;
        let is_current = claims.seconds("exp").is_some_and(|end_s| now_s < end_s);
        require(is_current, "it has expired by the claim `exp`; check the clocks of both sides")?;
        require(claims.text("sub").is_some(), "it has no subject in the claim `sub`")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reserved_key_of_a_provider_starts_no_second_parser() {
        for (key, is_read) in [("plain", true), ("$serde_json::private::RawValue", false)] {
            let json = format!(r#"{{"a":{{"{key}":"1"}}}}"#);
            assert_eq!(decode::<Value>(&BASE64URL_NOPAD.encode(json.as_bytes())).is_some(), is_read);
            assert_eq!(Claims(serde_json::Map::new()).add(&json).is_some(), is_read);
        }
    }
}
