//! The phases of a run. All work is due at fixed times, whatever the cluster does.

use super::Plan;
use super::chart::{self, Chart, EVERYBODY, Kind};
use super::person::{Office, Person};
use super::report::{Phase, Report};
use super::servers::Servers;
use crate::Failure;
use futures_util::future::join_all;
use lockstep_console::output::complain;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::time::{sleep, sleep_until};

/// These people are there before the others, and post at this rate until all have arrived.
const EARLY: usize = 20;
const EARLY_RATE: f64 = 20.0;
/// 10,000 people arrive in a minute.
const ARRIVAL_RATE: f64 = 10_000.0 / 60.0;
const POSTS_PER_SEARCH: u32 = 20;
const TYPING: Duration = Duration::from_millis(500);
/// The length of the phases other than the talk, unless that is shorter.
const PHASE_MAX: Duration = Duration::from_secs(10);
/// How long the last deliveries may take.
const TIMEOUT: Duration = Duration::from_secs(30);

struct Day<'d> {
    office: Rc<Office>,
    people: Vec<Rc<Person>>,
    servers: &'d Servers,
    phases: RefCell<Vec<Phase>>,
}

/// Calls `act` with each number and its time, until it returns false.
async fn at_rate(rate: f64, mut act: impl FnMut(u32, Instant) -> bool) {
    let begun = Instant::now();
    for number in 0.. {
        let due_at = begun + Duration::from_secs_f64(f64::from(number) / rate);
        sleep_until(due_at.into()).await;
        if !act(number, due_at) {
            return;
        }
    }
}

/// A timer of the runtime is up to this late. Only a longer delay is a wait.
fn started(due_at: Instant) -> Instant {
    Instant::now().min(due_at + Duration::from_millis(2))
}

impl Day<'_> {
    /// The first `writers` people type, post and search, for as long as `work` runs.
    async fn talking<T>(&self, writers: usize, rate: f64, work: impl Future<Output = T>) -> T {
        let talk = at_rate(rate, |number, due_at| {
            let (writer, chart) = (fastrand::usize(..writers), &self.office.chart);
            let kind = match number % 10 {
                0 => Kind::Private,
                2 | 5 | 8 => Kind::Direct,
                _ => Kind::Public,
            };
            let (person, room) =
                (self.people[writer].clone(), fastrand::choice(chart.rooms_of(writer, kind)).unwrap_or(EVERYBODY));
            person.ask_later(
                Duration::ZERO,
                "typing",
                "POST",
                format!("/v1/channels/{}/typing", chart.rooms[room].key),
            );
            if number % POSTS_PER_SEARCH == 0 {
                let path = format!("/v1/search?q={}&limit=20", chart::word(&mut fastrand::Rng::new()));
                person.ask_later(Duration::ZERO, "search", "GET", path);
            }
            actix_rt::spawn(async move {
                // People do not keep time with each other.
                let due_at = due_at + TYPING.mul_f64(fastrand::f64());
                sleep_until(due_at.into()).await;
                person.post(room, started(due_at)).await;
            });
            true
        });
        tokio::select! {
            done = work => done,
            () = talk => unreachable!("the talk has no end"),
        }
    }

    async fn arrive(&self) {
        let (mut rest, mut tasks) = (self.people.iter().skip(EARLY), Vec::new());
        at_rate(ARRIVAL_RATE, |_, due_at| {
            rest.next().map(|person| tasks.push(actix_rt::spawn(person.clone().arrive(started(due_at))))).is_some()
        })
        .await;
        join_all(tasks).await;
    }

    /// Posts to everybody once a minute, and at least once.
    async fn announce(&self, mut rest: Duration) {
        while !rest.is_zero() {
            let part = rest.min(Duration::from_secs(60));
            sleep(part / 2).await;
            actix_rt::spawn(self.people[0].clone().post(EVERYBODY, Instant::now()));
            sleep(part / 2).await;
            rest -= part;
        }
    }

    async fn phase(&self, name: &'static str, work: impl Future<Output = ()>) {
        complain(name);
        let sample = async || {
            (self.servers.flushes().await, self.servers.used(), self.office.delivery_check.borrow().deliveries)
        };
        let (before, begun) = (sample().await, Instant::now());
        self.office.delivery_check.borrow_mut().phase = self.phases.borrow().len();
        work.await;
        let phase = Phase::between(name, begun.elapsed(), &before, &sample().await);
        self.phases.borrow_mut().push(phase);
    }

    async fn lose_servers(&self, each: Duration) -> Result<(), Failure> {
        let primary = self.servers.primary().await?; // The gateway that is left may be too busy to tell it.
        self.phase("a gateway dies", async {
            sleep(each / 10).await; // The last posts of the talk arrive meanwhile.
            *self.office.killed.borrow_mut() = Some((self.office.gateways.borrow_mut().remove(0), Instant::now()));
            self.servers.kill("gateway-1".to_owned());
            sleep(each).await;
        })
        .await;
        self.phase("the primary dies", async {
            self.servers.kill(primary);
            sleep(each).await;
        })
        .await;
        Ok(())
    }
}

pub async fn run(plan: &Plan, chart: Chart, servers: &Servers) -> Result<Report, Failure> {
    let connector = awc::Connector::new().limit(1 << 20).timeout(TIMEOUT);
    let office = Rc::new(Office {
        chart,
        delivery_check: RefCell::default(),
        gateways: servers.gateways()?.into(),
        killed: RefCell::default(),
        client: awc::Client::builder().connector(connector).timeout(TIMEOUT).finish(),
        are_there: vec![Cell::new(false); plan.people],
    });
    let people = (0..plan.people).map(|number| Person::new(number, servers.token(number), office.clone())).collect();
    let (day, short) = (Day { office, people, servers, phases: RefCell::default() }, plan.talk.min(PHASE_MAX));
    for person in &day.people[..EARLY] {
        person.clone().arrive(Instant::now()).await;
    }
    let morning = async {
        day.phase("idle", sleep(short)).await;
        day.phase("arrival", day.arrive()).await;
    };
    day.talking(EARLY, EARLY_RATE, morning).await;
    let work = async {
        // Read positions reach their full rate only after the gateways' pause.
        day.phase("warm-up", sleep(short)).await;
        day.phase("talk", day.announce(plan.talk)).await;
        day.lose_servers(short).await
    };
    day.talking(plan.people, plan.rate, work).await?;
    let deadline = Instant::now() + TIMEOUT;
    sleep(2 * TYPING).await;
    while day.office.delivery_check.borrow().missing > 0 && Instant::now() < deadline {
        sleep(TYPING).await;
    }
    Ok(Report::of(plan, day.phases.take(), day.office.delivery_check.take()))
}
