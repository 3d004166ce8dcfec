//! `lockstep bench --company`: people who use a closed cluster as the web page does.
//!
//! They arrive, talk, and lose first a gateway and then the primary. Each person must get each of their messages once.
//! All people share one thread, because they share the machine with the cluster.
//!
//! Reading order: `chart` (who is where), `servers` and `founding` (the set-up), `person` (the requests), `line` (the
//! socket), `delivery_check`, `day` (the phases), `report`.

mod chart;
mod day;
mod delivery_check;
mod founding;
mod line;
mod person;
mod report;
mod servers;

use crate::Failure;
use chart::Chart;
use lockstep_chat::{Action, TokenHash};
use lockstep_console::Stops;
use lockstep_console::output::{complain, say};
use servers::Servers;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

pub struct Plan {
    pub people: usize,
    pub gateways: u32,
    /// Posts a second.
    pub rate: f64,
    pub talk: Duration,
    pub dir: PathBuf,
    pub json: bool,
}

/// Writes with the cluster's secret. Over the client API, each account would cost a password hash.
pub trait Operator: Sized {
    fn connect(config: &Path) -> Result<Self, Failure>;
    fn hash(token: &str) -> TokenHash;
    fn apply(&self, action: Action) -> impl Future<Output = Result<(), Failure>>;
}

/// Prints the report. Fails if a message was lost, doubled, out of order or sent to a stranger, or if a request failed.
pub async fn run<O: Operator>(plan: &Plan) -> Result<ExitCode, Failure> {
    let mut stops = Stops::new()?;
    let report = tokio::select! {
        report = measure::<O>(plan) => report?,
        () = stops.next() => return Err(Failure::new("it was told to stop")),
    };
    say(if plan.json { format!("{:#}", serde_json::json!(report)) } else { report.to_string() });
    if report.faults.is_empty() { Ok(ExitCode::SUCCESS) } else { Err(Failure::new("the report lists faults")) }
}

async fn measure<O: Operator>(plan: &Plan) -> Result<report::Report, Failure> {
    let (chart, mut servers) = (Chart::of(plan.people), Servers::start(plan).await?);
    complain(format_args!("creating {} people and {} conversations", plan.people, chart.rooms.len()));
    founding::found(&O::connect(servers.config())?, &chart, &servers).await?;
    servers.end_set_up().await?;
    day::run(plan, chart, &servers).await
}
