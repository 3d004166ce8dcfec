//! The JSON of an alert's timeline.

use super::{AlertDeed, AlertJson, TargetFields, severity_name, way_name};
use crate::json::Instant;
use lockstep_chat::{AlertActor, AlertStory, Happening, RestartCause, RingWay, SilenceKind, TimelineEntry, UserName};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::Not;
use utoipa::ToSchema;

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = AlertDetails)]
pub struct AlertDetailsJson {
    pub alert: AlertJson,
    /// The oldest first. It keeps the first 100 entries and the newest 400.
    pub timeline: Vec<AlertMoment>,
}

impl From<&AlertStory> for AlertDetailsJson {
    fn from(AlertStory { alert, timeline }: &AlertStory) -> Self {
        Self { alert: alert.into(), timeline: timeline.iter().map(AlertMoment::of).collect() }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AlertMoment {
    pub at: Instant,
    /// `fired`, `rang`, `skipped`, `repeated`, `acknowledged`, `unanswered` or `resolved`. For members: `news` or `recovered`.
    /// For silences: `snoozed`, `paused`, `low` or `restarted`. For rings: `handover`, `rang_owner`, `accepted`, `refused`
    /// or `untaken`.
    #[schema(value_type = String)]
    pub r#type: MomentType,
    /// The person who has acted. For a step, the person who has escalated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// Whether the restore of a backup has resolved the alert.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub restore: bool,
    /// For a step: `on_call`, `everybody`, `user`, `next` or `team`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub target: Option<Cow<'static, str>>,
    /// For a step that a timer has fired: when it was due.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due_at: Option<Instant>,
    /// The people who were rung.
    pub people: Vec<String>,
    /// The notification methods by which a step has rung, or by which a person has responded.
    pub ways: Vec<Cow<'static, str>>,
    /// From 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub step: Option<u16>,
    /// From 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub round: Option<u16>,
    /// The number of repeats in a row, or of all members that are new or have recovered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub count: Option<u32>,
    /// The names of the first few of those members.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub members: Option<Vec<String>>,
    /// For `news`: the severity to which the alert has risen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub severity: Option<Cow<'static, str>>,
    /// For a restart: `news`, `timeout`, `snooze`, `pause`, `source`, `settings` or `still_firing`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<Cow<'static, str>>,
    /// The end of a snooze or a pause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<Instant>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MomentType {
    Fired,
    Rang,
    Skipped,
    Repeated,
    Acknowledged,
    Unanswered,
    Resolved,
    News,
    Recovered,
    Snoozed,
    Paused,
    Low,
    Restarted,
    Handover,
    RangOwner,
    Accepted,
    Refused,
    Untaken,
    /// A command has received a type of a later release.
    #[serde(other)]
    Unknown,
}

fn cause_name(cause: RestartCause) -> &'static str {
    match cause {
        RestartCause::News => "news",
        RestartCause::End(SilenceKind::Acknowledged) => "timeout",
        RestartCause::End(SilenceKind::Snoozed) => "snooze",
        RestartCause::End(SilenceKind::Paused) => "pause",
        RestartCause::Source => "source",
        RestartCause::Settings => "settings",
        RestartCause::StillFiring => "still_firing",
    }
}

impl AlertMoment {
    fn plain(at: Timestamp, kind: MomentType) -> Self {
        Self {
            at: Instant(at),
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
            members: None,
            severity: None,
            cause: None,
            until: None,
        }
    }

    fn of(TimelineEntry { at, what }: &TimelineEntry) -> Self {
        let plain = |kind| Self::plain(*at, kind);
        let of_members = |kind: MomentType, members: &[String], count: u32| Self {
            members: Some(members.to_vec()),
            count: Some(count),
            ..plain(kind)
        };
        let of_ring = |kind: MomentType, user: &UserName, ways: &[RingWay]| Self {
            people: vec![user.to_string()],
            ways: ways.iter().copied().map(way_name).map(Cow::from).collect(),
            ..plain(kind)
        };
        let done = |kind: MomentType, actor: &AlertActor| {
            let AlertDeed { user, way, restore, .. } = AlertDeed::of(actor, *at);
            Self { user, restore, ways: Vec::from_iter(way), ..plain(kind) }
        };

        match what {
            Happening::Opened => plain(MomentType::Fired),
            Happening::Step { round, step, target, rung, is_skipped, due_at, by } => {
                let ways = BTreeSet::from_iter(rung.iter().flat_map(|(_, ways)| ways).copied());
                Self {
                    user: by.as_ref().map(ToString::to_string),
                    target: Some(TargetFields::of(target).target.into()),
                    due_at: due_at.map(Instant),
                    people: rung.iter().map(|(user, _)| user.to_string()).collect(),
                    ways: ways.into_iter().map(way_name).map(Cow::from).collect(),
                    step: Some(u16::from(*step) + 1),
                    round: Some(u16::from(*round) + 1),
                    ..plain(if *is_skipped { MomentType::Skipped } else { MomentType::Rang })
                }
            }
            Happening::Repeated(count) => Self { count: Some(*count), ..plain(MomentType::Repeated) },
            Happening::Acknowledged(actor) => done(MomentType::Acknowledged, actor),
            Happening::Resolved(actor) => done(MomentType::Resolved, actor),
            Happening::Unanswered => plain(MomentType::Unanswered),
            Happening::News { members, count, rise } => Self {
                severity: rise.map(severity_name).map(Cow::from),
                ..of_members(MomentType::News, members, *count)
            },
            Happening::Recovered { members, count } => of_members(MomentType::Recovered, members, *count),
            Happening::Restarted(cause) => {
                Self { cause: Some(cause_name(*cause).into()), ..plain(MomentType::Restarted) }
            }
            Happening::Snoozed { by, until } => Self { until: Some(Instant(*until)), ..done(MomentType::Snoozed, by) },
            Happening::Paused(until) => Self { until: Some(Instant(*until)), ..plain(MomentType::Paused) },
            Happening::Low => plain(MomentType::Low),
            Happening::Rang { user, ways, is_handover } => {
                of_ring(if *is_handover { MomentType::Handover } else { MomentType::RangOwner }, user, ways)
            }
            Happening::Delivery { user, way, is_accepted } => {
                of_ring(if *is_accepted { MomentType::Accepted } else { MomentType::Refused }, user, &[*way])
            }
            Happening::Untaken => plain(MomentType::Untaken),
        }
    }
}
