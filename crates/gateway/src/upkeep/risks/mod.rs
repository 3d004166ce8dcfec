//! The one list of risks. A problem is broken now, and a risk will hurt on a bad day.
//!
//! `causes` derives each risk from the present state. The vault keeps what the admins know of a risk, and forgets it when
//! the cause is gone. So a risk that returns is told again, and is not accepted. A trial has no risks.

mod causes;
mod of_old_data;
mod of_people;

use super::bulletins::Bulletin;
use super::file_limits::{FileLimits, OwnFileLimits};
use super::{Stored, machines};
use crate::error::ServiceError;
use crate::service::ClientService;
use crate::service::vault::Vaulted;
use lockstep_actors::old_data::OldData;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{LooseTokens, ReadFileBytes, ReadLooseTokens, ReadWithheld, UserName, VaultName, WithheldAccess};
use lockstep_parse::instants::HOUR_US;
use lockstep_protocol::ids::Timestamp;
use lockstep_repository::PublicKey;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use utoipa::ToSchema;

/// An operator who sets a server up needs no message about the steps that come next.
const GRACE_US: u64 = HOUR_US / 6;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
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

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownRisk {
    pub since: Timestamp,
    pub is_told: bool,
    accepted_by: Option<UserName>,
}

/// The cluster's last restore or recovery.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Restore {
    /// The time of its backup, or of the recovery.
    pub backup: Timestamp,
    pub at: Timestamp,
    pub is_recovery: bool,
}

/// The ids of the risks that follow from a restore.
const RESTORED: &str = "restored";
const FORMER_CLUSTER: &str = "former_cluster";

impl Restore {
    pub fn new(backup: Timestamp) -> Self {
        Self { backup, at: now(), is_recovery: false }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RiskRecord {
    /// Whether other machines could ever reach a gateway. Until then, the cluster is a trial.
    pub is_in_use: bool,
    pub known: BTreeMap<String, KnownRisk>,
    /// The place of the backups, for each gateway that has it on its own disk.
    pub own_disks: BTreeMap<String, String>,
    /// When a recovery key has last opened a backup, with its public half.
    pub key_test: Option<(PublicKey, Timestamp)>,
    /// The `sessions.lifetime_hours` of each live gateway.
    pub session_hours: BTreeMap<String, u64>,
    pub restore: Option<Restore>,
}

impl Vaulted for RiskRecord {
    const NAME: VaultName = VaultName::Risks;
}

impl RiskRecord {
    fn entry(&mut self, id: &str, now: Timestamp) -> &mut KnownRisk {
        self.known.entry(id.to_owned()).or_insert(KnownRisk { since: now, is_told: false, accepted_by: None })
    }

    /// Takes the present risks, and returns the messages that are due, each with the id of its risk.
    pub fn follow(&mut self, risks: &[Risk], now: Timestamp) -> Vec<(String, Bulletin)> {
        self.known.retain(|id, _| risks.iter().any(|risk| risk.id == *id));

        let mut due = Vec::new();
        for Risk { id, cause, remedy, .. } in risks {
            let known = self.entry(id, now);
            if !known.is_told && now.0.saturating_sub(known.since.0) >= GRACE_US {
                due.push((id.clone(), Bulletin::new((known.since, id), "Risk", &format!("{cause}.\n{remedy}."))));
            }
        }
        due
    }

    /// An acceptance holds only for one restore.
    fn set_restore(&mut self, restore: Restore) {
        self.restore = Some(restore);
        self.known.retain(|id, _| id != RESTORED && id != FORMER_CLUSTER);
    }

    pub fn set_told(&mut self, id: &str) {
        if let Some(known) = self.known.get_mut(id) {
            known.is_told = true;
        }
    }

    /// `None` takes an acceptance back.
    pub fn accept(&mut self, id: &str, by: Option<UserName>, now: Timestamp) {
        let known = self.entry(id, now);
        known.accepted_by = by;
        known.is_told = true;
    }
}

/// The facts on which the risks depend, beside [`Stored`] and the record.
#[derive(Default)]
pub struct Survey {
    pub admins: Vec<UserName>,
    file_bytes: u64,
    limits: FileLimits,
    loose_tokens: LooseTokens,
    withheld: Vec<WithheldAccess>,
    /// Each with the title of its machine.
    old_data: Vec<(String, OldData)>,
    /// If one of the last views came from a restore or a recovery.
    restore: Option<Restore>,
    live_gateways: BTreeSet<String>,
}

impl Survey {
    /// It reads all accounts and tokens, so nothing should poll it each second.
    pub async fn read(service: &ClientService, stored: &Stored, own: OwnFileLimits) -> Result<Self, ServiceError> {
        let (admins, file_bytes, loose_tokens, withheld) = tokio::try_join!(
            service.admins(),
            service.read_as_operator(ReadFileBytes),
            service.read_as_operator(ReadLooseTokens),
            service.read_as_operator(ReadWithheld),
        )?;
        let report = service.recent_cluster().await;

        Ok(Self {
            admins,
            file_bytes,
            limits: own.over(stored.settings.files),
            loose_tokens,
            withheld,
            old_data: of_old_data::on_machines(&report, stored),
            restore: of_old_data::last_restore(&report),
            live_gateways: machines::live_gateways(&report),
        })
    }

    /// Stores the facts that only this gateway has, or that the reports show only for a while.
    pub fn add_to(&self, record: &mut RiskRecord, gateway: &str, session_hours: u64) {
        record.session_hours.retain(|name, _| self.live_gateways.contains(name));
        record.session_hours.insert(gateway.to_owned(), session_hours);

        if let Some(restore) = &self.restore
            && record.restore.as_ref().is_none_or(|known| known.backup != restore.backup)
        {
            record.set_restore(restore.clone());
        }
    }

    /// The gravest first.
    pub fn risks(&self, stored: &Stored, record: &RiskRecord) -> Vec<Risk> {
        let facts = causes::Facts { stored, record, survey: self, now: now() };

        let mut all = causes::all(&facts);
        for risk in &mut all {
            risk.accepted_by =
                record.known.get(&risk.id).and_then(|known| Some(known.accepted_by.as_ref()?.to_string()));
        }
        all
    }
}

pub async fn read(service: &ClientService, stored: &Stored, own: OwnFileLimits) -> Result<Vec<Risk>, ServiceError> {
    let record: RiskRecord = service.read_vault().await?;
    if !record.is_in_use || stored.is_rehearsal {
        return Ok(Vec::new());
    }

    Ok(Survey::read(service, stored, own).await?.risks(stored, &record))
}

/// Whether both paths exist, and would be lost with the same disk. A share can hang.
pub fn is_same_disk(one: &Path, other: &Path) -> bool {
    matches!((one.metadata(), other.metadata()), (Ok(one), Ok(other)) if one.dev() == other.dev())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_risk_is_told_once_after_its_grace_and_again_only_if_it_returns() {
        let risks = [Risk { id: "no_mail".into(), cause: "Cause".into(), remedy: "Remedy".into(), accepted_by: None }];
        let after = |graces| Timestamp(graces * GRACE_US);
        let mut record = RiskRecord::default();
        assert_eq!(record.follow(&risks, after(0)), []);

        let first = record.follow(&risks, after(1));
        assert_eq!(first[0].1.text, "Cause.\nRemedy.");
        assert_eq!(record.follow(&risks, after(2)), first, "a repeat after a crash has the same id");

        record.set_told("no_mail");
        assert_eq!(record.follow(&risks, after(3)), []);

        record.accept("no_mail", UserName::new("ada").ok(), after(3));
        record.follow(&[], after(4));
        record.follow(&risks, after(5));
        assert_eq!(record.known["no_mail"].accepted_by, None);
        assert_ne!(record.follow(&risks, after(6))[0].1.id, first[0].1.id);
    }
}
