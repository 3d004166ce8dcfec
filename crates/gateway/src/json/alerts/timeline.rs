//! The JSON of an alert's timeline.

use super::{AlertDeed, AlertJson, TargetFields, severity_name, way_name};
use crate::json::Instant;
use lockstep_chat::{AlertActor, AlertStory, Happening, RestartCause, RingWay, SilenceKind, TimelineEntry, UserName};
use serde::Serialize;
use std::collections::BTreeSet;
use std::ops::Not;
use utoipa::ToSchema;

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
    /// `fired`, `rang`, `skipped`, `repeated`, `acknowledged`, `unanswered` or `resolved`. For members: `news` or `recovered`.
    /// For silences: `snoozed`, `paused`, `low` or `restarted`. For rings: `handover`, `rang_owner`, `accepted`, `refused`
    /// or `untaken`.
    r#type: &'static str,
    /// The person who has acted. For a step, the person who has escalated.
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<String>,
    /// Whether the restore of a backup has resolved the alert.
    #[serde(skip_serializing_if = "Not::not")]
    restore: bool,
    /// For a step: `on_call`, `everybody`, `user`, `next` or `team`.
    #[serde(skip_serializing_if = "Option::is_none")]
    target: Option<&'static str>,
    /// For a step that a timer has fired: when it was due.
    #[serde(skip_serializing_if = "Option::is_none")]
    due_at: Option<Instant>,
    /// The people who were rung.
    people: Vec<String>,
    /// The ways by which a step has rung, or by which a person has answered.
    ways: Vec<&'static str>,
    /// From 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    step: Option<u16>,
    /// From 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    round: Option<u16>,
    /// The number of repeats in a row, or of all members that are new or have recovered.
    #[serde(skip_serializing_if = "Option::is_none")]
    count: Option<u32>,
    /// The names of the first few of those members.
    #[serde(skip_serializing_if = "Option::is_none")]
    members: Option<Vec<String>>,
    /// For news: the severity to which the alert has risen.
    #[serde(skip_serializing_if = "Option::is_none")]
    severity: Option<&'static str>,
    /// For a restart: `news`, `timeout`, `snooze`, `pause`, `source`, `settings` or `still_firing`.
    #[serde(skip_serializing_if = "Option::is_none")]
    cause: Option<&'static str>,
    /// The end of a snooze or a pause.
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Instant>,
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
            members: None,
            severity: None,
            cause: None,
            until: None,
        };
        let of_members = |kind: &'static str, members: &[String], count: u32| Self {
            members: Some(members.to_vec()),
            count: Some(count),
            ..plain(kind)
        };
        let of_ring = |kind: &'static str, user: &UserName, ways: &[RingWay]| Self {
            people: vec![user.to_string()],
            ways: ways.iter().copied().map(way_name).collect(),
            ..plain(kind)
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
                    target: Some(TargetFields::of(target).target),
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
            Happening::News { members, count, rise } => {
                Self { severity: rise.map(severity_name), ..of_members("news", members, *count) }
            }
            Happening::Recovered { members, count } => of_members("recovered", members, *count),
            Happening::Restarted(cause) => Self { cause: Some(cause_name(*cause)), ..plain("restarted") },
            Happening::Snoozed { by, until } => Self { until: Some(Instant(*until)), ..done("snoozed", by) },
            Happening::Paused(until) => Self { until: Some(Instant(*until)), ..plain("paused") },
            Happening::Low => plain("low"),
            Happening::Rang { user, ways, is_handover } => {
                of_ring(if *is_handover { "handover" } else { "rang_owner" }, user, ways)
            }
            Happening::Delivery { user, way, is_accepted } => {
                of_ring(if *is_accepted { "accepted" } else { "refused" }, user, &[*way])
            }
            Happening::Untaken => plain("untaken"),
        }
    }
}
