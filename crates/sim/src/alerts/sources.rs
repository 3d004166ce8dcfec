//! The model of sources: repeats fold into one alert, a twin's late report is ignored, and a missed heartbeat rings.

use super::steps::Key;
use super::{Alerts, Corner};
use crate::plan::SECOND;
use lockstep_chat::{AlertActor, AlertSignal, AlertTask, AlertTimer, Duty, SourceReport, Timestamp};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, Default)]
struct End {
    at: Timestamp,
    /// `None` stands for a report without a sender.
    senders: BTreeSet<Option<u64>>,
}

#[derive(Clone, Debug)]
pub(super) struct Source {
    pub(super) team: Timestamp,
    /// Only a heartbeat has one.
    period_s: Option<u32>,
    deadline: Option<Timestamp>,
    /// After a restore, a gateway has to set the deadline anew.
    awaits_rearming: bool,
    /// By key and instance.
    ended: BTreeMap<(String, u64), End>,
}

impl Source {
    pub(super) fn new(team: Timestamp, period_s: Option<u32>) -> Self {
        Self { team, period_s, deadline: None, awaits_rearming: false, ended: BTreeMap::new() }
    }

    fn arm(&mut self, now: Timestamp) {
        self.deadline = self.period_s.map(|period_s| Timestamp(now.0 + u64::from(period_s) * SECOND));
    }

    pub(super) fn rearm(&mut self, now: Timestamp) {
        self.awaits_rearming = false;
        self.arm(now);
    }

    pub(super) fn set_period(&mut self, period_s: u32, now: Timestamp) {
        let former_s = self.period_s.replace(period_s);
        if former_s != self.period_s && self.deadline.is_some() {
            self.arm(now);
        }
    }

    pub(super) fn restore(&mut self) {
        self.awaits_rearming |= self.deadline.take().is_some();
    }

    pub(super) fn timers(&self, source: Timestamp) -> impl Iterator<Item = AlertTimer> {
        let task = AlertTask::Heartbeat { source, team: self.team };
        let missed = self.deadline.map(|due_at| AlertTimer { due_at, task });
        let rearming = AlertTimer { due_at: Timestamp(0), task: AlertTask::Rearm { source } };
        missed.into_iter().chain(self.awaits_rearming.then_some(rearming))
    }

    fn has_ended(&self, report: &SourceReport, instances: &[u64]) -> bool {
        let mut ends = instances.iter().map(|instance| self.ended.get(&(report.key.clone(), *instance)));
        let is_recent = |end: &End| end.at.0.abs_diff(report.duty.now.0) < 600 * SECOND;
        !instances.is_empty() && ends.all(|end| end.is_some_and(is_recent))
    }

    /// Whether this sender may have ended one of the instances itself.
    fn was_ended_by(&self, report: &SourceReport, instances: &[u64], sender: Option<u64>) -> bool {
        let mut ends = instances.iter().filter_map(|instance| self.ended.get(&(report.key.clone(), *instance)));
        sender.is_some() && ends.any(|end| end.senders.contains(&sender) || end.senders.contains(&None))
    }

    fn follow_copy(&mut self, report: &SourceReport, sender: Option<u64>) {
        for instance in &report.ended {
            if let Some(end) = self.ended.get_mut(&(report.key.clone(), *instance)) {
                end.senders.extend(sender.map(Some));
            }
        }
    }

    fn follow(&mut self, report: &SourceReport, sender: Option<u64>) {
        if let AlertSignal::Fire { instances, .. } = &report.signal {
            self.ended.retain(|(key, instance), _| *key != report.key || !instances.contains(instance));
        }

        for instance in &report.ended {
            let end = self.ended.entry((report.key.clone(), *instance)).or_default();
            end.at = report.duty.now;
            end.senders.insert(sender);
        }
    }
}

impl Alerts {
    /// Returns the id of the alert that the report concerns, or 0. Only a removed source is refused.
    pub(super) fn report(&mut self, report: &SourceReport, sender: Option<u64>) -> Option<Timestamp> {
        let source = self.sources.get_mut(&report.source)?;
        let before = source.clone();
        if report.signal == AlertSignal::Ping {
            source.arm(report.duty.now);
        }

        let key = (report.source, report.key.clone());
        let open = self.open_with(&key);
        let id = match &report.signal {
            AlertSignal::Fire { instances, .. } if before.has_ended(report, instances) => {
                if !before.was_ended_by(report, instances, sender) {
                    self.corners.insert(Corner::LateFiring);
                    return self.ignore(report, sender);
                }
                self.corners.insert(Corner::FiredAgain);
                self.fold_or_open(key, &report.duty)
            }
            AlertSignal::Resolve if before.has_ended(report, &report.ended) => {
                self.note_if(open.is_some(), Corner::LateResolution);
                return self.ignore(report, sender);
            }
            AlertSignal::Fire { .. } => self.fold_or_open(key, &report.duty),
            AlertSignal::Resolve | AlertSignal::Ping => self.stop_by_source(open, true),
            AlertSignal::Acknowledge => self.stop_by_source(open, false),
            AlertSignal::Describe { .. } => open,
            AlertSignal::ById { alert, resolves } => {
                let is_own = self.incidents.get(alert)?.key.as_ref().is_some_and(|(source, _)| *source == key.0);
                self.stop_by_source(is_own.then_some(*alert), *resolves)
            }
        };

        self.sources.get_mut(&report.source)?.follow(report, sender);
        Some(id.unwrap_or_default())
    }

    fn ignore(&mut self, copy: &SourceReport, sender: Option<u64>) -> Option<Timestamp> {
        self.sources.get_mut(&copy.source)?.follow_copy(copy, sender);
        Some(Timestamp(0))
    }

    pub(super) fn miss_heartbeat(&mut self, source: Timestamp, duty: &Duty) -> Option<()> {
        self.sources.get_mut(&source)?.deadline = None;
        self.corners.insert(Corner::MissedHeartbeat);
        self.fold_or_open((source, String::new()), duty)?;
        Some(())
    }

    fn open_with(&self, key: &Key) -> Option<Timestamp> {
        let mut open = self.incidents.iter().filter(|(_, incident)| incident.resolver.is_none());
        open.find(|(_, incident)| incident.key.as_ref() == Some(key)).map(|(id, _)| *id)
    }

    fn fold_or_open(&mut self, key: Key, duty: &Duty) -> Option<Timestamp> {
        let team = self.sources.get(&key.0)?.team;
        let Some(id) = self.open_with(&key) else { return self.open(team, Some(key), duty) };

        self.incidents.get_mut(&id)?.count += 1;
        self.corners.insert(Corner::Folded);
        Some(id)
    }

    fn stop_by_source(&mut self, id: Option<Timestamp>, resolves: bool) -> Option<Timestamp> {
        if resolves {
            self.resolve(id?, AlertActor::Source);
        } else {
            self.acknowledge(id?, AlertActor::Source);
        }
        id
    }
}
