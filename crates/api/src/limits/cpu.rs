//! Limits each client to half of the time of the gateway's thread, over all its requests and sockets.
//!
//! One thread serves all clients. A request can cost a thousand times as much as another, so a limit on their number
//! does not protect the others. This limit measures the time itself, whatever the work is.
//!
//! Work that waits here is not polled. So it must hold nothing that other clients need (see `auth/passwords.rs`).

use super::key::ClientKey;
use std::cell::Cell;
use std::collections::HashMap;
use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::Poll;
use std::time::{Duration, Instant};

/// A shorter step is not counted. Ordinary requests then need no lookup of their client.
const STEP_FREE: Duration = Duration::from_micros(250);
/// A client may be this far ahead of its share.
const BURST: Duration = Duration::from_millis(100);
/// The longest pause for one step. The whole process may have been stopped during that step.
const PAUSE_MAX: Duration = Duration::from_secs(1);

/// A step that has lasted this long begins no further request of its socket.
const STEP_MAX: Duration = Duration::from_millis(10);

thread_local! {
    static STEP_BEGUN: Cell<Option<Instant>> = const { Cell::new(None) };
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

struct Debt {
    /// When the client has waited as long as it has worked.
    paid_at: Instant,
    /// The waiting work, in the order of its arrival. Only the first has a timer.
    queue: Arc<tokio::sync::Mutex<()>>,
}

/// The budgets of one gateway. Clones share the state.
#[derive(Clone, Default)]
pub struct CpuBudget(Arc<Mutex<HashMap<ClientKey, Debt>>>);

impl CpuBudget {
    /// Runs `work`, and pauses it while its client is over its share. `before_pause` runs once, before the first pause.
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
                STEP_BEGUN.set(Some(begun));
                let polled = work.as_mut().poll(context);
                STEP_BEGUN.set(None);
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

    fn debts(&self) -> MutexGuard<'_, HashMap<ClientKey, Debt>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn blocked_until(&self, client: impl Fn() -> ClientKey, now: Instant) -> Option<Instant> {
        let debts = self.debts();
        let is_over = |debt: &Debt| debt.paid_at > now + BURST;
        if !debts.values().any(is_over) {
            return None;
        }
        debts.get(&client()).filter(|debt| is_over(debt))?.paid_at.checked_sub(BURST)
    }

    /// The debts stay few, because one thread cannot work long for many clients within `BURST`.
    fn count(&self, client: impl Fn() -> ClientKey, begun: Instant, spent: Duration) {
        if spent > STEP_FREE {
            let mut debts = self.debts();
            debts.retain(|_, debt| debt.paid_at > begun || Arc::strong_count(&debt.queue) > 1);
            let debt = debts.entry(client()).or_insert_with(|| Debt { paid_at: begun, queue: Arc::default() });
            debt.paid_at = debt.paid_at.max(begun) + spent + spent.min(PAUSE_MAX);
        }
    }

    async fn pause(&self, client: ClientKey) {
        let Some(queue) = self.debts().get(&client).map(|debt| debt.queue.clone()) else { return };
        let _first = queue.lock().await;
        while let Some(until) = self.blocked_until(|| client.clone(), Instant::now()) {
            tokio::time::sleep_until(until.into()).await;
        }
    }
}

/// One client's share, for a socket or a stream. These outlast the handler of their request.
pub(crate) struct CpuShare {
    /// `None` if clients have no limit.
    pub(crate) budget: Option<CpuBudget>,
    pub(crate) client: ClientKey,
}

impl CpuShare {
    pub(crate) async fn run<T>(&self, work: Pin<&mut impl Future<Output = T>>) -> T {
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
        let (budget, begun, second) = (CpuBudget::default(), Instant::now(), Duration::from_secs(1));
        let (eve, ada) = (|| ClientKey::user("eve"), || ClientKey::user("ada"));
        (0..1_000).for_each(|_| budget.count(ada, begun, STEP_FREE));
        budget.count(eve, begun, second);
        let ended = begun + second;
        assert_eq!(
            [budget.blocked_until(eve, ended), budget.blocked_until(ada, ended)],
            [Some(ended + second - BURST), None]
        );
        budget.count(ada, ended + second, BURST);
        assert_eq!(budget.debts().len(), 1, "a paid debt is forgotten");
    }
}
