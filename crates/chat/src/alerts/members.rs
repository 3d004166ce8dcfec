//! The members that an open alert has had. They decide what counts as an update, and when the alert ends. No I/O.
//!
//! A sender's end holds for all members that it has listed last. Members that have come in one request form a *cohort*, which
//! the sender's twin can end, too. Two sites can share a key, because their senders and cohorts stay apart.
//!
//! A member is identified by its fingerprint. It is an *update* if it is not firing in this alert, or if its start is
//! later than every start seen for it. A severity above all earlier ones is an update, too. For a source that rings
//! only for high severities, a low member is never an update.
//!
//! A request lists at most 200 members, those with the latest starts. If the list is truncated, a higher count is an
//! update, an unknown member is an update only if it began after all known ones, and a hidden member's severity counts
//! as high. Behind the sender's own cut (`max_alerts`), one member can replace another unnoticed.
//!
//! A complete request without a firing member also resolves the members that its sender listed last, and their cohorts.
//! This lets an inhibited member resolve with its group. A member that another sender listed last stays if it started
//! after that end. A source remembers ends in 65,536 slots, and a collision can cause a needless ring.
//!
//! # Limits of Prometheus and Alertmanager
//!
//! - A restarted Prometheus gives its alerts new starts. They ring as updates once Alertmanager has restarted, too.
//! - Alertmanager sends nothing if all members resolve under a silence, so the alert stays open until a person resolves
//!   it.
//! - For a minute after its restart, Alertmanager knows only part of a group. The alert can then resolve and open
//!   again.

use super::records::{GroupMember, Roster};
use crate::types::alerts::{Alert, Severity, ShownMember};
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Beyond it, a member that has ended is forgotten, or else the one with the earliest start.
const KNOWN_MAX: usize = 1_000;
const SHOWN_MAX: usize = 10;
pub(super) const SENDERS_MAX: usize = 8;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Known {
    /// With its latest start. While it fires, `ends_at` is the end from which it has returned.
    member: GroupMember,
    is_firing: bool,
    cohort: u64,
    /// The last sender that has listed it as firing.
    sender: u64,
}

impl Known {
    /// A twin's copy of the last end does not end a member that has returned since.
    fn is_ended_at(&self, end: Option<Timestamp>, sender: u64) -> bool {
        let is_copy = end <= self.member.ends_at && sender != self.sender;
        self.is_firing && (end.is_none() || (self.member.starts_at <= end && !is_copy))
    }
}

tagged! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    pub struct Members;
    /// By fingerprint.
    Known(known: BTreeMap<u64, Known>) = BTreeMap::new(),
    /// The highest severity so far. `None` before the first firing.
    Highest(highest: Option<Severity>) = None,
    /// The last count of each sender.
    Counts(counts: Vec<(u64, u32)>) = Vec::new(),
    /// The last report before this record, for an alert from cluster version 12. Earlier starts are not updates.
    Since(since: Option<Timestamp>) = None,
    /// A member was left out or forgotten, so an unknown one may be old.
    HasGaps(has_gaps: bool) = false,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct NewFirings {
    pub(super) names: Vec<String>,
    /// Of all new members, also of unlisted ones.
    pub(super) count: u32,
    /// One of them has never fired in this alert.
    pub(super) has_unseen: bool,
    pub(super) rise: Option<Severity>,
}

impl Members {
    fn firing(&self) -> impl Iterator<Item = &GroupMember> {
        self.known.values().filter(|known| known.is_firing).map(|known| &known.member)
    }

    pub(super) fn fires(&self, fingerprint: u64) -> bool {
        self.known.get(&fingerprint).is_some_and(|known| known.is_firing)
    }

    pub(super) fn has_firing(&self) -> bool {
        self.firing().next().is_some()
    }

    /// Returns the members that have ended. `is_last` says that the request has no firing one. `has_own_ends` is false for old
    /// log entries.
    pub(super) fn end(&mut self, roster: &Roster, is_last: bool, has_own_ends: bool) -> Vec<GroupMember> {
        // A sender keeps its own order, so its end is never a late copy, even if the member's start lies in the future.
        let is_own = |known: &Known| has_own_ends && known.is_firing && known.sender == roster.sender;

        let listed = BTreeMap::from_iter(roster.resolved.iter().map(|one| (one.fingerprint, one.ends_at)));
        let mut ends = listed.clone();
        ends.retain(|one, end| {
            self.known.get(one).is_some_and(|known| is_own(known) || known.is_ended_at(*end, roster.sender))
        });

        if is_last && !roster.is_cut {
            let cohorts = BTreeSet::from_iter(ends.keys().map(|one| self.known[one].cohort));
            let end = ends.values().copied().max().flatten();
            for (fingerprint, known) in self.known.iter().filter(|(one, _)| !listed.contains_key(one)) {
                let is_meant = listed.is_empty() || cohorts.contains(&known.cohort);
                if is_own(known) || (is_meant && known.is_ended_at(end, roster.sender)) {
                    ends.insert(*fingerprint, end);
                }
            }
        }

        let mut ended = Vec::new();
        for (fingerprint, known) in &mut self.known {
            if let Some(&end) = ends.get(fingerprint) {
                known.is_firing = false;
                known.member.ends_at = end;
                ended.push(known.member.clone());
            }
        }
        ended
    }

    /// Takes the firing members of a request that has ended `ended` others. `counts` says whether a severity counts as
    /// an update.
    pub(super) fn fire(
        &mut self,
        roster: &Roster,
        ended: u32,
        counts: &dyn Fn(Option<Severity>) -> bool,
    ) -> NewFirings {
        let mut news = NewFirings::default();
        let latest = self.known.values().map(|known| known.member.starts_at).max().flatten();
        let mut old_severity = None;
        for member in &roster.firing {
            let known = self.known.get(&member.fingerprint);
            let is_update = match known {
                Some(known) => !known.is_firing || member.starts_at > known.member.starts_at,
                None if self.is_from_before(member) => false,
                None => !(self.has_gaps && roster.is_partial()) || member.starts_at > latest,
            };

            if !is_update {
                old_severity = old_severity.max(Some(member.severity.unwrap_or_default()));
            } else if counts(member.severity) {
                news.has_unseen |= known.is_none();
                news.names.push(member.name.clone());
            }
            self.keep(member, roster.sender);
        }

        let added = self.follow_count(roster, ended);
        news.count = news.names.len() as u32;
        if counts(roster.severity) {
            news.count = news.count.max(added);
        }
        news.has_unseen |= news.count as usize > news.names.len();

        let severity = roster.severity.unwrap_or_default();
        let highest = self.highest.or(old_severity).unwrap_or(severity);
        news.rise = (severity > highest && counts(roster.severity)).then_some(severity);
        self.highest = Some(highest.max(severity));

        self.has_gaps |= roster.is_partial();
        self.join(roster);
        self.forget_oldest();
        news
    }

    /// Without a start, only the members of the first request count as old.
    fn is_from_before(&self, member: &GroupMember) -> bool {
        self.since.is_some() && member.starts_at <= self.since && (member.starts_at.is_some() || self.highest.is_none())
    }

    fn keep(&mut self, member: &GroupMember, sender: u64) {
        let new = || Known { member: member.clone(), is_firing: true, cohort: member.fingerprint, sender };
        let known = self.known.entry(member.fingerprint).or_insert_with(new);

        let starts_at = known.member.starts_at.max(member.starts_at);
        known.member = GroupMember { starts_at, ends_at: known.member.ends_at, ..member.clone() };
        known.is_firing = true;
        known.sender = sender;
    }

    fn forget_oldest(&mut self) {
        let Some(spare @ 1..) = self.known.len().checked_sub(KNOWN_MAX) else { return };
        let rank = |known: &Known| (known.is_firing, known.member.starts_at, known.member.fingerprint);
        for (is_firing, _, fingerprint) in BTreeSet::from_iter(self.known.values().map(rank)).into_iter().take(spare) {
            self.known.remove(&fingerprint);
            self.has_gaps |= is_firing;
        }
    }

    /// Returns the members that have joined a group whose list is not whole. A twin's copy of a count adds none.
    pub(super) fn follow_count(&mut self, roster: &Roster, ended: u32) -> u32 {
        if roster.count == 0 {
            return 0;
        }

        let own = self.counts.iter().position(|(sender, _)| *sender == roster.sender);
        let own = own.map(|index| self.counts.remove(index).1);
        let former = own.or_else(|| self.counts.iter().map(|(_, count)| *count).max());
        let is_copy = ended == 0 && self.counts.iter().any(|(_, count)| *count == roster.count);

        self.counts.insert(0, (roster.sender, roster.count));
        self.counts.truncate(SENDERS_MAX);
        match former {
            Some(former) if roster.is_partial() && !is_copy => {
                roster.count.saturating_sub(former.saturating_sub(ended))
            }
            Some(_) | None => 0,
        }
    }

    fn join(&mut self, roster: &Roster) {
        let listed = roster.firing.iter().chain(&roster.resolved).filter_map(|one| self.known.get(&one.fingerprint));
        let cohorts = BTreeSet::from_iter(listed.map(|known| known.cohort));
        let Some(&first) = cohorts.first() else { return };
        for known in self.known.values_mut().filter(|known| cohorts.contains(&known.cohort)) {
            known.cohort = first;
        }
    }

    /// Writes the firing members and their severity into the alert. `fired` is the request, if it fires.
    pub(super) fn show(&self, alert: &mut Alert, fired: Option<&Roster>, news: &[String]) {
        let was_new = |name: &String| alert.members.iter().any(|shown| shown.is_new && shown.name == *name);
        let shown = |name: &String| ShownMember { name: name.clone(), is_new: news.contains(name) || was_new(name) };
        let mut firing = Vec::from_iter(self.firing());
        firing.sort_by_key(|member| (Reverse(member.starts_at), &member.name));
        let mut members = Vec::from_iter(firing.into_iter().map(|member| shown(&member.name)));
        members.sort_by_key(|member| !member.is_new);

        let unlisted = fired.filter(|roster| roster.firing.is_empty() || roster.is_partial());
        let severities = self.firing().map(|member| member.severity).chain(unlisted.map(|roster| roster.severity));
        alert.severity = severities.max_by_key(|severity| severity.unwrap_or_default()).unwrap_or(alert.severity);
        alert.member_count = (members.len() as u32).max(unlisted.map_or(0, |roster| roster.count));

        members.truncate(SHOWN_MAX);
        alert.members = members;
    }
}
