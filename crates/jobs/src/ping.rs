//! Tells an outside service that the cluster serves. The settings can be read only with a quorum, so an outage stops that.

use lockstep_actors::gateway::ClusterReport;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, Status};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::settings::TeamSettings;
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::Secret;
use lockstep_outgoing::http::Client;
use std::time::Duration;

#[derive(Default)]
pub struct PingJob {
    address: Option<Secret>,
}

impl Job for PingJob {
    const NAME: &'static str = "ping";
    const RUNNER: Runner = Runner::FirstGateway;
    const SCHEDULE: Schedule = Schedule::Every(Duration::from_secs(60));

    fn status(stored: &Stored, _: &ClusterReport) -> Status {
        Status::new(stored.settings.ping.is_some(), None)
    }

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        self.address = api.service.read_metadata::<TeamSettings>().await?.ping;
        Ok(self.address.is_some())
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let Some(address) = &self.address else { return Ok(()) };

        let client = Client::new(context.api.outgoing.policy.trusting(&address.0).into());
        client.ping(&address.0).await.map_err(|fault| JobError::Failed(fault.to_string()))
    }
}
