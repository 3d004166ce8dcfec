//! The list of all jobs.

use crate::cli::make_backup;
use crate::gateway::GatewayPlan;
use actix_web::web;
use lockstep_alerts::jobs::steps::StepsJob;
use lockstep_alerts::jobs::watch::WatchJob;
use lockstep_alerts::rings::RingsJob;
use lockstep_chat::Label;
use lockstep_gateway::job::{Job, JobSpec, drive};
use lockstep_gateway::maintenance::contacts::Contacts;
use lockstep_gateway::state::ClientApi;
use lockstep_jobs::access_record::AccessRecordJob;
use lockstep_jobs::backup::BackupJob;
use lockstep_jobs::bucket::BucketJob;
use lockstep_jobs::certificate::CertificateJob;
use lockstep_jobs::devices::DevicesJob;
use lockstep_jobs::dns::DnsJob;
use lockstep_jobs::ldap::LdapJob;
use lockstep_jobs::mail::MailJob;
use lockstep_jobs::ping::PingJob;
use lockstep_jobs::posts::PostsJob;
use lockstep_jobs::problems::ProblemsJob;
use lockstep_jobs::proxy::ProxyJob;
use lockstep_jobs::push::PushJob;
use lockstep_jobs::retention::RetentionJob;
use lockstep_jobs::risks::RisksJob;
use lockstep_jobs::settings::SettingsJob;
use lockstep_jobs::single_sign_on::SingleSignOnJob;
use lockstep_jobs::timers::TimersJob;
use lockstep_net::acceptor::tls::Tls;
use lockstep_net::forms::public_name;
use lockstep_slack::apps::AppsJob;
use std::rc::Rc;
use std::sync::Arc;

fn all() -> Vec<Listed> {
    vec![
        listed(|_| Some(AccessRecordJob::default())),
        listed(|_| Some(StepsJob::default())),
        listed(|_| Some(AppsJob)),
        listed(backup),
        listed(|host| Some(BucketJob::new(&host.api.service))),
        listed(certificate),
        listed(|_| Some(DevicesJob)),
        listed(|host| host.plan.team_name.clone().map(DnsJob)),
        listed(|_| Some(LdapJob::default())),
        listed(|_| Some(MailJob::default())),
        listed(|_| Some(WatchJob::default())),
        listed(|_| Some(PingJob::default())),
        listed(|_| Some(PostsJob)),
        listed(problems),
        listed(|host| Some(RisksJob { settings_file: host.plan.settings_file.clone() })),
        listed(|host| host.api.outgoing.policy.proxy().map(ProxyJob::new)),
        listed(|_| Some(PushJob)),
        listed(|_| Some(RetentionJob::default())),
        listed(|_| Some(RingsJob)),
        listed(|_| Some(SettingsJob)),
        listed(|_| Some(SingleSignOnJob)),
        listed(|_| Some(TimersJob::default())),
    ]
}

/// The gateway that runs the jobs.
pub(crate) struct Host {
    pub api: web::Data<ClientApi>,
    pub name: Label,
    pub plan: GatewayPlan,
    pub tls: Option<Arc<Tls>>,
}

struct Listed {
    spec: JobSpec,
    start: Box<dyn Fn(Rc<Host>)>,
}

/// `new` returns `None` if this gateway's own settings rule the job out.
fn listed<J: Job>(new: fn(&Host) -> Option<J>) -> Listed {
    let start = move |host: Rc<Host>| {
        let api = host.api.clone();
        let name = host.name.clone();
        actix_rt::spawn(drive(move || new(&host), api, name));
    };
    Listed { spec: JobSpec::of::<J>(), start: Box::new(start) }
}

pub fn specs() -> Vec<JobSpec> {
    all().iter().map(|job| job.spec).collect()
}

/// Needs an actix thread.
pub(crate) fn start(host: Host) {
    let host = Rc::new(host);
    for job in all() {
        (job.start)(host.clone());
    }
}

fn backup(Host { plan, .. }: &Host) -> Option<BackupJob> {
    let file = plan.settings_file.clone();
    Some(BackupJob::new(plan.name.clone(), Arc::new(move |attempt| make_backup(attempt, &file))))
}

fn certificate(Host { plan, tls, .. }: &Host) -> Option<CertificateJob> {
    let folder = plan.folder.clone();
    let keep_copy = move |pem: &str| {
        if let Some(folder) = &folder
            && let Err(failure) = folder.keep_certificate(pem)
        {
            log::warn!("certificate: no copy is kept for a start without a quorum: {failure}");
        }
    };

    Some(CertificateJob {
        gateway: plan.name.clone(),
        wanted: plan.acme.clone()?.0,
        machine_host: plan.machine_url.as_deref().and_then(public_name),
        former_hosts: plan.former_hosts.clone(),
        tls: tls.clone()?,
        keep_copy: Box::new(keep_copy),
    })
}

fn problems(Host { api, plan, .. }: &Host) -> Option<ProblemsJob> {
    let folder = plan.folder.clone();
    let keep = move |contacts: &Contacts| {
        if let Some(folder) = &folder
            && let Err(failure) = folder.keep_contacts(contacts)
        {
            log::warn!("the admins' addresses are not kept for a start without a quorum: {failure}");
        }
    };

    Some(ProblemsJob::new(api, &plan.name, Box::new(keep)))
}
