//! Moves the files to the team's bucket, or back, and checks its objects.
//!
//! The moves need no record of their progress, because the store lists the files of each location.

mod check;

use check::Checker;
use lockstep_actors::gateway::ClusterReport;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{ChunkLocation, FileChunk, FileId, Manifest, ReadManifests, Refusal};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, Status};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::files::bucket::{BucketChoice, BucketError, FileBucket, Phase};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::Instant;

const POLL: Duration = Duration::from_secs(2);
/// Without new files, nothing else would notice a bucket that is down.
const PROBE_PERIOD: Duration = Duration::from_secs(60);
/// A deleted file must be gone within a day, also if a sweep fails.
const SWEEP_PERIOD: Duration = Duration::from_secs(6 * 3_600);
/// The admins should soon hear that a damaged object is whole again.
const RECHECK_PERIOD: Duration = Duration::from_secs(600);
/// The command that has paused the moves may have been killed.
const PAUSE_US_MAX: u64 = 600_000_000;

pub struct BucketJob {
    service: ClientService,
    /// The team's bucket and the time of that choice, as `is_due` has read them.
    chosen: Option<(BucketChoice, Timestamp)>,
    probe_at: Instant,
    sweep_at: Instant,
    /// The files that no replica has intact. They get another try after each sweep.
    unreadable: BTreeSet<FileId>,
    /// The suspect that was damaged at its last reading, and the time of the next one.
    damaged: Option<(FileChunk, Instant)>,
    checker: Checker,
}

impl Job for BucketJob {
    const NAME: &'static str = "bucket";
    const RUNNER: Runner = Runner::FirstGateway;
    const SCHEDULE: Schedule = Schedule::AfterPause(POLL);
    const BACK_OFF: Duration = Duration::from_secs(10);

    fn status(stored: &Stored, _: &ClusterReport) -> Status {
        Status::new(stored.bucket.settings.is_some(), stored.bucket.trouble.clone())
    }

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        let (choice, chosen_at) = api.service.read_with_time::<BucketChoice>().await?;

        self.chosen = if choice.settings.is_some() { chosen_at.map(|at| (choice, at)) } else { None };
        Ok(self.chosen.is_some())
    }

    async fn run(&mut self, _: &JobContext<'_>) -> Result<(), JobError> {
        let Some((choice, chosen_at)) = self.chosen.take() else { return Ok(()) };

        let trouble = match self.round(&choice, chosen_at).await {
            Ok(()) => None,
            Err(BucketError::Bucket(cause)) => Some(cause),
            Err(BucketError::Damaged(id)) => {
                Some(format!("it has lost or changed file {id}. Run `lockstep repair`, or delete its message"))
            }
            Err(BucketError::Cluster(ServiceError::Operation(OperationError::Refused(Refusal::NoRoomForFiles)))) => {
                Some("the disks have no space for its files".to_owned())
            }
            Err(BucketError::Cluster(failure)) => return Err(failure.into()),
        };

        if trouble != choice.trouble {
            let changed = BucketChoice { trouble: trouble.clone(), ..choice };
            let _ = self.service.replace_metadata(Some(chosen_at), &changed).await; // A new choice wins.
        }
        trouble.map_or(Ok(()), |cause| Err(JobError::Failed(cause)))
    }
}

fn is_refused(result: &Result<(), BucketError>, refusal: Refusal) -> bool {
    matches!(result, Err(BucketError::Cluster(ServiceError::Operation(OperationError::Refused(given)))) if *given == refusal)
}

impl BucketJob {
    pub fn new(service: &ClientService) -> Self {
        let service = service.clone().with_policy(service.policy.in_background().into());
        let now = Instant::now();
        let checker = Checker::new(service.clone());
        Self {
            service,
            checker,
            chosen: None,
            probe_at: now,
            sweep_at: now,
            unreadable: BTreeSet::new(),
            damaged: None,
        }
    }

    /// A phase ends only if the choice is still that of `chosen_at`. So no file has moved to the bucket meanwhile.
    async fn round(&mut self, choice: &BucketChoice, chosen_at: Timestamp) -> Result<(), BucketError> {
        let bucket = self.service.bucket(choice)?;
        let next = match choice.phase {
            // Only a write ends a pause, so that its command notices.
            Phase::Filling if choice.paused_at.is_some_and(|at| now().0.abs_diff(at.0) >= PAUSE_US_MAX) => {
                BucketChoice { paused_at: None, ..choice.clone() }
            }
            Phase::Filling => {
                // A move can take days, so the admins hear of new damage first.
                let checked = self.check_suspects(&bucket, choice).await;
                if checked.is_err() && choice.trouble.is_none() {
                    return checked;
                }

                let filled = self.fill(&bucket, choice, chosen_at).await;
                // A gateway that was frozen may have sent chunks to a folder that nobody sweeps any more.
                if filled.is_err() && self.service.read_metadata::<BucketChoice>().await?.series != choice.series {
                    bucket.sweep(Phase::Emptying).await?;
                }
                return filled.and(checked).and(self.checker.require_none_unlisted());
            }
            Phase::Returning if self.give_back(&bucket, chosen_at).await? => {
                BucketChoice { phase: Phase::Emptying, ..choice.clone() }
            }
            Phase::Returning => return Ok(()),
            Phase::Emptying => {
                bucket.sweep(Phase::Emptying).await?;
                BucketChoice { former: choice.former.clone(), ..BucketChoice::default() }
            }
        };
        Ok(self.service.replace_metadata(Some(chosen_at), &next).await?)
    }

    /// Fails at the first damaged chunk. Forgets those before it, which are intact or no longer in the bucket.
    async fn check_suspects(&mut self, bucket: &FileBucket, choice: &BucketChoice) -> Result<(), BucketError> {
        for &(id, number) in &choice.suspects {
            if let Some(ChunkLocation::Bucket(chunk)) = bucket.place(id, number).await? {
                self.check(bucket, chunk).await?;
            }
            self.service.change_metadata(|choice: &mut BucketChoice| choice.suspects.remove(&(id, number))).await?;
        }

        // The list of suspects is short, so more chunks may be lost.
        if self.damaged.take().is_some() {
            self.sweep_at = Instant::now();
        }
        Ok(())
    }

    async fn check(&mut self, bucket: &FileBucket, chunk: FileChunk) -> Result<(), BucketError> {
        if self.damaged.is_some_and(|(known, next_at)| known == chunk && Instant::now() < next_at) {
            return Err(BucketError::Damaged(chunk.copy.id));
        }

        let read = bucket.get(chunk).await;
        if matches!(read, Err(BucketError::Damaged(_))) {
            self.damaged = Some((chunk, Instant::now() + RECHECK_PERIOD));
        }
        if let Err(BucketError::Bucket(cause)) = read {
            return Err(BucketError::Bucket(format!("file {} cannot be read: {cause}", chunk.copy.id)));
        }
        read.map(drop)
    }

    async fn page(&self, is_in_bucket: bool, after: FileId) -> Result<Vec<Manifest>, ServiceError> {
        self.service.read_as_operator(ReadManifests { is_in_bucket, after }).await
    }

    async fn sweep_if_due(&mut self, bucket: &FileBucket) -> Result<(), BucketError> {
        if Instant::now() >= self.sweep_at {
            bucket.sweep_and_check().await?;
            self.sweep_at = Instant::now() + SWEEP_PERIOD;
            self.unreadable.clear();
        }
        Ok(())
    }

    async fn fill(
        &mut self,
        bucket: &FileBucket,
        choice: &BucketChoice,
        chosen_at: Timestamp,
    ) -> Result<(), BucketError> {
        if choice.trouble.is_some() || Instant::now() >= self.probe_at {
            bucket.probe().await?;
            self.probe_at = Instant::now() + PROBE_PERIOD;
        }
        self.checker.step(bucket, choice, chosen_at).await?;
        if choice.paused_at.is_some() {
            return Ok(());
        }

        let mut after = FileId::default();
        loop {
            self.sweep_if_due(bucket).await?;
            let page = self.page(false, after).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = last.id;
            for manifest in &page {
                let id = manifest.id;
                let moved = if self.unreadable.contains(&id) { Ok(()) } else { bucket.take(manifest, chosen_at).await };
                if is_refused(&moved, Refusal::FileUnreadable(id)) {
                    self.unreadable.insert(id);
                } else if !is_refused(&moved, Refusal::FileNotFound(id)) {
                    moved?;
                }
                self.checker.step(bucket, choice, chosen_at).await?;
            }
        }
    }

    /// Returns whether all files are back. One damaged file does not hold up the others.
    async fn give_back(&mut self, bucket: &FileBucket, chosen_at: Timestamp) -> Result<bool, BucketError> {
        let mut after = FileId::default();
        let mut result = Ok(true);
        while self.service.read_with_time::<BucketChoice>().await?.1 == Some(chosen_at) {
            let _ = self.sweep_if_due(bucket).await; // A bucket that has become read-only must still give its files back.
            let page = self.page(true, after).await?;
            let Some(last) = page.last() else { return result };
            after = last.id;
            for manifest in &page {
                match bucket.give_back(manifest).await {
                    Err(damaged @ BucketError::Damaged(_)) => result = Err(damaged),
                    returned if is_refused(&returned, Refusal::FileNotFound(manifest.id)) => {}
                    returned => returned?,
                }
            }
        }
        Ok(false)
    }
}
