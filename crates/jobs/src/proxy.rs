//! Checks the proxy for outgoing requests, so that the admins hear of its failure before a ring needs it.

use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule};
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::http::Proxy;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Each check is a line in the proxy's log.
const PAUSE_AFTER_SUCCESS: Duration = Duration::from_secs(30);

pub struct ProxyJob {
    proxy: Arc<Proxy>,
    due_at: Instant,
}

impl ProxyJob {
    pub fn new(proxy: Arc<Proxy>) -> Self {
        Self { proxy, due_at: Instant::now() }
    }
}

impl Job for ProxyJob {
    const NAME: &'static str = "proxy";
    const RUNNER: Runner = Runner::EveryGateway;
    const SCHEDULE: Schedule = Schedule::Every(Duration::from_secs(5));

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        Ok(!api.outgoing.policy.is_rehearsal() && self.due_at <= Instant::now())
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        self.proxy
            .check()
            .await
            .map_err(|cause| JobError::Failed(format!("at {}, {cause}", context.gateway.as_str())))?;

        self.due_at = Instant::now() + PAUSE_AFTER_SUCCESS;
        Ok(())
    }
}
