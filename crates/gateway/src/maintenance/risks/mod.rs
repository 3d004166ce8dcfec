//! The one list of risks. A problem is broken now, and a risk will hurt on a bad day.
//!
//! `causes` derives each risk from the present state. A trial has no risks.
//!
//! Not here: the messages about risks, and their acceptance (`findings`).

mod causes;
mod leavers;
mod of_old_data;
mod restored;
mod single_sign_on;

use super::Stored;
use super::file_limits::{FileLimits, OwnFileLimits};
use super::findings::record::OldRisks;
use super::findings::{Finding, Severity};
use crate::error::ServiceError;
use crate::service::ClientService;
use crate::service::metadata::ClusterMetadata;
use lockstep_actors::old_data::OldData;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{LooseTokens, MetadataName, Pause, ReadFileBytes, ReadLooseTokens, UserName};
use lockstep_protocol::ids::Timestamp;
use lockstep_repository::PublicKey;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::Duration;
use utoipa::ToSchema;

/// An operator who sets a server up needs no message about the steps that come next.
pub const GRACE: Duration = Duration::from_secs(600);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Risk {
    /// It stays the same while the risk lasts.
    pub id: String,
    /// One sentence, without its full stop.
    pub cause: String,
    /// A command stands between backticks.
    pub remedy: String,
    /// The admin who has accepted it.
    pub accepted_by: Option<String>,
}

/// The cluster's last restore or recovery.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Restore {
    /// The time of its backup, or of the recovery.
    pub backup: Timestamp,
    pub at: Timestamp,
    pub is_recovery: bool,
}

/// The ids of the risks that follow from a restore. Their acceptance holds only for one restore.
pub const OF_RESTORE: [&str; 2] = [RESTORED, FORMER_CLUSTER];
const RESTORED: &str = "restored";
const FORMER_CLUSTER: &str = "former_cluster";

impl Restore {
    pub fn new(backup: Timestamp) -> Self {
        Self { backup, at: now(), is_recovery: false }
    }
}

/// The facts that the rules need, and that nothing else in the cluster remembers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RiskFacts {
    /// Whether other machines could ever reach a gateway. Until then, the cluster is a trial.
    pub is_in_use: bool,
    /// The risks that the admins knew of in cluster version 13.
    pub known: OldRisks,
    /// The destination of the backups, for each gateway that has it on its own disk.
    pub own_disks: BTreeMap<String, String>,
    /// When a recovery key has last opened a backup, with its public half.
    pub key_test: Option<(PublicKey, Timestamp)>,
    pub restore: Option<Restore>,
}

impl ClusterMetadata for RiskFacts {
    const NAME: MetadataName = MetadataName::Risks;
}

/// The facts on which the risks depend, beside [`Stored`] and the record.
#[derive(Default)]
pub struct Survey {
    admins: Vec<UserName>,
    file_bytes: u64,
    limits: FileLimits,
    loose_tokens: LooseTokens,
    /// Each with the title of its machine.
    old_data: Vec<(String, OldData)>,
    /// If one of the last views came from a restore or a recovery.
    restore: Option<Restore>,
    pauses: Vec<Pause>,
}

impl Survey {
    /// It reads all accounts and tokens, so nothing should poll it each second.
    pub async fn read(service: &ClientService, stored: &Stored, own: OwnFileLimits) -> Result<Self, ServiceError> {
        let (admins, file_bytes, loose_tokens, pauses) = tokio::try_join!(
            service.admins(),
            service.read_as_operator(ReadFileBytes),
            service.read_as_operator(ReadLooseTokens),
            service.pauses(),
        )?;
        let report = service.recent_cluster().await;

        Ok(Self {
            admins,
            file_bytes,
            limits: own.over(stored.settings.files),
            loose_tokens,
            old_data: of_old_data::on_machines(&report, stored),
            restore: of_old_data::last_restore(&report),
            pauses,
        })
    }

    /// Stores the last restore, which the reports show only for a while.
    pub fn add_to(&self, record: &mut RiskFacts) {
        if self.has_new_restore(record) {
            record.restore.clone_from(&self.restore);
        }
    }

    pub fn has_new_restore(&self, record: &RiskFacts) -> bool {
        self.restore.as_ref().is_some_and(|new| record.restore.as_ref().is_none_or(|known| known.backup != new.backup))
    }

    /// The messages about them wait for the first admin.
    pub fn findings(&self, stored: &Stored, record: &RiskFacts) -> Vec<Finding> {
        let grace = (!self.admins.is_empty()).then_some(GRACE);
        let finding = |Risk { id, cause, remedy, .. }| Finding { id, severity: Severity::Risk, grace, cause, remedy };
        self.risks(stored, record).into_iter().map(finding).collect()
    }

    /// The gravest first.
    fn risks(&self, stored: &Stored, record: &RiskFacts) -> Vec<Risk> {
        let facts = causes::Facts { stored, record, survey: self, now: now() };

        let mut all = causes::all(&facts);
        for risk in &mut all {
            risk.accepted_by = stored.findings.accepted_by(&risk.id).map(ToString::to_string);
        }
        all
    }
}

pub async fn read(service: &ClientService, stored: &Stored, own: OwnFileLimits) -> Result<Vec<Risk>, ServiceError> {
    let record: RiskFacts = service.read_metadata().await?;
    if !record.is_in_use || stored.is_rehearsal {
        return Ok(Vec::new());
    }

    Ok(Survey::read(service, stored, own).await?.risks(stored, &record))
}

/// Whether both paths exist, and would be lost with the same disk. A network share can hang.
pub fn is_same_disk(one: &Path, other: &Path) -> bool {
    matches!((one.metadata(), other.metadata()), (Ok(one), Ok(other)) if one.dev() == other.dev())
}
