//! Acknowledgements and snoozes, and the updates and the times that end them.
//!
//! An answer covers what its person was shown. A later update stays open, and starts the policy again.
//!
//! Every silence expires:
//!
//! - An acknowledgement expires with an update, after the team's timeout, or at the first review after its person has
//!   left.
//! - A snooze lasts at most 24 hours. An unseen member shortens it to an hour, and a higher severity cancels it. A
//!   returning member waits.
//! - A source pauses for at most 35 days. Its alerts open without rings meanwhile.
//! - An alert of low severity rings when it rises to a high one.

use super::members::NewFirings;
use super::records::Duty;
use super::{index, save, seconds_after, steps, timeline};
use crate::inbox::arrivals;
use crate::on_call::{self, OnCallTeam};
use crate::request::context::Context;
use crate::table::kv::Result;
use crate::table::overlay::encode;
use crate::types::alerts::{Alert, AlertActor, AlertState, Happening, RestartCause, Silence, SilenceKind};
use crate::types::time::Timestamp;

/// A snooze holds back a member that the alert has never had for this long.
const UNSEEN_SECONDS: u64 = 3_600;
/// The names of members in one entry of a timeline.
pub(super) const NAMED_MAX: usize = 5;

pub(super) struct Answer {
    pub(super) actor: AlertActor,
    /// The last operation whose effect the person was shown. `None` covers everything.
    pub(super) seen: Option<Timestamp>,
    /// The end of a snooze.
    pub(super) until: Option<Timestamp>,
}

impl Answer {
    pub(super) const OF_SOURCE: Self = Self { actor: AlertActor::Source, seen: None, until: None };
}

/// The time-out of an acknowledgement that was given at this time.
pub(super) fn time_out(team: &OnCallTeam, at: Timestamp) -> Option<Silence> {
    let until = seconds_after(at, team.acknowledged_s?.into());
    Some(Silence { kind: SilenceKind::Acknowledged, until })
}

/// The first of two people stays the owner. An answer to a ring from before the last acknowledgement is spent.
pub(super) fn acknowledge(context: &mut Context<'_, '_, '_>, mut alert: Alert, answer: Answer) -> Result<()> {
    let Answer { actor, seen, until } = answer;
    let last: Option<Timestamp> = context.store.read(&index::acknowledged_key(alert.id))?;
    let is_spent = seen.is_some() && seen < last;
    let may_answer = if until.is_some() { alert.resolved.is_none() } else { alert.state() == AlertState::Firing };
    if is_spent || !may_answer {
        return Ok(());
    }

    steps::stop(context, &mut alert)?;
    alert.acknowledged = Some((actor.clone(), context.wall));
    context.store.put(index::acknowledged_key(alert.id), encode(&context.at));
    if let AlertActor::Person(user, _) = &actor {
        arrivals::taken_over(context, user, (&alert.channel, alert.id.0))?;
    }

    alert.has_open_news = seen.is_some_and(|seen| seen < alert.news_at);
    if alert.has_open_news {
        // This operation does not know who is on call, so a timer rings.
        alert.silence = Some(Silence { kind: SilenceKind::Acknowledged, until: Timestamp(0) });
    } else {
        let snooze = until.map(|until| Silence { kind: SilenceKind::Snoozed, until });
        let team = on_call::team(context.store, alert.team)?;
        alert.silence = snooze.or_else(|| time_out(&team?, context.wall));
        for member in &mut alert.members {
            member.is_new = false;
        }
    }

    let what = match until {
        Some(until) => Happening::Snoozed { by: actor, until },
        None => Happening::Acknowledged(actor),
    };
    timeline::add(context, &alert, what)?;
    save(context, alert)
}

/// The caller saves the alert.
pub(super) fn bring(
    context: &mut Context<'_, '_, '_>,
    alert: &mut Alert,
    news: &NewFirings,
    duty: &Duty,
) -> Result<()> {
    alert.news_at = context.at;
    alert.has_open_news = true;
    let members = news.names.iter().take(NAMED_MAX).cloned().collect();
    timeline::add(context, alert, Happening::News { members, count: news.count, rise: news.rise })?;

    match &mut alert.silence {
        Some(Silence { kind: SilenceKind::Paused, .. }) => {}
        Some(Silence { kind: SilenceKind::Snoozed, until }) if news.rise.is_none() => {
            if news.has_unseen {
                *until = seconds_after(duty.now, UNSEEN_SECONDS).min(*until);
            }
        }
        None if alert.due_at.is_some() => {} // It joins the next step.
        Some(_) | None => steps::restart(context, alert, duty, RestartCause::News)?,
    }
    Ok(())
}

/// Ends the alert's silence. The caller saves the alert.
pub(super) fn wake(context: &mut Context<'_, '_, '_>, alert: &mut Alert, duty: &Duty) -> Result<()> {
    let Some(Silence { kind, .. }) = alert.silence else { return Ok(()) };
    let is_for_update = alert.has_open_news && kind != SilenceKind::Paused;
    steps::restart(context, alert, duty, if is_for_update { RestartCause::News } else { RestartCause::End(kind) })
}
