//! People open, acknowledge, snooze, resolve and escalate alerts.
//!
//! The log decides a race, and the later action has no effect. Each response is therefore the alert as it is after the
//! write.

use crate::proposals::{self, team_now, text_of, tidy, write_past_changes};
use crate::v1::on_call::team_to_change;
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    ActOnAlert, AlertAct, AlertCard, AlertId, AlertsAnswer, AnswerAlerts, AnswerKind, Duty, Invalid, NewPage,
    PagePerson, PageTeam, ReadAlert, ReadOnCallTeams, RingWay, TeamId, TypedWrite,
};
use lockstep_gateway::endpoint::spec::MESSAGE_BYTES;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::alerts::AlertJson;
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use serde::Deserialize;
use utoipa::ToSchema;

const ERRORS: &[Code] = &[Code::AlertNotFound, Code::CannotBeRung, Code::ClusterOpen];

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::of::<Open>(),
        Route::of::<Acknowledge>(),
        Route::of::<Snooze>(),
        Route::of::<Resolve>(),
        Route::of::<Escalate>(),
    ]
}

parameters! {
    /// Opens an alert, which rings an on-call team. The caller must see the team's channel.
    ///
    /// A team can have 200 open alerts from people, and beyond those 5 for each person. A source can have 5,000. A new
    /// alert causes `message_posted`, and each change causes `alert_changed`.
    struct Open {}

    /// Acknowledges an alert, which stops its steps and its rings. If somebody else was first, `acknowledged` names them.
    /// `members` and `member_count` show what the acknowledgement covers.
    ///
    /// If two people acknowledge at once, both get 200. Guests, bots and assistants cannot acknowledge, resolve or
    /// escalate. This request and `resolve` take no body.
    struct Acknowledge {
        /// The alert's id.
        id: AlertId,
        /// With true, the timeline has the method `page` instead of `api`.
        page: Option<bool>,
        /// The alert's `revision` that the caller has seen. A later firing then rings again. By default, all firings
        /// are covered.
        revision: Option<Timestamp>,
    }

    /// Acknowledges an alert for a limited time. A higher severity ends the snooze at once, and a new member ends it
    /// within an hour.
    struct Snooze {
        /// The alert's id.
        id: AlertId,
        /// With true, the timeline has the method `page` instead of `api`.
        page: Option<bool>,
        /// The alert's `revision` that the caller has seen. A later firing then rings again.
        revision: Option<Timestamp>,
    }

    /// Resolves an alert. If its source fires again, that opens a new one.
    struct Resolve {
        /// The alert's id.
        id: AlertId,
        /// With true, the timeline has the method `page` instead of `api`.
        page: Option<bool>,
        /// The alert's `revision` that the caller has seen. After a later firing, the alert stays open.
        revision: Option<Timestamp>,
    }

    /// Rings the next step of an alert at once. An acknowledged alert fires again.
    struct Escalate {
        /// The alert's id.
        id: AlertId,
    }
}

async fn read(context: &Context<'_>, id: AlertId) -> Result<AlertJson, ApiError> {
    Ok(AlertJson::from(&context.read(ReadAlert { id }).await?.alert))
}

/// Reads as the operator, because the team may have moved to a channel that the caller cannot see.
async fn duty_of(context: &Context<'_>, team: TeamId) -> Result<Duty, ApiError> {
    let found = context.api.service.read_as_operator(ReadOnCallTeams { team: Some(team) }).await?.pop();
    let Some(view) = found else { return Ok(Duty::default()) };
    Ok(proposals::duty_of(context.api, &view.team).await)
}

/// Tries again if the schedule changes between the read and the write.
async fn write_with_duty<W: TypedWrite + Clone>(
    context: &Context<'_>,
    team: TeamId,
    known: Duty,
    write: impl Fn(Duty) -> W,
) -> Result<W::Answer, ApiError> {
    let read = async || duty_of(context, team).await;
    write_past_changes(&known, read, async |duty: &Duty| context.write_past_aborts(write(duty.clone())).await).await
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewAlert {
    /// The key or the handle of the team's group.
    team: String,
    /// Plain text. It is cut to 250 characters.
    title: String,
    /// Plain text. It is cut to 1,000 characters.
    text: Option<String>,
    /// A member of the team, who is rung first. The team's policy follows after 5 minutes.
    person: Option<String>,
}

impl JsonBody for NewAlert {
    const EXAMPLE: &str = r#"{"team": "payments", "title": "Checkout fails for all cards"}"#;
}

impl NewAlert {
    fn card(&self) -> Result<AlertCard, Invalid> {
        let summary = self.text.clone().unwrap_or_default();
        let card = tidy(AlertCard { title: self.title.clone(), summary, ..AlertCard::default() });
        if card.title.is_empty() {
            return Err(Invalid::new("title", "is empty; say what is wrong"));
        }
        Ok(card)
    }
}

impl Endpoint for Open {
    const SPEC: Spec = Spec::new("open_alert", Method::POST, "/v1/alerts", Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(&[
            Code::OnCallTeamNotFound,
            Code::TooManyAlerts,
            Code::OnCallChanged,
            Code::InvalidOnCall,
            Code::ClusterOpen,
        ])
        .answer_bytes(MESSAGE_BYTES);
    type Body = NewAlert;
    type Answer<'a> = AlertJson;

    async fn handle(self, context: &Context<'_>, body: NewAlert) -> Answered<Self> {
        let card = body.card()?;
        let text = text_of(&card)?;
        let view = team_to_change(context, &names::handle(&body.team)?).await?;
        let team = view.team.id;

        let known = proposals::duty_of(context.api, &view.team).await;
        let page = |duty| Box::new(NewPage { team, text: text.clone(), card: card.clone(), duty });
        let done = if let Some(person) = &body.person {
            let person = names::handle(person)?;
            write_with_duty(context, team, known, |duty| PagePerson { page: page(duty), person: person.clone() })
                .await?
        } else {
            write_with_duty(context, team, known, |duty| PageTeam { page: page(duty) }).await?
        };
        Reply::of(&read(context, AlertId(done.at)).await?)
    }
}

pub(super) fn way(page: Option<bool>) -> RingWay {
    if page == Some(true) { RingWay::Page } else { RingWay::Api }
}

async fn act_on(context: &Context<'_>, alert: AlertId, act: AlertAct) -> Result<AlertJson, ApiError> {
    context.write_past_aborts(ActOnAlert { alert, act: Box::new(act) }).await?;
    read(context, alert).await
}

impl Endpoint for Acknowledge {
    const SPEC: Spec = Spec::new("acknowledge_alert", Method::POST, "/v1/alerts/{id}/acknowledge", Rights::All)
        .errors(ERRORS)
        .answer_bytes(MESSAGE_BYTES);
    type Body = ();
    type Answer<'a> = AlertJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let act = AlertAct::Acknowledge { way: way(self.page), device: None, ring: self.revision };
        Reply::of(&act_on(context, self.id, act).await?)
    }
}

impl Endpoint for Resolve {
    const SPEC: Spec = Spec::new("resolve_alert", Method::POST, "/v1/alerts/{id}/resolve", Rights::All)
        .errors(ERRORS)
        .answer_bytes(MESSAGE_BYTES);
    type Body = ();
    type Answer<'a> = AlertJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        if self.revision.is_none() {
            return Reply::of(&act_on(context, self.id, AlertAct::Resolve { way: way(self.page) }).await?);
        }

        let answer = answer(self.id, AnswerKind::Resolve, self.revision, self.page);
        context.write_past_aborts(AnswerAlerts { answer: answer.into() }).await?;
        Reply::of(&read(context, self.id).await?)
    }
}

fn answer(id: AlertId, kind: AnswerKind, seen: Option<Timestamp>, page: Option<bool>) -> AlertsAnswer {
    AlertsAnswer { alerts: vec![id], kind, seen, way: way(page), device: None }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewSnooze {
    /// Up to 24 hours. The policy then starts again.
    seconds: u32,
}

impl JsonBody for NewSnooze {
    const EXAMPLE: &str = r#"{"seconds": 3600}"#;
}

impl Endpoint for Snooze {
    const SPEC: Spec = Spec::new("snooze_alert", Method::POST, "/v1/alerts/{id}/snooze", Rights::All)
        .errors(&[Code::AlertNotFound, Code::CannotBeRung, Code::InvalidOnCall, Code::ClusterOpen])
        .answer_bytes(MESSAGE_BYTES);
    type Body = NewSnooze;
    type Answer<'a> = AlertJson;

    async fn handle(self, context: &Context<'_>, NewSnooze { seconds }: NewSnooze) -> Answered<Self> {
        let kind = AnswerKind::Snooze { seconds, now: team_now(context.api) };
        context
            .write_past_aborts(AnswerAlerts { answer: answer(self.id, kind, self.revision, self.page).into() })
            .await?;
        Reply::of(&read(context, self.id).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct Escalation {
    /// The `turn` that the caller has seen. If the alert has moved on, nothing happens.
    turn: Option<u32>,
}

impl JsonBody for Escalation {
    const EXAMPLE: &str = r#"{"turn": 1}"#;
}

impl Endpoint for Escalate {
    const SPEC: Spec = Spec::new("escalate_alert", Method::POST, "/v1/alerts/{id}/escalate", Rights::All)
        .errors(&[Code::AlertNotFound, Code::CannotBeRung, Code::OnCallChanged, Code::ClusterOpen])
        .answer_bytes(MESSAGE_BYTES);
    type Body = Option<Escalation>;
    type Answer<'a> = AlertJson;

    async fn handle(self, context: &Context<'_>, body: Option<Escalation>) -> Answered<Self> {
        context.check_writer(None).await?;
        let alert = context.read(ReadAlert { id: self.id }).await?.alert;
        let turn = body.and_then(|body| body.turn).unwrap_or(alert.turn);

        let escalate = |duty| ActOnAlert { alert: alert.id, act: Box::new(AlertAct::Escalate { turn, duty }) };
        write_with_duty(context, alert.team, duty_of(context, alert.team).await?, escalate).await?;
        Reply::of(&read(context, alert.id).await?)
    }
}
