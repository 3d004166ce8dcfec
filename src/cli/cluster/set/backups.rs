//! `lockstep set backups`.

use super::{Team, unchanged};
use crate::cli::common::CommandError;
use crate::cli::common::confirmation::{Confirmation, announce};
use crate::cli::data::backup::nightly;
use crate::cli::data::repository::Access;
use clap::Args;
use lockstep_console::output::{self, complain, say};
use lockstep_console::typed_path;
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::maintenance::risks::is_same_disk;
use lockstep_gateway::maintenance::settings::{BackupPlan, TeamSettings};
use lockstep_outgoing::http::Policy;
use lockstep_repository::{BackupLocation, BackupName, Error, PublicKey, RecoveryKey, Repository};
use std::fs;
use std::os::unix::fs::{MetadataExt, chown};
use std::path::{Path, PathBuf};

const NAME: &str = "backups";
const HOUR: u8 = 3;
const MONTHS: u16 = 6;

#[derive(Debug, Args)]
pub struct Arguments {
    /// A bucket, as https://HOST/BUCKET or s3://BUCKET, or a folder that all machines share
    #[arg(required_unless_present = "off", value_parser = typed_path())]
    address: Option<PathBuf>,
    #[command(flatten)]
    access: Access,
    /// The hour of the day, in UTC [default: unchanged, initially 3]
    #[arg(long, value_parser = clap::value_parser!(u8).range(0..24))]
    hour: Option<u8>,
    /// The number of monthly backups to keep, in addition to 7 daily and 4 weekly ones. 0 keeps only the daily ones
    /// [default: unchanged, initially 6]
    #[arg(long, value_parser = clap::value_parser!(u16).range(0..=120))]
    months: Option<u16>,
    /// Replace the recovery key. Earlier backups still need the old key
    #[arg(long)]
    new_key: bool,
    /// Encrypt to this public key from age-keygen, instead of creating a recovery key
    #[arg(long, value_name = "KEY", conflicts_with = "new_key", value_parser = |text: &str| PublicKey::try_from(text.to_owned()))]
    public_key: Option<PublicKey>,
    /// Use the folder that is now at this path, even though earlier backups went to a different folder at the same path
    #[arg(long, conflicts_with = "off")]
    new_folder: bool,
    /// Turn backups off. Existing backups are kept
    #[arg(long, conflicts_with_all = ["address", "hour", "months", "new_key", "public_key"])]
    off: bool,
    /// With --off: confirm that you have deleted the backups yourself, so that `lockstep erase` stops listing them
    #[arg(long, requires = "off", conflicts_with = "address")]
    forget: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

impl Arguments {
    pub(super) async fn run(&self, team: &Team) -> Result<(), CommandError> {
        let service = team.operator.service();
        let Some(address) = &self.address else {
            team.change(NAME, "Nightly backups are now turned off".into(), |settings| settings.backups = None).await?;
            service.change_metadata(Backups::turn_off).await?;
            if self.forget {
                service.change_metadata(Backups::forget_place).await?;
            }
            return Ok(());
        };
        let policy = team.own.outgoing_policy()?;
        let place = self.access.place(address, &policy).await?;
        let stored: TeamSettings = service.read_metadata().await?;
        let is_replaced = self.replaces_folder(&stored, &place, &policy).await.map_err(unchanged)?;

        let backups: Backups = service.read_metadata().await?;
        announce(self.key_to_keep(stored.backups.as_ref(), backups.last_place()).as_slice());
        let months = self.months.or(stored.backups.as_ref().map(|plan| plan.months)).unwrap_or(MONTHS);
        let mut effects = Vec::from_iter(lost_months(stored.backups.as_ref(), &backups, &place, months));
        effects.extend(other_team_at(&place, &policy, &backups).await);
        self.confirmation.require(&effects).await?;

        let mut folder_id = None;
        if let BackupLocation::Folder(folder) = &place {
            let kept_id = if is_replaced { None } else { stored.folder_id(&place) };
            let id = kept_id.unwrap_or_else(|| fastrand::u64(..));
            Repository::with_id(&place, Some(id), &policy)?.prepare().await.map_err(unchanged)?;
            prepare_folder(team, folder).map_err(|error| unchanged(CommandError::new(format!("{place}: {error}"))))?;
            folder_id = Some((place.to_string(), id));
        } else {
            prepare(&place, &policy, "expired backups").await?;
        }

        let before = stored.backups;
        let kept_key = if self.new_key { None } else { before.as_ref().map(|plan| plan.key.clone()) };
        let known_key = self.public_key.clone().or(kept_key);
        let plan = BackupPlan {
            key: known_key.map_or_else(print_new_key, Ok)?,
            hour: self.hour.or(before.as_ref().map(|plan| plan.hour)).unwrap_or(HOUR),
            months,
            place,
        };
        let key = if before.as_ref().is_some_and(|before| before.key == plan.key) { "the same" } else { "a new" };
        let sentence = format!("Backups now go to {} each night, with {key} recovery key", plan.place);
        let choose = |settings: &mut TeamSettings| {
            settings.backups = Some(plan.clone());
            settings.folder_ids.extend(folder_id.clone());
        };
        team.change(NAME, sentence, choose).await?;
        if is_replaced {
            service.change_metadata(Backups::forget_place).await?;
            say(
                "WARNING: this path had another folder earlier. If its share is not mounted, mount it, and repeat this with --new-folder.",
            );
            say("The backups in the former folder stay until you delete them. It may lie below the mount point.");
        }
        if let Some(former) =
            before.map(|before| before.place).filter(|former| former.to_string() != plan.place.to_string())
        {
            say(format_args!("The backups at {former} stay until you delete them."));
        }
        let request = service.change_metadata(Backups::begin_again).await?;
        nightly::wait_and_report(&team.operator, &plan, request, false).await
    }

    fn key_to_keep(&self, present: Option<&BackupPlan>, last_place: Option<&str>) -> Option<String> {
        let Some(present) = present else {
            let keep = |place| format!("only the former recovery key opens the earlier backups at {place}, so keep it");
            return last_place.map(keep);
        };

        let is_new = self.new_key || self.public_key.as_ref().is_some_and(|key| *key != present.key);
        is_new.then(|| "only the present recovery key opens the earlier backups, so keep it until they expire".into())
    }

    /// Whether the team has chosen another folder at this path before. Only the flag replaces the one in use.
    async fn replaces_folder(
        &self,
        stored: &TeamSettings,
        place: &BackupLocation,
        policy: &Policy,
    ) -> Result<bool, Error> {
        let id = stored.folder_id(place);
        let is_in_use = stored.backups.as_ref().is_some_and(|plan| plan.place == *place);
        if id.is_none() && !is_in_use {
            return Ok(false);
        }

        match Repository::with_id(place, id, policy)?.require_prepared().await {
            Err(Error::Unmounted(_)) if self.new_folder || !is_in_use => Ok(true),
            checked => checked.map(|()| false),
        }
    }
}

/// The next backup thins out the earlier ones at its place, also if backups were turned off in between.
fn lost_months(plan: Option<&BackupPlan>, backups: &Backups, place: &BackupLocation, months: u16) -> Option<String> {
    let kept = plan.map_or_else(|| backups.catalog.month_count(), |plan| plan.months.into());
    let is_lost = backups.last_place() == Some(&place.to_string()) && usize::from(months) < kept;
    is_lost.then(|| {
        format!("this deletes the older backups at {place} for good: it keeps {months} instead of {kept} months")
    })
}

/// `None` also for a place that cannot be listed. Its preparation names the cause.
async fn other_team_at(place: &BackupLocation, policy: &Policy, own: &Backups) -> Option<String> {
    let all = Repository::new(place, policy).ok()?.backups().await.ok()?;
    let is_own = |name: &BackupName| own.catalog.knows(&name.series);
    if all.iter().any(is_own) {
        return None;
    }

    Some(format!(
        "{place} has the backups of another team, up to {}. A restore takes the newest one of an address, \
         so give each team a folder of its own",
        all.last()?.time
    ))
}

/// Tests the place, and warns if deletions do not free it. `deleted` names the data that would stay there.
pub(super) async fn prepare(place: &BackupLocation, policy: &Policy, deleted: &str) -> Result<(), CommandError> {
    let repository = Repository::new(place, policy)?;
    repository.prepare().await.map_err(unchanged)?;

    let warning = match repository.keeps_versions().await {
        Ok(false) => return Ok(()),
        Ok(true) => format!("keeps {deleted} as versions. Give it a rule that deletes former versions"),
        Err(error) => format!("may keep {deleted} as versions. The check has failed: {}", CommandError::from(error)),
    };
    complain(format_args!("lockstep: warning: {place} {warning}"));
    Ok(())
}

/// The key is printed before any backup needs it.
fn print_new_key() -> Result<PublicKey, CommandError> {
    let key = RecoveryKey::generate();
    say(format_args!(
        "This is the recovery key. Put it into your password manager now: it is never shown again, and no backup can be \
         opened without it.\n\n  {}\n",
        key.text()
    ));
    if output::is_gone() {
        Err(unchanged(CommandError::new("the recovery key cannot be printed")))
    } else {
        Ok(key.public())
    }
}

/// Root gives a folder without other files to the owner of the settings, because the server runs as that user.
fn prepare_folder(team: &Team, folder: &Path) -> std::io::Result<()> {
    let own = folder.metadata()?;
    let wanted = team.config.metadata()?;
    let mut names = fs::read_dir(folder)?.flatten().map(|entry| entry.file_name());
    let is_unused = names.all(|name| name == "lost+found" || name.to_string_lossy().starts_with("lockstep-backups"));
    if own.uid() == 0 && wanted.uid() != 0 && is_unused {
        // Some shares have no owners. The first backup shows whether the server can write.
        let _ = chown(folder, Some(wanted.uid()), Some(wanted.gid()));
    }
    if is_same_disk(folder, &team.config) {
        complain(format_args!(
            "lockstep: warning: {} is on this server's own disk, and would be lost with it",
            folder.display()
        ));
    }
    Ok(())
}
