//! Fires the timers that are due by the median of the machines' wall clocks. So one wrong clock of three does no harm.
//!
//! Every gateway does this. It needs no lease, because a timer fires only once (`lockstep_chat::timers`).
//! A round reads all due timers, ends the rights among them, and then gives each user's queue one turn.

use futures_util::{StreamExt, stream};
use lockstep_actors::gateway::ClusterReport;
use lockstep_chat::{FireTimer, ReadTimers, Refusal, TIMERS_MAX, Task, Timer, UserName};
use lockstep_gateway::error::Failure;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::upkeep::machines;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_secs(2);
/// A reading of the clocks asks every node, so it serves this long. A timer fires only after a fresh one.
const READING_LIFE: Duration = Duration::from_secs(30);
/// One user delays the timers of the others by at most this many writes.
const TURN_TIMERS_MAX: usize = 20;
const AT_ONCE_MAX: usize = 100;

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

/// The timers that wait for each other. Users choose the times of theirs, so no order by time alone is fair.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Queue {
    Messages(UserName),
    Reminders(UserName),
    Streams,
}

/// The due timers that one round fires.
#[derive(Default)]
struct Round {
    /// Of guests' access, and of grants.
    ends: Vec<Timer>,
    turns: BTreeMap<Queue, Vec<Timer>>,
    /// The queues that have more than one turn.
    longer: BTreeSet<Queue>,
}

impl Round {
    fn add(&mut self, timer: Timer) {
        let queue = match &timer.task {
            Task::EndAccess(_) | Task::EndGrant(..) => return self.ends.push(timer),
            Task::Send(user, _) => Queue::Messages(user.clone()),
            Task::Remind(user, _) => Queue::Reminders(user.clone()),
            Task::CheckStream(_) => Queue::Streams,
        };

        let turn = self.turns.entry(queue.clone()).or_default();
        if turn.len() < TURN_TIMERS_MAX {
            turn.push(timer);
        } else {
            self.longer.insert(queue);
        }
    }

    /// Reads all timers up to `now`, before any of them fires.
    async fn read(service: &ClientService, now: Timestamp) -> Result<Self, Failure> {
        let mut round = Self::default();
        let mut after = None;
        loop {
            let mut page = service.read_as_operator(ReadTimers { after }).await?;
            page.retain(|timer| timer.due_at <= now);
            after = page.get(TIMERS_MAX - 1).cloned();

            for timer in page {
                round.add(timer);
            }
            if after.is_none() {
                return Ok(round);
            }
        }
    }

    /// Returns whether a queue can go on at once. A timer that fails holds up only its own queue.
    async fn fire(self, service: &ClientService, now: Timestamp) -> bool {
        let end = async |timer| drop(fire(service, timer, now).await); // The next round tries again.
        stream::iter(self.ends).for_each_concurrent(AT_ONCE_MAX, end).await;

        // The timers of a queue fire one after the other, so that a user's messages keep their order.
        let take_turn = async |(queue, turn): (Queue, Vec<Timer>)| {
            for timer in turn {
                if fire(service, timer, now).await.is_err() {
                    return false;
                }
            }
            self.longer.contains(&queue)
        };
        let go_on: Vec<bool> = stream::iter(self.turns).map(take_turn).buffer_unordered(AT_ONCE_MAX).collect().await;
        go_on.contains(&true)
    }
}

/// Also succeeds if another gateway was faster.
async fn fire(service: &ClientService, timer: Timer, now: Timestamp) -> Result<(), Failure> {
    if let Task::Send(user, id) = &timer.task {
        return service.send_if_due(user, *id, now).await;
    }
    match service.write_as_operator(FireTimer { timer: timer.into() }).await {
        Ok(_) | Err(Failure::Operation(OperationError::Aborted | OperationError::Refused(Refusal::LeaseLost))) => {
            Ok(())
        }
        Err(failure) => Err(failure),
    }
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

        // Each round reads the clocks again, so it also has the timers that became due during the last one.
        loop {
            reading = team_clock(&service.cluster().await).map(|clock| (clock, Instant::now()));
            let Some((now, _)) = reading else { break };
            let Ok(round) = Round::read(&service, now).await else { break };
            if !round.fire(&service, now).await {
                break;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_queue_gets_one_turn_and_displaces_no_later_timer() {
        let [guest, ada] = ["guest", "ada"].map(|name| UserName::new(name).expect("a name"));
        let flood = (0..1_000).map(|id| Task::Send(guest.clone(), Timestamp(id)));
        let later = [Task::Send(ada.clone(), Timestamp(0)), Task::EndAccess(guest.clone())];
        let mut round = Round::default();
        for (task, due_at) in flood.chain(later).zip(0..) {
            round.add(Timer { due_at: Timestamp(due_at), task });
        }

        let times = |timers: &[Timer]| Vec::from_iter(timers.iter().map(|timer| timer.due_at.0));
        assert_eq!(times(&round.ends), [1_001]);
        assert_eq!(times(&round.turns[&Queue::Messages(ada)]), [1_000]);
        assert_eq!(times(&round.turns[&Queue::Messages(guest.clone())]), Vec::from_iter(0..20));
        assert_eq!(round.longer, [Queue::Messages(guest)].into());
    }

    #[test]
    fn one_clock_that_is_ahead_fires_no_timer_early() {
        let median = |clocks: &[u64]| median(clocks.iter().copied().map(Timestamp).collect()).map(|at| at.0);
        assert_eq!(
            [&[900, 5, 6][..], &[900, 5], &[1, 5, 6], &[7], &[]].map(median),
            [Some(6), Some(5), Some(5), Some(7), None]
        );
    }
}
