//! The nightly backup of `lockstep set backups`. A gateway claims it, and then works on a thread of its own.
//!
//! Not here: the rules of the claim (`lockstep_gateway::maintenance::backups`), and the copy, which `lockstep backup` shares.

use lockstep_actors::gateway::ClusterReport;
use lockstep_actors::wall_clock::now;
use lockstep_chat::LastError;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, Status, until_stored};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::maintenance::chores::BACKUP;
use lockstep_gateway::maintenance::machines::live_gateways;
use lockstep_gateway::maintenance::settings::{BackupPlan, TeamSettings};
use lockstep_gateway::service::ClientService;
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::{ClusterId, Timestamp};
use lockstep_repository::Catalog;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::sleep;

const POLL: Duration = Duration::from_secs(2);

/// Makes the copy. Returns its time, and how many files it lacks.
pub type Make = Arc<dyn Fn(&Attempt) -> Result<(Timestamp, u64), String> + Send + Sync>;

pub struct BackupJob {
    gateway: String,
    make: Make,
    owed: Option<Owed>,
}

/// A backup that no other gateway is making.
struct Owed {
    plan: BackupPlan,
    cluster: ClusterId,
    live: BTreeSet<String>,
}

#[derive(Clone)]
pub struct Attempt {
    pub id: u64,
    pub plan: BackupPlan,
    pub catalog: Catalog,
    pub checks_all: bool,
    pub service: ClientService,
}

impl Job for BackupJob {
    const NAME: &'static str = BACKUP;
    const RUNNER: Runner = Runner::Claim;
    const SCHEDULE: Schedule = Schedule::AfterPause(POLL);

    fn status(stored: &Stored, _: &ClusterReport) -> Status {
        if stored.settings.backups.is_none() {
            return stored.chores.status(BACKUP); // `serve --backups` makes these.
        }
        Status::with_last_error(!stored.is_rehearsal, stored.backups.problem.as_ref().map(|(_, last_error)| last_error))
    }

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        if api.outgoing.policy.is_rehearsal() {
            return Ok(false);
        }

        self.owed = self.find_owed(&api.service).await?;
        Ok(self.owed.is_some())
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let Some(owed) = self.owed.take() else { return Ok(()) };
        let Some(attempt) = self.claim(owed, &context.api.service).await? else { return Ok(()) };

        let made = attempt.on_own_thread(self.make.clone()).await;
        attempt.record(&made).await?;

        let place = &attempt.plan.place;
        made.map_err(|cause| JobError::Failed(format!("the backup to {place} has failed: {cause}")))?;
        log::info!("the backup to {place} is complete");
        Ok(())
    }
}

impl BackupJob {
    pub fn new(gateway: String, make: Make) -> Self {
        Self { gateway, make, owed: None }
    }

    async fn find_owed(&self, service: &ClientService) -> Result<Option<Owed>, ServiceError> {
        let Some(plan) = service.read_metadata::<TeamSettings>().await?.backups else { return Ok(None) };
        let Some(cluster) = service.cluster_id().await else { return Ok(None) };

        let backups: Backups = service.read_metadata().await?;
        if !backups.is_due(&plan, cluster, &self.gateway, now()) {
            return Ok(None);
        }

        let live = live_gateways(&service.cluster().await);
        if backups.is_held_by_other(&self.gateway, &live, now()) {
            return Ok(None);
        }

        Ok(Some(Owed { plan, cluster, live }))
    }

    async fn claim(&self, owed: Owed, service: &ClientService) -> Result<Option<Attempt>, ServiceError> {
        let Owed { plan, cluster, live } = owed;
        let gateway = self.gateway.as_str();
        let id = getrandom::u64().map_err(|_| ServiceError::Internal("the system's random number generator failed"))?;

        let take = |backups: &mut Backups| {
            let is_mine = backups.is_due(&plan, cluster, gateway, now()) && backups.claim((gateway, id), &live, now());
            is_mine.then(|| (backups.catalog_for(&plan, cluster, id), backups.full_check > backups.served))
        };
        let Some((catalog, checks_all)) = service.change_metadata(take).await? else { return Ok(None) };

        // The claim may answer the request of a later change. The next run then claims again.
        let is_current = service.read_metadata::<TeamSettings>().await?.backups.as_ref() == Some(&plan);
        Ok(is_current.then(|| Attempt { id, plan, catalog, checks_all, service: service.clone() }))
    }
}

impl Attempt {
    async fn on_own_thread(&self, make: Make) -> Result<(Timestamp, u64), String> {
        let (sender, done) = oneshot::channel();
        let attempt = self.clone();
        let started = std::thread::Builder::new().name("backup".into()).spawn(move || {
            lockstep_actors::priority::lower();
            sender.send(make(&attempt))
        });

        tokio::select! {
            done = done => done.unwrap_or_else(|_| Err(format!("its thread has failed: {:?}", started.err()))),
            () = self.until_claim_ends() => Err("it has made no progress for a long time, or was replaced".into()),
        }
    }

    /// A thread that hangs on a network share cannot be ended. It is left behind, and can save nothing without its
    /// claim.
    async fn until_claim_ends(&self) {
        while !self.service.read_metadata::<Backups>().await.is_ok_and(|backups| !backups.is_held_by(self.id, now())) {
            sleep(POLL).await;
        }
    }

    async fn record(&self, made: &Result<(Timestamp, u64), String>) -> Result<(), JobError> {
        let record = |backups: &mut Backups| match made {
            Ok((at, lost_files)) => backups.succeed(self.id, &self.plan, *at, *lost_files),
            Err(cause) => {
                backups.fail(self.id, LastError { at: now(), host: self.plan.place.to_string(), cause: cause.clone() })
            }
        };

        let stored = until_stored(&self.service, BACKUP, async || self.service.change_metadata(record).await).await;
        stored.ok_or_else(|| JobError::Failed("a bug keeps the cluster from storing the result".into()))
    }
}
