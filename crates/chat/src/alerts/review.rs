//! Brings a team's open alerts in line with its present state, after each handover and each change of the team.
//!
//! The new person on call is rung for each urgent alert that nobody has answered. A notice informs them of all others.
//! The acknowledgement of a person who has left ends, because nobody looks after that alert.

use super::records::{ALERTS_PAGE_MAX, Duty};
use super::{find, index, rings, save, seconds_after, silences, steps, timeline};
use crate::on_call::{self, OnCallTeam, Review};
use crate::request::context::Context;
use crate::table::keys::{id_of, under};
use crate::table::kv::Result;
use crate::types::alerts::{Alert, AlertActor, AlertState, Happening, RestartCause, Silence, SilenceKind};
use crate::types::ids::AlertId;
use crate::types::on_call::StepTarget;
use crate::types::time::Timestamp;

/// Looks at the next 100 alerts. Returns whether the new person on call must get the notice.
pub(super) fn go_on(context: &mut Context<'_, '_, '_>, team: &OnCallTeam, duty: &Duty) -> Result<bool> {
    let mut review = on_call::review(context.store, team.id)?.unwrap_or_default();
    let is_new_holder = review.holder != duty.on_call;
    if is_new_holder {
        review = Review { holder: duty.on_call.clone(), is_handover: true, after: None, ..review };
    }

    let section = index::section(index::OPEN, &team.channel, team.id);
    let rest = under(&section, review.after.map(|id| index::key_in(&section, id)));
    let keys = context.store.first_pairs(&rest, ALERTS_PAGE_MAX)?;
    let ids = keys.keys().map(|key| id_of(key).map(AlertId)).collect::<Result<Vec<_>>>()?;
    let mut is_inherited = false;
    for &id in &ids {
        let Some(alert) = find(context.store, id)? else { continue };
        let is_from_later = review.requested_at.is_some_and(|at| at < id.0);
        let has_holder = review.holder.as_ref().is_some_and(|user| alert.ringing.contains(user));
        let begins_with_others = alert.policy.steps.first().is_some_and(|step| step.target != StepTarget::OnCall);
        let is_from_this_shift = is_from_later && (has_holder || begins_with_others);

        is_inherited |= !is_from_this_shift;
        look_at(context, alert, team, duty, review.is_handover && !is_from_this_shift)?;
    }

    review.after = ids.get(ALERTS_PAGE_MAX - 1).copied();
    review.is_handover &= review.after.is_some();
    if review.after.is_none() {
        review.requested_at = None;
    }
    let next_shift = duty.shift_end.map(|end| end.max(seconds_after(duty.now, 1)));
    let due_at = if review.after.is_some() { Some(Timestamp(0)) } else { next_shift };
    on_call::put_review(context.store, team.id, review, due_at);
    Ok(is_new_holder && duty.on_call.is_some() && is_inherited)
}

fn look_at(
    context: &mut Context<'_, '_, '_>,
    old: Alert,
    team: &OnCallTeam,
    duty: &Duty,
    is_handover: bool,
) -> Result<()> {
    let mut alert = old.clone();
    if alert.state() == AlertState::Firing && !alert.is_quiet() {
        let has_lost_all = drop_leavers(context, &mut alert)?;
        if is_handover || has_lost_all {
            hand_over(context, &mut alert, duty)?;
        }
    } else if let Some((AlertActor::Person(owner, _), _)) = &alert.acknowledged
        && !on_call::can_ring(context.store, &alert.channel, owner)?
    {
        steps::restart(context, &mut alert, duty, RestartCause::End(SilenceKind::Acknowledged))?;
    } else {
        follow_settings(context, &mut alert, team, duty)?;
    }

    if alert == old { Ok(()) } else { save(context, alert) }
}

/// Returns whether the last person who was rung has left.
fn drop_leavers(context: &mut Context<'_, '_, '_>, alert: &mut Alert) -> Result<bool> {
    let rung = std::mem::take(&mut alert.ringing);
    let has_rung = !rung.is_empty();
    for user in rung {
        if on_call::can_ring(context.store, &alert.channel, &user)? {
            alert.ringing.push(user);
        } else {
            rings::stop(context, &user, alert.id, alert.turn)?;
        }
    }
    Ok(has_rung && alert.ringing.is_empty())
}

/// Rings the person on call, or everybody if nobody is on call and nobody else is being rung. The policy continues.
fn hand_over(context: &mut Context<'_, '_, '_>, alert: &mut Alert, duty: &Duty) -> Result<()> {
    let mut people = steps::people_of(context.store, alert, &StepTarget::OnCall, duty)?;
    if people.is_empty() && alert.ringing.is_empty() {
        people = steps::people_of(context.store, alert, &StepTarget::Everybody, duty)?;
        if people.is_empty() {
            people = steps::admins_instead(context.store, alert, &StepTarget::Everybody, duty)?;
        }
    }

    // A phone makes no sound for a turn that it shows already.
    alert.turn = alert.turn.wrapping_add(1);
    for user in people {
        let (ways, _) = steps::ring(context, alert, &user)?;
        timeline::add(context, alert, Happening::Rang { user, ways, is_handover: true })?;
    }
    Ok(())
}

/// Applies the current settings to an alert: the team's acknowledgement timeout, the source's pause, and the severities
/// for which the source rings.
fn follow_settings(context: &mut Context<'_, '_, '_>, alert: &mut Alert, team: &OnCallTeam, duty: &Duty) -> Result<()> {
    let source = alert.source().map(|id| on_call::source(context.store, id)).transpose()?.flatten();
    let was_low = alert.is_low;
    alert.is_low &= source.as_ref().is_some_and(|source| source.rings_only_high);

    if let Some((_, at)) = alert.acknowledged {
        if !alert.has_open_news && alert.silent_until(SilenceKind::Snoozed).is_none() {
            alert.silence = silences::time_out(team, at);
        }
    } else if was_low && !alert.is_low {
        steps::restart(context, alert, duty, RestartCause::Settings)?;
    } else if alert.silence.is_some() {
        match source.and_then(|source| source.pause_at(duty.now)) {
            Some(until) => alert.silence = Some(Silence { kind: SilenceKind::Paused, until }),
            None => silences::wake(context, alert, duty)?,
        }
    }
    Ok(())
}
