//! Checks that the sender knows the webhook's secret. This holds for every format, or a forger would choose Slack's.

use super::{Host, header};
use crate::methods::refused::SlackError;
use actix_web::http::header::HeaderMap;
use data_encoding::{BASE64, HEXLOWER_PERMISSIVE};
use lockstep_chat::{Proof, ReadWebhookSecrets, TokenHash, TokenId};
use lockstep_gateway::state::ClientApi;
use ring::hmac;

const REFUSED: &str = "this webhook has a secret, and the request's signature is missing or wrong; \
    enter the same secret at the code host";

const HEX_HEADERS: [&str; 3] = ["x-hub-signature-256", "x-gitea-signature", "x-forgejo-signature"];

/// Whether the secret is worth a read. The primary itself refuses an unsigned post to a webhook that has a secret.
/// A host's ping posts nothing, but must tell of a missing signature.
pub fn is_check_due(headers: &HeaderMap) -> bool {
    let mut names = HEX_HEADERS.into_iter().chain(["x-gitlab-token", "webhook-signature"]);
    names.any(|name| headers.contains_key(name)) || Host::named_in(headers).is_some()
}

/// Returns the proof for the request's posts. The secret is not cached, so that a change holds at once.
///
/// GitHub signs a whole form, and Gitea only its JSON. `bodies` has both, and the caller must read only the second.
pub async fn check(
    api: &ClientApi,
    webhook: TokenId,
    hash: TokenHash,
    headers: &HeaderMap,
    bodies: [&[u8]; 2],
) -> Result<Proof, SlackError> {
    let secrets = api.service.read_as_operator(ReadWebhookSecrets { ids: vec![webhook] }).await?;
    let Some(Some(secret)) = secrets.first() else { return Ok(Proof::Token(hash)) };
    if !bodies.iter().any(|body| is_proven(secret.0.as_str(), headers, body)) {
        return Err(SlackError::because("invalid_signature", REFUSED));
    }
    Ok(Proof::Signed(hash))
}

pub(super) fn is_proven(secret: &str, headers: &HeaderMap, body: &[u8]) -> bool {
    headers.get("x-gitlab-token").is_some_and(|token| is_same(token.as_bytes(), secret.as_bytes()))
        || has_hex_signature(secret, headers, body) == Some(true)
        || has_standard_signature(secret, headers, body) == Some(true)
}

/// Hashes of BLAKE3 compare in constant time.
fn is_same(sent: &[u8], expected: &[u8]) -> bool {
    blake3::hash(sent) == blake3::hash(expected)
}

fn has_hex_signature(secret: &str, headers: &HeaderMap, body: &[u8]) -> Option<bool> {
    let sent = HEX_HEADERS.into_iter().find_map(|name| header(headers, name))?;
    let sent = HEXLOWER_PERMISSIVE.decode(sent.trim_start_matches("sha256=").as_bytes()).ok()?;
    Some(hmac::verify(&hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes()), body, &sent).is_ok())
}

/// GitLab's signing token. The time may be old: the signature covers the id, so a replay counts as a redelivery.
fn has_standard_signature(secret: &str, headers: &HeaderMap, body: &[u8]) -> Option<bool> {
    let key = BASE64.decode(secret.strip_prefix("whsec_")?.as_bytes()).ok()?;
    let mut signing = hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA256, &key));
    signing.update(format!("{}.{}.", header(headers, "webhook-id")?, header(headers, "webhook-timestamp")?).as_bytes());
    signing.update(body);

    let expected = format!("v1,{}", BASE64.encode(signing.sign().as_ref()));
    Some(header(headers, "webhook-signature")?.split(' ').any(|sent| is_same(sent.as_bytes(), expected.as_bytes())))
}
