//! The loop that runs a job.

use super::lease::{self, Lease};
use super::{Job, JobContext, JobError, JobSpec, Runner, Schedule};
use crate::error::ServiceError;
use crate::maintenance::jobs::Runs;
use crate::maintenance::machines::is_first_gateway;
use crate::service::job_failures::BUG;
use crate::state::ClientApi;
use actix_web::web;
use lockstep_chat::{JobName, Label};
use lockstep_protocol::panic_boundaries::{self, PanicBoundary};
use std::cell::Cell;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::time::{Instant, sleep, sleep_until, timeout};

/// How often a gateway tries to get a lease, or to begin a job that always runs.
const POLL: Duration = Duration::from_secs(2);
/// A round that the cluster could not serve is repeated after this time, even if the job's period is longer.
const OUTAGE_RETRY: Duration = Duration::from_secs(5);
/// A failure with the same cause is logged again after this time.
const WARNING_PAUSE: Duration = Duration::from_secs(300);
/// A job that has run or waited for this long without a failure works again. Some runs never end.
const RECOVERY: Duration = Duration::from_secs(60);
/// Longer than the timeout of a lease, so that another gateway can try.
pub const PANIC_PAUSE: Duration = Duration::from_secs(15);

/// Runs as long as the gateway. Needs an actix thread.
///
/// `new` returns `None` for a job that this gateway never does. After a panic, it replaces the half-changed job.
pub async fn drive<J: Job>(mut new: impl FnMut() -> Option<J>, api: web::Data<ClientApi>, gateway: Label) {
    let runs = Arc::<Runs>::default();
    api.watched.findings().jobs.push((JobSpec::of::<J>(), runs.clone()));

    while let Some(job) = new() {
        let mut driver = Driver { job, api: &api, gateway: &gateway, runs: &runs, logged: None };
        while PanicBoundary::Job.around(pin!(driver.until_outdated())).await.is_ok() {}

        runs.failed.fetch_add(1, Ordering::Relaxed);
        api.service.job_failures.fails(J::NAME, BUG.to_owned());
        log::error!("{}: a bug has stopped this job. It restarts in {} s", J::NAME, PANIC_PAUSE.as_secs());
        sleep(PANIC_PAUSE).await;
    }
}

struct Driver<'a, J> {
    job: J,
    api: &'a web::Data<ClientApi>,
    gateway: &'a Label,
    runs: &'a Runs,
    /// The last warning and its time, until a run succeeds.
    logged: Option<(String, Instant)>,
}

impl<J: Job> Driver<'_, J> {
    async fn until_outdated(&mut self) {
        panic_boundaries::plant("job", &J::NAME);

        let outdated = J::until_outdated(self.api);
        let work = async {
            match J::RUNNER {
                Runner::Lease(name) => self.compete(name).await,
                Runner::EveryGateway | Runner::FirstGateway | Runner::Claim => self.repeat(None).await,
            }
        };
        tokio::select! {
            () = work => {}
            () = outdated => {}
        }
    }

    async fn compete(&mut self, name: JobName) {
        let mut is_first = true;
        let offer = Cell::new(None);
        loop {
            let acquire = lease::acquire(self.api, name, self.gateway, &mut is_first, &offer);
            if self.should_run().await.unwrap_or(false)
                && let Ok(Some(lease)) = recovering(self.api, J::NAME, acquire).await
            {
                log::info!("{}: this gateway holds the lease", J::NAME);
                tokio::select! {
                    () = lease.hold() => {}
                    () = self.repeat(Some(&lease)) => {}
                }
                log::info!("{}: this gateway no longer holds the lease", J::NAME);
            } else {
                self.api.service.job_failures.clear(J::NAME);
                sleep(POLL).await;
            }
        }
    }

    /// Returns only if the lease is lost.
    async fn repeat(&mut self, lease: Option<&Lease<'_>>) {
        let context = JobContext { api: self.api, gateway: self.gateway, lease };
        let job_failures = &context.api.service.job_failures;
        let mut next_at = Instant::now();
        loop {
            next_at = wait(J::SCHEDULE, next_at).await;
            let should_run = self.should_run().await;
            if should_run.as_ref().is_err_and(is_outage) {
                next_at = next_at.min(Instant::now() + OUTAGE_RETRY);
            }
            if should_run != Ok(true) {
                job_failures.clear(J::NAME);
                continue;
            }

            self.runs.begun.fetch_add(1, Ordering::Relaxed);
            let result = recovering(self.api, J::NAME, self.job.run(&context)).await;
            match result {
                Ok(()) => {
                    job_failures.clear(J::NAME);
                    self.logged = None;
                }
                Err(JobError::Failed(cause)) => {
                    self.runs.failed.fetch_add(1, Ordering::Relaxed);
                    job_failures.fails(J::NAME, cause.clone());
                    self.warn(cause);
                    sleep(J::BACK_OFF).await;
                }
                Err(JobError::Cluster(failure)) => {
                    self.runs.failed.fetch_add(1, Ordering::Relaxed);
                    log::debug!("{}: {failure:?}", J::NAME);
                    if let ServiceError::Internal(cause) = failure {
                        job_failures.fails(J::NAME, cause.to_owned());
                    } else if is_outage(&failure) {
                        next_at = next_at.min(Instant::now() + OUTAGE_RETRY);
                    }
                }
                Err(JobError::LeaseLost) => return,
            }
        }
    }

    async fn should_run(&mut self) -> Result<bool, ServiceError> {
        Ok(self.job.is_due(self.api).await?
            && (J::RUNNER != Runner::FirstGateway
                || is_first_gateway(&*self.api.service.recent_cluster().await, self.gateway.as_str())))
    }

    fn warn(&mut self, cause: String) {
        let is_repeat = self.logged.as_ref().is_some_and(|(last, at)| *last == cause && at.elapsed() < WARNING_PAUSE);
        if !is_repeat {
            log::warn!("{}: {cause}", J::NAME);
            self.logged = Some((cause, Instant::now()));
        }
    }
}

fn is_outage(error: &ServiceError) -> bool {
    matches!(error, ServiceError::Operation(error) if error.is_retryable())
}

async fn recovering<F: Future>(api: &ClientApi, job: &'static str, work: F) -> F::Output {
    let mut work = Box::pin(work);
    if let Ok(output) = timeout(RECOVERY, &mut work).await {
        return output;
    }

    api.service.job_failures.clear(job);
    work.await
}

/// Waits for a run that may begin at `earliest`. Returns that time for the run after it.
async fn wait(schedule: Schedule, earliest: Instant) -> Instant {
    let (begin, period) = match schedule {
        Schedule::Every(period) => (earliest.max(Instant::now()), period),
        Schedule::Always => (earliest.max(Instant::now()), POLL),
        Schedule::AfterPause(pause) => (Instant::now() + pause, Duration::ZERO),
    };

    sleep_until(begin).await;
    begin + period
}
