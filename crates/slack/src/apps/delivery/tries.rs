//! The failures of one event over HTTP. Decides when the event comes again, and when it is given up.
//!
//! A failure is the event's own until a check has the same symptom. Only own failures use up tries.

use crate::apps::endpoint::Symptom;
use std::collections::HashMap;
use std::time::{Duration, Instant};

pub(super) const PAUSE_MIN: Duration = Duration::from_millis(200);
pub(super) const PAUSE_MAX: Duration = Duration::from_secs(10);
/// The pause of an event that has been excused for half an hour. It may be the cause of each outage.
const EXCUSED_PAUSE_MAX: Duration = Duration::from_secs(60);
/// From this age on, every failure uses up a try. So an event that crashes the app has an end.
pub(super) const OLD: Duration = Duration::from_secs(24 * 3_600);
/// The pause after each own failure. The last two are Slack's.
const PAUSES_S: [u64; 5] = [0, 1, 5, 60, 300];
/// The conversation waits for this many repeats. It is also the highest number that Slack gives a repeat.
const QUICK_REPEATS: usize = 3;
/// One passed check says nothing about the other copies behind a load balancer.
const COPIES_MAX: usize = 8;

/// When a check last had each symptom.
pub(super) type Faults = HashMap<Symptom, Instant>;

#[derive(Default)]
pub(super) struct RetryState {
    own: Vec<(Symptom, Instant)>,
    is_late: bool,
    old_failures: usize,
    /// The sum of the pauses after excused failures.
    waited: Duration,
}

impl RetryState {
    /// The number and the reason of a repeat, in Slack's words.
    ///
    /// Many apps drop a repeat. So a request that has probably not reached the app does not count.
    pub(super) fn retry(&self) -> Option<(usize, &'static str)> {
        let symptoms = self.own.iter().map(|(symptom, _)| symptom);
        let arrived = symptoms.filter(|one| one.is_slow || !matches!(one.status, Some(502 | 503) | None));
        let (place, last) = arrived.enumerate().last()?;
        Some((QUICK_REPEATS.min(place + 1), if last.status.is_some() { "http_error" } else { "http_timeout" }))
    }

    /// Whether the conversation goes on without the event.
    pub(super) fn is_late(&self) -> bool {
        self.is_late
    }

    /// The earlier tries may have failed because of another request. A slow one would hold up all others for too long.
    pub(super) fn must_be_alone(&self) -> bool {
        self.own.len() >= QUICK_REPEATS && self.own.last().is_some_and(|(symptom, _)| !symptom.is_slow)
    }

    /// Adds an own failure. Returns how many checks must pass before the event goes on.
    ///
    /// The first tries need none. A round robin would bring each check to a good copy, and each try to a faulty one.
    pub(super) fn suspect(&mut self, symptom: Symptom, at: Instant) -> usize {
        self.own.push((symptom, at));
        match self.own.len() {
            ..QUICK_REPEATS => 0,
            QUICK_REPEATS => COPIES_MAX,
            _ => 1,
        }
    }

    /// Forgets the failures that a later check has had, too. Returns whether there were any.
    pub(super) fn excuse(&mut self, faults: &Faults) -> bool {
        let count = self.own.len();
        self.own.retain(|(symptom, at)| faults.get(symptom).is_none_or(|checked_at| checked_at < at));
        self.own.len() < count
    }

    /// The pause before the event comes again. None if it is given up.
    pub(super) fn next_pause(&mut self, is_to_blame: bool, age: Duration) -> Option<Duration> {
        self.old_failures += usize::from(age > OLD);
        if self.old_failures > QUICK_REPEATS {
            return None;
        }
        if is_to_blame {
            self.is_late |= self.own.len() > QUICK_REPEATS;
            return PAUSES_S.get(self.own.len().saturating_sub(1)).copied().map(Duration::from_secs);
        }
        let pause = self.waited.clamp(2 * PAUSE_MIN, (self.waited / 30).clamp(PAUSE_MAX, EXCUSED_PAUSE_MAX));
        self.waited += pause;
        Some(pause)
    }
}
