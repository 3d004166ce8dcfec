//! The schedule of one event, for every transport: three quick tries, then growing pauses for 24 hours.

use std::time::Duration;

/// The pauses after the first two failures. The third failure makes the event late.
const QUICK_PAUSES: [Duration; 2] = [Duration::from_secs(1), Duration::from_secs(5)];
const LATE_PAUSE_MIN: Duration = Duration::from_secs(10);
pub(crate) const LATE_PAUSE_MAX: Duration = Duration::from_secs(3_600);
/// An older event gets only its quick tries, and a late one of this age is given up at its next failure.
pub(super) const AGE_MAX: Duration = Duration::from_secs(24 * 3_600);
pub(super) const BACKOFF_MIN: Duration = Duration::from_millis(200);
const REFUSED_PAUSE_MAX: Duration = Duration::from_secs(60);
/// The highest number that Slack gives a repeat.
pub(crate) const RETRY_NUMBER_MAX: u32 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    First,
    /// Over HTTP, the event's conversation still waits for it.
    Quick,
    Late,
}

/// The cause of a failed try.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reason {
    /// The status 429 or 503.
    Busy,
    /// A prompt 502 or lost connection. The app has probably not seen the event.
    NotReached,
    Error,
    Timeout,
}

/// The pause after this many earlier ones.
pub(super) fn backoff(first: Duration, earlier: u32, max: Duration) -> Duration {
    first.saturating_mul(2_u32.saturating_pow(earlier)).min(max)
}

/// Takes up to a quarter off a pause. Otherwise an event that once failed behind a bad one would follow it in every try.
fn jitter(pause: Duration, id: u64, failures: u32) -> Duration {
    let drawn = blake3::hash(format!("{id} {failures}").as_bytes()).as_bytes()[0];
    pause - pause * u32::from(drawn) / 1_024
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RetryState {
    failures: u32,
    refusals: u32,
    header: Option<(u32, &'static str)>,
}

impl RetryState {
    /// The state of a late event that comes from the store.
    pub(super) fn late() -> Self {
        Self { failures: QUICK_PAUSES.len() as u32 + 1, refusals: 0, header: Some((RETRY_NUMBER_MAX, "http_error")) }
    }

    pub(super) fn stage(&self) -> Stage {
        match self.failures as usize {
            0 => Stage::First,
            failures if failures <= QUICK_PAUSES.len() => Stage::Quick,
            _ => Stage::Late,
        }
    }

    /// The number and the reason of a repeat over HTTP, in Slack's words.
    ///
    /// Many apps drop a repeat. So a request that has probably not reached the app does not count.
    pub(super) fn header(&self) -> Option<(u32, &'static str)> {
        self.header
    }

    /// Returns the pause before the next try, or None if the event is given up.
    pub(super) fn fail(&mut self, id: u64, reason: Reason, age: Duration) -> Option<Duration> {
        let number = RETRY_NUMBER_MAX.min(self.header.map_or(1, |(number, _)| number + 1));
        match reason {
            Reason::Busy if age < AGE_MAX => {
                let pause = backoff(BACKOFF_MIN, self.refusals, REFUSED_PAUSE_MAX);
                self.refusals = self.refusals.saturating_add(1);
                return Some(pause);
            }
            Reason::Busy | Reason::NotReached => {}
            Reason::Error => self.header = Some((number, "http_error")),
            Reason::Timeout => self.header = Some((number, "http_timeout")),
        }
        let earlier = self.failures;
        self.failures = earlier.saturating_add(1);
        let late = || jitter(backoff(LATE_PAUSE_MIN, earlier - QUICK_PAUSES.len() as u32, LATE_PAUSE_MAX), id, earlier);
        QUICK_PAUSES.get(earlier as usize).copied().or_else(|| (age < AGE_MAX).then(late))
    }
}
