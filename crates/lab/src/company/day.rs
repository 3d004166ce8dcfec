//! The order of the parts, and those that measure times: the arrival, the talk, the failovers and the rush.

use super::chart::{Chart, EVERYBODY};
use super::office::Office;
use super::phases::{Day, Pace, TIMEOUT, beside};
use super::report::Report;
use super::servers::{Servers, Session};
use super::{EARLY, Part, Plan};
use crate::LabError;
use lockstep_console::output::complain;
use std::cell::RefCell;
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::time::sleep;

/// The early people post at this rate until all have arrived.
const EARLY_RATE: f64 = 20.0;
/// 10,000 people arrive in a minute.
const ARRIVAL_RATE: f64 = 10_000.0 / 60.0;
const RUSH_S: f64 = 5.0;

/// The rush has its own copy of the data, so that it neither inherits a collapse nor leaves one.
pub async fn run(
    plan: &Plan,
    chart: &Rc<Chart>,
    servers: &mut Servers,
    report: &Rc<RefCell<Report>>,
) -> Result<(), LabError> {
    if plan.parts != [Part::Rush] {
        let day = begin(plan, chart, servers, report).await?;
        day.spend(day.usual()).await;
    }
    if plan.has(Part::Rush) {
        let day = begin(plan, chart, servers, report).await?;
        day.spend(day.rush()).await;
    }
    Ok(())
}

async fn begin<'d>(
    plan: &'d Plan,
    chart: &Rc<Chart>,
    servers: &'d mut Servers,
    report: &Rc<RefCell<Report>>,
) -> Result<Day<'d>, LabError> {
    complain("starting a copy of the company");
    let begun = Instant::now();
    servers.start_copy().await?;
    complain(format_args!("started in {:.0?}", begun.elapsed()));

    let office = Office::new(chart.clone(), report.clone(), servers.gateways()?);
    Ok(Day::new(plan, servers, office))
}

impl Day<'_> {
    /// A failure ends only the work on this copy.
    async fn spend(&self, work: impl Future<Output = Result<(), LabError>>) {
        let whole = async {
            self.fill("first people", EARLY).await?;
            Box::pin(work).await
        };
        if let Err(failure) = beside(self.tick(), whole).await {
            complain(&failure);
            self.office.fault(failure.to_string());
        }

        self.wait_for_deliveries().await;
        self.office.delivery_check.borrow().finish(&mut self.office.report.borrow_mut());
    }

    /// Brings in those of the first `count` people who are missing. The later phases mean nothing without them.
    async fn fill(&self, name: &'static str, count: usize) -> Result<(), LabError> {
        self.servers.require_alive()?;
        if self.pages(0..count).len() < count {
            self.phase(name, self.arrive(0..count, Pace::GENTLE, Session::Day, Vec::new())).await;
        }
        if self.pages(0..count).len() < count {
            return Err(LabError::new("the people do not get in"));
        }
        Ok(())
    }

    async fn usual(&self) -> Result<(), LabError> {
        let plan = self.plan;
        if plan.has(Part::Pages) || plan.has(Part::Reconnections) {
            self.measure_sample().await?;
        }
        if plan.has(Part::Arrival) {
            beside(self.talk(EARLY, EARLY_RATE), self.morning()).await;
        }
        if plan.has(Part::Deliveries) {
            self.fill("filling", plan.people).await?;
            self.measure_deliveries().await;
        }
        if plan.has(Part::Talk) || plan.has(Part::Failover) {
            self.fill("filling", plan.people).await?;
            beside(self.talk(plan.people, plan.rate), self.afternoon()).await?;
        }
        Ok(())
    }

    async fn morning(&self) {
        self.phase("idle", sleep(self.plan.period() / 2)).await;
        let arrival = self.arrive(EARLY..self.plan.people, Pace::fixed(ARRIVAL_RATE), Session::Day, Vec::new());
        self.phase("arrival", arrival).await;
    }

    async fn afternoon(&self) -> Result<(), LabError> {
        // Read positions reach their full rate only after their pause.
        self.phase("warm-up", sleep(self.plan.period())).await;
        if self.plan.has(Part::Talk) {
            self.phase("talk", self.announce(self.plan.talk)).await;
        }
        self.servers.require_alive()?;

        if self.plan.has(Part::Failover) {
            self.phase("a gateway dies", self.lose_gateway()).await;
            let primary = self.servers.primary().await?;
            let failover = async {
                self.servers.kill(primary);
                sleep(self.plan.period()).await;
            };
            self.phase("the primary dies", failover).await;
        }
        Ok(())
    }

    /// Posts to everybody once a minute, and at least once.
    async fn announce(&self, mut rest: Duration) {
        while !rest.is_zero() {
            let part = rest.min(Duration::from_secs(60));
            sleep(part / 2).await;
            for page in self.pages(0..1) {
                page.post(EVERYBODY, Instant::now());
            }
            sleep(part / 2).await;
            rest -= part;
        }
    }

    async fn lose_gateway(&self) {
        sleep(self.plan.period() / 10).await; // The last posts of the talk arrive meanwhile.
        let gateway = self.office.gateways.borrow_mut().remove(0);
        *self.office.killed.borrow_mut() = Some((gateway, Instant::now()));
        self.servers.kill("gateway-1".to_owned());

        sleep(self.plan.period()).await;
        self.wait_for(&self.pages(0..self.plan.people), TIMEOUT, |page| page.line.is_live.get()).await;
    }

    async fn rush(&self) -> Result<(), LabError> {
        let Plan { people, rate, .. } = *self.plan;
        let arrival = self.arrive(EARLY..people, Pace::fixed(people as f64 / RUSH_S), Session::Day, Vec::new());
        // The early people make sure of posts in the first seconds, while few others are in.
        let arrival = beside(self.talk(EARLY, EARLY_RATE), arrival);
        self.phase("rush", beside(self.talk(people, rate), arrival)).await;
        self.servers.require_alive()
    }
}
