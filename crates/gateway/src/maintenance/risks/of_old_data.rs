//! The risks of earlier copies of the data, which no deletion and no erasure reaches.

use super::causes::{Facts, follows_restore, minute, risk};
use super::{FORMER_CLUSTER, Restore, Risk};
use crate::maintenance::{Stored, machines};
use lockstep_actors::gateway::ClusterReport;
use lockstep_actors::old_data::{OldData, OldKind};
use lockstep_protocol::change::{Change, Reason};
use std::collections::BTreeMap;

/// A salvage is a problem instead, and expires.
pub(super) fn on_machines(report: &ClusterReport, stored: &Stored) -> Vec<(String, OldData)> {
    let mut all = Vec::new();
    for machine in machines::all(report, &stored.findings.names) {
        let replaced = machine.old_data().filter(|old| old.kind == OldKind::Replaced);
        all.extend(replaced.map(|old| (machine.title(), old.clone())));
    }
    all
}

pub(super) fn last_restore(report: &ClusterReport) -> Option<Restore> {
    let mut all = BTreeMap::new();
    for Change { cause, .. } in report.reports().flat_map(|node| &node.changes) {
        for reason in &cause.reasons {
            if let Reason::Restored { backup, made } = reason {
                all.insert(*made, Restore::new(*backup));
            } else if let Reason::Recovered { made, .. } = reason {
                all.insert(*made, Restore { is_recovery: true, ..Restore::new(cause.at) });
            }
        }
    }
    all.into_values().next_back()
}

fn id(kind: &str, place: &str) -> String {
    format!("{kind}-{:.12}", blake3::hash(place.as_bytes()).to_hex())
}

pub(super) fn all(facts: &Facts<'_>) -> Vec<Risk> {
    let mut all = Vec::new();
    for (machine, OldData { path, since, .. }) in &facts.survey.old_data {
        let cause =
            format!("A folder on {machine} keeps all private data from before the restore of {}", minute(*since));
        let remedy = format!("When nobody needs them, run `sudo rm -r {path:?}` there");
        all.push(risk(&id("old_data", path), &cause, &remedy));
    }

    for location in &facts.stored.bucket.former {
        let cause = format!("The former folder {location} of the bucket may keep deleted files");
        let remedy = format!("Delete it, and run `lockstep set bucket --forget {location}`");
        all.push(risk(&id("former_bucket", location), &cause, &remedy));
    }

    all.extend(former_cluster(facts));
    all
}

/// The former cluster may still run, so no job deletes its objects.
fn former_cluster(facts: &Facts<'_>) -> Option<Risk> {
    let has_places = facts.stored.settings.backups.is_some() || facts.stored.bucket.settings.is_some();
    let cause = "The backups and bucket files from before the restore never expire, and keep deleted data";
    let remedy = "`lockstep erase --delete-earlier-backups` names them. Delete them when nobody needs them, and accept this risk";
    let is_new_cluster = facts.record.restore.as_ref().is_some_and(|restore| !restore.is_recovery);
    (has_places && is_new_cluster && follows_restore(facts, FORMER_CLUSTER))
        .then(|| risk(FORMER_CLUSTER, cause, remedy))
}

#[cfg(test)]
mod tests {
    use super::super::{RiskFacts, Survey};
    use super::*;
    use crate::maintenance::settings::BackupPlan;
    use lockstep_protocol::ids::Timestamp;
    use lockstep_repository::{BackupLocation, RecoveryKey};

    fn ids(stored: &Stored, restore: Option<Restore>) -> Vec<String> {
        let record = RiskFacts { restore, ..RiskFacts::default() };
        let facts = Facts { stored, record: &record, survey: &Survey::default(), now: Timestamp(0) };
        all(&facts).into_iter().map(|risk| risk.id).collect()
    }

    #[test]
    fn a_former_folder_of_the_bucket_is_a_risk() {
        let mut stored = Stored::default();
        stored.bucket.former.insert("files/old".into());

        assert_eq!(ids(&stored, None), [id("former_bucket", "files/old")]);
    }

    #[test]
    fn the_backups_from_before_a_restore_are_a_risk_but_not_those_from_before_a_recovery() {
        let restore = Restore::new(Timestamp(0));
        let mut stored = Stored::default();
        assert_eq!(ids(&stored, Some(restore.clone())), [""; 0], "no backups");

        let key = RecoveryKey::generate().public();
        stored.settings.backups =
            Some(BackupPlan { place: BackupLocation::Folder("/vault".into()), key, hour: 3, months: 1 });
        assert_eq!(ids(&stored, Some(restore.clone())), [FORMER_CLUSTER]);
        assert_eq!(ids(&stored, Some(Restore { is_recovery: true, ..restore })), [""; 0]);
    }
}
