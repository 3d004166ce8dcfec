//! The JSON of an on-call team. A client sends its rotation, overrides and policy back in the same form.
//!
//! Not here: the limits of these lists, and the order of the steps. The store checks both.

use super::readiness::{gaps, unreachable};
use super::schedule::{Handovers, Shift, date_of, day_of, shift_at, shifts_around};
use jiff::civil::Date;
use lockstep_chat::{
    EscalationPolicy, Invalid, Label, PolicyStep, Rotation, ShiftOverride, StepTarget, TeamId, TeamView,
};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::json::alerts::TargetFields;
use lockstep_gateway::json::quiet::{DAY_MINUTES, clock, minutes};
use lockstep_gateway::json::{Instant, instant};
use lockstep_parse::{instants, names};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::ops::Not;
use utoipa::ToSchema;

const DAYS_AHEAD: u64 = 62;
const STRIP_DAYS: i64 = 14;

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = OnCallTeam)]
pub struct OnCallTeamJson {
    /// The key of its group. It never changes.
    pub team: String,
    pub handle: String,
    /// The group's title, or else its handle.
    pub title: String,
    pub channel: String,
    /// Whether the caller is a member or an admin.
    pub may_edit: bool,
    /// The people whom a step for everybody rings.
    pub members: Vec<String>,
    pub rotation: RotationJson,
    /// A later one wins over an earlier one.
    pub overrides: Vec<OverrideJson>,
    pub policy: PolicyJson,
    /// The seconds after which an acknowledged alert rings again. Without it, only a new firing ends an
    /// acknowledgement.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acknowledged_s: Option<u32>,
    /// The person who is on call now.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub on_call: Option<String>,
    /// From 7 days ago to 62 days ahead, without holes. Past shifts follow from today's rotation.
    pub shifts: Vec<ShiftJson>,
    /// The 15 bounds of 14 days, each at the time of the handover. The second day is the present one.
    pub days: Vec<Instant>,
    /// The shifts of the next 14 days that have no person, or an unreachable one.
    pub gaps: Vec<ShiftJson>,
    /// The people who have no working device, or no access to the channel.
    pub unreachable: Vec<String>,
}

impl OnCallTeamJson {
    pub fn of(view: &TeamView, now: Timestamp) -> Self {
        let team = &view.team;
        let handovers = Handovers::of(&team.rotation);
        let yesterday = handovers.day_at(now) - 1;

        Self {
            team: team.group.to_string(),
            handle: view.handle.to_string(),
            title: view.title.as_ref().map_or(view.handle.as_str(), Label::as_str).to_owned(),
            channel: team.channel.to_string(),
            may_edit: view.may_edit,
            members: view.people.iter().filter(|one| one.is_member).map(|one| one.user.to_string()).collect(),
            rotation: RotationJson::from(&team.rotation),
            overrides: team.overrides.iter().map(OverrideJson::from).collect(),
            policy: PolicyJson::from(&team.policy),
            acknowledged_s: team.acknowledged_s,
            on_call: shift_at(team, now).user.map(|user| user.to_string()),
            shifts: shifts_around(team, now, DAYS_AHEAD).iter().map(ShiftJson::from).collect(),
            days: (yesterday..=yesterday + STRIP_DAYS).map(|day| Instant(handovers.on(day))).collect(),
            gaps: gaps(view, now).iter().map(ShiftJson::from).collect(),
            unreachable: unreachable(view, now).iter().map(ToString::to_string).collect(),
        }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Shift)]
pub struct ShiftJson {
    pub from: Instant,
    pub until: Instant,
    /// Absent if nobody is on call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    #[serde(rename = "override", skip_serializing_if = "Option::is_none")]
    pub by_override: Option<OverrideJson>,
    /// For an override: the person whom the rotation names at the start of this shift.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub instead_of: Option<String>,
}

impl From<&Shift> for ShiftJson {
    fn from(shift: &Shift) -> Self {
        Self {
            from: Instant(shift.from),
            until: Instant(shift.until),
            user: shift.user.as_ref().map(ToString::to_string),
            by_override: shift.by_override.as_ref().map(OverrideJson::from),
            instead_of: shift.instead_of.as_ref().map(ToString::to_string),
        }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = Rotation)]
pub struct RotationJson {
    /// Up to 50 usernames, in the order of their shifts.
    people: Vec<String>,
    /// `day` or `week`.
    every: String,
    /// A day on which the first person begins, such as `2027-03-08`. The rotation also runs before it. Shifts are
    /// counted from this day, so move it when you change `people`, or the current shift can pass to another person.
    starts_on: String,
    /// The local time of the handover, such as `09:00`.
    at: String,
    /// Such as `Europe/Berlin`.
    time_zone: String,
}

impl From<&Rotation> for RotationJson {
    fn from(rotation: &Rotation) -> Self {
        Self {
            people: rotation.people.iter().map(ToString::to_string).collect(),
            every: if rotation.days == 1 { "day" } else { "week" }.to_owned(),
            starts_on: date_of(rotation.first_day.into()).to_string(),
            at: clock(rotation.minute),
            time_zone: rotation.zone.to_string(),
        }
    }
}

impl TryFrom<RotationJson> for Rotation {
    type Error = ApiError;

    fn try_from(json: RotationJson) -> Result<Self, ApiError> {
        let days = match json.every.as_str() {
            "day" => 1,
            "week" => 7,
            _ => return Err(Invalid::new("every", "must be day or week").into()),
        };
        let date = Date::strptime("%Y-%m-%d", &json.starts_on).ok().filter(|date| date.year() >= 1970);
        let minute = minutes(&json.at).filter(|minute| *minute < DAY_MINUTES);

        Ok(Self {
            people: json.people.iter().map(|name| names::handle(name)).collect::<Result<_, _>>()?,
            zone: names::time_zone(&json.time_zone)?,
            first_day: day_of(date.ok_or_else(|| Invalid::new("starts_on", "must be a day such as 2027-03-08"))?),
            minute: minute.ok_or_else(|| Invalid::new("at", "must be a time from 00:00 to 23:59"))?,
            days,
        })
    }
}

/// A person who is on call instead of the rotation. It has no id: send it back unchanged to remove it.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = ShiftOverride)]
pub struct OverrideJson {
    user: String,
    /// A time in RFC 3339.
    from: String,
    until: String,
}

impl From<&ShiftOverride> for OverrideJson {
    fn from(ShiftOverride { user, from, until }: &ShiftOverride) -> Self {
        Self { user: user.to_string(), from: instant(*from), until: instant(*until) }
    }
}

impl TryFrom<OverrideJson> for ShiftOverride {
    type Error = ApiError;

    fn try_from(json: OverrideJson) -> Result<Self, ApiError> {
        Ok(Self {
            user: names::handle(&json.user)?,
            from: instants::of_field("from", &json.from)?,
            until: instants::of_field("until", &json.until)?,
        })
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = EscalationPolicy)]
pub struct PolicyJson {
    /// 1 to 10 steps, each later than the one before.
    steps: Vec<EscalationStep>,
    /// The seconds of a round. It ends after its last step, and lasts a day at most.
    round_s: u32,
    /// The number of rounds after the first, up to 9.
    repeats: u8,
    /// Whether the rounds go on beyond `repeats`, until somebody answers.
    #[serde(default, skip_serializing_if = "Not::not")]
    until_answered: bool,
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct EscalationStep {
    /// The seconds since the start of the round. The first step has 0.
    after_s: u32,
    /// `on_call`, `everybody`, `user`, `next` for the next person of the rotation, or `team`.
    target: String,
    /// The username for the target `user`.
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<String>,
    /// For the target `team`: the key or the handle of the team whose person on call is rung.
    #[serde(skip_serializing_if = "Option::is_none")]
    team: Option<String>,
}

impl EscalationStep {
    fn of(step: &PolicyStep) -> Self {
        let TargetFields { target, user, team } = TargetFields::of(&step.target);
        Self { after_s: step.after_s, target: target.to_owned(), user, team }
    }

    /// The caller must look up the id of another team.
    fn parse(&self) -> Result<PolicyStep, ApiError> {
        let rule = "must be on_call, next or everybody alone, or user with a `user`, or team with a `team`";
        let target = match (self.target.as_str(), &self.user, &self.team) {
            ("on_call", None, None) => StepTarget::OnCall,
            ("next", None, None) => StepTarget::Next,
            ("everybody", None, None) => StepTarget::Everybody,
            ("user", Some(user), None) => StepTarget::Person(names::handle(user)?),
            ("team", None, Some(team)) => StepTarget::Team(TeamId::default(), names::handle(team)?),
            _ => return Err(Invalid::new("target", rule).into()),
        };
        Ok(PolicyStep { after_s: self.after_s, target })
    }
}

impl From<&EscalationPolicy> for PolicyJson {
    fn from(policy: &EscalationPolicy) -> Self {
        let EscalationPolicy { round_s, repeats, until_answered, .. } = *policy;
        Self { steps: policy.steps.iter().map(EscalationStep::of).collect(), round_s, repeats, until_answered }
    }
}

impl TryFrom<PolicyJson> for EscalationPolicy {
    type Error = ApiError;

    fn try_from(PolicyJson { steps, round_s, repeats, until_answered }: PolicyJson) -> Result<Self, ApiError> {
        let steps = steps.iter().map(EscalationStep::parse).collect::<Result<_, _>>()?;
        Ok(Self { steps, round_s, repeats, until_answered })
    }
}
