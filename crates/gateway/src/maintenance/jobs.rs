//! The jobs as `lockstep status` and the metrics show them. `crate::job` runs them.

use super::Stored;
use super::machines::live_gateways;
use lockstep_actors::gateway::ClusterReport;
use lockstep_chat::{JobName, LastError};
use std::sync::atomic::AtomicU64;
use std::time::Duration;

/// The gateways that run a job. A new job takes one of the first two. The others stay while an old gateway may run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Runner {
    EveryGateway,
    /// The holder of this lease. The first use of a feature must begin its job (`lockstep_chat::jobs`).
    Lease(JobName),
    /// The live gateway with the first name. Two gateways may both believe so for a moment.
    FirstGateway,
    /// Every gateway tries, and a claim in the job's own record lets one of them do the work.
    Claim,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Schedule {
    /// At the start, and then with this period. A long run delays the next one.
    Every(Duration),
    /// This pause comes before each run, also before the first one.
    AfterPause(Duration),
    /// One run lasts as long as the gateway, or its lease.
    Always,
}

/// The state of a job, as far as the cluster stores it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Status {
    Off,
    On,
    Fails(String),
}

impl Status {
    pub fn new(is_on: bool, failure: Option<String>) -> Self {
        if is_on { failure.map_or(Self::On, Self::Fails) } else { Self::Off }
    }

    pub fn with_last_error(is_on: bool, last_error: Option<&LastError>) -> Self {
        Self::new(is_on, last_error.map(|LastError { host, cause, .. }| format!("{host}: {cause}")))
    }

    pub fn of_lease(stored: &Stored, name: JobName) -> Self {
        stored.jobs.get(&name).map_or(Self::Off, |job| Self::with_last_error(true, job.progress.trouble.as_ref()))
    }
}

/// A job without its type.
#[derive(Clone, Copy, Debug)]
pub struct JobSpec {
    pub name: &'static str,
    pub runner: Runner,
    pub status: fn(&Stored, &ClusterReport) -> Status,
}

impl JobSpec {
    /// The job's own `status`, or else the failure that a gateway has noted.
    pub fn state(&self, stored: &Stored, report: &ClusterReport) -> Status {
        let own = (self.status)(stored, report);
        if own != Status::On {
            return own;
        }

        Status::new(true, stored.job_failures.failures_at(&live_gateways(report)).remove(self.name).map(str::to_owned))
    }

    /// The live gateways that run the job, or that try to claim it.
    pub fn gateways(&self, stored: &Stored, report: &ClusterReport) -> Vec<String> {
        let live = live_gateways(report).into_iter();
        match self.runner {
            Runner::EveryGateway | Runner::Claim => live.collect(),
            Runner::FirstGateway => live.take(1).collect(),
            Runner::Lease(name) => {
                let holder = stored.jobs.get(&name).and_then(|job| Some(job.lease.as_ref()?.holder.as_str()));
                live.filter(|gateway| Some(gateway.as_str()) == holder).collect()
            }
        }
    }
}

/// The runs of one job at this gateway.
#[derive(Debug, Default)]
pub struct Runs {
    pub begun: AtomicU64,
    pub failed: AtomicU64,
}
