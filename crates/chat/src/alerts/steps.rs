//! The life of an alert: it opens, advances through its policy, and stops.
//!
//! An alert has exactly one timer while it fires and its policy has not ended. Otherwise it has none (S9).

use super::records::Duty;
use super::{index, post, rings, save, seconds_after, timeline};
use crate::inbox::arrivals;
use crate::on_call::{self, AlertTask, AlertTimer, OnCallTeam, RingDevice, STEP_PEOPLE_MAX};
use crate::request::context::Context;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::alerts::{Alert, AlertActor, AlertCard, AlertOrigin, AlertState, Happening};
use crate::types::names::{Text, UserName};
use crate::types::on_call::StepTarget;
use crate::types::time::Timestamp;

/// The reason why a policy advances.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    Opening,
    /// The timer with this due time.
    Timer(Timestamp),
    Escalation,
}

/// The content of a new alert, or of a repeat.
pub(super) struct Firing<'e> {
    pub(super) text: &'e Text,
    pub(super) card: AlertCard,
    pub(super) duty: &'e Duty,
}

fn timer_of(alert: &Alert) -> Option<AlertTimer> {
    let task = AlertTask::Step { alert: alert.id, team: alert.team, turn: alert.turn };
    alert.due_at.map(|due_at| AlertTimer { due_at, task })
}

fn end_turn(store: &mut Overlay<'_>, alert: &mut Alert) {
    if let Some(timer) = timer_of(alert) {
        timer.cancel(store);
    }
    alert.due_at = None;
    alert.turn = alert.turn.wrapping_add(1);
    alert.is_unanswered = false;
}

/// Posts the alert, and fires its first step. Its id is the timestamp of the operation.
pub(super) fn open<'e>(
    context: &mut Context<'_, '_, 'e>,
    team: OnCallTeam,
    (origin, key): (AlertOrigin, Option<[u8; 32]>),
    firing: Firing<'e>,
) -> Result<()> {
    let mut alert = Alert {
        id: context.at,
        channel: team.channel,
        team: team.id,
        group: team.group,
        origin,
        key,
        card: firing.card,
        opened_at: context.wall,
        count: 1,
        fired_at: context.wall,
        acknowledged: None,
        resolved: None,
        policy: team.policy,
        turn: 0,
        round: 0,
        next_step: 0,
        due_at: None,
        ringing: Vec::new(),
        is_unanswered: false,
        changed_at: context.at,
    };

    post(context, &alert.channel, firing.text);
    index::add(context.store, &alert)?;
    timeline::add(context, &alert, Happening::Opened)?;
    advance(context, &mut alert, firing.duty, Cause::Opening)?;
    save(context, alert)
}

/// Fires the next step and starts the next timer, or ends the policy. The caller saves the alert.
pub(super) fn advance(context: &mut Context<'_, '_, '_>, alert: &mut Alert, duty: &Duty, cause: Cause) -> Result<()> {
    end_turn(context.store, alert);
    if alert.next_target().is_none() && cause != Cause::Escalation {
        alert.is_unanswered = true;
        return timeline::add(context, alert, Happening::Unanswered);
    }
    if usize::from(alert.next_step) >= alert.policy.steps.len() {
        alert.round = alert.round.saturating_add(1);
        alert.next_step = 0;
    }

    let mut reached_s = 0;
    for step in alert.policy.steps.clone().into_iter().skip(usize::from(alert.next_step)) {
        let has_device = fire_step(context, alert, step.target, duty, cause)?;
        alert.next_step = alert.next_step.saturating_add(1);
        reached_s = step.after_s;
        if has_device {
            break;
        }
    }

    let next_s = alert.policy.steps.get(usize::from(alert.next_step)).map_or(alert.policy.round_s, |step| step.after_s);
    alert.due_at = Some(next_due(duty.now, u64::from(next_s.saturating_sub(reached_s)), cause));
    if let Some(timer) = timer_of(alert) {
        timer.start(context.store);
    }
    Ok(())
}

/// The delays of timers do not add up. But after an outage, people still get half of a step's time to answer.
fn next_due(now: Timestamp, gap_s: u64, cause: Cause) -> Timestamp {
    match cause {
        Cause::Timer(due_at) => seconds_after(due_at, gap_s).max(Timestamp(now.0.saturating_add(gap_s * 500_000))),
        Cause::Opening | Cause::Escalation => seconds_after(now, gap_s),
    }
}

fn people_of(store: &Overlay<'_>, alert: &Alert, target: &StepTarget, duty: &Duty) -> Result<Vec<UserName>> {
    let named = match target {
        StepTarget::OnCall => Vec::from_iter(duty.on_call.clone()),
        StepTarget::Person(user) => vec![user.clone()],
        StepTarget::Everybody => match on_call::team(store, alert.team)? {
            Some(team) => on_call::members(store, &team)?,
            None => Vec::new(),
        },
    };

    let mut people = Vec::new();
    for user in named {
        if people.len() < STEP_PEOPLE_MAX && on_call::can_ring(store, &alert.channel, &user)? {
            people.push(user);
        }
    }
    Ok(people)
}

/// Returns whether one of the step's people has a device that counts. Everybody replaces a named person who cannot be rung.
fn fire_step(
    context: &mut Context<'_, '_, '_>,
    alert: &mut Alert,
    mut target: StepTarget,
    duty: &Duty,
    cause: Cause,
) -> Result<bool> {
    if let StepTarget::Person(user) = &target
        && !on_call::can_ring(context.store, &alert.channel, user)?
    {
        target = StepTarget::Everybody;
    }

    let mut rung = Vec::new();
    let mut has_device = false;
    for user in people_of(context.store, alert, &target, duty)? {
        let pager = on_call::pager(context.store, &user)?;
        has_device |= pager.devices.iter().any(RingDevice::counts);
        rings::start(context, &user, Some(&*alert));
        if !alert.ringing.contains(&user) {
            alert.ringing.push(user.clone());
        }
        rung.push((user, rings::ways(&pager)));
    }

    let step = Happening::Step {
        round: alert.round,
        step: alert.next_step,
        target,
        rung,
        is_skipped: !has_device,
        due_at: if let Cause::Timer(due_at) = cause { Some(due_at) } else { None },
        by: (cause == Cause::Escalation).then(|| context.user.clone()),
    };
    timeline::add(context, alert, step)?;
    Ok(has_device)
}

/// Ends the timer and all rings.
pub(super) fn stop(context: &mut Context<'_, '_, '_>, alert: &mut Alert) -> Result<()> {
    end_turn(context.store, alert);
    for user in std::mem::take(&mut alert.ringing) {
        rings::stop(context, &user, alert.id, alert.turn)?;
    }
    Ok(())
}

/// Changes only a firing alert, so the first of two people stays its owner.
pub(super) fn acknowledge(context: &mut Context<'_, '_, '_>, mut alert: Alert, actor: AlertActor) -> Result<()> {
    if alert.state() != AlertState::Firing {
        return Ok(());
    }

    stop(context, &mut alert)?;
    alert.acknowledged = Some((actor.clone(), context.wall));
    context.store.put(index::acknowledged_key(alert.id), encode(&context.at));
    if let AlertActor::Person(user, _) = &actor {
        arrivals::taken_over(context, user, (&alert.channel, alert.id))?;
    }

    timeline::add(context, &alert, Happening::Acknowledged(actor))?;
    save(context, alert)
}

pub(super) fn resolve(context: &mut Context<'_, '_, '_>, mut alert: Alert, actor: AlertActor) -> Result<()> {
    if alert.resolved.is_some() {
        return Ok(());
    }

    stop(context, &mut alert)?;
    alert.resolved = Some((actor.clone(), context.wall));
    index::close(context.store, &alert)?;
    timeline::add(context, &alert, Happening::Resolved(actor))?;
    save(context, alert)
}
