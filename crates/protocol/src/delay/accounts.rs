//! The measure of one data node: four fading accounts of delay, and its round trip.
//!
//! Not here: comparing nodes (`verdict.rs`).

use super::{OwnDelays, Part, Slowness};
use crate::ids::{Millis, Peer};
use crate::machine::Timing;

/// Each window takes this fraction off an account. So it loses 63 % in as many windows.
pub(super) const FADE_WINDOWS: u64 = 20;
/// An account says nothing about the present after this many windows without a delay.
const CURRENT_WINDOWS: u64 = 5;
/// The usual round trip is the shortest of this many. So it ignores lost packets, and soon follows a longer route.
const ROUND_TRIPS: usize = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Disk,
    Pauses,
    Link,
    Writes,
}

impl Kind {
    /// Causes come before their effects: a pause also delays pings, and everything delays writes.
    pub const ALL: [Self; 4] = [Self::Disk, Self::Pauses, Self::Link, Self::Writes];

    /// A flush is measured at its source. The other delays may come from either end, and need more evidence.
    pub fn budget_ms(self, timing: &Timing) -> u64 {
        let divisor = if self == Self::Disk { 3 } else { 1 };
        (timing.slow_replica_window_ms / divisor).max(1)
    }

    fn part(self) -> Option<Part> {
        match self {
            Self::Disk => Some(Part::Disk),
            Self::Pauses => Some(Part::Machine),
            Self::Link => Some(Part::Link),
            Self::Writes => None,
        }
    }
}

#[derive(Clone, Copy, Debug, Default)]
struct Account {
    ms: u64,
    /// The end of the last delay. Overlapping waits count once.
    until: Millis,
}

/// All that a node knows of the speed of one data node.
#[derive(Clone, Debug)]
pub(super) struct Measure {
    pub peer: Peer,
    /// `Some` for a learner: its clean period.
    pub period_ms: Option<u64>,
    accounts: [Account; Kind::ALL.len()],
    /// The latest first.
    round_trips_ms: [Option<u64>; ROUND_TRIPS],
    reported: Option<OwnDelays>,
    pub pinged_at: Option<Millis>,
    /// When the latest answered ping was sent, and when its answer came.
    pub answered: Option<(Millis, Millis)>,
    /// The smallest account of this secondary's links to the other data nodes, if it has pinged them long enough.
    pub best_link_ms: Option<u64>,
    pub clean_since: Option<Millis>,
    pub slowness: Option<Slowness>,
}

impl Measure {
    pub fn new(peer: Peer, period_ms: Option<u64>) -> Self {
        Self {
            peer,
            period_ms,
            accounts: Default::default(),
            round_trips_ms: [None; ROUND_TRIPS],
            reported: None,
            pinged_at: None,
            answered: None,
            best_link_ms: None,
            clean_since: None,
            slowness: None,
        }
    }

    pub fn ms(&self, kind: Kind) -> u64 {
        self.accounts[kind as usize].ms
    }

    pub fn round_trip_ms(&self) -> Option<u64> {
        self.round_trips_ms.into_iter().flatten().min()
    }

    /// Without pings, the distance is unknown, so the node gets the full allowance.
    pub fn allowance_ms(&self, timing: &Timing) -> u64 {
        self.round_trip_ms().unwrap_or(u64::MAX).min(timing.allowance_ms_max())
    }

    /// Counts a wait beyond the allowance, if that is more than the limit. Returns whether it counted.
    pub fn add_wait(&mut self, kind: Kind, from: Millis, until: Millis, timing: &Timing) -> bool {
        let due = from.plus(self.allowance_ms(timing));
        let is_late = until.since(due) > timing.slow_replica_limit_ms;
        let account = &mut self.accounts[kind as usize];
        if is_late {
            account.ms = account.ms.saturating_add(until.since(due.max(account.until)));
            account.until = account.until.max(until);
        }
        is_late
    }

    /// Counts the answer to a ping. Returns whether it was late.
    pub fn add_round_trip(&mut self, sent_at: Millis, now: Millis, timing: &Timing) -> bool {
        self.round_trips_ms.rotate_right(1);
        self.round_trips_ms[0] = Some(now.since(sent_at));
        self.clean_since.get_or_insert(now);
        self.add_wait(Kind::Link, sent_at, now, timing)
    }

    /// Counts what the node has measured since its last report. Returns whether that was anything.
    pub fn add_report(&mut self, now: Millis, report: OwnDelays) -> bool {
        let last = self.reported.replace(report).unwrap_or(report);
        if last.process != report.process {
            self.clean_since = Some(now);
            return false;
        }
        let disk_ms = report.disk_ms.saturating_sub(last.disk_ms);
        let pauses_ms = report.pauses_ms.saturating_sub(last.pauses_ms);
        for (kind, ms) in [(Kind::Disk, disk_ms), (Kind::Pauses, pauses_ms)].into_iter().filter(|(_, ms)| *ms > 0) {
            self.accounts[kind as usize] = Account { ms: self.ms(kind).saturating_add(ms), until: now };
        }
        disk_ms > 0 || pauses_ms > 0
    }

    /// Lets one window pass.
    pub fn fade(&mut self) {
        for account in &mut self.accounts {
            account.ms -= account.ms.div_ceil(FADE_WINDOWS);
        }
    }

    pub fn forget_delays(&mut self) {
        self.accounts.iter_mut().for_each(|account| account.ms = 0);
        self.best_link_ms = None;
    }

    /// Empties these accounts. A learner's clean period begins again.
    pub fn clear(&mut self, now: Millis, kinds: &[Kind]) {
        kinds.iter().for_each(|kind| self.accounts[*kind as usize].ms = 0);
        self.clean_since = self.clean_since.map(|_| now);
    }

    pub fn was_late_since(&self, kind: Kind, since: Millis) -> bool {
        self.accounts[kind as usize].until > since
    }

    /// Whether this account had a delay lately.
    pub fn is_current(&self, kind: Kind, now: Millis, timing: &Timing) -> bool {
        self.was_late_since(
            kind,
            Millis(now.0.saturating_sub(timing.slow_replica_window_ms.saturating_mul(CURRENT_WINDOWS))),
        )
    }

    pub fn is_over_budget(&self, kind: Kind, now: Millis, timing: &Timing) -> bool {
        self.ms(kind) >= kind.budget_ms(timing) && self.is_current(kind, now, timing)
    }

    /// The first account that explains a third of the largest one.
    pub fn part(&self) -> Option<Part> {
        let largest_ms = Kind::ALL.map(|kind| self.ms(kind)).into_iter().max()?;
        Kind::ALL.into_iter().find(|kind| self.ms(*kind) > largest_ms / 3)?.part()
    }
}
