//! The means of all phases: measuring, opening and closing pages, and talking. Each wait has a limit.

use super::Plan;
use super::chart::{self, EVERYBODY, Kind};
use super::delivery_check::Attendance;
use super::office::Office;
use super::page::{Mirror, Page, Person, TICK};
use super::report::Sample;
use super::servers::{Servers, Session};
use lockstep_console::output::complain;
use std::cell::RefCell;
use std::ops::Range;
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::time::{interval, sleep, sleep_until, timeout};

/// How long the last work of a phase may take.
pub const TIMEOUT: Duration = Duration::from_secs(30);
const LOOK: Duration = Duration::from_millis(20);
const POSTS_PER_SEARCH: usize = 20;
const TYPING: Duration = Duration::from_millis(500);
/// The pages tick in so many groups, one after the other.
const TICK_GROUPS: u32 = 50;

/// How people arrive.
#[derive(Clone, Copy)]
pub struct Pace {
    /// People a second.
    pub rate: f64,
    /// The next person waits while so many are not in yet.
    pub at_once: usize,
    /// From the time at which the last person is due.
    pub timeout: Duration,
}

impl Pace {
    /// As fast as the servers go without overload.
    pub const GENTLE: Self = Self { rate: 400.0, at_once: 100, timeout: Duration::from_secs(150) };

    /// On time, whatever the cluster does.
    pub fn fixed(rate: f64) -> Self {
        Self { rate, at_once: usize::MAX, timeout: Duration::from_secs(70) }
    }
}

/// The people on one copy of the company's data.
pub struct Day<'d> {
    pub plan: &'d Plan,
    pub servers: &'d Servers,
    pub office: Rc<Office>,
    /// By person.
    pages: RefCell<Vec<Option<Rc<Page>>>>,
}

/// Waits until the act with this number is due, and returns that time.
pub async fn turn(begun: Instant, number: usize, rate: f64) -> Instant {
    let due_at = begun + Duration::from_secs_f64(number as f64 / rate);
    sleep_until(due_at.into()).await;
    due_at
}

/// A timer of the runtime is up to this late. Only a longer delay is a wait.
pub fn started(due_at: Instant) -> Instant {
    Instant::now().min(due_at + Duration::from_millis(2))
}

/// Returns whether it happened within the limit.
pub async fn until(limit: Duration, is_done: impl Fn() -> bool) -> bool {
    let begun = Instant::now();
    while !is_done() && begun.elapsed() < limit {
        sleep(LOOK).await;
    }
    is_done()
}

/// Runs `background` for as long as `work` runs.
pub async fn beside<T>(background: impl Future<Output = !>, work: impl Future<Output = T>) -> T {
    tokio::select! {
        biased;
        done = work => done,
        never = background => match never {},
    }
}

impl<'d> Day<'d> {
    pub fn new(plan: &'d Plan, servers: &'d Servers, office: Rc<Office>) -> Self {
        Self { plan, servers, office, pages: RefCell::new(vec![None; plan.people]) }
    }

    fn page(&self, person: usize) -> Option<Rc<Page>> {
        self.pages.borrow()[person].clone()
    }

    /// The open pages of these people.
    pub fn pages(&self, people: Range<usize>) -> Vec<Rc<Page>> {
        self.pages.borrow()[people].iter().flatten().cloned().collect()
    }

    /// Measures the work. Returns the number of the phase.
    pub async fn phase(&self, name: &'static str, work: impl Future<Output = ()>) -> usize {
        complain(name);
        let report = &self.office.report;
        let sample =
            || Sample { at: Instant::now(), used: self.servers.used(), deliveries: report.borrow().deliveries };
        report.borrow_mut().begin_phase(name);

        let flushes_before = self.servers.flushes().await;
        let before = sample();
        Box::pin(work).await;
        let after = sample();
        let flushes_after = self.servers.flushes().await;

        let mut report = report.borrow_mut();
        let number = report.phase();
        report.phases[number].note_usage(&before, &after);
        report.phases[number].note_flushes(&flushes_before, &flushes_after);
        report.save(&self.plan.dir);
        number
    }

    /// Gives up on the pages that are not done within the limit. Returns their number.
    pub async fn wait_for(&self, pages: &[Rc<Page>], limit: Duration, is_done: impl Fn(&Page) -> bool) -> usize {
        until(limit, || pages.iter().rev().all(|page| is_done(page))).await;
        let count = pages.iter().filter(|page| !is_done(page)).count();
        self.office.report.borrow_mut().give_up(count);
        count
    }

    /// Waits for the posts that are being typed, and for all deliveries. Returns the number of those that are missing.
    pub async fn wait_for_deliveries(&self) -> usize {
        let missing = || self.office.delivery_check.borrow().missing;
        sleep(TYPING + LOOK).await;
        until(TIMEOUT, || missing() == 0).await;
        missing()
    }

    /// Those of these people who have no page open one. They take the `mirrors` in their order, or have new browsers.
    pub async fn arrive(&self, people: Range<usize>, pace: Pace, session: Session, mirrors: Vec<Mirror>) {
        let absent = Vec::from_iter(people.clone().filter(|person| self.page(*person).is_none()));
        let limit = Duration::from_secs_f64(absent.len() as f64 / pace.rate) + pace.timeout;
        let begun = Instant::now();
        let open_all = async {
            let mut mirrors = mirrors.into_iter();
            let mut under_way = Vec::<Rc<Page>>::new();
            for (number, person) in absent.iter().enumerate() {
                let due_at = turn(begun, number, pace.rate).await;
                if under_way.len() >= pace.at_once {
                    until(limit, || under_way.iter().any(|page| page.is_in())).await;
                    under_way.retain(|page| !page.is_in());
                }
                under_way.push(self.open(*person, session, mirrors.next().unwrap_or_default(), started(due_at)));
            }
        };
        let _ = timeout(limit, open_all).await; // The people without a page are counted below.

        let pages = self.pages(people.clone());
        self.office.report.borrow_mut().give_up(people.len() - pages.len());
        if self.wait_for(&pages, limit.saturating_sub(begun.elapsed()), |page| page.is_settled.get()).await > 0 {
            self.send_home(&absent);
        }
    }

    fn open(&self, number: usize, session: Session, mirror: Mirror, due_at: Instant) -> Rc<Page> {
        let person = Person {
            handle: chart::handle(number),
            token: self.servers.token(number, session),
            channel: self.office.chart.open_of(number).key.clone(),
            partners: self.office.chart.partners(number).map(chart::handle).collect(),
        };
        let page = Page::open(&self.office, number, person, mirror, due_at);
        self.pages.borrow_mut()[number] = Some(page.clone());
        page
    }

    /// Closes the pages that are not in, so that the servers can recover. They count with their time so far.
    fn send_home(&self, people: &[usize]) {
        for person in people {
            if let Some(page) = self.page(*person).filter(|page| !page.is_in()) {
                self.office.time("open the page", page.due_at);
                self.close(*person);
            }
        }
        self.office.delivery_check.borrow_mut().excuse(&self.office.chart, |person| self.page(person).is_none());
    }

    /// Returns the mirror that stays in the browser.
    pub fn close(&self, person: usize) -> Mirror {
        let Some(page) = self.pages.borrow_mut()[person].take() else { return Mirror::default() };
        self.office.attendance[person].set(Attendance::Away);
        page.stop();
        page.mirror.take()
    }

    /// One timer serves all pages.
    pub async fn tick(&self) -> ! {
        let mut timer = interval(TICK / TICK_GROUPS);
        let size = self.plan.people.div_ceil(TICK_GROUPS as usize);
        loop {
            for group in 0..TICK_GROUPS as usize {
                timer.tick().await;
                let now = Instant::now();
                for page in self.pages.borrow().iter().skip(group * size).take(size).flatten() {
                    page.tick(now);
                }
            }
        }
    }

    /// The first `writers` people type, post and search at fixed times. A person who is not in loses their turn.
    pub async fn talk(&self, writers: usize, rate: f64) -> ! {
        let begun = Instant::now();
        let mut number = 0;
        loop {
            let due_at = turn(begun, number, rate).await;
            self.write(fastrand::usize(..writers), number, due_at);
            number += 1;
        }
    }

    fn write(&self, writer: usize, number: usize, due_at: Instant) {
        let Some(page) = self.page(writer).filter(|page| page.is_in()) else { return };
        let kind = match number % 10 {
            0 => Kind::Private,
            2 | 5 | 8 => Kind::Direct,
            _ => Kind::Public,
        };
        let conversation = fastrand::choice(self.office.chart.conversations_of(writer, kind)).unwrap_or(EVERYBODY);
        // People do not keep time with each other.
        page.post(conversation, due_at + TYPING.mul_f64(fastrand::f64()));
        if self.office.is_muted.get() {
            return;
        }

        page.tell(
            "typing",
            "POST",
            format!("/v1/channels/{}/typing", self.office.chart.conversations[conversation].key),
        );
        if number.is_multiple_of(POSTS_PER_SEARCH) {
            page.tell("search", "GET", format!("/v1/search?q={}&limit=20", chart::word(&mut fastrand::Rng::new())));
        }
    }
}

impl Drop for Day<'_> {
    fn drop(&mut self) {
        for person in 0..self.plan.people {
            self.close(person);
        }
    }
}
