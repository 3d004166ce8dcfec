//! `lockstep backup`: copies a running cluster into one file, as it is after one log entry.
//!
//! Until the first write after a restore, `lockstep verify` shows the same `content` digest that this command printed
//! for the full backup.
//!
//! Reading order: `source` and `files` (the copy), this file (the command), and `nightly` (the nightly backups to a
//! repository).
//!
//! Not here: the file format (`crate::backup`) and the restore (`restore.rs`).

mod files;
pub mod nightly;
mod source;

pub use files::manifests_in;
pub use source::{Put, Source, StoreCopied};

use super::repository::{self, Opening};
use crate::backup::{BackupError, Summary, Writer, folder_of, open, read_from};
use crate::cli::common::interruption::on_interruption;
use crate::cli::common::progress::{Counted, Phase};
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::terminal::{moment, print};
use crate::cli::common::{CommandError, block_on};
use clap::{Args, Subcommand};
use lockstep_chat::Act;
use lockstep_console::typed_path;
use lockstep_gateway::json::instant;
use lockstep_protocol::backup::{CopyFrom, Head, Record};
use lockstep_setup::proxy::ProxyFlags;
use serde_json::{Value, json};
use std::fs::{File, Metadata};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::thread::JoinHandle;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// How long a backup or an export waits by default for a data node that is starting.
const TIMEOUT_S: u64 = 30;
/// The help of `--last-resort`.
pub const LAST_RESORT: &str = "If the cluster has no primary, copy the data node that has most entries. Confirmed writes may be missing. \
     `lockstep status` does not count such a file as the last backup";
/// How many parts may wait for the disk.
const PARTS_MAX: usize = 2;

#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub struct Backup {
    #[command(subcommand)]
    what: Option<BackupCommand>,
    /// The file to write
    #[arg(required_unless_present = "now", value_parser = typed_path())]
    file: Option<PathBuf>,
    /// Instead of a file, make the backup of `lockstep set backups` now, and wait for it
    #[arg(long, conflicts_with_all = ["file", "since", "level", "last_resort", "json"])]
    now: bool,
    /// With --now: read back all earlier parts, and upload any damaged ones again
    #[arg(long, requires = "now", conflicts_with = "file")]
    check_all: bool,
    /// Write an incremental backup, with only the changes since this earlier backup
    ///
    /// It also contains texts that were deleted in the meantime. The log is truncated once a day. If it no longer
    /// reaches back to the earlier backup, the command makes a full backup and says so.
    #[arg(long, value_name = "EARLIER", value_parser = typed_path())]
    since: Option<PathBuf>,
    /// Compress with this zstd level, 1 to 19: the file is smaller, and the backup takes longer
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(i32).range(1..=19))]
    level: Option<i32>,
    #[command(flatten)]
    config: SettingsFile,
    #[arg(long, help = LAST_RESORT)]
    last_resort: bool,
    /// Seconds to wait while the cluster has no primary
    #[arg(long = "patience", value_name = "SECONDS", default_value_t = TIMEOUT_S)]
    timeout: u64,
    /// Print the result as JSON
    #[arg(long, global = true)]
    json: bool,
}

#[derive(Debug, Subcommand)]
enum BackupCommand {
    /// Check backups for damage, and describe their contents
    Check {
        /// One backup, or a full backup and its incremental backups in order, or the location that was given to
        /// `lockstep set backups`
        #[arg(required = true, value_name = "FILE", value_parser = typed_path())]
        files: Vec<PathBuf>,
        #[command(flatten)]
        opening: Opening,
        #[command(flatten)]
        outgoing: Box<ProxyFlags>,
    },
}

impl From<BackupError> for CommandError {
    fn from(error: BackupError) -> Self {
        if let BackupError::File(_, cause) = &error {
            Self::of_io(cause, error.to_string())
        } else {
            Self::new(error.to_string())
        }
    }
}

/// Makes a backup, or checks one.
pub fn run(arguments: &Backup) -> Result<ExitCode, CommandError> {
    let Backup { what, file, now, check_all, since, level, config, last_resort, timeout, json } = arguments;
    if let Some(BackupCommand::Check { files, opening, outgoing }) = what {
        let (summary, subject) = match &files[..] {
            [address] if repository::is_address(address) => match repository::check(address, opening, outgoing)? {
                (summary, 0) => (summary, "the backup is intact".to_owned()),
                (summary, lost) => (summary, format!("the backup has all messages, but lacks {lost} of its files")),
            },
            [file] => (check_file(file)?, format!("{} is intact", file.display())),
            _ => (check_chain(files)?, format!("the {} backups are intact, and follow each other", files.len())),
        };
        print(*json, &summary_json(&summary), [format!("{subject}: {}", describe(&summary))]);
        return Ok(ExitCode::SUCCESS);
    }
    let timeout = Duration::from_secs(*timeout);
    if *now {
        block_on(nightly::request_and_wait(&config.find()?, timeout, *check_all))?;
        return Ok(ExitCode::SUCCESS);
    }
    let Some(file) = file else { return Err(CommandError::usage("name the file to write")) };
    super::refuse_standard_output(file, "a backup")?;
    let config = &config.find()?;
    let since = since.as_ref().map(|earlier| check_file(earlier)).transpose()?;
    let backup = FileBackup {
        level: *level,
        since: since.as_ref(),
        is_last_resort: *last_resort,
        ..FileBackup::new(file, timeout)
    };
    let stop = backup.stop.clone();
    on_interruption(move || stop.cancel())?;
    let (summary, bytes) = backup.make(config)?;
    let mut answer = summary_json(&summary);
    answer["bytes"] = json!(bytes);
    let mut lines = vec![format!("{}, {} kB: {}", file.display(), bytes / 1_000, describe(&summary))];
    if since.is_some() && summary.head.since.is_none() {
        lines.push("This cluster's log does not continue the earlier backup, so this is a full backup.".into());
    }
    print(*json, &answer, lines);
    Ok(ExitCode::SUCCESS)
}

/// A backup into one file.
pub struct FileBackup<'a> {
    pub file: &'a Path,
    pub level: Option<i32>,
    pub since: Option<&'a Summary>,
    pub timeout: Duration,
    pub is_last_resort: bool,
    /// Whether the backup fails before it fills its disk.
    pub keeps_reserve: bool,
    pub stop: CancellationToken,
}

impl<'a> FileBackup<'a> {
    pub fn new(file: &'a Path, timeout: Duration) -> Self {
        let stop = CancellationToken::new();
        Self { file, level: None, since: None, timeout, is_last_resort: false, keeps_reserve: false, stop }
    }

    /// Writes the file, and reports it to the cluster. Also returns its size.
    pub fn make(&self, config: &Path) -> Result<(Summary, u64), CommandError> {
        block_on(async {
            let source = Source::freeze_within(config, self.timeout, Act::Backup, self.is_last_resort);
            let source = self.unless_stopped(source).await?;
            let (summary, bytes) = self.write(&source).await?;
            source.announce(summary.head.made_at).await;
            Ok((summary, bytes))
        })
    }

    async fn unless_stopped<T>(&self, work: impl Future<Output = Result<T, CommandError>>) -> Result<T, CommandError> {
        let text = "the backup was interrupted, and its unfinished file is removed".to_owned();
        self.stop.run_until_cancelled(work).await.ok_or(CommandError::interrupted(text))?
    }

    async fn write(&self, source: &Source) -> Result<(Summary, u64), CommandError> {
        // Without a primary, only the whole store tells where each file is now.
        let earlier = self.since.filter(|earlier| earlier.head.cluster == source.view.cluster && source.is_current);
        let since = earlier.map(|earlier| (earlier.end.index, earlier.end.hash));
        let first = match since {
            Some((index, hash)) => source.part(CopyFrom::Entry(index, hash)).await?,
            None => None,
        };
        let head = source.head(if first.is_some() { since } else { None });
        let (parts, writer) = spawn_writer(Writer::create(self.file, &head, self.level)?);
        let put = async |record| {
            if self.keeps_reserve {
                lockstep_repository::require_space(folder_of(self.file), 0)?;
            }
            // The writer ends early only after a failure, and returns that error itself.
            parts.send(record).map_err(|_| CommandError::new("the file cannot be written"))
        };
        let copy = async {
            let copied = match first.zip(since) {
                Some((first, since)) => source.entries(first, since, &put).await?,
                None => source.pairs(&put).await?,
            };
            source.files(&copied.manifests, &put).await.map(|()| copied)
        };
        let copied = source.during(self.unless_stopped(copy)).await;
        drop(parts);
        let writer = writer.join().map_err(|_| CommandError::new("the thread that writes the file has failed"))??;
        let copied = copied?;
        let (end, bytes) = writer.finish(copied.last, copied.content)?;
        Ok((Summary { head, end }, bytes))
    }
}

/// Reads a backup from its present position, and shows the progress. `path` only names it.
pub fn read_shown(
    file: &File,
    path: &Path,
    visit: impl FnMut(Record) -> Result<(), CommandError>,
) -> Result<Summary, CommandError> {
    let bytes = file.metadata().ok().filter(Metadata::is_file).map(|about| about.len());
    read_from(Counted(file, Phase::of_bytes(format!("reading {}", path.display()), bytes)), path, visit)
}

fn check_file(path: &Path) -> Result<Summary, CommandError> {
    read_shown(&open(path)?, path, |_| Ok(()))
}

/// Reads all files, and checks that each follows the previous one. Returns the summary of all together.
pub fn check_chain(files: &[PathBuf]) -> Result<Summary, CommandError> {
    let mut last: Option<Summary> = None;
    for file in files {
        let next = check_file(file)?;
        let before = last.as_ref().map(|last| (last.end.index, last.end.hash));
        if next.head.since != before {
            let shown = file.display();
            return Err(CommandError::new(match (next.head.since, before) {
                (Some((index, _)), None) => {
                    format!("{shown} has only the changes after entry {index}: name the full backup before it first")
                }
                (Some((index, _)), Some((end, _))) if index == end => {
                    format!("{shown} continues another history than the backup before it: name backups of one cluster")
                }
                (Some((index, _)), Some((end, _))) => {
                    format!(
                        "{shown} goes on after entry {index}, and the backup before it ends with entry {end}: name each \
                         backup once, the oldest first, and leave none out"
                    )
                }
                (None, _) => format!("{shown} is a full backup, and needs none before it"),
            }));
        }
        last = Some(next);
    }
    let Summary { head, end } = last.ok_or_else(|| CommandError::new("name a backup"))?;
    Ok(Summary { head: Head { since: None, ..head }, end })
}

/// Describes a backup for people.
pub fn describe(Summary { head, end }: &Summary) -> String {
    let what = match head.since {
        Some((index, _)) => format!("the changes after entry {index}"),
        None => "everything".to_owned(),
    };
    let content = end.content.map_or_else(String::new, |content| format!("; content {content}"));
    format!("{what} up to entry {}, as of {} UTC{content}", end.index, moment(instant(head.made_at)))
}

fn summary_json(Summary { head, end }: &Summary) -> Value {
    json!({
        "cluster": head.cluster.to_string(),
        "made_at": instant(head.made_at),
        "since": head.since.map(|(index, _)| index.0),
        "index": end.index.0,
        "content": end.content.map(|content| content.to_string()),
    })
}

/// Compresses and writes on a thread of its own, while the next part is on its way.
fn spawn_writer(mut writer: Writer) -> (SyncSender<Record>, JoinHandle<Result<Writer, BackupError>>) {
    let (parts, queue) = sync_channel(PARTS_MAX);
    let thread = std::thread::spawn(move || {
        queue.iter().try_for_each(|record| writer.put(&record))?;
        Ok(writer)
    });
    (parts, thread)
}
