//! Finds the people whom no device would wake, and their shifts, before an alert does.

use super::schedule::{Shift, shifts};
use lockstep_chat::{Responder, TeamView, UserName};
use lockstep_parse::instants::{DAY_US, HOUR_US};
use lockstep_protocol::ids::Timestamp;

/// Only a stream counts as listening. It allows for a flight, or a tunnel.
const SILENCE_US_MAX: u64 = 2 * HOUR_US;
const GAPS_AHEAD_US: u64 = 14 * DAY_US;

/// Only a device that listens at a gateway has a `heard_at`. The others are never silent.
pub fn is_silent(heard_at: Option<Timestamp>, now: Timestamp) -> bool {
    heard_at.is_some_and(|at| now.0.saturating_sub(at.0) > SILENCE_US_MAX)
}

fn is_reachable(person: &Responder, now: Timestamp) -> bool {
    person.can_ring && person.devices.iter().any(|device| device.counts && !is_silent(device.heard_at, now))
}

pub fn unreachable(view: &TeamView, now: Timestamp) -> Vec<UserName> {
    view.people.iter().filter(|person| !is_reachable(person, now)).map(|person| person.user.clone()).collect()
}

/// The shifts of the next two weeks that have no person, or an unreachable one.
pub fn gaps(view: &TeamView, now: Timestamp) -> Vec<Shift> {
    let missing = unreachable(view, now);
    let mut all = shifts(&view.team, now, Timestamp(now.0.saturating_add(GAPS_AHEAD_US)));
    all.retain(|shift| shift.user.as_ref().is_none_or(|user| missing.contains(user)));
    all
}
