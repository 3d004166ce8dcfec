//! Exchanges a code for a token.
//!
//! The hash of the code is the idempotency key of the write that makes the grant. So every gateway notices a second use.

use super::consent::{AuthorizationCode, Binding};
use super::{OauthError, is_own_resource};
use actix_web::{HttpRequest, web};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{CreateGrant, ReadToken, RevokeToken, TokenId};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_gateway::headers;
use lockstep_gateway::http::{body, caller};
use lockstep_gateway::state::ClientApi;
use ring::digest::{SHA256, digest};
use serde_json::{Value, json};
use std::borrow::Cow;
use url::{Url, form_urlencoded};

struct Form<'a>(&'a [u8]);

impl Form<'_> {
    fn get(&self, name: &str) -> Option<Cow<'_, str>> {
        form_urlencoded::parse(self.0).find_map(|(known, value)| (known == name && !value.is_empty()).then_some(value))
    }
}

fn invalid_grant(description: impl Into<String>) -> OauthError {
    OauthError::new("invalid_grant", description)
}

/// PKCE proves the client. The other parameters are checked if they come, because clients differ in them.
fn check(form: &Form<'_>, binding: &Binding) -> Result<(), OauthError> {
    let verifier = form
        .get("code_verifier")
        .ok_or_else(|| OauthError::new("invalid_request", "send the `code_verifier` of PKCE"))?;
    if digest(&SHA256, verifier.as_bytes()).as_ref() != binding.challenge {
        return Err(invalid_grant("the `code_verifier` does not fit the challenge of this code"));
    }
    if form.get("client_id").is_some_and(|id| blake3::hash(id.as_bytes()) != binding.client) {
        return Err(invalid_grant("the code belongs to another `client_id`"));
    }
    if form.get("redirect_uri").is_some_and(|sent| !Url::parse(&sent).is_ok_and(|url| url.as_str() == binding.redirect))
    {
        return Err(invalid_grant("the code went to another `redirect_uri`"));
    }
    if form.get("resource").is_some_and(|resource| !is_own_resource(&binding.issuer, &resource)) {
        return Err(OauthError::new("invalid_target", format!("the only resource is {}/mcp", binding.issuer)));
    }
    Ok(())
}

fn refused(failure: ServiceError) -> OauthError {
    let error = ApiError::from(failure);
    if error.status().is_client_error() { invalid_grant(error.detail()) } else { error.into() }
}

pub(super) async fn exchange(
    api: &ClientApi,
    request: &HttpRequest,
    payload: web::Payload,
) -> Result<Value, OauthError> {
    caller::admit(api, request, None)?;
    let body = body::read(payload, &api.limits).await?;
    let form = Form(&body);
    if form.get("grant_type").as_deref() != Some("authorization_code") {
        return Err(OauthError::new("unsupported_grant_type", "send a form with grant_type=authorization_code"));
    }
    let sealed = form.get("code").unwrap_or_default();
    let code = api.token_cipher.open::<AuthorizationCode>(&sealed);
    let code = code.filter(|code| code.ends_at.min(code.consent.terms.ends_at) > now());
    let AuthorizationCode { caller, consent, binding, .. } =
        code.ok_or_else(|| invalid_grant("the code is unknown, or older than 5 minutes; connect again"))?;
    check(&form, &binding)?;

    let scope = if consent.terms.may_write { "read write" } else { "read" };
    // The field is optional, but some clients assume one hour without it.
    let life_s = consent.terms.ends_at.0.saturating_sub(now().0).div_ceil(1_000_000);

    let secret = secrets::generate_token()?;
    let hash = secrets::hash(&secret);
    let key = headers::scoped_key(caller.user.clone(), Some(&blake3::hash(sealed.as_bytes()).to_hex()))?;
    let create = CreateGrant { token: hash.into(), consent: consent.into() };
    let (created, _) = api.service.write_past_aborts(key, caller.proof, create).await.map_err(refused)?;
    match api.service.read(ReadToken { hash }).await {
        Ok(_) => Ok(json!({ "access_token": secret, "token_type": "Bearer", "scope": scope, "expires_in": life_s })),
        Err(failure) if failure.is_unauthenticated() => {
            // A thief may have been the first. So that token ends, too (RFC 6749, section 4.1.2).
            let revoke = RevokeToken { user: caller.user.clone(), id: TokenId(created.at) };
            let _ = api.service.write_past_aborts(headers::scoped_key(caller.user, None)?, caller.proof, revoke).await;
            Err(invalid_grant("the code was used before; connect again"))
        }
        Err(failure) => Err(refused(failure)),
    }
}
