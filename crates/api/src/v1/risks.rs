//! Shows admins the risks, and lets them accept one.

use actix_web::http::Method;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Act, Caller, Invalid, Label, Proof, RecordAct};
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters, values};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::risks::{self, Risk};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa::openapi::schema::ObjectBuilder;

const ACCEPTANCE: &str = "/v1/risks/{risk}/acceptance";

struct RiskId(Label);

impl Value for RiskId {
    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        Label::new(text).map(Self).map_err(|_| Invalid::new(name, "must be an id of `GET /v1/risks`").into())
    }

    fn schema() -> ObjectBuilder {
        values::text("no_mail")
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct RiskList {
    /// The most serious first. A server that listens only on localhost has none.
    pub risks: Vec<Risk>,
}

async fn list(context: &Context<'_>) -> Result<RiskList, ApiError> {
    context.require_admin().await?;
    let api = context.api;
    let stored = Stored::read(&api.service).await?;
    Ok(RiskList { risks: risks::read(&api.service, &stored, api.file_limits.own).await? })
}

/// A risk that has just ended is not an error. The response lacks it.
async fn set_accepted(context: &Context<'_>, RiskId(id): RiskId, is_accepted: bool) -> Result<RiskList, ApiError> {
    let mut list = list(context).await?;
    let changes = |risk: &&mut Risk| risk.id == id.as_str() && risk.accepted_by.is_some() != is_accepted;
    let Some(risk) = list.risks.iter_mut().find(changes) else { return Ok(list) };

    // The entry comes first, so that no failure leaves an acceptance that the audit log lacks.
    let service = &context.api.service;
    let admin = context.me()?.clone();
    let act = Act::RiskAcceptance { name: id, is_accepted }.into();
    service.write_by(&Caller { user: admin.clone(), proof: Proof::Operator }, RecordAct { act }).await?;

    let by = is_accepted.then_some(admin);
    service.change_findings(|findings| findings.accept_risk(&risk.id, by.clone(), now())).await?;
    risk.accepted_by = by.map(|admin| admin.to_string());
    Ok(list)
}

parameters! {
    /// Lists the risks, which are conditions that do no harm now but could cause an outage or a loss later.
    pub(super) struct List {}

    /// Accepts a risk until its cause is gone. `lockstep status` then only counts it.
    pub(super) struct Accept {
        /// The risk's id.
        risk: RiskId,
    }

    /// Withdraws the acceptance of a risk.
    pub(super) struct Reopen {
        /// The risk's id.
        risk: RiskId,
    }
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("risks", Method::GET, "/v1/risks", Rights::Admin);
    type Body = ();
    type Answer<'a> = RiskList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&list(context).await?)
    }
}

impl Endpoint for Accept {
    const SPEC: Spec = Spec::new("accept_risk", Method::PUT, ACCEPTANCE, Rights::Admin);
    type Body = ();
    type Answer<'a> = RiskList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&set_accepted(context, self.risk, true).await?)
    }
}

impl Endpoint for Reopen {
    const SPEC: Spec = Spec::new("reopen_risk", Method::DELETE, ACCEPTANCE, Rights::Admin);
    type Body = ();
    type Answer<'a> = RiskList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&set_accepted(context, self.risk, false).await?)
    }
}
