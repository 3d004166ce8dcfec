//! The results of the work that each process does without a lease. `lockstep status` and `GET /v1/jobs` show them.

use super::jobs::Status;
use crate::error::ServiceError;
use crate::service::ClientService;
use crate::service::vault::Vaulted;
use lockstep_chat::{Trouble, VaultName};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

pub const BACKUP: &str = "backup";
pub const CERTIFICATE: &str = "certificate";

/// The last result, by chore and then by process.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Chores(BTreeMap<String, BTreeMap<String, Result<(), Trouble>>>);

impl Vaulted for Chores {
    const NAME: VaultName = VaultName::Chores;
}

impl Chores {
    /// For each chore: the processes at which it fails, or else one at which it succeeds, preferably a live one.
    pub fn summary<'a>(&'a self, live: &BTreeSet<String>) -> Vec<(&'a str, &'a str, Option<&'a Trouble>)> {
        let of_chore = |(chore, results): (&'a String, &'a BTreeMap<String, Result<(), Trouble>>)| {
            let example = if results.values().all(Result::is_ok) {
                results.iter().min_by_key(|(process, _)| !live.contains(*process))
            } else {
                None
            };
            let shown = results.iter().filter(|(_, result)| result.is_err()).chain(example);
            shown.map(move |(process, result)| (chore.as_str(), process.as_str(), result.as_ref().err()))
        };
        self.0.iter().flat_map(of_chore).collect()
    }

    pub fn status(&self, chore: &str) -> Status {
        let Some(results) = self.0.get(chore) else { return Status::Off };
        Status::with_trouble(!results.is_empty(), results.values().find_map(|result| result.as_ref().err()))
    }

    pub fn is_done_by(&self, chore: &str, process: &str) -> bool {
        self.0.get(chore).is_some_and(|results| results.contains_key(process))
    }

    /// Returns whether the process had a chore.
    pub fn forget(&mut self, process: &str) -> bool {
        self.0.values_mut().filter_map(|results| results.remove(process)).count() > 0
    }
}

/// `None` says that the process does not do this chore. An unchanged result causes no write.
pub async fn report(
    service: &ClientService,
    chore: &str,
    process: &str,
    result: Option<Result<(), Trouble>>,
) -> Result<(), ServiceError> {
    let change = |Chores(all): &mut Chores| match &result {
        Some(result) => all.entry(chore.to_owned()).or_default().insert(process.to_owned(), result.clone()),
        None => all.get_mut(chore)?.remove(process),
    };
    service.change_vault(change).await.map(drop)
}
