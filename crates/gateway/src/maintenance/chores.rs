//! The results of the work that each process does without a lease. `lockstep status` and `GET /v1/jobs` show them.

use super::jobs::Status;
use crate::error::ServiceError;
use crate::service::ClientService;
use crate::service::metadata::ClusterMetadata;
use lockstep_chat::{LastError, MetadataName};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

pub const BACKUP: &str = "backup";
pub const CERTIFICATE: &str = "certificate";
/// Names the process whose machine may restart now.
pub const RESTART: &str = "restart";

/// The last result, by chore and then by process.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Chores(BTreeMap<String, BTreeMap<String, Result<(), LastError>>>);

impl ClusterMetadata for Chores {
    const NAME: MetadataName = MetadataName::Chores;
}

impl Chores {
    /// For each chore: the processes at which it fails, or else one at which it succeeds, preferably a live one.
    pub fn summary<'a>(&'a self, live: &BTreeSet<String>) -> Vec<(&'a str, &'a str, Option<&'a LastError>)> {
        let of_chore = |(chore, results): (&'a String, &'a BTreeMap<String, Result<(), LastError>>)| {
            let example = if results.values().all(Result::is_ok) {
                results.iter().min_by_key(|(process, _)| !live.contains(*process))
            } else {
                None
            };
            let shown = results.iter().filter(|(_, result)| result.is_err()).chain(example);
            shown.map(move |(process, result)| (chore.as_str(), process.as_str(), result.as_ref().err()))
        };
        self.0.iter().filter(|(chore, _)| *chore != RESTART).flat_map(of_chore).collect()
    }

    pub fn status(&self, chore: &str) -> Status {
        let Some(results) = self.0.get(chore) else { return Status::Off };
        Status::with_last_error(!results.is_empty(), results.values().find_map(|result| result.as_ref().err()))
    }

    pub fn is_done_by(&self, chore: &str, process: &str) -> bool {
        self.0.get(chore).is_some_and(|results| results.contains_key(process))
    }

    /// Gives `process` the permission to restart, also instead of `abandoned`. The error is another process that has
    /// it.
    pub fn claim_restart(&mut self, process: &str, abandoned: Option<&str>) -> Result<(), String> {
        let turn = self.0.entry(RESTART.to_owned()).or_default();
        if let Some(other) = turn.keys().find(|holder| *holder != process && Some(holder.as_str()) != abandoned) {
            return Err(other.clone());
        }

        *turn = BTreeMap::from([(process.to_owned(), Ok(()))]);
        Ok(())
    }

    /// Returns whether the process had a chore.
    pub fn forget(&mut self, process: &str) -> bool {
        if let Some(turn) = self.0.get_mut(RESTART) {
            turn.remove(process);
        }
        self.0.values_mut().filter_map(|results| results.remove(process)).count() > 0
    }
}

/// `None` says that the process does not do this chore. An unchanged result causes no write.
pub async fn report(
    service: &ClientService,
    chore: &str,
    process: &str,
    result: Option<Result<(), LastError>>,
) -> Result<(), ServiceError> {
    let change = |Chores(all): &mut Chores| match &result {
        Some(result) => all.entry(chore.to_owned()).or_default().insert(process.to_owned(), result.clone()),
        None => all.get_mut(chore)?.remove(process),
    };
    service.change_metadata(change).await.map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_process_has_the_turn_to_restart_and_it_is_no_chore() {
        let mut chores = Chores::default();
        let claims = [("a", None), ("b", None), ("a", None), ("b", Some("a")), ("c", Some("a"))];
        let holders = claims.map(|(process, abandoned)| chores.claim_restart(process, abandoned).err());

        assert_eq!(holders, [None, Some("a".into()), None, None, Some("b".into())]);
        assert!(chores.summary(&BTreeSet::new()).is_empty());
        assert!(!chores.forget("b"));
        assert_eq!(chores.claim_restart("c", None), Ok(()));
    }
}
