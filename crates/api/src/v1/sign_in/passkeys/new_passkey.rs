//! The two steps that add a passkey. It replaces both factors, so the first step asks for both.

use super::own_passkeys::{self, PasskeyList};
use super::webauthn::ALGORITHMS;
use super::{PasskeyChallenge, begin, decode, host, resume, user_handle};
use crate::v1::sign_in::second_factor::BothFactors;
use crate::v1::sign_in::{gate, own_state};
use actix_web::http::Method;
use data_encoding::BASE64URL_NOPAD as BASE64;
use lockstep_chat::{Label, Passkey, PasskeyChange, PasskeyRefusal, PasskeyUse, Proof, TokenId, TokenKind, UserName};
use lockstep_gateway::actions::passwords::confirm;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use serde::Deserialize;
use serde_json::{Value, json};
use utoipa::ToSchema;

parameters! {
    /// Begins to add a passkey. It needs a browser session, and stores nothing.
    pub(in crate::v1::sign_in) struct Begin {}

    /// Adds the passkey that the browser has created.
    pub(in crate::v1::sign_in) struct Finish {}
}

/// The id of the caller's session. A program confirms nothing, so its token must not turn into a passkey.
async fn session(context: &Context<'_>) -> Result<TokenId, ApiError> {
    let Proof::Token(hash) = context.caller.proof else { return Err(PasskeyRefusal::NoSession.into()) };
    let token = context.api.service.resolve_token(hash).await?;
    if token.kind == TokenKind::Browser { Ok(token.id) } else { Err(PasskeyRefusal::NoSession.into()) }
}

fn options(host: &str, user: &UserName, handle: &str, known: &[Passkey]) -> Value {
    let algorithms = ALGORITHMS.map(|number| json!({ "type": "public-key", "alg": number }));
    let excluded = known.iter().map(|one| json!({ "type": "public-key", "id": BASE64.encode(&one.credential.id.0) }));
    json!({
        "rp": { "id": host, "name": host },
        "user": { "id": handle, "name": user, "displayName": user },
        "pubKeyCredParams": algorithms,
        "excludeCredentials": Vec::from_iter(excluded),
        "authenticatorSelection": { "residentKey": "required", "requireResidentKey": true, "userVerification": "required" },
        "attestation": "none",
    })
}

impl Endpoint for Begin {
    const SPEC: Spec = Spec::new("begin_passkey", Method::POST, "/v1/me/passkeys/challenge", Rights::All)
        .errors(&[Code::PasskeysOff, Code::TooManyPasskeys, Code::CodeNeeded, Code::WrongCode, Code::DirectoryFailed])
        .confirmed();
    type Body = BothFactors;
    type Answer<'a> = PasskeyChallenge;

    async fn handle(self, context: &Context<'_>, both: BothFactors) -> Answered<Self> {
        let own = own_passkeys::own(context).await?;
        let session = session(context).await?;
        let host = host(&context.api.url).ok_or(PasskeyRefusal::NoHost)?;
        own.works.admit(own.passkeys.len())?;
        let me = context.me()?;
        let handle = user_handle::of(context.api, &me).await?;

        confirm(context, both.password).await?;
        if own.works == PasskeyUse::Always {
            gate::use_code(context, &own_state(context).await?, both.one_time_code.as_deref()).await?;
        }

        Reply::of(&begin(context.api, Some(session), options(&host, &me, &handle, &own.passkeys))?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(in crate::v1::sign_in) struct NewPasskey {
    /// From `POST /v1/me/passkeys/challenge`.
    state: String,
    name: String,
    /// `clientDataJSON`, in base64url.
    client_data: String,
    /// `attestationObject`, in base64url.
    attestation: String,
}

impl JsonBody for NewPasskey {
    const EXAMPLE: &str = r#"{"state": "...", "name": "Work laptop", "client_data": "...", "attestation": "..."}"#;
}

impl Endpoint for Finish {
    const SPEC: Spec = Spec::new("add_passkey", Method::POST, "/v1/me/passkeys", Rights::All).errors(&[
        Code::PasskeysOff,
        Code::TooManyPasskeys,
        Code::ChallengeEnded,
        Code::WrongPasskey,
    ]);
    type Body = NewPasskey;
    type Answer<'a> = PasskeyList;

    async fn handle(self, context: &Context<'_>, new: NewPasskey) -> Answered<Self> {
        own_passkeys::own(context).await?;
        let (ceremony, challenged_at) = resume(context.api, Some(session(context).await?), &new.state)?;

        let name = Label::new(new.name.trim())?;
        let client_data = decode("client_data", &new.client_data)?;
        let credential = ceremony.register(&client_data, &decode("attestation", &new.attestation)?)?;

        Reply::of(&own_passkeys::change(context, PasskeyChange::Add { name, credential, challenged_at }).await?)
    }
}
