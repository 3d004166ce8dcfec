//! Turns a rotation and its overrides into shifts. Each instant lies in exactly one shift.
//!
//! Handovers follow the local clock. If the clock skips 02:30, that handover is at 03:30. If it shows 02:30 twice, the
//! first one counts. Days are civil days, counted from 1970-01-01.

use jiff::SignedDuration;
use jiff::civil::{Date, date};
use jiff::tz::TimeZone;
use lockstep_chat::{Duty, Label, OnCallTeam, Rotation, ShiftOverride, UserName};
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::ids::{TIMESTAMP_MAX, Timestamp};
use std::ops::Range;

const DAY_ZERO: Date = date(1970, 1, 1);
const FIRST_MONDAY: i32 = 4;
/// The store drops older overrides, so older shifts would be wrong.
const DAYS_BACK: u64 = 7;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shift {
    pub from: Timestamp,
    /// The first instant of the next shift.
    pub until: Timestamp,
    /// `None` if the rotation has no people.
    pub user: Option<UserName>,
    pub by_override: Option<ShiftOverride>,
    /// For an override: the rotation's person at `from`, if that is somebody else.
    pub instead_of: Option<UserName>,
}

pub(super) fn date_of(day: i64) -> Date {
    DAY_ZERO.saturating_add(SignedDuration::from_hours(24 * day))
}

pub(super) fn day_of(date: Date) -> i32 {
    i32::try_from(date.duration_since(DAY_ZERO).as_hours() / 24).unwrap_or_default()
}

/// A rotation in its time zone.
pub(super) struct Handovers<'a> {
    rotation: &'a Rotation,
    zone: TimeZone,
}

impl<'a> Handovers<'a> {
    /// Only a newer release may know the zone. Somebody must be rung anyway, so it then counts as UTC.
    pub(super) fn of(rotation: &'a Rotation) -> Self {
        Self { rotation, zone: TimeZone::get(rotation.zone.as_str()).unwrap_or(TimeZone::UTC) }
    }

    /// The time of the handover on this day, also if nobody hands over on it.
    pub(super) fn on(&self, day: i64) -> Timestamp {
        let since_midnight = SignedDuration::from_mins(i64::from(self.rotation.minute) % (24 * 60));
        let local = date_of(day).at(0, 0, 0, 0).saturating_add(since_midnight);
        let instant = self.zone.to_timestamp(local).unwrap_or(jiff::Timestamp::MAX);
        Timestamp(instant.as_microsecond().try_into().unwrap_or(0))
    }

    /// The last day whose time of handover has come. It compares instants, because the local clock can go back.
    pub(super) fn day_at(&self, at: Timestamp) -> i64 {
        let in_utc = (at.min(TIMESTAMP_MAX).0 / DAY_US).cast_signed();
        (in_utc - 2..=in_utc + 1).rev().find(|day| self.on(*day) <= at).unwrap_or(in_utc - 3)
    }

    /// The first day of the shift, and its person.
    fn turn_at(&self, at: Timestamp) -> (i64, Option<UserName>) {
        let Rotation { people, first_day, .. } = self.rotation;
        let turn = (self.day_at(at) - i64::from(*first_day)).div_euclid(self.turn_days());
        let user = turn.checked_rem_euclid(people.len() as i64).and_then(|index| people.get(index as usize));
        (i64::from(*first_day) + turn * self.turn_days(), user.cloned())
    }

    fn turn_days(&self) -> i64 {
        self.rotation.days.max(1).into()
    }

    fn shift_at(&self, overrides: &[ShiftOverride], at: Timestamp) -> Shift {
        let Some(index) = overrides.iter().rposition(|one| (one.from..one.until).contains(&at)) else {
            let (day, user) = self.turn_at(at);
            let span = uncovered(self.on(day)..self.on(day + self.turn_days()), overrides, at);
            return Shift { from: span.start, until: span.end, user, by_override: None, instead_of: None };
        };

        let winner = &overrides[index];
        let span = uncovered(winner.from..winner.until, &overrides[index + 1..], at);
        Shift {
            from: span.start,
            until: span.end,
            user: Some(winner.user.clone()),
            by_override: Some(winner.clone()),
            instead_of: self.turn_at(span.start).1.filter(|user| *user != winner.user),
        }
    }
}

/// The part of `span` around `at` that these overrides leave. None of them covers `at`.
fn uncovered(mut span: Range<Timestamp>, overrides: &[ShiftOverride], at: Timestamp) -> Range<Timestamp> {
    for one in overrides {
        if one.until <= at {
            span.start = span.start.max(one.until);
        } else {
            span.end = span.end.min(one.from);
        }
    }
    span
}

pub fn shift_at(team: &OnCallTeam, at: Timestamp) -> Shift {
    Handovers::of(&team.rotation).shift_at(&team.overrides, at)
}

/// All shifts that overlap the period, in order and uncut.
pub fn shifts(team: &OnCallTeam, from: Timestamp, until: Timestamp) -> Vec<Shift> {
    let handovers = Handovers::of(&team.rotation);
    let mut all = Vec::new();
    let mut at = from;

    while at < until.min(TIMESTAMP_MAX) {
        let shift = handovers.shift_at(&team.overrides, at);
        assert!(shift.until > at, "a shift ends after each of its instants");
        at = shift.until;
        all.push(shift);
    }
    all
}

/// The shifts from a week ago on.
pub fn shifts_around(team: &OnCallTeam, now: Timestamp, days_ahead: u64) -> Vec<Shift> {
    let from = Timestamp(now.0.saturating_sub(DAYS_BACK * DAY_US));
    shifts(team, from, Timestamp(now.0.saturating_add(days_ahead * DAY_US)))
}

/// For an operation that may fire a step. It lacks the people of other targets.
pub fn duty(team: &OnCallTeam, now: Timestamp) -> Duty {
    Duty { now, revision: team.revision, on_call: shift_at(team, now).user, ..Duty::default() }
}

/// The first person of the rotation's later shifts who is not on call now.
pub fn next_person(team: &OnCallTeam, now: Timestamp) -> Option<UserName> {
    let handovers = Handovers::of(&team.rotation);
    let on_call = handovers.shift_at(&team.overrides, now).user;
    let (day, _) = handovers.turn_at(now);

    let mut turns = 1..=team.rotation.people.len() as i64;
    let person_of = |turn| handovers.turn_at(handovers.on(day + turn * handovers.turn_days())).1;
    turns.find_map(|turn| person_of(turn).filter(|user| Some(user) != on_call.as_ref()))
}

/// Weekly on Monday at 09:00, and still without people. Its first shift is the present one.
pub fn default_rotation(zone: Label, now: Timestamp) -> Rotation {
    let rotation = Rotation { people: Vec::new(), zone, first_day: FIRST_MONDAY, minute: 9 * 60, days: 7 };
    let (monday, _) = Handovers::of(&rotation).turn_at(now);
    Rotation { first_day: monday.try_into().unwrap_or(FIRST_MONDAY), ..rotation }
}
