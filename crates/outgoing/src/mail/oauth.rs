//! Gets the token for a sign-in with XOAUTH2, by the grant for client credentials (RFC 6749, section 4.4).

use crate::error::{OutgoingError, Step};
use crate::http::{Client, Method, Policy};
use crate::secret::Secret;
use lockstep_parse::json_guard;
use serde::{Deserialize, Serialize};
use std::time::{Duration, Instant};
use tokio::sync::Mutex;
use url::form_urlencoded::Serializer;

const ANSWER_BYTES_MAX: usize = 64 << 10;
/// A provider may omit the life of a token, or name an absurd one.
const LIFE_S_MAX: u64 = 3_600;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OAuthClient {
    /// The provider's token endpoint.
    pub url: String,
    pub id: String,
    pub secret: Secret,
    pub scope: String,
}

/// The last token, and the time at which half of its life is over.
#[derive(Default)]
pub(super) struct Token(Mutex<Option<(String, Instant)>>);

impl Token {
    pub async fn current(&self, client: &OAuthClient, policy: &Policy) -> Result<String, OutgoingError> {
        let mut kept = self.0.lock().await;
        if let Some((token, _)) = kept.as_ref().filter(|(_, renew_at)| Instant::now() < *renew_at) {
            return Ok(token.clone());
        }
        Ok(kept.insert(fetch(client, policy).await?).0.clone())
    }
}

async fn fetch(
    OAuthClient { url, id, secret, scope }: &OAuthClient,
    policy: &Policy,
) -> Result<(String, Instant), OutgoingError> {
    let fields =
        [("grant_type", "client_credentials"), ("client_id", id), ("client_secret", &secret.0), ("scope", scope)];
    let form = Serializer::new(String::new()).extend_pairs(fields).finish().into_bytes();
    let headers = [("content-type", "application/x-www-form-urlencoded")];
    let client = Client::new(policy.trusting(url).into());
    let answer = client.send((Method::POST, url), &headers, form, ANSWER_BYTES_MAX).await?;
    let json = json_guard::tree(&answer.text).unwrap_or_default();
    let Some(token) = json["access_token"].as_str() else {
        let said = json["error_description"].as_str().or(json["error"].as_str()).unwrap_or_default();
        let advice = "the provider issued no token for email; check the client's id, secret and scope";
        return Err(OutgoingError::new(&answer.host, Step::SignIn, format!("{advice} ({} {said})", answer.status)));
    };
    let life_s = json["expires_in"].as_u64().unwrap_or_default().min(LIFE_S_MAX);
    Ok((token.to_owned(), Instant::now() + Duration::from_secs(life_s / 2)))
}

#[cfg(test)]
mod tests;
