//! Finds the places that may keep deleted data, and that only an operator can clean.
//!
//! The objects of a deleted file are deleted within a day, or at once by `lockstep erase`. If several teams share one
//! bucket URL, the other teams' folders are listed as leftovers too. The check for noncurrent versions needs
//! `s3:ListBucketVersions`, and `erase --strict` fails without it. Backblaze turns versioning on by default.

use crate::cli::cluster::process::DRAFT;
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::safe;
use crate::settings::Settings;
use lockstep_actors::gateway::{ClusterReport, GatewayHandle};
use lockstep_actors::old_data::{self, OldData, OldKind};
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::maintenance::machines;
use lockstep_gateway::maintenance::settings::TeamSettings;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::files::bucket::BucketChoice;
use lockstep_repository::{BackupLocation, Repository};
use lockstep_setup::folder::Folder;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display};
use std::path::Path;

const BACKUPS: &str = "earlier backups keep deleted texts and files, until they expire or you delete them";
const NIGHTLY: &str = "earlier backups keep deleted texts and files. \
                       `lockstep erase --delete-earlier-backups` replaces them with a new one";
const TURNED_OFF: &str = "earlier backups stay there, although the backups are off. \
                          Delete them, and then run `lockstep set backups --off --forget`";

#[derive(Serialize)]
pub struct Leftover {
    /// A stable name for programs.
    kind: &'static str,
    pub(super) place: String,
    detail: String,
    /// A restore has put a whole data directory aside here, which never expires.
    #[serde(skip)]
    pub(super) is_replaced_data: bool,
}

impl Leftover {
    fn new(kind: &'static str, place: impl Display, detail: &str) -> Self {
        Self { kind, place: place.to_string(), detail: detail.to_owned(), is_replaced_data: false }
    }

    pub fn former_bucket(location: &str) -> Self {
        let detail = "this folder may keep files since a change of the bucket. Delete it, unless it is the present \
                      folder under another address. Then give it to `lockstep set bucket --forget`";
        Self::new("former_bucket", location, detail)
    }

    pub fn former_folder(place: String) -> Self {
        let detail = "this folder keeps the files of another cluster, such as the one before a restore. \
                      Delete it when no cluster needs it";
        Self::new("former_folder", place, detail)
    }

    pub(super) fn deleted_channel(name: &str) -> Self {
        let detail = "an admin can still restore this deleted channel. To erase it now, add --yes";
        Self::new("deleted_channel", name, detail)
    }

    fn old_data(old: &OldData, on_machine: &str) -> Self {
        let detail = match old.kind {
            OldKind::Replaced => "a restore has put the earlier data aside here. Delete this folder",
            OldKind::BeforeUpgrade => "a node has saved its data here before an upgrade. Delete this file",
            OldKind::Salvage => {
                "a node keeps writes here that the cluster lacks, with all its other data. Delete this file"
            }
        };
        let leftover = Self::new("set_aside", &old.path, &format!("{detail}{on_machine}"));
        Self { is_replaced_data: old.kind == OldKind::Replaced, ..leftover }
    }

    /// A place that gives no answer does not count as clean.
    fn unchecked(place: impl Display, failure: CommandError) -> Self {
        Self::new("unchecked", place, &format!("it cannot be checked: {failure}"))
    }
}

impl Display for Leftover {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", safe(&self.place), safe(&self.detail))
    }
}

pub(super) async fn all(operator: &Operator, config: &Path, are_backups_new: bool) -> Vec<Leftover> {
    let found = of_team(operator, are_backups_new).await;
    let mut found = found.unwrap_or_else(|why| vec![Leftover::unchecked("the team's storage", why)]);
    found.extend(on_machine(config).unwrap_or_else(|why| vec![Leftover::unchecked("this machine", why)]));
    add_other_machines(&operator.gateway.cluster().await, &mut found);
    found
}

async fn of_team(operator: &Operator, are_backups_new: bool) -> Result<Vec<Leftover>, CommandError> {
    let service = &operator.service();
    let settings: TeamSettings = service.read_metadata().await?;
    let choice: BucketChoice = service.read_metadata().await?;

    let mut found = in_bucket(service, &choice).await;
    match settings.backups {
        Some(plan) if are_backups_new => {
            if let Err(failure) = beside_new_backups(operator, &plan.place, &mut found).await {
                found.push(Leftover::unchecked(plan.place, failure));
            }
        }
        Some(plan) => found.push(Leftover::new("backups", plan.place, NIGHTLY)),
        None => {
            let backups: Backups = service.read_metadata().await?;
            found.extend(backups.last_place().map(|place| Leftover::new("backups", place, TURNED_OFF)));
        }
    }
    Ok(found)
}

/// Looks at the place itself. A cluster deletes neither versions nor another series, whose cluster may still run.
async fn beside_new_backups(
    operator: &Operator,
    place: &BackupLocation,
    found: &mut Vec<Leftover>,
) -> Result<(), CommandError> {
    let id = operator.service().read_metadata::<TeamSettings>().await?.folder_id(place);
    let repository = Repository::with_id(place, id, &operator.policy)?;
    repository.require_prepared().await?;
    let all = repository.backups().await?;
    let backups: Backups = operator.service().read_metadata().await?;

    let others = all.iter().filter(|name| !backups.catalog.owns(name));
    for series in BTreeSet::from_iter(others.map(|name| &name.series)) {
        let detail = format!(
            "it has the backups of another history, such as the one before a restore. \
             If nobody needs them, delete backups/*_{series}_* and access/*_{series}.age there, and then objects/{series}"
        );
        found.push(Leftover::new("backups", place, &detail));
    }

    if repository.keeps_deleted_parts().await? {
        let detail = "the bucket keeps the deleted backups as versions. Delete the former versions at your provider. \
                      Under Object Lock, that works only after their retention";
        found.push(Leftover::new("versions", place, detail));
    }
    Ok(())
}

pub async fn in_bucket(service: &ClientService, choice: &BucketChoice) -> Vec<Leftover> {
    let mut found = Vec::from_iter(choice.former.iter().map(|location| Leftover::former_bucket(location)));
    let Some(settings) = &choice.settings else { return found };
    let address = &settings.address;

    let look = async {
        let bucket = service.bucket(choice)?;
        for folder in bucket.other_folders().await? {
            found.push(Leftover::former_folder(format!("{address}/{folder}")));
        }
        for folder in bucket.folders_with_versions().await? {
            let detail = "the bucket keeps deleted files as versions. Delete the former versions at your provider";
            found.push(Leftover::new("versions", format!("{address}/{folder}"), detail));
        }
        Ok::<(), CommandError>(())
    };
    let looked = look.await;

    if let Err(failure) = looked {
        found.push(Leftover::unchecked(address, failure));
    }
    found
}

fn on_machine(config: &Path) -> Result<Vec<Leftover>, CommandError> {
    let (settings, _) = Settings::load_any(config)?;
    let mut found = Vec::new();
    if !settings.backup.dir.as_os_str().is_empty() {
        found.push(Leftover::new("backups", settings.backup.dir.display(), BACKUPS));
    }

    if let Some(Folder(dir)) = Folder::of(config) {
        found.extend(old_data::list(&settings.node.data_dir).iter().map(|old| Leftover::old_data(old, "")));
        if dir.join(DRAFT).exists() {
            let detail = "an interrupted restore has left the data of a backup here. Delete this folder";
            found.push(Leftover::new("set_aside", dir.join(DRAFT).display(), detail));
        }
    }
    Ok(found)
}

/// Adds what the data nodes report, unless this machine has found it.
fn add_other_machines(report: &ClusterReport, found: &mut Vec<Leftover>) {
    for machine in machines::all(report, &BTreeMap::new()) {
        for old in machine.old_data() {
            if found.iter().all(|known| known.place != old.path) {
                found.push(Leftover::old_data(old, &format!(" on {}", machine.title())));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_data_that_a_restore_has_set_aside_are_found() {
        let dir = tempfile::tempdir().expect("a folder");
        let data = dir.path().join("data");
        std::fs::create_dir_all(data.join("engine")).expect("folders");
        assert!(old_data::list(&data).is_empty());

        let aside = Folder(dir.path().to_owned()).set_aside(&[data.as_path()]).expect("moved").expect("a folder");

        let places = old_data::list(&data).into_iter().map(|old| old.path);
        assert_eq!(Vec::from_iter(places), [aside.display().to_string()]);
    }
}
