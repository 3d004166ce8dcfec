//! The state of the team's nightly backups, and the rule that lets one gateway at a time make them.
//!
//! A gateway claims a backup in the cluster metadata. The claim ends with a result, with its gateway, or after a long silence. A
//! gateway that has failed pauses, so the others get their turn.

use super::settings::BackupPlan;
use crate::service::metadata::ClusterMetadata;
use lockstep_chat::{AccessDigest, LastError, MetadataName};
use lockstep_parse::instants::{DAY_US, HOUR_US};
use lockstep_protocol::ids::{ClusterId, Timestamp};
use lockstep_repository::{Catalog, Made};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

const RETRY_US: u64 = HOUR_US / 6;
/// A working gateway renews its claim each minute.
const CLAIM_US: u64 = HOUR_US / 2;
const NIGHTS_KEPT: usize = 3;
/// A nightly backup may take some hours.
const OVERDUE_US: u64 = 36 * HOUR_US;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    pub gateway: String,
    /// Random. It tells two tries of one gateway apart.
    id: u64,
    request: u64,
    renewed_at: Timestamp,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Backups {
    /// The cluster and the destination of `catalog`. A restored cluster begins a series of its own.
    owner: (String, String),
    pub catalog: Catalog,
    pub claim: Option<Claim>,
    /// The gateways that have failed since the last success or request.
    pub failed_at: BTreeMap<String, Timestamp>,
    /// The last failure with its gateway. Only a success ends it, and not a try that is still running.
    pub problem: Option<(String, LastError)>,
    /// The number of the last request for an unscheduled backup, and of the last one that was served.
    pub request: u64,
    pub served: u64,
    /// The last request that wants all parts checked.
    pub full_check: u64,
    /// The last nights with a success, in days since 1970. If only one were kept, gateways whose clocks disagree on the
    /// night would make backups endlessly.
    nights: Vec<u64>,
    /// The files that the last backup lacks, because no replica had them.
    pub lost_files: u64,
    /// The time of the last backup of any kind, also into a single file.
    pub last_at: Option<Timestamp>,
    /// The last access record of the catalog's series.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub access: Option<RecordedAccess>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedAccess {
    pub at: Timestamp,
    pub digest: AccessDigest,
}

/// A repository counts time in seconds since 1970.
pub fn seconds(at: Timestamp) -> i64 {
    (at.0 / 1_000_000).cast_signed()
}

impl ClusterMetadata for Backups {
    const NAME: MetadataName = MetadataName::Backups;
}

fn night_of(plan: &BackupPlan, at: Timestamp) -> u64 {
    at.0.saturating_sub(u64::from(plan.hour) * HOUR_US) / DAY_US
}

fn owner(plan: &BackupPlan, cluster: ClusterId) -> (String, String) {
    (cluster.to_string(), plan.place.to_string())
}

impl Backups {
    /// The backups at the plan's destination, the oldest first.
    pub fn made(&self, plan: &BackupPlan) -> &[Made] {
        if self.owner.1 == plan.place.to_string() { &self.catalog.backups } else { &[] }
    }

    /// Whether this cluster has made a backup at the plan's destination. Only then does `catalog` have its own series.
    pub fn has_begun(&self, plan: &BackupPlan, cluster: ClusterId) -> bool {
        self.owner == owner(plan, cluster) && !self.catalog.backups.is_empty()
    }

    /// A restore uses only an access record that is newer than its backup.
    pub fn lacks_access_record(&self) -> bool {
        self.access.map(|recorded| recorded.at) < self.last_at
    }

    /// The time of the last backup, if the next one is overdue.
    pub fn overdue(&self, plan: &BackupPlan, now: Timestamp) -> Option<Timestamp> {
        let last_us = u64::try_from(self.made(plan).last()?.at().as_microsecond()).ok()?;
        (now.0.saturating_sub(last_us) > OVERDUE_US).then_some(Timestamp(last_us))
    }

    /// Asks for a backup now, also after a failure. Returns the number of the request.
    pub fn request(&mut self) -> u64 {
        self.failed_at.clear();
        self.request += 1;
        self.request
    }

    /// After a change of the settings, a running backup may go to the former destination, or have the former key.
    pub fn begin_again(&mut self) -> u64 {
        self.claim = None;
        self.request()
    }

    pub fn turn_off(&mut self) {
        self.begin_again();
        self.problem = None;
    }

    /// The destination of the last backups, also after they were turned off.
    pub fn last_place(&self) -> Option<&str> {
        (!self.owner.1.is_empty()).then_some(self.owner.1.as_str())
    }

    /// The next backup begins a new series.
    pub fn forget_place(&mut self) {
        self.owner = Default::default();
    }

    /// Drops the backups before `kept` from the catalog. Returns the request number of the backup that deletes them. A
    /// running backup loses its claim, or it would list them again.
    pub fn drop_before(&mut self, kept: &Made) -> Option<u64> {
        if self.catalog.drop_before(kept) { Some(self.begin_again()) } else { None }
    }

    /// Adds the backup from which this record was restored. A backup file has no `made`.
    pub fn restored(mut self, at: Timestamp, made: Option<Made>) -> Self {
        if let Some(made) = made {
            self.catalog.add_restored(made);
        }
        Self { claim: None, problem: None, failed_at: BTreeMap::new(), last_at: Some(at), ..self }
    }

    /// Whether this gateway should try a backup, unless another one does.
    pub fn is_due(&self, plan: &BackupPlan, cluster: ClusterId, gateway: &str, now: Timestamp) -> bool {
        let has_tonight = self.owner == owner(plan, cluster) && self.nights.contains(&night_of(plan, now));
        let is_owed = self.served < self.request || !has_tonight;
        is_owed && self.failed_at.get(gateway).is_none_or(|at| now.0.abs_diff(at.0) >= RETRY_US)
    }

    /// Returns whether the try with this random `id` has the claim now.
    pub fn claim(&mut self, (gateway, id): (&str, u64), live: &BTreeSet<String>, now: Timestamp) -> bool {
        if self.is_held_by_other(gateway, live, now) {
            return false;
        }
        self.claim = Some(Claim { gateway: gateway.to_owned(), id, request: self.request, renewed_at: now });
        true
    }

    pub fn is_held_by_other(&self, gateway: &str, live: &BTreeSet<String>, now: Timestamp) -> bool {
        self.claim.as_ref().is_some_and(|claim| {
            claim.gateway != gateway && live.contains(&claim.gateway) && self.is_held_by(claim.id, now)
        })
    }

    pub fn is_held_by(&self, id: u64, now: Timestamp) -> bool {
        self.claim.as_ref().is_some_and(|claim| claim.id == id && now.0.abs_diff(claim.renewed_at.0) < CLAIM_US)
    }

    /// The catalog that a backup of this cluster continues.
    pub fn catalog_for(&mut self, plan: &BackupPlan, cluster: ClusterId, random: u64) -> Catalog {
        if self.owner != owner(plan, cluster) {
            self.owner = owner(plan, cluster);
            self.catalog = self.catalog.successor(random);
            self.nights.clear();
            self.access = None;
        }
        self.catalog.clone()
    }

    /// Returns false, and changes nothing, if the try has lost its claim.
    pub fn save(&mut self, id: u64, catalog: &Catalog, now: Timestamp) -> bool {
        let Some(claim) = self.claim.as_mut().filter(|claim| claim.id == id) else { return false };
        claim.renewed_at = now;
        self.catalog = catalog.clone();
        true
    }

    pub fn succeed(&mut self, id: u64, plan: &BackupPlan, at: Timestamp, lost_files: u64) {
        if let Some(claim) = self.claim.take_if(|claim| claim.id == id) {
            self.served = claim.request;
            self.nights.retain(|night| *night != night_of(plan, at));
            self.nights.insert(0, night_of(plan, at));
            self.nights.truncate(NIGHTS_KEPT);
            self.last_at = Some(at);
            self.lost_files = lost_files;
            self.failed_at.clear();
            self.problem = None;
        }
    }

    /// A failure does not answer a request that came after the try had begun.
    pub fn fail(&mut self, id: u64, last_error: LastError) {
        if let Some(claim) = self.claim.take_if(|claim| claim.id == id).filter(|claim| claim.request == self.request) {
            self.failed_at.insert(claim.gateway.clone(), last_error.at);
            self.problem = Some((claim.gateway, last_error));
        }
    }

    /// The problem, if a try since the last request has met it.
    pub fn failure(&self) -> Option<&(String, LastError)> {
        if self.failed_at.is_empty() { None } else { self.problem.as_ref() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_repository::{BackupLocation, RecoveryKey};

    fn plan() -> BackupPlan {
        BackupPlan {
            place: BackupLocation::Folder("/mnt/a".into()),
            key: RecoveryKey::generate().public(),
            hour: 3,
            months: 6,
        }
    }

    #[test]
    fn one_gateway_makes_the_backup_and_another_one_replaces_it() {
        let plan = plan();
        let mut state = Backups::default();
        let now = Timestamp(100 * HOUR_US);
        let live = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
        assert!(state.claim(("a", 1), &live(&["a", "b"]), now));
        assert!(!state.claim(("b", 2), &live(&["a", "b"]), now));
        assert!(state.claim(("b", 2), &live(&["b"]), now));
        assert!(!state.save(1, &Catalog::new(9), now), "the first one may only have been frozen");

        state.fail(2, LastError { at: now, host: String::new(), cause: String::new() });
        assert!(!state.is_due(&plan, ClusterId(1), "b", now) && state.is_due(&plan, ClusterId(1), "a", now));
        state.request();
        assert!(state.claim(("a", 3), &live(&["a", "b"]), now));
        assert!(state.problem.is_some(), "a try that runs has mended nothing");
        assert_eq!(state.clone().restored(now, None).problem, None);
        state.catalog_for(&plan, ClusterId(1), 1);
        state.succeed(3, &plan, now, 0);
        assert_eq!(state.problem, None);
        let is_due = |hours| state.is_due(&plan, ClusterId(1), "b", Timestamp(hours * HOUR_US));
        assert_eq!([99, 122, 123, 50].map(is_due), [false, false, true, true], "also after a clock was set back");
    }

    #[test]
    fn a_running_backup_cannot_bring_dropped_ones_back() {
        let mut state = Backups::default();
        state.catalog.backups.extend([Made::default(), Made::default()]);
        state.catalog.backups[1].number = 1;
        let running = state.catalog.clone();
        assert!(state.claim(("a", 1), &BTreeSet::new(), Timestamp(0)));

        assert_eq!(state.drop_before(&running.backups[1]), Some(1));
        assert!(!state.save(1, &running, Timestamp(0)));
        assert_eq!(state.catalog.backups.len(), 1);
    }

    #[test]
    fn a_restored_cluster_begins_its_own_series() {
        let plan = plan();
        let mut state = Backups::default();
        let first = state.catalog_for(&plan, ClusterId(1), 1);
        assert_eq!(state.catalog_for(&plan, ClusterId(1), 2), first);
        assert_ne!(state.catalog_for(&plan, ClusterId(2), 3), first);
    }
}
