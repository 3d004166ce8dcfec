//! The model of sources: their reports, the firings that wait, and heartbeats.

use super::members::Roll;
use super::members::Time;
use super::steps::Key;
use super::{Alerts, Corner, after};
use crate::plan::SECOND;
use lockstep_chat::{
    AlertActor, AlertId, AlertSignal, AlertTask, AlertTimer, Duty, Feature, GroupMember, OnCallChange, Roster,
    Severity, SourceId, SourceReport, TeamId, Timestamp,
};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug)]
struct End {
    at: Timestamp,
    start: Time,
    end: Time,
    senders: BTreeSet<u64>,
}

#[derive(Clone, Debug)]
struct Waiting {
    key: String,
    member: GroupMember,
    sender: u64,
    until: Timestamp,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Source {
    pub(super) team: TeamId,
    /// Only a heartbeat has one.
    pub(super) period_s: Option<u32>,
    deadline: Option<Timestamp>,
    /// A gateway has to set the deadline anew.
    pub(super) awaits_rearming: bool,
    pub(super) rings_only_high: bool,
    paused_until: Option<Timestamp>,
    /// The time of each end that a `ReportAlert` has named, by key and instance.
    instances: BTreeMap<(String, u64), Timestamp>,
    /// By key and fingerprint.
    ends: BTreeMap<(String, u64), End>,
    waiting: Vec<Waiting>,
}

fn hash_of(key: &str) -> [u8; 32] {
    *blake3::hash(key.as_bytes()).as_bytes()
}

fn highest(severities: impl Iterator<Item = Option<Severity>>) -> Option<Option<Severity>> {
    severities.max_by_key(|severity| severity.unwrap_or_default())
}

impl Source {
    pub(super) fn new(team: TeamId, period_s: Option<u32>) -> Self {
        Self { team, period_s, ..Self::default() }
    }

    pub(super) fn is_low(&self, severity: Option<Severity>) -> bool {
        self.rings_only_high && severity.is_some_and(|severity| severity <= Severity::Warning)
    }

    pub(super) fn pause_at(&self, now: Timestamp) -> Option<Timestamp> {
        self.paused_until.filter(|until| now < *until)
    }

    fn arm(&mut self, now: Timestamp) {
        self.deadline = self.period_s.map(|period_s| after(now, period_s));
    }

    pub(super) fn rearm(&mut self, now: Timestamp) {
        self.awaits_rearming = false;
        self.arm(now);
    }

    pub(super) fn change(&mut self, change: &OnCallChange) {
        if let OnCallChange::EditSource { period_s: Some(period_s), now, .. } = *change {
            if self.period_s.replace(period_s) != Some(period_s) && self.deadline.is_some() {
                self.arm(now);
            }
        } else if let OnCallChange::RingsOnlyHigh { is_on, .. } = *change {
            self.rings_only_high = is_on;
        } else if let OnCallChange::Pause { until, .. } = *change {
            self.paused_until = until;
        }
    }

    pub(super) fn restore(&mut self) {
        self.awaits_rearming |= self.deadline.take().is_some();
        self.waiting.clear();
    }

    pub(super) fn timers(&self, source: SourceId) -> Vec<AlertTimer> {
        let team = self.team;
        let mut all = Vec::from_iter(self.deadline.map(|due_at| (due_at, AlertTask::Heartbeat { source, team })));
        all.extend(self.awaits_rearming.then_some((Timestamp(0), AlertTask::Rearm { source })));
        for key in BTreeSet::from_iter(self.waiting.iter().map(|one| &one.key)) {
            let first = self.waiting.iter().filter(|one| one.key == *key).map(|one| one.until).min();
            all.extend(first.map(|due_at| (due_at, AlertTask::Release { source, team, key: hash_of(key) })));
        }
        all.into_iter().map(|(due_at, task)| AlertTimer { due_at, task }).collect()
    }

    fn is_late_in_version_12(&self, report: &SourceReport) -> bool {
        let named = match &report.signal {
            AlertSignal::Fire { instances, .. } => instances.as_slice(),
            AlertSignal::Resolve => report.ended.as_slice(),
            _ => &[],
        };
        let mut ends = named.iter().map(|instance| self.instances.get(&(report.key.clone(), *instance)));
        !named.is_empty() && ends.all(|end| end.is_some_and(|at| at.0.abs_diff(report.duty.now.0) < 600 * SECOND))
    }

    fn follow_instances(&mut self, report: &SourceReport) {
        if let AlertSignal::Fire { instances, .. } = &report.signal {
            self.instances.retain(|(key, instance), _| *key != report.key || !instances.contains(instance));
        }
        self.instances.extend(report.ended.iter().map(|instance| ((report.key.clone(), *instance), report.duty.now)));
    }

    /// `ended` has the members that this request has ended in an alert.
    fn follow_ends(&mut self, report: &SourceReport, roster: &Roster, ended: &BTreeMap<u64, (Time, Time)>) {
        let mut all =
            BTreeMap::from_iter(roster.resolved.iter().map(|one| (one.fingerprint, (one.starts_at, one.ends_at))));
        self.waiting.retain(|one| one.key != report.key || !all.contains_key(&one.member.fingerprint));

        all.extend(ended);
        for (fingerprint, (start, end)) in all {
            let fresh = End { at: report.duty.now, start, end, senders: BTreeSet::new() };
            let known = self.ends.entry((report.key.clone(), fingerprint)).or_insert(fresh.clone());
            if ended.contains_key(&fingerprint) || end > known.end || start > known.start {
                *known = fresh;
            }
            known.senders.insert(roster.sender);
        }
    }

    /// Returns the members that do not wait.
    fn sift(&mut self, report: &SourceReport, roster: &Roster, roll: &Roll) -> Vec<GroupMember> {
        let now = report.duty.now;
        let mut live = Vec::new();
        for listed in &roster.firing {
            let is_firing = roll.fires(listed.fingerprint);
            let end = if is_firing { None } else { self.ends.get(&(report.key.clone(), listed.fingerprint)) };
            let member = GroupMember { ends_at: end.and_then(|end| end.end), ..listed.clone() };
            let is_same = |one: &Waiting| one.key == report.key && one.member.fingerprint == listed.fingerprint;
            let is_doubtful = end.is_some_and(|end| {
                now < after(end.at, 60)
                    && listed.starts_at <= end.start.max(end.end)
                    && !end.senders.contains(&roster.sender)
            });

            if !is_doubtful {
                self.waiting.retain(|one| !is_same(one));
                live.push(member);
            } else if !self.waiting.iter().any(is_same) {
                self.waiting.push(Waiting {
                    key: report.key.clone(),
                    member,
                    sender: roster.sender,
                    until: after(now, 360),
                });
            }
        }
        live
    }
}

impl Alerts {
    /// Returns the id of the alert that the report concerns, or 0. Only a removed source is refused.
    pub(super) fn report(&mut self, report: &SourceReport, roster: Option<&Roster>) -> Option<AlertId> {
        let key = (report.source, report.key.clone());
        let open = self.open_with(&key);
        let is_old = roster.is_none()
            || (report.signal == AlertSignal::Resolve && open.is_some_and(|id| self.incidents[&id].roll.is_none()));

        let source = self.sources.get_mut(&report.source)?;
        if is_old && source.is_late_in_version_12(report) {
            return Some(AlertId::default());
        }
        if roster.is_none() {
            source.follow_instances(report);
        }
        if report.signal == AlertSignal::Ping {
            source.arm(report.duty.now);
        }

        let id = match (&report.signal, roster) {
            (AlertSignal::Fire { .. } | AlertSignal::Resolve, Some(roster)) => self.report_group(report, roster),
            (AlertSignal::Fire { .. }, None) => self.fold_or_open(key, &report.duty),
            (AlertSignal::Resolve | AlertSignal::Ping, _) => self.stop_by_source(open, true),
            (AlertSignal::Acknowledge, _) => self.stop_by_source(open, false),
            (AlertSignal::Unacknowledge, _) => {
                if let Some(id) = open.filter(|id| self.incidents[id].owner.is_some()) {
                    self.start(id, &report.duty, false)?;
                }
                open
            }
            (AlertSignal::Describe { .. }, _) => open,
            (AlertSignal::ById { alert, resolves }, _) => {
                let is_own = self.incidents.get(alert)?.key.as_ref().is_some_and(|(source, _)| *source == key.0);
                self.stop_by_source(is_own.then_some(*alert), *resolves)
            }
        };
        Some(id.unwrap_or_default())
    }

    fn roll_of(&self, open: Option<AlertId>) -> Roll {
        let incident = open.map(|id| &self.incidents[&id]);
        incident.and_then(|one| one.roll.clone()).unwrap_or_else(|| Roll::since(incident.map(|one| one.fired_at)))
    }

    fn report_group(&mut self, report: &SourceReport, roster: &Roster) -> Option<AlertId> {
        let key = (report.source, report.key.clone());
        let open = self.open_with(&key);
        let fires = report.signal != AlertSignal::Resolve;
        let mut roll = self.roll_of(open);
        let ended = roll.end(roster, !fires, self.accounts.version);

        let source = self.sources.get_mut(&report.source)?;
        source.follow_ends(report, roster, &ended);
        let live = if fires { source.sift(report, roster, &roll) } else { Vec::new() };
        self.note_if(fires && live.len() < roster.firing.len(), Corner::Held);
        self.note_if(live.iter().any(|one| one.starts_at < one.ends_at), Corner::FiredAgain);
        self.note_if(ended.len() > roster.resolved.len(), Corner::CohortEnded);

        if fires && (roster.firing.is_empty() || !live.is_empty()) {
            if let Some(incident) = open.and_then(|id| self.incidents.get_mut(&id)) {
                incident.count += 1;
                incident.fired_at = self.wall;
                let team = incident.team;
                self.corners.insert(Corner::Folded);
                self.ensure_review(team, &report.duty);
            }
            return self.fire_members(key, roll, &Roster { firing: live, ..roster.clone() }, &report.duty);
        }

        let id = open?;
        let remaining = highest(roll.severities());
        if remaining.is_none() && !roster.is_cut {
            self.resolve(id, AlertActor::Source);
        } else if !ended.is_empty() {
            let incident = self.incidents.get_mut(&id)?;
            incident.severity = remaining.unwrap_or(incident.severity);
            incident.roll = Some(roll);
            self.note_if(!fires && remaining.is_some(), Corner::MemberStays);
            self.hear(id, Default::default(), &report.duty)?;
        }
        Some(id)
    }

    fn fire_members(&mut self, key: Key, mut roll: Roll, roster: &Roster, duty: &Duty) -> Option<AlertId> {
        let source = self.sources.get(&key.0)?;
        let news = roll.fire(roster, |severity| source.is_low(severity));
        let severity = highest(roll.severities().chain(roster.firing.is_empty().then_some(roster.severity)))?;

        let open = self.open_with(&key);
        let id = open.or_else(|| self.open(self.sources.get(&key.0)?.team, Some(key), severity, duty))?;
        let incident = self.incidents.get_mut(&id)?;
        incident.severity = severity;
        incident.roll = Some(roll);
        if open.is_some() {
            self.hear(id, news, duty)?;
        }

        let incident = self.incidents.get(&id)?;
        let is_quiet = incident.silence.is_some() || incident.is_low;
        let is_unanswered = incident.is_firing() && incident.due_at.is_none() && !is_quiet;
        if is_unanswered && Feature::RestartedPolicies.is_in(self.accounts.version) {
            self.start(id, duty, false)?;
        }
        Some(id)
    }

    pub(super) fn release(&mut self, source: SourceId, hash: [u8; 32], duty: &Duty) -> Option<()> {
        let is_due = |one: &mut Waiting| hash_of(&one.key) == hash && one.until <= duty.now;
        let due = Vec::from_iter(self.sources.get_mut(&source)?.waiting.extract_if(.., is_due));
        let key = (source, due.first()?.key.clone());
        let roster = Roster {
            sender: due.last()?.sender,
            severity: highest(due.iter().map(|one| one.member.severity))?,
            firing: due.into_iter().map(|one| one.member).collect(),
            ..Roster::default()
        };

        self.corners.insert(Corner::Released);
        let roll = self.roll_of(self.open_with(&key));
        self.fire_members(key, roll, &roster, duty).map(drop)
    }

    pub(super) fn miss_heartbeat(&mut self, source: SourceId, duty: &Duty) -> Option<()> {
        self.sources.get_mut(&source)?.deadline = None;
        self.corners.insert(Corner::MissedHeartbeat);
        self.fold_or_open((source, String::new()), duty)?;
        Some(())
    }

    fn open_with(&self, key: &Key) -> Option<AlertId> {
        let mut open = self.incidents.iter().filter(|(_, incident)| incident.resolver.is_none());
        open.find(|(_, incident)| incident.key.as_ref() == Some(key)).map(|(id, _)| *id)
    }

    fn fold_or_open(&mut self, key: Key, duty: &Duty) -> Option<AlertId> {
        let team = self.sources.get(&key.0)?.team;
        let Some(id) = self.open_with(&key) else { return self.open(team, Some(key), None, duty) };

        let incident = self.incidents.get_mut(&id)?;
        incident.count += 1;
        incident.fired_at = self.wall;
        self.corners.insert(Corner::Folded);
        Some(id)
    }

    fn stop_by_source(&mut self, id: Option<AlertId>, resolves: bool) -> Option<AlertId> {
        if resolves {
            self.resolve(id?, AlertActor::Source);
        } else {
            self.acknowledge(id?, AlertActor::Source, None, None);
        }
        id
    }
}
