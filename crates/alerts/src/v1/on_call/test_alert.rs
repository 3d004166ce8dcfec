//! The test alert, which shows whose devices ring. It is no message, and does not escalate.
//!
//! Not here: the answer to a test (`v1::rings`).

use super::find_team;
use crate::proposals::team_now;
use actix_web::http::Method;
use lockstep_chat::{ReadRings, ReadTestRound, SendTestAlert, TestResults, TestRing, Tested, UserName};
use lockstep_gateway::endpoint::bodies::malformed;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::alerts::way_name;
use lockstep_gateway::json::{Id, Instant};
use lockstep_parse::names;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub(crate) fn routes() -> Vec<Route> {
    vec![Route::of::<GetTest>(), Route::of::<SendTest>()]
}

parameters! {
    /// Lists who answered the last test of a team or of everybody. Only admins and the tested team see it.
    struct GetTest {}

    /// Rings people with a test alert. A member may test themselves and their on-call team, and an admin everybody. A
    /// test rings for 5 minutes, and a later answer still counts.
    struct SendTest {}
}

/// A person's latest test.
#[derive(Serialize, ToSchema)]
#[schema(as = AlertTestAnswer)]
pub(crate) struct AlertTestAnswerJson {
    user: String,
    rang_at: Instant,
    /// The kinds of the person's devices: `push`, `ntfy` or `pushover`.
    ways: Vec<&'static str>,
    has_device: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    answered_at: Option<Instant>,
    /// The notification method of the first answer.
    #[serde(skip_serializing_if = "Option::is_none")]
    way: Option<&'static str>,
}

impl AlertTestAnswerJson {
    pub(crate) fn of(user: &UserName, test: &TestRing) -> Self {
        Self {
            user: user.to_string(),
            rang_at: Instant(test.sent_at),
            ways: test.ways.iter().copied().map(way_name).collect(),
            has_device: !test.ways.is_empty(),
            answered_at: test.answer.map(|(at, _)| Instant(at)),
            way: test.answer.map(|(_, way)| way_name(way)),
        }
    }
}

#[derive(Serialize, ToSchema)]
struct AlertTest {
    /// Absent before the first test.
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<Id>,
    #[serde(skip_serializing_if = "Option::is_none")]
    at: Option<Instant>,
    /// Absent for the monthly test.
    #[serde(skip_serializing_if = "Option::is_none")]
    by: Option<String>,
    people: Vec<AlertTestAnswerJson>,
}

async fn last_round(context: &Context<'_>) -> Result<AlertTest, ApiError> {
    let TestResults { round, people } = context.read(ReadTestRound).await?;
    Ok(AlertTest {
        id: round.as_ref().map(|round| Id(round.id)),
        at: round.as_ref().map(|round| Instant(round.sent_at)),
        by: round.and_then(|round| round.by).map(|by| by.to_string()),
        people: people.iter().map(|(user, test)| AlertTestAnswerJson::of(user, test)).collect(),
    })
}

/// Only for a caller who has just tested this person.
async fn test_of(context: &Context<'_>, user: &UserName) -> Result<AlertTest, ApiError> {
    let test = context.api.service.read_as_operator(ReadRings { user: user.clone() }).await?.test;
    Ok(AlertTest {
        id: test.as_ref().map(|test| Id(test.id.0)),
        at: test.as_ref().map(|test| Instant(test.sent_at)),
        by: Some(context.me()?.to_string()),
        people: test.iter().map(|test| AlertTestAnswerJson::of(user, test)).collect(),
    })
}

impl Endpoint for GetTest {
    const SPEC: Spec = Spec::new("alert_test", Method::GET, "/v1/on-call/test", Rights::Read);
    type Body = ();
    type Answer<'a> = AlertTest;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&last_round(context).await?)
    }
}

/// At most one field. Without any, the caller is tested.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewAlertTest {
    team: Option<String>,
    user: Option<String>,
    /// The people of all on-call teams.
    everybody: Option<bool>,
}

impl JsonBody for NewAlertTest {
    const EXAMPLE: &str = r#"{"team": "payments"}"#;
}

async fn tested(context: &Context<'_>, new: NewAlertTest) -> Result<Tested, ApiError> {
    match (new.team, new.user, new.everybody.unwrap_or(false)) {
        (None, None, false) => Ok(Tested::Person(context.me()?)),
        (Some(team), None, false) => Ok(Tested::Team(find_team(context, &names::handle(&team)?).await?.team.id)),
        (None, Some(user), false) => Ok(Tested::Person(names::handle(&user)?)),
        (None, None, true) => Ok(Tested::Everybody),
        _ => Err(malformed::<NewAlertTest>("at most one of `team`, `user` and `everybody`")),
    }
}

impl Endpoint for SendTest {
    const SPEC: Spec = Spec::new("send_alert_test", Method::POST, "/v1/on-call/test", Rights::All).errors(&[
        Code::ClusterOpen,
        Code::OnCallTeamNotFound,
        Code::NotInOnCallTeam,
        Code::AdminNeeded,
        Code::CannotBeRung,
        Code::InvalidOnCall,
        Code::UserNotFound,
    ]);
    type Body = NewAlertTest;
    type Answer<'a> = AlertTest;

    async fn handle(self, context: &Context<'_>, new: NewAlertTest) -> Answered<Self> {
        context.check_writer(None).await?;
        let whom = tested(context, new).await?;
        context.api.device_quotas.admit(context.me()?)?;

        context.write(SendTestAlert { whom: whom.clone().into(), now: team_now(context.api) }).await?;
        match whom {
            Tested::Person(user) => Reply::of(&test_of(context, &user).await?),
            Tested::Team(_) | Tested::Everybody => Reply::of(&last_round(context).await?),
        }
    }
}
