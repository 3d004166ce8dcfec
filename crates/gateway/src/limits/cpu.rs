//! Limits each client to half of the time of the gateway's thread, over all its requests and sockets.
//!
//! One thread serves all clients. A request can cost a thousand times as much as another, so a limit on their number
//! does not protect the others. This limit measures the time itself, whatever the work is.
//!
//! Work that waits here is not polled. So it must hold nothing that other clients need (see `auth/passwords.rs`).

use super::buckets::{Bucket, Buckets};
use super::key::ClientKey;
use super::semaphore::KeyedSemaphore;
use super::table::CPU_BURST;
use lockstep_protocol::panic_boundaries::lock_cache;
use std::cell::Cell;
use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::sync::{Arc, Mutex, MutexGuard};
use std::task::Poll;
use std::time::{Duration, Instant};

/// A shorter step is not counted. Ordinary requests then need no lookup of their client.
const STEP_FREE: Duration = Duration::from_micros(250);
/// The longest pause for one step. The whole process may have been stopped during that step.
const PAUSE_MAX: Duration = Duration::from_secs(1);

/// A step that has lasted this long begins no further request of its socket.
const STEP_MAX: Duration = Duration::from_millis(10);

thread_local! {
    static STEP_BEGUN: Cell<Option<Instant>> = const { Cell::new(None) };
}

/// Also a panic ends a step.
struct Step;

impl Step {
    fn begin(at: Instant) -> Self {
        STEP_BEGUN.set(Some(at));
        Self
    }
}

impl Drop for Step {
    fn drop(&mut self) {
        STEP_BEGUN.set(None);
    }
}

/// For one of many requests that share a task. Otherwise a single step could run them all.
pub async fn in_steps<T>(mut work: Pin<&mut impl Future<Output = T>>) -> T {
    poll_fn(|context| {
        if STEP_BEGUN.get().is_some_and(|begun| begun.elapsed() > STEP_MAX) {
            context.waker().wake_by_ref();
            return Poll::Pending;
        }
        work.as_mut().poll(context)
    })
    .await
}

#[derive(Default)]
struct Debts {
    /// A bucket is empty when its client has waited as long as it has worked.
    buckets: Buckets<ClientKey>,
    /// Has the highest level of all buckets. While it is within `CPU_BURST`, no step needs a lookup of its client.
    highest: Bucket,
}

/// The budgets of one gateway. Clones share the state.
#[derive(Clone, Default)]
pub struct CpuBudget {
    debts: Arc<Mutex<Debts>>,
    /// The waiting work of each client, in the order of its arrival. Only the first has a timer.
    queues: Arc<KeyedSemaphore<ClientKey, 1>>,
}

impl CpuBudget {
    /// Runs `work`, and pauses it while its client is over its quota. `before_pause` runs once, before the first pause.
    pub async fn run<T>(
        &self,
        client: impl Fn() -> ClientKey,
        before_pause: impl Future<Output = ()>,
        mut work: Pin<&mut impl Future<Output = T>>,
    ) -> T {
        let mut before_pause = Some(pin!(before_pause));
        loop {
            let stepped = poll_fn(|context| {
                let begun = Instant::now();
                if self.blocked_until(&client, begun).is_some() {
                    return Poll::Ready(None);
                }
                let step = Step::begin(begun);
                let polled = work.as_mut().poll(context);
                drop(step);
                self.count(&client, begun, begun.elapsed());
                polled.map(Some)
            });
            match (stepped.await, before_pause.take()) {
                (Some(output), _) => return output,
                (None, Some(first)) => first.await,
                (None, None) => Box::pin(self.pause(client())).await,
            }
        }
    }

    fn debts(&self) -> MutexGuard<'_, Debts> {
        lock_cache(&self.debts)
    }

    fn blocked_until(&self, client: impl Fn() -> ClientKey, now: Instant) -> Option<Instant> {
        let debts = self.debts();
        if debts.highest.level(now) <= CPU_BURST {
            return None;
        }
        let level = debts.buckets.get(&client()).level(now);
        (level > CPU_BURST).then(|| now + (level - CPU_BURST))
    }

    fn count(&self, client: impl Fn() -> ClientKey, begun: Instant, spent: Duration) {
        if spent > STEP_FREE {
            let Debts { buckets, highest } = &mut *self.debts();
            let bucket = buckets.get_mut(client(), begun);
            bucket.fill(spent + spent.min(PAUSE_MAX), begun);
            highest.set_level(highest.level(begun).max(bucket.level(begun)), begun);
        }
    }

    async fn pause(&self, client: ClientKey) {
        let _first = self.queues.take(client.clone(), 1).await;
        while let Some(until) = self.blocked_until(|| client.clone(), Instant::now()) {
            tokio::time::sleep_until(until.into()).await;
        }
    }
}

/// One client's quota, for a socket or a stream. These outlast the handler of their request.
pub struct CpuQuota {
    /// `None` if clients have no limit.
    pub(crate) budget: Option<CpuBudget>,
    pub(crate) client: ClientKey,
}

impl CpuQuota {
    pub async fn run<T>(&self, work: Pin<&mut impl Future<Output = T>>) -> T {
        match &self.budget {
            Some(budget) => budget.run(|| self.client.clone(), async {}, work).await,
            None => work.await,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;

    #[test]
    fn one_step_does_not_run_several_long_requests() {
        let done = Cell::new(0);
        let request = async || {
            std::thread::sleep(2 * STEP_MAX);
            done.set(done.get() + 1);
        };
        let all = futures_util::future::join_all([(); 3].map(async |()| in_steps(pin!(request())).await));
        CpuBudget::default().run(|| ClientKey::user("eve"), async {}, pin!(all)).now_or_never();
        assert!(done.get() <= 1);
    }

    #[test]
    fn a_client_waits_as_long_as_it_has_worked_and_others_do_not() {
        let budget = CpuBudget::default();
        let begun = Instant::now();
        let second = Duration::from_secs(1);
        let eve = || ClientKey::user("eve");
        let ada = || ClientKey::user("ada");
        (0..1_000).for_each(|_| budget.count(ada, begun, STEP_FREE));
        budget.count(eve, begun, second);
        let ended = begun + second;
        assert_eq!(
            [budget.blocked_until(eve, ended), budget.blocked_until(ada, ended)],
            [Some(ended + second - CPU_BURST), None]
        );
        for number in 1..1_000 {
            budget.count(|| ClientKey::user(&format!("u{number}")), ended + number * second, CPU_BURST);
        }
        let debts = budget.debts();
        assert!(debts.buckets.get_own(&eve()).is_none() && debts.buckets.len() < 10, "a paid debt is forgotten");
    }
}
