//! The model of alerts (S9). It shares no code with the store, and leaves accounts, groups and channels to `team.rs`.
//!
//! It says what holds after each decided operation, and which operations the store must not abort.
//! It takes the store's word for whether a change of the set-up is allowed.
//!
//! Not here: texts, test alerts, the limits of sizes, and the schedule, which only gateways read.

mod compare;
mod gateways;
mod members;
mod people;
pub(crate) mod promise;
mod silences;
mod sources;
mod steps;

use crate::team::Team;
use lockstep_chat::{
    ActOnAlert, Action, AlertAct, AlertActor, AlertId, AlertTask, AlertsAnswer, AnswerKind, ChannelName, DeviceUpdate,
    DueTimer, EscalationPolicy, Feature, OnCallChange, OnCallNote, Outcome, RingDeviceId, ShiftOverride, SourceId,
    StepTarget, TeamId, Timestamp, UserName,
};
use lockstep_protocol::invariant::{Checked, Invariant, require};
use lockstep_protocol::operation::LoggedOperation;
use people::Person;
use std::collections::{BTreeMap, BTreeSet};
use steps::{Cause, Incident};

pub(crate) use gateways::Proposers;

const FOUR_HOURS_S: u32 = 14_400;

/// The cases that decide S9. A test demands that the draws reach each one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Corner {
    Folded,
    Held,
    Released,
    FiredAgain,
    NewsRang,
    NewsJoined,
    NewsUnseen,
    MemberStays,
    CohortEnded,
    TimedOut,
    SnoozeHeld,
    Quiet,
    Handover,
    Untaken,
    Taken,
    MissedHeartbeat,
    SecondTimer,
    TimerAfterStop,
    SecondAcknowledgement,
    Escalated,
    Skipped,
    Unanswered,
    NewerRingStays,
    RungLeaver,
}

#[derive(Clone, Debug)]
struct SetUp {
    group: UserName,
    channel: ChannelName,
    policy: EscalationPolicy,
    rotation: Vec<UserName>,
    overrides: Vec<ShiftOverride>,
    acknowledged_s: Option<u32>,
    revision: Timestamp,
    /// The person on call at the last review, and the time of the next one.
    review: Option<(Option<UserName>, Option<Timestamp>)>,
    /// The last change that no review has followed yet.
    changed_at: Option<Timestamp>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Alerts {
    accounts: Team,
    /// The timestamp of the current operation, and the time that it shows.
    at: Timestamp,
    wall: Timestamp,
    teams: BTreeMap<TeamId, SetUp>,
    sources: BTreeMap<SourceId, sources::Source>,
    incidents: BTreeMap<AlertId, Incident>,
    people: BTreeMap<UserName, Person>,
    pub(crate) corners: BTreeSet<Corner>,
}

fn after(time: Timestamp, seconds: u32) -> Timestamp {
    Timestamp(time.0 + u64::from(seconds) * crate::plan::SECOND)
}

impl Alerts {
    /// Follows a decided operation, and checks its outcome.
    pub(crate) fn apply(&mut self, logged: &LoggedOperation, outcome: &Outcome, version: u16) -> Checked {
        let user = &logged.operation.owner.user;
        let (action, wall) = logged.operation.action.untimed();
        let is_done = *outcome != Outcome::Aborted;
        self.at = logged.at;
        self.wall = wall.unwrap_or(logged.at);
        self.accounts.version = version;
        self.accounts.wall = self.wall;

        let lost_channel = match action {
            Action::RemoveMember(removed) if self.accounts.sees(&removed.member, &removed.channel) => {
                Some(&removed.channel)
            }
            _ => None,
        };

        let outcome_of = |id: Option<AlertId>| id.map_or(Outcome::Aborted, |id| Outcome::Done(id.0));
        let agrees = match action {
            Action::ReportAlert(new) => outcome_of(self.report(&new.report, None)) == *outcome,
            Action::ReportAlertFrom(new) => outcome_of(self.report(&new.report, Some(&new.roster))) == *outcome,
            Action::PageTeam(new) if is_done => outcome_of(self.page(&new.page, None)) == *outcome,
            Action::PagePerson(new) if is_done => outcome_of(self.page(&new.page, Some(&new.person))) == *outcome,
            Action::ActOnAlert(act) => self.act(user, act).is_some() == is_done,
            Action::AnswerAlerts(all) if is_done => self.answer(user, &all.answer).is_some(),
            Action::FireAlertTimer(fired) => self.fire(&fired.due).is_some() && is_done,
            _ if crate::team::is_unknown_timer(action) => true,
            _ if crate::team::covers(action) => self.accounts.apply(user, logged.at, action) == is_done,
            _ => true,
        };
        if let Outcome::Done(id) = outcome {
            self.follow(action, *id);
            if let Some(channel) = lost_channel {
                self.follow_lost_channel(channel);
            }
        }
        require(agrees, Invariant::Escalation, || format!("against the model, {logged:?} gets {outcome:?}"))
    }

    pub(crate) fn upgrade(&mut self, from: u16, to: u16) {
        if !Feature::AcknowledgementTimeouts.begins_between(from, to) {
            return;
        }
        for team in self.teams.values_mut().filter(|team| team.acknowledged_s.is_none()) {
            team.acknowledged_s = Some(FOUR_HOURS_S);
            team.review.get_or_insert_default().1 = Some(Timestamp(0));
        }
    }

    fn follow(&mut self, action: &Action, id: Timestamp) {
        match action {
            Action::AddOnCallTeam(added) => {
                let new = *added.team.clone();
                let set_up = SetUp {
                    group: new.group,
                    channel: new.channel,
                    policy: new.policy,
                    rotation: new.rotation.people,
                    overrides: Vec::new(),
                    acknowledged_s: Feature::AcknowledgementTimeouts
                        .is_in(self.accounts.version)
                        .then_some(FOUR_HOURS_S),
                    revision: id,
                    review: None,
                    changed_at: None,
                };
                self.teams.insert(TeamId(id), set_up);
            }
            Action::ChangeOnCallTeam(changed) => self.change_team(changed.team, &changed.change),
            Action::ChangePager(changed) => self.change_devices(changed, RingDeviceId(id)),
            Action::NoteOnCall(noted) => match &*noted.note {
                OnCallNote::Device { user, device, news: DeviceUpdate::Gone, .. } => self.lose_device(user, *device),
                OnCallNote::Delivery(delivery) => self.deliver(delivery),
                OnCallNote::Device { .. } | OnCallNote::SourceError { .. } => {}
            },
            Action::SettleRings(sent) => self.settle(&sent.settled.user, sent.settled.through),
            Action::SilenceAlerts(_) => self.restore(),
            Action::DisableUser(disabled) => self.forget(&disabled.user),
            _ => {} // No other operation of this workload changes the set-up or a ring.
        }
    }

    fn follow_lost_channel(&mut self, channel: &ChannelName) {
        if channel.is_generated() && Feature::ReviewsOfMembers.is_in(self.accounts.version) {
            let teams = self.teams.iter().filter(|(_, team)| team.channel == *channel).map(|(id, _)| *id);
            for id in Vec::from_iter(teams) {
                self.request_review(id);
            }
        }
    }

    fn note_if(&mut self, is_reached: bool, corner: Corner) {
        if is_reached {
            self.corners.insert(corner);
        }
    }

    fn request_review(&mut self, id: TeamId) {
        if let Some(team) = self.teams.get_mut(&id) {
            team.review.get_or_insert_default().1 = Some(Timestamp(0));
            team.changed_at = Some(self.at);
        }
    }

    fn change_team(&mut self, id: TeamId, change: &OnCallChange) {
        let Some(team) = self.teams.get_mut(&id) else { return };
        let former = std::mem::replace(&mut team.revision, self.at);
        match change {
            OnCallChange::Channel(channel) => team.channel.clone_from(channel),
            OnCallChange::Policy(policy) => team.policy.clone_from(policy),
            OnCallChange::Rotation(rotation) => team.rotation.clone_from(&rotation.people),
            OnCallChange::AcknowledgedS(seconds) => team.acknowledged_s = *seconds,
            OnCallChange::Overrides { add, remove, now } => {
                team.overrides.retain(|shift| !remove.contains(shift));
                team.overrides.extend(add.iter().cloned());
                team.overrides.retain(|shift| after(shift.until, 7 * 86_400) >= *now);
            }
            OnCallChange::AddSource { period_s, .. } => {
                team.revision = former;
                self.sources.insert(SourceId(self.at), sources::Source::new(id, *period_s));
                return;
            }
            OnCallChange::EditSource { id, .. }
            | OnCallChange::RingsOnlyHigh { id, .. }
            | OnCallChange::Pause { id, .. } => {
                team.revision = former;
                self.sources.entry(*id).and_modify(|source| source.change(change));
            }
            OnCallChange::RemoveSource(source) => {
                team.revision = former;
                self.sources.remove(source);
            }
            OnCallChange::Remove => {
                self.teams.remove(&id);
                self.sources.retain(|_, source| source.team != id);
            }
        }
        self.request_review(id);
    }

    /// `None` for a refusal. The loser of a race is not refused, and changes no alert.
    fn act(&mut self, user: &UserName, ActOnAlert { alert: id, act }: &ActOnAlert) -> Option<()> {
        let incident = self.incidents.get(id)?.clone();
        if !self.accounts.can_ring(user, &incident.channel) {
            return None;
        }

        match &**act {
            AlertAct::Acknowledge { way, device, ring } => {
                self.prove_device(user, *device)?;
                self.acknowledge(*id, AlertActor::Person(user.clone(), *way), *ring, None);
            }
            AlertAct::Resolve { way } => self.resolve(*id, AlertActor::Person(user.clone(), *way)),
            AlertAct::Escalate { turn, duty } => {
                if *turn == incident.turn && incident.resolver.is_none() {
                    self.note_if(incident.owner.is_some(), Corner::Escalated);
                    self.advance(*id, Cause::Escalation, duty)?;
                }
            }
        }
        Some(())
    }

    fn answer(&mut self, user: &UserName, answer: &AlertsAnswer) -> Option<()> {
        self.prove_device(user, answer.device)?;
        for id in BTreeSet::from_iter(&answer.alerts) {
            let incident = self.incidents.get(id)?;
            let has_seen_all = answer.seen.is_none_or(|seen| seen >= incident.news_at);
            let by = AlertActor::Person(user.clone(), answer.way);
            match answer.kind {
                _ if !self.accounts.can_ring(user, &incident.channel) => {}
                AnswerKind::Acknowledge => self.acknowledge(*id, by, answer.seen, None),
                AnswerKind::Snooze { seconds, now } => {
                    self.acknowledge(*id, by, answer.seen, Some(after(now, seconds)))
                }
                AnswerKind::Resolve if has_seen_all => self.resolve(*id, by),
                AnswerKind::Resolve => {}
            }
        }
        Some(())
    }

    /// `None` if the timer is not due, so that the primary should have refused it.
    fn fire(&mut self, DueTimer { timer, duty, .. }: &DueTimer) -> Option<()> {
        if duty.now < timer.due_at {
            return None;
        }
        if !self.timers().contains(timer) {
            if let AlertTask::Step { alert, .. } = timer.task {
                let is_firing = self.incidents.get(&alert)?.is_firing();
                self.corners.insert(if is_firing { Corner::SecondTimer } else { Corner::TimerAfterStop });
            }
            return Some(());
        }

        match timer.task {
            AlertTask::Step { alert, .. } => self.advance(alert, Cause::Timer(timer.due_at), duty)?,
            AlertTask::Wake { alert, .. } => self.wake(alert, duty)?,
            AlertTask::Untaken { alert, .. } => self.judge_rings(alert, duty)?,
            AlertTask::Heartbeat { source, .. } => self.miss_heartbeat(source, duty)?,
            AlertTask::Rearm { source } => self.sources.get_mut(&source)?.rearm(duty.now),
            AlertTask::Release { source, key, .. } => self.release(source, key, duty)?,
            AlertTask::Review { team } => self.review(team, duty)?,
            AlertTask::TellLeft { .. } | AlertTask::EndTest { .. } | AlertTask::MonthlyTest => {}
        }
        Some(())
    }

    fn restore(&mut self) {
        for id in Vec::from_iter(self.incidents.keys().copied()) {
            self.resolve(id, AlertActor::Restore);
        }
        for person in self.people.values_mut() {
            person.owed.clear();
        }
        self.sources.values_mut().for_each(sources::Source::restore);
    }

    /// A leaver leaves each schedule and each policy.
    fn forget(&mut self, user: &UserName) {
        let named = StepTarget::Person(user.clone());
        let mut changed = Vec::new();
        for (id, team) in &mut self.teams {
            let before = (team.rotation.len(), team.overrides.len(), team.policy.clone());
            team.rotation.retain(|other| other != user);
            team.overrides.retain(|shift| shift.user != *user);
            for step in team.policy.steps.iter_mut().filter(|step| step.target == named) {
                step.target = StepTarget::Everybody;
            }

            if before != (team.rotation.len(), team.overrides.len(), team.policy.clone()) {
                team.revision = self.at;
                changed.push(*id);
            }
        }

        changed.into_iter().for_each(|id| self.request_review(id));
        self.forget_rings(user);
    }
}
