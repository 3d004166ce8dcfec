//! Checks S9 on the store alone. It needs no model, so it also judges the runs with all operations and odd arguments.

use crate::reference::Reference;
use lockstep_chat::{
    Alert, AlertId, AlertList, AlertOrigin, AlertState, AlertStory, AlertTask, AlertTimer, Happening, ReadAlert,
    ReadAlertTimers, ReadAlerts, TIMERS_MAX, TeamId, TimelineEntry, Timestamp,
};
use lockstep_protocol::invariant::{Checked, Invariant, Violation, require};
use std::collections::BTreeSet;

/// Small, so that the checks also turn pages.
const PAGE_ALERTS: u32 = 5;
/// A timeline of this length may have lost entries, but none of its newest 400. An endless policy gets there.
const FULL_ENTRIES: usize = 500;
const NEWEST_ENTRIES: usize = 400;

pub(super) fn timers(store: &Reference) -> Vec<AlertTimer> {
    let mut all: Vec<AlertTimer> = Vec::new();
    loop {
        let page = store.read(ReadAlertTimers { after: all.last().cloned() }).unwrap_or_default();
        let is_last = page.len() < TIMERS_MAX;
        all.extend(page);
        if is_last {
            return all;
        }
    }
}

pub(super) fn open_alerts(store: &Reference) -> Vec<Alert> {
    let mut all = Vec::new();
    let mut before = None;
    loop {
        let next = ReadAlerts { list: AlertList::Open, team: None, before, limit: PAGE_ALERTS };
        let page = store.read(next).unwrap_or_default();
        before = page.next;
        all.extend(page.alerts);
        if before.is_none() {
            return all;
        }
    }
}

pub(super) fn story(store: &Reference, id: AlertId) -> Result<AlertStory, Violation> {
    store.read(ReadAlert { id }).ok_or_else(|| Violation::new(Invariant::Escalation, format!("alert {id} is lost")))
}

/// The timers that an alert needs. An untaken ring matters only before the next step.
pub(super) fn timers_of(
    alert: AlertId,
    team: TeamId,
    turn: u32,
    step_at: Option<Timestamp>,
    untaken_at: Option<Timestamp>,
    wake_at: Option<Timestamp>,
) -> impl Iterator<Item = AlertTimer> {
    let untaken_at = untaken_at.filter(|at| step_at.is_some_and(|step_at| *at < step_at));
    let step = step_at.map(|due_at| AlertTimer { due_at, task: AlertTask::Step { alert, team, turn } });
    let untaken = untaken_at.map(|due_at| AlertTimer { due_at, task: AlertTask::Untaken { alert, team, turn } });
    let wake = wake_at.map(|due_at| AlertTimer { due_at, task: AlertTask::Wake { alert, team, turn } });
    [step, untaken, wake].into_iter().flatten()
}

pub(crate) fn check(store: &Reference) -> Checked {
    let mut keys = BTreeSet::new();
    let mut needed = Vec::new();
    for alert in open_alerts(store) {
        let story = story(store, alert.id)?;
        if let Some(flaw) = flaw(&story) {
            return Err(Violation::new(Invariant::Escalation, format!("{flaw}: {story:?}")));
        }
        if let AlertOrigin::Source { id, .. } = alert.origin {
            require(keys.insert((id, alert.key)), Invariant::Escalation, || format!("{alert:?} has an open twin"))?;
        }

        let untaken_at = alert.awaited.map(|ring| ring.due_at);
        needed.extend(timers_of(
            alert.id,
            alert.team,
            alert.turn,
            alert.due_at,
            untaken_at,
            alert.silence.map(|one| one.until),
        ));
    }

    let mut waiting = timers(store);
    waiting.retain(|timer| timer.task.alert().is_some());
    let lost = needed.iter().find(|timer| !waiting.contains(timer));
    let spare = waiting.iter().find(|timer| !needed.contains(timer));
    require(lost.is_none(), Invariant::Escalation, || format!("a step is lost: no timer is {lost:?}"))?;
    require(spare.is_none(), Invariant::Escalation, || format!("a step that must not fire has the timer {spare:?}"))
}

/// The newest entries that have no gap, and whether they are all.
pub(super) fn without_gap(timeline: &[TimelineEntry]) -> (&[TimelineEntry], bool) {
    if timeline.len() < FULL_ENTRIES { (timeline, true) } else { (&timeline[timeline.len() - NEWEST_ENTRIES..], false) }
}

/// The entries since the last start, which have the alert's present policy, and the number of steps before them.
///
/// `None` if the timeline has lost that start and all steps.
fn present_entries(timeline: &[TimelineEntry], steps: usize) -> Option<(&[TimelineEntry], usize)> {
    let (entries, is_whole) = without_gap(timeline);
    let restart = entries.iter().rposition(|entry| matches!(entry.what, Happening::Restarted(_)));
    if restart.is_some() || is_whole {
        return Some((&entries[restart.unwrap_or(0)..], 0));
    }

    entries.iter().enumerate().find_map(|(first, entry)| {
        let Happening::Step { round, step, .. } = entry.what else { return None };
        Some((&entries[first..], usize::from(round) * steps + usize::from(step)))
    })
}

/// The count of rounds stops at 255.
fn is_place((round, step): (u8, u8), fired: usize, steps: usize) -> bool {
    let place = usize::from(round) * steps + usize::from(step);
    place == fired || (round == u8::MAX && place < fired && place % steps == fired % steps)
}

/// The first rule that an open alert breaks.
fn flaw(AlertStory { alert, timeline }: &AlertStory) -> Option<&'static str> {
    let steps = alert.policy.steps.len();
    let (entries, mut fired) = present_entries(timeline, steps)?;
    let mut is_owned = false;
    let mut was_quiet = false;
    for entry in entries {
        match &entry.what {
            Happening::Step { by: None, .. } if is_owned => return Some("a step follows an acknowledgement"),
            Happening::Step { round, step, .. } => {
                if !is_place((*round, *step), fired, steps) {
                    return Some("a step is missing or doubled");
                }
                fired += 1;
                is_owned = false;
            }
            Happening::Acknowledged(_) if is_owned => return Some("an alert has two owners"),
            Happening::Acknowledged(_) | Happening::Snoozed { .. } => is_owned = true,
            Happening::Unanswered if is_owned || fired < steps * (usize::from(alert.policy.repeats) + 1) => {
                return Some("a policy ends too early, or after an acknowledgement");
            }
            Happening::Resolved(_) => return Some("a resolved alert is open"),
            Happening::Low | Happening::Paused(_) => was_quiet = true,
            Happening::Opened
            | Happening::Repeated(_)
            | Happening::Unanswered
            | Happening::News { .. }
            | Happening::Recovered { .. }
            | Happening::Restarted(_)
            | Happening::Rang { .. }
            | Happening::Delivery { .. }
            | Happening::Untaken => {}
        }
    }

    let is_firing = alert.state() == AlertState::Firing;
    let is_urgent = is_firing && !alert.is_quiet();
    let is_in_step = is_place((alert.round, alert.next_step), fired, steps);
    let rules = [
        (fired > 0 || was_quiet, "the start has fired no step"),
        (is_in_step && is_firing != is_owned, "an alert differs from its timeline"),
        (alert.due_at.is_some() == (is_urgent && !alert.is_unanswered), "the next step does not fit the state"),
        (is_urgent || alert.ringing.is_empty(), "an acknowledged or quiet alert rings"),
        (
            !alert.has_open_news || alert.due_at.is_some() || alert.silence.is_some() || alert.is_low,
            "news will not ring",
        ),
    ];
    rules.into_iter().find(|(holds, _)| !holds).map(|(_, flaw)| flaw)
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::StepTarget;

    /// The timeline that the store keeps of this many rounds of two steps.
    fn endless(rounds: usize) -> Vec<TimelineEntry> {
        let step = |place: usize| Happening::Step {
            round: u8::try_from(place / 2).unwrap_or(u8::MAX),
            step: u8::from(place % 2 == 1),
            target: StepTarget::OnCall,
            rung: Vec::new(),
            is_skipped: false,
            due_at: None,
            by: None,
        };
        let kept = (0..100).chain(2 * rounds - NEWEST_ENTRIES..2 * rounds);
        kept.map(|place| TimelineEntry { at: Timestamp(0), what: step(place) }).collect()
    }

    fn is_in_order(timeline: &[TimelineEntry]) -> bool {
        let (entries, before) = present_entries(timeline, 2).expect("steps");
        entries.iter().zip(before..).all(|(entry, fired)| {
            matches!(entry.what, Happening::Step { round, step, .. } if is_place((round, step), fired, 2))
        })
    }

    #[test]
    fn s9_an_endless_policy_is_judged_by_its_newest_steps() {
        for rounds in [251, 300, 1_000] {
            let mut timeline = endless(rounds);
            assert!(is_in_order(&timeline), "{rounds}");

            timeline[450] = timeline[449].clone();
            assert!(!is_in_order(&timeline), "{rounds}");
        }
    }
}
