//! Repeats a job's write through an outage.
//!
//! A write whose validation panics, or that `lockstep abort-write` has barred, fails in each try. So it is given up,
//! and counts as a failure of its job.

use crate::error::ServiceError;
use crate::service::ClientService;
use crate::service::job_failures::bug_apart;
use lockstep_protocol::panic_boundaries::Panicked;
use std::time::Duration;

const PAUSE: Duration = Duration::from_millis(500);

/// `None` if a bug refuses the write. The job must then go on without it.
pub async fn until_stored<T>(
    service: &ClientService,
    job: &'static str,
    write: impl AsyncFn() -> Result<T, ServiceError>,
) -> Option<T> {
    loop {
        match bug_apart(write().await) {
            Ok(Ok(answer)) => return Some(answer),
            Ok(Err(_)) => tokio::time::sleep(PAUSE).await,
            Err(Panicked) => {
                service.job_failures.fails(job, "a bug keeps the cluster from applying one of its writes".to_owned());
                return None;
            }
        }
    }
}
