//! The recipe of `docs/operate/recovery.md` for a write that halts every replica.
//!
//! Only a debug build can plant the panic.

use crate::support::check::{agrees_with_outcomes, all_is_there_once_on_every_replica, history};
use crate::support::gate::{WIDE, eventually};
use crate::support::harness::{Cluster, DEMO, SOME};
use crate::support::http::{Client, Request};
use crate::support::load::{Load, Outcomes};
use crate::support::process::{BINARY, NEXT_VARIABLES};
use crate::support::site::{Ended, Site};
use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_protocol::log::{Batch, LogRecord, unseal};
use lockstep_protocol::storage::kv::{Direction, KeyRange, ReadKv, Table};
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::process::Command;

const PANICS: &str = "LOCKSTEP_TEST_PANICS";
/// The text and the key of the bad post.
const POISON: &str = "poison";
const BUSY: &str = "/v1/channels/busy/messages";
const NODES: [u32; 3] = [1, 2, 3];

/// The command has the same bug as the nodes.
fn command(cluster: &Cluster, node: u32, arguments: &[&str]) -> Command {
    let mut command = Command::new(BINARY);
    command.args(arguments).arg("--config").arg(cluster.path(&format!("node-{node}.toml")));
    command.envs(NEXT_VARIABLES.with_borrow(Vec::clone));
    command
}

fn run(cluster: &Cluster, node: u32, arguments: &[&str]) -> Ended {
    Ended::of(&mut command(cluster, node, arguments))
}

fn statement(ended: &Ended) -> &str {
    ended.is(0, &["Nothing was changed"]).lines().next().expect("a statement")
}

/// The keys in the entry of the bad post, from a stopped node's log.
fn bad_batch(cluster: &Cluster) -> BTreeSet<String> {
    let engine = Engine::open(&cluster.data_dir(1), FaultPlan::default()).expect("opens");
    let mut keys = BTreeSet::new();
    let scanned = engine.scan(Table::Log, &KeyRange::all(), Direction::Reverse, &mut |_, bytes| {
        let record: LogRecord = unseal(bytes).expect("a record");
        if let Batch::Operations { operations, .. } = &record.entry.batch {
            keys = operations.iter().map(|logged| logged.operation.owner.key.as_str().to_owned()).collect();
        }
        Ok(if keys.contains(POISON) { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
    });
    scanned.expect("read");
    keys
}

fn mark_all_after_some_mistakes(cluster: &Cluster) {
    let said = NODES.map(|node| run(cluster, node, &["abort-write"]));
    assert!(!said[0].is(0, &["halts the node", "Post, by the user"]).contains(POISON));
    let [one, two, three] = said.each_ref().map(statement);

    run(cluster, 1, &["abort-write", "--yes", one, two]).is(1, &["node 3 may have applied"]);
    run(cluster, 1, &["abort-write", "--yes", one, two, &three[8..]]).is(2, &["statement 3 is damaged"]);
    let mended = Ended::of(command(cluster, 3, &["abort-write"]).env_remove(PANICS));
    run(cluster, 1, &["abort-write", "--yes", one, two, statement(&mended)]).is(1, &["node 3 has applied"]);
    run(cluster, 1, &["abort-write", one, two, three]).is(2, &["for good", "Add --yes"]);
    assert_eq!(statement(&run(cluster, 1, &["abort-write"])), one, "a refusal changes nothing");

    for node in NODES {
        run(cluster, node, &["abort-write", "--yes", one, two, three]).is(0, &["Done", "lockstep verify"]);
    }
}

fn restores(backup: &str, told: &Outcomes) {
    let mut site = Site::new(&[1], &[1]);
    site.operate(&["restore", backup]).is(0, &[]);
    site.start(&["node-1", "gateway-1"]);

    let mut client = Client::new(format!("{}:8080", site.host(1)).parse().expect("an address"));
    eventually("it serves", || client.get(BUSY).ok().filter(|reply| reply.status == 200));
    agrees_with_outcomes(&history(&mut client, "busy"), told);
}

#[test]
fn the_recipe_aborts_the_write_that_halts_every_replica_and_keeps_all_others() {
    let folder = tempfile::tempdir().expect("a folder");
    let [planted, before, after] =
        ["planted", "before", "after"].map(|name| folder.path().join(name).display().to_string());
    std::fs::write(&planted, format!("apply {POISON}")).expect("written");
    NEXT_VARIABLES.set(vec![(PANICS.into(), planted)]);
    let mut cluster = Cluster::ready(DEMO);
    run(&cluster, 1, &["backup", &before]).is(0, &[]);
    run(&cluster, 1, &["abort-write"]).is(1, &["in use by another process"]);

    // So many writers share their batches. They retry throughout the repair.
    let load = Load::start(&cluster.client_ports, "busy", 16);
    load.wait_for_more(SOME);
    let gateway = cluster.client_ports[0];
    let sender = std::thread::spawn(move || {
        let post = Request::post(BUSY, POISON).with("Idempotency-Key", POISON);
        eventually("a final answer", || Client::new(gateway).send(&post).ok().filter(|reply| reply.status <= 500))
            .status
    });
    for node in cluster.nodes.values_mut() {
        assert_eq!(node.wait(WIDE).code(), Some(70));
        assert!(node.lines().contains("lockstep abort-write"));
    }
    let batch = bad_batch(&cluster);
    println!("the batch: {batch:?}");

    mark_all_after_some_mistakes(&cluster);
    for node in NODES {
        cluster.node(node).start();
    }
    load.wait_for_more(SOME);
    let told = load.finish();
    let unconfirmed = batch.iter().filter(|key| told.acked.iter().all(|(text, _)| text != *key));
    assert_eq!(Vec::from_iter(unconfirmed), [POISON]);
    assert_eq!(sender.join().expect("it ends"), 500, "after 409, a client would send it with a new key");
    let again = Request::post(BUSY, POISON).with("Idempotency-Key", "new");
    let reply = eventually("an answer", || Client::new(gateway).send(&again).ok().filter(|reply| reply.status <= 500));
    assert_eq!((reply.status, reply.code()), (500, "write_failed"));

    // The joiner has the bug, and no mark.
    cluster.add_node(4);
    cluster.wait_for_view_of(&BTreeSet::from([1, 2, 3, 4]));
    run(&cluster, 1, &["verify"]).is(0, &[]);
    run(&cluster, 1, &["backup", &after, "--since", &before]).is(0, &["this is a full backup"]);
    all_is_there_once_on_every_replica(cluster, "busy", &told);
    restores(&after, &told);
}
