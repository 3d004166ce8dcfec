//! The jobs that open and escalate alerts. They read nothing until an on-call team exists, and never run in a rehearsal.
//!
//! Not here: sending the rings (`rings`).

mod notices;
pub mod steps;
pub mod watch;

use lockstep_chat::JobName;
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_gateway::job::{JobError, Status};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::state::ClientApi;
use std::sync::atomic::Ordering;

fn is_on(api: &ClientApi) -> bool {
    api.watched.has_on_call.load(Ordering::Relaxed) && !api.outgoing.policy.is_rehearsal()
}

fn status(stored: &Stored) -> Status {
    Status::new(stored.jobs.contains_key(&JobName::Rings) && !stored.is_rehearsal, None)
}

/// An outage is a problem of its own. The admins must hear of each other error, because it keeps somebody from being rung.
fn job_error(error: ApiError) -> JobError {
    if error.retry_after_s().is_some()
        && let ApiError::Operation { error, .. } = &error
    {
        return ServiceError::Operation(error.clone()).into();
    }
    JobError::Failed(error.detail())
}
