//! `lockstep recover`: the last resort (`docs/internals/protocol.md`, section 9) if the disks or the quorum of the last
//! view are lost. It turns one stopped data node into a cluster: view `n+1000`, with that node alone.
//!
//! The command first prints the node's state and the writes that may be missing. It changes nothing until the operator
//! confirms.
//!
//! Only a person can know that the other nodes are gone. A node of an older view may lack writes that later views
//! acknowledged. If a later view serves out of reach, recovery creates a second cluster with the same id.

mod newer_backup;

use super::second_cluster::refuse_beside_others;
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::settings_file::{self, Wanted};
use crate::cli::common::{CommandError, block_on};
use crate::settings::{Role, Settings};
use clap::Args;
use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_actors::storage::INDEX_FOLDER;
use lockstep_actors::storage::guard::RESERVE;
use lockstep_actors::wall_clock::now;
use lockstep_console::output::say;
use lockstep_console::typed_path;
use lockstep_gateway::json::instant;
use lockstep_protocol::change::{Cause, Reason};
use lockstep_protocol::ids::{Address, ClusterId, Incarnation, NodeId, Peer, Timestamp, ViewNumber, Voter, WriteId};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::storage::kv::Kv;
use lockstep_protocol::storage::{PaxosState, Recovered, Storage, StorageError, StorageEvent, StorageRequest, owner};
use lockstep_protocol::view::{Seat, View};
use lockstep_setup::folder::Folder;
use nix::unistd::{geteuid, setgid, setuid};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Added to the last known view number, to pass any view that other nodes may have decided since.
pub const VIEWS_SKIPPED: u64 = 1_000;

const NEXT_FOR_MACHINES: &str = "Start only this machine. Remove each other one with `lockstep remove --machine ADDRESS`.\n\
                                 They can then join again, each with an empty folder.";
const NEXT_FOR_PROCESSES: &str = "Start this node, and then the gateways, with their directories as they are.\n\
                                  Then start the other data nodes, each with an empty data directory.";

#[derive(Debug, Args)]
pub struct Arguments {
    /// The settings of the stopped data node [default: LOCKSTEP_CONFIG, else the only data node in /var/lib/lockstep]
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    config: Option<PathBuf>,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Asks on the terminal, and recovers or changes nothing.
pub fn run(arguments: &Arguments) -> Result<ExitCode, CommandError> {
    let config = settings_file::find(arguments.config.as_deref(), Wanted::DataNode)?;
    let settings = Settings::load(Some(&config), Role::Node)?;
    become_owner(&settings.node.data_dir)?;
    block_on(refuse_beside_others(&config))?;
    let number = recover(&settings, &config, |explanation, effect| {
        say(format_args!("{explanation}\n"));
        block_on(arguments.confirmation.require(&[effect]))
    })?;

    let server = Folder::of(&config);
    if let Some(server) = &server {
        server.forget_other_nodes(&settings)?;
    }
    let next = if server.is_some() { NEXT_FOR_MACHINES } else { NEXT_FOR_PROCESSES };
    say(format_args!(
        "Done: view {number}. {next}\nKeep their old directories until `lockstep status` names no lost file."
    ));
    Ok(ExitCode::SUCCESS)
}

/// Makes root act as the directory's owner. Even reading the data writes files, and the node could not open root's.
pub(super) fn become_owner(data_dir: &Path) -> Result<(), CommandError> {
    let Some(about) = data_dir.metadata().ok().filter(|about| geteuid().is_root() && about.uid() != 0) else {
        return Ok(());
    };
    setgid(about.gid().into()).and_then(|()| setuid(about.uid().into())).map_err(|error| {
        CommandError::new(format!("cannot act as the owner of {}: {error}; run this as that user", data_dir.display()))
    })
}

/// Writes the new view if `confirm` accepts its explanation and its effect. Returns the view's number.
fn recover(
    settings: &Settings,
    config: &Path,
    confirm: impl FnOnce(String, String) -> Result<(), CommandError>,
) -> Result<ViewNumber, CommandError> {
    let (mut storage, recovered) = open(&settings.node.data_dir, settings.node_voter(), &settings.limits())?;
    let plan = Plan::new(&recovered, NodeId(settings.node.id), settings.node_address())?;
    let backups = newer_backup::describe(&mut storage, settings, config, recovered.last_timestamp);

    let View { cluster, number, primary, .. } = plan.vote.view;
    let effect =
        format!("cluster {cluster} goes on with the data of node {primary}, and loses all writes that it lacks");
    confirm(format!("{}\n\n{backups}", plan.lines.join("\n")), effect)?;
    write_vote(&mut storage, plan.vote)?;
    Ok(number)
}

/// Opens the storage of a stopped data node.
pub fn open(data_dir: &Path, voter: Voter, limits: &Limits) -> Result<(Storage<Engine>, Recovered), CommandError> {
    Ok(Storage::open(open_engine(data_dir)?, voter, fresh_incarnation()?, limits)?)
}

/// Opens the directory of any voter, because a restore may have changed this machine's id.
pub fn open_as_owner(data_dir: &Path, limits: &Limits) -> Result<Storage<Engine>, CommandError> {
    let engine = open_engine(data_dir)?;
    let voter = owner(&engine)?.ok_or_else(|| CommandError::new("no node has written data there"))?;
    Ok(Storage::open(engine, voter, fresh_incarnation()?, limits)?.0)
}

/// Unlike `open`, it applies no entry.
pub(super) fn open_engine(data_dir: &Path) -> Result<Engine, CommandError> {
    refuse_empty(data_dir)?;
    crate::cli::cluster::process::refuse_unfinished_restore(data_dir)?;
    Ok(Engine::open(data_dir, FaultPlan::default()).map_err(StorageError::from)?)
}

/// Opening a missing or empty directory would create a new store.
fn refuse_empty(data_dir: &Path) -> Result<(), CommandError> {
    let shown = data_dir.display();
    let mut entries =
        std::fs::read_dir(data_dir).map_err(|e| CommandError::new(format!("{shown} cannot be read: {e}")))?;
    entries
        .find(|entry| {
            !entry.as_ref().is_ok_and(|entry| entry.file_name() == INDEX_FOLDER || entry.file_name() == RESERVE)
        })
        .map(|_| ())
        .ok_or_else(|| CommandError::new(format!("{shown} is empty: there is nothing to recover")))
}

/// A random id for a data directory, so that peers can recognize an emptied node. `Storage::open` uses it only for an
/// empty directory, as in a restore.
pub fn fresh_incarnation() -> Result<Incarnation, CommandError> {
    Ok(Incarnation(u64::from_le_bytes(lockstep_setup::random()?)))
}

pub fn write_vote<K: Kv>(storage: &mut Storage<K>, vote: PaxosState) -> Result<(), CommandError> {
    let write = WriteId(1);
    let events = storage.perform(vec![StorageRequest::WritePaxosState { write, vote }]).map_err(StorageError::from)?;
    let durable =
        events.iter().any(|event| matches!(event, StorageEvent::Durable { write: done, .. } if *done == write));
    if durable {
        Ok(())
    } else {
        Err(CommandError::new("the storage did not confirm the write; check the disk, and try again"))
    }
}

/// The Paxos state to write, which holds the new view, and the explanation that the operator sees first.
#[derive(Debug, PartialEq, Eq)]
struct Plan {
    vote: PaxosState,
    lines: Vec<String>,
}

impl Plan {
    fn new(recovered: &Recovered, me: NodeId, address: Address) -> Result<Self, CommandError> {
        let Some(old) = &recovered.vote else {
            return Err(CommandError::new("this node never was in a cluster: there is nothing to recover"));
        };
        let incarnation = recovered.identity.incarnation;
        let last = &old.view;
        let number = ViewNumber(last.number.0.saturating_add(VIEWS_SKIPPED));
        let reason = Reason::Recovered { from: last.number, made: number };
        let view = single_node_view(last.cluster, number, me, Seat { incarnation, address }, reason);
        let mut lines = describe_state(recovered, old);
        lines.push(String::new());
        lines.extend(describe_missing_writes(recovered, old));
        lines.extend([
            String::new(),
            format!("This makes it view {number}, with node {me} alone. Before that, be sure that no other data node and"),
            "no witness of this cluster runs, or ever starts again without joining: they would go on as a second cluster.".into(),
        ]);
        Ok(Self { vote: PaxosState { view, promised: None, accepted: None }, lines })
    }
}

/// A view with one replica, and no witness.
pub fn single_node_view(cluster: ClusterId, number: ViewNumber, me: NodeId, seat: Seat, reason: Reason) -> View {
    View {
        cluster,
        number,
        primary: me,
        replicas: [(me, seat)].into(),
        witnesses: Default::default(),
        cause: Cause::new(now(), me, vec![reason]).into(),
    }
}

fn describe_state(recovered: &Recovered, vote: &PaxosState) -> Vec<String> {
    let view = &vote.view;
    let ids: Vec<_> = view.replicas.keys().map(ToString::to_string).collect();
    let names: Vec<_> = view.witnesses.keys().map(ToString::to_string).collect();
    let (committed, hash) = recovered.committed;
    let mut lines = vec![
        format!("{} of cluster {}", recovered.identity.voter, view.cluster),
        format!("  last view that it knows: {}, primary {}", view.number, view.primary),
        format!(
            "  its replicas: {}; its witnesses: {}",
            ids.join(", "),
            if names.is_empty() { "none".into() } else { names.join(", ") }
        ),
        format!("  committed up to entry {committed} (hash {hash}), {}", until(recovered.last_timestamp)),
    ];
    if let (Some(first), Some(end)) = (recovered.tail.first(), recovered.tail.last()) {
        let (first, end) = (first.entry.index, end.entry.index);
        lines.push(format!(
            "  entries {first} to {end} are prepared, and not known to be committed: they WILL be committed"
        ));
    }
    lines
}

fn until(last: Timestamp) -> String {
    if last == Timestamp::default() {
        "with no write in them".to_owned()
    } else {
        format!("the last write at {}", instant(last))
    }
}

/// A commit needs all replicas of its view. So each replica of the last view holds all writes acknowledged up to then.
fn describe_missing_writes(recovered: &Recovered, vote: &PaxosState) -> Vec<String> {
    let view = &vote.view;
    let end = recovered.tail.last().map_or(recovered.committed.0, |record| record.entry.index);
    let me = Peer {
        voter: recovered.identity.voter.clone(),
        incarnation: recovered.identity.incarnation,
        address: Address::new(""),
    };
    let mut lines = vec!["What may be missing:".to_owned()];
    if view.lists_replica(&me) {
        lines.push(format!(
            "  Nothing that was acknowledged in view {} or before: it was one of the replicas.",
            view.number
        ));
        lines.push(format!(
            "  Every write that was acknowledged in a LATER view, if there was one: entries after {end}."
        ));
    } else {
        lines.push(format!(
            "  View {} LEFT THIS NODE OUT. Every write acknowledged after entry {end} is missing.",
            view.number
        ));
        lines.push("  A node that the last view lists is a better choice, if one still has its disk.".to_owned());
    }
    if recovered.has_backlog {
        lines.push("  It may LACK FILES. First add those of the other nodes to its folder `files`.".to_owned());
    }
    if let Some((_, next)) = &vote.accepted {
        let number = next.number;
        lines.push(format!(
            "  It accepted view {number} (primary {}) and never learnt whether that was decided.",
            next.primary
        ));
    }
    lines.push("  A backup file may be newer than this node. `lockstep backup check` shows its last entry.".to_owned());
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_protocol::ids::Ballot;

    const CLUSTER: ClusterId = ClusterId(0xabc);

    fn settings(dir: &Path) -> Settings {
        let set = |name: &str, value: &str| (format!("LOCKSTEP__{name}"), value.to_owned());
        let data_dir = dir.join("data");
        let variables = [
            set("NODE__ID", "2"),
            set("NODE__DATA_DIR", &data_dir.display().to_string()),
            set("NODE__LISTEN", "127.0.0.1:7102"),
            set("CLUSTER__SEEDS", "127.0.0.1:7101"),
            set("CLUSTER__SECRET_FILE", "none"),
        ];
        Settings::from_layers(None, Role::Node, variables).expect("settings")
    }

    fn open(settings: &Settings) -> (Storage<Engine>, Recovered) {
        let engine = Engine::open(&settings.node.data_dir, FaultPlan::default()).expect("opens");
        Storage::open(engine, settings.node_voter(), Incarnation(7), &settings.limits()).expect("opens")
    }

    fn view(number: u64, listed: &[u32]) -> View {
        let seat =
            |n: u32| Seat { incarnation: Incarnation(if n == 2 { 7 } else { n.into() }), address: Address::new("x") };
        View {
            cluster: CLUSTER,
            number: ViewNumber(number),
            primary: NodeId(3),
            replicas: listed.iter().map(|n| (NodeId(*n), seat(*n))).collect(),
            witnesses: Default::default(),
            cause: Cause::new(Timestamp(0), NodeId(3), Vec::new()).into(),
        }
    }

    fn converse(settings: &Settings, answer: Result<(), CommandError>) -> (Result<ViewNumber, CommandError>, String) {
        let mut said = String::new();
        let done = recover(settings, Path::new("node.toml"), |explanation, _| {
            said = explanation;
            answer
        });
        (done, said)
    }

    #[test]
    fn section_9_a_confirmation_makes_it_a_view_of_its_own() {
        let dir = tempfile::tempdir().expect("a directory");
        let settings = settings(dir.path());
        let (mut storage, _) = open(&settings);
        let accepted = Some((Ballot { round: 1, node: NodeId(3) }, view(8, &[1, 3])));
        let before = PaxosState { view: view(7, &[1, 2, 3]), promised: None, accepted };
        write_vote(&mut storage, before.clone()).expect("written");
        drop(storage);

        let (done, said) = converse(&settings, Err(CommandError::new("no")));
        assert_eq!(done, Err(CommandError::new("no")));
        assert!(said.contains("Nothing that was acknowledged in view 7"), "{said}");
        assert!(said.contains("It accepted view 8 (primary 3)"), "{said}");
        assert_eq!(open(&settings).1.vote, Some(before));

        let (done, said) = converse(&settings, Ok(()));
        assert_eq!(done, Ok(ViewNumber(1_007)), "{said}");
        let after = open(&settings).1.vote.expect("a vote");
        assert_eq!((after.promised, &after.accepted), (None, &None));
        assert!(after.view.is_well_formed());
        assert_eq!(
            (after.view.cluster, after.view.number, after.view.primary),
            (CLUSTER, ViewNumber(1_007), NodeId(2))
        );
        let seat = Seat { incarnation: Incarnation(7), address: Address::new("127.0.0.1:7102") };
        assert_eq!(after.view.replicas, [(NodeId(2), seat)].into());
    }

    #[test]
    fn section_9_a_node_that_was_left_out_says_so() {
        let recovered = Recovered {
            identity: lockstep_protocol::storage::Identity {
                voter: Voter::Replica(NodeId(2)),
                incarnation: Incarnation(7),
            },
            vote: Some(PaxosState { view: view(9, &[1, 3]), promised: None, accepted: None }),
            committed: Default::default(),
            version: lockstep_protocol::version::FIRST,
            has_backlog: false,
            served_in: ViewNumber(0),
            recent: Vec::new(),
            tail: Vec::new(),
            last_timestamp: Timestamp(1_700_000_000_000_123),
            members: Default::default(),
        };
        let plan = Plan::new(&recovered, NodeId(2), Address::new("x")).expect("a plan");
        let lines = plan.lines.join("\n");
        assert!(lines.contains("View 9 LEFT THIS NODE OUT") && lines.contains("2023-11-14T22:13:20"), "{lines}");
    }

    #[test]
    fn section_9_there_must_be_something_to_recover() {
        let dir = tempfile::tempdir().expect("a directory");
        let settings = settings(dir.path());
        let said = |settings: &Settings| converse(settings, Ok(())).0.expect_err("nothing is there").to_string();
        assert!(said(&settings).contains("cannot be read"));
        assert!(!settings.node.data_dir.exists(), "it was created");
        drop(open(&settings));
        assert!(said(&settings).contains("never was in a cluster"));
        let _running = open(&settings);
        assert!(said(&settings).contains("in use by another process"), "{}", said(&settings));
    }
}
