//! Retention: every gateway periodically looks for channels with expired messages, and asks the cluster to remove these
//! messages. The same operation removes abandoned uploads.
//!
//! Not here: which messages have expired. Each data node decides that from the log (`lockstep_chat::retention`).

use lockstep_actors::wall_clock::now;
use lockstep_chat::{By, ChannelName, Expire, ExpireAt, ReadDue, ReadExpired};
use lockstep_gateway::error::Failure;
use lockstep_gateway::parse::instants::DAY_US;
use lockstep_gateway::service::{ClientService, operator};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

static FAILURES: AtomicU64 = AtomicU64::new(0);

/// The pause between two checks.
const PAUSE: Duration = Duration::from_secs(600);
/// The most rounds of removals in one check. The next check removes the rest.
const ROUNDS_MAX: u32 = 100;

/// Two clocks that differ by more than this are not both right.
const JUMP_US: u64 = 3_600 * 1_000_000;

/// How many checks have failed since the start of this process.
pub fn failures() -> u64 {
    FAILURES.load(Ordering::Relaxed)
}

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

/// Looks for old messages, for as long as the gateway runs.
pub async fn run(service: ClientService) {
    let start = Instant::now();
    let mut clock = CautiousClock { believed: (now(), Duration::ZERO) };
    loop {
        tokio::time::sleep(PAUSE).await;
        check(&service, clock.read(now(), start.elapsed())).await;
    }
}

/// Removes what has expired at `now`, and reports a failure. `None` stands for a clock that is not believed.
pub async fn check(service: &ClientService, now: Option<Timestamp>) {
    let removed = match now {
        Some(now) => remove_old(service, now).await,
        None => Err(Failure::Internal("this machine's clock jumped forward, and is believed only after a day")),
    };
    let reason = match removed {
        // Cluster version 8 has no retention.
        Ok(()) | Err(Failure::Operation(OperationError::UpgradeUnfinished)) => return,
        Err(Failure::Operation(error)) => error.to_string(),
        Err(Failure::Internal(reason)) => reason.to_owned(),
    };
    FAILURES.fetch_add(1, Ordering::Relaxed);
    log::warn!("retention: old messages were not removed: {reason}; retrying in {} s", PAUSE.as_secs());
}

async fn remove_old(service: &ClientService, now: Timestamp) -> Result<(), Failure> {
    for _ in 0..ROUNDS_MAX {
        let due = By { caller: operator::caller(), read: ReadDue { now } };
        let Some(due) = service.fetch_if_supported(due).await? else {
            return remove_old_in_version_9(service, now).await;
        };
        let channels = due.answer()?;
        if channels.is_empty() {
            break;
        }
        for channel in channels {
            service.write_as_operator(ExpireAt { channel, now }).await?;
        }
    }
    Ok(())
}

/// `Expire` trusts the clock of ids. So it is first sent for no channel, which shows whether that clock is ahead.
async fn remove_old_in_version_9(service: &ClientService, now: Timestamp) -> Result<(), Failure> {
    for _ in 0..ROUNDS_MAX {
        let channels = service.read_as_operator(ReadExpired { now }).await?;
        if channels.is_empty() {
            break;
        }
        for channel in std::iter::once(ChannelName::accounts()).chain(channels) {
            if service.write_as_operator(Expire { channel }).await?.at.0 > now.0 + JUMP_US {
                return Err(Failure::Internal("message ids are ahead of the clock; run `lockstep upgrade`"));
            }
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
