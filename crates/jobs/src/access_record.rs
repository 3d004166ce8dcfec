//! Keeps the access record beside the nightly backups current, so that a restore on a fresh machine lets no leaver in.
//!
//! Every gateway looks, because only some may reach the backup destination. Two that write at once do no harm.
//!
//! The record holds the families of keys that count as access, and the names, topics and members of channels. It is
//! encoded with postcard and compressed with zstd. The job asks the primary for its digest every four minutes and after
//! each backup, and uploads it only after a change. The digest omits times of use, so a day without sign-ins causes no
//! upload.
//!
//! A restore takes the record of its backup's series. It prefers that of a later series only if that series began after
//! the other had ended, and continues its audit log. The record of a trial restore therefore does not count.

use lockstep_actors::gateway::ClusterReport;
use lockstep_actors::wall_clock::now;
use lockstep_chat::restoring::AccessRecord;
use lockstep_chat::{By, ReadAccessDigest};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, Status};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::backups::{Backups, RecordedAccess, seconds};
use lockstep_gateway::maintenance::settings::{BackupPlan, TeamSettings};
use lockstep_gateway::service::{ClientService, operator};
use lockstep_gateway::state::ClientApi;
use lockstep_repository::{Catalog, Error, Repository};
use std::time::{Duration, Instant};

/// Each look reads all accounts and members. The manual promises a record within ten minutes.
const LOOK_INTERVAL: Duration = Duration::from_secs(4 * 60);
const RETRY: Duration = Duration::from_secs(30);

#[derive(Default)]
pub struct AccessRecordJob {
    looked_at: Option<Instant>,
    /// When a look has found no way to write a record.
    hindered_at: Option<Instant>,
    owed: Option<Owed>,
}

/// A record that the destination lacks.
struct Owed {
    plan: BackupPlan,
    repository: Repository,
    catalog: Catalog,
    access: RecordedAccess,
}

impl Job for AccessRecordJob {
    const NAME: &'static str = "access_record";
    const RUNNER: Runner = Runner::EveryGateway;
    const SCHEDULE: Schedule = Schedule::AfterPause(Duration::from_secs(2));
    const BACK_OFF: Duration = Duration::from_secs(60);

    fn status(stored: &Stored, _: &ClusterReport) -> Status {
        Status::new(stored.settings.backups.is_some() && !stored.is_rehearsal, None)
    }

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        if self.hindered_at.is_none_or(|at| at.elapsed() >= RETRY) {
            self.owed = self.find_owed(api).await?;
        }
        Ok(self.owed.is_some())
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let Some(Owed { plan, repository, catalog, access }) = self.owed.take() else { return Ok(()) };
        let service = &context.api.service;
        let Some(record) = read_record(service, access).await? else { return Ok(()) };

        let written = repository.put_access(&catalog, &plan.key, seconds(access.at), record).await;
        written
            .map_err(|cause| JobError::Failed(format!("cannot write the access record to {}: {cause}", plan.place)))?;

        service.change_metadata(|backups: &mut Backups| backups.access = Some(access)).await?;
        self.looked_at = Some(Instant::now());
        Ok(())
    }
}

impl AccessRecordJob {
    async fn find_owed(&mut self, api: &ClientApi) -> Result<Option<Owed>, ServiceError> {
        let service = &api.service;
        let settings: TeamSettings = service.read_metadata().await?;
        let Some(plan) = settings.backups.clone() else { return Ok(None) };
        let Some(cluster) = service.cluster_id().await else { return Ok(None) };
        let backups: Backups = service.read_metadata().await?;
        let is_time = backups.lacks_access_record() || self.looked_at.is_none_or(|at| at.elapsed() >= LOOK_INTERVAL);
        if !is_time || !backups.has_begun(&plan, cluster) || api.outgoing.policy.is_rehearsal() {
            return Ok(None);
        }

        // The nightly backup reports a destination that no machine reaches.
        let repository = open(api, &settings, &plan).await.ok();
        // A clock that is behind must not make a record look older than the backup before it.
        let at = now().max(backups.last_at.unwrap_or_default());
        let read = By { caller: operator::caller(), read: ReadAccessDigest };
        let digest = if repository.is_some() { service.read_or_empty(read).await? } else { None };
        let Some((repository, digest)) = repository.zip(digest) else {
            self.hindered_at = Some(Instant::now());
            return Ok(None);
        };

        if !backups.lacks_access_record() && backups.access.is_some_and(|recorded| recorded.digest == digest) {
            self.looked_at = Some(Instant::now());
            return Ok(None);
        }
        Ok(Some(Owed { plan, repository, catalog: backups.catalog, access: RecordedAccess { at, digest } }))
    }
}

async fn open(api: &ClientApi, settings: &TeamSettings, plan: &BackupPlan) -> Result<Repository, Error> {
    let policy = api.outgoing.policy.in_background();
    let repository = Repository::with_id(&plan.place, settings.folder_id(&plan.place), &policy)?;
    repository.require_prepared().await?;
    Ok(repository)
}

/// `None` if the access has changed meanwhile. The next round then tries again.
async fn read_record(service: &ClientService, access: RecordedAccess) -> Result<Option<AccessRecord>, ServiceError> {
    let Some(version) = service.cluster().await.primary().map(|primary| primary.cluster_version) else {
        return Ok(None);
    };
    let mut record = AccessRecord::empty(version, access.at);
    loop {
        let page = service.read_as_operator(record.next_page()).await?;
        if !record.add(page) {
            return Ok((record.digest() == Ok(access.digest)).then_some(record));
        }
    }
}
