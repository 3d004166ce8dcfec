//! The model of a group's members: which of them are updates, and which a request ends.
//!
//! Not here: lists that are not whole. The store's own tests cover them.

use lockstep_chat::{Feature, GroupMember, Roster, Severity, Timestamp};
use std::collections::{BTreeMap, BTreeSet};

/// A start or an end, if the sender reports it.
pub(super) type Time = Option<Timestamp>;

#[derive(Clone, Debug, Default)]
struct Seen {
    start: Time,
    severity: Option<Severity>,
    fires: bool,
    sender: u64,
    last_end: Time,
    /// Those that have come in one request with it.
    companions: BTreeSet<u64>,
}

impl Seen {
    fn ends_at(&self, end: Time, sender: u64) -> bool {
        let is_new_end = end > self.last_end || sender == self.sender;
        self.fires && (end.is_none() || (end >= self.start && is_new_end))
    }
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct NewFirings {
    pub(super) has_member: bool,
    pub(super) has_unseen: bool,
    pub(super) has_risen: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Roll {
    seen: BTreeMap<u64, Seen>,
    highest: Option<Severity>,
    /// The last report without members, if the alert began with those.
    since: Option<Timestamp>,
}

impl Roll {
    pub(super) fn since(since: Option<Timestamp>) -> Self {
        Self { since, ..Self::default() }
    }

    pub(super) fn fires(&self, fingerprint: u64) -> bool {
        self.seen.get(&fingerprint).is_some_and(|seen| seen.fires)
    }

    pub(super) fn severities(&self) -> impl Iterator<Item = Option<Severity>> {
        self.seen.values().filter(|seen| seen.fires).map(|seen| seen.severity)
    }

    fn with_companions(&self, mut all: BTreeSet<u64>) -> BTreeSet<u64> {
        for _ in 0..self.seen.len() {
            all.extend(all.clone().iter().flat_map(|one| &self.seen[one].companions));
        }
        all
    }

    /// Returns the start and the end of each member that ends.
    pub(super) fn end(&mut self, roster: &Roster, is_last: bool, version: u16) -> BTreeMap<u64, (Time, Time)> {
        let is_own = |seen: &Seen| Feature::OwnEnds.is_in(version) && seen.fires && seen.sender == roster.sender;
        let own = BTreeSet::from_iter(self.seen.iter().filter(|(_, seen)| is_own(seen)).map(|(one, _)| *one));
        let ends = |one: &u64, end| {
            own.contains(one) || self.seen.get(one).is_some_and(|seen| seen.ends_at(end, roster.sender))
        };
        let listed = BTreeMap::from_iter(roster.resolved.iter().map(|one| (one.fingerprint, one.ends_at)));
        let mut ended = listed.clone();
        ended.retain(|one, end| ends(one, *end));

        if is_last && !roster.is_cut {
            let end = ended.values().copied().max().flatten();
            let named =
                if listed.is_empty() { self.seen.keys().copied().collect() } else { ended.keys().copied().collect() };
            let meant = &self.with_companions(named) | &own;
            let others = meant.into_iter().filter(|one| !listed.contains_key(one) && ends(one, end));
            ended.extend(Vec::from_iter(others.map(|one| (one, end))));
        }

        let close = |(one, end): (u64, Time)| {
            let seen = self.seen.entry(one).or_default();
            seen.fires = false;
            seen.last_end = end;
            (one, (seen.start, end))
        };
        ended.into_iter().map(close).collect()
    }

    /// Each member has the end from which it returns. `is_low` says whether the source ignores a severity.
    pub(super) fn fire(&mut self, roster: &Roster, is_low: impl Fn(Option<Severity>) -> bool) -> NewFirings {
        let mut news = NewFirings::default();
        let mut before = None;
        for GroupMember { fingerprint, starts_at, ends_at, severity, .. } in roster.firing.iter().cloned() {
            let known = self.seen.get(&fingerprint);
            let is_old = match known {
                Some(seen) => seen.fires && seen.start >= starts_at,
                None => {
                    self.since.is_some() && self.since >= starts_at && (starts_at.is_some() || self.highest.is_none())
                }
            };
            if is_old {
                before = before.max(Some(severity.unwrap_or_default()));
            } else if !is_low(severity) {
                news.has_member = true;
                news.has_unseen |= known.is_none();
            }

            let seen = self.seen.entry(fingerprint).or_insert(Seen { last_end: ends_at, ..Seen::default() });
            *seen =
                Seen { start: seen.start.max(starts_at), severity, fires: true, sender: roster.sender, ..seen.clone() };
        }

        let listed = roster.firing.iter().chain(&roster.resolved).map(|one| one.fingerprint);
        let together = BTreeSet::from_iter(listed.filter(|one| self.seen.contains_key(one)));
        for one in &together {
            self.seen.entry(*one).or_default().companions.extend(&together);
        }

        let severity = Some(roster.severity.unwrap_or_default());
        let highest = self.highest.or(before).or(severity);
        news.has_risen = severity > highest && !is_low(roster.severity);
        self.highest = highest.max(severity);
        news
    }
}
