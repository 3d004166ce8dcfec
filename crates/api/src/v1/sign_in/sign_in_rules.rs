//! The team's rules for the sign-in, and the caller's own sign-in methods. `GET /v1/session` also has the rules.

use super::{own_state, state};
use actix_web::http::Method;
use lockstep_chat::{ChangeSignIn, Invalid, PasswordUse, ReadPasskeys, ReadSignIn, SignInRules};
use lockstep_gateway::actions::logins;
use lockstep_gateway::actions::passwords::confirm_admin;
use lockstep_gateway::endpoint::bodies::malformed;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

#[derive(Serialize, ToSchema)]
#[schema(as = SignInRules)]
pub struct RulesJson {
    /// The name of the provider for single sign-on.
    provider: Option<String>,
    /// `on`, `admins` or `off`.
    passwords: &'static str,
    /// Whether a sign-in with a password needs two-factor authentication.
    second_factor_required: bool,
    /// Whether users of single sign-on may have passkeys for outages of the provider.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    sso_passkeys: bool,
}

impl RulesJson {
    pub fn new(rules: &SignInRules, sso_passkeys: bool) -> Self {
        let provider = rules.provider.as_ref().map(|provider| provider.name.to_string());
        Self {
            provider,
            passwords: rules.passwords.name(),
            second_factor_required: rules.requires_factor,
            sso_passkeys,
        }
    }

    /// Reads the rule for passkeys, if the team has a provider.
    pub(crate) async fn complete(context: &Context<'_>, rules: &SignInRules) -> Result<Self, ApiError> {
        let service = &context.api.service;
        let sso_passkeys = rules.provider.is_some() && service.read_as_operator(ReadPasskeys::Rule).await?.allows_sso;
        Ok(Self::new(rules, sso_passkeys))
    }
}

parameters! {
    /// Shows how the caller can sign in.
    pub(super) struct GetOwn {}

    /// Changes one rule for the sign-in. Only an operator sets the provider.
    pub(super) struct Change {}
}

#[derive(Serialize, ToSchema)]
pub(super) struct OwnSignIn {
    /// Whether the account has a password, and the team allows it.
    password: bool,
    /// Whether that password is the one of the company's directory. It cannot be changed here.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    ldap: bool,
    /// Whether the account is connected to the provider.
    sso: bool,
    second_factor: bool,
    recovery_codes_left: usize,
}

impl Endpoint for GetOwn {
    const SPEC: Spec = Spec::new("own_sign_in", Method::GET, "/v1/me/sign-in", Rights::All).answer_bytes(0);
    type Body = ();
    type Answer<'a> = OwnSignIn;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let state = own_state(context).await?;
        let has_own = state.account.as_ref().is_some_and(|account| account.has_password);
        let ldap = !has_own && logins::listing(context, &context.me()?).await?.is_some();
        Reply::of(&OwnSignIn {
            password: state.uses_password() || (ldap && state.allows_password()),
            ldap,
            sso: state.is_connected,
            second_factor: state.factor.is_some(),
            recovery_codes_left: state.factor.map_or(0, |factor| factor.recovery.len()),
        })
    }
}

/// Send exactly one field, beside `password`.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct SignInPatch {
    /// `on`, `admins` or `off`. Sessions stay.
    passwords: Option<String>,
    /// True revokes the sessions of all users who have a password but no two-factor authentication.
    second_factor_required: Option<bool>,
    /// True lets users of single sign-on add passkeys, which work while the provider is down.
    sso_passkeys: Option<bool>,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for SignInPatch {
    const EXAMPLE: &str = r#"{"passwords": "on"}"#;
}

impl Endpoint for Change {
    const SPEC: Spec = Spec::new("change_sign_in", Method::PATCH, "/v1/team/sign-in", Rights::Admin)
        .errors(&[Code::SsoOff])
        .confirmed()
        .answer_bytes(0);
    type Body = SignInPatch;
    type Answer<'a> = RulesJson;

    async fn handle(self, context: &Context<'_>, patch: SignInPatch) -> Answered<Self> {
        let unknown = || Invalid::new("passwords", "is one of on, admins and off");
        let change = match (patch.passwords, patch.second_factor_required, patch.sso_passkeys) {
            (Some(name), None, None) => ChangeSignIn::Passwords(PasswordUse::named(&name).ok_or_else(unknown)?),
            (None, Some(is_required), None) => ChangeSignIn::RequiresFactor(is_required),
            (None, None, Some(is_on)) => ChangeSignIn::SsoPasskeys(is_on),
            _ => return Err(malformed::<SignInPatch>("one field at a time")),
        };
        confirm_admin(context, patch.password).await?;
        context.write(change).await?;
        Reply::of(&RulesJson::complete(context, &state(context, ReadSignIn::Rules).await?.rules).await?)
    }
}
