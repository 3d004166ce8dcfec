//! An app behind a rate limit and a load balancer. It answers the real queue and dispatcher, whose clock it sets.

use super::super::queue::Queue;
use super::super::queue::tests::event;
use super::super::retries::Stage;
use super::{Dispatcher, End, Outcome, Request};
use crate::apps::request_url::{DeliveryError, reason};
use lockstep_protocol::ids::Timestamp;
use std::ops::Range;
use std::time::{Duration, Instant};

pub const SECOND: Duration = Duration::from_secs(1);
const TIMEOUT: Duration = Duration::from_secs(10);
const TRANSIT: Duration = Duration::from_millis(2);
const RUN_MAX: Duration = Duration::from_secs(3 * 24 * 3_600);

/// A response with this status, or a lost connection, after this much work.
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
    /// The app's faulty instances, beside one good instance. Each answers all its requests with its `Work`.
    pub faulty: Vec<Work>,
    /// The seed of a load balancer that picks instances at random. The default is round robin.
    pub seed: Option<u64>,
    pub workers: Workers,
    pub limit: Option<Limit>,
    pub outage: Range<Duration>,
    /// Events get 500 in this time, and checks pass.
    pub database_outage: Range<Duration>,
    /// The `Retry-After` header of each failure.
    pub retry_after: Duration,
}

pub struct Fate {
    pub work: Work,
    pub is_given_up: bool,
    pub at: Duration,
    /// The number of the repeat in each request.
    pub requests: Vec<u32>,
    pub was_late: bool,
}

struct Running {
    request: Request,
    began_at: Duration,
    ends_at: Duration,
    status: Option<u16>,
}

/// All times count from the start.
#[derive(Default)]
struct Server {
    app: App,
    now: Duration,
    running: Vec<Running>,
    requests: u64,
    worker_free_at: Duration,
    bucket_empty_at: Duration,
    restarted_at: Duration,
}

impl Server {
    fn next_copy(&mut self) -> Option<Work> {
        let number = self.requests;
        self.requests += 1;
        let drawn = |seed| blake3::hash(format!("{seed} {number}").as_bytes()).as_bytes()[0].into();
        self.app.faulty.get(self.app.seed.map_or(number as usize, drawn) % (self.app.faulty.len() + 1)).copied()
    }

    fn admit(&mut self, work: Work) -> Work {
        let now = self.now;
        if let Some(Limit { interval, burst, status }) = self.app.limit {
            if self.bucket_empty_at > now + burst * interval {
                return Work(Some(status), Duration::ZERO);
            }
            self.bucket_empty_at = self.bucket_empty_at.max(now) + interval;
        }
        if work == CRASHES && now >= self.restarted_at {
            self.restarted_at = now + work.1;
        }
        if self.app.outage.contains(&now) || now < self.restarted_at {
            return Work(None, Duration::ZERO);
        }
        if let Some(fault) = self.next_copy() {
            return fault;
        }
        if work != CHECK && self.app.database_outage.contains(&now) {
            return Work(Some(500), Duration::ZERO);
        }
        let wait = self.worker_free_at.saturating_sub(now);
        match self.app.workers {
            Workers::Many => work,
            Workers::OneWithoutQueue(status) if !wait.is_zero() => Work(Some(status), Duration::ZERO),
            Workers::One | Workers::OneWithoutQueue(_) => {
                self.worker_free_at = now + wait + work.1;
                Work(work.0, wait + work.1)
            }
        }
    }

    fn begin(&mut self, request: Request, work: Work) {
        let Work(status, time) = self.admit(work);
        let ends_at = self.now + TRANSIT + time.min(TIMEOUT);
        let status = if time < TIMEOUT { status } else { None };
        self.running.push(Running { request, began_at: self.now, ends_at, status });
    }

    /// Ends a request whose time has come. Returns it with its duration and its result.
    fn end(&mut self) -> Option<(Request, Duration, Result<(), DeliveryError>)> {
        let place = self.running.iter().position(|one| one.ends_at <= self.now)?;
        if self.running[place].status == KILLS.0 {
            for one in &mut self.running {
                one.ends_at = self.now;
                one.status = None;
            }
        }
        let Running { request, began_at, status, .. } = self.running.remove(place);
        let took = self.now - began_at;
        let failure =
            DeliveryError { reason: reason(status, took), cause: String::new(), retry_after: self.app.retry_after };
        Some((request, took, if status == GOOD.0 { Ok(()) } else { Err(failure) }))
    }
}

impl App {
    /// Delivers the events of these conversations, which all wait from the start. Their fates have the same order.
    pub fn receive(&self, conversations: &[Vec<Work>]) -> Vec<Fate> {
        let start = Instant::now();
        let mut queue = Queue::by_conversation();
        let mut fates = Vec::new();
        for (conversation, events) in conversations.iter().enumerate() {
            for &work in events {
                queue.add(event(fates.len() as u64, conversation), start);
                fates.push(Fate { work, is_given_up: false, at: RUN_MAX, requests: Vec::new(), was_late: false });
            }
        }
        let mut dispatcher = Dispatcher::new(start);
        let mut server = Server { app: self.clone(), ..Server::default() };
        while queue.count() > 0 {
            while let Some(request) = dispatcher.next(&mut queue, start + server.now) {
                let mut work = CHECK;
                if let Request::Event(attempt) = &request {
                    let fate = &mut fates[attempt.id as usize];
                    fate.requests.push(attempt.retries.header().map_or(0, |(number, _)| number));
                    fate.was_late |= attempt.retries.stage() == Stage::Late;
                    work = fate.work;
                }
                server.begin(request, work);
            }
            let wake_at = dispatcher.wake_at(&queue, start + server.now).map(|at| at - start);
            server.now = server.running.iter().map(|one| one.ends_at).chain(wake_at).min().expect("no deadlock");
            assert!(server.now < RUN_MAX, "no end with {self:?}");
            let now = start + server.now;
            while let Some((request, took, result)) = server.end() {
                let Request::Event(attempt) = request else {
                    dispatcher.on_check(&result, took, now);
                    continue;
                };
                let outcome = result.map_or_else(Outcome::Failed, |()| Outcome::Delivered);
                let wall = Timestamp(server.now.as_micros() as u64);
                if let Some(end) = dispatcher.on_outcome(&mut queue, &attempt, outcome, (now, wall)) {
                    queue.remove(attempt.id, now);
                    let fate = &mut fates[attempt.id as usize];
                    fate.is_given_up = matches!(end, End::GivenUp(_));
                    fate.at = server.now;
                }
            }
        }
        fates
    }
}
