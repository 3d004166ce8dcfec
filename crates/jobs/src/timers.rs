//! Fires the timers that are due by the median of the machines' wall clocks. So one wrong clock of three does no harm.
//!
//! Every gateway does this. It needs no lease, because a timer fires only once (`lockstep_chat::timers`).
//! A round reads all due timers, ends the rights among them, and then serves the users' queues round-robin.
//!
//! The queues exist because users choose the times of their timers, even in the past. Alerts have a job of their own,
//! so that no escalation waits behind a reminder.

use futures_util::{StreamExt, stream};
use lockstep_chat::{FireTimer, ReadTimers, Refusal, TIMERS_MAX, Task, Timer, UserName};
use lockstep_gateway::actions::account_notices;
use lockstep_gateway::actions::scheduled::send_if_due;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule};
use lockstep_gateway::maintenance::machines::team_clock;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::job_failures::{Item, bug_apart};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::panic_boundaries::{self, PanicBoundary};
use std::collections::{BTreeMap, VecDeque};
use std::pin::pin;
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_secs(2);
/// A reading of the clocks asks every node, so it serves this long. A timer fires only after a fresh one.
const READING_LIFE: Duration = Duration::from_secs(30);
/// One user delays the timers of the others by at most this many writes.
const TURN_TIMERS_MAX: usize = 20;
/// A round keeps this many timers of one queue. The next round reads the others again.
const QUEUE_TIMERS_MAX: usize = 10 * TURN_TIMERS_MAX;
/// A round begins no turn after this time, because other timers have become due.
const ROUND_MAX: Duration = Duration::from_secs(1);
const AT_ONCE_MAX: usize = 100;

/// The timers that wait for each other. Users choose the times of theirs, so no order by time alone is fair.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Queue {
    Messages(UserName),
    Reminders(UserName),
    Notices(UserName),
    Streams,
    Polls,
    Counts,
}

/// The due timers that one round fires.
#[derive(Default)]
struct Round {
    /// Of guests' access, of suspensions, of grants, and of sessions.
    ends: Vec<Timer>,
    queues: BTreeMap<Queue, VecDeque<Timer>>,
}

impl Round {
    fn add(&mut self, timer: Timer) {
        let queue = match &timer.task {
            Task::EndAccess(_)
            | Task::EndGrant(..)
            | Task::EndSession(..)
            | Task::DestroyWithheld(_)
            | Task::EndSuspension(_)
            | Task::EndWait(_) => {
                return self.ends.push(timer);
            }
            Task::Send(user, _) => Queue::Messages(user.clone()),
            Task::Remind(user, _) => Queue::Reminders(user.clone()),
            Task::Tell(user, _) => Queue::Notices(user.clone()),
            Task::CheckStream(_) => Queue::Streams,
            Task::ClosePoll(_) => Queue::Polls,
            Task::CountDeletedReplies(..) => Queue::Counts,
        };

        let queue = self.queues.entry(queue).or_default();
        if queue.len() <= QUEUE_TIMERS_MAX {
            queue.push_back(timer); // The one beyond the limit shows that more remain.
        }
    }

    /// Reads all timers up to `now`, before any of them fires. `page` has the earliest ones.
    async fn read(service: &ClientService, mut page: Vec<Timer>, now: Timestamp) -> Result<Self, ServiceError> {
        let mut round = Self::default();
        loop {
            page.retain(|timer| timer.due_at <= now);
            let after = page.get(TIMERS_MAX - 1).cloned();
            for timer in page {
                round.add(timer);
            }

            if after.is_none() {
                return Ok(round);
            }
            page = service.read_as_operator(ReadTimers { after }).await?;
        }
    }

    /// Returns whether a queue can go on at once. A timer that fails holds up only its own queue, until the next round.
    async fn serve(self, time_max: Duration, fire: impl AsyncFn(Timer) -> Result<(), ServiceError>) -> bool {
        let begun = Instant::now();
        stream::iter(self.ends).for_each_concurrent(AT_ONCE_MAX, async |timer| drop(fire(timer).await)).await;

        // The timers of a queue fire one after the other, so that a user's messages keep their order.
        let take_turn = async |mut queue: VecDeque<Timer>| {
            for timer in queue.drain(..queue.len().min(TURN_TIMERS_MAX)) {
                if fire(timer).await.is_err() {
                    return VecDeque::new();
                }
            }
            queue
        };

        let mut queues = Vec::from_iter(self.queues.into_values());
        for _ in 0..QUEUE_TIMERS_MAX / TURN_TIMERS_MAX {
            queues = stream::iter(queues).map(&take_turn).buffer_unordered(AT_ONCE_MAX).collect().await;
            queues.retain(|queue| !queue.is_empty());
            if queues.is_empty() || begun.elapsed() >= time_max {
                break;
            }
        }
        !queues.is_empty()
    }
}

/// The end of a right and a notice are never set aside: each round tries them again.
async fn fire(api: &ClientApi, timer: Timer, now: Timestamp) -> Result<(), ServiceError> {
    const PANICKED: Result<(), ServiceError> = Err(ServiceError::Operation(OperationError::Panicked));
    let once = async || {
        panic_boundaries::plant("timer", &timer);
        fire_once(api, timer.clone(), now).await
    };

    let user = match &timer.task {
        Task::EndAccess(_)
        | Task::EndGrant(..)
        | Task::EndSession(..)
        | Task::DestroyWithheld(_)
        | Task::EndSuspension(_)
        | Task::EndWait(_)
        | Task::Tell(..) => {
            let ending = pin!(once());
            return PanicBoundary::Job.around(ending).await.unwrap_or(PANICKED);
        }
        Task::Send(user, _) | Task::Remind(user, _) => Some(user.clone()),
        Task::ClosePoll(_) | Task::CheckStream(_) | Task::CountDeletedReplies(..) => None,
    };

    let item = Item::Timer { user, timer: timer.clone() };
    match api.service.job_failures.attempt(&item, async || bug_apart(once().await)).await {
        Some(fired) => fired,
        None if api.service.job_failures.has(&item) => Ok(()),
        None => PANICKED, // Its user's share of the list is full, so that user's queue waits.
    }
}

/// Also succeeds if another gateway was faster.
async fn fire_once(api: &ClientApi, timer: Timer, now: Timestamp) -> Result<(), ServiceError> {
    if let Task::Send(user, id) = &timer.task {
        return send_if_due(api, user, *id, now).await;
    }
    if let Task::Tell(user, notice) = &timer.task {
        account_notices::notify(api, user, notice, now).await?;
    }

    match api.service.write_as_operator(FireTimer { timer: timer.into() }).await {
        Ok(_) | Err(ServiceError::Operation(OperationError::Aborted | OperationError::Refused(Refusal::LeaseLost))) => {
            Ok(())
        }
        Err(failure) => Err(failure),
    }
}

/// Returns whether due timers remain.
async fn fire_due(api: &ClientApi, reading: &mut Option<(Timestamp, Instant)>) -> Result<bool, ServiceError> {
    let service = &api.service;
    let page = service.read_as_operator(ReadTimers { after: None }).await?;
    let Some(first) = page.first() else { return Ok(false) };
    if let Some((clock, at)) = *reading
        && at.elapsed() < READING_LIFE
        && u128::from(clock.0) + at.elapsed().as_micros() < first.due_at.0.into()
    {
        return Ok(false);
    }

    *reading = team_clock(&service.cluster().await).map(|clock| (clock, Instant::now()));
    let Some((now, _)) = *reading else { return Ok(false) };

    let round = Round::read(service, page, now).await?;
    Ok(round.serve(ROUND_MAX, async |timer| fire(api, timer, now).await).await)
}

#[derive(Default)]
pub struct TimersJob {
    /// The team's clock, and when it was read.
    reading: Option<(Timestamp, Instant)>,
}

impl Job for TimersJob {
    const NAME: &'static str = "timers";
    const RUNNER: Runner = Runner::EveryGateway;
    const SCHEDULE: Schedule = Schedule::AfterPause(POLL);

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        while fire_due(context.api, &mut self.reading).await? {}
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use lockstep_actors::wall_clock::median;
    use lockstep_chat::ScheduledId;
    use std::cell::RefCell;

    /// Serves 50 messages of ada, one of bob, and the end of an access. Their times are 0 to 51.
    fn fired(time_max: Duration, failing: Option<u64>) -> (Vec<u64>, bool) {
        let [ada, bob] = ["ada", "bob"].map(|name| UserName::new(name).expect("a name"));
        let flood = (0..50).map(|id| Task::Send(ada.clone(), ScheduledId(Timestamp(id))));
        let later = [Task::Send(bob, ScheduledId(Timestamp(0))), Task::EndAccess(ada.clone())];
        let mut round = Round::default();
        for (task, due_at) in flood.chain(later).zip(0..) {
            round.add(Timer { due_at: Timestamp(due_at), task });
        }

        let times = RefCell::new(Vec::new());
        let fire = async |timer: Timer| {
            times.borrow_mut().push(timer.due_at.0);
            if failing == Some(timer.due_at.0) { Err(ServiceError::Internal("planted")) } else { Ok(()) }
        };
        let goes_on = round.serve(time_max, fire).now_or_never().expect("nothing waits");
        (times.take(), goes_on)
    }

    #[test]
    fn a_long_queue_gets_one_turn_and_displaces_no_later_timer() {
        let all = Vec::from_iter([51].into_iter().chain(0..20).chain([50]).chain(20..50));
        assert_eq!(fired(Duration::ZERO, None), (all[..22].to_vec(), true));
        assert_eq!(fired(Duration::MAX, None), (all, false));
    }

    #[test]
    fn a_round_keeps_a_part_of_a_flood_and_asks_for_the_next_round() {
        let mut round = Round::default();
        for at in (0..10_000).map(Timestamp) {
            round.add(Timer { due_at: at, task: Task::Remind(UserName::anonymous(), at) });
        }

        assert_eq!(round.queues.values().flatten().count(), QUEUE_TIMERS_MAX + 1);
        assert_eq!(round.serve(Duration::MAX, async |_| Ok(())).now_or_never(), Some(true));
    }

    #[test]
    fn a_failed_timer_holds_up_only_its_own_queue() {
        assert_eq!(fired(Duration::MAX, Some(1)), (vec![51, 0, 1, 50], false));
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
