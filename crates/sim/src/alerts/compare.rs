//! Compares the model with the store's alerts, timers and rings.

use super::Alerts;
use super::people::Person;
use super::promise::{self, story};
use super::steps::{Fired, Incident};
use crate::reference::Reference;
use lockstep_chat::{AlertId, AlertStory, AlertTask, AlertTimer, Happening, ReadRings, UserName};
use lockstep_protocol::invariant::{Checked, Invariant, require};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

fn agree<T: PartialEq + Debug>(what: &str, of: &dyn Debug, stored: T, modelled: T) -> Checked {
    require(stored == modelled, Invariant::Escalation, || {
        format!("{what} of {of:?}: the store says {stored:?}, and the model {modelled:?}")
    })
}

fn compare_alert(store: &Reference, id: AlertId, incident: &Incident) -> Checked {
    let AlertStory { alert, timeline } = story(store, id)?;
    let (entries, is_whole) = promise::without_gap(&timeline);
    let mut fired = Vec::new();
    for entry in entries {
        if let Happening::Step { rung, is_skipped, .. } = &entry.what {
            fired.push(Fired { rung: rung.iter().map(|(user, _)| user.clone()).collect(), is_skipped: *is_skipped });
        }
    }

    let lost = if is_whole { 0 } else { incident.fired.len().saturating_sub(fired.len()) };
    agree("the steps", &id, &fired[..], &incident.fired[lost..])?;
    agree("the owner", &id, &alert.acknowledged, &incident.owner)?;
    agree("the silence", &id, alert.silence.map(|silence| (silence.kind, silence.until)), incident.silence)?;
    agree(
        "the urgency",
        &id,
        (alert.severity.unwrap_or_default(), alert.is_low),
        (incident.severity.unwrap_or_default(), incident.is_low),
    )?;
    agree("the resolver", &id, &alert.resolved.map(|(actor, _)| actor), &incident.resolver)?;
    agree("the due time", &id, alert.due_at, incident.due_at)?;
    agree("the turn and the count", &id, (alert.turn, alert.count), (incident.turn, incident.count))
}

impl Alerts {
    /// All but those of notices about leavers and lost devices.
    pub(super) fn timers(&self) -> Vec<AlertTimer> {
        let mut all = Vec::new();
        for (id, source) in &self.sources {
            all.extend(source.timers(*id));
        }
        for (id, incident) in &self.incidents {
            let Incident { team, turn, due_at, awaited, silence, .. } = *incident;
            all.extend(promise::timers_of(
                *id,
                team,
                turn,
                due_at,
                awaited.map(|(_, at)| at),
                silence.map(|(_, at)| at),
            ));
        }
        for (&team, set_up) in &self.teams {
            let due_at = set_up.review.as_ref().and_then(|(_, due_at)| *due_at);
            all.extend(due_at.map(|due_at| AlertTimer { due_at, task: AlertTask::Review { team } }));
        }
        all
    }

    pub(crate) fn compare(&self, store: &Reference) -> Checked {
        self.incidents.iter().try_for_each(|(id, incident)| compare_alert(store, *id, incident))?;
        self.people.iter().try_for_each(|(user, person)| self.compare_rings(store, user, person))?;

        let listed = promise::open_alerts(store).into_iter().map(|alert| alert.id);
        let open = self.incidents.iter().filter(|(_, incident)| incident.resolver.is_none()).map(|(id, _)| *id);
        agree("the open alerts", &store.state.index, BTreeSet::from_iter(listed), BTreeSet::from_iter(open))?;

        let mut stored = promise::timers(store);
        stored.retain(|timer| !matches!(timer.task, AlertTask::TellLeft { .. }));
        let modelled = self.timers();
        let is_right = stored.len() == modelled.len()
            && modelled.iter().all(|timer| stored.contains(timer))
            && stored.is_sorted_by_key(|timer| timer.due_at);
        require(is_right, Invariant::Escalation, || format!("the timers are {stored:?}, and in the model {modelled:?}"))
    }

    /// A person who can no longer read an alert gets only its stop.
    fn compare_rings(&self, store: &Reference, user: &UserName, person: &Person) -> Checked {
        let stored = store.read(ReadRings { user: user.clone() }).unwrap_or_default();
        let can_ring = |alert: &AlertId| self.accounts.can_ring(user, &self.incidents[alert].channel);

        let mut rings = person.rings.clone();
        rings.retain(|alert, _| can_ring(alert));
        agree("the rings", user, BTreeMap::from_iter(stored.ringing.iter().map(|ring| (ring.alert, ring.id))), rings)?;

        let mut owed = person.owed.clone();
        for (alert, (_, is_stop)) in &mut owed {
            *is_stop |= !can_ring(alert);
        }
        let stored = stored.owed.iter().map(|ring| (ring.alert, (ring.id, ring.is_stop)));
        agree("the owed rings", user, BTreeMap::from_iter(stored), owed)
    }
}
