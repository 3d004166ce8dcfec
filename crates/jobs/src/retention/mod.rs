//! Retention: every gateway periodically looks for channels with expired messages, and asks the cluster to remove these
//! messages. The same operation removes abandoned uploads.
//!
//! A gateway checks every 10 minutes, and removes nothing for a day after its clock jumps forward. If all clocks are
//! wrong when it starts, it trusts them. A failed check is logged as a warning, and counted in
//! `lockstep_retention_failures_total`. For 10 minutes, a gateway can still send an expired message as part of a recent
//! event, such as a reaction.
//!
//! Not here: which messages have expired. Each data node decides that from the log (`lockstep_chat::retention`).

use lockstep_actors::wall_clock::now;
use lockstep_chat::{ExpireAt, ReadDue};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule};
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::job_failures::{Item, bug_apart};
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::ids::Timestamp;
use std::time::{Duration, Instant};

/// The pause between two checks.
const PAUSE: Duration = Duration::from_secs(600);
/// The most rounds of removals in one check. The next check removes the rest.
const ROUNDS_MAX: u32 = 100;

/// Two clocks that differ by more than this are not both right.
const JUMP_US: u64 = 3_600 * 1_000_000;

/// A wall clock that believes a jump forward only after a day. Removed messages do not come back when it is set right.
struct CautiousClock {
    /// The last believed time, and the process's age at that moment.
    believed: (Timestamp, Duration),
}

impl CautiousClock {
    /// `None` while the wall clock is too far ahead.
    fn read(&mut self, wall: Timestamp, age: Duration) -> Option<Timestamp> {
        let (last, last_age) = self.believed;
        let elapsed_us = u64::try_from(age.saturating_sub(last_age).as_micros()).unwrap_or(u64::MAX);
        if wall.0.saturating_sub(last.0) > elapsed_us.saturating_add(JUMP_US) && elapsed_us < DAY_US {
            return None;
        }
        self.believed = (wall, age);
        Some(wall)
    }
}

pub struct RetentionJob {
    start: Instant,
    clock: CautiousClock,
}

impl Default for RetentionJob {
    fn default() -> Self {
        Self { start: Instant::now(), clock: CautiousClock { believed: (now(), Duration::ZERO) } }
    }
}

impl Job for RetentionJob {
    const NAME: &'static str = "retention";
    const RUNNER: Runner = Runner::EveryGateway;
    const SCHEDULE: Schedule = Schedule::AfterPause(PAUSE);

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        check(&context.api.service, self.clock.read(now(), self.start.elapsed())).await.map_err(JobError::Failed)
    }
}

/// Removes what has expired at `now`. `None` stands for a clock that is not believed.
pub async fn check(service: &ClientService, now: Option<Timestamp>) -> Result<(), String> {
    let removed = match now {
        Some(now) => remove_old(service, now).await,
        None => Err(ServiceError::Internal("this machine's clock jumped forward, and is trusted only after a day")),
    };

    let reason = match removed {
        Ok(()) => return Ok(()),
        Err(ServiceError::Operation(error)) => error.to_string(),
        Err(ServiceError::Internal(reason)) => reason.to_owned(),
    };
    Err(format!("old messages were not removed: {reason}; retrying in {} s", PAUSE.as_secs()))
}

async fn remove_old(service: &ClientService, now: Timestamp) -> Result<(), ServiceError> {
    for _ in 0..ROUNDS_MAX {
        let mut has_removed = false;
        for channel in service.read_as_operator(ReadDue { now }).await? {
            let item = Item::Expiry { channel: channel.clone() };
            let expire =
                async || bug_apart(service.write_as_operator(ExpireAt { channel: channel.clone(), now }).await);
            has_removed |= service.job_failures.attempt(&item, expire).await.transpose()?.is_some();
        }

        if !has_removed {
            break;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_jump_forward_is_believed_only_after_a_day() {
        let hours = |hours: u64| (Timestamp(hours * JUMP_US), Duration::from_secs(hours * 3_600));
        let mut clock = CautiousClock { believed: hours(0) };
        let mut believes = |wall, age| clock.read(hours(wall).0, hours(age).1).is_some();
        assert!(believes(1, 1));
        assert!(!believes(1_000, 2));
        assert!(believes(3, 3), "the clock was set right");
        assert!(!believes(1_000, 4) && !believes(1_022, 26));
        assert!(believes(1_023, 27) && believes(1_024, 28));
    }
}
