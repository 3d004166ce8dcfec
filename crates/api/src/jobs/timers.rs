//! Fires the timers that are due by the median of the machines' wall clocks. So one wrong clock of three does no harm.
//!
//! Every gateway does this. It needs no lease, because a timer fires only once (`lockstep_chat::timers`).

use crate::error::Failure;
use crate::service::ClientService;
use crate::upkeep::machines;
use futures_util::future::join_all;
use lockstep_actors::gateway::ClusterReport;
use lockstep_chat::{FireTimer, ReadTimers, TIMERS_MAX, Task, Timer, UserName};
use lockstep_protocol::ids::Timestamp;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_secs(2);
/// A reading of the clocks asks every node, so it serves this long. A timer fires only after a fresh one.
const READING_LIFE: Duration = Duration::from_secs(30);

/// Of two clocks in the middle, the earlier one counts. A timer may be late, but not early.
fn median(mut clocks: Vec<Timestamp>) -> Option<Timestamp> {
    clocks.sort();
    clocks.get(clocks.len().checked_sub(1)? / 2).copied()
}

fn team_clock(report: &ClusterReport) -> Option<Timestamp> {
    let machines = machines::all(report, &BTreeMap::new());
    let clock = |machine: &machines::Machine<'_>| {
        machine.reports.iter().find_map(|node| node.upkeep.as_ref()?.process.as_ref()?.wall_clock)
    };
    median(machines.iter().filter_map(clock).collect())
}

/// Runs as long as the gateway.
pub async fn run(service: ClientService) {
    let mut reading: Option<(Timestamp, Instant)> = None;
    loop {
        tokio::time::sleep(POLL).await;
        let Ok(timers) = service.read_as_operator(ReadTimers { after: None }).await else { continue };
        let estimate = reading.filter(|(_, at)| at.elapsed() < READING_LIFE);
        let estimate = estimate.map(|(clock, at)| u128::from(clock.0) + at.elapsed().as_micros());
        if timers.first().is_none_or(|first| estimate.is_some_and(|now| now < first.due_at.0.into())) {
            continue;
        }
        reading = team_clock(&service.cluster().await).map(|clock| (clock, Instant::now()));
        if let Some((now, _)) = reading {
            let _ = fire_due(&service, timers, now).await; // The next round tries again.
        }
    }
}

/// Fires all timers up to `now`, beginning with this page. A timer that fails holds up only its user's later messages.
async fn fire_due(service: &ClientService, mut timers: Vec<Timer>, now: Timestamp) -> Result<(), Failure> {
    let held_up = RefCell::new(BTreeSet::new());
    loop {
        timers.retain(|timer| timer.due_at <= now);
        let after = timers.get(TIMERS_MAX - 1).cloned();
        // The messages of one user go out one after the other, so that they keep their order.
        let mut queues = BTreeMap::<_, Vec<_>>::new();
        let mut others = Vec::new();
        for timer in timers {
            match timer.task {
                Task::Send(user, id) => queues.entry(user).or_default().push(id),
                Task::EndAccess(_) | Task::Remind(..) | Task::CheckStream(_) | Task::EndGrant(..) => {
                    others.push(service.write_as_operator(FireTimer { timer: timer.into() }))
                }
            }
        }
        let send_all = async |(user, ids): (UserName, Vec<Timestamp>)| {
            for id in ids {
                if held_up.borrow().contains(&user) || service.send_if_due(&user, id, now).await.is_err() {
                    held_up.borrow_mut().insert(user.clone());
                }
            }
        };
        tokio::join!(join_all(queues.into_iter().map(send_all)), join_all(others));
        if after.is_none() {
            return Ok(());
        }
        timers = service.read_as_operator(ReadTimers { after }).await?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_clock_that_is_ahead_fires_no_timer_early() {
        let median = |clocks: &[u64]| median(clocks.iter().copied().map(Timestamp).collect()).map(|at| at.0);
        assert_eq!(
            [&[900, 5, 6][..], &[900, 5], &[1, 5, 6], &[7], &[]].map(median),
            [Some(6), Some(5), Some(5), Some(7), None]
        );
    }
}
