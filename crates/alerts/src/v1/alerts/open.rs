//! Lists the open alerts by urgency, and acknowledges or resolves all of them at once.
//!
//! Such a request names the revision of a list, so it covers only the alerts that the person has seen, in the list or
//! as a count.

use super::acts::way;
use super::id_of_team;
use actix_web::http::Method;
use lockstep_chat::{
    ALERTS_PAGE_MAX, AlertId, AlertPage, AlertsAnswer, AnswerAlerts, AnswerKind, OpenAlerts, ReadOpenAlerts, RingWay,
    UserName,
};
use lockstep_gateway::endpoint::values::Limit;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Id;
use lockstep_gateway::json::alerts::AlertJson;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const ERRORS: &[Code] = &[Code::OnCallTeamNotFound, Code::CannotBeRung, Code::ClusterOpen];

pub(super) fn routes() -> Vec<Route> {
    vec![Route::of::<List>(), Route::of::<AcknowledgeAll>(), Route::of::<ResolveAll>()]
}

parameters! {
    /// Lists the open alerts: those that ring, then the low and paused ones, then the acknowledged ones.
    struct List {
        /// Only the alerts of this on-call team.
        team: Option<UserName>,
        /// The maximum number of alerts on the page. A page never has more than 100.
        limit: Limit,
        /// The `next` of the previous page.
        after: Option<AlertId>,
    }

    /// Acknowledges all firing alerts of a list. A later alert, or a later firing, keeps ringing.
    struct AcknowledgeAll {
        /// The `revision` of the list.
        revision: Timestamp,
        /// The `team` of the list.
        team: Option<UserName>,
        /// With true, the timelines have the method `page` instead of `api`.
        page: Option<bool>,
    }

    /// Resolves all alerts of a list. A later alert stays open, as does one with a later firing.
    struct ResolveAll {
        /// The `revision` of the list.
        revision: Timestamp,
        /// The `team` of the list.
        team: Option<UserName>,
        /// With true, the timelines have the method `page` instead of `api`.
        page: Option<bool>,
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = OpenAlerts)]
pub struct OpenAlertsJson {
    pub alerts: Vec<AlertJson>,
    /// The `after` of the next page, if there is one.
    pub next: Option<Id>,
    /// The number of open alerts, on all pages.
    pub open: u32,
    /// The number of those that are not acknowledged.
    pub firing: u32,
    /// Send it to acknowledge or resolve all of them. Absent without open alerts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<Id>,
}

impl Endpoint for List {
    const SPEC: Spec =
        Spec::new("open_alerts", Method::GET, "/v1/open-alerts", Rights::Read).errors(&[Code::OnCallTeamNotFound]);
    type Body = ();
    type Answer<'a> = OpenAlertsJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let team = id_of_team(context, self.team.as_ref()).await?;
        let read = ReadOpenAlerts { team, after: self.after, limit: self.limit.0, with_ids: false };
        let OpenAlerts { page, revision, .. } = context.read(read).await?;

        let AlertPage { alerts, next, open, firing, .. } = page;
        Reply::of(&OpenAlertsJson {
            alerts: alerts.iter().map(AlertJson::from).collect(),
            next: next.map(|id| Id(id.0)),
            open,
            firing,
            revision: (revision > Timestamp(0)).then_some(Id(revision)),
        })
    }
}

/// The counts after the request.
#[derive(Serialize, Deserialize, ToSchema)]
pub struct AnsweredAlerts {
    pub open: u32,
    pub firing: u32,
}

/// A repeat changes nothing, so the writes need no key of the request.
async fn answer_all(
    context: &Context<'_>,
    team: Option<UserName>,
    seen: Timestamp,
    kind: AnswerKind,
    way: RingWay,
) -> Result<AnsweredAlerts, ApiError> {
    context.check_writer(None).await?;
    let team = id_of_team(context, team.as_ref()).await?;
    let read = |with_ids| context.read(ReadOpenAlerts { team, after: None, limit: 0, with_ids });

    let OpenAlerts { page, mut ids, .. } = read(true).await?;
    if kind == AnswerKind::Acknowledge {
        ids.truncate(page.firing as usize);
    }
    ids.retain(|id| id.0 <= seen);
    for alerts in ids.chunks(ALERTS_PAGE_MAX).map(<[AlertId]>::to_vec) {
        let answer = Box::new(AlertsAnswer { alerts, kind, seen: Some(seen), way, device: None });
        context.write_with_fresh_key(AnswerAlerts { answer }).await?;
    }

    let AlertPage { open, firing, .. } = read(false).await?.page;
    Ok(AnsweredAlerts { open, firing })
}

impl Endpoint for AcknowledgeAll {
    const SPEC: Spec =
        Spec::new("acknowledge_all_alerts", Method::POST, "/v1/open-alerts/acknowledge", Rights::All).errors(ERRORS);
    type Body = ();
    type Answer<'a> = AnsweredAlerts;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&answer_all(context, self.team, self.revision, AnswerKind::Acknowledge, way(self.page)).await?)
    }
}

impl Endpoint for ResolveAll {
    const SPEC: Spec =
        Spec::new("resolve_all_alerts", Method::POST, "/v1/open-alerts/resolve", Rights::All).errors(ERRORS);
    type Body = ();
    type Answer<'a> = AnsweredAlerts;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&answer_all(context, self.team, self.revision, AnswerKind::Resolve, way(self.page)).await?)
    }
}
