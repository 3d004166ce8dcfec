//! Decides when a client sends its next request.

use super::schedule::DueOperations;
use std::cell::Cell;
use std::time::{Duration, Instant};

/// How the clients of one stage are paced.
pub enum Pace {
    /// Closed loop: each client sends again as soon as it has an answer.
    Closed { until: Instant },
    /// Open loop: each idle client takes the next operation that is due.
    Open(DueOperations),
    /// Preload: runs until `left` more operations have succeeded, or `errors_left` more have failed.
    Count { left: Cell<u64>, errors_left: Cell<u32> },
}

impl Pace {
    /// Waits until the next operation is due, and returns its due time. `None` at the end of the stage.
    pub async fn next(&self) -> Option<Instant> {
        let now = Instant::now();
        match self {
            Self::Closed { until } => (now < *until).then_some(now),
            Self::Open(turns) => turns.next().await,
            Self::Count { left, errors_left } => {
                if errors_left.get() == 0 {
                    return None;
                }
                left.set(left.get().checked_sub(1)?);
                Some(now)
            }
        }
    }

    /// Pauses after an error; `pause` is `None` after a success. The open loop keeps its rate and never pauses.
    pub async fn rest(&self, pause: Option<Duration>) {
        let Some(pause) = pause else { return };
        match self {
            Self::Closed { until } => {
                tokio::time::sleep(pause.min(until.saturating_duration_since(Instant::now()))).await;
            }
            Self::Open(_) => {}
            Self::Count { left, errors_left } => {
                left.set(left.get() + 1);
                errors_left.set(errors_left.get().saturating_sub(1));
                tokio::time::sleep(pause).await;
            }
        }
    }
}
