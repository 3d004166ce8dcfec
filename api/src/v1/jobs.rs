//! Shows admins the state of the outgoing work.

use crate::call::{Answered, Call, Context, Reply, Rights, Spec, parameters};
use crate::json::Instant;
use actix_web::http::Method;
use lockstep_protocol::operation::{Job, JobName, ReadJobs, Trouble};
use serde::Serialize;
use std::collections::BTreeMap;
use utoipa::ToSchema;

parameters! {
    /// Shows which gateway sends pushes and mails, which renews the certificate, and what fails.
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
    /// `push`, `mail`, `certificate` or `apps`. The `host` in a trouble of `apps` is the app's name.
    name: &'static str,
    /// The gateway that took the job's lease last.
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
}

impl<'a> From<&'a BTreeMap<JobName, Job>> for JobList<'a> {
    fn from(all: &'a BTreeMap<JobName, Job>) -> Self {
        let trouble = |Trouble { at, host, cause }: &'a Trouble| TroubleJson { at: Instant(*at), host, cause };
        let job = |(name, Job { lease, progress }): (&JobName, &'a Job)| JobJson {
            name: name.as_str(),
            gateway: lease.as_ref().map(|lease| lease.holder.as_str()),
            retrying: progress.retrying,
            trouble: progress.trouble.as_ref().map(trouble),
        };
        Self { jobs: all.iter().map(job).collect() }
    }
}

impl Call for ListJobs {
    const SPEC: Spec = Spec::new("jobs", Method::GET, "/v1/jobs", Rights::Admin);
    type Body = ();
    type Answer<'a> = JobList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&JobList::from(&context.read(ReadJobs).await?))
    }
}
