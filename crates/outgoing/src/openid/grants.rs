//! Sends codes and refresh tokens to the provider's token endpoint.

use super::{ANSWER_BYTES_MAX, Attempt, Claims, OpenId};
use crate::error::{Next, OutgoingError};
use crate::http::Method;
use data_encoding::BASE64;
use lockstep_parse::json_guard;
use openidconnect::core::CoreClientAuthMethod;
use serde_json::Value;
use url::form_urlencoded;

/// The cluster stores one for each person. A longer one counts as none.
const REFRESH_TOKEN_BYTES_MAX: usize = 16 << 10;

/// The provider's answer to a refresh token.
pub enum Refreshed {
    Accepted {
        /// Replaces the old one, if the provider rotates them.
        refresh_token: Option<String>,
        /// `None` unless the provider has sent them as completely as at a sign-in, which it need not.
        claims: Option<Claims>,
    },
    /// The provider has answered with `invalid_grant`.
    Refused,
}

/// The response of the token endpoint.
pub(super) struct TokenResponse {
    status: u16,
    pub(super) json: Value,
}

impl TokenResponse {
    fn is_success(&self) -> bool {
        self.status == 200 && self.json.get("error").is_none()
    }

    /// Whether the provider works and accepts the client, but not the grant (RFC 6749, section 5.2).
    fn blames_grant(&self) -> bool {
        let is_of_client = self.json["error"] == "invalid_client" || self.json["error"] == "unauthorized_client";
        !is_of_client && self.status != 401 && self.status < 500
    }

    fn error_text(&self) -> String {
        let said = Vec::from_iter(["error", "error_description"].iter().filter_map(|name| self.json[name].as_str()));
        if said.is_empty() { format!("status {}", self.status) } else { said.join(": ") }
    }

    pub(super) fn refresh_token(&self) -> Option<String> {
        let token = self.json["refresh_token"].as_str()?;
        (1..=REFRESH_TOKEN_BYTES_MAX).contains(&token.len()).then(|| token.to_owned())
    }
}

fn form_encoded(text: &str) -> String {
    form_urlencoded::byte_serialize(text.as_bytes()).collect()
}

impl OpenId {
    /// `None` if the id and the secret go into the body. Some providers do not decode the header, as RFC 6749 asks.
    fn basic_header(&self) -> Option<String> {
        let methods = self.metadata.token_endpoint_auth_methods_supported();
        let offers = |method| methods.is_some_and(|all| all.contains(&method));
        let encoded = format!("{}:{}", form_encoded(&self.client_id), form_encoded(&self.client_secret));
        let is_plain = encoded == format!("{}:{}", self.client_id, self.client_secret);
        let takes_basic = methods.is_none() || offers(CoreClientAuthMethod::ClientSecretBasic);
        (takes_basic && (is_plain || !offers(CoreClientAuthMethod::ClientSecretPost)))
            .then(|| format!("Basic {}", BASE64.encode(encoded.as_bytes())))
    }

    /// The library's own request would refuse an answer for a field that we do not use.
    async fn request_tokens(&self, grant: &[(&str, &str)]) -> Result<TokenResponse, OutgoingError> {
        let url = self.metadata.token_endpoint().ok_or_else(|| self.fault("it has no token endpoint"))?;
        let basic = self.basic_header();
        let mut form = form_urlencoded::Serializer::new(String::new());
        form.extend_pairs(grant);
        if basic.is_none() {
            form.append_pair("client_id", &self.client_id).append_pair("client_secret", &self.client_secret);
        }
        let mut headers = vec![("accept", "application/json"), ("content-type", "application/x-www-form-urlencoded")];
        headers.extend(basic.as_deref().map(|basic| ("authorization", basic)));
        let answer =
            self.http.send((Method::POST, url.as_str()), &headers, form.finish().into(), ANSWER_BYTES_MAX).await?;
        Ok(TokenResponse { status: answer.status, json: json_guard::tree(&answer.text).unwrap_or_default() })
    }

    pub(super) async fn tokens(&self, attempt: &Attempt, code: &str) -> Result<TokenResponse, OutgoingError> {
        let verifier = attempt.verifier();
        let grant = [
            ("grant_type", "authorization_code"),
            ("code", code),
            ("code_verifier", verifier.secret()),
            ("redirect_uri", &attempt.redirect),
        ];
        let response = self.request_tokens(&grant).await?;
        if response.is_success() {
            return Ok(response);
        }

        // Any visitor can cause the refusal of a code.
        let refused = self.fault(format!("it refused the code or the client's secret ({})", response.error_text()));
        Err(if response.blames_grant() { refused.then(Next::Forget) } else { refused })
    }

    /// Fails unless people could sign in now. It redeems a wrong code, for which the provider must blame only the code.
    pub async fn require_working(&self, redirect: String) -> Result<(), OutgoingError> {
        let attempt = Attempt { redirect, state: String::new(), nonce: String::new(), verifier: [0; 32] };
        match self.tokens(&attempt, "lockstep-checks-its-client-secret").await {
            Err(fault) if fault.next != Next::Forget => Err(fault),
            Ok(_) | Err(_) => Ok(()),
        }
    }

    /// Asks whether the provider still admits the person of this refresh token. `is_enough` is as for `redeem`.
    pub async fn refresh(&self, token: &str, is_enough: impl Fn(&Claims) -> bool) -> Result<Refreshed, OutgoingError> {
        let response = self.request_tokens(&[("grant_type", "refresh_token"), ("refresh_token", token)]).await?;
        if response.is_success() && response.json["access_token"].is_string() {
            let read = self.read_claims(&response, None, is_enough).await.ok();
            let claims = read.filter(|read| read.user_info_fault.is_none()).map(|read| read.claims);
            Ok(Refreshed::Accepted { refresh_token: response.refresh_token(), claims })
        } else if response.json["error"] == "invalid_grant" {
            Ok(Refreshed::Refused)
        } else {
            Err(self.fault(format!("it did not refresh the token ({})", response.error_text())))
        }
    }
}
