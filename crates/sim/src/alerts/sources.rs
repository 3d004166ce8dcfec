//! The model of sources: repeats fold into one alert, a twin's late report is ignored, and a missed heartbeat rings.

use super::steps::Key;
use super::{Alerts, Corner};
use crate::plan::SECOND;
use lockstep_chat::{AlertActor, AlertSignal, AlertTask, AlertTimer, Duty, SourceReport, Timestamp};
use std::collections::BTreeMap;

#[derive(Clone, Debug)]
pub(super) struct Source {
    pub(super) team: Timestamp,
    /// Only a heartbeat has one.
    period_s: Option<u32>,
    deadline: Option<Timestamp>,
    /// After a restore, a gateway has to set the deadline anew.
    awaits_rearming: bool,
    /// The time of the end, by key and instance.
    ended: BTreeMap<(String, u64), Timestamp>,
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
        !instances.is_empty() && ends.all(|end| end.is_some_and(|at| at.0.abs_diff(report.duty.now.0) < 600 * SECOND))
    }
}

impl Alerts {
    /// Returns the id of the alert that the report concerns, or 0. Only a removed source is refused.
    pub(super) fn report(&mut self, report: &SourceReport) -> Option<Timestamp> {
        let source = self.sources.get_mut(&report.source)?;
        let before = source.clone();
        if report.signal == AlertSignal::Ping {
            source.arm(report.duty.now);
        }

        let key = (report.source, report.key.clone());
        let open = self.open_with(&key);
        let id = match &report.signal {
            AlertSignal::Fire { instances, .. } if before.has_ended(report, instances) => {
                self.corners.insert(Corner::LateFiring);
                return Some(Timestamp(0));
            }
            AlertSignal::Resolve if before.has_ended(report, &report.ended) => {
                self.note_if(open.is_some(), Corner::LateResolution);
                return Some(Timestamp(0));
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

        let ended = &mut self.sources.get_mut(&report.source)?.ended;
        if let AlertSignal::Fire { instances, .. } = &report.signal {
            ended.retain(|(key, instance), _| *key != report.key || !instances.contains(instance));
        }
        ended.extend(report.ended.iter().map(|instance| ((report.key.clone(), *instance), report.duty.now)));
        Some(id.unwrap_or_default())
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
