//! Shows admins the machines, the problems and the team's settings, and tests these settings. No endpoint changes them.

use actix_web::http::Method;
use lockstep_actors::gateway::{ClusterReport, NodeReport};
use lockstep_actors::wall_clock::now;
use lockstep_chat::ReadAccess;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Instant;
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::maintenance::file_limits::FileLimits;
use lockstep_gateway::maintenance::machines::{self, Machine, State};
use lockstep_gateway::maintenance::problems::{self, Problem};
use lockstep_gateway::maintenance::settings::{BackupPlan, TeamSettings};
use lockstep_gateway::maintenance::{Findings, Stored};
use lockstep_gateway::service::files::bucket::Phase;
use lockstep_protocol::ids::Timestamp;
use lockstep_repository::Made;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// A value is null if it was not measured, for example because the machine does not respond.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Machine)]
pub struct MachineJson {
    /// The host in the addresses of its processes. `lockstep remove --machine` takes it.
    pub host: String,
    pub name: String,
    /// `healthy`, `slow`, `set_aside`, `joining`, `drained` or `down`.
    #[schema(value_type = String)]
    pub state: State,
    pub nodes: Vec<u32>,
    pub gateways: Vec<String>,
    /// Whether it has the primary.
    pub leads: bool,
    /// Whether it has answered this request.
    pub is_here: bool,
    /// The people whose web app is connected to it.
    pub people: Option<u32>,
    /// The entries of the log that it has yet to apply.
    pub lag: Option<u64>,
    pub lacking_files: Option<u64>,
    /// The time that its last flushes took.
    pub flush_us: Option<u64>,
    /// The highest `flush_us` in each of the last 24 periods of 2 minutes, the oldest first. 0 if it was not measured.
    pub flush_history_us: Vec<u64>,
    pub running_s: Option<u64>,
    pub free_bytes: Option<u64>,
    pub disk_bytes: Option<u64>,
    pub files_bytes: Option<u64>,
    pub messages_bytes: Option<u64>,
}

impl MachineJson {
    /// `known_names` has the names by host, for the machines that do not respond.
    pub fn all(report: &ClusterReport, known_names: &BTreeMap<String, String>, findings: &Findings) -> Vec<Self> {
        machines::all(report, known_names).into_iter().map(|machine| Self::new(machine, report, findings)).collect()
    }

    fn new(machine: Machine<'_>, report: &ClusterReport, findings: &Findings) -> Self {
        let worst =
            |value: &dyn Fn(&NodeReport) -> Option<u64>| machine.reports.iter().filter_map(|own| value(own)).max();
        let applied =
            |own: &NodeReport| own.status.sync.iter().map(|sync| sync.index).fold(own.status.applied, Ord::max);
        let people = |name: &String| {
            let contacts = report.gateway_contacts().filter(|contact| contact.name == *name && !contact.is_overdue);
            contacts.min_by_key(|contact| contact.silent_ms)?.people
        };
        Self {
            state: machine.state(),
            leads: report.primary().is_some_and(|primary| machine.reports.iter().any(|own| own.me == primary.me)),
            is_here: machine.gateways.contains(&findings.gateway),
            people: machine.gateways.iter().filter_map(people).reduce(u32::saturating_add),
            lag: worst(&|own| Some(report.primary()?.status.applied.0.saturating_sub(applied(own).0))),
            lacking_files: worst(&|own| {
                own.maintenance.as_ref()?.backlog.as_ref().map(|all| all.lacking_files + all.lost_files)
            }),
            flush_us: machine.flush_us(),
            flush_history_us: findings.flushes.of(&machine.host, now()),
            running_s: worst(&|own| Some(own.maintenance.as_ref()?.process.as_ref()?.running_s)),
            free_bytes: worst(&|own| Some(own.disk?.free_bytes)),
            disk_bytes: worst(&|own| own.disk?.size_bytes),
            files_bytes: worst(&|own| Some(own.disk?.kinds?.files_bytes)),
            messages_bytes: worst(&|own| Some(own.disk?.kinds?.messages_bytes)),
            nodes: machine.nodes.iter().map(|id| id.0).collect(),
            gateways: machine.gateways,
            host: machine.host,
            name: machine.name,
        }
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Backup)]
pub struct MadeJson {
    pub at: Instant,
    /// With the files that it shares with other backups.
    pub bytes: u64,
    pub sent_bytes: u64,
    pub is_damaged: bool,
}

impl From<&Made> for MadeJson {
    fn from(made: &Made) -> Self {
        let at = Instant(Timestamp(made.at().as_microsecond().try_into().unwrap_or_default()));
        Self { at, bytes: made.bytes, sent_bytes: made.sent_bytes, is_damaged: made.is_damaged }
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = BackupSetting)]
pub struct BackupsJson {
    /// A folder or a bucket.
    pub place: String,
    /// In UTC.
    pub hour: u8,
    /// How many months keep a backup.
    pub months: u16,
    /// Whether a backup is being made, or was asked for.
    pub is_running: bool,
    /// The newest first.
    pub made: Vec<MadeJson>,
}

impl BackupsJson {
    fn new(plan: &BackupPlan, state: &Backups) -> Self {
        Self {
            place: plan.place.to_string(),
            hour: plan.hour,
            months: plan.months,
            is_running: state.claim.is_some() || (state.served < state.request && state.failure().is_none()),
            made: state.made(plan).iter().rev().map(MadeJson::from).collect(),
        }
    }
}

/// The values of `lockstep set`, without their secrets.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = TeamSettings)]
pub struct SettingsJson {
    pub mail_host: Option<String>,
    pub mail_from: Option<String>,
    pub backups: Option<BackupsJson>,
    /// The URL of the bucket for files.
    pub bucket: Option<String>,
    /// Whether the files are being moved back from the bucket.
    pub is_leaving_bucket: bool,
    pub ping_host: Option<String>,
    pub allowed_hosts: Vec<String>,
    /// A value in a machine's own configuration file takes precedence on that machine.
    pub files: FileLimits,
}

impl SettingsJson {
    pub fn new(Stored { settings, backups, bucket, .. }: &Stored) -> Self {
        Self {
            bucket: bucket.settings.as_ref().map(|settings| settings.address.to_string()),
            is_leaving_bucket: bucket.phase != Phase::Filling,
            mail_host: settings.mail.as_ref().map(|server| server.host.clone()),
            mail_from: settings.mail.as_ref().map(|server| server.from.clone()),
            backups: settings.backups.as_ref().map(|plan| BackupsJson::new(plan, backups)),
            ping_host: settings
                .ping
                .as_ref()
                .and_then(|ping| Some(url::Url::parse(&ping.0).ok()?.host_str()?.to_owned())),
            allowed_hosts: settings.allowed_hosts.clone(),
            files: settings.files,
        }
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct MachineList {
    pub machines: Vec<MachineJson>,
    /// The most serious first.
    pub problems: Vec<Problem>,
    pub settings: SettingsJson,
    /// Of any kind, also into a single file.
    pub last_backup_at: Option<Instant>,
}

impl MachineList {
    pub fn new(report: &ClusterReport, stored: &Stored, findings: &Findings) -> Self {
        Self {
            machines: MachineJson::all(report, &stored.findings.names, findings),
            problems: problems::all(report, Some(stored), findings.dns.clone(), now(), lockstep_alerts::problems::all),
            settings: SettingsJson::new(stored),
            last_backup_at: stored.last_backup_at(report).map(Instant),
        }
    }
}

parameters! {
    /// Shows the machines of the cluster, all problems with their remedies, and the settings of the team.
    pub(super) struct ListMachines {}
}

impl Endpoint for ListMachines {
    const SPEC: Spec = Spec::new("machines", Method::GET, "/v1/machines", Rights::Admin);
    type Body = ();
    type Answer<'a> = MachineList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;
        let api = context.api;
        let stored = Stored::read(&api.service).await?;
        let report = api.service.recent_cluster().await;
        let findings = api.watched.findings().clone();

        Reply::of(&MachineList::new(&report, &stored, &findings))
    }
}

parameters! {
    /// Starts a backup now, to the destination of `lockstep set backups`. `GET /v1/machines` shows the result.
    pub(super) struct RequestBackup {}
}

impl Endpoint for RequestBackup {
    const SPEC: Spec = Spec::new("request_backup", Method::POST, "/v1/backups", Rights::Admin);
    type Body = ();
    type Answer<'a> = SettingsJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;
        let service = &context.api.service;
        let settings: TeamSettings = service.read_metadata().await?;
        let request = |backups: &mut Backups| {
            if settings.backups.is_some() && backups.claim.is_none() {
                backups.request();
            }
        };
        service.change_metadata(request).await?;
        Reply::of(&SettingsJson::new(&Stored::read(service).await?))
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct MailTest {
    /// Null if the mail server has taken the email.
    fault: Option<String>,
    /// Null if the caller has no confirmed email address. Only the connection and the sign-in are tested then.
    sent_to: Option<String>,
}

parameters! {
    /// Sends a test email to the caller, through this gateway's mail server.
    pub(super) struct TestMail {}
}

impl Endpoint for TestMail {
    const SPEC: Spec = Spec::new("test_mail", Method::POST, "/v1/mail/test", Rights::Admin).errors(&[Code::MailOff]);
    type Body = ();
    type Answer<'a> = MailTest;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;
        let mailer = context.api.outgoing.mailer.borrow().clone().ok_or(ApiError::MailOff)?;
        let address = context.read(ReadAccess).await?.profile.and_then(|profile| profile.attributes.email);
        let sent_to = address.map(|address| address.to_string());
        let tested = lockstep_gateway::outgoing::mail::test(&mailer, sent_to.as_deref(), &context.api.url).await;
        Reply::of(&MailTest { fault: tested.err().map(|fault| fault.to_string()), sent_to })
    }
}
