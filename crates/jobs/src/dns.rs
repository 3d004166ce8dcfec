//! Checks that the DNS leads people to each machine.

use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule};
use lockstep_gateway::maintenance::dns::TeamName;
use lockstep_gateway::maintenance::machines;
use lockstep_gateway::state::ClientApi;
use std::collections::BTreeMap;
use std::time::Duration;

pub struct DnsJob(pub TeamName);

impl Job for DnsJob {
    const NAME: &'static str = "dns";
    const RUNNER: Runner = Runner::EveryGateway;
    const SCHEDULE: Schedule = Schedule::AfterPause(Duration::from_secs(300));

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        Ok(!api.outgoing.policy.is_rehearsal())
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let report = context.api.service.recent_cluster().await;

        // The record of a dead machine is right again when the machine returns, so the last finding stays meanwhile.
        if machines::all(&report, &BTreeMap::new()).iter().all(|machine| machine.silent.is_empty()) {
            let found = self.0.problem(&report).await;
            context.api.watched.findings().dns = found;
        }
        Ok(())
    }
}
