//! Measures how long each finding has lasted or been absent, in the memory of one gateway.

use super::{CALM, Finding, Known, LONG_CALM, ROUND, Severity};
use crate::maintenance::problems::Kind;
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

pub struct Sightings {
    /// A gateway that has just started knows of no calm time.
    since: Instant,
    now: Instant,
    by_id: BTreeMap<String, Sighting>,
    /// When the search for the risks of the last round began. It is costly, so several rounds share its result.
    pub risks_surveyed_at: Option<Timestamp>,
}

struct Sighting {
    finding: Finding,
    seen_for: Duration,
    last_at: Instant,
}

impl Sightings {
    pub fn new(now: Instant) -> Self {
        Self { since: now, now, by_id: BTreeMap::new(), risks_surveyed_at: None }
    }

    pub fn add_round(&mut self, findings: impl IntoIterator<Item = Finding>, now: Instant) {
        let step = (now - self.now).min(2 * ROUND);
        self.now = now;
        self.by_id.retain(|_, sighting| now - sighting.last_at < LONG_CALM);
        for finding in findings {
            let before = self.by_id.get(&finding.id).filter(|before| now - before.last_at < CALM);
            let seen_for = before.map_or(Duration::ZERO, |before| before.seen_for + step);
            self.by_id.insert(finding.id.clone(), Sighting { finding, seen_for, last_at: now });
        }
    }

    /// Lets time pass that counts neither for a finding nor as calm.
    pub fn skip_round(&mut self, now: Instant) {
        let step = now - self.now;
        self.now = now;
        self.since += step;
        self.by_id.values_mut().for_each(|sighting| sighting.last_at += step);
    }

    pub(super) fn lasting(&self) -> impl Iterator<Item = &Finding> {
        let lasts =
            |one: &&Sighting| one.last_at == self.now && one.finding.grace.is_some_and(|grace| one.seen_for >= grace);
        self.by_id.values().filter(lasts).map(|sighting| &sighting.finding)
    }

    pub(super) fn is_over(&self, id: &str, known: &Known) -> bool {
        // An admin can accept a risk before this gateway has seen it.
        let was_looked_for = known.severity == Severity::Problem || self.risks_surveyed_at > Some(known.since);
        let calm = if known.has_returned { LONG_CALM } else { CALM };
        was_looked_for && self.calm_for(id) >= calm && !self.has_changed_form(id)
    }

    fn calm_for(&self, id: &str) -> Duration {
        self.now - self.by_id.get(id).map_or(self.since, |sighting| sighting.last_at)
    }

    /// A disk that has become fuller is not over, although its problem has another id now.
    fn has_changed_form(&self, id: &str) -> bool {
        let is_disk = |id: &str| Kind::Disk.has(id);
        is_disk(id) && self.by_id.keys().any(|other| is_disk(other) && self.calm_for(other) < CALM)
    }
}
