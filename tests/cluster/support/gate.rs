//! The budget of processes that tests share, free ports, and polling.
//!
//! Tests enter in the order of their arrival, so small clusters never starve a large one. A test that has a permit already
//! gets further turns at once, even above the budget. So a test may start two clusters without a deadlock.

use std::collections::VecDeque;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::ops::Range;
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::thread::{self, ThreadId};
use std::time::{Duration, Instant};
use tokio::net::TcpSocket;

/// The default timeout. It is generous, because the tests check results and not speed.
pub const WIDE: Duration = Duration::from_secs(90);

/// The processes that may run at once: on two cores, three clusters like the demo. With 1, the tests run
/// one at a time.
const BUDGET: usize = 15;

/// The folders whose tests take the whole budget. They depend on timing, or use all cores themselves.
const ALONE: [&str; 3] = ["containers::", "measure::", "timing::"];

/// The share of the budget for the browsers of one test.
const BROWSERS: usize = 4;

static GATE: Gate = Gate::new(BUDGET);

/// Waits until the budget has room for this many processes.
pub fn enter_with(processes: usize) -> Permit {
    let test = thread::current(); // Its name is the test's name.
    let is_in = |folder: &str| test.name().unwrap_or_default().starts_with(folder);
    let browsers = if is_in("browser::") { BROWSERS } else { 0 };
    GATE.enter(if ALONE.into_iter().any(is_in) { BUDGET } else { processes + browsers })
}

/// For a test that starts processes without the harness. It takes more than half of the budget, so that no two such tests
/// overlap: the demo and the drill choose their ports themselves.
pub fn enter() -> Permit {
    enter_with(BUDGET / 2 + 1)
}

/// Waits until no other test runs a cluster. Call it before the test takes any other permit.
pub fn enter_alone() -> Permit {
    enter_with(BUDGET)
}

/// A share of the budget. It is returned on drop, also by a failed test.
pub struct Permit {
    gate: &'static Gate,
    share: (ThreadId, usize),
}

struct Gate {
    budget: usize,
    queue: Mutex<Queue>,
    changed: Condvar,
}

struct Queue {
    waiting: VecDeque<ThreadId>,
    /// The test and the processes of each permit.
    shares: Vec<(ThreadId, usize)>,
}

impl Gate {
    const fn new(budget: usize) -> Self {
        let queue = Queue { waiting: VecDeque::new(), shares: Vec::new() };
        Self { budget, queue: Mutex::new(queue), changed: Condvar::new() }
    }

    fn queue(&self) -> MutexGuard<'_, Queue> {
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn enter(&'static self, processes: usize) -> Permit {
        let (test, processes) = (thread::current().id(), processes.min(self.budget));
        let mut queue = self.queue();
        if queue.shares.iter().all(|(holder, _)| *holder != test) {
            queue.waiting.push_back(test);
            let must_wait = |queue: &mut Queue| {
                let taken: usize = queue.shares.iter().map(|(_, processes)| processes).sum();
                queue.waiting.front() != Some(&test) || taken + processes > self.budget
            };
            queue = self.changed.wait_while(queue, must_wait).unwrap_or_else(PoisonError::into_inner);
            queue.waiting.pop_front();
            self.changed.notify_all();
        }
        queue.shares.push((test, processes));
        Permit { gate: self, share: (test, processes) }
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let mut queue = self.gate.queue();
        if let Some(place) = queue.shares.iter().position(|share| *share == self.share) {
            queue.shares.swap_remove(place);
        }
        self.gate.changed.notify_all();
    }
}

/// Above the ports that the demo and the drill try first, and below those of outgoing connections. A node that is down for
/// a while must find its port free when it returns.
const PORTS: Range<u16> = 14_000..32_000;
const BLOCK_PORTS: u16 = 100;

/// Hands out each port once. It claims a block of ports by listening on the first one, so other test programs skip the
/// block. The claim ends with the program.
struct Ports {
    claims: Vec<TcpListener>,
    unused: Range<u16>,
}

impl Ports {
    const fn new() -> Self {
        Self { claims: Vec::new(), unused: 0..0 }
    }

    fn next(&mut self) -> SocketAddr {
        loop {
            match self.unused.next().map(|port| SocketAddr::from((Ipv4Addr::LOCALHOST, port))) {
                Some(address) if is_free(address) => return address,
                Some(_) => {}
                None => self.claim_block(),
            }
        }
    }

    fn claim_block(&mut self) {
        let claim = |first| Some((first, TcpListener::bind((Ipv4Addr::LOCALHOST, first)).ok()?));
        let (first, claim) = PORTS.step_by(BLOCK_PORTS.into()).find_map(claim).expect("a free block of ports");
        self.claims.push(claim);
        self.unused = first + 1..first + BLOCK_PORTS;
    }
}

/// The probe must not listen. A process that another test starts meanwhile holds a copy of it for a moment, and would
/// block the port.
fn is_free(address: SocketAddr) -> bool {
    let probe = TcpSocket::new_v4().expect("a socket");
    probe.set_reuseaddr(true).and_then(|()| probe.bind(address)).is_ok()
}

/// A port of this machine that nobody listens on, and that no other test gets.
pub fn free_address() -> SocketAddr {
    static SHARED: Mutex<Ports> = Mutex::new(Ports::new());
    SHARED.lock().unwrap_or_else(PoisonError::into_inner).next()
}

/// Asks until there is an answer; gives up after [`WIDE`].
pub fn eventually<T>(what: &str, ask: impl FnMut() -> Option<T>) -> T {
    eventually_after(Duration::ZERO, what, ask)
}

/// For a state that the program itself delays by `delay`.
pub fn eventually_after<T>(delay: Duration, what: &str, mut ask: impl FnMut() -> Option<T>) -> T {
    let begin = Instant::now();
    loop {
        if let Some(answer) = ask() {
            return answer;
        }
        assert!(begin.elapsed() < delay + WIDE, "waited {:?} in vain: {what}", delay + WIDE);
        thread::sleep(Duration::from_millis(50));
    }
}

#[test]
fn a_small_cluster_waits_behind_a_large_one_and_a_second_turn_does_not_wait() {
    static SMALL: Gate = Gate::new(4);
    let (first, entered) = (SMALL.enter(2), Mutex::new(Vec::new()));
    thread::scope(|scope| {
        for (place, processes) in [9, 1].into_iter().enumerate() {
            let entered = &entered;
            scope.spawn(move || {
                let _permit = SMALL.enter(processes);
                entered.lock().expect("no panic").push(processes);
            });
            eventually("the test waits", || (SMALL.queue().waiting.len() == place + 1).then_some(()));
        }
        drop((SMALL.enter(4), first));
    });
    assert_eq!(*entered.lock().expect("no panic"), [9, 1]);
    assert!(SMALL.queue().shares.is_empty());
}

#[test]
fn two_test_programs_get_different_ports_and_none_that_is_in_use() {
    let mut programs = [Ports::new(), Ports::new()];
    let ports: std::collections::BTreeSet<_> = (0..300).map(|n| programs[n % 2].next()).collect();
    assert_eq!(ports.len(), 300);
    let used = TcpListener::bind(programs[0].next()).expect("the port is free");
    assert!(!is_free(used.local_addr().expect("an address")));
}
