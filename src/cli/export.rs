//! `lockstep export`: the messages of a cluster in a file that other programs can read.
//!
//! The export reads a temporary copy of the cluster. So it shows one moment, and takes no lock.
//!
//! Not here: the form of the files (`crate::archive::writer`).

use super::backup::Source;
use super::restore::Installer;
use super::terminal::print;
use super::{Failure, block_on};
use crate::archive::writer::{ExportError, Writer, lines};
use crate::backup::folder_of;
use clap::{Args, Subcommand};
use lockstep_lab::typed_path;
use lockstep_protocol::ids::{Incarnation, NodeId, Voter};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::operation::export::{ExportedConversation, list};
use lockstep_protocol::operation::{ChannelName, UserName};
use lockstep_protocol::storage::StorageError;
use serde_json::json;
use std::fs::{self, File};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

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
    /// Only this channel. May be repeated
    #[arg(long, value_name = "CHANNEL")]
    channel: Vec<String>,
    /// Private channels and direct conversations, too
    #[arg(long)]
    private: bool,
    /// The settings file of any node or gateway, for the seeds and the secret
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    config: PathBuf,
    /// Print the answer as JSON
    #[arg(long)]
    json: bool,
}

impl From<ExportError> for Failure {
    fn from(error: ExportError) -> Self {
        Self::new(error.to_string())
    }
}

pub fn run(arguments: &Export) -> Result<ExitCode, Failure> {
    let (ExportCommand::Slack(wanted) | ExportCommand::Jsonl(wanted)) = &arguments.what;
    let file = File::options().write(true).create_new(true).mode(0o600).open(&wanted.file);
    let file =
        file.map_err(|error| Failure::new(format!("{}: {error}; choose another name", wanted.file.display())))?;
    let written = write(&arguments.what, wanted, file);
    if written.is_err() {
        let _ = fs::remove_file(&wanted.file); // Half an export is of no use.
    }
    let (channels, messages) = written?;
    let answer = json!({ "channels": channels, "messages": messages });
    print(wanted.json, &answer, [format!("{}: {messages} messages of {channels} channels", wanted.file.display())]);
    Ok(ExitCode::SUCCESS)
}

fn write(what: &ExportCommand, wanted: &ExportArguments, file: File) -> Result<(usize, u64), Failure> {
    // Beside the file, because the system's folder for temporary files is often in memory.
    let mut copy = tempfile::Builder::new();
    let copy = copy.prefix("lockstep-export-").permissions(fs::Permissions::from_mode(0o700));
    let copy = copy.tempdir_in(folder_of(&wanted.file)).map_err(ExportError::File)?;
    let mut installer = copy_to(copy.path(), &wanted.config)?;
    let kv = installer.storage.kv_mut().freeze();
    let mut channels = list(&kv, false).map_err(StorageError::from)?;
    if wanted.private {
        channels.extend(list(&kv, true).map_err(StorageError::from)?);
    }
    let channels = chosen(channels, &wanted.channel)?;
    let messages = match what {
        ExportCommand::Slack(_) => Writer::new(&kv, file, UserName::operator()).write(&channels)?,
        ExportCommand::Jsonl(_) => lines(&kv, file, &channels)?,
    };
    Ok((channels.len(), messages))
}

fn copy_to(directory: &Path, config: &Path) -> Result<Installer, Failure> {
    let mut installer = Installer::begin(directory, Voter::Replica(NodeId(1)), Incarnation(1), &Limits::default())?;
    let (end, _) = block_on(async {
        let source = Source::freeze(config).await?;
        source.pairs(&mut |record| installer.put(record)).await
    })?;
    installer.end(end)?;
    Ok(installer)
}

/// The requested channels, or all channels if none was named.
fn chosen(all: Vec<ExportedConversation>, wanted: &[String]) -> Result<Vec<ExportedConversation>, Failure> {
    let names = wanted.iter().map(|name| ChannelName::new(name.trim_start_matches('#')));
    let names = names.collect::<Result<Vec<_>, _>>()?;
    if let Some(missing) = names.iter().find(|name| all.iter().all(|one| one.channel.name != **name)) {
        return Err(Failure::new(format!("there is no channel {missing}; private ones need --private")));
    }
    Ok(all.into_iter().filter(|one| names.is_empty() || names.contains(&one.channel.name)).collect())
}
