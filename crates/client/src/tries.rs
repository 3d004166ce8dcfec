//! Decides after each try whether a call ends or is retried. This file reads no clock and sends nothing.
//!
//! A write keeps its key through all tries, so it takes effect at most once. The answer 409 `aborted` means that the
//! key never takes effect, so the next try uses a new key.

use crate::{Error, Gateway, Problem, fresh_key};
use std::time::Duration;

/// The first back-off. It doubles after each round over all gateways, up to [`PAUSE_MAX`].
const PAUSE: Duration = Duration::from_millis(100);
const PAUSE_MAX: Duration = Duration::from_secs(1);

/// The outcome of one try.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Try<T> {
    Done(T),
    /// Status 409: this key never takes effect.
    Aborted(Problem),
    /// Sending the request again is no use.
    Refused(Problem),
    /// A bug refuses this write, also if it is sent again. That says nothing about an earlier try.
    Failed(Problem),
    /// This gateway can never answer.
    Unusable(String),
    /// Like `Unusable`, but the request was sent, so a write may have taken effect.
    Garbled(String),
    /// This gateway accepts no connection. Nothing was sent.
    Unreachable(String),
    /// A temporary failure. With `in_doubt`, a write may have taken effect.
    Transient {
        why: String,
        in_doubt: bool,
        retry_after: Option<Duration>,
    },
}

impl<T> Try<T> {
    /// Classifies an answer whose status is not 2xx.
    pub fn refused(gateway: &Gateway, status: u16, body: &[u8], retry_after_s: Option<u64>) -> Self {
        let problem = Problem::read(status, body).at(gateway);
        let in_doubt = match status {
            409 if problem.code == "aborted" => return Self::Aborted(problem),
            500 if problem.code == "write_failed" => return Self::Failed(problem),
            408 | 429 | 503 => false,
            500 | 502 | 504.. => true,
            _ => return Self::Refused(problem),
        };
        Self::Transient { why: problem.to_string(), in_doubt, retry_after: retry_after_s.map(Duration::from_secs) }
    }

    /// The request may have arrived, but no response has come back.
    pub fn unanswered(gateway: &Gateway, cause: &str) -> Self {
        Self::Transient { why: format!("{gateway}: {cause}"), in_doubt: true, retry_after: None }
    }

    pub fn late(gateway: &Gateway) -> Self {
        Self::unanswered(gateway, "no answer in time")
    }
}

/// The timeouts of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timeouts {
    /// For all tries together.
    pub whole: Duration,
    /// While no gateway accepts a connection.
    pub unreachable: Duration,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next<T> {
    End(Result<T, Error>),
    /// Retry at the next gateway after this pause. The error describes the failure so far.
    Again(Duration, Error),
}

/// The tries of one call so far.
pub struct RetryState {
    gateways: usize,
    timeouts: Timeouts,
    /// A write's key.
    pub key: Option<String>,
    /// Whether the caller chose the key.
    is_own_key: bool,
    count: u32,
    /// Tries in a row that met a gateway which can never answer.
    unusable: usize,
    /// Whether any gateway ever accepted a connection.
    was_reached: bool,
    in_doubt: bool,
}

impl RetryState {
    /// A write without `own_key` gets a new key.
    pub fn new(gateways: usize, timeouts: Timeouts, is_write: bool, own_key: Option<String>) -> Self {
        let is_own_key = own_key.is_some();
        let key = own_key.or_else(|| is_write.then(fresh_key));
        Self { gateways, timeouts, key, is_own_key, count: 0, unusable: 0, was_reached: false, in_doubt: false }
    }

    /// Handles the outcome of a try. `elapsed` counts from the start of the first try.
    pub fn on_try<T>(&mut self, tried: Try<T>, elapsed: Duration) -> Next<T> {
        self.count += 1;
        self.unusable = if matches!(tried, Try::Unusable(_) | Try::Garbled(_)) { self.unusable + 1 } else { 0 };
        self.in_doubt |= self.key.is_some() && matches!(tried, Try::Garbled(_));
        self.was_reached |= !matches!(tried, Try::Unreachable(_));
        let (error, retry_after) = match tried {
            Try::Done(answer) => return Next::End(Ok(answer)),
            Try::Failed(problem) if self.in_doubt => return Next::End(Err(self.unavailable(problem.to_string()))),
            Try::Refused(problem) | Try::Failed(problem) => return Next::End(Err(Error::Refused(problem))),
            Try::Aborted(problem) if self.is_own_key => return Next::End(Err(Error::Refused(problem))),
            Try::Aborted(problem) => {
                self.key = Some(fresh_key());
                self.in_doubt = false;
                (self.unavailable(problem.to_string()), None)
            }
            Try::Unusable(why) | Try::Garbled(why) if self.unusable >= self.gateways && !self.in_doubt => {
                return Next::End(Err(Error::Unusable(why)));
            }
            Try::Unusable(why) | Try::Garbled(why) => (self.unavailable(why), None),
            Try::Unreachable(why) if !self.was_reached => (Error::Unreachable(why), None),
            Try::Unreachable(why) => (self.unavailable(why), None),
            Try::Transient { why, in_doubt, retry_after } => {
                self.in_doubt |= in_doubt;
                (self.unavailable(why), retry_after)
            }
        };
        let limit =
            if self.was_reached { self.timeouts.whole } else { self.timeouts.unreachable.min(self.timeouts.whole) };
        let pause = self.pause(retry_after);
        if elapsed + pause > limit && self.were_all_asked(limit) {
            Next::End(Err(error))
        } else {
            Next::Again(pause, error)
        }
    }

    /// With a zero timeout, one try is enough. Otherwise each gateway gets at least one.
    fn were_all_asked(&self, limit: Duration) -> bool {
        limit.is_zero() || self.count as usize >= self.gateways
    }

    fn unavailable(&self, reason: String) -> Error {
        Error::Unavailable { reason, in_doubt: if self.in_doubt { self.key.clone() } else { None } }
    }

    /// `retry_after` applies only after a full round, so that the other gateways are tried soon.
    fn pause(&self, retry_after: Option<Duration>) -> Duration {
        let rounds = self.count / u32::try_from(self.gateways.max(1)).unwrap_or(u32::MAX);
        let pause = (PAUSE * 2_u32.saturating_pow(rounds.min(8))).min(PAUSE_MAX);
        let is_round_over = (self.count as usize).is_multiple_of(self.gateways);
        if is_round_over && let Some(wish) = retry_after { wish.max(pause) } else { pause }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    fn tries(gateways: usize, own_key: Option<&str>) -> RetryState {
        let timeouts = Timeouts { whole: SECOND * 30, unreachable: SECOND };
        RetryState::new(gateways, timeouts, true, own_key.map(str::to_owned))
    }

    fn gateway() -> Gateway {
        Gateway::parse("g:1").expect("an address")
    }

    fn answer(status: u16, code: &str) -> Try<()> {
        Try::refused(&gateway(), status, format!(r#"{{"code": "{code}"}}"#).as_bytes(), None)
    }

    fn is_again(next: &Next<()>) -> bool {
        matches!(next, Next::Again(..))
    }

    #[test]
    fn a_request_that_cannot_succeed_is_not_tried_again() {
        for status in [301, 400, 404, 405, 413, 422, 501] {
            assert!(!is_again(&tries(2, None).on_try(answer(status, "x"), Duration::ZERO)), "{status}");
        }
        for status in [408, 429, 500, 502, 503, 504] {
            assert!(is_again(&tries(1, None).on_try(answer(status, "x"), Duration::ZERO)), "{status}");
        }
        let wrong = || Try::Unusable("its certificate has expired".to_owned());
        let mut two = tries(2, None);
        assert!(is_again(&two.on_try(wrong(), Duration::ZERO)), "the other gateway may do better");
        assert!(!is_again(&two.on_try(wrong(), Duration::ZERO)));
    }

    #[test]
    fn s3_an_aborted_write_takes_a_new_key_and_any_other_try_keeps_it() {
        let mut tries = tries(1, None);
        let first = tries.key.clone();
        for error in [answer(504, "outcome_unknown"), answer(503, "no_primary")] {
            assert!(is_again(&tries.on_try(error, Duration::ZERO)));
            assert_eq!(tries.key, first);
        }
        assert!(is_again(&tries.on_try(answer(409, "aborted"), Duration::ZERO)));
        assert_ne!(tries.key, first);
        let end = tries.on_try(answer(503, "no_primary"), SECOND * 31);
        assert!(matches!(end, Next::End(Err(Error::Unavailable { in_doubt: None, .. }))), "{end:?}");
    }

    #[test]
    fn s3_an_aborted_write_under_the_callers_own_key_is_the_callers_to_repeat() {
        let end = tries(1, Some("deploy-7")).on_try(answer(409, "aborted"), Duration::ZERO);
        assert!(matches!(end, Next::End(Err(Error::Refused(_)))), "{end:?}");
    }

    #[test]
    fn s3_a_write_that_was_in_doubt_once_is_never_called_undone() {
        for (first, is_in_doubt) in [(504, true), (500, true), (503, false)] {
            let mut tries = tries(1, None);
            tries.on_try(answer(first, "x"), Duration::ZERO);
            let Next::End(Err(Error::Unavailable { in_doubt, .. })) = tries.on_try(answer(503, "x"), SECOND * 31)
            else {
                panic!("the timeout has passed");
            };
            assert_eq!(in_doubt, if is_in_doubt { tries.key } else { None }, "{first}");
        }
    }

    #[test]
    fn s3_a_write_that_a_bug_refuses_ends_at_once_and_keeps_only_an_earlier_doubt() {
        let end = tries(2, None).on_try(answer(500, "write_failed"), Duration::ZERO);
        assert!(matches!(end, Next::End(Err(Error::Refused(_)))), "{end:?}");

        let mut doubtful = tries(2, None);
        doubtful.on_try(answer(504, "outcome_unknown"), Duration::ZERO);
        let end = doubtful.on_try(answer(500, "write_failed"), Duration::ZERO);
        assert!(matches!(end, Next::End(Err(Error::Unavailable { in_doubt: Some(_), .. }))), "{end:?}");
    }

    #[test]
    fn s3_a_write_with_a_garbled_response_is_in_doubt() {
        let mut tries = tries(1, None);
        let end = tries.on_try::<()>(Try::Garbled("cut off".to_owned()), SECOND * 31);
        assert_eq!(end, Next::End(Err(Error::Unavailable { reason: "cut off".to_owned(), in_doubt: tries.key })));
    }

    #[test]
    fn the_unreachable_timeout_ends_earlier_but_each_gateway_is_asked() {
        let nobody = || Try::Unreachable("refused".to_owned());
        let mut tries = tries(2, None);
        assert!(is_again(&tries.on_try(nobody(), SECOND * 2)), "the second gateway was not asked yet");
        assert_eq!(tries.on_try::<()>(nobody(), SECOND * 2), Next::End(Err(Error::Unreachable("refused".to_owned()))));
    }

    #[test]
    fn a_gateway_may_ask_for_a_pause_once_all_were_asked() {
        let busy = || Try::<()>::refused(&gateway(), 503, b"", Some(3));
        let mut tries = tries(2, None);
        let pauses = [busy(), busy()].map(|tried| match tries.on_try(tried, Duration::ZERO) {
            Next::Again(pause, _) => pause,
            Next::End(end) => panic!("{end:?}"),
        });
        assert_eq!(pauses, [PAUSE, SECOND * 3]);
    }
}
