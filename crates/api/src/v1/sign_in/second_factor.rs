//! Sets up two-factor authentication, renews its recovery codes, and turns it off.

use super::gate::{self, Enrolment};
use super::{codes, own_state};
use crate::v1::passwords::user_of_link;
use actix_web::http::Method;
use lockstep_chat::{ChangeFactor, FactorChange, UserName};
use lockstep_gateway::actions::passwords::{check, confirm_admin};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::qr;
use lockstep_parse::names;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const ERRORS: &[Code] = &[
    Code::PasswordNeeded,
    Code::WrongPassword,
    Code::CodeNeeded,
    Code::WrongCode,
    Code::TooManyTries,
    Code::SecondFactorState,
];

parameters! {
    /// Generates a secret for an authenticator app, with its QR code. It stores nothing.
    pub(super) struct Propose {}

    /// Turns on two-factor authentication for the caller. This revokes the caller's other sessions.
    pub(super) struct Add {}

    /// Turns off two-factor authentication for the caller. If the team requires it, this revokes the caller's sessions.
    pub(super) struct Remove {}

    /// Replaces the caller's recovery codes.
    pub(super) struct Renew {}

    /// Resets a user's two-factor authentication. This also revokes the user's sessions, and removes the devices that
    /// ring for alerts.
    pub(super) struct Reset {
        /// The username.
        handle: UserName,
    }
}

/// The account whose name the authenticator app shows. Send one of the fields.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct FactorOwner {
    handle: Option<String>,
    /// The secret of a password link.
    secret: Option<String>,
}

impl JsonBody for FactorOwner {
    const EXAMPLE: &str = r#"{"handle": "ada"}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct ProposedFactor {
    /// In Base32.
    factor_secret: String,
    /// An `otpauth:` URI.
    uri: String,
    /// The rows of the QR code for `uri`, without its margin. `1` is dark, and `0` is light.
    qr: Vec<String>,
}

fn proposal(user: &UserName, gateway_url: &str) -> Result<ProposedFactor, ApiError> {
    let factor_secret = codes::generate_secret()?;
    let url = url::Url::parse(gateway_url).ok();
    let account = format!("{user}@{}", url.as_ref().and_then(url::Url::domain).unwrap_or("localhost"));
    let account = utf8_percent_encode(&account, NON_ALPHANUMERIC);
    let uri = format!("otpauth://totp/Lockstep:{account}?secret={factor_secret}&issuer=Lockstep");
    Ok(ProposedFactor { factor_secret, qr: qr::rows(&uri)?, uri })
}

impl Endpoint for Propose {
    const SPEC: Spec = Spec::new("propose_factor", Method::POST, "/v1/second-factor/secret", Rights::Everybody)
        .errors(&[Code::DeadLink]);
    type Body = FactorOwner;
    type Answer<'a> = ProposedFactor;

    async fn handle(self, context: &Context<'_>, owner: FactorOwner) -> Answered<Self> {
        let user = match owner.secret {
            Some(secret) => user_of_link(context, &secret).await?,
            None => names::handle(&owner.handle.unwrap_or_default())?,
        };
        Reply::of(&proposal(&user, &context.api.url)?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewFactor {
    /// From `POST /v1/second-factor/secret`.
    factor_secret: String,
    /// The app's current code.
    one_time_code: String,
    /// The caller's own password.
    password: String,
}

impl JsonBody for NewFactor {
    const EXAMPLE: &str = r#"{"factor_secret": "...", "one_time_code": "123456", "password": "..."}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct RecoveryCodes {
    /// Each replaces a one-time code once. They are shown only now.
    recovery_codes: Vec<String>,
}

impl Endpoint for Add {
    const SPEC: Spec = Spec::new("add_factor", Method::PUT, "/v1/me/second-factor", Rights::All).errors(ERRORS);
    type Body = NewFactor;
    type Answer<'a> = RecoveryCodes;

    async fn handle(self, context: &Context<'_>, new: NewFactor) -> Answered<Self> {
        own_state(context).await?;
        let user = context.me()?;
        let enrolment = Enrolment::check(&new.factor_secret, &new.one_time_code)?;
        check(context, &user, new.password).await?;
        let kept = context.token_id().await?;
        Reply::of(&RecoveryCodes { recovery_codes: enrolment.store(context, &user, kept).await? })
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct BothFactors {
    /// The caller's own password. Without it, the response is `password_needed`.
    pub(super) password: Option<String>,
    /// A one-time code or a recovery code.
    pub(super) one_time_code: Option<String>,
}

impl JsonBody for BothFactors {
    const EXAMPLE: &str = r#"{"one_time_code": "123456"}"#;
}

async fn change(context: &Context<'_>, both: BothFactors, change: FactorChange) -> Result<(), ApiError> {
    let user = context.me()?;
    let state = own_state(context).await?;
    check(context, &user, both.password.ok_or(ApiError::PasswordNeeded)?).await?;
    gate::use_code(context, &state, both.one_time_code.as_deref()).await?;
    gate::write(context, &user, change).await
}

#[derive(Serialize, ToSchema)]
pub(super) struct RemovedFactor {
    pub(super) removed: bool,
}

impl Endpoint for Remove {
    const SPEC: Spec =
        Spec::new("remove_factor", Method::POST, "/v1/me/second-factor/remove", Rights::All).errors(ERRORS);
    type Body = BothFactors;
    type Answer<'a> = RemovedFactor;

    async fn handle(self, context: &Context<'_>, both: BothFactors) -> Answered<Self> {
        change(context, both, FactorChange::Remove).await?;
        Reply::of(&RemovedFactor { removed: true })
    }
}

impl Endpoint for Renew {
    const SPEC: Spec =
        Spec::new("renew_recovery_codes", Method::POST, "/v1/me/recovery-codes", Rights::All).errors(ERRORS);
    type Body = BothFactors;
    type Answer<'a> = RecoveryCodes;

    async fn handle(self, context: &Context<'_>, both: BothFactors) -> Answered<Self> {
        let (recovery_codes, hashes) = codes::generate_recovery()?;
        change(context, both, FactorChange::Renew(hashes)).await?;
        Reply::of(&RecoveryCodes { recovery_codes })
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct FactorReset {
    /// The caller's own password. It is required only with a browser session.
    pub(super) password: Option<String>,
}

impl JsonBody for FactorReset {
    const EXAMPLE: &str = r#"{"password": "your own"}"#;
}

impl Endpoint for Reset {
    const SPEC: Spec = Spec::new("reset_factor", Method::POST, "/v1/users/{handle}/second-factor/reset", Rights::Admin)
        .errors(&[Code::UserNotFound, Code::SecondFactorState])
        .confirmed();
    type Body = Option<FactorReset>;
    type Answer<'a> = RemovedFactor;

    async fn handle(self, context: &Context<'_>, sent: Option<FactorReset>) -> Answered<Self> {
        confirm_admin(context, sent.and_then(|sent| sent.password)).await?;
        context.write(ChangeFactor { user: self.handle, change: FactorChange::Reset.into() }).await?;
        Reply::of(&RemovedFactor { removed: true })
    }
}
