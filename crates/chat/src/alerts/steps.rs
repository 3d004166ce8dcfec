//! The life of an alert: it opens, advances through its policy, and stops.
//!
//! Its timers follow from its note: one for the next step, one for an untaken ring, and one for the end of a silence
//! (S9).
//!
//! Not here: the reasons for a new start of the policy (`silences.rs`).

use super::records::Duty;
use super::{index, post, rings, save, seconds_after, timeline};
use crate::accounts::suspension;
use crate::inbox::mentions;
use crate::on_call::{self, AlertTask, AlertTimer, OnCallTeam, STEP_PEOPLE_MAX};
use crate::request::context::Context;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::alerts::{Alert, AlertActor, AlertCard, AlertOrigin, AwaitedRing, Happening};
use crate::types::alerts::{RestartCause, Severity, Silence, SilenceKind};
use crate::types::events::Change;
use crate::types::names::{Text, UserName};
use crate::types::old_rule::OldRule;
use crate::types::on_call::{RingWay, SourceFormat, StepTarget};
use crate::types::time::Timestamp;

/// The time in which a device must take one of a step's rings.
const TAKING_SECONDS: u64 = 60;

/// The reason why a policy advances.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// The policy begins, or no device has taken a ring.
    AtOnce,
    /// The timer with this due time.
    Timer(Timestamp),
    Escalation,
}

fn timers_of(alert: &Alert) -> Vec<AlertTimer> {
    let Alert { id, team, turn, .. } = *alert;
    let untaken_at = alert.awaited.map(|ring| ring.due_at).filter(|at| Some(*at) < alert.due_at);
    let all = [
        (alert.due_at, AlertTask::Step { alert: id, team, turn }),
        (untaken_at, AlertTask::Untaken { alert: id, team, turn }),
        (alert.silence.map(|silence| silence.until), AlertTask::Wake { alert: id, team, turn }),
    ];
    all.into_iter().filter_map(|(due_at, task)| Some(AlertTimer { due_at: due_at?, task })).collect()
}

pub(super) fn move_timers(store: &mut Overlay<'_>, from: Option<&Alert>, to: Option<&Alert>) {
    let old = from.map(timers_of).unwrap_or_default();
    let new = to.map(timers_of).unwrap_or_default();
    for timer in old.iter().filter(|timer| !new.contains(timer)) {
        timer.cancel(store);
    }
    for timer in new.iter().filter(|timer| !old.contains(timer)) {
        timer.start(store);
    }
}

fn end_turn(alert: &mut Alert) {
    alert.due_at = None;
    alert.awaited = None;
    alert.silence = None;
    alert.turn = alert.turn.wrapping_add(1);
    alert.is_unanswered = false;
}

/// Its id is the timestamp of the operation.
pub(super) fn new_alert(
    context: &Context<'_, '_, '_>,
    team: OnCallTeam,
    origin: AlertOrigin,
    card: AlertCard,
) -> Alert {
    let OnCallTeam { id, channel, group, policy, .. } = team;
    Alert { origin, card, policy, ..Alert::blank((context.at, context.wall), id, channel, group) }
}

/// Posts a new alert, and begins its policy.
pub(crate) fn open<'e>(context: &mut Context<'_, '_, 'e>, mut alert: Alert, text: &'e Text, duty: &Duty) -> Result<()> {
    post(context, &alert.channel, text);
    index::add(context.store, &alert)?;
    timeline::add(context, &alert, Happening::Opened)?;
    begin(context, &mut alert, duty)?;

    if alert.is_low
        && let Some(user) = &duty.on_call
    {
        let user = on_call::stand_in(context.store, alert.team, user)?;
        mentions::put(context, &alert.channel, std::slice::from_ref(&user))?;
        context.emit(Change::InboxChanged { user });
    }
    save(context, alert)
}

/// Fires the first step, unless the source keeps the alert quiet.
fn begin(context: &mut Context<'_, '_, '_>, alert: &mut Alert, duty: &Duty) -> Result<()> {
    let source = alert.source().map(|id| on_call::source(context.store, id)).transpose()?.flatten();
    let rings_only_high = source.as_ref().is_some_and(|source| source.rings_only_high);
    alert.is_low = rings_only_high && alert.severity.is_some_and(Severity::is_low);

    if alert.is_low {
        stop(context, alert)?;
        timeline::add(context, alert, Happening::Low)
    } else if let Some(until) = source.and_then(|source| source.pause_at(duty.now)) {
        stop(context, alert)?;
        alert.silence = Some(Silence { kind: SilenceKind::Paused, until });
        timeline::add(context, alert, Happening::Paused(until))
    } else {
        advance(context, alert, duty, Cause::AtOnce)
    }
}

/// Begins the team's present policy. An update also rings the person who had acknowledged. The caller saves the alert.
pub(super) fn restart(
    context: &mut Context<'_, '_, '_>,
    alert: &mut Alert,
    duty: &Duty,
    cause: RestartCause,
) -> Result<()> {
    let acknowledged = alert.acknowledged.take();
    if let Some(team) = on_call::team(context.store, alert.team)? {
        alert.policy = team.policy;
    }
    alert.round = 0;
    alert.next_step = 0;

    timeline::add(context, alert, Happening::Restarted(cause))?;
    begin(context, alert, duty)?;

    if let Some((AlertActor::Person(owner, _), _)) = acknowledged
        && cause == RestartCause::News
        && !alert.is_quiet()
        && !alert.ringing.contains(&owner)
        && on_call::can_ring(context.store, &alert.channel, &owner)?
    {
        let (ways, _) = ring(context, alert, &owner)?;
        timeline::add(context, alert, Happening::Rang { user: owner, ways, is_handover: false })?;
    }
    Ok(())
}

/// Fires the next step, or ends the policy. The caller saves the alert.
pub(super) fn advance(context: &mut Context<'_, '_, '_>, alert: &mut Alert, duty: &Duty, cause: Cause) -> Result<()> {
    on_call::ensure_review(context, alert.team, duty.on_call.as_ref())?;
    if alert.next_target().is_none() && cause != Cause::Escalation {
        if alert.has_open_news {
            return restart(context, alert, duty, RestartCause::News);
        }
        end_turn(alert);
        alert.is_unanswered = true;
        return timeline::add(context, alert, Happening::Unanswered);
    }

    end_turn(alert);
    alert.has_open_news = false;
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

    let next_s = alert.policy.steps.get(usize::from(alert.next_step)).map(|step| step.after_s);
    let gap_s = next_s.unwrap_or(alert.policy.round_s).saturating_sub(reached_s);
    alert.due_at = Some(next_due(duty.now, gap_s.into(), cause));
    if next_s.is_some() && !context.replays(OldRule::AlertsRingOnce) {
        alert.awaited = Some(AwaitedRing { id: context.at, due_at: seconds_after(duty.now, TAKING_SECONDS) });
    }
    Ok(())
}

/// The delays of timers do not add up. But after an outage, people still get half of a step's time to answer.
fn next_due(now: Timestamp, gap_s: u64, cause: Cause) -> Timestamp {
    match cause {
        Cause::Timer(due_at) => seconds_after(due_at, gap_s).max(Timestamp(now.0.saturating_add(gap_s * 500_000))),
        Cause::AtOnce | Cause::Escalation => seconds_after(now, gap_s),
    }
}

pub(super) fn people_of(store: &Overlay<'_>, alert: &Alert, target: &StepTarget, duty: &Duty) -> Result<Vec<UserName>> {
    let other = duty.others.iter().find(|(named, _)| named == target).map(|(_, user)| user);
    let in_rotation = |team, user: Option<&UserName>| -> Result<Vec<UserName>> {
        user.into_iter().map(|user| on_call::stand_in(store, team, user)).collect()
    };
    let named = match target {
        StepTarget::OnCall => in_rotation(alert.team, duty.on_call.as_ref())?,
        StepTarget::Person(user) => vec![user.clone()],
        StepTarget::Next => in_rotation(alert.team, other)?,
        StepTarget::Team(team, _) => in_rotation(*team, other)?,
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

/// Rings a person. Returns the delivery methods, and whether a device or the webhook counts as reaching the person.
pub(super) fn ring(
    context: &mut Context<'_, '_, '_>,
    alert: &mut Alert,
    user: &UserName,
) -> Result<(Vec<RingWay>, bool)> {
    rings::start(context, user, Some(&*alert))?;
    if !alert.ringing.contains(user) {
        alert.ringing.push(user.clone());
    }

    let pager = on_call::pager(context.store, user)?;
    let has_webhook = on_call::settings(context.store)?.has_counting_webhook();
    let mut ways = rings::ways(&pager);
    ways.extend(has_webhook.then_some(RingWay::Webhook));
    Ok((ways, has_webhook || pager.has_counting_device()))
}

/// For a target that has found nobody: the admins, if the reason is that its people are suspended.
pub(super) fn admins_instead(
    store: &Overlay<'_>,
    alert: &Alert,
    target: &StepTarget,
    duty: &Duty,
) -> Result<Vec<UserName>> {
    let is_suspended = if *target == StepTarget::OnCall {
        duty.on_call.as_ref().map_or(Ok(false), |user| suspension::exists(store, user))?
    } else {
        on_call::has_suspended_person(store, alert.team)?
    };

    let mut admins = if is_suspended { on_call::admins(store, &alert.channel)? } else { Vec::new() };
    admins.truncate(STEP_PEOPLE_MAX);
    Ok(admins)
}

/// Returns whether one of the step's people has a device that counts. If a named person cannot be rung, the step rings
/// everybody instead. If all its people are suspended, it rings the admins.
fn fire_step(
    context: &mut Context<'_, '_, '_>,
    alert: &mut Alert,
    mut target: StepTarget,
    duty: &Duty,
    cause: Cause,
) -> Result<bool> {
    let mut people = people_of(context.store, alert, &target, duty)?;
    if people.is_empty() && target != StepTarget::OnCall {
        target = StepTarget::Everybody;
        people = people_of(context.store, alert, &target, duty)?;
    }

    if people.is_empty() {
        people = admins_instead(context.store, alert, &target, duty)?;
    }

    let mut rung = Vec::new();
    let mut has_device = false;
    for user in people {
        let (ways, counts) = ring(context, alert, &user)?;
        has_device |= counts;
        rung.push((user, ways));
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

/// Ends the policy and all rings. The caller saves the alert.
pub(super) fn stop(context: &mut Context<'_, '_, '_>, alert: &mut Alert) -> Result<()> {
    end_turn(alert);
    for user in std::mem::take(&mut alert.ringing) {
        rings::stop(context, &user, alert.id, alert.turn)?;
    }
    Ok(())
}

pub(super) fn resolve(context: &mut Context<'_, '_, '_>, mut alert: Alert, actor: AlertActor) -> Result<()> {
    if alert.resolved.is_some() {
        return Ok(());
    }

    // The job may still be dead, so its heartbeat must be able to fire again.
    if let AlertOrigin::Source { id, format: SourceFormat::Heartbeat, .. } = alert.origin
        && matches!(actor, AlertActor::Person(..))
        && !context.replays(OldRule::AlertsRingOnce)
        && on_call::source(context.store, id)?.is_some()
    {
        AlertTimer::at_once(AlertTask::Rearm { source: id }).start(context.store);
    }

    stop(context, &mut alert)?;
    alert.resolved = Some((actor.clone(), context.wall));
    index::close(context.store, &alert)?;
    timeline::add(context, &alert, Happening::Resolved(actor))?;
    save(context, alert)
}
