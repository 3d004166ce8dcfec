//! The sources of an on-call team. A secret is shown once, to the person who makes it.
//!
//! Not here: the requests that the sources send.

use super::{team_to_change, teams};
use crate::proposals::{new_secret, secret_text, team_now};
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    AlertSource, ChangeOnCallTeam, Invalid, Label, OnCallChange, OnCallRefusal, Refusal, SourceFormat, SourceId,
    TeamView, UserName,
};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::alerts::format_name;
use lockstep_gateway::json::{Id, Instant};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const ALL: &str = "/v1/on-call/teams/{team}/sources";
const ONE: &str = "/v1/on-call/teams/{team}/sources/{id}";
const ERRORS: &[Code] = &[
    Code::ClusterOpen,
    Code::OnCallTeamNotFound,
    Code::NotInOnCallTeam,
    Code::AdminNeeded,
    Code::InvalidOnCall,
    Code::AlertSourceNotFound,
];

pub(crate) fn routes() -> Vec<Route> {
    vec![Route::of::<List>(), Route::of::<Add>(), Route::of::<Change>(), Route::of::<Remove>()]
}

parameters! {
    /// Lists the sources of an on-call team, the oldest first.
    struct List {
        /// The handle of the team's group.
        team: UserName,
    }

    /// Adds a source of alerts. Only an admin adds one of the kind `problems`.
    ///
    /// If the person who saw the secret leaves, the source keeps working, and the admins are asked to replace the
    /// secret. The heartbeats of a team must have different names.
    struct Add {
        /// The handle of the team's group.
        team: UserName,
    }

    /// Changes the name, the period or the secret of a source, or when it rings.
    struct Change {
        /// The handle of the team's group.
        team: UserName,
        /// The source's id.
        id: SourceId,
    }

    /// Removes a source. Its open alerts stay open.
    struct Remove {
        /// The handle of the team's group.
        team: UserName,
        /// The source's id.
        id: SourceId,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = AlertSource)]
struct SourceJson {
    id: Id,
    name: String,
    /// `alertmanager`, `grafana`, `pagerduty`, `opsgenie`, `heartbeat` or `problems`.
    kind: &'static str,
    /// The URL for the sender. Without `key`, it contains the secret. It is only in the response to the request that
    /// created the secret.
    #[serde(skip_serializing_if = "Option::is_none")]
    url: Option<String>,
    /// PagerDuty's routing key, or Opsgenie's API key.
    #[serde(skip_serializing_if = "Option::is_none")]
    key: Option<String>,
    /// A heartbeat opens an alert after this many seconds of silence.
    #[serde(skip_serializing_if = "Option::is_none")]
    every_s: Option<u32>,
    /// The time of the last good request.
    #[serde(skip_serializing_if = "Option::is_none")]
    received_at: Option<Instant>,
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<SourceError>,
    /// Whether its alerts of a low severity ring nobody.
    only_high: bool,
    /// Until then, its new alerts ring nobody.
    #[serde(skip_serializing_if = "Option::is_none")]
    paused_until: Option<Instant>,
}

/// A refused request. The next good one removes it.
#[derive(Serialize, ToSchema)]
struct SourceError {
    at: Instant,
    message: String,
}

impl SourceJson {
    fn of(source: &AlertSource, api: &ClientApi, has_new_secret: bool) -> Self {
        let base = &api.url;
        let secret = secret_text(&source.secret);
        let (url, key) = match source.format {
            _ if !has_new_secret => (None, None),
            SourceFormat::Alertmanager | SourceFormat::Grafana => (Some(format!("{base}/alerts/{secret}")), None),
            SourceFormat::Heartbeat => (Some(format!("{base}/heartbeats/{secret}")), None),
            SourceFormat::PagerDuty => (Some(format!("{base}/v2/enqueue")), Some(secret)),
            SourceFormat::Opsgenie => (Some(format!("{base}/")), Some(secret)),
            SourceFormat::Problems => (None, None),
        };

        Self {
            id: Id(source.id.0),
            name: source.name.to_string(),
            kind: format_name(source.format),
            url,
            key,
            every_s: source.period_s,
            received_at: source.received_at.map(Instant),
            error: source.error.clone().map(|(at, message)| SourceError { at: Instant(at), message }),
            only_high: source.rings_only_high,
            paused_until: source.pause_at(team_now(api)).map(Instant),
        }
    }
}

#[derive(Serialize, ToSchema)]
struct AlertSources {
    sources: Vec<SourceJson>,
}

impl AlertSources {
    /// `renewed` is the source whose secret the request has made.
    fn of(view: &TeamView, api: &ClientApi, renewed: Option<SourceId>) -> Self {
        Self {
            sources: view
                .sources
                .iter()
                .map(|source| SourceJson::of(source, api, Some(source.id) == renewed))
                .collect(),
        }
    }
}

/// Returns the time of the write, and the team after it. So a repeated request gets the secret of the first one.
async fn change_team(
    context: &Context<'_>,
    name: &UserName,
    change: OnCallChange,
) -> Result<(Timestamp, TeamView), ApiError> {
    let team = team_to_change(context, name).await?.team;
    let done = context.write(ChangeOnCallTeam { team: team.id, change: change.into() }).await?;
    Ok((done.at, teams::read(context, team.id).await?))
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("alert_sources", Method::GET, ALL, Rights::All)
        .errors(&[Code::ClusterOpen, Code::OnCallTeamNotFound]);
    type Body = ();
    type Answer<'a> = AlertSources;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&AlertSources::of(&team_to_change(context, &self.team).await?, context.api, None))
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewAlertSource {
    name: String,
    /// `alertmanager`, `grafana`, `pagerduty`, `opsgenie`, `heartbeat` or `problems`.
    kind: String,
    /// For a heartbeat: the seconds of silence that open an alert, from 1 s to 35 days. Its first request starts the
    /// timer. Include a grace period. The web app adds a tenth of the interval, and at least a minute.
    every_s: Option<u32>,
}

impl JsonBody for NewAlertSource {
    const EXAMPLE: &str = r#"{"name": "Prometheus", "kind": "alertmanager"}"#;
}

fn format_of(kind: &str) -> Result<SourceFormat, Invalid> {
    use SourceFormat::{Alertmanager, Grafana, Heartbeat, Opsgenie, PagerDuty, Problems};

    let all = [Alertmanager, Grafana, PagerDuty, Opsgenie, Heartbeat, Problems];
    let found = all.into_iter().find(|format| format_name(*format) == kind);
    found.ok_or_else(|| Invalid::new("kind", format!("must be one of {}", all.map(format_name).join(", "))))
}

impl Endpoint for Add {
    const SPEC: Spec =
        Spec::new("add_alert_source", Method::POST, ALL, Rights::All).statuses(&[StatusCode::CREATED]).errors(ERRORS);
    type Body = NewAlertSource;
    type Answer<'a> = SourceJson;

    async fn handle(self, context: &Context<'_>, new: NewAlertSource) -> Answered<Self> {
        let name = Label::new(new.name.trim())?;
        let format = format_of(&new.kind)?;
        let add = OnCallChange::AddSource { name, format, secret: new_secret()?, period_s: new.every_s };

        let (id, view) = change_team(context, &self.team, add).await?;
        let added = view.sources.iter().find(|source| source.id.0 == id);
        Reply::of(&SourceJson::of(added.ok_or(Refusal::OnCall(OnCallRefusal::SourceNotFound))?, context.api, true))
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct AlertSourceChange {
    name: Option<String>,
    every_s: Option<u32>,
    /// The old secret stops working at once.
    new_secret: Option<bool>,
    /// Whether only `high` and `critical` alerts ring. The others are posted, and reach the inbox of the person on call.
    only_high: Option<bool>,
    /// Pauses it for up to 35 days. Its alerts open without rings, and those still open ring at the end. 0 ends a pause.
    pause_s: Option<u32>,
}

impl JsonBody for AlertSourceChange {
    const EXAMPLE: &str = r#"{"name": "Prometheus in Frankfurt"}"#;
}

impl AlertSourceChange {
    /// Only the last change gets the request's idempotency key. It is the edit, which may make a secret.
    fn parse(self, id: SourceId, now: Timestamp) -> Result<(Vec<OnCallChange>, OnCallChange), ApiError> {
        let until = |seconds: u32| (seconds > 0).then(|| Timestamp(now.0 + u64::from(seconds) * 1_000_000));
        let pause = self.pause_s.map(|seconds| OnCallChange::Pause { id, until: until(seconds), now });
        let only_high = self.only_high.map(|is_on| OnCallChange::RingsOnlyHigh { id, is_on });
        let is_edit = self.name.is_some() || self.every_s.is_some() || self.new_secret.is_some();

        let edit = OnCallChange::EditSource {
            id,
            name: self.name.map(|name| Label::new(name.trim())).transpose()?,
            secret: if self.new_secret == Some(true) { Some(new_secret()?) } else { None },
            period_s: self.every_s,
            now,
        };

        let mut changes = Vec::from_iter(pause.into_iter().chain(only_high));
        let last = if is_edit { edit } else { changes.pop().unwrap_or(edit) };
        Ok((changes, last))
    }
}

impl Endpoint for Change {
    const SPEC: Spec = Spec::new("change_alert_source", Method::PATCH, ONE, Rights::All).errors(ERRORS);
    type Body = AlertSourceChange;
    type Answer<'a> = AlertSources;

    async fn handle(self, context: &Context<'_>, change: AlertSourceChange) -> Answered<Self> {
        let renewed = (change.new_secret == Some(true)).then_some(self.id);
        let (changes, last) = change.parse(self.id, team_now(context.api))?;
        for change in changes {
            let team = team_to_change(context, &self.team).await?.team.id;
            context.write_with_fresh_key(ChangeOnCallTeam { team, change: change.into() }).await?;
        }
        let (_, view) = change_team(context, &self.team, last).await?;
        Reply::of(&AlertSources::of(&view, context.api, renewed))
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_alert_source", Method::DELETE, ONE, Rights::All).errors(ERRORS);
    type Body = ();
    type Answer<'a> = AlertSources;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let (_, view) = change_team(context, &self.team, OnCallChange::RemoveSource(self.id)).await?;
        Reply::of(&AlertSources::of(&view, context.api, None))
    }
}
