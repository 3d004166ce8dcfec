//! The limits of on-call, and the checks that need no store.

use crate::on_call::{Rotation, ShiftOverride, seconds_after};
use crate::table::failure::Failure;
use crate::types::on_call::{EscalationPolicy, OnCallRefusal, SourceFormat};
use crate::types::packed::Packed;
use crate::types::time::{DECIMAL_TIMESTAMP_MAX, Timestamp};

pub const ON_CALL_TEAMS_MAX: usize = 100;
pub const ROTATION_PEOPLE_MAX: usize = 50;
pub const OVERRIDES_MAX: usize = 100;
const POLICY_STEPS_MAX: usize = 10;
pub const TEAM_SOURCES_MAX: usize = 50;
/// A further device is refused, because replacing one would silence a phone.
pub const RING_DEVICES_MAX: usize = 10;
pub const NTFY_SERVERS_MAX: usize = 20;
/// The most people whom one step rings.
pub const STEP_PEOPLE_MAX: usize = 100;

pub(crate) const DAY_S: u32 = 86_400;
const REPEATS_MAX: u8 = 9;
const ADDRESS_BYTES_MAX: usize = 2_048;
/// From 1900-01-01 to 2200-01-01, so that no sum of days overflows.
const FIRST_DAYS: std::ops::Range<i32> = -25_567..84_006;

pub(crate) fn require_valid(holds: bool, rule: &str) -> Result<(), Failure> {
    if holds { Ok(()) } else { Err(OnCallRefusal::invalid(rule).into()) }
}

pub(super) fn check_rotation(rotation: &Rotation) -> Result<(), Failure> {
    require_valid(rotation.people.len() <= ROTATION_PEOPLE_MAX, "a rotation has at most 50 people; remove some")?;
    require_valid(matches!(rotation.days, 1 | 7), "a shift must last one day or one week")?;
    require_valid(rotation.minute < 24 * 60, "the handover must be between 00:00 and 23:59")?;
    require_valid(FIRST_DAYS.contains(&rotation.first_day), "a rotation must start in the years 1900 to 2199")
}

pub(super) fn check_override(shift: &ShiftOverride) -> Result<(), Failure> {
    require_valid(shift.from < shift.until, "an override must end after it begins")?;
    require_valid(shift.until <= DECIMAL_TIMESTAMP_MAX, "an override must end before the year 2286")
}

pub(super) fn check_policy(policy: &EscalationPolicy) -> Result<(), Failure> {
    let steps = &policy.steps;
    require_valid((1..=POLICY_STEPS_MAX).contains(&steps.len()), "an escalation policy must have 1 to 10 steps")?;
    require_valid(steps.first().is_some_and(|step| step.after_s == 0), "the first step must ring at once")?;
    require_valid(
        steps.is_sorted_by(|one, next| one.after_s < next.after_s),
        "each step must be later than the one before",
    )?;

    require_valid(steps.iter().all(|step| step.after_s < policy.round_s), "a round must end after its last step")?;
    require_valid(policy.round_s <= DAY_S, "a round must end within 24 hours")?;
    require_valid(policy.repeats <= REPEATS_MAX, "an escalation policy repeats at most 9 times")
}

pub(super) fn check_acknowledged(seconds: Option<u32>) -> Result<(), Failure> {
    let is_valid = seconds.is_none_or(|seconds| (1..=7 * DAY_S).contains(&seconds));
    require_valid(is_valid, "an acknowledgement lasts 1 second to 7 days")
}

pub(super) fn check_pause(until: Option<Timestamp>, now: Timestamp) -> Result<(), Failure> {
    let latest = seconds_after(now, u64::from(35 * DAY_S));
    require_valid(until.is_none_or(|until| now < until && until <= latest), "a pause must end within the next 35 days")
}

pub(super) fn check_period(format: SourceFormat, period_s: Option<u32>) -> Result<(), Failure> {
    if format != SourceFormat::Heartbeat {
        return require_valid(period_s.is_none(), "only a heartbeat has a period; leave it out");
    }

    let is_valid = period_s.is_some_and(|period_s| (1..=35 * DAY_S).contains(&period_s));
    require_valid(is_valid, "a heartbeat needs a period of 1 second to 35 days")
}

pub(super) fn check_secret(secret: &Packed) -> Result<(), Failure> {
    require_valid((16..=64).contains(&secret.0.len()), "a secret must have 16 to 64 bytes")
}

pub(super) fn check_address(address: &[u8]) -> Result<(), Failure> {
    require_valid((1..=ADDRESS_BYTES_MAX).contains(&address.len()), "an address or a key must have 1 to 2,048 bytes")
}
