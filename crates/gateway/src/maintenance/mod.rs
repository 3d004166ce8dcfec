//! The things that an operator looks after: settings, backups, machines, and what is wrong with them.
//!
//! A *finding* is either a *problem*, which is broken now, or a *risk*, which works today but will hurt on a bad day.
//! Every 10 s, each gateway lists the findings, and the live gateway with the first name notifies the admins. They get
//! a direct message from the bot `lockstep:bot`, for which no token works. A problem also causes an email, and a
//! message when it is over. Only a risk can be accepted. The rules for risks read all accounts and tokens, so they run
//! once a minute.
//!
//! A problem keeps its id while it lasts. To add a kind of problem, give it a grace time in `problems::Kind`, and a
//! rule in `of_machines.rs`, `of_services.rs` or `crates/alerts/src/problems.rs`.
//!
//! Reading order: the records in the cluster metadata ([`settings`], [`backups`], [`chores`], [`directory`],
//! [`rotation`]), then [`machines`], [`flushes`] and [`dns`], then [`problems`] and [`risks`], which judge them all,
//! and last [`findings`].
//!
//! Not here: the tasks that keep them current (`lockstep_jobs`).

pub mod backups;
pub mod chores;
pub mod contacts;
pub mod directory;
pub mod dns;
pub mod file_limits;
pub mod findings;
pub mod flushes;
pub mod jobs;
pub mod machines;
pub mod problems;
pub mod risks;
pub mod rotation;
pub mod settings;

use crate::error::ServiceError;
use crate::maintenance::directory::Directory;
use crate::service::ClientService;
use crate::service::files::bucket::BucketChoice;
use crate::service::job_failures::JobFailures;
use backups::Backups;
use chores::Chores;
use findings::{Finding, KnownFindings};
use flushes::Flushes;
use jobs::{JobSpec, Runs};
use lockstep_actors::gateway::ClusterReport;
use lockstep_chat::{AlertList, Job, JobName, ReadAlerts, ReadJobs, ReadOnCallTeams, TeamView};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::lock;
use problems::Kind;
use rotation::Rotation;
use settings::TeamSettings;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU32};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Instant;

/// All that the cluster stores about its own operation. Only admins may learn of it.
#[derive(Default)]
pub struct Stored {
    pub has_accounts: bool,
    /// A rehearsal reaches no service, so those have no problems.
    pub is_rehearsal: bool,
    pub jobs: BTreeMap<JobName, Job>,
    pub chores: Chores,
    pub settings: TeamSettings,
    pub backups: Backups,
    pub findings: KnownFindings,
    pub bucket: BucketChoice,
    pub directory: Directory,
    pub job_failures: JobFailures,
    pub rotation: Rotation,
    pub on_call: Vec<TeamView>,
    /// The number of alerts that still fire after the end of their policy.
    pub unanswered: u32,
}

async fn read_on_call(service: &ClientService) -> Result<(Vec<TeamView>, u32), ServiceError> {
    let teams = service.read_as_operator(ReadOnCallTeams { team: None }).await?;
    let counts = ReadAlerts { list: AlertList::Open, team: None, before: None, limit: 0 };
    Ok((teams, service.read_as_operator(counts).await?.unanswered))
}

impl Stored {
    pub async fn read(service: &ClientService) -> Result<Self, ServiceError> {
        let (jobs, findings, chores, settings, backups, bucket, directory, job_failures, rotation) = tokio::try_join!(
            service.read_as_operator(ReadJobs),
            service.read_findings(),
            service.read_metadata(),
            service.read_metadata(),
            service.read_metadata(),
            service.read_metadata(),
            service.read_metadata(),
            service.read_metadata(),
            service.read_rotation(),
        )?;
        let has_on_call = jobs.contains_key(&JobName::Rings);
        let (on_call, unanswered) = if has_on_call { read_on_call(service).await? } else { (Vec::new(), 0) };

        let has_accounts = service.refresh_has_accounts().await;
        Ok(Self {
            has_accounts,
            is_rehearsal: service.policy.is_rehearsal(),
            jobs,
            chores,
            settings,
            backups,
            findings,
            bucket,
            directory,
            job_failures,
            rotation: rotation.unwrap_or_default(),
            on_call,
            unanswered,
        })
    }

    /// The data nodes have heard of the backups that were made before cluster version 11.
    pub fn last_backup_at(&self, report: &ClusterReport) -> Option<Timestamp> {
        report.reports().filter_map(|own| own.maintenance.as_ref()?.backup_at).chain(self.backups.last_at).max()
    }
}

/// The last findings of this gateway, for its endpoints and its metrics.
#[derive(Clone, Default)]
pub struct Watched {
    findings: Arc<Mutex<Findings>>,
    /// The people whose page is connected to this gateway.
    pub people: Arc<AtomicU32>,
    /// Whether an on-call team has ever existed. The look for the lease of the rings sets it, so it costs no read.
    pub has_on_call: Arc<AtomicBool>,
    /// Whether other machines can reach this gateway: it is not on loopback, or has a host name or a proxy.
    pub is_exposed: Arc<AtomicBool>,
}

#[derive(Clone, Default)]
pub struct Findings {
    pub gateway: String,
    pub problems: Vec<Kind>,
    /// The risks of the last survey, and when that began.
    pub risks: Option<(Timestamp, Vec<Finding>)>,
    pub dns: Option<String>,
    pub flushes: Flushes,
    pub jobs: Vec<(JobSpec, Arc<Runs>)>,
    /// The last `machines::team_clock`, and when it was read. Only the alerts keep it current.
    pub clock: Option<(Timestamp, Instant)>,
}

impl Watched {
    pub fn findings(&self) -> MutexGuard<'_, Findings> {
        lock(&self.findings)
    }
}
