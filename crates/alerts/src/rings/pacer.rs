//! Decides the next ring or stop of one device. It does no I/O, and reads no clock.
//!
//! The first ring goes at once. Later ones go at most each 10 s, as the newest alert. Stops are not paced.
//! Tests have a pacer of their own, so that a test never delays or hides an alert.

use lockstep_chat::{AlertId, AlertRing, Rings, Timestamp};
use std::cmp::Reverse;
use std::time::{Duration, Instant};

pub(crate) const INTERVAL: Duration = Duration::from_secs(10);
/// After a takeover, this many rings and this many stops count as shown.
const INHERITED_MAX: usize = 5;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Move {
    Ring(AlertRing),
    /// With the turn of each step that was shown for this alert.
    Stop(AlertRing, Vec<u32>),
}

#[derive(Default)]
pub(crate) struct Pacer {
    is_for_tests: bool,
    shown: Vec<AlertRing>,
    /// The rings up to this id were sent, or counted in a later one.
    covered: Timestamp,
    /// The newest ring at the last look.
    seen: Timestamp,
    rang_at: Option<Instant>,
}

impl Pacer {
    pub(crate) fn new(is_for_tests: bool) -> Self {
        Self { is_for_tests, ..Self::default() }
    }

    /// Goes on after a former holder of the lease, which has sent all rings that are no longer owed.
    pub(crate) fn inheriting(is_for_tests: bool, rings: &Rings) -> Self {
        let mut pacer = Self::new(is_for_tests);
        let owed = rings.owed.iter().filter(|ring| ring.is_test == is_for_tests);
        let first_owed = owed.clone().filter(|ring| !ring.is_stop).map(|ring| ring.id).min();
        let sent = pacer.ringing(rings).filter(|ring| first_owed.is_none_or(|first| ring.id < first));
        for ring in sent.take(INHERITED_MAX) {
            pacer.inherit(ring);
        }

        let mut stops = Vec::from_iter(owed.filter(|ring| ring.is_stop));
        stops.sort_unstable_by_key(|stop| Reverse(stop.id));
        for stop in stops.into_iter().take(INHERITED_MAX) {
            pacer.shown.push(AlertRing { turn: stop.turn.saturating_sub(1), ..stop.clone() });
        }
        pacer
    }

    /// The device has got this ring from elsewhere.
    pub(crate) fn inherit(&mut self, ring: &AlertRing) {
        self.may_show(ring);
        self.covered = self.covered.max(ring.id);
    }

    /// A request without an answer can still ring, so a ring needs a stop from its first try on.
    pub(crate) fn may_show(&mut self, ring: &AlertRing) {
        if !self.shown.contains(ring) {
            self.shown.push(ring.clone());
        }
    }

    fn ringing<'r>(&self, rings: &'r Rings) -> impl Iterator<Item = &'r AlertRing> + use<'r> {
        let is_for_tests = self.is_for_tests;
        rings.ringing.iter().filter(move |ring| ring.is_test == is_for_tests)
    }

    fn shows(&self, alert: AlertId) -> bool {
        self.shown.iter().any(|shown| shown.alert == alert)
    }

    /// Returns the same move until `finish`, unless the rings change.
    pub(crate) fn next_move(&mut self, rings: &Rings, now: Instant) -> Option<Move> {
        if !self.ringing(rings).any(|ring| self.shows(ring.alert)) {
            self.covered = Timestamp(0);
            // The quiet moment between two alerts can be too short for a look.
            if self.ringing(rings).all(|ring| ring.id > self.seen) {
                self.rang_at = None;
            }
        }

        let newest = self.ringing(rings).next();
        self.seen = newest.map(|ring| ring.id).unwrap_or_default();
        if let Some(ring) = newest
            && self.due_at(now).is_some_and(|due_at| due_at <= now)
        {
            return Some(Move::Ring(ring.clone()));
        }

        let ended = self.shown.iter().rfind(|shown| self.ringing(rings).all(|ring| ring.alert != shown.alert))?;
        let steps = self.shown.iter().filter(|shown| shown.alert == ended.alert);
        Some(Move::Stop(ended.clone(), steps.map(|shown| shown.turn).collect()))
    }

    /// The move was sent, or is given up.
    pub(crate) fn finish(&mut self, done: &Move, now: Instant) {
        match done {
            Move::Ring(ring) => {
                self.inherit(ring);
                self.rang_at = Some(now);
            }
            Move::Stop(ring, _) => self.shown.retain(|shown| shown.alert != ring.alert),
        }
    }

    /// All due moves, for a sender that needs no retries.
    pub(crate) fn take_moves(&mut self, rings: &Rings, now: Instant) -> Vec<Move> {
        let mut moves = Vec::new();
        while let Some(next) = self.next_move(rings, now) {
            self.finish(&next, now);
            moves.push(next);
        }
        moves
    }

    /// The time of the next ring, if one waited at the last look.
    pub(crate) fn due_at(&self, now: Instant) -> Option<Instant> {
        (self.seen > self.covered).then(|| self.rang_at.map_or(now, |rang_at| rang_at + INTERVAL))
    }

    /// Whether the device still needs this owed ring or stop.
    pub(crate) fn lacks(&self, owed: &AlertRing) -> bool {
        let is_open = if owed.is_stop { self.shows(owed.alert) } else { owed.id > self.covered };
        is_open && owed.is_test == self.is_for_tests
    }
}

/// The highest id up to which no owed ring or stop is open.
pub(crate) fn done_through(owed: &[AlertRing], is_open: impl Fn(&AlertRing) -> bool) -> Option<Timestamp> {
    let first_open = owed.iter().filter(|ring| is_open(ring)).map(|ring| ring.id).min();
    owed.iter().map(|ring| ring.id).filter(|id| first_open.is_none_or(|first| *id < first)).max()
}
