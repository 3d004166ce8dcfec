//! The JSON of an alert, and of its timeline.

use super::{Id, Instant};
use lockstep_chat::{
    Alert, AlertActor, AlertOrigin, AlertState, AlertStory, Happening, RingWay, SourceFormat, StepTarget, TimelineEntry,
};
use lockstep_protocol::ids::Timestamp;
use serde::Serialize;
use std::collections::BTreeSet;
use std::ops::Not;
use utoipa::ToSchema;

pub fn way_name(way: RingWay) -> &'static str {
    match way {
        RingWay::Page => "page",
        RingWay::WebPush => "push",
        RingWay::Ntfy => "ntfy",
        RingWay::Pushover => "pushover",
        RingWay::Mail => "mail",
        RingWay::Webhook => "webhook",
        RingWay::Api => "api",
    }
}

pub fn format_name(format: SourceFormat) -> &'static str {
    match format {
        SourceFormat::Alertmanager => "alertmanager",
        SourceFormat::Grafana => "grafana",
        SourceFormat::PagerDuty => "pagerduty",
        SourceFormat::Opsgenie => "opsgenie",
        SourceFormat::Heartbeat => "heartbeat",
        SourceFormat::Problems => "problems",
    }
}

pub fn state_name(state: AlertState) -> &'static str {
    match state {
        AlertState::Firing => "firing",
        AlertState::Acknowledged => "acknowledged",
        AlertState::Resolved => "resolved",
    }
}

/// The fields `target` and `user` of a step.
pub(crate) fn target_fields(target: &StepTarget) -> (&'static str, Option<String>) {
    match target {
        StepTarget::OnCall => ("on_call", None),
        StepTarget::Person(user) => ("user", Some(user.to_string())),
        StepTarget::Everybody => ("everybody", None),
    }
}

/// Its texts come from its source. Show them as plain text.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = Alert)]
pub struct AlertJson {
    /// Also the id of its message.
    id: Id,
    channel: String,
    /// The key of the on-call team's group.
    team: String,
    /// `firing`, `acknowledged` or `resolved`.
    state: &'static str,
    title: String,
    text: String,
    labels: Vec<AlertLabel>,
    links: Vec<AlertLink>,
    /// The kind of its source, or `page` if a person has opened it.
    origin: &'static str,
    /// The name of its source.
    #[serde(skip_serializing_if = "Option::is_none")]
    source: Option<String>,
    /// How often it has fired.
    count: u32,
    opened_at: Instant,
    /// The last time that it fired.
    fired_at: Instant,
    /// Grows with each step, and when the rings stop.
    turn: u32,
    /// The people whom it rings now.
    ringing: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    next_step: Option<NextStep>,
    /// Whether its policy has ended without an answer.
    #[serde(skip_serializing_if = "Not::not")]
    unanswered: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    acknowledged: Option<AlertDeed>,
    #[serde(skip_serializing_if = "Option::is_none")]
    resolved: Option<AlertDeed>,
}

#[derive(Debug, Serialize, ToSchema)]
struct AlertLabel {
    name: String,
    value: String,
}

#[derive(Debug, Serialize, ToSchema)]
struct AlertLink {
    title: String,
    /// Always http or https.
    url: String,
}

#[derive(Debug, Serialize, ToSchema)]
struct NextStep {
    at: Instant,
    /// `on_call`, `everybody` or `user`.
    target: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<String>,
}

#[derive(Debug, Serialize, ToSchema)]
struct AlertDeed {
    at: Instant,
    /// Left out if the source or a restore has acted.
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<String>,
    /// `page`, `push`, `ntfy`, `pushover`, `mail`, `webhook` or `api`.
    #[serde(skip_serializing_if = "Option::is_none")]
    way: Option<&'static str>,
    /// Whether the restore of a backup has resolved the alert.
    #[serde(skip_serializing_if = "Not::not")]
    restore: bool,
}

impl AlertDeed {
    fn of(actor: &AlertActor, at: Timestamp) -> Self {
        let (user, way) = match actor {
            AlertActor::Person(user, way) => (Some(user.to_string()), Some(way_name(*way))),
            AlertActor::Source | AlertActor::Restore => (None, None),
        };
        Self { at: Instant(at), user, way, restore: *actor == AlertActor::Restore }
    }
}

impl From<&Alert> for AlertJson {
    fn from(alert: &Alert) -> Self {
        let card = alert.card.clone();
        let (origin, source) = match &alert.origin {
            AlertOrigin::Source { name, format, .. } => (format_name(*format), Some(name.to_string())),
            AlertOrigin::Person => ("page", None),
        };
        let next_step = alert.due_at.zip(alert.next_target().map(target_fields));

        Self {
            id: Id(alert.id),
            channel: alert.channel.to_string(),
            team: alert.group.to_string(),
            state: state_name(alert.state()),
            title: card.title,
            text: card.summary,
            labels: card.labels.into_iter().map(|(name, value)| AlertLabel { name, value }).collect(),
            links: card.links.into_iter().map(|(title, url)| AlertLink { title, url }).collect(),
            origin,
            source,
            count: alert.count,
            opened_at: Instant(alert.opened_at),
            fired_at: Instant(alert.fired_at),
            turn: alert.turn,
            ringing: alert.ringing.iter().map(ToString::to_string).collect(),
            next_step: next_step.map(|(at, (target, user))| NextStep { at: Instant(at), target, user }),
            unanswered: alert.is_unanswered,
            acknowledged: alert.acknowledged.as_ref().map(|(actor, at)| AlertDeed::of(actor, *at)),
            resolved: alert.resolved.as_ref().map(|(actor, at)| AlertDeed::of(actor, *at)),
        }
    }
}

#[derive(Debug, Serialize, ToSchema)]
#[schema(as = AlertDetails)]
pub struct AlertDetailsJson {
    alert: AlertJson,
    /// The oldest first.
    timeline: Vec<AlertMoment>,
}

impl From<&AlertStory> for AlertDetailsJson {
    fn from(AlertStory { alert, timeline }: &AlertStory) -> Self {
        Self { alert: alert.into(), timeline: timeline.iter().map(AlertMoment::of).collect() }
    }
}

#[derive(Debug, Serialize, ToSchema)]
struct AlertMoment {
    at: Instant,
    /// `fired`, `rang`, `skipped`, `repeated`, `acknowledged`, `unanswered` or `resolved`.
    r#type: &'static str,
    /// The person who has acted. For a step, the person who has escalated.
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<String>,
    /// Whether the restore of a backup has resolved the alert.
    #[serde(skip_serializing_if = "Not::not")]
    restore: bool,
    /// For a step: `on_call`, `everybody` or `user`.
    #[serde(skip_serializing_if = "Option::is_none")]
    target: Option<&'static str>,
    /// For a step that a timer has fired: when it was due.
    #[serde(skip_serializing_if = "Option::is_none")]
    due_at: Option<Instant>,
    /// The people whom a step has rung.
    people: Vec<String>,
    /// The ways by which a step has rung, or by which a person has answered.
    ways: Vec<&'static str>,
    /// From 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    step: Option<u16>,
    /// From 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    round: Option<u16>,
    /// The number of repeats in a row.
    #[serde(skip_serializing_if = "Option::is_none")]
    count: Option<u32>,
}

impl AlertMoment {
    fn of(TimelineEntry { at, what }: &TimelineEntry) -> Self {
        let plain = |kind: &'static str| Self {
            at: Instant(*at),
            r#type: kind,
            user: None,
            restore: false,
            target: None,
            due_at: None,
            people: Vec::new(),
            ways: Vec::new(),
            step: None,
            round: None,
            count: None,
        };
        let done = |kind: &'static str, actor: &AlertActor| {
            let AlertDeed { user, way, restore, .. } = AlertDeed::of(actor, *at);
            Self { user, restore, ways: Vec::from_iter(way), ..plain(kind) }
        };

        match what {
            Happening::Opened => plain("fired"),
            Happening::Step { round, step, target, rung, is_skipped, due_at, by } => {
                let ways = BTreeSet::from_iter(rung.iter().flat_map(|(_, ways)| ways).copied());
                Self {
                    user: by.as_ref().map(ToString::to_string),
                    target: Some(target_fields(target).0),
                    due_at: due_at.map(Instant),
                    people: rung.iter().map(|(user, _)| user.to_string()).collect(),
                    ways: ways.into_iter().map(way_name).collect(),
                    step: Some(u16::from(*step) + 1),
                    round: Some(u16::from(*round) + 1),
                    ..plain(if *is_skipped { "skipped" } else { "rang" })
                }
            }
            Happening::Repeated(count) => Self { count: Some(*count), ..plain("repeated") },
            Happening::Acknowledged(actor) => done("acknowledged", actor),
            Happening::Resolved(actor) => done("resolved", actor),
            Happening::Unanswered => plain("unanswered"),
        }
    }
}
