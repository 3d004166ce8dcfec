//! Looks for risks, unless the cluster is a trial. The job `problems` notifies the admins of them.
//!
//! It is a job of its own because it reads all accounts, and looks at a disk that may hang.

use lockstep_actors::wall_clock::now;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::risks::{OF_RESTORE, RiskFacts, Survey, is_same_disk};
use lockstep_gateway::state::ClientApi;
use lockstep_repository::BackupLocation;
use std::path::PathBuf;
use std::sync::atomic::Ordering;
use std::time::Duration;

pub struct RisksJob {
    /// Its disk counts as the server's own.
    pub settings_file: PathBuf,
}

impl Job for RisksJob {
    const NAME: &'static str = "risks";
    const RUNNER: Runner = Runner::EveryGateway;
    const SCHEDULE: Schedule = Schedule::Every(Duration::from_secs(60));

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        Ok(!api.outgoing.policy.is_rehearsal())
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let service = &context.api.service;
        let record: RiskFacts = service.read_metadata().await?;
        if !record.is_in_use && !context.api.watched.is_exposed.load(Ordering::Relaxed) {
            return Ok(());
        }

        let begun_at = now();
        let stored = Stored::read(service).await?;
        let survey = Survey::read(service, &stored, context.api.file_limits.own).await?;
        let own_disk = self.place_on_own_disk(&stored).await;
        if survey.has_new_restore(&record) {
            service.change_findings(|findings| findings.forget(&OF_RESTORE)).await?;
        }

        let follow = |record: &mut RiskFacts| {
            record.is_in_use = true;
            match &own_disk {
                Some(place) => record.own_disks.insert(context.gateway.to_string(), place.clone()),
                None => record.own_disks.remove(context.gateway.as_str()),
            };
            survey.add_to(record);
            survey.findings(&stored, record)
        };
        let risks = service.change_metadata(follow).await?;
        context.api.watched.findings().risks = Some((begun_at, risks));
        Ok(())
    }
}

impl RisksJob {
    async fn place_on_own_disk(&self, stored: &Stored) -> Option<String> {
        let place = &stored.settings.backups.as_ref()?.place;
        let BackupLocation::Folder(folder) = place else { return None };

        // A network share can hang, and must not stop the other jobs of this thread.
        let (folder, own) = (folder.clone(), self.settings_file.clone());
        let is_own = tokio::task::spawn_blocking(move || is_same_disk(&folder, &own)).await.ok()?;
        is_own.then(|| place.to_string())
    }
}
