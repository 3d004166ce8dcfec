//! The model of alerts (S9). It shares no code with the store, and leaves accounts, groups and channels to `team.rs`.
//!
//! It says what holds after each decided operation, and which operations the store must not abort.
//! It takes the store's word for whether a change of the set-up is allowed.
//!
//! Not here: texts, test alerts, the limits of sizes, and the schedule, which only gateways read.

mod compare;
mod gateways;
pub(crate) mod promise;
mod sources;
mod steps;

use crate::team::Team;
use lockstep_chat::{
    ActOnAlert, Action, AlertAct, AlertActor, AlertTask, ChangePager, ChannelName, DeviceAddress, DeviceNews, DueTimer,
    EscalationPolicy, OnCallChange, OnCallNote, Outcome, PagerChange, StepTarget, Timestamp, UserName,
};
use lockstep_protocol::invariant::{Checked, Invariant, require};
use lockstep_protocol::operation::LoggedOperation;
use std::collections::{BTreeMap, BTreeSet};
use steps::{Cause, Incident};

pub(crate) use gateways::Proposers;

/// The cases that decide S9. A test demands that the draws reach each one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Corner {
    Folded,
    LateFiring,
    FiredAgain,
    LateResolution,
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

/// The set-up of an on-call team. An alert keeps the one of its opening.
#[derive(Clone, Debug)]
struct SetUp {
    team: Timestamp,
    group: UserName,
    channel: ChannelName,
    policy: EscalationPolicy,
}

#[derive(Clone, Copy, Debug, Default)]
struct Device {
    needs_test: bool,
    is_gone: bool,
}

#[derive(Clone, Debug, Default)]
struct Person {
    devices: BTreeMap<Timestamp, Device>,
    /// The id of the last ring of each alert that still rings.
    rings: BTreeMap<Timestamp, Timestamp>,
    /// For each alert, the id of the ring that is not sent yet, and whether it is a stop.
    owed: BTreeMap<Timestamp, (Timestamp, bool)>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Alerts {
    accounts: Team,
    /// The timestamp of the current operation.
    at: Timestamp,
    teams: BTreeMap<Timestamp, SetUp>,
    sources: BTreeMap<Timestamp, sources::Source>,
    incidents: BTreeMap<Timestamp, Incident>,
    people: BTreeMap<UserName, Person>,
    pub(crate) corners: BTreeSet<Corner>,
}

impl Alerts {
    /// Follows a decided operation, and checks its outcome.
    pub(crate) fn apply(&mut self, logged: &LoggedOperation, outcome: &Outcome, version: u16) -> Checked {
        let user = &logged.operation.owner.user;
        let (action, _) = logged.operation.action.untimed();
        let is_done = *outcome != Outcome::Aborted;
        self.at = logged.at;
        self.accounts.version = version;

        let outcome_of = |id: Option<Timestamp>| id.map_or(Outcome::Aborted, Outcome::Done);
        let agrees = match action {
            Action::ReportAlert(new) => outcome_of(self.report(&new.report, None)) == *outcome,
            Action::ReportAlertFrom(new) => outcome_of(self.report(&new.report, Some(new.sender))) == *outcome,
            Action::PageTeam(new) if is_done => {
                self.open(new.page.team, None, &new.page.duty).map(Outcome::Done).as_ref() == Some(outcome)
            }
            Action::ActOnAlert(act) => self.act(user, act).is_some() == is_done,
            Action::FireAlertTimer(fired) => self.fire(&fired.due).is_some() && is_done,
            _ if crate::team::covers(action) => self.accounts.apply(user, logged.at, action) == is_done,
            _ => true,
        };
        if let Outcome::Done(id) = outcome {
            self.follow(action, *id);
        }
        require(agrees, Invariant::Escalation, || format!("against the model, {logged:?} gets {outcome:?}"))
    }

    fn follow(&mut self, action: &Action, id: Timestamp) {
        match action {
            Action::AddOnCallTeam(added) => {
                let new = *added.team.clone();
                self.teams.insert(id, SetUp { team: id, group: new.group, channel: new.channel, policy: new.policy });
            }
            Action::ChangeOnCallTeam(changed) => self.change_team(changed.team, &changed.change),
            Action::ChangePager(changed) => self.change_devices(changed, id),
            Action::NoteOnCall(noted) => {
                if let OnCallNote::Device { user, device, news: DeviceNews::Gone, .. } = &*noted.note
                    && let Some(device) = self.person(user).devices.get_mut(device)
                {
                    device.is_gone = true;
                }
            }
            Action::SettleRings(sent) => self.settle(&sent.settled.user, sent.settled.through),
            Action::SilenceAlerts(_) => self.restore(),
            Action::DisableUser(disabled) => self.forget(&disabled.user),
            _ => {} // No other operation of this workload changes the set-up or a ring.
        }
    }

    fn note_if(&mut self, is_reached: bool, corner: Corner) {
        if is_reached {
            self.corners.insert(corner);
        }
    }

    fn person(&mut self, user: &UserName) -> &mut Person {
        self.people.entry(user.clone()).or_default()
    }

    fn change_team(&mut self, id: Timestamp, change: &OnCallChange) {
        let Some(team) = self.teams.get_mut(&id) else { return };
        match change {
            OnCallChange::Channel(channel) => team.channel.clone_from(channel),
            OnCallChange::Policy(policy) => team.policy.clone_from(policy),
            OnCallChange::Rotation(_) | OnCallChange::Overrides { .. } => {}
            OnCallChange::AddSource { period_s, .. } => {
                self.sources.insert(self.at, sources::Source::new(id, *period_s));
            }
            OnCallChange::EditSource { id, period_s, now, .. } => {
                if let (Some(source), Some(period_s)) = (self.sources.get_mut(id), period_s) {
                    source.set_period(*period_s, *now);
                }
            }
            OnCallChange::RemoveSource(source) => {
                self.sources.remove(source);
            }
            OnCallChange::Remove => {
                self.teams.remove(&id);
                self.sources.retain(|_, source| source.team != id);
            }
        }
    }

    fn change_devices(&mut self, changed: &ChangePager, id: Timestamp) {
        let devices = &mut self.person(&changed.user).devices;
        match &*changed.change {
            PagerChange::AddDevice { address, .. } => {
                let needs_test = matches!(address, DeviceAddress::Ntfy { .. } | DeviceAddress::ForeignNtfy { .. });
                devices.entry(id).or_insert(Device { needs_test, is_gone: false }).is_gone = false;
            }
            PagerChange::RemoveDevice(device) => {
                devices.remove(device);
            }
            PagerChange::RemoveAll => devices.clear(),
            PagerChange::Calendar(_) | PagerChange::SkipsMail(_) => {}
        }
    }

    /// `None` for a refusal. The loser of a race is not refused, and changes no alert.
    fn act(&mut self, user: &UserName, ActOnAlert { alert: id, act }: &ActOnAlert) -> Option<()> {
        let incident = self.incidents.get(id)?.clone();
        if !self.accounts.can_ring(user, &incident.set_up.channel) {
            return None;
        }

        match &**act {
            AlertAct::Acknowledge { way, device, ring } => {
                if let Some(device) = device {
                    self.person(user).devices.get_mut(device)?.needs_test = false;
                }
                if ring.is_none_or(|ring| incident.acknowledged_at <= ring) {
                    self.acknowledge(*id, AlertActor::Person(user.clone(), *way));
                }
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

    /// `None` if the timer is not due, so that the primary should have refused it.
    fn fire(&mut self, DueTimer { timer, duty, .. }: &DueTimer) -> Option<()> {
        if duty.now < timer.due_at {
            return None;
        }

        let is_waiting = self.timers().contains(timer);
        match timer.task {
            AlertTask::Step { alert, .. } if is_waiting => self.advance(alert, Cause::Timer(timer.due_at), duty)?,
            AlertTask::Step { alert, .. } => {
                let is_firing = self.incidents.get(&alert)?.is_firing();
                self.corners.insert(if is_firing { Corner::SecondTimer } else { Corner::TimerAfterStop });
            }
            AlertTask::Heartbeat { source, .. } if is_waiting => self.miss_heartbeat(source, duty)?,
            AlertTask::Rearm { source } if is_waiting => self.sources.get_mut(&source)?.rearm(duty.now),
            AlertTask::Heartbeat { .. }
            | AlertTask::Rearm { .. }
            | AlertTask::TellLeft { .. }
            | AlertTask::EndTest { .. }
            | AlertTask::MonthlyTest => {}
        }
        Some(())
    }

    fn settle(&mut self, user: &UserName, through: Timestamp) {
        let owed = &mut self.person(user).owed;
        owed.retain(|_, (id, _)| *id > through);

        let owes_ring = owed.values().any(|(_, is_stop)| !is_stop);
        self.note_if(owes_ring, Corner::NewerRingStays);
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

    /// A leaver's devices and rings do not come back with the account.
    fn forget(&mut self, user: &UserName) {
        for step in self.teams.values_mut().flat_map(|team| &mut team.policy.steps) {
            if step.target == StepTarget::Person(user.clone()) {
                step.target = StepTarget::Everybody;
            }
        }

        let stop = (self.at, true);
        let person = self.person(user);
        let rings = std::mem::take(&mut person.rings);
        person.devices.clear();
        person.owed.extend(rings.keys().map(|alert| (*alert, stop)));
        self.note_if(!rings.is_empty(), Corner::RungLeaver);
    }
}
