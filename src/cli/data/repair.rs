//! `lockstep repair`: takes the chunks that the bucket has lost or changed from the nightly backups.
//!
//! Only bytes with the hash of a live chunk are written, so any backup will do. The recovery key stays in this process.

use super::repository::{Access, parts_of, recovery_key};
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::SettingsFile;
use bytes::Bytes;
use clap::Args;
use lockstep_chat::FILE_CHUNK_BYTES;
use lockstep_console::output::{complain, say};
use lockstep_console::typed_path;
use lockstep_gateway::maintenance::settings::TeamSettings;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::files::bucket::{BucketChoice, FileBucket, Gap};
use lockstep_outgoing::http::Policy;
use lockstep_repository::{BackupLocation, Error, Reader, RecoveryKey, Repository};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(30);
const NAMED_MAX: usize = 20;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The folder or the bucket of the backups [default: that of `lockstep set backups`]
    #[arg(value_parser = typed_path())]
    address: Option<PathBuf>,
    /// A file with the recovery key [default: prompt for it]
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    key_file: Option<PathBuf>,
    #[command(flatten)]
    access: Access,
    #[command(flatten)]
    config: SettingsFile,
}

pub async fn run(Arguments { address, key_file, access, config }: &Arguments) -> Result<ExitCode, CommandError> {
    let operator = Operator::new(&config.find()?, TIMEOUT)?;
    let service = operator.service();
    let choice: BucketChoice = service.read_metadata().await?;
    if !choice.may_have_files() {
        return Err(CommandError::new(
            "this team has no files in a bucket. For the machines' files, run `lockstep verify`",
        ));
    }

    let place = match address {
        Some(address) => Some(access.place(address, &operator.policy).await?),
        None => None,
    };
    let backups = BackupSource::new(&service, place, key_file.as_deref()).await?;
    let bucket = service.bucket(&choice)?;

    say("Reading all files in the bucket.");
    let mut gaps = bucket.survey(&mut BTreeSet::new()).await?;
    let found = gaps.len();
    backups.fill(&bucket, &mut gaps).await?;
    service.record_survey(&choice, &gaps).await?;

    say(format_args!("Repaired files: {}.", found - gaps.len()));
    if !gaps.is_empty() {
        let next = "Try another key or address, or delete their messages";
        return Err(CommandError::new(format!("no backup has these files: {}. {next}", names(&gaps))));
    }
    say("All files in the bucket are intact.");
    Ok(ExitCode::SUCCESS)
}

/// The ids of the first files.
pub fn names(gaps: &[Gap]) -> String {
    let named = Vec::from_iter(gaps.iter().take(NAMED_MAX).map(|gap| gap.manifest.id.to_string())).join(", ");
    if gaps.len() > NAMED_MAX { format!("{named} and {} more", gaps.len() - NAMED_MAX) } else { named }
}

/// Drops the gaps that are filled, or whose file has left the bucket.
pub async fn drop_closed(bucket: &FileBucket, gaps: &mut Vec<Gap>) -> Result<(), CommandError> {
    for gap in std::mem::take(gaps) {
        let Some(&(chunk, _)) = gap.chunks.first() else { continue };
        if bucket.is_needed(chunk).await? {
            gaps.push(gap);
        }
    }
    Ok(())
}

/// All backups in one place.
pub struct BackupSource {
    place: BackupLocation,
    policy: Arc<Policy>,
    key: RecoveryKey,
}

impl BackupSource {
    /// The default place is the team's.
    pub async fn new(
        service: &ClientService,
        place: Option<BackupLocation>,
        key_file: Option<&Path>,
    ) -> Result<Self, CommandError> {
        let plan = service.read_metadata::<TeamSettings>().await?.backups;
        let Some(place) = place.or(plan.map(|plan| plan.place)) else {
            return Err(CommandError::new(
                "this team has no nightly backups. `lockstep repair ADDRESS` takes earlier ones",
            ));
        };
        Ok(Self { place, policy: service.policy.clone(), key: recovery_key(key_file)? })
    }

    /// Leaves the gaps that no backup fills. The newest one may lack just the parts that the bucket has lost.
    pub async fn fill(&self, bucket: &FileBucket, gaps: &mut Vec<Gap>) -> Result<(), CommandError> {
        if gaps.is_empty() {
            return Ok(());
        }

        let mut backups = Repository::new(&self.place, &self.policy)?.backups().await?;
        while !gaps.is_empty() {
            let Some(name) = backups.pop() else { break };
            let opened = Reader::open(Repository::new(&self.place, &self.policy)?, &name, self.key.clone()).await;
            let Some(reader) = unless_unusable(opened)? else { continue };

            for gap in gaps.iter_mut() {
                fill_from(&reader, bucket, gap).await?;
            }
            drop_closed(bucket, gaps).await?;
        }
        Ok(())
    }
}

/// An earlier backup may be whole, or have another key.
fn unless_unusable<T>(result: Result<T, Error>) -> Result<Option<T>, CommandError> {
    match result {
        Err(error) if error.is_damage() || matches!(error, Error::WrongKey(_) | Error::Later(_)) => {
            complain(format_args!("lockstep: warning: {}", CommandError::from(error)));
            Ok(None)
        }
        result => Ok(Some(result?)),
    }
}

async fn fill_from(reader: &Reader, bucket: &FileBucket, gap: &mut Gap) -> Result<(), CommandError> {
    for (name, chunks) in parts_of(&gap.manifest) {
        if !gap.chunks.iter().any(|(lost, _)| chunks.contains(lost)) {
            continue;
        }
        let part = unless_unusable(reader.part(&name).await)?.flatten().unwrap_or_default();

        for (chunk, bytes) in chunks.into_iter().zip(part.chunks(FILE_CHUNK_BYTES as usize)) {
            let Some(at) = gap.chunks.iter().position(|(lost, _)| *lost == chunk) else { continue };
            if chunk.matches(bytes) {
                bucket.put_back(chunk, Bytes::copy_from_slice(bytes)).await?;
                gap.chunks.remove(at);
            }
        }
    }
    Ok(())
}
