//! The shifts of an on-call team, and its gaps. The store knows no time zones, so gateways work both out.
//!
//! When an account leaves a rotation, apply moves the rotation's start, so that the running shift stays with its
//! holder. West of UTC-10, this can fail in the last two hours of a shift.

mod json;
mod readiness;
mod schedule;

pub use json::{OnCallTeamJson, OverrideJson, PolicyJson, RotationJson, ShiftJson};
pub use readiness::{gaps, is_silent, unreachable};
pub use schedule::{Shift, default_rotation, duty, next_person, shift_at, shifts, shifts_around};

use lockstep_chat::{OnCallRefusal, Refusal, TeamView, UserName};
use lockstep_gateway::error::ApiError;

/// The team whose group has this key, or else this handle.
pub fn named(mut views: Vec<TeamView>, name: &UserName) -> Result<TeamView, ApiError> {
    let by_key = views.iter().position(|view| view.team.group == *name);
    let found = by_key.or_else(|| views.iter().position(|view| view.handle == *name));
    Ok(views.swap_remove(found.ok_or(Refusal::OnCall(OnCallRefusal::TeamNotFound))?))
}

#[cfg(test)]
mod tests;
