//! An app behind a rate limit and a load balancer, on a simulated clock. A day takes milliseconds.

use super::super::tries::RetryState;
use super::{Receiver, RetryLater, Sender};
use crate::apps::app::ACK_TIMEOUT;
use crate::apps::endpoint::{Failure, Symptom};
use futures_util::future::{join, join_all, select};
use futures_util::task::{ArcWake, waker};
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::future::poll_fn;
use std::ops::Range;
use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, LazyLock};
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

pub const SECOND: Duration = Duration::from_secs(1);
const TIMEOUT: Duration = Duration::from_secs(10);
const TRANSIT: Duration = Duration::from_millis(2);
const RUN_MAX: Duration = Duration::from_secs(3 * 24 * 3_600);

/// An answer with this status, or a lost connection, after this much work.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Work(pub Option<u16>, pub Duration);

pub const GOOD: Work = Work(Some(200), Duration::from_millis(50));
/// The whole app is down for this time afterwards.
pub const CRASHES: Work = Work(Some(0), Duration::from_secs(15));
/// All requests under way lose their connections after this time. The app is back at once.
pub const KILLS: Work = Work(Some(1), Duration::from_millis(300));
const CHECK: Work = Work(Some(200), Duration::ZERO);

#[derive(Clone, Copy, Debug, Default)]
pub enum Workers {
    #[default]
    Many,
    /// Further requests wait in its queue.
    One,
    /// Further requests get this status.
    OneWithoutQueue(u16),
}

/// A leaky bucket, as in nginx's `limit_req` with `nodelay`.
#[derive(Clone, Copy, Debug)]
pub struct Limit {
    pub interval: Duration,
    pub burst: u32,
    pub status: u16,
}

#[derive(Clone, Debug, Default)]
pub struct App {
    /// Beside one good copy, each of these treats all requests in its way.
    pub faulty: Vec<Work>,
    /// The seed of a load balancer that draws copies. The default is a round robin.
    pub seed: Option<u64>,
    pub workers: Workers,
    pub limit: Option<Limit>,
    pub outage: Range<Duration>,
    /// Events get 500 in this time, and checks pass.
    pub database_outage: Range<Duration>,
    /// The header of each failure.
    pub retry_after: Duration,
}

pub struct Fate {
    pub work: Work,
    pub is_given_up: bool,
    pub at: Duration,
    /// The number of the repeat in each request.
    pub requests: Vec<usize>,
    pub tries: RetryState,
}

#[derive(Default)]
struct Model {
    app: App,
    now: Cell<Duration>,
    alarms: RefCell<BTreeSet<Duration>>,
    requests: Cell<u64>,
    worker_free_at: Cell<Duration>,
    bucket_empty_at: Cell<Duration>,
    restarted_at: Cell<Duration>,
    kills: Cell<usize>,
}

impl Model {
    fn next_copy(&self) -> Option<Work> {
        let number = self.requests.replace(self.requests.get() + 1);
        let drawn = |seed| blake3::hash(format!("{seed} {number}").as_bytes()).as_bytes()[0].into();
        self.app.faulty.get(self.app.seed.map_or(number as usize, drawn) % (self.app.faulty.len() + 1)).copied()
    }

    fn admit(&self, work: Work) -> Work {
        let now = self.now.get();
        if let Some(Limit { interval, burst, status }) = self.app.limit {
            if self.bucket_empty_at.get() > now + burst * interval {
                return Work(Some(status), Duration::ZERO);
            }
            self.bucket_empty_at.set(self.bucket_empty_at.get().max(now) + interval);
        }
        if work == CRASHES && now >= self.restarted_at.get() {
            self.restarted_at.set(now + work.1);
        }
        if self.app.outage.contains(&now) || now < self.restarted_at.get() {
            return Work(None, Duration::ZERO);
        }
        if let Some(fault) = self.next_copy() {
            return fault;
        }
        if work != CHECK && self.app.database_outage.contains(&now) {
            return Work(Some(500), Duration::ZERO);
        }
        let wait = self.worker_free_at.get().saturating_sub(now);
        match self.app.workers {
            Workers::Many => work,
            Workers::OneWithoutQueue(status) if !wait.is_zero() => Work(Some(status), Duration::ZERO),
            Workers::One | Workers::OneWithoutQueue(_) => {
                self.worker_free_at.set(now + wait + work.1);
                Work(work.0, wait + work.1)
            }
        }
    }

    async fn request(&self, work: Work) -> Result<(), Failure> {
        let (Work(status, time), kills) = (self.admit(work), self.kills.get());
        let killed = poll_fn(|_| if kills == self.kills.get() { Poll::Pending } else { Poll::Ready(()) });
        select(pin!(self.sleep(TRANSIT + time.min(TIMEOUT))), killed).await;
        if status == KILLS.0 {
            self.kills.set(kills + 1);
            // The other requests must notice it now.
            self.alarms.borrow_mut().insert(self.now.get());
        }
        let status = status.filter(|_| time < TIMEOUT && kills == self.kills.get());
        let (symptom, retry_after) = (Symptom { status, is_slow: time > ACK_TIMEOUT }, self.app.retry_after);
        if status == GOOD.0 { Ok(()) } else { Err(Failure { symptom, cause: String::new(), retry_after }) }
    }
}

impl Receiver for Model {
    async fn check(&self) -> Result<(), Failure> {
        self.request(CHECK).await
    }

    fn report(&self, _: String) {}

    fn now(&self) -> Instant {
        static START: LazyLock<Instant> = LazyLock::new(Instant::now);
        *START + self.now.get()
    }

    async fn sleep(&self, time: Duration) {
        let end = self.now.get() + time;
        self.alarms.borrow_mut().insert(end);
        poll_fn(|_| if self.now.get() >= end { Poll::Ready(()) } else { Poll::Pending }).await;
    }
}

#[derive(Default)]
struct Woken(AtomicBool);

impl ArcWake for Woken {
    fn wake_by_ref(woken: &Arc<Self>) {
        woken.0.store(true, Relaxed);
    }
}

/// Polls the future, and moves the clock to the next alarm whenever nothing else can happen.
fn simulate(model: &Model, future: impl Future) {
    let (mut future, woken) = (pin!(future), Arc::new(Woken::default()));
    while future.as_mut().poll(&mut Context::from_waker(&waker(woken.clone()))).is_pending() {
        if !woken.0.swap(false, Relaxed) {
            model.now.set(model.alarms.borrow_mut().pop_first().expect("no deadlock"));
            assert!(model.now.get() < RUN_MAX, "no end with {:?}", model.app);
        }
    }
}

impl App {
    /// Sends the events of these conversations, as `HttpDelivery` does. All wait from the start. Their fates have the same order.
    pub fn receive(&self, conversations: &[Vec<Work>]) -> Vec<Fate> {
        // `join_all` polls all of its futures at each wake only up to this number.
        assert!(conversations.len() <= 30);
        let sender = Sender::new(Model { app: self.clone(), ..Model::default() });
        let (model, late, ended) = (&sender.receiver, RefCell::new(BTreeMap::new()), RefCell::new(BTreeMap::new()));
        let deliver = async |place: (usize, usize), mut fate: Fate| {
            let send = async |retry: Option<(usize, _)>| {
                fate.requests.push(retry.map_or(0, |(number, _)| number));
                model.request(fate.work).await
            };
            match sender.deliver(&mut fate.tries, model.now.get(), send).await {
                Err(RetryLater { again_in: Some(pause), .. }) => {
                    late.borrow_mut().insert((model.now.get() + pause, place), fate)
                }
                end => {
                    ended.borrow_mut().insert(place, Fate { is_given_up: end.is_err(), at: model.now.get(), ..fate })
                }
            };
        };
        let lane = async |(conversation, events): (usize, &Vec<Work>)| {
            for (number, &work) in events.iter().enumerate() {
                let (is_given_up, at, requests, tries) = Default::default();
                deliver((conversation, number), Fate { work, is_given_up, at, requests, tries }).await;
            }
        };
        let due =
            || Some(late.borrow_mut().first_entry().filter(|first| first.key().0 <= model.now.get())?.remove_entry());
        let late_tries = async {
            while ended.borrow().len() < conversations.iter().map(Vec::len).sum::<usize>() {
                match due() {
                    Some(((_, place), fate)) => deliver(place, fate).await,
                    None => model.sleep(SECOND).await,
                }
            }
        };
        simulate(model, sender.verify());
        simulate(model, join(join_all(conversations.iter().enumerate().map(lane)), late_tries));
        ended.take().into_values().collect()
    }
}
