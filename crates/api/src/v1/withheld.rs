//! Lists the people whom the directory has suspended, and brings one account back. `suspensions.rs` has all reasons.

use super::leavers::{AdminPassword, Handle};
use actix_web::http::Method;
use lockstep_chat::{BringBack, ReadWithheld, UserName, WithheldAccess};
use lockstep_gateway::actions::passwords::confirm_admin;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_gateway::json::Instant;
use serde::Serialize;
use utoipa::ToSchema;

parameters! {
    /// Lists the people whom the company's directory has suspended, with the access that they keep for a week.
    pub(super) struct List {}

    /// Resumes a suspended user, or reactivates a removed account. The company's directory must not list the user as
    /// inactive.
    pub(super) struct Return {
        /// The username.
        handle: UserName,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = WithheldAccess)]
struct AccessJson<'a> {
    handle: &'a str,
    /// When the suspended access is destroyed.
    until: Instant,
    /// Whether the directory lists the person as active again.
    active: bool,
    admin: bool,
    /// A password, or passkeys.
    credentials: bool,
    /// The number of tokens and webhooks.
    tokens: u32,
}

impl<'a> From<&'a WithheldAccess> for AccessJson<'a> {
    fn from(access: &'a WithheldAccess) -> Self {
        Self {
            handle: access.user.as_str(),
            until: Instant(access.until),
            active: access.is_active,
            admin: access.is_admin,
            credentials: access.has_credentials,
            tokens: access.tokens,
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct WithheldList<'a> {
    people: Vec<AccessJson<'a>>,
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("withheld", Method::GET, "/v1/withheld", Rights::Admin);
    type Body = ();
    type Answer<'a> = WithheldList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let all = context.read(ReadWithheld).await?;
        Reply::of(&WithheldList { people: all.iter().map(AccessJson::from).collect() })
    }
}

impl Endpoint for Return {
    const SPEC: Spec = Spec::new("bring_back", Method::POST, "/v1/users/{handle}/bring-back", Rights::Admin)
        .errors(&[Code::UserNotFound, Code::AccountState])
        .confirmed()
        .answer_bytes(0);
    type Body = Option<AdminPassword>;
    type Answer<'a> = Handle<'a>;

    async fn handle(self, context: &Context<'_>, body: Option<AdminPassword>) -> Answered<Self> {
        confirm_admin(context, body.and_then(|body| body.password)).await?;
        context.require_admin().await?;
        context.api.service.prepare_return_in_version_13(&self.handle).await?;
        context.write(BringBack { user: self.handle.clone() }).await?;
        Reply::of(&Handle { handle: self.handle.as_str() })
    }
}
