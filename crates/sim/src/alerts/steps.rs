//! The model of one alert's way through its policy, and of the rings that each step owes.

use super::members::Roll;
use super::{Alerts, Corner, after};
use crate::plan::SECOND;
use lockstep_chat::{
    AlertActor, AlertId, ChannelName, Duty, EscalationPolicy, NewPage, PolicyStep, Severity, SilenceKind, SourceId,
    StepTarget, TeamId, Timestamp, UserName,
};
use std::collections::BTreeSet;

/// A source, and its name for an alert.
pub(super) type Key = (SourceId, String);

#[derive(Clone, Copy)]
pub(super) enum Cause {
    AtOnce,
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
    pub(super) team: TeamId,
    pub(super) channel: ChannelName,
    pub(super) policy: EscalationPolicy,
    pub(super) key: Option<Key>,
    pub(super) count: u32,
    pub(super) fired_at: Timestamp,
    pub(super) turn: u32,
    pub(super) fired: Vec<Fired>,
    /// The number of steps since the last start of the policy.
    place: usize,
    pub(super) due_at: Option<Timestamp>,
    /// The step whose rings are not taken yet, and the time at which that counts.
    pub(super) awaited: Option<(Timestamp, Timestamp)>,
    pub(super) ringing: BTreeSet<UserName>,
    /// With the time that the acknowledgement shows.
    pub(super) owner: Option<(AlertActor, Timestamp)>,
    pub(super) resolver: Option<AlertActor>,
    /// The last acknowledgement, or 0. It stays after an escalation.
    pub(super) acknowledged_at: Timestamp,
    pub(super) silence: Option<(SilenceKind, Timestamp)>,
    pub(super) severity: Option<Severity>,
    pub(super) is_low: bool,
    pub(super) news_at: Timestamp,
    pub(super) has_open_news: bool,
    /// `None` until the first report with members.
    pub(super) roll: Option<Roll>,
}

impl Incident {
    pub(super) fn is_firing(&self) -> bool {
        self.owner.is_none() && self.resolver.is_none()
    }

    pub(super) fn is_endless(&self) -> bool {
        self.policy.until_answered
    }

    /// 0 at the end of a round.
    fn next_step(&self) -> usize {
        self.place % self.policy.steps.len()
    }

    fn has_run_out(&self) -> bool {
        let rounds = self.place / self.policy.steps.len();
        self.next_step() == 0 && rounds > usize::from(self.policy.repeats) && !self.is_endless()
    }

    /// The wait after the step that fired last.
    fn gap_us(&self) -> u64 {
        let policy = &self.policy;
        let last = (self.place - 1) % policy.steps.len();
        let end_s = policy.steps.get(last + 1).map_or(policy.round_s, |next| next.after_s);
        u64::from(end_s - policy.steps[last].after_s) * SECOND
    }

    fn end_turn(&mut self) {
        self.turn += 1;
        self.due_at = None;
        self.awaited = None;
        self.silence = None;
    }
}

impl Alerts {
    /// Returns the new alert's id.
    pub(super) fn open(
        &mut self,
        team: TeamId,
        key: Option<Key>,
        severity: Option<Severity>,
        duty: &Duty,
    ) -> Option<AlertId> {
        let set_up = self.teams.get(&team)?;
        let incident = Incident {
            team,
            channel: set_up.channel.clone(),
            policy: set_up.policy.clone(),
            key,
            count: 1,
            fired_at: self.wall,
            turn: 0,
            fired: Vec::new(),
            place: 0,
            due_at: None,
            awaited: None,
            ringing: BTreeSet::new(),
            owner: None,
            resolver: None,
            acknowledged_at: Timestamp(0),
            silence: None,
            severity,
            is_low: false,
            news_at: Timestamp(0),
            has_open_news: false,
            roll: None,
        };

        let id = AlertId(self.at);
        self.incidents.insert(id, incident);
        self.start(id, duty, false)?;
        Some(id)
    }

    /// For this one start, a step for the person comes 5 minutes before the team's policy.
    pub(super) fn page(&mut self, page: &NewPage, person: Option<&UserName>) -> Option<AlertId> {
        let policy = self.teams.get(&page.team)?.policy.clone();
        if let Some(person) = person {
            let first = PolicyStep { after_s: 0, target: StepTarget::Person(person.clone()) };
            let later = policy.steps.iter().map(|step| PolicyStep { after_s: step.after_s + 300, ..step.clone() });
            let steps = [first].into_iter().chain(later).collect();
            self.teams.get_mut(&page.team)?.policy =
                EscalationPolicy { steps, round_s: policy.round_s + 300, ..policy };
        }

        let id = self.open(page.team, None, None, &page.duty);
        self.teams.get_mut(&page.team)?.policy = policy;
        id
    }

    /// Starts the team's policy from its first step, unless the source keeps the alert quiet.
    pub(super) fn start(&mut self, id: AlertId, duty: &Duty, rings_owner: bool) -> Option<()> {
        let incident = self.incidents.get_mut(&id)?;
        let source = incident.key.as_ref().and_then(|(source, _)| self.sources.get(source));
        let owner = incident.owner.take();
        incident.policy = self.teams.get(&incident.team)?.policy.clone();
        incident.place = 0;
        incident.is_low = source.is_some_and(|source| source.is_low(incident.severity));

        let pause = if incident.is_low { None } else { source.and_then(|source| source.pause_at(duty.now)) };
        if incident.is_low || pause.is_some() {
            self.corners.insert(Corner::Quiet);
            self.stop(id);
            self.incidents.get_mut(&id)?.silence = pause.map(|until| (SilenceKind::Paused, until));
            return Some(());
        }

        self.advance(id, Cause::AtOnce, duty)?;
        if rings_owner && let Some((AlertActor::Person(owner, _), _)) = owner {
            self.ring(id, BTreeSet::from([owner]))?;
        }
        Some(())
    }

    pub(super) fn ensure_review(&mut self, team: TeamId, duty: &Duty) {
        if let Some(team) = self.teams.get_mut(&team) {
            team.review.get_or_insert((duty.on_call.clone(), Some(Timestamp(0))));
        }
    }

    pub(super) fn advance(&mut self, id: AlertId, cause: Cause, duty: &Duty) -> Option<()> {
        self.ensure_review(self.incidents.get(&id)?.team, duty);
        let incident = self.incidents.get_mut(&id)?;
        let is_over = matches!(cause, Cause::Timer(_)) && incident.has_run_out();
        if is_over && incident.has_open_news {
            return self.start(id, duty, false);
        }

        incident.end_turn();
        incident.owner = None;
        incident.is_low = false;
        incident.has_open_news = false;
        if is_over {
            self.corners.insert(Corner::Unanswered);
            return Some(());
        }

        while !self.step(id, duty)? && self.incidents.get(&id)?.next_step() > 0 {
            self.corners.insert(Corner::Skipped);
        }

        // A late timer makes up for its delay, but with at most half of the gap.
        let awaited = (self.at, after(duty.now, 60));
        let incident = self.incidents.get_mut(&id)?;
        let gap_us = incident.gap_us();
        let late_us = if let Cause::Timer(due_at) = cause { duty.now.0 - due_at.0 } else { 0 };
        incident.due_at = Some(Timestamp(duty.now.0 + gap_us - late_us.min(gap_us / 2)));
        incident.awaited = (incident.next_step() > 0).then_some(awaited);
        Some(())
    }

    pub(super) fn everybody(&self, team: TeamId) -> BTreeSet<UserName> {
        self.teams.get(&team).map(|team| self.accounts.members_of(&team.group)).unwrap_or_default()
    }

    /// Fires the next step. Returns whether it has reached a device that counts.
    fn step(&mut self, id: AlertId, duty: &Duty) -> Option<bool> {
        let incident = self.incidents.get(&id)?;
        let target = &incident.policy.steps[incident.next_step()].target;
        let named = match target {
            StepTarget::Person(user) => Some(user),
            StepTarget::Next | StepTarget::Team(..) => {
                duty.others.iter().find(|(other, _)| other == target).map(|(_, user)| user)
            }
            StepTarget::OnCall | StepTarget::Everybody => None,
        };
        let people = match named.filter(|user| self.accounts.can_ring(user, &incident.channel)) {
            _ if *target == StepTarget::OnCall => BTreeSet::from_iter(duty.on_call.clone()),
            Some(user) => BTreeSet::from([user.clone()]),
            None => self.everybody(incident.team),
        };

        let fired = self.ring(id, people)?;
        let is_heard = !fired.is_skipped;
        let incident = self.incidents.get_mut(&id)?;
        incident.fired.push(fired);
        incident.place += 1;
        Some(is_heard)
    }

    /// Rings those of these people who may read the alert.
    pub(super) fn ring(&mut self, id: AlertId, mut rung: BTreeSet<UserName>) -> Option<Fired> {
        let incident = self.incidents.get_mut(&id)?;
        rung.retain(|user| self.accounts.can_ring(user, &incident.channel));
        incident.ringing.extend(rung.iter().cloned());

        let at = self.at;
        let heard = rung.iter().filter(|user| self.person(user).ring(id, at)).count();
        Some(Fired { rung, is_skipped: heard == 0 })
    }

    pub(super) fn resolve(&mut self, id: AlertId, by: AlertActor) {
        let is_by_hand = matches!(by, AlertActor::Person(..));
        let Some(incident) = self.incidents.get_mut(&id).filter(|incident| incident.resolver.is_none()) else { return };
        incident.resolver = Some(by);

        if let Some(source) = incident.key.as_ref().and_then(|(source, _)| self.sources.get_mut(source)) {
            source.awaits_rearming |= is_by_hand && source.period_s.is_some();
        }
        self.stop(id);
    }

    pub(super) fn stop(&mut self, id: AlertId) {
        let Some(incident) = self.incidents.get_mut(&id) else { return };
        incident.end_turn();
        incident.ringing.clear();

        for person in self.people.values_mut() {
            person.stop(id, self.at);
        }
    }
}
