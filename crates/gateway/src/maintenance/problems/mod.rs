//! The one list of problems. `lockstep status`, the web app, the metrics and the admin notifications all show it.
//!
//! `of_machines` needs only the reports of the nodes, so it works without a quorum. `of_services` reads the cluster metadata.

mod of_jobs;
mod of_machines;
mod of_services;
mod of_uploads;

pub use of_machines::{disks, slowness_remedy};

use super::Stored;
use super::machines;
use crate::service::files::Shortage;
use lockstep_actors::gateway::ClusterReport;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::time::Duration;
use utoipa::ToSchema;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = ProblemKind)]
pub enum Kind {
    NoQuorum,
    Down,
    Slow,
    Disk,
    Files,
    Bucket,
    Backup,
    NoBackup,
    Certificate,
    Mail,
    Bug,
    Directory,
    App,
    Dns,
    Job,
    Upgrade,
    Settings,
    Unanswered,
    OnCall,
    LostWrites,
    Rotation,
}

impl Kind {
    /// In the order of the variants.
    pub const NAMES: &[&str] = &[
        "no_quorum",
        "down",
        "slow",
        "disk",
        "files",
        "bucket",
        "backup",
        "no_backup",
        "certificate",
        "mail",
        "bug",
        "directory",
        "app",
        "dns",
        "job",
        "upgrade",
        "settings",
        "unanswered",
        "on_call",
        "lost_writes",
        "rotation",
    ];

    /// Whether the problem with this id is of this kind.
    pub fn has(self, id: &str) -> bool {
        id.split(' ').next() == Some(Self::NAMES[self as usize])
    }

    /// How long a problem must have lasted before the admins hear of it. `None` if they only see it.
    pub fn grace(self) -> Option<Duration> {
        let seconds = match self {
            Self::Unanswered | Self::LostWrites => 0,
            Self::Down | Self::Slow | Self::Disk | Self::Files | Self::Backup | Self::Certificate | Self::Bug => 20,
            Self::NoQuorum | Self::Bucket | Self::Mail => 50,
            Self::Directory | Self::App | Self::Dns | Self::Job | Self::OnCall | Self::Rotation => 600,
            Self::Upgrade | Self::NoBackup => 6 * 3_600,
            Self::Settings => return None,
        };
        Some(Duration::from_secs(seconds))
    }
}

/// Something that an operator must mend.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ClusterProblem)]
pub struct Problem {
    /// It stays the same while the problem lasts.
    pub id: String,
    #[serde(deserialize_with = "kind_or_job")]
    pub kind: Kind,
    /// The `host` of the machine that has the problem.
    pub machine: Option<String>,
    /// One or more sentences, without the last full stop.
    pub cause: String,
    pub remedy: String,
}

/// `lockstep status` must also show a problem of a kind that a later release has added.
fn kind_or_job<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Kind, D::Error> {
    Ok(Kind::deserialize(serde_json::Value::deserialize(deserializer)?).unwrap_or(Kind::Job))
}

impl Problem {
    /// `subject` tells the problems of one kind apart.
    pub fn new(kind: Kind, subject: &str, cause: impl Into<String>, remedy: impl Into<String>) -> Self {
        let id = format!("{} {subject}", Kind::NAMES[kind as usize]).trim_end().to_owned();
        Self { id, kind, machine: None, cause: cause.into(), remedy: remedy.into() }
    }

    fn at(self, machine: &machines::Machine<'_>) -> Self {
        Self { machine: Some(machine.host.clone()), ..self }
    }
}

/// The problems that need no quorum.
pub fn of_report(report: &ClusterReport, dns: Option<String>, now: Timestamp) -> Vec<Problem> {
    all(report, None, dns, now, |_, _| Vec::new())
}

/// The gravest first. `dns` is the finding of `dns::TeamName`, and `of_on_call` is `lockstep_alerts::problems::all`.
pub fn all(
    report: &ClusterReport,
    stored: Option<&Stored>,
    dns: Option<String>,
    now: Timestamp,
    of_on_call: fn(&Stored, Timestamp) -> Vec<Problem>,
) -> Vec<Problem> {
    let machines = machines::all(report, &stored.map(|stored| stored.findings.names.clone()).unwrap_or_default());
    let shortage = stored.and_then(|stored| of_uploads::shortage(&stored.settings, now));
    let mut all = of_machines::all(report, &machines);
    all.extend(disks(report, &machines, shortage == Some(Shortage::Disk)).map(|(_, problem)| problem));
    all.extend((shortage == Some(Shortage::Limit)).then(of_uploads::limit_reached));
    all.extend(stored.into_iter().flat_map(|stored| of_machines::rotation(report, &machines, &stored.rotation, now)));
    all.extend(of_machines::certificates(report, stored.map(|stored| &stored.chores), now));
    all.extend(
        stored
            .filter(|stored| !stored.is_rehearsal)
            .into_iter()
            .flat_map(|stored| of_services::all(report, stored, now)),
    );
    if let Some((cause, remedy)) = dns.as_deref().map(|text| text.rsplit_once(". ").unwrap_or((text, "Check the DNS")))
    {
        all.push(Problem::new(Kind::Dns, "", cause, remedy));
    }
    if let Some(stored) = stored.filter(|stored| !stored.is_rehearsal) {
        all.extend(of_on_call(stored, now));
        of_jobs::add(&mut all, &stored.job_failures, &machines::live_gateways(report));
    }
    all.sort_by_key(|problem| problem.kind as usize);
    all
}

#[cfg(test)]
mod tests;
