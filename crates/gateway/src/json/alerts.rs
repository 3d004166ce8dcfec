//! The JSON of an alert.

mod timeline;

pub use timeline::{AlertDetailsJson, AlertMoment, MomentType};

use super::{Id, Instant};
use lockstep_chat::{
    Alert, AlertActor, AlertOrigin, AlertState, RingWay, Severity, ShownMember, SilenceKind, SourceFormat, StepTarget,
};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::fmt;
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

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum AlertStateJson {
    Firing,
    Acknowledged,
    Resolved,
}

impl From<AlertState> for AlertStateJson {
    fn from(state: AlertState) -> Self {
        match state {
            AlertState::Firing => Self::Firing,
            AlertState::Acknowledged => Self::Acknowledged,
            AlertState::Resolved => Self::Resolved,
        }
    }
}

impl fmt::Display for AlertStateJson {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

pub fn severity_name(severity: Severity) -> &'static str {
    match severity {
        Severity::Info => "info",
        Severity::Low => "low",
        Severity::Warning => "warning",
        Severity::High => "high",
        Severity::Critical => "critical",
    }
}

pub struct TargetFields {
    pub target: &'static str,
    pub user: Option<String>,
    pub team: Option<String>,
}

impl TargetFields {
    pub fn of(target: &StepTarget) -> Self {
        let (target, user, team) = match target {
            StepTarget::OnCall => ("on_call", None, None),
            StepTarget::Person(user) => ("user", Some(user.to_string()), None),
            StepTarget::Everybody => ("everybody", None, None),
            StepTarget::Next => ("next", None, None),
            StepTarget::Team(_, group) => ("team", None, Some(group.to_string())),
        };
        Self { target, user, team }
    }
}

/// An alert. Its texts come from its source, so show them as plain text. It has at most 12 labels and 4 links.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Alert)]
pub struct AlertJson {
    /// Also the id of its message.
    pub id: Id,
    pub channel: String,
    /// The key of the on-call team's group.
    pub team: String,
    /// `firing`, `acknowledged` or `resolved`. A snoozed alert is `acknowledged`, and `silence` has the end of the
    /// snooze.
    #[schema(value_type = String)]
    pub state: AlertStateJson,
    pub title: String,
    pub text: String,
    pub labels: Vec<AlertLabel>,
    pub links: Vec<AlertLink>,
    /// The kind of its source, or `page` if a person has opened it.
    pub origin: Cow<'static, str>,
    /// The name of its source.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// How often it has fired.
    pub count: u32,
    pub opened_at: Instant,
    /// The last time that it fired.
    pub fired_at: Instant,
    /// A counter that increases with each escalation step, and when the ringing stops.
    pub turn: u32,
    /// The people whom it rings now.
    pub ringing: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_step: Option<NextStep>,
    /// Whether its escalation policy has ended without an acknowledgement.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub unanswered: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acknowledged: Option<AlertDeed>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resolved: Option<AlertDeed>,
    /// Send it when you acknowledge, snooze or resolve the alert, so that the request does not cover later firings.
    pub revision: Id,
    /// The highest of its firing members: `info`, `low`, `warning`, `high` or `critical`. Without it, it counts as high.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub severity: Option<Cow<'static, str>>,
    /// Whether it rings nobody, because its source rings only for high severities.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub low: bool,
    /// The first 10 firing members of its group, the new ones first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub members: Option<Vec<AlertMember>>,
    /// The number of all firing members.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member_count: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub silence: Option<AlertSilence>,
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AlertMember {
    pub name: String,
    /// Whether it came after the opening, and no acknowledgement has covered it.
    pub new: bool,
}

/// At its end, the policy starts again.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AlertSilence {
    /// `acknowledged`, `snoozed`, or `paused` for its source.
    #[schema(value_type = String)]
    pub kind: SilenceKindJson,
    pub until: Instant,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SilenceKindJson {
    Acknowledged,
    Snoozed,
    Paused,
}

impl AlertSilence {
    fn of(alert: &Alert) -> Option<Self> {
        let silence = alert.silence?;
        let kind = match silence.kind {
            SilenceKind::Acknowledged => SilenceKindJson::Acknowledged,
            SilenceKind::Snoozed => SilenceKindJson::Snoozed,
            SilenceKind::Paused => SilenceKindJson::Paused,
        };
        // An acknowledgement that does not cover a new firing expires at once.
        let acknowledged_at = alert.acknowledged.as_ref().map(|(_, at)| *at).unwrap_or_default();
        Some(Self { kind, until: Instant(silence.until.max(acknowledged_at)) })
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AlertLabel {
    pub name: String,
    pub value: String,
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AlertLink {
    pub title: String,
    /// Always http or https.
    pub url: String,
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct NextStep {
    pub at: Instant,
    /// `on_call`, `everybody`, `user`, `next` or `team`.
    pub target: Cow<'static, str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub team: Option<String>,
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AlertDeed {
    pub at: Instant,
    /// Absent if the source or a restore has acted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// The notification method: `page`, `push`, `ntfy`, `pushover`, `mail`, `webhook` or `api`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub way: Option<Cow<'static, str>>,
    /// Whether the restore of a backup has resolved the alert.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub restore: bool,
}

impl AlertDeed {
    fn of(actor: &AlertActor, at: Timestamp) -> Self {
        let (user, way) = match actor {
            AlertActor::Person(user, way) => (Some(user.to_string()), Some(way_name(*way).into())),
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
        let next_step = alert.due_at.zip(alert.next_target().map(TargetFields::of));
        let member = |ShownMember { name, is_new }: &ShownMember| AlertMember { name: name.clone(), new: *is_new };
        let has_members = !alert.members.is_empty();

        Self {
            id: Id(alert.id.0),
            channel: alert.channel.to_string(),
            team: alert.group.to_string(),
            state: alert.state().into(),
            title: card.title,
            text: card.summary,
            labels: card.labels.into_iter().map(|(name, value)| AlertLabel { name, value }).collect(),
            links: card.links.into_iter().map(|(title, url)| AlertLink { title, url }).collect(),
            origin: origin.into(),
            source,
            count: alert.count,
            opened_at: Instant(alert.opened_at),
            fired_at: Instant(alert.fired_at),
            turn: alert.turn,
            ringing: alert.ringing.iter().map(ToString::to_string).collect(),
            next_step: next_step.map(|(at, TargetFields { target, user, team })| NextStep {
                at: Instant(at),
                target: target.into(),
                user,
                team,
            }),
            unanswered: alert.is_unanswered,
            acknowledged: alert.acknowledged.as_ref().map(|(actor, at)| AlertDeed::of(actor, *at)),
            resolved: alert.resolved.as_ref().map(|(actor, at)| AlertDeed::of(actor, *at)),
            revision: Id(alert.changed_at),
            severity: alert.severity.map(|severity| severity_name(severity).into()),
            low: alert.is_low,
            members: has_members.then(|| alert.members.iter().map(member).collect()),
            member_count: has_members.then_some(alert.member_count),
            silence: AlertSilence::of(alert),
        }
    }
}
