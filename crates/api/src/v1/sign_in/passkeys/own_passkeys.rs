//! Lists, renames and removes passkeys.

use crate::v1::sign_in::second_factor::{FactorReset, RemovedFactor};
use actix_web::http::Method;
use lockstep_chat::{ChangePasskeys, Label, Passkey, PasskeyChange, PasskeyId, PasskeyState, ReadPasskeys, UserName};
use lockstep_gateway::actions::passwords::{confirm, confirm_admin};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::{Id, Instant};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

parameters! {
    /// Lists the caller's passkeys, the oldest first.
    pub(in crate::v1::sign_in) struct List {}

    /// Renames one of the caller's passkeys.
    pub(in crate::v1::sign_in) struct Rename {
        /// The passkey's id.
        id: PasskeyId,
    }

    /// Removes one of the caller's passkeys. Sessions stay.
    pub(in crate::v1::sign_in) struct Remove {
        /// The passkey's id.
        id: PasskeyId,
    }

    /// Removes all passkeys of a user. This also revokes the user's sessions, and removes the devices that ring for
    /// alerts.
    pub(in crate::v1::sign_in) struct Reset {
        /// The username.
        handle: UserName,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = Passkey)]
pub struct PasskeyJson {
    id: Id,
    name: String,
    added_at: Instant,
    used_at: Option<Instant>,
    /// Whether the person's other devices get a copy.
    synced: bool,
}

impl From<&Passkey> for PasskeyJson {
    fn from(passkey: &Passkey) -> Self {
        Self {
            id: Id(passkey.id.0),
            name: passkey.name.to_string(),
            added_at: Instant(passkey.added_at),
            used_at: passkey.used_at.map(Instant),
            synced: passkey.credential.is_synced,
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(in crate::v1::sign_in) struct PasskeyList {
    passkeys: Vec<PasskeyJson>,
    /// When the passkeys work: `always`, `in_outage` (while the identity provider is down) or `never`.
    works: &'static str,
}

/// Fails unless the caller has a valid session, or a token with all rights.
pub(super) async fn own(context: &Context<'_>) -> Result<PasskeyState, ApiError> {
    Ok(*context.read_own(ReadPasskeys::User(context.me()?)).await?)
}

async fn listed(context: &Context<'_>) -> Result<PasskeyList, ApiError> {
    let state = own(context).await?;
    Ok(PasskeyList { passkeys: state.passkeys.iter().map(PasskeyJson::from).collect(), works: state.works.name() })
}

pub(super) async fn change(context: &Context<'_>, change: PasskeyChange) -> Result<PasskeyList, ApiError> {
    context.write_past_aborts(ChangePasskeys { user: context.me()?, change: change.into() }).await?;
    listed(context).await
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("passkeys", Method::GET, "/v1/me/passkeys", Rights::All).answer_bytes(0);
    type Body = ();
    type Answer<'a> = PasskeyList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&listed(context).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(in crate::v1::sign_in) struct PasskeyPatch {
    name: String,
}

impl JsonBody for PasskeyPatch {
    const EXAMPLE: &str = r#"{"name": "Work laptop"}"#;
}

impl Endpoint for Rename {
    const SPEC: Spec = Spec::new("rename_passkey", Method::PATCH, "/v1/me/passkeys/{id}", Rights::All)
        .errors(&[Code::PasskeyNotFound]);
    type Body = PasskeyPatch;
    type Answer<'a> = PasskeyList;

    async fn handle(self, context: &Context<'_>, patch: PasskeyPatch) -> Answered<Self> {
        let name = Label::new(patch.name.trim())?;
        Reply::of(&change(context, PasskeyChange::Rename(self.id, name)).await?)
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_passkey", Method::POST, "/v1/me/passkeys/{id}/remove", Rights::All)
        .errors(&[Code::PasskeyNotFound])
        .confirmed();
    type Body = Option<FactorReset>;
    type Answer<'a> = PasskeyList;

    async fn handle(self, context: &Context<'_>, sent: Option<FactorReset>) -> Answered<Self> {
        confirm(context, sent.and_then(|sent| sent.password)).await?;
        Reply::of(&change(context, PasskeyChange::Remove(self.id)).await?)
    }
}

impl Endpoint for Reset {
    const SPEC: Spec = Spec::new("reset_passkeys", Method::POST, "/v1/users/{handle}/passkeys/reset", Rights::Admin)
        .errors(&[Code::UserNotFound, Code::PasskeyNotFound])
        .confirmed();
    type Body = Option<FactorReset>;
    type Answer<'a> = RemovedFactor;

    async fn handle(self, context: &Context<'_>, sent: Option<FactorReset>) -> Answered<Self> {
        confirm_admin(context, sent.and_then(|sent| sent.password)).await?;
        context.write(ChangePasskeys { user: self.handle, change: PasskeyChange::Reset.into() }).await?;
        Reply::of(&RemovedFactor { removed: true })
    }
}
