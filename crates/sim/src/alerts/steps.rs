//! The model of one alert's way through its policy, and of the rings that each step owes.

use super::{Alerts, Corner, SetUp};
use crate::plan::SECOND;
use lockstep_chat::{AlertActor, Duty, StepTarget, Timestamp, UserName};
use std::collections::BTreeSet;

/// A source, and its name for an alert.
pub(super) type Key = (Timestamp, String);

#[derive(Clone, Copy)]
pub(super) enum Cause {
    Opening,
    /// With its due time.
    Timer(Timestamp),
    Escalation,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Fired {
    pub(super) rung: BTreeSet<UserName>,
    pub(super) is_skipped: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Incident {
    pub(super) set_up: SetUp,
    pub(super) key: Option<Key>,
    pub(super) count: u32,
    pub(super) turn: u32,
    /// The steps of all rounds so far. Their number gives the place in the policy.
    pub(super) fired: Vec<Fired>,
    pub(super) due_at: Option<Timestamp>,
    pub(super) owner: Option<AlertActor>,
    pub(super) resolver: Option<AlertActor>,
    /// The last acknowledgement, or 0. It stays after an escalation.
    pub(super) acknowledged_at: Timestamp,
}

impl Incident {
    pub(super) fn is_firing(&self) -> bool {
        self.owner.is_none() && self.resolver.is_none()
    }

    /// 0 at the end of a round.
    fn next_step(&self) -> usize {
        self.fired.len() % self.set_up.policy.steps.len()
    }

    fn has_run_out(&self) -> bool {
        let policy = &self.set_up.policy;
        self.next_step() == 0 && self.fired.len() > policy.steps.len() * usize::from(policy.repeats)
    }

    /// The wait after the step that fired last.
    fn gap_us(&self) -> u64 {
        let policy = &self.set_up.policy;
        let last = (self.fired.len() - 1) % policy.steps.len();
        let end_s = policy.steps.get(last + 1).map_or(policy.round_s, |next| next.after_s);
        u64::from(end_s - policy.steps[last].after_s) * SECOND
    }
}

impl Alerts {
    /// Returns the new alert's id.
    pub(super) fn open(&mut self, team: Timestamp, key: Option<Key>, duty: &Duty) -> Option<Timestamp> {
        let incident = Incident {
            set_up: self.teams.get(&team)?.clone(),
            key,
            count: 1,
            turn: 0,
            fired: Vec::new(),
            due_at: None,
            owner: None,
            resolver: None,
            acknowledged_at: Timestamp(0),
        };
        self.incidents.insert(self.at, incident);
        self.advance(self.at, Cause::Opening, duty)?;
        Some(self.at)
    }

    pub(super) fn advance(&mut self, id: Timestamp, cause: Cause, duty: &Duty) -> Option<()> {
        let mut incident = self.incidents.remove(&id)?;
        incident.turn += 1;
        incident.owner = None;

        if matches!(cause, Cause::Timer(_)) && incident.has_run_out() {
            incident.due_at = None;
            self.corners.insert(Corner::Unanswered);
        } else {
            while !self.ring(id, &mut incident, duty) && incident.next_step() > 0 {
                self.corners.insert(Corner::Skipped);
            }

            // A late timer makes up for its delay, but with at most half of the gap.
            let gap_us = incident.gap_us();
            let late_us = if let Cause::Timer(due_at) = cause { duty.now.0 - due_at.0 } else { 0 };
            incident.due_at = Some(Timestamp(duty.now.0 + gap_us - late_us.min(gap_us / 2)));
        }
        self.incidents.insert(id, incident);
        Some(())
    }

    /// Fires the next step. Returns whether it has reached a device that counts.
    fn ring(&mut self, id: Timestamp, incident: &mut Incident, duty: &Duty) -> bool {
        let SetUp { group, channel, policy, .. } = &incident.set_up;
        let mut rung = match &policy.steps[incident.next_step()].target {
            StepTarget::OnCall => BTreeSet::from_iter(duty.on_call.clone()),
            StepTarget::Person(user) if self.accounts.can_ring(user, channel) => BTreeSet::from([user.clone()]),
            StepTarget::Person(_) | StepTarget::Everybody => self.accounts.members_of(group),
        };
        rung.retain(|user| self.accounts.can_ring(user, channel));

        let at = self.at;
        let mut is_heard = false;
        for user in &rung {
            let person = self.person(user);
            person.rings.insert(id, at);
            person.owed.insert(id, (at, false));
            is_heard |= person.devices.values().any(|device| !device.needs_test && !device.is_gone);
        }

        incident.fired.push(Fired { rung, is_skipped: !is_heard });
        is_heard
    }

    pub(super) fn acknowledge(&mut self, id: Timestamp, by: AlertActor) {
        let Some(incident) = self.incidents.get_mut(&id) else { return };
        if incident.is_firing() {
            incident.owner = Some(by);
            incident.acknowledged_at = self.at;
            self.stop(id);
        } else if incident.resolver.is_none() {
            self.corners.insert(Corner::SecondAcknowledgement);
        }
    }

    pub(super) fn resolve(&mut self, id: Timestamp, by: AlertActor) {
        if let Some(incident) = self.incidents.get_mut(&id).filter(|incident| incident.resolver.is_none()) {
            incident.resolver = Some(by);
            self.stop(id);
        }
    }

    fn stop(&mut self, id: Timestamp) {
        let Some(incident) = self.incidents.get_mut(&id) else { return };
        incident.turn += 1;
        incident.due_at = None;

        for person in self.people.values_mut() {
            if person.rings.remove(&id).is_some() {
                person.owed.insert(id, (self.at, true));
            }
        }
    }
}
