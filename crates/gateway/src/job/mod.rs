//! A job is work that a gateway does without a request. It says who runs it, and when.
//!
//! One loop serves all jobs: it waits, takes the lease, counts each run, logs a failure, and tries again.
//!
//! Not here: the jobs (`lockstep_jobs`), and their list (`src/jobs.rs`).

mod driver;
mod events;
pub mod lease;
mod retry;

pub use crate::maintenance::jobs::{JobSpec, Runner, Schedule, Status};
pub use driver::{PANIC_PAUSE, drive};
pub use events::due_event;
pub use retry::until_stored;

use crate::error::ServiceError;
use crate::maintenance::Stored;
use crate::maintenance::machines::team_clock;
use crate::state::ClientApi;
use actix_web::web;
use lease::{Lease, Lost};
use lockstep_actors::gateway::ClusterReport;
use lockstep_chat::Label;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use std::time::Duration;

#[expect(async_fn_in_trait, reason = "a job stays on its thread, so its futures need not be `Send`")]
pub trait Job: 'static {
    /// For `lockstep status`, the metrics and the log. Users rely on it.
    const NAME: &'static str;
    const RUNNER: Runner;
    const SCHEDULE: Schedule;
    /// A further pause after `JobError::Failed`.
    const BACK_OFF: Duration = Duration::ZERO;

    /// A job that can be turned off, or that stores its failures in a record of its own, reports that here.
    fn status(stored: &Stored, _report: &ClusterReport) -> Status {
        if let Runner::Lease(name) = Self::RUNNER { Status::of_lease(stored, name) } else { Status::On }
    }

    /// Asked before the choice of the runner. So a job without work takes no lease, and counts no run.
    /// Keep in `self` what `run` needs of the finding.
    async fn is_due(&mut self, _api: &ClientApi) -> Result<bool, ServiceError> {
        Ok(true)
    }

    /// The loss of a lease cancels a run at any `await`.
    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError>;

    /// When this returns, the run is cancelled, and the job begins as after a start of the gateway.
    async fn until_outdated(_api: &ClientApi) {
        std::future::pending().await
    }
}

impl JobSpec {
    pub fn of<J: Job>() -> Self {
        Self { name: J::NAME, runner: J::RUNNER, status: J::status }
    }
}

/// The surroundings of one run.
pub struct JobContext<'a> {
    pub api: &'a web::Data<ClientApi>,
    /// The name of this gateway.
    pub gateway: &'a Label,
    lease: Option<&'a Lease<'a>>,
}

impl<'a> JobContext<'a> {
    /// The median of the machines' clocks, so that one wrong clock does no harm. It fails if no machine answers in time.
    pub async fn team_clock(&self) -> Result<Timestamp, ServiceError> {
        team_clock(&self.api.service.cluster().await).ok_or(ServiceError::Operation(OperationError::Overloaded))
    }

    /// Fails unless the job has `Runner::Lease`.
    pub fn lease(&self) -> Result<&'a Lease<'a>, JobError> {
        self.lease.ok_or_else(|| JobError::Failed("this job has no lease".into()))
    }
}

#[derive(Debug)]
pub enum JobError {
    /// Counted, and logged. The second one in a row is a problem.
    Failed(String),
    /// Only counted, because an outage is a problem of its own.
    Cluster(ServiceError),
    /// No failure: another gateway goes on.
    LeaseLost,
}

impl From<ServiceError> for JobError {
    fn from(failure: ServiceError) -> Self {
        Self::Cluster(failure)
    }
}

impl From<Lost> for JobError {
    fn from(Lost: Lost) -> Self {
        Self::LeaseLost
    }
}
