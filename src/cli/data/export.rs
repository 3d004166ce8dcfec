//! `lockstep export`: the messages of a cluster in a file that other programs can read.
//!
//! The export reads a temporary copy of the cluster. So it shows one moment, and takes no lock.
//!
//! Not here: the form of the files (`lockstep_slack::archive::writer`).

use super::backup::{LAST_RESORT, Source};
use super::import::progress::Phase;
use super::restore::Installer;
use crate::backup::folder_of;
use crate::cli::accounts::private_channels::{self, Candidate};
use crate::cli::common::interruption::{INTERRUPTED, on_interruption};
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::terminal::{print, safe};
use crate::cli::common::{Failure, block_on};
use clap::{Args, Subcommand};
use lockstep_chat::export::{ExportedConversation, list, read};
use lockstep_chat::{Act, ReadChannelKey};
use lockstep_console::typed_path;
use lockstep_protocol::ids::{Incarnation, NodeId, Voter};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::storage::StorageError;
use lockstep_protocol::storage::kv::ReadKv;
use lockstep_slack::archive::writer::{ExportError, Progress, Writer, lines};
use serde_json::json;
use std::fs::{self, File};
use std::io::ErrorKind;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;
use tempfile::{NamedTempFile, TempDir};
use tokio_util::sync::CancellationToken;

#[derive(Debug, Args)]
pub struct Export {
    #[command(subcommand)]
    what: ExportCommand,
}

#[derive(Debug, Subcommand)]
enum ExportCommand {
    /// A zip as Slack's export makes it. `lockstep import slack` reads all of it
    Slack(ExportArguments),
    /// A line of JSON for each message, as the HTTP API shows it
    Jsonl(ExportArguments),
}

#[derive(Debug, Args)]
struct ExportArguments {
    /// The file to write
    #[arg(value_parser = typed_path())]
    file: PathBuf,
    /// Only this channel: its name, or with --private the title of a private one. May be repeated
    #[arg(long, value_name = "CHANNEL")]
    channel: Vec<String>,
    /// Private channels and direct conversations, too
    #[arg(long)]
    private: bool,
    #[command(flatten)]
    config: SettingsFile,
    #[arg(long, help = LAST_RESORT)]
    last_resort: bool,
    /// Print the answer as JSON
    #[arg(long)]
    json: bool,
}

impl From<ExportError> for Failure {
    fn from(error: ExportError) -> Self {
        match error {
            ExportError::Stopped => Self {
                text: "the export was interrupted, and its temporary files are removed".to_owned(),
                exit_code: INTERRUPTED,
            },
            error => Self::new(error.to_string()),
        }
    }
}

pub fn run(arguments: &Export) -> Result<ExitCode, Failure> {
    let (ExportCommand::Slack(wanted) | ExportCommand::Jsonl(wanted)) = &arguments.what;
    let taken = || Failure::new(format!("{}: the file exists; choose another name", wanted.file.display()));
    if wanted.file.symlink_metadata().is_ok() {
        return Err(taken());
    }
    // The export ends itself. A signal's thread could not remove the folder, because the engine would create it again.
    let stop = CancellationToken::new();
    let signalled = stop.clone();
    on_interruption(move || signalled.cancel())?;
    let folder = work_folder(&wanted.file)?;
    let file = NamedTempFile::new_in(folder.path()).map_err(ExportError::File)?;
    let opened = file.reopen().map_err(ExportError::File)?;
    let (channels, messages) = write(&arguments.what, wanted, (&folder.path().join("store"), opened), &stop)?;
    // The file gets its name only when it is whole.
    file.persist_noclobber(&wanted.file).map_err(|failed| match failed.error.kind() {
        ErrorKind::AlreadyExists => taken(),
        _ => ExportError::File(failed.error).into(),
    })?;
    let answer = json!({ "channels": channels, "messages": messages });
    print(wanted.json, &answer, [format!("{}: {messages} messages of {channels} channels", wanted.file.display())]);
    Ok(ExitCode::SUCCESS)
}

/// A private folder for the copy of the store and the unfinished file. It is beside the file, because the system's
/// folder for temporary files is often in memory.
fn work_folder(file: &Path) -> Result<TempDir, Failure> {
    let mut folder = tempfile::Builder::new();
    let folder = folder.prefix("lockstep-export-").permissions(fs::Permissions::from_mode(0o700));
    let folder = folder.tempdir_in(folder_of(file));
    folder.map_err(|error| Failure::new(format!("{}: {error}; choose another name", file.display())))
}

struct Writing<'s> {
    phase: Phase,
    stop: &'s CancellationToken,
}

impl Progress for Writing<'_> {
    fn conversation_done(&self) {
        self.phase.advance(1);
    }

    fn go_on(&self) -> Result<(), ExportError> {
        if self.stop.is_cancelled() { Err(ExportError::Stopped) } else { Ok(()) }
    }
}

fn write(
    what: &ExportCommand,
    wanted: &ExportArguments,
    (copy, file): (&Path, File),
    stop: &CancellationToken,
) -> Result<(usize, u64), Failure> {
    fs::create_dir(copy).map_err(ExportError::File)?;
    let mut installer =
        block_on(stop.run_until_cancelled(copy_to(copy, wanted, matches!(what, ExportCommand::Slack(_)))))
            .ok_or(ExportError::Stopped)??;
    let kv = installer.storage.kv_mut().freeze();
    let mut channels = list(&kv, false).map_err(StorageError::from)?;
    if wanted.private {
        channels.extend(list(&kv, true).map_err(StorageError::from)?);
    }
    let channels = chosen(&kv, channels, wanted)?;
    let progress = Writing { phase: Phase::of("exporting conversations", channels.len()), stop };
    let messages = match what {
        ExportCommand::Slack(_) => {
            Writer::new((&kv, &installer.storage.kv_mut().files), file, block_on(gateway_url(wanted))?, &progress)
                .write(&channels)?
        }
        ExportCommand::Jsonl(_) => lines(&kv, file, &channels, &progress)?,
    };
    Ok((channels.len(), messages))
}

/// Empty if no gateway runs. The archive then has only the paths of its files.
async fn gateway_url(wanted: &ExportArguments) -> Result<String, Failure> {
    Ok(Operator::new(&wanted.config.find()?, Duration::from_secs(2))?.gateway_url().await.unwrap_or_default())
}

async fn copy_to(directory: &Path, wanted: &ExportArguments, with_files: bool) -> Result<Installer, Failure> {
    let (config, act) = (wanted.config.find()?, Act::Export { with_private: wanted.private });
    let mut installer = Installer::begin(directory, Voter::Replica(NodeId(1)), Incarnation(1), &Limits::default())?;
    let source = Source::freeze(&config, act, wanted.last_resort).await?;
    let phase = Phase::open("copying the store", "parts");
    let (end, _) =
        source.copy(None, with_files, &mut |record| installer.put(record).inspect(|_| phase.advance(1))).await?;
    installer.end(end)?;
    Ok(installer)
}

/// The requested channels, or all channels if none was named.
fn chosen(
    kv: &dyn ReadKv,
    all: Vec<ExportedConversation>,
    wanted: &ExportArguments,
) -> Result<Vec<ExportedConversation>, Failure> {
    let names = wanted.channel.iter().map(|typed| {
        let missing = || {
            let next = if wanted.private {
                "`lockstep user channels` lists the private ones"
            } else {
                "private ones need --private"
            };
            Failure::new(format!("there is no channel {}; {next}", safe(typed)))
        };
        let known =
            all.iter().map(|one| Candidate { name: &one.channel.name, details: &one.details, members: &one.members });
        let found = private_channels::name_in(typed).map(|name| read(kv, &ReadChannelKey { name }));
        let key = found.transpose().map_err(StorageError::from)?.and_then(Result::ok).map(|found| found.key);
        let named = key.filter(|name| all.iter().any(|one| one.channel.name == *name));
        private_channels::choose(typed, named, known)?.ok_or_else(missing)
    });
    let names = names.collect::<Result<Vec<_>, _>>()?;
    Ok(all.into_iter().filter(|one| names.is_empty() || names.contains(&one.channel.name)).collect())
}
