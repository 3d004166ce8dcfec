//! Shows admins the state of the outgoing work.

use actix_web::http::Method;
use lockstep_actors::gateway::ClusterReport;
use lockstep_chat::{Job, JobName, LastError, ReadJobs};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ServiceError, WEBHOOK_ACCOUNT_TAKEN};
use lockstep_gateway::job::{JobSpec, Runner, Status};
use lockstep_gateway::json::Instant;
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::machines::live_processes;
use lockstep_gateway::service::ClientService;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use utoipa::ToSchema;

parameters! {
    /// Shows which gateway sends push notifications and emails, and what fails. It also shows the certificate and the
    /// nightly backups.
    pub(super) struct ListJobs {}
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Trouble)]
pub struct TroubleJson<'a> {
    pub at: Instant,
    pub host: &'a str,
    pub cause: &'a str,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Job)]
pub struct JobJson<'a> {
    /// `push`, `mail`, `apps`, `certificate` or `backup`. The last two are listed for each process at which they fail.
    /// The `host` in the `trouble` of `apps` is the app's name.
    pub name: &'a str,
    /// The gateway that took the job's lease last, or the process that does the work.
    pub gateway: Option<&'a str>,
    /// Whether that process runs. If not, nobody does the work at the moment.
    pub runs: bool,
    /// The receivers whose delivery has failed, and will be tried again.
    pub retrying: u32,
    /// The last error. It is present while receivers wait for a retry, or if its server has accepted no delivery since.
    pub trouble: Option<TroubleJson<'a>>,
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct JobState {
    pub name: Cow<'static, str>,
    /// `every_gateway`, `lease`, `first_gateway` or `claim`. With the last three, one gateway at a time does the work.
    #[schema(value_type = String)]
    pub runner: RunnerJson,
    /// `on`, `off` or `fails`.
    #[schema(value_type = String)]
    pub state: StatusJson,
    /// The live gateways that run the job, or that try to claim it.
    pub gateways: Vec<String>,
    /// Why the job fails.
    pub cause: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunnerJson {
    EveryGateway,
    Lease,
    FirstGateway,
    Claim,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StatusJson {
    On,
    Off,
    Fails,
}

impl JobState {
    fn of(job: &JobSpec, stored: &Stored, report: &ClusterReport) -> Self {
        let runner = match job.runner {
            Runner::EveryGateway => RunnerJson::EveryGateway,
            Runner::Lease(_) => RunnerJson::Lease,
            Runner::FirstGateway => RunnerJson::FirstGateway,
            Runner::Claim => RunnerJson::Claim,
        };
        let (state, gateways, cause) = match job.state(stored, report) {
            Status::Off => (StatusJson::Off, Vec::new(), None),
            Status::On => (StatusJson::On, job.gateways(stored, report), None),
            Status::Fails(cause) => (StatusJson::Fails, job.gateways(stored, report), Some(cause)),
        };

        Self { name: job.name.into(), runner, state, gateways, cause }
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct JobList<'a> {
    /// Push is listed from the first device on, and email from the first gateway with a mail server.
    #[serde(borrow)]
    pub jobs: Vec<JobJson<'a>>,
    /// Every job of the gateways, in one form.
    pub all_jobs: Vec<JobState>,
    /// Problems that an admin must fix, each with its remedy.
    pub warnings: Vec<&'a str>,
}

impl<'a> JobList<'a> {
    pub fn new(specs: &[JobSpec], stored: &'a Stored, warnings: Vec<&'a str>, report: &ClusterReport) -> Self {
        let Stored { jobs, chores, .. } = stored;
        let live = live_processes(report);
        let trouble = |LastError { at, host, cause }: &'a LastError| TroubleJson { at: Instant(*at), host, cause };
        let job = |(name, Job { lease, progress }): (&JobName, &'a Job)| JobJson {
            name: name.as_str(),
            gateway: lease.as_ref().map(|lease| lease.holder.as_str()),
            runs: lease.as_ref().is_some_and(|lease| live.contains(lease.holder.as_str())),
            retrying: progress.retrying,
            trouble: progress.trouble.as_ref().map(trouble),
        };

        let chores = chores.summary(&live).into_iter().map(|(name, process, fault)| JobJson {
            name,
            gateway: Some(process),
            runs: live.contains(process),
            retrying: 0,
            trouble: fault.map(trouble),
        });

        // Programs know only these names in `jobs`.
        let is_listed = |&(&name, _): &(&JobName, &Job)| {
            let spec = specs.iter().find(|spec| spec.runner == Runner::Lease(name));
            matches!(name, JobName::Push | JobName::Mail | JobName::Apps)
                && spec.is_some_and(|spec| (spec.status)(stored, report) != Status::Off)
        };

        let all_jobs = specs.iter().map(|job| JobState::of(job, stored, report)).collect();
        Self { jobs: jobs.iter().filter(is_listed).map(job).chain(chores).collect(), all_jobs, warnings }
    }
}

pub async fn warnings(service: &ClientService) -> Result<Vec<&'static str>, ServiceError> {
    Ok(Vec::from_iter(service.is_webhook_account_taken().await?.then_some(WEBHOOK_ACCOUNT_TAKEN)))
}

impl Endpoint for ListJobs {
    const SPEC: Spec = Spec::new("jobs", Method::GET, "/v1/jobs", Rights::Admin);
    type Body = ();
    type Answer<'a> = JobList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.read(ReadJobs).await?; // Only admins may read them.
        let service = &context.api.service;
        let specs = Vec::from_iter(context.api.watched.findings().jobs.iter().map(|(spec, _)| *spec));

        Reply::of(&JobList::new(
            &specs,
            &Stored::read(service).await?,
            warnings(service).await?,
            &*service.recent_cluster().await,
        ))
    }
}
