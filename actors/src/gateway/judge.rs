//! Decides after each try whether a gateway answers the client or retries (section 10).
//!
//! All tries use the same idempotency key, so a write cannot take effect twice. Once a try *may* have taken effect, the
//! gateway passes on no refusal that could wrongly deny this.

use super::Unanswered;
use lockstep_chat::Refusal;
use lockstep_protocol::operation::{Answer, OperationError};
use std::time::Duration;

/// How one try ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    Answered(Answer),
    Failed(Unanswered),
    /// A later view named another primary, so an answer of the old one no longer counts.
    Deposed,
    /// The primary refused a write as overloaded after it had waited for a lock. A slow joiner can hold the store's lock.
    LockTimeout,
}

/// A full queue is refused at once, so a later `Overloaded` comes from a lock. The response does not distinguish the
/// two.
const LOCK_WAIT_MIN: Duration = Duration::from_millis(250);

impl Outcome {
    /// Distinguishes a lock timeout from a full queue by the duration of the attempt.
    pub fn after(self, took: Duration) -> Self {
        let is_overloaded = matches!(self, Self::Answered(Answer::Failed(OperationError::Overloaded)));
        if is_overloaded && took >= LOCK_WAIT_MIN { Self::LockTimeout } else { self }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    Reply(Answer),
    /// Retry after at least `pause_ms`. With `rediscover`, first check again which node is the primary.
    Retry {
        rediscover: bool,
        pause_ms: u64,
    },
}

/// The shortest wait after a refused try. The caller adds jitter of up to the same length.
const PAUSE_MS: u64 = 4;

/// The wait after `TooFewReplicas`: a node joins in seconds, not in milliseconds.
pub(super) const FEW_REPLICAS_PAUSE_MS: u64 = 50;

/// One request's tries so far.
#[derive(Clone, Debug)]
pub struct RetryState {
    is_write: bool,
    /// Whether any try may have taken effect.
    in_doubt: bool,
    last_refusal: Option<OperationError>,
}

impl RetryState {
    pub fn new(is_write: bool) -> Self {
        Self { is_write, in_doubt: false, last_refusal: None }
    }

    pub fn judge(&mut self, outcome: Outcome) -> Next {
        assert!(self.is_write || !self.in_doubt, "only a write can be in doubt");
        match outcome {
            Outcome::Answered(Answer::Failed(error)) => self.on_error(error),
            Outcome::Answered(answer @ (Answer::Written(..) | Answer::Read(..) | Answer::Operator(_))) => {
                Next::Reply(answer)
            }
            Outcome::LockTimeout if self.is_write => {
                self.last_refusal = Some(OperationError::Overloaded);
                Next::Retry { rediscover: false, pause_ms: PAUSE_MS }
            }
            Outcome::LockTimeout => self.on_error(OperationError::Overloaded),
            // Never sent: certainly without effect. Another node may lead by now, so no pause.
            Outcome::Failed(Unanswered::Unreached) => Next::Retry { rediscover: true, pause_ms: 0 },
            Outcome::Failed(Unanswered::Refused(_)) => {
                Next::Retry { rediscover: true, pause_ms: FEW_REPLICAS_PAUSE_MS }
            }
            Outcome::Failed(Unanswered::Lost) | Outcome::Deposed => {
                self.in_doubt = self.is_write;
                Next::Retry { rediscover: true, pause_ms: 0 }
            }
        }
    }

    fn on_error(&mut self, error: OperationError) -> Next {
        match error {
            OperationError::NotPrimary { .. } => {
                self.last_refusal = Some(error);
                Next::Retry { rediscover: true, pause_ms: PAUSE_MS }
            }
            OperationError::OutcomeUnknown => {
                self.in_doubt = self.is_write;
                Next::Retry { rediscover: true, pause_ms: PAUSE_MS }
            }
            OperationError::TooFewReplicas { .. } => {
                self.last_refusal = Some(error);
                Next::Retry { rediscover: false, pause_ms: FEW_REPLICAS_PAUSE_MS }
            }
            OperationError::Overloaded if self.in_doubt => {
                Next::Retry { rediscover: false, pause_ms: FEW_REPLICAS_PAUSE_MS }
            }
            // The store did not check whether an earlier try took effect.
            OperationError::Panicked
            | OperationError::Refused(Refusal::Unauthenticated | Refusal::TokenTooWeak | Refusal::AdminNeeded)
                if self.in_doubt =>
            {
                Next::Reply(Answer::Failed(OperationError::OutcomeUnknown))
            }
            OperationError::Overloaded
            | OperationError::Aborted
            | OperationError::Panicked
            | OperationError::KeyReused
            | OperationError::ChannelNotFound { .. }
            | OperationError::MessageNotFound { .. }
            | OperationError::TooManyStars { .. }
            | OperationError::UpgradeUnfinished
            | OperationError::Refused(_) => Next::Reply(Answer::Failed(error)),
        }
    }

    /// The answer after a timeout. `is_under_way` means that a try was in flight.
    pub fn give_up(self, is_under_way: bool, no_primary: OperationError) -> Answer {
        if self.is_write && (self.in_doubt || is_under_way) {
            return Answer::Failed(OperationError::OutcomeUnknown);
        }
        Answer::Failed(self.last_refusal.unwrap_or(no_primary))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_protocol::ids::ViewNumber;

    fn failed(error: OperationError) -> Outcome {
        Outcome::Answered(Answer::Failed(error))
    }

    fn not_primary() -> OperationError {
        OperationError::NotPrimary { view: ViewNumber(1), primary: None }
    }

    #[test]
    fn section_10_a_refused_write_is_tried_again_and_was_never_in_doubt() {
        let mut tries = RetryState::new(true);
        assert!(matches!(tries.judge(failed(not_primary())), Next::Retry { rediscover: true, .. }));
        assert!(matches!(tries.judge(Outcome::Failed(Unanswered::Unreached)), Next::Retry { pause_ms: 0, .. }));
        let few = OperationError::TooFewReplicas { replicas: 1, needed: 2 };
        assert!(matches!(tries.judge(failed(few.clone())), Next::Retry { rediscover: false, .. }));
        assert_eq!(tries.give_up(false, not_primary()), Answer::Failed(few));
    }

    #[test]
    fn section_10_a_write_that_may_have_taken_effect_is_never_called_undone() {
        for doubtful in [Outcome::Failed(Unanswered::Lost), Outcome::Deposed, failed(OperationError::OutcomeUnknown)] {
            let mut tries = RetryState::new(true);
            assert!(matches!(tries.judge(doubtful), Next::Retry { .. }));
            assert!(matches!(tries.judge(failed(OperationError::Overloaded)), Next::Retry { .. }));
            assert!(matches!(tries.judge(failed(not_primary())), Next::Retry { .. }));
            assert_eq!(tries.give_up(false, not_primary()), Answer::Failed(OperationError::OutcomeUnknown));
        }
        assert_eq!(RetryState::new(true).give_up(true, not_primary()), Answer::Failed(OperationError::OutcomeUnknown));
    }

    #[test]
    fn a_read_is_never_in_doubt() {
        let mut tries = RetryState::new(false);
        assert!(matches!(tries.judge(Outcome::Failed(Unanswered::Lost)), Next::Retry { .. }));
        assert_eq!(tries.give_up(true, not_primary()), Answer::Failed(not_primary()));
    }

    #[test]
    fn section_10_a_write_is_tried_again_after_a_lock_timeout() {
        let refused = || Answer::Failed(OperationError::Overloaded);
        let after = |ms| Outcome::Answered(refused()).after(Duration::from_millis(ms));
        let mut tries = RetryState::new(true);
        assert!(matches!(tries.judge(after(1_000)), Next::Retry { rediscover: false, .. }));
        assert_eq!(tries.clone().give_up(false, not_primary()), refused());
        assert_eq!(tries.judge(after(5)), Next::Reply(refused()), "a full queue");
        assert_eq!(RetryState::new(false).judge(after(1_000)), Next::Reply(refused()), "a read");
    }

    #[test]
    fn overload_and_final_errors_are_told_at_once() {
        for error in [OperationError::Overloaded, OperationError::Aborted, OperationError::KeyReused] {
            assert_eq!(RetryState::new(true).judge(failed(error.clone())), Next::Reply(Answer::Failed(error)));
        }
    }
}
