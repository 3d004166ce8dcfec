//! Syncs the team with its LDAP server, at the interval that the operator has set.
//!
//! Not here: the sync, which a sign-in needs too (`lockstep_gateway::provisioning::ldap`).

use lockstep_actors::gateway::ClusterReport;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, Status};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::directory::Directory;
use lockstep_gateway::provisioning::ldap::{SyncError, sync_team};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::operation::OperationError;
use std::time::{Duration, Instant};

/// How soon a gateway notices new settings.
const POLL: Duration = Duration::from_secs(10);

#[derive(Default)]
pub struct LdapJob {
    synced_at: Option<Instant>,
    was_off: bool,
}

impl Job for LdapJob {
    const NAME: &'static str = "ldap";
    const RUNNER: Runner = Runner::FirstGateway;
    const SCHEDULE: Schedule = Schedule::Every(POLL);

    fn status(stored: &Stored, _: &ClusterReport) -> Status {
        stored.directory.ldap.as_ref().map_or(Status::Off, |ldap| Status::new(true, ldap.problem.clone()))
    }

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        let Directory { ldap, .. } = api.service.read_metadata().await?;

        // The command that turns LDAP on runs the first sync, which is the longest one.
        if std::mem::replace(&mut self.was_off, ldap.is_none()) {
            self.synced_at = Some(Instant::now());
        }

        Ok(ldap.is_some_and(|ldap| self.synced_at.is_none_or(|at| at.elapsed().as_secs() >= ldap.interval_s)))
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let synced = sync_team(&context.api.service, false).await;
        if let Err(SyncError::Cluster(failure @ ServiceError::Operation(OperationError::NotPrimary { .. }))) = synced {
            return Err(failure.into());
        }

        self.synced_at = Some(Instant::now());
        synced.map(drop).map_err(|error| JobError::Failed(error.to_string()))
    }
}
