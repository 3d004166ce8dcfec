//! The secrets of tokens and of password links.

use crate::error::ApiError;
use data_encoding::HEXLOWER;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{TokenHash, UserName, slack};
use lockstep_protocol::ids::Timestamp;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

/// Every token begins with this prefix. `/v1` ignores other text in `Authorization`, which may be meant for a proxy.
pub const TOKEN_PREFIX: &str = "lst_";
const TOKEN_BYTES: usize = 32;

/// Some programs for Slack refuse a token that does not begin as Slack's do.
pub fn without_slack_prefix(token: &str) -> &str {
    ["xoxb-", "xapp-", "xoxp-"].iter().find_map(|prefix| token.strip_prefix(prefix)).unwrap_or(token)
}

pub fn random<const BYTES: usize>() -> Result<[u8; BYTES], ApiError> {
    let mut bytes = [0; BYTES];
    getrandom::fill(&mut bytes).map_err(|_| ApiError::Internal("the system's random number generator failed"))?;
    Ok(bytes)
}

pub fn generate_token() -> Result<String, ApiError> {
    Ok(format!("{TOKEN_PREFIX}{}", HEXLOWER.encode(&random::<TOKEN_BYTES>()?)))
}

/// The secret of a password link ends with the time of its creation. The link's id does not show its age, because ids
/// stay ahead after a wrong clock. The stored hash covers the time, so nobody can change it.
pub fn generate_link_secret() -> Result<String, ApiError> {
    Ok(link_secret(&random()?, now()))
}

pub(super) fn link_secret(random: &[u8; TOKEN_BYTES], created_at: Timestamp) -> String {
    format!("{TOKEN_PREFIX}{}{:016x}", HEXLOWER.encode(random), created_at.0)
}

/// The time in the secret of a link. None for a link of version 0.2.0.
pub fn link_created_at(secret: &str) -> Option<Timestamp> {
    let time = secret.trim().get(TOKEN_PREFIX.len() + 2 * TOKEN_BYTES..)?;
    u64::from_str_radix(time, 16).ok().map(Timestamp)
}

/// The page on which a user sets a password. No server or proxy sees the part after `#`.
pub fn link(gateway_url: &str, user: &UserName, secret: &str) -> String {
    let handle = utf8_percent_encode(user.as_str(), NON_ALPHANUMERIC);
    format!("{}/invite#{handle}/{secret}", gateway_url.trim_end_matches('/'))
}

/// The address of a webhook, in Slack's form.
pub fn webhook_url(gateway_url: &str, user: &UserName, token: &str) -> String {
    let bot = slack::bot_id(user.as_str());
    let secret = token.trim_start_matches(TOKEN_PREFIX);
    format!("{}/services/{}/{bot}/{secret}", gateway_url.trim_end_matches('/'), slack::TEAM)
}

/// The cluster stores only this hash of a token.
pub fn hash(token: &str) -> TokenHash {
    TokenHash(*blake3::hash(token.trim().as_bytes()).as_bytes())
}
