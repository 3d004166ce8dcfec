//! `lockstep export`: the messages of a cluster in a file that other programs can read.
//!
//! The export reads a temporary copy of the cluster, so it shows one moment and takes no lock. It needs a primary. The
//! copy is in a directory `lockstep-export-…` beside the file, which only its owner can open. Ctrl-C removes it, and
//! after a crash the next export or backup into the same directory does. The file gets its name only when it is
//! complete.
//!
//! The zip has bookmarks and poll totals under the key `lockstep`. It leaves out deleted messages without replies, and
//! accounts that no message or conversation names. An imported bot appears as a disabled account.
//!
//! Not here: the format of the files (`lockstep_slack::archive::writer`).

use super::backup::{LAST_RESORT, Put, Source, StoreCopied};
use super::restore::Installer;
use crate::backup::folder_of;
use crate::cli::accounts::private_channels::{self, Candidate};
use crate::cli::common::interruption::on_interruption;
use crate::cli::common::operator::Operator;
use crate::cli::common::progress::Phase;
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::terminal::{print, safe};
use crate::cli::common::{CommandError, block_on};
use crate::drafts::WorkFolder;
use clap::{Args, Subcommand};
use lockstep_chat::erasure::excerpt::{Excerpt, NO_OWN_TRACES, UNRELATED};
use lockstep_chat::export::{ExportedConversation, list, read};
use lockstep_chat::{Act, FileLocation, ReadChannelKey, ReadFileLocation, UserName};
use lockstep_console::output::complain;
use lockstep_console::typed_path;
use lockstep_protocol::backup::{Pairs, Record};
use lockstep_protocol::ids::{Incarnation, NodeId, Voter};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::storage::StorageError;
use lockstep_protocol::storage::kv::ReadKv;
use lockstep_slack::archive::writer::{ExportError, Progress, Writer, lines};
use serde_json::json;
use std::fs::File;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;
use tempfile::NamedTempFile;
use tokio_util::sync::CancellationToken;

#[derive(Debug, Args)]
pub struct Export {
    #[command(subcommand)]
    what: ExportCommand,
}

#[derive(Debug, Subcommand)]
enum ExportCommand {
    /// A zip in the format of Slack's export. `lockstep import slack` reads all of it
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
    /// Include private channels and direct conversations
    #[arg(long)]
    private: bool,
    #[command(flatten)]
    config: SettingsFile,
    #[arg(long, help = LAST_RESORT)]
    last_resort: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

impl From<ExportError> for CommandError {
    fn from(error: ExportError) -> Self {
        match error {
            ExportError::Stopped => {
                Self::interrupted("the export was interrupted, and its temporary files are removed")
            }
            ExportError::File(ref cause) => Self::of_io(cause, error.to_string()),
            ExportError::Table(error) => error.into(),
        }
    }
}

pub fn run(arguments: &Export) -> Result<ExitCode, CommandError> {
    let (ExportCommand::Slack(wanted) | ExportCommand::Jsonl(wanted)) = &arguments.what;
    let (channels, messages) =
        into_file(&wanted.file, |copy, file, stop| write(&arguments.what, wanted, copy, file, stop))?;
    let answer = json!({ "channels": channels, "messages": messages });
    print(wanted.json, &answer, [format!("{}: {messages} messages of {channels} channels", wanted.file.display())]);
    Ok(ExitCode::SUCCESS)
}

/// Gives `write` an empty folder for a copy of the store, and a file. The file gets its name only when it is whole.
pub(super) fn into_file<T>(
    path: &Path,
    write: impl FnOnce(&Path, File, &CancellationToken) -> Result<T, CommandError>,
) -> Result<T, CommandError> {
    super::refuse_standard_output(path, "an export")?;
    let taken = || CommandError::new(format!("{}: the file exists; choose another name", path.display()));
    if path.symlink_metadata().is_ok() {
        return Err(taken());
    }
    // The export ends itself. A signal's thread could not remove the folder, because the engine would create it again.
    let stop = CancellationToken::new();
    let signalled = stop.clone();
    on_interruption(move || signalled.cancel())?;
    let folder = WorkFolder::beside(path)
        .map_err(|error| CommandError::new(format!("{}: {error}; choose another name", path.display())))?;
    let file = NamedTempFile::new_in(folder.path()).map_err(ExportError::File)?;
    let written = write(&folder.store(), file.reopen().map_err(ExportError::File)?, &stop);
    let written = written.map_err(|failure| failure.writing_in(folder_of(path)))?;
    file.persist_noclobber(path).map_err(|failed| match failed.error.kind() {
        ErrorKind::AlreadyExists => taken(),
        _ => ExportError::File(failed.error).into(),
    })?;
    Ok(written)
}

pub(super) struct ExportProgress<'s> {
    pub phase: Phase,
    pub stop: &'s CancellationToken,
}

impl Progress for ExportProgress<'_> {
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
    copy: &Path,
    file: File,
    stop: &CancellationToken,
) -> Result<(usize, u64), CommandError> {
    let is_exported = |place: &FileLocation| {
        let is_allowed = place.message.as_ref().is_some_and(|(channel, _)| wanted.private || !channel.is_generated());
        is_allowed && matches!(what, ExportCommand::Slack(_))
    };
    let copied = async {
        let act = Act::Export { with_private: wanted.private };
        copy_to(copy, &Source::freeze(&wanted.config.find()?, act, wanted.last_resort).await?, None, is_exported).await
    };
    let mut installer = block_on(stop.run_until_cancelled(copied)).ok_or(ExportError::Stopped)??;
    let kv = installer.storage.kv_mut().freeze();
    let mut channels = list(&kv, false).map_err(StorageError::from)?;
    if wanted.private {
        channels.extend(list(&kv, true).map_err(StorageError::from)?);
    }
    let channels = chosen(&kv, channels, wanted)?;
    let progress = ExportProgress { phase: Phase::of("exporting conversations", channels.len()), stop };
    let messages = match what {
        ExportCommand::Slack(_) => {
            let url = block_on(gateway_url(wanted))?;
            Writer::new(&kv, &installer.storage.kv_mut().files, file, (&UserName::operator(), &url), &progress)
                .write(&channels)?
        }
        ExportCommand::Jsonl(_) => lines(&kv, file, &channels, &progress)?,
    };
    Ok((channels.len(), messages))
}

/// Empty if no gateway runs. The archive then has only the paths of its files.
async fn gateway_url(wanted: &ExportArguments) -> Result<String, CommandError> {
    Ok(Operator::new(&wanted.config.find()?, Duration::from_secs(2))?.gateway_url().await.unwrap_or_default())
}

/// Copies the store, or its excerpt for one person, and only those files that the export needs.
pub(super) async fn copy_to(
    directory: &Path,
    source: &Source,
    person: Option<&UserName>,
    is_needed: impl Fn(&FileLocation) -> bool,
) -> Result<Installer, CommandError> {
    let mut installer = Installer::begin(directory, Voter::Replica(NodeId(1)), Incarnation(1), &Limits::default())?;
    complain("copying the store");
    let copy = async {
        let put = async |record| installer.put(record);
        let copied = match person {
            Some(person) => copy_excerpt(source, person, put).await?,
            None => source.pairs(put).await?,
        };
        installer.end(copied.last)?;
        let mut needed = Vec::new();
        for manifest in copied.manifests {
            let place =
                read(installer.storage.kv_mut(), &ReadFileLocation { id: manifest.id }).map_err(StorageError::from)?;
            needed.extend(place.is_ok_and(|place| is_needed(&place)).then_some(manifest));
        }

        let phase = Phase::of("copying the chunks of files", needed.iter().map(|file| file.hashes.len()).sum());
        source.files(&needed, async |record| installer.put(record).inspect(|()| phase.advance(1))).await
    };
    source.during(copy).await?;
    Ok(installer)
}

async fn copy_excerpt(source: &Source, person: &UserName, mut put: impl Put) -> Result<StoreCopied, CommandError> {
    let mut excerpt = Excerpt::of(person);
    let find = async |record| {
        let Record::Pairs(pairs) = record else { return Ok(()) };
        Ok(excerpt.find(&mut pairs.iter()).map_err(StorageError::from)?)
    };
    source.pairs_without(&[UNRELATED, NO_OWN_TRACES].concat(), find).await?;

    let select = async |record| {
        let Record::Pairs(pairs) = record else { return Ok(()) };
        let mut kept = Pairs::default();
        excerpt.select(&mut pairs.iter(), &mut |key, value| kept.push(key, value)).map_err(StorageError::from)?;
        put(Record::Pairs(kept)).await
    };
    source.pairs_without(UNRELATED, select).await
}

/// The requested channels, or all channels if none was named.
fn chosen(
    kv: &dyn ReadKv,
    all: Vec<ExportedConversation>,
    wanted: &ExportArguments,
) -> Result<Vec<ExportedConversation>, CommandError> {
    let names = wanted.channel.iter().map(|typed| {
        let missing = || {
            let next = if wanted.private {
                "`lockstep user channels` lists the private ones"
            } else {
                "private ones need --private"
            };
            CommandError::new(format!("there is no channel {}; {next}", safe(typed)))
        };
        let known =
            all.iter().map(|one| Candidate { name: &one.channel.name, details: &one.details, members: &one.members });
        if let Some(namesakes) = private_channels::namesakes_of(typed) {
            let namesakes = read(kv, &namesakes).map_err(StorageError::from)?.unwrap_or_default();
            private_channels::refuse_ambiguous(typed, &namesakes, known.clone())?;
        }
        let found = private_channels::name_in(typed).map(|name| read(kv, &ReadChannelKey { name }));
        let key = found.transpose().map_err(StorageError::from)?.and_then(Result::ok).map(|found| found.key);
        let named = key.filter(|name| all.iter().any(|one| one.channel.name == *name));
        private_channels::choose(typed, named, known)?.ok_or_else(missing)
    });
    let names = names.collect::<Result<Vec<_>, _>>()?;
    Ok(all.into_iter().filter(|one| names.is_empty() || names.contains(&one.channel.name)).collect())
}
