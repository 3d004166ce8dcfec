//! The two steps of a sign-in with a passkey. The authenticator names the account, so nobody types a username.

use super::{PasskeyChallenge, begin, decode, host, resume, user_handle};
use crate::v1::session::{self, SignedIn};
use crate::v1::sign_in::single_sign_on::is_provider_down;
use actix_web::http::Method;
use lockstep_chat::{PasskeyAssertion, PasskeyRefusal, Proof, ReadPasskeys, TokenHash, TokenId, UsePasskey, UserName};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Http, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::http::cookies::Identity;
use lockstep_gateway::limits::key::subscriber;
use serde::Deserialize;
use serde_json::json;
use utoipa::ToSchema;

parameters! {
    /// Begins a sign-in with a passkey. It stores nothing.
    pub(in crate::v1::sign_in) struct Begin {}

    /// Signs a browser in with a passkey. The response sets a cookie.
    pub(in crate::v1::sign_in) struct Finish {}
}

impl Endpoint for Begin {
    const SPEC: Spec =
        Spec::new("begin_passkey_sign_in", Method::POST, "/v1/session/passkey/challenge", Rights::Everybody)
            .errors(&[Code::PasskeysOff]);
    type Body = ();
    type Answer<'a> = PasskeyChallenge;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let host = host(&context.api.url).ok_or(PasskeyRefusal::NoHost)?;
        Reply::of(&begin(context.api, None, json!({ "rpId": host, "userVerification": "required" }))?)
    }
}

/// The response of `navigator.credentials.get`, in base64url.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(in crate::v1::sign_in) struct PasskeyProof {
    /// From `POST /v1/session/passkey/challenge`.
    state: String,
    /// `rawId`.
    credential: String,
    /// `clientDataJSON`.
    client_data: String,
    authenticator_data: String,
    signature: String,
    user_handle: String,
}

impl JsonBody for PasskeyProof {
    const EXAMPLE: &str = r#"{"state": "...", "credential": "...", "client_data": "...", "authenticator_data": "...", "signature": "...", "user_handle": "..."}"#;
}

impl PasskeyProof {
    async fn verify(&self, context: &Context<'_>, token: TokenHash) -> Result<(UserName, PasskeyAssertion), ApiError> {
        let (ceremony, challenged_at) = resume(context.api, None, &self.state)?;
        let id = decode("credential", &self.credential)?;
        let client_data = decode("client_data", &self.client_data)?;
        let data = decode("authenticator_data", &self.authenticator_data)?;
        let signature = decode("signature", &self.signature)?;

        context.api.sign_on_quotas.admit(context.address.map(subscriber))?;
        let owner = user_handle::owner(context.api, &self.user_handle).await?;
        let state = *context.api.service.read_as_operator(ReadPasskeys::Owner(owner)).await?;
        let passkey = state.passkeys.into_iter().find(|passkey| passkey.credential.id.0 == id);
        let (user, passkey) = state.user.zip(passkey).ok_or(PasskeyRefusal::Unknown)?;

        let signed = ceremony.verify(&passkey.credential.key, &client_data, &data, &signature)?;
        let assertion = PasskeyAssertion {
            passkey: passkey.id,
            challenged_at,
            token,
            counter: signed.counter,
            is_synced: signed.is_synced(),
            is_provider_down: false,
        };
        Ok((user, assertion))
    }
}

async fn write(context: &Context<'_>, user: &UserName, assertion: PasskeyAssertion) -> Result<TokenId, ApiError> {
    match context.write_as((user.clone(), Proof::Gateway), None, UsePasskey { assertion: assertion.into() }).await {
        Ok(done) => Ok(TokenId(done.at)),
        // The person's access has just ended.
        Err(error) if error.is_unauthenticated() => Err(PasskeyRefusal::Unknown.into()),
        Err(error) => Err(error),
    }
}

/// Returns the session's id.
async fn open_session(
    context: &Context<'_>,
    user: &UserName,
    assertion: PasskeyAssertion,
) -> Result<TokenId, ApiError> {
    let refusal = match write(context, user, assertion.clone()).await {
        Err(error) if error.code() == Code::ProviderUp => error,
        written => return written,
    };

    if !is_provider_down(context).await? {
        return Err(refusal);
    }
    write(context, user, PasskeyAssertion { is_provider_down: true, ..assertion }).await
}

impl Endpoint for Finish {
    const SPEC: Spec = Spec::new("passkey_sign_in", Method::POST, "/v1/session/passkey", Rights::Everybody).errors(&[
        Code::PasskeysOff,
        Code::WrongPasskey,
        Code::ChallengeEnded,
        Code::ProviderUp,
        Code::SsoNeeded,
        Code::SignOnTooOld,
    ]);
    type Body = Http<PasskeyProof>;
    type Answer<'a> = SignedIn<'a>;

    async fn handle(self, context: &Context<'_>, Http { request, body }: Self::Body) -> Answered<Self> {
        let token = secrets::generate_token()?;
        let (user, assertion) = body.verify(context, secrets::hash(&token)).await?;
        let id = open_session(context, &user, assertion).await?;

        context.api.service.report_sign_in(&user, id, context.address).await;
        session::end_former(context, &request, &user).await?;
        session::signed_in(context, Some(&user), Identity::Token(&token))
    }
}
