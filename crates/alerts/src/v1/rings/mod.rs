//! The rings of the web app, and the answer to a ring.

pub(super) mod devices;
mod preview;
mod settings;

use crate::rings::token::{RingToken, Target};
use actix_web::http::Method;
use lockstep_chat::{
    ActOnAlert, AlertAct, AlertActor, AlertId, AlertRing, AlertState, By, Caller, OnCallRefusal, Proof, ReadAlert,
    ReadOnCallSetup, ReadRings, RingWay,
};
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Route, Spec, parameters, values};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::alerts::{AlertJson, AlertStateJson};
use lockstep_gateway::json::{Id, Instant};
use serde::Serialize;
use std::ops::Not;
use utoipa::ToSchema;
use utoipa::openapi::schema::ObjectBuilder;

/// The store gives the alerts of this many rings.
const SHOWN_MAX: usize = 20;

pub(crate) fn routes() -> Vec<Route> {
    vec![
        Route::of::<List>(),
        Route::of::<AnswerTest>(),
        Route::of::<preview::Get>(),
        Route::of::<Acknowledge>(),
        Route::of::<devices::Get>(),
        Route::of::<devices::Change>(),
        Route::of::<devices::Add>(),
        Route::of::<devices::Remove>(),
        Route::of::<settings::Get>(),
        Route::of::<settings::Change>(),
    ]
}

parameters! {
    /// Lists the alerts and the test that ring for the caller now.
    struct List {}

    /// Answers the caller's test alert, from the web app.
    struct AnswerTest {
        /// The test's id.
        id: AlertId,
    }

    /// Acknowledges the alert of one ring, or all that it has counted, for the person who got that ring. It needs no sign-in.
    struct Acknowledge {
        /// The token from the ring.
        token: Sealed,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = AlertRings)]
struct AlertRingsJson {
    /// The newest 20, the newest first.
    rings: Vec<AlertRingJson>,
    /// The number of all rings.
    count: usize,
    /// If several alerts ring: the token for `/v1/rings/{token}` that acknowledges them all.
    #[serde(skip_serializing_if = "Option::is_none")]
    all: Option<String>,
}

#[derive(Serialize, ToSchema)]
#[schema(as = AlertRing)]
struct AlertRingJson {
    /// The id of the alert, or of the test.
    id: Id,
    /// It rises when a later step rings the caller again.
    turn: u32,
    #[serde(skip_serializing_if = "Not::not")]
    test: bool,
    at: Instant,
    /// A test has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    alert: Option<AlertJson>,
}

async fn own_rings(context: &Context<'_>) -> Result<AlertRingsJson, ApiError> {
    let mut found = context.read_own(ReadRings { user: context.me()? }).await?;
    if context.api.outgoing.policy.is_rehearsal() {
        found.ringing.clear();
    }

    let json = |ring: &AlertRing| AlertRingJson {
        id: Id(ring.alert.0),
        turn: ring.turn,
        test: ring.is_test,
        at: Instant(ring.at),
        alert: found.alerts.iter().find(|alert| alert.id == ring.alert).map(AlertJson::from),
    };
    let mut all = None;
    let mut alerts = found.ringing.iter().filter(|ring| !ring.is_test);
    if let (Some(newest), Some(_)) = (alerts.next(), alerts.next()) {
        let token = RingToken::new(&context.me()?, newest, Target { way: RingWay::Page, device: None });
        let setup = context.api.service.read_as_operator(ReadOnCallSetup).await?;
        all = Some(RingToken { is_for_all: true, ..token }.encrypt(&setup));
    }
    Ok(AlertRingsJson {
        rings: found.ringing.iter().take(SHOWN_MAX).map(json).collect(),
        count: found.ringing.len(),
        all,
    })
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("rings", Method::GET, "/v1/me/rings", Rights::All);
    type Body = ();
    type Answer<'a> = AlertRingsJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.check_writer(None).await?;
        Reply::of(&own_rings(context).await?)
    }
}

impl Endpoint for AnswerTest {
    const SPEC: Spec = Spec::new("answer_alert_test", Method::POST, "/v1/me/rings/{id}/answer", Rights::All).errors(&[
        Code::ClusterOpen,
        Code::AlertNotFound,
        Code::CannotBeRung,
    ]);
    type Body = ();
    type Answer<'a> = AlertRingsJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let act = Box::new(AlertAct::Acknowledge { way: RingWay::Page, device: None, ring: None });
        context.write_past_aborts(ActOnAlert { alert: self.id, act }).await?;
        Reply::of(&own_rings(context).await?)
    }
}

struct Sealed(String);

impl Value for Sealed {
    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        Ok(Self(text.to_owned()))
    }

    fn schema() -> ObjectBuilder {
        values::text("AAAA")
    }
}

#[derive(Serialize, ToSchema)]
struct RingOutcome {
    /// `acknowledged` or `resolved`. It is `firing` if the alert was acknowledged after this ring, and rings again.
    #[schema(value_type = String)]
    state: AlertStateJson,
    /// The person who was first.
    #[serde(skip_serializing_if = "Option::is_none")]
    acknowledged_by: Option<String>,
}

async fn open(context: &Context<'_>, sealed: &str) -> Result<RingToken, ApiError> {
    let setup = context.api.service.read_as_operator(ReadOnCallSetup).await?;
    RingToken::open(&setup, sealed).ok_or_else(|| OnCallRefusal::AlertNotFound.into())
}

async fn acknowledge(context: &Context<'_>, sealed: &str) -> Result<RingOutcome, ApiError> {
    let token = open(context, sealed).await?;
    token.acknowledge(context.api).await?;

    let caller = Caller { user: token.user.clone(), proof: Proof::Operator };
    let (state, owner) = match context.read_raw(By { caller, read: ReadAlert { id: token.alert } }).await {
        Ok(story) => match &story.alert.acknowledged {
            Some((AlertActor::Person(user, _), _)) => (story.alert.state(), Some(user.clone())),
            Some((AlertActor::Source | AlertActor::Restore, _)) | None => (story.alert.state(), None),
        },
        // The write has found it, so it is a test.
        Err(error) if error.code() == Code::AlertNotFound => (AlertState::Acknowledged, Some(token.user)),
        Err(error) => return Err(error),
    };
    Ok(RingOutcome { state: state.into(), acknowledged_by: owner.map(|user| user.to_string()) })
}

/// The holder of a dead token must not learn whether the device, the access or the alert has ended.
fn without_reason(error: ApiError) -> ApiError {
    let is_dead = error.refusal().is_some() && error.status().is_client_error();
    if is_dead { OnCallRefusal::AlertNotFound.into() } else { error }
}

impl Endpoint for Acknowledge {
    const SPEC: Spec = Spec::new("acknowledge_ring", Method::POST, "/v1/rings/{token}", Rights::Everybody)
        .errors(&[Code::AlertNotFound])
        .for_any_site()
        .for_any_host()
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = RingOutcome;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&acknowledge(context, &self.token.0).await.map_err(without_reason)?)
    }
}
