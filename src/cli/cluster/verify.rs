//! `lockstep verify`: checks that all replicas hold the same data (S5), while they serve. The exit code is 0 if all are
//! equal. It is 1 if a data node differs, cannot read its data, is unreachable, or is outside the view.
//!
//! All replicas freeze a snapshot at the same index. Each one scans its snapshot, and this command compares the
//! results. It uses the peer ports, like `remove` and `drain`. Each node also reads its files, and begins to repair
//! a damaged one. Otherwise the comparison changes nothing.
//!
//! Not here: finding the first difference (`lockstep_protocol::verify`), and the bucket and the backup (`all`).

mod all;
mod files;

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::terminal::{print, safe};
use crate::cli::data::repository::recovery_key;
use clap::Args;
use futures_util::future::join_all;
use lockstep_actors::gateway::{ClusterReport, GatewayHandle, NodeAnswer, Unanswered};
use lockstep_console::typed_path;
use lockstep_protocol::ids::{Address, Index, NodeId, Voter};
use lockstep_protocol::verify::{
    Bisect, Comparison, Divergence, Finding, FreezeAnswer, Scan, ScanAnswer, ScanResult, Target, judge, next_target,
};
use lockstep_protocol::view::View;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

/// How long a node waits to reach the index of the snapshot.
const FREEZE_WAIT: Duration = Duration::from_secs(2);

/// The most tries to freeze at a common index. A try fails if a replica has passed the index, or lags behind others.
const ROUNDS_MAX: u32 = 10;

#[derive(Debug, Args)]
pub struct Arguments {
    #[command(flatten)]
    config: SettingsFile,
    /// How long each node may take to read its data
    #[arg(long = "patience", value_name = "SECONDS", default_value_t = 3_600)]
    timeout: u64,
    /// Also check all files in the bucket, and the last nightly backup
    ///
    /// The exit code is 0 only if every part is intact and was fully checked. Without a nightly backup from the last 36
    /// hours, it is 1.
    #[arg(long)]
    all: bool,
    /// With --all: a file with the recovery key, to decrypt and read that backup in full
    #[arg(long, value_name = "FILE", requires = "all", value_parser = typed_path())]
    key_file: Option<PathBuf>,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let config = arguments.config.find()?;
    let key = arguments.key_file.as_deref().map(|file| recovery_key(Some(file))).transpose()?;
    let timeout = Duration::from_secs(arguments.timeout);

    let report = Run { operator: Operator::new(&config, timeout)?, timeout }.report().await?;
    if arguments.all {
        return all::run(&config, &report, key, arguments.json).await;
    }

    print(arguments.json, &report.json(), report.lines());
    Ok(if report.is_good() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Where a data node is, or why it cannot be asked.
pub type ReplicaAddress = Result<Address, String>;

/// One comparison.
struct Run {
    operator: Operator,
    timeout: Duration,
}

/// The result of a comparison.
struct Report {
    view: Arc<View>,
    index: Index,
    held: BTreeMap<NodeId, ScanResult>,
    verdict: Comparison,
    /// Where each replica with a different history diverged.
    since: BTreeMap<NodeId, Divergence>,
    files: BTreeMap<NodeId, files::Checked>,
}

impl Run {
    async fn report(&self) -> Result<Report, CommandError> {
        let cluster = self.operator.gateway.cluster().await;
        let Some(view) = cluster.view.clone() else { return Err(CommandError::unavailable(&cluster)) };
        let mut addresses = replica_addresses(&cluster, &view);
        let (index, tickets) = self.freeze(&mut addresses, last_applied(&cluster)).await?;
        let held = self.scan(&addresses, &tickets).await;
        let verdict = judge(&held, Some(view.primary));
        let since = self.search(&addresses, &held, &verdict, index).await;
        let files = files::check(&self.operator, &addresses, self.timeout).await;
        Ok(Report { view, index, held, verdict, since, files })
    }

    /// Freezes a snapshot on all replicas at one index. A replica that does not answer is not asked again.
    async fn freeze(
        &self,
        addresses: &mut BTreeMap<NodeId, ReplicaAddress>,
        mut at: Index,
    ) -> Result<(Index, BTreeMap<NodeId, u64>), CommandError> {
        for _ in 0..ROUNDS_MAX {
            let asked = addresses.iter().filter_map(|(id, address)| Some((*id, address.as_ref().ok()?)));
            let asked = asked.map(|(id, address)| {
                let answer = self.operator.port.freeze(address, at, FREEZE_WAIT);
                async move { (id, answer.await) }
            });
            let mut tickets = BTreeMap::new();
            let mut freezes = Vec::new();
            for (id, answer) in join_all(asked).await {
                match &answer {
                    Ok(FreezeAnswer::Frozen { ticket, .. }) => drop(tickets.insert(id, *ticket)),
                    Ok(FreezeAnswer::Passed { .. }) => {}
                    Ok(FreezeAnswer::NoStore) => drop(addresses.insert(id, Err("the node is still syncing".into()))),
                    Err(failed) => drop(addresses.insert(id, Err(failed.to_string()))),
                }
                freezes.extend(answer.ok());
            }
            match next_target(at, &freezes) {
                Target::Reached(index) => return Ok((index, tickets)),
                Target::Again(later) => at = later,
            }
        }
        Err(CommandError::new("the replicas could not be read at one index; try again when there are fewer writes"))
    }

    async fn scan(
        &self,
        addresses: &BTreeMap<NodeId, ReplicaAddress>,
        tickets: &BTreeMap<NodeId, u64>,
    ) -> BTreeMap<NodeId, ScanResult> {
        let each = addresses.iter().map(|(id, address)| async move {
            let (Ok(address), Some(ticket)) = (address, tickets.get(id)) else {
                let why = address.as_ref().err().cloned().unwrap_or_else(|| "the node has no snapshot".to_owned());
                return (*id, ScanResult::NotAsked(why));
            };
            (*id, held(self.operator.port.scan(address, *ticket, self.timeout).await))
        });
        join_all(each).await.into_iter().collect()
    }

    /// Bisects for the first differing entry of each replica with a different history.
    async fn search(
        &self,
        addresses: &BTreeMap<NodeId, ReplicaAddress>,
        held: &BTreeMap<NodeId, ScanResult>,
        verdict: &Comparison,
        index: Index,
    ) -> BTreeMap<NodeId, Divergence> {
        let mut found = BTreeMap::new();
        let Some(reference) = verdict.reference else { return found };
        let differing = verdict.findings.iter().filter(|(_, finding)| **finding == Finding::OtherHistory);
        for (id, _) in differing {
            let (Some(Ok(here)), Some(Ok(there))) = (addresses.get(id), addresses.get(&reference)) else { continue };
            let (Some(ScanResult::Scanned(one)), Some(ScanResult::Scanned(other))) =
                (held.get(id), held.get(&reference))
            else {
                continue;
            };
            let mut bisect = Bisect::new(index, one.log_first, other.log_first);
            while let Some(at) = bisect.next() {
                let port = &self.operator.port;
                let (Ok(one), Ok(other)) = futures_util::join!(port.chain_at(here, at), port.chain_at(there, at))
                else {
                    break; // Report the result so far.
                };
                bisect.hear(at, one, other);
            }
            found.insert(*id, bisect.since());
        }
        found
    }
}

fn held(answer: Result<ScanAnswer, Unanswered>) -> ScanResult {
    match answer {
        Ok(ScanAnswer::Whole(scan)) => ScanResult::Scanned(scan),
        Ok(ScanAnswer::WithContent(scan, content)) => ScanResult::Scanned(Scan { content: Some(content), ..scan }),
        Ok(ScanAnswer::Unreadable(why)) => ScanResult::Unreadable(why),
        Ok(ScanAnswer::Gone) => ScanResult::NotAsked("another verify replaced the snapshot; try again".to_owned()),
        Err(failed) => ScanResult::NotAsked(format!("while it was read: {failed}")),
    }
}

/// The last entry that any answering node has applied.
pub fn last_applied(cluster: &ClusterReport) -> Index {
    let reports = cluster.nodes.iter().filter_map(|node| node.report.as_ref().ok());
    reports.map(|report| report.status.applied).max().unwrap_or_default()
}

/// All data nodes that are not removed. Unreachable nodes are included, because a missing copy must not count as equal.
pub fn replica_addresses(cluster: &ClusterReport, view: &View) -> BTreeMap<NodeId, ReplicaAddress> {
    let members = cluster.primary().map(|primary| primary.status.members.clone()).unwrap_or_default();
    let known = members.iter().map(|member| member.peer.voter.clone());
    let answering = cluster.nodes.iter().filter_map(|node| node.voter.clone());
    let listed = view.replicas.keys().map(|id| Voter::Replica(*id));
    let all = known.chain(answering).chain(listed).filter(|voter| !members.has_left(voter));
    all.filter_map(|voter| Some((voter.node()?, address_of(&voter, cluster, view)))).collect()
}

fn address_of(voter: &Voter, cluster: &ClusterReport, view: &View) -> ReplicaAddress {
    let is_it = |node: &&NodeAnswer| node.voter.as_ref() == Some(voter);
    match cluster.nodes.iter().find(is_it).map(|node| (&node.address, &node.report)) {
        Some((address, Ok(_))) if view.seat(voter).is_some() => Ok(address.clone()),
        Some((_, Ok(_))) => Err("it is not in the view".to_owned()),
        Some((_, Err(why))) => Err(why.clone()),
        None => Err("the node was not found".to_owned()),
    }
}

impl Report {
    fn is_good(&self) -> bool {
        self.verdict.is_good() && self.files.values().all(files::is_good)
    }

    fn lines(&self) -> Vec<String> {
        let count = self.verdict.findings.len();
        let index = self.index;
        let view = self.view.number;
        let head = match (self.verdict.is_good(), self.verdict.reference) {
            (true, _) if !self.is_good() => {
                format!("The stores are equal at entry {index}, view {view}, but NOT ALL FILES ARE INTACT.")
            }
            (true, _) if count == 1 => format!("One replica, intact and readable at entry {index}, view {view}."),
            (true, _) => format!("All {count} replicas hold the same at entry {index}, view {view}."),
            (false, Some(reference)) => {
                format!("NOT ALL EQUAL at entry {index}, view {view}; the reference is node {reference}.")
            }
            (false, None) => format!("Nothing could be read, view {view}."),
        };
        let mut lines = vec![head];
        lines.extend(self.verdict.findings.iter().map(|(id, finding)| self.line(*id, finding)));
        lines.extend(self.files.iter().filter_map(|(id, checked)| files::line(*id, checked)));
        lines.extend(self.advice());
        lines
    }

    fn line(&self, id: NodeId, finding: &Finding) -> String {
        let said = match finding {
            Finding::Equal => "equal".to_owned(),
            Finding::OtherHistory => format!("DIFFERS: it applied other entries, {}", self.since_text(id)),
            Finding::OtherStore => "DIFFERS: its log is the same, and its store is not what that log makes".to_owned(),
            Finding::Unreadable(why) => format!("CANNOT READ what it holds: {}", safe(why)),
            Finding::NotCompared(why) => format!("not compared: {}", safe(why)),
        };
        let Some(ScanResult::Scanned(scan)) = self.held.get(&id) else { return format!("node {id}: {said}") };
        let (first, end) = (scan.log_first, scan.log_end);
        let read = format!("{} pairs, {} bytes, log {first} to {end}", scan.pairs, scan.bytes);
        let content = scan.content.map_or_else(String::new, |content| format!(", content {content}"));
        format!("node {id}: {said} ({read}; chain {}, store {}{content})", scan.hash, scan.digest)
    }

    fn since_text(&self, id: NodeId) -> String {
        match self.since.get(&id) {
            Some(Divergence::Entry(index)) => format!("since entry {index}"),
            Some(Divergence::NoLater(index)) => {
                format!("no later than entry {index}: one of the logs no longer has the earlier entries")
            }
            None => format!("no later than entry {}", self.index),
        }
    }

    /// The next steps, one line for each kind of problem.
    fn advice(&self) -> Vec<String> {
        let ids = |wanted: fn(&Finding) -> bool| {
            let such = self.verdict.findings.iter().filter(|(_, finding)| wanted(finding));
            such.map(|(id, _)| id.to_string()).collect::<Vec<_>>().join(", ")
        };
        let is_other = |finding: &Finding| matches!(finding, Finding::OtherHistory | Finding::OtherStore);
        let differ = ids(is_other);
        let rotten = ids(|finding| matches!(finding, Finding::Unreadable(_)));
        let away = ids(|finding| matches!(finding, Finding::NotCompared(_)));
        let empty = "`lockstep drain ID`, stop it, put its data directory aside, and start it with an empty one: it copies \
                     everything from the primary";
        let mut lines = Vec::new();
        if !differ.is_empty() {
            lines.push(format!("Next, for {differ}: {empty}. Keep the old directory for a report. Then verify again."));
        }
        if !rotten.is_empty() {
            lines.push(format!("Next, for {rotten}: its disk lost or changed bytes. Replace the disk; {empty}."));
        }
        if !away.is_empty() {
            lines.push(format!("Next, for {away}: see `lockstep status`; verify again when it is in the view."));
        }
        lines.extend((!self.files.values().all(files::is_good)).then(|| files::ADVICE.to_owned()));
        lines
    }

    fn json(&self) -> Value {
        let nodes = self.verdict.findings.iter().map(|(id, finding)| self.node_json(*id, finding));
        json!({
            "equal": self.is_good(),
            "index": self.index,
            "view": self.view.number,
            "measure": self.verdict.reference,
            "nodes": nodes.collect::<Vec<_>>(),
            "next": self.advice(),
        })
    }

    fn node_json(&self, id: NodeId, finding: &Finding) -> Value {
        let (state, detail) = match finding {
            Finding::Equal => ("equal", None),
            Finding::OtherHistory => ("other_history", None),
            Finding::OtherStore => ("other_store", None),
            Finding::Unreadable(why) => ("unreadable", Some(why)),
            Finding::NotCompared(why) => ("not_compared", Some(why)),
        };
        let since = self.since.get(&id).map(|since| match since {
            Divergence::Entry(index) => json!({ "entry": index }),
            Divergence::NoLater(index) => json!({ "no_later_than": index }),
        });
        let mut node = json!({ "id": id, "state": state, "detail": detail, "since": since });
        if let (Some(ScanResult::Scanned(scan)), Some(node)) = (self.held.get(&id), node.as_object_mut()) {
            node.extend(self.files.get(&id).map(|checked| ("files".to_owned(), files::json(checked))));
            node.insert("pairs".into(), json!(scan.pairs));
            node.insert("bytes".into(), json!(scan.bytes));
            node.insert("log_first".into(), json!(scan.log_first));
            node.insert("log_end".into(), json!(scan.log_end));
            node.insert("chain".into(), json!(scan.hash.to_string()));
            node.insert("store".into(), json!(scan.digest.to_string()));
            node.insert("content".into(), json!(scan.content.map(|content| content.to_string())));
        }
        node
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_protocol::change::Cause;
    use lockstep_protocol::ids::{ClusterId, Hash, Timestamp, ViewNumber};

    fn report(held: Vec<ScanResult>, since: Divergence) -> Report {
        let held: BTreeMap<_, _> = (1..).map(NodeId).zip(held).collect();
        let primary = NodeId(3);
        let view = View {
            cluster: ClusterId(1),
            number: ViewNumber(4),
            primary,
            replicas: BTreeMap::new(),
            witnesses: BTreeMap::new(),
            cause: Cause::new(Timestamp(0), primary, Vec::new()).into(),
        };
        let verdict = judge(&held, Some(primary));
        Report {
            view: view.into(),
            index: Index(9),
            held,
            verdict,
            since: [(NodeId(2), since)].into(),
            files: BTreeMap::new(),
        }
    }

    fn scan(chain: u8, digest: u8) -> ScanResult {
        let (hash, digest, index) = (Hash([chain; 32]), Hash([digest; 32]), Index(9));
        ScanResult::Scanned(Scan {
            index,
            hash,
            digest,
            pairs: 5,
            bytes: 70,
            log_first: Index(2),
            log_end: index,
            content: None,
        })
    }

    #[test]
    fn s5_equal_replicas_are_told_in_one_line_each() {
        let report = report(vec![scan(1, 1), scan(1, 1)], Divergence::Entry(Index(9)));
        let read = "equal (5 pairs, 70 bytes, log 2 to 9; chain 01010101, store 01010101)";
        let lines = [
            "All 2 replicas hold the same at entry 9, view 4.".into(),
            format!("node 1: {read}"),
            format!("node 2: {read}"),
        ];
        assert_eq!(report.lines(), lines);
        assert_eq!(report.json()["equal"], true);
    }

    #[test]
    fn s5_the_report_names_the_differing_replica_the_entry_and_the_remedy() {
        let apart = report(vec![scan(1, 1), scan(2, 2), scan(1, 1)], Divergence::Entry(Index(7)));
        let lines = apart.lines();
        assert_eq!(lines[0], "NOT ALL EQUAL at entry 9, view 4; the reference is node 3.");
        assert!(lines[2].starts_with("node 2: DIFFERS: it applied other entries, since entry 7 ("), "{}", lines[2]);
        assert!(lines[4].starts_with("Next, for 2: `lockstep drain ID`, stop it"), "{}", lines[4]);
        assert_eq!(apart.json()["nodes"][1]["since"]["entry"], 7);
        let rotten = vec![
            scan(1, 1),
            ScanResult::Unreadable("checksum\u{1b}[2J".into()),
            ScanResult::NotAsked("no answer".into()),
        ];
        let lines = report(rotten, Divergence::NoLater(Index(3))).lines();
        assert_eq!(lines[2], "node 2: CANNOT READ what it holds: checksum\\u{1b}[2J");
        assert_eq!(lines[3], "node 3: not compared: no answer");
        assert!(lines[4].starts_with("Next, for 2: its disk lost") && lines[5].starts_with("Next, for 3: see"));
    }
}
