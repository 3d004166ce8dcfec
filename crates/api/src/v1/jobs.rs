//! Shows admins the state of the outgoing work.

use crate::call::{Answered, Call, Context, Reply, Rights, Spec, parameters};
use crate::error::{Failure, WEBHOOK_ACCOUNT_TAKEN};
use crate::jobs::chores::Chores;
use crate::json::Instant;
use crate::service::ClientService;
use actix_web::http::Method;
use lockstep_chat::{Job, JobName, ReadJobs, Trouble};
use serde::Serialize;
use std::collections::BTreeMap;
use utoipa::ToSchema;

parameters! {
    /// Shows which gateway sends pushes and mails, and what fails. Also shows the certificate and the nightly backups.
    pub(super) struct ListJobs {}
}

#[derive(Serialize, ToSchema)]
#[schema(as = Trouble)]
struct TroubleJson<'a> {
    at: Instant,
    host: &'a str,
    cause: &'a str,
}

#[derive(Serialize, ToSchema)]
#[schema(as = Job)]
struct JobJson<'a> {
    /// `push`, `mail`, `apps`, `certificate` or `backup`. The last two are listed for each process at which they fail.
    /// The `host` in a trouble of `apps` is the app's name.
    name: &'a str,
    /// The gateway that took the job's lease last, or the process that does the work.
    gateway: Option<&'a str>,
    /// The receivers whose delivery has failed, and will be tried again.
    retrying: u32,
    /// The last failure, while receivers wait for a retry or its server has taken no delivery since.
    trouble: Option<TroubleJson<'a>>,
}

#[derive(Serialize, ToSchema)]
pub struct JobList<'a> {
    /// Push is listed from the first device on, and mail from the first gateway with `mail.host`.
    jobs: Vec<JobJson<'a>>,
    /// Problems that an admin must mend, each with its remedy.
    warnings: Vec<&'a str>,
}

impl<'a> JobList<'a> {
    pub fn new(all: &'a BTreeMap<JobName, Job>, chores: &'a Chores, warnings: Vec<&'a str>) -> Self {
        let trouble = |Trouble { at, host, cause }: &'a Trouble| TroubleJson { at: Instant(*at), host, cause };
        let job = |(name, Job { lease, progress }): (&JobName, &'a Job)| JobJson {
            name: name.as_str(),
            gateway: lease.as_ref().map(|lease| lease.holder.as_str()),
            retrying: progress.retrying,
            trouble: progress.trouble.as_ref().map(trouble),
        };
        let chores = chores.summary().map(|(name, process, fault)| JobJson {
            name,
            gateway: Some(process),
            retrying: 0,
            trouble: fault.map(trouble),
        });
        Self { jobs: all.iter().map(job).chain(chores).collect(), warnings }
    }
}

pub async fn warnings(service: &ClientService) -> Result<Vec<&'static str>, Failure> {
    Ok(Vec::from_iter(service.is_webhook_account_taken().await?.then_some(WEBHOOK_ACCOUNT_TAKEN)))
}

impl Call for ListJobs {
    const SPEC: Spec = Spec::new("jobs", Method::GET, "/v1/jobs", Rights::Admin);
    type Body = ();
    type Answer<'a> = JobList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let jobs = context.read(ReadJobs).await?;
        let service = &context.api.service;
        Reply::of(&JobList::new(&jobs, &service.read_vault().await?, warnings(service).await?))
    }
}
