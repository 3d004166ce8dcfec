//! Each gateway looks for problems. The live gateway with the first name notifies the admins of them, and of the risks.
//!
//! Two gateways may both think that they are first. That does no harm, because `maintenance::findings` decides in the cluster metadata.

pub mod admins;
mod deliveries;
pub mod outage;

use admins::Admins;
use deliveries::{Deliveries, Delivery};
use lockstep_actors::gateway::ClusterReport;
use lockstep_actors::wall_clock::now;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, Status};
use lockstep_gateway::maintenance::contacts::Contacts;
use lockstep_gateway::maintenance::findings::{Finding, KnownFindings, ROUND, Sightings};
use lockstep_gateway::maintenance::problems::{self, Kind, Problem};
use lockstep_gateway::maintenance::{Stored, machines};
use lockstep_gateway::state::ClientApi;
use outage::Outage;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};
use tokio::time::timeout;

const ADMINS_POLL: Duration = Duration::from_secs(60);

pub struct ProblemsJob {
    seen: Sightings,
    outage: Outage,
    /// Of the outbox in the cluster metadata.
    deliveries: Deliveries,
    contacts_at: Option<Instant>,
    keep: Box<dyn Fn(&Contacts)>,
}

impl Job for ProblemsJob {
    const NAME: &'static str = "problems";
    const RUNNER: Runner = Runner::EveryGateway;
    const SCHEDULE: Schedule = Schedule::AfterPause(ROUND);

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let api = context.api;
        let report = api.service.recent_cluster().await;
        let read = async { timeout(ROUND, Stored::read(&api.service)).await.ok()?.ok() };
        let stored = if report.primary().is_some() { read.await } else { None };
        let found = find(api, &report, stored.as_ref());

        if let Some(stored) = &stored {
            merge_job_failures(context, &report, stored).await;
        }

        // A gateway that has just started must not take the team for one without mail, and drop the waiting mails.
        if let Some(stored) = &stored
            && !api.outgoing.has_mail()
        {
            api.outgoing.follow_mail_server(stored.settings.mail.as_ref());
        }

        if stored.is_some() && self.contacts_at.is_none_or(|at| at.elapsed() >= ADMINS_POLL) {
            let kept = async { self.keep_contacts(api, &Admins::read(&api.service).await?).await };
            self.contacts_at = kept.await.ok().map(|()| Instant::now());
        }

        let is_first = machines::is_first_gateway(&report, context.gateway.as_str());
        let outages = Vec::from_iter(found.iter().filter(|problem| problem.kind == Kind::NoQuorum).cloned());
        let mailer = api.outgoing.mailer.borrow().clone();
        self.outage.add_round(&outages, mailer.as_deref()).await;

        if let Some(stored) = stored
            && outages.is_empty()
        {
            let (surveyed_at, risks) = api.watched.findings().risks.clone().unzip();
            self.seen.risks_surveyed_at = surveyed_at;
            self.seen.add_round(found.iter().map(Finding::from).chain(risks.unwrap_or_default()), Instant::now());
            if stored.has_accounts && is_first {
                self.notify_admins(api, &report, &stored).await?; // The outbox keeps what is not sent.
            }
        } else {
            // Without the cluster metadata, this round has not seen all problems, so it must not count as calm.
            self.seen.skip_round(Instant::now());
        }
        Ok(())
    }
}

/// Leaves out the jobs that are off, or that report a failure by themselves. After an error, the next round tries again.
async fn merge_job_failures(context: &JobContext<'_>, report: &ClusterReport, stored: &Stored) {
    let jobs = context.api.watched.findings().jobs.clone();
    let left_out = jobs.iter().filter(|(job, _)| (job.status)(stored, report) != Status::On);
    let left_out = Vec::from_iter(left_out.map(|(job, _)| job.name));

    let _ = timeout(
        ROUND,
        context.api.service.merge_job_failures(context.gateway.as_str(), &stored.job_failures, &left_out),
    )
    .await;
}

/// Also keeps the findings for this gateway's endpoints and metrics.
fn find(api: &ClientApi, report: &ClusterReport, stored: Option<&Stored>) -> Vec<Problem> {
    let dns = api.watched.findings().dns.clone();
    let found = problems::all(report, stored, dns, now(), lockstep_alerts::problems::all);
    let machines = machines::all(report, &BTreeMap::new());

    let mut findings = api.watched.findings();
    findings.problems = found.iter().map(|problem| problem.kind).collect();
    findings.flushes.add_round(&machines, now());
    found
}

impl ProblemsJob {
    /// `keep` gets the contacts after each change, for a start without a quorum.
    pub fn new(api: &ClientApi, gateway: &str, keep: Box<dyn Fn(&Contacts)>) -> Self {
        Self {
            seen: Sightings::new(Instant::now()),
            outage: Outage::new(&api.url, gateway),
            deliveries: Deliveries::default(),
            contacts_at: None,
            keep,
        }
    }

    async fn keep_contacts(&mut self, api: &ClientApi, admins: &Admins<'_>) -> Result<(), ServiceError> {
        let mail = api.outgoing.mailer.borrow().as_ref().map(|mailer| mailer.server().clone());
        let addresses = if mail.is_some() { admins.addresses().await? } else { Vec::new() };

        self.outage.addresses.clone_from(&addresses);
        (self.keep)(&Contacts { mail, addresses });
        Ok(())
    }

    async fn notify_admins(
        &mut self,
        api: &ClientApi,
        report: &ClusterReport,
        stored: &Stored,
    ) -> Result<(), ServiceError> {
        let machines = machines::all(report, &stored.findings.names);
        let named = machines.iter().filter(|machine| machines.len() > 1 && machine.name != machine.host);
        let decide = |findings: &mut KnownFindings| {
            findings.names = named.clone().map(|machine| (machine.host.clone(), machine.name.clone())).collect();
            findings.notify_changes(&stored.settings.changes, now());
            findings.update(&self.seen, now());
            findings.outbox.clone()
        };
        let outbox = api.service.change_findings(decide).await?;

        self.deliveries.follow(&outbox, Instant::now());
        if outbox.is_empty() { Ok(()) } else { self.deliver(api).await }
    }

    /// A notification stays in the outbox while it owes a mail, so that the mail outlasts this gateway.
    async fn deliver(&mut self, api: &ClientApi) -> Result<(), ServiceError> {
        let mut posted = Ok(());
        if self.outage.addresses.is_empty() || self.deliveries.all.iter().any(|delivery| !delivery.is_posted) {
            let admins = Admins::read(&api.service).await?;
            // The posts come first, because a mail server may hang.
            for delivery in self.deliveries.all.iter_mut().filter(|delivery| !delivery.is_posted) {
                let result = admins.post(&delivery.notification).await;
                delivery.is_posted = result.is_ok();
                posted = posted.and(result);
            }
            self.keep_contacts(api, &admins).await?; // The admins or the mail server may have changed just now.
        }

        // A full disk refuses the post. The mail is enough then.
        let is_delivered = |delivery: &Delivery| delivery.is_posted || delivery.is_mailed;
        let mailer = api.outgoing.mailer.borrow().clone();
        let finished = self.outage.mail(&mut self.deliveries, mailer.as_deref()).await;
        for delivery in finished {
            if is_delivered(delivery) {
                let remove =
                    |findings: &mut KnownFindings| findings.outbox.retain(|other| *other != delivery.notification);
                api.service.change_findings(remove).await?;
            }
        }

        if self.deliveries.all.iter().all(is_delivered) { Ok(()) } else { posted }
    }
}
