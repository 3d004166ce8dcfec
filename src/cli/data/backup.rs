//! `lockstep backup`: copies a running cluster into one file, as it is after one log entry.
//!
//! One replica freezes a snapshot, and sends it in parts. The primary is used only if no other replica answers. Writes
//! do not wait for the copy.
//!
//! Not here: the file format (`crate::backup`) and the restore (`restore.rs`).

mod files;

use crate::backup::{BackupError, Summary, Writer, read};
use crate::cli::cluster::members::served;
use crate::cli::cluster::verify::{last_applied, replica_addresses};
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::terminal::{moment, print};
use crate::cli::common::{Failure, block_on};
use clap::{Args, Subcommand};
use lockstep_actors::gateway::{ClusterReport, GatewayHandle};
use lockstep_actors::wall_clock::now;
use lockstep_api::json::instant;
use lockstep_chat::Act;
use lockstep_console::output::complain;
use lockstep_console::typed_path;
use lockstep_peer::upkeep::Notice;
use lockstep_protocol::backup::{Copied, CopyFrom, Head, Record};
use lockstep_protocol::ids::{Address, Hash, Index};
use lockstep_protocol::storage::scan::Content;
use lockstep_protocol::store::last_applied_in;
use lockstep_protocol::verify::FreezeAnswer;
use lockstep_protocol::view::View;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::mpsc::{SyncSender, sync_channel};
use std::thread::JoinHandle;
use std::time::Duration;

/// How long the data node waits for the last entry that others have applied. Then it freezes at its current entry.
const FREEZE_WAIT: Duration = Duration::from_secs(2);
/// How long `--last-resort` waits for a primary.
const FAILOVER_WAIT: Duration = Duration::from_secs(5);
/// How long a backup or an export waits by default for a data node that is starting.
const TIMEOUT_S: u64 = 30;
/// The help of `--last-resort`.
pub const LAST_RESORT: &str =
    "If the cluster has no primary, copy the data node that has most entries. Confirmed writes may be missing";
/// How many parts may wait for the disk.
const PARTS_MAX: usize = 2;

#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub struct Backup {
    #[command(subcommand)]
    what: Option<BackupCommand>,
    /// The file to write
    #[arg(required = true, value_parser = typed_path())]
    file: Option<PathBuf>,
    /// Write only the changes since this earlier backup, if the log still has them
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
    #[arg(long, value_name = "SECONDS", default_value_t = TIMEOUT_S)]
    patience: u64,
    /// Print the answer as JSON
    #[arg(long, global = true)]
    json: bool,
}

#[derive(Debug, Subcommand)]
enum BackupCommand {
    /// Check backups for damage, and describe their contents
    Check {
        /// One backup; or a full backup and its incremental backups, in order, as `restore` takes them
        #[arg(required = true, value_name = "FILE", value_parser = typed_path())]
        files: Vec<PathBuf>,
    },
}

impl From<BackupError> for Failure {
    fn from(error: BackupError) -> Self {
        Self::new(error.to_string())
    }
}

/// Makes a backup, or checks one.
pub fn run(arguments: &Backup) -> Result<ExitCode, Failure> {
    let Backup { what, file, since, level, config, last_resort, patience, json } = arguments;
    if let Some(BackupCommand::Check { files }) = what {
        let (summary, subject) = match &files[..] {
            [file] => (read(file, |_| Ok::<_, Failure>(()))?, format!("{} is whole", file.display())),
            _ => (check_chain(files)?, format!("the {} backups are whole, and follow each other", files.len())),
        };
        print(*json, &summary_json(&summary), [format!("{subject}: {}", describe(&summary))]);
        return Ok(ExitCode::SUCCESS);
    }
    let Some(file) = file else { return Err(Failure::usage("name the file to write")) };
    if file == Path::new("-") {
        return Err(Failure::new(
            "a backup cannot go to the standard output, because a failure would leave half a backup there. Name a \
             file, and copy it afterwards",
        ));
    }
    let config = &config.find()?;
    let since = since.as_ref().map(|earlier| read(earlier, |_| Ok::<_, Failure>(()))).transpose()?;
    let (summary, bytes) = make(config, file, (*level, since.as_ref()), Duration::from_secs(*patience), *last_resort)?;
    let mut answer = summary_json(&summary);
    answer["bytes"] = json!(bytes);
    let mut lines = vec![format!("{}, {} kB: {}", file.display(), bytes / 1_000, describe(&summary))];
    if since.is_some() && summary.head.since.is_none() {
        lines.push("This cluster's log does not continue the earlier backup, so this is a full backup.".into());
    }
    print(*json, &answer, lines);
    Ok(ExitCode::SUCCESS)
}

/// Writes a backup, and tells the data nodes. Also returns its size.
pub fn make(
    config: &Path,
    file: &Path,
    (level, since): (Option<i32>, Option<&Summary>),
    patience: Duration,
    is_last_resort: bool,
) -> Result<(Summary, u64), Failure> {
    block_on(async {
        let source = Source::freeze_within(config, patience, Act::Backup, is_last_resort).await?;
        let (summary, bytes) = source.copy_to(file, level, since).await?;
        let operator = &source.operator;
        // A copy that may be stale must not silence the alert about missing backups.
        if source.is_current {
            operator.notify(&operator.gateway.cluster().await, &Notice::BackupMade(summary.head.made_at)).await;
        }
        Ok((summary, bytes))
    })
}

/// Reads all files, and checks that each follows the previous one. Returns the summary of all together.
pub fn check_chain(files: &[PathBuf]) -> Result<Summary, Failure> {
    let mut last: Option<Summary> = None;
    for file in files {
        let next = read(file, |_| Ok::<_, Failure>(()))?;
        let before = last.as_ref().map(|last| (last.end.index, last.end.hash));
        if next.head.since != before {
            let shown = file.display();
            return Err(Failure::new(match (next.head.since, before) {
                (Some((index, _)), None) => {
                    format!("{shown} has only the changes after entry {index}: name the whole backup before it first")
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
                (None, _) => format!("{shown} is a whole backup, and needs none before it"),
            }));
        }
        last = Some(next);
    }
    let Summary { head, end } = last.ok_or_else(|| Failure::new("name a backup"))?;
    Ok(Summary { head: Head { since: None, ..head }, end })
}

/// Describes a backup for people.
pub fn describe(Summary { head, end }: &Summary) -> String {
    let what = match head.since {
        Some((index, _)) => format!("the changes after entry {index}"),
        None => "everything".to_owned(),
    };
    let content = end.content.map_or_else(String::new, |content| format!("; content {content}"));
    format!("{what} up to entry {}, as of {}{content}", end.index, moment(&instant(head.made_at)))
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

type Put<'a> = &'a mut dyn FnMut(Record) -> Result<(), Failure>;

/// A data node that holds a snapshot for a backup or an export. `ticket` identifies the snapshot.
pub struct Source {
    operator: Operator,
    view: View,
    address: Address,
    ticket: u64,
    /// The data nodes that stand in for the source's damaged files: the replicas or, without a primary, all that answer.
    others: Vec<Address>,
    /// The cluster version.
    version: u16,
    /// Whether the snapshot has all writes that were confirmed before the command began.
    is_current: bool,
}

impl Source {
    /// Reports `act` to the audit trail first.
    pub async fn freeze(config: &Path, act: Act, is_last_resort: bool) -> Result<Self, Failure> {
        Self::freeze_within(config, Duration::from_secs(TIMEOUT_S), act, is_last_resort).await
    }

    async fn freeze_within(config: &Path, patience: Duration, act: Act, is_last_resort: bool) -> Result<Self, Failure> {
        let operator = Operator::new(config, patience)?;
        let fallback = |cluster: &ClusterReport| furthest_node(cluster).filter(|_| is_last_resort);
        let has_source = |cluster: &ClusterReport| source_of(cluster).or_else(|| fallback(cluster)).is_some();
        let report = async || {
            if is_last_resort {
                // A cluster that only changes its primary has one again soon.
                let _ = tokio::time::timeout(FAILOVER_WAIT, operator.report_when(|one| source_of(one).is_some())).await;
            }
            operator.report_when(has_source).await
        };
        let mut cluster = report().await;
        if source_of(&cluster).is_some() {
            operator.record(act).await;
            cluster = report().await;
        }
        let is_current = source_of(&cluster).is_some();
        let (view, address) = source_of(&cluster).or_else(|| fallback(&cluster)).ok_or_else(|| no_source(&cluster))?;
        if !is_current {
            complain(format_args!(
                "lockstep: WARNING: the cluster has no primary, so CONFIRMED WRITES MAY BE MISSING. The copy shows \
                 {address} as it was when it last took part, in view {}. The audit trail lacks this command",
                view.number
            ));
        }
        let answering = cluster.reports().map(|report| report.me.clone()).filter(|peer| peer.voter.node().is_some());
        let peers = if is_current { Vec::from_iter(view.replica_peers()) } else { answering.collect() };
        let others = peers.into_iter().map(|peer| peer.address).filter(|other| *other != address).collect();
        // The second try names an index that no node can have passed, so the node freezes at its current entry.
        for (at, wait) in [(last_applied(&cluster), FREEZE_WAIT), (Index(u64::MAX), Duration::ZERO)] {
            let answer = operator.port.freeze(&address, at, wait).await;
            match answer.map_err(|failed| Failure::new(format!("{address}: {failed}")))? {
                FreezeAnswer::Frozen { ticket, .. } => {
                    let version = cluster.reports().map(|report| report.cluster_version).max().unwrap_or_default();
                    return Ok(Self { operator, view, address, ticket, others, version, is_current });
                }
                FreezeAnswer::Passed { .. } => {} // More was written meanwhile. Any moment will do.
                FreezeAnswer::NoStore => break,
            }
        }
        Err(Failure::new(format!("the data node at {address} is still syncing; try again")))
    }

    /// The next part. None if `from` is an entry, and the log does not continue from it or the snapshot is gone.
    async fn part(&self, from: CopyFrom) -> Result<Option<Copied>, Failure> {
        let part = self.operator.port.copy(&self.address, self.ticket, &from).await;
        match part.map_err(|failed| Failure::new(format!("{}: {failed}", self.address)))? {
            Copied::Unreadable(why) => Err(Failure::new(format!("{} cannot read its data: {why}", self.address))),
            Copied::Gone if matches!(from, CopyFrom::Entry(..)) => Ok(None),
            Copied::Gone => Err(Failure::new(format!("{} has restarted, or was too busy; try again", self.address))),
            part => Ok(Some(part)),
        }
    }

    async fn copy_to(
        &self,
        file: &Path,
        level: Option<i32>,
        earlier: Option<&Summary>,
    ) -> Result<(Summary, u64), Failure> {
        let earlier = earlier.filter(|earlier| earlier.head.cluster == self.view.cluster);
        let since = earlier.map(|earlier| (earlier.end.index, earlier.end.hash));
        let first = match since {
            Some((index, hash)) => self.part(CopyFrom::Entry(index, hash)).await?,
            None => None,
        };
        let since = since.filter(|_| first.is_some());
        let head = Head { cluster: self.view.cluster, view: self.view.number, made_at: now(), since };
        let (parts, writer) = spawn_writer(Writer::create(file, (&head, self.version), level)?);
        // The writer ends early only after a failure, and returns that error itself.
        let mut put = |record| parts.send(record).map_err(|_| Failure::new("the file cannot be written"));
        let copied = self.copy(first.zip(since), true, &mut put).await;
        drop(parts);
        let writer = writer.join().map_err(|_| Failure::new("the thread that writes the file has failed"))??;
        let (last, content) = copied?;
        let (end, bytes) = writer.finish(last, content)?;
        Ok((Summary { head, end }, bytes))
    }

    /// Copies the whole store, or the entries that begin with this part and follow this entry. Then releases the snapshot.
    /// Returns the last applied entry and, for the whole store, the digest of the user data.
    pub async fn copy(
        &self,
        entries: Option<(Copied, (Index, Hash))>,
        with_files: bool,
        put: Put<'_>,
    ) -> Result<((Index, Hash), Option<Hash>), Failure> {
        let mut manifests = Vec::new();
        let mut list_and_put = |record| {
            manifests.extend(files::manifests_in(&record)?);
            put(record)
        };
        let mut copied = match entries {
            Some((first, since)) => self.entries(first, since, &mut list_and_put).await.map(|end| (end, None)),
            None => self.pairs(&mut list_and_put).await.map(|(end, content)| (end, Some(content))),
        };
        if with_files && copied.is_ok() {
            copied = self.files(&manifests, put).await.and(copied);
        }
        // An earlier release refuses this, and drops the snapshot after a minute.
        let _ = self.operator.port.notify(&self.address, &Notice::SnapshotRead(self.ticket)).await;
        copied
    }

    /// Copies all key-value pairs. Returns the last applied entry, and the digest of the user data.
    async fn pairs(&self, put: Put<'_>) -> Result<((Index, Hash), Hash), Failure> {
        let (mut from, mut end, mut content) = (CopyFrom::Pair(None), None, Content::default());
        loop {
            let Some(Copied::Pairs(pairs, is_last)) = self.part(from).await? else { return Err(unexpected_answer()) };
            content.add_all(&pairs);
            end = end.or_else(|| pairs.iter().find_map(|(key, value)| last_applied_in(key, value)));
            from = pairs.following();
            put(Record::Pairs(pairs))?;
            if is_last {
                return Ok((end.ok_or_else(|| Failure::new("the cluster holds nothing yet"))?, content.digest()));
            }
        }
    }

    /// Copies all entries after an earlier backup. Returns the last one.
    async fn entries(&self, mut part: Copied, mut end: (Index, Hash), put: Put<'_>) -> Result<(Index, Hash), Failure> {
        loop {
            let Copied::Entries(entries, is_last) = part else { return Err(unexpected_answer()) };
            end = entries.last().map_or(end, |last| (last.index, last.hash));
            put(Record::Entries(entries))?;
            if is_last {
                return Ok(end);
            }
            let next = self.part(CopyFrom::Entry(end.0, end.1)).await?;
            part = next.ok_or_else(|| Failure::new("the log was truncated during the backup; try again"))?;
        }
    }
}

/// The data node that answers and has applied most entries, with the view that it knows.
fn furthest_node(cluster: &ClusterReport) -> Option<(View, Address)> {
    let nodes = cluster.nodes.iter().filter_map(|node| Some((node.report.as_ref().ok()?, &node.address)));
    let nodes = nodes.filter(|(report, _)| report.me.voter.node().is_some() && report.status.applied > Index(0));
    let (report, address) = nodes.max_by_key(|(report, _)| report.status.applied)?;
    Some((report.status.view.as_deref()?.clone(), address.clone()))
}

fn no_source(cluster: &ClusterReport) -> Failure {
    let cause = Failure::unavailable(cluster);
    if furthest_node(cluster).is_none() {
        return cause;
    }
    Failure::new(format!("{cause}. A copy could lack confirmed writes now. To take one anyway, add --last-resort"))
}

/// The view in which a primary serves, and a replica of it that answers. Without a primary, the nodes that answer may
/// have missed later views and their writes.
fn source_of(cluster: &ClusterReport) -> Option<(View, Address)> {
    let view = &*served(cluster)?;
    let addresses = replica_addresses(cluster, view).into_iter().filter_map(|(id, place)| Some((id, place.ok()?)));
    let (_, address) = addresses.min_by_key(|(id, _)| *id == view.primary)?;
    Some((view.clone(), address))
}

fn unexpected_answer() -> Failure {
    Failure::new("the data node sent an unexpected answer; check the versions with `lockstep status`")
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
