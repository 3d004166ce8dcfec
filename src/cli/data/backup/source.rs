//! The data node from which a backup or an export copies the cluster, as it is after one log entry.
//!
//! One replica freezes a snapshot, and sends it in parts. The primary is used only if no other replica answers. Writes
//! do not wait for the copy.

use super::TIMEOUT_S;
use super::files::manifests_in;
use crate::cli::cluster::members::served;
use crate::cli::cluster::verify::{last_applied, replica_addresses};
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::progress::Phase;
use lockstep_actors::gateway::{ClusterReport, GatewayHandle};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Act, Manifest};
use lockstep_console::output::complain;
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::service::files::bucket::{BucketChoice, FileBucket, FileKey};
use lockstep_peer::maintenance::Notice;
use lockstep_protocol::backup::{Copied, CopyFrom, Head, Record};
use lockstep_protocol::ids::{Address, Hash, Index, Timestamp};
use lockstep_protocol::storage::scan::Content;
use lockstep_protocol::store::last_applied_in;
use lockstep_protocol::verify::FreezeAnswer;
use lockstep_protocol::view::View;
use std::cell::RefCell;
use std::path::Path;
use std::time::Duration;
use tokio::sync::OnceCell;

/// How long the data node waits for the last entry that others have applied. Then it freezes at its current entry.
const FREEZE_WAIT: Duration = Duration::from_secs(2);
/// How long `--last-resort` waits for a primary.
const FAILOVER_WAIT: Duration = Duration::from_secs(5);
/// A node drops a snapshot that is unused for a minute.
const KEEP_ALIVE: Duration = Duration::from_secs(15);

/// Takes the records of a copy.
pub trait Put: AsyncFnMut(Record) -> Result<(), CommandError> {}

impl<F: AsyncFnMut(Record) -> Result<(), CommandError>> Put for F {}

/// The result of copying the store, or the entries since an earlier backup.
pub struct StoreCopied {
    pub last: (Index, Hash),
    /// For the whole store, the digest of the users' data.
    pub content: Option<Hash>,
    /// The files that the copy lists.
    pub manifests: Vec<Manifest>,
}

/// A data node that holds a snapshot for a backup or an export. `ticket` identifies the snapshot.
pub struct Source {
    pub(super) operator: Operator,
    pub(super) view: View,
    pub(super) address: Address,
    ticket: u64,
    /// The data nodes that stand in for the source's damaged files: the replicas or, without a primary, all that answer.
    pub(super) others: Vec<Address>,
    /// Whether the snapshot has all writes that were confirmed before the command began.
    pub(super) is_current: bool,
    pub(super) bucket: OnceCell<Option<FileBucket>>,
    pub(super) bucket_fault: std::cell::OnceCell<String>,
    pub(super) copied_choice: RefCell<BucketChoice>,
    pub(super) copied_key: RefCell<FileKey>,
}

impl Source {
    /// Reports `act` to the audit log first. Only a command that shows and changes no content may go without one.
    pub async fn freeze(
        config: &Path,
        act: impl Into<Option<Act>>,
        is_last_resort: bool,
    ) -> Result<Self, CommandError> {
        Self::freeze_within(config, Duration::from_secs(TIMEOUT_S), act, is_last_resort).await
    }

    pub async fn freeze_within(
        config: &Path,
        timeout: Duration,
        act: impl Into<Option<Act>>,
        is_last_resort: bool,
    ) -> Result<Self, CommandError> {
        let operator = Operator::new(config, timeout)?;
        let fallback = |cluster: &ClusterReport| if is_last_resort { furthest_node(cluster) } else { None };
        let has_source = |cluster: &ClusterReport| source_of(cluster).or_else(|| fallback(cluster)).is_some();
        let report = async || {
            if is_last_resort {
                // A cluster that only changes its primary has one again soon.
                let _ = tokio::time::timeout(FAILOVER_WAIT, operator.report_when(|one| source_of(one).is_some())).await;
            }
            operator.report_when(has_source).await
        };
        let mut cluster = report().await;
        if source_of(&cluster).is_some()
            && let Some(act) = act.into()
        {
            operator.record(act).await;
            cluster = report().await;
        }
        let is_current = source_of(&cluster).is_some();
        let (view, address) = source_of(&cluster).or_else(|| fallback(&cluster)).ok_or_else(|| no_source(&cluster))?;
        if !is_current {
            complain(format_args!(
                "lockstep: WARNING: the cluster has no primary, so CONFIRMED WRITES MAY BE MISSING. The copy shows \
                 {address} as it was when it last took part, in view {}. The audit log lacks this command",
                view.number
            ));
        }
        let answering = cluster.reports().map(|report| report.me.clone()).filter(|peer| peer.voter.node().is_some());
        let peers = if is_current { Vec::from_iter(view.replica_peers()) } else { answering.collect() };
        let others = peers.into_iter().map(|peer| peer.address).filter(|other| *other != address).collect();
        // The second try names an index that no node can have passed, so the node freezes at its current entry.
        for (at, wait) in [(last_applied(&cluster), FREEZE_WAIT), (Index(u64::MAX), Duration::ZERO)] {
            let answer = operator.port.freeze(&address, at, wait).await;
            match answer.map_err(|failed| CommandError::new(format!("{address}: {failed}")))? {
                FreezeAnswer::Frozen { ticket, .. } => {
                    let (bucket, bucket_fault, copied_choice, copied_key) = Default::default();
                    return Ok(Self {
                        operator,
                        view,
                        address,
                        ticket,
                        others,
                        is_current,
                        bucket,
                        bucket_fault,
                        copied_choice,
                        copied_key,
                    });
                }
                FreezeAnswer::Passed { .. } => {} // More was written meanwhile. Any moment will do.
                FreezeAnswer::NoStore => break,
            }
        }
        Err(CommandError::new(format!("the data node at {address} is still syncing; try again")))
    }

    /// The next part. None if `from` is an entry, and the log does not continue from it or the snapshot is gone.
    pub(super) async fn part(&self, from: CopyFrom) -> Result<Option<Copied>, CommandError> {
        let part = self.operator.port.copy(&self.address, self.ticket, &from).await;
        match part.map_err(|failed| CommandError::new(format!("{}: {failed}", self.address)))? {
            Copied::Unreadable(why) => Err(CommandError::new(format!("{} cannot read its data: {why}", self.address))),
            Copied::Gone if matches!(from, CopyFrom::Entry(..)) => Ok(None),
            Copied::Gone => {
                Err(CommandError::new(format!("{} has restarted, or was too busy; try again", self.address)))
            }
            part => Ok(Some(part)),
        }
    }

    /// Keeps the snapshot while `work` runs, and then releases it. The source deletes no file meanwhile.
    pub async fn during<T>(&self, work: impl Future<Output = Result<T, CommandError>>) -> Result<T, CommandError> {
        // No key follows this one, so the request costs nothing.
        let renew = async || self.part(CopyFrom::Pair(Some(vec![u8::MAX]))).await.map(drop);
        let keep_alive = async {
            loop {
                tokio::time::sleep(KEEP_ALIVE).await;
                renew().await?;
            }
        };
        let result = tokio::select! {
            result = work => result,
            failed = keep_alive => failed,
        };
        // Without its snapshot, the source may have deleted files that the copy lists.
        let is_kept = if result.is_ok() { renew().await } else { Ok(()) };
        let _ = self.operator.port.notify(&self.address, &Notice::SnapshotRead(self.ticket)).await;
        is_kept.and(result)
    }

    pub(super) fn head(&self, since: Option<(Index, Hash)>) -> Head {
        Head { cluster: self.view.cluster, view: self.view.number, made_at: now(), since }
    }

    /// Reports a finished backup to the cluster. A copy that may be stale must not hide the problem of missing backups.
    pub(super) async fn announce(&self, at: Timestamp) {
        if self.is_current {
            self.operator.notify(&self.operator.gateway.cluster().await, &Notice::BackupMade(at)).await;
            // The data nodes may all be replaced one day.
            let _ = self.operator.service().change_metadata(|backups: &mut Backups| backups.last_at = Some(at)).await;
        }
    }

    /// Copies all key-value pairs.
    pub async fn pairs(&self, put: impl Put) -> Result<StoreCopied, CommandError> {
        self.pairs_without(&[], put).await
    }

    /// Leaves out most of the pairs whose keys begin as one of `skipped`. Such a copy has no digest.
    pub async fn pairs_without(&self, skipped: &[&[u8]], mut put: impl Put) -> Result<StoreCopied, CommandError> {
        let phase = Phase::of_bytes("reading the store", None);
        let mut from = CopyFrom::Pair(None);
        let mut last = None;
        let mut content = skipped.is_empty().then(Content::default);
        let mut manifests = Vec::new();
        loop {
            let Some(Copied::Pairs(pairs, is_last)) = self.part(from).await? else {
                return Err(CommandError::unexpected_answer());
            };
            if let Some(content) = &mut content {
                content.add_all(&pairs);
            }
            phase.advance(pairs.bytes().len());
            self.note_bucket(&pairs);
            last = last.or_else(|| last_applied_in(&pairs));
            from = pairs.following(skipped);
            let record = Record::Pairs(pairs);
            manifests.extend(manifests_in(&record)?);
            put(record).await?;
            if is_last {
                let last = last.ok_or_else(|| CommandError::new("the cluster holds nothing yet"))?;
                return Ok(StoreCopied { last, content: content.map(Content::digest), manifests });
            }
        }
    }

    /// Copies the entries that begin with this part, and follow the entry `last`.
    pub(super) async fn entries(
        &self,
        mut part: Copied,
        mut last: (Index, Hash),
        mut put: impl Put,
    ) -> Result<StoreCopied, CommandError> {
        let mut manifests = Vec::new();
        loop {
            let Copied::Entries(entries, is_last) = part else { return Err(CommandError::unexpected_answer()) };
            last = entries.last().map_or(last, |entry| (entry.index, entry.hash));
            let record = Record::Entries(entries);
            manifests.extend(manifests_in(&record)?);
            put(record).await?;
            if is_last {
                return Ok(StoreCopied { last, content: None, manifests });
            }
            let next = self.part(CopyFrom::Entry(last.0, last.1)).await?;
            part = next.ok_or_else(|| CommandError::new("the log was truncated during the backup; try again"))?;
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

fn no_source(cluster: &ClusterReport) -> CommandError {
    let cause = CommandError::unavailable(cluster);
    if furthest_node(cluster).is_none() {
        return cause;
    }
    CommandError::new(format!("{cause}. A copy could lack confirmed writes now. To take one anyway, add --last-resort"))
}

/// The view in which a primary serves, and a replica of it that answers. Without a primary, the nodes that answer may
/// have missed later views and their writes.
fn source_of(cluster: &ClusterReport) -> Option<(View, Address)> {
    let view = &*served(cluster)?;
    let addresses = replica_addresses(cluster, view).into_iter().filter_map(|(id, place)| Some((id, place.ok()?)));
    let (_, address) = addresses.min_by_key(|(id, _)| *id == view.primary)?;
    Some((view.clone(), address))
}
