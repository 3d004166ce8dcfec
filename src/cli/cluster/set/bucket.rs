//! `lockstep set bucket`.

mod replace;

use super::backups::prepare;
use super::{Team, unchanged};
use crate::cli::common::CommandError;
use crate::cli::common::operator::POLL_INTERVAL;
use crate::cli::common::terminal::safe;
use crate::cli::data::erase::leftovers;
use crate::cli::data::repair::BackupSource;
use crate::cli::data::repository::Access;
use clap::Args;
use lockstep_console::output::{complain, say};
use lockstep_console::typed_path;
use lockstep_gateway::service::files::bucket::{BucketChoice, Phase};
use lockstep_outgoing::bucket::{Bucket, BucketSettings};
use lockstep_outgoing::http::Policy;
use lockstep_repository::BackupLocation;
use std::path::PathBuf;

const NAME: &str = "bucket";

#[derive(Debug, Args)]
pub struct Arguments {
    /// A private bucket, as https://HOST/BUCKET or s3://BUCKET
    #[arg(required_unless_present_any = ["off", "forget"])]
    address: Option<String>,
    #[command(flatten)]
    access: Access,
    /// Move all files back to the machines, and delete them from the bucket
    #[arg(long, conflicts_with = "address")]
    off: bool,
    /// Copy the files from the current bucket to this one, which then replaces it
    ///
    /// You can first copy the folder `files-…` to the new bucket with any tool. If that copy is complete, the current
    /// bucket need not respond. If a file is in neither bucket, the command names it and keeps the current bucket. You
    /// can repeat an interrupted command. A failed one leaves files in the new bucket.
    #[arg(long, conflicts_with_all = ["off", "forget"])]
    replace: bool,
    /// With --replace: a file with the recovery key. Files that are in neither bucket are then taken from the nightly
    /// backups
    #[arg(long, value_name = "FILE", requires = "replace", conflicts_with_all = ["off", "forget"], value_parser = typed_path())]
    key_file: Option<PathBuf>,
    /// Confirm that you have deleted this former folder, so that `lockstep erase` stops listing it
    #[arg(long, value_name = "FOLDER", conflicts_with_all = ["address", "off"])]
    forget: Option<String>,
}

impl Arguments {
    pub(super) async fn run(&self, team: &Team) -> Result<(), CommandError> {
        if let Some(location) = &self.forget {
            return forget(team, location).await;
        }
        let Some(address) = &self.address else { return leave(team).await };
        let service = team.operator.service();
        let policy = team.own.outgoing_policy()?;
        let settings = self.access.bucket(address, &policy).await?;
        let before: BucketChoice = service.read_metadata().await?;
        if !self.replace {
            require_no_other(&before, &settings)?;
        }

        prepare(&BackupLocation::Bucket(settings.clone()), &policy, "deleted files").await?;
        require_private(&settings, &policy).await.map_err(unchanged)?;

        if other(&before, &settings).is_some() {
            let backups = match self.key_file.as_deref() {
                Some(file) => Some(BackupSource::new(&service, None, Some(file)).await?),
                None => None,
            };
            return replace::run(team, &before, settings, backups.as_ref()).await;
        }

        if before.settings.as_ref() == Some(&settings) && before.phase == Phase::Filling {
            say(format_args!("Files already go to {}, and it works.", settings.address));
            return Ok(());
        }
        team.change(NAME, format!("All files now move to {}", settings.address), |_| {}).await?;
        if before.phase == Phase::Emptying
            && let Some(BucketSettings { address, .. }) = &before.settings
        {
            complain(format_args!(
                "lockstep: warning: {address}/{} may still hold files. Delete that folder",
                before.folder()
            ));
        }
        let fresh = u64::from_le_bytes(lockstep_setup::random()?);
        let choose = |choice: &mut BucketChoice| {
            require_no_other(choice, &settings)?;
            let series = if choice.may_have_files() { choice.series } else { fresh };
            *choice = BucketChoice {
                settings: Some(settings.clone()),
                series,
                phase: Phase::Filling,
                trouble: None,
                ..choice.clone()
            };
            Ok(())
        };
        service.change_metadata(choose).await?
    }
}

/// Old objects are not encrypted, and the names of all objects have a digest of their file.
async fn require_private(settings: &BucketSettings, policy: &Policy) -> Result<(), CommandError> {
    let bucket = Bucket::new(settings, policy).map_err(CommandError::new)?;
    // A policy may open only some names, so the test's object has one like those of files.
    let folder = BucketChoice { series: u64::from_le_bytes(lockstep_setup::random()?), ..Default::default() }.folder();

    match bucket.public_right(&folder).await.map_err(|fault| CommandError::new(fault.to_string()))? {
        None => Ok(()),
        Some(verb) => Err(CommandError::new(format!(
            "anybody can {verb} the objects in {}, without a key. Files need a private bucket: turn its public access off",
            settings.address
        ))),
    }
}

/// The bucket that has the files, unless it is the wanted one.
fn other<'c>(choice: &'c BucketChoice, wanted: &BucketSettings) -> Option<&'c BucketSettings> {
    choice.settings.as_ref().filter(|present| choice.may_have_files() && present.address != wanted.address)
}

fn require_no_other(choice: &BucketChoice, wanted: &BucketSettings) -> Result<(), CommandError> {
    match other(choice, wanted) {
        Some(BucketSettings { address, .. }) => Err(CommandError::new(format!(
            "the files are in {address}. First move them back with `lockstep set bucket --off`, or add --replace to copy them"
        ))),
        None => Ok(()),
    }
}

async fn forget(team: &Team, location: &str) -> Result<(), CommandError> {
    let service = team.operator.service();
    if !service.read_metadata::<BucketChoice>().await?.former.contains(location) {
        return Err(CommandError::new(format!(
            "{} is not a former folder. `lockstep erase` names them",
            safe(location)
        )));
    }

    team.change(NAME, format!("The former folder {location} counts as deleted"), |_| {}).await?;
    service.change_metadata(|choice: &mut BucketChoice| choice.former.remove(location)).await?;
    Ok(())
}

async fn leave(team: &Team) -> Result<(), CommandError> {
    let service = team.operator.service();
    let before: BucketChoice = service.read_metadata().await?;
    if before.phase == Phase::Filling
        && let Some(BucketSettings { address, .. }) = &before.settings
    {
        team.change(NAME, format!("All files now move back from {address} to the machines"), |_| {}).await?;
        say("This continues if you press Ctrl-C.");
    }
    let turn = |choice: &mut BucketChoice| {
        choice.trouble = None;
        if choice.settings.is_some() && choice.phase == Phase::Filling {
            choice.phase = Phase::Returning;
        }
    };
    service.change_metadata(turn).await?;
    loop {
        match service.read_metadata().await? {
            BucketChoice { settings: None, .. } => break,
            BucketChoice { phase: Phase::Filling, .. } => {
                return Err(CommandError::new("somebody has chosen a bucket again"));
            }
            BucketChoice { trouble: Some(cause), .. } => {
                return Err(CommandError::new(format!("the bucket fails: {}. The server keeps trying", safe(&cause))));
            }
            BucketChoice { .. } => tokio::time::sleep(POLL_INTERVAL).await,
        }
    }
    say("All files are on the machines, and the team has no bucket for them.");

    // The team has forgotten the bucket, so `erase` cannot name these places later.
    for leftover in leftovers::in_bucket(&service, &before).await {
        complain(format_args!("lockstep: warning: {leftover}"));
    }
    Ok(())
}
