//! `lockstep bench --company`: people who use a cluster with accounts as the web page does.
//!
//! They arrive, talk, and lose first a gateway and then the primary. Each person must get each of their messages once.
//! All people share one thread, because they share the machine with the cluster.
//!
//! Reading order: `chart` (who is where); `servers`, `kept` and `founding` (the set-up); `scan`, `socket` and `line` (the
//! wire); `office` and `page` (the requests); `delivery_check`; `phases`, `day` and `costs` (the run); `report`.
//! `recording` and `small` serve tests.

mod chart;
mod costs;
mod day;
mod delivery_check;
mod founding;
mod kept;
mod line;
mod office;
mod page;
mod phases;
mod recording;
mod report;
mod scan;
mod servers;
mod small;
mod socket;

pub use page::Person;
pub use recording::record;
pub use servers::Session;
pub use small::SmallCompany;

use crate::LabError;
use chart::Chart;
use lockstep_chat::{Action, TokenHash};
use lockstep_console::Stops;
use lockstep_console::output::{complain, say};
use report::Report;
use servers::Servers;
use std::cell::RefCell;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::rc::Rc;
use std::time::{Duration, Instant};

/// So many people are there before the others.
const EARLY: usize = 20;
/// So many people show the cost of a page and of a reconnection, in a company of any size.
const SAMPLE: usize = 900;

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Part {
    /// The CPU time to load the web app, in a new and in a returning browser
    Pages,
    /// The CPU time for a reconnection
    Reconnections,
    /// 167 people per second open the web app
    Arrival,
    /// The CPU time for a delivery, and for a read position
    Deliveries,
    /// All people post, read and search
    Talk,
    /// A gateway dies, and then the primary
    Failover,
    /// All people arrive within 5 s
    Rush,
}

pub struct Plan {
    pub people: usize,
    /// Of each person, beside the channel with all people.
    pub conversations: usize,
    /// Empty for all.
    pub parts: Vec<Part>,
    /// `None` for this program.
    pub program: Option<PathBuf>,
    pub gateways: u32,
    /// Posts a second.
    pub rate: f64,
    pub talk: Duration,
    pub dir: PathBuf,
    pub json: bool,
}

impl Plan {
    fn has(&self, part: Part) -> bool {
        self.parts.is_empty() || self.parts.contains(&part)
    }

    fn sample(&self) -> Range<usize> {
        EARLY..self.people.min(EARLY + SAMPLE)
    }

    /// The usual length of a phase other than the talk.
    fn period(&self) -> Duration {
        self.talk.min(Duration::from_secs(10))
    }
}

/// Writes with the cluster's secret. Over the client API, each account would cost a password hash.
pub trait Operator: Sized {
    fn connect(config: &Path) -> Result<Self, LabError>;
    fn hash(token: &str) -> TokenHash;
    fn apply(&self, action: Action) -> impl Future<Output = Result<(), LabError>>;
}

/// Prints the report, also of a run that ends early. Fails if a message was lost, doubled, out of order or sent to a
/// stranger, or if a request failed.
pub async fn run<O: Operator>(plan: &Plan) -> Result<ExitCode, LabError> {
    let partners = plan.conversations / 2;
    if plan.people <= partners {
        return Err(LabError::new(format!("each person needs {partners} others to write to: raise --company")));
    }

    let mut stops = Stops::new()?;
    let mut servers = Servers::new(plan)?;
    let report = Rc::new(RefCell::new(Report::new(plan, &servers.version)));
    let ended = tokio::select! {
        ended = Box::pin(measure::<O>(plan, &mut servers, &report)) => ended,
        () = stops.next() => Err(LabError::new("it was told to stop")),
    };

    let mut report = report.borrow_mut();
    if let Err(failure) = &ended {
        report.fault(failure.to_string(), 1);
    }
    report.save(&plan.dir);
    say(if plan.json { report.json() } else { report.to_string() });
    ended?;
    if report.faults.is_empty() { Ok(ExitCode::SUCCESS) } else { Err(LabError::new("the report lists faults")) }
}

async fn measure<O: Operator>(
    plan: &Plan,
    servers: &mut Servers,
    report: &Rc<RefCell<Report>>,
) -> Result<(), LabError> {
    let chart = Rc::new(Chart::of(plan.people, plan.conversations));
    if !servers.has_data() {
        complain(format_args!("creating {} people and {} conversations", plan.people, chart.conversations.len()));
        let begun = Instant::now();
        servers.start_empty().await?;
        founding::found(&O::connect(servers.config())?, plan, &chart, servers).await?;
        complain(format_args!(
            "written after {:.0?}; the other nodes join, and all build their indexes",
            begun.elapsed()
        ));
        servers.keep_data().await?;
        complain(format_args!("created in {:.0?}", begun.elapsed()));
    }
    day::run(plan, &chart, servers, report).await
}
